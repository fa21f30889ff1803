//! The advice for Kafka Streams, share groups and tiered storage, on stores of real brokers.

use crate::support::incidents::{json, operation, overwrite, site};
use crate::support::scratch::{Scratch, stdout};
use crate::support::steps::{assert_says, commands, run_printed_repair, screen};
use serde_json::{Value, json};
use std::fs;

const EPOCHS: &str = "tiered-0/leader-epoch-checkpoint";
/// The epochs that the broker had written.
const ORIGINAL_EPOCHS: &str = "0\n2\n0 0\n2 676\n";

fn assert_all_clear(store: &Scratch) {
    let text = screen(store);
    assert!(text.starts_with("Start the broker: no record"), "{text}");
    assert_eq!(store.run("recover").status.code(), Some(0));
}

fn guard_status(store: &Scratch) -> Option<i32> {
    let mut guard = crate::support::program::program();
    guard.arg("guard").arg(&store.store).args(&store.options);
    guard.args(fixtures::disk::usage_option(&store.store));
    guard.args(["--", "true"]).output().unwrap().status.code()
}

fn row_of(store: &Scratch, group: &str) -> Value {
    let offsets = json(store, "offsets");
    let mut rows = offsets["groups"].as_array().unwrap().iter();
    rows.find(|row| row["group"] == group).unwrap().clone()
}

#[test]
fn transactions_with_the_timestamps_of_their_input_do_not_hang() {
    assert_all_clear(&site("kafka-healthy-streams"));
}

/// On a real broker, `read_committed` consumers stayed blocked until the command had run.
#[test]
fn transactions_that_the_only_coordinator_has_lost_are_aborted_by_hand() {
    let store = site("kafka-healthy-streams");
    for file in fs::read_dir(store.store.join("__transaction_state-1")).unwrap() {
        let file = file.unwrap();
        if file.file_name().to_string_lossy().starts_with('0') {
            fs::remove_file(file.path()).unwrap();
        }
    }
    assert_says(
        &store,
        &["producer 2 in app-bypage-repartition-0 will hang at offset 648"],
    );
    let abort = "abort --topic app-bypage-repartition --partition 0 --start-offset 648";
    let answer = json(&store, "recover");
    let aborts = commands(&answer)
        .into_iter()
        .filter(|it| it.ends_with(abort));
    assert_eq!(aborts.count(), 1);
    assert!(!screen(&store).contains("has been open since"));
}

#[test]
fn a_backfill_that_has_expired_on_arrival_is_no_reason_to_wait() {
    let text = screen(&site("kafka-healthy-backfill"));
    assert!(text.starts_with("Start"), "{text}");
}

#[test]
fn a_group_resumes_in_remote_storage_after_local_retention() {
    let store = site("kafka-healthy-tiered");
    assert_all_clear(&store);
    let row = row_of(&store, "slow");
    assert_eq!(row["next"]["offset"], 5, "{row}");
}

#[test]
fn lost_epochs_of_a_tiered_partition_are_rebuilt() {
    let damages: [fn(&std::path::Path); 3] = [
        |_empty| {},
        |path| fs::remove_file(path).unwrap(),
        |path| fs::write(path, [0; 14]).unwrap(),
    ];
    for damage in damages {
        let store = site("kafka-tier-epochs-empty");
        damage(&store.store.join(EPOCHS));
        assert!(run_printed_repair(&store), "{}", screen(&store));
        let epochs = fs::read_to_string(store.store.join(EPOCHS)).unwrap();
        assert_eq!(epochs, ORIGINAL_EPOCHS);
        assert_all_clear(&store);
    }
}

/// The real broker deleted all six remote segments.
#[test]
fn empty_epochs_of_a_tiered_partition_hold_the_startup() {
    let store = site("kafka-tier-epochs-empty");
    assert_says(&store, &["476 records would be lost", "will delete 476"]);
    assert_eq!(guard_status(&store), Some(4));
}

#[test]
fn epochs_that_nothing_determines_must_be_restored() {
    let store = site("kafka-tier-epochs-empty");
    fs::remove_dir_all(store.store.join("__remote_log_metadata-0")).unwrap();
    for name in fs::read_dir(store.store.join("tiered-0")).unwrap() {
        let path = name.unwrap().path();
        let name = path.file_name().unwrap().to_str().unwrap();
        // Only the segment of epoch 2 stays.
        if name.starts_with('0') && !name.contains("676") {
            fs::remove_file(&path).unwrap();
        }
    }
    assert_eq!(json(&store, "recover")["advice"]["action"], "restore");
    assert_says(&store, &["Replace tiered-0/leader-epoch-checkpoint"]);
}

