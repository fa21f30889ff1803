//! The advice states its premises, and changes with them. Each comment says what the real broker
//! did with the store.

use crate::support::incidents::{action, incident, json, local_plans, overwrite, problems, steps};
use crate::support::scratch::{Scratch, stdout};
use serde_json::{Value, json};
use std::fs;
use std::process::Command;
use storescope_bytes::store::{DiskUsage, disk};
use storescope_engine::AssessmentScope;
use storescope_engine::{Analysis, input};
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::advice::{Advice, AdvisedAction};

/// Unpacks an incident, and selects one of its folders as the store.
fn folder_of(name: &str, folder: &str, options: &str) -> Scratch {
    let mut scratch = incident(name).with(options);
    scratch.store.push(folder);
    scratch
}

/// Adds the stores of other nodes, by their paths relative to the store.
fn with_nodes(mut scratch: Scratch, nodes: &[&str]) -> Scratch {
    let paths = nodes
        .iter()
        .map(|node| scratch.store.join(node).canonicalize().unwrap());
    let paths: Vec<String> = paths.map(|path| path.display().to_string()).collect();
    scratch.options.extend(paths);
    scratch
}

fn advice(store: &Scratch) -> Value {
    json(store, "recover")["advice"].take()
}

fn state<'a>(advice: &'a Value, subject: &str) -> &'a str {
    let mut basis = advice["basis"].as_array().unwrap().iter();
    let premise = basis.find(|premise| premise["subject"] == subject).unwrap();
    premise["state"].as_str().unwrap()
}

fn sentence(advice: &Value) -> &str {
    advice["sentence"].as_str().unwrap()
}

#[test]
fn a_healthy_store_states_every_premise_and_stays_green() {
    let store = incident("kafka-healthy");
    assert_eq!(store.run("recover").status.code(), Some(0));
    let healthy = advice(&store);
    let subjects = ["version", "settings", "files", "role", "space", "owners"];
    assert_eq!(
        subjects.map(|subject| state(&healthy, subject)),
        ["inferred", "unknown", "read", "read", "given", "inferred"]
    );
    assert_eq!(healthy["dependsOn"], json!([]));
    let given = advice(
        &store.with("--broker kafka-4.1.1 --replicas 1 --user 0 --set log.retention.hours=999"),
    );
    for subject in ["version", "settings", "role", "owners"] {
        assert_eq!(state(&given, subject), "given", "{subject}");
    }
}

/// The other replicas of moving-0 have 666 of its 12,000 records. The repair lost 36, and restoring
/// from a replica lost 11,334.
#[test]
fn the_only_replica_in_sync_is_repaired() {
    let store = folder_of("kafka-sole-isr", "sole-isr/n3/data", "--broker kafka-4.1.1");
    assert_eq!(action(&store), "repair");
    let store = with_nodes(store, &["../../n1/data", "../../n2/data"]);
    let planned = json(&store, "plan");
    assert_eq!(planned["advice"]["action"], "repair");
    assert_eq!(planned["plans"][0]["expect"]["userLost"], 36);
}

/// The settings give topics three replicas. Started as it is, the node lost nothing. Repaired, it
/// lost 26 records.
#[test]
fn a_zookeeper_broker_takes_its_role_from_the_settings_or_the_option() {
    let name = "kafka-zookeeper-rf3-follower";
    let mut store = folder_of(name, "zookeeper-rf3-follower", "--broker kafka-3.6.2");
    let expect = |store: &Scratch, action: &str, role: &str, depends_on: Value| {
        let advice = advice(store);
        assert_eq!(
            (advice["action"].as_str().unwrap(), state(&advice, "role")),
            (action, role)
        );
        assert_eq!(
            sentence(&advice).contains("only copy"),
            depends_on != json!([])
        );
        // The other answer has a command: `replicas`, or this one with `--replicas 1`.
        let has_command = advice["steps"][0]["command"]
            .as_str()
            .is_some_and(|it| it.contains("replicas"));
        assert!(has_command || depends_on == json!([]), "{advice}");
        assert_eq!(advice["dependsOn"], depends_on);
    };
    expect(&store, "start", "inferred", json!(["role"]));
    fs::remove_file(store.store.join("server.properties")).unwrap();
    expect(&store, "repair", "unknown", json!(["role"]));
    store = store.with("--replicas 3");
    expect(&store, "start", "given", json!([]));
    store = store.with("--replicas 1");
    expect(&store, "repair", "given", json!([]));
}

