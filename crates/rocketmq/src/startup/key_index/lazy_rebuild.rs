//! Rebuilds index files lazily, from the commit log records that were dispatched to them.
//!
//! A default index file holds twenty million entries, and few are ever inspected. During startup,
//! entries are therefore only counted and their records remembered. They are generated, exactly as
//! the broker would write them, when the file is first read.

use super::slots::{SlotState, SlotTable};
use crate::format::index_file::{self, ENTRY, IndexEntry, IndexHeader, entry_at, slot_at};
use crate::format::message::{Transaction, transaction};
use crate::rules;
use crate::startup::record::check_message::RecordCheckResult;
use crate::startup::record::dispatch_request::{DispatchProperties, DispatchRequest, KeyCount};
use crate::startup::record::entry_digest::IndexEntryDigest;
use crate::startup::record::log_scanner::{LogScanner, RecordValidator, record_len};
use crate::startup::record::run_totals::RunTotals;
use std::borrow::Cow;
use std::cell::OnceCell;
use std::ops::RangeInclusive;
use std::rc::Rc;
use storescope_bytes::decode::num::{java_div, java_int, u64_of, usize_of};
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::overlay::{FileNo, Overlay};
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use storescope_model::versions::release::ActiveRules;

/// Where a record starts in the commit log's files.
#[derive(Clone, Copy)]
pub(crate) struct RecordPosition {
    pub log_file: FileNo,
    pub position: u64,
}

/// A valid commit log record that is being dispatched, with its file and position.
pub(crate) struct DispatchRecord<'r> {
    pub request: &'r DispatchRequest,
    /// The bytes that the request's topic and property ranges refer to.
    pub texts: &'r [u8],
    pub log_file: FileNo,
    pub position: u64,
    pub splits_values: bool,
    /// The properties, parsed on first use.
    pub parsed_properties: OnceCell<DispatchProperties<'r>>,
}

impl<'r> DispatchRecord<'r> {
    /// Decodes the topic. Queue lookup uses the cheaper [`Self::topic_bytes`].
    pub fn topic(&self) -> Cow<'r, str> {
        self.request.topic(self.texts)
    }

    /// Returns the raw topic.
    #[inline]
    pub fn topic_bytes(&self) -> &'r [u8] {
        self.request.topic_bytes(self.texts)
    }

    /// Returns the properties. They are parsed lazily, because a message that is already dispatched
    /// does not need them.
    pub fn properties(&self) -> &DispatchProperties<'r> {
        let read = || {
            self.request
                .properties_for_release(self.texts, self.splits_values)
        };
        self.parsed_properties.get_or_init(read)
    }

    /// Counts the texts under which the message is indexed.
    #[inline]
    pub fn key_count(&self) -> KeyCount {
        self.request
            .key_count
            .unwrap_or_else(|| self.properties().key_count())
    }

    /// Returns the `tagsCode` for the queue entry: the due time of a delayed message, otherwise the
    /// tag hash.
    pub fn tags_code(&self) -> i64 {
        let deliver_at = self.request.deliver_at;
        deliver_at.unwrap_or_else(|| self.properties().tags_code())
    }
}

/// Returns the texts under which a message is indexed, in order: its unique id, each key and, since
/// 5.4, its tag. Each comes with the separator between it and the topic. A rolled-back
/// transactional message is not indexed.
#[inline(always)]
pub(crate) fn indexed_keys<'r>(
    request: &DispatchRequest,
    properties: &DispatchProperties<'r>,
    active_rules: ActiveRules<'_>,
) -> impl Iterator<Item = (&'static str, &'r [u8])> + use<'r> {
    let rolled_back = transaction(request.sys_flag) == Transaction::Rollback;
    let is_left_out = rolled_back && active_rules.has(&rules::INDEX_ROLLBACK);
    let keys = properties.uniq_key().into_iter().chain(properties.keys());
    let tag = properties
        .tags()
        .filter(|_| active_rules.has(&rules::INDEX_TAGS));
    keys.map(|key| ("#", key))
        .chain(tag.map(|tag| ("#T#", tag)))
        .filter(move |_| !is_left_out)
}

