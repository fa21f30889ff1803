//! Finds the messages that a power cut left on any disk, without storescope's readers.

use super::cut::{Cut, UPLOADED_FILE};
use crate::{
    Result,
    live::{
        events::{Place, State, Traffic},
        evidence::Evidence,
        records::{self, LogFile, Record, Role, TIERED_PARTITION},
    },
    oracle::Broker,
};
use std::{
    collections::{BTreeSet, HashMap, HashSet},
    fs,
    ops::Range,
    path::Path,
};

/// These bytes of a Kafka batch hold its producer's ID.
const PRODUCER_ID: Range<usize> = 43..51;

#[derive(Default)]
pub struct Survivors {
    /// These are the ids of the acknowledged messages that any node has intact.
    pub ids: BTreeSet<String>,
    /// These Kafka records were committed, but no disk has the marker in their partition.
    pub without_marker: BTreeSet<String>,
    /// Each node lacks this many of the survivors.
    pub lacking: Vec<usize>,
}

impl Survivors {
    pub fn of(cut: &Cut, traffic: &Traffic) -> Result<Self> {
        let broker = cut.setup.broker;
        let uploaded: i64 = fs::read_to_string(cut.folder.join(UPLOADED_FILE))?.parse()?;
        let acknowledged = || {
            let messages = traffic.messages.iter();
            messages.filter_map(|(id, message)| Some((id, message.acknowledged_at.as_ref()?)))
        };
        let (mut survivors, mut counts) = (Self::default(), Vec::new());
        let (mut on_any_disk, mut markers) = (HashSet::new(), HashMap::new());
        for node in 0..cut.setup.nodes() {
            let cached = records::read_store(broker, &cut.cached(node))?;
            let mut own: Vec<_> = acknowledged().collect();
            if broker == Broker::RocketMq && cut.scenario().has_lost_messages(node) {
                own.clear();
            } else if broker == Broker::RocketMq {
                let evidence = Evidence::collect(broker, &cached, &cut.store(node), traffic)?;
                own.retain(|(id, _)| evidence.survives(id));
            } else {
                let mut intact = intact_places(&cut.store(node))?;
                intact.extend((0..uploaded).map(|offset| (TIERED_PARTITION.into(), offset)));
                own.retain(|(_, place)| intact.contains(place));
                on_any_disk.extend(intact);
                markers.extend(markers_of_records(&cached));
            }
            counts.push(own.len());
            survivors
                .ids
                .extend(own.into_iter().map(|(id, _)| id.clone()));
        }
        survivors.lacking = counts
            .iter()
            .map(|count| survivors.ids.len() - count)
            .collect();
        for (id, place) in acknowledged().filter(|_| broker == Broker::Kafka) {
            let has_marker = markers
                .get(place)
                .is_some_and(|marker| on_any_disk.contains(marker));
            if traffic.messages[id].state == State::Committed && !has_marker {
                survivors.without_marker.insert(id.clone());
            }
        }
        Ok(survivors)
    }

    pub fn nodes_from_shortest(&self) -> Vec<usize> {
        let mut nodes: Vec<_> = (0..self.lacking.len()).collect();
        nodes.sort_by_key(|&node| std::cmp::Reverse(self.lacking[node]));
        nodes
    }
}

fn places(batch: &Record) -> impl Iterator<Item = Place> {
    batch
        .offsets
        .clone()
        .map(|offset| (batch.queue.clone(), offset))
}

fn intact_places(store: &Path) -> Result<HashSet<Place>> {
    let mut found = HashSet::new();
    for (partition, file) in records::segments(store)? {
        let batches = records::intact_in_segment(&partition, &fs::read(file)?);
        found.extend(batches.iter().flat_map(places));
    }
    Ok(found)
}

/// Maps each record of a finished transaction to its marker.
fn markers_of_records(logs: &[LogFile]) -> HashMap<Place, Place> {
    let (mut markers, mut next_marker) = (HashMap::new(), HashMap::new());
    for log in logs.iter().rev() {
        for batch in log.records.iter().rev() {
            let producer = (&batch.queue, &log.bytes[batch.bytes.clone()][PRODUCER_ID]);
            if batch.role == Role::TransactionDecision {
                next_marker.insert(producer, (batch.queue.clone(), batch.offsets.start));
            } else if let Some(marker) = next_marker.get(&producer) {
                markers.extend(places(batch).map(|place| (place, marker.clone())));
            }
        }
    }
    markers
}
