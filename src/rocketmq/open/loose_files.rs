//! Sorts files that were provided without their folders into the store's directory layout.
//!
//! The module `file_kind` recognises each file. The commit log is placed first, because only the
//! messages that a queue file points to say which queue it belongs to. A queue file that cannot be
//! placed is reported.

use super::file_kind::{FileKind, identify_file, offset_in_name};
use crate::decode::Cursor;
use crate::decode::num::{long_of, pos_of};
use crate::facts;
use crate::recovery::{Fact, Finding, Location, Severity};
use crate::rocketmq::format::layout::{self, FileRole, Layout};
use crate::rocketmq::format::{consume_queue, message};
use crate::rocketmq::ids;
use crate::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use std::collections::BTreeSet;
use std::rc::Rc;

/// The maximum number of messages that are read to find the queue of one file.
const MAX_MESSAGE_READS: usize = 1000;

/// Returns a store with each file in its proper folder, and findings about what was and was not
/// placed.
pub fn sort_files_into_store_layout(store: &Store) -> (Store, Vec<Finding>) {
    let mut sorted = store.clone();
    let mut findings = place_files(&mut sorted, |_| true);
    let layout = Layout::of(&sorted);
    let roles = layout.files().map(|(_, role)| role);
    findings.extend(placed_finding(
        roles.filter(|role| **role != FileRole::Other),
    ));
    (sorted, findings)
}

/// Places the files that were provided beside some of a store's folders, such as a queue file
/// beside `commitlog/`.
///
/// A store with a `lock` file is the broker's own directory. The broker ignores the other files in
/// it, so they stay where they are.
pub(crate) fn place_files_beside_folders(store: &mut Store) -> Vec<Finding> {
    if store.get(&layout::lock_file()).is_some() {
        return Vec::new();
    }
    let before = Layout::of(store);
    // Folders such as `consumequeue.bak` hold files that were moved away on purpose.
    let is_loose = |path: &StorePath| {
        let folder = path.parent();
        let parts = ["commitlog", "consumequeue", "index", "config"];
        !parts.iter().any(|part| folder.as_str().contains(part))
    };
    let mut findings = place_files(store, is_loose);
    let known: BTreeSet<&StorePath> = before.files().map(|(path, _)| path).collect();
    let after = Layout::of(store);
    let moved = after.files().filter(|(path, _)| !known.contains(path));
    findings.extend(placed_finding(moved.map(|(_, role)| role)));
    findings
}

/// Moves each selected file that has no role in the store to where it belongs. Returns findings
/// about the files that cannot be placed.
fn place_files(store: &mut Store, is_selected: impl Fn(&StorePath) -> bool) -> Vec<Finding> {
    let layout = Layout::of(store);
    let mut findings = Vec::new();
    let mut files = Vec::new();
    for (path, file) in store.files() {
        if layout.role(path) != FileRole::Other || !is_selected(path) {
            continue;
        }
        match identify_file(path.name(), &**file, &layout) {
            Ok(Some(kind)) => files.push((kind, path.clone(), file.clone())),
            Ok(None) => {}
            Err(error) => findings.push(unread_finding(path, &error)),
        }
    }
    // If two files claim one place, the one that has the right name gets it. The other is a copy.
    files.sort_by_key(|(kind, path, _)| match kind {
        FileKind::At(place) => (0, place.name() != path.name()),
        FileKind::Unwritten { .. } => (1, false),
        FileKind::Queue => (2, false),
    });
    let mut log = None;
    for (kind, path, file) in files {
        let place = match kind {
            FileKind::At(place) => Some(place),
            FileKind::Unwritten { start } => {
                let fits = |(_, other): &LogFile| other.size() == file.size();
                let is_log = log_files(store).iter().any(fits);
                is_log.then(|| layout::commit_log_dir().join(&layout::file_name(start)))
            }
            FileKind::Queue => {
                let log = log.get_or_insert_with(|| log_files(store));
                let place = queue_file_path(log, path.name(), &*file);
                match &place {
                    Ok(Some(_)) => {}
                    Ok(None) => findings.push(unplaced_finding(&path, file.size())),
                    Err(error) => findings.push(unread_finding(&path, error)),
                }
                place.unwrap_or_default()
            }
        };
        if let Some(place) = place.filter(|place| store.get(place).is_none()) {
            store.remove(&path);
            store.insert(place, file);
        }
    }
    findings
}

