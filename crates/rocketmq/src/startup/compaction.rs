//! Reproduces `CompactionStore#load`, which recovers compacted topics.
//!
//! Each queue of a compacted topic has its own log, and each log file has a queue file of the same
//! name. The queue entries determine where the log ends. No message is validated, not even after a
//! crash.
//!
//! Later dispatch, compaction itself and a slave's fetch from its master are not simulated.

use super::common::mapped_file_queue::{MappedFileQueue, OFF_MAP};
use super::{StartupContext, StartupError, StartupResult};
use crate::format::batch_queue::{self, UNIT};
use crate::format::layout::{COMPACTION_LOG, COMPACTION_QUEUE, QueueKey};
use crate::format::message::{self, FRAME_LEN, MessageVersion};
use crate::ids;
use crate::rules;
use storescope_bytes::decode::num::{java_int, long_of, pos_of, u64_of, usize_of};
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::{ReadWindow, StorePath};
use storescope_model::facts;
use storescope_model::{Fact, Finding, Location, Scope, Severity};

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

    /// Loads and recovers one compacted queue (`CompactionLog.TopicPartitionLog#init`). The queue
    /// is skipped if its directory is missing or a file has the wrong size.
    fn load_compacted_queue(&mut self, key: QueueKey) -> StartupResult {
        // Folder names such as `1` and `01` parse to the same queue id, so the queue may already be
        // loaded.
        if self.compacted.iter().any(|loaded| loaded.key == key) {
            return Ok(());
        }
        let label = key.label();
        let log_dir = StorePath::new(&format!("{COMPACTION_LOG}/{label}"));
        let queue_dir = StorePath::new(&format!("{COMPACTION_QUEUE}/{label}"));
        if self.rule_applies(&rules::COMPACTION_PASSED, !self.store.is_dir(&queue_dir)) {
            self.skip_compacted_queue(&key, Location::missing(&queue_dir));
            return Ok(());
        }
        let (log_file_size, queue_file_size) = self.settings.compaction.file_sizes();
        let Some(mut log) = self.load_compacted_files(&key, &log_dir, log_file_size)? else {
            return Ok(());
        };
        let Some(mut queue) = self.load_compacted_files(&key, &queue_dir, queue_file_size)? else {
            return Ok(());
        };
        if let Some(log_end) = self.recover_compacted_queue_entries(&mut queue)?
            && log_end > 0
        {
            self.truncate_compacted_log(&key, &mut log, log_end)?;
        }
        self.ensure_files_are_paired(&log, &queue, &queue_dir)?;
        self.ensure_files_are_paired(&queue, &log, &log_dir)?;
        let facts =
            facts! { queue = Fact::queue(label), files = log.files.len(), end = log.max_offset() };
        self.record_decision(&rules::COMPACTION_LOADED, None, facts);
        self.compacted.push(CompactedQueue {
            key,
            log,
            units: queue,
        });
        Ok(())
    }

    /// Fails startup if one of `files` has no file of the same name among `partners`, which were
    /// loaded from `partner_dir`.
    fn ensure_files_are_paired(
        &mut self,
        files: &MappedFileQueue,
        partners: &MappedFileQueue,
        partner_dir: &StorePath,
    ) -> StartupResult {
        for file in &files.files {
            let is_unpaired = partners
                .files
                .iter()
                .all(|partner| partner.name != file.name);
            if self.rule_applies(&rules::COMPACTION_ALONE, is_unpaired) {
                let location = self.file_location(file.file);
                let facts =
                    facts! { path = &location.file, missing = &partner_dir.join(&file.name) };
                return Err(self.record_startup_failure(
                    &rules::COMPACTION_ALONE,
                    Some(location),
                    facts,
                ));
            }
        }
        Ok(())
    }

    /// Reports that the broker starts without this compacted queue.
    fn skip_compacted_queue(&mut self, key: &QueueKey, place: Location) {
        let facts = facts! { queue = Fact::queue(key.label()), path = &place.file };
        self.record_decision(
            &rules::COMPACTION_PASSED,
            Some(place.clone()),
            facts.clone(),
        );
        let finding = Finding::new(
            ids::COMPACTION_PASSED_BY,
            Severity::Error,
            Some(place),
            facts,
        );
        self.observations.findings.push(finding);
    }

    /// Loads the files of one directory (`MappedFileQueue#load`). An empty last file is deleted. If
    /// another file has the wrong size, reports the queue as skipped and returns `None`. A name
    /// that is not an offset fails startup.
    fn load_compacted_files(
        &mut self,
        key: &QueueKey,
        dir: &StorePath,
        file_size: i32,
    ) -> StartupResult<Option<MappedFileQueue>> {
        let mut files = MappedFileQueue::new(file_size);
        let entries = self.store.list(dir).unwrap_or_default();
        for entry in &entries {
            let path = dir.join(&entry.name);
            // A subdirectory is ignored.
            let Some(file) = self.disk.find(&path) else {
                continue;
            };
            let location = self.file_location(file);
            if location.length == 0 && entries.last() == Some(entry) {
                self.disk.delete(file);
                let facts = facts! { path = &path };
                self.record_decision(&rules::LOG_EMPTY_LAST, Some(location), facts);
                break;
            }
            if long_of(location.length) != i64::from(file_size) {
                self.skip_compacted_queue(key, location);
                return Ok(None);
            }
            if let Some(start_offset) = java::parse_long(&entry.name) {
                files.add_loaded(file, OFF_MAP, &entry.name, start_offset);
            } else if self.is_rule_enabled(&rules::COMPACTION_NAME) {
                return Err(self.fail_on_invalid_compaction_name(&path));
            }
        }
        Ok(Some(files))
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
        let removed = log.take_files_after(end);
        let first_loss = self
            .compacted_message_at_end(log, end)?
            .or_else(|| removed.first().map(|file| self.file_location(file.file)));
        for file in &removed {
            self.disk.delete(file.file);
        }
        if first_loss.is_some() {
            let facts =
                facts! { queue = Fact::queue(key.label()), end = end, files = removed.len() };
            let finding = Finding::new(ids::COMPACTION_CUT, Severity::Warning, first_loss, facts)
                .about(Scope::queue(key.label()));
            self.observations.findings.push(finding);
        }
        Ok(())
    }

    /// Returns the location of the message that starts at `end`, where `log` has just been
    /// truncated.
    fn compacted_message_at_end(
        &self,
        log: &MappedFileQueue,
        end: i64,
    ) -> StartupResult<Option<Location>> {
        let Some(file) = log.file_containing(end) else {
            return Ok(None);
        };
        let position = pos_of(file.wrote.into());
        let mut window = ReadWindow::for_point_reads(self.disk.reader(file.file));
        let bytes = window.bytes_at(position, usize_of(FRAME_LEN))?;
        let frame = message::parse_size_and_magic(&mut Cursor::whole(bytes), &mut ());
        let is_message = frame.is_ok_and(|frame| MessageVersion::is_message(frame.magic));
        Ok(is_message.then(|| Location::before(&self.disk.path(file.file), position, FRAME_LEN)))
    }
}
