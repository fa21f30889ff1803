//! Each problem is named with its cost, and the steps answer all of them.

use crate::support::incidents::{self, incident, json, overwrite, read};
use crate::support::scratch::{Scratch, stdout};
use crate::support::steps::{assert_says, commands, run_printed_repair, screen, stated_losses};
use std::fs;
use storescope_advice::Consequence;
use storescope_engine::Analysis;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::problem::Problem;

fn site(name: &str) -> Scratch {
    incidents::site(name).with("--replicas 1")
}

#[test]
fn two_damaged_pages_are_two_problems_with_their_own_costs() {
    let store = Scratch::unpack("advice/all_clear/rocketmq-several-damages")
        .with("--at 2026-12-26T13:45Z --replicas 1");
    let answer = json(&store, "recover");
    let cost = |index: usize| {
        let problem = &answer["problems"][index];
        assert_eq!(problem["id"], "zeros", "{problem}");
        ["asItIs", "advised"].map(|column| problem["lost"][column].as_u64().unwrap())
    };
    assert_eq!([cost(0), cost(1)], [[360, 9], [9, 9]]);
    assert_says(
        &store,
        &["A repair saves 351.", "config/consumerOffset.json"],
    );
    let steps = answer["advice"]["steps"].as_array().unwrap();
    // Only the resending of the export follows the startup.
    assert_eq!(steps[steps.len() - 2]["sentence"], "Start the broker.");
}

/// On the real broker, a repair left 8 messages unavailable instead of 834. The last message of
/// `Again/0`, whose topic was created again, has no entry yet. It must stay in its queue.
#[test]
fn a_repair_moves_no_message_of_a_recreated_topic_to_another_queue() {
    let store = site("rocketmq-unverified-repair");
    assert_says(&store, &["A repair saves 830"]);
    assert_eq!(stated_losses(&store), [837, 7]);
}

#[test]
fn the_printed_repair_lowers_every_offset_that_is_past_the_end() {
    let store = site("rocketmq-groups-past-the-end");
    assert_says(&store, &["at least 462", "g_push", "g_seq", "g_pop"]);
    assert!(run_printed_repair(&store));
    let findings = json(&store, "offsets")["findings"].to_string();
    assert!(!findings.contains("positions-beyond"), "{findings}");
    assert!(screen(&store).starts_with("Start"));
}

#[test]
fn a_step_after_startup_has_the_command_of_the_broker_with_its_values() {
    let answer = json(&site("rocketmq-older-topics-file"), "recover");
    let command = "mqadmin updateTopic -n NAMESRV -b HOST:PORT -t Orders -r 6 -w 4 -p 6 -o false -u false -s false";
    assert!(commands(&answer).contains(&command), "{}", answer["advice"]);
    // The broker itself has removed the queues of the deleted topic.
    assert!(!answer["problems"].to_string().contains("Gone/0"));
}

#[test]
fn a_lost_queue_is_named_and_not_blamed_on_the_disk() {
    let store = site("rocketmq-lost-queue");
    assert_eq!(
        json(&store, "recover")["problems"][0]["id"],
        "queue-rebuilt"
    );
    let text = screen(&store);
    assert!(
        text.contains("Orders/1") && !text.contains("full disk"),
        "{text}"
    );
}

#[test]
fn a_repair_that_only_avoids_duplicates_is_offered() {
    let store = site("rocketmq-delay-offsets-emptied");
    assert_eq!(json(&store, "recover")["advice"]["action"], "start");
    assert!(run_printed_repair(&store));
    assert!(screen(&store).starts_with("Start the broker: no message will be lost."));
}

#[test]
fn an_ordinary_crash_has_status_0_although_it_redelivers_messages() {
    let store = incident("rocketmq-5.3.3-killed").with("--broker rocketmq-5.3.3 --replicas 1");
    assert_says(&store, &["no message will be lost", "delivered twice"]);
    for command in ["recover", "plan", "losses"] {
        assert_eq!(store.run(command).status.code(), Some(0), "{command}");
    }
}

