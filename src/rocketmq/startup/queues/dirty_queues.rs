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
        for no in self.queues.indices_in_broker_order() {
            let was = self.queues.get(no);
            let was = was.map(|queue| (queue.end(), queue.first_in_files()));
            let stopped = self.truncate_queue(no, phy_offset)?;
            let (Some((before, first)), Some(queue)) = (was, self.queues.get_mut(no)) else {
                continue;
            };
            let after = queue.end();
            let lost = count_removed_entries(before, after, first);
            queue.cut = queue.cut.saturating_add(pos_of(lost));
            let (label, lane) = (queue.key.label(), queue.lane);
            if let Some(stopped) = stopped {
                let mut changes = stopped.changes;
                changes.extend(queue_end_diagram_changes(
                    lane,
                    before,
                    after,
                    (lost, LaneMove::Cut),
                ));
                // A queue that lost no entries gets no trace step of its own. The reason why its
                // truncation stopped is only counted.
                if changes.is_empty() {
                    self.dispatched.count_rule_application(stopped.rule);
                    continue;
                }
                let place = stopped
                    .file
                    .map(|(file, at)| Location::before(&self.disk.path(file), at, UNIT_U64));
                self.record_step(
                    stopped.rule,
                    place,
                    facts! {
                        queue = Fact::queue(label),
                        cut = lost,
                        entries = after.entries,
                        offset = phy_offset,
                    },
                    changes,
                );
            } else {
                let moves = queue_end_diagram_changes(lane, before, after, (lost, LaneMove::Cut));
                self.dispatched.changes.extend(moves);
            }
        }
        Ok(())
    }

    /// Truncates one queue (`ConsumeQueue#truncateDirtyLogicFiles`).
    fn truncate_queue(
        &mut self,
        no: usize,
        phy_offset: i64,
    ) -> StartupResult<Option<TruncationStop>> {
        let max_offset = match self.settings.release.policy().queue_end {
            QueueEnd::MessageBegins => phy_offset.wrapping_sub(1),
            QueueEnd::MessageEnds => phy_offset,
        };
        if let Some(queue) = self.queues.get_mut(no) {
            queue.max_physic_offset = max_offset;
        }
        let mut deleted = false;
        loop {
            let Some(queue) = self.queues.get(no) else {
                return Ok(None);
            };
            let label = queue.key.label();
            let size = queue.files.file_size;
            let Some(last) = queue.files.files.last().cloned() else {
                return Ok(None);
            };
            let scanned = self.scan_last_file(queue, &last, phy_offset)?;
            let is_also_deleted =
                deleted && size <= UNIT && self.is_rule_enabled(&rules::LOGIC_GOES_TOO);
            if let Some(unit) = scanned.sole_entry.filter(|_| is_also_deleted) {
                // This file is valid and holds only one entry. The broker deletes it anyway,
                // because its "delete this file" flag is still set from deleting a later file.
                if let Some(queue) = self.queues.get_mut(no) {
                    queue.max_physic_offset = unit.end();
                }
                self.delete_last_file(no, &rules::LOGIC_GOES_TOO, unit.offset);
                continue;
            }
            if let Some(first) = scanned.first_dirty {
                deleted = true;
                self.delete_last_file(no, &rules::LOGIC_FIRST_DIRTY, first.offset);
                continue;
            }
            let Some(queue) = self.queues.get_mut(no) else {
                return Ok(None);
            };
            if let Some(max) = scanned.max_physic_offset {
                queue.max_physic_offset = max;
            }
            let mut changes = Vec::new();
            if let Some(file) = queue.files.last_mut() {
                if file.wrote != scanned.wrote {
                    changes.push(write_position_change(file, file.wrote, scanned.wrote));
                }
                file.wrote = scanned.wrote;
                file.flushed = scanned.wrote;
            }
            if scanned.kept_invalid_first {
                self.dispatched
                    .count_rule_application(&rules::LOGIC_FIRST_KEPT);
            }
            match scanned.stopped_by {
                Some((rule, at)) => {
                    return Ok(Some(TruncationStop {
                        rule: if scanned.kept_invalid_first {
                            &rules::LOGIC_FIRST_KEPT
                        } else {
                            rule
                        },
                        file: Some((last.file, at)),
                        changes,
                    }));
                }
                // If queue files hold only one entry, the broker reads the last file to its end
                // without meeting a stop condition. It then picks the same file again, and loops
                // forever.
                None if self.rule_applies(&rules::LOGIC_ENDLESS, size <= UNIT) => {
                    return Err(self.record_startup_hang(
                        &rules::LOGIC_ENDLESS,
                        None,
                        facts! { queue = Fact::queue(label) },
                    ));
                }
                // The broker read the whole file without finding an entry to truncate. If the
                // queue's end moved anyway, the cause is the file's first entry, which the broker
                // does not validate.
                None => {
                    return Ok(Some(TruncationStop {
                        rule: &rules::LOGIC_FIRST_KEPT,
                        file: Some((last.file, 0)),
                        changes,
                    }));
                }
            }
        }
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

    fn scan_last_file(
        &self,
        queue: &ConsumeQueue,
        file: &MappedFile,
        phy_offset: i64,
    ) -> StartupResult<LastFileScan> {
        let mut units = QueueEntryReader::new(self.disk.reader(file.file));
        let mut scanned = LastFileScan::default();
        // Shortcut: the file's cached summary shows that its leading entries all point before
        // `phy_offset`. They are kept, so resume reading at the last of them.
        if let Some(front) =
            queue.cached_summary_if_before_offset(phy_offset, file.file, &self.disk)
        {
            scanned.wrote = front.units.saturating_sub(1).saturating_mul(UNIT);
            units.at = pos_of(scanned.wrote.into());
        }
        while scanned.wrote < queue.files.file_size {
            let at = units.at;
            let Some(unit) = units.next()? else {
                break;
            };
            if at == 0 {
                if self.rule_applies(&rules::LOGIC_FIRST_DIRTY, unit.offset >= phy_offset) {
                    scanned.first_dirty = Some(unit);
                    return Ok(scanned);
                }
                // The broker accepts the first entry without checking its size or the sign of its
                // offset.
                let is_unit = unit.is_valid();
                if !is_unit {
                    if !self.is_rule_enabled(&rules::LOGIC_FIRST_KEPT) {
                        scanned.stopped_by = Some((&rules::LOGIC_UNIT_BAD, at));
                        return Ok(scanned);
                    }
                    scanned.kept_invalid_first = true;
                }
            } else if self.rule_applies(&rules::LOGIC_UNIT_BAD, !unit.is_valid()) {
                scanned.stopped_by = Some((&rules::LOGIC_UNIT_BAD, at));
                return Ok(scanned);
            } else if self.rule_applies(&rules::LOGIC_UNIT_DIRTY, unit.offset >= phy_offset) {
                scanned.stopped_by = Some((&rules::LOGIC_UNIT_DIRTY, at));
                return Ok(scanned);
            }
            scanned.sole_entry = (at == 0).then_some(unit);
            scanned.wrote = scanned.wrote.saturating_add(UNIT);
            scanned.max_physic_offset = Some(self.max_physic_offset_for(unit));
        }
        Ok(scanned)
    }

    /// Deletes all consume queues because there is no commit log (`destroyLogics`).
    pub(crate) fn destroy_logics(&mut self) {
        self.store_log.print_without_values(&lines::NO_LOG);
        if self.rocksdb.is_some() {
            self.destroy_rocksdb_queues();
        }
        self.destroy_rocksdb_copy();
        let mut changes = Vec::new();
        for no in self.queues.indices_in_broker_order() {
            let Some(queue) = self.queues.get_mut(no) else {
                continue;
            };
            let before = queue.end();
            let lost = count_removed_entries(before, LaneEnd::EMPTY, queue.first_in_files());
            queue.max_physic_offset = -1;
            queue.min_logic_offset = 0;
            queue.files.flushed_where = 0;
            let gone = std::mem::take(&mut queue.files.files);
            queue.cut = queue.cut.saturating_add(pos_of(lost));
            let lane = queue.lane;
            for file in gone {
                self.log_mapped_file_deletion(&file);
                changes.push(Change::Deleted { file: file.on_map });
                self.disk.delete(file.file);
            }
            self.destroy_extension(no);
            let destroyed = (lost, LaneMove::Destroyed);
            changes.extend(queue_end_diagram_changes(
                lane,
                before,
                LaneEnd::EMPTY,
                destroyed,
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
    (lost, how): (i64, LaneMove),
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

/// Why and where the truncation of a queue stopped, with the resulting changes to the diagram of
/// the store.
struct TruncationStop {
    rule: &'static Rule,
    file: Option<(FileNo, u64)>,
    changes: Vec<Change>,
}
