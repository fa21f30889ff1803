//! The table of problems agrees with the headline and the steps.

use super::opening::written;
use crate::support::incidents::{incident, operation, site};
use crate::support::scratch::Scratch;
use std::fs;

pub fn first_page(store: &Scratch) -> String {
    let report = written(store, "report", "report.md");
    report.split("# Appendix").next().unwrap().to_owned()
}

fn after_downtime(name: &str) -> Scratch {
    Scratch::unpack(&format!("advice/problems/{name}")).with("--at 2027-01-02T06:00Z")
}

#[test]
fn each_problem_has_an_outcome_in_both_columns() {
    for (name, costs) in [
        (
            "kafka-follower-time-index",
            "| Records may be missed | Prevented |",
        ),
        (
            "kafka-kraft-meta-properties-removed",
            "| Startup fails | No loss, if a complete copy is restored |",
        ),
        (
            "kafka-oldest-segment-and-meta-absent",
            "| Records may be missed | No loss, if a complete copy is restored |",
        ),
        (
            "rocketmq-delay-offsets-emptied",
            "| 20 duplicates | Prevented |",
        ),
        ("rocketmq-lost-queue", "| No loss | No loss |"),
    ] {
        let text = first_page(&site(name));
        assert!(text.contains(costs), "{name}: {text}");
    }
}

#[test]
fn a_headline_that_allows_a_startup_names_what_retention_deletes() {
    let text = first_page(&after_downtime("kafka-healthy-backfill"));
    assert!(
        text.contains("or retention will delete 4 expired log files"),
        "{text}"
    );
    assert!(
        text.contains("| 4 files expire | Resolved by a manual step |"),
        "{text}"
    );
}

#[test]
fn retention_hides_no_loss_and_takes_one_step() {
    let text = first_page(&after_downtime("rocketmq-older-topics-file"));
    let (_, advice) = text.split_once("## Recommendation").unwrap();
    // A torn tail loses 7 of them, and the downtime 8 undecided transactions.
    assert!(
        advice.contains("at least 15 messages would be lost"),
        "{text}"
    );
    assert_eq!(advice.matches("fileReservedTime=").count(), 1, "{text}");
}

#[test]
fn a_precaution_is_not_credited_with_a_harm_that_remains() {
    let text = first_page(&operation("kafka-stray-written", ""));
    assert!(
        text.contains("| Records not served | Depends on a manual step |"),
        "{text}"
    );
    assert!(!text.contains("loses no record"), "{text}");
}

#[test]
fn a_loss_that_a_restore_undoes_is_not_stated_as_final() {
    let text = first_page(&operation("kafka-metadata-log-gone", ""));
    assert!(
        text.contains("lost | No loss, if a complete copy is restored |"),
        "{text}"
    );
}

#[test]
fn timed_messages_are_counted_alike_after_weeks_of_downtime() {
    let store =
        Scratch::unpack("advice/problems/rocketmq-lost-queue").with("--at 2027-02-20T00:00Z");
    let text = first_page(&store);
    assert!(
        text.contains("| 30 timed messages will never be delivered") && text.contains("| 30 lost"),
        "{text}"
    );
}

#[test]
fn offsets_are_reset_before_messages_are_sent_again() {
    let text = first_page(&operation("rocketmq-mqadmin-5.1.4", ""));
    let [reset, resend] = ["set its committed offsets", "send again what they sent"]
        .map(|step| text.find(step).unwrap());
    assert!(reset < resend, "{text}");
}

#[test]
fn retention_hides_no_stuck_group() {
    let store =
        Scratch::unpack("advice/operations/kafka-share-state-empty").with("--at 2027-01-02T08:00Z");
    let text = first_page(&store);
    let headline = text
        .lines()
        .find(|line| line.starts_with("Do not start"))
        .unwrap();
    assert!(
        headline.contains("would receive nothing") && text.contains("Set log.retention.ms=-1"),
        "{text}"
    );
}

#[test]
fn redeliveries_that_two_findings_count_do_not_raise_the_exit_status() {
    let output = site("rocketmq-delay-offsets-emptied").run("recover");
    assert_eq!(output.status.code(), Some(0));
}

#[test]
fn a_cost_says_what_is_exported_missing_or_not_simulated() {
    for (name, costs) in [
        ("rocketmq-transaction-passed", "| Exported, to send again |"),
        (
            "kafka-segments-gone",
            "| Records may be missed | No loss, if a complete copy is restored |",
        ),
        ("kafka-zk-under-kraft", "| Shown by the next analysis |"),
    ] {
        let text = first_page(&operation(name, ""));
        assert!(text.contains(costs), "{name}: {text}");
        assert!(!text.contains("| No loss |"), "{name}: {text}");
    }
}

#[test]
fn a_plan_says_in_words_which_repair_it_lacks() {
    let store = operation("rocketmq-timed-message-too-large", "");
    let report = written(&store, "report", "report.md");
    assert!(report.contains("exceeds the size limit"), "{report}");
}

#[test]
fn files_that_must_be_deleted_are_one_cause_and_need_no_restore() {
    let store = incident("kafka-killed");
    for partition in fs::read_dir(&store.store).unwrap() {
        let folder = partition.unwrap().path();
        // No repair changes the metadata log, so such a file there is only a failure.
        if folder.is_dir() && !folder.ends_with("__cluster_metadata-0") {
            fs::write(
                folder.join("._00000000000000000000.log"),
                b"\0\x05\x16\x07\0\x02\0\0Mac OS X",
            )
            .unwrap();
        }
    }
    let text = first_page(&store);
    assert!(
        text.contains("| Startup fails | Shown by the next analysis |"),
        "{text}"
    );
    assert!(!text.contains("| 2 |"), "{text}");
}

#[test]
fn a_warning_says_if_its_count_does_not_hold_after_the_repair() {
    let text = first_page(&operation("rocketmq-nine-topics-lost", ""));
    let warning = "- As it is, 70 messages would be delivered twice. After the steps, 72 will be.";
    assert!(text.contains(warning), "{text}");
}
