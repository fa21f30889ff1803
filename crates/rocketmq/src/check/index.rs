//! Checks the index against the log. Entries are in the order of their messages, so the index and
//! the log are read side by side. Each message is matched with the entries that have its offset and
//! keys. Any entry that is left over belongs to no message.
//!
//! Each file's hash chains are rebuilt from its entries. An entry must point to the previous entry
//! of its slot, and a slot to its newest entry. A chain that points forward makes the broker loop
//! forever.

use super::units;
use super::{CheckContext, LogMessage};
use crate::format::index_file::{self, ENTRY, HEADER, IndexEntry, IndexHeader, SLOT};
use crate::format::layout::{self, FileRole, Layout};
use crate::format::message::{self, Transaction};
use crate::ids;
use crate::options::Settings;
use std::cmp::Ordering;
use storescope_bytes::decode::num::{long_of, pos_of, u64_of, usize_of};
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::{Location, Scope, Severity};

/// The number of the first entry of a file. Entry 0 is never used.
const FIRST_ENTRY: i64 = 1;
/// A log offset that is lower than that of every message.
const BEFORE_LOG: i64 = -1;
/// The position of `prevIndex` in an entry.
const PREV_INDEX_AT: u64 = 16;
const PREV_INDEX_LEN: u64 = 4;
/// The size of one read of the slot table.
const SLOT_BLOCK_BYTES: usize = 1 << 20;

/// Checks the index entries, in step with the scan of the log.
pub(super) struct IndexChecker<'s> {
    files: Vec<IndexFile<'s>>,
    /// The position in `files` of the file that is being read.
    file_index: usize,
    /// The number of that file's next entry.
    next_entry: i64,
    window: Option<ReadWindow<'s>>,
    /// The number of the newest entry so far in each slot of that file.
    newest_by_slot: Vec<i32>,
    /// The log offset of the last entry that matched a message, or [`BEFORE_LOG`].
    last_matched_offset: i64,
    /// The offset of the first log file.
    log_start: i64,
    /// The offset at which the last log file ends. After the log scan, this becomes the end of the
    /// last message.
    log_end: i64,
    /// The number of the current file's entries that point before `log_start`.
    expired_count: u64,
    /// The messages with keys after the last entry, which are not indexed yet.
    after_index: UnindexedMessages,
    /// True if every message with a key should be in one of `files`.
    expects_full_index: bool,
    /// The messages with keys before the first index file.
    before_index: UnindexedMessages,
}

/// A number of messages that have no index entry, and the log offset of the first.
#[derive(Default)]
struct UnindexedMessages {
    count: u64,
    first_offset: Option<i64>,
}

impl UnindexedMessages {
    fn add(&mut self, offset: i64) {
        self.first_offset.get_or_insert(offset);
        self.count = self.count.saturating_add(1);
    }
}

struct IndexFile<'s> {
    path: StorePath,
    data: &'s dyn ReadAt,
    header: IndexHeader,
    slot_count: i32,
    /// One more than the number of the last entry in use, limited by the file's size.
    entries_end: i64,
}

impl<'s> IndexFile<'s> {
    /// Opens an index file and checks its header. Returns `None` if the file has no complete header
    /// or no entries. Both cases are reported, unless the file has no bytes at all.
    fn load(
        path: &StorePath,
        data: &'s dyn ReadAt,
        settings: &Settings,
        findings: &mut FindingCollector,
    ) -> Result<Option<Self>, ReadError> {
        let size = data.size();
        // The findings of the recovery already include empty files.
        if size == 0 {
            return Ok(None);
        }
        let Some(header) = index_file::read_header(path, data)? else {
            let facts = facts! { path = path, found = size };
            let location = Location::whole(path, size);
            findings.add(ids::INDEX_HEADER, Severity::Warning, location, facts);
            return Ok(None);
        };
        let count = i64::from(header.index_count);
        let mut file = Self {
            path: path.clone(),
            data,
            header,
            slot_count: settings.max_hash_slot_num,
            entries_end: count,
        };
        if count <= FIRST_ENTRY {
            report_empty_file(&file, findings);
            return Ok(None);
        }
        file.entries_end = file.check_header(settings, findings)?;
        Ok(Some(file))
    }

