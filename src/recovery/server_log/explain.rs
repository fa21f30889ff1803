//! Explains a broker's log without its store: which lines matter, and which files to examine.

use super::catalog::{Impact, KnownLine, LineContext, LogCatalog, OTHER, UNKNOWN};
use super::entries::{Entry, Level, for_each_entry};
use super::search::Fragment;
use crate::recovery::{Fact, Facts, Severity};
use crate::sort::CollectBTree;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Further lines of one kind are counted with the last event, although they name other files.
const MAX_EVENTS_PER_KIND: usize = 5;
const MAX_PATHS_TO_EXAMINE: usize = 40;
const MAX_QUOTED_CHARS: usize = 400;
/// A shorter part of a template could occur in any program's log.
const MIN_SIGNATURE_BYTES: usize = 20;

/// The text of one log file, or of its end.
pub(crate) struct LogText {
    pub name: String,
    pub first_line: u64,
    pub text: String,
}

/// What a broker's logs show.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct LogExplanation {
    /// The broker's name, such as `Kafka`.
    pub broker: String,
    pub events: Vec<ExplainedLine>,
    /// The paths in the store, and the settings file, that show what happened.
    pub needs: Vec<String>,
    /// The number of warnings that are not known.
    pub unknown_warnings: u64,
    /// The files of which only the end was read, each with the first line that was read.
    pub partly_read: Vec<(String, u64)>,
}

/// A line that matters. If it repeats, this is its last occurrence.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExplainedLine {
    pub file: String,
    /// The line's number, from 1.
    pub line: u64,
    pub quote: String,
    /// The number of lines of this kind that the event covers.
    pub count: u64,
    /// The id of a rule or finding, `unknown` or `other`.
    pub id: String,
    pub severity: Severity,
    /// The keys of the texts that explain the line, and their values.
    pub texts: Vec<String>,
    pub facts: Facts,
    /// The id of the sample or lesson that shows the same thing.
    pub sample: Option<String>,
}

impl LogExplanation {
    /// Returns true if the log shows a failure, a loss or an unknown error.
    pub fn needs_attention(&self) -> bool {
        self.events.iter().any(ExplainedLine::needs_attention)
    }
}

impl ExplainedLine {
    /// Returns true unless the line is harmless.
    pub fn needs_attention(&self) -> bool {
        self.severity < Severity::Info
    }

    /// Returns true if no rule or finding explains this error.
    pub fn is_unknown(&self) -> bool {
        self.id == UNKNOWN
    }
}

/// Returns how many of the broker's typical texts occur in `log`. It is 0 for any other text.
pub(crate) fn resemblance(catalog: &LogCatalog, log: &str) -> usize {
    let templates = Vec::from_iter(catalog.simulated.iter().copied().map(Fragment::parse));
    let keywords = templates.iter().map(Fragment::keyword);
    let keywords = keywords.filter(|keyword| keyword.len() >= MIN_SIGNATURE_BYTES);
    let typical: BTreeSet<&str> = keywords
        .chain(catalog.signatures.iter().copied())
        .collect_btree();
    typical.iter().filter(|text| log.contains(**text)).count()
}

/// Explains the logs of one broker.
pub(crate) fn explain(broker: &str, catalog: &LogCatalog, logs: &[LogText]) -> LogExplanation {
    let mut events = Vec::new();
    let mut unknown_warnings = 0u64;
    let mut partly_read = Vec::new();
    for log in logs {
        let mut scan = LogScan::new(catalog, &log.name);
        for_each_entry(&log.text, log.first_line, &mut |entry| {
            scan.process_entry(entry)
        });
        unknown_warnings = unknown_warnings.saturating_add(scan.unknown_warnings);
        events.extend(scan.finish());
        if log.first_line > 1 {
            partly_read.push((log.name.clone(), log.first_line));
        }
    }
    // Once the cause of a failure is known, its symptoms add nothing.
    if events.iter().any(Event::is_failure_with_cause) {
        events.retain(|event| event.impact != Impact::Symptom);
    }
    LogExplanation {
        broker: broker.to_owned(),
        needs: paths_to_examine(catalog, &events),
        events: events.into_iter().map(|event| event.line).collect(),
        unknown_warnings,
        partly_read,
    }
}

