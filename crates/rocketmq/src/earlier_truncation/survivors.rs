//! Finds the records that an earlier startup truncated and that new messages have not overwritten
//! yet.
//!
//! RocketMQ truncates a file by moving its write position, and erases nothing. After new traffic
//! the last file therefore looks like this:
//!
//! ```text
//! | kept messages | new messages | survivors | zeros
//!                 ^ offset       ^ survivors_from
//! ```
//!
//! Store times only rise within a log, so the survivors are recognised by a step back in time. A
//! corrected clock also steps back. But it leaves neither invalid bytes nor a break in the queue
//! offsets there, and its times repeat those of the records before it.

use crate::analysis::losses::count_intact_user_messages;
use crate::format::{message, topics};
use crate::ids;
use crate::records::{self, Record, RecordDetail, ScanItem};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::rc::Rc;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::facts;
use storescope_model::history::MAX_LISTED;
use storescope_model::{Fact, Facts, Finding, Location, Scope, Severity};

/// A truncation whose traces are still in the last commit log file.
pub(crate) struct EarlierLogTruncation {
    /// The log offset at which the log was truncated.
    pub offset: i64,
    /// The log offset at which the new messages end.
    pub new_end: i64,
    /// The log offset of the first intact truncated record.
    pub survivors_from: i64,
    /// The log offset of the file that holds the truncation.
    file_start: i64,
    /// The location of the first record that was written after the restart.
    first_new_record: Option<Location>,
    /// The store times of the last record before the truncation and of the first one after it.
    old_end_ms: i64,
    pub restart_ms: i64,
    /// The overwritten records were stored between the last kept one and the first survivor.
    last_kept_ms: Option<i64>,
    first_survivor_ms: i64,
    queues: PerQueue<QueueOffsetsAroundTruncation>,
}

/// The queue offsets of one queue's records in three parts of a truncated log file: kept, written
/// after the restart, and truncated.
#[derive(Default)]
struct QueueOffsetsAroundTruncation {
    last_kept: Option<i64>,
    after_restart: Option<RangeInclusive<i64>>,
    truncated: Option<RangeInclusive<i64>>,
}

/// A value for each queue, by topic and queue ID.
#[derive(Default)]
struct PerQueue<T>(BTreeMap<Vec<u8>, BTreeMap<i32, T>>);

impl<T: Default> PerQueue<T> {
    fn entry(&mut self, record: &Record<'_>) -> Option<&mut T> {
        let topic = record.topic.filter(|_| record.belongs_in_queue())?;
        if !self.0.contains_key(topic) {
            self.0.insert(topic.to_vec(), BTreeMap::new());
        }
        Some(
            self.0
                .get_mut(topic)?
                .entry(record.stored.queue_id)
                .or_default(),
        )
    }
}

/// The log position at which store times jump backwards, because old truncated records follow newer
/// messages.
struct StoreTimeRegression {
    offset: i64,
    /// The store time of the messages just before the backward jump.
    before_jump_ms: i64,
    first_survivor_ms: i64,
    newest_survivor_ms: i64,
    /// True if invalid bytes follow the first survivor. They explain any later gap in a queue.
    has_later_damage: bool,
    /// True if invalid bytes or a break in a queue's offsets show that a truncation caused the jump
    /// in time, and not a clock correction.
    is_confirmed: bool,
}

impl EarlierLogTruncation {
    /// Returns the latest earlier truncation whose truncated records are not all overwritten yet,
    /// if there is one.
    pub fn find(store: &Store) -> Result<Option<Rc<Self>>, ReadError> {
        let search = || Ok(Self::search(store)?.map(Rc::new));
        Ok(records::known_for_log(store, search)?.as_ref().clone())
    }

