//! Iterates over the segments of a directory, their batches, and each batch's records with their
//! locations. After damage, iteration continues at the next intact batch.
//!
//! `crate::startup::segment` reproduces how a starting broker reads segments.

use super::record_fields;
use crate::format::batch::CODEC_MASK;
use crate::format::compression::Codec;
use crate::format::layout;
use crate::format::layout::DirSuffix;
use crate::format::record::{DecodedRecords, Record, RecordError};
use crate::release::SegmentReadMode;
use crate::startup::BrokerException;
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::survey::next_batch::IntactBatchFinder;
use crate::{options, release, rules};
use std::rc::Rc;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::RecoveryOptions;

pub(crate) use crate::startup::batches::legacy_message;
pub(crate) use crate::startup::none_if_thrown;

/// A segment file, with the read mode of the selected release.
pub(crate) struct SegmentFile<'s> {
    pub path: &'s StorePath,
    pub file: &'s Rc<dyn ReadAt>,
    pub read_mode: SegmentReadMode,
    largest: Option<i32>,
}

impl<'s> SegmentFile<'s> {
    /// Returns a reader for a sequential scan from the batch at position `from`.
    pub fn batches(&self, from: u64) -> BatchReader<'s> {
        BatchReader::new(&**self.file, self.path, from, self.file.size())
            .with_read_mode(self.read_mode)
            .with_max_message_size(self.largest)
    }

    /// Returns a reader with a small buffer, for random access to a few batches.
    pub fn random_access_reader(&self) -> BatchReader<'s> {
        BatchReader::with_small_buffer(&**self.file, self.path, 0, self.file.size())
            .with_read_mode(self.read_mode)
            .with_max_message_size(self.largest)
    }

    /// Returns a finder for the next intact batch after damage.
    pub fn intact_batch_finder(&self) -> IntactBatchFinder<'s> {
        IntactBatchFinder::new(&**self.file, self.path)
    }
}

/// The next item in a segment.
pub(crate) enum SegmentItem {
    Batch(LocatedBatchHeader),
    /// Bytes that are not a batch, up to the next batch with a valid checksum.
    Gap(Location),
    End,
}

impl SegmentFile<'_> {
    /// Returns the next batch or gap. Unlike the broker's reader, this continues after damage.
    pub fn next_item(
        &self,
        batches: &mut BatchReader<'_>,
        finder: &mut IntactBatchFinder<'_>,
    ) -> Result<SegmentItem, ReadError> {
        let start = batches.position();
        if let Some(batch) = none_if_thrown(next_batch_ignoring_size_limit(batches))?.flatten() {
            return Ok(SegmentItem::Batch(batch));
        }
        let file = &**self.file;
        if start >= file.size() {
            return Ok(SegmentItem::End);
        }
        let data_end =
            end_of_data(file, start).map_err(|error| error.in_file(self.path.as_str()))?;
        // Trailing zeros hold no batch, so they are not searched.
        let gap_end = if data_end > start {
            finder.next_intact_position(start)?
        } else {
            file.size()
        };
        batches.skip_to(gap_end);
        Ok(SegmentItem::Gap(Location::before(
            self.path,
            start,
            gap_end.saturating_sub(start),
        )))
    }
}

/// Returns the segments of all partitions, ordered by path.
pub(crate) fn list_segment_files<'s>(
    store: &'s Store,
    options: &RecoveryOptions,
) -> Vec<SegmentFile<'s>> {
    let policy = requested_release(options).recovery_behavior();
    // With invalid settings the segments can still be read, but without a size limit.
    let resolved = options::resolve_settings(options, store).ok();
    let max_message_size = |path: &StorePath| {
        let name = layout::parse_dir_name(path.parent().as_str(), &DirSuffix::ALL);
        let topic = name.map_or_else(String::new, |name| name.topic);
        let settings = &resolved.as_ref()?.settings;
        settings.segment_config(&topic, &policy).largest_message
    };
    store
        .files()
        .filter(|(path, _)| is_segment(path))
        .map(|(path, file)| SegmentFile {
            path,
            file,
            read_mode: policy.read_mode,
            largest: max_message_size(path),
        })
        .collect()
}

/// Returns true for a `.log` file in a top-level folder.
fn is_segment(path: &StorePath) -> bool {
    let dir = path.parent();
    let is_partition = !dir.as_str().is_empty() && !dir.as_str().contains('/');
    is_partition && path.as_str().ends_with(layout::LOG)
}

/// Returns the requested release, or the default one if the request names no valid release.
pub(crate) fn requested_release(options: &RecoveryOptions) -> release::SupportedRelease {
    match options.release.as_deref().map(release::Release::parse) {
        Some(Ok(release)) => release.known,
        _ => release::Release::assumed().known,
    }
}

/// Returns the next batch, even one that exceeds `max.message.bytes` if its checksum is valid.
/// The limit may have been higher when the batch was written.
pub(crate) fn next_batch_ignoring_size_limit(
    batches: &mut BatchReader<'_>,
) -> Result<Option<LocatedBatchHeader>, BrokerException> {
    match batches.next() {
        Err(BrokerException::Corrupt(failure)) if failure.rule.id == rules::CHECK_LARGEST.id => {
            match batches.next_of_any_size()? {
                Some(batch) if none_if_thrown(batches.ensure_valid(&batch))?.is_some() => {
                    Ok(Some(batch))
                }
                _ => Err(BrokerException::Corrupt(failure)),
            }
        }
        next => next,
    }
}

/// Decodes the records of a batch. An incomplete header is reported as a decode fault.
pub(crate) fn decode_batch_records(
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
) -> Result<DecodedRecords, ReadError> {
    let records = none_if_thrown(batches.records(batch))?;
    Ok(records.unwrap_or_else(|| {
        DecodedRecords::from_error(RecordError::Throws("an incomplete batch header"))
    }))
}

/// Returns the location of each record. Compressed records share the batch's location and are
/// distinguished by their index.
pub(crate) fn record_locations(
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
    path: &StorePath,
    count: usize,
) -> Result<Vec<Location>, ReadError> {
    let batch_location = Location::before(path, batch.position, batch.size);
    let is_plain_message =
        !batch.is_v2() && count == 1 && batch_compression_codec(batch) == Some(Codec::None);
    if is_plain_message {
        return Ok(vec![batch_location]);
    }
    let spans = none_if_thrown(batches.bytes(batch))?
        .and_then(|bytes| record_fields::record_byte_ranges(batch, bytes, count));
    if let Some(spans) = spans {
        let location = |(start, len)| Location::before(path, start, len);
        return Ok(spans.into_iter().map(location).collect());
    }
    let inner_locations = (0u32..).take(count).map(|inner| Location {
        inner: Some(inner),
        ..batch_location.clone()
    });
    Ok(inner_locations.collect())
}

/// Returns the records of a batch, each with its location.
pub(crate) fn records_with_locations(
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
    path: &StorePath,
) -> Result<Vec<(Record, Location)>, ReadError> {
    let records = decode_batch_records(batches, batch)?.records;
    let places = record_locations(batches, batch, path, records.len())?;
    Ok(records.into_iter().zip(places).collect())
}

/// Returns the compression codec of a batch, or `None` if the broker does not know it.
pub(crate) fn batch_compression_codec(batch: &LocatedBatchHeader) -> Option<Codec> {
    let own = batch.header.limited_to(batch.size);
    let attributes = if batch.is_v2() {
        i64::from(own.attributes().ok()?)
    } else {
        i64::from(own.legacy_attributes().ok()?)
    };
    Codec::from_id(attributes & i64::from(CODEC_MASK))
}
