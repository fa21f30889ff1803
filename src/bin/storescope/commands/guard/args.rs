//! The arguments of `guard`.

use crate::args::CommonArgs;
use crate::exit::exit_with_parent;
use crate::settings_file::has_settings_name;
use crate::store_options::StoreArgs;
use crate::values::parse_timeout;
use clap::builder::{OsStringValueParser, Resettable, TypedValueParser};
use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;
use storescope_advice::AcceptedLosses;
use storescope_language::Language;

/// The variable that accepts a loss where the command line is hard to change, as in a pod.
pub const ACCEPT_VARIABLE: &str = "STORESCOPE_ACCEPT";

/// Without `--timeout`, this limits a read that hangs, and the wait for another leader.
pub const WAIT_LIMIT: Duration = Duration::from_secs(60);

const DETAILS: &str = "\
Examples:
  storescope guard -- bin/kafka-server-start.sh config/server.properties
  storescope guard --repair /var/lib/undo --check-replicas ./check.sh -- bin/mqbroker -c broker.conf

The settings, the directories and the version come from COMMAND, unless options give them. A startup
that cannot be checked is held too.

Exit status: that of COMMAND, or 0 without one; 3 an argument is wrong; 4 the startup was held
back.";

/// Run the broker's command, unless its startup would lose intact data for good
#[derive(Clone, clap::Args)]
#[command(override_usage = "storescope guard [PATH]... [OPTIONS] [-- COMMAND...]")]
#[command(after_long_help = DETAILS)]
#[command(mut_arg("paths", |paths| paths.required_unless_present(Resettable::Reset)))]
// `mut_arg` moves an argument to the end, so this keeps the command after the paths.
#[command(mut_arg("command", |command| command.last(true)))]
pub struct GuardArgs {
    /// Apply a RocketMQ repair that loses nothing, with an undo file in this folder
    #[arg(long = "repair", value_name = "DIR", value_parser = parse_repair_folder)]
    pub repair_folder: Option<PathBuf>,
    /// Before an unclean or held startup, save a redacted capsule in this folder
    #[arg(long = "save", value_name = "DIR")]
    #[arg(value_parser = OsStringValueParser::new().map(PathBuf::from))]
    pub save_folder: Option<PathBuf>,
    /// If another node must lead first, wait until this shell command succeeds
    #[arg(long = "check-replicas", value_name = "COMMAND", value_parser = parse_script)]
    pub replica_check: Option<String>,
    /// The time limit for all checks together [default: 60 without progress]
    #[arg(long, value_name = "SECONDS", hide_short_help = true, value_parser = parse_timeout)]
    pub timeout: Option<Duration>,
    /// What to do with a startup that cannot be checked
    #[arg(long = "undecided", value_name = "hold|start", default_value = "hold")]
    #[arg(action = clap::ArgAction::Set, value_parser = parse_undecided)]
    pub starts_undecided: bool,
    /// Let a startup destroy up to N user messages
    #[arg(long, value_name = "N", default_value = "0", hide_short_help = true)]
    #[arg(value_parser = parse_max_loss)]
    max_loss: u64,
    /// Accept the loss for which a hold printed this token [also: STORESCOPE_ACCEPT]
    #[arg(long, value_name = "TOKEN")]
    accept: Vec<String>,
    /// The broker's command
    pub command: Vec<OsString>,
    #[command(flatten)]
    store: StoreArgs,
    /// All that `--max-loss`, `--accept` and the variable accept.
    #[arg(skip)]
    pub accepted: AcceptedLosses,
    /// The file that `--conf` names. Reading can hang, so only the child process reads it.
    #[arg(skip)]
    pub settings_file: Option<PathBuf>,
    /// True in that child process.
    #[arg(skip)]
    pub is_checker: bool,
}

/// The store that `guard` checks, and its own options.
#[derive(Clone)]
pub struct GuardedStore {
    pub common: CommonArgs,
    pub guard: GuardArgs,
}

impl GuardArgs {
    pub fn run(mut self, language: Language) -> Result<ExitCode, String> {
        if self.is_checker {
            exit_with_parent();
        }
        (self.store).take_path_as_settings(|path| has_settings_name(path) && path.is_file());
        self.settings_file = self.store.options.conf.as_ref().map(PathBuf::from);
        if self.store.paths.is_empty() && self.settings_file.is_none() && self.command.is_empty() {
            return Err("guard needs the broker's command after --, a PATH or --conf".to_owned());
        }
        let variable = std::env::var(ACCEPT_VARIABLE).unwrap_or_default();
        let tokens = self.accept.iter().map(|token| token.trim());
        self.accepted = AcceptedLosses {
            max_messages: self.max_loss,
            tokens: tokens
                .chain(variable.split_whitespace())
                .map(str::to_owned)
                .collect(),
        };
        let mut common = self
            .store
            .with_unread_paths(self.store.paths.clone(), language);
        common.depth.quick = true;
        Ok(super::run(&GuardedStore {
            common,
            guard: self,
        }))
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
