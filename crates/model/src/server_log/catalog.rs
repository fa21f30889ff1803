//! The table in which a broker gives the lines of its log a meaning and a cure.

use super::search::{Fragment, SearchText};
use super::{LogEvent, RecoveryLogMarkers};
use crate::{Fact, Facts, Rule};
use aho_corasick::AhoCorasick;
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
    pub lines: KnownLines,
    /// The words that suggest this broker. They never explain a line.
    pub terms: KnownLines,
}

/// What a line means for the operator.
#[derive(Clone, Copy, PartialEq, Eq)]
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
    /// Returns false if the exception shows that a read failed whatever the file contains.
    pub fn may_be_damage(&self) -> bool {
        const OTHER_REASONS: &[&str] = &[
            "NoSuchFileException",
            "FileNotFoundException",
            "ClosedChannelException",
            "Interrupt",
            "NoClassDefFoundError",
            "ClassNotFoundException",
            "NoSuchMethodError",
        ];
        let exception = self.root_exception.unwrap_or_default();
        !OTHER_REASONS
            .iter()
            .any(|reason| exception.contains(reason))
    }

    pub fn number(&self, name: &str) -> Option<i64> {
        self.facts.get(name).and_then(Fact::as_number)
    }
}

/// One kind of log line, in all its wordings.
pub struct KnownLine {
    pub id: &'static str,
    pub impact: Impact,
    /// The keys of the texts that explain the line. The bold part of the first one names the cause.
    pub texts: Vec<String>,
    /// The key of the text that says what to do.
    pub cure: Option<String>,
    /// The files to bring, besides the one that the line names.
    pub needs: &'static [&'static str],
    /// The sample or lesson that shows the same thing.
    pub sample: Option<&'static str>,
    /// If the previous event is a harmless one with this id, it gets this text and is harmful.
    pub blames: Option<(&'static str, &'static str)>,
    /// The text that replaces the others if the same startup also has an error of the host.
    pub text_with_host_error: Option<&'static str>,
    pub condition: fn(&LineContext<'_>) -> bool,
    /// Returns the amount of data in the store after this line, given the amount before it.
    pub data_after: Option<fn(i64, &Facts) -> i64>,
    pub is_host_error: bool,
    /// True if healthy brokers log the line too, so that any other line is more relevant.
    pub is_note: bool,
    /// True if the line comes from a rule of the simulation.
    is_rule: bool,
    /// Whether only this broker logs these words. If it is not set, their length decides.
    is_distinctive: Option<bool>,
    /// An entry matches if it contains all fragments of one wording.
    wordings: Vec<Vec<Fragment>>,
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

    /// Creates a line with this impact, the text `explain.<name>` and the id `name`.
    pub fn text(self, name: &'static str) -> KnownLine {
        self.line().id(name).add_text(name)
    }

    /// Creates a line with this impact and no text.
    pub fn line(self) -> KnownLine {
        KnownLine {
            id: OTHER,
            impact: self,
            texts: Vec::new(),
            cure: None,
            needs: &[],
            sample: None,
            blames: None,
            text_with_host_error: None,
            condition: |_| true,
            data_after: None,
            is_host_error: false,
            is_note: false,
            is_rule: false,
            is_distinctive: None,
            wordings: Vec::new(),
        }
    }
}

impl KnownLine {
    /// Sets the id, to that of the finding that `recover` gives for the same thing.
    pub fn id(self, id: &'static str) -> Self {
        Self { id, ..self }
    }

    /// Sets the id to that of a rule, and adds the rule's condition and effect to the texts.
    pub fn rule(mut self, rule: &Rule) -> Self {
        let texts = ["when", "then"].map(|part| format!("rule.{}.{part}", rule.id));
        self.texts.extend(texts);
        self.is_rule = true;
        self.id(rule.id)
    }

    /// Adds the text `explain.<name>`.
    pub fn add_text(self, name: &str) -> Self {
        self.existing_text(&text_key(name))
    }

    /// Adds a text by its full key.
    pub fn existing_text(mut self, key: &str) -> Self {
        self.texts.push(key.to_owned());
        self
    }

    /// Sets the cure to the text `explain.cure.<name>`.
    pub fn cure(self, name: &str) -> Self {
        let cure = Some(text_key(&format!("cure.{name}")));
        Self { cure, ..self }
    }

    /// Adds wordings. ` && ` separates fragments that may be anywhere in the entry.
    pub fn matching(mut self, wordings: &[&str]) -> Self {
        let parse = |wording: &&str| wording.split(" && ").map(Fragment::parse).collect();
        self.wordings.extend(wordings.iter().map(parse));
        self
    }

    /// Adds the names of a protocol's errors. Clients write `NOT_COORDINATOR` also as
    /// `NotCoordinatorError` or `Not coordinator`, which match the name without its underscores.
    pub fn codes(self, names: &[&str]) -> Self {
        let add = |line: Self, name: &&str| line.matching(&[name, &name.replace('_', "")]);
        names.iter().fold(self, add)
    }

    /// Returns true if the line reports an error that has a cure, and is no mere note.
    pub(super) fn is_error(&self) -> bool {
        self.cure.is_some() && !self.is_note
    }

    /// Returns true for an error of the protocol, which is harmless as the answer to a request.
    pub(super) fn is_rejected_request(&self) -> bool {
        self.impact == Impact::Harmless && self.is_error() && !self.is_generic()
    }

    pub fn note(mut self) -> Self {
        self.is_note = true;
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

    /// Says how the line changes the amount of data in the store, in a unit of the broker's choice.
    pub fn changes_data(mut self, change: fn(i64, &Facts) -> i64) -> Self {
        self.data_after = Some(change);
        self
    }

    /// Says that the line infers damage from a failed read, so that its exception can disprove it.
    pub fn inferred(self) -> Self {
        self.when(|line| line.may_be_damage())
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

    pub fn with_host_error(mut self, text: &'static str) -> Self {
        self.text_with_host_error = Some(text);
        self
    }

    /// Says that other programs log the same words, so that they do not identify the broker.
    pub fn generic(mut self) -> Self {
        self.is_distinctive = Some(false);
        self
    }

    pub(super) fn is_generic(&self) -> bool {
        self.is_distinctive == Some(false)
    }

    /// Says that the words identify the broker, although they are short.
    pub fn distinctive(mut self) -> Self {
        self.is_distinctive = Some(true);
        self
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
    pub fn new(groups: impl IntoIterator<Item = Vec<KnownLine>>) -> Self {
        let lines = Vec::from_iter(groups.into_iter().flatten());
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

    /// Creates a table of words that have no meaning as a line.
    pub fn of_names(names: &[&str]) -> Self {
        Self::new([vec![Impact::Name.line().matching(names)]])
    }

    pub(super) fn occurs_in(&self, text: &SearchText<'_>) -> bool {
        !self.find(text).is_empty()
    }

    pub fn has_rule(&self, id: &str) -> bool {
        self.lines.iter().any(|line| line.is_rule && line.id == id)
    }

    #[cfg(test)]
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