/// Returns the hashes of a message's [`indexed_keys`].
#[inline(always)]
pub(crate) fn key_hashes<'r>(
    request: &DispatchRequest,
    topic: &[u8],
    properties: &DispatchProperties<'r>,
    active_rules: ActiveRules<'_>,
) -> impl Iterator<Item = i32> + use<'r> {
    let topic = java::hash_utf8(0, topic);
    indexed_keys(request, properties, active_rules).map(move |(separator, key)| {
        let prefix = java::hash_utf8(topic, separator.as_bytes());
        index_file::key_hash(java::hash_utf8(prefix, key))
    })
}

/// The entries that startup has added to one index file. To save memory, only the ranges of commit
/// log records that produced them are kept.
pub(crate) struct PendingIndexEntries {
    /// The content of the index file before this startup added entries.
    pub opened: Rc<dyn ReadAt>,
    pub header: IndexHeader,
    pub slots: SlotTable,
    ranges: Vec<IndexedRecordRange>,
}

/// A range of consecutive records in one commit log file whose keys were added to an index file.
#[derive(Clone)]
struct IndexedRecordRange {
    log_file: FileNo,
    start_position: u64,
    end_position: u64,
    /// How many keys of the first record to skip. Those keys went into the previous index file and
    /// filled it.
    keys_to_skip: usize,
    entries: u64,
    /// The range of the records' `physicalOffset` fields.
    offsets: RangeInclusive<i64>,
    digests: RangeDigests,
}

#[derive(Clone, Copy)]
enum RangeDigests {
    /// The range is a run of ordinary records; see [`AddedEntries::digests`].
    OfRun([IndexEntryDigest; 2]),
    /// The records were dispatched one by one. The digest is empty if their keys were not hashed.
    OfRecords(IndexEntryDigest),
}

impl RangeDigests {
    /// Returns true if the range can take another record. Comparing a digest reads all its entries
    /// at once, so their number is limited.
    fn has_room(self) -> bool {
        const MAX_ENTRIES: u64 = 1 << 16;
        matches!(self, Self::OfRecords(digest) if digest.count < MAX_ENTRIES)
    }

    fn known(self) -> Option<[IndexEntryDigest; 2]> {
        match self {
            Self::OfRun(digests) => Some(digests),
            Self::OfRecords(digest) => (digest.count > 0).then_some([digest; 2]),
        }
    }
}

/// What is known about the entries of consecutive records without reading them.
pub(crate) struct AddedEntries {
    pub log_offsets: RangeInclusive<i64>,
    /// The digest of all these entries, and that of the entries for keys alone, which is what a
    /// version that indexes no tags has written.
    pub digests: Option<[IndexEntryDigest; 2]>,
}

impl PendingIndexEntries {
    /// Starts tracking an index file with the given initial content and header.
    pub fn new(opened: Rc<dyn ReadAt>, header: IndexHeader) -> Self {
        Self {
            slots: SlotTable::new(opened.clone()),
            opened,
            header,
            ranges: Vec::new(),
        }
    }

    /// Registers the commit log record whose keys are added next. Its first `keys_to_skip` keys
    /// went into the previous index file.
    #[inline]
    pub fn begin_record(&mut self, record: &DispatchRecord<'_>, keys_to_skip: usize) {
        let end_position = record.position.saturating_add(u64_of(record.request.read));
        let offset = record.request.commit_log_offset;
        match self.ranges.last_mut() {
            Some(last)
                if last.log_file == record.log_file
                    && last.end_position == record.position
                    && last.digests.has_room() =>
            {
                last.end_position = end_position;
                let least = *last.offsets.start();
                let max = *last.offsets.end();
                last.offsets = least.min(offset)..=max.max(offset);
            }
            _ => self.ranges.push(IndexedRecordRange {
                log_file: record.log_file,
                start_position: record.position,
                end_position,
                keys_to_skip,
                entries: 0,
                offsets: offset..=offset,
                digests: RangeDigests::OfRecords(IndexEntryDigest::default()),
            }),
        }
    }

    /// Registers the records of `run` with their entries.
    pub fn add_run(&mut self, run: &RunTotals, start: RecordPosition, with_tags: bool) {
        let digest = run.index_entries(with_tags).digest;
        self.ranges.push(IndexedRecordRange {
            log_file: start.log_file,
            start_position: start.position,
            end_position: start.position.saturating_add(run.record_bytes()),
            keys_to_skip: 0,
            entries: digest.count,
            offsets: run.log_offsets.start..=run.last_log_offset,
            digests: RangeDigests::OfRun([digest, run.index_entries(false).digest]),
        });
    }

