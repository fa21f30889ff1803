//! Works out what the damage left of each message, by comparing the store with the undamaged one.

use super::{
    events::{Observation, Place, Traffic},
    files,
    prediction::LossRow,
    records::{self, COMPACTED_PARTITION, FIRST_FILE, LogFile, Record, Role, TIERED_PARTITION},
};
use crate::{Result, oracle::Broker};
use std::{
    collections::{HashMap, HashSet},
    path::Path,
};

const QUEUE_ENTRY_BYTES: usize = 20;

/// One stored copy of a message, or one internal record.
#[derive(Clone, Debug)]
pub struct StoredCopy {
    /// The id is absent for internal records and for unacknowledged Kafka records.
    pub id: Option<String>,
    pub place: Place,
    pub physical_offset: Option<u64>,
    pub uniq_key: Option<String>,
    pub role: Role,
    pub intact: bool,
    /// Its header, its consume queue entry or a later record of its queue survives.
    pub traced: bool,
}

#[derive(Default)]
pub struct Evidence {
    copies: Vec<StoredCopy>,
    by_id: HashMap<String, Vec<usize>>,
    by_place: HashMap<Place, usize>,
    by_physical_offset: HashMap<u64, usize>,
    by_uniq_key: HashMap<String, usize>,
}

impl Evidence {
    pub fn collect(
        broker: Broker,
        logs: &[LogFile],
        damaged: &Path,
        traffic: &Traffic,
    ) -> Result<Self> {
        let ids: HashMap<&Place, &String> = (traffic.messages.iter())
            .filter_map(|(id, message)| Some((message.acknowledged_at.as_ref()?, id)))
            .collect();
        let mut copies = in_remote_storage(logs, &ids);
        for log in logs {
            let file = damaged.join(&log.path);
            // A power failure can lose an entire file.
            let now = if file.exists() {
                files::read_written(&file)?
            } else {
                Vec::new()
            };
            let same = |start, end| now.get(start..end) == log.bytes.get(start..end);
            for record in &log.records {
                // The kill itself can tear the last record before its topic is written.
                let has_topic = !record.queue.starts_with('-');
                let intact = has_topic && same(record.bytes.start, record.bytes.end);
                let traced = same(record.bytes.start, record.payload.start)
                    || broker == Broker::RocketMq && has_queue_entry(&file, record)?;
                for offset in record.offsets.clone() {
                    let place = (record.queue.clone(), offset);
                    let (id, physical_offset) = match broker {
                        Broker::RocketMq => (
                            record.keys.clone(),
                            Some(records::first_offset(&file)? + record.bytes.start as u64),
                        ),
                        Broker::Kafka => (ids.get(&place).map(|&id| id.clone()), None),
                    };
                    copies.push(StoredCopy {
                        id,
                        place,
                        physical_offset,
                        uniq_key: record.uniq_key.clone(),
                        role: record.role,
                        intact,
                        traced,
                    });
                }
            }
        }
        let own_traces: Vec<bool> = copies.iter().map(|copy| copy.traced).collect();
        let mut evidence = Self::new(copies);
        let has_expired_files =
            broker == Broker::RocketMq && logs.iter().all(|log| !log.path.ends_with(FIRST_FILE));
        let mut started = HashSet::new();
        for (copy, own_trace) in evidence.copies.iter_mut().zip(own_traces) {
            let queue = &copy.place.0;
            if own_trace {
                started.insert(queue.clone());
            }
            // A later record proves nothing where compaction or retention explains the gap.
            if queue == COMPACTED_PARTITION || has_expired_files && !started.contains(queue) {
                copy.traced = own_trace;
            }
        }
        Ok(evidence)
    }

