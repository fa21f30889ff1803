//! Reads the headers of a segment's last batches.

use crate::analysis::consumer::ServedPartition;
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::startup::none_if_thrown;
use crate::startup::segment::LogSegment;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadError, StorePath};

/// The most batches that are read after a segment's last index entry, unless the segment expires.
/// By default there is an entry every 4 KiB, but a follower indexes only each fetch.
const MAX_TAIL_BATCHES: usize = 20_000;

/// One segment after startup.
pub(super) struct CheckedSegment<'s> {
    pub disk: &'s Overlay,
    pub log: &'s ServedPartition,
    pub segment: &'s LogSegment,
    /// True if retention deletes it for its age.
    pub expires: bool,
}

/// The last batches of a segment.
pub(super) struct Tail {
    last: LocatedBatchHeader,
    /// The batch with the highest timestamp, and that timestamp.
    newest: (LocatedBatchHeader, Option<i64>),
    pub end: i64,
    /// True if they skip offsets, so that compaction can also explain a gap after them.
    pub is_compacted: bool,
    /// False if damage hides the rest of the segment.
    pub is_complete: bool,
}

impl CheckedSegment<'_> {
    fn batches<'r>(&'r self, path: &'r StorePath, from: u64) -> BatchReader<'r> {
        let file = self.disk.reader(self.segment.log);
        BatchReader::for_headers(file, path, from, self.segment.size)
    }

    /// Reads the batches from byte `from`. Returns `None` if there are none, or too many.
    pub fn read_from(&self, from: u64) -> Result<Option<Tail>, ReadError> {
        let path = self.segment.path();
        let mut batches = self.batches(&path, from);
        let mut tail: Option<Tail> = None;
        let limit = if self.expires {
            usize::MAX
        } else {
            MAX_TAIL_BATCHES
        };
        for _ in 0..limit {
            let Some(batch) = none_if_thrown(batches.next())?.flatten() else {
                return Ok(tail);
            };
            let Some(last_offset) = none_if_thrown(batch.last_offset(&path))? else {
                return Ok(tail);
            };
            let own = (batch.clone(), none_if_thrown(batch.max_timestamp(&path))?);
            let follows_gap =
                |tail: &Tail| tail.is_compacted || batch.is_v2() && batch.offset > tail.end;
            tail = Some(Tail {
                end: last_offset.saturating_add(1),
                is_compacted: batch.is_compacted() || tail.as_ref().is_some_and(follows_gap),
                is_complete: batch.position.saturating_add(batch.size) >= self.segment.size,
                newest: (tail.map(|it| it.newest).filter(|it| it.1 > own.1)).unwrap_or(own),
                last: batch,
            });
        }
        Ok(None)
    }

    /// Returns the highest timestamp in `tail` if it is after `limit_ms`. Only a batch with a valid
    /// checksum counts, so the last one stands in for a damaged newest one.
    pub fn verified_time_after(
        &self,
        tail: Option<&Tail>,
        limit_ms: i64,
    ) -> Result<Option<i64>, ReadError> {
        let path = self.segment.path();
        for batch in tail.iter().flat_map(|tail| [&tail.newest.0, &tail.last]) {
            let time = none_if_thrown(batch.max_timestamp(&path))?;
            if time > Some(limit_ms)
                && none_if_thrown(self.batches(&path, 0).ensure_valid(batch))?.is_some()
            {
                return Ok(time);
            }
        }
        Ok(None)
    }
}
