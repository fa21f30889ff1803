//! Tells a recovery in about eight chapters. Each chapter is a run of consecutive steps.

use crate::browse::partitions;
use crate::common::broker_terms::broker_specific_text_key;
use crate::common::steps::StepRow;
use std::collections::BTreeSet;
use storescope_bytes::decode::num::long_of;
use storescope_language::{Language, Sentence, keys};
use storescope_model::facts;
use storescope_model::ids::RuleRole;
use storescope_model::replay::map::{LaneKind, StoreStateAtStep};
use storescope_model::replay::rule::{Phase, StepKind};
use storescope_model::replay::trace::{LaneMove, Mark};
use storescope_model::result::partition::{PartitionFate, PartitionVerdict};
use storescope_model::{Change, Fact, Facts, Outcome, Step};

/// The steps from `first` to `last`.
#[derive(Clone, Debug, PartialEq)]
pub struct Chapter {
    pub first: u32,
    pub last: u32,
    /// The step that explains the chapter.
    pub key_step: u32,
    subject: Subject,
    text: &'static str,
    facts: Facts,
    /// What the key step means for this store, if its own sentence does not say that.
    detail: Option<(&'static str, Facts)>,
}

impl Chapter {
    /// Says what the broker does in these steps.
    pub fn title(&self, outcome: &Outcome, language: Language) -> Sentence {
        language.sentence(
            &broker_specific_text_key(outcome, self.text, language),
            &self.facts,
        )
    }

    /// Says what follows from the key step for this store.
    pub fn detail(&self, outcome: &Outcome, language: Language) -> Option<Sentence> {
        let (text, facts) = self.detail.as_ref()?;
        Some(language.sentence(&broker_specific_text_key(outcome, text, language), facts))
    }

    /// Returns true if recovery stops here before the end of the data.
    pub(crate) fn stops_early(&self) -> bool {
        self.subject == Subject::Stop && self.text != keys::CHAPTER_END_FOUND
    }

    /// Returns true if the step is one of this chapter's.
    pub fn contains(&self, step: u32) -> bool {
        (self.first..=self.last).contains(&step)
    }
}

/// The subject of a chapter. Of two that begin at one step, the later variant is told.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Subject {
    Shutdown,
    Load,
    OtherPartitions,
    OpenPartition,
    FirstFile,
    Scan,
    Stop,
    TruncateQueues,
    TruncateLog,
    Finish,
    Failure,
}

/// Divides a recovery into chapters. Of a store with partitions, `log` is told in detail.
/// `deciding` is the step that decides the result, and `last` the final state.
pub fn chapters(
    outcome: &Outcome,
    last: &StoreStateAtStep,
    log: &str,
    deciding: u32,
) -> Vec<Chapter> {
    let steps = outcome.trace.steps.as_slice();
    let partition = outcome.partitions.iter().find(|fate| fate.name == log);
    let narrator = Narrator {
        outcome,
        last,
        partition,
    };
    let mut starts = if outcome.broker.has_partitions() {
        narrator.partition_starts()
    } else {
        narrator.commit_log_starts(deciding)
    };
    let failure = steps
        .iter()
        .rfind(|step| matches!(step.kind, StepKind::Refuse | StepKind::Hang));
    let failure = failure
        .filter(|_| !outcome.end.gets_ready())
        .map(|step| step.number);
    starts.extend([(Some(1), Subject::Shutdown), (failure, Subject::Failure)]);
    let mut starts: Vec<_> = starts
        .into_iter()
        .filter_map(|(step, subject)| Some((step?, subject)))
        .collect();
    starts.retain(|(step, _)| failure.is_none_or(|failure| *step <= failure));
    starts.sort();
    let ends = starts
        .iter()
        .skip(1)
        .map(|(next, _)| next.saturating_sub(1))
        .chain([u32::MAX]);
    let chapters = starts
        .iter()
        .zip(ends)
        .filter_map(|(&(first, subject), end)| {
            narrator.chapter(subject, outcome.trace.between(first.saturating_sub(1), end))
        });
    chapters.collect()
}