/// Returns the distinct paths that the serious events refer to. If there are such events but they
/// name no path, returns the broker's essential files.
fn paths_to_examine(catalog: &LogCatalog, events: &[Event]) -> Vec<String> {
    let mut serious = events
        .iter()
        .filter(|event| event.line.needs_attention())
        .peekable();
    if serious.peek().is_none() {
        return Vec::new();
    }
    let mut paths: Vec<String> = serious
        .flat_map(|event| &event.paths_to_examine)
        .cloned()
        .collect();
    if paths.is_empty() {
        paths.extend(catalog.essentials.iter().map(|path| (*path).to_owned()));
    }
    let mut listed = BTreeSet::new();
    paths.retain(|path| listed.insert(path.clone()));
    paths.truncate(MAX_PATHS_TO_EXAMINE);
    paths
}

struct Event {
    line: ExplainedLine,
    impact: Impact,
    /// The partition or directory that the line is about, or the wording of an unknown error.
    subject: String,
    paths_to_examine: Vec<String>,
    /// The number of startups that had begun when the line was logged.
    startup_number: u64,
}

impl Event {
    fn is_failure_with_cause(&self) -> bool {
        self.impact == Impact::Fails && self.line.needs_attention() && !self.line.is_unknown()
    }
}

/// A line of the catalog that was found in an entry.
struct CatalogMatch<'c> {
    known: &'c KnownLine,
    /// The index of the matching line within the entry.
    line_index: usize,
    facts: Facts,
    /// The top-level file or directory that the entry is about, or an empty string.
    subject: String,
}

/// Limits `text` to `MAX_QUOTED_CHARS` characters, and marks an omission with an ellipsis.
fn shorten_quote(text: &str) -> String {
    let mut quote: String = text.chars().take(MAX_QUOTED_CHARS).collect();
    if quote.len() < text.len() {
        quote.push('…');
    }
    quote
}

/// The state of reading one file.
struct LogScan<'c> {
    catalog: &'c LogCatalog,
    file: &'c str,
    partition: Fragment,
    events: Vec<Event>,
    /// The latest event, which the next line may reinterpret.
    pending: Option<Event>,
    unknown_warnings: u64,
    startup_number: u64,
    last_successful_startup: u64,
    /// The ids of the catalog lines that have matched since the latest startup began.
    seen_ids: BTreeSet<&'static str>,
    last_id_by_subject: BTreeMap<String, &'static str>,
}

impl<'c> LogScan<'c> {
    fn new(catalog: &'c LogCatalog, file: &'c str) -> Self {
        Self {
            catalog,
            file,
            partition: Fragment::parse(" partition={partition}, dir="),
            events: Vec::new(),
            pending: None,
            unknown_warnings: 0,
            startup_number: 0,
            last_successful_startup: 0,
            seen_ids: BTreeSet::new(),
            last_id_by_subject: BTreeMap::new(),
        }
    }

    /// Records the event that `entry` shows, if any, and tracks where startups begin and succeed.
    fn process_entry(&mut self, entry: &Entry) {
        let contains_any =
            |markers: &[&str]| markers.iter().any(|marker| entry.text.contains(marker));
        if contains_any(self.catalog.begins) {
            self.startup_number = self.startup_number.saturating_add(1);
            self.seen_ids.clear();
            self.last_id_by_subject.clear();
        }
        match self.explain_entry(entry) {
            Some(known) => self.process_unrelated_trace(entry, known),
            None => self.record_unknown_entry(entry),
        }
        if contains_any(self.catalog.succeeds) {
            self.last_successful_startup = self.startup_number;
        }
    }