/// n0 was the master, and 21 acknowledged messages were intact only there. Truncating it lost 474
/// of 1,001 messages.
#[test]
fn a_node_in_controller_mode_is_never_truncated() {
    let store = folder_of(
        "rocketmq-controller-master-page",
        "n0",
        "--broker rocketmq-5.3.3",
    );
    let alone = advice(&store);
    assert_eq!(alone["dependsOn"], json!(["role"]));
    assert!(sentence(&alone).contains("storescope replicas"), "{alone}");
    assert!(!sentence(&alone).contains("none will be lost"), "{alone}");
    let store = with_nodes(store, &["../n1"]);
    let first = &local_plans(&store)[0];
    assert!(steps(first).all(|step| step["do"] == "write"), "{first}");
    assert_eq!(first["expect"]["userLost"], 0);
    assert_eq!(json(&store, "plan")["advice"]["dependsOn"], json!([]));
}

#[test]
fn a_master_with_a_slave_gets_no_fillers() {
    let store = incident("rocketmq-empty-body-filler").with("--broker rocketmq-4.9.7 --replicas 2");
    let advice = advice(&store);
    assert_eq!(advice["action"], "restore");
    assert!(sentence(&advice).contains("storescope plan"), "{advice}");
}

/// The intact disk alone looks healthy, but the broker lost 326 records on the other one.
#[test]
fn some_directories_of_a_broker_get_no_verdict() {
    let mut store = folder_of(
        "kafka-one-of-two-dirs",
        "one-of-two-dirs",
        "--broker kafka-4.1.1",
    );
    let top = store.store.clone();
    assert_eq!(state(&advice(&store), "files"), "read");
    store.store = top.join("disk2/kafka");
    let output = store.run("recover");
    assert_eq!(output.status.code(), Some(1));
    assert!(stdout(&output).contains("disk1"), "{output:?}");
    // Without the settings, the metadata log or its absence shows the same.
    fs::remove_file(top.join("server.properties")).unwrap();
    for (folder, finding) in [
        ("disk2/kafka", "k-metadata-elsewhere"),
        ("meta", "k-directory-unknown"),
    ] {
        store.store = top.join(folder);
        let advice = advice(&store);
        assert_eq!(advice["action"], "unknown", "{folder}");
        assert!(
            advice["dependsOn"]
                .as_array()
                .unwrap()
                .contains(&json!("files"))
        );
        assert!(problems(&store).concat().contains(finding), "{folder}");
    }
}

#[test]
fn an_absent_config_folder_is_stated_and_changes_nothing() {
    let store = incident("rocketmq-4.4.0-clean-shutdown").with("--broker rocketmq-4.4.0");
    assert!(!store.store.join("config").exists());
    let output = store.run("recover");
    assert_eq!(output.status.code(), Some(0));
    assert!(stdout(&output).contains("config/"), "{output:?}");
    assert_eq!(state(&advice(&store), "files"), "unknown");
}

#[test]
fn after_a_crash_the_advice_says_what_the_files_cannot_show() {
    let has_caveat = |store: &Scratch| sentence(&advice(store)).contains("without a trace");
    let killed = incident("rocketmq-4.9.7-killed").with("--broker rocketmq-4.9.7");
    assert!(has_caveat(&killed));
    fs::write(
        killed.store.join("broker.conf"),
        "flushDiskType=SYNC_FLUSH\n",
    )
    .unwrap();
    assert!(!has_caveat(&killed));
    assert!(has_caveat(
        &incident("kafka-killed").with("--broker kafka-4.1.1")
    ));
    assert!(!has_caveat(
        &incident("kafka-healthy").with("--broker kafka-4.1.1")
    ));
}

/// The other tests state the usage, so that the host's disk cannot change their results.
#[test]
fn the_disk_is_measured_if_its_usage_is_not_given() {
    let store = incident("kafka-healthy");
    let mut program = Command::new(env!("CARGO_BIN_EXE_storescope"));
    program.args(["recover", "--json"]).arg(&store.store);
    let outcome: Value = serde_json::from_slice(&program.output().unwrap().stdout).unwrap();
    assert_eq!(state(&outcome["advice"], "space"), "read");
}

/// Returns the advice and the ids of the problems that `check` finds, for a store on a disk of 300
/// MiB that is full to `percent`.
fn on_disk(store: &Scratch, release: &str, percent: u64) -> (Advice, Vec<String>) {
    let mut files = disk::open(&store.store, &mut drop).unwrap();
    let (used, free) = ((3 * percent) << 20, (3 * (100 - percent)) << 20);
    files.set_disk_usage(Some(DiskUsage { used, free }));
    let options = RecoveryOptions {
        release: Some(release.to_owned()),
        ..RecoveryOptions::default()
    };
    let analysis = Analysis::new(input::open(files), &options, AssessmentScope::default());
    let report = analysis.check(&mut drop).unwrap();
    let problems = report.findings.iter().take(report.problem_count());
    let ids = problems.map(|finding| finding.id.clone()).collect();
    (report.advice.unwrap(), ids)
}

/// With no free byte the broker exited. With free space it lost nothing.
#[test]
fn kafka_needs_free_space_to_start() {
    let store = incident("kafka-disk-full-after-kill");
    let (advice, problems) = on_disk(&store, "kafka-4.1.1", 100);
    assert_eq!(advice.action, AdvisedAction::Configure);
    assert!(problems.contains(&"k-no-space".to_owned()), "{problems:?}");
    assert_eq!(
        on_disk(&store, "kafka-4.1.1", 95).0.action,
        AdvisedAction::Start
    );
}

