//! The `guard` command runs before each startup of a broker, and holds back one that would destroy
//! intact data. Otherwise it becomes the broker's command.
//!
//! The store is analysed in a child process, so that a crash, exhausted memory or a hanging disk
//! cannot keep the broker down. This process only waits for the child's reports.
//!
//! | module | responsibility |
//! |---|---|
//! | `checker` | Analyses the store in the child process. |
//! | `message` | Words the decision. |
//! | `saved` | Keeps a bounded number of capsules in the `--save` folder. |

mod checker;
mod message;
mod saved;

pub use checker::reject_arguments;

use crate::args::Args;
use crate::flags;
use crate::terminal::{print_error, print_notes, print_stderr_line};
use serde::{Deserialize, Serialize};
use signal_hook::consts::{SIGINT, SIGTERM};
use std::ffi::OsString;
use std::io::{self, BufRead, BufReader};
use std::process::{Child, Command, ExitCode, Stdio};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};
use storescope::facts;
use storescope::language::{Language, keys};

/// The status of a held startup. It is that of fsck for "errors left uncorrected".
const EXIT_HELD: u8 = 4;

/// One line of JSON from the child process.
#[derive(Serialize, Deserialize)]
enum Report {
    /// The broker may start. A later report can reword this line.
    Start(String),
    /// The broker must not start. Nothing that follows changes that.
    Hold(Vec<String>),
    /// More lines about a held startup.
    Details(Vec<String>),
    /// A step has failed for this reason. Before a decision, it prevents one.
    Failure(String),
}

/// What the reports of the child process amount to.
#[derive(Default)]
struct CheckResult {
    start_line: Option<String>,
    is_held: bool,
    failures: Vec<String>,
}

/// Checks the store, and then starts the broker or exits with [`EXIT_HELD`].
pub fn run(args: &Args) -> ExitCode {
    if args.guard.is_checker {
        checker::run(args);
    }
    let mut result = CheckResult::default();
    if let Err(reason) = supervise_checker(args, &mut result) {
        result.failures.push(reason);
    }
    result.print(args.language);
    print_notes();
    match args.guard.command.split_first() {
        _ if result.is_held => ExitCode::from(EXIT_HELD),
        Some((program, arguments)) => become_broker(program, arguments),
        None => ExitCode::SUCCESS,
    }
}

impl CheckResult {
    /// A hold is printed at once, so that it is in the log even if this process is killed.
    fn add(&mut self, report: Report) {
        self.is_held |= matches!(report, Report::Hold(_));
        match report {
            Report::Start(line) => self.start_line = Some(line),
            Report::Hold(lines) | Report::Details(lines) => {
                lines.iter().for_each(|line| print_stderr_line(line));
            }
            Report::Failure(reason) => self.failures.push(reason),
        }
    }

    fn print(&self, language: Language) {
        self.start_line.iter().for_each(|it| print_stderr_line(it));
        let key = match self.is_held || self.start_line.is_some() {
            true => keys::GUARD_UNFINISHED,
            false => keys::GUARD_UNDECIDED,
        };
        for reason in &self.failures {
            let sentence = language.plain(key, &facts! { why = reason.clone() });
            print_stderr_line(&format!("warning: {sentence}"));
        }
    }
}

/// Collects the child's reports until it exits or the time is up. The error says why the check did
/// not run to its end.
fn supervise_checker(args: &Args, result: &mut CheckResult) -> Result<(), String> {
    let (language, timeout) = (args.language, args.guard.timeout);
    let began = Instant::now();
    let failed = |error: io::Error| {
        language.plain(keys::GUARD_NO_PROCESS, &facts! { why = error.to_string() })
    };
    exit_on_termination_signal().map_err(failed)?;
    let (mut child, reports) = spawn_checker(&args.guard.checker_arguments).map_err(failed)?;
    loop {
        match reports.recv_timeout(timeout.saturating_sub(began.elapsed())) {
            Ok(report) => result.add(report),
            Err(RecvTimeoutError::Disconnected) => break,
            Err(RecvTimeoutError::Timeout) => {
                // A process that waits for a dead disk does not end when it is killed.
                if child.kill().is_ok() {
                    collect_last_reports(&reports, result, &mut child);
                }
                let seconds = timeout.as_secs_f64().to_string();
                return Err(language.plain(keys::GUARD_TIMEOUT, &facts! { seconds = seconds }));
            }
        }
    }
    match child.wait().map_err(failed)? {
        status if status.success() => Ok(()),
        status => Err(language.plain(keys::GUARD_CRASHED, &facts! { why = status.to_string() })),
    }
}

/// Takes the reports that a killed child had already sent, because one of them may be a hold.
fn collect_last_reports(reports: &Receiver<Report>, result: &mut CheckResult, child: &mut Child) {
    const PATIENCE: Duration = Duration::from_secs(2);
    loop {
        match reports.recv_timeout(PATIENCE) {
            Ok(report) => result.add(report),
            Err(RecvTimeoutError::Timeout) => return,
            // The broker must not inherit a zombie. The status only repeats that it was killed.
            Err(RecvTimeoutError::Disconnected) => return drop(child.wait()),
        }
    }
}

/// Makes SIGTERM and SIGINT end this process at once. By default, the first process of a container
/// ignores them, and would start a broker that is being stopped.
fn exit_on_termination_signal() -> io::Result<()> {
    for signal in [SIGTERM, SIGINT] {
        let always = Arc::new(AtomicBool::new(true));
        signal_hook::flag::register_conditional_shutdown(signal, 128 + signal, always)?;
    }
    Ok(())
}

/// Starts this program again as the checker. Its standard input closes when this process ends.
fn spawn_checker(arguments: &[OsString]) -> io::Result<(Child, Receiver<Report>)> {
    let mut child = Command::new(std::env::current_exe()?)
        .args(arguments)
        .arg(format!("--{}", flags::READER))
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()?;
    let output = child.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?;
    let (sender, reports) = mpsc::channel();
    thread::Builder::new().spawn(move || {
        let parse =
            |line: io::Result<String>| serde_json::from_str(&line?).map_err(io::Error::from);
        for line in BufReader::new(output).lines() {
            let report = parse(line).unwrap_or_else(|error| Report::Failure(error.to_string()));
            if sender.send(report).is_err() {
                return;
            }
        }
    })?;
    Ok((child, reports))
}

/// Replaces this process with the broker's command. If that fails, the status is that of a shell.
fn become_broker(program: &OsString, arguments: &[OsString]) -> ExitCode {
    const EXIT_NOT_FOUND: u8 = 127;
    const EXIT_NOT_EXECUTABLE: u8 = 126;
    let mut command = Command::new(program);
    command.args(arguments);
    #[cfg(unix)]
    let error = std::os::unix::process::CommandExt::exec(&mut command);
    #[cfg(not(unix))]
    let error = match command.status() {
        Ok(status) => std::process::exit(status.code().unwrap_or(1)),
        Err(error) => error,
    };
    print_error(&format!("{}: {error}", program.display()));
    ExitCode::from(match error.kind() {
        io::ErrorKind::NotFound => EXIT_NOT_FOUND,
        _ => EXIT_NOT_EXECUTABLE,
    })
}
