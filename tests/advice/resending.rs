//! Producers are told to send again only what stays lost after the steps.

use crate::support::cluster::Cluster;
use crate::support::faults::{self, Change, Fault};
use crate::support::incidents::{incident, json, operation, site};
use crate::support::scratch::{Scratch, json_lines};
use crate::support::steps::{
    assert_says, commands, count_saved_by_steps, run_in_shell, saved_by_steps, screen,
    stated_losses,
};
use std::fs;

fn damaged() -> Scratch {
    operation("rocketmq-page-and-empty-files", "").with("--replicas 1")
}

#[test]
fn the_printed_list_omits_what_the_repair_saves() {
    let store = damaged();
    assert_eq!(stated_losses(&store), [1209, 4]);
    assert_eq!(
        json_lines(&store.run("losses --user-messages --json")).len(),
        1209
    );
    assert_eq!(count_saved_by_steps(&store), 4);
}

#[test]
fn the_printed_list_has_the_records_that_a_destroyed_commit_marker_hides() {
    let store = site("kafka-power-cut");
    assert_eq!(stated_losses(&store), [210, 87]);
    let rows = json_lines(&store.run("losses --after-repair --user-messages --json"));
    let hidden = rows.iter().filter(|row| row["fate"] == "unreachable");
    let offsets = Vec::from_iter(hidden.map(|row| row["offset"].as_i64().unwrap()));
    assert_eq!(offsets, Vec::from_iter(297..=304));
    // Only their producer knows whether it committed them.
    assert!(!screen(&store).contains("Send the saved"));
    assert_eq!(count_saved_by_steps(&store), 87);
}

#[test]
fn the_list_after_each_plan_has_the_losses_that_the_plan_states() {
    for store in [
        damaged(),
        incident("kafka-page-zeroed").with("--replicas 1"),
    ] {
        let answer = json(&store, "plan");
        let plans = answer["plans"].as_array().unwrap();
        assert!(plans.len() > 2);
        for (number, plan) in (1..).zip(plans) {
            let output = store.run(&format!(
                "losses --after-repair --plan {number} --user-messages --json"
            ));
            match plan["expect"]["userLost"].as_u64() {
                Some(lost) => assert_eq!(json_lines(&output).len() as u64, lost, "{plan}"),
                None => assert_eq!(output.status.code(), Some(3), "{plan}"),
            }
        }
    }
}

#[test]
fn the_export_omits_what_the_repair_saves() {
    let store = incident("kafka-page-zeroed").with("--replicas 1");
    assert!(!store.run("export --lost").stdout.is_empty());
    let output = store.run("export --lost --after-repair");
    assert_eq!((output.status.code(), output.stdout.len()), (Some(1), 0));
    assert_eq!(store.run("export --after-repair").status.code(), Some(3));
}

#[test]
fn the_report_names_the_same_list() {
    let store = damaged();
    let report = store.folder.path().join("report.md");
    store.run(&format!("report -o {}", report.display()));
    assert!(
        fs::read_to_string(report)
            .unwrap()
            .contains("--after-repair")
    );
}

/// The page held the delivered copies of two timed messages, whose originals are intact.
#[test]
fn a_timed_message_with_a_destroyed_copy_is_sent_again_once() {
    let fault = Fault {
        change: Change::ZeroPage(98_304),
        path: "commitlog/00000000000001310720".into(),
        subject: String::new(),
    };
    let store = faults::damaged("rocketmq-abandoned-group", &[&fault]);
    fs::remove_dir_all(store.store.join("index")).unwrap();
    assert_says(&store, &["Send the saved messages again."]);
    let [list, export] = saved_by_steps(&store);
    for key in ["timer1908", "timer2024"] {
        let rows = |text: &str| text.lines().filter(|row| row.contains(key)).count();
        assert_eq!([rows(&list), rows(&export)], [0, 1], "{list}");
    }
}

/// After the repair, 26 records were missing.
#[test]
fn the_losses_of_a_compacted_log_are_written_again_and_never_denied() {
    let store = incident("kafka-compacted-page").with("--broker kafka-4.1.1 --replicas 1");
    let text = screen(&store);
    let (before, after) = text.split_once("Start the broker.").unwrap();
    assert!(!before.contains("incident folder"), "{text}");
    assert!(after.contains("send the current values to"), "{text}");
    for (format, is_note) in [("", false), ("--csv", true), ("--json", true)] {
        let output = store.run(format!("losses --after-repair {format}").trim_end());
        let said = if is_note {
            &output.stderr
        } else {
            &output.stdout
        };
        let said = String::from_utf8_lossy(said);
        assert!(said.contains("The list lacks at least 1 lost"), "{said}");
        assert!(!said.contains("No record"), "{said}");
        assert_eq!(output.status.code(), Some(1));
    }
}

#[test]
fn an_export_is_sent_after_the_startup() {
    let text = screen(&operation("rocketmq-delayed-copies-lost", ""));
    let (before, after) = text.split_once("Start the broker.").unwrap();
    assert!(before.contains("incident folder"), "{text}");
    assert_eq!(after.matches("Send the saved").count(), 1, "{text}");
}

