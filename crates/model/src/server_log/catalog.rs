//! The table in which a broker gives the lines of its log a meaning and a cure.

use super::RecoveryLogMarkers;
use super::search::{Fragment, SearchText};
use crate::{Fact, Facts};
use aho_corasick::AhoCorasick;
use serde::Deserialize;
use std::collections::BTreeSet;
use std::ops::Range;

/// A wording with fewer letters could occur in any program's log.
const MIN_DISTINCTIVE_BYTES: usize = 20;

/// What a broker's logs look like, and what their lines mean.
pub struct LogCatalog {
    /// The frame that ends the stack trace of an exception on the main thread.
    pub main_method: &'static str,
    pub recovery: &'static RecoveryLogMarkers,
    /// The texts that only a broker with a completed startup logs.
    pub serving: &'static [&'static str],
    /// The texts with which a running broker ends its own process.
    pub fatal: &'static [&'static str],
    /// The texts that show an orderly shutdown, whose errors are not why the broker stopped.
    pub stopping: &'static [&'static str],
    /// The texts that precede the ID of the node that logged a line.
    pub before_node_id: &'static [&'static str],
    /// Returns the part of a logged path that is inside the store.
    pub path_in_store: fn(&str) -> Option<&str>,
    /// The files to bring if the log does not show which are affected.
    pub essentials: &'static [&'static str],
    /// The broker's own log files.
    pub log_files: &'static str,
    pub lines: &'static KnownLines,
    /// The words that suggest this broker. They never explain a line.
    pub terms: &'static KnownLines,
}

/// What a line means for the operator.
#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Impact {
    /// The broker exits or takes a directory offline. A later startup resolves this.
    Fails,
    /// Data is lost or damaged, or the broker hangs. No startup resolves this.
    Harms,
    /// The broker continues, but needs attention. A later startup resolves this.
    Degrades,
    /// The broker waits for something, which is normal if its startup then completes.
    Waits,
    /// The line needs no attention, however it sounds.
    Harmless,
    /// The line follows from an earlier failure, so it is omitted if the cause is known.
    Symptom,
    /// The line is not reported. It only tells how to read later lines.
    Context,
    /// The line says what failed, and its exception says why. If it has a cure, the broker's own
    /// work failed, so no client is to blame, and the cure applies to an unknown exception.
    Wrapper,
    /// A wrapper with which the broker gives up.
    Exit,
    /// The line shows that the process has begun its startup.
    Launch,
    /// The line shows that a startup continues after its recovery.
    Underway,
    /// The line shows that recovery has ended.
    Recovered,
    /// The line shows that the startup has completed.
    Ready,
    /// The line reports normal work.
    Routine,
    /// The words are a name, such as that of a thread. They show the broker, but not the meaning.
    Name,
}

/// The values of a matching line, and what the same startup logged before it.
pub struct LineContext<'c> {
    pub facts: &'c Facts,
    /// The id of the previous known line about the same partition or directory.
    pub previous: Option<&'static str>,
    pub seen: &'c BTreeSet<&'static str>,
    pub is_after_host_error: bool,
    pub has_exception: bool,
    pub root_exception: Option<&'c str>,
    /// True if the log includes informational lines, so that their absence means something.
    pub has_info_lines: bool,
    /// True if earlier lines of this node show that its store had data.
    pub had_data: bool,
}

impl LineContext<'_> {
    pub fn number(&self, name: &str) -> Option<i64> {
        self.facts.get(name).and_then(Fact::as_number)
    }
}

/// Returns true if a matching line has the meaning that its table gives it.
pub type Condition = fn(&LineContext<'_>) -> bool;
/// Returns the amount of data in the store after a line, given the amount before it. The broker
/// chooses the unit.
pub type DataChange = fn(i64, &Facts) -> i64;

/// If the previous event is a harmless one with this id, it gets this text and is harmful.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Blame {
    pub id: String,
    pub text: String,
}

/// One kind of log line, in all its wordings.
pub struct KnownLine {
    pub id: String,
    pub impact: Impact,
    /// The keys of the texts that explain the line. The bold part of the first one names the cause.
    pub texts: Vec<String>,
    /// The key of the text that says what to do.
    pub cure: Option<String>,
    /// The files to bring, besides the one that the line names.
    pub needs: Vec<String>,
    /// The sample or lesson that shows the same thing.
    pub sample: Option<String>,
    pub blames: Option<Blame>,
    /// The text that replaces the others if the same startup also has an error of the host.
    pub text_with_host_error: Option<String>,
    pub condition: Option<Condition>,
    /// The id that [`LineContext::previous`] must be.
    pub after: Option<String>,
    /// The id that [`LineContext::seen`] must contain.
    pub seen: Option<String>,
    pub data_after: Option<DataChange>,
    pub is_host_error: bool,
    /// True if healthy brokers log the line too, so that any other line is more relevant.
    pub is_note: bool,
    /// True if the line comes from a rule of the simulation.
    pub is_rule: bool,
    /// Whether only this broker logs these words. If it is not set, their length decides.
    pub is_distinctive: Option<bool>,
    /// An entry matches if it contains all fragments of one wording.
    pub(super) wordings: Vec<Vec<Fragment>>,
}

