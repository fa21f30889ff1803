//! Compares the light message queues (LMQ) with the messages that name them.
//!
//! Their dispatch is not simulated, so entries are missed only in the part of the log that the
//! startup does not dispatch again. Source: `ConsumeQueue#multiDispatchLmqQueue` (4.9.3 to 5.5).

use super::rules::Reader;
use super::target::Target;
use super::{Rehearsal, Stops};
use crate::format::consume_queue::Unit;
use crate::format::layout::{self, QueueKey};
use crate::format::message::{decode_text, property_value};
use crate::format::topics;
use crate::ids;
use crate::open::multi_dispatch;
use crate::records::{self, Record, RecordDetail, ScanItem};
use crate::startup::record::dispatch_request::DispatchProperties;
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::ReadError;
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::result::plan::Repair;
use storescope_model::{Fact, Finding, Scope, Severity};

/// A light message queue is the only queue of its name.
const QUEUE_ID: i32 = 0;
/// The property in which a message lists its light message queues.
const QUEUE_NAMES: &str = "INNER_MULTI_DISPATCH";
/// A printed command with a longer list of queues could no longer be read.
const MAX_FILTER_BYTES: usize = 2000;
/// The broker ends a queue at this entry.
const UNWRITTEN: Unit = Unit {
    offset: 0,
    size: 0,
    tags_code: 0,
};

/// What the log shows about the entries of one queue.
#[derive(Default)]
struct Comparison {
    /// The queue offsets of the entries that lead to their messages.
    right: Vec<Range<i64>>,
    /// The right values of the entries that lead elsewhere, by queue offset.
    corrections: BTreeMap<i64, Unit>,
    gap: Option<Gap>,
}

/// The messages that one queue lacks.
struct Gap {
    messages: u64,
    first_offset: i64,
    last_offset: i64,
    first_topic: String,
}

impl Comparison {
    fn add_right(&mut self, number: i64) {
        let next = number.saturating_add(1);
        match self.right.last_mut() {
            Some(last) if last.end == number => last.end = next,
            _ => self.right.push(number..next),
        }
    }

    fn add_missing(&mut self, record: &Record<'_>) {
        let gap = self.gap.get_or_insert_with(|| Gap {
            messages: 0,
            first_offset: record.offset,
            last_offset: record.offset,
            first_topic: decode_text(record.topic.unwrap_or_default()).into_owned(),
        });
        gap.last_offset = record.offset;
        gap.messages = gap.messages.saturating_add(1);
    }

    /// Yields the queue offsets of `all` that are not known to be right.
    fn unverified(&self, all: Range<i64>) -> impl Iterator<Item = i64> {
        let ends = [all.start].into_iter();
        let ends = ends.chain(self.right.iter().map(|run| run.end));
        let starts = self.right.iter().map(|run| run.start).chain([all.end]);
        (ends.zip(starts)).flat_map(move |(from, to)| from.max(all.start)..to.min(all.end))
    }
}

