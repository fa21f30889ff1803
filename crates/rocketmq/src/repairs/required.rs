//! Chooses the next repair that the broker needs before it can serve at all, mostly from the rule
//! that ended its startup.

use super::{bridge, dledger, record, setting_edit};
use std::collections::BTreeMap;

use crate::analysis::losses::file_names;
use crate::format::auxiliary::AuxiliaryStore;
use crate::format::consume_queue::UNIT;
use crate::format::layout::{self, FileRole, Layout};
use crate::records::{self, RecordDetail, ScanItem};
use storescope_bytes::decode::java;
use storescope_bytes::decode::num::pos_of;
use storescope_model::edit::Edit;
use storescope_model::result::outcome::StartupEnd;
use storescope_model::result::plan::Repair;
use storescope_model::{Fact, Location, Outcome};

use crate::ids;
use crate::options::{self, Settings};
use crate::rules;
use crate::startup::FILES_IGNORED;
use crate::startup::metadata::config;
use std::iter::once;
use std::mem::discriminant;
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};

/// Returns the next required repair, or `None` if none is needed or none is known to help.
pub fn required_repair(
    store: &Store,
    outcome: &Outcome,
    settings: &Settings,
) -> Result<Option<Repair>, ReadError> {
    if let Some(repair) = repair_for_unusable_setting(settings) {
        return Ok(Some(repair));
    }
    let renames = file_names::misnamed_file_rename_edits(store)?;
    if !renames.is_empty() {
        return Ok(Some(Repair::new(ids::REPAIR_LOG_NAME_RIGHT, renames)));
    }
    if let Some(repair) = repair_for_database(outcome, settings) {
        return Ok(Some(repair));
    }
    if let Some(rule) = outcome.end.rule.as_deref() {
        return repair_for_failed_rule(store, rule, &outcome.end, settings);
    }
    // Up to 4.9.2 a file of the wrong size does not stop startup, but it needs the same repair.
    let ignored = outcome
        .findings
        .iter()
        .find(|finding| finding.id == FILES_IGNORED);
    match ignored.and_then(|finding| finding.place.as_ref()) {
        Some(location) => repair_for_file(store, location.file.clone(), settings),
        None => Ok(None),
    }
}

/// Returns the repair for a damaged file of a RocksDB database, which is replaced as a whole. The
/// broker rebuilds the queues from the commit log, and takes the metadata from its JSON files.
fn repair_for_database(outcome: &Outcome, settings: &Settings) -> Option<Repair> {
    let rule = outcome.end.rule.as_deref();
    let rejected = outcome.end.facts.get("path").and_then(Fact::as_text);
    let rejected = rejected.map(StorePath::new);
    if rule == Some(rules::CONFIG.id) {
        let edits = vec![Edit::delete(config::database_of(&rejected?)?)];
        return Some(Repair::new(ids::REPAIR_FOLDER_AWAY, edits));
    }
    let file = if rule == Some(rules::ROCKSDB_DAMAGED.id) {
        rejected?
    } else {
        let mut findings = outcome.findings.iter();
        let table = findings.find(|finding| finding.id == ids::ROCKSDB_TABLE)?;
        table.place.as_ref()?.file.clone()
    };
    Some(if settings.has_rocksdb_queues() {
        Repair::new(
            ids::REPAIR_REBUILD_QUEUES,
            vec![Edit::delete(file.parent())],
        )
    } else {
        let edits = vec![setting_edit(options::DOUBLE_WRITE, false)];
        Repair::new(ids::REPAIR_COPY_OFF, edits)
    })
}

/// Returns the repair for a setting with which the broker cannot serve, whatever its files hold.
fn repair_for_unusable_setting(settings: &Settings) -> Option<Repair> {
    if settings.duplication_enable {
        // The running broker never advances `confirmOffset`, so new messages would reach no queue.
        let edits = vec![setting_edit("duplicationEnable", false)];
        return Some(Repair::new(ids::REPAIR_DUPLICATION_OFF, edits));
    }
    if settings.mapped_file_size_consume_queue <= UNIT {
        let default_size = Settings::default().mapped_file_size_consume_queue;
        let edits = vec![
            Edit::delete(layout::consume_queue_dir()),
            setting_edit("mappedFileSizeConsumeQueue", default_size),
        ];
        return Some(Repair::new(ids::REPAIR_QUEUE_SIZE, edits));
    }
    None
}

