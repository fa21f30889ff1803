//! Bridges damage in the commit log, so that the next recovery scan reaches the intact messages
//! after it.
//!
//! A record of which only a length, the magic code or a checksum is damaged is restored (see
//! [`super::record`]). Every other message that is known to have been there is replaced by a filler
//! record (see [`super::filler`]), because a consumer discards the rest of a pull at the first
//! bytes that it cannot decode. If nothing intact follows in a file, a blank record is written so
//! that the scan moves on to the next file. A file that is missing between others is created and
//! filled in the same way, because 4.9 may wait forever in such a gap.

use super::filler::{self, Filler};
use super::neighbours::{CommittedTransactions, LostMessagesWithoutLogOffset};
use super::record;
use crate::decode::num::{long_len, long_of, pos_of, usize_of};
use crate::recovery::Location;
use crate::recovery::edit::{self, Edit, HexBytes};
use crate::recovery::result::losses::{Loss, LossEvidence};
use crate::recovery::result::plan::Repair;
use crate::rocketmq::analysis::losses;
use crate::rocketmq::analysis::losses::records::{self, Record, RecordDetail, ScanItem};
use crate::rocketmq::format::message::BLANK_MAGIC;
use crate::rocketmq::format::{layout, topics};
use crate::rocketmq::ids;
use crate::store::{ReadError, ReadWindow, Store, StorePath};
use std::collections::BTreeMap;
use std::ops::Range;

/// A damaged range within one file that would stop the scan. `from` and `to` are log offsets.
#[derive(Clone, Debug, PartialEq, Eq)]
struct DamagedRange {
    file: StorePath,
    file_start: i64,
    from: i64,
    to: i64,
    /// The store time of the last intact message before the range.
    store_timestamp: i64,
    /// True if the range is one record that is intact except for a checksum or a port.
    is_readable: bool,
}

/// The id of a repair that overwrites damage with filler or blank records, so that the recovery
/// scan can pass it. A repair that only restores records has the id `commit-log-restored`.
pub(crate) const BRIDGE: &str = ids::REPAIR_BRIDGE;
/// The maximum size of a filler record that overwrites damage. The broker may not have enough
/// memory to read a larger record.
const MAX_FILLER_SIZE: i64 = 4 << 20;
/// The body size of a filler for a destroyed transaction op record. The body always fits, because
/// the filler omits properties that took at least this much space in the original.
const OP_BODY_BYTES: i64 = 32;

/// Builds the repair that lets the recovery scan pass all damage, by restoring records or
/// overwriting them with fillers. `lost` lists the messages whose bytes are damaged.
/// `with_property_crc` is true if the broker requires a property checksum in every record. An op
/// record can list up to `offsets_per_op` half messages.
pub(super) fn restore_or_fill_damaged_ranges(
    store: &Store,
    lost: &[Loss],
    with_property_crc: bool,
    offsets_per_op: usize,
) -> Result<Repair, ReadError> {
    let located: BTreeMap<i64, &Loss> = lost
        .iter()
        .filter_map(|loss| Some((loss.physical_offset?, loss)))
        .collect();
    let missing = create_missing_files(store);
    let id = if missing.is_empty() {
        ids::REPAIR_COMMIT_LOG_RESTORED
    } else {
        BRIDGE
    };
    let store = &edit::apply(store, &missing)?;
    let mut repair = Repair::new(id, missing);
    let mut unplaced = LostMessagesWithoutLogOffset::new(lost);
    let mut commits = CommittedTransactions::default();
    let has_lost_ops = lost.iter().any(|loss| loss.topic == topics::OP);
    let mut placed = located.iter().peekable();
    let damaged_ranges = find_damaged_ranges(store, with_property_crc, &mut |record| {
        while let Some((offset, loss)) = placed.next_if(|(offset, _)| **offset < record.offset) {
            unplaced.narrow_by_known_message(
                loss.topic.as_bytes(),
                loss.slot.queue_number(),
                loss.slot.offset(),
                *offset,
            );
        }
        if let Some(topic) = record.topic
            && record.belongs_in_queue()
        {
            unplaced.narrow_by_known_message(
                topic,
                record.stored.queue_id,
                record.stored.queue_offset,
                record.offset,
            );
        }
        if has_lost_ops {
            commits.observe(record);
        }
    })?;
    let mut unplaced = unplaced.into_ranges();
    for damage in damaged_ranges {
        if let Some(file) = store.get(&damage.file) {
            let mut bridge = DamagedRangePatcher {
                damage: &damage,
                file_end: damage.file_start.saturating_add(long_of(file.size())),
                window: ReadWindow::for_point_reads(&**file),
                with_property_crc,
                offsets_per_op,
                unplaced: &mut unplaced,
                commits: &mut commits,
                repair: &mut repair,
            };
            let built = bridge.build(located.range(damage.from..damage.to).map(|(_, loss)| *loss));
            built.map_err(|error| error.in_file(damage.file.as_str()))?;
        }
    }
    repair
        .edits
        .extend(correct_misplaced_records(store, with_property_crc)?);
    Ok(repair)
}

