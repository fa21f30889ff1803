//! The directories equal those that `tests/brokers/directories/record.sh` got from the brokers.

use std::collections::BTreeSet;
use std::io::{BufRead, BufReader};
use std::path::PathBuf;
use storescope_bytes::store::{Store, StorePath};
use storescope_engine::input::read_conf_with_broker;
use storescope_model::broker::RecoveryOptions;

#[test]
fn each_version_opens_the_directories_that_its_own_classes_name() {
    let packed = include_bytes!("../../cases/hosts/directories.jsonl.gz");
    let (mut compared, mut differences) = (0, Vec::new());
    for row in BufReader::new(flate2::read::GzDecoder::new(&packed[..])).lines() {
        let (version, file, accepted): (String, String, Option<BTreeSet<PathBuf>>) =
            serde_json::from_str(&row.unwrap()).unwrap();
        let Some(mut expected) = accepted else {
            continue;
        };
        let name = StorePath::new("settings");
        let (broker, conf) = read_conf_with_broker(&name, &file.clone().into_bytes()).unwrap();
        let mut options = RecoveryOptions::default().with_config(Some(&conf));
        options.release = Some(version.clone());
        let all = broker.directories_on_host(&options, "home", &Store::default());
        let opened = all.into_iter().filter(|directory| directory.is_opened());
        let mut actual = BTreeSet::from_iter(opened.map(|it| PathBuf::from(it.path)));
        // Java finds no files under an empty name.
        actual.remove(&PathBuf::new());
        expected.remove(&PathBuf::new());
        compared += 1;
        if actual != expected {
            differences.push(format!("{version} {file:?}: {actual:?}, not {expected:?}"));
        }
    }
    assert!(
        compared > 1800 && differences.is_empty(),
        "{compared}: {differences:#?}"
    );
}
