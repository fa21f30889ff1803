//! Settings files are read as that version of the broker reads them, and are found where people put
//! them.

use crate::support::incidents::{action, incident, json};
use crate::support::scratch::{Scratch, stdout};
use serde_json::Value;
use std::fs;

/// A cleanly stopped RocketMQ 4.5 store with small files, beside its `broker.conf`.
pub fn rocketmq(release: &str, lines: &str) -> Scratch {
    let store = incident("rocketmq-delay-offset-beyond-its-queue");
    fs::remove_dir_all(store.store.join("store/config")).unwrap();
    // Beside a file that names the broker, the absence of `config/` would be a warning.
    let conf = store.store.join("broker.conf");
    let text = fs::read_to_string(&conf).unwrap();
    fs::write(conf, text.replace("brokerName=broker-a", "#")).unwrap();
    with_lines(store, "broker.conf", lines).with(&format!("--broker rocketmq-{release}"))
}

/// A cleanly stopped Kafka 3.8 node that is broker and controller 1, beside its
/// `server.properties`.
pub fn kafka(release: &str, lines: &str) -> Scratch {
    let store = incident("kafka-downgrade-below-metadata-version-in-log");
    with_lines(store, "server.properties", lines).with(&format!("--broker kafka-{release}"))
}

/// A later line replaces an earlier one with the same key.
fn with_lines(store: Scratch, file: &str, lines: &str) -> Scratch {
    let path = store.store.join(file);
    fs::write(&path, fs::read_to_string(&path).unwrap() + lines + "\n").unwrap();
    store
}

pub fn finding(result: &Value, id: &str) -> Option<Value> {
    let mut findings = result["findings"].as_array().unwrap().iter();
    findings.find(|finding| finding["id"] == id).cloned()
}

/// Asserts that the broker does not start, and that the answer names `cause`.
#[track_caller]
pub fn assert_refused(store: &Scratch, cause: &str) {
    let output = store.run("recover");
    assert_eq!(
        output.status.code(),
        Some(2),
        "{cause}: {}",
        stdout(&output)
    );
    assert!(
        stdout(&output).contains(cause),
        "{cause}: {}",
        stdout(&output)
    );
}

#[track_caller]
pub fn assert_starts(store: &Scratch) -> Value {
    let result = json(store, "recover");
    assert_eq!(result["end"]["kind"], "started", "{}", result["end"]);
    result
}

#[test]
fn rocketmq_reads_only_true_as_true() {
    for (value, read_as, is_reported) in [
        ("TRUE", "true", false),
        ("False", "false", false),
        ("true ", "false", true),
        ("yes", "false", true),
    ] {
        let result = assert_starts(&rocketmq("4.9.7", &format!("checkCRCOnRecover={value}")));
        assert_eq!(
            result["options"]["settings"]["checkCRCOnRecover"], read_as,
            "{value}"
        );
        assert_eq!(
            finding(&result, "conf-read-as-false").is_some(),
            is_reported,
            "{value}"
        );
    }
}

#[test]
fn a_number_that_rocketmq_cannot_parse_means_its_default() {
    for line in ["fileReservedTime=720 ", "fileReservedTime=48 #hours"] {
        let ignored = finding(
            &assert_starts(&rocketmq("5.3.3", line)),
            "conf-value-ignored",
        )
        .unwrap();
        assert_eq!(ignored["severity"], "warning");
        assert!(
            ignored["sentence"]
                .as_str()
                .unwrap()
                .contains("default, 72"),
            "{ignored}"
        );
    }
    assert_starts(&rocketmq(
        "4.9.7",
        "diskMaxUsedSpaceRatio=0.88\ndiskSpaceCleanForciblyRatio=0",
    ));
    assert_refused(
        &rocketmq("4.9.7", "mappedFileSizeCommitLog=65536 "),
        "mappedFileSizeCommitLog",
    );
}