/// Returns the chapter that matters most: the failure, or else the damage, or else the choice of
/// where the scan begins.
pub fn main_chapter(chapters: &[Chapter]) -> Option<&Chapter> {
    let about = |subject| chapters.iter().find(|chapter| chapter.subject == subject);
    (about(Subject::Failure))
        .or(chapters.iter().find(|chapter| chapter.stops_early()))
        .or(about(Subject::FirstFile))
        .or(about(Subject::OpenPartition))
}

/// Returns the rows at which stepping and playback stop: the key step of each folded chapter, and
/// every step of the chapters that begin at a step in `unfolded`.
pub fn stops(chapters: &[Chapter], unfolded: &BTreeSet<u32>) -> Vec<StepRow> {
    let stops = chapters.iter().flat_map(|chapter| {
        if unfolded.contains(&chapter.first) {
            chapter.first..=chapter.last
        } else {
            chapter.key_step..=chapter.key_step
        }
    });
    let ends = chapters.last().map(|chapter| (1, chapter.last));
    let mut rows = Vec::new();
    let mut first = 1;
    for last in ends
        .map(|(first, _)| first)
        .into_iter()
        .chain(stops)
        .chain(ends.map(|(_, last)| last))
    {
        if first <= last {
            rows.push(StepRow::Group {
                first,
                last,
                open: false,
            });
            first = last.saturating_add(1);
        }
    }
    rows
}

/// The limit against which recovery compares the first message of a log file, while it chooses the
/// first file to scan.
#[derive(Clone, Copy)]
pub enum ScanLimit {
    Offset(i64),
    Time(i64),
    /// A time that lies a safety margin before the one by which everything was `flushed`.
    Margin {
        limit: i64,
        flushed: i64,
    },
}

impl ScanLimit {
    /// Returns the limit that rejects the last file, or else the one that accepts the first file.
    pub fn of(outcome: &Outcome) -> Option<Self> {
        let steps = outcome.trace.steps.iter();
        let choices = steps.filter(|step| step.phase == Phase::StartFile);
        let mut limits = choices.rev().map(Self::in_step);
        let accepting = limits.next()?;
        limits.flatten().next().or(accepting)
    }

    fn in_step(step: &Step) -> Option<Self> {
        let number = |name| step.facts.get(name).and_then(Fact::as_number);
        let limit = number("limit")?;
        match (number("flushed"), number("storeTimestamp")) {
            (Some(flushed), _) => Some(Self::Margin { limit, flushed }),
            (None, Some(_)) => Some(Self::Time(limit)),
            (None, None) => number("offset").map(|_| Self::Offset(limit)),
        }
    }
}

/// Returns a time of RocketMQ's checkpoint as the broker reads it. Recovery can change it later.
pub(crate) fn stored_checkpoint_time(outcome: &Outcome, name: &'static str) -> Option<i64> {
    let value_in = |step: &Step, name| {
        step.changes.iter().find_map(|change| match change {
            Change::Mark { mark, to, .. } if *mark == Mark::new(name) => *to,
            _ => None,
        })
    };
    let mut steps = outcome.trace.steps.iter();
    let reading = steps.find(|step| value_in(step, "physicMsgTimestamp").is_some())?;
    value_in(reading, name)
}

fn first_where(steps: &[Step], is_it: &dyn Fn(&Step) -> bool) -> Option<u32> {
    steps
        .iter()
        .find(|step| is_it(step))
        .map(|step| step.number)
}

fn last_where(steps: &[Step], is_it: &dyn Fn(&Step) -> bool) -> Option<u32> {
    steps
        .iter()
        .rfind(|step| is_it(step))
        .map(|step| step.number)
}

fn after(step: Option<u32>) -> Option<u32> {
    step?.checked_add(1)
}

