//! Settings that change what a broker serves from the same files.

use super::{Host, assert_says, has_finding, program};
use crate::support::incidents::incident;
use crate::support::scratch::{STARTUP_TIME, json_lines};

const ROCKSDB: &str = "rocketmq-5.5.1-settings";

/// The real broker started without its topic and its group.
#[test]
fn a_shared_metadata_database_needs_its_setting() {
    let host = Host::new(ROCKSDB);
    host.assert_action("--replicas 1", "start");
    host.replace(host.settings, "useSingleRocksDBForAllConfigs=true", "");
    let answer = host.assert_action("--replicas 1", "configure");
    assert!(has_finding(&answer, "conf-lacks-format"));
    assert_says(host.run("recover"), 1, "useSingleRocksDBForAllConfigs=true");
}

/// The real broker exited.
#[test]
fn the_queue_database_must_be_where_the_settings_say() {
    let host = Host::new(ROCKSDB);
    host.set("useSeparateStorePathForRocksdbCQ=true");
    assert_says(
        host.run("recover"),
        1,
        "useSeparateStorePathForRocksdbCQ=false",
    );
}

/// With the default, the real master acknowledged 20 of 20 sends without a slave.
#[test]
fn a_synchronous_master_of_5_x_waits_only_for_its_in_sync_replicas() {
    let host = Host::new(ROCKSDB);
    let needs_slave = || {
        let output = host.run_words(&["replicas", host.settings, "--gone", "1"]);
        String::from_utf8(output.stdout)
            .unwrap()
            .contains("acknowledge no new message")
    };
    assert!(!needs_slave());
    host.set("inSyncReplicas=2");
    assert!(needs_slave());
}

/// The real broker's log began at offset 200 of 201.
#[test]
fn remote_records_need_tiered_storage() {
    let host = Host::new("kafka-tiering-off");
    host.assert_action("", "start");
    host.replace(host.settings, "remote.log.storage.system.enable=true", "");
    assert_says(
        host.run("recover"),
        1,
        "remote.log.storage.system.enable=true",
    );
}

#[test]
fn a_lower_warning_ratio_stops_writes_from_5_0() {
    let advice = |name, options: &str| {
        let store = incident(name);
        let output = program()
            .arg("recover")
            .arg(&store.store)
            .args([
                "--json",
                "--replicas=1",
                "--disk-usage=72",
                "--at",
                STARTUP_TIME,
            ])
            .args(options.split_whitespace())
            .output();
        json_lines(&output.unwrap())[0]["advice"].to_string()
    };
    let lowered = "--set diskSpaceWarningLevelRatio=70";
    let step = "until the disk is less than 70% full";
    assert!(advice("rocketmq-5.3.3-killed", lowered).contains(step));
    assert!(!advice("rocketmq-5.3.3-killed", "").contains("% full"));
    assert!(!advice("rocketmq-4.9.7-killed", lowered).contains("% full"));
}
