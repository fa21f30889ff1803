//! The steps of a recovery. A step records a rule that fired, with its location, its facts and its
//! changes to the store map.
//!
//! A gigabyte of valid messages takes only a few steps. Each scan step covers up to 64 MiB, and
//! summarizes the rules that fired for its messages ([`Step::tally`]) and their effect on each
//! queue ([`Step::changes`]). The state at any step is obtained by replaying the changes up to it
//! ([`super::map`]). A position inside a scan step is found by reading forward from the start of
//! the step.

pub use super::fact::{Fact, Facts};
use super::rule::{Phase, Rule, RuleCitation, StepKind};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;
use storescope_bytes::decode::fields::is_zero;
use storescope_bytes::store::StorePath;

/// The id of a recovery rule (one decision of the broker). It is a static string during recovery,
/// and owned after deserialization.
pub type RuleId = Cow<'static, str>;

/// Identifies the state of the store at one point of the startup.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum StoreSnapshotPoint {
    /// The input files.
    Before,
    /// The files after `load()`.
    AfterLoad,
    /// The files once the broker is ready.
    AfterReput,
    /// The file does not exist.
    Missing,
}

/// A byte range in a file, as the file is at one point of the startup (`image`). A length of 0
/// marks a point, such as the end of a torn write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Location {
    pub file: StorePath,
    pub offset: u64,
    pub length: u64,
    pub image: StoreSnapshotPoint,
    /// The zero-based index of a record inside the compressed batch at this location.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inner: Option<u32>,
}

impl Location {
    /// Returns a byte range in an input file.
    pub fn before(file: &StorePath, offset: u64, length: u64) -> Self {
        Self {
            file: file.clone(),
            offset,
            length,
            image: StoreSnapshotPoint::Before,
            inner: None,
        }
    }

    /// Returns the range that covers an entire input file of `size` bytes.
    pub fn whole(file: &StorePath, size: u64) -> Self {
        Self::before(file, 0, size)
    }

    /// Returns the location of a file that does not exist.
    pub fn missing(file: &StorePath) -> Self {
        Self {
            image: StoreSnapshotPoint::Missing,
            ..Self::before(file, 0, 0)
        }
    }

    /// Returns the same byte range in the file as it is at another point of the startup.
    pub fn in_snapshot(mut self, image: StoreSnapshotPoint) -> Self {
        self.image = image;
        self
    }
}

/// The name of an offset or timestamp that recovery changes, as the broker spells it, such as
/// `processOffset`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Mark(pub Cow<'static, str>);

impl Mark {
    /// Where RocketMQ's commit log ends after recovery.
    pub const PROCESS_OFFSET: Self = Self::new("processOffset");
    /// The highest log offset that RocketMQ's consume queues reach.
    pub const END_OF_QUEUES: Self = Self::new("maxPhyOffsetOfConsumeQueue");

    /// Wraps the broker's name for an offset or a timestamp, such as `processOffset`.
    pub const fn new(name: &'static str) -> Self {
        Self(Cow::Borrowed(name))
    }

    /// Returns true if this is the name of a timestamp and not of an offset.
    pub fn is_time(&self) -> bool {
        self.0.ends_with("Timestamp")
    }
}

/// Where a queue or an index file ends: its number of entries, and the log offset of its last
/// message. That offset is the message's end for a queue, the message's start for an index file,
/// and -1 if there are no entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LaneEnd {
    pub entries: i64,
    pub log_offset: i64,
}

impl LaneEnd {
    pub const EMPTY: Self = Self {
        entries: 0,
        log_offset: -1,
    };
}

/// The reason why the end of a queue or an index file moved during recovery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LaneMove {
    /// The broker read the entries from the file and accepted them.
    Read,
    /// Entries were truncated.
    Cut,
    /// Entries were rebuilt.
    Rebuilt,
    /// The queue or index was deleted with all its files.
    Destroyed,
}

