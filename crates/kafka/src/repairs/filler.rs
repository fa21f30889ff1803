//! Closes the holes of a segment, so that recovery, followers and every client get past them.
//!
//! Lost transaction markers come first. The next batch then moves up and is padded until it ends
//! where it did before, so the rest of the segment stays in place. Consumers skip the missing
//! offsets as they do after compaction. A large hole is spread over several batches, and whatever
//! remains at the end of the segment is truncated.
//!
//! No batch of its own can cover a hole:
//!
//! | batch | result with real clients |
//! |---|---|
//! | no records, and the old bytes after the header | librdkafka hangs; kafka-python, aiokafka and sarama fail |
//! | no records, and a padded, empty gzip stream | librdkafka aborts |
//! | a padded control record of an unknown type | kafka-go and kafka-python 2.0 deliver it |
//! | a v0 message that repeats the previous offset | librdkafka and kafka-python deliver it |

use super::{message_limit, padding};
use crate::analysis::batch_limits::{BatchLimit, strictest_possible};
use crate::analysis::transactions::MissingTransactionMarker;
use crate::format::batch::{self, HEADER, HEADER_U64, LOG_OVERHEAD, MARKER_BYTES, computed_crc};
use crate::format::layout;
use crate::format::record::Record;
use crate::release::{ReleaseBehavior, SegmentReadMode};
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::survey::runs::intact_batch_at;
use crate::survey::segments::InputSegment;
use crate::writing::batch::{BatchHeaderFields, encode_with_base_timestamp};
use std::ops::Range;
use storescope_bytes::decode::num::{long_len, long_of, u64_of, usize_of};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath, read_range};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::Edit;

/// The size to which a batch may be padded. It is below the defaults of `message.max.bytes` and of
/// the fetch sizes in every release.
const MAX_PADDED_BYTES: u64 = 1_000_000;
/// The smallest hole that is left for the next batch. It has room for the framing of gzip.
const MIN_PADDING_BYTES: u64 = 64;
/// The most batches, and the most bytes, that move up for one hole without doubling in size.
const MAX_MOVED_BATCHES: usize = 1000;
const MAX_MOVED_BYTES: u64 = 16 << 20;
/// The most v0 or v1 messages that are compressed together.
const MAX_WRAPPED_MESSAGES: usize = 16;
/// The position of the length field in a batch.
pub(super) const LENGTH: usize = 8;
/// The position of the checksum in a v2 batch.
pub(super) const CRC: usize = 17;
/// The magic byte of a v2 batch.
pub(super) const MAGIC_V2: u8 = 2;

/// The broker that must accept the repaired segments.
#[derive(Clone, Copy)]
pub(super) struct TargetBroker<'b> {
    pub options: &'b RecoveryOptions,
    pub policy: &'b ReleaseBehavior,
}

/// A range of a segment in which batches are missing.
#[derive(Clone, Debug)]
pub(super) struct MissingBatchRange {
    pub path: StorePath,
    pub position: u64,
    /// The size in bytes, or `None` at the end of a segment, where any number of bytes can be
    /// appended.
    pub size: Option<u64>,
    /// The missing offsets, which no intact batch has and which new batches may use.
    pub offsets: Range<i64>,
    /// The leader epoch for new batches. A follower stops fetching a partition at a batch without
    /// one (`LeaderEpochFileCache#assign`).
    pub leader_epoch: i32,
    /// The lost transaction markers that belong into the range.
    pub markers: Vec<MissingTransactionMarker>,
}

impl MissingBatchRange {
    /// Returns the edit that writes `bytes` at the front of the range.
    pub fn write_edit(&self, bytes: Vec<u8>) -> Edit {
        Edit::write(self.path.clone(), self.position, bytes)
    }
}

/// Returns the leader epoch of a batch, unless it has none, as in the formats before v2.
pub(super) fn valid_leader_epoch(batch: &LocatedBatchHeader) -> Option<i32> {
    let epoch = batch
        .header
        .leader_epoch()
        .unwrap_or(batch::NO_LEADER_EPOCH);
    (batch.is_v2() && epoch >= 0).then_some(epoch)
}

