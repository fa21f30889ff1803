//! Gives each entry of one node its meaning: what failed, from its wrapper, and why, from its
//! cause.

use super::events::{Event, Events};
use super::startup::{Moment, Startup};
use super::{ExplainedLine, LoggedStartup, Relevance};
use crate::facts;
use crate::server_log::catalog::{
    Blame, Impact, KnownLine, LineContext, LineMatch, LogCatalog, OTHER, text_key,
};
use crate::server_log::interrupted::RecoveryProgress;
use crate::server_log::known_lines::KILLED;
use crate::server_log::paste::{Entry, Level};
use crate::server_log::search::SearchText;
use crate::{Fact, Facts, Severity, ids};

/// Unknown lines are of one kind if they begin with this many equal words.
const WORDS_OF_A_KIND: usize = 6;

/// An entry with the file that has it and the catalog that explains it.
#[derive(Clone, Copy)]
pub(super) struct Source<'s> {
    pub catalog: &'s LogCatalog,
    pub file: &'s str,
    pub entry: &'s Entry,
}

/// The state of reading the lines of one node.
#[derive(Default)]
pub(super) struct NodeScan {
    /// The number of entries with words that only this broker logs.
    pub evidence: u64,
    /// True if an entry has the broker's name in a path or in a tool's output.
    pub mentions_broker: bool,
    /// True if an entry has one of the broker's ports or terms.
    pub has_terms: bool,
    pub unknown_warnings: u64,
    events: Events,
    startup: Startup,
    recovery: RecoveryProgress,
    last_completion: Option<Moment>,
    last_exit: Option<Moment>,
    /// The amount of data that the store had, and when a line last showed it.
    data: (i64, Moment),
    /// The line with which the current startup or its recovery began.
    beginning: Option<Event>,
    /// The first unknown text since the last completed startup.
    unread: Option<Event>,
    /// True if that text reads like an error.
    has_unread_error: bool,
    has_known_lines: bool,
    has_levels: bool,
    has_info_lines: bool,
}

/// What the lines of one node show.
pub(super) struct ScanResult {
    pub events: Vec<Event>,
    pub last_startup: LoggedStartup,
    pub last_startup_number: u64,
    pub fatal_line: Option<String>,
    /// The text to report as not understood, unless another log explains more.
    pub unread: Option<Event>,
}

impl NodeScan {
    /// Records the events that an entry shows. `text` is the entry's own.
    pub fn read(&mut self, source: Source<'_>, text: &SearchText<'_>) {
        let Source { catalog, entry, .. } = source;
        let mut matches = catalog.lines.find(text);
        if matches.iter().any(|found| found.is_distinctive) {
            self.evidence = self.evidence.saturating_add(1);
        }
        self.has_known_lines |= !matches.is_empty();
        matches.retain(|found| has_meaning(found, entry));
        self.has_levels |= entry.level != Level::None;
        self.has_info_lines |= entry.level == Level::Info;
        let has = |impact| matches.iter().any(|found| found.known.impact == impact);
        let (is_launch, is_ready) = (has(Impact::Launch), has(Impact::Ready));
        if has(Impact::Recovered) {
            self.recovery = RecoveryProgress::default();
        }
        self.track_beginning(source, is_launch);
        self.track_second_process(source);
        if self.startup.is_completed {
            (self.startup.ending).observe(catalog, entry, has(Impact::Exit));
        }
        self.startup.is_launched |= has(Impact::Underway) && self.startup.has_begun_recovery;
        let data_after =
            |found: &LineMatch<'_>| Some(found.known.data_after?(self.data.0, &found.facts));
        let data = matches.iter().find_map(data_after);
        // At these levels the broker mentions only exceptions that it has handled.
        let is_routine = entry.level == Level::Debug
            || entry.level == Level::Info && entry.trace.is_none() && matches.is_empty();
        if is_routine && !is_uncaught(source) {
            self.note_unread(source);
        } else {
            self.explain(source, matches);
        }
        if let Some(amount) = data {
            self.data = (amount, self.moment(source));
        }
        if is_ready {
            self.startup.complete();
            let completed = self.moment(source);
            self.events.resolve(&completed);
            self.last_completion = Some(completed);
            (self.unread, self.has_unread_error) = (None, false);
        }
    }

