//! Proposes repairs that an operator can apply to a RocketMQ store before startup, so that fewer
//! messages are lost.
//!
//! The repairs do not interfere with each other, so a plan can combine any of them. Their effect is
//! judged elsewhere, by simulating a startup on the edited copy. Restoring files from a backup or a
//! replica is not a repair in this sense.

mod bridge;
mod checkpoint;
mod committed_offsets;
mod damaged_fields;
mod dledger;
mod entries_past_end;
mod filler;
mod idle_queues;
pub(super) mod irreplaceable;
mod kept_queues;
mod neighbours;
mod queues;
pub(crate) mod record;
mod refetch;
mod required;
mod settings;
mod unattended;

pub(crate) use bridge::BRIDGE;
pub(crate) use checkpoint::move_checkpoint_back;
pub(crate) use committed_offsets::lower_committed_offsets;
pub(crate) use damaged_fields::correct_fields;
pub(crate) use entries_past_end::EntriesPastEnd;
pub(crate) use kept_queues::keep_irreplaceable_queues;
pub use required::required_repair;
pub(crate) use settings::fit_settings;
pub(crate) use unattended::unattended_repairs;

use super::format::layout;
use super::open::replication;
use super::options::Settings;
use super::records;
use super::release::Release;
use crate::ids;
use std::collections::BTreeSet;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Scope;
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::{Edit, HexBytes};
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::losses::Loss;
use storescope_model::result::plan::Repair;

/// Returns the changes that may shorten startup. Recovery scans much less of the log after a clean
/// shutdown than after a crash.
pub fn repairs_for_faster_startup(store: &Store, settings: &Settings) -> Vec<Repair> {
    let mut shortcuts = Vec::new();
    let abort = layout::abort_file();
    if store.get(&abort).is_some() {
        shortcuts.push(Repair::new(
            ids::REPAIR_ABORT_AWAY,
            vec![Edit::delete(abort)],
        ));
        if settings.message_index_enable && settings.message_index_safe {
            let edits = vec![setting_edit("messageIndexSafe", false)];
            shortcuts.push(Repair::new(ids::REPAIR_INDEX_TIME_OUT, edits));
        }
    }
    shortcuts
}

fn setting_edit(name: &str, value: impl ToString) -> Edit {
    Edit::Set {
        setting: name.to_owned(),
        value: value.to_string(),
    }
}

/// Returns the edits that create a file of `length` bytes: `contents`, and zeros after them.
fn create_padded_file(path: StorePath, contents: Vec<u8>, length: u64) -> [Edit; 2] {
    let create = Edit::create(path.clone(), contents);
    [create, Edit::Truncate { path, length }]
}

/// Returns the repairs that may save messages, the least invasive first. `lost` lists the messages
/// that recovery of this store loses. A DLedger store has repairs of its own.
pub fn propose_repairs(
    store: &Store,
    options: &RecoveryOptions,
    release: Release,
    settings: &Settings,
    lost: &[Loss],
) -> Result<Vec<Repair>, ReadError> {
    if let Some(folder) = layout::dledger_dir(store) {
        return dledger::optional_repairs(store, &folder, lost);
    }
    let log_repair = commit_log_repair(store, options, &release, settings, lost)?;
    let log_edits = log_repair.as_ref().map_or(&[][..], |repair| &repair.edits);
    let queue_repair =
        queues::queue_rebuild_repair(store, options, &release, settings, log_edits, lost)?;
    let mut repairs = Vec::from_iter(log_repair);
    repairs.extend(queues::scan_limit_repair(store, &release, settings));
    repairs.push(toggle_abort_file(store));
    let checkpoint = layout::checkpoint_file();
    if store.get(&checkpoint).is_some() {
        let edits = vec![Edit::delete(checkpoint)];
        repairs.push(Repair::new(ids::REPAIR_CHECKPOINT_AWAY, edits));
    }
    repairs.push(queue_repair);

    // A node that copies from a master needs the exact end of each queue, and a committed offset is
    // only a lower bound.
    let may_copy_from_master = replication::is_elected(store, options, settings)
        || replication::is_fixed_slave(store, options, settings);
    if !may_copy_from_master
        && !settings.has_rocksdb_queues()
        && let Some(repair) = idle_queues::recreate_idle_queues(store, &release, settings)?
    {
        repairs.push(repair);
    }
    // Each of these changes which messages the startup dispatches.
    let fit = |repair: Repair| fit_settings(repair.about(Scope::Store), store, options, &release);
    Ok(repairs.into_iter().filter_map(fit).collect())
}