    /// Reports a header with an impossible entry count or offset range. Returns the number after
    /// that of the last entry, which comes from the file's contents if the count is impossible.
    fn check_header(
        &self,
        settings: &Settings,
        findings: &mut FindingCollector,
    ) -> Result<i64, ReadError> {
        let count = i64::from(self.header.index_count);
        let capacity = self.data.size().saturating_sub(self.entry_at(0)) / ENTRY;
        let max_count = i64::from(settings.max_index_num).min(long_of(capacity));
        if count > max_count || self.header.begin_phy_offset > self.header.end_phy_offset {
            let facts = facts! { path = &self.path, found = count };
            let location = Location::before(&self.path, 0, HEADER);
            findings.add(ids::INDEX_HEADER, Severity::Warning, location, facts);
        }
        if count > max_count {
            return self.end_of_written_entries(max_count);
        }
        Ok(count)
    }

    /// Reports each slot that does not point to its entry in `newest_entries`.
    fn check_slots(
        &self,
        newest_entries: &[i32],
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        let has_unread_entries = self.entries_end < i64::from(self.header.index_count);
        let mut window = ReadWindow::with_block(self.data, SLOT_BLOCK_BYTES);
        for (slot, &expected) in newest_entries.iter().enumerate() {
            let position = HEADER.saturating_add(u64_of(slot).saturating_mul(SLOT));
            let bytes = window
                .bytes_at(position, usize_of(SLOT))
                .map_err(|error| error.in_file(self.path.as_str()))?;
            // A slot after the end of a short file counts as empty.
            let actual = Cursor::whole(bytes).i32().unwrap_or(0);
            // If the header counts more entries than were read, a slot may point to one of the
            // unread entries. Do not report such a slot.
            let points_to_unread_entry =
                has_unread_entries && i64::from(actual) >= self.entries_end;
            if actual != expected && !points_to_unread_entry {
                findings.add(
                    ids::SLOT_WRONG,
                    Severity::Error,
                    Location::before(&self.path, position, SLOT),
                    facts! { path = &self.path, slot = slot, found = actual, expected = expected },
                );
            }
        }
        Ok(())
    }

    /// Reports that the entry `number` links to the entry `actual` instead of `expected`.
    fn report_wrong_link(
        &self,
        number: i64,
        actual: i32,
        expected: i32,
        findings: &mut FindingCollector,
    ) {
        let points_forward = i64::from(actual) >= number;
        let id = if points_forward {
            ids::CHAIN_LOOP
        } else {
            ids::CHAIN_BROKEN
        };
        let position = self.entry_at(number).saturating_add(PREV_INDEX_AT);
        findings.add(
            id,
            Severity::Error,
            Location::before(&self.path, position, PREV_INDEX_LEN),
            facts! { path = &self.path, number = number, found = actual, expected = expected },
        );
    }

    /// Returns the hash slot of an entry. The broker never stores a negative hash, so such an entry
    /// has no slot.
    fn slot_of(&self, entry: IndexEntry) -> Option<usize> {
        let hash = u64::try_from(entry.key_hash).ok()?;
        hash.checked_rem(pos_of(i64::from(self.slot_count)))
            .map(usize_of)
    }

    /// Returns the position of an entry in the file.
    fn entry_at(&self, number: i64) -> u64 {
        index_file::entry_at(self.slot_count, number)
    }

    fn entry_location(&self, number: i64) -> Location {
        Location::before(&self.path, self.entry_at(number), ENTRY)
    }

