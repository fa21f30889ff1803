//! The options that only `guard` uses.

use crate::flags;
use std::ffi::OsString;
use std::path::PathBuf;
use std::time::Duration;
use storescope_advice::AcceptedLosses;

/// The variable that accepts a loss where the command line is hard to change, as in a pod.
pub const ACCEPT_VARIABLE: &str = "STORESCOPE_ACCEPT";

/// Without `--timeout`, this limits a read that hangs, and the wait for another leader.
pub const WAIT_LIMIT: Duration = Duration::from_secs(60);

/// The parsed options of `guard`.
#[derive(Clone, Default)]
pub struct GuardOptions {
    pub save_folder: Option<PathBuf>,
    /// The folder for undo files. Without it, the store is never written.
    pub repair_folder: Option<PathBuf>,
    /// The limit for all checks together.
    pub timeout: Option<Duration>,
    /// True if the broker starts when there is no decision.
    pub starts_undecided: bool,
    pub accepted: AcceptedLosses,
    /// The shell command that succeeds once another node leads.
    pub replica_check: Option<String>,
    /// The file that `--conf` names. Only the child process reads it.
    pub settings_file: Option<PathBuf>,
    /// The broker's command, which follows `--`.
    pub command: Vec<OsString>,
    /// The arguments before `--`, which the child process receives too.
    pub checker_arguments: Vec<OsString>,
    /// True in that child process.
    pub is_checker: bool,
}

impl GuardOptions {
    /// Parses the options. `values_of` returns every value that an option was given, in order.
    pub fn parse<'a>(values_of: impl Fn(&str) -> Vec<&'a str>) -> Result<Self, String> {
        let last = |name| values_of(name).pop();
        let given_tokens = values_of(flags::ACCEPT).into_iter().map(str::to_owned);
        let variable = std::env::var(ACCEPT_VARIABLE).unwrap_or_default();
        let tokens = given_tokens.chain(variable.split_whitespace().map(str::to_owned));
        Ok(Self {
            save_folder: last(flags::SAVE).map(PathBuf::from),
            repair_folder: last(flags::REPAIR).map(parse_repair_folder).transpose()?,
            timeout: last(flags::TIMEOUT).map(parse_timeout).transpose()?,
            starts_undecided: last(flags::UNDECIDED).map_or(Ok(false), parse_undecided)?,
            accepted: AcceptedLosses {
                max_messages: last(flags::MAX_LOSS).map_or(Ok(0), parse_max_loss)?,
                tokens: tokens.map(|token| token.trim().to_owned()).collect(),
            },
            replica_check: last(flags::CHECK_REPLICAS).map(parse_script).transpose()?,
            settings_file: last(flags::CONF).map(PathBuf::from),
            is_checker: last(flags::READER).is_some(),
            ..Self::default()
        })
    }

    /// Returns the time limit that has ended a wait, as a message states it.
    pub fn wait_seconds(&self) -> String {
        let limit = self.timeout.unwrap_or(WAIT_LIMIT);
        limit.as_secs_f64().to_string()
    }
}

fn parse_undecided(text: &str) -> Result<bool, String> {
    match text {
        "start" => Ok(true),
        "hold" => Ok(false),
        _ => Err(format!("--undecided takes hold or start, and got {text}")),
    }
}

pub fn parse_timeout(text: &str) -> Result<Duration, String> {
    let seconds = text.parse().ok().filter(|seconds| *seconds > 0.0);
    let timeout = seconds.and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
    timeout.ok_or_else(|| format!("--timeout takes a positive number of seconds, and got {text}"))
}

fn parse_repair_folder(text: &str) -> Result<PathBuf, String> {
    match text {
        "" => Err("--repair takes a path that is not empty".to_owned()),
        _ => Ok(text.into()),
    }
}

fn parse_max_loss(text: &str) -> Result<u64, String> {
    text.parse()
        .map_err(|_| format!("--max-loss takes a number of messages, and got {text}"))
}

/// The shell would take an empty variable for a check that passes.
fn parse_script(text: &str) -> Result<String, String> {
    match text.trim() {
        "" => Err("--check-replicas takes a command that is not empty".to_owned()),
        _ => Ok(text.to_owned()),
    }
}
