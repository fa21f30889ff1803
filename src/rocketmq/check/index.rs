//! Checks the index against the log. Entries are in the order of their messages, so the index and
//! the log are read side by side. Each message is matched with the entries that have its offset and
//! keys. Any entry that is left over belongs to no message.
//!
//! Each file's hash chains are rebuilt from its entries. An entry must point to the previous entry
//! of its slot, and a slot to its newest entry. A chain that points forward makes the broker loop
//! forever.

use super::units;
use super::{CheckContext, LogMessage};
use crate::decode::num::{long_of, pos_of, u64_of, usize_of};
use crate::decode::{Cursor, java};
use crate::facts;
use crate::recovery::finding_collector::FindingCollector;
use crate::recovery::{Location, Severity};
use crate::rocketmq::format::index_file::{self, ENTRY, HEADER, IndexEntry, IndexHeader, SLOT};
use crate::rocketmq::format::layout::{self, FileRole, Layout};
use crate::rocketmq::format::message::{self, Transaction};
use crate::rocketmq::ids;
use crate::store::{ReadAt, ReadError, ReadWindow, StorePath};

/// Checks the index entries, in step with the scan of the log.
pub(super) struct IndexChecker<'s> {
    files: Vec<IndexFile<'s>>,
    /// The position in `files` of the file that is being read. `next` is the number of its next
    /// entry.
    current: usize,
    next: i64,
    window: Option<ReadWindow<'s>>,
    chains: NewestEntryPerSlot,
    last_offset: i64,
    /// The offset of the first log file. `expired` counts the current file's entries that point
    /// before it.
    log_start: i64,
    /// The offset at which the last log file ends. After the log scan, this becomes the end of the
    /// last message.
    log_end: i64,
    expired: u64,
    /// The number of messages after the last entry, which are not indexed yet.
    unindexed: u64,
    first_unindexed: i64,
    /// True if every message with a key should be in one of `files`.
    expects_full_index: bool,
    /// The number of messages with keys before the first index file, and the offset of the first of
    /// them.
    uncovered: Option<(u64, i64)>,
}

struct IndexFile<'s> {
    path: StorePath,
    data: &'s dyn ReadAt,
    header: IndexHeader,
    slots: i32,
    /// One more than the number of the last entry in use, limited by the file's size.
    end: i64,
}