    fn track_beginning(&mut self, source: Source<'_>, is_launch: bool) {
        let Source { catalog, entry, .. } = source;
        let begins_recovery = self.recovery.observe(&entry.text, catalog.recovery);
        if is_launch {
            self.startup.restart();
            self.startup.is_launched = true;
        } else if begins_recovery {
            self.startup.begin_recovery();
        }
        if let Some(id) = node_id(catalog, entry) {
            self.startup.node_id = Some(id);
        }
        if is_launch || begins_recovery {
            let mut beginning = self.new_event(source, 0, Impact::Degrades);
            beginning.line.is_recognised = true;
            self.beginning = Some(beginning);
        }
    }

    /// A broker that still serves after a failed startup was running all along. The failure was
    /// that of another process, which writes to the same log.
    fn track_second_process(&mut self, source: Source<'_>) {
        let Source { catalog, entry, .. } = source;
        let startup = &self.startup;
        let has_failed = startup.has_exited
            && !startup.is_completed
            && (startup.is_launched || startup.has_main_frame);
        if has_failed
            && catalog.serving.iter().any(|text| entry.text.contains(text))
            && let Some(exit) = &self.last_exit
            && exit.precedes(&self.moment(source), false)
        {
            let running = self.last_completion.as_ref().map(|it| it.startup);
            let first = running.map_or(exit.startup, |it| it.saturating_add(1));
            self.events.blame_second_process(first, exit);
            self.startup.complete();
        }
    }

    fn explain(&mut self, source: Source<'_>, mut matches: Vec<LineMatch<'static>>) {
        let Source { catalog, entry, .. } = source;
        let is_recognised = !matches.is_empty();
        let with_impact = |impact| matches.iter().find(|found| found.known.impact == impact);
        let exit = with_impact(Impact::Exit);
        let wrapper = with_impact(Impact::Wrapper).or(exit);
        let operation = wrapper.map(|found| found.known);
        let has_main_frame = entry.text.contains(catalog.main_method);
        let exits = exit.is_some() || has_main_frame && entry.level == Level::None;
        // The main thread works only during a startup, so this is a new process.
        if exits && has_main_frame && self.startup.is_completed {
            self.startup.restart();
        }
        self.startup.has_main_frame |= has_main_frame;

        let mut covered = wrapper.map(|found| found.span.clone());
        if operation.is_some_and(|wrapper| wrapper.cure.is_some()) {
            matches.retain(|found| !found.known.is_rejected_request());
        }
        match self.find_cause(source, matches) {
            Some((cause, subject)) => {
                covered = Some(cause.span.clone());
                let is_harmless = cause.known.impact == Impact::Harmless && cause.known.id != OTHER;
                let trace = entry.trace.filter(|trace| cause.span.start < *trace);
                self.add_known(source, cause, subject, operation, exits);
                // The console shows an uncaught exception directly after an unrelated line.
                if let Some(trace) = trace.filter(|_| is_harmless && entry.level < Level::Error)
                    && is_uncaught(source)
                {
                    self.read_part(source, entry.part(trace..entry.text.len()));
                }
            }
            None => self.add_unknown(source, operation, is_recognised, exits),
        }
        if exits {
            self.startup.has_exited = true;
            self.last_exit = Some(self.moment(source));
        }
        // Without levels, each line may be a message of its own.
        if let Some(span) = covered.filter(|_| entry.level == Level::None && entry.trace.is_none())
        {
            self.read_part(source, entry.part(0..entry.line_range(span.start).start));
            let end = entry.line_range(span.end).end;
            self.read_part(source, entry.part(end..entry.text.len()));
        }
    }

    fn read_part(&mut self, source: Source<'_>, part: Option<Entry>) {
        if let Some(entry) = &part {
            let mut matches = source.catalog.lines.find(&SearchText::new(&entry.text));
            matches.retain(|found| has_meaning(found, entry));
            self.explain(Source { entry, ..source }, matches);
        }
    }