    /// The copies of each queue must be in the order of their offsets.
    pub fn new(mut copies: Vec<StoredCopy>) -> Self {
        let mut later_survivor = HashMap::new();
        for copy in copies.iter_mut().rev() {
            let survives = later_survivor.entry(copy.place.0.clone()).or_insert(false);
            *survives |= copy.intact;
            copy.traced |= *survives;
        }
        let mut evidence = Self::default();
        for (index, copy) in copies.iter().enumerate() {
            if let Some(id) = &copy.id {
                evidence.by_id.entry(id.clone()).or_default().push(index);
            }
            evidence.by_place.insert(copy.place.clone(), index);
            evidence
                .by_physical_offset
                .extend(copy.physical_offset.map(|at| (at, index)));
            evidence
                .by_uniq_key
                .extend(copy.uniq_key.clone().map(|key| (key, index)));
        }
        evidence.copies = copies;
        evidence
    }

    pub fn copies_of(&self, id: &str) -> impl Iterator<Item = &StoredCopy> {
        self.by_id
            .get(id)
            .into_iter()
            .flatten()
            .map(|&index| &self.copies[index])
    }

    /// Returns true if the copy that consumers would read is intact. For a message that has no
    /// such copy yet, its held form counts.
    pub fn is_intact(&self, id: &str) -> bool {
        let delivered = self
            .copies_of(id)
            .any(|copy| copy.role == Role::Deliverable);
        let role = if delivered {
            Role::Deliverable
        } else {
            Role::Held
        };
        self.copies_of(id)
            .any(|copy| copy.role == role && copy.intact)
    }

    /// Returns true if any stored form of the message is intact.
    pub fn survives(&self, id: &str) -> bool {
        self.copies_of(id).any(|copy| copy.intact)
    }

    pub fn left_a_trace(&self, id: &str, seen: &Observation) -> bool {
        self.copies_of(id).any(|copy| {
            let (queue, offset) = &copy.place;
            copy.traced
                || seen
                    .committed
                    .get(queue)
                    .is_some_and(|committed| committed > offset)
        })
    }

    /// Returns the copy that a row of `losses` names. A row whose record was destroyed has no
    /// message id, so its position in the undamaged store identifies it.
    pub fn find(&self, row: &LossRow) -> Option<&StoredCopy> {
        let index = (row
            .physical_offset
            .and_then(|at| self.by_physical_offset.get(&at)))
        .or_else(|| self.by_uniq_key.get(row.uniq_key.as_ref()?))
        .or_else(|| self.by_place.get(&row.place()?))?;
        Some(&self.copies[*index])
    }
}

/// Returns the records that only remote storage has. No repair can use them, but the local files
/// show that they exist.
fn in_remote_storage(logs: &[LogFile], ids: &HashMap<&Place, &String>) -> Vec<StoredCopy> {
    let mut local = logs.iter().flat_map(|log| &log.records);
    let first_local = local.find(|record| record.queue == TIERED_PARTITION);
    let remote_copy = |offset| {
        let place = (TIERED_PARTITION.to_owned(), offset);
        StoredCopy {
            id: ids.get(&place).map(|&id| id.clone()),
            place,
            physical_offset: None,
            uniq_key: None,
            role: Role::Deliverable,
            intact: false,
            traced: true,
        }
    };
    Vec::from_iter((0..first_local.map_or(0, |it| it.offsets.start)).map(remote_copy))
}

fn has_queue_entry(log_file: &Path, record: &Record) -> Result<bool> {
    let Some(store) = log_file
        .ancestors()
        .take(4)
        .find(|it| it.join("consumequeue").exists())
    else {
        return Ok(false);
    };
    let (topic, number) = record
        .queue
        .rsplit_once('-')
        .ok_or("a queue has no number")?;
    let file = store
        .join("consumequeue")
        .join(topic)
        .join(number)
        .join(FIRST_FILE);
    if !file.exists() {
        return Ok(false);
    }
    let entries = files::read_written(&file)?;
    let entry = entries
        .chunks(QUEUE_ENTRY_BYTES)
        .nth(usize::try_from(record.offsets.start)?);
    Ok(entry.is_some_and(|entry| entry.iter().any(|&byte| byte != 0)))
}