/// Returns the edits that close `holes`, which are in log order and have only intact batches
/// between them. A marker for which its hole has no free offset or no space is left out, and a hole
/// that cannot be closed stays as it is. The simulated startup on the result shows what either
/// costs.
///
/// The offset index of each changed segment is deleted, because it may point into a hole or at a
/// batch that has moved. The broker then recovers the segment and rebuilds all its indexes.
pub(super) fn close_holes(
    store: &Store,
    broker: TargetBroker<'_>,
    holes: &[MissingBatchRange],
) -> Result<Vec<Edit>, ReadError> {
    let mut edits = Vec::new();
    for holes in holes.chunk_by(|one, other| one.path == other.path) {
        let Some((path, file)) = holes
            .first()
            .and_then(|hole| Some((&hole.path, store.get(&hole.path)?)))
        else {
            continue;
        };
        let writes =
            close_within_limits(store, &InputSegment::new(store, path, file), broker, holes)?;
        if !writes.is_empty() {
            edits.extend(writes);
            edits.extend(existing_offset_index(store, path).map(Edit::delete));
        }
    }
    Ok(edits)
}

/// Closes the holes of one segment under the lowest size limit with which few enough batches move.
/// If that is above the broker's limit, the edits also raise it.
fn close_within_limits(
    store: &Store,
    segment: &InputSegment,
    TargetBroker { options, policy }: TargetBroker<'_>,
    holes: &[MissingBatchRange],
) -> Result<Vec<Edit>, ReadError> {
    let (file, path) = (&*segment.file, &segment.path);
    let close = |max_batch_bytes| {
        let rewriter = SegmentRewriter {
            file,
            path,
            read_mode: policy.read_mode,
            max_batch_bytes,
            unused: 0..0,
            edits: Vec::new(),
        };
        rewriter.close_all(holes)
    };
    let strictest = strictest_possible(policy, store, path);
    let limit = BatchLimit::of_segment(segment, options, &strictest)?;
    let mut best = close(limit.as_ref().map_or(MAX_PADDED_BYTES, BatchLimit::certain))?;
    let limit = limit.filter(|_| policy.replicated_batch_limit.is_some());
    let allowed = limit.as_ref().map_or(u64::MAX, BatchLimit::likely);
    if best.open_holes > 0 {
        best = close(allowed)?;
    }
    if let Some(limit) = limit.filter(|_| best.open_holes > 0) {
        let doubled = allowed.saturating_mul(2);
        let mut raised = close(doubled)?;
        if raised.open_holes < best.open_holes {
            raised.edits.extend(message_limit::raise_for_padding(
                limit.setting,
                doubled,
                policy,
            ));
            best = raised;
        }
    }
    Ok(best.edits)
}

struct RewrittenSegment {
    edits: Vec<Edit>,
    open_holes: usize,
}

fn existing_offset_index(store: &Store, segment: &StorePath) -> Option<StorePath> {
    let base = layout::offset_from_name(segment.name()).ok()?;
    let index =
        layout::segment_file_path(&segment.parent(), base, layout::INDEX, layout::NO_SUFFIX);
    store.get(&index).is_some().then_some(index)
}

struct SegmentRewriter<'s> {
    file: &'s dyn ReadAt,
    path: &'s StorePath,
    read_mode: SegmentReadMode,
    /// No batch is padded beyond this size.
    max_batch_bytes: u64,
    /// The bytes between the last batch that was written and the next one that is read.
    unused: Range<u64>,
    /// The edits since `unused` was last empty. They are valid only once it is empty again.
    edits: Vec<Edit>,
}

