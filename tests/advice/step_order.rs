//! The steps can be followed from top to bottom: nothing that must precede one comes after it.

use crate::support::incidents::{incident, json, operation, site};
use crate::support::scratch::Scratch;
use crate::support::steps::screen;

/// Asserts that the screen has `parts` in this order, each once.
fn assert_order(store: &Scratch, parts: &[&str]) {
    let text = screen(store);
    let position = |part: &&str| {
        assert_eq!(text.matches(part).count(), 1, "{part}: {text}");
        text.find(part)
    };
    assert!(parts.iter().map(position).is_sorted(), "{text}");
}

#[test]
fn consumers_are_stopped_before_the_startup_if_their_offsets_are_set_after_it() {
    assert_order(
        &operation("rocketmq-mqadmin-5.1.4", ""),
        &["Stop the consumers", "Start the broker.", "mqadmin reset"],
    );
    assert_order(
        &site("kafka-jobs-torn"),
        &[
            "Stop the consumers",
            "Start the broker.",
            "Reset share group",
        ],
    );
}

#[test]
fn a_follower_that_truncates_checks_its_leader_before_the_startup() {
    assert_order(
        &incident("kafka-replica-3-page-zeroed"),
        &[
            "in-sync replica leads the partition orders-2",
            "Start the broker.",
        ],
    );
}

#[test]
fn every_export_is_sent_again_before_the_producers_send_the_rest() {
    let timed = Scratch::unpack("advice/claims/rocketmq-5.3.3-timer-skipped");
    assert_order(
        &timed.with("--at 2026-12-29T10:50Z"),
        &["--incident", "Start the broker.", "Send the saved"],
    );
    let twice = incident("rocketmq-restarted-after-zeroed-page");
    assert_order(
        &twice,
        &[
            "Stop the broker",
            "Start the broker.",
            "Send the saved",
            "Have the producers of every topic",
        ],
    );
    let full = Scratch::unpack("advice/all_clear/rocketmq-full-disk");
    assert_order(
        &full.with("--at 2026-12-29T00:30Z"),
        &["Send the saved", "Have the producers send again"],
    );
}

#[test]
fn absent_partitions_of_the_only_copy_get_one_step_and_a_way_on_without_a_backup() {
    let store = incident("kafka-restarted-in-the-same-epoch");
    assert_order(
        &store,
        &[
            "Restore the absent",
            "Start the broker.",
            "Without a backup",
        ],
    );
    assert!(!screen(&store).contains("node leads"));
}

#[test]
fn the_only_controller_is_not_sent_to_other_controllers() {
    let text = screen(&operation("kafka-metadata-log-gone", ""));
    assert!(!text.contains("other controllers"), "{text}");
}

#[test]
fn files_are_searched_for_damage_only_if_all_of_them_were_given() {
    assert_order(
        &operation("rocketmq-batch-healthy", ""),
        &["1. Search the files", "2. Start a copy"],
    );
    let text = screen(&operation("rocketmq-five-items", ""));
    assert!(!text.contains("storescope check"), "{text}");
}

/// The real broker serves this store without a fault.
#[test]
fn absent_batch_queues_are_asked_for_instead_of_blaming_the_offsets() {
    let store = operation("rocketmq-batch-healthy", "");
    std::fs::remove_dir_all(store.store.join("batchconsumequeue")).unwrap();
    let answer = json(&store, "recover");
    let findings = answer["findings"].as_array().unwrap();
    let has = |id: &str| findings.iter().any(|finding| finding["id"] == id);
    assert!(has("batch-queues-absent") && !has("hazard-misplaced") && !has("hazard-offset-again"));
    assert_order(&store, &["together with its batchconsumequeue/"]);
    let outcome = store.open().outcome(&mut drop).unwrap();
    assert!(outcome.counts.queue_entries_rebuilt > 0);
    assert_eq!(outcome.known_rebuilt_queue_entries(), 0);
    // The picture then draws these queues as unknown.
    let coverage = outcome.queue_coverage().unwrap();
    assert_eq!(
        coverage.absent_entries,
        outcome.counts.queue_entries_rebuilt
    );
}

#[test]
fn absent_partitions_come_before_retention_in_the_headline() {
    let store = incident("kafka-replica-1-intact").with("--at 2027-01-04T12:00Z");
    assert_order(
        &store,
        &[
            "yet: 106 partitions are missing",
            "Retention would also delete",
        ],
    );
}

#[test]
fn a_torn_tail_is_not_blamed_for_records_that_the_metadata_keeps_from_consumers() {
    let answer = json(&incident("kafka-retention-off"), "recover");
    let problems = answer["problems"].as_array().unwrap().iter();
    let lost = Vec::from_iter(problems.filter_map(|it| it["lost"]["asItIs"].as_u64()));
    assert_eq!(lost[..2], [8327, 9], "{answer}");
}

#[test]
fn the_records_that_a_repair_brings_back_are_kept_from_retention() {
    let mut store = operation("kafka-reformatted", "");
    let time = store.options.iter().position(|it| it == "--at").unwrap() + 1;
    store.options[time] = "2027-01-09T10:00Z".to_owned();
    let steps = [
        "Repair the store",
        "log.retention.ms=-1",
        "Start the broker",
    ];
    assert_order(&store, &steps);
}
