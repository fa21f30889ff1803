//! Makes a slave fetch a damaged range again. A slave asks its master only for what follows the end
//! of its own log.

use crate::ids;
use crate::records;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::Store;
use storescope_model::edit::Edit;
use storescope_model::result::losses::Loss;
use storescope_model::result::plan::Repair;

/// Returns the repair that truncates the log at the first damaged message. Startup then truncates
/// the queues to match.
pub(super) fn truncate_at_first_damage(store: &Store, damaged: &[Loss]) -> Repair {
    let mut repair = Repair::new(ids::REPAIR_REFETCH, Vec::new());
    let remaining = || damaged.iter().filter(|loss| !loss.refetched);
    let Some(first) = remaining().filter_map(|loss| loss.physical_offset).min() else {
        return repair;
    };
    for (start, path) in records::commit_log_files(store) {
        let size = store.get(&path).map_or(0, |file| file.size());
        let length = pos_of(first.saturating_sub(start));
        if start > first {
            repair.edits.push(Edit::delete(path));
        } else if length < size {
            // The broker requires files of the full length, so truncate the file and then extend it
            // again with zeros.
            let resize = |length| Edit::Truncate {
                path: path.clone(),
                length,
            };
            repair.edits.extend([length, size].map(resize));
        }
    }
    repair.restores = remaining().map(Loss::messages).sum();
    repair
}
