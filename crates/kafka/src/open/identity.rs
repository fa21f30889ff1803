//! Reads which broker a log directory or a settings file belongs to.

use super::cluster::{has_partitions, read_property};
use super::server_properties::DIRECTORY_KEYS;
use crate::format::layout::{self, DirSuffix, META_PROPERTIES};
use crate::options::file::has_process_roles;
use std::collections::BTreeMap;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::identity::{DirectoryEvidence, SettingsEvidence};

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
        // A metadata directory still belongs to its broker after it was formatted with a new ID.
        cluster: read("cluster.id").filter(|_| has_partitions(directory, &StorePath::new(""))),
        parts: partitions.map(ToString::to_string).collect(),
    })
}

/// Returns the evidence on whether a settings file belongs to the log directory at `folder`: the
/// directories that it lists, and whether its node ID or its mode (KRaft or ZooKeeper) differs.
pub(crate) fn of_settings(
    settings: &BTreeMap<String, String>,
    input: &Store,
    folder: &StorePath,
) -> SettingsEvidence {
    let stored_property = |key| read_property(input, &folder.join(META_PROPERTIES), key);
    // An ID that is generated (-1) or comes from a variable could be any.
    let parse_id = |id: &str| id.trim().parse::<u32>().ok();
    let configured_id = ID_KEYS
        .into_iter()
        .find_map(|key| parse_id(settings.get(key)?));
    let stored_id = ID_KEYS
        .into_iter()
        .find_map(|key| parse_id(&stored_property(key)?));
    let directories = DIRECTORY_KEYS
        .into_iter()
        .filter_map(|key| settings.get(key))
        .flat_map(|list| list.split(','))
        .map(str::to_owned)
        .collect();
    let settings_use_kraft = has_process_roles(settings);
    // KRaft writes version 1 of `meta.properties`.
    let directory_uses_kraft = stored_property("version").map(|version| version == "1");
    SettingsEvidence {
        directories,
        names_other_node: configured_id
            .zip(stored_id)
            .is_some_and(|(configured, stored)| configured != stored),
        is_for_other_mode: directory_uses_kraft
            .is_some_and(|is_kraft| is_kraft != settings_use_kraft),
        is_slave: false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn empty_roles_select_zookeeper_mode() {
        let folder = StorePath::new("data");
        let mut input = Store::new("input");
        input.insert(
            folder.join(META_PROPERTIES),
            std::rc::Rc::new(b"version=0".to_vec()),
        );
        for (roles, is_kraft) in [("", false), ("broker", true)] {
            let settings = BTreeMap::from([("process.roles".to_owned(), roles.to_owned())]);
            let evidence = of_settings(&settings, &input, &folder);
            assert_eq!(evidence.is_for_other_mode, is_kraft);
        }
    }
}
