//! Rebuilds the consume queues. Recovery rebuilds them only from the part of the log that it scans.
//! Since 5.4 that is at most the last ten files (`commitLogRecoverMaxNum`), so older messages would
//! be in no queue.
//!
//! If the first messages of a queue are destroyed, the rebuilt queue begins with blank entries. The
//! next startup treats them as messages of a deleted file, and consumers that begin there miss the
//! rest of the first log file.
//!
//! The messages of a deleted topic would take the offsets of a later topic of the same name. Such a
//! queue therefore gets its first entry beforehand, and the broker skips the older messages as
//! already dispatched (`ConsumeQueue#putMessagePositionInfo`).

use super::{create_padded_file, setting_edit};
use crate::analysis;
use crate::analysis::losses::generations::find_restarts;
use crate::format::consume_queue::{UNIT_U64, Unit};
use crate::format::layout::{self, FileRole, Layout};
use crate::ids;
use crate::open::parts::has_batch_queues;
use crate::options::{EXTENSION, Settings};
use crate::records;
use crate::release::Release;
use crate::rules;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath, find, read_range};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::{self, Edit};
use storescope_model::result::losses::{Loss, LossEvidence};
use storescope_model::result::plan::Repair;
use storescope_model::versions::release::ActiveRules;

/// The maximum total size of the rebuilt queue files that a repair plan may embed. With embedded
/// files, the operator need not change `commitLogRecoverMaxNum`.
const MAX_EMBEDDED_BYTES: u64 = 1 << 20;

/// The setting that limits how many log files recovery scans.
const SCAN_LIMIT_SETTING: &str = "commitLogRecoverMaxNum";

/// Builds the repair that rebuilds all queues. `log_edits` make the log readable to its end, and
/// `lost` lists the messages whose bytes are damaged.
///
/// Usually the repair only deletes the queues. If the broker would not rebuild them completely, it
/// also embeds the rebuilt files, or raises the scan limit if those are too large.
pub(super) fn queue_rebuild_repair(
    store: &Store,
    options: &RecoveryOptions,
    release: &Release,
    settings: &Settings,
    log_edits: &[Edit],
    lost: &[Loss],
) -> Result<Repair, ReadError> {
    let delete_queues = Edit::delete(layout::consume_queue_dir());
    let scan_limit = raised_scan_limit(store, release, settings);
    let mut by_broker = Repair::new(ids::REPAIR_REBUILD_QUEUES, vec![delete_queues.clone()]);
    by_broker
        .edits
        .extend(scan_limit.map(|files| setting_edit(SCAN_LIMIT_SETTING, files)));
    if settings.has_rocksdb_queues() {
        return Ok(by_broker);
    }

    let repaired_log = edit::apply(store, log_edits)?;
    let first_entries = first_entries_of_recreated_queues(&repaired_log, settings)?;
    let preparation = if first_entries.is_empty() {
        // After a crash, recovery would skip the older log files.
        vec![delete_queues.clone(), Edit::delete(layout::abort_file())]
    } else {
        // Once a queue has an entry, only crash recovery without a checkpoint reads the entire log.
        ids::REPAIR_QUEUES_WITHOUT_DELETED.clone_into(&mut by_broker.id);
        by_broker.edits.extend(first_entries);
        by_broker
            .edits
            .push(Edit::delete(layout::checkpoint_file()));
        if store.get(&layout::abort_file()).is_none() {
            by_broker
                .edits
                .push(Edit::create(layout::abort_file(), Vec::new()));
        }
        by_broker.edits.clone()
    };
    if scan_limit.is_none() && !would_begin_with_blanks(&records::commit_log_files(store), lost) {
        return Ok(by_broker);
    }

    let mut options = options.clone();
    if let Some(files) = scan_limit {
        options.override_setting(SCAN_LIMIT_SETTING, &files.to_string());
    }
    let prepared = edit::apply(&repaired_log, &preparation)?;
    Ok(
        match simulate_rebuild(&prepared, store, options, release)? {
            Some(files) => Repair::new(
                ids::REPAIR_QUEUES_WHOLE,
                [vec![delete_queues], files].concat(),
            ),
            None => by_broker,
        },
    )
}

/// Returns the repair that lets recovery complete the queues in RocksDB, which can lag by more log
/// files than it scans. A plan cannot write such queues itself.
pub(super) fn scan_limit_repair(
    store: &Store,
    release: &Release,
    settings: &Settings,
) -> Option<Repair> {
    let files = raised_scan_limit(store, release, settings)?;
    let edits = vec![setting_edit(SCAN_LIMIT_SETTING, files)];
    (settings.has_rocksdb_queues()).then(|| Repair::new(ids::REPAIR_SCAN_LIMIT_RAISED, edits))
}

