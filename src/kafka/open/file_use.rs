//! Which permissions Kafka needs in a log directory. Any failed access takes the directory offline.

use crate::broker::FileUse;
use crate::kafka::format::layout;
use crate::store::{Store, StorePath};

/// The endings of the files that are only read, or are replaced by a rename.
const READ_ONLY_ENDINGS: [&str; 6] = [
    layout::META_PROPERTIES,
    layout::QUORUM_STATE,
    layout::SNAPSHOT,
    "-checkpoint",
    ".checkpoint",
    "partition.metadata",
];

/// Returns whether the broker writes `path`, only reads it, or does not use it. See [`crate::broker::Broker::file_use`].
pub(crate) fn required_access(store: &Store, path: &StorePath) -> FileUse {
    let has_ending = |ending: &&str| path.name().ends_with(*ending);
    let folder = path.parent();
    let in_partition = layout::parse_dir_name(folder.as_str(), &[]).is_some();
    if store.is_dir(path) || path.as_str() == layout::LOCK {
        FileUse::Written
    } else if READ_ONLY_ENDINGS.iter().any(has_ending)
        && (in_partition || folder.as_str().is_empty())
    {
        FileUse::Read
    } else if layout::SEGMENT_EXTENSIONS.iter().any(has_ending) && in_partition {
        FileUse::Written
    } else {
        FileUse::Unused
    }
}
