//! Recognises a single file of a store that has lost its folder, and perhaps its name.
//!
//! | file | recognised by |
//! |---|---|
//! | commit log | a message whose `physicalOffset` gives the file's start offset |
//! | consume queue | 20-byte entries with a plausible offset and size |
//! | index | a header with two store times, two offsets and counts that fit the file |
//! | `checkpoint` | one page with three store times and otherwise zeros |
//! | `config/*.json` | its name, or the name of its table |
//! | `abort` | its name, because it has no content of its own |

use crate::format::layout::{self, FileRole, Layout};
use crate::format::{checkpoint, consume_queue, dledger, index_file, message};
use std::ops::Range;
use storescope_bytes::decode::num::{long_of, pos_of, u64_of, usize_of};
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::find::is_zeros;
use storescope_bytes::store::{ReadAt, ReadError, StorePath};

/// What a file is, as far as the file itself shows.
pub(super) enum FileKind {
    /// The file belongs at this path.
    KnownPath(StorePath),
    /// A file that is named after an offset and begins with zeros. It is part of the commit log if
    /// it has the size of the log's files.
    Unwritten { start: i64 },
    /// A consume queue file. Only the commit log can say of which queue.
    Queue,
}

/// The number of bytes that are read from the front of a file. Damage to the first pages therefore
/// does not hide what the file is.
const HEAD_BYTES: u64 = 64 << 10;
/// The store times that a real file can have: the years 2010 to 2100, in Unix milliseconds.
const PLAUSIBLE_TIMES: Range<i64> = 1_262_304_000_000..4_102_444_800_000;
/// The sizes that a real message can have.
const PLAUSIBLE_SIZES: Range<i32> = 91..1 << 28;
const CONFIG_FILES: [&str; 8] = [
    layout::TOPICS,
    layout::QUEUE_MAPPING,
    layout::CONSUMER_OFFSETS,
    layout::GROUPS,
    layout::FILTERS,
    layout::ORDER_INFO,
    layout::DELAY_OFFSETS,
    layout::TIMER_METRICS,
];

/// Returns what a file is, or `None` if it is no file of a store.
pub(super) fn identify_file(
    name: &str,
    file: &dyn ReadAt,
    layout: &Layout,
) -> Result<Option<FileKind>, ReadError> {
    let name = without_copy_number(name);
    let size = file.size();
    if let Some(path) = path_from_name(&name, size, layout) {
        return Ok(Some(FileKind::KnownPath(path)));
    }
    let mut head = vec![0; usize_of(size.min(HEAD_BYTES))];
    file.read_exact_at(0, &mut head)?;
    let path = commit_log_path(&name, &head, size)
        .or_else(|| is_checkpoint(&head).then(layout::checkpoint_file))
        .or_else(|| index_path(&name, &head, size))
        .or_else(|| config_path(&head));
    Ok(match (path, offset_in_name(&name)) {
        (Some(path), _) => Some(FileKind::KnownPath(path)),
        _ if is_queue(&head, size) => Some(FileKind::Queue),
        (None, Some(start)) if size > 0 && is_zeros(&head) => Some(FileKind::Unwritten { start }),
        _ => None,
    })
}

/// Removes the number that a browser adds to a second download of the same name: `topics (1).json`
/// becomes `topics.json`.
fn without_copy_number(name: &str) -> String {
    let parts = name.rsplit_once('(').and_then(|(stem, rest)| {
        let (number, extension) = rest.split_once(')')?;
        number.parse::<u32>().ok()?;
        Some([stem.trim_end(), extension].concat())
    });
    parts.unwrap_or_else(|| name.to_owned())
}

fn digits_in_name(name: &str, count: usize) -> Option<&str> {
    let mut runs = name.split(|letter: char| !letter.is_ascii_digit());
    runs.find(|run| run.len() == count)
}

/// Returns the 20-digit offset that is part of a file's name.
pub(super) fn offset_in_name(name: &str) -> Option<i64> {
    java::parse_long(digits_in_name(name, 20)?)
}

fn path_from_name(name: &str, size: u64, layout: &Layout) -> Option<StorePath> {
    /// `abort` is empty, or holds a process ID.
    const MAX_ABORT_BYTES: u64 = 32;
    let at_root = StorePath::new(name);
    let mut words = name.split(|letter: char| !letter.is_ascii_alphabetic());
    if layout.role(&at_root) != FileRole::Other {
        Some(at_root)
    } else if CONFIG_FILES.contains(&name.trim_end_matches(".bak")) {
        Some(layout::config_dir().join(name))
    } else {
        (size <= MAX_ABORT_BYTES && words.any(|word| word == layout::ABORT))
            .then(layout::abort_file)
    }
}