    fn search(store: &Store) -> Result<Option<Self>, ReadError> {
        // The broker allocates the next file in advance, so the last one may hold only zeros.
        for (start, _) in records::commit_log_files(store).into_iter().rev().take(2) {
            match store_time_order(store, start)? {
                StoreTimeOrder::NoRecords => {}
                StoreTimeOrder::NeverFalls => return Ok(None),
                StoreTimeOrder::StepsBack => {
                    return match find_confirmed_regression(store, start)? {
                        Some(it) => Self::from_store_time_regression(store, start, &it),
                        None => Ok(None),
                    };
                }
            }
        }
        Ok(None)
    }

    /// Returns `None` if records before the regression share the survivors' period. Truncated
    /// records were written after the last kept one, and before the first new one.
    fn from_store_time_regression(
        store: &Store,
        start: i64,
        regression: &StoreTimeRegression,
    ) -> Result<Option<Self>, ReadError> {
        /// No checksum covers a store time, so a single one may be corrupt.
        const MAX_CONTEMPORARIES: usize = 1;
        let mut truncation = Self {
            offset: regression.offset,
            new_end: regression.offset,
            survivors_from: regression.offset,
            file_start: start,
            first_new_record: None,
            old_end_ms: regression.newest_survivor_ms,
            restart_ms: regression.before_jump_ms,
            last_kept_ms: None,
            first_survivor_ms: regression.first_survivor_ms,
            queues: PerQueue::default(),
        };
        let period = regression.first_survivor_ms.saturating_add(1)..regression.newest_survivor_ms;
        let mut contemporaries = 0usize;
        for_each_intact_record(store, start, &mut |record, time_ms, _| {
            let is_contemporary = record.offset < regression.offset && period.contains(&time_ms);
            contemporaries = contemporaries.saturating_add(is_contemporary.into());
            truncation.classify_record(record, time_ms)
        })?;
        Ok((contemporaries <= MAX_CONTEMPORARIES).then_some(truncation))
    }

    /// Assigns the next record, stored at `time_ms`, to one of three parts of the log: kept by the
    /// earlier truncation, written since, or truncated but not yet overwritten.
    fn classify_record(&mut self, record: &Record<'_>, time_ms: i64) {
        let is_survivor = record.offset >= self.survivors_from;
        if !is_survivor && self.first_new_record.is_none() && time_ms > self.old_end_ms {
            // This is the first record that was written after the restart.
            self.offset = record.offset;
            self.restart_ms = time_ms;
            self.first_new_record = Some(record.place.clone());
        }
        let is_new = !is_survivor && self.first_new_record.is_some();
        if is_new {
            self.new_end = record.end();
        } else if !is_survivor {
            self.last_kept_ms = Some(time_ms);
        }
        let Some(queue) = self.queues.entry(record) else {
            return;
        };
        let queue_offset = record.stored.queue_offset;
        if is_survivor {
            extend_to(&mut queue.truncated, queue_offset);
        } else if is_new {
            extend_to(&mut queue.after_restart, queue_offset);
        } else {
            queue.last_kept = Some(queue_offset);
        }
    }

    /// Returns true if a message that was stored after the restart has this queue offset.
    pub fn is_written_after_restart(&self, topic: &str, queue_id: i32, queue_offset: i64) -> bool {
        let queue = self
            .queues
            .0
            .get(topic.as_bytes())
            .and_then(|queues| queues.get(&queue_id));
        queue
            .and_then(|queue| queue.after_restart.as_ref())
            .is_some_and(|new| new.contains(&queue_offset))
    }

    /// Returns the offsets that a queue of a producer's topic has assigned twice.
    pub fn reused_offsets(&self, topic: &str, queue_id: i32) -> Option<RangeInclusive<i64>> {
        let queues = self.queues.0.get(topic.as_bytes());
        let queues = queues.filter(|_| topics::is_producers_topic(topic.as_bytes()))?;
        queues.get(&queue_id)?.reused_offsets()
    }

