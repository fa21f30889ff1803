//! Bridges damage in the commit log, so that the next recovery scan reaches the intact messages
//! after it.
//!
//! A record of which only a length, the magic code, a checksum or one bit of the body is damaged is
//! restored (see [`super::record`]). Every other message that is known to have been there is
//! replaced by a filler record (see [`super::filler`]), because a consumer discards the rest of a
//! pull at the first bytes that it cannot decode. If nothing intact follows in a file, a blank
//! record is written so that the scan moves on to the next file. A file that is missing between
//! others is created and filled in the same way, because 4.9 may wait forever in such a gap.

use super::filler::{self, Filler};
use super::neighbours::{CommittedTransactions, LostMessagesWithoutLogOffset};
use super::record::{self, QueueFields};
use super::{correct_fields, create_padded_file, missing_file_offsets};
use crate::analysis::losses::contradictions::{self, Damage};
use crate::format::message::{self, BLANK_MAGIC, MessageVersion};
use crate::format::{layout, topics};
use crate::ids;
use crate::records::{self, Record, RecordDetail, ScanItem};
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::decode::num::{long_len, long_of, pos_of, usize_of};
use storescope_bytes::store::{ReadError, ReadWindow, Store, StorePath, read_at_most};
use storescope_model::edit::{self, Edit};
use storescope_model::result::losses::{Loss, LossEvidence};
use storescope_model::result::plan::Repair;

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
    /// True if the range is one restorable record whose lengths prove where it ends.
    has_proven_end: bool,
}

impl DamagedRange {
    /// Returns true if `next` continues this range, and one of them is too short for a record. A
    /// record with a proven end stays apart, or it would grow over the unwritten end of its file.
    fn must_merge_with(&self, next: &Self) -> bool {
        let is_short =
            |range: &Self| range.to.saturating_sub(range.from) < records::MIN_RECORD_SIZE;
        let is_adjacent = self.to == next.from && self.file == next.file;
        is_adjacent && !self.has_proven_end && (is_short(self) || is_short(next))
    }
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

/// The size of the blank record that ends a file: a length and a magic code.
const BLANK_RECORD_BYTES: i64 = 8;

/// Builds the repair that lets the recovery scan pass all damage, by restoring records or
/// overwriting them with fillers. `lost` lists the messages whose bytes are damaged.
/// `with_property_crc` is true if the broker requires a property checksum in every record. An op
/// record can list up to `offsets_per_op` half messages.
///
/// The repair also creates missing log files, and corrects records that store a wrong queue or
/// queue offset.
pub(super) fn restore_or_fill_damaged_ranges(
    store: &Store,
    lost: &[Loss],
    with_property_crc: bool,
    offsets_per_op: usize,
) -> Result<Repair, ReadError> {
    let creations = create_missing_files(store)?;
    let gapless_store = edit::apply(store, &creations)?;
    // The id also changes to `BRIDGE` as soon as a filler or a blank record is written.
    let id = if creations.is_empty() {
        ids::REPAIR_COMMIT_LOG_RESTORED
    } else {
        BRIDGE
    };
    let mut repair = Repair::new(id, creations);

    let located: BTreeMap<i64, &Loss> = lost
        .iter()
        .filter_map(|loss| Some((loss.physical_offset?, loss)))
        .collect();
    let mut survey = survey_log(&gapless_store, lost, &located, with_property_crc)?;
    for damage in &survey.damaged_ranges {
        let Some(file) = gapless_store.get(&damage.file) else {
            continue;
        };
        let mut patcher = DamagedRangePatcher {
            damage,
            file_end: damage.file_start.saturating_add(long_of(file.size())),
            window: ReadWindow::for_point_reads(file.as_ref()),
            with_property_crc,
            offsets_per_op,
            unlocated: &mut survey.unlocated,
            commits: &mut survey.commits,
            repair: &mut repair,
        };
        let losses_in_range = located.range(damage.from..damage.to).map(|(_, loss)| *loss);
        patcher
            .patch_range(losses_in_range)
            .map_err(|error| error.in_file(damage.file.as_str()))?;
    }
    // Rebuilding the queues would put these messages in the wrong place.
    let mut misplaced = contradictions::with_queues(&gapless_store)?;
    misplaced.retain(|it| matches!(it.damage, Damage::Header { .. }));
    let corrections = correct_fields(&gapless_store, &misplaced, with_property_crc)?;
    repair.edits.extend(corrections);
    Ok(repair)
}

/// What one scan of the commit log shows about its damage.
struct LogSurvey<'l> {
    damaged_ranges: Vec<DamagedRange>,
    /// Each lost message without a known log offset, with the range in which it must have been.
    unlocated: Vec<(Range<i64>, &'l Loss)>,
    commits: CommittedTransactions,
}

/// Scans the log for damage, and uses the messages around it to narrow down where the `lost` ones
/// were. `located` has those of them whose log offset is known, by that offset.
fn survey_log<'l>(
    store: &Store,
    lost: &'l [Loss],
    located: &BTreeMap<i64, &Loss>,
    with_property_crc: bool,
) -> Result<LogSurvey<'l>, ReadError> {
    let mut unlocated = LostMessagesWithoutLogOffset::new(lost);
    let mut commits = CommittedTransactions::default();
    let has_lost_ops = lost.iter().any(|loss| loss.topic == topics::OP);
    let mut upcoming = located.iter().peekable();
    let needs_records = has_lost_ops || !unlocated.is_empty();
    let mut observe = |record: &Record<'_>| {
        // Known messages must be passed in log order, so the lost ones before this record go first.
        while let Some((offset, loss)) = upcoming.next_if(|(offset, _)| **offset < record.offset) {
            let queue = QueueFields::of_loss(loss);
            unlocated.narrow_by_known_message(
                queue.topic.as_bytes(),
                queue.id,
                queue.offset,
                *offset,
            );
        }
        if let Some(topic) = record.topic
            && record.belongs_in_queue()
        {
            unlocated.narrow_by_known_message(
                topic,
                record.stored.queue_id,
                record.stored.queue_offset,
                record.offset,
            );
        }
        // Only the filler for an op record needs to know the committed transactions.
        if has_lost_ops {
            commits.observe(record);
        }
    };
    let damaged_ranges = find_damaged_ranges(
        store,
        with_property_crc,
        needs_records.then_some(&mut observe),
    )?;
    Ok(LogSurvey {
        damaged_ranges,
        unlocated: unlocated.into_ranges(),
        commits,
    })
}