/// At 92% the broker started, and soon refused every send.
#[test]
fn rocketmq_refuses_messages_above_its_write_limit() {
    let store = incident("rocketmq-disk-above-write-limit");
    let (advice, problems) = on_disk(&store, "rocketmq-4.5.1", 92);
    assert_eq!(advice.action, AdvisedAction::Configure);
    assert!(
        problems.contains(&"disk-write-limit".to_owned()),
        "{problems:?}"
    );
    assert_eq!(
        on_disk(&store, "rocketmq-4.5.1", 89).0.action,
        AdvisedAction::Start
    );
}

/// root copied the directory of a broker that runs as user 1001. The broker exited on a snapshot
/// that only root may read.
#[test]
fn a_store_that_root_owns_names_the_user_that_the_broker_needs() {
    let mut store = incident("kafka-copied-by-root").with("--broker kafka-3.5.1");
    // Only the archive has the owners, unless root unpacks it.
    store.store = crate::support::scratch::cases().join("incidents/kafka-copied-by-root.tar.zst");
    assert_eq!(action(&store.with("--user 1001")), "configure");
}

/// The topic Again was deleted and created again, and a page of its old messages is zeroed. As it
/// is, the broker lost nothing. With rebuilt queues, the old messages displaced all 18 new ones.
#[test]
fn the_messages_of_a_deleted_topic_are_no_loss() {
    let store = incident("rocketmq-recreated-topic").with("--broker rocketmq-4.9.7 --replicas 1");
    let first = &local_plans(&store)[0];
    assert_eq!(first["expect"]["userLost"], 0);
    assert!(
        steps(first).all(|step| step["path"] != "consumequeue"),
        "{first}"
    );
}

/// RocketMQ's own DLedger configuration has `storePathCommitLog`, although that directory never
/// exists.
#[test]
fn a_dledger_node_is_complete_without_a_commitlog_folder() {
    let store = incident("rocketmq-dledger-after-retention").with("--broker rocketmq-4.9.7");
    assert_eq!(state(&advice(&store), "files"), "read");
}

/// One bit is flipped in a cleaned segment of profiles-0. Started as it is, the broker left a
/// consumer stuck at offset 340.
#[test]
fn damage_in_a_compacted_log_blocks_consumers_and_is_repaired() {
    let store = incident("kafka-compacted-bit-flipped").with("--broker kafka-4.4.0");
    let plans = local_plans(&store);
    let blocking = |plan: &Value| plan["expect"]["blocking"].as_u64();
    assert_eq!(plans.last().and_then(blocking), Some(1));
    assert_eq!(blocking(&plans[0]), Some(0));
    assert!(steps(&plans[0]).any(|step| step["path"] == "profiles-0/00000000000000000000.log"));
}

/// A bit is flipped in a closed log file. Started as it is, the node lost that message. With the
/// file of another node, it lost none.
#[test]
fn a_dledger_node_restores_damage_that_it_would_not_fetch_again() {
    let store = incident("rocketmq-dledger-bit-flipped").with("--broker rocketmq-4.9.7");
    assert_eq!(advice(&store)["action"], "repair");
    // The checksum locates only a single bit.
    let file = store
        .store
        .join("store/dledger-n0/data/00000000000000262144");
    overwrite(&file, 184_450, &[0]);
    assert_eq!(advice(&store)["action"], "restore");
    assert_eq!(advice(&store.with("--replicas 1"))["action"], "start");
}

/// The master has lost two pages and its queues. Copying the pages from the slave lost 16 messages,
/// and restoring one file lost 527.
#[test]
fn a_simulated_copy_from_the_slave_comes_before_restoring_its_files() {
    let options = "--broker rocketmq-5.3.3 --replicas 2";
    let store = folder_of("rocketmq-master-two-pages", "master", options);
    let planned = json(&with_nodes(store, &["../slave"]), "plan");
    assert_eq!(planned["advice"]["action"], "repair");
    assert_eq!(planned["plans"][0]["expect"]["fillers"], 0);
}

/// The zeroed page begins in the properties of a message whose body is intact. Copied without them,
/// the log differed from the leader's.
#[test]
fn a_copy_from_a_replica_begins_where_the_zeros_do() {
    let store = folder_of(
        "rocketmq-dledger-properties-zeroed",
        "damaged",
        "--broker rocketmq-4.9.7",
    );
    let plans = local_plans(&with_nodes(store, &["../intact"]));
    let write = steps(&plans[0]).find(|step| step["do"] == "write").unwrap();
    assert!(
        write["offset"].as_u64().unwrap() <= 98_304,
        "{}",
        write["offset"]
    );
}
