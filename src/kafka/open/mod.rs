//! From what was dropped to a log directory.
//!
//! | file | tells |
//! |---|---|
//! | `boot` | whether a broker starts with its settings |
//! | [`bootstrap`] | whether a broker starts with what `kafka-storage.sh` left there |
//! | [`cluster`] | whose it is |
//! | [`cluster_image`] | what the cluster knows of its partitions |
//! | [`ids`] | whether a broker starts with it at all |
//! | `loose` | where segments belong that came without their directory |
//! | [`narrow`] | which release wrote it, as far as its files show |
//! | `replicas` | which other nodes have a copy of each partition |
//! | [`server_properties`] | the settings that somebody gave the broker |
//! | [`parts`] | which files of a directory did not come along with its partitions |

pub(crate) mod boot;
pub mod bootstrap;
pub mod cluster;
pub mod cluster_image;
pub mod ids;
pub(crate) mod loose;
pub mod narrow;
pub mod parts;
pub(crate) mod replicas;
pub mod server_properties;

use super::format::layout::{self, DirMark};
use crate::store::{Store, StorePath};

/// Whether a folder is a Kafka log directory: a partition's folder with a segment in it, or the flag or a checkpoint beside one.
pub fn is_log_dir(store: &Store, dir: &StorePath) -> bool {
    let entries = store.list(dir).unwrap_or_default();
    let has_own_file = entries.iter().any(|entry| {
        !entry.is_dir
            && matches!(
                entry.name.as_str(),
                layout::CLEAN_SHUTDOWN_FILE | layout::RECOVERY_POINTS | layout::REPLICATION_OFFSETS
            )
    });
    let has_partition = entries
        .iter()
        .filter(|entry| entry.is_dir && layout::dir_name(&entry.name, &DirMark::ALL).is_some())
        .any(|entry| is_partition(store, &dir.join(&entry.name)));
    has_partition || has_own_file && entries.iter().any(|entry| entry.is_dir)
}

/// A folder with a segment: twenty digits and `.log`.
fn is_partition(store: &Store, dir: &StorePath) -> bool {
    let is_segment = |name: &str| {
        name.strip_suffix(layout::LOG)
            .is_some_and(|number| number.len() == 20 && number.bytes().all(|c| c.is_ascii_digit()))
    };
    store
        .list(dir)
        .unwrap_or_default()
        .iter()
        .any(|entry| !entry.is_dir && is_segment(&entry.name))
}

/// A partition's folder dropped without the directory around it.
pub fn is_lone_partition(store: &Store) -> bool {
    is_partition(store, &StorePath::new("")) && layout::dir_name(store.name(), &[]).is_some()
}

/// The same files one folder deeper, under the dropped folder's name.
pub fn as_log_dir(store: &Store) -> Store {
    let dir = StorePath::new("").join(store.name());
    let mut directory = Store::new("logs");
    directory.lie_on(store.disk());
    directory.insert_dir(dir.clone());
    if let Err(why) = store.is_listed() {
        directory.note_unlisted(dir.clone(), why);
    }
    for (path, file) in store.files() {
        directory.insert(dir.join(path.as_str()), file.clone());
    }
    directory
}
