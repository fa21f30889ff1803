//! Works out what the consumers of a figure receive.

use super::staging::Stage;
use std::collections::BTreeSet;
use std::ops::Range;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::{BrowseContext, RecoveryResult};
use storescope_model::contents::rows::{PullRequest, PullResponse, RecoveredLogState};
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_view::course::figure::{Delivery, DeliveryEnd, Message, Stream};

/// The files from which a RocketMQ broker answers pulls.
pub(super) struct Queues<'q> {
    stage: &'q Stage,
    store: Store,
    state: RecoveredLogState,
    point: StoreSnapshotPoint,
}

impl<'q> Queues<'q> {
    pub fn running(stage: &'q Stage, store: &Store) -> Self {
        Self {
            stage,
            store: store.clone(),
            state: RecoveredLogState::default(),
            point: StoreSnapshotPoint::Before,
        }
    }

    fn recovered(stage: &'q Stage, started: &RecoveryResult) -> Option<Self> {
        Some(Self {
            stage,
            store: started.stages.last()?.after.to_store(),
            state: RecoveredLogState::of(&started.outcome),
            point: StoreSnapshotPoint::AfterReput,
        })
    }

    pub fn pull(&self, stream: Stream, offset: i64) -> Result<PullResponse, ReadError> {
        let request = PullRequest {
            queue: format!("{}/0", stream.topic()),
            offset,
            tags: "*".to_owned(),
            most: u32::MAX,
        };
        let context = BrowseContext::of(&self.store, &self.stage.options, &self.state);
        self.stage
            .model()
            .simulate_pull(context, &request, self.point)
    }

    pub fn deliver(&self, stream: Stream, offset: i64) -> Result<Delivery, ReadError> {
        let mut response = self.pull(stream, offset)?;
        if offset < response.min_offset {
            response = self.pull(stream, response.next_offset)?;
        }
        let taken = response.units.into_iter().filter(|pulled| pulled.taken);
        let messages = taken.filter_map(|pulled| {
            let target = pulled.entry.target?;
            self.stage
                .messages()
                .find(|message| message.offset == target.log_offset)
        });
        Ok(delivery(stream, messages, DeliveryEnd::Waits))
    }

    /// Lets `billing` read from `offset`, and `warehouse` from the beginning.
    pub(crate) fn deliver_both(&self, offset: i64) -> Result<Vec<Delivery>, ReadError> {
        Ok(vec![
            self.deliver(Stream::Pay, offset)?,
            self.deliver(Stream::Ship, 0)?,
        ])
    }
}

fn delivery<'m>(
    stream: Stream,
    messages: impl Iterator<Item = &'m Message>,
    end: DeliveryEnd,
) -> Delivery {
    let bodies = messages
        .map(|message| message.stored_body().to_owned())
        .collect();
    Delivery {
        stream,
        bodies,
        end,
    }
}

/// Returns a consumer that reads nothing.
pub(super) fn down(stream: Stream) -> Delivery {
    delivery(stream, std::iter::empty(), DeliveryEnd::Down)
}

/// Returns what a Kafka consumer receives of the intact records at `offsets`.
pub(super) fn fetch(stage: &Stage, stream: Stream, offsets: Range<i64>) -> Delivery {
    let all = stage.messages().chain(&stage.other_partition);
    let fetched = all.filter(|record| record.stream == stream && offsets.contains(&record.offset));
    delivery(stream, fetched, DeliveryEnd::Waits)
}

/// Returns the deliveries after a startup. `billing` resumes at `offset`.
pub(super) fn after_startup(
    stage: &Stage,
    started: &RecoveryResult,
    offset: i64,
    lost: &BTreeSet<usize>,
) -> Result<Vec<Delivery>, ReadError> {
    let outcome = &started.outcome;
    if !outcome.end.gets_ready() {
        return Ok(Vec::new());
    }
    if !outcome.broker.has_partitions() {
        let queues = Queues::recovered(stage, started);
        return queues.map_or(Ok(Vec::new()), |queues| queues.deliver_both(offset));
    }
    let [pay_end, ship_end] = Stream::ALL.map(|stream| {
        let mut partitions = outcome.partitions.iter();
        let own = partitions.find(|partition| partition.name.starts_with(stream.topic()));
        own.and_then(|partition| partition.log_end.after)
            .unwrap_or(0)
    });
    // A lost record that is still in the log is one that the client cannot read.
    let mut lost = lost
        .iter()
        .filter_map(|index| Some(stage.records.get(*index)?.message.offset));
    let unreadable = lost.find(|lost| (offset..pay_end).contains(lost));
    let billing = Delivery {
        end: unreadable.map_or(DeliveryEnd::Waits, DeliveryEnd::Stuck),
        ..fetch(stage, Stream::Pay, offset..unreadable.unwrap_or(pay_end))
    };
    Ok(vec![billing, fetch(stage, Stream::Ship, 0..ship_end)])
}
