//! Truncates the consume queues to the end of the commit log (`truncateDirtyLogicFiles`), or
//! deletes them if there is no log (`destroyLogics`).

use super::consume_queues::{ConsumeQueue, QueueEntryReader, write_position_change};
use crate::format::consume_queue::{UNIT, UNIT_U64, Unit};
use crate::format::layout;
use crate::release::QueueEnd;
use crate::rules;
use crate::startup::common::mapped_file_queue::MappedFile;
use crate::startup::common::store_log::lines;
use crate::startup::{NO_OFFSET, StartupContext, StartupResult};
use storescope_bytes::store::overlay::FileNo;
use storescope_model::facts;
use storescope_model::replay::trace::{Change, LaneEnd, LaneMove};
use storescope_model::{Fact, Location, Rule};

impl StartupContext<'_> {
    /// Removes from every queue the entries that point at or after `log_end`, working backwards
    /// from its last file (`truncateDirtyLogicFiles`).
    pub(crate) fn truncate_dirty_logic_files(&mut self, log_end: i64) -> StartupResult {
        if self.rocksdb.is_some() {
            return self.truncate_rocksdb_queues(log_end);
        }
        for queue_index in self.queues.indices_in_broker_order() {
            self.truncate_queue_and_record(queue_index, log_end)?;
        }
        Ok(())
    }

    /// Truncates one queue, counts the entries that it loses, and records the result in the trace.
    fn truncate_queue_and_record(&mut self, queue_index: usize, log_end: i64) -> StartupResult {
        let Some(queue) = self.queues.get(queue_index) else {
            return Ok(());
        };
        let before = queue.end();
        let first_entry = queue.first_in_files();
        let stop = self.truncate_queue(queue_index, log_end)?;
        let Some(queue) = self.queues.get_mut(queue_index) else {
            return Ok(());
        };
        let after = queue.end();
        let removed_entries = count_removed_entries(before, after, first_entry);
        queue.add_truncated_entries(removed_entries);
        let end_changes =
            queue_end_diagram_changes(queue.lane, before, after, removed_entries, LaneMove::Cut);
        let Some(stop) = stop else {
            // No file is left. Each deletion has its own step, and the next step shows the new end.
            self.dispatched.changes.extend(end_changes);
            return Ok(());
        };
        let changes: Vec<Change> = stop.change.into_iter().chain(end_changes).collect();
        // An unchanged queue gets no trace step of its own. The reason why its truncation stopped
        // is only counted.
        if changes.is_empty() {
            self.dispatched.count_rule_application(stop.rule);
            return Ok(());
        }
        let location = Location::before(&self.disk.path(stop.file), stop.position, UNIT_U64);
        let facts = facts! {
            queue = Fact::queue(queue.key.label()),
            cut = removed_entries,
            entries = after.entries,
            offset = log_end,
        };
        self.record_step(stop.rule, Some(location), facts, changes);
        Ok(())
    }

    /// Truncates one queue, deleting files from its end until one is kept
    /// (`ConsumeQueue#truncateDirtyLogicFiles`). Returns `None` if no file is left.
    fn truncate_queue(
        &mut self,
        queue_index: usize,
        log_end: i64,
    ) -> StartupResult<Option<TruncationStop>> {
        // This value of `maxPhysicOffset` remains only if no entry is accepted below.
        let max_offset = match self.settings.release.policy().queue_end {
            QueueEnd::MessageBegins => log_end.wrapping_sub(1),
            QueueEnd::MessageEnds => log_end,
        };
        if let Some(queue) = self.queues.get_mut(queue_index) {
            queue.max_physic_offset = max_offset;
        }
        let mut has_deleted_file = false;
        while let Some(queue) = self.queues.get(queue_index)
            && let Some(last_file) = queue.files.files.last()
        {
            let scan = self.scan_last_file(queue, last_file, log_end)?;
            let is_deleted_too = has_deleted_file && has_one_entry_per_file(queue);
            if let Some(entry) = scan.last_kept_entry
                && self.rule_applies(&rules::LOGIC_GOES_TOO, is_deleted_too)
            {
                // This file is valid and holds only one entry. The broker deletes it anyway,
                // because its "delete this file" flag is still set from deleting a later file.
                if let Some(queue) = self.queues.get_mut(queue_index) {
                    queue.max_physic_offset = entry.end();
                }
                self.delete_last_file(queue_index, &rules::LOGIC_GOES_TOO, entry.offset);
            } else if let Some(entry) = scan.dirty_first_entry {
                has_deleted_file = true;
                self.delete_last_file(queue_index, &rules::LOGIC_FIRST_DIRTY, entry.offset);
            } else {
                return self.truncate_last_file(queue_index, &scan);
            }
        }
        Ok(None)
    }

    /// Moves the end of a queue to where the scan of its last file stopped, and returns the reason
    /// for stopping there, or `None` if the queue has no file. Fails if the broker would scan that
    /// file forever.
    fn truncate_last_file(
        &mut self,
        queue_index: usize,
        scan: &LastFileScan,
    ) -> StartupResult<Option<TruncationStop>> {
        let max_physic_offset = scan
            .last_kept_entry
            .map(|entry| self.max_physic_offset_for(entry));
        let Some(queue) = self.queues.get_mut(queue_index) else {
            return Ok(None);
        };
        if let Some(max) = max_physic_offset {
            queue.max_physic_offset = max;
        }
        let Some(file) = queue.files.last_mut() else {
            return Ok(None);
        };
        let change = (file.wrote != scan.kept_len)
            .then(|| write_position_change(file, file.wrote, scan.kept_len));
        file.wrote = scan.kept_len;
        file.flushed = scan.kept_len;
        let file_number = file.file;
        if scan.kept_invalid_first {
            self.dispatched
                .count_rule_application(&rules::LOGIC_FIRST_KEPT);
        }
        let (rule, position) = self.truncation_stop_reason(queue_index, scan)?;
        Ok(Some(TruncationStop {
            rule,
            file: file_number,
            position,
            change,
        }))
    }

    /// Returns the rule that ended the scan of a queue's last file, and the position of the entry
    /// that it applies to.
    fn truncation_stop_reason(
        &mut self,
        queue_index: usize,
        scan: &LastFileScan,
    ) -> StartupResult<(&'static Rule, u64)> {
        let queue = self.queues.get(queue_index);
        let holds_one_entry = queue.is_some_and(has_one_entry_per_file);
        Ok(match scan.stopped_by {
            Some((_, position)) if scan.kept_invalid_first => (&rules::LOGIC_FIRST_KEPT, position),
            Some(stop) => stop,
            // If queue files hold only one entry, the broker reads the last file to its end without
            // meeting a stop condition. It then picks the same file again, and loops forever.
            None if self.rule_applies(&rules::LOGIC_ENDLESS, holds_one_entry) => {
                let facts = facts! { queue = self.queue_label_fact(queue_index) };
                return Err(self.record_startup_hang(&rules::LOGIC_ENDLESS, None, facts));
            }
            // The broker read the entire file without finding an entry to truncate. If the queue's
            // end moved anyway, the cause is the file's first entry, which the broker does not
            // validate.
            None => (&rules::LOGIC_FIRST_KEPT, 0),
        })
    }

    fn delete_last_file(&mut self, queue_index: usize, rule: &'static Rule, offset: i64) {
        let Some(queue) = self.queues.get_mut(queue_index) else {
            return;
        };
        let label = queue.key.label();
        if let Some(removed) = queue.files.files.pop() {
            // The log line shows write and flush positions of 0, because the broker resets them
            // before it reads the file's first entry.
            let path = self.disk.path(removed.file);
            self.log_file_deletion(&path, 0, 0);
            self.store_log
                .print(&lines::LOGIC_FILE_DESTROYED, || facts! { path = &path });
            self.delete_mapped_file(
                &removed,
                rule,
                facts! { queue = Fact::queue(label), offset = offset },
            );
        }
    }

    /// Reads a queue's last file up to the first entry that is invalid or points at or after
    /// `log_end`. Like the broker, it keeps an invalid entry at the very start of the file.
    fn scan_last_file(
        &self,
        queue: &ConsumeQueue,
        file: &MappedFile,
        log_end: i64,
    ) -> StartupResult<LastFileScan> {
        let mut reader = QueueEntryReader::new(self.disk.reader(file.file));
        let mut scan = LastFileScan::default();
        // The leading entries that point before `log_end` are kept, and need not be read.
        let kept = queue.summarized(file, &self.disk).prefix_before(log_end);
        scan.kept_len = kept.units.saturating_mul(UNIT);
        scan.last_kept_entry = kept.last;
        reader.at = kept.bytes();
        while scan.kept_len < queue.files.file_size {
            let position = reader.at;
            let Some(entry) = reader.next()? else {
                break;
            };
            let is_first = position == 0;
            let is_dirty = entry.offset >= log_end;
            if is_first && self.rule_applies(&rules::LOGIC_FIRST_DIRTY, is_dirty) {
                scan.dirty_first_entry = Some(entry);
                break;
            }
            if let Some(rule) = self.rule_ending_queue_at(entry, position, log_end) {
                scan.stopped_by = Some((rule, position));
                break;
            }
            if is_first {
                scan.kept_invalid_first = !entry.is_valid();
            }
            scan.last_kept_entry = Some(entry);
            scan.kept_len = scan.kept_len.saturating_add(UNIT);
        }
        Ok(scan)
    }

    /// Returns the rule by which truncation ends a queue at the entry at `position` in its last
    /// file, or `None` if the entry is kept.
    #[inline]
    fn rule_ending_queue_at(
        &self,
        entry: Unit,
        position: u64,
        log_end: i64,
    ) -> Option<&'static Rule> {
        if position == 0 {
            // The broker accepts the first entry without checking its size or the sign of its
            // offset.
            let is_kept = entry.is_valid() || self.is_rule_enabled(&rules::LOGIC_FIRST_KEPT);
            return (!is_kept).then_some(&rules::LOGIC_UNIT_BAD);
        }
        if self.rule_applies(&rules::LOGIC_UNIT_BAD, !entry.is_valid()) {
            return Some(&rules::LOGIC_UNIT_BAD);
        }
        self.rule_applies(&rules::LOGIC_UNIT_DIRTY, entry.offset >= log_end)
            .then_some(&rules::LOGIC_UNIT_DIRTY)
    }

    /// Deletes all consume queues because there is no commit log (`destroyLogics`).
    pub(crate) fn destroy_logics(&mut self) {
        self.store_log.print_without_values(&lines::NO_LOG);
        if self.rocksdb.is_some() {
            self.destroy_rocksdb_queues();
        }
        self.destroy_rocksdb_copy();
        let mut changes = Vec::new();
        for queue_index in self.queues.indices_in_broker_order() {
            self.destroy_queue(queue_index, &mut changes);
        }
        self.record_step(
            &rules::NO_LOG,
            Some(Location::missing(&layout::commit_log_dir())),
            facts! { queues = self.queues.len() },
            changes,
        );
    }

    /// Deletes a queue's files and extension files, resets its offsets, and adds the effects on the
    /// diagram of the store to `changes`.
    fn destroy_queue(&mut self, queue_index: usize, changes: &mut Vec<Change>) {
        let Some(queue) = self.queues.get_mut(queue_index) else {
            return;
        };
        let before = queue.end();
        let removed_entries = count_removed_entries(before, LaneEnd::EMPTY, queue.first_in_files());
        queue.max_physic_offset = NO_OFFSET;
        queue.min_logic_offset = 0;
        queue.files.flushed_where = 0;
        let files = std::mem::take(&mut queue.files.files);
        queue.add_truncated_entries(removed_entries);
        let lane = queue.lane;
        for file in files {
            self.log_mapped_file_deletion(&file);
            changes.push(Change::Deleted {
                file: file.diagram_index,
            });
            self.disk.delete(file.file);
        }
        self.destroy_extension(queue_index);
        changes.extend(queue_end_diagram_changes(
            lane,
            before,
            LaneEnd::EMPTY,
            removed_entries,
            LaneMove::Destroyed,
        ));
    }
}

