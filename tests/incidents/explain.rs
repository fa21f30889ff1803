//! Tests `explain` on the logs of real brokers, and on excerpts as people paste them.

use crate::scratch::{Scratch, cases, stdout};
use serde_json::{Value, json};
use std::fs;
use std::io::Write;
use std::process::{Command, Output, Stdio};

const ZEROS: &str = "2026-03-02 14:02:11 WARN main - found a illegal magic code 0x0";
const KAFKA_CRC: &str = "\
[2026-03-02 14:02:11,902] WARN Found invalid messages in log segment D:\\kafka logs\\orders-0\\00000000000000000000.log at byte offset 3508. (kafka.log.LogSegment)
org.apache.kafka.common.errors.CorruptRecordException: Record is corrupt (stored crc = 1, computed crc = 2)
\tat org.apache.kafka.common.record.DefaultRecordBatch.ensureValid(DefaultRecordBatch.java:157)
[2026-03-02 14:02:11,903] WARN [LogLoader partition=orders-0, dir=D:\\kafka logs] Corruption found in segment 0, truncating to offset 210 (kafka.log.LogLoader)
";
const SHUTDOWN_TRACE: &str = "\
java.lang.NullPointerException
\tat org.apache.rocketmq.broker.schedule.ScheduleMessageService.configFilePath(ScheduleMessageService.java:272)
\tat org.apache.rocketmq.broker.BrokerStartup.main(BrokerStartup.java:58)
";

fn run(arguments: &[&str], input: &[u8]) -> Output {
    let mut child = Command::new(env!("CARGO_BIN_EXE_storescope"))
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    child.stdin.take().unwrap().write_all(input).unwrap();
    child.wait_with_output().unwrap()
}

/// Returns the JSON, after checking that the exit status agrees with it.
fn explain(log: impl AsRef<[u8]>) -> Value {
    let output = run(&["explain", "-", "--json"], log.as_ref());
    let answer: Value = serde_json::from_slice(&output.stdout).expect("a broker's log");
    let status = i32::from(!alarms(&answer).is_empty());
    assert_eq!(output.status.code(), Some(status), "{answer}");
    let mut events = answer["events"].as_array().unwrap().iter();
    assert!(events.all(|event| event["sentence"] != ""), "{answer}");
    answer
}

fn alarms(answer: &Value) -> Vec<&str> {
    let events = answer["events"].as_array().unwrap().iter();
    let serious = events.filter(|event| event["severity"] != "info");
    serious.map(|event| event["id"].as_str().unwrap()).collect()
}

fn queues_line(ahead: u32) -> String {
    format!(
        "WARN main - maxPhyOffsetOfConsumeQueue({ahead}) >= processOffset(500), truncate dirty logic files"
    )
}

#[test]
fn zeros_are_normal_unless_the_queues_reach_further() {
    let healthy = explain(format!("{ZEROS}\n{}", queues_line(500)));
    assert!(alarms(&healthy).is_empty());
    assert_eq!(healthy["needs"], json!([]));
    let sentence = healthy["events"][0]["sentence"].as_str().unwrap();
    assert!(sentence.contains("normal"), "{sentence}");

    let damaged = explain(format!("{ZEROS}\n{}", queues_line(900)));
    assert_eq!(
        alarms(&damaged),
        ["check.nothing-written", "logic.ahead-of-log"]
    );
    assert_eq!(damaged["needs"][0], "commitlog");
}

#[test]
fn prefixes_and_encodings_do_not_change_the_answer() {
    let each_line = |change: &dyn Fn(&str) -> String| {
        String::from_iter(KAFKA_CRC.lines().map(change)).into_bytes()
    };
    let marked = format!("\u{feff}{KAFKA_CRC}");
    let forms = [
        KAFKA_CRC.into(),
        each_line(&|line| format!("kafka-1  | {line}\r\n")),
        each_line(&|line| format!("Mar 02 14:02:11 mq1 java[812]: {line}\n")),
        each_line(&|line| format!("{}\n", json!({"log": format!("{line}\n")}))),
        marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        [KAFKA_CRC.as_bytes(), b"\xd6\xf7\n"].concat(),
    ];
    for form in forms {
        let answer = explain(form);
        assert_eq!(alarms(&answer), ["k.check-crc32c", "k.log-truncated"]);
        assert_eq!(answer["broker"], "kafka");
        assert_eq!(answer["events"][1]["line"], 4);
        assert_eq!(answer["needs"][0], "orders-0");
    }
}