/// A change that a recovery step makes to the store's state. `file` and `lane` (the log, a queue or
/// an index file) are indexes into the lists of [`super::map::StoreMap`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(
    tag = "change",
    rename_all = "camelCase",
    rename_all_fields = "camelCase"
)]
pub enum Change {
    /// The write position of a file moved.
    Wrote {
        file: usize,
        from: u64,
        to: u64,
    },
    Deleted {
        file: usize,
    },
    Created {
        path: StorePath,
        lane: usize,
        start: i64,
        size: u64,
    },
    /// The broker read this range of the log and found valid messages.
    Verified {
        from: i64,
        to: i64,
        messages: u64,
    },
    /// The broker treats this range of the log as padding that holds no messages.
    Filler {
        from: i64,
        to: i64,
    },
    Mark {
        mark: Mark,
        from: Option<i64>,
        to: Option<i64>,
    },
    Lane {
        lane: usize,
        /// The previous end. For a rebuild, its log offset is that of the first rebuilt message.
        from: LaneEnd,
        to: LaneEnd,
        how: LaneMove,
    },
    NewLane {
        lane: super::lane::Lane,
    },
}

/// The level of a line in the broker's server log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum LogLevel {
    Info,
    Warn,
    Error,
}

impl LogLevel {
    /// Returns the level as it appears in a log line.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Info => "INFO",
            Self::Warn => "WARN",
            Self::Error => "ERROR",
        }
    }
}

/// A line that the broker writes to its server log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LogLine {
    pub level: LogLevel,
    /// The log file, such as `store.log`.
    pub file: Cow<'static, str>,
    pub text: String,
    /// The number of further lines with the same template in this step.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub more: u64,
    /// The user-chosen names in `text`, in order. Redaction replaces them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub names: Vec<RedactableName>,
}

/// A user-chosen name within a log line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RedactableName {
    /// The byte offset of the name in the text.
    pub at: usize,
    pub name: Fact,
}

/// One decision of the broker during its startup.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Step {
    /// The position of the step in the trace, starting at 1.
    pub number: u32,
    pub phase: Phase,
    /// The id of the rule that describes the broker's decision in this step.
    /// [`crate::Outcome::rules`] has its details.
    pub rule: RuleId,
    pub kind: StepKind,
    pub place: Option<Location>,
    #[serde(default, skip_serializing_if = "Facts::is_empty")]
    pub facts: Facts,
    /// How many repeats of the same decision this step stands for. It is more than 1 only if there
    /// were too many to record a step for each.
    #[serde(default = "default_count", skip_serializing_if = "is_one")]
    pub count: u64,
    /// For a step that covers many messages: the broker's decisions about those messages, each as a
    /// rule id and a count.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tally: Vec<(RuleId, u64)>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<Change>,
    /// The lines that the broker logs between the previous step and this one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub log: Vec<LogLine>,
}

fn default_count() -> u64 {
    1
}

fn is_one(count: &u64) -> bool {
    *count == 1
}

/// All steps of a recovery, in order.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Trace {
    pub steps: Vec<Step>,
}

impl Trace {
    /// Returns the step with this number. Steps count from 1.
    pub fn step(&self, number: u32) -> Option<&Step> {
        self.steps
            .get(usize::try_from(number.checked_sub(1)?).ok()?)
    }

    /// Returns the first of the scan's last consecutive rejections, because a failed check comes
    /// before the step that stops the scan.
    pub fn rejection_that_stops_scan(&self) -> Option<&Step> {
        let rejects = |step: &&Step| step.phase == Phase::Scan && step.kind == StepKind::Reject;
        let from_last = self.steps.iter().rev().skip_while(|step| !rejects(step));
        from_last.take_while(rejects).last()
    }
}

impl Trace {
    /// Returns the steps after step `done`, up to and including step `number`.
    pub fn between(&self, done: u32, number: u32) -> &[Step] {
        let index_after = |number| self.steps.partition_point(|step| step.number <= number);
        self.steps
            .get(index_after(done)..index_after(number))
            .unwrap_or_default()
    }

