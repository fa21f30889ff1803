//! Tests what `explain` concludes from the order of lines: resolved failures, nodes and startups.

use super::{KAFKA_CRC, alarms, explain, explain_field_log, explain_path};
use serde_json::{Value, json};
use std::fs;

const LAUNCH: &str = "INFO Registered signal handlers for TERM, INT, HUP\n";
const LOADING: &str = "INFO Loading logs from log dirs List(/d)\n";
const STARTED: &str = "INFO Kafka Server started\n";
const LOCKED: &str = "ERROR Failed to acquire lock on file .lock in /d. (kafka.Kafka$)\n";
const MAIN_FRAME: &str = "\tat kafka.Kafka.main(Kafka.scala:95)\n";
const UNKNOWN: &str = "WARN The moon is full (kafka.server.BrokerServer)\n";

fn last_startups(answer: &Value) -> Vec<&str> {
    let nodes = answer["nodes"].as_array().unwrap().iter();
    nodes
        .map(|node| node["lastStartup"].as_str().unwrap())
        .collect()
}

#[test]
fn a_later_startup_resolves_a_failure_but_not_a_loss() {
    let alarms_of = |lines: &[&str]| alarms(&explain(lines.concat())).join(" ");
    assert_eq!(alarms_of(&[LOADING, STARTED, LOCKED]), "k-lock-held");
    assert_eq!(alarms_of(&[LOCKED, LOADING, STARTED]), "");
    assert_eq!(
        alarms_of(&[LAUNCH, LOCKED, LOADING, STARTED]),
        "k-lock-held"
    );
    assert_eq!(
        alarms_of(&[KAFKA_CRC, LOADING, STARTED]),
        "k.check-crc32c k.log-truncated"
    );
}

#[test]
fn unknown_warnings_are_folded_and_need_a_completed_startup() {
    let answer = explain([STARTED, UNKNOWN, UNKNOWN].concat());
    assert_eq!(alarms(&answer), ["unknown"]);
    assert_eq!(answer["events"][0]["count"], 2);

    let answer = explain([LOADING, UNKNOWN, STARTED].concat());
    assert!(alarms(&answer).is_empty());
    assert_eq!(answer["events"][0]["id"], "unknown");
}

#[test]
fn exceptions_that_the_broker_handles_raise_no_alarm_once_it_has_started() {
    let trace = "java.io.FileNotFoundException: /etc/extra.conf (No such file or directory)\n";
    let log = |level, end| format!("{LAUNCH}{level} Trying an optional file\n{trace}{end}");
    assert_eq!(
        alarms(&explain(log("WARN", ""))),
        ["missing-file", "unknown"]
    );
    assert!(alarms(&explain(log("WARN", STARTED))).is_empty());
    assert_eq!(explain(log("DEBUG", STARTED))["events"], json!([]));
}

#[test]
fn each_way_in_which_a_startup_ends_is_reported_with_its_cause() {
    for (lines, ending, cause) in [
        (&[LAUNCH, LOADING, STARTED][..], "completed", None),
        (
            &[LOADING, STARTED, LAUNCH, LOCKED],
            "failed",
            Some("k-lock-held"),
        ),
        (
            &[LAUNCH, LOADING, LAUNCH, LOADING],
            "interrupted",
            Some("recovery-interrupted"),
        ),
        (&[LAUNCH, LOADING], "unfinished", Some("unknown")),
        (
            &[
                LOADING,
                "INFO Starting log cleanup with a period of 9 ms.\n",
            ],
            "unfinished",
            Some("unknown"),
        ),
        (&[LOCKED, MAIN_FRAME], "failed", Some("k-lock-held")),
        // The broker survived the truncation, so that is not why it exited.
        (
            &[
                LOADING,
                KAFKA_CRC,
                "ERROR Exiting Kafka\njava.lang.IllegalStateException: odd\n",
            ],
            "failed",
            Some("unknown"),
        ),
        (&[UNKNOWN], "notShown", None),
    ] {
        let answer = explain(lines.concat());
        assert_eq!(last_startups(&answer), [ending]);
        let index = answer["nodes"][0]["cause"].as_u64();
        let id = index.and_then(|index| answer["events"][index as usize]["id"].as_str());
        assert_eq!(id, cause, "{answer}");
    }
}

#[test]
fn the_startup_of_another_node_resolves_nothing() {
    let prefixes: [fn(u32) -> String; 4] = [
        |node| format!("kafka-{node}  | "),
        |node| format!("[pod/kafka-{node}/kafka] "),
        |node| format!("kafka-{node} kafka [2026-03-02 14:02:11,902] "),
        |node| format!("Mar  2 14:02:11 mq{node} java[812]: "),
    ];
    for prefix in prefixes {
        let lines = [(1, LOADING), (1, LOCKED), (2, LOADING), (2, STARTED)];
        let answer = explain(lines.map(|(node, line)| prefix(node) + line).concat());
        assert_eq!(alarms(&answer), ["k-lock-held"]);
        assert_eq!(last_startups(&answer), ["failed", "completed"]);
    }
    let without_prefix = |id| format!("INFO [KafkaRaftServer nodeId={id}] Kafka Server started\n");
    let first = "INFO [BrokerServer id=1] Starting broker\n";
    let log = |id| [first, LOCKED, LOADING, &without_prefix(id)].concat();
    assert_eq!(alarms(&explain(log(2))), ["k-lock-held"]);
    assert!(alarms(&explain(log(1))).is_empty());
}

