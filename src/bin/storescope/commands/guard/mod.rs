//! The `guard` command runs before each startup of a broker, and holds back one that would lose
//! intact data for good, or that it could not check. Otherwise it becomes the broker's command.
//!
//! The store is analysed in a child process, so that a crash, exhausted memory or a hanging disk
//! still ends in a hold that names its cause. This process only waits for the child's reports.
//!
//! | module | responsibility |
//! |---|---|
//! | `args` | Defines and validates the options. |
//! | `broker_command` | Reads the settings file and the jars from the broker's command. |
//! | `target` | Finds the store, its settings and its version. |
//! | `checker` | Analyses the store in the child process. |
//! | `message` | Words the decision. |
//! | `undecided` | Holds a startup that could not be checked. |
//! | `open_files` | Compares Kafka's segments with the limit on open files. |
//! | `patience` | Decides how long to wait for the child process. |
//! | `repair` | Applies the repair of `--repair`, in the child process. |
//! | `replica_check` | Runs the command of `--check-replicas`. |
//! | `saved` | Keeps a bounded number of capsules in the `--save` folder. |

mod args;
mod broker_command;
mod checker;
mod message;
mod open_files;
mod patience;
mod repair;
mod replica_check;
mod saved;
mod target;
mod undecided;

pub use args::GuardArgs;

use crate::exit::usage_error;
use crate::terminal::{print_error, print_notes, print_stderr_line};
use args::GuardedStore;
use patience::{LONGEST_TIMEOUT, Patience};
use replica_check::{AwaitedLog, ReplicaCheck};
use serde::{Deserialize, Serialize};
use signal_hook::consts::{SIGINT, SIGTERM};
use std::ffi::OsString;
use std::io::{self, BufRead, BufReader, Write};
use std::process::{Child, Command, ExitCode, Stdio};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};
use storescope_language::keys;
use storescope_model::facts;
use undecided::FoundStore;

/// The status of a held startup. It is that of fsck for "errors left uncorrected".
const EXIT_HELD: u8 = 4;

/// One line of JSON from the child process.
#[derive(Serialize, Deserialize)]
enum Report {
    /// The disk still answers.
    Progress,
    /// An argument is wrong, for this reason.
    WrongArgument(String),
    /// These directories are the store, as far as the child knows yet.
    Found(FoundStore),
    /// This token starts the store as it is now, although it is unchecked.
    Token(String),
    /// The store is found. The child will analyse it once it gets an answer.
    Ready,
    /// The broker may start. A later report can reword this line.
    Start(String),
    /// Ends that line with what the startup assumes about the other nodes.
    Condition(String),
    /// The broker must not start unless `--check-replicas` succeeds.
    AwaitLeader(AwaitedLeader),
    /// The broker must not start. Only a verified repair changes that.
    Hold(Hold),
    /// More lines about the decision.
    Details(Vec<String>),
    /// The startup may destroy data that was not counted, for this reason.
    Doubt(String),
    /// Why the broker should not start yet, although it may. This replaces the earlier reasons.
    Objections(Vec<String>),
    /// The child will change the store once it gets an answer, and must not be killed after that.
    Writing,
    /// The repair is verified, and these lines describe it. A new decision follows.
    Repaired(Vec<String>),
    /// Nothing more is written, and the earlier decision still applies.
    RepairFailed,
    /// A step has failed for this reason. Before a decision, it prevents one.
    Failure(String),
}

#[derive(Serialize, Deserialize)]
struct Hold {
    lines: Vec<String>,
    /// Says how to accept the loss. It is printed last, after every better way.
    accept: String,
}

#[derive(Serialize, Deserialize)]
struct AwaitedLeader {
    node: String,
    logs: Vec<AwaitedLog>,
    /// Ends the line before the startup if the check succeeds.
    confirmation: String,
    /// Applies if it does not, or if there is no check.
    hold: Hold,
}

/// The thread of a replica check, or why it could not be started.
type RunningCheck = io::Result<JoinHandle<io::Result<bool>>>;

/// What the reports of the child process amount to.
struct CheckResult<'a> {
    args: &'a GuardedStore,
    patience: Patience,
    is_ready: bool,
    wrong_argument: Option<String>,
    found: Option<FoundStore>,
    unchecked_token: Option<String>,
    start_line: Option<String>,
    condition: Option<String>,
    /// The running replica check. It need not wait for a capsule to be saved.
    awaited: Option<(AwaitedLeader, Option<RunningCheck>)>,
    /// Present if the startup is held.
    accept_line: Option<String>,
    /// The lines that wait, because a repair may still overturn the decision.
    details: Vec<String>,
    /// True while the store may be half repaired, and no hold says so.
    is_writing: bool,
    objections: Vec<String>,
    doubts: Vec<String>,
    failures: Vec<String>,
}

