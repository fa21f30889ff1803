//! Repairs for a node of a DLedger group.
//!
//! Log entries must be identical on every node. A repair therefore writes no filler, and edits an
//! entry only to restore its original bytes.

use super::record::with_corrected_body;
use crate::format::{dledger, layout};
use crate::ids;
use crate::records::{self, RecordDetail, ScanItem};
use crate::rules;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Scope;
use storescope_model::edit::Edit;
use storescope_model::result::losses::Loss;
use storescope_model::result::outcome::StartupEnd;
use storescope_model::result::plan::Repair;

/// Returns the repair for a startup that DLedger itself stops, if one is known.
pub fn required_repair(folder: &StorePath, end: &StartupEnd) -> Option<Repair> {
    let path = StorePath::new(end.facts.get("path")?.as_text()?);
    let rule = end.rule.as_deref()?;
    let index = folder.join(dledger::INDEX);
    if [rules::DLEDGER_NAME.id, rules::DLEDGER_CHECKPOINT.id].contains(&rule) {
        return Some(Repair::new(ids::REPAIR_FILE_AWAY, vec![Edit::delete(path)]));
    }
    let is_of_index = path == index || path.parent() == index;
    is_of_index.then(|| Repair::new(ids::REPAIR_REBUILD_DLEDGER_INDEX, vec![Edit::delete(index)]))
}

/// Returns the optional repairs: correcting the `lost` messages, or deleting the DLedger
/// checkpoint, the `abort` file or the consume queues. Without the checkpoint no entry is known to
/// be committed, so 5.x dispatches the entire log.
pub fn optional_repairs(
    store: &Store,
    folder: &StorePath,
    lost: &[Loss],
) -> Result<Vec<Repair>, ReadError> {
    let correction = if lost.is_empty() {
        None
    } else {
        correct_flipped_bits(store)?
    };
    let all = [
        (
            ids::REPAIR_DLEDGER_CHECKPOINT_AWAY,
            folder.join(dledger::CHECKPOINT),
        ),
        (ids::REPAIR_ABORT_AWAY, layout::abort_file()),
        (ids::REPAIR_REBUILD_QUEUES, layout::consume_queue_dir()),
    ];
    let deletions = all
        .into_iter()
        .filter(|(_, path)| store.get(path).is_some() || store.is_dir(path))
        .map(|(id, path)| Repair::new(id, vec![Edit::delete(path)]).about(Scope::Store));
    Ok(correction.into_iter().chain(deletions).collect())
}

fn correct_flipped_bits(store: &Store) -> Result<Option<Repair>, ReadError> {
    let mut repair = Repair::new(ids::REPAIR_COMMIT_LOG_RESTORED, Vec::new());
    let detail = RecordDetail::BytesForRepair {
        with_property_crc: false,
    };
    records::scan_log(store, detail, &mut |item| {
        match item {
            ScanItem::Record(record) if record.has_valid_lengths && !record.has_intact_body => {
                if let Some(corrected) = with_corrected_body(record.bytes) {
                    let place = &record.place;
                    repair.edits.extend(Edit::write_over(
                        &place.file,
                        place.offset,
                        record.bytes,
                        &corrected,
                    ));
                    repair.restores = repair.restores.saturating_add(1);
                }
            }
            ScanItem::Run { skip, .. } => *skip = true,
            ScanItem::Record(_) | ScanItem::Corrupt(_) => {}
        }
        Ok(())
    })?;
    Ok((repair.restores > 0).then_some(repair))
}
