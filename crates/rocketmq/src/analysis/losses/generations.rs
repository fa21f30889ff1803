//! Finds the messages with which a queue begins again at offset 0, because its topic was deleted
//! and created again. The log keeps every generation of the topic until retention deletes it.

use super::queues::RecordQueueResolver;
use crate::format::consume_queue::Unit;
use crate::format::layout::QueueKey;
use crate::format::{message, topics};
use crate::records::{self, Record, RecordDetail, ScanItem};
use crate::startup::record::dispatch_request::DispatchProperties;
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::decode::num::java_int;
use storescope_bytes::store::{ReadError, Store};

/// For each queue that begins again, the first entry of every later generation, in log order.
pub(crate) type Restarts = BTreeMap<QueueKey, Vec<Unit>>;

#[derive(Default)]
struct QueueHistory {
    next_offset: i64,
    restarts: Vec<Unit>,
    /// The queue offset that comes next if the last message's offset 0 is only damage.
    next_if_damaged: Option<i64>,
}

impl QueueHistory {
    fn add_offsets(&mut self, offsets: Range<i64>) {
        if self.next_if_damaged.take() == Some(offsets.start) {
            self.restarts.pop();
        }
        self.next_offset = offsets.end;
    }

    fn add_record(&mut self, record: &Record<'_>) {
        let (offset, expected) = (record.stored.queue_offset, self.next_offset);
        self.add_offsets(offset..offset.saturating_add(1));
        if offset == 0 && expected > 0 {
            self.next_if_damaged = expected.checked_add(1);
            self.restarts.push(Unit {
                offset: record.offset,
                size: java_int(record.size),
                tags_code: DispatchProperties::parse(record.properties).tags_code(),
            });
        }
    }
}

#[derive(Default)]
struct Histories(BTreeMap<Vec<u8>, BTreeMap<i32, QueueHistory>>);

impl Histories {
    fn update(&mut self, topic: &[u8], id: i32, change: impl FnOnce(&mut QueueHistory)) {
        let queues = match self.0.get_mut(topic) {
            Some(known) => known,
            None => self.0.entry(topic.to_vec()).or_default(),
        };
        change(queues.entry(id).or_default());
    }

    fn has(&self, topic: &[u8], id: i32) -> bool {
        self.0
            .get(topic)
            .is_some_and(|queues| queues.contains_key(&id))
    }
}

/// Searches the log for the queues of applications that begin again.
pub(crate) fn find_restarts(store: &Store) -> Result<Restarts, ReadError> {
    let mut histories = Histories::default();
    records::scan_log(store, RecordDetail::Runs, &mut |item| {
        match item {
            ScanItem::Run { run, skip } => {
                let mut queues = run.totals.queues.iter();
                *skip = !queues
                    .any(|it| it.queue_offsets.start == 0 && histories.has(&it.topic, it.id));
                for queue in run.totals.queues.iter().filter(|_| *skip) {
                    let offsets = queue.queue_offsets.clone();
                    histories.update(&queue.topic, queue.id, |it| it.add_offsets(offsets));
                }
            }
            ScanItem::Record(record) => {
                if let Some(topic) = record.topic
                    && record.belongs_in_queue()
                    && record.stored.physical_offset == record.offset
                {
                    histories.update(topic, record.stored.queue_id, |it| it.add_record(&record));
                }
            }
            ScanItem::Corrupt(_) => {}
        }
        Ok(())
    })?;
    let mut restarts = Restarts::new();
    for (topic, queues) in histories.0 {
        let topic = message::decode_text(&topic);
        for (id, history) in queues {
            if !history.restarts.is_empty() && !topics::is_internal(&topic) {
                let topic = topic.to_string();
                restarts.insert(QueueKey { topic, id }, history.restarts);
            }
        }
    }
    Ok(restarts)
}

/// Follows the generations during a scan, for the queues that have no files, or whose files begin
/// with a later generation.
pub(super) struct Generations<'s> {
    store: &'s Store,
    /// The log is searched only once a record suggests a restart.
    restarts: Option<Restarts>,
}

impl<'s> Generations<'s> {
    pub fn of(store: &'s Store) -> Self {
        Self {
            store,
            restarts: None,
        }
    }

    /// Makes a queue forget its earlier messages if `record` begins a new generation of it.
    #[inline]
    pub fn observe(
        &mut self,
        queues: &mut RecordQueueResolver<'_>,
        record: &Record<'_>,
    ) -> Result<(), ReadError> {
        if record.stored.queue_offset == 0
            && let Some(topic) = record.topic
            && let Some(index) = queues.find_queue_index(topic, record.stored.queue_id)
            && let Some(queue) = queues.get(index)
            && !queue.runs.is_empty()
            && (queue.original.numbers().is_empty()
                || queue.original.number_of(record.offset)? == Some(0))
        {
            let restarts = match &mut self.restarts {
                Some(known) => known,
                unknown => unknown.insert(find_restarts(self.store)?),
            };
            let mut firsts = restarts.get(&queue.key).into_iter().flatten();
            if firsts.any(|entry| entry.offset == record.offset) {
                queue.runs.clear();
            }
        }
        Ok(())
    }
}
