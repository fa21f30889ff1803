//! Runs the command of `--check-replicas` until it succeeds, or the time is up.

use serde::{Deserialize, Serialize};
use std::io;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::thread;
use std::time::{Duration, Instant};

const NODE_VARIABLE: &str = "STORESCOPE_NODE";
const LOGS_VARIABLE: &str = "STORESCOPE_LOGS";
const INTACT_LOGS_VARIABLE: &str = "STORESCOPE_INTACT_LOGS";

/// One run gets names of at most this size. Linux limits each variable and argument to twice that.
const MAX_BYTES_PER_RUN: usize = 64 << 10;

const PAUSE_BETWEEN_RUNS: Duration = Duration::from_secs(1);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// A log that another node must lead.
#[derive(Clone, Serialize, Deserialize)]
pub struct AwaitedLog {
    pub name: String,
    /// True if the files show no loss, so that this node may lead it if there is no other replica.
    pub is_intact: bool,
}

pub struct ReplicaCheck {
    pub script: String,
    pub node: String,
    pub logs: Vec<AwaitedLog>,
    pub deadline: Instant,
}

impl ReplicaCheck {
    /// Returns true once a run has exited with 0 for each log. The error means that no shell could
    /// be run.
    pub fn passes(&self) -> io::Result<bool> {
        let longest = self.logs.iter().map(|log| log.name.len()).max();
        let logs_per_run = MAX_BYTES_PER_RUN / (longest.unwrap_or(0) + 1);
        for logs in self.logs.chunks(logs_per_run.max(1)) {
            if !self.passes_for(logs)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn passes_for(&self, logs: &[AwaitedLog]) -> io::Result<bool> {
        loop {
            let status = self.wait_for(self.spawn(logs)?)?;
            if status.is_some_and(|status| status.success()) {
                return Ok(true);
            }
            if Instant::now() + PAUSE_BETWEEN_RUNS >= self.deadline {
                return Ok(false);
            }
            thread::sleep(PAUSE_BETWEEN_RUNS);
        }
    }

    /// The command's output goes to the supervisor's log, where it explains a hold.
    fn spawn(&self, logs: &[AwaitedLog]) -> io::Result<Child> {
        let [shell, option] = match cfg!(windows) {
            true => ["cmd", "/C"],
            false => ["/bin/sh", "-c"],
        };
        let mut command = Command::new(shell);
        command.args([option, &self.script]);
        command.env(NODE_VARIABLE, &self.node);
        command.env(LOGS_VARIABLE, names_of(logs.iter()));
        let intact = logs.iter().filter(|log| log.is_intact);
        command.env(INTACT_LOGS_VARIABLE, names_of(intact));
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        command.stdin(Stdio::null()).stdout(io::stderr()).spawn()
    }

    /// Returns the status of a run, or `None` after it was killed at the deadline.
    fn wait_for(&self, mut run: Child) -> io::Result<Option<ExitStatus>> {
        loop {
            thread::sleep(POLL_INTERVAL);
            if let Some(status) = run.try_wait()? {
                return Ok(Some(status));
            }
            if Instant::now() >= self.deadline {
                kill_with_children(&mut run)?;
                return run.wait().map(|_| None);
            }
        }
    }
}

fn names_of<'l>(logs: impl Iterator<Item = &'l AwaitedLog>) -> String {
    let names: Vec<_> = logs.map(|log| log.name.as_str()).collect();
    names.join(" ")
}

#[cfg(unix)]
fn kill_with_children(run: &mut Child) -> io::Result<()> {
    use rustix::process::{Pid, Signal, kill_process_group};
    Ok(kill_process_group(Pid::from_child(run), Signal::KILL)?)
}

#[cfg(not(unix))]
fn kill_with_children(run: &mut Child) -> io::Result<()> {
    run.kill()
}
