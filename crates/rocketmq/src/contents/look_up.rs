//! Simulates the broker's read paths: a query by key, and a consumer's pull.
//!
//! Source: `IndexService#queryOffset`, `IndexFile#selectPhyOffset`,
//! `DefaultMessageStore#queryMessage`, `#getMessage` (4.9). A store that has not been recovered is
//! read as if a broker were running on exactly these files.

use super::entries;
use super::extension;
use super::messages::{MessageLookup, MessageReader};
use crate::format::{consume_queue, index_file};
use crate::options::Settings;
use crate::release::Release;
use storescope_bytes::decode::num::{java_rem, long_of, pos_of, usize_of};
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use storescope_model::Location;
use storescope_model::contents::consumer_offsets::LogEnds;
use storescope_model::contents::rows::{
    EntryRow, Explanation, HashChainEntry, HashSlot, IndexFileSearch, KeyMatch, KeyQuery,
    KeyQueryResult, PullRequest, PullResponse, PulledEntry, RecoveredLogState, RowFate,
};
use storescope_model::facts;
use storescope_model::replay::trace::StoreSnapshotPoint;

/// The maximum number of results of a query (`maxMsgsNumBatch`).
const MAX_QUERY_RESULTS: u32 = 64;

/// Looks up a key in the index files, from the newest to the oldest. Returns what the broker does
/// with each file, and the matches in log order.
pub fn look_up(
    store: &Store,
    recovered: &RecoveredLogState,
    settings: &Settings,
    query: &KeyQuery,
    snapshot: StoreSnapshotPoint,
) -> Result<KeyQueryResult, ReadError> {
    let (index_key, hash) = entries::index_key_hash(&query.topic, &query.key);
    let mut search = KeySearch {
        settings,
        query,
        hash,
        snapshot,
        log: MessageReader::new(store, recovered, settings),
        matched_offsets: Vec::new(),
        is_finished: false,
    };
    let mut files = Vec::new();
    for path in entries::index_files(store).into_iter().rev() {
        if let Some(file) = store.get(&path) {
            files.push(search.search_file(&path, &**file)?);
        }
    }
    Ok(KeyQueryResult {
        hashed: index_key,
        hash,
        files,
        found: search.read_matches()?,
    })
}

/// Returns true if the query's time range overlaps that of the file (`isTimeMatched`).
fn overlaps_time_range(header: &index_file::IndexHeader, query: &KeyQuery) -> bool {
    let (begin, end) = (header.begin_timestamp, header.end_timestamp);
    (query.from_ms < begin && query.to_ms > end)
        || (begin..=end).contains(&query.from_ms)
        || (begin..=end).contains(&query.to_ms)
}

/// The state of a query by key as it moves through the index files.
struct KeySearch<'s> {
    settings: &'s Settings,
    query: &'s KeyQuery,
    hash: i64,
    snapshot: StoreSnapshotPoint,
    log: MessageReader<'s>,
    /// The log offsets of the matching entries.
    matched_offsets: Vec<i64>,
    /// True once the broker would not read any older file.
    is_finished: bool,
}