/// Returns the text of `recover` on one line, from the label `Fix` on.
fn from_fix(store: &Scratch) -> String {
    let output = store.run("recover");
    let words = stdout(&output).split_whitespace();
    Vec::from_iter(words.skip_while(|word| *word != "Fix")).join(" ")
}

#[test]
fn the_fix_names_a_space_after_a_value() {
    for (lines, key) in [
        ("mappedFileSizeCommitLog=65536", "mappedFileSizeCommitLog"),
        ("namesrvAddr=a:9876", "namesrvAddr"),
        ("brokerRole=SLAVE\nbrokerId=1", "brokerId"),
    ] {
        let named = format!("the space after the value of {key}");
        for (end, is_spaced) in [(" ", true), (" # a comment", false)] {
            let fix = from_fix(&rocketmq("4.9.7", &format!("{lines}{end}")));
            assert!(fix.starts_with("Fix"), "{lines}{end}");
            assert_eq!(fix.contains(&named), is_spaced, "{fix}");
        }
    }
}

#[test]
fn a_bad_value_from_the_user_is_still_an_error() {
    let store = rocketmq("4.9.7", "fileReservedTime=48h").with("--set fileReservedTime=48h");
    assert_eq!(store.run("recover").status.code(), Some(3));
}

/// The real 4.5.2 ignored `mapedFileSizeConsumeQueue`, took its default and exited.
#[test]
fn each_version_knows_one_spelling_of_the_file_sizes() {
    let upgraded = |release| incident("rocketmq-upgrade-old-spelling-of-file-size").with(release);
    assert_refused(
        &upgraded("--broker rocketmq-4.5.2"),
        "mappedFileSizeConsumeQueue",
    );
    assert_eq!(action(&upgraded("--broker rocketmq-4.5.2")), "configure");
    assert_starts(&upgraded("--broker rocketmq-4.5.1"));

    let downgraded = rocketmq("4.4.0", "");
    let size =
        json(&downgraded, "recover")["options"]["settings"]["mappedFileSizeCommitLog"].take();
    assert_eq!(size, "1073741824");
}

#[test]
fn a_key_in_another_case_or_of_a_later_version_is_reported() {
    let result = assert_starts(&rocketmq(
        "4.9.7",
        "checkCrcOnRecover=false\nenableControllerMode=true",
    ));
    assert_eq!(result["options"]["settings"]["checkCRCOnRecover"], "true");
    assert_eq!(
        result["options"]["settings"]["enableControllerMode"],
        "false"
    );
    assert!(finding(&result, "conf-key-unknown").is_some());
    assert!(finding(&result, "conf-key-too-new").is_some());
}

#[test]
fn rocketmq_trims_strings_only_since_5_2() {
    let lines = "deleteWhen=04 \nbrokerRole=SLAVE \nbrokerId=1";
    for (release, is_ignored) in [("5.1.4", true), ("5.2.0", false)] {
        let result = assert_starts(&rocketmq(release, lines));
        for id in ["conf-retention-fails", "conf-value-ignored"] {
            assert_eq!(finding(&result, id).is_some(), is_ignored, "{release} {id}");
        }
    }
}

#[test]
fn rocketmq_exits_at_a_slave_without_an_id_and_at_a_name_server_without_a_port() {
    assert_refused(&rocketmq("4.9.7", "brokerRole=SLAVE"), "brokerId > 0");
    assert_refused(
        &rocketmq("5.3.3", "brokerRole=SLAVE\nbrokerId=1 "),
        "brokerId > 0",
    );
    assert_refused(&rocketmq("5.3.3", "namesrvAddr=a:9876;b"), "namesrvAddr");
    assert_refused(&rocketmq("4.9.7", "namesrvAddr=a:9876 "), "namesrvAddr");
    assert_starts(&rocketmq("5.3.3", "namesrvAddr=a:9876;b:9876; "));
}