fn commit_log_path(name: &str, head: &[u8], size: u64) -> Option<StorePath> {
    let frame = message::parse_size_and_magic(&mut Cursor::whole(head), &mut ()).ok()?;
    let start = if message::MessageVersion::is_message(frame.magic) {
        offset_in_name(name).or_else(|| start_from_message(head, 0))
    } else if frame.magic == message::BLANK_MAGIC {
        offset_in_name(name)
    } else if dledger::parse_valid_entry_header(head).is_some() {
        None
    } else {
        // The front of the file is damaged. A later message counts only if it implies a start
        // offset at which a file of this size can begin.
        let magic = message::find_magic(head)?;
        start_from_message(head, magic.checked_sub(4)?)
            .filter(|start| pos_of(*start).is_multiple_of(size))
    };
    Some(layout::commit_log_dir().join(&layout::file_name(start?)))
}

/// Returns the start offset of a log file, from the `physicalOffset` field of the message at
/// position `at`.
fn start_from_message(head: &[u8], at: usize) -> Option<i64> {
    let field = head.get(at.saturating_add(28)..)?.first_chunk()?;
    let start = i64::from_be_bytes(*field).checked_sub(long_of(u64_of(at)))?;
    (start >= 0).then_some(start)
}

fn is_checkpoint(head: &[u8]) -> bool {
    let Ok(fields) = checkpoint::parse_checkpoint(&mut Cursor::whole(head), &mut ()) else {
        return false;
    };
    let later = [fields.logics_msg_timestamp, fields.index_msg_timestamp];
    u64_of(head.len()) == checkpoint::FILE_SIZE
        && head.get(64..).is_some_and(is_zeros)
        && PLAUSIBLE_TIMES.contains(&fields.physic_msg_timestamp)
        && (later.iter()).all(|time| *time == 0 || PLAUSIBLE_TIMES.contains(time))
}

/// Returns the path of an index file. The broker orders these files by their names, which are the
/// times at which it created them. A file that has lost its name is named after the store time of
/// its first message.
fn index_path(name: &str, head: &[u8], size: u64) -> Option<StorePath> {
    let header = index_file::parse_header(&mut Cursor::whole(head), &mut ()).ok()?;
    let is_plausible = PLAUSIBLE_TIMES.contains(&header.begin_timestamp)
        && PLAUSIBLE_TIMES.contains(&header.end_timestamp)
        && (0..=header.end_phy_offset).contains(&header.begin_phy_offset)
        && (1..=header.index_count).contains(&header.hash_slot_count)
        && index_file::entry_at(1, i64::from(header.index_count)) <= size;
    let name = match digits_in_name(name, 17) {
        Some(time) if is_plausible || time == name => time.to_owned(),
        _ if is_plausible => {
            let time = jiff::Timestamp::from_millisecond(header.begin_timestamp).ok()?;
            time.strftime("%Y%m%d%H%M%S%3f").to_string()
        }
        _ => return None,
    };
    Some(layout::index_dir().join(&name))
}

fn config_path(head: &[u8]) -> Option<StorePath> {
    let has = |text: &str| memchr::memmem::find(head, text.as_bytes()).is_some();
    let name = match head.first()? {
        b'{' if has("\"topicConfigTable\"") => layout::TOPICS,
        b'{' if has("\"subscriptionGroupTable\"") => layout::GROUPS,
        // The keys of committed offsets are `topic@group`. Several other files also have an
        // `offsetTable`.
        b'{' if has("\"offsetTable\"") && has("@") => layout::CONSUMER_OFFSETS,
        _ => return None,
    };
    Some(layout::config_dir().join(name))
}

/// Returns true if the first entry that is not all zeros could point to a message.
fn is_queue(head: &[u8], size: u64) -> bool {
    // The second entry is tried too, because zeroed pages can end inside an entry.
    let written = head.chunks(20).filter(|entry| !is_zeros(entry));
    let mut entries = written.take(2).filter_map(|entry| {
        consume_queue::parse_queue_entry(&mut Cursor::whole(entry), &mut ()).ok()
    });
    size.is_multiple_of(consume_queue::UNIT_U64)
        && entries.any(|entry| {
            entry == consume_queue::Unit::BLANK
                || (0..1 << 56).contains(&entry.offset) && PLAUSIBLE_SIZES.contains(&entry.size)
        })
}