    /// Returns one more than the number of the last entry that is not all zeros, at most `limit`.
    /// The check uses this value if the entry count in the header is impossible.
    fn end_of_written_entries(&self, limit: i64) -> Result<i64, ReadError> {
        let front = self.entry_at(FIRST_ENTRY);
        let mut end = self.entry_at(limit).min(self.data.size());
        while end > front {
            let start = end.saturating_sub(1 << 20).max(front);
            let mut bytes = vec![0; usize_of(end.saturating_sub(start))];
            self.data
                .read_exact_at(start, &mut bytes)
                .map_err(|error| error.in_file(self.path.as_str()))?;
            if let Some(last) = bytes.iter().rposition(|byte| *byte != 0) {
                let at = start.saturating_add(u64_of(last));
                let number = at.saturating_sub(self.entry_at(0)) / ENTRY;
                return Ok(long_of(number).saturating_add(1));
            }
            end = start;
        }
        Ok(1)
    }
}

/// Opens the index files that have entries, and checks the headers of all.
fn open_files<'s>(
    context: &CheckContext<'s>,
    layout: &Layout,
    findings: &mut FindingCollector,
) -> Result<Vec<IndexFile<'s>>, ReadError> {
    let mut opened = Vec::new();
    for (path, role) in layout.files() {
        if *role == FileRole::Index
            && java::parse_long(path.name()).is_some()
            && let Some(data) = context.store.get(path)
        {
            opened.extend(IndexFile::load(path, &**data, &context.settings, findings)?);
        }
    }
    Ok(opened)
}

/// Returns true if the input should have all index files. Only a broker that keeps an index creates
/// its directory, and a store without `lock` may be a copy of only the newest files.
fn is_full_index_provided(store: &Store) -> bool {
    store.is_dir(&layout::index_dir()) && store.get(&layout::lock_file()).is_some()
}

impl<'s> IndexChecker<'s> {
    /// Opens the index files and checks their headers. Reports an index that was not provided.
    pub fn open(
        context: &CheckContext<'s>,
        layout: &Layout,
        findings: &mut FindingCollector,
    ) -> Result<Self, ReadError> {
        let files = open_files(context, layout, findings)?;
        let is_enabled = context.settings.message_index_enable;
        let is_provided = is_full_index_provided(context.store);
        if is_enabled && !is_provided && files.is_empty() {
            let dir = layout::index_dir();
            findings.add(
                ids::INDEX_NONE,
                Severity::Info,
                Location::missing(&dir),
                facts! { path = &dir },
            );
        }
        let mut checker = Self {
            files,
            file_index: 0,
            next_entry: FIRST_ENTRY,
            window: None,
            newest_by_slot: Vec::new(),
            last_matched_offset: BEFORE_LOG,
            log_start: log_start(layout),
            log_end: units::log_end_of_files(context),
            expired_count: 0,
            after_index: UnindexedMessages::default(),
            expects_full_index: is_enabled && is_provided,
            before_index: UnindexedMessages::default(),
        };
        checker.begin_file();
        Ok(checker)
    }

    fn begin_file(&mut self) {
        self.next_entry = FIRST_ENTRY;
        self.window = None;
        if let Some(file) = self.files.get(self.file_index) {
            let slots = usize_of(pos_of(i64::from(file.slot_count)).min(MAX_SLOTS));
            self.newest_by_slot.clear();
            self.newest_by_slot.resize(slots, 0);
            self.window = Some(ReadWindow::with_block(file.data, 256 << 10));
        }
    }

    /// Returns the next entry without consuming it, and moves on to the next file when necessary.
    fn peek(
        &mut self,
        context: &mut CheckContext<'_>,
        findings: &mut FindingCollector,
    ) -> Result<Option<IndexEntry>, ReadError> {
        loop {
            let Some(file) = self.files.get(self.file_index) else {
                return Ok(None);
            };
            if self.next_entry >= file.entries_end {
                self.end_file(context, findings)?;
                continue;
            }
            let at = file.entry_at(self.next_entry);
            let Some(window) = &mut self.window else {
                return Ok(None);
            };
            let bytes = window
                .bytes_at(at, usize_of(ENTRY))
                .map_err(|error| error.in_file(file.path.as_str()))?;
            return Ok(index_file::parse_entry(&mut Cursor::whole(bytes), &mut ()).ok());
        }
    }