/// Returns the repair for a startup that `rule` has ended, or `None` if none is known to help.
fn repair_for_failed_rule(
    store: &Store,
    rule: &str,
    end: &StartupEnd,
    settings: &Settings,
) -> Result<Option<Repair>, ReadError> {
    if let Some(folder) = layout::dledger_dir(store)
        && rule.starts_with("dledger.")
    {
        return Ok(dledger::required_repair(&folder, end));
    }
    // Deleting a compaction file would lose messages that storescope does not count as lost.
    let is_compaction = [rules::COMPACTION_ALONE.id, rules::COMPACTION_NAME.id].contains(&rule);
    // This happens only in controller mode, where another replica of the group can serve instead.
    let is_unconfirmed = rule == rules::UNCONFIRMED_MAGIC.id;
    if is_compaction || is_unconfirmed {
        return Ok(None);
    }
    if let Some(repair) = fixed_repair_for_rule(rule) {
        return Ok(Some(repair));
    }
    if rule == rules::CHECK_HUGE_SIZE.id {
        return repair_for_huge_record_size(store, settings);
    }
    match end.facts.get("path").and_then(Fact::as_text) {
        Some(path) => repair_for_file(store, StorePath::new(path), settings),
        None => Ok(None),
    }
}

/// Returns the repair for a damaged length field that makes recovery run out of memory.
fn repair_for_huge_record_size(
    store: &Store,
    settings: &Settings,
) -> Result<Option<Repair>, ReadError> {
    // No lost messages are known yet, so no op record is written and this limit has no effect.
    let offsets_per_op = 1;
    let lost = [];
    let with_property_crc = settings.force_verify_prop_crc;
    let repair =
        bridge::restore_or_fill_damaged_ranges(store, &lost, with_property_crc, offsets_per_op)?;
    Ok((!repair.edits.is_empty()).then_some(repair))
}

/// Returns the repair for a rule that needs the same edit in every store.
fn fixed_repair_for_rule(rule: &str) -> Option<Repair> {
    let (id, edit) = if rule == rules::ROCKSDB_CUT_FAILS.id {
        (
            ids::REPAIR_REBUILD_QUEUES,
            Edit::delete(layout::consume_queue_dir()),
        )
    } else if rule == rules::COPY_DAMAGED.id {
        (
            ids::REPAIR_COPY_OFF,
            setting_edit(options::DOUBLE_WRITE, false),
        )
    } else if [rules::COPY_TOO_FAR.id, rules::COPY_APART.id].contains(&rule) {
        (
            ids::REPAIR_COPY_UNREAD,
            setting_edit(options::PREFERRED_QUEUES, "default"),
        )
    } else if [rules::DELAY_LEVELS.id, rules::FIRST_DELAY_LEVELS.id].contains(&rule) {
        let default_levels = Settings::default().message_delay_level;
        (
            ids::REPAIR_DELAY_LEVELS,
            setting_edit("messageDelayLevel", default_levels),
        )
    } else {
        return None;
    };
    Some(Repair::new(id, vec![edit]))
}

/// Returns the smallest repair for a file or folder that the broker cannot load, and for all others
/// with the same fault.
fn repair_for_file(
    store: &Store,
    path: StorePath,
    settings: &Settings,
) -> Result<Option<Repair>, ReadError> {
    if store.get(&path).is_some() {
        let layout = Layout::of(store);
        return Ok(repair_for_file_kind(store, &layout, &path, settings)
            .or_else(|| repair_for_files_like(store, &layout, &path, settings)));
    }
    if store.is_dir(&path) {
        let folders = once(path.clone()).chain(entries_like(store, &path, settings));
        let repairs = folders.map(|folder| repair_for_folder(store, folder));
        return Ok(Repair::join_first_kind(repairs));
    }
    // The file that stopped startup is not in the input. Recovery must have created it while
    // dispatching a message with an invalid queue offset.
    let edits = correct_negative_queue_offsets(store, settings.force_verify_prop_crc)?;
    Ok((!edits.is_empty()).then(|| Repair::new(ids::REPAIR_QUEUE_OFFSET_RIGHT, edits)))
}