impl IndexFile<'_> {
    fn entry_at(&self, number: i64) -> u64 {
        index_file::entry_at(self.slots, number)
    }

    fn entry_location(&self, number: i64) -> Location {
        Location::before(&self.path, self.entry_at(number), ENTRY)
    }

    /// Returns one more than the number of the last entry that is not all zeros. The check uses
    /// this value if the entry count in the header is impossible.
    fn end_of_written_entries(&self) -> Result<i64, ReadError> {
        let front = self.entry_at(1);
        let mut end = self.entry_at(self.end).min(self.data.size());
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

/// The newest entry of each slot of the file that is being read.
#[derive(Default)]
struct NewestEntryPerSlot {
    newest: Vec<i32>,
}

impl<'s> IndexChecker<'s> {
    /// Opens the index files and checks their headers.
    pub fn open(
        context: &CheckContext<'s>,
        layout: &Layout,
        notes: &mut FindingCollector,
    ) -> Result<Self, ReadError> {
        let slots = context.settings.max_hash_slot_num;
        let max_entries = i64::from(context.settings.max_index_num);
        let mut files = Vec::new();
        for (path, role) in layout.files() {
            let Some(data) = context.store.get(path).filter(|_| *role == FileRole::Index) else {
                continue;
            };
            if java::parse_long(path.name()).is_none() {
                continue;
            }
            if data.size() < HEADER {
                if data.size() > 0 {
                    notes.add(
                        ids::INDEX_HEADER,
                        Severity::Warning,
                        Location::whole(path, data.size()),
                        facts! { path = path, found = data.size() },
                    );
                }
                continue;
            }
            let header = index_file::read_header(path, &**data)?.unwrap_or_default();
            let count = i64::from(header.index_count);
            let mut file = IndexFile {
                path: path.clone(),
                data: &**data,
                header,
                slots,
                end: count,
            };
            if count <= 1 {
                report_empty_file(&file, notes);
                continue;
            }
            let capacity = data.size().saturating_sub(file.entry_at(0)) / ENTRY;
            let limit = max_entries.min(long_of(capacity));
            if count > limit || header.begin_phy_offset > header.end_phy_offset {
                notes.add(
                    ids::INDEX_HEADER,
                    Severity::Warning,
                    Location::before(path, 0, HEADER),
                    facts! { path = path, found = count },
                );
            }
            file.end = count.min(limit);
            if count > limit {
                file.end = file.end_of_written_entries()?;
            }
            files.push(file);
        }
        // Only a broker that keeps an index creates its directory, and a store without `lock` may
        // be a copy of only the newest files.
        let dir = layout::index_dir();
        let expects_full_index = context.settings.message_index_enable
            && context.store.is_dir(&dir)
            && context.store.get(&layout::lock_file()).is_some();
        if files.is_empty() && context.settings.message_index_enable && !expects_full_index {
            notes.add(
                ids::INDEX_NONE,
                Severity::Info,
                Location::missing(&dir),
                facts! { path = &dir },
            );
        }
        let mut entries = Self {
            files,
            current: 0,
            next: 1,
            window: None,
            chains: NewestEntryPerSlot::default(),
            last_offset: -1,
            log_start: log_start(layout),
            log_end: units::log_end_of_files(context),
            expired: 0,
            unindexed: 0,
            first_unindexed: -1,
            expects_full_index,
            uncovered: None,
        };
        entries.begin_file();
        Ok(entries)
    }

    fn begin_file(&mut self) {
        self.next = 1;
        self.window = None;
        if let Some(file) = self.files.get(self.current) {
            let slots = usize_of(pos_of(i64::from(file.slots)).min(MAX_SLOTS));
            self.chains.newest.clear();
            self.chains.newest.resize(slots, 0);
            self.window = Some(ReadWindow::with_block(file.data, 256 << 10));
        }
    }

    /// Returns the next entry without consuming it, and moves on to the next file when necessary.
    fn peek(
        &mut self,
        context: &mut CheckContext<'_>,
        notes: &mut FindingCollector,
    ) -> Result<Option<IndexEntry>, ReadError> {
        loop {
            let Some(file) = self.files.get(self.current) else {
                return Ok(None);
            };
            if self.next >= file.end {
                self.end_file(context, notes)?;
                continue;
            }
            let at = file.entry_at(self.next);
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
        let Some(file) = self.files.get(self.current) else {
            return Ok(false);
        };
        let after = self.next.saturating_add(1);
        let Some(window) = self.window.as_mut().filter(|_| after < file.end) else {
            return Ok(false);
        };
        let bytes = window
            .bytes_at(file.entry_at(after), usize_of(ENTRY))
            .map_err(|error| error.in_file(file.path.as_str()))?;
        let after = index_file::parse_entry(&mut Cursor::whole(bytes), &mut ()).ok();
        Ok(after.is_some_and(|after| {
            after.phy_offset >= self.last_offset && after.phy_offset < entry.phy_offset
        }))
    }

    /// Consumes an entry and checks its link in the hash chain.
    fn consume_entry(
        &mut self,
        context: &mut CheckContext<'_>,
        entry: IndexEntry,
        notes: &mut FindingCollector,
    ) {
        let Some(file) = self.files.get(self.current) else {
            return;
        };
        let number = self.next;
        self.next = number.saturating_add(1);
        context.seen.entries = context.seen.entries.saturating_add(1);
        let slot = u64::try_from(entry.key_hash)
            .ok()
            .and_then(|hash| hash.checked_rem(pos_of(i64::from(file.slots))));
        let newest = slot.and_then(|slot| self.chains.newest.get_mut(usize_of(slot)));
        let Some(newest) = newest else {
            let facts = facts! { path = &file.path, number = number };
            notes.add(
                ids::ENTRY_GARBAGE,
                Severity::Error,
                file.entry_location(number),
                facts,
            );
            return;
        };
        let expected = std::mem::replace(newest, i32::try_from(number).unwrap_or(i32::MAX));
        if entry.prev_index != expected {
            let forward = i64::from(entry.prev_index) >= number;
            let id = if forward {
                ids::CHAIN_LOOP
            } else {
                ids::CHAIN_BROKEN
            };
            let place = file.entry_location(number);
            notes.add(
                id,
                Severity::Error,
                Location::before(&place.file, place.offset.saturating_add(16), 4),
                facts! {
                    path = &file.path,
                    number = number,
                    found = entry.prev_index,
                    expected = expected,
                },
            );
        }
    }

    /// Finishes a file by checking that each slot points to its newest entry.
    fn end_file(
        &mut self,
        context: &mut CheckContext<'_>,
        notes: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        let Some(file) = self.files.get(self.current) else {
            return Ok(());
        };
        if self.expired > 0 {
            notes.add(
                ids::ENTRIES_EXPIRED,
                Severity::Info,
                Location::before(
                    &file.path,
                    file.entry_at(1),
                    self.expired.saturating_mul(ENTRY),
                ),
                facts! { path = &file.path, entries = self.expired, start = self.log_start },
            );
            self.expired = 0;
        }
        let mut window = ReadWindow::with_block(file.data, 1 << 20);
        for (slot, expected) in self.chains.newest.iter().enumerate() {
            let at = HEADER.saturating_add(u64_of(slot).saturating_mul(SLOT));
            let bytes = window
                .bytes_at(at, usize_of(SLOT))
                .map_err(|error| error.in_file(file.path.as_str()))?;
            let found = Cursor::whole(bytes).i32().unwrap_or(0);
            // If the header counts more entries than were read, a slot may point to one of the
            // unread entries. Do not report such a slot.
            let is_beyond =
                i64::from(found) >= file.end && file.end < i64::from(file.header.index_count);
            if found != *expected && !is_beyond {
                notes.add(
                    ids::SLOT_WRONG,
                    Severity::Error,
                    Location::before(&file.path, at, SLOT),
                    facts! { path = &file.path, slot = slot, found = found, expected = *expected },
                );
            }
        }
        context.advance_progress(file.data.size());
        self.current = self.current.saturating_add(1);
        self.begin_file();
        Ok(())
    }

    /// Consumes the entries up to a message's offset, and reports those that are wrong or missing.
    pub fn check_message_entries(
        &mut self,
        context: &mut CheckContext<'_>,
        message: &LogMessage<'_>,
        notes: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        let first = self.files.first();
        if first.is_none() && !self.expects_full_index {
            return Ok(());
        }
        let covered = first.is_some_and(|first| message.offset >= first.header.begin_phy_offset);
        let KeyHashes { mut wanted, of_tag } = key_hashes(message);
        while let Some(entry) = self.peek(context, notes)? {
            if entry.phy_offset > message.offset {
                if !self.is_entry_out_of_order(entry)? {
                    break;
                }
                self.report_entry_pointing_too_far(entry, notes);
                self.consume_entry(context, entry, notes);
                continue;
            }
            let here = entry.phy_offset == message.offset;
            let own = wanted.iter().position(|hash| *hash == entry.key_hash);
            match own.filter(|_| here) {
                Some(at) => {
                    wanted.remove(at);
                    self.last_offset = entry.phy_offset;
                }
                None if here && of_tag == Some(entry.key_hash) => {}
                None => self.report_unmatched_entry(entry, message, notes),
            }
            self.consume_entry(context, entry, notes);
        }
        if !wanted.is_empty() && !covered && self.expects_full_index {
            let (messages, _) = self.uncovered.get_or_insert((0, message.offset));
            *messages = messages.saturating_add(1);
        }
        let rest_is_empty = self.current >= self.files.len();
        if wanted.is_empty() || !covered || !context.settings.message_index_enable {
            return Ok(());
        }
        if rest_is_empty && message.offset > self.last_offset {
            if self.unindexed == 0 {
                self.first_unindexed = message.offset;
            }
            self.unindexed = self.unindexed.saturating_add(1);
        } else {
            notes.add(
                ids::ENTRY_MISSING,
                Severity::Warning,
                message.place(),
                facts! { offset = message.offset, keys = wanted.len() },
            );
        }
        Ok(())
    }

    /// Reports an index entry that matches no message. The entry points at or before `current`, the
    /// message that the log scan has reached.
    fn report_unmatched_entry(
        &mut self,
        entry: IndexEntry,
        current: &LogMessage<'_>,
        notes: &mut FindingCollector,
    ) {
        if entry.phy_offset >= 0 && entry.phy_offset < self.log_start {
            // An entry that points before the log is normal, because retention deletes an index
            // file only when all of its messages are gone.
            self.expired = self.expired.saturating_add(1);
            return;
        }
        let Some(file) = self.files.get(self.current) else {
            return;
        };
        let mut facts = facts! {
            path = &file.path,
            number = self.next,
            offset = entry.phy_offset,
        };
        let is_here = entry.phy_offset == current.offset;
        let (id, severity) = if is_here && message::is_repair_filler(current.request.sys_flag) {
            (ids::ENTRY_STAND_IN, Severity::Error)
        } else if is_here {
            (ids::ENTRY_WRONG_KEY, Severity::Error)
        } else if entry.phy_offset < self.last_offset {
            facts.insert("before".into(), self.last_offset.into());
            (ids::ENTRY_OUT_OF_ORDER, Severity::Warning)
        } else {
            (ids::ENTRY_DANGLING, Severity::Error)
        };
        notes.add(id, severity, file.entry_location(self.next), facts);
    }

    fn report_entry_pointing_too_far(&self, entry: IndexEntry, notes: &mut FindingCollector) {
        if let Some(file) = self.files.get(self.current) {
            let inside = entry.phy_offset < self.log_end && entry.phy_offset >= 0;
            notes.add(
                if inside {
                    ids::ENTRY_DANGLING
                } else {
                    ids::ENTRY_AHEAD
                },
                Severity::Error,
                file.entry_location(self.next),
                facts! { path = &file.path, number = self.next, offset = entry.phy_offset },
            );
        }
    }

    /// Reports the entries that point past the last message, and the messages that are not indexed
    /// yet.
    pub fn finish(
        &mut self,
        context: &mut CheckContext<'_>,
        log_end: i64,
        notes: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        self.log_end = log_end;
        while let Some(entry) = self.peek(context, notes)? {
            self.report_entry_pointing_too_far(entry, notes);
            self.consume_entry(context, entry, notes);
        }
        if let Some((messages, first)) = self.uncovered {
            let place = Location::whole(&layout::index_dir(), 0);
            let facts = facts! { messages = messages, first = first };
            notes.add(ids::INDEX_LOST, Severity::Warning, place, facts);
        }
        if self.unindexed > 0
            && let Some(last) = self.files.last()
        {
            notes.add(
                ids::INDEX_BEHIND,
                Severity::Warning,
                Location::before(&last.path, last.entry_at(last.end), 0),
                facts! { messages = self.unindexed, first = self.first_unindexed },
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

fn report_empty_file(file: &IndexFile<'_>, notes: &mut FindingCollector) {
    notes.add(
        ids::INDEX_EMPTY,
        Severity::Info,
        Location::before(&file.path, 36, 4),
        facts! { path = &file.path, found = file.header.index_count },
    );
}

/// The key hashes under which a message is indexed.
#[derive(Default)]
struct KeyHashes {
    /// The hash of the unique key, followed by those of the message keys.
    wanted: Vec<i32>,
    /// The hash of the tag. It is optional, because only 5.4 and later index tags.
    of_tag: Option<i32>,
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
        wanted: all.map(of_key).collect(),
        of_tag: properties.tags().map(of_tag),
    }
}
