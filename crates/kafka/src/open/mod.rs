//! Recognises a Kafka log directory in the input files, and checks what a broker validates before
//! it loads any log.
//!
//! | module | purpose |
//! |---|---|
//! | `preflight` | settings that stop the broker |
//! | [`bootstrap`] | validates `bootstrap.checkpoint` |
//! | [`cluster`] | the cluster and node that a directory belongs to |
//! | `installation` | the version in a jar's name, and the directories in the settings |
//! | [`cluster_image`] | partition assignments and configs from the KRaft metadata log |
//! | `directories` | joins the several log directories of one broker |
//! | `host` | empty and misplaced directories on the broker's own host |
//! | `identity` | which broker a directory or a settings file belongs to |
//! | `file_use` | the permissions that Kafka needs in a log directory |
//! | [`ids`] | validates `meta.properties` |
//! | `leader_epochs` | a partition's leader epochs |
//! | `loose` | builds a log directory around loose segments |
//! | [`detect_version`] | infers the Kafka version from the files |
//! | `newer_formats` | data that the chosen version cannot read |
//! | `replicas` | which other nodes have a copy of each partition |
//! | [`server_properties`] | finds and reads the broker's configuration file |
//! | `settings_forms` | settings from a log, from `kafka-configs.sh` or from variables |
//! | `missing_directories` | log directories that are missing from the input |
//! | [`missing_files`] | top-level files that are missing from the input |

pub mod bootstrap;
pub mod cluster;
pub mod cluster_image;
pub mod detect_version;
pub(crate) mod directories;
pub(crate) mod file_use;
pub(crate) mod host;
pub(crate) mod identity;
pub mod ids;
pub mod installation;
pub(crate) mod leader_epochs;
pub(crate) mod loose;
pub(crate) mod missing_directories;
pub mod missing_files;
pub(crate) mod newer_formats;
pub(crate) mod preflight;
pub(crate) mod replicas;
pub mod server_properties;
pub(crate) mod settings_forms;

use super::format::layout::{self, DirSuffix};
use storescope_bytes::store::{Store, StorePath};

/// Returns true if a folder is a Kafka log directory. It must contain a partition folder with a
/// segment, or any folder together with the clean shutdown file or a checkpoint. A disk without
/// partitions counts if it was formatted or used.
pub fn is_log_dir(store: &Store, dir: &StorePath) -> bool {
    let entries = store.list(dir).unwrap_or_default();
    let mut own_files = layout::TOP_LEVEL_FILES.into_iter();
    let has_own_file =
        own_files.any(|(name, is_proof)| is_proof && store.get(&dir.join(name)).is_some());
    let has_partition = entries
        .iter()
        .filter(|entry| {
            entry.is_dir && layout::parse_dir_name(&entry.name, &DirSuffix::ALL).is_some()
        })
        .any(|entry| contains_segment_file(store, &dir.join(&entry.name)));
    has_partition
        || has_own_file && entries.iter().any(|entry| entry.is_dir)
        || is_empty_disk_of_broker(store, dir)
}

fn is_empty_disk_of_broker(store: &Store, dir: &StorePath) -> bool {
    let has = |name| store.get(&dir.join(name)).is_some();
    // Kafka 4.4 formats a further disk with nothing but `meta.properties`.
    let is_further_disk = || {
        let mut logs = store
            .dirs()
            .filter(|log| log.name() == layout::METADATA_DIR);
        logs.any(|log| log.parent().below(dir).is_none() || log.parent() == *dir)
    };
    has(layout::META_PROPERTIES)
        && !contains_segment_file(store, dir)
        && (has(layout::BOOTSTRAP) || has(layout::RECOVERY_POINTS) || is_further_disk())
}

/// Returns true if the folder contains a segment, whose name is twenty digits and `.log`.
fn contains_segment_file(store: &Store, dir: &StorePath) -> bool {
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

/// Returns true if the input is a single partition folder without its log directory.
pub fn is_lone_partition(store: &Store) -> bool {
    contains_segment_file(store, &StorePath::new(""))
        && layout::parse_dir_name(store.name(), &[]).is_some()
}

/// Wraps a single partition folder in a new log directory.
pub fn as_log_dir(store: &Store) -> Store {
    let dir = StorePath::new("").join(store.name());
    let mut directory = Store::new("logs");
    directory.set_disk_usage(store.disk());
    directory.insert_dir(dir.clone());
    if let Err(why) = store.is_listed() {
        directory.note_unlisted(dir.clone(), why);
    }
    for (path, file) in store.files() {
        directory.insert(dir.join(path.as_str()), file.clone());
    }
    directory
}