    /// Returns the first match that is a cause and whose condition holds, with its subject. Of
    /// several errors of the host, it is the one in the deepest exception.
    fn find_cause<'c>(
        &self,
        source: Source<'_>,
        matches: Vec<LineMatch<'c>>,
    ) -> Option<(LineMatch<'c>, String)> {
        let mut causes = matches.into_iter().filter_map(|mut found| {
            if !found.known.impact.is_cause() {
                return None;
            }
            let subject = locate(source, &mut found.facts);
            let context = LineContext {
                facts: &found.facts,
                previous: self.startup.last_id_by_subject.get(&subject).copied(),
                seen: &self.startup.seen_ids,
                is_after_host_error: self.startup.has_host_error,
                has_exception: source.entry.trace.is_some(),
                root_exception: source.entry.root_exception().map(|(_, text)| text),
                has_info_lines: self.has_info_lines,
                had_data: self.data.0 > 0 && self.data.1.precedes(&self.moment(source), false),
            };
            found.known.applies(&context).then_some((found, subject))
        });
        let first = causes.next()?;
        // A message about a failed request does not make an unknown exception harmless.
        if first.0.known.impact == Impact::Harmless
            && first.0.known.is_error()
            && let Some(trace) = source
                .entry
                .trace
                .filter(|trace| first.0.span.end <= *trace)
            && let Some(exception) = source.entry.part(trace..source.entry.text.len())
            && exception.root_exception().is_some()
        {
            let inside = source.catalog.lines.find(&SearchText::new(&exception.text));
            let is_known = inside.iter().any(|found| found.known.impact.is_cause());
            return is_known.then_some(first);
        }
        let root = source.entry.root_exception().map_or(0, |(start, _)| start);
        let is_root = |found: &LineMatch<'_>| found.known.is_host_error && found.span.end > root;
        if !first.0.known.is_host_error || is_root(&first.0) {
            return Some(first);
        }
        causes.find(|(found, _)| is_root(found)).or(Some(first))
    }

    fn add_known(
        &mut self,
        source: Source<'_>,
        cause: LineMatch<'static>,
        subject: String,
        operation: Option<&KnownLine>,
        exits: bool,
    ) {
        let known = cause.known;
        // `OTHER` is no specific rule or finding, so it does not replace the previous line.
        if known.id != OTHER {
            self.startup.remember(&subject, &known.id);
        }
        let is_warning = source.entry.level == Level::Warning;
        let impact = match known.impact {
            Impact::Context | Impact::Harmless if exits && !known.is_error() => {
                return self.add_unknown(source, operation, true, exits);
            }
            Impact::Context => return,
            Impact::Harmless | Impact::Waits | Impact::Degrades if exits => Impact::Fails,
            // The broker only warns of a missing file or class that it can do without.
            Impact::Fails if is_warning && known.is_generic() && !known.is_host_error => {
                Impact::Waits
            }
            impact => impact,
        };
        self.blame_previous_event(&cause);
        // The deepest exception is quoted anyway, so the wrapper's line says more.
        let root = source
            .entry
            .root_exception()
            .map(|(at, _)| source.entry.line_range(at));
        let is_in_root = root.is_some_and(|line| line.contains(&cause.span.start));
        let quotes_wrapper = is_in_root && operation.is_some() && source.entry.level > Level::Info;
        let offset = if quotes_wrapper { 0 } else { cause.span.start };
        let mut event = self.new_event(source, offset, impact);
        event.kind = Some(cause.index);
        event.text_with_host_error = known.text_with_host_error.as_deref();
        let paths = (!subject.is_empty()).then(|| subject.clone()).into_iter();
        event.paths_to_examine = paths.chain(known.needs.iter().cloned()).collect();
        // Lines without a subject fold into one event.
        if impact != Impact::Harmless && !known.is_host_error {
            event.subject = subject;
        }
        let line = &mut event.line;
        line.id.clone_from(&known.id);
        line.texts.clone_from(&known.texts);
        line.cure.clone_from(&known.cure);
        line.facts = cause.facts;
        line.sample.clone_from(&known.sample);
        let operation = operation.filter(|_| impact != Impact::Harmless);
        line.operation = operation.and_then(|wrapper| wrapper.texts.first().cloned());
        line.is_host_error = known.is_host_error;
        line.is_recognised = true;
        line.relevance = relevance_of(known, impact);
        // A kill is an ordinary crash, for which the files decide.
        if known.is_host_error && impact == Impact::Fails && !is_warning && known.id != KILLED {
            self.startup.ending.note_host_error(&line.quote);
        }
        self.events.add(event);
        self.startup.has_host_error |= known.is_host_error;
        if self.startup.has_host_error {
            self.events.blame_host(self.startup.number);
        }
    }

    /// Turns the latest event into a warning, if it looked harmless and `cause` shows that it was
    /// not.
    fn blame_previous_event(&mut self, cause: &LineMatch<'_>) {
        let Some(Blame { id, text }) = &cause.known.blames else {
            return;
        };
        let is_blamed =
            |event: &mut Event| event.line.id == *id && event.impact == Impact::Harmless;
        if let Some(mut blamed) = self.events.0.pop_if(is_blamed) {
            blamed.impact = Impact::Harms;
            let line = &mut blamed.line;
            (line.severity, line.count, line.sample) = (Severity::Warning, 1, None);
            line.texts = vec![text_key(text)];
            line.relevance = Relevance::KnownProblem;
            line.cure.clone_from(&cause.known.cure);
            line.facts.clone_from(&cause.facts);
            self.events.add(blamed);
        }
    }

    /// Records a warning, an error or an exception whose cause the catalog lacks.
    fn add_unknown(
        &mut self,
        source: Source<'_>,
        operation: Option<&KnownLine>,
        is_recognised: bool,
        exits: bool,
    ) {
        let entry = source.entry;
        let exception = entry.root_exception().filter(|_| {
            // A message at the level INFO may mention an exception that the broker has handled.
            entry.level != Level::Info || entry.trace.is_some()
        });

        let impact = match entry.level {
            Level::Error | Level::None if operation.is_some() && exception.is_none() => {
                Impact::Symptom
            }
            Level::Error => Impact::Fails,
            Level::None | Level::Debug | Level::Info if is_uncaught(source) => Impact::Fails,
            Level::None if exception.is_some() => Impact::Fails,
            Level::Warning => Impact::Waits,
            Level::Info if exception.is_some() => Impact::Waits,
            _ if is_recognised => return,
            _ => return self.note_unread(source),
        };
        if impact == Impact::Waits {
            self.unknown_warnings = self.unknown_warnings.saturating_add(1);
        }
        let is_bare_trace = impact == Impact::Fails && entry.level < Level::Warning;
        let offset = entry.trace.filter(|_| is_bare_trace).unwrap_or(0);
        let (text, cure) = match (&operation, exception) {
            (_, Some(_)) => ("unknown-exception", "unknown"),
            (Some(_), None) => ("no-reason", "earlier"),
            (None, None) => ("unknown", "unknown"),
        };
        let event = self.new_event(source, offset, impact);
        let mut event = event.explained(text, cure).with_origin(entry);
        if let Some(own) = exception
            .and(operation)
            .and_then(|wrapper| wrapper.cure.clone())
        {
            event.line.cure = Some(own);
        }
        event.line.relevance = match impact {
            Impact::Waits => Relevance::UnknownWarning,
            Impact::Symptom => Relevance::Symptom,
            _ if exits => Relevance::UnknownExit,
            _ if exception.is_some() => Relevance::UnknownException,
            _ => Relevance::UnknownError,
        };
        event.subject = kind_of(event.line.exception.as_ref().unwrap_or(&event.line.quote));
        event.line.is_recognised = operation.is_some();
        event.line.operation = operation.and_then(|wrapper| wrapper.texts.first().cloned());
        self.events.add(event);
    }

    /// Keeps the first unknown text, unless later text without a level reads like an error.
    fn note_unread(&mut self, source: Source<'_>) {
        let entry = source.entry;
        let is_error = !self.has_unread_error
            && entry.level == Level::None
            && (entry.has_frames || reads_like_error(&entry.text));
        if self.unread.is_none() || is_error {
            let event = self.new_event(source, 0, Impact::Degrades);
            let text = if is_error { "unknown" } else { "unread" };
            self.unread = Some(event.explained(text, text).with_origin(entry));
            self.has_unread_error = is_error;
        }
    }

    fn moment(&self, source: Source<'_>) -> Moment {
        Moment {
            startup: self.startup.number,
            time: source.entry.time(),
            node_id: node_id(source.catalog, source.entry).or(self.startup.node_id),
        }
    }

    fn new_event(&self, source: Source<'_>, offset: usize, impact: Impact) -> Event {
        Event::new(
            source.file,
            source.entry,
            offset,
            impact,
            self.moment(source),
        )
    }

    /// Returns true if any text so far is a warning or an error, or reads like one.
    pub(crate) fn shows_trouble(&self) -> bool {
        self.has_unread_error || !self.events.0.is_empty()
    }

    /// Yields the events so far.
    pub fn lines(&self) -> impl Iterator<Item = &ExplainedLine> {
        self.events.0.iter().map(|event| &event.line)
    }

    pub fn finish(mut self) -> ScanResult {
        let startup = &self.startup;
        let is_current = |event: &&Event| event.moment.startup == startup.number;
        let mut current = self.events.0.iter().filter(is_current);
        let has_error = current.any(|event| event.line.severity == Severity::Error);
        let has_begun = startup.is_launched || startup.has_begun_recovery || startup.has_main_frame;
        // An export that lists the newest line first has the end of a startup before its beginning.
        let is_reversed = |beginning: &Event| {
            let completed = self.last_completion.as_ref().and_then(|moment| moment.time);
            let times = beginning.moment.time.zip(completed);
            times.is_some_and(|(begun, completed)| begun < completed)
        };
        let interruptions = self.recovery.interruptions();
        let ending = match &self.beginning {
            _ if startup.is_completed => LoggedStartup::Completed,
            Some(_) if interruptions.is_some() => LoggedStartup::Interrupted,
            _ if startup.has_exited || has_begun && has_error => LoggedStartup::Failed,
            Some(beginning) if is_reversed(beginning) => LoggedStartup::Completed,
            Some(_) if startup.is_launched || self.recovery.is_running() => {
                LoggedStartup::Unfinished
            }
            _ => LoggedStartup::NotShown,
        };
        if ending == LoggedStartup::Failed {
            self.events.demote_before(startup.number);
        }
        let events = &mut self.events.0;
        match (ending, self.beginning) {
            (LoggedStartup::Interrupted, Some(beginning)) => {
                let mut event = beginning.explained("interrupted", "interrupted");
                (event.impact, event.line.severity) = (Impact::Fails, Severity::Error);
                event.line.relevance = Relevance::KnownFailure;
                ids::RECOVERY_INTERRUPTED.clone_into(&mut event.line.id);
                event.line.facts = facts! { count = interruptions.map_or(1, |all| all.count) };
                events.retain(|other| other.line.id != event.line.id);
                events.push(event);
            }
            (LoggedStartup::Unfinished, Some(beginning)) => {
                let mut event = beginning.explained("unfinished", "unfinished");
                (event.impact, event.line.relevance) = (Impact::Symptom, Relevance::Wait);
                events.push(event);
            }
            _ => {}
        }
        // Without levels, any unknown line may be an error.
        let is_understood = self.has_levels && self.has_known_lines && !self.has_unread_error;
        let unread = self.unread.filter(|_| !is_understood);
        ScanResult {
            events: self.events.0,
            last_startup: ending,
            last_startup_number: startup.number,
            fatal_line: (startup.ending.fatal_line()).filter(|_| startup.is_completed),
            unread,
        }
    }
}