#[test]
fn the_commit_log_path_of_a_windows_broker_names_the_stores_own_folder() {
    let result = assert_starts(&rocketmq(
        "4.9.7",
        r"storePathCommitLog=D:\\mq\\store\\commitlog",
    ));
    assert!(
        !result["findings"].to_string().contains("D:"),
        "{}",
        result["findings"]
    );
}

#[test]
fn kafka_trims_values_and_exits_at_one_of_the_wrong_type() {
    assert_starts(&kafka(
        "3.9.2",
        "log.preallocate=False\nlog.retention.hours=24 \nlog.retention.bytes=-2\nno.such.key=x",
    ));
    for line in [
        "log.retention.hours=24 # a day",
        "log.retention.ms=0",
        "num.io.threads=0",
        "log.cleanup.policy=remove",
        "process.roles=broker;controller",
        "controller.quorum.voters=127.0.0.1:9093",
    ] {
        assert_refused(&kafka("3.9.2", line), line.split('=').next().unwrap());
    }
}

#[test]
fn kafka_exits_at_settings_that_contradict_each_other_or_the_directory() {
    for (lines, cause) in [
        ("broker.id=2", "broker.id = node.id"),
        (
            "controller.quorum.voters=2@host:9093",
            "∈ controller.quorum.voters",
        ),
        ("process.roles=broker", "∉ controller.quorum.voters"),
        ("process.roles=\nzookeeper.connect=zk:2181", "version=1"),
    ] {
        assert_refused(&kafka("3.9.2", lines), cause);
    }
}

#[test]
fn kafka_checks_every_typed_setting_by_the_rules_of_its_version() {
    assert_starts(&kafka("3.9.2", "log.segment.bytes=524288"));
    assert_refused(&kafka("4.1.1", "log.segment.bytes=524288"), ">= 1048576");
    assert_starts(&kafka(
        "3.9.2",
        "compression.type=zstd\nlog.cleaner.min.cleanable.ratio=.3",
    ));
    for line in [
        "compression.type=ZSTD",
        "log.cleaner.min.cleanable.ratio=30%",
        "offsets.topic.replication.factor=40000",
        "replica.fetch.max.bytes=10MB",
    ] {
        assert_refused(&kafka("3.9.2", line), line.split('=').next().unwrap());
    }
}

#[test]
fn kafka_exits_at_listeners_and_timeouts_that_contradict_each_other() {
    assert_starts(&kafka(
        "3.9.2",
        "listeners=inside://:9092,CONTROLLER://:9093\nadvertised.listeners=INSIDE://localhost:9092\n\
         listener.security.protocol.map=INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT\ninter.broker.listener.name=INSIDE",
    ));
    for (line, cause) in [
        (
            "listeners=PLAINTEXT://:9092",
            "CONTROLLER is missing from listeners",
        ),
        (
            "listeners=PLAINTEXT://:9092,CONTROLLER://:9093,OUTSIDE://:9094",
            "Add the listener OUTSIDE to listener.security.protocol.map",
        ),
        (
            "advertised.listeners=PLAINTEXT://a:9092,OUTSIDE://a:9094",
            "OUTSIDE is missing from listeners",
        ),
        (
            "inter.broker.listener.name=CONTROLLER",
            "∉ controller.listener.names",
        ),
        ("listeners=PLAINTEXT://:9093,CONTROLLER://:9093", "PORT"),
        ("listeners=localhost:9092", "NAME://HOST:PORT"),
        ("advertised.listeners=PLAINTEXT://0.0.0.0:9092", "0.0.0.0"),
        ("controller.listener.names=", "controller.listener.names"),
        (
            "inter.broker.listener.name=INSIDE",
            "INSIDE is missing from advertised.listeners",
        ),
        ("controller.quorum.voters=1@127.0.0.1:9094", "PORT"),
        ("process.roles=", "process.roles"),
        ("replica.lag.time.max.ms=300", "replica.fetch.wait.max.ms"),
        (
            "authorizer.class.name=kafka.security.authorizer.AclAuthorizer",
            "StandardAuthorizer",
        ),
    ] {
        assert_refused(&kafka("3.9.2", line), cause);
    }
}

