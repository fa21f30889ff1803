//! Stores whose broker has already restarted after the damage, and taken traffic.

use crate::support::incidents::{incident, json, operation, overwrite};
use crate::support::scratch::{Scratch, run, stdout};
use crate::support::steps::{assert_says, run_in_shell, run_printed_repair, screen};
use std::fs;

/// With fillers instead, a real consumer missed 197 intact messages beside the stale entries.
#[test]
fn the_repair_leaves_no_stale_entry_and_exports_what_stays_truncated() {
    let store = operation("rocketmq-restarted-hidden", "").with("--replicas 1");
    assert_says(
        &store,
        &[
            "every topic send again what they sent between 2027-01-08 12:39:58.433 UTC and 2027-01-08 12:40:02.602",
        ],
    );
    assert!(run_printed_repair(&store));
    assert_eq!(
        json(&store, "recover")["losses"]["blocking"]
            .as_u64()
            .unwrap_or(0),
        0
    );
    let folder = crate::support::steps::incident_folder(&store);
    let export = fs::read_to_string(folder.join("resend.jsonl")).unwrap();
    assert!(export.lines().count() >= 765, "{}", export.lines().count());
    assert!(!export.contains(r#""received""#));
    // After the resend, a real broker had 12 of these twice in their topic.
    let report = fs::read_to_string(folder.join("report.html")).unwrap();
    assert!(report.contains("One group was retrying 17 of them"));
}

#[test]
fn every_trace_of_an_earlier_truncation_is_in_one_problem() {
    let store = operation("rocketmq-exported-twice", "").with("--replicas 1");
    let answer = json(&store, "recover");
    let problem = &answer["problems"][0];
    assert_eq!(problem["id"], "truncated-earlier");
    assert_eq!(problem["lost"]["asItIs"], 389);
    let indexes = problem["findings"].as_array().unwrap().iter();
    let ids =
        Vec::from_iter(indexes.map(|it| &answer["findings"][it.as_u64().unwrap() as usize]["id"]));
    for id in [
        "truncated-in-log",
        "stale-entries",
        "offsets-reused",
        "positions-passed",
    ] {
        assert!(ids.iter().any(|it| *it == id), "{id}: {ids:?}");
    }
    assert!(!screen(&store).contains("is damaged"));
}

#[test]
fn a_group_that_has_passed_reused_offsets_goes_back_to_the_first() {
    let commands = |name| {
        let answer = json(&operation(name, "").with("--replicas 1"), "recover");
        assert!(answer.to_string().contains("positions-passed"));
        answer["advice"].to_string()
    };
    let on_server = commands("rocketmq-exported-twice");
    assert!(
        on_server.contains("-g g_push -t Delay -q 0 -s now -o 62"),
        "{on_server}"
    );
    // The first message after the restart was stored at 13:05:46.457.
    let by_time = commands("rocketmq-restarted-hidden");
    assert!(
        by_time.contains("-g g_push -t Delay -s 1799413546456 -f false"),
        "{by_time}"
    );
}

/// On a real broker, such a group never received the first new messages of each queue.
#[test]
fn a_group_also_goes_back_if_the_truncated_messages_are_all_overwritten() {
    let store = incident("rocketmq-restarted-after-zeroed-page");
    let findings = json(&store, "check");
    let truncation = crate::input::settings::finding(&findings, "truncated-earlier").unwrap();
    let end = truncation["facts"]["end"].as_u64().unwrap();
    let log = store.store.join("commitlog/00000000000000000000");
    overwrite(&log, end, &vec![0; 16 << 20]);
    let advice = json(&store.with("--replicas 1"), "recover")["advice"].to_string();
    assert!(advice.contains("move it back to the restart"), "{advice}");
}

/// Without a new leader epoch, a real client resumed at the end that the log had by then.
#[test]
fn a_kafka_group_that_may_have_skipped_new_records_goes_back_to_the_truncation() {
    let store = incident("kafka-restarted-in-the-same-epoch").with("--replicas 1");
    let advice = json(&store, "recover")["advice"].to_string();
    for part in [
        "--group ledger --topic payments:0 --reset-offsets --to-offset 540",
        "what they sent to payments-0 from",
    ] {
        assert!(advice.contains(part), "{advice}");
    }
    assert!(stdout(&store.run("check --json")).contains("k-position-passed"));
}

/// On a real 3.9.2 node, a current client skipped the records that were sent before it connected.
#[test]
fn a_group_past_a_truncation_is_set_back_if_the_node_keeps_its_leader_epoch() {
    let store = incident("kafka-restarted-in-the-same-epoch").with("--replicas 1");
    let segment = store.store.join("payments-1/00000000000000000000.log");
    let file = fs::File::options().write(true).open(segment).unwrap();
    file.set_len(60_000).unwrap();
    let advice = json(&store, "recover")["advice"].to_string();
    assert!(
        advice.contains("--topic payments:1 --reset-offsets --to-offset 311"),
        "{advice}"
    );
}

/// The producer's record shows 13 acknowledged messages in that period that the store lacks.
#[test]
fn a_truncation_in_the_log_beside_the_store_gets_its_period() {
    let store = operation("rocketmq-earlier-loss", "");
    assert_says(
        &store,
        &[
            "send again what they sent between 2027-01-08 12:",
            "and 2027-01-08 12:46:",
        ],
    );

    let log = store.store.with_file_name("logs/rocketmqlogs/store.log");
    let of_another_broker = fs::read_to_string(&log)
        .unwrap()
        .replace("(1236838)", "(1236000)");
    fs::write(log, of_another_broker).unwrap();
    assert!(screen(&store).starts_with("Start the broker: no message will be lost."));
}

#[test]
fn a_cleaner_that_failed_in_the_last_run_is_a_finding() {
    let store = operation("kafka-cleaner-dead", "");
    let output = run(
        "check --json",
        store.store.parent().unwrap(),
        &store.options,
    );
    assert!(stdout(&output).contains("k-cleaner-failed"), "{output:?}");
    assert!(stdout(&output).contains("log.cleaner.dedupe.buffer.size"));
}

#[test]
fn nodes_are_compared_by_the_epoch_files_that_their_settings_name() {
    let store = operation("rocketmq-epoch-file-elsewhere", "");
    let command = "storescope replicas m/broker.conf s/broker.conf --at 2027-01-02T15:30Z";
    let output = crate::support::steps::run_in_shell(command, &store.store);
    assert!(stdout(&output).contains("m/broker.conf"), "{output:?}");
    assert!(!stdout(&output).contains("no store has the epoch file"));
}

/// On real brokers, such startups had truncated 25 and 40 records that no file showed.
#[test]
fn a_kafka_node_that_has_started_after_a_crash_asks_for_its_log_and_then_gives_the_period() {
    let store = incident("kafka-restarted-in-the-same-epoch").with("--replicas 1");
    let question = "Only server.log shows whether that startup truncated";
    assert_says(
        &store,
        &["has already started after a crash, at 20", question],
    );
    assert!(stdout(&store.run("check --json")).contains("k-started-after-crash"));
    assert!(!screen(&incident("kafka-killed")).contains(question));

    let log = "INFO Kafka version: 3.9.2\n\
        WARN [LogLoader partition=payments-1, dir=/data] Corruption found in segment 0, truncating to offset 311\n";
    fs::write(store.store.join("server.log"), log).unwrap();
    let text = screen(&store);
    assert!(
        !text.contains(question) && !text.contains("dated"),
        "{text}"
    );
    assert!(stdout(&store.run("check --json")).contains("k-truncated-in-log"));
    assert_says(&store, &["what they sent to payments-1 from 20"]);
}

/// The group would skip the first of the records that the folder sends again.
#[test]
fn a_start_without_the_advised_repair_gets_the_resets_that_it_needs() {
    let store = incident("kafka-restarted-in-the-same-epoch").with("--replicas 1");
    fs::remove_file(store.store.join("recovery-point-offset-checkpoint")).unwrap();
    overwrite(
        &store.store.join("payments-1/00000000000000000000.log"),
        60_000,
        b"!",
    );
    let advice = json(&store, "recover")["advice"].to_string();
    // The repair of one partition does not undo the earlier truncation of the other.
    assert!(
        advice.contains("--in-place") && advice.contains("payments:0 --reset"),
        "{advice}"
    );
    assert!(!advice.contains("payments:1 --reset"), "{advice}");
    let folder = store.store.with_file_name("incident");
    let output = store.run(&format!("report --incident {}", folder.display()));
    let words = stdout(&output).split_whitespace();
    let text = Vec::from_iter(words.filter(|word| *word != "\\")).join(" ");
    let reset = text.find("--topic payments:1 --reset-offsets --to-offset 311");
    assert!(
        reset.is_some() && reset < text.find("ResendKafka.java"),
        "{text}"
    );
}

/// A real 3.9.2 node has truncated the damaged copy, and has then taken three records.
#[test]
fn the_records_that_only_an_older_copy_has_are_exported_and_the_rest_gets_its_period() {
    let both = Scratch::unpack("copies/kafka-restarted");
    let shell = |line: &str| {
        let output = run_in_shell(&format!("storescope {line}"), &both.store);
        Vec::from_iter(stdout(&output).split_whitespace()).join(" ")
    };
    let at = "--at 2027-01-10T13:00Z";
    assert!(shell(&format!("recover now {at}")).contains("no record will be lost"));
    let advice = shell(&format!("recover now older {at}"));
    for part in [
        "truncated orders-0 at offset 908",
        "storescope report now older",
        "from 2027-",
    ] {
        assert!(advice.contains(part), "{advice}");
    }
    let ids = shell(&format!("check now older {at} --json"));
    assert!(ids.contains("k-truncated-in-copy") && ids.contains("k-truncated-beyond-copy"));
    // The copy is no replica that could lead, and nothing is spliced from it.
    let plans = shell(&format!("plan now older {at}"));
    assert!(
        !plans.contains("leading") && !plans.contains("other node"),
        "{plans}"
    );

    shell(&format!("report now older {at} --incident incident"));
    let export = fs::read_to_string(both.store.join("incident/resend.jsonl")).unwrap();
    assert_eq!(export.lines().count(), 39);
    let repair = shell(&format!("repair now older {at} --in-place"));
    assert!(
        repair.contains("Start the broker") && !repair.contains("incomplete"),
        "{repair}"
    );
    let swapped = shell(&format!("plan older now {at}"));
    assert!(!swapped.contains("older copy"), "{swapped}");
}