/// Returns the title for a step that finds out how the broker stopped.
fn shutdown_text(step: &Step) -> Option<&'static str> {
    match RuleRole::of(&step.rule) {
        RuleRole::FindsCrash => Some(keys::CHAPTER_CRASH),
        RuleRole::FindsCleanShutdown => Some(keys::CHAPTER_CLEAN),
        _ => None,
    }
}

fn verifies(step: &Step) -> bool {
    (step.changes.iter()).any(|change| matches!(change, Change::Verified { .. }))
}

/// What some steps do to the store.
#[derive(Default)]
struct Work {
    verified: u64,
    queue_entries: i64,
    index_entries: i64,
    truncated_queues: BTreeSet<usize>,
    deleted_log_files: u64,
    changes_log: bool,
}

struct Narrator<'n> {
    outcome: &'n Outcome,
    last: &'n StoreStateAtStep,
    partition: Option<&'n PartitionFate>,
}

impl Narrator<'_> {
    fn work(&self, steps: &[Step]) -> Work {
        let is_log = |file: usize| {
            self.last
                .files
                .get(file)
                .and_then(|file| self.last.kind_of(file))
                == Some(LaneKind::Log)
        };
        let (mut work, mut scanned) = (Work::default(), BTreeSet::new());
        for change in steps.iter().flat_map(|step| &step.changes) {
            match *change {
                // Kafka scans a segment twice if it first has to rebuild its index.
                Change::Verified { from, to, messages } if scanned.insert((from, to)) => {
                    work.verified = work.verified.saturating_add(messages)
                }
                Change::Wrote { file, .. } => work.changes_log |= is_log(file),
                Change::Deleted { file } if is_log(file) => {
                    work.deleted_log_files = work.deleted_log_files.saturating_add(1)
                }
                Change::Lane {
                    lane,
                    from,
                    to,
                    how,
                } if how != LaneMove::Read => {
                    let is_queue = self
                        .last
                        .lanes
                        .get(lane)
                        .is_some_and(|lane| lane.lane.kind == LaneKind::Queue);
                    let added = to.entries.saturating_sub(from.entries);
                    if how == LaneMove::Rebuilt {
                        let count = if is_queue {
                            &mut work.queue_entries
                        } else {
                            &mut work.index_entries
                        };
                        *count = count.saturating_add(added);
                    } else if is_queue && added < 0 {
                        work.truncated_queues.insert(lane);
                    }
                }
                _ => {}
            }
        }
        work
    }

    fn changes_log(&self, step: &Step) -> bool {
        let work = self.work(std::slice::from_ref(step));
        work.changes_log || work.deleted_log_files > 0
    }

    fn truncates_queue(&self, step: &Step) -> bool {
        !self
            .work(std::slice::from_ref(step))
            .truncated_queues
            .is_empty()
    }

    fn commit_log_starts(&self, deciding: u32) -> Vec<(Option<u32>, Subject)> {
        let trace = &self.outcome.trace;
        let steps = trace.steps.as_slice();
        let first_file = first_where(steps, &|step| step.phase == Phase::StartFile);
        let later = trace.between(first_file.unwrap_or(0), u32::MAX);
        let truncation = first_where(later, &|step| step.phase == Phase::Truncate)
            .filter(|_| first_file.is_some());
        let scan = trace.between(first_file.unwrap_or(0), truncation.unwrap_or(u32::MAX));
        // The scan ends with the check that fails, and then the decision to stop.
        let is_stop = |step: &Step| {
            step.phase == Phase::Scan
                && (step.number == deciding
                    || RuleRole::of(&step.rule) == RuleRole::FindsUnwrittenSpace)
        };
        let unverified = trace.between(
            last_where(scan, &verifies).or(first_file).unwrap_or(0),
            truncation.unwrap_or(u32::MAX),
        );
        let stop = first_where(unverified, &|step| {
            is_stop(step) || (step.phase == Phase::Scan && step.kind == StepKind::Reject)
        });
        let log = first_where(later, &|step| {
            step.phase == Phase::Truncate && self.changes_log(step)
        });
        let queues = first_where(later, &|step| {
            step.phase == Phase::Truncate && self.truncates_queue(step)
        });
        // Some versions truncate the queues first.
        let (log, queues) = match (log, queues) {
            (Some(log), Some(queues)) if queues < log => (Some(log), truncation),
            (Some(_), queues) => (truncation, queues),
            neither => neither,
        };
        vec![
            (
                after(first_where(steps, &|step| shutdown_text(step).is_some())),
                Subject::Load,
            ),
            (first_file, Subject::FirstFile),
            (
                first_where(scan, &|step| step.phase == Phase::Scan),
                Subject::Scan,
            ),
            (stop, Subject::Stop),
            (log, Subject::TruncateLog),
            (queues, Subject::TruncateQueues),
            (
                first_where(later, &|step| step.phase >= Phase::Reput),
                Subject::Finish,
            ),
        ]
    }

    fn partition_starts(&self) -> Vec<(Option<u32>, Subject)> {
        let trace = &self.outcome.trace;
        let all = || self.outcome.partitions.iter().filter_map(|fate| fate.steps);
        // The metadata log is loaded before the broker looks for the sign of a clean shutdown.
        let shutdown = first_where(&trace.steps, &|step| shutdown_text(step).is_some());
        let mut starts = vec![
            (
                all()
                    .map(|(first, _)| first)
                    .filter(|first| Some(*first) > shutdown)
                    .min(),
                Subject::OtherPartitions,
            ),
            (
                trace
                    .steps
                    .last()
                    .map(|step| step.number)
                    .filter(|_| self.outcome.end.gets_ready()),
                Subject::Finish,
            ),
        ];
        let Some((fate, (first, last))) = self.partition.and_then(|fate| Some((fate, fate.steps?)))
        else {
            return starts;
        };
        let own = trace.between(first.saturating_sub(1), last);
        let truncation = first_where(own, &|step| self.changes_log(step))
            .filter(|_| fate.verdict == PartitionVerdict::Cut);
        starts.extend([
            (Some(first), Subject::OpenPartition),
            (
                first_where(own, &verifies)
                    .filter(|scan| truncation.is_none_or(|truncation| *scan < truncation)),
                Subject::Scan,
            ),
            (
                truncation.and(partitions::deciding_step(self.outcome, fate)),
                Subject::Stop,
            ),
            (truncation, Subject::TruncateLog),
            if shutdown > Some(last) {
                (after(Some(last)), Subject::Shutdown)
            } else {
                (
                    all()
                        .map(|(first, _)| first)
                        .filter(|first| *first > last)
                        .min(),
                    Subject::OtherPartitions,
                )
            },
        ]);
        starts
    }

    fn chapter(&self, subject: Subject, steps: &[Step]) -> Option<Chapter> {
        let (first, last) = (steps.first()?.number, steps.last()?.number);
        let key_step = match subject {
            Subject::Shutdown => first_where(steps, &|step| shutdown_text(step).is_some()),
            Subject::OpenPartition => last_where(steps, &|step| {
                step.kind == StepKind::Choice && step.phase != Phase::Producers
            }),
            Subject::FirstFile => last_where(steps, &|step| step.phase == Phase::StartFile),
            Subject::Scan => last_where(steps, &verifies),
            Subject::Stop | Subject::Failure => Some(first),
            Subject::TruncateLog => last_where(steps, &|step| self.changes_log(step)),
            Subject::TruncateQueues => last_where(steps, &|step| self.truncates_queue(step)),
            Subject::Load | Subject::OtherPartitions | Subject::Finish => None,
        };
        let (text, facts) = self.title(subject, steps);
        Some(Chapter {
            first,
            last,
            key_step: key_step.unwrap_or(last),
            subject,
            text,
            facts,
            detail: match subject {
                Subject::FirstFile => self.checkpoint_detail(),
                Subject::Stop if text == keys::CHAPTER_END_FOUND => {
                    Some((keys::CHAPTER_DETAIL_NOTHING_FOLLOWS, Facts::new()))
                }
                Subject::Stop => Some((keys::CHAPTER_DETAIL_TRUNCATES, Facts::new())),
                Subject::OpenPartition => self.recovery_point_detail(),
                _ => None,
            },
        })
    }

    /// Says how the broker chooses the first file, if it compares the files with a limit.
    fn checkpoint_detail(&self) -> Option<(&'static str, Facts)> {
        Some(match ScanLimit::of(self.outcome)? {
            ScanLimit::Offset(offset) => (keys::CHAPTER_DETAIL_QUEUED, facts! { offset = offset }),
            ScanLimit::Time(..=0) => (keys::CHAPTER_DETAIL_NEVER_FLUSHED, Facts::new()),
            ScanLimit::Time(time) => (keys::CHAPTER_DETAIL_FLUSHED, facts! { time = time }),
            ScanLimit::Margin { flushed, .. } => {
                (keys::CHAPTER_DETAIL_MARGIN, facts! { time = flushed })
            }
        })
    }

    /// Relates the recovery point to the high watermark, if recovery scans the partition.
    fn recovery_point_detail(&self) -> Option<(&'static str, Facts)> {
        let fate = self.partition.filter(|fate| fate.walked_bytes > 0)?;
        let (point, watermark) = (fate.recovery_point.before?, fate.high_watermark.before?);
        let facts = facts! { point = point, watermark = watermark };
        Some((keys::CHAPTER_DETAIL_RECOVERY_POINT, facts))
    }

    fn title(&self, subject: Subject, steps: &[Step]) -> (&'static str, Facts) {
        let outcome = self.outcome;
        let (work, end) = (self.work(steps), &outcome.end);
        let kind = steps.first().map(|step| step.kind);
        let loses_data = !outcome.map.dirty.is_empty();
        let text = match subject {
            Subject::Load => return self.load_title(),
            Subject::OtherPartitions => return self.others_title(steps),
            Subject::OpenPartition => return self.partition_title(steps),
            Subject::FirstFile => return self.first_file_title(),
            Subject::Shutdown => steps
                .iter()
                .find_map(shutdown_text)
                .unwrap_or(keys::CHAPTER_OPEN),
            Subject::Scan if self.lacks_queues() => keys::CHAPTER_VERIFY,
            Subject::Scan if work.queue_entries > 0 => keys::CHAPTER_VERIFY_QUEUES,
            Subject::Scan if work.index_entries > 0 => keys::CHAPTER_VERIFY_INDEX,
            Subject::Scan => keys::CHAPTER_VERIFY,
            Subject::Stop if !loses_data => keys::CHAPTER_END_FOUND,
            Subject::Stop if kind == Some(StepKind::Reject) => keys::CHAPTER_DAMAGE,
            Subject::Stop => keys::CHAPTER_STOP_EARLY,
            Subject::TruncateLog if !loses_data => keys::CHAPTER_END_SET,
            Subject::TruncateLog if work.deleted_log_files > 0 => keys::CHAPTER_TRUNCATE_FILES,
            Subject::TruncateLog => keys::CHAPTER_TRUNCATE,
            Subject::TruncateQueues => keys::CHAPTER_TRUNCATE_QUEUES,
            Subject::Finish if end.beside => keys::CHAPTER_BLOCKED,
            Subject::Finish if !end.gets_ready() => keys::CHAPTER_DISPATCH,
            Subject::Finish if work.queue_entries > 0 && !self.lacks_queues() => {
                keys::CHAPTER_START_REBUILT
            }
            Subject::Finish => keys::CHAPTER_START,
            Subject::Failure if kind == Some(StepKind::Hang) => keys::CHAPTER_HANG,
            Subject::Failure => keys::CHAPTER_FAIL,
        };
        let facts = facts! {
            messages = long_of(work.verified),
            entries = work.queue_entries,
            keys = work.index_entries,
            queues = work.truncated_queues.len(),
            files = work.deleted_log_files,
        };
        (text, facts)
    }

    /// Returns true if queue files were left out of the input, so that what recovery seems to
    /// rebuild may well exist.
    fn lacks_queues(&self) -> bool {
        self.outcome.queue_coverage().is_some()
    }

    fn log_file_starts(&self) -> impl Iterator<Item = i64> {
        let map = &self.outcome.map;
        let is_log = |lane: usize| {
            map.lanes
                .get(lane)
                .is_some_and(|lane| lane.kind == LaneKind::Log)
        };
        map.files
            .iter()
            .filter(move |file| is_log(file.lane))
            .map(|file| file.start)
    }

    fn load_title(&self) -> (&'static str, Facts) {
        if !self.last.marks.keys().any(|mark| !mark.is_time()) && !self.outcome.end.is_loaded() {
            return (keys::CHAPTER_OPEN, Facts::new());
        }
        let queues = self
            .outcome
            .map
            .lanes
            .iter()
            .filter(|lane| lane.kind == LaneKind::Queue);
        (
            keys::CHAPTER_LOAD,
            facts! { files = self.log_file_starts().count(), queues = queues.count() },
        )
    }

    fn first_file_title(&self) -> (&'static str, Facts) {
        let scan_start = self.last.log.iter().map(|range| range.from).min();
        let skipped =
            scan_start.map(|from| self.log_file_starts().filter(|start| *start < from).count());
        let text = match skipped {
            None if self.log_file_starts().next().is_none() => keys::CHAPTER_NO_LOG,
            None => keys::CHAPTER_CHOOSE_FILE,
            Some(0) => keys::CHAPTER_FIRST_FILE,
            Some(_) => keys::CHAPTER_SKIP_FILES,
        };
        (text, facts! { n = skipped.unwrap_or(0) })
    }

    fn others_title(&self, steps: &[Step]) -> (&'static str, Facts) {
        let is_inside = |fate: &&PartitionFate| {
            fate.steps.is_some_and(|(first, _)| {
                steps
                    .binary_search_by_key(&first, |step| step.number)
                    .is_ok()
            })
        };
        let others = self.outcome.partitions.iter().filter(is_inside);
        let truncated = others
            .clone()
            .filter(|fate| fate.verdict == PartitionVerdict::Cut)
            .count();
        let text = match truncated {
            0 if others.clone().all(|fate| fate.walked_bytes == 0) => keys::CHAPTER_OTHERS_UNREAD,
            0 => keys::CHAPTER_OTHERS,
            _ => keys::CHAPTER_OTHERS_TRUNCATED,
        };
        (text, facts! { n = others.count(), truncated = truncated })
    }

    fn partition_title(&self, steps: &[Step]) -> (&'static str, Facts) {
        let choice = steps.iter().find(|step| step.phase == Phase::Walk);
        let skipped = choice
            .and_then(|step| step.facts.get("skipped"))
            .and_then(Fact::as_number);
        let text = match (skipped, self.partition.map(|fate| fate.verdict)) {
            (Some(0), _) => keys::CHAPTER_PARTITION_ALL,
            (Some(_), _) => keys::CHAPTER_PARTITION_SKIP,
            (None, Some(PartitionVerdict::NotRead)) => keys::CHAPTER_PARTITION_UNREAD,
            (None, _) => keys::CHAPTER_PARTITION,
        };
        let name = self.partition.map_or("", |fate| &fate.name);
        (
            text,
            facts! { name = name.to_owned(), n = skipped.unwrap_or(0) },
        )
    }
}
