//! The printed `mqadmin` commands suit the broker, change only what is wrong, and exist for every
//! group and topic that needs one.

use crate::support::incidents::{json, operation};
use crate::support::scratch::Scratch;
use crate::support::steps::{assert_says, commands};
use crate::support::synthetic::synthetic_store;
use serde_json::{Value, json};
use std::fs;

fn mqadmin_commands(store: &Scratch) -> Vec<String> {
    let answer = json(store, "recover");
    let all = commands(&answer).into_iter();
    all.filter(|command| command.starts_with("mqadmin "))
        .map(str::to_owned)
        .collect()
}

/// Returns a store in whose RocksDB tables two committed offsets of `billing` are past the end.
fn with_offsets_past_the_end(version: &str, setting: &str) -> Scratch {
    let mut store = operation("rocketmq-mqadmin-5.1.4", "");
    *store.options.last_mut().unwrap() = format!("rocketmq-{version}");
    let settings = store.store.with_file_name("broker.conf");
    let text = fs::read_to_string(&settings).unwrap();
    let text = text.replace("=store", &format!("={}", store.store.display()));
    fs::write(settings, format!("{text}\n{setting}\n")).unwrap();
    store.with("--replicas 1")
}

/// With a consumer online and the default settings, `-o 99` made 5.1.4 deliver all 398 messages
/// again.
#[test]
fn an_offset_is_given_only_to_a_broker_that_resets_offsets_itself() {
    for (version, setting, takes_offset) in [
        ("5.1.4", "", false),
        ("5.1.4", "useServerSideResetOffset=true", true),
        ("5.2.0", "", true),
        ("5.2.0", "useServerSideResetOffset=false", false),
    ] {
        let expected: &[&str] = if takes_offset {
            &[
                "-b HOST:PORT -g billing -t Orders -q 2 -s now -o 99",
                "-b HOST:PORT -g billing -t Orders -q 3 -s now -o 99",
            ]
        } else {
            &["-g billing -t Orders -s now -f false"]
        };
        let expected: Vec<_> = expected
            .iter()
            .map(|options| format!("mqadmin resetOffsetByTime -n NAMESRV {options}"))
            .collect();
        let printed = mqadmin_commands(&with_offsets_past_the_end(version, setting));
        assert_eq!(printed, expected, "{version} {setting}");
    }
}

/// 5.3.3 answered "Group billing not exist", and the group kept its offsets.
#[test]
fn a_group_that_the_broker_lacks_is_created_before_its_offsets_are_set() {
    let store = with_offsets_past_the_end("5.3.3", "");
    let resets = mqadmin_commands(&store);
    assert_eq!(resets.len(), 2, "{resets:?}");
    fs::remove_dir_all(store.store.join("config/subscriptionGroups")).unwrap();
    let create = "mqadmin updateSubGroup -n NAMESRV -b HOST:PORT -g billing -d true";
    assert_eq!(mqadmin_commands(&store), [create, &resets[0], &resets[1]]);
    assert_says(
        &store,
        &["The broker has lost billing, so create it first."],
    );
}

/// Returns a store with `count` topics of one message each. Every message is in queue 1, and
/// every topic has the configuration `config`.
fn topics_with_a_message_in_queue_1(count: u64, config: &Value) -> Scratch {
    let store = synthetic_store(count, |number| (format!("t{number:05}"), 1, 0));
    let topics = (0..count).map(|number| (format!("t{number:05}"), config.clone()));
    // The table is older than the messages, so no operator has retired their queues.
    let table = json!({
        "topicConfigTable": topics.collect::<serde_json::Map<_, _>>(),
        "dataVersion": {"counter": count, "timestamp": 1},
    });
    fs::create_dir(store.store.join("config")).unwrap();
    fs::write(store.store.join("config/topics.json"), table.to_string()).unwrap();
    store
}

/// Without `-p` and `-o`, a read-only topic became writable and lost its `order` flag.
#[test]
fn raising_the_read_queues_keeps_the_other_options_of_a_topic() {
    let config = json!({
        "readQueueNums": 1, "writeQueueNums": 3, "perm": 4, "order": true, "topicSysFlag": 2,
    });
    assert_eq!(
        mqadmin_commands(&topics_with_a_message_in_queue_1(1, &config)),
        [
            "mqadmin updateTopic -n NAMESRV -b HOST:PORT -t t00000 -r 3 -w 3 -p 4 -o true -u false -s true"
        ]
    );
}

#[test]
fn every_topic_with_hidden_queues_gets_its_command() {
    let config = json!({"readQueueNums": 1, "writeQueueNums": 1});
    let printed = mqadmin_commands(&topics_with_a_message_in_queue_1(150, &config));
    assert_eq!(printed.len(), 150);
    let options = "-t t00149 -r 2 -w 1 -p 6 -o false -u false -s false";
    assert!(printed[149].ends_with(options), "{}", printed[149]);
}
