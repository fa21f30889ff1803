//! Compares the light message queues (LMQ) with the messages that name them.
//!
//! Their dispatch is not simulated, so only the part of the log that the startup does not dispatch
//! again is compared. Source: `ConsumeQueue#multiDispatchLmqQueue` (4.9.3 to 5.5).

use super::Rehearsal;
use crate::collections::SortedMap;
use crate::facts;
use crate::model::{Fact, Finding, Scope, Severity};
use crate::rocketmq::format::message::{decode_text, property_value};
use crate::rocketmq::format::{layout, topics};
use crate::rocketmq::ids;
use crate::rocketmq::open::multi_dispatch;
use crate::rocketmq::records::{self, Record, RecordDetail, ScanItem};
use crate::store::ReadError;

/// A light message queue is the only queue of its name.
const QUEUE_ID: i32 = 0;
/// The property in which a message lists its light message queues.
const QUEUE_NAMES: &str = "INNER_MULTI_DISPATCH";

/// The messages that one queue lacks.
struct Gap {
    messages: u64,
    /// So many of their entries point elsewhere.
    wrong_entries: u64,
    first_offset: i64,
    last_offset: i64,
    first_topic: String,
}

impl Rehearsal<'_> {
    /// Reports the queue that lacks the most entries. This reads the log, but only for a store that
    /// has such queues.
    pub fn light_queue_gap(&self) -> Result<Option<Finding>, ReadError> {
        let memory = self.running.memory;
        let are_elsewhere = memory.in_rocksdb
            || self.store.has_loose_queues
            || self.is_enabled("combineCQUseRocksdbForLmq");
        if are_elsewhere || multi_dispatch::find_evidence(self.store)?.is_none() {
            return Ok(None);
        }
        let end = match self.store.get(&layout::abort_file()) {
            Some(_) => memory.scan_start,
            None => memory.log.max_offset(),
        };
        let mut gaps: SortedMap<String, Gap> = SortedMap::new();
        records::scan_log(self.store, RecordDetail::Fields, &mut |item| match item {
            ScanItem::Record(record) if record.offset < end && record.is_intact() => {
                self.add_gaps(&record, &mut gaps)
            }
            _ => Ok(()),
        })?;
        let largest = gaps.iter().max_by_key(|(_, gap)| gap.messages);
        Ok(largest.map(|(name, gap)| {
            let queue = format!("{name}/{QUEUE_ID}");
            let mut facts = facts! {
                queue = Fact::queue(queue.clone()),
                queues = gaps.len(),
                messages = gap.messages,
                offset = gap.first_offset,
                topic = Fact::topic(gap.first_topic.as_str()),
                filter = Fact::text(filter_for(&gaps)),
            };
            if gaps.len() > 1 {
                facts.extend(facts! { others = gaps.len().saturating_sub(1) });
            }
            if gap.wrong_entries > 0 {
                facts.extend(facts! { wrong = gap.wrong_entries });
            }
            Finding::new(ids::LIGHT_QUEUE_GAP, Severity::Warning, None, facts)
                .about(Scope::queue(queue))
        }))
    }

    fn add_gaps(
        &self,
        record: &Record<'_>,
        gaps: &mut SortedMap<String, Gap>,
    ) -> Result<(), ReadError> {
        let list = |name| property_value(record.properties, name).map(decode_text);
        let lists = list(QUEUE_NAMES).zip(list("INNER_MULTI_QUEUE_OFFSET"));
        let Some((names, numbers)) = lists else {
            return Ok(());
        };
        for (name, number) in names.split(',').zip(numbers.split(',')) {
            let Some(number) = number.parse().ok().filter(|_| topics::is_light_queue(name)) else {
                continue;
            };
            let entry = (self.running).entry_ignoring_min_offset(name, QUEUE_ID, number)?;
            let target = entry.filter(|it| it.is_valid()).map(|it| it.offset);
            if target != Some(record.offset) {
                let gap = gaps.entry(name.to_owned()).or_insert_with(|| Gap {
                    messages: 0,
                    wrong_entries: 0,
                    first_offset: record.offset,
                    last_offset: record.offset,
                    first_topic: decode_text(record.topic.unwrap_or_default()).into_owned(),
                });
                gap.last_offset = record.offset;
                gap.messages = gap.messages.saturating_add(1);
                gap.wrong_entries = gap.wrong_entries.saturating_add(target.is_some().into());
            }
        }
        Ok(())
    }
}

/// Returns the filter for the messages of light message queues from the first gap to the last. It
/// names no queue, because a filter cannot match one item of a list.
fn filter_for(gaps: &SortedMap<String, Gap>) -> String {
    let first = gaps.values().map(|gap| gap.first_offset).min().unwrap_or(0);
    let last = gaps.values().map(|gap| gap.last_offset).max().unwrap_or(0);
    format!("prop:{QUEUE_NAMES} at:{first}..{last}")
}