/// Two steps exported the same 422 messages, and the real broker's consumers got 412 twice.
#[test]
fn no_message_is_exported_twice() {
    let store = operation("rocketmq-exported-twice", "").with("--replicas 1");
    let answer = json(&store, "recover");
    let own = commands(&answer)
        .into_iter()
        .filter(|line| line.starts_with("storescope "));
    assert_eq!(own.count(), 1);
    // The folder leaves out what an export beside it has.
    let earlier = store.folder.path().join("lost.jsonl");
    store.run(&format!(
        "export --lost --after-repair -o {}",
        earlier.display()
    ));
    let lines = fs::read_to_string(&earlier).unwrap();
    fs::write(
        &earlier,
        lines.split_inclusive('\n').take(400).collect::<String>(),
    )
    .unwrap();
    let [_, export] = saved_by_steps(&store);
    assert!(export.lines().eq(lines.lines().skip(400)));
    assert_eq!(export.lines().count(), 22);
}

/// Consumers would receive each of these seven messages twice.
#[test]
fn delayed_messages_that_the_repair_saves_are_not_sent_again() {
    let text = screen(&incident("rocketmq-delay-offset-beyond-its-queue"));
    assert!(text.contains("A repair saves them all"), "{text}");
    assert!(!text.contains("Send the saved"), "{text}");
}

#[test]
fn the_printed_export_has_the_messages_that_a_restarted_queue_no_longer_lists() {
    let store = Scratch::unpack("advice/claims/rocketmq-4.9.7-queue-restarted")
        .with("--at 2026-12-29T11:00Z");
    let answer = json(&store, "recover");
    let printed = commands(&answer);
    let export = printed
        .iter()
        .find(|it| it.starts_with("storescope export "));
    run_in_shell(export.unwrap(), store.folder.path());
    let exported = fs::read_to_string(store.folder.path().join("earlier.jsonl")).unwrap();
    assert_eq!(exported.lines().count(), 16);
}

#[test]
fn a_commit_that_the_broker_will_abort_is_exported_before_the_start() {
    let store = operation("kafka-transaction-times-out", "");
    let text = screen(&store);
    assert!(text.find("1. Export the records").unwrap() < text.find("2. Start the").unwrap());
    for command in commands(&json(&store, "recover")) {
        run_in_shell(command, store.folder.path());
    }
    let exported = fs::read_to_string(store.folder.path().join("aborted.jsonl")).unwrap();
    let offsets = exported.lines().map(|line| {
        let record: serde_json::Value = serde_json::from_str(line).unwrap();
        record["offset"].as_i64().unwrap()
    });
    assert_eq!(Vec::from_iter(offsets), [24, 25]);
}

#[test]
fn an_earlier_truncation_is_in_the_headline_and_is_sent_again_after_the_start() {
    let text = screen(&incident("kafka-restarted-in-the-same-epoch"));
    let (headline, rest) = text.split_once(" Cause ").unwrap();
    assert!(
        headline.contains("already lost records of payments-0"),
        "{text}"
    );
    let steps = "3. Start the broker. 4. Have the producers send again what they sent";
    assert!(rest.contains(steps), "{text}");
}

#[test]
fn producers_are_told_when_the_part_that_no_node_has_was_written() {
    let cluster = Cluster::unpack("rocketmq-dledger-shared-hole");
    let text = cluster.expect("replicas", 1);
    let times = "between 2027-01-02 15:19:04.054 UTC and 2027-01-02 15:19:07.721 UTC";
    assert!(text.contains(times), "{text}");
}

#[test]
fn one_step_names_every_user_partition_that_the_log_shows_truncated() {
    let store = incident("kafka-healthy");
    let lines = ["__consumer_offsets-1", "orders-0", "orders-2", "clicks-1", "events-0"].map(|name| {
        format!(
            "[2026-12-25 22:00:00,000] WARN [LogLoader partition={name}, dir=/data] Corruption found in segment 0, truncating to offset 5 (kafka.log.LogLoader)\n"
        )
    });
    fs::write(store.store.join("server.log"), lines.concat()).unwrap();
    let steps = json(&store, "recover")["advice"]["steps"].take();
    let mut steps = steps.as_array().unwrap().iter().map(ToString::to_string);
    let step = steps.find(|step| step.contains("send again")).unwrap();
    for name in ["orders-0", "orders-2", "clicks-1", "events-0"] {
        assert!(step.contains(name), "{step}");
    }
    assert!(!step.contains("__consumer_offsets"), "{step}");

    // The step's period must cover that of a later partition too.
    let line = lines[1].replace("offset 5", "offset 1037");
    fs::write(store.store.join("server.log"), &line).unwrap();
    let period = || {
        let advice = json(&store, "recover")["advice"]["sentence"].to_string();
        let (_, rest) = advice.split_once("to orders-0 from ").unwrap();
        rest[..27].to_owned()
    };
    let alone = period();
    fs::write(
        store.store.join("server.log"),
        line + &lines[2].replace("offset 5", "offset 15"),
    )
    .unwrap();
    assert!(period() < alone, "{alone}");
}