    /// Returns true if `entry` has the stack trace of an exception that ended its thread.
    fn has_uncaught_exception(&self, entry: &Entry) -> bool {
        entry.text.contains(self.catalog.main_method) || entry.text.contains("Exception in thread")
    }

    /// Processes the stack trace of a harmless entry as an entry of its own. The console shows an
    /// uncaught exception directly after an unrelated line, so the two look like one entry.
    fn process_unrelated_trace(&mut self, entry: &Entry, known: &KnownLine) {
        let is_harmless = known.impact == Impact::Harmless && known.id != OTHER;
        let is_below_error = matches!(entry.level, Level::Info | Level::Warning);
        if is_harmless
            && is_below_error
            && self.has_uncaught_exception(entry)
            && let Some(trace) = entry.trace_alone()
        {
            self.process_entry(&trace);
        }
    }

    /// Records an error or an exception that the catalog lacks. A warning is only counted.
    fn record_unknown_entry(&mut self, entry: &Entry) {
        const FIRST_LINE: usize = 0;
        let is_bare_exception = entry.level == Level::None && entry.has_exception;
        if entry.level == Level::Error {
            self.add_unknown(entry, FIRST_LINE);
        } else if is_bare_exception || self.has_uncaught_exception(entry) {
            self.add_unknown(entry, entry.trace.unwrap_or(FIRST_LINE));
        } else if entry.level == Level::Warning {
            self.unknown_warnings = self.unknown_warnings.saturating_add(1);
        }
    }