/// The id of a warning or an error whose cause is not known.
pub const UNKNOWN: &str = "unknown";
/// The id of a known line that does not concern the state of the store.
pub const OTHER: &str = "other";

/// Returns the full key of a text about a log line.
pub(super) fn text_key(name: &str) -> String {
    format!("explain.{name}")
}

impl Impact {
    /// Returns true if a line with this impact can explain an entry.
    pub(super) fn is_cause(self) -> bool {
        use Impact::{Context, Degrades, Fails, Harmless, Harms, Symptom, Waits};
        [Fails, Harms, Degrades, Waits, Harmless, Symptom, Context].contains(&self)
    }
}

impl KnownLine {
    /// Returns true if all conditions of the line hold.
    pub(super) fn applies(&self, context: &LineContext<'_>) -> bool {
        let (after, seen) = (self.after.as_deref(), self.seen.as_deref());
        after.is_none_or(|id| context.previous == Some(id))
            && seen.is_none_or(|id| context.seen.contains(id))
            && self.condition.is_none_or(|holds| holds(context))
    }

    /// Returns true if the line reports an error that has a cure, and is no mere note.
    pub(super) fn is_error(&self) -> bool {
        self.cure.is_some() && !self.is_note
    }

    /// Returns true for an error of the protocol, which is harmless as the answer to a request.
    pub(super) fn is_rejected_request(&self) -> bool {
        self.impact == Impact::Harmless && self.is_error() && !self.is_generic()
    }

    /// Returns true if other programs log the same words, so that they do not identify the broker.
    pub(super) fn is_generic(&self) -> bool {
        self.is_distinctive == Some(false)
    }
}

/// The known lines of a broker. Of several causes that match an entry, the first one explains it.
pub struct KnownLines {
    lines: Vec<KnownLine>,
    /// The index of the line and of the wording for each of the keywords.
    wordings: Vec<(usize, usize)>,
    /// Finds the longest literal of every wording in one pass. Without it, each wording is tried.
    keywords: Option<AhoCorasick>,
}

/// A known line that was found in an entry.
pub(super) struct LineMatch<'c> {
    pub known: &'c KnownLine,
    /// The line's index in the catalog.
    pub index: usize,
    /// The range of the wording's first fragment in the entry.
    pub span: Range<usize>,
    pub facts: Facts,
    /// True if only this broker logs these words.
    pub is_distinctive: bool,
}

impl KnownLines {
    pub fn new(lines: Vec<KnownLine>) -> Self {
        let (mut wordings, mut keywords) = (Vec::new(), Vec::new());
        for (line_index, line) in lines.iter().enumerate() {
            for (index, wording) in line.wordings.iter().enumerate() {
                let literals = wording.iter().flat_map(Fragment::literals);
                if let Some(keyword) = literals.max_by_key(|literal| literal.len()) {
                    wordings.push((line_index, index));
                    keywords.push(keyword);
                }
            }
        }
        let keywords = AhoCorasick::new(keywords).ok();
        Self {
            lines,
            wordings,
            keywords,
        }
    }

    pub(super) fn occurs_in(&self, text: &SearchText<'_>) -> bool {
        !self.find(text).is_empty()
    }

    pub fn has_rule(&self, id: &str) -> bool {
        self.lines.iter().any(|line| line.is_rule && line.id == id)
    }

    pub fn iter(&self) -> impl Iterator<Item = &KnownLine> {
        self.lines.iter()
    }

    /// Returns the lines that occur in `text`, in the order of the catalog.
    pub(super) fn find(&self, text: &SearchText<'_>) -> Vec<LineMatch<'_>> {
        let mut candidates = BTreeSet::<(usize, usize)>::new();
        match &self.keywords {
            Some(keywords) => {
                let found = keywords.find_overlapping_iter(&text.compact);
                candidates
                    .extend(found.filter_map(|at| self.wordings.get(at.pattern().as_usize())));
            }
            None => candidates.extend(&self.wordings),
        }
        let mut matches: Vec<LineMatch<'_>> = Vec::new();
        for (line, wording) in candidates {
            if matches.last().is_none_or(|last| last.index != line) {
                matches.extend(self.match_wording(line, wording, text));
            }
        }
        matches
    }

    fn match_wording(
        &self,
        index: usize,
        wording: usize,
        text: &SearchText<'_>,
    ) -> Option<LineMatch<'_>> {
        let known = self.lines.get(index)?;
        let wording = known.wordings.get(wording)?;
        let (first, others) = wording.split_first()?;
        let (span, mut facts) = first.find(text)?;
        for fragment in others {
            facts.extend(fragment.find(text)?.1);
        }
        let letters = wording.iter().flat_map(Fragment::literals).map(<[u8]>::len);
        let is_long = letters.sum::<usize>() >= MIN_DISTINCTIVE_BYTES;
        Some(LineMatch {
            known,
            index,
            span,
            facts,
            is_distinctive: known.is_distinctive.unwrap_or(is_long),
        })
    }
}
