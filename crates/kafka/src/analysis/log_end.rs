//! Finds out how far each partition once reached, from what the broker recorded outside its
//! segments.

use crate::format::layout::{self, DirSuffix};
use crate::release::ReleaseBehavior;
use crate::startup::batches::read_small_file;
use crate::startup::disks;
use crate::startup::log_dir::parse_offset_checkpoint;
use crate::startup::observations::CheckpointOffsets;
use storescope_bytes::store::{ReadError, Store, StorePath};

/// The checkpoints that say which offsets a partition had, by a name such as `orders-0`.
pub(crate) struct CheckpointedEnds {
    /// A replica's high watermark is never past its own log end, so this node had every offset
    /// before it. A checkpoint that lags only proves less.
    pub high_watermarks: CheckpointOffsets,
    /// The offset before which compaction may have removed records.
    pub cleaned: CheckpointOffsets,
}

impl CheckpointedEnds {
    pub fn read(store: &Store, policy: &ReleaseBehavior) -> Result<Self, ReadError> {
        let mut high_watermarks = read_offsets(store, layout::REPLICATION_OFFSETS, policy)?;
        // A running broker writes high watermarks only every few seconds. If it has just deleted a
        // partition or set it aside, the entry may be that of the earlier partition of this name.
        if disks::has_crashed(store) {
            let names = store.dirs();
            let names =
                names.filter_map(|dir| layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL));
            for old in
                names.filter(|name| matches!(name.mark, DirSuffix::Delete | DirSuffix::Stray))
            {
                high_watermarks.remove(&format!("{}-{}", old.topic, old.partition));
            }
        }
        Ok(Self {
            high_watermarks,
            cleaned: read_offsets(store, layout::CLEANER_OFFSETS, policy)?,
        })
    }
}

/// Reads an offset checkpoint. One that is absent or corrupt proves nothing, and the simulated
/// startup reports a corrupt one.
fn read_offsets(
    store: &Store,
    name: &str,
    policy: &ReleaseBehavior,
) -> Result<CheckpointOffsets, ReadError> {
    let Some(file) = store.get(&StorePath::new(name)) else {
        return Ok(CheckpointOffsets::new());
    };
    let bytes = read_small_file(&**file).map_err(|error| error.in_file(name))?;
    Ok(parse_offset_checkpoint(&bytes, policy).unwrap_or_else(|_| CheckpointOffsets::new()))
}
