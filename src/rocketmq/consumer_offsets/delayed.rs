//! Finds delayed messages that will be delivered twice, because the progress in `delayOffset.json`
//! is out of date.
//!
//! A delivered message appears in the log a second time, under its real topic and with the same
//! unique key.

use crate::facts;
use crate::recovery::{Finding, Location, Severity};
use crate::rocketmq::analysis::losses::records::{self, RecordDetail, ScanItem};
use crate::rocketmq::contents::running::RunningBroker;
use crate::rocketmq::ids;
use crate::rocketmq::startup::metadata::config::LoadedConfig;
use crate::rocketmq::startup::record::check_message::SCHEDULE_TOPIC;
use crate::rocketmq::startup::record::dispatch_request::DispatchProperties;
use crate::store::{ReadError, Store};
use std::collections::{BTreeMap, BTreeSet};

/// The default `flushDelayOffsetInterval` in milliseconds. After any crash the file may be this
/// old.
const FLUSH_INTERVAL_MS: i64 = 10_000;

/// Reports delayed messages that were delivered and will be delivered again. `last_write` is the
/// store time of the last message.
pub fn delayed_redelivery_finding(
    original: &Store,
    running: &RunningBroker<'_>,
    delivered: &LoadedConfig,
    last_write: i64,
) -> Result<Option<Finding>, ReadError> {
    let Some(path) = &delivered.taken else {
        return Ok(None);
    };
    let from = overdue_delay_queue_offsets(running, &delivered.delay_queue_offsets(), last_write)?;
    if from.is_empty() {
        return Ok(None);
    }
    let mut waiting: BTreeSet<Vec<u8>> = BTreeSet::new();
    let mut again = 0u64;
    let (mut first, mut last) = (i64::MAX, 0);
    records::scan_log(original, RecordDetail::Fields, &mut |item| {
        let ScanItem::Record(record) = item else {
            return Ok(());
        };
        let properties = DispatchProperties::parse(record.properties);
        let (Some(key), Some(time)) = (properties.uniq_key(), record.store_timestamp) else {
            return Ok(());
        };
        if record.topic == Some(SCHEDULE_TOPIC.as_bytes()) {
            let from = from.get(&record.stored.queue_id);
            if from.is_some_and(|from| record.stored.queue_offset >= *from) {
                waiting.insert(key.to_vec());
            }
        } else if waiting.remove(key) {
            again = again.saturating_add(1);
            first = first.min(time);
            last = last.max(time);
        }
        Ok(())
    })?;
    let place = Location::whole(path, original.get(path).map_or(0, |file| file.size()));
    Ok((again > 0).then(|| {
        let facts = facts! { path = path, messages = again, first = first, last = last };
        Finding::new(
            ids::POSITIONS_DELAYED_TWICE,
            Severity::Warning,
            Some(place),
            facts,
        )
    }))
}

/// Returns the delay queues whose next message was due well before `last_write`, with the offset at
/// which delivery resumes.
fn overdue_delay_queue_offsets(
    running: &RunningBroker<'_>,
    delivered: &BTreeMap<i32, i64>,
    last_write: i64,
) -> Result<BTreeMap<i32, i64>, ReadError> {
    let mut from = BTreeMap::new();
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
            from.insert(queue.id, next);
        }
    }
    Ok(from)
}