    /// Reports the truncation, and the queue offsets that it caused to be assigned twice. The count
    /// of overwritten messages is a lower bound. It covers only the topics that producers send to,
    /// and needs both a kept and a surviving record of a queue.
    pub fn findings(&self, store: &Store) -> Result<Vec<Finding>, ReadError> {
        let intact = count_intact_user_messages(store, self.file_start, self.survivors_from)?;
        let mut overwritten = 0i64;
        let mut reused = Vec::new();
        let topics = self.queues.0.iter();
        for (topic, queues) in topics.filter(|(topic, _)| topics::is_producers_topic(topic)) {
            let topic = message::decode_text(topic);
            for (id, queue) in queues {
                overwritten = overwritten.saturating_add(queue.overwritten_count().unwrap_or(0));
                if let Some(offsets) = queue.reused_offsets() {
                    reused.push((format!("{topic}/{id}"), offsets));
                }
            }
        }
        let mut facts = facts! {
            offset = self.offset,
            until = self.first_survivor_ms,
            stopped = self.old_end_ms,
            restarted = self.restart_ms,
            end = self.new_end,
            intact = intact,
            overwritten = overwritten,
        };
        facts.extend(
            self.last_kept_ms
                .map_or_else(Facts::new, |it| facts! { since = it }),
        );
        let location = self.first_new_record.clone();
        let mut findings = vec![
            Finding::new(ids::TRUNCATED_EARLIER, Severity::Warning, location, facts)
                .affecting(intact),
        ];
        self.report_reused_offsets(reused, &mut findings);
        Ok(findings)
    }

    /// Adds a finding for each of the first queues in `reused`, which pairs the label of a queue
    /// with the offsets that it assigned twice.
    fn report_reused_offsets(
        &self,
        reused: Vec<(String, RangeInclusive<i64>)>,
        findings: &mut Vec<Finding>,
    ) {
        let queue_count = reused.len();
        for (index, (queue, offsets)) in reused.into_iter().take(MAX_LISTED).enumerate() {
            let facts = facts! {
                queue = Fact::queue(&queue),
                first = *offsets.start(),
                last = *offsets.end(),
                queues = queue_count,
            };
            // One warning is enough, so the other queues are only listed.
            let severity = if index == 0 {
                Severity::Warning
            } else {
                Severity::Info
            };
            let location = self.first_new_record.clone();
            findings.push(
                Finding::new(ids::OFFSETS_REUSED, severity, location, facts)
                    .about(Scope::queue(queue)),
            );
        }
    }
}

/// Makes `last` the end of `range`, and also its start if there is no range yet.
fn extend_to(range: &mut Option<RangeInclusive<i64>>, last: i64) {
    let first = range.as_ref().map_or(last, |range| *range.start());
    *range = Some(first..=last);
}

impl QueueOffsetsAroundTruncation {
    /// Counts this queue's truncated messages that new data has overwritten: those between the last
    /// kept and the first still readable one.
    fn overwritten_count(&self) -> Option<i64> {
        let first_truncated = self.last_kept?.saturating_add(1);
        Some(
            self.truncated
                .as_ref()?
                .start()
                .saturating_sub(first_truncated)
                .max(0),
        )
    }

    /// Returns the queue offsets that were assigned twice: first to truncated messages, and then to
    /// new ones.
    fn reused_offsets(&self) -> Option<RangeInclusive<i64>> {
        let (new, truncated) = self.after_restart.as_ref().zip(self.truncated.as_ref())?;
        Some(*new.start()..=*new.end().min(truncated.end())).filter(|offsets| !offsets.is_empty())
    }
}

/// How the store times of intact records follow each other.
enum StoreTimeOrder {
    NoRecords,
    NeverFalls,
    StepsBack,
}

