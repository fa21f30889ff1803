//! Reproduces `CompactionStore#load`, which recovers compacted topics.
//!
//! Each queue of a compacted topic has its own log, and each log file has a queue file of the same
//! name. The queue entries determine where the log ends. No message is validated, not even after a
//! crash.
//!
//! Later dispatch, compaction itself and a slave's fetch from its master are not simulated.

use super::common::mapped_file_queue::{MappedFile, MappedFileQueue};
use super::{StartupContext, StartupError, StartupResult};
use crate::decode::num::{java_int, long_of, pos_of, u64_of};
use crate::decode::{Cursor, java};
use crate::facts;
use crate::recovery::{Fact, Finding, Location, Severity};
use crate::rocketmq::format::batch_queue::{self, UNIT};
use crate::rocketmq::format::layout::{COMPACTION_LOG, COMPACTION_QUEUE, QueueKey};
use crate::rocketmq::format::message::{self, MessageVersion};
use crate::rocketmq::ids;
use crate::rocketmq::rules;
use crate::store::{ReadWindow, StorePath};

/// A loaded queue of a compacted topic, with its log files and queue files.
pub(crate) struct CompactedQueue {
    pub key: QueueKey,
    pub log: MappedFileQueue,
    pub units: MappedFileQueue,
}

impl StartupContext<'_> {
    /// Loads and recovers every queue of every compacted topic.
    pub(super) fn load_compacted_topics(&mut self) -> StartupResult {
        if !self.rule_applies(&rules::COMPACTION_LOADED, self.settings.compaction.enable) {
            return Ok(());
        }
        for topic in self.folders_in(&StorePath::new(COMPACTION_LOG)) {
            for folder in self.folders_in(&topic) {
                let Some(id) = java::parse_int(folder.name()) else {
                    return Err(self.fail_on_invalid_compaction_name(&folder));
                };
                let topic = topic.name().to_owned();
                self.load_compacted_queue(QueueKey { topic, id })?;
            }
        }
        Ok(())
    }

    fn folders_in(&self, dir: &StorePath) -> Vec<StorePath> {
        let entries = self.store.list(dir).unwrap_or_default().into_iter();
        let folders = entries.filter(|entry| entry.is_dir);
        folders.map(|entry| dir.join(&entry.name)).collect()
    }

    fn fail_on_invalid_compaction_name(&mut self, path: &StorePath) -> StartupError {
        let place = Some(Location::whole(path, 0));
        self.record_startup_failure(&rules::COMPACTION_NAME, place, facts! { path = path })
    }

    /// Loads and recovers one compacted queue (`CompactionLog.TopicPartitionLog#init`).
    fn load_compacted_queue(&mut self, key: QueueKey) -> StartupResult {
        // Folder names such as `1` and `01` parse to the same queue id, so the queue may already be
        // loaded.
        if self.compacted.iter().any(|loaded| loaded.key == key) {
            return Ok(());
        }
        let [log_dir, units_dir] = [COMPACTION_LOG, COMPACTION_QUEUE]
            .map(|dir| StorePath::new(&format!("{dir}/{}", key.label())));
        if self.rule_applies(&rules::COMPACTION_PASSED, !self.store.is_dir(&units_dir)) {
            self.skip_compacted_queue(&key, Location::missing(&units_dir));
            return Ok(());
        }
        let (log_size, units_size) = self.settings.compaction.file_sizes();
        let Some(mut log) = self.load_compacted_files(&key, &log_dir, log_size)? else {
            return Ok(());
        };
        let Some(mut units) = self.load_compacted_files(&key, &units_dir, units_size)? else {
            return Ok(());
        };
        if let Some(end) = self
            .recover_compacted_queue_entries(&mut units)?
            .filter(|end| *end > 0)
        {
            self.truncate_compacted_log(&key, &mut log, end)?;
        }
        for (one, other, dir) in [(&log, &units, &units_dir), (&units, &log, &log_dir)] {
            let is_unpaired =
                |file: &&MappedFile| other.files.iter().all(|twin| twin.name != file.name);
            let unpaired = one.files.iter().find(is_unpaired);
            if let Some(file) = unpaired.filter(|_| self.is_rule_enabled(&rules::COMPACTION_ALONE))
            {
                let place = self.file_location(file.file);
                let facts = facts! { path = &place.file, missing = &dir.join(&file.name) };
                return Err(self.record_startup_failure(
                    &rules::COMPACTION_ALONE,
                    Some(place),
                    facts,
                ));
            }
        }
        let facts = facts! { queue = Fact::queue(key.label()), files = log.files.len(), end = log.max_offset() };
        self.record_step(&rules::COMPACTION_LOADED, None, facts, Vec::new());
        self.compacted.push(CompactedQueue { key, log, units });
        Ok(())
    }

    /// Reports that the broker starts without this compacted queue.
    fn skip_compacted_queue(&mut self, key: &QueueKey, place: Location) {
        let facts = facts! { queue = Fact::queue(key.label()), path = &place.file };
        self.record_step(
            &rules::COMPACTION_PASSED,
            Some(place.clone()),
            facts.clone(),
            Vec::new(),
        );
        let finding = Finding::new(
            ids::COMPACTION_PASSED_BY,
            Severity::Error,
            Some(place),
            facts,
        );
        self.observations.findings.push(finding);
    }

    /// Loads the files of one directory (`MappedFileQueue#load`). Returns `None` if a file has the
    /// wrong size.
    fn load_compacted_files(
        &mut self,
        key: &QueueKey,
        dir: &StorePath,
        size: i32,
    ) -> StartupResult<Option<MappedFileQueue>> {
        let mut row = MappedFileQueue::new(size);
        let entries = self.store.list(dir).unwrap_or_default();
        for entry in &entries {
            let path = dir.join(&entry.name);
            let Some(file) = self.disk.find(&path) else {
                continue;
            };
            let place = self.file_location(file);
            if place.length == 0 && entries.last() == Some(entry) {
                self.disk.delete(file);
                self.record_step(
                    &rules::LOG_EMPTY_LAST,
                    Some(place),
                    facts! { path = &path },
                    Vec::new(),
                );
            } else if long_of(place.length) != i64::from(size) {
                self.skip_compacted_queue(key, place);
                return Ok(None);
            } else if let Some(from) = java::parse_long(&entry.name) {
                row.add_loaded(file, usize::MAX, &entry.name, from);
            } else if self.is_rule_enabled(&rules::COMPACTION_NAME) {
                return Err(self.fail_on_invalid_compaction_name(&path));
            }
        }
        Ok(Some(row))
    }

    /// Reproduces `SparseConsumeQueue#recover` for a compacted queue: each of the last three files
    /// ends at its first unwritten entry, and no file is deleted. Returns the log offset at which
    /// the queue's last message ends, or `None` if the last file is empty.
    fn recover_compacted_queue_entries(
        &self,
        units: &mut MappedFileQueue,
    ) -> StartupResult<Option<i64>> {
        let third_last = units.files.len().saturating_sub(3);
        let mut end = None;
        for file in units.files.iter_mut().skip(third_last) {
            let mut window = ReadWindow::scan(self.disk.reader(file.file));
            let mut at = 0u64;
            end = None;
            while let Ok(unit) = batch_queue::parse_batch_queue_entry(
                &mut Cursor::whole(window.bytes_at(at, UNIT)?),
                &mut (),
            ) && unit.is_written()
            {
                at = at.saturating_add(u64_of(UNIT));
                end = Some(unit.offset.wrapping_add(unit.size.into()));
            }
            file.wrote = java_int(long_of(at));
        }
        Ok(end)
    }

    /// Truncates a compacted topic's log at `end`, and adds a finding if that removes a file or a
    /// message.
    fn truncate_compacted_log(
        &mut self,
        key: &QueueKey,
        log: &mut MappedFileQueue,
        end: i64,
    ) -> StartupResult {
        log.rewind_write_position_to(end);
        let gone = log.take_files_after(end);
        let mut cut = gone.first().map(|file| self.file_location(file.file));
        if let Some(file) = log.find(end, false) {
            let at = pos_of(file.wrote.into());
            let mut window = ReadWindow::for_point_reads(self.disk.reader(file.file));
            let next_frame =
                message::parse_size_and_magic(&mut Cursor::whole(window.bytes_at(at, 8)?), &mut ());
            if next_frame.is_ok_and(|frame| MessageVersion::is_message(frame.magic)) {
                cut = Some(Location::before(&self.disk.path(file.file), at, 8));
            }
        }
        for file in &gone {
            self.disk.delete(file.file);
        }
        if cut.is_some() {
            let facts = facts! { queue = Fact::queue(key.label()), end = end, files = gone.len() };
            let finding = Finding::new(ids::COMPACTION_CUT, Severity::Warning, cut, facts);
            self.observations.findings.push(finding);
        }
        Ok(())
    }
}