impl KeySearch<'_> {
    /// Searches the next older index file, and returns what the broker does with it. The search
    /// finishes once it has enough matches, or older files cannot hold any.
    fn search_file(
        &mut self,
        path: &StorePath,
        file: &dyn ReadAt,
    ) -> Result<IndexFileSearch, ReadError> {
        let mut trace = IndexFileSearch {
            file: path.clone(),
            head: entries::index_header_fields(file, path)?,
            why: Explanation::new("read", facts! {}),
            slot: None,
            chain: Vec::new(),
            ended: None,
        };
        let header = index_file::read_header(path, file)?;
        if self.is_finished {
            trace.why = Explanation::new("not-reached", facts! {});
            return Ok(trace);
        }
        let Some(header) = header else {
            trace.why = Explanation::new("no-head", facts! {});
            return Ok(trace);
        };
        if overlaps_time_range(&header, self.query) {
            let mut window = ReadWindow::for_point_reads(file);
            if let Some(newest) = self.read_hash_slot(&mut trace, &header, &mut window)? {
                let reason = self.follow_hash_chain(&mut trace, &header, &mut window, newest)?;
                trace.ended = Some(Explanation::new(reason, facts! {}));
            }
        } else {
            trace.why = Explanation::new("other-time", facts! {});
        }
        let older_files_are_out_of_range = header.begin_timestamp < self.query.from_ms;
        self.is_finished = older_files_are_out_of_range || self.has_enough();
        Ok(trace)
    }

    /// Reads the messages of the matching entries, in log order.
    fn read_matches(mut self) -> Result<Vec<KeyMatch>, ReadError> {
        self.matched_offsets.sort();
        self.matched_offsets
            .iter()
            .map(|&offset| read_match(offset, self.query, &mut self.log, self.snapshot))
            .collect()
    }

    fn has_enough(&self) -> bool {
        self.matched_offsets.len() >= usize_of(self.query.most.min(MAX_QUERY_RESULTS).into())
    }

    /// Reads the key's hash slot into `trace`, and returns the number of the newest entry in its
    /// chain. If there is no chain to follow, `trace` says why.
    fn read_hash_slot(
        &self,
        trace: &mut IndexFileSearch,
        header: &index_file::IndexHeader,
        window: &mut ReadWindow<'_>,
    ) -> Result<Option<i32>, ReadError> {
        let number = java_rem(self.hash, i64::from(self.settings.max_hash_slot_num));
        let position = pos_of(number)
            .saturating_mul(index_file::SLOT)
            .saturating_add(index_file::HEADER);
        let bytes = window
            .bytes_at(position, usize_of(index_file::SLOT))
            .map_err(|error| error.in_file(trace.file.as_str()))?;
        let Ok(newest) = Cursor::whole(bytes).i32() else {
            trace.ended = Some(Explanation::new("short", facts! {}));
            return Ok(None);
        };
        trace.slot = Some(HashSlot {
            number,
            place: Location::before(&trace.file, position, index_file::SLOT)
                .in_snapshot(self.snapshot),
            value: i64::from(newest),
        });
        // Entry 0 is never used, so an empty file has a count of 1.
        if newest <= 0 || header.index_count <= 1 {
            trace.ended = Some(Explanation::new("slot-empty", facts! {}));
            return Ok(None);
        }
        if newest > header.index_count {
            let facts = facts! { entry = newest, count = header.index_count };
            trace.ended = Some(Explanation::new("slot-beyond", facts));
            return Ok(None);
        }
        Ok(Some(newest))
    }

    /// Follows a hash chain from the entry `number` to older ones, and collects the matching log
    /// offsets (`selectPhyOffset`). Returns the id of the reason why it stops.
    fn follow_hash_chain(
        &mut self,
        trace: &mut IndexFileSearch,
        header: &index_file::IndexHeader,
        window: &mut ReadWindow<'_>,
        mut number: i32,
    ) -> Result<&'static str, ReadError> {
        const SECOND_MS: i64 = 1000;
        // A cyclic chain would make the broker loop forever. Here the loop is limited to the number
        // of entries.
        for _ in 0..header.index_count {
            if self.has_enough() {
                return Ok("enough");
            }
            let Some((entry, row)) = self.read_entry(&trace.file, window, number)? else {
                return Ok("short");
            };
            let elapsed_ms = i64::from(entry.time_diff).wrapping_mul(SECOND_MS);
            let time_ms = header.begin_timestamp.wrapping_add(elapsed_ms);
            let rejection = self.reason_to_reject(&entry, time_ms);
            if rejection.is_none() {
                self.matched_offsets.push(entry.phy_offset);
            }
            trace.chain.push(HashChainEntry {
                entry: row,
                time_ms,
                taken: rejection.is_none(),
                why: Explanation::new(rejection.unwrap_or("taken"), facts! {}),
            });
            if let Some(reason) = self.reason_to_stop(header, number, &entry, time_ms) {
                return Ok(reason);
            }
            number = entry.prev_index;
        }
        Ok("circle")
    }

    /// Reads the entry `number` with its table row, or returns `None` if the file is too short.
    fn read_entry(
        &mut self,
        path: &StorePath,
        window: &mut ReadWindow<'_>,
        number: i32,
    ) -> Result<Option<(index_file::IndexEntry, EntryRow)>, ReadError> {
        let number = i64::from(number);
        let position = index_file::entry_at(self.settings.max_hash_slot_num, number);
        let bytes = window
            .bytes_at(position, usize_of(index_file::ENTRY))
            .map_err(|error| error.in_file(path.as_str()))?;
        let Ok(entry) = index_file::parse_entry(&mut Cursor::whole(bytes), &mut ()) else {
            return Ok(None);
        };
        let location =
            Location::before(path, position, index_file::ENTRY).in_snapshot(self.snapshot);
        let cursor = &mut Cursor::whole(bytes);
        let row = entries::index_row(cursor, number, &location, &mut self.log)?;
        Ok(Some((entry, row)))
    }

    /// Returns why an entry with the store time `time_ms` does not match the query, or `None` if it
    /// matches.
    fn reason_to_reject(
        &self,
        entry: &index_file::IndexEntry,
        time_ms: i64,
    ) -> Option<&'static str> {
        if entry.time_diff < 0 {
            Some("time-negative")
        } else if i64::from(entry.key_hash) != self.hash {
            Some("other-hash")
        } else if time_ms < self.query.from_ms || time_ms > self.query.to_ms {
            Some("outside")
        } else {
            None
        }
    }

    /// Returns why the broker stops after the entry `number`, or `None` if it continues with the
    /// previous entry.
    fn reason_to_stop(
        &self,
        header: &index_file::IndexHeader,
        number: i32,
        entry: &index_file::IndexEntry,
        time_ms: i64,
    ) -> Option<&'static str> {
        if entry.time_diff < 0 {
            Some("time-negative")
        } else if entry.prev_index <= 0 {
            Some("chain-end")
        } else if entry.prev_index > header.index_count {
            Some("prev-beyond")
        } else if entry.prev_index == number {
            Some("prev-self")
        } else if time_ms < self.query.from_ms {
            Some("before-window")
        } else {
            None
        }
    }
}

