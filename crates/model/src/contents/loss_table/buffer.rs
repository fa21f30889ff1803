//! A compressed, size-limited buffer of lost messages. A row takes about a tenth of the memory of a
//! [`Loss`].

use super::LostRows;
use crate::Location;
use crate::result::losses::{Loss, LossEvidence, LossFate, LossKind, Slot};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use std::io::Cursor;
use std::ops::Range;

/// Counts every loss that is added, and buffers as many as fit around a requested range of rows.
pub(crate) struct LossBuffer {
    /// The range of rows that must be buffered, even if they exceed the capacity. Up to half of the
    /// capacity is used for earlier rows.
    requested: Range<u64>,
    capacity: usize,
    /// The completed blocks, compressed with LZ4.
    full: VecDeque<RowBlock>,
    used_bytes: usize,
    last: RowBlock,
    total: u64,
}

#[derive(Default)]
struct RowBlock {
    rows: Range<u64>,
    bytes: Vec<u8>,
}

/// The uncompressed size of a block. It holds a few hundred rows, which decode in much less than
/// one frame of the page's rendering.
const BLOCK_BYTES: usize = 48 << 10;

impl LossBuffer {
    /// Creates an empty buffer for the `requested` rows, with a capacity of `capacity` bytes.
    pub(crate) fn for_requested_rows(requested: Range<u64>, capacity: usize) -> Self {
        Self {
            requested,
            capacity,
            full: VecDeque::new(),
            used_bytes: 0,
            last: RowBlock::default(),
            total: 0,
        }
    }

    /// Counts the messages of a loss. The loss is also buffered if there is room, or if the
    /// requested rows are not all buffered yet.
    pub fn add(&mut self, run: &Loss) {
        let fits = self.used_bytes < self.capacity || self.total < self.requested.end;
        self.total = self.total.saturating_add(run.messages());
        if fits {
            // Writing to a `Vec` cannot fail.
            let _ =
                CompactLoss::serialize(run, &mut rmp_serde::Serializer::new(&mut self.last.bytes));
            self.last.rows.end = self.total;
        }
        if self.last.bytes.len() >= BLOCK_BYTES {
            self.compress_block();
        }
    }

    fn compress_block(&mut self) {
        let mut bytes = lz4_flex::compress_prepend_size(&self.last.bytes);
        bytes.shrink_to_fit();
        self.last.bytes.clear();
        let rows = std::mem::replace(&mut self.last.rows, self.total..self.total);
        self.used_bytes = self.used_bytes.saturating_add(bytes.len());
        self.full.push_back(RowBlock { rows, bytes });
        while self.total <= self.requested.start
            && self.used_bytes > self.capacity / 2
            && let Some(first) = self.full.pop_front()
        {
            self.used_bytes = self.used_bytes.saturating_sub(first.bytes.len());
        }
    }

    /// Returns the rows in a range, one per message. Returns `None` unless all existing rows in the
    /// range are buffered.
    pub fn rows(&self, rows: Range<u64>) -> Option<LostRows> {
        Some(LostRows {
            total: self.total,
            rows: self.runs(rows)?.flat_map(Loss::each).collect(),
        })
    }

    /// Returns the requested rows, one per message. Those that exist are always buffered.
    pub(crate) fn requested_rows(&self) -> LostRows {
        let runs = self.decode_runs(self.requested.clone());
        LostRows {
            total: self.total,
            rows: runs.flat_map(Loss::each).collect(),
        }
    }

    /// Like [`Self::rows`], but consecutive messages that were added as one [`Loss`] stay one item.
    pub fn runs(&self, rows: Range<u64>) -> Option<impl Iterator<Item = Loss>> {
        let first = self.full.front().unwrap_or(&self.last);
        let is_buffered =
            first.rows.start <= rows.start && rows.end.min(self.total) <= self.last.rows.end;
        is_buffered.then(|| self.decode_runs(rows))
    }

    /// Decodes the buffered part of `rows`.
    fn decode_runs(&self, rows: Range<u64>) -> impl Iterator<Item = Loss> {
        let (from, to) = (rows.start, rows.end.min(self.total));
        let full = self
            .full
            .iter()
            .filter(move |block| from < block.rows.end && block.rows.start < to);
        let full = full.flat_map(|RowBlock { rows, bytes }| {
            decode_block(
                rows.start,
                lz4_flex::decompress_size_prepended(bytes).unwrap_or_default(),
            )
        });
        let all = full.chain(decode_block(self.last.rows.start, self.last.bytes.clone()));
        all.take_while(move |(row, _)| *row < to)
            .filter_map(move |(row, run)| {
                run.part(from.saturating_sub(row)..to.saturating_sub(row))
            })
    }
}

/// Decodes the losses in a block. Each comes with the table row number of its first message,
/// starting at `next`.
fn decode_block(mut next: u64, bytes: Vec<u8>) -> impl Iterator<Item = (u64, Loss)> {
    let mut decoder = rmp_serde::Deserializer::new(Cursor::new(bytes));
    std::iter::from_fn(move || {
        let row = next;
        let run = CompactLoss::deserialize(&mut decoder).ok()?;
        next = row.saturating_add(run.messages());
        Some((row, run))
    })
}

/// A compact encoding of a [`Loss`], in which fields are identified by position. Unlike the JSON,
/// it has no field names and omits no fields.
#[derive(Serialize, Deserialize)]
#[serde(remote = "Loss")]
struct CompactLoss {
    // Fields that rarely change between rows are adjacent, so that they compress together.
    more: u64,
    fate: LossFate,
    evidence: LossEvidence,
    readable: bool,
    altered: bool,
    internal: bool,
    kind: Option<LossKind>,
    consumed: Option<bool>,
    refetched: bool,
    topic: String,
    tag: Option<String>,
    #[serde(with = "CompactSlot")]
    slot: Slot,
    store_timestamp: Option<i64>,
    keys: Option<String>,
    uniq_key: Option<String>,
    physical_offset: Option<i64>,
    damage_start: Option<i64>,
    size: Option<u64>,
    /// `Location` needs no compact form: only its last field can be omitted, which does not shift
    /// the positions of the others.
    place: Option<Location>,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Slot")]
enum CompactSlot {
    Queue { queue_id: i32, queue_offset: i64 },
    Partition { partition: i32, offset: i64 },
}
