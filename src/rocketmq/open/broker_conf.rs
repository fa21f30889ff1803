//! `broker.conf`, as the broker reads it (`Properties#load`): the settings that somebody gave it. Dropped along with a store, it says
//! what the files cannot.

use crate::broker::BrokerConf;
use crate::rocketmq::options::{NOT_FOLLOWED, file};
use crate::store::{ReadAt, Store, StorePath};

/// Keys of which one at least stands in every broker's file: it tells such a file from any other.
const USUAL: [&str; 5] = [
    "brokerName",
    "brokerClusterName",
    "brokerRole",
    "storePathRootDir",
    "flushDiskType",
];

/// The file of settings among dropped files: at their top, or where the broker's package keeps it. A file that cannot be read is none.
pub fn find(dropped: &Store) -> Option<BrokerConf> {
    let at_top = dropped
        .files()
        .filter(|(path, _)| path.parent().as_str().is_empty() && has_conf_name(path.name()));
    let packaged = StorePath::new("conf/broker.conf");
    let packaged = dropped.get(&packaged).map(|file| (packaged.clone(), file));
    at_top
        .map(|(path, file)| (path.clone(), file))
        .chain(packaged)
        .find_map(|(path, file)| read(path, &**file))
}

fn has_conf_name(name: &str) -> bool {
    name.ends_with(".conf") || name.ends_with(".properties")
}

/// None where it is no broker's file of settings, or cannot be read.
pub fn read(file: StorePath, bytes: &dyn ReadAt) -> Option<BrokerConf> {
    let all = BrokerConf::all_in(bytes)?;
    let is_known = |key: &str| file::meant_by(key).is_some();
    let is_brokers = all
        .keys()
        .any(|key| is_known(key) || USUAL.contains(&key.as_str()));
    let settings = all
        .into_iter()
        .filter(|(key, value)| is_known(key) && decides(key, value))
        .collect();
    is_brokers.then_some(BrokerConf::new(file, settings))
}

/// What is not followed limits a verdict only where it is on.
fn decides(key: &str, value: &str) -> bool {
    !NOT_FOLLOWED.contains(&key) || !value.trim().eq_ignore_ascii_case("false")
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
    fn what_decides_is_taken_and_the_rest_is_not_our_business() {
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
    fn only_a_brokers_file_is_taken_and_one_beside_the_store_before_a_packaged_one() {
        let of =
            |files: &[(&str, &str)]| find(&store(files)).map(|conf| conf.file.as_str().to_owned());
        assert_eq!(of(&[("nginx.conf", "user www;")]), None);
        assert_eq!(
            of(&[("a/b/broker.conf", "brokerName=a")]),
            None,
            "somebody else's"
        );
        let both = [
            ("conf/broker.conf", "brokerName=a"),
            ("my.properties", "brokerName=b"),
        ];
        assert_eq!(of(&both).as_deref(), Some("my.properties"));
        assert_eq!(of(&both[..1]).as_deref(), Some("conf/broker.conf"));
    }
}