/// Returns the edits that create the log files missing between others, filled with zeros.
fn create_missing_files(store: &Store) -> Result<Vec<Edit>, ReadError> {
    let files = records::commit_log_files(store);
    let first_file = files.first().and_then(|(_, path)| store.get(path));
    let file_size = first_file.map_or(0, |file| file.size());
    let mut missing = missing_file_offsets(store, long_of(file_size));
    for ((previous, _), (start, path)) in files.iter().zip(files.iter().skip(1)) {
        let follows_gap = start.abs_diff(*previous) > file_size;
        if follows_gap && is_misnamed(store, path, *start)? {
            missing.retain(|offset| !(*previous..*start).contains(offset));
        }
    }
    let paths = missing
        .into_iter()
        .map(|start| layout::commit_log_dir().join(&layout::file_name(start)));
    Ok(paths
        .flat_map(|path| create_padded_file(path, Vec::new(), file_size))
        .collect())
}

/// Returns true if the first message of a log file was written at another offset than `start`. The
/// gap before that file then comes from its name.
fn is_misnamed(store: &Store, path: &StorePath, start: i64) -> Result<bool, ReadError> {
    let Some(file) = store.get(path) else {
        return Ok(false);
    };
    let read = |at, len| {
        read_at_most(file.as_ref(), at, len).map_err(|error| error.in_file(path.as_str()))
    };
    let magic = read(message::MAGIC_AT, 4)?;
    let is_message = magic
        .first_chunk()
        .is_some_and(|magic| MessageVersion::is_message(i32::from_be_bytes(*magic)));
    Ok(is_message && read(message::PHYSICAL_OFFSET_AT, 8)? != start.to_be_bytes())
}

