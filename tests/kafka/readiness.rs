//! "Start" is advised only if the broker starts and every reader gets through. The comments say
//! what the real broker did.

use crate::support::aged::aged;
use crate::support::incidents::{incident, json, operation};
use crate::support::scratch::Scratch;
use crate::support::steps::{assert_says, commands, run_printed_repair, screen};
use std::fs;
use std::os::unix::fs::symlink;

fn only_copy(name: &str) -> Scratch {
    operation(name, "").with("--replicas 1")
}

/// Returns the whole installation, with the broker's log.
fn installation(name: &str) -> Scratch {
    let mut store = only_copy(name);
    store.store.pop();
    store
}

fn with_version(mut store: Scratch, version: &str) -> Scratch {
    let given = store.options.iter_mut().find(|it| it.starts_with("kafka-"));
    *given.unwrap() = format!("kafka-{version}");
    store
}

fn has_finding(store: &Scratch, id: &str) -> bool {
    let answer = json(store, "recover");
    let mut findings = answer["findings"].as_array().unwrap().iter();
    findings.any(|finding| finding["id"] == id)
}

fn status(store: &Scratch) -> i32 {
    store.run("recover").status.code().unwrap()
}

/// The broker served 0 of 400 records.
#[test]
fn a_partition_with_a_high_watermark_needs_a_segment() {
    let store = only_copy("kafka-segments-gone");
    assert!(has_finding(&store, "k-segments-gone"));
    assert_says(
        &store,
        &[
            "Do not start",
            "high watermark is 400",
            "metadata log is missing",
        ],
    );
}

/// The broker served 0 of 500 records, and all of them without the files.
#[test]
fn a_topic_with_two_ids_takes_that_of_zookeeper() {
    let store = only_copy("kafka-two-topic-ids");
    assert!(has_finding(&store, "k-topic-ids-differ"));
    assert!(run_printed_repair(&store));
    assert!(!store.store.join("orders-0/partition.metadata").exists());
    assert!(store.store.join("profiles-0/partition.metadata").exists());
    assert_eq!(status(&store), 0);

    let replicated = operation("kafka-two-topic-ids", "").with("--replicas 3");
    assert_says(&replicated, &["kafka-topics.sh --describe"]);
    assert!(!run_printed_repair(&replicated));
}

/// The group skipped the new records of a partition that was created again.
#[test]
fn a_group_is_reset_if_its_partition_starts_empty() {
    let resets = |store: &Scratch| {
        let answer = json(store, "recover");
        let mut commands = commands(&answer).into_iter();
        commands.any(|command| command.contains("--reset-offsets --to-offset 0"))
    };
    assert!(resets(
        &aged("kafka-lost-partition", 0).with("--replicas 1 --backup none")
    ));

    let store = only_copy("kafka-failure-already-repaired");
    assert!(!resets(&store));
    let other_id = "version: 0\ntopic_id: 7Xx6LjJYQIuZNeOaB7BkfQ";
    fs::write(store.store.join("orders-0/partition.metadata"), other_id).unwrap();
    assert!(resets(&store));
    assert_says(&store, &["write that ID into its partition.metadata"]);
}

#[test]
fn absent_partitions_need_no_backup_if_other_replicas_are_in_sync() {
    let store = Scratch::unpack("incidents/kafka-replica-3-page-zeroed");
    assert_says(&store, &["that another node leads each absent partition"]);
    // This node has the only copy of one of its partitions.
    let store = Scratch::unpack("incidents/kafka-replica-1-intact");
    assert_says(
        &store,
        &[
            "restored 1 absent partition, scratch-0",
            "can fetch 105 other partitions",
        ],
    );
}

/// Kafka 4.0.0 exited on level 4.
#[test]
fn only_the_release_that_checks_the_bootstrap_level_fails_on_it() {
    let store = only_copy("kafka-bootstrap-too-old");
    assert_eq!(status(&store), 2);
    assert!(!has_finding(
        &with_version(store, "4.0.1"),
        "k-bootstrap-level"
    ));
}

/// Kafka 4.1.1 aborted the transaction on its timeout. From 4.2, the marker's epoch is too old.
#[test]
fn a_coordinator_that_lacks_one_epoch_aborts_the_transaction() {
    let store = operation("kafka-transaction-times-out", "k1");
    assert!(!screen(&store).contains("will hang"));
    assert!(has_finding(&store, "k-commit-undone"));
    assert_says(&store, &["producer 1 in pay-1 from offset 24"]);
    assert!(!screen(&store).contains("in pay-0 from"));
    assert_says(&with_version(store, "4.2.0"), &["pay-0 will hang"]);
}

/// On Kafka 4.1.1, `initTransactions` timed out until the producer had another id.
#[test]
fn a_producer_needs_a_new_id_if_its_coordinator_lacks_several_epochs() {
    let store = operation("kafka-transaction-times-out", "k1");
    assert!(!has_finding(&store, "k-producer-blocked"));
    let log = store
        .store
        .join("d1/__transaction_state-1/00000000000000000000.log");
    fs::write(&log, &fs::read(&log).unwrap()[..600]).unwrap();
    assert!(has_finding(&store, "k-producer-blocked"));
    assert_says(
        &store,
        &["Give a new transactional.id to the producer that now uses payer-a0."],
    );
}

