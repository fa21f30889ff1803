//! Reads a partition's `leader-epoch-checkpoint` as evidence about its log.

use crate::format::{checkpoint, layout};
use crate::startup::batches::read_small_file;
use storescope_bytes::store::{ReadError, Store, StorePath};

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

/// The leader epochs of a partition with their start offsets, oldest first.
pub(crate) struct LeaderEpochs(pub Vec<(i32, i64)>);

impl LeaderEpochs {
    pub fn read(store: &Store, dir: &StorePath) -> Result<Self, ReadError> {
        read_leader_epochs(store, dir).map(Self)
    }

    /// Returns the offset at which an epoch ended, or `None` if it is the current one.
    pub fn epoch_end_offset(&self, epoch: i64) -> Option<i64> {
        self.0
            .iter()
            .find(|(later, _)| epoch >= 0 && i64::from(*later) > epoch)
            .map(|(_, start)| *start)
    }

    pub fn has_several(&self) -> bool {
        self.0.len() > 1
    }
}