#[test]
fn lost_remote_metadata_costs_the_records_in_remote_storage() {
    let store = site("kafka-rlm-page");
    assert_says(
        &store,
        &["tiered-0", "For __remote_log_metadata-0, this advice"],
    );
    let plans = json(&store, "plan");
    let mut plans = plans["plans"].as_array().unwrap().iter();
    let as_it_is = plans.find(|plan| plan["steps"] == json!([])).unwrap();
    assert!(as_it_is["expect"]["userLost"].as_u64() >= Some(476));
}

/// The real broker served none of the remote records, and reported no error at startup.
#[test]
fn remote_metadata_that_is_gone_without_a_trace_is_missed() {
    let store = site("kafka-healthy-tiered");
    for file in fs::read_dir(store.store.join("__remote_log_metadata-0")).unwrap() {
        let path = file.unwrap().path();
        if path.extension().is_some_and(|it| it == "log") {
            fs::write(path, []).unwrap();
        }
    }
    let answer = json(&store, "recover").to_string();
    assert!(answer.contains("k-remote-segments-unknown"), "{answer}");
}

/// Without the setting, the real broker served none of the remote records.
#[test]
fn a_topic_that_is_rebuilt_in_the_metadata_log_stays_tiered() {
    let store = site("kafka-healthy-tiered");
    let log = store.store.join("__cluster_metadata-0");
    let log = log.join("00000000000000000000.log");
    let settings = || {
        let (bytes, text) = (fs::read(&log).unwrap(), b"remote.storage.enable\x05true");
        Vec::from_iter((0..bytes.len()).filter(|at| bytes[*at..].starts_with(text)))
    };
    overwrite(&log, settings()[0] as u64 - 30, &[0; 60]);
    assert_eq!(settings().len(), 1);
    assert!(run_printed_repair(&store), "{}", screen(&store));
    assert_eq!(settings().len(), 2);
    assert_eq!(row_of(&store, "slow")["next"]["offset"], 5);
}

#[test]
fn a_share_group_past_the_log_end_gets_its_own_command() {
    let store = site("kafka-jobs-torn");
    let row = row_of(&store, "workers");
    assert_eq!([&row["consumerOffset"], &row["brokerOffset"]], [840, 756]);
    let answer = json(&store, "recover");
    let mut commands = commands(&answer).into_iter();
    let reset = commands.find(|it| it.starts_with("kafka-share-groups.sh"));
    assert!(reset.unwrap().contains("--group workers --topic jobs:0"));
}

/// The real broker delivered 173 finished jobs again.
#[test]
fn truncated_share_state_is_named_by_its_group() {
    let store = site("kafka-share-page");
    let headline =
        "Do not start the broker yet: share group \"workers\" would receive 173 finished";
    assert!(screen(&store).starts_with(headline), "{}", screen(&store));
    assert_eq!(row_of(&store, "workers")["next"]["again"]["messages"], 173);
}

#[test]
fn share_state_that_is_truncated_entirely_stops_its_group() {
    let store = site("kafka-share-page");
    let folder = store.store.join("__share_group_state-0");
    for file in fs::read_dir(&folder).unwrap() {
        let path = file.unwrap().path();
        let name = path.file_name().unwrap().to_str().unwrap();
        if name.starts_with('0') && !name.starts_with("00000000000000000077") {
            fs::remove_file(path).unwrap();
        }
    }
    let findings = json(&store, "offsets")["findings"].to_string();
    assert!(findings.contains("k-share-uninitialized"), "{findings}");

    // Without the group coordinator's record, the state will be initialized again.
    for number in 0..50 {
        let offsets = store.store.join(format!("__consumer_offsets-{number}"));
        if offsets.exists() {
            fs::remove_dir_all(offsets).unwrap();
        }
    }
    let findings = json(&store, "offsets")["findings"].to_string();
    assert!(findings.contains("k-share-state-gone"), "{findings}");
}