/// Checks the store times from the file at the offset `start`. They nearly always rise, and
/// checking that alone is several times faster than [`find_confirmed_regression`].
fn store_time_order(store: &Store, start: i64) -> Result<StoreTimeOrder, ReadError> {
    let mut previous_ms = None;
    let mut steps_back = false;
    records::scan_log_from(store, start, RecordDetail::Runs, &mut |item| {
        let times = match item {
            ScanItem::Record(record) => trusted_store_time(&record).map(|time| (time, time)),
            ScanItem::Run { run, skip } => {
                // Store times never fall within a run.
                *skip = true;
                Some((run.totals.first_store_ms, run.totals.last_store_ms))
            }
            ScanItem::Corrupt(_) => None,
        };
        if let Some((first_ms, last_ms)) = times {
            steps_back |= previous_ms.is_some_and(|previous_ms| first_ms < previous_ms);
            previous_ms = Some(last_ms);
        }
        Ok(())
    })?;
    Ok(match previous_ms {
        None => StoreTimeOrder::NoRecords,
        Some(_) if steps_back => StoreTimeOrder::StepsBack,
        Some(_) => StoreTimeOrder::NeverFalls,
    })
}

/// Returns the backward jump from which store times never catch up, if a truncation caused it.
fn find_confirmed_regression(
    store: &Store,
    start: i64,
) -> Result<Option<StoreTimeRegression>, ReadError> {
    let mut regression: Option<StoreTimeRegression> = None;
    let mut last_offsets = PerQueue::<Option<i64>>::default();
    // Compare each store time with the two previous ones, because no checksum covers a store time
    // and a single one may be corrupt.
    let mut last_ms: Option<i64> = None;
    let mut lower_of_last_two_ms = None;
    for_each_intact_record(store, start, &mut |record, time_ms, follows_damage| {
        let queue_offset = record.stored.queue_offset;
        let previous_offset = last_offsets
            .entry(record)
            .and_then(|last| last.replace(queue_offset));
        let expected_offset = previous_offset.map_or(queue_offset, |it| it.saturating_add(1));
        // Discard the candidate if store times catch up, because truncated records are all older
        // than the messages before them.
        regression.take_if(|regression| time_ms >= regression.before_jump_ms);
        if regression.is_none()
            && let Some(before_jump_ms) = lower_of_last_two_ms
            && time_ms < before_jump_ms
        {
            regression = Some(StoreTimeRegression {
                offset: record.offset,
                before_jump_ms,
                first_survivor_ms: time_ms,
                newest_survivor_ms: time_ms,
                has_later_damage: false,
                is_confirmed: follows_damage,
            });
        }
        if let Some(regression) = &mut regression {
            regression.newest_survivor_ms = regression.newest_survivor_ms.max(time_ms);
            regression.has_later_damage |= follows_damage && record.offset > regression.offset;
            regression.is_confirmed |= queue_offset < expected_offset
                || queue_offset > expected_offset && !regression.has_later_damage;
        }
        lower_of_last_two_ms = last_ms.map(|last_ms| last_ms.min(time_ms));
        last_ms = Some(time_ms);
    })?;
    Ok(regression.filter(|regression| regression.is_confirmed))
}

/// Visits each intact record that has a correct `physicalOffset`. `visit` also receives the store
/// time, and whether invalid bytes precede the record.
pub(super) fn for_each_intact_record(
    store: &Store,
    start: i64,
    visit: &mut dyn FnMut(&Record<'_>, i64, bool),
) -> Result<(), ReadError> {
    let mut follows_damage = false;
    records::scan_log_from(store, start, RecordDetail::Fields, &mut |item| {
        match item {
            ScanItem::Record(record) => match trusted_store_time(&record) {
                Some(time_ms) => visit(&record, time_ms, std::mem::take(&mut follows_damage)),
                None => follows_damage = true,
            },
            ScanItem::Corrupt(_) => follows_damage = true,
            ScanItem::Run { .. } => {}
        }
        Ok(())
    })
}

/// Returns the store time of an intact record that a broker wrote at this offset.
fn trusted_store_time(record: &Record<'_>) -> Option<i64> {
    let is_trusted = record.is_intact()
        && !message::is_repair_filler(record.stored.sys_flag)
        && record.stored.physical_offset == record.offset;
    record
        .store_timestamp
        .filter(|time_ms| is_trusted && *time_ms > 0)
}