/// Checks the store, and then starts the broker or exits with [`EXIT_HELD`].
fn run(args: &GuardedStore) -> ExitCode {
    if args.guard.is_checker {
        checker::run(args);
    }
    let mut result = CheckResult {
        args,
        patience: Patience::new(args.guard.timeout, Instant::now()),
        is_ready: false,
        wrong_argument: None,
        found: None,
        unchecked_token: None,
        start_line: None,
        condition: None,
        awaited: None,
        accept_line: None,
        details: Vec::new(),
        is_writing: false,
        objections: Vec::new(),
        doubts: Vec::new(),
        failures: Vec::new(),
    };
    if let Err(reason) = supervise_checker(args, None, &mut result) {
        result.failures.push(reason);
    }
    if let Some(reason) = &result.wrong_argument {
        return usage_error(reason);
    }
    result.hold_if_half_repaired();
    result.await_leader();
    result.hold_if_undecided();
    result.print();
    match args.guard.command.split_first() {
        _ if result.accept_line.is_some() => ExitCode::from(EXIT_HELD),
        Some((program, arguments)) => become_broker(program, arguments),
        None => ExitCode::SUCCESS,
    }
}

impl CheckResult<'_> {
    /// A final hold is printed at once, so that it is in the log even if this process is killed.
    fn add(&mut self, report: Report) {
        match report {
            Report::Progress => {}
            Report::WrongArgument(reason) => self.wrong_argument = Some(reason),
            Report::Found(store) => self.found = Some(store),
            Report::Token(token) => self.unchecked_token = Some(token),
            Report::Ready => self.is_ready = true,
            Report::Start(line) => self.start_line = Some(line),
            Report::Condition(sentence) => self.condition = Some(sentence),
            Report::AwaitLeader(_) if self.awaited.is_some() => {}
            Report::AwaitLeader(awaited) => self.start_replica_check(awaited),
            Report::Hold(Hold { lines, accept }) => {
                (self.start_line, self.condition) = (None, None);
                self.accept_line = Some(accept);
                self.is_writing = false;
                self.details.clear();
                self.add(Report::Details(lines));
            }
            Report::Details(lines) if self.args.guard.repair_folder.is_some() => {
                self.details.extend(lines)
            }
            Report::Details(lines) => lines.iter().for_each(|line| print_stderr_line(line)),
            Report::Objections(reasons) => self.objections = reasons,
            Report::Writing => self.is_writing = true,
            Report::RepairFailed => self.is_writing = false,
            Report::Repaired(lines) => {
                lines.iter().for_each(|line| print_stderr_line(line));
                (self.start_line, self.accept_line, self.is_writing) = (None, None, false);
                self.details.clear();
                self.objections.clear();
                (self.is_ready, self.found) = (false, None);
                self.patience = Patience::new(self.args.guard.timeout, Instant::now());
            }
            Report::Doubt(reason) if self.doubts.contains(&reason) => {}
            Report::Doubt(reason) => self.doubts.push(reason),
            Report::Failure(reason) => self.failures.push(reason),
        }
    }

    /// Returns how long the next report may take. A child that writes is never interrupted.
    fn time_left(&self) -> Duration {
        if self.is_writing {
            return LONGEST_TIMEOUT;
        }
        let limit = self.patience.limit_for_child(self.is_ready);
        limit.saturating_duration_since(Instant::now())
    }

    /// Holds the startup if the child has died while it was writing.
    fn hold_if_half_repaired(&mut self) {
        if self.is_writing {
            let text = |key| self.args.common.language.plain(key, &facts! {});
            let (lines, accept) = (
                vec![text(keys::ALL_NODES_HELD)],
                text(keys::GUARD_REPAIR_DIED),
            );
            self.add(Report::Hold(Hold { lines, accept }));
        }
    }

    /// Holds the startup if the child has not decided, unless the operator has accepted that.
    fn hold_if_undecided(&mut self) {
        let options = &self.args.guard;
        if self.start_line.is_some() || self.accept_line.is_some() || options.starts_undecided {
            return;
        }
        if let Some(store) = self.found.take() {
            self.is_ready = false;
            self.patience.note_report(Instant::now());
            if let Err(reason) = supervise_checker(self.args, Some(&store), self)
                && !self.failures.contains(&reason)
            {
                self.failures.push(reason);
            }
        }
        let token = self.unchecked_token.as_ref();
        if !token.is_some_and(|token| options.accepted.tokens.contains(token)) {
            let reasons = std::mem::take(&mut self.failures);
            let hold = undecided::hold(
                self.args.common.language,
                &reasons,
                token.map(String::as_str),
            );
            self.add(Report::Hold(hold));
        }
    }

    fn start_replica_check(&mut self, awaited: AwaitedLeader) {
        let running = self.args.guard.replica_check.clone().map(|script| {
            let check = ReplicaCheck {
                script,
                node: awaited.node.clone(),
                logs: awaited.logs.clone(),
                deadline: self.patience.limit_for_replicas(Instant::now()),
            };
            thread::Builder::new().spawn(move || check.passes())
        });
        self.awaited = Some((awaited, running));
    }

    fn await_leader(&mut self) {
        let Some((awaited, running)) = self.awaited.take().filter(|_| self.accept_line.is_none())
        else {
            return;
        };
        let join = |running: RunningCheck| {
            (running?.join()).unwrap_or_else(|_| Err(io::ErrorKind::Interrupted.into()))
        };
        match running.map_or(Ok(false), join) {
            Ok(true) => self.condition = Some(awaited.confirmation),
            Ok(false) => self.add(Report::Hold(awaited.hold)),
            Err(error) => {
                let facts = facts! { why = error.to_string() };
                (self.doubts).push(
                    self.args
                        .common
                        .language
                        .plain(keys::GUARD_NO_SHELL, &facts),
                );
                if !self.args.guard.starts_undecided {
                    self.add(Report::Hold(awaited.hold));
                }
            }
        }
    }

    fn print(&self) {
        let language = self.args.common.language;
        let line = self.start_line.iter().chain(&self.condition);
        let line = Vec::from_iter(line.map(String::as_str));
        if !line.is_empty() {
            print_stderr_line(&line.join(" "));
        }
        self.details.iter().for_each(|line| print_stderr_line(line));
        for doubt in self.objections.iter().chain(&self.doubts) {
            print_stderr_line(&format!("warning: {doubt}"));
        }
        let key = match self.accept_line.is_some() || self.start_line.is_some() {
            true => keys::GUARD_UNFINISHED,
            false => keys::GUARD_UNDECIDED,
        };
        for reason in &self.failures {
            let sentence = language.plain(key, &facts! { why = reason.clone() });
            print_stderr_line(&format!("warning: {sentence}"));
        }
        print_notes();
        self.accept_line.iter().for_each(|it| print_stderr_line(it));
    }
}

