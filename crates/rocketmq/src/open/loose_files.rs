//! Sorts files that were provided without their folders into the store's directory layout.
//!
//! The module `file_kind` recognises each file. The commit log is placed first, because only the
//! messages that a queue file points to say which queue it belongs to. A queue file that cannot be
//! placed is reported.

use super::file_kind::{FileKind, identify_file, offset_in_name};
use super::raw_message::decode_message;
use crate::format::consume_queue::{self, UNIT, UNIT_U64};
use crate::format::layout::{self, FileRole, Layout};
use crate::format::message::{self, FRAME_LEN, MessageVersion};
use crate::ids;
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{long_of, pos_of, usize_of};
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use storescope_model::facts;
use storescope_model::result::coverage::SOME_QUEUES;
use storescope_model::{Fact, Finding, Location, Severity};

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
        &sorted,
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
    findings.extend(placed_finding(store, moved.map(|(_, role)| role)));
    findings
}

/// Moves each selected file that has no role in the store to where it belongs, unless that path is
/// taken. Returns findings about unreadable files and about queue files that cannot be placed.
fn place_files(store: &mut Store, is_selected: impl Fn(&StorePath) -> bool) -> Vec<Finding> {
    restore_folder_names(store);
    let (mut files, mut findings) = identify_loose_files(store, is_selected);
    files.sort_by_cached_key(|loose| placement_order(&loose.kind, &loose.path));
    let lacks_queue_folders = !store.is_dir(&layout::consume_queue_dir());
    // Queue files sort last, so every log file is in place when the first of them lists the log.
    let mut cached_log = None;
    for LooseFile { kind, path, file } in files {
        let target = match kind {
            FileKind::KnownPath(target) => Some(target),
            FileKind::Unwritten { start } if log_files(store).is_empty() => {
                findings.extend(preallocated_finding(&path, start, &*file));
                None
            }
            FileKind::Unwritten { start } => unwritten_file_path(store, start, file.size()),
            FileKind::Queue => {
                store.has_loose_queues |= lacks_queue_folders;
                let log = cached_log.get_or_insert_with(|| log_files(store));
                queue_file_path_or_report(log, &path, &*file, &mut findings)
            }
        };
        if let Some(target) = target
            && store.get(&target).is_none()
        {
            store.remove(&path);
            store.insert(target, file);
        }
    }
    findings
}

/// Gives folders such as `ConsumeQueue` or `commitlog (1)` the broker's names, unless those are
/// taken.
fn restore_folder_names(store: &mut Store) {
    for entry in store.list(&StorePath::new("")).unwrap_or_default() {
        let name = entry.name.to_ascii_lowercase();
        let usual = match name.split(" (").next() {
            Some("commitlog") => layout::commit_log_dir(),
            Some("consumequeue") => layout::consume_queue_dir(),
            Some("index" | "indexfile") => layout::index_dir(),
            Some("config") => layout::config_dir(),
            _ => continue,
        };
        let folder = StorePath::new(&entry.name);
        if store.is_dir(&folder) && !store.is_dir(&usual) {
            let content = store.rooted_at(&folder);
            for (path, file) in content.files() {
                store.remove(&folder.join(path.as_str()));
                store.insert(usual.join(path.as_str()), file.clone());
            }
        }
    }
}

/// A recognised file that is not where the broker would look for it.
struct LooseFile {
    kind: FileKind,
    path: StorePath,
    file: Rc<dyn ReadAt>,
}

/// Identifies the selected files that have no role in the store. Also returns a finding for each
/// one that cannot be read.
fn identify_loose_files(
    store: &Store,
    is_selected: impl Fn(&StorePath) -> bool,
) -> (Vec<LooseFile>, Vec<Finding>) {
    let layout = Layout::of(store);
    let mut findings = Vec::new();
    let mut files = Vec::new();
    for (path, file) in store.files() {
        if layout.role(path) != FileRole::Other || !is_selected(path) {
            continue;
        }
        match identify_file(path.name(), &**file, &layout) {
            Ok(Some(kind)) => files.push(LooseFile {
                kind,
                path: path.clone(),
                file: file.clone(),
            }),
            Ok(None) => {}
            Err(error) => findings.push(unread_finding(path, &error)),
        }
    }
    (files, findings)
}

/// Returns the sort key by which files are placed. If two files claim one path, the one that
/// already has the right name gets it. Unwritten files and queue files come last, because their
/// paths depend on the log.
fn placement_order(kind: &FileKind, path: &StorePath) -> u8 {
    match kind {
        FileKind::KnownPath(target) if target.name() == path.name() => 0,
        FileKind::KnownPath(_) => 1,
        FileKind::Unwritten { .. } => 2,
        FileKind::Queue => 3,
    }
}

/// Returns the path of an unwritten file in the commit log, if it has the size of a log file.
fn unwritten_file_path(store: &Store, start: i64, size: u64) -> Option<StorePath> {
    let has_log_file_size = log_files(store).iter().any(|(_, file)| file.size() == size);
    has_log_file_size.then(|| layout::commit_log_dir().join(&layout::file_name(start)))
}

