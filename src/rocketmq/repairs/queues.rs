//! Rebuilds the consume queues. Recovery rebuilds them only from the part of the log that it scans.
//! Since 5.4 that is at most the last ten files (`commitLogRecoverMaxNum`), so older messages would
//! be in no queue.
//!
//! If the first messages of a queue are destroyed, the rebuilt queue begins with blank entries. The
//! next startup treats them as messages of a deleted file, and consumers that begin there miss the
//! rest of the first log file.

use crate::broker::RecoveryOptions;
use crate::decode::Cursor;
use crate::decode::num::usize_of;
use crate::recovery::edit::{self, Edit, HexBytes};
use crate::recovery::result::losses::{Loss, LossEvidence};
use crate::recovery::result::plan::Repair;
use crate::recovery::versions::release::ActiveRules;
use crate::rocketmq::analysis;
use crate::rocketmq::analysis::losses::records;
use crate::rocketmq::format::consume_queue::{self, UNIT_U64, Unit};
use crate::rocketmq::format::layout::{self, FileRole, Layout};
use crate::rocketmq::ids;
use crate::rocketmq::options::{EXTENSION, Settings};
use crate::rocketmq::release::Release;
use crate::rocketmq::rules;
use crate::store::{ReadAt, ReadError, Store, find};

/// The maximum total size of the rebuilt queue files that a repair plan may embed. With embedded
/// files, the operator need not change `commitLogRecoverMaxNum`.
const MAX_EMBEDDED_BYTES: u64 = 1 << 20;

/// Builds the repair that rebuilds all queues. `bridges` are the edits that make the log readable
/// to its end, and `lost` lists the messages whose bytes are damaged.
pub(super) fn queue_rebuild_repair(
    store: &Store,
    options: &RecoveryOptions,
    release: Release,
    settings: &Settings,
    bridges: &[Edit],
    lost: &[Loss],
) -> Result<Repair, ReadError> {
    let mut edits = vec![Edit::delete(layout::consume_queue_dir())];
    let log = records::commit_log_files(store);
    let files = log.len();
    let is_fully_scanned =
        i32::try_from(files).is_ok_and(|files| files <= settings.max_recovery_files());
    let is_limited = !is_fully_scanned && ActiveRules::of(release.known).has(&rules::START_LIMIT);
    let is_first = |loss: &Loss| loss.evidence == LossEvidence::Unit && loss.slot.offset() == 0;
    let lacks_first_message =
        log.first().is_some_and(|(start, _)| *start == 0) && lost.iter().any(is_first);
    if !is_limited && !lacks_first_message {
        return Ok(Repair::new(ids::REPAIR_QUEUES_ANEW, edits));
    }
    let (setting, value) = ("commitLogRecoverMaxNum".to_owned(), files.to_string());
    let mut options = options.clone();
    // Disable `ConsumeQueueExt`: the plan includes no extension files, so the entries must hold
    // tags codes rather than extension addresses. The broker can read both forms.
    options
        .settings
        .insert(EXTENSION.to_owned(), false.to_string());
    if is_limited {
        options.settings.insert(setting.clone(), value.clone());
    }
    // Simulate a clean shutdown, because recovery after a crash would skip the older log files and
    // leave their messages out of the queues.
    let clean_shutdown = [Edit::delete(layout::abort_file())];
    let without_queues = edit::apply(store, &[bridges, &edits, &clean_shutdown].concat())?;
    let started =
        analysis::simulate_startup(&without_queues, &options, release, false, None, &mut |_| {});
    let made = match started
        .ok()
        .as_ref()
        .and_then(|started| started.stages.last())
    {
        Some(ready) => queue_file_edits(&ready.after.to_store(), store)?,
        None => None,
    };
    Ok(match made {
        Some(made) => {
            edits.extend(made);
            Repair::new(ids::REPAIR_QUEUES_WHOLE, edits)
        }
        None => {
            if is_limited {
                edits.push(Edit::Set { setting, value });
            }
            Repair::new(ids::REPAIR_QUEUES_ANEW, edits)
        }
    })
}

/// Returns the edits that create all queue files of `store`, or `None` if the files are too large
/// to embed in a repair plan. Leading blank entries are replaced by the entries of the input store
/// `original`, which point to the fillers for destroyed messages.
fn queue_file_edits(store: &Store, original: &Store) -> Result<Option<Vec<Edit>>, ReadError> {
    let mut edits = Vec::new();
    let mut left = MAX_EMBEDDED_BYTES;
    for (path, role) in Layout::of(store).files() {
        let (FileRole::Queue { .. }, Some(data)) = (role, store.get(path)) else {
            continue;
        };
        let written = find::end_of_data(&**data, 0)?;
        let Some(rest) = left.checked_sub(written) else {
            return Ok(None);
        };
        left = rest;
        let mut bytes = vec![0; usize_of(written)];
        data.read_exact_at(0, &mut bytes)?;
        if let Some(original_file) = original.get(path) {
            replace_leading_blanks(&mut bytes, &**original_file)?;
        }
        let (path, length) = (path.clone(), data.size());
        let bytes = HexBytes(bytes);
        edits.push(Edit::Create {
            path: path.clone(),
            bytes,
        });
        edits.push(Edit::Truncate { path, length });
    }
    Ok(Some(edits))
}

fn replace_leading_blanks(units: &mut [u8], original_file: &dyn ReadAt) -> Result<(), ReadError> {
    let is_blank = |unit: &[u8]| {
        consume_queue::parse_queue_entry(&mut Cursor::whole(unit), &mut ())
            .is_ok_and(|unit| unit == Unit::BLANK)
    };
    let mut at = 0;
    for unit in units.chunks_exact_mut(usize_of(UNIT_U64)) {
        if !is_blank(unit) || at >= original_file.size() {
            break;
        }
        original_file.read_exact_at(at, unit)?;
        at = at.saturating_add(UNIT_U64);
    }
    Ok(())
}
