//! The validated arguments that the commands share: the stores, their broker, and where the result
//! goes. A command's own options are in its module.

use crate::clock::now_ms;
use crate::node_address::{ConnectionOptions, NodeOptions};
use crate::output_file::{OutputFile, OutputRules};
use crate::terminal::{self, ResultWriter};
use std::io::{IsTerminal, stderr, stdout};
use std::path::PathBuf;
use std::process::ExitCode;
use storescope::types::AssessmentScope;
use storescope_bytes::store::disk;
use storescope_bytes::store::host::Host;
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;

/// How much of a large log is read.
#[derive(Clone, Copy, Default, clap::Args)]
pub struct DepthOptions {
    /// For the advice, read only the log files that startup affects
    #[arg(long)]
    pub quick: bool,
    /// For a log over 2 GiB, add the check and checksums to a report
    #[arg(long, hide_short_help = true, conflicts_with = "quick")]
    pub full: bool,
}

/// What a command needs from the analysis. The default suits one that only reports on a store.
#[derive(Clone, Copy, Default)]
pub struct Needs {
    /// The advised commands name this host's paths. Evidence is passed on to others, so its
    /// commands do not.
    pub local_commands: bool,
    /// The plans that only start faster are included, so that they are numbered as in `plan`.
    pub faster_plans: bool,
    /// Every file is read, even with `--quick`.
    pub every_file: bool,
    /// The steps of the startup are the same on every run, so only the advice and the losses use
    /// the current time.
    pub repeatable_steps: bool,
    /// No quick answer is shown before the complete one.
    pub complete_answer_only: bool,
}

impl Needs {
    /// Returns the needs of `recover`, with or without `--json`.
    pub fn of_recover(json: bool) -> Self {
        Self {
            local_commands: true,
            repeatable_steps: json,
            ..Self::default()
        }
    }
}

/// The input of a command, and the destination of its result.
#[derive(Clone, Default)]
pub struct CommonArgs {
    /// The first path.
    pub path: PathBuf,
    /// All paths of the first store: one path, or the directories of one broker.
    pub paths: Vec<PathBuf>,
    /// The broker on this host whose own directories those are.
    pub host: Option<Host>,
    /// The paths of each further store.
    pub other_stores: Vec<Vec<PathBuf>>,
    pub options: RecoveryOptions,
    /// The options that select the store and its broker, as typed. They are repeated in the command
    /// that the summary suggests next.
    pub store_options: Vec<String>,
    /// The files that the command may read besides its stores.
    pub other_inputs: Vec<PathBuf>,
    pub nodes: NodeOptions,
    pub depth: DepthOptions,
    pub needs: Needs,
    pub language: Language,
    pub verbose: bool,
    pub json: bool,
    /// True if the result is not JSON, but must stay as exact, like CSV or a script.
    pub is_data: bool,
    /// The file that receives the result instead of standard output.
    pub output: Option<OutputFile>,
}

impl CommonArgs {
    /// Takes each path for a node, which may be on another host.
    pub fn connect_with(&mut self, connection: &ConnectionOptions) -> Result<(), String> {
        self.nodes = NodeOptions::new(&self.local_paths(), connection)?;
        Ok(())
    }

    /// Returns the paths of all stores on this host.
    pub fn local_paths(&self) -> Vec<PathBuf> {
        if self.nodes.addresses.is_empty() {
            [self.paths.clone(), self.other_stores.concat()].concat()
        } else {
            self.nodes.local_paths()
        }
    }

    /// Returns the rules for a private file that may replace an earlier result.
    pub fn output_rules(&self) -> OutputRules {
        OutputRules {
            inputs: self.other_inputs.clone(),
            keeps_content: false,
            is_private: true,
            language: self.language,
        }
    }

    /// Returns the folder on this host that the paths in the input are relative to.
    pub fn input_root(&self) -> PathBuf {
        match (self.paths.len(), disk::common_folder(&self.paths)) {
            (2.., Ok(common)) => common,
            _ => self.path.clone(),
        }
    }

    /// Returns true if a person waits for an answer that needs all of the log.
    pub fn is_awaited(&self) -> bool {
        !self.depth.quick && !self.needs.complete_answer_only && stderr().is_terminal()
    }

    /// Returns true if the nodes are opened as with `--quick`. Without that option, they read the
    /// rest of their logs once the quick answer has been shown.
    pub fn opens_nodes_quickly(&self) -> bool {
        self.depth.quick || self.is_awaited() && !self.depth.full
    }

    /// Returns true if the result is printed on a terminal.
    pub fn prints_to_terminal(&self) -> bool {
        self.output.is_none() && stdout().is_terminal()
    }

    /// Returns the limits for the search for lost messages and repair plans. All commands share
    /// them, so they give the same advice.
    pub fn assessment_scope(&self) -> AssessmentScope {
        AssessmentScope {
            whole_log: self.depth.full,
            all_losses: !self.depth.quick || self.needs.every_file,
            faster_plans: self.needs.faster_plans,
            now_ms: now_ms(),
        }
    }

    /// Returns the options for the simulated startup. The startup time is `--at`, or else the
    /// current time.
    pub fn startup_options(&self) -> RecoveryOptions {
        let now = now_ms().filter(|_| !self.needs.repeatable_steps);
        RecoveryOptions {
            at: self.options.at.or(now),
            ..self.options.clone()
        }
    }

    /// Starts writing the result, to standard output or to the file that `-o` names.
    pub fn result_writer(&self, status: u8) -> ResultWriter<'_> {
        ResultWriter::new(self.output.as_ref(), status).for_text(!self.json && !self.is_data)
    }

    /// Prints a complete result and returns the exit status.
    pub fn print_result_lines<L: AsRef<str>>(
        &self,
        lines: impl IntoIterator<Item = L>,
        status: u8,
    ) -> ExitCode {
        self.result_writer(status).write_all_lines(lines)
    }

    /// Prints a text result. Lines are wrapped on a terminal. In a pipe or file, each sentence
    /// stays on one line for `grep`.
    pub fn print_wrapped_text(&self, lines: Vec<String>, status: u8) -> ExitCode {
        self.print_result_lines(self.wrapped(lines), status)
    }

    /// Wraps the lines of a text result for a terminal.
    pub fn wrapped(&self, lines: Vec<String>) -> Vec<String> {
        match terminal::terminal_width().filter(|_| self.output.is_none() && !self.json) {
            Some(width) => (lines.iter())
                .flat_map(|line| super::wrap::wrap_line(line, width))
                .collect(),
            None => lines,
        }
    }
}
