//! Determines what recovery does to each file of the store.
//!
//! The byte totals of the commit log are computed in [`super::ledger`].

use crate::format::auxiliary::AuxiliaryStore;
use crate::format::consume_queue::UNIT_U64;
use crate::format::layout::{self, FileRole, Layout};
use crate::startup::StartupContext;
use crate::startup::common::mapped_file_queue::MappedFile;
use std::collections::BTreeMap;
use storescope_bytes::decode::num::{long_of, pos_of};
use storescope_bytes::store::StorePath;
use storescope_bytes::store::overlay::FileNo;
use storescope_model::result::outcome::{EndKind, Fate, FileFate, StartupEnd};

/// Where the data of a loaded file ends after recovery.
#[derive(Clone, Copy)]
struct WritePosition {
    position: u64,
    /// True if the input may have data after this position, which recovery has discarded.
    discards_data: bool,
}

impl WritePosition {
    fn of(file: &MappedFile, discards_data: bool) -> Self {
        Self {
            position: pos_of(i64::from(file.wrote)),
            discards_data,
        }
    }
}

/// Returns true if the input queue file has non-zero bytes at the recovered write position.
fn has_data_after_write_position(broker: &StartupContext<'_>, file: &MappedFile) -> bool {
    let mut unit = [0; 20];
    let at = pos_of(i64::from(file.wrote));
    let original = broker.store.get(&broker.disk.path(file.file));
    original.is_some_and(|original| {
        at.saturating_add(UNIT_U64) <= original.size()
            && original.read_exact_at(at, &mut unit).is_ok()
            && unit.iter().any(|byte| *byte != 0)
    })
}

/// Returns what recovery does to every file, including new files. `truncated` lists the commit
/// log ranges that hold truncated data.
pub(super) fn file_fates(
    broker: &StartupContext<'_>,
    layout: &Layout,
    end: &StartupEnd,
    truncated: &[(i64, i64)],
) -> Vec<FileFate> {
    let write_positions = write_positions(broker, truncated);
    broker
        .disk
        .numbers()
        .map(|file| {
            let path = broker.disk.path(file);
            let role = layout.role(&path);
            let write_position = write_positions.get(&file).copied();
            FileFate {
                role: role.id().to_owned(),
                before: broker.disk.size_before(file),
                after: broker.disk.is_present(file).then(|| broker.disk.size(file)),
                written: write_position.map(|write| write.position),
                fate: fate_of_file(broker, file, &path, &role, write_position, end),
                goes: None,
                path,
            }
        })
        .collect()
}

/// Returns the write position of each log and queue file that the broker has loaded.
/// `truncated` lists the commit log ranges that hold truncated data.
fn write_positions(
    broker: &StartupContext<'_>,
    truncated: &[(i64, i64)],
) -> BTreeMap<FileNo, WritePosition> {
    let mut positions = BTreeMap::new();
    let mut insert = |file: &MappedFile, discards_data| {
        positions.insert(file.file, WritePosition::of(file, discards_data));
    };
    for file in &broker.log.files {
        insert(file, has_truncated_tail(broker, file, truncated));
    }
    for queue in broker.queues.iter() {
        let has_truncated_entries = queue.truncated_entries > 0;
        for file in &queue.files.files {
            let discards_data =
                has_truncated_entries || has_data_after_write_position(broker, file);
            insert(file, discards_data);
        }
        if let Some(extension) = &queue.extension {
            for file in &extension.files.files {
                insert(file, has_data_after_write_position(broker, file));
            }
        }
    }
    if let Some(dledger) = &broker.dledger {
        // DLedger's index holds no messages, so shortening it is not shown as a truncation.
        let discards_data = false;
        for file in &dledger.index.files.files {
            insert(file, discards_data);
        }
    }
    positions
}

/// Returns true if a log file has data after its new end. Trailing zeros were never written, so
/// only such a file counts as truncated.
fn has_truncated_tail(
    broker: &StartupContext<'_>,
    file: &MappedFile,
    truncated: &[(i64, i64)],
) -> bool {
    let data_end = file.from.saturating_add(i64::from(file.wrote));
    let file_end = file
        .from
        .saturating_add(long_of(broker.disk.size(file.file)));
    truncated
        .iter()
        .any(|(low, high)| *high > data_end && *low < file_end)
}

/// Decides what recovery does to one file. The first condition that applies wins.
fn fate_of_file(
    broker: &StartupContext<'_>,
    file: FileNo,
    path: &StorePath,
    role: &FileRole,
    write_position: Option<WritePosition>,
    end: &StartupEnd,
) -> Fate {
    let is_refused = end.kind == EndKind::Refused;
    let is_load_refused = is_refused && !end.after_load;
    let is_loaded = write_position.is_some();
    let blamed_path = end.facts.get("path").and_then(|fact| fact.as_text());
    // An unsupported store also ends startup as unreadable, but unlike a read error has a rule.
    let is_unsimulated_startup = end.kind == EndKind::Unreadable && end.rule.is_some();
    let is_truncated =
        |write: WritePosition| write.discards_data && write.position < broker.disk.size(file);
    if is_refused && blamed_path == Some(path.as_str()) {
        Fate::Refused
    } else if !broker.disk.is_present(file) {
        Fate::Deleted
    } else if broker.disk.size_before(file).is_none() {
        Fate::Created
    } else if is_load_refused {
        Fate::Kept
    } else if is_in_unsimulated_store(broker, role) || is_unsimulated_startup {
        Fate::NotFollowed
    } else if !is_read_at_startup(broker, file, path, role, is_loaded) {
        Fate::Ignored
    } else if write_position.is_some_and(is_truncated) {
        Fate::Cut
    } else if broker.disk.is_written(file) {
        Fate::Changed
    } else {
        Fate::Kept
    }
}

/// Returns true for the files of an auxiliary store whose recovery is not simulated.
fn is_in_unsimulated_store(broker: &StartupContext<'_>, role: &FileRole) -> bool {
    match role {
        FileRole::Beside(AuxiliaryStore::QueueExtension) => false,
        FileRole::Beside(AuxiliaryStore::DLedger) => broker.dledger.is_none(),
        FileRole::Beside(_) => true,
        _ => false,
    }
}

/// Returns true if the simulated startup reads a file that still exists afterwards.
fn is_read_at_startup(
    broker: &StartupContext<'_>,
    file: FileNo,
    path: &StorePath,
    role: &FileRole,
    is_loaded: bool,
) -> bool {
    match role {
        FileRole::CommitLog { .. }
        | FileRole::Queue { .. }
        | FileRole::Beside(AuxiliaryStore::QueueExtension) => is_loaded,
        FileRole::Index => broker.index.files.iter().any(|index| index.file == file),
        FileRole::Checkpoint | FileRole::Abort | FileRole::Lock => true,
        FileRole::Config => {
            let mut read = broker.observations.config_files_read.iter();
            // A table in RocksDB is a folder.
            *path == layout::delay_offset_file()
                || read.any(|read| path == read || path.parent() == *read)
        }
        FileRole::Beside(AuxiliaryStore::DLedger) => broker.dledger.is_some(),
        FileRole::Beside(_) | FileRole::Other => false,
    }
}
