//! The table in which a broker links the lines of its log to its rules, findings and texts.

use super::LogEvent;
use super::search::Fragment;
use crate::recovery::{Fact, Facts, Rule};
use std::collections::BTreeSet;

/// What a broker's logs look like, and what their lines mean.
pub struct LogCatalog {
    /// Texts that only this broker's logs contain, such as its packages.
    pub(crate) signatures: &'static [&'static str],
    /// The templates of the simulated startup. They identify an excerpt without a signature.
    pub(crate) simulated: Vec<&'static str>,
    /// The frame that ends the stack trace of an exception on the main thread.
    pub(crate) main_method: &'static str,
    /// Parts of the lines with which a startup begins, and with which it succeeds.
    pub(crate) begins: &'static [&'static str],
    pub(crate) succeeds: &'static [&'static str],
    /// Returns the part of a logged path that is inside the store.
    pub(crate) path_in_store: fn(&str) -> Option<&str>,
    /// The files to bring if the log does not show which are affected.
    pub(crate) essentials: &'static [&'static str],
    /// The first line that matches an entry explains it.
    pub(crate) lines: Vec<KnownLine>,
}

/// What a line means for the operator.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Impact {
    /// The broker exits or takes a directory offline.
    Fails,
    /// The broker continues, but data is lost or needs attention.
    Harms,
    /// The line needs no attention, however it sounds.
    Harmless,
    /// The line shows a failure but not its cause, so it is omitted if the cause is known.
    Symptom,
    /// The line is not reported. It only tells how to read later lines.
    Context,
}

/// The values of a matching line, and what the same startup logged before it.
pub(crate) struct LineContext<'c> {
    pub facts: &'c Facts,
    /// The id of the previous known line about the same partition or directory.
    pub previous: Option<&'static str>,
    pub seen: &'c BTreeSet<&'static str>,
}

impl LineContext<'_> {
    pub fn number(&self, name: &str) -> Option<i64> {
        self.facts.get(name).and_then(Fact::as_number)
    }
}

/// One kind of log line, in all its wordings.
pub(crate) struct KnownLine {
    pub id: &'static str,
    pub impact: Impact,
    /// The keys of the texts that explain the line.
    pub texts: Vec<String>,
    /// The files to bring, besides the one that the line names.
    pub needs: &'static [&'static str],
    /// The sample or lesson that shows the same thing.
    pub sample: Option<&'static str>,
    /// If the previous known line is a harmless one with this id, it gets this text and is harmful.
    pub blames: Option<(&'static str, &'static str)>,
    pub condition: fn(&LineContext<'_>) -> bool,
    /// An entry matches if it contains all fragments of one wording.
    wordings: Vec<Vec<Fragment>>,
}

/// The id of an error that no rule or finding explains.
pub(crate) const UNKNOWN: &str = "unknown";
/// The id of a known line that does not concern the state of the store.
pub(crate) const OTHER: &str = "other";

impl KnownLine {
    /// Creates a line that belongs to the finding `id`.
    pub fn new(id: &'static str, impact: Impact) -> Self {
        Self {
            id,
            impact,
            texts: Vec::new(),
            needs: &[],
            sample: None,
            blames: None,
            condition: |_| true,
            wordings: Vec::new(),
        }
    }

    /// Creates a line that the rule's own condition and effect explain.
    pub fn of_rule(rule: &Rule, impact: Impact) -> Self {
        let texts = ["when", "then"].map(|part| format!("rule.{}.{part}", rule.id));
        Self {
            texts: texts.into(),
            ..Self::new(rule.id, impact)
        }
    }

    /// Adds the text `explain.<key>`. It is left out for a line that lacks one of its values.
    pub fn add_text(self, key: &str) -> Self {
        self.existing_text(&format!("explain.{key}"))
    }

    /// Adds a text by its full key.
    pub fn existing_text(mut self, key: &str) -> Self {
        self.texts.push(key.to_owned());
        self
    }

    /// Adds wordings. ` && ` separates fragments that may be on different lines of the entry.
    pub fn matching(mut self, wordings: &[&str]) -> Self {
        let parse = |wording: &&str| wording.split(" && ").map(Fragment::parse).collect();
        self.wordings.extend(wordings.iter().map(parse));
        self
    }

    /// Adds the wordings with which the simulation prints this line, in all releases.
    pub fn simulated<R>(self, event: &LogEvent<R>) -> Self {
        self.matching(&Vec::from_iter(event.templates()))
    }

    /// Requires a further fragment in each wording that was added so far.
    pub fn and(mut self, fragment: &str) -> Self {
        for wording in &mut self.wordings {
            wording.push(Fragment::parse(fragment));
        }
        self
    }

    pub fn when(self, condition: fn(&LineContext<'_>) -> bool) -> Self {
        Self { condition, ..self }
    }

    pub fn needs(self, needs: &'static [&'static str]) -> Self {
        Self { needs, ..self }
    }

    pub fn sample(self, id: &'static str) -> Self {
        let sample = Some(id);
        Self { sample, ..self }
    }

    pub fn blames(self, rule: &Rule, text: &'static str) -> Self {
        let blames = Some((rule.id, text));
        Self { blames, ..self }
    }

    /// Returns the index of the entry's line that matches, and the values in the entry.
    pub(super) fn find(&self, entry: &str) -> Option<(usize, Facts)> {
        self.wordings.iter().find_map(|wording| {
            let (first, others) = wording.split_first()?;
            let (index, mut facts) = first.find(entry)?;
            for fragment in others {
                facts.extend(fragment.find(entry)?.1);
            }
            Some((index, facts))
        })
    }
}
