//! Finds `broker.conf` among the input files, and parses it as the broker does (`Properties#load`).
//! It supplies the settings that cannot be inferred from the store.

use crate::options::{FLUSH_TYPE, INVENTORY, ROOT_FOLDER, SYNC_FLUSH, file};
use storescope_bytes::decode::properties::has_malformed_unicode_escape;
use storescope_bytes::store::{ReadAt, Store, StorePath};
use storescope_model::broker::BrokerConf;

/// Every real `broker.conf` has at least one of these keys, which distinguishes it from other
/// configuration files.
const TYPICAL_KEYS: [&str; 5] = [
    "brokerName",
    "brokerClusterName",
    "brokerRole",
    ROOT_FOLDER,
    "flushDiskType",
];

/// Looks for the broker's configuration at the top level of the input, and then in
/// `conf/broker.conf`. Unreadable files are skipped.
pub fn find(input: &Store) -> Option<BrokerConf> {
    let at_top = input
        .files()
        .filter(|(path, _)| path.parent().as_str().is_empty() && has_conf_name(path.name()));
    let packaged = StorePath::new("conf/broker.conf");
    let packaged = input.get(&packaged).map(|file| (packaged.clone(), file));
    at_top
        .map(|(path, file)| (path.clone(), file))
        .chain(packaged)
        .find_map(|(path, file)| read(path, &**file))
}

fn has_conf_name(name: &str) -> bool {
    name.ends_with(".conf") || name.ends_with(".properties")
}

/// Reads the settings that affect recovery. Returns `None` if the file is unreadable or is not a
/// broker's configuration.
pub fn read(file: StorePath, bytes: &dyn ReadAt) -> Option<BrokerConf> {
    let all = BrokerConf::read_properties(bytes)?;
    let is_known = |key: &str| file::intended_setting(key).is_some();
    let is_brokers = all
        .keys()
        .any(|key| is_known(key) || TYPICAL_KEYS.contains(&key.as_str()));
    let mut host_settings = all.clone();
    host_settings.retain(|key, _| INVENTORY.identifies_host(key));
    let settings = all
        .into_iter()
        .filter(|(key, value)| {
            is_known(key) && affects_recovery(key, value)
                || has_malformed_unicode_escape(value)
                || file::is_nonpositive_pool_size(key, value)
        })
        .collect();
    is_brokers.then(|| BrokerConf {
        host_settings,
        ..BrokerConf::new(file, settings)
    })
}

/// Returns true if a `broker.conf` setting may affect recovery or the advice. An unsimulated
/// feature with its default does not, and neither does the default way to flush.
fn affects_recovery(key: &str, value: &str) -> bool {
    if key == FLUSH_TYPE {
        return value == SYNC_FLUSH;
    }
    // The broker reads `true` with a trailing space as false.
    let is_misread = value.trim().eq_ignore_ascii_case("true") && value != value.trim();
    is_misread || (INVENTORY.limit_setting(key)).is_none_or(|limit| !limit.is_default(value))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::rc::Rc;

    fn store(files: &[(&str, &str)]) -> Store {
        let mut store = Store::new("dropped");
        for (path, text) in files {
            store.insert(StorePath::new(path), Rc::new(text.as_bytes().to_vec()));
        }
        store
    }

    #[test]
    fn keeps_only_the_settings_that_affect_recovery() {
        let conf = "brokerName=broker-a\nmappedFileSizeCommitLog=16384\nenableLmq=false\ncheckCRCOnRecover=false\n\
                    enableDLegerCommitLog=true\nflushDiskType=ASYNC_FLUSH\n";
        let found = find(&store(&[("store/abort", ""), ("broker.conf", conf)])).unwrap();
        assert_eq!(found.file.as_str(), "broker.conf");
        let keys: Vec<&str> = found.settings.keys().map(String::as_str).collect();
        assert_eq!(
            keys,
            [
                "checkCRCOnRecover",
                "enableDLegerCommitLog",
                "mappedFileSizeCommitLog"
            ]
        );
    }

    #[test]
    fn ignores_other_files_and_prefers_a_top_level_conf() {
        let of =
            |files: &[(&str, &str)]| find(&store(files)).map(|conf| conf.file.as_str().to_owned());
        assert_eq!(of(&[("nginx.conf", "user www;")]), None);
        assert_eq!(
            of(&[("a/b/broker.conf", "brokerName=a")]),
            None,
            "a nested file may belong to another broker"
        );
        let both = [
            ("conf/broker.conf", "brokerName=a"),
            ("my.properties", "brokerName=b"),
        ];
        assert_eq!(of(&both).as_deref(), Some("my.properties"));
        assert_eq!(of(&both[..1]).as_deref(), Some("conf/broker.conf"));
    }
}