#[test]
fn a_windows_path_that_looks_like_an_escape_stops_either_broker() {
    assert_refused(&rocketmq("4.9.7", r"abortFile=D:\users\abort"), "abortFile");
    assert_refused(
        &kafka("3.9.2", r"ssl.keystore.location=D:\users\key"),
        "ssl.keystore.location",
    );
    assert_starts(&rocketmq("4.9.7", r"abortFile=D:\\users\\caf\u00e9"));
}

#[test]
fn rocketmq_exits_if_dledger_has_no_peers() {
    assert_refused(
        &rocketmq("4.9.7", "enableDLegerCommitLog=true"),
        "dLegerPeers",
    );
}

#[test]
fn dledger_over_an_older_commit_log_is_refused_for_that_reason() {
    let store = incident("rocketmq-dledger-power-cut").with("--store n0/store");
    let older = store.store.join("n0/store/commitlog");
    fs::create_dir_all(&older).unwrap();
    fs::write(older.join("00000000000000000000"), [1; 4096]).unwrap();
    let end = json(&store, "recover")["end"].take();
    assert_eq!(end["kind"], "unreadable");
    let sentence = end["sentence"].as_str().unwrap();
    assert!(sentence.contains("an older commit log"), "{sentence}");
    assert!(from_fix(&store).contains("Keep commitlog"));
}

#[test]
fn rocketmq_exits_if_a_thread_pool_is_empty() {
    for key in ["sendMessageThreadPoolNums", "pullThreadPoolQueueCapacity"] {
        assert_refused(&rocketmq("4.9.7", &format!("{key}=0")), key);
        assert_starts(&rocketmq("4.9.7", &format!("{key}=4")));
    }
}

#[test]
fn changed_voters_stop_kafka_up_to_3_7() {
    let lines = "controller.quorum.voters=1@a:9093,2@b:9093";
    let changed = |release| finding(&json(&kafka(release, lines), "recover"), "k-voters-changed");
    assert!(changed("3.7.0").is_some());
    assert!(changed("3.8.0").is_none());
}

