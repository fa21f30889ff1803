//! Tests `explain` on the logs of real brokers, and on excerpts as people paste them.

mod cases;
mod startups;
mod unknown;

use crate::support::scratch::{cases, stdout};
use serde_json::{Value, json};
use std::fs;
use std::io::Write;
use std::path::Path;
use std::process::{Child, Command, Output, Stdio};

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

fn spawn(arguments: &[&str]) -> Child {
    Command::new(env!("CARGO_BIN_EXE_storescope"))
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap()
}

fn run(arguments: &[&str], input: &[u8]) -> Output {
    let mut child = spawn(arguments);
    child.stdin.take().unwrap().write_all(input).unwrap();
    child.wait_with_output().unwrap()
}

fn explain(log: impl AsRef<[u8]>) -> Value {
    checked_answer(&run(&["explain", "-", "--json"], log.as_ref()))
}

fn explain_path(path: &Path) -> Value {
    checked_answer(&run(&["explain", path.to_str().unwrap(), "--json"], b""))
}

/// Returns the JSON, after checking that the exit status agrees with it, and that each alarm has a
/// cure.
fn checked_answer(output: &Output) -> Value {
    let answer: Value = serde_json::from_slice(&output.stdout).expect("a broker's log");
    let status = i32::from(!alarms(&answer).is_empty());
    assert_eq!(output.status.code(), Some(status), "{answer}");
    for event in answer["events"].as_array().unwrap() {
        assert!(event["sentence"] != "", "{answer}");
        assert!(
            event["severity"] == "info" || event["cure"].is_string(),
            "{answer}"
        );
    }
    answer
}

fn alarms(answer: &Value) -> Vec<&str> {
    let events = answer["events"].as_array().unwrap().iter();
    let serious = events.filter(|event| event["severity"] != "info");
    serious.map(|event| event["id"].as_str().unwrap()).collect()
}

