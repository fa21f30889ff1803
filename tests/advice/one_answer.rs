//! The headline, the causes, the costs and the steps of one screen agree with each other.

use crate::support::incidents::{incident, json, operation, site};
use crate::support::scratch::{Scratch, json_lines, stdout};
use crate::support::steps::{
    assert_says, count_saved_by_steps, run_printed, saved_by_steps, screen, stated_losses,
};
use std::fs;

fn only_copy(name: &str) -> Scratch {
    operation(name, "").with("--replicas 1")
}

fn several_damages() -> Scratch {
    let mut store = Scratch::unpack("advice/all_clear/rocketmq-several-damages");
    store.store.push("store");
    store.with("--replicas 1")
}

#[test]
fn a_master_with_nothing_to_restore_from_saves_what_a_filler_can() {
    let store = operation("rocketmq-both-damaged", "m");
    assert_says(&store, &["discard 734 ", "nothing to restore from"]);
    let store = store.with("--backup none");
    assert_says(&store, &["saves 719"]);
    assert_says(
        &store,
        &["After the steps, 34 will be", "15 filler messages"],
    );
    assert_eq!(count_saved_by_steps(&store), 15);
    assert!(json_lines(&store.run("losses --user-messages --json")).len() <= 15);
}

#[test]
fn intact_records_that_no_repair_saves_are_exported_before_the_start() {
    let store = operation("kafka-metadata-log-gone", "").with("--backup none");
    let text = screen(&store);
    assert!(text.find("Save what is lost").unwrap() < text.find("Start the broker.").unwrap());
    let [_, exported] = saved_by_steps(&store);
    assert_eq!(exported.lines().count(), 120);
}

#[test]
fn records_in_remote_storage_are_not_promised_for_export() {
    let text = screen(&operation("kafka-remote-metadata-gap", "").with("--backup none"));
    assert!(
        text.contains("Save what is lost") && !text.contains("Send the saved"),
        "{text}"
    );
}

#[test]
fn a_repair_is_not_given_for_a_file_that_it_leaves_damaged() {
    let store = only_copy("rocketmq-page-and-empty-files");
    assert_says(&store, &["3. config/consumerOffset.json"]);
    let answer = json(&store, "recover");
    let mut steps = answer["advice"]["steps"].as_array().unwrap().iter();
    let repair = steps.find(|step| step["sentence"].as_str().unwrap().starts_with("Repair"));
    let problems = repair.unwrap()["problems"].as_array().unwrap().iter();
    let causes = problems.map(|index| &answer["problems"][index.as_u64().unwrap() as usize]);
    let causes: Vec<_> = causes.map(|it| it["sentence"].as_str().unwrap()).collect();
    assert!(causes[0].starts_with("commitlog/"), "{causes:?}");
    assert!(
        causes.iter().all(|it| !it.starts_with("config/")),
        "{causes:?}"
    );
}

/// The repair itself removes the queue entries, and topic Gone was deleted on purpose.
#[test]
fn the_effect_of_a_repair_is_no_fault() {
    let store = only_copy("rocketmq-queue-entry-damaged");
    assert!(!screen(&store).contains("Find out what removed"));
    let output = run_printed(&store, "repair").unwrap();
    for blame in ["Do not start", "Find out what removed"] {
        assert!(!stdout(&output).contains(blame), "{output:?}");
    }
}

/// Started as it is, the real broker skipped 6 new messages.
#[test]
fn the_plan_that_the_steps_apply_is_the_advised_one() {
    let store = operation("rocketmq-offset-past-end", "");
    assert!(screen(&store).starts_with("Repair the store, then start the broker"));
    let output = store.run("recover --verbose");
    let advised = stdout(&output).lines().find(|it| it.contains("(advised)"));
    assert!(!advised.unwrap().contains("as it is"), "{advised:?}");
}

#[test]
fn the_headline_names_a_repair_that_precedes_the_start() {
    let text = screen(&site("rocketmq-groups-past-the-end"));
    assert!(
        text.starts_with("Do not start the broker yet: at least 462 messages are missing")
            && text
                .contains("A repair cannot bring them back, but keeps new ones from being skipped"),
        "{text}"
    );
}

#[test]
fn a_broker_that_fails_comes_before_duplicates() {
    let text = screen(&operation("rocketmq-timer-loop-and-repeats", ""));
    let (headline, rest) = text.split_once(" Cause ").unwrap();
    assert!(
        headline.contains("timer") && !headline.contains("twice"),
        "{text}"
    );
    assert!(
        rest.contains("116 messages would be delivered twice"),
        "{text}"
    );
}

#[test]
fn one_torn_message_is_one_problem() {
    let answer = json(&only_copy("rocketmq-delayed-message-torn"), "recover");
    let problems = answer["problems"].as_array().unwrap().iter();
    let at_tear = problems.filter(|it| it["sentence"].as_str().unwrap().contains("760216"));
    assert_eq!(at_tear.count(), 1);
}

