//! Stands in for ssh: runs a command in a host's folder, and records its traffic and its cost.

use crate::{Result, bench::files, usage};
use serde::{Deserialize, Serialize};
use std::{
    env, fs,
    io::{self, Read, Write},
    path::Path,
    process::{self, Command, ExitCode, Stdio},
    sync::atomic::{AtomicU64, Ordering},
    thread,
    time::Duration,
};

/// The hidden task of this program that runs [`run`].
pub const TASK: &str = "bench-relay";
/// Each connection leaves one file in this folder of its host.
const RECORDS: &str = "connections";

/// What the commands on one host have used.
#[derive(Default, Deserialize, Serialize)]
pub struct HostCost {
    pub bytes_received: u64,
    pub bytes_sent: u64,
    pub cpu_seconds: f64,
    pub memory_mib: u64,
}

impl HostCost {
    /// Adds up the connections to a host since the last call.
    pub fn take(host: &Path) -> Result<Self> {
        let mut total = Self::default();
        for record in files(&host.join(RECORDS))? {
            // A relay can outlive the program that started it by a moment.
            let mut attempts = (0..500).map(|_| {
                thread::sleep(Duration::from_millis(20));
                serde_json::from_slice::<Self>(&fs::read(&record).ok()?).ok()
            });
            let cost = attempts
                .find_map(|cost| cost)
                .ok_or("a connection did not end")?;
            total.bytes_received += cost.bytes_received;
            total.bytes_sent += cost.bytes_sent;
            total.cpu_seconds += cost.cpu_seconds;
            total.memory_mib = total.memory_mib.max(cost.memory_mib);
            fs::remove_file(record)?;
        }
        Ok(total)
    }

    /// Runs one command on a host. It must exit with 0 or 1.
    pub fn of(host: &Path, words: &[&str]) -> Result<Self> {
        let mut relay = Command::new(env::current_exe()?);
        let output = relay.arg(TASK).arg(host).args(words).output()?;
        if !matches!(output.status.code(), Some(0 | 1)) {
            return Err(format!("{words:?} failed ({})", output.status).into());
        }
        Self::take(host)
    }
}

/// Returns the value of `--rsh`. If storescope kills the shell, the relay still writes its record.
pub fn remote_shell() -> Result<String> {
    let program = env::current_exe()?;
    Ok(format!(
        r#"sh -c '"$@"; exit' sh "{}" {TASK} {{}}"#,
        program.display()
    ))
}

/// Takes the folder of a host, a program and its arguments.
pub fn run(words: &[String]) -> Result<ExitCode> {
    static RECEIVED: AtomicU64 = AtomicU64::new(0);
    let [host, program, arguments @ ..] = words else {
        return Err(format!("{TASK} needs a folder and a command").into());
    };
    env::set_current_dir(host)?;
    fs::create_dir_all(RECORDS)?;
    let record = fs::File::create(format!("{RECORDS}/{}", process::id()))?;
    let mut command = Command::new(program);
    command
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped());
    let mut child = command.spawn()?;
    let (input, output) = child
        .stdin
        .take()
        .zip(child.stdout.take())
        .ok_or("no pipes")?;
    // This thread is not joined, because the input can stay open after the command has ended.
    thread::spawn(|| forward(io::stdin(), input, &RECEIVED));
    let sent = AtomicU64::new(0);
    forward(output, io::stdout(), &sent);
    let status = child.wait()?;
    let used = usage::of_children()?;
    let cost = HostCost {
        bytes_received: RECEIVED.load(Ordering::Relaxed),
        bytes_sent: sent.into_inner(),
        cpu_seconds: used.cpu_time.as_secs_f64(),
        memory_mib: used.peak_memory_mib,
    };
    serde_json::to_writer(record, &cost)?;
    Ok(status.code().map_or(u8::MAX, |code| code as u8).into())
}

/// Copies bytes as they arrive, until either side is closed.
fn forward(mut from: impl Read, mut to: impl Write, count: &AtomicU64) {
    let mut buffer = vec![0; 64 << 10];
    while let Ok(length @ 1..) = from.read(&mut buffer) {
        count.fetch_add(length as u64, Ordering::Relaxed);
        if to
            .write_all(&buffer[..length])
            .and_then(|()| to.flush())
            .is_err()
        {
            return;
        }
    }
}
