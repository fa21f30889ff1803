//! Truncates the consume queues to the end of the commit log (`truncateDirtyLogicFiles`), or
//! deletes them if there is no log (`destroyLogics`).

use super::consume_queues::{ConsumeQueue, QueueEntryReader, write_position_change};
use crate::decode::num::pos_of;
use crate::facts;
use crate::recovery::replay::trace::{Change, LaneEnd, LaneMove};
use crate::recovery::{Fact, Location, Rule};
use crate::rocketmq::format::consume_queue::{UNIT, UNIT_U64, Unit};
use crate::rocketmq::format::layout;
use crate::rocketmq::release::QueueEnd;
use crate::rocketmq::rules;
use crate::rocketmq::startup::common::mapped_file_queue::MappedFile;
use crate::rocketmq::startup::common::store_log::lines;
use crate::rocketmq::startup::{StartupContext, StartupResult};
use crate::store::overlay::FileNo;

impl StartupContext<'_> {
    /// Removes from every queue the entries that point at or after `phy_offset`, working backwards
    /// from its last file (`truncateDirtyLogicFiles`).
    pub(crate) fn truncate_dirty_logic_files(&mut self, phy_offset: i64) -> StartupResult {
        if self.rocksdb.is_some() {
            return self.truncate_rocksdb_queues(phy_offset);
        }
        for queue_index in self.queues.indices_in_broker_order() {
            self.truncate_queue_and_record(queue_index, phy_offset)?;
        }
        Ok(())
    }

    /// Truncates one queue, counts the entries that it loses, and records the result in the trace.
    fn truncate_queue_and_record(&mut self, queue_index: usize, phy_offset: i64) -> StartupResult {
        let Some(queue) = self.queues.get(queue_index) else {
            return Ok(());
        };
        let before = queue.end();
        let first_entry = queue.first_in_files();
        let stop = self.truncate_queue(queue_index, phy_offset)?;
        let Some(queue) = self.queues.get_mut(queue_index) else {
            return Ok(());
        };
        let after = queue.end();
        let lost = count_removed_entries(before, after, first_entry);
        queue.cut = queue.cut.saturating_add(pos_of(lost));
        let end_changes = queue_end_diagram_changes(queue.lane, before, after, lost, LaneMove::Cut);
        let Some(stop) = stop else {
            self.dispatched.changes.extend(end_changes);
            return Ok(());
        };
        let changes: Vec<Change> = stop.change.into_iter().chain(end_changes).collect();
        // A queue that lost no entries gets no trace step of its own. The reason why its truncation
        // stopped is only counted.
        if changes.is_empty() {
            self.dispatched.count_rule_application(stop.rule);
            return Ok(());
        }
        let location = Location::before(&self.disk.path(stop.file), stop.position, UNIT_U64);
        let facts = facts! {
            queue = Fact::queue(queue.key.label()),
            cut = lost,
            entries = after.entries,
            offset = phy_offset,
        };
        self.record_step(stop.rule, Some(location), facts, changes);
        Ok(())
    }

    /// Truncates one queue, deleting files from its end until one is kept
    /// (`ConsumeQueue#truncateDirtyLogicFiles`). Returns `None` if no file is left.
    fn truncate_queue(
        &mut self,
        queue_index: usize,
        phy_offset: i64,
    ) -> StartupResult<Option<TruncationStop>> {
        let max_offset = match self.settings.release.policy().queue_end {
            QueueEnd::MessageBegins => phy_offset.wrapping_sub(1),
            QueueEnd::MessageEnds => phy_offset,
        };
        if let Some(queue) = self.queues.get_mut(queue_index) {
            queue.max_physic_offset = max_offset;
        }
        let mut has_deleted_file = false;
        while let Some(queue) = self.queues.get(queue_index)
            && let Some(last_file) = queue.files.files.last()
        {
            let scan = self.scan_last_file(queue, last_file, phy_offset)?;
            let holds_one_entry = queue.files.file_size <= UNIT;
            if let Some(entry) = scan.sole_entry
                && self.rule_applies(&rules::LOGIC_GOES_TOO, has_deleted_file && holds_one_entry)
            {
                // This file is valid and holds only one entry. The broker deletes it anyway,
                // because its "delete this file" flag is still set from deleting a later file.
                if let Some(queue) = self.queues.get_mut(queue_index) {
                    queue.max_physic_offset = entry.end();
                }
                self.delete_last_file(queue_index, &rules::LOGIC_GOES_TOO, entry.offset);
            } else if let Some(entry) = scan.first_dirty {
                has_deleted_file = true;
                self.delete_last_file(queue_index, &rules::LOGIC_FIRST_DIRTY, entry.offset);
            } else {
                return self.truncate_last_file(queue_index, &scan);
            }
        }
        Ok(None)
    }

    /// Moves the end of a queue to where the scan of its last file stopped.
    fn truncate_last_file(
        &mut self,
        queue_index: usize,
        scan: &LastFileScan,
    ) -> StartupResult<Option<TruncationStop>> {
        let may_hang = self.is_rule_enabled(&rules::LOGIC_ENDLESS);
        let Some(queue) = self.queues.get_mut(queue_index) else {
            return Ok(None);
        };
        if let Some(max) = scan.max_physic_offset {
            queue.max_physic_offset = max;
        }
        let holds_one_entry = queue.files.file_size <= UNIT;
        let Some(file) = queue.files.last_mut() else {
            return Ok(None);
        };
        let change =
            (file.wrote != scan.wrote).then(|| write_position_change(file, file.wrote, scan.wrote));
        file.wrote = scan.wrote;
        file.flushed = scan.wrote;
        if scan.kept_invalid_first {
            self.dispatched
                .count_rule_application(&rules::LOGIC_FIRST_KEPT);
        }
        let (rule, position) = match scan.stopped_by {
            Some((_, position)) if scan.kept_invalid_first => (&rules::LOGIC_FIRST_KEPT, position),
            Some(stop) => stop,
            // If queue files hold only one entry, the broker reads the last file to its end without
            // meeting a stop condition. It then picks the same file again, and loops forever.
            None if may_hang && holds_one_entry => {
                let facts = facts! { queue = Fact::queue(queue.key.label()) };
                return Err(self.record_startup_hang(&rules::LOGIC_ENDLESS, None, facts));
            }
            // The broker read the entire file without finding an entry to truncate. If the queue's
            // end moved anyway, the cause is the file's first entry, which the broker does not
            // validate.
            None => (&rules::LOGIC_FIRST_KEPT, 0),
        };
        Ok(Some(TruncationStop {
            rule,
            file: file.file,
            position,
            change,
        }))
    }

    fn delete_last_file(&mut self, no: usize, rule: &'static Rule, offset: i64) {
        let Some(queue) = self.queues.get_mut(no) else {
            return;
        };
        let label = queue.key.label();
        if let Some(gone) = queue.files.files.pop() {
            // The log line shows write and flush positions of 0, because the broker resets them
            // before it reads the file's first entry.
            let path = self.disk.path(gone.file);
            self.log_file_deletion(&path, 0, 0);
            self.store_log
                .print(&lines::LOGIC_FILE_DESTROYED, || facts! { path = &path });
            self.delete_mapped_file(
                &gone,
                rule,
                facts! { queue = Fact::queue(label), offset = offset },
            );
        }
    }

    /// Reads a queue's last file up to the first entry that is invalid or points at or after
    /// `phy_offset`.
    fn scan_last_file(
        &self,
        queue: &ConsumeQueue,
        file: &MappedFile,
        phy_offset: i64,
    ) -> StartupResult<LastFileScan> {
        let mut reader = QueueEntryReader::new(self.disk.reader(file.file));
        let mut scan = LastFileScan::default();
        // Shortcut: the file's cached summary shows that its leading entries all point before
        // `phy_offset`. They are kept, so resume reading at the last of them.
        if let Some(summary) =
            queue.cached_summary_if_before_offset(phy_offset, file.file, &self.disk)
        {
            scan.wrote = summary.units.saturating_sub(1).saturating_mul(UNIT);
            reader.at = pos_of(scan.wrote.into());
        }
        while scan.wrote < queue.files.file_size {
            let position = reader.at;
            let Some(entry) = reader.next()? else {
                break;
            };
            let is_first = position == 0;
            let is_dirty = entry.offset >= phy_offset;
            if is_first && self.rule_applies(&rules::LOGIC_FIRST_DIRTY, is_dirty) {
                scan.first_dirty = Some(entry);
                break;
            }
            if is_first && !entry.is_valid() {
                if !self.is_rule_enabled(&rules::LOGIC_FIRST_KEPT) {
                    scan.stopped_by = Some((&rules::LOGIC_UNIT_BAD, position));
                    break;
                }
                // The broker accepts the first entry without checking its size or the sign of its
                // offset.
                scan.kept_invalid_first = true;
            }
            if !is_first && self.rule_applies(&rules::LOGIC_UNIT_BAD, !entry.is_valid()) {
                scan.stopped_by = Some((&rules::LOGIC_UNIT_BAD, position));
                break;
            }
            if !is_first && self.rule_applies(&rules::LOGIC_UNIT_DIRTY, is_dirty) {
                scan.stopped_by = Some((&rules::LOGIC_UNIT_DIRTY, position));
                break;
            }
            scan.sole_entry = is_first.then_some(entry);
            scan.wrote = scan.wrote.saturating_add(UNIT);
            scan.max_physic_offset = Some(self.max_physic_offset_for(entry));
        }
        Ok(scan)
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
            let Some(queue) = self.queues.get_mut(queue_index) else {
                continue;
            };
            let before = queue.end();
            let lost = count_removed_entries(before, LaneEnd::EMPTY, queue.first_in_files());
            queue.max_physic_offset = -1;
            queue.min_logic_offset = 0;
            queue.files.flushed_where = 0;
            let files = std::mem::take(&mut queue.files.files);
            queue.cut = queue.cut.saturating_add(pos_of(lost));
            let lane = queue.lane;
            for file in files {
                self.log_mapped_file_deletion(&file);
                changes.push(Change::Deleted { file: file.on_map });
                self.disk.delete(file.file);
            }
            self.destroy_extension(queue_index);
            changes.extend(queue_end_diagram_changes(
                lane,
                before,
                LaneEnd::EMPTY,
                lost,
                LaneMove::Destroyed,
            ));
        }
        self.record_step(
            &rules::NO_LOG,
            Some(Location::missing(&layout::commit_log_dir())),
            facts! { queues = self.queues.len() },
            changes,
        );
    }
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
    lost: i64,
    how: LaneMove,
) -> impl Iterator<Item = Change> {
    let cut = LaneEnd {
        entries: from.entries.saturating_sub(lost),
        ..to
    };
    let cut = if lost > 0 { cut } else { from };
    [(from, cut, how), (cut, to, LaneMove::Read)]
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
    wrote: i32,
    max_physic_offset: Option<i64>,
    first_dirty: Option<Unit>,
    /// The file's entry, if it has exactly one.
    sole_entry: Option<Unit>,
    kept_invalid_first: bool,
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