/// Returns the repair of the commit log that suits the node's replication role, or `None` if there
/// is nothing to repair or no repair is safe.
fn commit_log_repair(
    store: &Store,
    options: &RecoveryOptions,
    release: &Release,
    settings: &Settings,
    lost: &[Loss],
) -> Result<Option<Repair>, ReadError> {
    let role = replication::replication_role(store, options, settings);
    if role == ReplicationRole::Follower {
        // A follower fetches the truncated messages again, unless its master has the same damage.
        let repair = refetch::truncate_at_first_damage(store, lost);
        return Ok((!repair.edits.is_empty() && !options.has_equal_replicas).then_some(repair));
    }
    // Since 5.1.0, one transaction op record can list several half messages.
    let offsets_per_op = if release.is_since("5.1.0") {
        usize::MAX
    } else {
        1
    };
    let with_property_crc = settings.force_verify_prop_crc;
    let repair =
        bridge::restore_or_fill_damaged_ranges(store, lost, with_property_crc, offsets_per_op)?;
    // A master's slave still has the destroyed messages, and fillers would hide them permanently.
    // Fillers are safe only if the slave's store was provided, because a plan has then already
    // copied what it has.
    let writes_fillers = repair.id == BRIDGE;
    if writes_fillers && role == ReplicationRole::Source && store.replicas.is_empty() {
        return Ok(None);
    }
    Ok((!repair.edits.is_empty()).then_some(repair))
}

/// Returns the repair that deletes the `abort` file if it exists, and creates it otherwise. The
/// broker then runs the other kind of recovery.
fn toggle_abort_file(store: &Store) -> Repair {
    let path = layout::abort_file();
    if store.get(&path).is_some() {
        Repair::new(ids::REPAIR_ABORT_AWAY, vec![Edit::Delete { path }])
    } else {
        let bytes = HexBytes::default();
        Repair::new(ids::REPAIR_ABORT_THERE, vec![Edit::Create { path, bytes }])
    }
}

/// Returns the start offsets of the log files that are missing between others. A damaged file name
/// can imply a gap of any size, so a gap counts only if whole files fill it, and none counts if the
/// broker could not have mapped that many files.
fn missing_file_offsets(store: &Store, size: i64) -> Vec<i64> {
    /// Linux allows a process this many memory maps by default (`vm.max_map_count`).
    const MAX_MAPPED_FILES: usize = 65_530;
    let files = records::commit_log_files(store);
    let starts = files.iter().map(|(start, _)| *start);
    let pairs = starts.clone().zip(starts.skip(1));
    let gaps = pairs.filter(|(one, next)| next.saturating_sub(*one).checked_rem(size) == Some(0));
    let step = usize::try_from(size).unwrap_or(0).max(1);
    let mut missing = gaps.flat_map(|(one, next)| (one.saturating_add(size)..next).step_by(step));
    let offsets = missing.by_ref().take(MAX_MAPPED_FILES).collect();
    if missing.next().is_some() {
        return Vec::new();
    }
    offsets
}

/// Returns the log files to copy from a slave, which has the same bytes at the same offsets. These
/// are the files with damaged messages, plus all missing files if the location of a message is
/// unknown.
pub fn files_to_restore(
    store: &Store,
    settings: &Settings,
    damaged: &[Loss],
) -> BTreeSet<StorePath> {
    let size = i64::from(settings.mapped_file_size_commit_log);
    let offsets = damaged.iter().filter_map(|loss| loss.physical_offset);
    let starts = offsets.filter_map(|offset| Some(offset.checked_div(size)?.saturating_mul(size)));
    let is_somewhere = damaged.iter().any(|loss| loss.physical_offset.is_none());
    let missing = is_somewhere.then(|| missing_file_offsets(store, size));
    let dir = layout::log_dir(store);
    starts
        .chain(missing.into_iter().flatten())
        .map(|start| dir.join(&layout::file_name(start)))
        .collect()
}
