//! The `dump` command prints the messages of a store.

use crate::args::Args;
use crate::exit::fail;
use crate::input::report_unreadable;
use crate::terminal::{EXIT_FAILED, queue_note};
use serde_json::Value;
use std::process::ExitCode;
use storescope::Analysis;
use storescope::recovery::{Finding, Severity};
use storescope::store::find::end_of_data;
use storescope::store::{Store, StorePath};

/// Prints every message of the store as one line of JSON.
pub fn run(args: &Args, analysis: Analysis) -> ExitCode {
    let opened = analysis.opened();
    report_unreadable(opened);
    let mut output = args.result_writer(0);
    let mut stops = SkippedDataReporter {
        store: &opened.store,
        segment: None,
        files: 0,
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
    files: usize,
}

impl SkippedDataReporter<'_> {
    const MAX_NOTES: usize = 10;

    fn warn_if_dump_stopped_early(&mut self, line: &Value) {
        let name = line["file"].as_str();
        let path = match (line["t"].as_str(), line["end"].as_str()) {
            (Some("log"), _) => return self.segment = name.map(StorePath::new),
            (Some("end"), _) => self.segment.take(),
            (None, Some(end)) if end != "blank" => {
                let is_log = |path: &&StorePath| {
                    Some(path.name()) == name
                        && ["commitlog", "data"].contains(&path.parent().name())
                };
                self.store
                    .files()
                    .map(|(path, _)| path)
                    .find(is_log)
                    .cloned()
            }
            _ => return,
        };
        let Some((path, position)) = path.zip(line["pos"].as_u64()) else {
            return;
        };
        let end = self
            .store
            .get(&path)
            .and_then(|file| end_of_data(&**file, position).ok());
        if let Some(end) = end.filter(|end| *end > position && self.files < Self::MAX_NOTES) {
            self.files += 1;
            queue_note(&format!(
                "the dump of {path} stops at damage at byte {position}, and leaves out {} bytes; `storescope export` reads past it",
                end - position
            ));
        }
    }
}