impl SegmentRewriter<'_> {
    fn close_all(mut self, holes: &[MissingBatchRange]) -> Result<RewrittenSegment, ReadError> {
        let (mut complete, mut open_holes) = (Vec::new(), 0usize);
        let mut holes = holes.iter().peekable();
        while let Some(hole) = holes.next() {
            // The unused bytes that have reached this hole become a part of it.
            let start = hole.position.saturating_sub(self.unused_bytes());
            self.unused = start..hole.position.saturating_add(hole.size.unwrap_or(0));
            let free_offsets = self.write_markers(hole);
            let limit = holes.peek().map_or(self.file.size(), |next| next.position);
            if hole.size.is_some() {
                self.pad_following(free_offsets, hole.leader_epoch, limit)?;
            }
            if self.unused.is_empty() {
                complete.append(&mut self.edits);
            } else if self.unused.end < limit {
                open_holes = open_holes.saturating_add(1);
                self.edits.clear();
                self.unused = 0..0;
            }
        }
        if !self.unused.is_empty() {
            complete.append(&mut self.edits);
            complete.push(Edit::Truncate {
                path: self.path.clone(),
                length: self.unused.start,
            });
        }
        Ok(RewrittenSegment {
            edits: complete,
            open_holes,
        })
    }

    fn unused_bytes(&self) -> u64 {
        self.unused.end.saturating_sub(self.unused.start)
    }

    /// Writes as many of the hole's markers as fit, and returns the offsets that are still free.
    fn write_markers(&mut self, hole: &MissingBatchRange) -> Range<i64> {
        let room = hole
            .size
            .map_or(usize::MAX, |size| usize_of(size / MARKER_BYTES));
        let placed = hole.markers.iter().zip(hole.offsets.clone()).take(room);
        let encoded: Vec<Vec<u8>> = placed
            .filter_map(|(marker, offset)| encode_marker(marker, offset, hole.leader_epoch))
            .collect();
        if !encoded.is_empty() {
            self.write(encoded.concat());
        }
        hole.offsets.start.saturating_add(long_len(encoded.len()))..hole.offsets.end
    }

    /// Moves and pads the batches before `limit` until no byte is unused, or too many have moved.
    ///
    /// A padded batch shows that a repair left the gap in the offsets before it. Where none
    /// follows, an empty batch takes the `free_offsets` instead. It also keeps the end offset of a
    /// log.
    fn pad_following(
        &mut self,
        free_offsets: Range<i64>,
        leader_epoch: i32,
        limit: u64,
    ) -> Result<(), ReadError> {
        if self.unused.is_empty() {
            return Ok(());
        }
        if !self.pad_next(limit)? && !free_offsets.is_empty() {
            let unused = self.unused_bytes();
            let (fits, epoch) = match self.batch_at(self.unused.end, limit)? {
                Some(next) => (
                    next.is_v2() && unused >= HEADER_U64.saturating_add(MIN_PADDING_BYTES),
                    valid_leader_epoch(&next),
                ),
                None => {
                    let ends_segment = self.unused.end == self.file.size();
                    (
                        ends_segment && !self.read_mode.is_legacy() && unused >= HEADER_U64,
                        None,
                    )
                }
            };
            if fits {
                self.write(empty_batch(free_offsets, epoch.unwrap_or(leader_epoch)));
            }
        }
        let (mut moved_batches, mut moved_bytes) = (0usize, 0u64);
        while !self.unused.is_empty()
            && moved_batches < MAX_MOVED_BATCHES
            && moved_bytes < MAX_MOVED_BYTES
            && let Some(next) = self.batch_at(self.unused.end, limit)?
        {
            let unused_before = self.unused_bytes();
            if !self.pad_next(limit)? {
                self.write(self.read(next.position..next.end())?);
                self.unused.end = next.end();
            }
            if unused_before.saturating_sub(self.unused_bytes()) < next.size {
                moved_batches = moved_batches.saturating_add(1);
                moved_bytes = moved_bytes.saturating_add(next.size);
            }
        }
        Ok(())
    }

    /// Stretches the next batch over as many unused bytes as it may take. Returns false if there is
    /// none before `limit`, or it cannot be padded.
    fn pad_next(&mut self, limit: u64) -> Result<bool, ReadError> {
        let Range { start, end: source } = self.unused;
        let mut batches = Vec::new();
        let mut end = source;
        while batches.len() < MAX_WRAPPED_MESSAGES
            && let Some(batch) = self.batch_at(end, limit)?
            && batches
                .first()
                .is_none_or(|first| padding::can_share_wrapper(first, &batch))
        {
            end = batch.end();
            batches.push(batch);
            let unpadded = end.saturating_sub(source);
            let size = padded_size(unpadded, self.unused_bytes(), self.max_batch_bytes);
            if size > unpadded
                && let Some(padded) =
                    padding::pad(&batches, &self.read(source..end)?, usize_of(size))
            {
                let space = self.read(start..start.saturating_add(size))?;
                let writes = Edit::write_over(self.path, start, &space, &padded);
                self.edits.extend(writes);
                self.unused = start.saturating_add(size)..end;
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the intact batch at `position`, if it ends by `limit`.
    fn batch_at(&self, position: u64, limit: u64) -> Result<Option<LocatedBatchHeader>, ReadError> {
        let mut batches = BatchReader::with_small_buffer(self.file, self.path, position, limit)
            .with_read_mode(self.read_mode);
        Ok(intact_batch_at(&mut batches, self.path, position)?.map(|intact| intact.batch))
    }

    fn read(&self, range: Range<u64>) -> Result<Vec<u8>, ReadError> {
        read_range(self.file, range).map_err(|error| error.in_file(self.path.as_str()))
    }

    /// Writes `bytes` at the front of the unused bytes.
    fn write(&mut self, bytes: Vec<u8>) {
        let offset = self.unused.start;
        self.unused.start = offset.saturating_add(u64_of(bytes.len()));
        self.edits
            .push(Edit::write(self.path.clone(), offset, bytes));
    }
}

/// Returns the size to which a batch of `size` bytes is padded if `unused` bytes precede it. Up to
/// `limit` it may always double, so that a plan need not move more bytes than were destroyed.
fn padded_size(size: u64, unused: u64, limit: u64) -> u64 {
    let room = MAX_PADDED_BYTES.saturating_sub(size).max(size);
    let room = room.min(limit.saturating_sub(size));
    let padding = if unused <= room {
        unused
    } else {
        room.min(unused.saturating_sub(MIN_PADDING_BYTES))
    };
    size.saturating_add(padding)
}

/// Encodes a COMMIT or ABORT marker that [`LocatedBatchHeader::is_substitute_marker`] recognises.
fn encode_marker(
    marker: &MissingTransactionMarker,
    offset: i64,
    leader_epoch: i32,
) -> Option<Vec<u8>> {
    let header = BatchHeaderFields {
        leader_epoch,
        attributes: batch::TRANSACTIONAL | batch::CONTROL,
        producer_id: marker.producer,
        producer_epoch: marker.epoch,
        base_sequence: batch::NO_SEQUENCE,
    };
    // The key and the value each begin with a schema version.
    let version = 0i16.to_be_bytes();
    let marker_type = i16::from(marker.commit).to_be_bytes();
    let coordinator_epoch = marker.coordinator_epoch.to_be_bytes();
    let record = Record {
        offset,
        timestamp: marker.time_ms,
        key: Some([version, marker_type].concat()),
        value: Some([version.as_slice(), &coordinator_epoch].concat()),
        ..Record::default()
    };
    let base_timestamp = marker
        .time_ms
        .checked_sub(batch::SUBSTITUTE_MARKER_DELTA_MS)?;
    encode_with_base_timestamp(&header, &[record], base_timestamp)
}

/// Encodes a v2 batch that is only a header, as the log cleaner does.
fn empty_batch(offsets: Range<i64>, leader_epoch: i32) -> Vec<u8> {
    const PLACEHOLDER: [u8; 4] = [0; 4];
    const NO_ATTRIBUTES: i16 = 0;
    const RECORD_COUNT: i32 = 0;
    let base_and_max_timestamp = [batch::NO_TIMESTAMP.to_be_bytes(); 2];
    // A batch whose offsets span more than the field can hold covers only its first offset.
    let last_offset = offsets.end.saturating_sub(1);
    let last_offset_delta = i32::try_from(last_offset.saturating_sub(offsets.start)).unwrap_or(0);
    let mut header = Vec::with_capacity(HEADER);
    header.extend(offsets.start.to_be_bytes());
    header.extend(PLACEHOLDER);
    header.extend(leader_epoch.to_be_bytes());
    header.push(MAGIC_V2);
    header.extend(PLACEHOLDER);
    header.extend(NO_ATTRIBUTES.to_be_bytes());
    header.extend(last_offset_delta.to_be_bytes());
    header.extend(base_and_max_timestamp.as_flattened());
    header.extend(batch::NO_PRODUCER_ID.to_be_bytes());
    header.extend(batch::NO_PRODUCER_EPOCH.to_be_bytes());
    header.extend(batch::NO_SEQUENCE.to_be_bytes());
    header.extend(RECORD_COUNT.to_be_bytes());
    let length = length_field(&header);
    overwrite_at(&mut header, LENGTH, &length);
    update_crc(&mut header);
    header
}

/// Recomputes the checksum of a v2 batch.
pub(super) fn update_crc(batch: &mut [u8]) {
    let crc = computed_crc(batch);
    overwrite_at(batch, CRC, &crc.to_be_bytes());
}

/// Returns the length field that matches the size of `batch`.
pub(super) fn length_field(batch: &[u8]) -> [u8; 4] {
    let length = long_len(batch.len()).saturating_sub(long_of(LOG_OVERHEAD));
    i32::try_from(length).unwrap_or(0).to_be_bytes()
}

/// Overwrites `bytes` at position `at` with as much of `field` as fits.
pub(super) fn overwrite_at(bytes: &mut [u8], at: usize, field: &[u8]) {
    let to = bytes.iter_mut().skip(at);
    for (to, byte) in to.zip(field) {
        *to = *byte;
    }
}
