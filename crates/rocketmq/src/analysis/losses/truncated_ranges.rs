//! Counts the intact messages that a startup truncates as ranges of each queue.
//!
//! One zeroed page can cost millions of messages, and most callers only add them up. A range has
//! the details of its first message, and its last message has a row of its own. The rows are the
//! same whether the messages arrive one by one or as runs.

use super::loss_without_details;
use crate::format::layout::QueueKey;
use crate::startup::record::run_totals::QueuedMessage;
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::decode::num::pos_of;
use storescope_model::result::losses::{Loss, LossEvidence, LossFate};

/// Consecutive messages of one queue.
pub(super) struct TruncatedRange {
    pub queue_offsets: Range<i64>,
    pub first: QueuedMessage,
    pub last: QueuedMessage,
}

/// The ranges of each queue, in log order.
#[derive(Default)]
pub(super) struct TruncatedRanges(BTreeMap<QueueKey, Vec<TruncatedRange>>);

impl TruncatedRanges {
    pub fn add(&mut self, queue: &QueueKey, next: TruncatedRange) {
        let ranges = match self.0.get_mut(queue) {
            Some(ranges) => ranges,
            None => self.0.entry(queue.clone()).or_default(),
        };
        match ranges.last_mut() {
            // Time falls where the remains of an earlier truncation begin.
            Some(range)
                if range.queue_offsets.end == next.queue_offsets.start
                    && range.last.store_ms <= next.first.store_ms =>
            {
                range.queue_offsets.end = next.queue_offsets.end;
                range.last = next.last;
            }
            _ => ranges.push(next),
        }
    }

    /// Returns the log offset of the first message.
    pub fn start(&self) -> Option<i64> {
        self.0
            .values()
            .flatten()
            .map(|range| range.first.entry.offset)
            .min()
    }

    /// Returns the rows in log order.
    pub fn into_losses(self) -> Vec<Loss> {
        let mut losses = Vec::new();
        for (queue, ranges) in self.0 {
            let row = |queue_offset, message: QueuedMessage, more| Loss {
                fate: LossFate::Cut,
                evidence: LossEvidence::Record,
                readable: true,
                physical_offset: Some(message.entry.offset),
                size: Some(pos_of(message.entry.size.into())),
                store_timestamp: Some(message.store_ms),
                more,
                ..loss_without_details(&queue, queue_offset)
            };
            for range in ranges {
                let Range { start, end } = range.queue_offsets;
                let more = end.abs_diff(start).checked_sub(2);
                losses.extend(more.map(|more| row(start, range.first, more)));
                losses.push(row(end.saturating_sub(1), range.last, 0));
            }
        }
        losses.sort_by_key(|loss| loss.physical_offset);
        losses
    }
}