/// Collects the child's reports until it exits or the time is up. The error says why the check did
/// not run to its end. With an `unchecked` store, the child only reports its token.
fn supervise_checker(
    args: &GuardedStore,
    unchecked: Option<&FoundStore>,
    result: &mut CheckResult<'_>,
) -> Result<(), String> {
    let language = args.common.language;
    let failed = |error: io::Error| {
        language.plain(keys::GUARD_NO_PROCESS, &facts! { why = error.to_string() })
    };
    exit_on_termination_signal().map_err(failed)?;
    let (mut child, reports) = spawn_checker(unchecked).map_err(failed)?;
    loop {
        let report = match reports.recv_timeout(result.time_left()) {
            Ok(report) => report,
            Err(RecvTimeoutError::Disconnected) => break,
            Err(RecvTimeoutError::Timeout) => {
                // A process that waits for a dead disk does not end when it is killed.
                if child.kill().is_ok() {
                    collect_last_reports(&reports, result, &mut child);
                }
                let key = match args.guard.timeout {
                    Some(_) => keys::GUARD_TIMEOUT,
                    None => keys::GUARD_STALLED,
                };
                return Err(language.plain(key, &facts! { seconds = args.guard.wait_seconds() }));
            }
        };
        let awaits_answer = matches!(report, Report::Ready | Report::Writing);
        result.patience.note_report(Instant::now());
        result.add(report);
        if awaits_answer && !result.time_left().is_zero() {
            let mut input = child.stdin.iter_mut();
            input
                .try_for_each(|input| writeln!(input))
                .map_err(failed)?;
        }
    }
    match child.wait().map_err(failed)? {
        status if status.success() => Ok(()),
        status => Err(language.plain(keys::GUARD_CRASHED, &facts! { why = status.to_string() })),
    }
}

/// Takes the reports that a killed child had already sent, because one of them may be a hold.
fn collect_last_reports(
    reports: &Receiver<Report>,
    result: &mut CheckResult<'_>,
    child: &mut Child,
) {
    const PATIENCE: Duration = Duration::from_secs(2);
    loop {
        match reports.recv_timeout(PATIENCE) {
            // The child has got no answer, and so has written nothing.
            Ok(Report::Writing) => {}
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
fn spawn_checker(unchecked: Option<&FoundStore>) -> io::Result<(Child, Receiver<Report>)> {
    let mut command = Command::new(std::env::current_exe()?);
    FoundStore::pass(unchecked, &mut command)?;
    let mut child = command
        .arg("--reader")
        .args(std::env::args_os().skip(1))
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
