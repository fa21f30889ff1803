//! Simulates `ConsumeQueueExt` (`enableConsumeQueueExt`): a second set of files per queue that
//! holds the tag codes. Queue entries then hold addresses in those files.
//!
//! The extension is truncated once, to the last address in its queue, before the log is scanned. If
//! the queue is truncated later, the extension entries remain. Filter bitmaps of new entries
//! (`enableCalcFilterBitMap`) and the second truncation that occurs with one-entry queue files are
//! not simulated.

use super::consume_queues::ConsumeQueue;
use crate::format::layout::file_name;
use crate::format::queue_ext::{self, ExtUnit};
use crate::ids;
use crate::rules;
use crate::startup::common::mapped_file_queue::{MappedFile, MappedFileQueue, OFF_MAP};
use crate::startup::key_index::lazy_rebuild::DispatchRecord;
use crate::startup::{StartupContext, StartupResult};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{long_of, pos_of};
use storescope_bytes::store::ReadWindow;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Location, Rule, Severity};

/// The space reserved in every file for the end-of-file marker (`END_BLANK_DATA_LENGTH`).
const END_BLANK: i32 = 4;

/// The length of the size field with which every entry and the end-of-file marker begin.
const SIZE_FIELD_LEN: i32 = 2;
/// The number of bytes to read for a single entry's header.
const HEADER_READ_BYTES: usize = 64;
/// The number of attempts to append an extension entry (`retryTimes`).
const MAX_APPEND_ATTEMPTS: usize = 3;

