//! The `dump` command prints the messages of a store.

use crate::args::CommonArgs;
use crate::exit::fail;
use crate::input::{open_store, report_unreadable};
use crate::output_options::OutputOption;
use crate::paths::Grouping;
use crate::store_options::StoreArgs;
use crate::terminal::{EXIT_FAILED, queue_note};
use serde_json::Value;
use std::process::ExitCode;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{Store, StorePath};
use storescope_engine::Analysis;
use storescope_language::Language;
use storescope_model::ids::dump_markers;
use storescope_model::{Finding, Severity};

const DETAILS: &str = "\
Example:
  storescope dump /data/store | head";

/// Print every message as one line of JSON
#[derive(clap::Args)]
#[command(override_usage = "storescope dump PATH... [OPTIONS]")]
#[command(after_long_help = DETAILS)]
pub struct DumpArgs {
    /// Print JSON, as without this option
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    output: OutputOption,
    #[command(flatten)]
    store: StoreArgs,
}

impl DumpArgs {
    pub fn run(self, language: Language) -> Result<ExitCode, String> {
        let mut args = self.store.resolve(Grouping::OneStore, language)?;
        (args.json, args.is_data) = (self.json, true);
        args.output = self.output.admit(&args)?;
        let analysis = open_store(&mut args)?;
        Ok(print_messages(&args, analysis))
    }
}

/// Prints every message of the store as one line of JSON.
fn print_messages(args: &CommonArgs, analysis: Analysis) -> ExitCode {
    let opened = analysis.opened();
    report_unreadable(opened);
    let mut output = args.result_writer(0);
    let mut stops = SkippedDataReporter {
        store: &opened.store,
        segment: None,
        note_count: 0,
    };
    let read = analysis.dump(&mut |line| {
        stops.warn_if_dump_stopped_early(&line);
        output.write_line(&line.to_string());
    });
    let is_unread = |finding: &Finding| finding.severity == Severity::Error;
    let unread = opened.findings.iter().any(is_unread);
    let printed = output.finish(if unread { EXIT_FAILED } else { 0 });
    match read {
        Ok(()) => printed,
        Err(error) => fail(&error.to_string()),
    }
}

/// Warns on standard error when the dump stops at damage in a file that has more data. The broker's
/// own reader stops there too.
struct SkippedDataReporter<'s> {
    store: &'s Store,
    /// The Kafka segment whose lines are being printed.
    segment: Option<StorePath>,
    note_count: usize,
}

impl SkippedDataReporter<'_> {
    const MAX_NOTES: usize = 10;

    /// Examines one line of the dump, and queues a note if it ends a file that has more data.
    fn warn_if_dump_stopped_early(&mut self, line: &Value) {
        let file_name = line["file"].as_str();
        let ended_file = match (line["t"].as_str(), line["end"].as_str()) {
            // A Kafka segment is enclosed in a `log` line and an `end` line.
            (Some(dump_markers::LOG), _) => {
                self.segment = file_name.map(StorePath::new);
                return;
            }
            (Some(dump_markers::END), _) => self.segment.take(),
            // A full RocketMQ file ends with a blank record, which is no damage.
            (None, Some(reason)) if reason != dump_markers::BLANK => {
                file_name.and_then(|name| self.find_commit_log_file(name))
            }
            _ => return,
        };
        if let Some(path) = ended_file
            && let Some(offset) = line["pos"].as_u64()
        {
            self.warn_if_data_follows(&path, offset);
        }
    }

    fn find_commit_log_file(&self, name: &str) -> Option<StorePath> {
        let is_match = |path: &&StorePath| {
            path.name() == name && ["commitlog", "data"].contains(&path.parent().name())
        };
        let mut paths = self.store.files().map(|(path, _)| path);
        paths.find(is_match).cloned()
    }

    fn warn_if_data_follows(&mut self, path: &StorePath, offset: u64) {
        let data_end = self
            .store
            .get(path)
            .and_then(|file| end_of_data(&**file, offset).ok());
        if let Some(data_end) = data_end
            && data_end > offset
            && self.note_count < Self::MAX_NOTES
        {
            self.note_count += 1;
            queue_note(&format!(
                "the dump of {path} stops at damage at byte {offset}, and leaves out {} bytes; `storescope export` reads past it",
                data_end - offset
            ));
        }
    }
}
