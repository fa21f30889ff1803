//! Simulates the broker's read paths: a query by key, and a consumer's pull.
//!
//! Source: `IndexService#queryOffset`, `IndexFile#selectPhyOffset`,
//! `DefaultMessageStore#queryMessage`, `#getMessage` (4.9). A store that has not been recovered is
//! read as if a broker were running on exactly these files.

use super::entries;
use super::extension;
use super::messages::{MessageLookup, MessageReader};
use crate::contents::consumer_offsets::LogEnds;
use crate::contents::rows::{
    EntryRow, Explanation, HashChainEntry, HashSlot, IndexFileSearch, KeyMatch, KeyQuery,
    KeyQueryResult, PullRequest, PullResponse, PulledEntry, RecoveredLogState, RowFate,
};
use crate::decode::num::{java_rem, long_of, pos_of, usize_of};
use crate::decode::{Cursor, Value, java};
use crate::facts;
use crate::recovery::Location;
use crate::recovery::replay::trace::StoreSnapshotPoint;
use crate::rocketmq::format::{consume_queue, index_file};
use crate::rocketmq::options::Settings;
use crate::rocketmq::release::Release;
use crate::store::{ReadError, ReadWindow, Store};

/// The maximum number of results of a query (`maxMsgsNumBatch`).
const MAX_QUERY_RESULTS: u32 = 64;

/// Looks up a key in the index files, from the newest to the oldest.
pub fn look_up(
    store: &Store,
    recovered: &RecoveredLogState,
    settings: &Settings,
    query: &KeyQuery,
    image: StoreSnapshotPoint,
) -> Result<KeyQueryResult, ReadError> {
    let (hashed, hash) = entries::index_key_hash(&query.topic, &query.key);
    let mut result = KeyQueryResult {
        hashed,
        hash,
        ..KeyQueryResult::default()
    };
    let limit = usize_of(u64::from(query.most.min(MAX_QUERY_RESULTS)));
    let mut log = MessageReader::new(store, settings);
    let mut offsets: Vec<i64> = Vec::new();
    let mut over = false;
    for path in entries::index_files(store).into_iter().rev() {
        let Some(file) = store.get(&path) else {
            continue;
        };
        let head = entries::index_header_fields(&**file, &path)?;
        let mut file_result = IndexFileSearch {
            file: path.clone(),
            head,
            why: Explanation::new("read", facts! {}),
            slot: None,
            chain: Vec::new(),
            ended: None,
        };
        match index_file::read_header(&path, &**file)? {
            _ if over => file_result.why = Explanation::new("not-reached", facts! {}),
            None => file_result.why = Explanation::new("no-head", facts! {}),
            Some(header) => {
                if overlaps_time_range(&header, query) {
                    let taken = follow_hash_chain(
                        &mut file_result,
                        &header,
                        ReadWindow::for_point_reads(&**file),
                        &mut log,
                        &ChainQuery {
                            recovered,
                            settings,
                            query,
                            hash,
                            image,
                            remaining: limit.saturating_sub(offsets.len()),
                        },
                    )?;
                    offsets.extend(taken);
                } else {
                    file_result.why = Explanation::new("other-time", facts! {});
                }
                over = header.begin_timestamp < query.from_ms || offsets.len() >= limit;
            }
        }
        result.files.push(file_result);
    }
    offsets.sort_unstable();
    for offset in offsets {
        result.found.push(read_query_result(
            offset, query, &mut log, recovered, image,
        )?);
    }
    Ok(result)
}

/// Returns true if the query's time range overlaps that of the file (`isTimeMatched`).
fn overlaps_time_range(header: &index_file::IndexHeader, query: &KeyQuery) -> bool {
    let (begin, end) = (header.begin_timestamp, header.end_timestamp);
    (query.from_ms < begin && query.to_ms > end)
        || (begin..=end).contains(&query.from_ms)
        || (begin..=end).contains(&query.to_ms)
}

/// The parameters for following one hash chain.
struct ChainQuery<'c> {
    recovered: &'c RecoveredLogState,
    settings: &'c Settings,
    query: &'c KeyQuery,
    hash: i64,
    image: StoreSnapshotPoint,
    /// The number of results that are still needed.
    remaining: usize,
}