#[test]
fn an_older_startup_resolves_nothing_if_the_newest_line_is_first() {
    let lines = [(9, LOCKED), (8, LOADING), (7, STARTED)];
    let log = lines.map(|(hour, line)| format!("[2026-03-02 0{hour}:00:00,000] {line}"));
    assert_eq!(alarms(&explain(log.concat())), ["k-lock-held"]);
}

#[test]
fn rotated_files_are_one_log_and_other_files_are_not() {
    for (older, is_resolved) in [("server.log.2026-03-01-09", true), ("other.log", false)] {
        let folder = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
        fs::write(folder.path().join(older), LOCKED).unwrap();
        let current = [LAUNCH, LOADING, STARTED].concat();
        fs::write(folder.path().join("server.log"), current).unwrap();
        assert_eq!(alarms(&explain_path(folder.path())).is_empty(), is_resolved);
    }
}

#[test]
fn other_programs_in_a_combined_log_are_left_out() {
    let log =
        format!("db-1 | ERROR No space left on device\nkafka-1 | {LAUNCH}kafka-1 | {STARTED}");
    assert_eq!(explain(log)["events"], json!([]));
}

#[test]
fn a_failure_that_a_later_startup_resolved_needs_no_attention() {
    let answer = explain_field_log("permission-resolved.txt");
    assert_eq!(alarms(&answer), [""; 0]);
    let headline = answer["headline"].as_str().unwrap();
    assert!(headline.contains("shows a completed startup"), "{headline}");
}

#[test]
fn the_last_failure_leads_the_earlier_ones() {
    let full = "ERROR java.io.IOException: No space left on device\n";
    let answer = explain([LAUNCH, full, LAUNCH, LOCKED].concat());
    assert_eq!(alarms(&answer), ["k-no-space", "k-lock-held"]);
    let headline = answer["headline"].as_str().unwrap();
    assert!(headline.contains("already locked"), "{headline}");
}

#[test]
fn a_broker_that_comes_back_without_its_data_needs_attention() {
    let answer = explain_field_log("windows-crash-then-empty.txt");
    assert_eq!(alarms(&answer), ["restarted-empty"]);
    assert_eq!(last_startups(&answer), ["completed"]);
}

#[test]
fn an_empty_kafka_is_normal_if_it_is_new_or_has_deleted_its_partitions() {
    let created = "INFO Created log for partition parcels-0 in /d/parcels-0 with properties {}\n";
    let deleted = "INFO Deleted log for partition parcels-0 in /d/parcels-0.ab-delete.\n";
    let run = |node, count| {
        format!(
            "{LAUNCH}INFO [BrokerServer id={node}] Starting broker\n{LOADING}INFO Loaded {count} logs in 9ms\n{STARTED}"
        )
    };
    for (count, between, next_node, is_loss) in [
        (0, "", 1, false),
        (0, created, 1, true),
        (1, deleted, 1, false),
        (2, deleted, 1, true),
        (2, "", 2, false),
    ] {
        let log = run(1, count) + between + &run(next_node, 0);
        let expected = Vec::from_iter(is_loss.then_some("restarted-empty"));
        assert_eq!(alarms(&explain(&log)), expected, "{log}");
    }
}

#[test]
fn an_empty_rocketmq_is_normal_only_if_it_never_had_messages() {
    let run = |line: &str, offset: u32| {
        format!(
            "INFO main - last shutdown normally\n{line}INFO main - load over, and the max phy offset = {offset}\n"
        )
    };
    let empty = run(
        "WARN main - The commitlog files are deleted, and delete the consume queue files\n",
        0,
    );
    assert_eq!(alarms(&explain(empty.repeat(2))), [""; 0]);
    // The second startup failed to load the store, and so reported the offset 0.
    let log = run("", 900) + &run("", 0) + &empty;
    assert_eq!(alarms(&explain(log)), ["restarted-empty"]);
}

#[test]
fn the_events_that_a_stopping_controller_rejects_are_no_errors() {
    let line = |text| {
        format!("[2027-01-08 13:00:06,773] {text} (org.apache.kafka.controller.QuorumController)\n")
    };
    let stop =
        line("INFO [Controller 1] QuorumController#beginShutdown: shutting down event queue.");
    let rejected = line(
        "ERROR [Controller 1] writeNoOpRecord: unable to start processing because of RejectedExecutionException.",
    );
    let late = line(
        "ERROR [Controller 1] maybeBalancePartitionLeaders: unable to start processing because of TimeoutException.",
    );
    assert!(alarms(&explain(format!("{stop}{rejected}{late}"))).is_empty());
    assert!(!alarms(&explain(late)).is_empty());
}
