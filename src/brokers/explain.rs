//! Reads the logs among the input files, detects which broker wrote them, and explains them.

use super::{BrokerList, OpenedStore, server_log};
use crate::broker::{BrokerModel, RecoveryOptions};
use crate::decode::num::{u64_of, usize_of};
use crate::facts;
use crate::recovery::server_log::LogCatalog;
use crate::recovery::server_log::explain::{self, LogExplanation, LogText};
use crate::recovery::{Fact, Finding, Progress, Severity, ids};
use crate::store::{ReadAt, ReadError, Store, StorePath, read_range};
use std::collections::BTreeSet;

/// In an input with more files, only those that are named like logs are read.
const MAX_FILES_OF_ANY_NAME: usize = 8;
const CHUNK_BYTES: u64 = 1 << 20;

/// The result of looking for a broker's logs in the input.
pub struct ExplainedInput {
    /// `None` if no file is a broker's log.
    pub explanation: Option<LogExplanation>,
    /// The files that were read, but are not logs of that broker.
    pub ignored: Vec<String>,
    /// Problems with archives and compressed files.
    pub findings: Vec<Finding>,
}

impl BrokerList<'_> {
    /// Explains the logs in the input, which may be compressed or in archives. Of the options,
    /// only the broker counts.
    pub fn explain_logs(
        self,
        input: Store,
        options: &RecoveryOptions,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<ExplainedInput, ReadError> {
        let (input, findings) = self.expand_archives(input, progress);
        self.explain_files(&input, options, findings)
    }

    /// Adds the explanation of the logs to an input that has no store, with a finding that says so.
    pub(super) fn explain_lone_log(self, opened: &mut OpenedStore) {
        let mut findings = opened.findings.iter();
        let Some(index) = findings.position(|finding| finding.id == ids::NOT_A_STORE) else {
            return;
        };
        match self.explain_files(&opened.store, &RecoveryOptions::default(), Vec::new()) {
            Ok(explained) => opened.explained_log = explained.explanation,
            Err(error) => opened.store.note_unlisted(StorePath::new(""), error),
        }
        if let Some(log) = &opened.explained_log {
            let facts = facts! { broker = Fact::word(log.broker.clone()) };
            let finding = Finding::new(ids::ONLY_A_LOG, Severity::Error, None, facts);
            opened.findings.insert(index, finding);
        }
    }

    /// Like [`Self::explain_logs`], for an input whose archives have been expanded.
    fn explain_files(
        self,
        input: &Store,
        options: &RecoveryOptions,
        mut findings: Vec<Finding>,
    ) -> Result<ExplainedInput, ReadError> {
        let logs = read_possible_logs(input, &mut findings)?;
        let Some(writer) = self.detect_log_writer(&logs, options) else {
            return Ok(ExplainedInput {
                explanation: None,
                ignored: names_of(logs),
                findings,
            });
        };
        let (broker_logs, other_logs): (Vec<_>, Vec<_>) = logs
            .into_iter()
            .partition(|log| writer.log_names.contains(&log.name));
        Ok(ExplainedInput {
            explanation: Some(explain::explain(writer.name, &writer.catalog, &broker_logs)),
            ignored: names_of(other_logs),
            findings,
        })
    }

    /// Returns the broker whose known log lines any one of `logs` resembles most, or `None` if they
    /// resemble none. If the options name a broker, only that one is considered.
    fn detect_log_writer(self, logs: &[LogText], options: &RecoveryOptions) -> Option<BrokerMatch> {
        let brokers = match self.named_in(options) {
            Some(broker) => vec![broker],
            None => self.0.to_vec(),
        };
        brokers
            .into_iter()
            .filter_map(|broker| BrokerMatch::new(broker, logs))
            .max_by_key(|candidate| candidate.best_score)
    }
}

/// A broker, and the logs that resemble its known log lines.
struct BrokerMatch {
    name: &'static str,
    catalog: LogCatalog,
    log_names: BTreeSet<String>,
    /// The highest resemblance of any one log.
    best_score: usize,
}

impl BrokerMatch {
    /// Returns `None` if none of `logs` resembles the broker's.
    fn new(broker: &dyn BrokerModel, logs: &[LogText]) -> Option<Self> {
        let catalog = broker.known_log_lines()?;
        let mut log_names = BTreeSet::new();
        let mut best_score = 0;
        for log in logs {
            let score = explain::resemblance(&catalog, &log.text);
            if score > 0 {
                log_names.insert(log.name.clone());
                best_score = best_score.max(score);
            }
        }
        (best_score > 0).then(|| Self {
            name: broker.info().name,
            catalog,
            log_names,
            best_score,
        })
    }
}

/// Reads the files of the input that may be logs. A damaged compressed file adds a finding.
fn read_possible_logs(
    input: &Store,
    findings: &mut Vec<Finding>,
) -> Result<Vec<LogText>, ReadError> {
    let is_any_name_allowed = input.len() <= MAX_FILES_OF_ANY_NAME;
    let mut logs = Vec::new();
    for (path, file) in input.files() {
        if may_be_log(path, is_any_name_allowed)
            && let Some(file) = server_log::decompress_if_gzip(path, file, findings)
        {
            logs.push(read_log(path, &*file).map_err(|error| error.in_file(path.as_str()))?);
        }
    }
    Ok(logs)
}

fn names_of(logs: Vec<LogText>) -> Vec<String> {
    logs.into_iter().map(|log| log.name).collect()
}

/// Excludes a store's data files, settings and reports, which can contain the texts of a log.
fn may_be_log(path: &StorePath, is_any_name_allowed: bool) -> bool {
    let name = path.name();
    let is_named_log = [".log", ".out", ".txt"]
        .iter()
        .any(|part| name.contains(part));
    let is_other = [".properties", ".conf", ".html", ".md"]
        .iter()
        .any(|ending| name.ends_with(ending));
    !name.starts_with("000") && !is_other && (is_named_log || is_any_name_allowed)
}

/// Reads the end of a log. The lines before it are only counted, so that line numbers are right.
fn read_log(path: &StorePath, file: &dyn ReadAt) -> Result<LogText, ReadError> {
    let start = server_log::tail_start(file, server_log::MAX_BYTES);
    let mut first_line = 1u64;
    for offset in (0..start).step_by(usize_of(CHUNK_BYTES)) {
        let chunk = read_range(file, offset..offset.saturating_add(CHUNK_BYTES).min(start))?;
        first_line = first_line.saturating_add(u64_of(memchr::memchr_iter(b'\n', &chunk).count()));
    }
    Ok(LogText {
        name: path.as_str().to_owned(),
        first_line,
        text: server_log::read_text_from(file, start)?,
    })
}