impl ChainQuery<'_> {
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

/// Follows a hash chain from its slot to older entries, and returns the matching log offsets
/// (`selectPhyOffset`).
fn follow_hash_chain(
    search: &mut IndexFileSearch,
    header: &index_file::IndexHeader,
    mut window: ReadWindow<'_>,
    log: &mut MessageReader<'_>,
    chain: &ChainQuery<'_>,
) -> Result<Vec<i64>, ReadError> {
    let mut offsets = Vec::new();
    let Some(mut number) = read_hash_slot(search, header, &mut window, chain)? else {
        return Ok(offsets);
    };
    // A cyclic chain would make the broker loop forever. Here the loop is limited to the number of
    // entries.
    let mut end = "circle";
    for _ in 0..header.index_count {
        if offsets.len() >= chain.remaining {
            end = "enough";
            break;
        }
        let at = index_file::entry_at(chain.settings.max_hash_slot_num, i64::from(number));
        let bytes = window
            .bytes_at(at, usize_of(index_file::ENTRY))
            .map_err(|error| error.in_file(search.file.as_str()))?;
        let Ok(entry) = index_file::parse_entry(&mut Cursor::whole(bytes), &mut ()) else {
            end = "short";
            break;
        };
        let place = Location::before(&search.file, at, index_file::ENTRY).in_snapshot(chain.image);
        let row = entries::index_row(
            &mut Cursor::whole(bytes),
            i64::from(number),
            &place,
            log,
            chain.recovered,
        )?;
        let time_ms = header
            .begin_timestamp
            .wrapping_add(i64::from(entry.time_diff).wrapping_mul(1000));
        let rejection = chain.reason_to_reject(&entry, time_ms);
        if rejection.is_none() {
            offsets.push(entry.phy_offset);
        }
        search.chain.push(HashChainEntry {
            entry: row,
            time_ms,
            taken: rejection.is_none(),
            why: Explanation::new(rejection.unwrap_or("taken"), facts! {}),
        });
        if let Some(reason) = chain.reason_to_stop(header, number, &entry, time_ms) {
            end = reason;
            break;
        }
        number = entry.prev_index;
    }
    search.ended = Some(Explanation::new(end, facts! {}));
    Ok(offsets)
}

/// Reads the key's hash slot into `search`, and returns the number of the newest entry in its
/// chain. If there is no chain to follow, `search` says why.
fn read_hash_slot(
    search: &mut IndexFileSearch,
    header: &index_file::IndexHeader,
    window: &mut ReadWindow<'_>,
    chain: &ChainQuery<'_>,
) -> Result<Option<i32>, ReadError> {
    let number = java_rem(chain.hash, i64::from(chain.settings.max_hash_slot_num));
    let at = index_file::HEADER.saturating_add(pos_of(number).saturating_mul(index_file::SLOT));
    let bytes = window
        .bytes_at(at, usize_of(index_file::SLOT))
        .map_err(|error| error.in_file(search.file.as_str()))?;
    let Ok(newest) = Cursor::whole(bytes).i32() else {
        search.ended = Some(Explanation::new("short", facts! {}));
        return Ok(None);
    };
    search.slot = Some(HashSlot {
        number,
        place: Location::before(&search.file, at, index_file::SLOT).in_snapshot(chain.image),
        value: i64::from(newest),
    });
    if newest <= 0 || header.index_count <= 1 {
        search.ended = Some(Explanation::new("slot-empty", facts! {}));
        return Ok(None);
    }
    if newest > header.index_count {
        let facts = facts! { entry = newest, count = header.index_count };
        search.ended = Some(Explanation::new("slot-beyond", facts));
        return Ok(None);
    }
    Ok(Some(newest))
}

