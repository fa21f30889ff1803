//! Runs processes in a network namespace that has only the loopback interface.
//!
//! RocketMQ's HA port ignores `bindAddress`, so no setting keeps a broker off the network. A
//! namespace also lets parallel trials use the same ports.

use super::{files, java::HEAP_MIB};
use crate::Result;
use std::{
    ffi::{OsStr, OsString},
    fs::{self, File},
    io::{BufRead, BufReader, Write},
    path::{Path, PathBuf},
    process::{Child, Command, ExitStatus, Stdio},
    thread,
    time::{Duration, Instant},
};

const STAGE_SECONDS: u32 = 360;

pub const BROKER_USER: u32 = 3000;

/// Returns the broker's own user, or `None` if the caller is not root and so must be that user.
pub fn broker_user() -> Result<Option<u32>> {
    let caller = files::output_of(Command::new("id").arg("-u"))?;
    Ok((caller.trim() == "0").then_some(BROKER_USER))
}

pub fn give_to_broker(folder: &Path) -> Result<()> {
    let owner = format!("{BROKER_USER}:{BROKER_USER}");
    files::output_of(Command::new("chown").args(["-R", &owner]).arg(folder))
        .map_err(|error| format!("only root can give files to the broker's user: {error}"))?;
    Ok(())
}

/// Returns the options of `setpriv` that change to a user and its group.
pub fn as_user(id: u32) -> [String; 3] {
    [
        "--clear-groups".into(),
        format!("--reuid={id}"),
        format!("--regid={id}"),
    ]
}

/// A process that keeps new namespaces alive until this value is dropped or xtask ends.
pub struct Holder(Child);

impl Holder {
    /// Runs an `unshare` that prints `ready` and then reads its input. `needs` explains a failure.
    pub fn start(command: &mut Command, needs: &str) -> Result<Self> {
        let child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
        let mut holder =
            Self(child.map_err(|error| format!("cannot start unshare ({error}); {needs}"))?);
        let mut line = String::new();
        if let Some(output) = holder.0.stdout.as_mut() {
            BufReader::new(output).read_line(&mut line)?;
        }
        if line.trim() != "ready" {
            return Err(format!("cannot prepare a namespace; {needs}").into());
        }
        Ok(holder)
    }

    pub fn id(&self) -> u32 {
        self.0.id()
    }
}

impl Drop for Holder {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

pub struct Sandbox {
    holder: Holder,
    /// Processes run as this user, which only root can arrange, or else as the caller.
    pub user: Option<u32>,
    /// Processes join the mount namespace of this file, which only root can arrange.
    pub mounts: Option<PathBuf>,
    /// Java gets these environment variables.
    pub variables: Vec<(&'static str, OsString)>,
}

impl Sandbox {
    pub fn new() -> Result<Self> {
        let holder = Holder::start(
            Command::new("unshare")
                .args(["--map-root-user", "--net", "sh", "-c"])
                .arg("PATH=$PATH:/usr/sbin:/sbin; ip link set lo up && echo ready && exec cat"),
            "live trials need Linux user namespaces, util-linux and iproute2",
        )?;
        Ok(Self {
            holder,
            user: None,
            mounts: None,
            variables: Vec::new(),
        })
    }

    /// Returns a command that runs as the caller, in the sandbox's network.
    pub fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new("nsenter");
        command.args(["--target", &self.holder.id().to_string(), "--net"]);
        command
            .args(["--user", "--preserve-credentials"])
            .arg(program);
        command
    }

    /// Starts a program in the folder of `log`. The kernel kills it if the calling thread ends
    /// first.
    pub fn start(&self, program: &str, arguments: &[String], log: &Path) -> Result<Process> {
        self.start_as(self.user, program, arguments, log)
    }

    /// Starts a program under another user than the sandbox's own.
    pub fn start_as(
        &self,
        user: Option<u32>,
        program: &str,
        arguments: &[String],
        log: &Path,
    ) -> Result<Process> {
        let output = File::create(log)?;
        let folder = log.parent().ok_or("a log needs a folder")?;
        let mut command = Command::new("nsenter");
        if let Some(mounts) = &self.mounts {
            // Joining a mount namespace resets the working directory.
            command.arg(format!("--mount={}", mounts.display()));
            command.args(["env", "-C"]).arg(folder).arg("nsenter");
        }
        command.args(["--target", &self.holder.id().to_string(), "--net"]);
        match user {
            Some(id) => command.arg("setpriv").args(as_user(id)),
            None => command.args(["--user", "--preserve-credentials", "setpriv"]),
        };
        let child = command
            .args(["--pdeathsig", "KILL", program])
            .args(arguments)
            .envs(self.variables.iter().cloned())
            .current_dir(folder)
            .stdin(Stdio::piped())
            .stderr(output.try_clone()?)
            .stdout(output)
            .spawn()?;
        let log = log.to_owned();
        Ok(Process { child, log })
    }
}

/// A process that receives SIGKILL when this value is dropped.
pub struct Process {
    child: Child,
    log: PathBuf,
}

impl Process {
    /// Returns false if the process ends, or the time runs out, before it prints `text`.
    pub fn prints(&mut self, text: &str, timeout: Duration) -> Result<bool> {
        let deadline = Instant::now() + timeout;
        loop {
            let running = self.is_running()?;
            if self.output()?.contains(text) {
                return Ok(true);
            }
            if !running || Instant::now() > deadline {
                return Ok(false);
            }
            thread::sleep(Duration::from_millis(250));
        }
    }