#[test]
fn the_only_batch_of_a_compacted_segment_is_damaged_and_not_missing() {
    let text = screen(&site("kafka-txn-closed-bit"));
    assert!(text.contains("__transaction_state-1/"), "{text}");
    assert!(
        !text.contains("missing segment") && !text.contains("178"),
        "{text}"
    );
}

#[test]
fn damage_in_one_partition_does_not_explain_an_offset_in_another() {
    let store = site("kafka-txn-closed-bit");
    // The group `live` has committed offset 138 in this segment.
    let log = store.store.join("audit-0/00000000000000000113.log");
    let first_batch = 12 + u32::from_be_bytes(read(&log, 8));
    let file = fs::File::options().write(true).open(log).unwrap();
    file.set_len(first_batch.into()).unwrap();
    overwrite(
        &store.store.join("orders-0/00000000000000001008.log"),
        70,
        b"damage",
    );

    assert_says(&store, &["audit-0", "orders-0"]);
    let answer = json(&store, "recover");
    let mut claims = answer["advice"]["claims"].as_array().unwrap().iter();
    let claim = claims.find(|claim| claim["subject"] == "committedOffsets");
    assert_eq!(claim.unwrap()["state"], "broken");
    let resets = |command: &&str| command.contains("--reset-offsets --to-offset");
    assert!(commands(&answer).iter().any(resets), "{}", answer["advice"]);
}

#[test]
fn what_the_files_cannot_show_is_said_before_the_details() {
    for (name, id, note) in [
        (
            "kafka-empty-after-reboot",
            "k-directory-empty",
            "only if you expect it to have no data. Note The directory is empty",
        ),
        (
            "kafka-zookeeper-lost",
            "k-zookeeper-unread",
            "will be lost. Note ZooKeeper was not read",
        ),
    ] {
        let store = site(name);
        assert_says(&store, &[note]);
        assert!(json(&store, "recover")["findings"].to_string().contains(id));
    }
    let store = site("kafka-oldest-segment-and-meta-absent");
    assert_says(&store, &["restored the oldest segments of alarms-0"]);
}

#[test]
fn check_names_what_it_has_not_checked() {
    let archive =
        crate::support::scratch::cases().join("advice/problems/kafka-zookeeper-lost.tar.zst");
    let output = crate::support::scratch::run("check", &archive, &[]);
    let text = Vec::from_iter(stdout(&output).split_whitespace()).join(" ");
    let (_, unchecked) = text.split_once("Not checked: ").unwrap();
    assert!(
        unchecked.contains("other replicas") && unchecked.contains("free disk space"),
        "{text}"
    );
}

#[test]
fn a_startup_that_fails_also_counts_the_records_that_are_already_missing() {
    let store = crate::support::incidents::incident("kafka-powercut-jbod");
    assert_says(
        &store,
        &["truncate 323 intact records", "A repair saves 323."],
    );
    assert_eq!(crate::support::steps::stated_losses(&store), [484, 161]);
}

/// A copy of the store is as old as the store, so the same transactions expire in it.
#[test]
fn a_restore_does_not_prevent_what_the_downtime_costs() {
    let store = Scratch::unpack("advice/all_clear/rocketmq-several-damages");
    let options = RecoveryOptions {
        at: Some(1_800_971_100_000),
        replicas: Some(2),
        ..RecoveryOptions::default()
    };
    let analysis = Analysis::open(&store.store, &options).unwrap();
    let diagnosis = analysis.diagnosis(&mut drop).unwrap();
    let problems = diagnosis.problems();
    let [_, damage] = diagnosis.consequences(&[&problems[0]]);
    assert_eq!(damage, Consequence::DependsOnRestore);
    let expires = |it: &&Problem| it.findings.iter().any(|it| it.id == "transactions-expire");
    let [_, expiry] = diagnosis.consequences(&[problems.iter().find(expires).unwrap()]);
    assert_ne!(expiry, Consequence::DependsOnRestore);
}