/// Returns the repair for a folder among the broker's files. Log files that were moved into it, and
/// that complete the log, go back.
fn repair_for_folder(store: &Store, folder: StorePath) -> Repair {
    let home = layout::commit_log_dir();
    let log = store.only_folder(&home);
    let extent = |(path, file): (&StorePath, &Rc<dyn ReadAt>)| {
        let is_near = [&home, &folder].contains(&&path.parent());
        Some((
            java::parse_long(path.name()).filter(|_| is_near)?,
            file.size(),
        ))
    };
    let extents: Option<BTreeMap<i64, u64>> = log.files().map(extent).collect();
    let is_complete = extents.is_some_and(|extents| {
        let mut pairs = extents.iter().zip(extents.keys().skip(1));
        pairs.all(|((start, size), next)| next.abs_diff(*start) == *size)
    });
    Repair::move_back(store, &folder, &home)
        .filter(|_| is_complete && folder.parent() == home)
        .unwrap_or_else(|| Repair::new(ids::REPAIR_FOLDER_AWAY, vec![Edit::delete(folder)]))
}

/// Returns the other entries of the commit log, or of all queues, that have the same fault as
/// `rejected`. The broker stops at the first, so no startup shows them.
fn entries_like(store: &Store, rejected: &StorePath, settings: &Settings) -> Vec<StorePath> {
    let is_queue = |dir: &StorePath| {
        dir.parent().parent() == layout::consume_queue_dir() && dir.name().parse::<i32>().is_ok()
    };
    let dir = rejected.parent();
    let (dirs, expected): (Vec<&StorePath>, _) = if dir == layout::commit_log_dir() {
        (vec![&dir], settings.mapped_file_size_commit_log)
    } else if is_queue(&dir) {
        let queues = store.dirs().filter(|dir| is_queue(dir));
        (queues.collect(), settings.mapped_file_size_consume_queue)
    } else {
        return Vec::new();
    };
    let fault_of = |path: &StorePath| match store.get(path).map(|file| file.size()) {
        None => Some(EntryFault::Folder),
        Some(_) if java::parse_long(path.name()).is_none() => Some(EntryFault::Name),
        Some(0) => Some(EntryFault::Empty),
        Some(size) => (size != pos_of(expected.into())).then_some(EntryFault::Size),
    };
    let Some(fault) = fault_of(rejected) else {
        return Vec::new();
    };
    let entries = dirs.into_iter().flat_map(|dir| {
        let entries = store.list(dir).unwrap_or_default().into_iter();
        entries.map(|entry| dir.join(&entry.name))
    });
    entries
        .filter(|path| path != rejected && fault_of(path) == Some(fault))
        .collect()
}

/// Why the broker cannot load an entry of the commit log's or a queue's directory.
#[derive(Clone, Copy, PartialEq, Eq)]
enum EntryFault {
    Folder,
    Name,
    Empty,
    Size,
}

/// Returns the repair that concerns all files with the role of `rejected`, if it needs one.
fn repair_for_file_kind(
    store: &Store,
    layout: &Layout,
    rejected: &StorePath,
    settings: &Settings,
) -> Option<Repair> {
    let role = layout.role(rejected);
    if role == FileRole::Beside(AuxiliaryStore::QueueExtension) {
        return Some(extension_file_repair(store, layout, settings));
    }
    let edit = file_size_setting_edit(store, layout, &role, settings)?;
    Some(Repair::new(ids::REPAIR_AS_FILES_ARE, vec![edit]))
}

/// Returns one repair for the file `rejected`, and for the others with the same fault.
fn repair_for_files_like(
    store: &Store,
    layout: &Layout,
    rejected: &StorePath,
    settings: &Settings,
) -> Option<Repair> {
    let size = store.get(rejected)?.size();
    let first = repair_for_one_file(layout, rejected.clone(), size, settings);
    // Once a log file that overlaps another is deleted, the next one may no longer overlap.
    let is_overlapping = size > 0 && java::parse_long(rejected.name()).is_some();
    if is_overlapping && first.id == ids::REPAIR_FILE_AWAY {
        return Some(first);
    }
    let others = entries_like(store, rejected, settings).into_iter();
    let others = others.filter_map(|path| {
        let size = store.get(&path)?.size();
        Some(repair_for_one_file(layout, path, size, settings))
    });
    Repair::join_first_kind(once(first).chain(others))
}