fn relevance_of(known: &KnownLine, impact: Impact) -> Relevance {
    match impact {
        _ if known.is_host_error => Relevance::HostError,
        Impact::Fails => Relevance::KnownFailure,
        Impact::Harms | Impact::Degrades => Relevance::KnownProblem,
        Impact::Symptom => Relevance::Symptom,
        Impact::Waits => Relevance::Wait,
        _ if known.is_error() => Relevance::Elsewhere,
        _ => Relevance::Note,
    }
}

/// Returns false for a name. The wording of an error can also be a part of a partition's name, as
/// in `invalid_record-0`.
fn has_meaning(found: &LineMatch<'_>, entry: &Entry) -> bool {
    let ends_name = |letter: char| !letter.is_ascii_alphanumeric() && !"._-".contains(letter);
    let rest = entry.text.get(found.span.start..).unwrap_or_default();
    let word = rest.split(ends_name).next().unwrap_or_default();
    let parts = word.trim_end_matches('.').rsplit_once('-');
    let is_in_partition = parts.is_some_and(|(topic, number)| {
        topic.len() >= found.span.len() && number.parse::<u32>().is_ok()
    });
    found.known.impact != Impact::Name && !is_in_partition
}

/// Decides only whether unknown text without a level is shown, and never what it means.
fn reads_like_error(text: &str) -> bool {
    const WORDS: &[&str] = &[
        "error",
        "exception",
        "fail",
        "cannot",
        "could not",
        "unable",
        "timed out",
        " timeout",
        "invalid",
        "失败",
        "异常",
        "错误",
        "无法",
        "can't",
        "couldn't",
        "can not",
        "not found",
        "not exist",
        "not running",
        "not available",
        "unavailable",
        "unhealthy",
        "unexpected",
        "illegal",
        "refused",
        "denied",
        "must be",
        "is required",
        "corrupt",
        "no such",
        "did not",
        "does not",
        "didn't",
        "doesn't",
        "warning",
        "panic",
        "too large",
        "too many",
        "blocked",
        "fatal",
        "desc:",
    ];
    let text = text.to_ascii_lowercase();
    WORDS.iter().any(|word| text.contains(word))
}