#[test]
fn settings_for_a_topic_that_is_not_here_are_reported() {
    let store = kafka("3.9.2", "")
        .with(r#"--settings {"orders":{"retention.ms":"-1"},"order":{"retention.ms":"-1"}}"#);
    let unknown = finding(&assert_starts(&store), "setting-topic-unknown").unwrap();
    assert_eq!(unknown["facts"]["topic"], "order");
}

#[test]
fn each_node_gets_the_settings_file_that_is_nearest_to_its_store() {
    let mut nodes = rocketmq("4.9.7", "checkCRCOnRecover=false");
    let other = rocketmq("4.9.7", "");
    let top = nodes.store.with_file_name("nodes");
    fs::create_dir(&top).unwrap();
    fs::rename(&nodes.store, top.join("a")).unwrap();
    fs::rename(&other.store, top.join("b")).unwrap();
    nodes.store = top;
    for (node, checks) in [("a", "false"), ("b", "true")] {
        let result = json(&nodes, &format!("recover --store {node}/store"));
        assert_eq!(
            result["options"]["settings"]["checkCRCOnRecover"], checks,
            "{node}"
        );
    }
}

#[test]
fn a_given_settings_file_replaces_the_one_that_was_found() {
    let mut store = rocketmq("4.9.7", "checkCRCOnRecover=false");
    let given = store.store.with_file_name("other.conf");
    fs::write(&given, "brokerName=a\n").unwrap();
    store
        .options
        .extend(["--conf".to_owned(), given.display().to_string()]);
    let result = assert_starts(&store);
    assert_eq!(result["options"]["settings"]["checkCRCOnRecover"], "true");
    assert!(finding(&result, "conf-replaced").is_some());
}

#[test]
fn each_side_of_a_comparison_gets_the_settings_file_of_its_own_store() {
    let store = rocketmq("4.5.2", "checkCRCOnRecover=false");
    let crc_settings = |call: &str| {
        let comparison = json(&store, call);
        ["left", "right"]
            .map(|side| comparison[side]["options"]["settings"]["checkCRCOnRecover"].clone())
    };
    assert_eq!(
        crc_settings("compare --with --delete checkpoint"),
        ["false", "false"]
    );

    let other = rocketmq("4.5.2", "checkCRCOnRecover=true");
    assert_eq!(
        crc_settings(&format!("compare {}", other.store.display())),
        ["false", "true"]
    );
}

/// Returns a Kafka node whose only settings are `text`, in the file that `--conf` names.
fn kafka_with_conf(text: &str) -> Scratch {
    let store = kafka("4.1.1", "");
    fs::remove_file(store.store.join("server.properties")).unwrap();
    let path = store.store.with_file_name("settings.txt");
    fs::write(&path, text).unwrap();
    store.with(&format!("--conf {}", path.display()))
}

#[test]
fn kafka_settings_are_read_from_variables_and_from_the_output_of_its_tool() {
    for text in [
        "All configs for broker 1 are:\n  log.retention.ms=null sensitive=false synonyms={}\n  \
         log.index.interval.bytes=9000 sensitive=false synonyms={DEFAULT_CONFIG:log.index.interval.bytes=4096}",
        "PATH=/bin\nKAFKA_HEAP_OPTS=-Xmx1G\nexport KAFKA_LOG_INDEX_INTERVAL_BYTES='9000'",
        "environment:\n  KAFKA_LOG_INDEX_INTERVAL_BYTES: 9000 # sparse\n  KAFKA_NODE_ID: ${ID}",
        "- KAFKA_CFG_LOG_INDEX_INTERVAL_BYTES=9000\n- KAFKA_LOG_INDEX_INTERVAL_BYTES=1",
        "\"Env\": [\n  \"KAFKA_LOG_INDEX_INTERVAL_BYTES=9000\",\n]",
        "env:\n- name: KAFKA_LOG_INDEX_INTERVAL_BYTES\n  value: \"9000\"",
        "log.index.interval.bytes=9000\nKAFKA_LOG_INDEX_INTERVAL_BYTES=1",
    ] {
        let result = assert_starts(&kafka_with_conf(text));
        assert_eq!(
            result["options"]["settings"]["index.interval.bytes"], "9000",
            "{text}"
        );
    }
    let two_brokers = kafka_with_conf("KAFKA_NODE_ID: 1\nKAFKA_NODE_ID: 2");
    assert_eq!(two_brokers.run("recover").status.code(), Some(3));
}

#[test]
fn kafka_settings_are_read_from_the_last_block_of_its_log() {
    let logs = Scratch::unpack("explain/healthy");
    let log = fs::read_to_string(logs.store.join("kafka-4.1.1-node1-run3-running.log")).unwrap();
    let log = log.replace(", 2@127.0.0.1:39695, 3@127.0.0.1:39697", "");
    let later = log.replace(
        "log.index.interval.bytes = 4096",
        "log.index.interval.bytes = 9000",
    );
    let result = assert_starts(&kafka_with_conf(&(log + &later)));
    assert_eq!(
        result["options"]["settings"]["index.interval.bytes"],
        "9000"
    );
}

#[test]
fn set_turns_the_shared_settings_of_a_group_into_those_of_a_slave() {
    let store = rocketmq("4.9.7", "brokerRole=ASYNC_MASTER");
    let master = assert_starts(&store);
    let slave = assert_starts(&store.with("--set brokerRole=SLAVE --set brokerId=1"));
    let is_slave = |result: Value| result["advice"]["basis"].to_string().contains("is a slave");
    assert_eq!([master, slave].map(is_slave), [false, true]);
}