/// Reads the message that the broker returns for an offset, and checks its key. The broker compares
/// only key hashes, and leaves it to the client to compare the keys.
fn read_match(
    offset: i64,
    query: &KeyQuery,
    log: &mut MessageReader<'_>,
    snapshot: StoreSnapshotPoint,
) -> Result<KeyMatch, ReadError> {
    let without_message = |why| KeyMatch {
        log_offset: offset,
        target: None,
        has_key: false,
        why: Explanation::new(why, facts! {}),
    };
    let message = match log.read_at(offset)? {
        MessageLookup::Expired | MessageLookup::NoFile => return Ok(without_message("no-file")),
        MessageLookup::NoMessage => return Ok(without_message("no-message")),
        MessageLookup::Message(message) => message,
    };
    let has_key = message.topic() == query.topic && message.keys().contains(&query.key);
    let mut target = message.target.clone();
    target.place.image = snapshot;
    let why = if target.fate == RowFate::Cut {
        "cut"
    } else if has_key {
        "found"
    } else {
        "collision"
    };
    Ok(KeyMatch {
        log_offset: offset,
        target: Some(target),
        has_key,
        why: Explanation::new(why, facts! {}),
    })
}

/// Simulates a pull (`getMessage`). Each entry is filtered by its tag hash before its message is
/// read.
pub fn pull(
    store: &Store,
    recovered: &RecoveredLogState,
    settings: &Settings,
    release: &Release,
    request: &PullRequest,
    snapshot: StoreSnapshotPoint,
) -> Result<PullResponse, ReadError> {
    let mut log = MessageReader::new(store, recovered, settings);
    let queue = QueueReader::new(store, recovered, &request.queue, snapshot)?;
    let (min_offset, max_offset) = queue.offset_range(log.min_offset)?;
    let mut response = PullResponse {
        codes: subscription_tag_codes(&request.tags),
        min_offset,
        max_offset,
        ..PullResponse::default()
    };
    let offset = request.offset;
    let (status, next_offset) = if queue.files.is_empty() {
        ("NO_MATCHED_LOGIC_QUEUE", offset)
    } else if max_offset == 0 {
        ("NO_MESSAGE_IN_QUEUE", 0)
    } else if offset < min_offset {
        ("OFFSET_TOO_SMALL", min_offset)
    } else if offset == max_offset {
        ("OFFSET_OVERFLOW_ONE", offset)
    } else if offset > max_offset {
        // Up to 4.9.3 the broker resets such a consumer to 0 if the queue still begins there.
        let resets_to_zero = min_offset == 0 && !release.is_since("4.9.4");
        let next_offset = if resets_to_zero { 0 } else { max_offset };
        ("OFFSET_OVERFLOW_BADLY", next_offset)
    } else {
        let selector = EntrySelector {
            recovered,
            codes: response.codes.iter().map(|(_, code)| *code).collect(),
            log_file_size: i64::from(settings.mapped_file_size_commit_log),
            skip_below: None,
        };
        pull_entries(&mut response, request, &queue, &mut log, selector)?
    };
    response.status = status.to_owned();
    response.next_offset = next_offset;
    Ok(response)
}