/// Returns the number of log files, if recovery would not go back that far.
fn raised_scan_limit(store: &Store, release: &Release, settings: &Settings) -> Option<usize> {
    let files = records::commit_log_files(store).len();
    let is_within_limit =
        i32::try_from(files).is_ok_and(|files| files <= settings.max_recovery_files());
    (!is_within_limit && ActiveRules::of(release.known).has(&rules::START_LIMIT)).then_some(files)
}

/// Returns the edits that begin each queue of a recreated topic with its latest generation.
fn first_entries_of_recreated_queues(
    store: &Store,
    settings: &Settings,
) -> Result<Vec<Edit>, ReadError> {
    let file_size =
        pos_of(settings.mapped_file_size_consume_queue.into()).next_multiple_of(UNIT_U64);
    let mut edits = Vec::new();
    for (queue, restarts) in find_restarts(store)? {
        let has_batch_queues = has_batch_queues(store, &queue.topic);
        if let Some(entry) = restarts.last().filter(|_| !has_batch_queues) {
            let path = queue.folder().join(&layout::file_name(0));
            edits.extend(create_padded_file(
                path,
                entry.to_bytes().to_vec(),
                file_size,
            ));
        }
    }
    Ok(edits)
}

/// Returns true if a rebuilt queue would begin with blank entries although the log begins at offset
/// 0, because the queue's first message is among the `lost` ones.
fn would_begin_with_blanks(log_files: &[(i64, StorePath)], lost: &[Loss]) -> bool {
    let has_first_log_file = log_files.first().is_some_and(|(start, _)| *start == 0);
    let is_first_in_queue =
        |loss: &Loss| loss.evidence == LossEvidence::Unit && loss.slot.offset() == 0;
    has_first_log_file && lost.iter().any(is_first_in_queue)
}

/// Simulates a startup on the `prepared` copy of `store`, and returns the edits that create the
/// rebuilt queue files. Returns `None` if the simulation fails or if the files are too large.
fn simulate_rebuild(
    prepared: &Store,
    store: &Store,
    mut options: RecoveryOptions,
    release: &Release,
) -> Result<Option<Vec<Edit>>, ReadError> {
    // Disable `ConsumeQueueExt`: the plan includes no extension files, so the entries must hold
    // tags codes rather than extension addresses. The broker can read both forms.
    options
        .settings
        .insert(EXTENSION.to_owned(), false.to_string());
    let with_state = false;
    let without_rule = None;
    let recovery = analysis::simulate_startup(
        prepared,
        &options,
        release.clone(),
        with_state,
        without_rule,
        &mut |_| {},
    );
    // Without a recovered store there are no files to embed, whether a setting or `load()` is the
    // cause. The caller then leaves the rebuild to the broker.
    let Some(last_stage) = recovery.ok().and_then(|mut recovery| recovery.stages.pop()) else {
        return Ok(None);
    };
    queue_file_edits(&last_stage.after.to_store(), store)
}

/// Returns the edits that create all queue files of `store`, or `None` if the files are too large
/// to embed in a repair plan. Leading blank entries are replaced by the entries of the input store
/// `original`, which point to the fillers for destroyed messages.
fn queue_file_edits(store: &Store, original: &Store) -> Result<Option<Vec<Edit>>, ReadError> {
    let mut edits = Vec::new();
    let mut embedded_bytes = 0u64;
    for (path, role) in Layout::of(store).files() {
        let (FileRole::Queue { .. }, Some(file)) = (role, store.get(path)) else {
            continue;
        };
        let data_end = find::end_of_data(file.as_ref(), 0)?;
        embedded_bytes = embedded_bytes.saturating_add(data_end);
        if embedded_bytes > MAX_EMBEDDED_BYTES {
            return Ok(None);
        }
        let mut entries = read_range(file.as_ref(), 0..data_end)?;
        if let Some(original_file) = original.get(path) {
            replace_leading_blanks(&mut entries, original_file.as_ref())?;
        }
        edits.extend(create_padded_file(path.clone(), entries, file.size()));
    }
    Ok(Some(edits))
}

/// Overwrites the blanks at the start of `entries` with the entries that `original_file` has at the
/// same positions, as far as those are complete.
fn replace_leading_blanks(entries: &mut [u8], original_file: &dyn ReadAt) -> Result<(), ReadError> {
    let blank = Unit::BLANK.to_bytes();
    let mut position = 0u64;
    for entry in entries.chunks_exact_mut(blank.len()) {
        let end = position.saturating_add(UNIT_U64);
        if *entry != blank || end > original_file.size() {
            break;
        }
        original_file.read_exact_at(position, entry)?;
        position = end;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_blank_stays_if_the_original_entry_is_truncated() {
        let blank = Unit::BLANK.to_bytes();
        let mut entries = blank.repeat(2);
        let original: Vec<u8> = vec![7; 30];
        replace_leading_blanks(&mut entries, &original).unwrap();
        assert_eq!(entries, [[7u8; 20], blank].concat());
    }
}