    /// Frees the in-memory copy of the hash slots. Called when the index file is full, because no
    /// more keys will be added.
    pub fn close(&mut self) {
        self.slots = SlotTable::new(self.opened.clone());
    }

    /// Adds the key hash and the log offset of the next entry to the digest of its range.
    #[inline]
    pub fn add_to_digest(&mut self, key_hash: i32, log_offset: i64) {
        if let Some(last) = self.ranges.last_mut()
            && let RangeDigests::OfRecords(digest) = &mut last.digests
        {
            digest.add(key_hash, log_offset);
        }
    }

    /// Adds index entry number `count` to hash slot `slot`, for the record being dispatched.
    /// Returns the slot's previous state. Without a slot the entry is only counted.
    #[inline]
    pub fn put(&mut self, slot: Option<i32>, count: i32) -> Result<SlotState, ReadError> {
        if let Some(last) = self.ranges.last_mut() {
            last.entries = last.entries.saturating_add(1);
        }
        slot.map_or(Ok(SlotState::Free), |slot| self.slots.occupy(slot, count))
    }
}

/// Returns the seconds between the file's begin timestamp and a store time: both the raw difference
/// and the clamped value that the broker stores as `timeDiff`.
#[inline]
pub(crate) fn seconds_since_file_start(header: &IndexHeader, store_timestamp: i64) -> (i64, i64) {
    let seconds = java_div(store_timestamp.wrapping_sub(header.begin_timestamp), 1000);
    let bounded = if header.begin_timestamp <= 0 {
        0
    } else {
        seconds.clamp(0, i64::from(i32::MAX))
    };
    (seconds, bounded)
}

/// Returns the `timeDiff` field of a new entry.
fn stored_time_diff(header: &IndexHeader, store_time: i64, active_rules: ActiveRules<'_>) -> i32 {
    let (seconds, clamped_seconds) = seconds_since_file_start(header, store_time);
    if active_rules.has(&rules::INDEX_TIME) {
        java_int(clamped_seconds)
    } else {
        java_int(seconds)
    }
}

/// Returns the `prevIndex` field of the new entry `number`: the old value of its slot, or 0 if that
/// is out of range.
fn previous_in_chain(old_slot: i32, number: i32, active_rules: ActiveRules<'_>) -> i32 {
    let is_out_of_range = SlotState::classify(old_slot, number) == SlotState::OutOfRange;
    if is_out_of_range && active_rules.has(&rules::INDEX_SLOT) {
        0
    } else {
        old_slot
    }
}

/// An index file that includes the entries added during startup. It is generated on the first read
/// beyond its header.
pub(crate) struct RebuiltIndexFile {
    original_content: Rc<dyn ReadAt>,
    original_header: IndexHeader,
    final_header: IndexHeader,
    /// The number of hash slots.
    slot_count: i32,
    ranges: Vec<(Rc<dyn ReadAt>, IndexedRecordRange)>,
    validator: RecordValidator,
    generated: OnceCell<Result<Rc<dyn ReadAt>, ReadError>>,
}

impl RebuiltIndexFile {
    /// Creates the index file without generating its content yet. `log` looks up a commit log file
    /// as it was when startup read it.
    pub fn new(
        pending_entries: &PendingIndexEntries,
        final_header: IndexHeader,
        slot_count: i32,
        validator: RecordValidator,
        log: impl Fn(FileNo) -> Option<Rc<dyn ReadAt>>,
    ) -> Self {
        let ranges = pending_entries.ranges.iter();
        Self {
            original_content: pending_entries.opened.clone(),
            original_header: pending_entries.header,
            final_header,
            slot_count,
            ranges: ranges
                .filter_map(|range| Some((log(range.log_file)?, range.clone())))
                .collect(),
            validator,
            generated: OnceCell::new(),
        }
    }

    /// Describes the entries that startup added, in order.
    pub fn added_entries(&self) -> impl Iterator<Item = AddedEntries> {
        self.ranges.iter().map(|(_, range)| AddedEntries {
            log_offsets: range.offsets.clone(),
            digests: range.digests.known(),
        })
    }