impl Rehearsal<'_> {
    /// Adds the entries that light message queues lack, and those at which their consumers stop.
    /// This reads the log, but only for a store that has such queues.
    pub fn walk_light_queues(&self, stops: &mut Stops) -> Result<(), ReadError> {
        let memory = self.running.memory;
        let are_elsewhere = memory.in_rocksdb
            || self.store.has_loose_queues
            || self.is_enabled("combineCQUseRocksdbForLmq");
        if are_elsewhere || multi_dispatch::find_evidence(self.store)?.is_none() {
            return Ok(());
        }
        let dispatched_from = match self.store.get(&layout::abort_file()) {
            Some(_) => memory.scan_start,
            None => memory.log.max_offset(),
        };
        let mut queues = BTreeMap::new();
        records::scan_log(self.store, RecordDetail::Fields, &mut |item| match item {
            ScanItem::Record(record)
                if record.offset < memory.log.max_offset() && record.is_intact() =>
            {
                self.compare_entries(&record, dispatched_from, &mut queues)
            }
            _ => Ok(()),
        })?;
        stops.findings.extend(gap_finding(&queues));

        let mut edits = Vec::new();
        let all = self.running.queues();
        for queue in all.filter(|queue| topics::is_light_queue(&queue.topic)) {
            let comparison = queues.remove(&queue.topic).unwrap_or_default();
            edits.extend(self.walk_light_queue(queue, &comparison, stops)?);
        }
        if !edits.is_empty() {
            let repair = || Repair::new(ids::REPAIR_LIGHT_ENTRIES_CORRECTED, edits);
            stops.repair.get_or_insert_with(repair);
        }
        Ok(())
    }

    fn compare_entries(
        &self,
        record: &Record<'_>,
        dispatched_from: i64,
        queues: &mut BTreeMap<String, Comparison>,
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
            let queue = queues.entry(name.to_owned()).or_default();
            let entry = (self.running).entry_ignoring_min_offset(name, QUEUE_ID, number)?;
            if entry.is_some_and(|it| (it.offset, it.size.into()) == (record.offset, record.size)) {
                queue.add_right(number);
                continue;
            }
            if entry.is_some() {
                queue.corrections.insert(number, entry_of(record));
            }
            if record.offset < dispatched_from {
                queue.add_missing(record);
            }
        }
        Ok(())
    }

    /// Returns the edits for the entries at which a consumer stops. One whose message is gone
    /// repeats its neighbour, because a blank entry would make a pull skip a whole log file.
    fn walk_light_queue(
        &self,
        queue: &QueueKey,
        comparison: &Comparison,
        stops: &mut Stops,
    ) -> Result<Vec<Edit>, ReadError> {
        let running = &self.running;
        let entry_at = |number| running.unit(&queue.topic, queue.id, number);
        let ends = running.offset_range(&queue.topic, queue.id);
        let first_right = comparison.right.first().map(|run| run.start);
        let first_right = first_right.map(entry_at).transpose()?.flatten();
        let first_known = first_right.or_else(|| comparison.corrections.values().next().copied());
        let (mut edits, mut last_written) = (Vec::new(), None);
        for number in comparison.unverified(ends.min_offset..ends.max_offset) {
            let Some(entry) = entry_at(number)? else {
                continue;
            };
            let target = Target::of(running, entry, Reader::Group)?;
            if !Reader::Group.stops_at(target, self.release) {
                continue;
            }
            stops.add_entry(queue, number);
            let before = number.saturating_sub(1);
            let previous = match last_written {
                Some((at, written)) if at == before => Some(written),
                _ => entry_at(before)?,
            };
            let own = comparison.corrections.get(&number).copied();
            let written = own.or(previous).or(first_known).unwrap_or(UNWRITTEN);
            last_written = Some((number, written));
            if let Some((file, position)) = running.place_of_entry(&queue.topic, queue.id, number) {
                let path = queue.folder().join(&file.name);
                let bytes = written.to_bytes().to_vec();
                edits.push(Edit::write(path, pos_of(position.into()), bytes));
            }
        }
        Ok(edits)
    }
}

fn entry_of(record: &Record<'_>) -> Unit {
    Unit {
        offset: record.offset,
        size: i32::try_from(record.size).unwrap_or(i32::MAX),
        tags_code: DispatchProperties::parse(record.properties).tags_code(),
    }
}

/// Reports the queue that lacks the most entries.
fn gap_finding(queues: &BTreeMap<String, Comparison>) -> Option<Finding> {
    let gaps = queues.iter();
    let gaps = Vec::from_iter(gaps.filter_map(|(name, it)| Some((name, it.gap.as_ref()?))));
    let (name, gap) = gaps.iter().max_by_key(|(_, gap)| gap.messages)?;
    let first = gaps.iter().map(|(_, gap)| gap.first_offset).min()?;
    let last = gaps.iter().map(|(_, gap)| gap.last_offset).max()?;
    let names = Vec::from_iter(gaps.iter().map(|(name, _)| name.as_str())).join(",");
    let fits_in_filter = names.len() <= MAX_FILTER_BYTES && !names.contains([' ', '"']);
    let names = if fits_in_filter {
        format!("={names}")
    } else {
        String::new()
    };
    let queue = format!("{name}/{QUEUE_ID}");
    let mut facts = facts! {
        queue = Fact::queue(queue.clone()),
        queues = gaps.len(),
        messages = gap.messages,
        offset = gap.first_offset,
        topic = Fact::topic(gap.first_topic.as_str()),
        filter = Fact::text(format!("prop:{QUEUE_NAMES}{names} at:{first}..{last}")),
    };
    if gaps.len() > 1 {
        facts.extend(facts! { others = gaps.len().saturating_sub(1) });
    }
    let finding = Finding::new(ids::LIGHT_QUEUE_GAP, Severity::Warning, None, facts);
    Some(finding.about(Scope::queue(queue)))
}