#[test]
fn exceptions_are_named_by_their_rule_or_finding() {
    let failures = [
        (
            "lock-held",
            "java.lang.RuntimeException: Lock failed,MQ already started",
        ),
        ("setting-unmet", "Slave's brokerId must be > 0"),
        (
            "load.queue-length",
            "WARN main - /s/consumequeue/A/0/00000000000000000000\t57 length not matched message store config value, please check it manually",
        ),
        (
            "owners-mixed",
            "java.nio.file.AccessDeniedException: /d/a-0/00000000000000000000.log\n\tat kafka.log.LogLoader.load(LogLoader.scala:1)",
        ),
        (
            "k-high-watermarks-corrupt",
            "ERROR Error while reading checkpoint file /d/replication-offset-checkpoint (kafka.server.LogDirFailureChannel)",
        ),
        (
            "k.dir-name",
            "org.apache.kafka.common.KafkaException: Found directory /d/old, 'old' is not in the form of topic-partition\n\tat kafka.log.LogManager.loadLog(LogManager.scala:1)",
        ),
        (
            "setting-invalid",
            "ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)\norg.apache.kafka.common.config.ConfigException: Invalid value 10MB for configuration message.max.bytes: Not a number of type INT",
        ),
    ];
    for (id, log) in failures {
        assert_eq!(alarms(&explain(log)), [id], "{log}");
    }
}

#[test]
fn an_error_without_a_known_cause_is_called_unknown() {
    let after_normal_line = format!(
        "{ZEROS}\njava.lang.ArithmeticException\n\tat org.apache.rocketmq.broker.BrokerStartup.main(BrokerStartup.java:58)"
    );
    for log in [
        "[2026-03-02 14:02:11,902] ERROR The moon is full (kafka.server.BrokerServer)",
        "ERROR Shutdown broker because all log dirs in /d have failed (kafka.log.LogManager)",
        SHUTDOWN_TRACE,
        &after_normal_line,
    ] {
        assert_eq!(alarms(&explain(log)), ["unknown"], "{log}");
    }
}

#[test]
fn a_cause_in_one_file_replaces_the_symptom_in_another() {
    let folder = tempfile::tempdir().unwrap();
    let cause = "ERROR main - load C:\\store\\config\\topics.json Failed\ncom.alibaba.fastjson.JSONException: syntax error\n\tat org.apache.rocketmq.common.ConfigManager.loadBak(ConfigManager.java:1)";
    let paths = [("console.txt", SHUTDOWN_TRACE), ("broker.log", cause)].map(|(name, text)| {
        let path = folder.path().join(name);
        fs::write(&path, text).unwrap();
        path.display().to_string()
    });
    let output = run(&["explain", &paths[0], &paths[1], "--json"], b"");
    let answer: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(alarms(&answer), ["load.config"]);
    assert_eq!(answer["needs"], json!(["config"]));

    let output = run(&["recover", &paths[1]], b"");
    assert_eq!(output.status.code(), Some(3));
    assert!(stdout(&output).contains("storescope explain"), "{output:?}");
}

#[test]
fn a_later_startup_resolves_a_failure_but_not_a_loss() {
    let failure = "ERROR Failed to acquire lock on file .lock in /d. (kafka.Kafka$)\n";
    let success = "INFO Loading logs from log dirs List(/d)\nINFO Kafka Server started\n";
    assert_eq!(
        alarms(&explain(format!("{success}{failure}"))),
        ["k-lock-held"]
    );
    assert!(alarms(&explain(format!("{failure}{success}"))).is_empty());
    assert_eq!(alarms(&explain(format!("{KAFKA_CRC}{success}"))).len(), 2);
}

#[test]
fn other_text_is_refused() {
    for text in ["", "ERROR nginx: upstream timed out", "\0\0\u{1}"] {
        let output = run(&["explain", "-"], text.as_bytes());
        assert_eq!((output.status.code(), stdout(&output)), (Some(3), ""));
    }
}

#[test]
fn the_recorded_kafka_logs_show_the_damage_of_their_scenarios() {
    let logs = Scratch::unpack("kafka/server-logs");
    for release in ["2.8.2", "3.9.2", "4.4.0"] {
        for (scenario, cause) in [
            ("torn-tail", Some("k.check-torn")),
            ("clean-zero-tail", Some("k.corrupt-uncaught")),
            ("epochs-garbage", Some("k.epochs-unreadable")),
            ("duplicate-tail", None),
        ] {
            let log = logs.store.join(release).join(scenario).join("server.log");
            let answer = explain(fs::read(log).unwrap());
            assert_eq!(
                alarms(&answer).first().copied(),
                cause,
                "{release} {scenario}"
            );
        }
    }
}

#[test]
fn the_recorded_rocketmq_logs_show_the_damage_of_their_scenarios() {
    for (scenario, cause) in [
        ("crash-lag", None),
        ("crash-middle-file-missing", Some("log-hole")),
        (
            "propcrc-crash-torn-tail-props",
            Some("check.property-crc-missing"),
        ),
    ] {
        let path = cases().join(format!("rocketmq/5.3.3/{scenario}/golden.json.gz"));
        let golden = flate2::read::GzDecoder::new(fs::File::open(path).unwrap());
        let golden: Value = serde_json::from_reader(golden).unwrap();
        let lines = golden["log"].as_array().unwrap().iter();
        let log = String::from_iter(lines.map(|line| format!("{}\n", line.as_str().unwrap())));
        assert_eq!(alarms(&explain(log)).first().copied(), cause, "{scenario}");
    }
}