    /// Returns true if `entry` has a higher log offset than the next entry, while the previous and
    /// next entries are in order. The check skips such an entry, so that one corrupt offset does
    /// not make all later entries look wrong.
    fn is_entry_out_of_order(&mut self, entry: IndexEntry) -> Result<bool, ReadError> {
        let Some(file) = self.files.get(self.file_index) else {
            return Ok(false);
        };
        let after = self.next_entry.saturating_add(1);
        let Some(window) = self.window.as_mut().filter(|_| after < file.entries_end) else {
            return Ok(false);
        };
        let bytes = window
            .bytes_at(file.entry_at(after), usize_of(ENTRY))
            .map_err(|error| error.in_file(file.path.as_str()))?;
        let after = index_file::parse_entry(&mut Cursor::whole(bytes), &mut ()).ok();
        Ok(after.is_some_and(|after| {
            after.phy_offset >= self.last_matched_offset && after.phy_offset < entry.phy_offset
        }))
    }

    /// Advances past `entry`, which [`Self::peek`] returned, and makes it the newest of its slot.
    /// Reports it if it has no slot, or does not link to the slot's previous entry.
    fn consume_entry(
        &mut self,
        context: &mut CheckContext<'_>,
        entry: IndexEntry,
        findings: &mut FindingCollector,
    ) {
        let Some(file) = self.files.get(self.file_index) else {
            return;
        };
        let number = self.next_entry;
        self.next_entry = number.saturating_add(1);
        context.totals.entries = context.totals.entries.saturating_add(1);
        let slot = file.slot_of(entry);
        let Some(newest_in_slot) = slot.and_then(|slot| self.newest_by_slot.get_mut(slot)) else {
            let facts = facts! { path = &file.path, number = number };
            let location = file.entry_location(number);
            findings.add(ids::ENTRY_GARBAGE, Severity::Error, location, facts);
            return;
        };
        let expected_link =
            std::mem::replace(newest_in_slot, i32::try_from(number).unwrap_or(i32::MAX));
        if entry.prev_index != expected_link {
            file.report_wrong_link(number, entry.prev_index, expected_link, findings);
        }
    }

    /// Reports the current file's expired entries, checks its slots and moves on to the next file.
    fn end_file(
        &mut self,
        context: &mut CheckContext<'_>,
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        let Some(file) = self.files.get(self.file_index) else {
            return Ok(());
        };
        if self.expired_count > 0 {
            findings.add(
                ids::ENTRIES_EXPIRED,
                Severity::Info,
                Location::before(
                    &file.path,
                    file.entry_at(FIRST_ENTRY),
                    self.expired_count.saturating_mul(ENTRY),
                ),
                facts! { path = &file.path, entries = self.expired_count, start = self.log_start },
            );
            self.expired_count = 0;
        }
        file.check_slots(&self.newest_by_slot, findings)?;
        context.advance_progress(file.data.size());
        self.file_index = self.file_index.saturating_add(1);
        self.begin_file();
        Ok(())
    }

    /// Consumes the entries up to a message's offset, and reports those that are wrong or missing.
    pub fn check_message_entries(
        &mut self,
        context: &mut CheckContext<'_>,
        message: &LogMessage<'_>,
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        if self.files.is_empty() && !self.expects_full_index {
            return Ok(());
        }
        let missing_keys = self.consume_entries_up_to(context, message, findings)?;
        if missing_keys > 0 && context.settings.message_index_enable {
            self.note_missing_entries(message, missing_keys, findings);
        }
        Ok(())
    }