impl StartupContext<'_> {
    fn queue_extension_files(&self, queue_index: usize) -> Option<&MappedFileQueue> {
        Some(&self.queues.get(queue_index)?.extension.as_ref()?.files)
    }

    /// Returns a queue's extension files for modification, if extensions are enabled.
    pub(crate) fn queue_extension_files_mut(
        &mut self,
        queue_index: usize,
    ) -> Option<&mut MappedFileQueue> {
        Some(&mut self.queues.get_mut(queue_index)?.extension.as_mut()?.files)
    }

    /// Recovers a queue's extension (`recover`, then `truncateByMaxAddress`). `last_address` is the
    /// last extension address found in the queue.
    pub(crate) fn recover_extension(
        &mut self,
        queue_index: usize,
        last_address: Option<i64>,
    ) -> StartupResult {
        let Some(extension_files) = self.queue_extension_files(queue_index) else {
            return Ok(());
        };
        // Every file is scanned, since any of them can fail startup, but only the last end counts.
        let mut data_end = None;
        for file in extension_files.files.clone() {
            data_end = Some(file.from.wrapping_add(self.find_extension_file_end(&file)?));
        }
        if let Some(data_end) = data_end {
            self.truncate_extension(queue_index, &rules::EXTENSION_END, data_end);
        }
        if let Some(address) = last_address
            && let Some(referenced_end) = self.extension_entry_end(queue_index, address)?
            && Some(referenced_end) != data_end
        {
            self.truncate_extension(queue_index, &rules::EXTENSION_CUT, referenced_end);
        }
        self.save_ends_before_dispatch(queue_index);
        Ok(())
    }

    /// Remembers where a queue and its extension end before dispatch appends to them.
    fn save_ends_before_dispatch(&mut self, queue_index: usize) {
        if let Some(queue) = self.queues.get_mut(queue_index) {
            let queue_end = queue.max_offset_in_queue();
            if let Some(extension) = &mut queue.extension {
                extension.end_before_dispatch = extension.files.max_offset();
                extension.queue_end_before_dispatch = queue_end;
            }
        }
    }

    /// Returns where the entries of a queue extension file end, by following their size fields to
    /// the first non-positive one (`readBySkip`). No other field is checked.
    fn find_extension_file_end(&mut self, file: &MappedFile) -> StartupResult<i64> {
        let bytes = self.disk.shared(file.file);
        let mut window = ReadWindow::scan(&*bytes);
        let (mut unit, mut next) = (0, 0u64);
        while next.saturating_add(2) <= bytes.size() {
            let size = Cursor::whole(window.bytes_at(next, 2)?).i16().unwrap_or(0);
            if size < 1 {
                return Ok(long_of(next));
            }
            (unit, next) = (next, next.saturating_add(pos_of(size.into())));
        }
        self.fail_on_extension_overrun(file, unit)?;
        Ok(long_of(unit))
    }

    /// Returns the end of the extension entry at `offset`, if there is one (`get`). An entry that
    /// extends past the written data fails startup.
    fn extension_entry_end(
        &mut self,
        queue_index: usize,
        offset: i64,
    ) -> StartupResult<Option<i64>> {
        let Some(files) = self.queue_extension_files(queue_index) else {
            return Ok(None);
        };
        let Some(file) = files.file_for_read(offset).cloned() else {
            return Ok(None);
        };
        let position = files.position_of(offset);
        let remaining = file.wrote.saturating_sub(position);
        if remaining < SIZE_FIELD_LEN {
            return Ok(None);
        }
        let position = pos_of(position.into());
        let content = self.disk.shared(file.file);
        let mut window = ReadWindow::with_block(&*content, HEADER_READ_BYTES);
        let mut cursor = Cursor::whole(window.bytes_at(position, queue_ext::HEADER)?);
        match queue_ext::parse_extension_entry(&mut cursor, &mut ()) {
            // Such a size marks unwritten space or the end of the file.
            Ok(entry) if entry.size < 1 => Ok(None),
            Ok(entry) if entry.bytes_read() <= remaining => {
                Ok(Some(offset.wrapping_add(entry.size.into())))
            }
            Ok(_) | Err(_) => {
                self.fail_on_extension_overrun(&file, position)?;
                // This is reached only if the rule that fails startup is disabled.
                Ok(None)
            }
        }
    }

    /// Fails startup for an extension entry that extends past the available data. Java's
    /// `ByteBuffer` throws, which makes `load()` fail.
    fn fail_on_extension_overrun(&mut self, file: &MappedFile, position: u64) -> StartupResult {
        if !self.is_rule_enabled(&rules::EXTENSION_OVERRUN) {
            return Ok(());
        }
        let path = self.disk.path(file.file);
        let place = Location::before(&path, position, 2);
        let facts = facts! { path = &path, position = position };
        Err(self.record_startup_failure(&rules::EXTENSION_OVERRUN, Some(place), facts))
    }

    /// Truncates a queue's extension at `end` (`truncateDirtyFiles`).
    fn truncate_extension(&mut self, queue_index: usize, rule: &'static Rule, end: i64) {
        let is_enabled = self.is_rule_enabled(rule);
        let Some(extension_files) = self
            .queue_extension_files_mut(queue_index)
            .filter(|_| is_enabled)
        else {
            return;
        };
        extension_files.rewind_write_position_to(end);
        let removed = extension_files.take_files_after(end);
        let last = extension_files.files.last().map(|file| file.file);
        let facts =
            facts! { queue = self.queue_label_fact(queue_index), end = end, files = removed.len() };
        self.delete_extension_files(&removed);
        self.record_decision(rule, last.map(|file| self.file_location(file)), facts);
    }

    /// Deletes the extension files that end before the address of the queue's first readable entry
    /// (`truncateByMinAddress`). A file that ends exactly there is kept.
    pub(crate) fn drop_extension_before(&mut self, queue_index: usize, tags_code: i64) {
        let first = queue_ext::extension_offset_from_tags_code(tags_code)
            .filter(|_| self.is_rule_enabled(&rules::EXTENSION_FRONT));
        let (Some(extension_files), Some(first)) =
            (self.queue_extension_files_mut(queue_index), first)
        else {
            return;
        };
        let size = i64::from(extension_files.file_size);
        let is_before = |file: &mut MappedFile| file.from.wrapping_add(size) < first;
        let removed: Vec<_> = extension_files.files.extract_if(.., is_before).collect();
        if let Some(place) = removed.first().map(|file| self.file_location(file.file)) {
            self.delete_extension_files(&removed);
            let facts =
                facts! { queue = self.queue_label_fact(queue_index), files = removed.len() };
            self.record_decision(&rules::EXTENSION_FRONT, Some(place), facts);
        }
    }

    /// Deletes all extension files of a queue (`destroy`).
    pub(crate) fn destroy_extension(&mut self, queue_index: usize) {
        let extension_files = self.queue_extension_files_mut(queue_index);
        let removed =
            extension_files.map(|extension_files| std::mem::take(&mut extension_files.files));
        self.delete_extension_files(&removed.unwrap_or_default());
    }

    fn delete_extension_files(&mut self, removed: &[MappedFile]) {
        for file in removed {
            self.log_mapped_file_deletion(file);
            self.disk.delete(file.file);
        }
    }

    /// Appends a queue extension entry for a message (`put`), in a new file if the last one is
    /// full. Returns the entry's address, or `None` if it cannot be written.
    #[inline(never)]
    pub(crate) fn append_extension_entry(
        &mut self,
        queue_index: usize,
        record: &DispatchRecord<'_>,
    ) -> StartupResult<Option<i64>> {
        if !self.is_rule_enabled(&rules::EXTENSION_PUT) {
            return Ok(None);
        }
        let entry = ExtUnit::plain(record.tags_code(), record.request.store_timestamp);
        let file_size = self.settings.mapped_file_size_consume_queue_ext;
        for _ in 0..MAX_APPEND_ATTEMPTS {
            self.ensure_extension_file(queue_index);
            let files = self.queue_extension_files_mut(queue_index);
            let Some(last_file) = files.and_then(MappedFileQueue::last_mut) else {
                break;
            };
            let file = last_file.file;
            let position = i64::from(last_file.wrote);
            let entry_end = last_file.wrote.saturating_add(entry.size.into());
            if entry_end <= file_size.saturating_sub(END_BLANK) {
                let offset = last_file.from.wrapping_add(position);
                last_file.wrote = entry_end;
                self.disk.write(file, pos_of(position), &entry.header())?;
                self.dispatched
                    .count_rule_application(&rules::EXTENSION_PUT);
                return Ok(queue_ext::tags_code_for(offset));
            }
            // If even the end-of-file marker does not fit, Java's `ByteBuffer` throws and the queue
            // entry gets the plain tag code.
            if file_size.saturating_sub(last_file.wrote) < SIZE_FIELD_LEN {
                break;
            }
            last_file.wrote = file_size;
            self.disk
                .write(file, pos_of(position), &queue_ext::FILE_END)?;
        }
        Ok(None)
    }

    /// Creates a queue extension file if one is needed (`getLastMappedFile(0)`). The file may
    /// already exist: the broker does not load the extension files of a queue whose directory is
    /// missing, and overwrites them from the start.
    fn ensure_extension_file(&mut self, queue_index: usize) {
        let Some(queue) = self.queues.get_mut(queue_index) else {
            return;
        };
        let Some(extension) = &mut queue.extension else {
            return;
        };
        let Some(start_offset) = extension.files.new_file_for(0) else {
            return;
        };
        let name = file_name(start_offset);
        let path = queue.key.extension_folder().join(&name);
        // Java refuses to open a path that contains NUL.
        if path.as_str().contains('\0') {
            return;
        }
        let size = pos_of(self.settings.mapped_file_size_consume_queue_ext.into());
        let existing = self.disk.find(&path);
        let file = existing.unwrap_or_else(|| self.disk.create(path, size));
        self.disk.extend(file, size);
        let mapped_file = MappedFile::empty(file, OFF_MAP, name, start_offset);
        extension.files.files.push(mapped_file);
    }

    /// Reports queues whose last entries point past the end of their extension files. That happens
    /// if a queue was flushed further than its extension. New messages will reuse those extension
    /// addresses.
    pub(crate) fn report_short_extensions(&mut self) -> StartupResult {
        let mut short = Vec::new();
        for queue in self.queues.iter() {
            let place = self.find_dangling_extension_address(queue)?;
            short.extend(place.map(|place| (queue.key.label(), place)));
        }
        let queues = short.len();
        if let Some((queue, place)) = short.into_iter().next() {
            let facts = facts! { queues = queues, queue = Fact::queue(queue) };
            let finding = Finding::new(ids::EXTENSION_SHORT, Severity::Warning, Some(place), facts);
            self.observations.findings.push(finding);
        }
        Ok(())
    }

    /// Checks whether a queue's last surviving entry points past the recovered end of the extension
    /// files. If so, returns the location of the entry's `tagsCode` field, which holds that
    /// address.
    fn find_dangling_extension_address(
        &self,
        queue: &ConsumeQueue,
    ) -> StartupResult<Option<Location>> {
        let Some(extension) = &queue.extension else {
            return Ok(None);
        };
        let last = extension
            .queue_end_before_dispatch
            .min(queue.max_offset_in_queue())
            .saturating_sub(1);
        let place = queue.locate_entry(last);
        let Some((file, at)) = place.filter(|_| last >= queue.min_offset_in_queue()) else {
            return Ok(None);
        };
        let unit = self.read_queue_entry_at(file, at.into())?;
        let address =
            unit.and_then(|unit| queue_ext::extension_offset_from_tags_code(unit.tags_code));
        let at = pos_of(at.into()).saturating_add(12);
        let place = Location::before(&self.disk.path(file.file), at, 8);
        Ok((address >= Some(extension.end_before_dispatch)).then_some(place))
    }
}