/// Returns the damaged ranges up to the last intact or restorable record. Later damage needs no
/// repair, because the log ends there. `visit` receives every intact or restorable record.
fn find_damaged_ranges(
    store: &Store,
    with_property_crc: bool,
    mut visit: Option<&mut dyn FnMut(&Record<'_>)>,
) -> Result<Vec<DamagedRange>, ReadError> {
    let mut collector = DamageCollector {
        files: records::commit_log_files(store),
        ..DamageCollector::default()
    };
    // The totals of a run do not show whether its records have a property checksum.
    let skips_runs = visit.is_none() && !with_property_crc;
    let detail = RecordDetail::BytesForRepair { with_property_crc };
    records::scan_log(store, detail, &mut |item| {
        match item {
            ScanItem::Record(record) => {
                let survives = collector.add_record(&record, with_property_crc);
                if survives && let Some(visit) = &mut visit {
                    visit(&record);
                }
            }
            ScanItem::Run { run, skip } if skips_runs => {
                *skip = true;
                collector.add_intact(Some(run.totals.last_store_ms));
            }
            ScanItem::Run { .. } => {}
            ScanItem::Corrupt(range) => collector.add_damage(range, RecordCondition::DESTROYED),
        }
        Ok(())
    })?;
    Ok(collector.into_needed_ranges())
}

/// What is left of a damaged record.
#[derive(Clone, Copy)]
struct RecordCondition {
    is_readable: bool,
    is_restorable: bool,
    has_valid_lengths: bool,
}

impl RecordCondition {
    const DESTROYED: Self = Self {
        is_readable: false,
        is_restorable: false,
        has_valid_lengths: false,
    };
}

/// Collects the damaged ranges that a scan of the commit log meets.
#[derive(Default)]
struct DamageCollector {
    /// The log files with their start offsets, in ascending order.
    files: Vec<(i64, StorePath)>,
    ranges: Vec<DamagedRange>,
    /// Only this many of the first ranges need a repair. Each of them is followed by an intact
    /// record, or contains a record that is restorable or that would stop a reader of the broker.
    needed_range_count: usize,
    /// The store time of the last intact message.
    store_timestamp: i64,
}

impl DamageCollector {
    fn into_needed_ranges(mut self) -> Vec<DamagedRange> {
        self.ranges.truncate(self.needed_range_count);
        self.ranges
    }

    /// Returns the start offset and the path of the last file that begins at or before `offset`.
    fn file_at(&self, offset: i64) -> Option<&(i64, StorePath)> {
        let next_file = self.files.partition_point(|(start, _)| *start <= offset);
        self.files.get(next_file.checked_sub(1)?)
    }

    /// Adds a record as intact or as damaged. Returns true if it is intact or can be restored.
    #[inline]
    fn add_record(&mut self, record: &Record<'_>, with_property_crc: bool) -> bool {
        // Treat a record of the schedule, timer or op topic as damaged if its routing properties
        // are zeroed, because the broker's reader of that topic would stop at it. In other topics
        // an application can still use the body.
        if has_zeroed_routing_properties(record) {
            self.add_damage(record.offset..record.end(), RecordCondition::DESTROYED);
            // Recovery keeps such a record even if it is the last one.
            self.needed_range_count = self.ranges.len();
            return false;
        }
        if record.is_readable() && !record::is_rejected(record, with_property_crc) {
            self.add_intact(record.store_timestamp);
            return true;
        }
        let restored = record::restore_record(record.bytes, record.offset, with_property_crc);
        let condition = RecordCondition {
            is_readable: record.is_readable(),
            is_restorable: restored.is_some(),
            has_valid_lengths: record.has_valid_lengths,
        };
        self.add_damage(record.offset..record.end(), condition);
        condition.is_restorable
    }

    fn add_intact(&mut self, store_timestamp: Option<i64>) {
        self.needed_range_count = self.ranges.len();
        self.store_timestamp = store_timestamp.unwrap_or(self.store_timestamp);
    }

    /// Adds the log offsets of a damaged record as a separate range. A range that is too short for
    /// a record is merged with its neighbour.
    fn add_damage(&mut self, offsets: Range<i64>, condition: RecordCondition) {
        let Some((file_start, path)) = self.file_at(offsets.start) else {
            // The log has no files, so there is nothing to write a repair to.
            return;
        };
        let range = DamagedRange {
            file: path.clone(),
            file_start: *file_start,
            from: offsets.start,
            to: offsets.end,
            store_timestamp: self.store_timestamp,
            is_readable: condition.is_readable,
            has_proven_end: condition.is_restorable && condition.has_valid_lengths,
        };
        match self.ranges.last_mut() {
            Some(last) if last.must_merge_with(&range) => {
                last.to = range.to;
                last.is_readable = false;
            }
            _ => self.ranges.push(range),
        }
        // A restored record is intact, so the scan must pass all damage up to it.
        if condition.is_restorable {
            self.needed_range_count = self.ranges.len();
        }
    }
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
    unlocated: &'h mut Vec<(Range<i64>, &'l Loss)>,
    commits: &'h mut CommittedTransactions,
    repair: &'h mut Repair,
}

