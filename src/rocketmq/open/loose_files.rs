//! Sorts files that were provided without their folders into the store's directory layout, by their name, contents and size.
//!
//! A commit log file begins with a message or the end-of-file filler. The first entry of a queue file points to a message, which names the
//! topic and the queue. An index file is named after a time. A queue file that cannot be placed is reported.

use crate::decode::num::{long_of, pos_of};
use crate::decode::{Cursor, java};
use crate::facts;
use crate::recovery::{Finding, Location, Severity};
use crate::rocketmq::format::layout;
use crate::rocketmq::format::message;
use crate::rocketmq::format::{consume_queue, index_file};
use crate::store::{ReadAt, ReadWindow, Store, StorePath};
use std::rc::Rc;

/// The kind of a file that was provided without its folder.
enum LooseFileKind {
    CommitLog,
    /// A commit log file that was renamed. `start` is its start offset, taken from the `physicalOffset` of its first message.
    Renamed {
        start: i64,
    },
    Queue {
        first: i64,
    },
    Index,
    Named(&'static str),
    Unknown,
}

/// Returns a store with each file in its proper folder, and findings about what was and was not placed.
pub fn sort_files_into_store_layout(store: &Store) -> (Store, Vec<Finding>) {
    let mut placed = store.emptied();
    let mut findings = Vec::new();
    let mut queues: Vec<(StorePath, Rc<dyn ReadAt>, i64)> = Vec::new();
    let mut count = 0usize;
    for (path, file) in store.files() {
        match classify_file(path.name(), &**file) {
            LooseFileKind::CommitLog => {
                placed.insert(layout::commit_log_dir().join(path.name()), file.clone());
                count = count.saturating_add(1);
            }
            LooseFileKind::Renamed { start } => {
                let name = layout::file_name(start);
                let to = layout::commit_log_dir().join(&name);
                // If the log already has a file with this start offset, the renamed one is a copy and stays outside `commitlog/`.
                if store.files().any(|(other, _)| other.name() == name) || placed.get(&to).is_some()
                {
                    placed.insert(StorePath::new(path.name()), file.clone());
                } else {
                    placed.insert(to, file.clone());
                    count = count.saturating_add(1);
                }
            }
            LooseFileKind::Index => {
                placed.insert(layout::index_dir().join(path.name()), file.clone());
                count = count.saturating_add(1);
            }
            LooseFileKind::Named(to) => placed.insert(StorePath::new(to), file.clone()),
            LooseFileKind::Queue { first } => queues.push((path.clone(), file.clone(), first)),
            LooseFileKind::Unknown => placed.insert(StorePath::new(path.name()), file.clone()),
        }
    }
    for (path, file, first) in queues {
        match queue_of_message_at(&placed, first) {
            Some(queue) => {
                placed.insert(queue.folder().join(path.name()), file.clone());
                count = count.saturating_add(1);
            }
            None => {
                findings.push(unplaced_finding(&path, file.size()));
                placed.insert(StorePath::new(path.name()), file.clone());
            }
        }
    }
    if count > 0 {
        findings.push(Finding::new(
            "loose-placed",
            Severity::Info,
            None,
            facts! { files = count },
        ));
    }
    (placed, findings)
}

fn unplaced_finding(path: &StorePath, size: u64) -> Finding {
    Finding::new(
        "loose-unplaced",
        Severity::Warning,
        Some(Location::whole(path, size)),
        facts! { path = path },
    )
}

fn classify_file(name: &str, file: &dyn ReadAt) -> LooseFileKind {
    match name {
        "checkpoint" => return LooseFileKind::Named("checkpoint"),
        "abort" => return LooseFileKind::Named("abort"),
        "lock" => return LooseFileKind::Named("lock"),
        "delayOffset.json" => return LooseFileKind::Named("config/delayOffset.json"),
        _ => {}
    }
    if !name.bytes().all(|byte| byte.is_ascii_digit()) {
        return first_physical_offset(file).map_or(LooseFileKind::Unknown, |start| {
            LooseFileKind::Renamed { start }
        });
    }
    let mut window = ReadWindow::with_block(file, 64);
    let Ok(bytes) = window.bytes_at(0, 20) else {
        return LooseFileKind::Unknown;
    };
    let magic =
        message::parse_size_and_magic(&mut Cursor::whole(bytes), &mut ()).map(|frame| frame.magic);
    if magic.is_ok_and(|magic| {
        magic == message::BLANK_MAGIC || message::MessageVersion::is_message(magic)
    }) {
        return LooseFileKind::CommitLog;
    }
    // An index file's name is a 17-digit time, and a queue file's name is a 20-digit offset.
    if name.len() == 17 && file.size() >= index_file::HEADER {
        return LooseFileKind::Index;
    }
    match consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()) {
        Ok(unit)
            if name.len() == 20
                && unit.offset >= 0
                && unit.size > 0
                && file.size().is_multiple_of(consume_queue::UNIT_U64) =>
        {
            LooseFileKind::Queue { first: unit.offset }
        }
        _ => LooseFileKind::Unknown,
    }
}

/// Returns the `physicalOffset` field of a file's first message, which is the start offset of a commit log file.
fn first_physical_offset(file: &dyn ReadAt) -> Option<i64> {
    let mut head = [0; 36];
    file.read_exact_at(0, &mut head).ok()?;
    let frame = message::parse_size_and_magic(&mut Cursor::whole(&head), &mut ()).ok()?;
    let offset = i64::from_be_bytes(*head.last_chunk()?);
    (message::MessageVersion::is_message(frame.magic) && offset >= 0).then_some(offset)
}

/// Returns the topic and the queue id of the message at a log offset.
fn queue_of_message_at(store: &Store, offset: i64) -> Option<layout::QueueKey> {
    let dir = layout::commit_log_dir();
    store.list(&dir)?.iter().find_map(|entry| {
        let start = java::parse_long(&entry.name)?;
        let file = store.get(&dir.join(&entry.name))?;
        let inside = offset >= start && offset < start.saturating_add(long_of(file.size()));
        if !inside {
            return None;
        }
        let at = pos_of(offset.saturating_sub(start));
        let mut window = ReadWindow::for_point_reads(&**file);
        let bytes = window.bytes_at(at, 1 << 20).ok()?;
        let mut cursor = Cursor::new(bytes, file.size().saturating_sub(at));
        let frame = message::parse_size_and_magic(&mut cursor, &mut ()).ok()?;
        let version = message::MessageVersion::from_magic(frame.magic)?;
        let head = message::parse_header_and_body(&mut cursor, None, true, &mut ()).ok()?;
        let tail = message::parse_topic_and_properties(&mut cursor, version, None, &mut ()).ok()?;
        Some(layout::QueueKey {
            topic: message::decode_text(tail.topic).into_owned(),
            id: head.queue_id,
        })
    })
}

// Aliases for the former paths of moved items; see docs/upgrading.md.
#[doc(hidden)]
pub use self::sort_files_into_store_layout as place;