/// Returns the edits that correct intact messages that store a wrong queue or queue offset. Without
/// the edits, rebuilding the queues would put these messages in the wrong place.
fn correct_misplaced_records(
    store: &Store,
    with_property_crc: bool,
) -> Result<Vec<Edit>, ReadError> {
    let mut edits = Vec::new();
    for one in losses::misplaced(store)? {
        let Location {
            file,
            offset,
            length,
            ..
        } = &one.place;
        let Some(data) = store.get(file) else {
            continue;
        };
        let mut bytes = vec![0; usize_of(*length)];
        data.read_exact_at(*offset, &mut bytes)
            .map_err(|error| error.in_file(file.as_str()))?;
        let queue = (one.queue.topic.as_str(), one.queue.id, one.queue_offset);
        if let Some(restored_bytes) =
            record::restore_with_queue_fields(&bytes, one.offset, queue, with_property_crc)
        {
            edits.extend(Edit::write_over(file, *offset, &bytes, &restored_bytes));
        }
    }
    Ok(edits)
}

/// Returns the edits that create the log files missing between others, filled with zeros. It
/// returns none if more than eight are missing, because such a gap is not the accidental loss of a
/// file.
fn create_missing_files(store: &Store) -> Vec<Edit> {
    const MAX_FILES: usize = 8;
    let files = records::commit_log_files(store);
    let first = files.first().and_then(|(_, path)| store.get(path));
    let length = first.map_or(0, |file| file.size());
    let mut edits = Vec::new();
    for pair in files.windows(2) {
        let [(before, _), (after, _)] = pair else {
            continue;
        };
        let mut start = before.saturating_add(long_of(length));
        while length > 0 && start < *after {
            if edits.len() >= MAX_FILES.saturating_mul(2) {
                return Vec::new();
            }
            let path = layout::commit_log_dir().join(&layout::file_name(start));
            edits.push(Edit::Create {
                path: path.clone(),
                bytes: HexBytes::default(),
            });
            edits.push(Edit::Truncate { path, length });
            start = start.saturating_add(long_of(length));
        }
    }
    edits
}

