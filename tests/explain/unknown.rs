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
