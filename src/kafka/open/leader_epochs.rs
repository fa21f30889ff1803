//! Reads a partition's `leader-epoch-checkpoint` as evidence about its log.

use crate::kafka::format::{checkpoint, layout};
use crate::kafka::startup::batches::read_small_file;
use crate::store::{ReadError, Store, StorePath};

/// Returns each leader epoch with its first offset. A corrupt file has none, and the simulated
/// startup reports it.
pub(crate) fn read_leader_epochs(
    store: &Store,
    dir: &StorePath,
) -> Result<Vec<(i32, i64)>, ReadError> {
    let path = dir.join(layout::LEADER_EPOCHS);
    let Some(file) = store.get(&path) else {
        return Ok(Vec::new());
    };
    let bytes = read_small_file(&**file).map_err(|error| error.in_file(path.as_str()))?;
    Ok(checkpoint::entries(&bytes, checkpoint::epoch_entry).unwrap_or_default())
}