fn placed_finding<'r>(roles: impl Iterator<Item = &'r FileRole>) -> Option<Finding> {
    let roles: Vec<&str> = roles.map(FileRole::id).collect();
    let kinds = Vec::from_iter(BTreeSet::from_iter(roles.iter().copied()));
    let facts = facts! { files = roles.len(), kinds = Fact::word(kinds.join(" ")) };
    (!roles.is_empty()).then(|| Finding::new(ids::LOOSE_PLACED, Severity::Info, None, facts))
}

fn unplaced_finding(path: &StorePath, size: u64) -> Finding {
    Finding::new(
        ids::LOOSE_UNPLACED,
        Severity::Warning,
        Some(Location::whole(path, size)),
        facts! { path = path },
    )
}

fn unread_finding(path: &StorePath, error: &ReadError) -> Finding {
    let facts = facts! { path = path, why = error.why.clone() };
    Finding::new(ids::LOOSE_UNREAD, Severity::Warning, None, facts)
}

/// A commit log file with its start offset.
type LogFile = (i64, Rc<dyn ReadAt>);

fn log_files(store: &Store) -> Vec<LogFile> {
    let layout = Layout::of(store);
    let files = layout.files().filter_map(|(path, role)| match role {
        FileRole::CommitLog { start } => Some(((*start)?, store.get(path)?.clone())),
        _ => None,
    });
    files.collect()
}

/// Returns the path of a queue file, from the first of its entries that points to a message in
/// `log`. That message names the topic and the queue, and its queue offset gives the name of the
/// file.
fn queue_file_path(
    log: &[LogFile],
    name: &str,
    file: &dyn ReadAt,
) -> Result<Option<StorePath>, ReadError> {
    let mut window = ReadWindow::growing(file);
    let mut reads = 0usize;
    for at in (0..file.size()).step_by(20) {
        let bytes = window.bytes_at(at, 20)?;
        let entry = consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ());
        let Some(entry) = entry.ok().filter(|entry| entry.is_valid()) else {
            continue;
        };
        let holds = |(start, file): &&LogFile| {
            entry.offset >= *start && entry.end() <= start.saturating_add(long_of(file.size()))
        };
        let Some((log_start, log_file)) = log.iter().find(holds) else {
            continue;
        };
        let position = pos_of(entry.offset.saturating_sub(*log_start));
        if let Some((queue, queue_offset)) = queue_of_message(&**log_file, position, entry.size)? {
            let start = queue_offset.saturating_mul(20).saturating_sub(long_of(at));
            let is_aligned = start >= 0 && pos_of(start).is_multiple_of(file.size());
            if is_aligned || offset_in_name(name) == Some(start) {
                return Ok(Some(queue.folder().join(&layout::file_name(start))));
            }
        }
        reads = reads.saturating_add(1);
        if reads == MAX_MESSAGE_READS {
            break;
        }
    }
    Ok(None)
}

/// Returns the queue and the queue offset of the message at position `at`, if it is `size` bytes
/// long and has a topic.
fn queue_of_message(
    file: &dyn ReadAt,
    at: u64,
    size: i32,
) -> Result<Option<(layout::QueueKey, i64)>, ReadError> {
    let mut window = ReadWindow::for_point_reads(file);
    let head = window.bytes_at(at, 8)?;
    let frame = message::parse_size_and_magic(&mut Cursor::whole(head), &mut ());
    let frame = frame.ok().filter(|frame| frame.total_size == size);
    let Some(version) = frame.and_then(|frame| message::MessageVersion::from_magic(frame.magic))
    else {
        return Ok(None);
    };
    let bytes = window.bytes_at(at, usize::try_from(size).unwrap_or(0))?;
    let decode = || {
        let mut cursor = Cursor::whole(bytes);
        message::parse_size_and_magic(&mut cursor, &mut ()).ok()?;
        let head = message::parse_header_and_body(&mut cursor, None, true, &mut ()).ok()?;
        let tail = message::parse_topic_and_properties(&mut cursor, version, None, &mut ()).ok()?;
        let is_name =
            !tail.topic.is_empty() && !tail.topic.iter().any(|byte| b"\0/".contains(byte));
        let queue = layout::QueueKey {
            topic: message::decode_text(tail.topic).into_owned(),
            id: head.queue_id,
        };
        is_name.then_some((queue, head.queue_offset))
    };
    Ok(decode())
}

#[doc(hidden)]
pub use crate::rocketmq::compat::open_loose_files::*;