    /// Returns the catalog line that `entry` matches, and records its event unless the line only
    /// gives context.
    fn explain_entry(&mut self, entry: &Entry) -> Option<&'c KnownLine> {
        let matched = self.match_catalog(entry)?;
        let known = matched.known;
        // The conditions of later lines depend on these. `OTHER` is no specific rule or finding, so
        // it does not replace the subject's previous line.
        self.seen_ids.insert(known.id);
        if known.id != OTHER {
            self.last_id_by_subject
                .insert(matched.subject.clone(), known.id);
        }
        if known.impact != Impact::Context {
            self.escalate_pending_event(known, &matched.facts);
            self.add_known(entry, matched);
        }
        Some(known)
    }

    /// Records the event of an entry that matches a catalog line.
    fn add_known(&mut self, entry: &Entry, matched: CatalogMatch<'_>) {
        let CatalogMatch {
            known,
            line_index,
            facts,
            subject,
        } = matched;

        let mut event = self.new_event(entry, line_index, known.id, known.impact);
        event.line.texts.clone_from(&known.texts);
        event.line.facts = facts;
        event.line.sample = known.sample.map(str::to_owned);
        if !subject.is_empty() {
            event.paths_to_examine.push(subject.clone());
        }
        event
            .paths_to_examine
            .extend(known.needs.iter().map(|path| (*path).to_owned()));
        // Harmless lines get no subject, so that all of one kind merge into one event.
        if known.impact != Impact::Harmless {
            event.subject = subject;
        }
        self.add(event);
    }

    /// Returns the first line of the catalog that occurs in `entry` and whose condition holds.
    fn match_catalog(&self, entry: &Entry) -> Option<CatalogMatch<'c>> {
        self.catalog.lines.iter().find_map(|known| {
            let (line_index, mut facts) = known.find(&entry.text)?;
            let subject = self.locate(entry, &mut facts);
            let context = LineContext {
                facts: &facts,
                previous: self.last_id_by_subject.get(&subject).copied(),
                seen: &self.seen_ids,
            };
            (known.condition)(&context).then_some(CatalogMatch {
                known,
                line_index,
                facts,
                subject,
            })
        })
    }

    /// Turns the latest event into a warning, if it looked harmless and `known` shows that it was
    /// not.
    fn escalate_pending_event(&mut self, known: &KnownLine, facts: &Facts) {
        if let Some((id, text)) = known.blames
            && let Some(blamed) = &mut self.pending
            && blamed.line.id == id
            && blamed.impact == Impact::Harmless
        {
            blamed.impact = Impact::Harms;
            blamed.line.severity = Severity::Warning;
            blamed.line.texts = vec![format!("explain.{text}")];
            blamed.line.facts.clone_from(facts);
            blamed.line.sample = None;
        }
    }

    /// Makes the path in `facts` relative to the store. Returns the top-level file or directory
    /// that the entry is about, or an empty string.
    fn locate(&self, entry: &Entry, facts: &mut Facts) -> String {
        let text = |name| facts.get(name).and_then(Fact::as_text);
        let path = text("path").and_then(self.catalog.path_in_store);
        if let Some(path) = path.map(str::to_owned) {
            let top = path.split('/').next().unwrap_or_default().to_owned();
            facts.insert("path".into(), Fact::path(path));
            return top;
        }
        let logger = self.partition.find(&entry.text).unwrap_or_default().1;
        let partition = logger.get("partition").or(facts.get("dir")).cloned();
        let partition = partition.or_else(|| facts.get("partition").cloned());
        facts.extend(partition.clone().map(|name| ("partition".into(), name)));
        partition.map(|name| name.to_string()).unwrap_or_default()
    }

    /// Creates an event without texts or facts, which quotes the line at `line_index` in `entry`.
    fn new_event(&self, entry: &Entry, line_index: usize, id: &str, impact: Impact) -> Event {
        let (line_number, text) = entry.line(line_index);
        let line = ExplainedLine {
            file: self.file.to_owned(),
            line: line_number,
            quote: shorten_quote(text),
            count: 1,
            id: id.to_owned(),
            severity: match impact {
                Impact::Fails | Impact::Symptom => Severity::Error,
                Impact::Harms => Severity::Warning,
                Impact::Harmless | Impact::Context => Severity::Info,
            },
            texts: Vec::new(),
            facts: Facts::new(),
            sample: None,
        };
        Event {
            line,
            impact,
            subject: String::new(),
            paths_to_examine: Vec::new(),
            startup_number: self.startup_number,
        }
    }

    fn add_unknown(&mut self, entry: &Entry, index: usize) {
        let mut event = self.new_event(entry, index, UNKNOWN, Impact::Fails);
        event.line.texts.push("explain.unknown".to_owned());
        event.subject = event.line.quote.replace(char::is_numeric, "");
        self.add(event);
    }

    fn add(&mut self, event: Event) {
        if let Some(earlier) = self.pending.replace(event) {
            self.merge(earlier);
        }
    }

    /// Adds an event, or lets it replace an earlier one of its kind.
    fn merge(&mut self, mut event: Event) {
        let is_alike =
            |other: &Event| other.line.id == event.line.id && other.line.texts == event.line.texts;
        let is_same = |other: &Event| is_alike(other) && other.subject == event.subject;
        let alike = self.events.iter().filter(|other| is_alike(other)).count();
        let last_alike = self.events.iter().rposition(is_alike);
        let overflow = last_alike.filter(|_| alike >= MAX_EVENTS_PER_KIND);
        if let Some(index) = self.events.iter().position(is_same).or(overflow) {
            let mut earlier = self.events.remove(index);
            event.line.count = earlier.line.count.saturating_add(1);
            event
                .paths_to_examine
                .retain(|path| !earlier.paths_to_examine.contains(path));
            earlier.paths_to_examine.append(&mut event.paths_to_examine);
            earlier.paths_to_examine.truncate(MAX_PATHS_TO_EXAMINE);
            event.paths_to_examine = earlier.paths_to_examine;
        }
        self.events.push(event);
    }

    fn finish(mut self) -> Vec<Event> {
        if let Some(last) = self.pending.take() {
            self.merge(last);
        }
        // A later startup ends a failure, but it does not bring back lost data.
        for event in &mut self.events {
            if event.line.severity == Severity::Error
                && event.startup_number < self.last_successful_startup
            {
                event.line.severity = Severity::Info;
                event.line.texts.push("explain.overcome".to_owned());
            }
        }
        self.events
    }
}
