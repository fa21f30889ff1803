//! Keeps a limited number of events for one node, by folding those of one kind.

use super::startup::Moment;
use super::{ExplainedLine, LOGGER, METHOD, Relevance};
use crate::server_log::catalog::{Impact, UNKNOWN, text_key};
use crate::server_log::paste::Entry;
use crate::{Fact, Facts, Severity};

/// Further lines of one kind are counted with the last event, although they have other subjects.
const MAX_SUBJECTS: usize = 5;
const MAX_UNKNOWN_SUBJECTS: usize = 20;
pub(super) const MAX_PATHS_TO_EXAMINE: usize = 40;
const MAX_QUOTED_CHARS: usize = 400;

pub(super) struct Event {
    pub line: ExplainedLine,
    pub impact: Impact,
    /// The index of the line in the catalog, or `None` if it is unknown.
    pub kind: Option<usize>,
    /// The partition or directory that the line is about, or the wording of an unknown line.
    pub subject: String,
    pub paths_to_examine: Vec<String>,
    pub text_with_host_error: Option<&'static str>,
    pub moment: Moment,
}

impl Event {
    /// Creates an unknown event without texts, which quotes the line at `offset` in `entry`.
    pub fn new(file: &str, entry: &Entry, offset: usize, impact: Impact, moment: Moment) -> Self {
        let (number, text) = entry.line(offset);
        let line = ExplainedLine {
            file: file.to_owned(),
            line: number,
            quote: shorten(text),
            count: 1,
            id: UNKNOWN.to_owned(),
            severity: match impact {
                Impact::Fails | Impact::Symptom => Severity::Error,
                Impact::Harms | Impact::Degrades | Impact::Waits => Severity::Warning,
                _ => Severity::Info,
            },
            texts: Vec::new(),
            facts: Facts::new(),
            sample: None,
            node: String::new(),
            operation: None,
            exception: entry.root_exception().map(|(_, text)| shorten(text)),
            cure: None,
            further_cure: None,
            is_host_error: false,
            is_recognised: false,
            relevance: Relevance::UnknownWarning,
        };
        Self {
            line,
            impact,
            kind: None,
            subject: String::new(),
            paths_to_examine: Vec::new(),
            text_with_host_error: None,
            moment,
        }
    }

    /// Gives the event the text `explain.<text>` and the cure `explain.cure.<cure>`.
    pub fn explained(mut self, text: &str, cure: &str) -> Self {
        self.line.texts = vec![text_key(text)];
        self.line.cure = Some(text_key(&format!("cure.{cure}")));
        self
    }

    /// Adds the component that logged `entry`, and the method that threw its exception.
    pub(crate) fn with_origin(mut self, entry: &Entry) -> Self {
        for (name, value) in [(LOGGER, entry.logger()), (METHOD, entry.throwing_method())] {
            let fact = value.map(|value| (name.into(), Fact::text(shorten(value))));
            self.line.facts.extend(fact);
        }
        self.line.texts.push(text_key("origin"));
        self
    }

    /// Makes the event a note, for the reason in the text `explain.<reason>`.
    fn dismiss(&mut self, reason: &str) {
        self.line.severity = Severity::Info;
        self.line.texts.push(text_key(reason));
        self.line.cure = None;
        self.line.relevance = Relevance::Note;
    }

    /// Returns true if the event explains a failure, so that its symptoms add nothing.
    pub fn is_cause(&self) -> bool {
        let is_known_failure = self.impact == Impact::Fails && !self.line.is_unknown();
        is_known_failure && self.line.needs_attention()
    }
}

/// Limits `text` to `MAX_QUOTED_CHARS` characters, and marks an omission with an ellipsis.
pub(super) fn shorten(text: &str) -> String {
    let mut quote: String = text.chars().take(MAX_QUOTED_CHARS).collect();
    if quote.len() < text.len() {
        quote.push('…');
    }
    quote
}

/// The events of one node, in the order of their last occurrence.
#[derive(Default)]
pub(super) struct Events(pub Vec<Event>);

impl Events {
    /// Adds an event, or lets it replace an earlier one of its kind.
    pub fn add(&mut self, mut event: Event) {
        let is_alike = |other: &Event| other.kind == event.kind && other.impact == event.impact;
        let is_same = |other: &Event| is_alike(other) && other.subject == event.subject;
        let limit = event.kind.map_or(MAX_UNKNOWN_SUBJECTS, |_| MAX_SUBJECTS);
        let is_full = self.0.iter().filter(|other| is_alike(other)).count() >= limit;
        let overflow = self.0.iter().rposition(is_alike).filter(|_| is_full);
        if let Some(index) = self.0.iter().position(is_same).or(overflow) {
            let mut earlier = self.0.remove(index);
            event.line.count = earlier.line.count.saturating_add(1);
            let paths = &mut earlier.paths_to_examine;
            event.paths_to_examine.retain(|path| !paths.contains(path));
            paths.append(&mut event.paths_to_examine);
            paths.truncate(MAX_PATHS_TO_EXAMINE);
            event.paths_to_examine = earlier.paths_to_examine;
        }
        self.0.push(event);
    }

    /// Resolves the events that a completed startup overcomes. It brings back no lost data.
    pub fn resolve(&mut self, completed: &Moment) {
        // A symptom would outlast its resolved cause as a line whose cause is unknown.
        let causes = self.0.iter().filter(|event| event.is_cause());
        let explained = Vec::from_iter(causes.map(|event| event.moment.startup));
        self.0.retain(|event| {
            event.impact != Impact::Symptom || !explained.contains(&event.moment.startup)
        });
        for event in &mut self.0 {
            let needs_restart = match event.impact {
                Impact::Waits => false,
                Impact::Fails | Impact::Degrades | Impact::Symptom => true,
                Impact::Harmless => {
                    event.line.relevance = Relevance::Note;
                    continue;
                }
                _ => continue,
            };
            if event.line.needs_attention() && event.moment.precedes(completed, needs_restart) {
                event.dismiss("overcome");
            }
        }
    }

    /// Dismisses the failures from the startup `first` up to `exit`, which were not the broker's.
    pub(crate) fn blame_second_process(&mut self, first: u64, exit: &Moment) {
        for event in &mut self.0 {
            let is_its = event.moment.startup >= first && event.moment.precedes(exit, false);
            if is_its && event.impact != Impact::Harms && event.line.needs_attention() {
                event.dismiss("second-process");
            }
        }
    }

    /// Ranks the failures before a startup after its own, because they are not why the log ends.
    pub(crate) fn demote_before(&mut self, startup: u64) {
        let events = self.0.iter_mut();
        for event in events.filter(|event| event.moment.startup < startup) {
            event.line.relevance = event.line.relevance.max(Relevance::KnownProblem);
        }
    }

    /// Corrects the claims of damage in a startup that also has an error of the host.
    pub(crate) fn blame_host(&mut self, startup: u64) {
        let events = self.0.iter_mut();
        for event in events.filter(|event| event.moment.startup == startup) {
            if let Some(text) = event.text_with_host_error.take() {
                event.line.texts = vec![text_key(text)];
                event.line.sample = None;
            }
        }
    }
}