    /// Visits the key hash, physical offset and store time of each entry that startup added, in
    /// order. A range of commit log records is skipped unless `is_wanted` accepts its offsets.
    /// The records are validated again, and a range ends early at one that is rejected.
    pub fn for_each_added_entry(
        &self,
        is_wanted: &dyn Fn(&RangeInclusive<i64>) -> bool,
        visit: &mut dyn FnMut(i32, i64, i64) -> Result<(), ReadError>,
    ) -> Result<(), ReadError> {
        let options = self.validator.options();
        for (log, range) in self
            .ranges
            .iter()
            .filter(|(_, range)| is_wanted(&range.offsets))
        {
            let mut scanner = LogScanner::new(&**log, range.start_position..log.size());
            let mut position = range.start_position;
            // Only the first record can have keys that went into the previous index file.
            let mut keys_to_skip = range.keys_to_skip;
            let mut entries_left = range.entries;
            while entries_left > 0
                && let (RecordCheckResult::Message(request), texts) =
                    scanner.check_at(position, &options)?
            {
                let properties = request.properties_for_release(texts, options.splits_values);
                let topic = request.topic_bytes(texts);
                let hashes = key_hashes(&request, topic, &properties, options.rules);
                for hash in hashes.skip(keys_to_skip).take(usize_of(entries_left)) {
                    entries_left = entries_left.saturating_sub(1);
                    visit(hash, request.commit_log_offset, request.store_timestamp)?;
                }
                keys_to_skip = 0;
                position = position.saturating_add(record_len(request.msg_size));
            }
        }
        Ok(())
    }

    fn contents(&self) -> Result<&Rc<dyn ReadAt>, ReadError> {
        let generated = self.generated.get_or_init(|| self.generate());
        generated.as_ref().map_err(Clone::clone)
    }

    /// Generates the file by applying `IndexFile#putKey` to each added entry.
    fn generate(&self) -> Result<Rc<dyn ReadAt>, ReadError> {
        // A scratch file provides a copy-on-write view of the original content.
        let mut disk = Overlay::over(&Store::new(""));
        let file = disk.add_scratch_file(StorePath::new("index"), self.original_content.clone());
        let active_rules = self.validator.options().rules;
        // This copy supplies each entry's number and time base. The file gets the final header,
        // which startup has already computed.
        let mut header = self.original_header;
        self.for_each_added_entry(&|_| true, &mut |key_hash, phy_offset, time| {
            let slot_position = slot_at(key_hash.checked_rem(self.slot_count).unwrap_or(0));
            let number = header.index_count;
            let old_slot = disk.exchange(file, slot_position, number.to_be_bytes())?;
            let entry = IndexEntry {
                key_hash,
                phy_offset,
                time_diff: stored_time_diff(&header, time, active_rules),
                prev_index: previous_in_chain(i32::from_be_bytes(old_slot), number, active_rules),
            };
            let entry_position = entry_at(self.slot_count, i64::from(number));
            disk.write(file, entry_position, &entry.to_bytes())?;
            let opens_slot = entry.prev_index == 0;
            header.count(phy_offset, time, opens_slot);
            Ok(())
        })?;
        disk.write(file, 0, &self.final_header.to_bytes())?;
        Ok(disk.shared(file))
    }
}

impl ReadAt for RebuiltIndexFile {
    fn size(&self) -> u64 {
        self.original_content.size()
    }

    fn preferred_read_size(&self) -> usize {
        self.original_content.preferred_read_size()
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        match self.contents() {
            Ok(generated) => generated.data_from(offset),
            Err(_) => (offset < self.size()).then_some(offset),
        }
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let header = self.final_header.to_bytes();
        let wanted = usize_of(offset)..usize_of(offset.saturating_add(u64_of(buf.len())));
        match header.get(wanted) {
            Some(bytes) => {
                buf.copy_from_slice(bytes);
                Ok(())
            }
            None => self.contents()?.read_exact_at(offset, buf),
        }
    }
}

/// Visits entries 1 to `count` of an index file, and stops early at the end of the file.
pub(crate) fn for_each_index_entry(
    file: &dyn ReadAt,
    slots: i32,
    count: i64,
    visit: &mut dyn FnMut(IndexEntry) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    let mut window = ReadWindow::with_block(file, 1 << 20);
    for number in 1..=count {
        let at = entry_at(slots, number);
        if at.saturating_add(ENTRY) > file.size() {
            break;
        }
        let bytes = window.bytes_at(at, usize_of(ENTRY))?;
        if let Ok(entry) = index_file::parse_entry(&mut Cursor::whole(bytes), &mut ()) {
            visit(entry)?;
        }
    }
    Ok(())
}