/// The real broker logged "Read on uninitialized share partition". On 4.2, a reset cured it.
#[test]
fn a_share_group_without_state_receives_nothing_until_it_is_reset() {
    let store = operation("kafka-share-state-empty", "");
    let stops = "share group \"workers\" will receive nothing from jobs-0";
    assert_says(&store, &[stops, "upgrade to Kafka 4.2"]);
    assert!(!screen(&store).contains("arrive again"));
    let tool_commands = |store: &Scratch| stdout(&store.run("recover --commands")).to_owned();
    assert_eq!(tool_commands(&store), "");

    let reset = "kafka-share-groups.sh --bootstrap-server HOST:PORT --group workers --topic jobs:0 \
                 --reset-offsets --to-earliest --execute\n";
    assert_eq!(tool_commands(&store.with("--broker kafka-4.2.0")), reset);
}

/// On Kafka 4.1.1, a reader with `earliest` looped, and never got the records after the gap.
#[test]
fn a_gap_in_the_remote_metadata_stops_consumers_before_the_later_records() {
    let store = operation("kafka-remote-metadata-gap", "").with("--backup none");
    let parts = [
        "will not get past offset 432",
        "the 172 records after that gap",
        "set its committed offset to 632",
    ];
    assert_says(&store, &parts);
    assert!(json(&store, "recover").to_string().contains("k-remote-gap"));
}

/// Without metadata, a partition belongs to the topic that its folder names.
#[test]
fn every_topic_with_a_known_purpose_gets_its_own_finding() {
    for (topic, id) in [
        ("__consumer_offsets", "k-lost-commits"),
        ("__transaction_state", "k-lost-transaction-state"),
        ("__share_group_state", "k-lost-share-state"),
        ("__remote_log_metadata", "k-lost-remote-metadata"),
        ("shop-totals-changelog", "k-lost-changelog"),
        ("shop-by-page-repartition", "k-lost-repartition"),
        ("connect-configs", "k-lost-connect-configs"),
        ("connect-offsets", "k-lost-connect-offsets"),
        ("connect-status", "k-lost-connect-status"),
        ("_schemas", "k-lost-schemas"),
    ] {
        let mut store = site("kafka-healthy-streams");
        let only = store.store.with_file_name("only");
        let folder = only.join(format!("{topic}-0"));
        fs::create_dir_all(&folder).unwrap();
        let name = "00000000000000000672.log";
        fs::copy(store.store.join("jobs-0").join(name), folder.join(name)).unwrap();
        overwrite(&folder.join(name), 4096, &[0; 512]);
        store.store = only;
        store.options.retain(|option| !option.starts_with("--conf"));
        let findings = json(&store.with("--replicas 1"), "recover").to_string();
        assert!(findings.contains(id), "{topic}");
    }
}

#[test]
fn a_damaged_changelog_is_named_with_its_effect_beside_another_fault() {
    let store = site("kafka-changelog-closed-page");
    overwrite(
        &store.store.join("jobs-0/00000000000000000672.log"),
        200,
        &[0xff; 16],
    );
    let parts = ["app-totals-changelog-0", "Kafka Streams", "jobs-0"];
    assert_says(&store, &parts);
    assert!(!screen(&store).contains("will hang"));
}

/// With bit 2 of byte 919 restored, every group continued on the real broker.
#[test]
fn a_flipped_bit_in_an_old_segment_of_committed_offsets_is_corrected() {
    let store = site("kafka-offsets-closed-bit");
    let segment = store.store.join("__consumer_offsets-1");
    let segment = segment.join("00000000000000000000.log");
    let mut expected = fs::read(&segment).unwrap();
    expected[919] ^= 1 << 2;
    assert!(run_printed_repair(&store), "{}", screen(&store));
    assert_eq!(fs::read(&segment).unwrap(), expected);
    assert_all_clear(&store);
}

#[test]
fn the_text_of_offsets_folds_the_partitions_of_an_internal_topic() {
    let store = site("kafka-healthy-streams");
    for number in 10..30 {
        fs::create_dir(store.store.join(format!("__consumer_offsets-{number}"))).unwrap();
    }
    let output = store.run("offsets");
    assert!(stdout(&output).contains("__consumer_offsets/* "));
    assert!(!stdout(&output).contains("__consumer_offsets/20 "));
    let rows = json(&store, "offsets")["topics"].to_string();
    assert!(rows.matches("__consumer_offsets").count() > 20, "{rows}");
}

#[test]
fn a_missing_meta_properties_can_be_formatted_again() {
    let store = site("kafka-kraft-meta-properties-removed");
    assert_says(&store, &["kafka-storage.sh format"]);
}