/// Appends the entries that a pull within the queue examines to `response`. Returns the status and
/// the offset of the next pull.
fn pull_entries(
    response: &mut PullResponse,
    request: &PullRequest,
    queue: &QueueReader<'_>,
    log: &mut MessageReader<'_>,
    mut selector: EntrySelector<'_>,
) -> Result<(&'static str, i64), ReadError> {
    let mut status = "NO_MATCHED_MESSAGE";
    let max_messages = request.most.max(1);
    let mut message_count = 0u32;
    let mut offset = request.offset;
    while offset < response.max_offset
        && response.units.len() < MAX_ENTRIES_PER_PULL
        && message_count < max_messages
    {
        let Some((entry, row)) = queue.read_entry_with_row(offset, log)? else {
            return Ok(("OFFSET_FOUND_NULL", offset));
        };
        let resolved = extension::resolve_tags_code(queue.store, queue.name, entry.tags_code)?;
        let outcome = selector.select(entry.offset, &row, resolved.tags_code());
        // The status is final once a message has been found.
        if message_count == 0
            && let Some(new_status) = outcome.pull_status()
        {
            status = new_status;
        }
        let taken = outcome == EntryOutcome::Taken;
        if taken {
            message_count = message_count.saturating_add(1);
        }
        response.units.push(PulledEntry {
            entry: row,
            taken,
            why: Explanation::new(outcome.id(), facts! {}),
        });
        offset = offset.saturating_add(1);
    }
    Ok((status, offset))
}

/// Returns the minimum and maximum offsets of a queue according to its files, or `None` if it has
/// no files.
pub(crate) fn queue_offset_range(
    store: &Store,
    recovered: &RecoveredLogState,
    queue: &str,
    snapshot: StoreSnapshotPoint,
    min_log_offset: Option<i64>,
) -> Result<Option<LogEnds>, ReadError> {
    let units = QueueReader::new(store, recovered, queue, snapshot)?;
    if units.files.is_empty() {
        return Ok(None);
    }
    let (min_offset, max_offset) = units.offset_range(min_log_offset)?;
    Ok(Some(LogEnds {
        min_offset,
        max_offset,
    }))
}

/// The maximum number of entries that the broker examines in one pull.
const MAX_ENTRIES_PER_PULL: usize = 800;

/// Returns the tags of a subscription with their hashes. The result is empty for a subscription to
/// all messages.
fn subscription_tag_codes(tags: &str) -> Vec<(String, i64)> {
    tags.split("||")
        .map(str::trim)
        .filter(|tag| !tag.is_empty() && *tag != "*")
        .map(|tag| (tag.to_owned(), i64::from(java::hash(tag))))
        .collect()
}

/// What a pull does with one queue entry.
#[derive(Clone, Copy, PartialEq, Eq)]
enum EntryOutcome {
    Taken,
    OtherTag,
    /// The entry's message is missing.
    Removed,
    /// The entry points into the same log file as a missing message.
    Skipped,
}

impl EntryOutcome {
    /// Returns the id of the text that explains the outcome.
    fn id(self) -> &'static str {
        match self {
            Self::Taken => "taken",
            Self::OtherTag => "other-tag",
            Self::Removed => "removed",
            Self::Skipped => "rolled",
        }
    }

    /// Returns the status that this outcome gives a pull that has no message yet. A skipped entry
    /// leaves the status unchanged.
    fn pull_status(self) -> Option<&'static str> {
        match self {
            Self::Taken => Some("FOUND"),
            Self::OtherTag => Some("NO_MATCHED_MESSAGE"),
            Self::Removed => Some("MESSAGE_WAS_REMOVING"),
            Self::Skipped => None,
        }
    }
}

/// Decides which of a queue's consecutive entries a pull returns.
struct EntrySelector<'r> {
    recovered: &'r RecoveredLogState,
    /// The subscribed tags codes. There are none for a subscription to all messages.
    codes: Vec<i64>,
    log_file_size: i64,
    /// After a missing message, the log offset up to which entries are skipped.
    skip_below: Option<i64>,
}

impl EntrySelector<'_> {
    /// Returns what the pull does with the next entry, which points to the log offset `offset`. An
    /// entry whose `tags_code` is unknown passes the filter.
    fn select(&mut self, offset: i64, row: &EntryRow, tags_code: Option<i64>) -> EntryOutcome {
        if self.skip_below.is_some_and(|end| offset < end) {
            return EntryOutcome::Skipped;
        }
        if !self.codes.is_empty() && tags_code.is_some_and(|code| !self.codes.contains(&code)) {
            return EntryOutcome::OtherTag;
        }
        let is_truncated =
            row.place.image != StoreSnapshotPoint::Before && self.recovered.is_cut(offset);
        if row.target.is_none() || is_truncated {
            // The message is missing, so the broker skips all entries up to the next log file.
            let next_file = offset
                .saturating_add(self.log_file_size)
                .saturating_sub(java_rem(offset, self.log_file_size));
            self.skip_below = Some(next_file);
            return EntryOutcome::Removed;
        }
        self.skip_below = None;
        EntryOutcome::Taken
    }
}

