//! Reads a partition from any offset, past any damage.

use crate::contents::anchor::{indexed_batch_before, indexed_batch_start};
use crate::contents::records::key_or_value_preview;
use crate::contents::walk::{decode_batch_records, none_if_thrown, requested_release};
use crate::format::layout::{self, DirSuffix, PartitionDirName};
use crate::release::SegmentReadMode;
use crate::startup::batches::BatchReader;
use crate::survey::next_batch::IntactBatchFinder;
use crate::survey::segments::{InputSegment, input_segments};
use crate::topics;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::log_records::{LogPoint, LogRecord, MessageIdentity};
use storescope_model::result::losses::Slot;

/// See [`storescope_model::broker::salvage::Salvager::read_log`].
pub(super) fn read_log(
    store: &Store,
    options: &RecoveryOptions,
    log: &str,
    from: &LogPoint,
    visit: &mut dyn FnMut(LogRecord) -> bool,
) -> Result<(), ReadError> {
    let read_mode = requested_release(options).recovery_behavior().read_mode;
    let segments = input_segments(store, read_mode, &StorePath::new(log))?;
    let Some(name) = layout::parse_dir_name(log, &DirSuffix::ALL) else {
        return Ok(());
    };
    let first = segments.iter().rposition(|segment| match from {
        // Damage at the end of a segment can have the next one's base offset.
        LogPoint::Offset(offset) => segment.base < *offset,
        LogPoint::Byte(place) => segment.path == place.file,
    });
    for (index, segment) in segments.iter().enumerate().skip(first.unwrap_or(0)) {
        let position = match from {
            _ if Some(index) != first => 0,
            LogPoint::Byte(place) => indexed_batch_start(store, &segment.path, place.offset)?,
            LogPoint::Offset(offset) => {
                indexed_batch_before(store, &segment.path, segment.base, *offset)?
            }
        };
        let reader = SegmentReader {
            name: &name,
            segment,
            next_base: segments.get(index.saturating_add(1)).map(|next| next.base),
            read_mode,
        };
        if !reader.read(position, visit)? {
            break;
        }
    }
    Ok(())
}

struct SegmentReader<'s> {
    name: &'s PartitionDirName,
    segment: &'s InputSegment,
    next_base: Option<i64>,
    read_mode: SegmentReadMode,
}

impl SegmentReader<'_> {
    /// Reads from the batch at `position`. Returns false if `visit` does.
    fn read(
        &self,
        mut position: u64,
        visit: &mut dyn FnMut(LogRecord) -> bool,
    ) -> Result<bool, ReadError> {
        let InputSegment {
            base, path, file, ..
        } = self.segment;
        let data_end = end_of_data(&**file, 0).map_err(|error| error.in_file(path.as_str()))?;
        let mut batches = BatchReader::with_small_buffer(&**file, path, position, file.size())
            .with_read_mode(self.read_mode);
        let mut finder = IntactBatchFinder::new(&**file, path);
        let bytes = |from: u64, to: u64| Some(Location::before(path, from, to.abs_diff(from)));
        let (mut next_offset, mut intact_end) = (*base, position);
        while position < data_end {
            batches.skip_to(position);
            let records = self.read_batch(&mut batches)?;
            let Some((from, to)) = records.first().map(|record| record.batch) else {
                position = finder.next_intact_position(position)?;
                continue;
            };
            let damage = (intact_end < position).then(|| {
                LogRecord::damaged(next_offset.min(from), from, bytes(intact_end, position))
            });
            if !damage.into_iter().chain(records).all(&mut *visit) {
                return Ok(false);
            }
            position = batches.position();
            (next_offset, intact_end) = (to, position);
        }
        // Nothing shows how many offsets a torn tail held, so it gets one.
        let end = self.next_base.unwrap_or(next_offset.saturating_add(1));
        let tail = LogRecord::damaged(next_offset.min(end), end, bytes(intact_end, data_end));
        Ok(intact_end >= data_end || visit(tail))
    }

    /// Returns the records of the next batch, or none if it is damaged. A marker or an empty batch
    /// is one record without a message.
    fn read_batch(&self, batches: &mut BatchReader<'_>) -> Result<Vec<LogRecord>, ReadError> {
        let InputSegment { base, path, .. } = self.segment;
        let Some(batch) = none_if_thrown(batches.next())?.flatten() else {
            return Ok(Vec::new());
        };
        if none_if_thrown(batches.ensure_valid(&batch))?.is_none() {
            return Ok(Vec::new());
        }
        let decoded = decode_batch_records(batches, &batch)?;
        let first_record = decoded.records.first().filter(|_| !batch.is_v2());
        let from = first_record.map_or(batch.offset, |record| record.offset);
        let last = none_if_thrown(batch.last_offset(path))?.unwrap_or(from);
        // No checksum covers the base offset, so it must at least fit the segment.
        let limit = (self.next_base).unwrap_or(base.saturating_add(i32::MAX.into()));
        if decoded.fault.is_some() || !(*base..limit).contains(&from) {
            return Ok(Vec::new());
        }
        let place = Location::before(path, batch.position, batch.size);
        let entire = LogRecord::intact(from, last.max(from).saturating_add(1), place);
        if batch.is_control() || decoded.records.is_empty() {
            return Ok(vec![entire]);
        }
        let is_internal = topics::is_internal(&self.name.topic);
        let records = decoded.records.iter().map(|record| LogRecord {
            from: record.offset,
            to: record.offset.saturating_add(1),
            message: Some(MessageIdentity {
                topic: self.name.topic.clone(),
                slot: Slot::Partition {
                    partition: self.name.partition,
                    offset: record.offset,
                },
                key: (record.key.as_deref().filter(|_| !is_internal))
                    .map(|key| key_or_value_preview(key).text),
                is_indexed: false,
            }),
            time_ms: Some(record.timestamp).filter(|time| *time > 0),
            ..entire.clone()
        });
        Ok(records.collect())
    }
}
