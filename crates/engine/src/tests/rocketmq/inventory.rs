//! A setting or a path that matters is either simulated or named as a limit. The unit tests of each
//! broker's `options` compare its inventory with the recordings from real brokers.

use crate::input::read_conf_with_broker;
use analysed::{case_of, recover, recovery_options, root, store_of};
use std::fs;
use std::rc::Rc;
use storescope_bytes::store::StorePath;
use walkdir::WalkDir;

/// Returns the limits of an intact store with these further settings and files.
fn limits(settings: &str, files: &[(&str, &str)]) -> Vec<String> {
    let case = case_of("5.5.1", "clean-lag");
    let mut store = store_of(case.store());
    for (path, text) in files {
        store.insert(StorePath::new(path), Rc::new(text.as_bytes().to_vec()));
    }
    let text = format!("storePathRootDir=/data\n{settings}").into_bytes();
    let (_, conf) = read_conf_with_broker(&StorePath::new("broker.conf"), &text).unwrap();
    let options = recovery_options(&case).with_config(Some(&conf));
    let outcome = recover(&store, &options).outcome;
    let limits = outcome.findings.iter().filter(|finding| finding.limits);
    limits
        .map(|limit| {
            let subject = limit.facts.get("key").or(limit.facts.get("path"));
            format!("{} {}", limit.id, subject.unwrap())
        })
        .collect()
}

#[test]
fn a_limit_setting_counts_unless_the_broker_reads_its_default() {
    for (line, is_limit) in [
        ("timerStopEnqueue=true", true),
        ("timerStopEnqueue=FALSE", false),
        ("timerStopEnqueue=true ", false),
        ("indexFileWriteEnable=false", true),
        ("indexFileWriteEnable=true", false),
        ("indexFileWriteEnable=true ", true),
        ("messageStorePlugIn=org.example.Store", true),
        ("messageStorePlugIn=", false),
        ("flushIntervalCommitLog=1", false),
        ("maxMessageSize=65536", false),
    ] {
        let (key, _) = line.split_once('=').unwrap();
        let expected = is_limit.then(|| format!("setting-not-followed {key}"));
        assert_eq!(limits(line, &[]), expected.as_slice(), "{line}");
    }
}

#[test]
fn an_epoch_file_outside_the_store_is_a_limit_in_controller_mode() {
    let with = |mode: bool, folder: &str| {
        let file = format!("storePathEpochFile={folder}/epochFileCheckpoint");
        limits(&format!("enableControllerMode={mode}\n{file}"), &[])
    };
    assert_eq!(
        with(true, "/etc"),
        ["setting-not-followed storePathEpochFile"]
    );
    assert!(with(true, "/data/").is_empty());
    assert!(with(false, "/etc").is_empty());
}

#[test]
fn an_unread_database_is_a_limit_only_if_it_has_data() {
    let current = ("kvStore/CURRENT", "MANIFEST-000005\n");
    assert!(limits("", &[current, ("kvStore/000004.log", "")]).is_empty());
    let files = [
        current,
        ("kvStore/000004.log", "x"),
        ("kvStore/000009.sst", "x"),
    ];
    let id = "path-not-read";
    assert_eq!(limits("", &files), [format!("{id} kvStore")]);
}

#[test]
fn foreign_files_are_no_limit() {
    let files = [
        "lost+found/#1234",
        "kvStore.bak/000004.log",
        "kvStore/._000004.log",
        "config/.topics.json.swp",
        "backup.tar",
    ];
    assert!(limits("", &files.map(|path| (path, "x"))).is_empty());
}

#[test]
fn code_reads_every_simulated_setting_of_both_brokers() {
    for broker in ["rocketmq", "kafka"] {
        let folder = root().join(format!("crates/{broker}/src"));
        let mut code = String::new();
        for entry in WalkDir::new(&folder).into_iter().map(Result::unwrap) {
            let path = entry.path();
            // RocketMQ's `file.rs` names settings only to give their types and versions.
            if path.extension().is_some_and(|extension| extension == "rs")
                && !path.ends_with("rocketmq/src/options/file.rs")
                && !path.starts_with(folder.join("tests"))
            {
                let text = fs::read_to_string(path).unwrap();
                code.extend(text.split("#[cfg(test)]\nmod tests").next());
            }
        }
        let table = fs::read_to_string(folder.join("options/inventory.tsv")).unwrap();
        let rows = table.lines().filter(|row| !row.starts_with("path"));
        let unread: Vec<&str> = rows
            .filter_map(|row| row.split_once("\tsimulated\t"))
            .flat_map(|(_, keys)| keys.split(' '))
            .filter(|key| !code.contains(&format!("\"{key}\"")))
            .collect();
        assert!(unread.is_empty(), "{unread:?}");
    }
}