/// Reads the message that the broker returns for an offset, and checks its key. The broker compares
/// only key hashes, and leaves it to the client to compare the keys.
fn read_query_result(
    offset: i64,
    query: &KeyQuery,
    log: &mut MessageReader<'_>,
    recovered: &RecoveredLogState,
    image: StoreSnapshotPoint,
) -> Result<KeyMatch, ReadError> {
    let none = |why| KeyMatch {
        log_offset: offset,
        target: None,
        has_key: false,
        why: Explanation::new(why, facts! {}),
    };
    let message = match log.read_at(offset, recovered)? {
        MessageLookup::NoFile => return Ok(none("no-file")),
        MessageLookup::NoMessage => return Ok(none("no-message")),
        MessageLookup::Message(message) => message,
    };
    let has_key = message.topic() == query.topic && message.keys().contains(&query.key);
    let mut target = message.target.clone();
    target.place.image = image;
    let why = match (target.fate, has_key) {
        (RowFate::Cut, _) => "cut",
        (_, true) => "found",
        (_, false) => "collision",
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
    query: &PullRequest,
    image: StoreSnapshotPoint,
) -> Result<PullResponse, ReadError> {
    let mut pull = PullResponse {
        codes: subscription_tag_codes(&query.tags),
        next_offset: query.offset,
        ..PullResponse::default()
    };
    let mut log = MessageReader::new(store, settings);
    let units = QueueReader::new(store, recovered, &query.queue, image)?;
    (pull.min_offset, pull.max_offset) = units.offset_range(log.min_offset())?;
    let status = if units.list.is_empty() {
        Some("NO_MATCHED_LOGIC_QUEUE")
    } else if pull.max_offset == 0 {
        pull.next_offset = 0;
        Some("NO_MESSAGE_IN_QUEUE")
    } else if query.offset < pull.min_offset {
        pull.next_offset = pull.min_offset;
        Some("OFFSET_TOO_SMALL")
    } else if query.offset == pull.max_offset {
        Some("OFFSET_OVERFLOW_ONE")
    } else if query.offset > pull.max_offset {
        // Up to 4.9.3 the broker resets such a consumer to 0 if the queue still begins there.
        pull.next_offset = if pull.min_offset == 0 && !release.is_since("4.9.4") {
            0
        } else {
            pull.max_offset
        };
        Some("OFFSET_OVERFLOW_BADLY")
    } else {
        None
    };
    if let Some(status) = status {
        status.clone_into(&mut pull.status);
        return Ok(pull);
    }
    pull.status = "NO_MATCHED_MESSAGE".to_owned();
    let mut taken = 0u32;
    let mut roll_to = None;
    let mut at = query.offset;
    while at < pull.max_offset
        && pull.units.len() < MAX_ENTRIES_PER_PULL
        && taken < query.most.max(1)
    {
        let Some(row) = units.read_entry_row(at, &mut log, recovered)? else {
            "OFFSET_FOUND_NULL".clone_into(&mut pull.status);
            break;
        };
        let code = extension::resolve_tags_code(store, &query.queue, int_field(&row, "tagsCode"))?
            .tags_code(int_field(&row, "tagsCode"));
        let why =
            pull_outcome_for_entry(&row, code, &pull.codes, &mut roll_to, settings, recovered);
        if why == "taken" {
            taken = taken.saturating_add(1);
            "FOUND".clone_into(&mut pull.status);
        } else if why == "removed" && taken == 0 {
            "MESSAGE_WAS_REMOVING".clone_into(&mut pull.status);
        } else if why == "other-tag" && taken == 0 {
            "NO_MATCHED_MESSAGE".clone_into(&mut pull.status);
        }
        pull.units.push(PulledEntry {
            entry: row,
            taken: why == "taken",
            why: Explanation::new(why, facts! {}),
        });
        at = at.saturating_add(1);
    }
    pull.next_offset = at;
    Ok(pull)
}

/// Returns the minimum and maximum offsets of a queue according to its files, or `None` if it has
/// no files.
pub(crate) fn queue_offset_range(
    store: &Store,
    recovered: &RecoveredLogState,
    queue: &str,
    image: StoreSnapshotPoint,
    min_log_offset: Option<i64>,
) -> Result<Option<LogEnds>, ReadError> {
    let units = QueueReader::new(store, recovered, queue, image)?;
    if units.list.is_empty() {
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

fn int_field(row: &EntryRow, name: &str) -> i64 {
    let field = row.fields.rows.iter().find(|field| field.name == name);
    match field.map(|field| &field.value) {
        Some(Value::Int(value)) => *value,
        _ => 0,
    }
}

/// Returns the id of what a pull does with one queue entry. `code` is its tags code, and
/// `codes` are the subscribed ones. After a missing message, `roll_to` holds the log offset up
/// to which entries are skipped.
fn pull_outcome_for_entry(
    row: &EntryRow,
    code: Option<i64>,
    codes: &[(String, i64)],
    roll_to: &mut Option<i64>,
    settings: &Settings,
    recovered: &RecoveredLogState,
) -> &'static str {
    let offset = int_field(row, "offset");
    if roll_to.is_some_and(|to| offset < to) {
        return "rolled";
    }
    // A message whose tags code is unknown passes the filter.
    let passes = |code| codes.is_empty() || codes.iter().any(|(_, wanted)| *wanted == code);
    if !code.is_none_or(passes) {
        return "other-tag";
    }
    if row.target.is_none()
        || (row.place.image != StoreSnapshotPoint::Before && recovered.is_cut(offset))
    {
        // The message is missing, so the broker skips all entries up to the next log file.
        let size = i64::from(settings.mapped_file_size_commit_log);
        *roll_to = Some(
            offset
                .saturating_add(size)
                .saturating_sub(java_rem(offset, size)),
        );
        return "removed";
    }
    *roll_to = None;
    "taken"
}

/// Reads the entries of a queue by number.
struct QueueReader<'s> {
    store: &'s Store,
    queue: &'s str,
    list: Vec<crate::contents::rows::FileEntryRange>,
    image: StoreSnapshotPoint,
}

impl<'s> QueueReader<'s> {
    fn new(
        store: &'s Store,
        recovered: &RecoveredLogState,
        queue: &'s str,
        image: StoreSnapshotPoint,
    ) -> Result<Self, ReadError> {
        Ok(Self {
            store,
            queue,
            list: entries::queue_file_entry_ranges(store, recovered, queue, image)?,
            image,
        })
    }

    fn entry_bytes(&self, number: i64) -> Result<Option<(Location, Vec<u8>)>, ReadError> {
        let holds = |piece: &&crate::contents::rows::FileEntryRange| {
            let end = piece.first.saturating_add(long_of(piece.count));
            (piece.first..end).contains(&number)
        };
        let Some(piece) = self.list.iter().find(holds) else {
            return Ok(None);
        };
        let Some(file) = self.store.get(&piece.file) else {
            return Ok(None);
        };
        let at = pos_of(number.saturating_sub(piece.first)).saturating_mul(piece.step);
        let mut bytes = vec![0; usize_of(piece.step)];
        file.read_exact_at(at, &mut bytes)
            .map_err(|error| error.in_file(piece.file.as_str()))?;
        let place = Location::before(&piece.file, at, piece.step).in_snapshot(self.image);
        Ok(Some((place, bytes)))
    }

    fn read_queue_entry(&self, number: i64) -> Result<Option<consume_queue::Unit>, ReadError> {
        let bytes = self.entry_bytes(number)?;
        Ok(bytes.and_then(|(_, bytes)| {
            consume_queue::parse_queue_entry(&mut Cursor::whole(&bytes), &mut ()).ok()
        }))
    }

    fn read_entry_row(
        &self,
        number: i64,
        log: &mut MessageReader<'_>,
        recovered: &RecoveredLogState,
    ) -> Result<Option<EntryRow>, ReadError> {
        let Some((place, bytes)) = self.entry_bytes(number)? else {
            return Ok(None);
        };
        let mut cursor = Cursor::whole(&bytes);
        entries::queue_entry_row(&mut cursor, number, &place, self.queue, log, recovered).map(Some)
    }

    /// Returns the queue's minimum and maximum offsets (`getMinOffsetInQueue`,
    /// `getMaxOffsetInQueue`). The minimum is the offset of the first entry whose message is still
    /// in the log.
    fn offset_range(&self, min_log_offset: Option<i64>) -> Result<(i64, i64), ReadError> {
        let (Some(first), Some(last)) = (self.list.first(), self.list.last()) else {
            return Ok((0, 0));
        };
        let max = last.first.saturating_add(long_of(last.count));
        let mut min = first.first;
        let end = first.first.saturating_add(long_of(first.count));
        while let (Some(log_start), true) = (min_log_offset, min < end) {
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