/// Returns the damaged ranges that come before the last intact message. Later damage needs no
/// repair, because the log ends there. `intact` receives every intact or restorable record.
fn find_damaged_ranges(
    store: &Store,
    with_property_crc: bool,
    intact: &mut dyn FnMut(&Record<'_>),
) -> Result<Vec<DamagedRange>, ReadError> {
    let files = records::commit_log_files(store);
    let file_at = |offset: i64| {
        let after = files.partition_point(|(start, _)| *start <= offset);
        files.get(after.checked_sub(1)?)
    };
    // Only the first `confirmed` ranges need a repair. Each of them is followed by an intact record
    // or contains a restorable record.
    let mut damaged_ranges = Vec::<DamagedRange>::new();
    let mut confirmed = 0;
    let mut store_timestamp = 0;
    let detail = RecordDetail::BytesForRepair { with_property_crc };
    records::scan_log(store, detail, &mut |item| {
        let mut is_restorable = false;
        let mut is_readable = false;
        let damaged = match item {
            // Treat a record of the schedule, timer or op topic as damaged if its routing
            // properties are zeroed, because the broker's reader of that topic would stop at it. In
            // other topics an application can still use the body.
            ScanItem::Record(record) if has_zeroed_routing_properties(&record) => {
                record.offset..record.end()
            }
            ScanItem::Record(record)
                if record.has_valid_lengths
                    && record.has_intact_body
                    && !record::is_rejected(&record, with_property_crc) =>
            {
                intact(&record);
                confirmed = damaged_ranges.len();
                store_timestamp = record.store_timestamp.unwrap_or(store_timestamp);
                return Ok(());
            }
            ScanItem::Record(record) => {
                let restored =
                    record::restore_record(record.bytes, record.offset, with_property_crc);
                is_restorable = restored.is_some();
                if is_restorable {
                    intact(&record);
                }
                is_readable = record.has_valid_lengths && record.has_intact_body;
                record.offset..record.end()
            }
            ScanItem::Corrupt(range) => range,
        };
        let Some((file_start, path)) = file_at(damaged.start) else {
            return Ok(());
        };
        // Each damaged record is a separate range. A range that is too short for a record is merged
        // with its neighbour.
        let is_short = |from: i64, to: i64| to.saturating_sub(from) < records::MIN_RECORD_SIZE;
        match damaged_ranges.last_mut() {
            Some(last)
                if last.to == damaged.start
                    && last.file == *path
                    && (is_short(last.from, last.to) || is_short(damaged.start, damaged.end)) =>
            {
                last.to = damaged.end;
                last.is_readable = false;
            }
            _ => damaged_ranges.push(DamagedRange {
                file: path.clone(),
                file_start: *file_start,
                from: damaged.start,
                to: damaged.end,
                store_timestamp,
                is_readable,
            }),
        }
        if is_restorable {
            confirmed = damaged_ranges.len();
        }
        Ok(())
    })?;
    damaged_ranges.truncate(confirmed);
    Ok(damaged_ranges)
}

fn has_zeroed_routing_properties(record: &Record<'_>) -> bool {
    let is_in = |topic| record.is_in_topic(topic);
    record.has_zeroed_key_properties()
        && [topics::SCHEDULE, topics::TIMER, topics::OP]
            .into_iter()
            .any(is_in)
}

/// Builds the edits that replace one damaged range of the log with restored or filler records.
struct DamagedRangePatcher<'h, 'l> {
    damage: &'h DamagedRange,
    file_end: i64,
    window: ReadWindow<'h>,
    with_property_crc: bool,
    offsets_per_op: usize,
    unplaced: &'h mut Vec<(Range<i64>, &'l Loss)>,
    commits: &'h mut CommittedTransactions,
    repair: &'h mut Repair,
}

impl DamagedRangePatcher<'_, '_> {
    /// Returns the size of the shortest valid filler record.
    fn min_filler_size(&self) -> i64 {
        filler::min_filler_size("", self.with_property_crc)
    }

