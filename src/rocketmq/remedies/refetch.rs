//! Makes a slave fetch a damaged range again. A slave asks its master only for what follows the end of its own log.

use crate::decode::num::pos_of;
use crate::recovery::edit::Edit;
use crate::recovery::losses::Loss;
use crate::recovery::plan::Remedy;
use crate::rocketmq::account::losses::records;
use crate::store::Store;

/// Ends the log at the first damaged message. Startup then truncates the queues to match.
pub(super) fn from_first_damage(store: &Store, damaged: &[Loss]) -> Remedy {
    let mut remedy = Remedy::new("refetch", Vec::new());
    let remaining = || damaged.iter().filter(|loss| !loss.refetched);
    let Some(first) = remaining().filter_map(|loss| loss.physical_offset).min() else {
        return remedy;
    };
    for (start, path) in records::files(store) {
        let size = store.get(&path).map_or(0, |file| file.size());
        let length = pos_of(first.saturating_sub(start));
        if start > first {
            remedy.edits.push(Edit::delete(path));
        } else if length < size {
            // The broker requires the full length, so the rest becomes zeros.
            let resize = |length| Edit::Truncate {
                path: path.clone(),
                length,
            };
            remedy.edits.extend([length, size].map(resize));
        }
    }
    remedy.restores = remaining().map(Loss::messages).sum();
    remedy
}