    /// Reports a message of which `missing_keys` keys have no entry. A message outside the range
    /// that the index covers is only counted, for one finding in [`Self::finish`].
    fn note_missing_entries(
        &mut self,
        message: &LogMessage<'_>,
        missing_keys: usize,
        findings: &mut FindingCollector,
    ) {
        let is_before_index = self
            .files
            .first()
            .is_none_or(|file| message.offset < file.header.begin_phy_offset);
        if is_before_index {
            // In a partial copy, the older index files may only have been left out.
            if self.expects_full_index {
                self.before_index.add(message.offset);
            }
            return;
        }

        let is_after_index =
            self.file_index >= self.files.len() && message.offset > self.last_matched_offset;
        if is_after_index {
            self.after_index.add(message.offset);
        } else {
            let facts = facts! { offset = message.offset, keys = missing_keys };
            findings.add(
                ids::ENTRY_MISSING,
                Severity::Warning,
                message.location(),
                facts,
            );
        }
    }

    /// Consumes the entries up to a message's offset, and reports those that match none of its
    /// keys. Returns the number of its keys that have no entry.
    fn consume_entries_up_to(
        &mut self,
        context: &mut CheckContext<'_>,
        message: &LogMessage<'_>,
        findings: &mut FindingCollector,
    ) -> Result<usize, ReadError> {
        let mut hashes = key_hashes(message);
        while let Some(entry) = self.peek(context, findings)? {
            match entry.phy_offset.cmp(&message.offset) {
                Ordering::Greater if self.is_entry_out_of_order(entry)? => {
                    self.report_entry_pointing_too_far(entry, findings);
                }
                // The entry belongs to a later message.
                Ordering::Greater => break,
                Ordering::Equal => {
                    // An entry for the tag is allowed but not required. So is a second one for a
                    // key, because recovery indexes the last message of a file again.
                    let is_tag_entry = hashes.of_tag == Some(entry.key_hash);
                    if hashes.remove_unmatched(entry.key_hash) {
                        self.last_matched_offset = entry.phy_offset;
                    } else if !is_tag_entry
                        && !key_hashes(message).unmatched.contains(&entry.key_hash)
                    {
                        self.note_unmatched_entry(entry, message, findings);
                    }
                }
                Ordering::Less => self.note_unmatched_entry(entry, message, findings),
            }
            self.consume_entry(context, entry, findings);
        }
        Ok(hashes.unmatched.len())
    }

    /// Reports an index entry that matches no message. The entry points at or before `current`, the
    /// message that the log scan has reached. An expired entry is only counted, for one finding in
    /// [`Self::end_file`].
    fn note_unmatched_entry(
        &mut self,
        entry: IndexEntry,
        current: &LogMessage<'_>,
        findings: &mut FindingCollector,
    ) {
        if (0..self.log_start).contains(&entry.phy_offset) {
            // An entry that points before the log is normal, because retention deletes an index
            // file only when all of its messages are gone.
            self.expired_count = self.expired_count.saturating_add(1);
            return;
        }
        let Some(file) = self.files.get(self.file_index) else {
            return;
        };
        let mut facts = facts! {
            path = &file.path,
            number = self.next_entry,
            offset = entry.phy_offset,
        };
        let (id, severity) = if entry.phy_offset == current.offset {
            // A repair replaces a damaged message with a filler, which lacks that message's keys.
            if message::is_repair_filler(current.request.sys_flag) {
                (ids::ENTRY_STAND_IN, Severity::Error)
            } else {
                (ids::ENTRY_WRONG_KEY, Severity::Error)
            }
        } else if entry.phy_offset < self.last_matched_offset {
            facts.insert("before".into(), self.last_matched_offset.into());
            (ids::ENTRY_OUT_OF_ORDER, Severity::Warning)
        } else {
            (ids::ENTRY_DANGLING, Severity::Error)
        };
        findings.about(Scope::message_at(entry.phy_offset)).add(
            id,
            severity,
            file.entry_location(self.next_entry),
            facts,
        );
    }

