//! The broker's own log on its host.

use super::*;
use std::time::{Duration, UNIX_EPOCH};

const LOG: &str = "logs/server.log";

/// The broker has just exited, because ZooKeeper has another cluster ID.
fn failed() -> Host {
    let host = Host::new("kafka-failed-startup-logged");
    host.write("libs/kafka_2.12-2.5.0.jar", "");
    host
}

fn shows_failure(host: &Host) -> bool {
    let answer = serde_json::from_slice(&host.run("recover --json").stdout).unwrap();
    has_finding(&answer, "last-startup-failed") && has_finding(&answer, "server-log-read")
}

#[test]
fn the_installations_log_is_read_and_named_but_never_holds() {
    let host = failed();
    assert!(shows_failure(&host));
    let screen = String::from_utf8(host.run("recover").stdout).unwrap();
    assert!(
        screen.split_once("\nBasis").unwrap().1.contains(LOG),
        "{screen}"
    );
    assert_says(host.run("guard"), 0, "may start");
    host.rename("data", "copy");
    host.assert_action("copy", "start");
}

#[test]
fn the_logging_settings_say_where_the_log_is() {
    let host = failed();
    host.rename(LOG, "var/my logs/kafka.log");
    assert!(!shows_failure(&host));
    for (file, text) in [
        (
            "log4j.properties",
            "# a=old/server.log\nbase=var\nlog4j.appender.kafkaAppender.File=${base}/my logs/kafka.log",
        ),
        (
            "log4j2.yaml",
            "- name: KafkaAppender\n  fileName: \"${sys:kafka.logs.dir}/../var/my logs/kafka.log\"",
        ),
        (
            "log4j2.xml",
            "<!-- old/server.log --><File name='KafkaAppender' fileName='${env:UNSET:-var}/my logs/kafka.log'/>",
        ),
    ] {
        host.write(&format!("config/{file}"), text);
        assert!(shows_failure(&host), "{file}");
        fs::remove_file(host.path("config").join(file)).unwrap();
    }
}

#[test]
fn a_failure_whose_cause_is_repaired_is_history() {
    let host = failed();
    host.replace(
        "data/meta.properties",
        "60QrSCFjQ_Sfrd_nlBaouQ",
        "sPxEKFDWS6CG1AOE-fsz8g",
    );
    assert!(has_finding(
        &host.assert_action("", "start"),
        "last-startup-checked"
    ));

    let host = Host::new("rocketmq-empty-dirs");
    assert!(shows_failure(&host));
    host.assert_action("--user 0", "start");
}

#[test]
fn an_outdated_log_and_another_nodes_are_ignored() {
    let host = failed();
    host.replace(LOG, "\tbroker.id = 1", "\tbroker.id = 2");
    host.assert_action("", "start");

    let host = failed();
    let log = fs::File::open(host.path(LOG)).unwrap();
    log.set_modified(UNIX_EPOCH + Duration::from_secs(1 << 30))
        .unwrap();
    host.assert_action("", "start");
}

#[test]
fn an_unreadable_log_is_only_a_note() {
    let host = failed();
    host.rename("logs", "moved");
    host.write("logs", "");
    assert!(has_finding(
        &host.assert_action("", "start"),
        "server-log-unread"
    ));
}

/// A mistyped second launch failed. The broker ran on, stopped cleanly, and then served 400 of 400.
#[test]
fn a_second_process_is_not_the_broker() {
    let host = Host::new("kafka-second-process");
    host.assert_action(".", "start");
    let log = host.read(LOG);
    host.write(LOG, log.split_once("[2027-01-01 08:36:58,579]").unwrap().0);
    host.assert_action(".", "configure");
}

#[test]
fn a_printed_setting_is_never_a_failure() {
    let host = Host::new("kafka-second-process");
    let heading = "[2027-01-01 08:19:52,270] INFO KafkaConfig values: ";
    let settings = [
        "connection.failed.authentication.delay.ms = 100",
        "log.dirs = /No space left on device",
    ];
    let end = " (kafka.server.KafkaConfig)\n[2027-01-01 08:19:53,000] INFO Kafka Server started\n";
    let kafka = ["\n\t", "\n", " ", "\n2027-01-01T08:19:52Z ERROR \t"]
        .map(|gap| format!("{heading}{gap}{}\n{end}", settings.join(gap)));
    let rocketmq = "2027-01-01 16:16:09 INFO main - storePathRootDir=/No space left on device\n\
        2027-01-01 16:16:16 INFO main - The broker[a, 127.0.0.1:1] boot success. serializeType=JSON";
    for log in kafka.iter().map(String::as_str).chain([rocketmq]) {
        host.write(LOG, log);
        let output = program()
            .args(["explain", "--json"])
            .arg(host.path(LOG))
            .output();
        let answer: Value = serde_json::from_slice(&output.unwrap().stdout).unwrap();
        assert_eq!(answer["events"], serde_json::json!([]), "{log}");
    }
}

#[test]
fn a_logged_failure_on_metadata_is_over_once_the_files_load() {
    Host::new("rocketmq-failure-already-repaired").assert_action("", "start");
}

#[test]
fn a_lost_identity_gets_the_cluster_id_from_the_log() {
    let host = Host::new("kafka-meta-properties-lost");
    let output = host.run_words(&["recover", "."]);
    let text = super::assert_says(output, 2, "version=1, node.id=1 and cluster.id");
    assert!(text.contains("cluster.id=q1Sh-9_ISia_zwGINzRvyQ"), "{text}");
}