#[test]
fn a_damaged_file_that_the_only_controller_can_do_without_is_repaired() {
    for name in [
        "__cluster_metadata-0/quorum-state",
        "__cluster_metadata-0/partition.metadata",
        "replication-offset-checkpoint",
        "bootstrap.checkpoint",
    ] {
        let store = incident("kafka-killed").with("--replicas 1");
        let before = status(&store);
        let file = store.store.join(name);
        fs::write(&file, vec![0; fs::read(&file).unwrap().len()]).unwrap();
        assert_says(&store, &["startup would fail. A repair prevents that."]);
        assert!(run_printed_repair(&store), "{name}");
        assert_eq!(status(&store), before, "{name}");
    }
}

/// Without its vote, a controller could help to elect a second leader.
#[test]
fn no_repair_deletes_the_vote_of_one_of_several_controllers() {
    let store = incident("kafka-replica-1-intact");
    fs::write(
        store.store.join("__cluster_metadata-0/quorum-state"),
        [0; 80],
    )
    .unwrap();
    assert_says(&store, &["quorum-state cannot be read", "loses its vote"]);
    assert!(!run_printed_repair(&store));
}

/// A failed startup had set the emptied folder aside. The group then skipped 15 new records.
#[test]
fn an_empty_stray_folder_does_not_stand_for_its_partition() {
    let store = incident("kafka-killed").with("--replicas 1");
    fs::remove_dir_all(store.store.join("orders-1")).unwrap();
    let stray = store
        .store
        .join("orders-1.feaeb0d6f2544df1a00e17432e7e53d8-stray");
    fs::create_dir(&stray).unwrap();
    fs::write(stray.join("00000000000000000000.log"), "").unwrap();
    assert!(has_finding(&store, "k-partitions-absent"));
    fs::write(
        store.store.join("payments-0/leader-epoch-checkpoint"),
        [0; 8],
    )
    .unwrap();
    let advice = json(&store, "recover")["advice"].to_string();
    assert!(advice.contains("A repair prevents that"), "{advice}");
    assert!(!advice.contains("No record will be lost"), "{advice}");
}

/// After formatting, the node elected nobody. With its old directory ID, it started.
#[test]
fn a_voter_gets_its_directory_id_back() {
    let store = only_copy("kafka-voter-without-identity");
    let line = "directory.id=IQFxyilxRqWD7hfr4IK18g";
    assert_says(&store, &[line, "Do not format"]);
    let file = store.store.join("meta.properties");
    fs::write(&file, "").unwrap();
    assert_says(&store, &[line]);
    let ids = "version=1\nnode.id=1\ncluster.id=f36lH4zwQEm8xvO36g42pA";
    fs::write(&file, format!("{ids}\n{line}\n")).unwrap();
    assert_eq!(status(&store), 0);
}

#[test]
fn one_of_several_voters_only_observes_with_another_directory_id() {
    let mut store = Scratch::unpack("cluster/kafka-controllers-empty");
    store.store.push("k1/d1");
    assert!(!has_finding(&store, "k-voter-observes"));
    let file = store.store.join("meta.properties");
    let ids = fs::read_to_string(&file).unwrap();
    fs::write(&file, ids.replace("node.id=1", "node.id=11")).unwrap();
    assert!(has_finding(&store, "k-voter-observes"));
}

#[test]
fn no_rebuild_writes_a_level_that_the_release_lacks() {
    let store = only_copy("kafka-3.2-without-metadata");
    assert_says(&store, &["Kafka 3.3 or later"]);
    assert!(!screen(&store).contains("metadata.version"));
    assert!(run_printed_repair(&with_version(store, "3.3.2")));
}

/// In KRaft mode, the broker served 550 of 550 records.
#[test]
fn a_logged_failure_ends_when_the_files_fit_the_settings() {
    let store = installation("kafka-failure-already-repaired");
    assert!(has_finding(&store, "last-startup-checked"));
    assert_eq!(status(&store), 0);
    fs::write(
        store.store.join("data/meta.properties"),
        "version=0\nbroker.id=1\n",
    )
    .unwrap();
    assert!(has_finding(&store, "last-startup-failed"));
}

#[test]
fn no_repair_deletes_a_folder_with_links() {
    let store = only_copy("kafka-foreign-links");
    assert_says(&store, &["Move analytics out"]);
    let folder = store.store.join("analytics");
    for name in ["events", "people"] {
        fs::remove_file(folder.join(name)).unwrap();
    }
    let empty = store.folder.path().join("empty");
    fs::create_dir(&empty).unwrap();
    symlink(&empty, folder.join("events")).unwrap();
    assert!(!run_printed_repair(&store));
    fs::remove_file(folder.join("events")).unwrap();
    assert!(run_printed_repair(&store));
}

/// Java reads the mark as a part of the first key, so the broker opens `/tmp/kafka-logs`.
#[test]
fn a_byte_order_mark_matters_only_before_a_setting_that_does() {
    let store = only_copy("kafka-byte-order-mark");
    assert!(has_finding(&store, "k-setting-after-bom"));
    assert_eq!(status(&store), 1);
    let file = store.store.with_file_name("config/server.properties");
    let settings = fs::read_to_string(&file).unwrap();
    for first_line in ["# Comment", "num.partitions=1"] {
        let marked = format!("\u{feff}{first_line}\n");
        fs::write(&file, settings.replace('\u{feff}', &marked)).unwrap();
        assert_eq!(status(&store), 0, "{first_line}");
    }
}

#[test]
fn guard_warns_of_a_group_that_would_receive_nothing() {
    let store = operation("kafka-share-state-empty", "");
    let output = store.run("guard");
    let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    assert!(said.contains("\"workers\" will receive nothing"), "{said}");
}