impl DamagedRangePatcher<'_, '_> {
    /// Returns the size of the shortest valid filler record.
    fn min_filler_size(&self) -> i64 {
        filler::min_filler_size("", self.with_property_crc)
    }

    /// Adds the edits for the entire damaged range. `located` yields the lost messages whose log
    /// offsets are in the range, in ascending order.
    fn patch_range<'l>(
        &mut self,
        located: impl Iterator<Item = &'l Loss>,
    ) -> Result<(), ReadError> {
        let end = self.damage.to.min(self.file_end);
        let start = self.damage.from;

        // The range may be a single record that can be restored.
        let mut located = located.peekable();
        let loss_at_start = located
            .peek()
            .copied()
            .filter(|loss| loss.physical_offset == Some(start));
        if self.try_restore_record(start, end.saturating_sub(start), loss_at_start)? {
            return Ok(());
        }

        let offset = self.patch_located_messages(located, start, end)?;
        if end < self.file_end {
            return self.fill_range(offset, end);
        }
        // The damage reaches the end of the file, so a blank record can cover the rest.
        let fillers_limit = end.saturating_sub(BLANK_RECORD_BYTES);
        let fillers_end = self.write_fillers_for_unlocated_messages(offset, fillers_limit)?;
        self.write_blank(fillers_end);
        Ok(())
    }

    /// Patches the `located` messages in `start..end`, and the gaps before them. Returns the log
    /// offset up to which the range is patched.
    fn patch_located_messages<'l>(
        &mut self,
        located: impl Iterator<Item = &'l Loss>,
        start: i64,
        end: i64,
    ) -> Result<i64, ReadError> {
        let mut offset = start;
        for loss in located {
            let (Some(record_start), Some(size)) = (loss.physical_offset, loss.size.map(long_of))
            else {
                continue;
            };
            let record_end = record_start.saturating_add(size);
            // The locations come from queue entries, which can contradict each other. Skip a
            // message that would leave a gap too small for a record.
            let leaves_fillable_gaps =
                self.is_fillable(offset, record_start) && self.is_fillable(record_end, end);
            if leaves_fillable_gaps && size >= self.min_filler_size() {
                self.fill_range(offset, record_start)?;
                self.restore_or_fill(record_start, size, Some(loss))?;
                offset = record_end;
            }
        }

        Ok(offset)
    }

    fn is_fillable(&self, from: i64, to: i64) -> bool {
        let gap = to.saturating_sub(from);
        gap == 0 || gap >= self.min_filler_size()
    }

    /// Writes a minimal filler record for each lost message whose log offset is unknown but may be
    /// `from`, as long as it fits before `to`. Those messages are removed from `self.unlocated`.
    /// Returns the log offset at which the fillers end.
    fn write_fillers_for_unlocated_messages(
        &mut self,
        from: i64,
        to: i64,
    ) -> Result<i64, ReadError> {
        let mut offset = from;
        let mut still_unlocated = Vec::new();
        for (possible_offsets, loss) in std::mem::take(self.unlocated) {
            let min_size = filler::min_filler_size(&loss.topic, self.with_property_crc);
            let remaining = to.saturating_sub(offset);
            if !possible_offsets.contains(&from) || min_size > remaining {
                still_unlocated.push((possible_offsets, loss));
                continue;
            }
            // An op record needs extra space for the offsets of the half messages that it lists.
            let mut size = if loss.topic == topics::OP {
                min_size.saturating_add(OP_BODY_BYTES)
            } else {
                min_size
            };
            // The filler takes the rest of the range if that would be too small for another record.
            if !self.is_fillable(offset.saturating_add(size), to) {
                size = remaining;
            }
            self.write_filler(offset, size, Some(loss))?;
            offset = offset.saturating_add(size);
        }
        *self.unlocated = still_unlocated;
        Ok(offset)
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
        if left >= BLANK_RECORD_BYTES
            && let Ok(size) = i32::try_from(left)
        {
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

    /// Restores the record of `size` bytes at the log offset `offset`, and returns true if that was
    /// possible. `loss` is the message that is known to have been there.
    fn try_restore_record(
        &mut self,
        offset: i64,
        size: i64,
        loss: Option<&Loss>,
    ) -> Result<bool, ReadError> {
        let DamagedRange {
            file, file_start, ..
        } = self.damage;
        let parsed = records::read_record_at(&mut self.window, file, *file_start, offset)?;
        // Restoring cannot bring back zeroed properties, so such a record needs a filler.
        if parsed.is_some_and(|record| has_zeroed_routing_properties(&record)) {
            return Ok(false);
        }

        // A damaged range can span a file, so read no more of it than one record can take.
        let len = usize_of(pos_of(size.min(MAX_FILLER_SIZE)));
        let file_offset = self.file_offset(offset);
        let available = self.window.bytes_at(file_offset, len)?;
        let damaged = available.get(..len).unwrap_or(available);
        // A queue entry also shows the record's topic, queue id and queue offset.
        let restored = loss
            .filter(|loss| loss.evidence == LossEvidence::Unit)
            .map(QueueFields::of_loss)
            .and_then(|queue| {
                record::restore_with_queue_fields(damaged, offset, queue, self.with_property_crc)
            })
            .or_else(|| record::restore_record(damaged, offset, self.with_property_crc));
        let Some(restored) = restored else {
            return Ok(false);
        };

        let writes = Edit::write_over(file, file_offset, damaged, &restored);
        self.repair.edits.extend(writes);
        // Only a message that could not be read before counts as restored.
        if !self.damage.is_readable {
            self.repair.restores = self.repair.restores.saturating_add(1);
        }
        Ok(true)
    }

    /// Overwrites `size` bytes at the log offset `offset` with a filler record. The filler takes
    /// the place of `message` in its queue, or is in no queue if `message` is `None`.
    fn write_filler(
        &mut self,
        offset: i64,
        size: i64,
        message: Option<&Loss>,
    ) -> Result<(), ReadError> {
        // A repair with a filler no longer only restores records.
        self.repair.id = BRIDGE.to_owned();
        // The filler for an op record lists the committed half messages, so that the broker does
        // not commit them again.
        let decided = if message.is_some_and(|message| message.topic == topics::OP) {
            self.commits.take_before(offset, self.offsets_per_op)
        } else {
            Vec::new()
        };
        let filler = Filler {
            offset,
            size,
            store_timestamp: self.damage.store_timestamp,
            message,
            decided: &decided,
            with_property_crc: self.with_property_crc,
        };
        let file_offset = self.file_offset(offset);
        let damaged = self.window.bytes_at(file_offset, usize_of(pos_of(size)))?;
        let patch = filler.patch(damaged);
        let end = offset.saturating_add(size);
        let back_offset = end.saturating_sub(long_len(patch.back.len()));
        self.write(offset, patch.front);
        self.write(back_offset, patch.back);
        Ok(())
    }

    /// Converts a log offset to an offset in the damaged file.
    fn file_offset(&self, log_offset: i64) -> u64 {
        pos_of(log_offset.saturating_sub(self.damage.file_start))
    }

    fn write(&mut self, at: i64, bytes: Vec<u8>) {
        self.repair.edits.push(Edit::write(
            self.damage.file.clone(),
            self.file_offset(at),
            bytes,
        ));
    }
}
