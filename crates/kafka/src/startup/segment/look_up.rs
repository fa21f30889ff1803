//! Finds an offset in a segment: first in the offset index, and then by scanning batches.

use super::LogSegment;
use crate::release::ReleaseBehavior;
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::startup::index::log_position_of_entry;
use crate::startup::parallel_crc::VerifiedBatches;
use crate::startup::{StartupContext, StartupResult, fatal_exception_at};
use std::ops::Range;
use storescope_bytes::store::StorePath;

impl LogSegment {
    /// Returns the first batch whose last offset is at or above `offset` (`translateOffset`).
    pub fn translate_offset(
        &mut self,
        broker: &mut StartupContext<'_>,
        offset: i64,
    ) -> StartupResult<Option<LocatedBatchHeader>> {
        self.translate_offset_with(broker, offset, &mut None)
    }

    /// Like [`Self::translate_offset`], but takes the headers from `verified` where it has them.
    pub fn translate_offset_with(
        &mut self,
        broker: &mut StartupContext<'_>,
        offset: i64,
        verified: &mut Option<VerifiedBatches>,
    ) -> StartupResult<Option<LocatedBatchHeader>> {
        let index = self.offset_index.get(&mut broker.disk)?.clone();
        let entry = index.lookup(&broker.disk, offset)?;
        let path = self.path();
        let from = log_position_of_entry(entry);
        let file = broker.disk.shared(self.log);
        let mut batches = BatchReader::for_headers(&*file, &path, from, self.size)
            .with_read_mode(broker.policy.read_mode);
        batches.verified = verified.take();
        let found = find_batch_for_offset(&mut batches, &path, offset, &broker.policy, self.size);
        *verified = batches.verified;
        found
    }

    /// Returns the offset at which a read of `offset` begins, or `None` if this segment has no
    /// batch for it.
    pub fn resolve_fetch_start_offset(
        &mut self,
        broker: &mut StartupContext<'_>,
        offset: i64,
    ) -> StartupResult<Option<i64>> {
        let Some(batch) = self.translate_offset(broker, offset)? else {
            return Ok(None);
        };
        if !broker.policy.reads_from_base {
            return Ok(Some(offset));
        }
        let path = self.path();
        let file = broker.disk.shared(self.log);
        let mut batches = BatchReader::with_small_buffer(&*file, &path, batch.position, self.size);
        batches.base_offset(&batch).map(Some)
    }

    /// Reproduces `read`: returns the byte range from the batch for `offset`,
    /// limited by `max_size` and `max_position`.
    pub fn byte_range_for_fetch(
        &mut self,
        broker: &mut StartupContext<'_>,
        offset: i64,
        max_size: u64,
        max_position: u64,
    ) -> StartupResult<Option<Range<u64>>> {
        let Some(batch) = self.translate_offset(broker, offset)? else {
            return Ok(None);
        };
        let start = batch.position;
        if max_size == 0 {
            return Ok(Some(start..start));
        }
        let size = max_position.checked_sub(start).ok_or_else(|| {
            fatal_exception_at(
                &self.path(),
                start,
                "a byte range that ends before it begins",
            )
        })?;
        let end = start.saturating_add(size.min(max_size)).min(self.size);
        Ok(Some(start..end))
    }

    /// Returns the offset after the segment's last batch, scanning from the last index entry
    /// (`readNextOffset`).
    pub fn read_next_offset(&mut self, broker: &mut StartupContext<'_>) -> StartupResult<i64> {
        let from = self.offset_index.get(&mut broker.disk)?.last_entry.0;
        let size = self.size;
        let Some(Range { start, end }) = self.byte_range_for_fetch(broker, from, size, size)?
        else {
            return Ok(self.base_offset);
        };
        let path = self.path();
        let file = broker.disk.shared(self.log);
        let mut batches = BatchReader::with_small_buffer(&*file, &path, start, end)
            .with_read_mode(broker.policy.read_mode);
        let mut last = None;
        while let Some(batch) = batches.next()? {
            last = Some(batch);
        }
        match last {
            Some(batch) => Ok(batch.last_offset(&path)?.wrapping_add(1)),
            None => Ok(self.base_offset),
        }
    }
}

/// Scans from the reader's position for the first batch that reaches `offset`, with the release's
/// search algorithm.
pub fn find_batch_for_offset(
    batches: &mut BatchReader<'_>,
    path: &StorePath,
    offset: i64,
    policy: &ReleaseBehavior,
    size: u64,
) -> StartupResult<Option<LocatedBatchHeader>> {
    if policy.searches_by_base {
        return find_batch_by_base_offset(batches, path, offset);
    }
    if policy.read_mode.stops_at_undersized_message() {
        let checks_size_first = policy.legacy.is_some_and(|legacy| legacy.checks_size_first);
        return find_legacy_message_by_offset(batches, path, offset, size, checks_size_first);
    }
    while let Some(batch) = batches.next()? {
        if batch.last_offset(path)? >= offset {
            return Ok(Some(batch));
        }
    }
    Ok(None)
}

/// Reproduces `searchForOffsetFromPosition` (4.x), which compares base offsets and reads a last
/// offset only when it must.
fn find_batch_by_base_offset(
    batches: &mut BatchReader<'_>,
    path: &StorePath,
    offset: i64,
) -> StartupResult<Option<LocatedBatchHeader>> {
    let mut before: Option<LocatedBatchHeader> = None;
    while let Some(batch) = batches.next()? {
        let base = batches.base_offset(&batch)?;
        if base == offset {
            return Ok(Some(batch));
        }
        if base > offset {
            return match before {
                Some(before) if before.last_offset(path)? >= offset => Ok(Some(before)),
                _ => Ok(Some(batch)),
            };
        }
        before = Some(batch);
    }
    match before {
        Some(before) if before.last_offset(path)? >= offset => Ok(Some(before)),
        _ => Ok(None),
    }
}

/// Reproduces `FileMessageSet.searchFor` (up to 0.10.1). It can find an incomplete message, and a
/// length below the minimum ends loading.
fn find_legacy_message_by_offset(
    batches: &mut BatchReader<'_>,
    path: &StorePath,
    offset: i64,
    size: u64,
    checks_size_first: bool,
) -> StartupResult<Option<LocatedBatchHeader>> {
    while let Some(batch) = batches.peek(size)? {
        let is_short = batch.size < MIN_MESSAGE_BYTES;
        if batch.offset >= offset && !(is_short && checks_size_first) {
            return Ok(Some(batch));
        }
        if is_short {
            return Err(fatal_exception_at(
                path,
                batch.position,
                "a message size below the minimum",
            ));
        }
        batches.skip_to(batch.end());
    }
    Ok(None)
}

/// The size of the smallest message, including its offset and size fields.
const MIN_MESSAGE_BYTES: u64 = 26;
