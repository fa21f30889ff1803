//! Finds delayed messages that will be delivered twice, because the progress in `delayOffset.json`
//! is out of date.
//!
//! A delivered message appears in the log a second time, under its real topic and with the same
//! unique key.

use crate::analysis::losses::log_search::LogSearch;
use crate::contents::running::RunningBroker;
use crate::ids;
use crate::records::{self, RecordDetail, ScanItem};
use crate::startup::metadata::config::LoadedConfig;
use crate::startup::record::check_message::SCHEDULE_TOPIC;
use crate::startup::record::dispatch_request::DispatchProperties;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadError, Store};
use storescope_model::facts;
use storescope_model::{Finding, Location, Severity};

/// The default `flushDelayOffsetInterval` in milliseconds. After any crash the file may be this
/// old.
const FLUSH_INTERVAL_MS: i64 = 10_000;

/// Reports delayed messages that were delivered and will be delivered again. `last_write` is the
/// store time of the last message. Only queues whose stored progress is older than
/// [`FLUSH_INTERVAL_MS`] count, because any crash can lose that much.
pub fn delayed_redelivery_finding(
    original: &Store,
    running: &RunningBroker<'_>,
    delay_offset_file: &LoadedConfig,
    last_write: i64,
) -> Result<Option<Finding>, ReadError> {
    let Some(path) = &delay_offset_file.taken else {
        return Ok(None);
    };
    let delay_offsets = delay_offset_file.delay_queue_offsets();
    let resume_offsets = overdue_delay_queue_offsets(running, &delay_offsets, last_write)?;
    if resume_offsets.is_empty() {
        return Ok(None);
    }
    let Some(DeliveredCopies {
        count,
        first_time,
        last_time,
    }) = *CopiesFrom(resume_offsets).run(original)?
    else {
        return Ok(None);
    };
    let location = Location::whole(path, original.get(path).map_or(0, |file| file.size()));
    let facts = facts! { path = path, messages = count, first = first_time, last = last_time };
    Ok(Some(
        Finding::new(
            ids::POSITIONS_DELAYED_TWICE,
            Severity::Warning,
            Some(location),
            facts,
        )
        .affecting(count),
    ))
}

/// The number of delivered copies of delayed messages, and the range of their store times.
struct DeliveredCopies {
    count: u64,
    first_time: i64,
    last_time: i64,
}

impl DeliveredCopies {
    /// Returns an empty tally whose first copy will have the store time `first_time`.
    fn starting_at(first_time: i64) -> Self {
        Self {
            count: 0,
            first_time,
            last_time: 0,
        }
    }

    fn add(&mut self, store_time: i64) {
        self.count = self.count.saturating_add(1);
        self.first_time = self.first_time.min(store_time);
        self.last_time = self.last_time.max(store_time);
    }
}

/// Searches for delivered copies of the delayed messages from the given offset of each queue.
#[derive(PartialEq)]
struct CopiesFrom(BTreeMap<i32, i64>);

impl LogSearch for CopiesFrom {
    type Found = Option<DeliveredCopies>;

    fn scan(&self, store: &Store) -> Result<Self::Found, ReadError> {
        // A copy follows its delayed message in the log, and has the same unique key.
        let mut pending_keys: BTreeSet<Vec<u8>> = BTreeSet::new();
        let mut copies = None;
        records::scan_log(store, RecordDetail::Staged, &mut |item| {
            let ScanItem::Record(record) = item else {
                return Ok(());
            };
            let properties = DispatchProperties::parse(record.properties);
            let (Some(key), Some(time)) = (properties.uniq_key(), record.store_timestamp) else {
                return Ok(());
            };
            if record.is_in_topic(SCHEDULE_TOPIC) {
                let resume_offset = self.0.get(&record.stored.queue_id);
                if resume_offset.is_some_and(|offset| record.stored.queue_offset >= *offset) {
                    pending_keys.insert(key.to_vec());
                }
            } else if pending_keys.remove(key) {
                copies
                    .get_or_insert(DeliveredCopies::starting_at(time))
                    .add(time);
            }
            Ok(())
        })?;
        Ok(copies)
    }
}

/// Returns the delay queues whose next message was due well before `last_write`, with the offset at
/// which delivery resumes.
fn overdue_delay_queue_offsets(
    running: &RunningBroker<'_>,
    delivered: &BTreeMap<i32, i64>,
    last_write: i64,
) -> Result<BTreeMap<i32, i64>, ReadError> {
    let mut resume_offsets = BTreeMap::new();
    for queue in running
        .queues()
        .filter(|queue| queue.topic == SCHEDULE_TOPIC)
    {
        let stored = delivered.get(&queue.id).copied();
        let next = stored
            .unwrap_or(0)
            .max(running.offset_range(SCHEDULE_TOPIC, queue.id).min_offset);
        // In delay queues the tags code holds the delivery time.
        let unit = running.unit(SCHEDULE_TOPIC, queue.id, next)?;
        if unit.is_some_and(|unit| unit.tags_code.saturating_add(FLUSH_INTERVAL_MS) < last_write) {
            resume_offsets.insert(queue.id, next);
        }
    }
    Ok(resume_offsets)
}