/// Returns true if the entry has the stack trace of an exception that ended its thread.
fn is_uncaught(source: Source<'_>) -> bool {
    let text = &source.entry.text;
    text.contains(source.catalog.main_method) || text.contains("Exception in thread")
}

/// Makes the path in `facts` relative to the store. Returns the top-level file or directory that
/// the entry is about, or an empty string.
fn locate(source: Source<'_>, facts: &mut Facts) -> String {
    let text = |name| facts.get(name).and_then(Fact::as_text);
    let path = text("path").and_then(source.catalog.path_in_store);
    if let Some(path) = path.map(str::to_owned) {
        let top = path.split('/').next().unwrap_or_default().to_owned();
        facts.insert("path".into(), Fact::path(path));
        return top;
    }
    let logger = source.entry.text.split_once(" partition=");
    let logged = logger.and_then(|(_, rest)| rest.split_once(", dir="));
    let logged = logged
        .map(|(name, _)| name)
        .filter(|name| !name.contains(' '));
    let partition = logged
        .or(text("dir"))
        .or(text("partition"))
        .map(str::to_owned);
    let named = partition
        .clone()
        .map(|name| ("partition".into(), Fact::text(name)));
    facts.extend(named);
    partition.unwrap_or_default()
}

fn node_id(catalog: &LogCatalog, entry: &Entry) -> Option<u64> {
    catalog.before_node_id.iter().find_map(|before| {
        let (_, rest) = entry.text.split_once(before)?;
        rest.split(']').next()?.parse().ok()
    })
}

/// Returns the first words of a message, without the names and numbers that differ between lines.
fn kind_of(message: &str) -> String {
    let is_fixed =
        |word: &&str| !word.contains(|letter: char| letter.is_numeric() || "/=[".contains(letter));
    let words = message.split(' ').filter(is_fixed).take(WORDS_OF_A_KIND);
    Vec::from_iter(words).join(" ")
}