/// Returns the smallest repair for a file of `size` bytes that the broker cannot load.
fn repair_for_one_file(layout: &Layout, path: StorePath, size: u64, settings: &Settings) -> Repair {
    let role = layout.role(&path);
    let log_file_size = settings.mapped_file_size_commit_log;
    let (id, edit) = match role {
        // Only the file's size is wrong, so resize it. The recovery scan will find where its data
        // ends.
        FileRole::CommitLog { start: Some(start) }
            if size > 0 && !is_inside_log_file(layout, start, log_file_size) =>
        {
            let length = pos_of(log_file_size.into());
            (ids::REPAIR_FILE_LENGTH, Edit::Truncate { path, length })
        }
        FileRole::Queue { start: Some(_), .. } if size > 0 => (
            ids::REPAIR_REBUILD_QUEUES,
            Edit::delete(layout::consume_queue_dir()),
        ),
        // An empty or misnamed file, or one of another kind, is deleted alone. The queues are then
        // rebuilt only if messages would be lost otherwise.
        _ => (ids::REPAIR_FILE_AWAY, Edit::delete(path)),
    };
    Repair::new(id, vec![edit])
}

/// Returns the edit that corrects the configured size of log or queue files. The setting is wrong
/// if most files of the same kind as `role` have another size.
fn file_size_setting_edit(
    store: &Store,
    layout: &Layout,
    role: &FileRole,
    settings: &Settings,
) -> Option<Edit> {
    let (setting, configured_size) = match role {
        FileRole::CommitLog { start: Some(_) } => (
            "mappedFileSizeCommitLog",
            settings.mapped_file_size_commit_log,
        ),
        FileRole::Queue { start: Some(_), .. } => (
            "mappedFileSizeConsumeQueue",
            settings.mapped_file_size_consume_queue,
        ),
        _ => return None,
    };
    let is_same_kind = |other: &FileRole| discriminant(other) == discriminant(role);
    let usual_size = options::most_common_file_size(store, layout, is_same_kind)?;
    (usual_size != configured_size).then(|| setting_edit(setting, usual_size))
}

/// Returns true if `offset` is inside a log file of `file_size` bytes, after its first byte. Log
/// files never overlap, so a file that begins there does not belong to the log.
fn is_inside_log_file(layout: &Layout, offset: i64, file_size: i32) -> bool {
    layout.files().any(|(_, role)| match role {
        FileRole::CommitLog { start: Some(start) } => {
            *start < offset && offset < start.saturating_add(file_size.into())
        }
        _ => false,
    })
}

/// Returns the repair for a bad `ConsumeQueueExt` file. Extension files are deleted only together
/// with the queues, because the old entries would otherwise point to the extension data of new
/// messages.
fn extension_file_repair(store: &Store, layout: &Layout, settings: &Settings) -> Repair {
    let is_extension = |role: &FileRole| *role == FileRole::Beside(AuxiliaryStore::QueueExtension);
    match options::most_common_file_size(store, layout, is_extension) {
        Some(usual) if usual != settings.mapped_file_size_consume_queue_ext => Repair::new(
            ids::REPAIR_AS_FILES_ARE,
            vec![setting_edit(options::EXTENSION_SIZE, usual)],
        ),
        _ => {
            let both = [layout::consume_queue_dir(), layout::extension_dir()];
            Repair::new(ids::REPAIR_REBUILD_EXTENSION, both.map(Edit::delete).into())
        }
    }
}

/// Returns the edits that give each message with a negative queue offset the next offset of its
/// queue.
fn correct_negative_queue_offsets(
    store: &Store,
    with_property_crc: bool,
) -> Result<Vec<Edit>, ReadError> {
    let mut next_offsets = BTreeMap::new();
    let mut edits = Vec::new();
    records::scan_log(store, RecordDetail::Bytes, &mut |item| {
        if let ScanItem::Record(record) = item
            && record.belongs_in_queue()
            && let Some(topic) = record.topic
        {
            let queue = (topic.to_vec(), record.stored.queue_id);
            let next_offset = next_offsets.entry(queue).or_insert(0i64);
            let stored_offset = record.stored.queue_offset;
            if stored_offset < 0
                && let Some(corrected) =
                    record::with_queue_offset(&record, *next_offset, with_property_crc)
            {
                let Location { file, offset, .. } = &record.place;
                edits.extend(Edit::write_over(file, *offset, record.bytes, &corrected));
            }
            *next_offset = stored_offset.max(*next_offset).saturating_add(1);
        }
        Ok(())
    })?;
    Ok(edits)
}