    /// Splits `steps` into chunks of about `size` items. A step counts as one item plus one for
    /// each of its changes, because one step may change thousands of queues.
    pub fn split_into_chunks(steps: &[Step], size: usize) -> impl Iterator<Item = &[Step]> {
        let mut remaining = size;
        steps.split_inclusive(move |step| {
            remaining = remaining.saturating_sub(step.changes.len().saturating_add(1));
            let is_full = remaining == 0;
            if is_full {
                remaining = size;
            }
            is_full
        })
    }
}

/// The maximum number of steps that are recorded for one kind of broker decision (rule). Further
/// repeats are counted in the last such step, and their log lines are discarded. The limit is large
/// enough for one step per queue file.
const STEPS_PER_RULE: u32 = 20_000;

/// Collects steps while a recovery runs.
#[derive(Default)]
pub struct TraceRecorder {
    trace: Trace,
    /// The recovery rules that have applied so far, by id.
    rules: BTreeMap<&'static str, RuleUsage>,
}

struct RuleUsage {
    rule: &'static Rule,
    uses: u32,
    /// The index of the rule's last step in the trace.
    last_step: usize,
}

impl TraceRecorder {
    /// Records a decision of the broker as a step. Once `rule` has reached its limit of steps, a
    /// repeat that changes nothing is only counted.
    pub fn step(
        &mut self,
        rule: &'static Rule,
        place: Option<Location>,
        facts: Facts,
        changes: Vec<Change>,
    ) {
        self.step_with_log(rule, place, facts, changes, Vec::new(), Vec::new());
    }

    /// Like [`Self::step`], but also records the broker's log lines. For a step that covers many
    /// messages, `tally` says how often each rule applied to them.
    ///
    /// After `STEPS_PER_RULE` steps of one rule, the log lines are dropped, and a step that changes
    /// nothing and has no tally only raises the count of that rule's last step.
    pub fn step_with_log(
        &mut self,
        rule: &'static Rule,
        location: Option<Location>,
        facts: Facts,
        changes: Vec<Change>,
        tally: Vec<(RuleId, u64)>,
        log: Vec<LogLine>,
    ) {
        let usage = self.rules.entry(rule.id).or_insert(RuleUsage {
            rule,
            uses: 0,
            last_step: 0,
        });
        usage.uses = usage.uses.saturating_add(1);
        let is_over_limit = usage.uses > STEPS_PER_RULE;
        // A step with changes or a tally is always recorded, because replaying the trace needs it.
        if is_over_limit && changes.is_empty() && tally.is_empty() {
            if let Some(step) = self.trace.steps.get_mut(usage.last_step) {
                step.count = step.count.saturating_add(1);
            }
            return;
        }
        let index = self.trace.steps.len();
        usage.last_step = index;
        self.trace.steps.push(Step {
            number: u32::try_from(index).unwrap_or(u32::MAX).saturating_add(1),
            phase: rule.phase,
            rule: RuleId::Borrowed(rule.id),
            kind: rule.kind,
            place: location,
            facts,
            count: 1,
            tally,
            changes,
            log: if is_over_limit { Vec::new() } else { log },
        });
    }

    /// Appends server log lines to the most recent step. Use it for lines that the broker logs
    /// after that step.
    pub fn append_log_to_last_step(&mut self, log: Vec<LogLine>) {
        if let Some(last) = self.trace.steps.last_mut() {
            last.log.extend(log);
        }
    }

    /// Returns the recorded steps, and the source reference of each recovery rule that they use.
    pub fn finish(self) -> (Arc<Trace>, BTreeMap<RuleId, RuleCitation>) {
        let rules = self.rules.into_iter();
        let citations = rules.map(|(id, usage)| (id.into(), usage.rule.into()));
        (self.trace.into(), citations.collect())
    }

    /// Returns the steps recorded so far.
    pub fn steps(&self) -> &[Step] {
        &self.trace.steps
    }
}