fn has_one_entry_per_file(queue: &ConsumeQueue) -> bool {
    queue.files.file_size <= UNIT
}

/// Counts the entries removed when a queue's end moves from `before` to `after`. No entries existed
/// before queue offset `first`.
fn count_removed_entries(before: LaneEnd, after: LaneEnd, first: i64) -> i64 {
    let kept = after.entries.max(first);
    before.entries.saturating_sub(kept).max(0)
}

/// Returns the changes to the diagram of the store when a queue's end moves. A queue that loses all
/// its files restarts at offset 0.
fn queue_end_diagram_changes(
    lane: usize,
    from: LaneEnd,
    to: LaneEnd,
    removed_entries: i64,
    how: LaneMove,
) -> impl Iterator<Item = Change> {
    let truncated = LaneEnd {
        entries: from.entries.saturating_sub(removed_entries),
        ..to
    };
    let truncated = if removed_entries > 0 { truncated } else { from };
    [(from, truncated, how), (truncated, to, LaneMove::Read)]
        .into_iter()
        .filter(|(from, to, _)| from != to)
        .map(move |(from, to, how)| Change::Lane {
            lane,
            from,
            to,
            how,
        })
}

/// The result of scanning a queue's last file during truncation.
#[derive(Default)]
struct LastFileScan {
    /// The length in bytes of the entries that are kept.
    kept_len: i32,
    /// The first entry, if it points at or after the end of the log. The file is then deleted.
    dirty_first_entry: Option<Unit>,
    /// The last entry that is kept.
    last_kept_entry: Option<Unit>,
    /// True if the first entry is kept although it is invalid.
    kept_invalid_first: bool,
    /// The rule that ended the scan before the end of the file, and the entry's position.
    stopped_by: Option<(&'static Rule, u64)>,
}

/// Why and where the truncation of a queue stopped, with the resulting change to the diagram of
/// the store.
struct TruncationStop {
    rule: &'static Rule,
    file: FileNo,
    position: u64,
    change: Option<Change>,
}
