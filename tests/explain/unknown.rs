//! Tests that `explain` guesses no cause from single words, and says where an unknown line is from.

use super::{alarms, explain, explain_field_log};
use serde_json::json;

#[test]
fn a_topic_name_does_not_change_the_diagnosis() {
    let diagnosis = |topic| {
        let mut answer = explain(format!(
            "[2026-03-02 10:00:00,000] ERROR Could not settle partition {topic}-0 (kafka.server.ReplicaManager)"
        ));
        assert_eq!(alarms(&answer), ["unknown"], "{topic}");
        ["sentence", "cure"].map(|member| answer["events"][0][member].take())
    };
    for topic in [
        "password-resets",
        "checksum-events",
        "invalid_record",
        "NotCoordinator",
    ] {
        assert_eq!(diagnosis(topic), diagnosis("orders"), "{topic}");
    }
}

#[test]
fn a_successful_connection_is_no_event() {
    assert_eq!(
        explain_field_log("connect-success.txt")["events"],
        json!([])
    );
}

#[test]
fn a_duplicate_topic_in_the_metadata_log_is_not_taken_for_a_second_process() {
    let answer = explain_field_log("metadata-duplicate-topic.txt");
    assert_eq!(alarms(&answer), ["k-metadata-replay"]);
}

#[test]
fn an_unknown_line_names_the_component_that_logged_it() {
    const CLASS: &str = "kafka.server.Moon";
    for (line, component) in [
        (
            "[2026-03-02 10:00:00,000] WARN [Moon id=1] It is - full (kafka.server.Moon)",
            Some(CLASS),
        ),
        (
            "2026-03-02 10:00:00,000 WARN It is full (kafka.server.Moon) [main]",
            Some(CLASS),
        ),
        (
            "2026-03-02 10:00:00 WARN [main] kafka.server.Moon - It is full",
            Some(CLASS),
        ),
        (
            "2026-03-02 10:00:00 WARN kafka.server.Moon: It is full",
            Some(CLASS),
        ),
        (
            r#"{"level":"WARN","logger":"kafka.server.Moon","message":"It is full"}"#,
            Some(CLASS),
        ),
        (
            "2026-03-02 10:00:00 WARN ReputMessageService - It is full (really)",
            Some("ReputMessageService"),
        ),
        ("WARN The moon over kafka is full", None),
    ] {
        let answer = explain(line);
        assert_eq!(alarms(&answer), ["unknown"], "{line}");
        let event = &answer["events"][0];
        assert_eq!(event["component"].as_str(), component, "{line}");
        let sentence = event["sentence"].as_str().unwrap();
        let named = sentence
            .split_once("logged by ")
            .map(|(_, name)| name.trim_end_matches('.'));
        assert_eq!(named, component, "{sentence}");
    }
}

#[test]
fn an_unknown_exception_names_the_first_method_outside_the_runtime() {
    let answer = explain(
        "org.apache.kafka.common.KafkaException: outer
\tat kafka.server.Outer.call(Outer.scala:1)
Caused by: java.lang.IllegalStateException: the queue is busy
\tat java.base/java.util.ArrayList.get(ArrayList.java:1)
\tat scala.Option.map(Option.scala:1)
\tat kafka.server.Inner.call(Inner.scala:1)",
    );
    assert_eq!(alarms(&answer), ["unknown"]);
    assert_eq!(answer["events"][0]["component"], "kafka.server.Inner.call");
}

#[test]
fn a_level_that_is_too_old_is_told_from_one_that_is_too_new() {
    let advises_upgrade_of_level = |level| {
        let answer = explain(format!(
            "[2027-01-02 14:54:49,462] ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)\n\
             java.lang.IllegalArgumentException: No MetadataVersion with feature level {level}. Valid feature levels are from 7 to 26."
        ));
        assert_eq!(answer["events"][0]["known"], true);
        answer["events"][0]["cure"]
            .to_string()
            .contains("kafka-features.sh upgrade")
    };
    assert!(advises_upgrade_of_level(4) && !advises_upgrade_of_level(27));
}

#[test]
fn a_failed_move_between_disks_is_not_blamed_on_other_nodes() {
    for reason in [
        "Offset mismatch for the future replica orders-3: fetched offset = 1200",
        "It is full",
    ] {
        let answer = explain(format!(
            "[2027-01-08 10:00:01,000] ERROR [ReplicaAlterLogDirsThread-0]: Unexpected error occurred while processing data for partition orders-3 at offset 1200 (kafka.server.ReplicaAlterLogDirsThread)\n\
             java.lang.IllegalStateException: {reason}"
        ));
        let cure = answer["events"][0]["cure"].to_string();
        assert!(cure.contains("kafka-log-dirs.sh"), "{cure}");
    }
}