    fn build<'l>(&mut self, located: impl Iterator<Item = &'l Loss>) -> Result<(), ReadError> {
        let end = self.damage.to.min(self.file_end);
        let mut at = self.damage.from;
        let mut located = located.peekable();
        let first = located.peek().copied();
        let first = first.filter(|loss| loss.physical_offset == Some(at));
        if self.try_restore_record(at, end.saturating_sub(at), first)? {
            return Ok(());
        }
        for loss in located {
            let (Some(start), Some(size)) = (loss.physical_offset, loss.size) else {
                continue;
            };
            let after = start.saturating_add(long_of(size));
            // The locations come from queue entries, which can contradict each other. Skip a
            // message that would leave a gap too small for a record.
            if self.is_fillable(at, start)
                && self.is_fillable(after, end)
                && long_of(size) >= self.min_filler_size()
            {
                self.fill_range(at, start)?;
                self.restore_or_fill(start, long_of(size), Some(loss))?;
                at = after;
            }
        }
        if end == self.file_end {
            // Leave eight bytes for the blank record that ends the file.
            let at = self.write_fillers_for_unlocated_messages(at, end.saturating_sub(8))?;
            self.write_blank(at);
            return Ok(());
        }
        self.fill_range(at, end)
    }

    fn is_fillable(&self, from: i64, to: i64) -> bool {
        let gap = to.saturating_sub(from);
        gap == 0 || gap >= self.min_filler_size()
    }

    /// Writes a minimal filler record for each lost message whose log offset is unknown but may be
    /// in `from..to`. Returns the log offset at which the fillers end.
    fn write_fillers_for_unlocated_messages(
        &mut self,
        from: i64,
        to: i64,
    ) -> Result<i64, ReadError> {
        let mut at = from;
        let mut later = Vec::new();
        for (range, loss) in std::mem::take(self.unplaced) {
            let size = filler::min_filler_size(&loss.topic, self.with_property_crc);
            // An op record needs extra space for the offsets of the half messages that it lists.
            let wanted = if loss.topic == topics::OP {
                size.saturating_add(OP_BODY_BYTES)
            } else {
                size
            };
            let left = to.saturating_sub(at);
            if range.start <= from && from < range.end && size <= left {
                let size = if self.is_fillable(at.saturating_add(wanted), to) {
                    wanted
                } else {
                    left
                };
                self.write_filler(at, size, Some(loss))?;
                at = at.saturating_add(size);
            } else {
                later.push((range, loss));
            }
        }
        *self.unplaced = later;
        Ok(at)
    }

    /// Covers a damaged range with restored or filler records. No queue entry points into the
    /// range, so its message boundaries are unknown.
    fn fill_range(&mut self, from: i64, to: i64) -> Result<(), ReadError> {
        let mut at = self.write_fillers_for_unlocated_messages(from, to)?;
        while at < to {
            let left = to.saturating_sub(at);
            let size = if left <= MAX_FILLER_SIZE {
                left
            } else {
                // The remainder must also be large enough for a record.
                MAX_FILLER_SIZE.min(left.saturating_sub(self.min_filler_size()))
            };
            self.restore_or_fill(at, size, None)?;
            at = at.saturating_add(size);
        }
        Ok(())
    }

    /// Ends the file with a blank record. None is needed if fewer than eight bytes remain.
    fn write_blank(&mut self, at: i64) {
        let left = self.file_end.saturating_sub(at);
        if let (8.., Ok(size)) = (left, i32::try_from(left)) {
            self.repair.id = BRIDGE.to_owned();
            let bytes = [size.to_be_bytes(), BLANK_MAGIC.to_be_bytes()].concat();
            self.write(at, bytes);
        }
    }

    /// Restores the record at the log offset `at` if possible. Otherwise it writes a filler record
    /// of the same size.
    fn restore_or_fill(
        &mut self,
        at: i64,
        size: i64,
        loss: Option<&Loss>,
    ) -> Result<(), ReadError> {
        if self.try_restore_record(at, size, loss)? {
            return Ok(());
        }
        self.write_filler(at, size, loss)
    }

    fn try_restore_record(
        &mut self,
        at: i64,
        size: i64,
        loss: Option<&Loss>,
    ) -> Result<bool, ReadError> {
        let file = &self.damage.file;
        let start = self.damage.file_start;
        if records::read_record_at(&mut self.window, file, start, at)?
            .is_some_and(|record| has_zeroed_routing_properties(&record))
        {
            return Ok(false);
        }
        let len = usize_of(pos_of(size.min(MAX_FILLER_SIZE)));
        let in_file = pos_of(at.saturating_sub(self.damage.file_start));
        let bytes = self.window.bytes_at(in_file, len)?;
        let damaged = bytes.get(..len).unwrap_or(bytes);
        let crc = self.with_property_crc;
        let queued = loss
            .filter(|loss| loss.evidence == LossEvidence::Unit)
            .and_then(|unit| {
                let queue = (
                    unit.topic.as_str(),
                    unit.slot.queue_number(),
                    unit.slot.offset(),
                );
                record::restore_with_queue_fields(damaged, at, queue, crc)
            });
        let Some(restored) = queued.or_else(|| record::restore_record(damaged, at, crc)) else {
            return Ok(false);
        };
        let writes = Edit::write_over(&self.damage.file, in_file, damaged, &restored);
        self.repair.edits.extend(writes);
        let restores = u64::from(!self.damage.is_readable);
        self.repair.restores = self.repair.restores.saturating_add(restores);
        Ok(true)
    }

    fn write_filler(
        &mut self,
        at: i64,
        size: i64,
        message: Option<&Loss>,
    ) -> Result<(), ReadError> {
        self.repair.id = BRIDGE.to_owned();
        let decided = if message.is_some_and(|message| message.topic == topics::OP) {
            self.commits.take_before(at, self.offsets_per_op)
        } else {
            Vec::new()
        };
        let filler = Filler {
            offset: at,
            size,
            store_timestamp: self.damage.store_timestamp,
            message,
            decided: &decided,
            with_property_crc: self.with_property_crc,
        };
        let in_file = pos_of(at.saturating_sub(self.damage.file_start));
        let patch = filler.patch(self.window.bytes_at(in_file, usize_of(pos_of(size)))?);
        self.write(at, patch.front);
        self.write(
            at.saturating_add(size)
                .saturating_sub(long_len(patch.back.len())),
            patch.back,
        );
        Ok(())
    }

    fn write(&mut self, at: i64, bytes: Vec<u8>) {
        self.repair.edits.push(Edit::Write {
            path: self.damage.file.clone(),
            offset: pos_of(at.saturating_sub(self.damage.file_start)),
            bytes: HexBytes(bytes),
        });
    }
}
