//! Finds and parses `server.properties` as the broker does. If it is provided with a log directory,
//! it supplies settings that the data files cannot show.

use super::cluster::is_kraft_meta_properties;
use super::settings_forms;
use crate::format::layout::META_PROPERTIES;
use crate::options::file::{
    has_process_roles, is_broker_setting, is_rejected_by_any_version, mark_provided_values,
};
use crate::options::{INVENTORY, SETTINGS, constraints};
use storescope_bytes::decode::properties::has_malformed_unicode_escape;
use storescope_bytes::store::inventory::EntryKind;
use storescope_bytes::store::{ReadAt, Store, StorePath};
use storescope_model::broker::BrokerConf;

/// Every broker configuration has at least one of these keys.
const IDENTIFYING_KEYS: [&str; 4] = ["log.dirs", "log.dir", "process.roles", "zookeeper.connect"];

/// The settings that name the broker's directories.
pub(super) const DIRECTORY_KEYS: [&str; 3] = ["log.dirs", "log.dir", "metadata.log.dir"];

/// Every complete settings file of a KRaft node has this key.
pub(super) const CONTROLLER_LISTENERS: &str = "controller.listener.names";
pub(super) const QUORUM_SERVERS: &str = "controller.quorum.bootstrap.servers";

/// The locations of the file in Kafka distributions.
const DISTRIBUTION_PATHS: [&str; 3] = [
    "config/server.properties",
    "config/kraft/server.properties",
    "etc/kafka/server.properties",
];

/// Finds the broker configuration in the input, at the top level or where a Kafka distribution
/// keeps it.
pub fn find(input: &Store) -> Option<BrokerConf> {
    let packaged = DISTRIBUTION_PATHS.map(StorePath::new);
    let at_top = input.files().filter(|(path, _)| {
        path.parent().as_str().is_empty() && path.name().ends_with(".properties")
    });
    let packaged = packaged
        .iter()
        .filter_map(|path| Some((path, input.get(path)?)));
    let all = at_top.chain(packaged);
    let mut found: Vec<BrokerConf> = all
        .filter_map(|(path, file)| {
            read_broker_config(path.clone(), &**file, |key| IDENTIFYING_KEYS.contains(&key))
        })
        .collect();
    // A distribution has one file for ZooKeeper and one for KRaft. The log directories show which
    // is in use.
    let has_roles = |conf: &BrokerConf| has_process_roles(&conf.settings);
    let mut metas = input.files().map(|(path, _)| path);
    let uses_kraft =
        metas.any(|path| path.name() == META_PROPERTIES && is_kraft_meta_properties(input, path));
    let fits = found.iter().position(|conf| has_roles(conf) == uses_kraft);
    (!found.is_empty()).then(|| found.swap_remove(fits.unwrap_or(0)))
}

/// Reads the settings that affect startup from a file that the user chose. It may hold only the
/// lines that differ from the defaults. Returns `None` if the file is unreadable or has no broker
/// setting.
pub fn read(file: StorePath, bytes: &dyn ReadAt) -> Option<BrokerConf> {
    read_broker_config(file, bytes, |key| {
        [IDENTIFYING_KEYS.as_slice(), &SETTINGS, &constraints::KEYS]
            .iter()
            .any(|keys| keys.contains(&key))
            || is_broker_setting(key)
    })
}

/// Reads the settings that affect startup from the file at `path`. Returns `None` if the file is
/// unreadable, too large or `meta.properties`, or if none of its keys satisfies `is_broker_key`.
fn read_broker_config(
    path: StorePath,
    file: &dyn ReadAt,
    is_broker_key: impl Fn(&str) -> bool,
) -> Option<BrokerConf> {
    // `meta.properties` shares keys such as `node.id` with a configuration, but is not one.
    if path.name() == META_PROPERTIES {
        return None;
    }
    let mut settings = settings_forms::read(file)?;
    if !settings.keys().any(|key| is_broker_key(key)) {
        return None;
    }
    let mut host_settings = settings.clone();
    host_settings.retain(|key, _| INVENTORY.identifies_host(key));
    mark_provided_values(&mut settings);
    // The settings that only `constraints` checks include listeners, which contain host names. Kept
    // settings end up in exported support bundles, so keep these only if they stop the broker.
    let violates_constraint = constraints::is_violated_in_any_version(&settings);
    settings.retain(|key, value| {
        affects_startup_or_advice(key, value)
            || (violates_constraint && constraints::KEYS.contains(&key.as_str()))
    });
    Some(BrokerConf {
        host_settings,
        ..BrokerConf::new(path, settings)
    })
}

/// Returns true if the simulation or the advice uses the setting, or if a broker may reject it.
fn affects_startup_or_advice(key: &str, value: &str) -> bool {
    INVENTORY.simulates(EntryKind::Setting, key)
        || (INVENTORY.limit_setting(key)).is_some_and(|limit| !limit.is_default(value))
        || is_rejected_by_any_version(key, value)
        || has_malformed_unicode_escape(value)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::rc::Rc;

    fn find_in(files: &[(&str, &str)]) -> BrokerConf {
        let mut input = Store::new("dropped");
        for (path, text) in files {
            input.insert(StorePath::new(path), Rc::new(text.as_bytes().to_vec()));
        }
        find(&input).unwrap()
    }

    #[test]
    fn only_relevant_settings_are_read_and_meta_properties_is_ignored() {
        let conf = find_in(&[
            ("meta.properties", "version=1\nlog.dirs=none\nnode.id=1\n"),
            (
                "server.properties",
                "log.dirs=/data\nlog.retention.hours=24\nnum.io.threads=8\n",
            ),
        ]);
        assert_eq!(conf.file.as_str(), "server.properties");
        let settings: Vec<_> = conf.settings.keys().map(String::as_str).collect();
        assert_eq!(settings, ["log.retention.hours"]);
    }

    /// Kafka 3 ships both a ZooKeeper and a KRaft configuration.
    #[test]
    fn the_configuration_that_matches_the_log_directories_is_chosen() {
        let [with, without] = ["config/server.properties", "config/kraft/server.properties"];
        let packaged = [
            (with, "broker.id=0\nzookeeper.connect=here\n"),
            (without, "node.id=1\nprocess.roles=broker\n"),
        ];
        for (version, used) in [("0", with), ("1", without)] {
            let meta = format!("version={version}\n");
            let input = [packaged[0], packaged[1], ("data/meta.properties", &meta)];
            assert_eq!(find_in(&input).file.as_str(), used);
        }
    }
}