    fn report_entry_pointing_too_far(&self, entry: IndexEntry, findings: &mut FindingCollector) {
        if let Some(file) = self.files.get(self.file_index) {
            let inside = entry.phy_offset < self.log_end && entry.phy_offset >= 0;
            findings.about(Scope::message_at(entry.phy_offset)).add(
                if inside {
                    ids::ENTRY_DANGLING
                } else {
                    ids::ENTRY_AHEAD
                },
                Severity::Error,
                file.entry_location(self.next_entry),
                facts! { path = &file.path, number = self.next_entry, offset = entry.phy_offset },
            );
        }
    }

    /// Reports the entries that point past the last message, and the messages before and after the
    /// range that the index covers. It must be called after the scan of the log.
    pub fn finish(
        &mut self,
        context: &mut CheckContext<'_>,
        last_message_end: Option<i64>,
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        // If the log has no message, every remaining entry points past its end.
        self.log_end = last_message_end.unwrap_or(BEFORE_LOG);
        while let Some(entry) = self.peek(context, findings)? {
            self.report_entry_pointing_too_far(entry, findings);
            self.consume_entry(context, entry, findings);
        }
        if let Some(first_offset) = self.before_index.first_offset {
            let location = Location::whole(&layout::index_dir(), 0);
            let facts = facts! { messages = self.before_index.count, first = first_offset };
            findings.add(ids::INDEX_LOST, Severity::Warning, location, facts);
        }
        if let Some(first_offset) = self.after_index.first_offset
            && let Some(last_file) = self.files.last()
        {
            findings.add(
                ids::INDEX_BEHIND,
                Severity::Warning,
                Location::before(
                    &last_file.path,
                    last_file.entry_at(last_file.entries_end),
                    0,
                ),
                facts! { messages = self.after_index.count, first = first_offset },
            );
        }
        Ok(())
    }
}

fn log_start(layout: &Layout) -> i64 {
    let starts = layout.files().filter_map(|(_, role)| match role {
        FileRole::CommitLog { start } => *start,
        _ => None,
    });
    starts.min().unwrap_or(0)
}

/// Limits the slot array, at four bytes per slot, so that a wrong setting cannot exhaust memory.
const MAX_SLOTS: u64 = 64 << 20;

fn report_empty_file(file: &IndexFile<'_>, findings: &mut FindingCollector) {
    findings.add(
        ids::INDEX_EMPTY,
        Severity::Info,
        Location::before(&file.path, 36, 4),
        facts! { path = &file.path, found = file.header.index_count },
    );
}

/// The key hashes under which a message is indexed.
#[derive(Default)]
struct KeyHashes {
    /// The hashes of the unique key and the message keys that no entry has matched yet.
    unmatched: Vec<i32>,
    /// The hash of the tag. It is optional, because only 5.4 and later index tags.
    of_tag: Option<i32>,
}

impl KeyHashes {
    /// Removes one occurrence of `hash` from the unmatched hashes. Returns false if there is none.
    fn remove_unmatched(&mut self, hash: i32) -> bool {
        let Some(index) = self.unmatched.iter().position(|other| *other == hash) else {
            return false;
        };
        self.unmatched.remove(index);
        true
    }
}

fn key_hashes(message: &LogMessage<'_>) -> KeyHashes {
    let request = message.request;
    if message::transaction(request.sys_flag) == Transaction::Rollback {
        return KeyHashes::default();
    }
    let properties = request.properties(message.texts);
    let prefix = java::hash_onto(java::hash(message.topic), "#");
    let of_key = |key| index_file::key_hash(java::hash_utf8(prefix, key));
    let of_tag = |tag| index_file::key_hash(java::hash_utf8(java::hash_onto(prefix, "T#"), tag));
    let all = properties.uniq_key().into_iter().chain(properties.keys());
    KeyHashes {
        unmatched: all.map(of_key).collect(),
        of_tag: properties.tags().map(of_tag),
    }
}