/// Reads the entries of a queue by number.
struct QueueReader<'s> {
    store: &'s Store,
    name: &'s str,
    files: Vec<storescope_model::contents::rows::FileEntryRange>,
    snapshot: StoreSnapshotPoint,
}

impl<'s> QueueReader<'s> {
    fn new(
        store: &'s Store,
        recovered: &RecoveredLogState,
        queue: &'s str,
        snapshot: StoreSnapshotPoint,
    ) -> Result<Self, ReadError> {
        Ok(Self {
            store,
            name: queue,
            files: entries::queue_file_entry_ranges(store, recovered, queue, snapshot)?,
            snapshot,
        })
    }

    fn entry_bytes(&self, number: i64) -> Result<Option<(Location, Vec<u8>)>, ReadError> {
        let holds = |piece: &&storescope_model::contents::rows::FileEntryRange| {
            let end = piece.first.saturating_add(long_of(piece.count));
            (piece.first..end).contains(&number)
        };
        let Some(piece) = self.files.iter().find(holds) else {
            return Ok(None);
        };
        let Some(file) = self.store.get(&piece.file) else {
            return Ok(None);
        };
        let at = pos_of(number.saturating_sub(piece.first)).saturating_mul(piece.step);
        let mut bytes = vec![0; usize_of(piece.step)];
        file.read_exact_at(at, &mut bytes)
            .map_err(|error| error.in_file(piece.file.as_str()))?;
        let place = Location::before(&piece.file, at, piece.step).in_snapshot(self.snapshot);
        Ok(Some((place, bytes)))
    }

    fn read_queue_entry(&self, number: i64) -> Result<Option<consume_queue::Unit>, ReadError> {
        let bytes = self.entry_bytes(number)?;
        Ok(bytes.and_then(|(_, bytes)| {
            consume_queue::parse_queue_entry(&mut Cursor::whole(&bytes), &mut ()).ok()
        }))
    }

    /// Reads the entry `number` with its table row, or returns `None` if no file holds all of it.
    fn read_entry_with_row(
        &self,
        number: i64,
        log: &mut MessageReader<'_>,
    ) -> Result<Option<(consume_queue::Unit, EntryRow)>, ReadError> {
        let Some((location, bytes)) = self.entry_bytes(number)? else {
            return Ok(None);
        };
        let Ok(entry) = consume_queue::parse_queue_entry(&mut Cursor::whole(&bytes), &mut ())
        else {
            return Ok(None);
        };
        let cursor = &mut Cursor::whole(&bytes);
        let row = entries::queue_entry_row(cursor, number, &location, self.name, log)?;
        Ok(Some((entry, row)))
    }

    /// Returns the queue's minimum and maximum offsets (`getMinOffsetInQueue`,
    /// `getMaxOffsetInQueue`). The minimum is the offset of the first entry whose message is still
    /// in the log.
    fn offset_range(&self, min_log_offset: Option<i64>) -> Result<(i64, i64), ReadError> {
        let (Some(first), Some(last)) = (self.files.first(), self.files.last()) else {
            return Ok((0, 0));
        };
        let max = last.first.saturating_add(long_of(last.count));
        let mut min = first.first;
        let end = first.first.saturating_add(long_of(first.count));
        while let Some(log_start) = min_log_offset
            && min < end
        {
            match self.read_queue_entry(min)? {
                Some(unit) if unit.offset < log_start || unit == consume_queue::Unit::BLANK => {
                    min = min.saturating_add(1);
                }
                _ => break,
            }
        }
        Ok((min, max))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_subscription_lists_tags_or_matches_all() {
        assert_eq!(subscription_tag_codes("*"), []);
        assert_eq!(subscription_tag_codes(""), []);
        let named = subscription_tag_codes("TagA || TagB");
        assert_eq!(named.len(), 2);
        assert_eq!(named[0], ("TagA".to_owned(), 2_598_919));
    }

    #[test]
    fn a_file_matches_if_its_time_range_overlaps_the_query() {
        let header = index_file::IndexHeader {
            begin_timestamp: 100,
            end_timestamp: 200,
            ..index_file::IndexHeader::default()
        };
        let query = |from_ms, to_ms| KeyQuery {
            topic: String::new(),
            key: String::new(),
            from_ms,
            to_ms,
            most: 1,
        };
        assert!(
            overlaps_time_range(&header, &query(0, 1000))
                && overlaps_time_range(&header, &query(150, 160))
        );
        assert!(
            !overlaps_time_range(&header, &query(0, 50))
                && !overlaps_time_range(&header, &query(300, 400))
        );
    }
}
