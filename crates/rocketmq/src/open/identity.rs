//! Reads which broker a directory or a settings file belongs to. A store does not name its broker,
//! so only the layout can tell.

use super::installation::ROOT_FOLDER;
use crate::options::{BROKER_NAME, DLEDGER_ID};
use std::collections::BTreeMap;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::identity::{DirectoryEvidence, NodeNames, SettingsEvidence};

/// Returns the parts of a store that a directory holds, or `None` if it holds none.
pub(crate) fn of_directory(directory: &Store) -> Option<DirectoryEvidence> {
    let is_offset = |name: &&str| name.len() == 20 && name.bytes().all(|c| c.is_ascii_digit());
    let logs = directory
        .files()
        .filter(|(path, _)| ["", "commitlog"].contains(&path.parent().name()))
        .map(|(path, _)| path.name())
        .filter(is_offset);
    let exists = |path: StorePath| directory.is_dir(&path) || directory.get(&path).is_some();
    let has_state = ["consumequeue", "index", "checkpoint"]
        .map(StorePath::new)
        .into_iter()
        .any(exists);
    let state = has_state.then(|| "queues or a checkpoint".to_owned());
    let evidence = DirectoryEvidence {
        parts: logs
            .map(|name| format!("the commit log file {name}"))
            .chain(state)
            .collect(),
        ..DirectoryEvidence::default()
    };
    (!evidence.parts.is_empty()).then_some(evidence)
}

/// Reads the store's path and the role from all `settings` of a file.
pub(crate) fn of_settings(settings: &BTreeMap<String, String>) -> SettingsEvidence {
    SettingsEvidence {
        directories: settings.get(ROOT_FOLDER).cloned().into_iter().collect(),
        is_slave: settings
            .get("brokerRole")
            .is_some_and(|role| role.trim() == "SLAVE"),
        ..SettingsEvidence::default()
    }
}

/// Reads the node's id and its broker's name from the settings. DLedger assigns `brokerId` at
/// each election, so its own id names the node.
pub(crate) fn node_names(options: &RecoveryOptions) -> NodeNames {
    let setting = |key| Some(options.any_setting(key)?.trim().to_owned());
    NodeNames {
        id: setting(DLEDGER_ID).or_else(|| setting("brokerId")),
        group: setting(BROKER_NAME),
    }
}

/// Returns true if the settings that `log` prints last have another name or role.
pub(crate) fn is_log_of_other_node(log: &str, options: &RecoveryOptions) -> bool {
    let differs = |key| {
        let (_, logged) = log.rsplit_once(&format!(" main - {key}="))?;
        Some(logged.lines().next()?.trim() != options.any_setting(key)?.trim())
    };
    let mut keys = [BROKER_NAME, DLEDGER_ID, "brokerRole"].into_iter();
    keys.any(|key| differs(key) == Some(true))
}