    /// Waits until a client announces a stage through `Harness.java`.
    pub fn reach(&mut self, stage: &str) -> Result<()> {
        self.reach_while(stage, || Ok(true))
    }

    /// Waits for a stage, but no longer than `is_possible` returns true.
    pub fn reach_while(
        &mut self,
        stage: &str,
        mut is_possible: impl FnMut() -> Result<bool>,
    ) -> Result<()> {
        for _ in 0..STAGE_SECONDS {
            if self.prints(&format!("STAGE {stage}"), Duration::from_secs(1))? {
                return Ok(());
            }
            if !self.is_running()? || !is_possible()? {
                break;
            }
        }
        Err(self.failure(&format!("did not reach the stage `{stage}`")))
    }

    /// Lets a client continue that has paused at a stage.
    pub fn resume(&mut self) -> Result<()> {
        self.tell("")
    }

    /// Writes a line to the input of the process.
    pub fn tell(&mut self, line: &str) -> Result<()> {
        let input = self.child.stdin.as_mut().ok_or("the input is closed")?;
        Ok(writeln!(input, "{line}")?)
    }

    pub fn is_running(&mut self) -> Result<bool> {
        Ok(self.status()?.is_none())
    }

    /// Returns the exit status, or `None` while the process runs.
    pub fn status(&mut self) -> Result<Option<ExitStatus>> {
        Ok(self.child.try_wait()?)
    }

    /// Returns what the process has printed so far.
    pub fn output(&self) -> Result<String> {
        Ok(String::from_utf8_lossy(&fs::read(&self.log)?).into_owned())
    }

    /// Waits for the process to end, and returns its status and its output.
    pub fn wait(&mut self) -> Result<(ExitStatus, String)> {
        Ok((self.child.wait()?, self.output()?))
    }

    /// Stops the process without closing its connections.
    pub fn freeze(&self) -> Result<()> {
        Self::freeze_together(&[self])
    }

    /// Stops several processes at nearly the same moment.
    pub fn freeze_together(processes: &[&Self]) -> Result<()> {
        Self::signal(processes, "STOP")?;
        processes
            .iter()
            .try_for_each(|process| process.await_stop())
    }

    fn await_stop(&self) -> Result<()> {
        // A thread stops only when its system call returns.
        let deadline = Instant::now() + Duration::from_secs(60);
        while self.has_running_thread()? {
            if Instant::now() > deadline {
                return Err(self.failure("does not stop"));
            }
            thread::sleep(Duration::from_millis(10));
        }
        Ok(())
    }

    fn has_running_thread(&self) -> Result<bool> {
        for task in fs::read_dir(format!("/proc/{}/task", self.child.id()))? {
            // A thread that has exited since the listing has no status.
            let Ok(status) = fs::read_to_string(task?.path().join("stat")) else {
                continue;
            };
            let state = status.rsplit_once(") ").map(|(_, rest)| rest);
            if !state.is_some_and(|it| it.starts_with(['T', 'Z', 'X'])) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    pub fn thaw(&self) -> Result<()> {
        Self::signal(&[self], "CONT")
    }

    /// Asks for a clean shutdown, and waits for it.
    pub fn shut_down(mut self) -> Result<()> {
        Self::signal(&[&self], "TERM")?;
        self.wait_in_time().map(drop)
    }

    /// Waits for the process to end, but no longer than for a stage.
    pub fn wait_in_time(&mut self) -> Result<ExitStatus> {
        let deadline = Instant::now() + Duration::from_secs(STAGE_SECONDS.into());
        while Instant::now() < deadline {
            if let Some(status) = self.status()? {
                return Ok(status);
            }
            thread::sleep(Duration::from_millis(50));
        }
        Err(self.failure("did not end in time"))
    }

    fn signal(processes: &[&Self], name: &str) -> Result<()> {
        let ids = processes
            .iter()
            .map(|process| process.child.id().to_string());
        let script = format!("kill -{name} {}", ids.collect::<Vec<_>>().join(" "));
        files::output_of(Command::new("sh").args(["-c", &script])).map(drop)
    }

    /// Returns true if the last full collections have freed almost none of a full Java heap. Such a
    /// process answers no request, but can take minutes to exit.
    pub fn is_out_of_memory(&self) -> Result<bool> {
        Ok(shows_full_heap(&self.output()?))
    }

    pub fn finish(mut self) -> Result<()> {
        if self.child.wait()?.success() {
            return Ok(());
        }
        Err(self.failure("failed"))
    }

    pub fn failure(&self, what: &str) -> Box<dyn std::error::Error> {
        format!("the process {what}; see {}", self.log.display()).into()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Reads the lines of `-Xlog:gc`, such as
/// `GC(9) Pause Full (Allocation Failure) 742M->741M(742M) 3ms`.
fn shows_full_heap(log: &str) -> bool {
    let kept_mib = |line: &str| -> Option<u32> {
        let (_, after) = line.split_once("Pause Full")?.1.split_once("M->")?;
        after.split_once('M')?.0.parse().ok()
    };
    let last = log.lines().rev().filter_map(kept_mib).take(2);
    log.contains("java.lang.OutOfMemoryError: Java heap space")
        || last.filter(|kept| *kept > HEAP_MIB / 10 * 9).count() == 2
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_heap_is_full_only_if_collections_free_nothing() {
        let pause =
            |kept| format!("[gc] GC(9) Pause Full (Allocation Failure) 742M->{kept}M(742M) 3ms\n");
        assert!(shows_full_heap(&[20, 730, 741].map(pause).concat()));
        assert!(!shows_full_heap(&[730, 741, 20].map(pause).concat()));
    }
}