/// Explains a log in `tests/cases/explain/field`.
fn explain_field_log(name: &str) -> Value {
    explain_path(&cases().join("explain/field").join(name))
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
fn utf16_without_a_byte_order_mark_is_refused_with_its_cause() {
    let log: Vec<u8> = KAFKA_CRC
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    let output = run(&["explain", "-"], &log);
    let error = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(3), "{error}");
    for part in ["input.log", "UTF-16", "UTF-8"] {
        assert!(error.contains(part), "{error}");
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
    let folder = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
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
fn other_text_is_refused() {
    for text in ["", "ERROR nginx: upstream timed out", "\0\0\u{1}"] {
        let output = run(&["explain", "-"], text.as_bytes());
        assert_eq!((output.status.code(), stdout(&output)), (Some(3), ""));
    }
}

#[test]
fn a_mere_mention_makes_a_log_only_of_text_that_is_given_as_one() {
    let folder = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
    let notes = folder.path().join("notes.txt");
    fs::write(&notes, "buy a book about kafka").unwrap();
    assert_eq!(alarms(&explain_path(&notes)), ["unknown"]);
    let output = run(&["recover", notes.to_str().unwrap()], b"");
    assert!(
        !stdout(&output).contains("storescope explain"),
        "{output:?}"
    );
}

#[test]
fn the_deepest_exception_is_the_cause_and_the_message_says_what_failed() {
    let answer = explain(
        "ERROR Error while loading log dir /d (kafka.log.LogManager)
java.io.IOException: Map failed
\tat kafka.log.AbstractIndex.resize(AbstractIndex.scala:1)
Caused by: java.io.FileNotFoundException: /d/a-0/00000000000000000000.index (Permission denied)",
    );
    assert_eq!(alarms(&answer), ["owners-mixed"]);
    let event = &answer["events"][0];
    let says = |value: &Value, words| value.as_str().unwrap().contains(words);
    assert!(says(&answer["headline"], "lacks permission"), "{answer}");
    assert!(says(&event["operation"], "could not load"), "{answer}");
    assert!(
        says(&event["exception"], "FileNotFoundException"),
        "{answer}"
    );
    assert!(says(&event["cure"], "chown"), "{answer}");
}

#[test]
fn an_error_of_the_host_outranks_a_claim_of_damage() {
    let answer = explain_path(&cases().join("explain/pasted/kafka-too-many-open-files.txt"));
    let headline = answer["headline"].as_str().unwrap();
    assert!(headline.contains("too many open files"), "{headline}");
    let mut events = answer["events"].as_array().unwrap().iter();
    let emptied = events.find(|event| event["id"] == "k.segment-emptied");
    assert!(
        emptied.unwrap()["sentence"]
            .as_str()
            .unwrap()
            .contains("probably intact")
    );
}

#[test]
fn a_refused_send_blames_the_disk_only_if_a_ratio_is_high() {
    let refusal = |ratios| {
        format!("CODE: 14  DESC: service not available now, maybe disk full, {ratios}, maybe")
    };
    for (ratios, id) in [
        ("CL:  0.11 CQ:  0.91 INDEX: -1.00", "disk-write-limit"),
        ("CL:  0.31 CQ:  0.31 INDEX:  0.31", "refused-not-disk"),
        ("CL: *** CQ: *** INDEX: ***", "refused"),
    ] {
        assert_eq!(alarms(&explain(refusal(ratios))), [id]);
    }
}

#[test]
fn an_error_of_the_jvm_is_explained_even_if_no_line_is_from_the_broker() {
    let error = "# There is insufficient memory for the Java Runtime Environment to continue.\n";
    let answer = explain(format!("{error}# /opt/rocketmq/hs_err_pid41.log"));
    assert_eq!(
        (alarms(&answer), &answer["broker"]),
        (vec!["host-memory"], &json!("rocketmq"))
    );

    let refusal = run(&["explain", "-"], error.as_bytes());
    assert_eq!(refusal.status.code(), Some(3));
    assert!(String::from_utf8_lossy(&refusal.stderr).contains("-Xmx"));
}

#[test]
fn text_that_is_not_understood_needs_attention() {
    for text in ["something odd happened", "INFO all is well"] {
        let output = run(&["explain", "-", "--broker", "kafka"], text.as_bytes());
        assert_eq!(output.status.code(), Some(1), "{text}");
    }
    assert_eq!(
        alarms(&explain("The moon is full (kafka.server.BrokerServer)")),
        ["unknown"]
    );
    assert_eq!(
        alarms(&explain(
            "INFO The moon is full (kafka.server.BrokerServer)"
        )),
        ["unknown"]
    );
    let blanked = "WARN main - maxPhyOffsetOfConsumeQueue(***) >= processOffset(***), truncate dirty logic files";
    assert_eq!(alarms(&explain(blanked)), ["logic.ahead-of-log"]);
}

#[test]
#[cfg(target_os = "linux")]
fn a_long_pipe_is_read_to_its_end_in_little_memory() {
    const MIB: usize = 1 << 20;
    let mut child = spawn(&["explain", "-", "--json"]);
    let mut pipe = child.stdin.take().unwrap();
    pipe.write_all(KAFKA_CRC.as_bytes()).unwrap();
    let lines = format!("INFO {}\n", "word ".repeat(200)).repeat(1024);
    for part in [vec![b'x'; MIB], lines.into_bytes()] {
        (0..48).for_each(|_| pipe.write_all(&part).unwrap());
    }
    let status = fs::read_to_string(format!("/proc/{}/status", child.id())).unwrap();
    let peak = status
        .split("VmHWM:")
        .nth(1)
        .unwrap()
        .split_whitespace()
        .next();
    let peak_kib: usize = peak.unwrap().parse().unwrap();
    pipe.write_all(b"ERROR Disk quota exceeded\n").unwrap();
    drop(pipe);
    let answer = checked_answer(&child.wait_with_output().unwrap());
    assert_eq!(
        alarms(&answer),
        ["k.check-crc32c", "k.log-truncated", "quota"]
    );
    assert!(peak_kib * 1024 < 64 * MIB, "{peak_kib} KiB");
}

#[test]
fn a_startup_that_prepares_to_shut_down_is_a_failed_startup() {
    let answer = explain("ERROR Fatal error during broker startup. Prepare to shutdown");
    let headline = answer["headline"].as_str().unwrap();
    assert!(headline.contains("The startup failed"), "{headline}");
}

#[test]
fn the_name_of_a_script_shows_the_broker_but_not_that_all_is_well() {
    let answer = explain("sh: bin/kafka-server-start.sh: not found");
    assert_eq!(alarms(&answer), ["unknown"]);
}

#[test]
fn a_missing_offset_is_harmless_unless_dispatch_or_a_consumer_asks_for_a_deleted_one() {
    let line = |thread: &str, offset: u32| {
        format!(
            "2026-03-02 14:02:11 WARN {thread} - Offset not matched. Request offset: {offset}, \
             firstOffset: 4096, lastOffset: 8192, mappedFileSize: 4096, mappedFiles count: 1"
        )
    };
    assert!(alarms(&explain(line("AdminBrokerThread_1", 0))).is_empty());
    assert_eq!(
        alarms(&explain(line("PullMessageThread_1", 0))),
        ["read-deleted"]
    );
    assert!(alarms(&explain(line("ReputMessageService", 8192))).is_empty());
    let stuck = explain(line("ReputMessageService", 0));
    assert_eq!(alarms(&stuck), ["expired-undispatched"]);
}

#[test]
fn a_warning_of_the_jvm_is_harmless_but_hides_no_exception() {
    let warning = "WARNING: Illegal reflective access by org.apache.rocketmq.store.MappedFile\n";
    assert!(alarms(&explain(warning)).is_empty());
    let exception = "java.lang.IllegalStateException: odd\n\tat a.B.c(B.java:1)\n";
    assert_eq!(alarms(&explain([warning, exception].concat())), ["unknown"]);
}

#[test]
fn standard_input_is_read_if_no_file_is_named() {
    let output = run(&["explain", "--json"], KAFKA_CRC.as_bytes());
    assert_eq!(checked_answer(&output), explain(KAFKA_CRC));
}

#[test]
fn a_cure_that_can_lose_data_says_so() {
    for (log, step, cost) in [
        (
            "WARN main - physic disk maybe full soon 0.93, so mark disk full",
            "fileReservedTime",
            "even if no consumer has read them",
        ),
        (
            "WARN main - disk space will be full soon, but delete file failed.",
            "fileReservedTime",
            "even if no consumer has read them",
        ),
        (
            "ERROR Found directory /d/lost+found, 'lost+found' is not in the form of topic-partition",
            "subdirectory",
            "will start without its messages",
        ),
        (
            "ERROR Failed to create or validate data directory /d",
            "Create the directory",
            "will start without its records",
        ),
        (
            "ERROR No readable meta.properties files found.",
            "format",
            "will start without its records",
        ),
        (
            "WARN Segment 7 contains future timestamp(s), making it ineligible to be deleted",
            "retention.bytes",
            "even if no consumer has read them",
        ),
        (
            "ERROR parcels-0: NOT_ENOUGH_REPLICAS",
            "min.insync.replicas",
            "can lose acknowledged records",
        ),
        (
            "ERROR Fetch offset 7 is out of range for partition parcels-0",
            "auto.offset.reset",
            "skips the records",
        ),
        (
            "ERROR java.io.IOException: No locks available (kafka.log.LogManager)",
            "Move the store",
            "will start without its messages",
        ),
    ] {
        let answer = explain(log);
        let cure = answer["events"][0]["cure"].as_str().unwrap();
        assert!(cure.contains(step) && cure.contains(cost), "{log}: {cure}");
    }
}

#[test]
fn only_a_segment_with_records_blocks_retention_with_its_timestamp() {
    for (size, expected) in [(0, None), (900, Some("k-retention-blocked"))] {
        let answer = explain(format!(
            "WARN LogSegment(baseOffset=2, size={size}, lastModifiedTime=7) contains future timestamp(s), making it ineligible to be deleted"
        ));
        assert_eq!(alarms(&answer), Vec::from_iter(expected));
    }
}