/// Reports a file of zeros whose name and size are those of a preallocated log file. Such a file is
/// never the first one, and a queue file's size is a multiple of its entries' size.
fn preallocated_finding(path: &StorePath, start: i64, file: &dyn ReadAt) -> Option<Finding> {
    let size = file.size();
    if start == 0 || !pos_of(start).is_multiple_of(size) || size.is_multiple_of(UNIT_U64) {
        return None;
    }
    match end_of_data(file, 0) {
        Ok(0) => Some(unplaced_finding(path, size).about_preallocated_log()),
        Ok(_) => None,
        Err(error) => Some(unread_finding(path, &error)),
    }
}

/// Returns the path of a queue file, or adds a finding about why it has none.
fn queue_file_path_or_report(
    log: &[LogFile],
    path: &StorePath,
    file: &dyn ReadAt,
    findings: &mut Vec<Finding>,
) -> Option<StorePath> {
    match queue_file_path(log, path.name(), file) {
        Ok(Some(target)) => return Some(target),
        Ok(None) => findings.push(unplaced_finding(path, file.size())),
        Err(error) => findings.push(unread_finding(path, &error)),
    }
    None
}

fn placed_finding<'r>(store: &Store, roles: impl Iterator<Item = &'r FileRole>) -> Option<Finding> {
    let roles: Vec<&str> = roles.map(FileRole::id).collect();
    let kinds = Vec::from_iter(BTreeSet::from_iter(roles.iter().copied()));
    let mut facts = facts! { files = roles.len(), kinds = Fact::word(kinds.join(" ")) };
    if store.has_loose_queues {
        facts.insert(SOME_QUEUES.into(), 1i64.into());
    }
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
/// file. Returns `None` if none of the first [`MAX_MESSAGE_READS`] messages gives a plausible name.
fn queue_file_path(
    log: &[LogFile],
    name: &str,
    file: &dyn ReadAt,
) -> Result<Option<StorePath>, ReadError> {
    let mut window = ReadWindow::growing(file);
    let mut messages_read = 0usize;
    for entry_position in (0..file.size()).step_by(usize_of(UNIT_U64)) {
        let bytes = window.bytes_at(entry_position, usize_of(UNIT_U64))?;
        let entry = consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ());
        let Some(entry) = entry.ok().filter(|entry| entry.is_valid()) else {
            continue;
        };
        let Some((log_file, message_position)) = locate_message(log, entry) else {
            continue;
        };
        if let Some((queue, queue_offset)) =
            queue_of_message(log_file, message_position, entry.size)?
        {
            let entry_start = queue_offset.saturating_mul(UNIT.into());
            let file_start = entry_start.saturating_sub(long_of(entry_position));
            if is_plausible_queue_file_start(file_start, name, file.size()) {
                return Ok(Some(queue.folder().join(&layout::file_name(file_start))));
            }
        }
        messages_read = messages_read.saturating_add(1);
        if messages_read == MAX_MESSAGE_READS {
            break;
        }
    }
    Ok(None)
}

/// Returns true if a queue file can start at byte offset `start`. A start that is not a multiple of
/// the file's size needs the file's name to confirm it.
fn is_plausible_queue_file_start(start: i64, name: &str, file_size: u64) -> bool {
    let is_aligned = start >= 0 && pos_of(start).is_multiple_of(file_size);
    is_aligned || offset_in_name(name) == Some(start)
}

/// Returns the log file that contains the entire message of a queue entry, and the position in it.
fn locate_message(log: &[LogFile], entry: consume_queue::Unit) -> Option<(&dyn ReadAt, u64)> {
    let (start, file) = log.iter().find(|(start, file)| {
        entry.offset >= *start && entry.end() <= start.saturating_add(long_of(file.size()))
    })?;
    Some((&**file, pos_of(entry.offset.saturating_sub(*start))))
}

/// Returns the queue and the queue offset of the message at `position`, if it is `size` bytes long
/// and its topic can be the name of a folder.
fn queue_of_message(
    file: &dyn ReadAt,
    position: u64,
    size: i32,
) -> Result<Option<(layout::QueueKey, i64)>, ReadError> {
    let mut window = ReadWindow::for_point_reads(file);
    let frame_bytes = window.bytes_at(position, usize_of(FRAME_LEN))?;
    let Ok(frame) = message::parse_size_and_magic(&mut Cursor::whole(frame_bytes), &mut ()) else {
        return Ok(None);
    };
    if frame.total_size != size {
        return Ok(None);
    }
    let Some(version) = MessageVersion::from_magic(frame.magic) else {
        return Ok(None);
    };
    let bytes = window.bytes_at(position, usize_of(pos_of(size.into())))?;
    let Some((head, tail)) = decode_message(&mut Cursor::whole(bytes), version) else {
        return Ok(None);
    };
    if tail.topic.is_empty() || tail.topic.iter().any(|byte| b"\0/".contains(byte)) {
        return Ok(None);
    }
    let queue = layout::QueueKey {
        topic: message::decode_text(tail.topic).into_owned(),
        id: head.queue_id,
    };
    Ok(Some((queue, head.queue_offset)))
}
