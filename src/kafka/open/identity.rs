//! Reads which broker a log directory or a settings file belongs to.

use super::cluster::read_property;
use crate::broker::identity::{DirectoryEvidence, SettingsEvidence};
use crate::kafka::format::layout::{self, DirSuffix, META_PROPERTIES};
use crate::store::{Store, StorePath};
use std::collections::BTreeMap;

const ID_KEYS: [&str; 2] = ["node.id", "broker.id"];

/// Returns the IDs and the partitions of a log directory, or `None` if it has no `meta.properties`
/// with a node ID.
pub(crate) fn of_directory(directory: &Store) -> Option<DirectoryEvidence> {
    let read = |key| read_property(directory, &StorePath::new(META_PROPERTIES), key);
    let node = ID_KEYS.into_iter().find_map(read)?;
    let folders = directory
        .dirs()
        .filter(|dir| dir.parent().as_str().is_empty());
    let partitions =
        folders.filter(|dir| layout::parse_dir_name(dir.name(), &DirSuffix::ALL).is_some());
    Some(DirectoryEvidence {
        node: Some(node),
        cluster: read("cluster.id"),
        parts: partitions.map(ToString::to_string).collect(),
    })
}

/// Compares all `settings` of a file with the log directory at `folder`.
pub(crate) fn of_settings(
    settings: &BTreeMap<String, String>,
    input: &Store,
    folder: &StorePath,
) -> SettingsEvidence {
    let read = |key| read_property(input, &folder.join(META_PROPERTIES), key);
    // An ID that is generated (-1) or comes from a variable could be any.
    let number = |id: &str| id.trim().parse::<u32>().ok();
    let configured = ID_KEYS
        .into_iter()
        .find_map(|key| number(settings.get(key)?));
    let stored = ID_KEYS.into_iter().find_map(|key| number(&read(key)?));
    let lists = ["log.dirs", "log.dir", "metadata.log.dir"]
        .into_iter()
        .filter_map(|key| settings.get(key));
    let is_kraft = settings.contains_key("process.roles");
    SettingsEvidence {
        directories: lists
            .flat_map(|list| list.split(','))
            .map(str::to_owned)
            .collect(),
        names_other_node: configured
            .zip(stored)
            .is_some_and(|(configured, stored)| configured != stored),
        is_for_other_mode: read("version").is_some_and(|version| (version == "1") != is_kraft),
        is_slave: false,
    }
}
