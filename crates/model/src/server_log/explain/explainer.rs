//! Reads logs, decides which broker wrote them, and assembles the explanation.
//!
//! Each log is read once, with the catalog of every broker. The broker is the one whose lines or
//! classes occur most often.

use super::events::{Event, MAX_PATHS_TO_EXAMINE};
use super::scan::{NodeScan, ScanResult, Source};
use super::{ExplainedLine, LogExplanation, LoggedNode, LoggedStartup};
use crate::Fact;
use crate::server_log::catalog::{Impact, LogCatalog};
use crate::server_log::paste::{Entry, Level, PasteReader};
use crate::server_log::search::SearchText;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::StorePath;

/// Once a log has this many entries of one broker, it is not searched for the others any more.
const DECISIVE_EVIDENCE: u64 = 200;
/// How much the broker's name and one of its own entries count, if its terms count 1.
const NAME_WEIGHT: u64 = 2;
const ENTRY_WEIGHT: u64 = 3;

pub struct LogExplainer {
    brokers: Vec<(&'static str, LogCatalog)>,
    /// True if the user has named the broker, so that any text counts as its log.
    is_named: bool,
    /// True if the user has given the input as a log, so that less evidence is enough.
    pub is_given_as_log: bool,
    /// The files that were not read, because they are in UTF-16 without a byte order mark.
    pub unmarked_utf16: Vec<String>,
    logs: Vec<Log>,
}

/// A file, or the rotated files of one log.
struct Log {
    name: String,
    files: Vec<String>,
    /// For each broker, the nodes by name.
    nodes: Vec<BTreeMap<String, NodeScan>>,
    /// For each broker, the evidence of all nodes.
    evidence: Vec<u64>,
}

/// The result for one node of one log.
struct NodeResult {
    node: LoggedNode,
    scan: ScanResult,
}

impl LogExplainer {
    pub fn new(brokers: Vec<(&'static str, LogCatalog)>, is_named: bool) -> Self {
        let logs = Vec::new();
        Self {
            brokers,
            is_named,
            is_given_as_log: false,
            unmarked_utf16: Vec::new(),
            logs,
        }
    }

    /// Reads a file, until `next_chunk` returns no bytes. It continues the previous file if both
    /// have the same `log_name`. Each chunk but the last must have an even length.
    pub fn read<E>(
        &mut self,
        log_name: &str,
        file: &str,
        next_chunk: &mut dyn FnMut() -> Result<Vec<u8>, E>,
    ) -> Result<(), E> {
        let previous = self.logs.pop_if(|log| log.name == log_name);
        let mut log = previous.unwrap_or_else(|| Log {
            name: log_name.to_owned(),
            files: Vec::new(),
            nodes: self.brokers.iter().map(|_| BTreeMap::new()).collect(),
            evidence: vec![0; self.brokers.len()],
        });
        let mut visit = |node: &str, entry: &Entry| log.read(&self.brokers, file, node, entry);
        let mut reader = PasteReader::default();
        while !reader.is_binary() {
            let chunk = next_chunk()?;
            if chunk.is_empty() {
                break;
            }
            reader.read(&chunk, &mut visit);
        }
        if reader.is_unmarked_utf16() {
            self.unmarked_utf16.push(file.to_owned());
        }
        let is_text = !reader.is_binary();
        reader.finish(&mut visit);
        log.files.extend(is_text.then(|| file.to_owned()));
        self.logs.push(log);
        Ok(())
    }

    /// Returns the most relevant known error, which is of use even if no text shows a broker.
    pub fn chief_error(&self) -> Option<ExplainedLine> {
        let nodes = self.logs.iter().flat_map(|log| &log.nodes);
        let scans = nodes.flat_map(BTreeMap::values);
        let events = scans.flat_map(NodeScan::lines);
        events
            .filter(|event| event.cure.is_some() && event.is_recognised)
            .min_by_key(|event| event.rank())
            .cloned()
    }

    /// Returns the explanation, unless no text is from a broker, and the files that it ignores.
    pub fn finish(self) -> (Option<LogExplanation>, Vec<String>) {
        // The broker's name or terms alone are enough for a single text that has nothing better.
        let is_bare = |log: &Log| log.evidence.iter().all(|entries| *entries == 0);
        let is_lenient =
            self.is_given_as_log && matches!(self.logs.as_slice(), [log] if is_bare(log));
        let evidence_of = |scan: &NodeScan| evidence_of(scan, is_lenient);
        let evidence = |broker: usize| {
            let nodes = self.logs.iter().filter_map(|log| log.nodes.get(broker));
            let scans = nodes.flat_map(BTreeMap::values);
            scans.map(evidence_of).fold(0, u64::saturating_add)
        };
        let writer = (0..self.brokers.len()).max_by_key(|broker| evidence(*broker));
        let (mut results, mut ignored, mut unknown_warnings) = (Vec::new(), Vec::new(), 0u64);
        for mut log in self.logs {
            let nodes = writer.and_then(|writer| log.nodes.get_mut(writer));
            let nodes = nodes.map(std::mem::take).unwrap_or_default();
            let nodes = broker_nodes(nodes, self.is_named, is_lenient);
            if nodes.is_empty() {
                ignored.append(&mut log.files);
            }
            for (name, scan) in nodes {
                unknown_warnings = unknown_warnings.saturating_add(scan.unknown_warnings);
                let scan = scan.finish();
                let node = LoggedNode {
                    file: log.files.last().cloned().unwrap_or_default(),
                    name,
                    last_startup: scan.last_startup,
                    cause: None,
                    fatal_line: scan.fatal_line.clone(),
                };
                results.push(NodeResult { node, scan });
            }
        }
        let writer = writer.and_then(|writer| self.brokers.get(writer));
        let explanation = writer
            .filter(|_| !results.is_empty())
            .map(|(name, catalog)| {
                omit_symptoms(&mut results);
                report_unread_text(&mut results);
                LogExplanation {
                    broker: (*name).to_owned(),
                    unknown_warnings,
                    ..assemble(catalog, results)
                }
            });
        (explanation, ignored)
    }
}

/// Returns how strongly a node's lines point to the broker. Unless `is_lenient` is set, its terms
/// do not count, and its mere name counts only together with an error.
fn evidence_of(scan: &NodeScan, is_lenient: bool) -> u64 {
    match scan.evidence {
        0 if scan.mentions_broker && (is_lenient || scan.shows_trouble()) => NAME_WEIGHT,
        0 => (is_lenient && scan.has_terms).into(),
        entries => entries.saturating_mul(ENTRY_WEIGHT),
    }
}

impl Log {
    fn read(&mut self, brokers: &[(&str, LogCatalog)], file: &str, node: &str, entry: &Entry) {
        let text = SearchText::new(&entry.text);
        let most = self.evidence.iter().copied().max().unwrap_or_default();
        let states = self.nodes.iter_mut().zip(&mut self.evidence);
        for ((broker, catalog), (nodes, evidence)) in brokers.iter().zip(states) {
            if most >= DECISIVE_EVIDENCE && *evidence == 0 {
                continue;
            }
            let scan = nodes.entry(node.to_owned()).or_default();
            let before = scan.evidence;
            if before < DECISIVE_EVIDENCE && names_class_of(broker, entry) {
                scan.evidence = before.saturating_add(1);
            }
            scan.mentions_broker |= scan.evidence == 0 && mentions(broker, node, entry);
            let is_routine = matches!(entry.level, Level::Info | Level::Debug);
            scan.has_terms |= most == 0
                && !is_routine
                && (catalog.terms.occurs_in(&text)
                    || catalog.terms.occurs_in(&SearchText::new(node)));
            scan.read(
                Source {
                    catalog,
                    file,
                    entry,
                },
                &text,
            );
            *evidence = evidence.saturating_add(scan.evidence.saturating_sub(before));
        }
    }
}

/// Returns true if the entry names a Java class in a package that has the broker's name.
fn names_class_of(broker: &str, entry: &Entry) -> bool {
    let is_name = |letter: char| letter.is_ascii_alphanumeric() || "._$".contains(letter);
    let is_class = |part: &str| {
        part.starts_with(char::is_uppercase) && part.contains(|letter: char| letter.is_lowercase())
    };
    let package = broker.to_ascii_lowercase();
    // ZooKeeper's logs list Kafka's classes in their command line.
    let is_listing = entry.level == Level::Info && entry.text.contains("environment:");
    !is_listing
        && entry.text.contains(&package)
        && entry.text.split(|letter| !is_name(letter)).any(|name| {
            let mut parts = name.split('.');
            parts.any(|part| part == package) && parts.any(is_class)
        })
}

/// Returns true if the broker's name is in the node's name or in a line that may be an error. A
/// host in a URL and the coordinates of a library do not count.
fn mentions(broker: &str, node: &str, entry: &Entry) -> bool {
    let (name, text) = (broker.to_ascii_lowercase(), entry.text.to_ascii_lowercase());
    let is_mention =
        |word: &str| word.contains(&name) && !word.contains("://") && !word.contains(":jar:");
    // Compose puts the project's name before that of each service.
    let service = node.trim_end_matches(|letter: char| !letter.is_alphabetic());
    let is_routine = matches!(entry.level, Level::Info | Level::Debug) && !text.contains('\n');
    service.ends_with(&name) || !is_routine && text.split([' ', '\n']).any(is_mention)
}

/// Returns a name without its digits, which is the same for the nodes of one cluster.
fn without_digits(name: &str) -> String {
    name.replace(char::is_numeric, "")
}

/// Leaves out the other programs of a combined log, such as a database beside the brokers.
fn broker_nodes(
    mut nodes: BTreeMap<String, NodeScan>,
    is_named: bool,
    is_lenient: bool,
) -> BTreeMap<String, NodeScan> {
    let mut brokers = BTreeSet::new();
    let with_evidence = nodes
        .iter()
        .filter(|(_, scan)| evidence_of(scan, is_lenient) > 0);
    brokers.extend(with_evidence.map(|(name, _)| without_digits(name)));
    if !is_named || !brokers.is_empty() {
        nodes.retain(|name, _| brokers.contains(&without_digits(name)));
    }
    nodes
}

impl NodeResult {
    /// Returns true if both can be one node, as with `store.log` and `broker.log` in one folder.
    fn may_be_same_node(&self, other: &LoggedNode) -> bool {
        let [own, others] = [&self.node.file, &other.file].map(|file| StorePath::new(file));
        let is_numbered_peer =
            own != others && without_digits(own.name()) == without_digits(others.name());
        self.node.name == other.name && own.parent() == others.parent() && !is_numbered_peer
    }
}

/// Removes the symptoms of each node whose failure has a known cause.
fn omit_symptoms(results: &mut [NodeResult]) {
    let explained = results.iter();
    let explained = explained.filter(|result| result.scan.events.iter().any(Event::is_cause));
    let explained = Vec::from_iter(explained.map(|result| result.node.clone()));
    for result in results {
        if explained.iter().any(|node| result.may_be_same_node(node)) {
            result
                .scan
                .events
                .retain(|event| event.impact != Impact::Symptom);
        }
    }
}

/// Reports text that was not understood, unless the logs show a problem or a completed startup.
fn report_unread_text(results: &mut [NodeResult]) {
    let shows_more = results.iter().any(|result| {
        let mut events = result.scan.events.iter();
        result.node.last_startup == LoggedStartup::Completed
            || events.any(|event| event.line.needs_attention())
    });
    for scan in results.iter_mut().map(|result| &mut result.scan) {
        scan.events
            .extend(scan.unread.take().filter(|_| !shows_more));
    }
}

fn assemble(catalog: &LogCatalog, results: Vec<NodeResult>) -> LogExplanation {
    let mut log = LogExplanation::default();
    for mut result in results {
        let is_stuck = !matches!(
            result.node.last_startup,
            LoggedStartup::Completed | LoggedStartup::NotShown
        );
        let causes = (log.events.len()..)
            .zip(&result.scan.events)
            .filter(|(_, event)| {
                let is_current = event.moment.startup == result.scan.last_startup_number;
                let is_fatal = result.node.fatal_line.is_some()
                    && matches!(event.impact, Impact::Fails | Impact::Symptom);
                (is_stuck || is_fatal) && is_current && event.line.needs_attention()
            });
        let cause = causes.min_by_key(|(_, event)| event.line.rank());
        result.node.cause = cause.map(|(index, _)| index);
        for mut event in result.scan.events {
            if event.line.needs_attention() {
                log.needs.append(&mut event.paths_to_examine);
            }
            event.line.node.clone_from(&result.node.name);
            event
                .line
                .facts
                .insert("logs".into(), Fact::text(catalog.log_files));
            log.events.push(event.line);
        }
        log.nodes.push(result.node);
    }
    if log.needs.is_empty() && log.needs_attention() {
        log.needs = catalog
            .essentials
            .iter()
            .map(|path| (*path).to_owned())
            .collect();
    }
    let mut listed = BTreeSet::new();
    log.needs.retain(|path| listed.insert(path.clone()));
    log.needs.truncate(MAX_PATHS_TO_EXAMINE);
    log
}