#[test]
fn an_altered_message_is_a_cost_of_its_own_and_json_counts_it_as_lost() {
    let store = only_copy("rocketmq-altered-body-delivered");
    let text = screen(&store);
    assert!(
        text.split(" Cause ").next().unwrap().contains("altered"),
        "{text}"
    );
    assert_eq!(stated_losses(&store), [1, 0]);
}

#[test]
fn a_repair_saves_all_that_a_failing_startup_would_truncate() {
    let parts = ["truncate 323 intact records", "A repair saves 323."];
    assert_says(&incident("kafka-powercut-jbod"), &parts);
}

#[test]
fn fillers_are_mentioned_and_every_command_charges_duplicates_alike() {
    let store = several_damages();
    assert_says(&store, &["16 filler messages"]);
    let [recover, check] = ["recover", "check"].map(|command| {
        let problems = json(&store, command)["problems"].take();
        let sentences = problems
            .as_array()
            .unwrap()
            .iter()
            .map(|it| it["sentence"].to_string());
        Vec::from_iter(sentences.filter(|it| it.contains("Offset.json")))
    });
    assert_eq!((recover.len(), &recover), (2, &check));
}

#[test]
fn a_loss_that_the_repair_only_reduces_is_not_called_avoided() {
    let store = site("kafka-txn-page").with("--replicas 1");
    let report = store.folder.path().join("report.md");
    store.run(&format!("report -o {}", report.display()));
    let text = fs::read_to_string(report).unwrap().replace('\u{a0}', " ");
    assert!(
        text.contains("| 22 internal records lost | 1 internal record lost |"),
        "{text}"
    );
}

/// Nine days are more than the timer wheel covers.
#[test]
fn timed_messages_that_the_downtime_loses_are_attributed_to_it() {
    let at = |time| screen(&incident("rocketmq-5.3.3-killed").with(&format!("--at {time}")));
    let text = at("2027-01-04T01:00Z");
    assert!(text.contains("365 timed messages will never be delivered, because the timer skips what is over 168 hours overdue"), "{text}");
    assert!(!at("2026-12-25T23:30Z").contains("hours overdue"));
}

#[test]
fn the_repair_step_says_what_it_changes() {
    assert_says(
        &incident("rocketmq-timermetrics-torn-stops-start"),
        &["Repair the store. This deletes config/timermetrics.bak."],
    );
}

#[test]
fn the_retention_step_names_the_partitions_that_the_setting_does_not_keep() {
    let later = site("kafka-healthy-streams").with("--at 2027-01-04T01:00Z");
    assert_says(
        &later,
        &["Back up the 4 partitions whose retention is set elsewhere"],
    );
}

#[test]
fn each_step_has_a_cause_and_each_cause_its_cure() {
    let two_producers = operation("kafka-transaction-times-out", "");
    assert_says(
        &two_producers,
        &["1 more problem of this kind", "producer 2"],
    );
    let two_causes = incident("rocketmq-three-gib-no-queues");
    assert_says(&two_causes, &["The repair cures all of these"]);
    let nothing_to_export = screen(&operation("rocketmq-queue-gap", ""));
    assert!(!nothing_to_export.contains("export"), "{nothing_to_export}");
}

#[test]
fn a_step_names_every_group_that_its_commands_reset() {
    let store = operation("kafka-over-100-offsets", "");
    let parts = [
        "If it has replicas, compare all nodes",
        "Do the same for g1, g2, each with its own values",
    ];
    assert_says(&store, &parts);
}

#[test]
fn the_other_controllers_are_checked_before_the_start() {
    let text = screen(&incident("kafka-one-of-two-dirs"));
    assert!(text.find("other controllers").unwrap() < text.find("Start the broker.").unwrap());
    assert_eq!(text.matches("other controllers").count(), 1, "{text}");
}

#[test]
fn a_repair_that_assumes_other_nodes_does_not_declare_the_only_copy() {
    let store = incident("rocketmq-dledger-bit-flipped");
    assert!(!screen(&store).contains("--replicas 1"));
    assert!(run_printed(&store, "repair").unwrap().status.success());
}

#[test]
fn an_operator_without_the_metadata_directory_gets_one_answer() {
    let text = screen(&Scratch::unpack("advice/operations/kafka-meta-dir-new-id"));
    assert!(
        text.contains("offers a rebuild") && !text.contains("new broker"),
        "{text}"
    );
}

#[test]
fn an_empty_store_may_be_an_unmounted_volume() {
    let store = incident("rocketmq-new-store-without-commitlog");
    assert_says(&store, &["The store has no messages.", "check the mount"]);
}
