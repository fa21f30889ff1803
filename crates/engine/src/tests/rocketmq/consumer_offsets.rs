//! Compares committed offsets with the real broker: queue ends and group rows as `mqadmin` prints
//! them, and the first message that a group receives.

use crate::input;
use crate::operations;
use analysed::case::{Case, StoreFiles, gunzip};
use analysed::goldens::put_config;
use analysed::goldens::rocketmq_offsets;
use analysed::{assert_none, case_of, parallel_map, recover, recovery_options, root, store_of};
use serde_json::Value;
use std::collections::BTreeMap;
use storescope_bytes::store::StorePath;
use storescope_language::Language;
use storescope_model::Fact;
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::StoreBrowser;
use storescope_model::contents::consumer_offsets::{ConsumerOffsets, GroupProgress};
use storescope_rocketmq::RocketMq;
use storescope_view::results::consumer_offsets::lines;
use storescope_view::results::groups::{ConsumerState, consumer_groups_under_plans};

fn consumer_offsets_of(case: &Case, files: &Value) -> ConsumerOffsets {
    let mut store = store_of(case.store());
    let old: Vec<StorePath> = store.files().map(|(path, _)| path.clone()).collect();
    for path in old
        .iter()
        .filter(|path| path.as_str().starts_with("config/"))
    {
        if path.name() != "delayOffset.json" {
            store.remove(path);
        }
    }
    put_config(&mut store, files);
    let asked = recovery_options(case);
    let started = recover(&store, &asked);
    input::model_for(&store, &asked)
        .consumer_offsets(&store, &started, &asked)
        .unwrap()
}

fn time(of: &Value) -> Option<i64> {
    of.as_i64().filter(|time| *time > 0)
}

/// Compares with `topicStatus` rows: topic, queue, minimum offset, maximum offset and last update.
fn differing_queue(ours: &ConsumerOffsets, golden: &Value) -> Option<String> {
    for row in golden["topicStatus"].as_array().unwrap() {
        let same = ours
            .topics
            .iter()
            .find(|queue| row[0] == queue.topic && row[1] == queue.queue_id);
        let equal = same.is_some_and(|queue| {
            row[2] == queue.min_offset
                && row[3] == queue.max_offset
                && time(&row[4]) == queue.last_update
        });
        if !equal {
            return Some(format!("topicStatus {row}, ours {same:?}"));
        }
    }
    None
}

fn group_row<'p>(ours: &'p ConsumerOffsets, row: &Value) -> Option<&'p GroupProgress> {
    let is = |group: &&GroupProgress| {
        row[0] == group.group && row[1] == group.topic && row[2] == group.queue_id
    };
    ours.groups.iter().find(is)
}

/// Compares with `consumerProgress` rows: group, topic, queue, broker offset, consumer offset and
/// store time of the last consumed message.
fn differing_group(ours: &ConsumerOffsets, golden: &Value) -> Option<String> {
    for row in golden["consumerProgress"].as_array().unwrap() {
        let Some(group) = group_row(ours, row) else {
            // `mqadmin` lists all queues of the given topic, even if the group does not consume it.
            let nothing_stored = ours
                .groups
                .iter()
                .all(|group| row[0] != group.group || row[1] != group.topic);
            if nothing_stored && row[4] == 0 {
                continue;
            }
            return Some(format!("consumerProgress {row}, and none of ours"));
        };
        // `mqadmin` prints 0 for a missing offset too.
        let equal = row[3].as_i64() == group.broker_offset
            && row[4] == group.consumer_offset.unwrap_or(0)
            && time(&row[5]) == group.last_time;
        if !equal {
            return Some(format!("consumerProgress {row}, ours {group:?}"));
        }
    }
    None
}

/// Compares what a group receives next. A row has the group, topic, queue, the broker's offset
/// reply, the pull replies, and the first message's entry and queue offset, or the offset at which
/// the consumer waits.
fn differing_next(ours: &ConsumerOffsets, golden: &Value) -> Option<String> {
    for row in golden["next"].as_array().unwrap() {
        let Some(group) = group_row(ours, row) else {
            continue;
        };
        let next = &group.next;
        let equal = match next.why.id.as_str() {
            "client-decides" => row[3].is_null(),
            "new-on-retry" => row[3].as_i64().unwrap_or(0) == 0,
            // A client that begins at the end of an empty queue also begins at 0.
            "new-on-empty" => next.offset == Some(0) && row[3].as_i64().unwrap_or(0) == 0,
            // The harness's JVM assumes that every message is in the page cache.
            "cache-decides" => row[3] == 0,
            "not-served" => golden["serves"] == false,
            _ => {
                let first = row[5].as_i64().or(row[7].as_i64());
                !row[3].is_null() && next.offset == first
            }
        };
        if !equal {
            return Some(format!("next {row}, ours {next:?}"));
        }
    }
    None
}

#[test]
fn ends_committed_offsets_and_what_comes_next_are_the_real_brokers() {
    let goldens = rocketmq_offsets("stores");
    let found = parallel_map(&goldens, |(release, golden)| {
        let case = case_of(release, golden["case"].as_str().unwrap());
        if golden["starts"] != true {
            return None;
        }
        let ours = consumer_offsets_of(&case, &golden["files"]);
        differing_queue(&ours, golden)
            .or_else(|| differing_group(&ours, golden))
            .or_else(|| differing_next(&ours, golden))
    });
    let labels = goldens
        .iter()
        .map(|(release, golden)| format!("{release}/{}", golden["case"].as_str().unwrap()));
    assert_none(labels, found);
}

/// Builds a store from a case with custom files in `config/`, and asserts on its consumer findings.
struct Scenario {
    case: Case,
    files: StoreFiles,
    /// The startup time in milliseconds.
    at: Option<i64>,
}

const HOUR: i64 = 3_600_000;

impl Scenario {
    fn of(release: &str, case: &str) -> Self {
        let case = case_of(release, case);
        let files = case.store();
        Self {
            case,
            files,
            at: None,
        }
    }

    fn put(mut self, path: &str, text: &str) -> Self {
        self.files.files.insert(path.to_owned(), text.into());
        self
    }

    fn offsets(self, table: &str) -> Self {
        self.put(
            "config/consumerOffset.json",
            &format!("{{\"offsetTable\":{{{table}}}}}"),
        )
    }

    /// Returns the offset and bytes of every message, in log order.
    fn messages(&self) -> Vec<(i64, Vec<u8>)> {
        let mut all = Vec::new();
        RocketMq
            .for_each_log_entry(
                &store_of(self.files.clone()),
                &RecoveryOptions::default(),
                &mut |_, offset, bytes| {
                    all.push((offset, bytes.to_vec()));
                },
            )
            .unwrap();
        all
    }

    fn write(mut self, offset: i64, bytes: &[u8]) -> Self {
        let size = self.case.settings()["mappedFileSizeCommitLog"]
            .parse::<i64>()
            .unwrap();
        let file = format!("commitlog/{:020}", offset / size * size);
        let at = (offset % size) as usize;
        self.files.files.get_mut(&file).unwrap()[at..at + bytes.len()].copy_from_slice(bytes);
        self
    }

    /// Shifts a message's store time by `by`.
    fn shifted(self, (offset, bytes): &(i64, Vec<u8>), by: i64) -> Self {
        let (at, time) = stored(bytes);
        self.write(offset + at, &(time + by).to_be_bytes())
    }

    /// Moves the queues of a topic to another topic.
    fn renamed(mut self, topic: &str, other: &str) -> Self {
        let renamed = |path: String| path.replace(topic, other);
        let files = std::mem::take(&mut self.files.files).into_iter();
        self.files.files = files.map(|(path, bytes)| (renamed(path), bytes)).collect();
        for dir in &mut self.files.dirs {
            *dir = renamed(std::mem::take(dir));
        }
        self
    }

    /// Sets the last message's store time to an hour after the previous one.
    fn an_hour_later(self) -> Self {
        let last = self.messages().pop().unwrap();
        self.shifted(&last, HOUR)
    }

    /// Sets the startup time to `hours` after the last message.
    fn started_after(mut self, hours: i64) -> Self {
        let (_, bytes) = self.messages().pop().unwrap();
        self.at = Some(stored(&bytes).1 + hours * HOUR);
        self
    }

    fn consumer_offsets(&self) -> ConsumerOffsets {
        let store = store_of(self.files.clone());
        let asked = RecoveryOptions {
            at: self.at,
            ..recovery_options(&self.case)
        };
        let started = recover(&store, &asked);
        let positions = input::model_for(&store, &asked).consumer_offsets(&store, &started, &asked);
        let positions = positions.unwrap();
        for language in Language::ALL {
            for line in lines(&positions, language) {
                assert!(!line.contains('{'), "{line}");
            }
        }
        positions
    }

    #[track_caller]
    fn assert_finding(&self, id: &str, facts: &[(&str, i64)]) {
        let positions = self.consumer_offsets();
        let finding = positions.findings.iter().find(|finding| finding.id == id);
        let finding = finding.unwrap_or_else(|| panic!("no {id}: {:#?}", positions.findings));
        for (name, value) in facts {
            assert_eq!(
                finding.facts.get(*name).and_then(Fact::as_number),
                Some(*value),
                "{name}"
            );
        }
    }

    #[track_caller]
    fn assert_no_finding(&self, id: &str) {
        let positions = self.consumer_offsets();
        let found = positions.findings.iter().find(|finding| finding.id == id);
        assert!(found.is_none(), "{found:?}");
    }
}

/// Returns the offset of a message's store time field, and its value.
fn stored(bytes: &[u8]) -> (i64, i64) {
    let v6 = i32::from_be_bytes(bytes[36..40].try_into().unwrap()) & 16 != 0;
    let at = if v6 { 68 } else { 56 };
    let time = i64::from_be_bytes(bytes[at..at + 8].try_into().unwrap());
    (at as i64, time)
}

/// A disk usage threshold made retention delete files that a group had not read.
#[test]
fn messages_deleted_before_a_group_read_them_are_counted() {
    let expired = || Scenario::of("5.5.1", "rmq-16-expired");
    let behind = expired().offsets("\"ccc@slow\":{0:40,1:250},\"bbb@slow\":{0:249}");
    behind.assert_finding("positions-cleaned", &[("messages", 204 + 1), ("queues", 2)]);
    expired()
        .offsets("\"ccc@slow\":{0:244,1:250}")
        .assert_no_finding("positions-cleaned");
}

/// The index still shows which hours the group lost, and the early deletion points to a full disk.
#[test]
fn deleted_messages_are_reported_with_their_times_and_the_full_disk() {
    let behind = |hours| {
        let expired = Scenario::of("5.5.1", "rmq-16-expired").started_after(hours);
        expired.offsets("\"ccc@slow\":{0:40}")
    };
    let soon = behind(71);
    let row = soon.consumer_offsets().groups.remove(0);
    let lost = row.next.skipped.unwrap();
    let (first, last) = (lost.first_time.unwrap(), lost.last_time.unwrap());
    // The range ends at the first remaining message. The index has a resolution of one second.
    let left = soon.messages().first().map(|(_, bytes)| stored(bytes).1);
    assert!(
        first <= last && last / 1000 <= left.unwrap() / 1000,
        "{lost:?}"
    );
    soon.assert_finding("positions-disk-was-full", &[("hours", 72)]);
    // Two days later, age alone explains the deletion.
    behind(120).assert_no_finding("positions-disk-was-full");
    let read = Scenario::of("5.5.1", "rmq-16-expired").started_after(71);
    read.offsets("\"ccc@slow\":{0:244}")
        .assert_no_finding("positions-disk-was-full");
}

/// A broadcasting client could not write its local offsets file for weeks.
#[test]
fn a_broadcasting_clients_file_is_checked_against_the_queues() {
    let path = ".rocketmq_offsets/10.0.0.7@DEFAULT/readers/offsets.json";
    let text =
        "{\"offsetTable\":{{\"brokerName\":\"broker-a\",\"queueId\":0,\"topic\":\"ccc\"}:240}}";
    let made = Scenario::of("5.5.1", "rmq-16-expired").put(path, text);
    made.assert_finding("positions-cleaned", &[("messages", 4)]);
    let row = made.consumer_offsets().groups.remove(0);
    assert_eq!(
        (row.group.as_str(), row.next.offset),
        ("readers@10.0.0.7@DEFAULT", Some(244))
    );
}

/// The client's address changed with each restart, as in a container.
#[test]
fn a_broadcasting_client_whose_id_changes_is_reported() {
    let client = |made: Scenario, id: &str| {
        let queue = "{\"brokerName\":\"broker-a\",\"queueId\":0,\"topic\":\"ccc\"}";
        let text = format!("{{\"offsetTable\":{{{queue}:245}}}}");
        made.put(
            &format!(".rocketmq_offsets/{id}/readers/offsets.json"),
            &text,
        )
    };
    let one = || {
        client(
            Scenario::of("5.5.1", "rmq-16-expired"),
            "172.17.0.5@DEFAULT",
        )
    };
    one().assert_no_finding("positions-client-ids");
    client(one(), "172.17.0.9@DEFAULT").assert_finding("positions-client-ids", &[("clients", 2)]);
}

#[test]
fn a_home_directory_next_to_the_store_is_read() {
    let made = Scenario::of("5.5.1", "rmq-16-expired");
    let mut dropped = StoreFiles::default();
    for (path, bytes) in &made.files.files {
        dropped
            .files
            .insert(format!("data/store/{path}"), bytes.clone());
    }
    let file = ".rocketmq_offsets/client/group/offsets.json";
    dropped
        .files
        .insert(format!("data/home/{file}"), b"{}".to_vec());
    let opened = input::open(store_of(dropped));
    assert!(opened.store.get(&StorePath::new(file)).is_some());
}

/// A power failure tore the committed offsets file.
#[test]
fn an_older_backup_is_reported_with_the_redelivered_messages() {
    let torn = "{\"offsetTable\":{\"TopicA@a\":{0:40},\"TopicB@a\":{0:7";
    let made = |text| {
        Scenario::of("4.9.3", "clean-shutdown")
            .put("config/consumerOffset.json", text)
            .put(
                "config/consumerOffset.json.bak",
                "{\"offsetTable\":{\"TopicA@a\":{0:12}}}",
            )
    };
    let damaged = made(torn);
    damaged.assert_finding("positions-backup", &[("messages", 28)]);
    let again = damaged.consumer_offsets().groups[0].next.again.unwrap();
    assert_eq!((again.from_offset, again.messages), (12, 28));
    made("{\"offsetTable\":{\"TopicA@a\":{0:40}}}").assert_no_finding("positions-backup");
}

#[test]
fn groups_that_lost_all_committed_offsets_are_counted() {
    let groups = "{\"subscriptionGroupTable\":{\"TOOLS_CONSUMER\":{},\"a\":{},\"b\":{}}}";
    let made =
        || Scenario::of("5.3.3", "clean-shutdown").put("config/subscriptionGroup.json", groups);
    made()
        .offsets("")
        .assert_finding("positions-none", &[("groups", 2)]);
    made().assert_finding("positions-none", &[("groups", 2)]);
    made()
        .offsets("\"TopicA@a\":{0:1}")
        .assert_no_finding("positions-none");
}

/// If offsets are kept in RocksDB, the JSON file is a leftover.
#[test]
fn committed_offsets_that_are_kept_elsewhere_are_not_guessed() {
    let made = || Scenario::of("5.5.1", "clean-shutdown").offsets("\"TopicA@a\":{0:12}");
    let moved = made().put("config/rdb/CURRENT", "MANIFEST-000004\n");
    assert!(moved.consumer_offsets().groups.is_empty());
    assert!(!made().consumer_offsets().groups.is_empty());
}

/// Offsets are flushed periodically, so the last seconds are redelivered after every crash.
#[test]
fn a_crash_takes_the_last_seconds_of_committed_offsets() {
    let made = |case| Scenario::of("4.9.3", case).offsets("\"TopicA@a\":{0:12}");
    made("crash-intact").assert_finding("positions-flushed", &[]);
    made("clean-shutdown").assert_no_finding("positions-flushed");
}

/// After a failover, the new master has the complete log but committed offsets from half a day ago.
#[test]
fn committed_offsets_much_older_than_the_log_are_reported() {
    let made = || Scenario::of("4.9.3", "clean-shutdown").an_hour_later();
    let last = made()
        .consumer_offsets()
        .topics
        .into_iter()
        .max_by_key(|queue| queue.last_update);
    let last = last.unwrap();
    let (topic, id, end) = (last.topic, last.queue_id, last.max_offset);
    let at = |offset| format!("\"{topic}@a\":{{{id}:{offset}}}");
    made()
        .offsets(&at(end - 4))
        .assert_finding("positions-old", &[("messages", 4)]);
    made().offsets(&at(end)).assert_no_finding("positions-old");
}

/// The log was truncated below a group's committed offset.
#[test]
fn a_committed_offset_after_the_end_is_reported() {
    let told = [("position", 101_254), ("end", 61)];
    let made = |release, at: i64| {
        let made = Scenario::of(release, "clean-shutdown");
        made.offsets(&format!("\"TopicA@a\":{{0:{at}}}"))
    };
    made("4.9.3", 101_254).assert_finding("positions-beyond-again", &told);
    made("4.9.3", 101_254).assert_finding("positions-beyond-again", &[("messages", 61)]);
    made("4.9.8", 101_254).assert_finding("positions-beyond", &told);
    made("4.9.3", 61).assert_no_finding("positions-beyond-again");
    made("4.9.8", 61).assert_no_finding("positions-beyond");
}

/// `topics.json` was overwritten with an almost empty table.
#[test]
fn topics_that_only_the_queues_know_are_reported() {
    let topics = |names: &[&str]| {
        let names: Vec<String> = names
            .iter()
            .map(|name| format!("\"{name}\":{{}}"))
            .collect();
        let text = format!("{{\"topicConfigTable\":{{{}}}}}", names.join(","));
        Scenario::of("5.3.3", "clean-shutdown").put("config/topics.json", &text)
    };
    let long = format!("LongTopic_{}", "x".repeat(140));
    topics(&["TopicA", "Order_topic", &long])
        .assert_finding("positions-topic-gone", &[("queues", 3)]);
    topics(&["TopicA", "TopicB", "Order_topic", &long]).assert_no_finding("positions-topic-gone");
    topics(&["TopicA"]).assert_finding("positions-topics-gone", &[("topics", 3)]);
    // Nothing is reported if the file was not provided.
    Scenario::of("5.3.3", "clean-shutdown").assert_no_finding("positions-topic-gone");
}

/// The copy of the file is incomplete. It lists no topic, but no topic was deleted.
#[test]
fn a_damaged_topics_file_is_reported_as_damaged() {
    let half = r#"{"topicConfigTable":{"TopicA":{"topicName":"Top"#;
    let made = Scenario::of("4.9.3", "clean-shutdown").put("config/topics.json", half);
    made.assert_finding("positions-file-damaged", &[]);
    made.assert_no_finding("positions-topic-gone");
}

/// A few bytes of configuration can declare any number of queues.
#[test]
fn queues_that_are_only_named_are_listed_up_to_a_limit() {
    let many = "\"readQueueNums\":2000000000,\"writeQueueNums\":2000000000,\"perm\":6";
    let topics =
        format!("{{\"topicConfigTable\":{{\"TopicA\":{{{many},\"topicName\":\"TopicA\"}}}}}}");
    let made = Scenario::of("4.9.3", "clean-shutdown")
        .put("config/topics.json", &topics)
        .offsets(r#""TopicA@group":{0:3}"#);
    let positions = made.consumer_offsets();
    assert!(positions.topics.len() < 200_000 && positions.groups.len() < 200_000);
}

/// After a full disk, dispatch stopped while the log kept growing.
#[test]
fn messages_that_waited_outside_of_their_queues_are_reported() {
    let lag = || Scenario::of("4.9.3", "crash-lag");
    lag()
        .an_hour_later()
        .assert_finding("positions-dispatch-stood-still", &[("messages", 17)]);
    // The short lag after a crash is not a stalled dispatch.
    lag().assert_no_finding("positions-dispatch-stood-still");
    Scenario::of("4.9.3", "crash-intact")
        .an_hour_later()
        .assert_no_finding("positions-dispatch-stood-still");
}

/// `delayOffset.json` is older than the last delivery.
#[test]
fn delayed_messages_that_come_twice_are_reported() {
    const KEY: &[u8] = b"UNIQ_KEY\x01";
    let made = Scenario::of("4.9.3", "clean-shutdown").an_hour_later();
    let key = |bytes: &[u8]| bytes.windows(KEY.len()).position(|window| window == KEY);
    let all = made.messages();
    let is_delayed = |bytes: &[u8]| bytes.windows(14).any(|window| window == b"SCHEDULE_TOPIC");
    let delayed = all.iter().position(|(_, bytes)| is_delayed(bytes)).unwrap();
    let named = &all[delayed].1;
    let named = &named[key(named).unwrap()..][..KEY.len() + 32];
    // The delivered copy has the same key as the delayed message.
    let copy = all[delayed + 1..]
        .iter()
        .find(|(_, bytes)| !is_delayed(bytes) && key(bytes).is_some());
    let (offset, bytes) = copy.unwrap();
    let made = made.write(offset + key(bytes).unwrap() as i64, named);
    let old = "{\"offsetTable\":{}}";
    let made = made.put("config/delayOffset.json", old);
    made.assert_finding("positions-delayed-twice", &[("messages", 1)]);
    let levels: Vec<String> = (1..=18).map(|level| format!("{level}:100")).collect();
    let new = format!("{{\"offsetTable\":{{{}}}}}", levels.join(","));
    made.put("config/delayOffset.json", &new)
        .assert_no_finding("positions-delayed-twice");
}

/// In a store that was restored from a backup, every file is older than the retention time.
#[test]
fn files_that_retention_deletes_next_are_reported_with_the_groups_that_have_not_read_them() {
    let made = |read| {
        Scenario::of("4.9.3", "clean-shutdown").offsets(&format!("\"TopicA@slow\":{{0:{read}}}"))
    };
    let old = made(12).started_after(73);
    old.assert_finding("positions-unread-goes", &[("groups", 1), ("hours", 72)]);
    let kept = old.consumer_offsets().groups[0].kept.unwrap();
    assert!(kept.left < 0 && kept.files_before == 0, "{kept:?}");
    // A group that reads in the newest file loses nothing.
    let read = made(60).started_after(73);
    read.assert_no_finding("positions-unread-goes");
    read.assert_finding("positions-old-goes", &[("files", 4)]);
    assert_eq!(read.consumer_offsets().groups[0].kept, None);
    let young = made(12).started_after(71);
    young.assert_no_finding("positions-unread-goes");
    young.assert_no_finding("positions-old-goes");
    let left = young.consumer_offsets().groups[0].kept.unwrap().left;
    assert!((1..=HOUR).contains(&left), "{left}");
}

/// A consumer has failed on every message for an hour.
#[test]
fn a_growing_number_of_retries_is_reported() {
    let made = || {
        let made = Scenario::of("4.9.3", "clean-shutdown");
        let first = made.messages().remove(0);
        made.shifted(&first, -3 * HOUR)
    };
    made().assert_finding("positions-retries-grow", &[("before", 0)]);
    // The same number of retries in the previous hour is normal.
    let mut even = made();
    let is_retry = |bytes: &[u8]| bytes.windows(7).any(|window| window == b"%RETRY%");
    for message in even.messages().iter().filter(|(_, bytes)| is_retry(bytes)) {
        even = even.shifted(message, -3 * HOUR / 2);
    }
    even.assert_no_finding("positions-retries-grow");
    // A log of a few minutes is too short to show a trend.
    Scenario::of("4.9.3", "clean-shutdown").assert_no_finding("positions-retries-grow");
}

#[test]
fn dead_letter_messages_are_reported() {
    let made = || Scenario::of("4.9.3", "clean-shutdown");
    let given_up = made().renamed("%RETRY%group-1", "%DLQ%group-1");
    given_up.assert_finding("positions-dead-letters", &[("messages", 9), ("lately", 9)]);
    made().assert_no_finding("positions-dead-letters");
    // They come from the application, and say nothing about how the group resumes.
    let offsets = given_up.offsets("\"ccc@group-1\":{0:0}").consumer_offsets();
    let groups = consumer_groups_under_plans(&offsets, &[]);
    let group = groups.iter().find(|it| it.totals.group == "group-1");
    assert_eq!(group.unwrap().state, ConsumerState::Resumes);
}

/// Users mistake the topic of these events for a backup of the messages that their consumers
/// skipped.
#[test]
fn offset_moved_events_are_explained() {
    let made = || Scenario::of("4.9.3", "clean-shutdown");
    let asked_outside = made().renamed("%RETRY%group-1", "OFFSET_MOVED_EVENT");
    asked_outside.assert_finding("positions-moved-notices", &[("notices", 9)]);
    made().assert_no_finding("positions-moved-notices");
}

/// Turns a store into a node in controller mode whose confirm offset is `confirmed`.
fn member(mut made: Scenario, confirmed: i64) -> Scenario {
    let checkpoint = made.files.files.get_mut("checkpoint").unwrap();
    checkpoint[32..40].copy_from_slice(&confirmed.to_be_bytes());
    made.put("epochFileCheckpoint", "0\n1\n1-0\n")
}

/// The controller elects a node whose log extends past its confirm offset. The real 5.1.4 left
/// those messages out of the queues and reused their queue offsets. Later versions dispatched them
/// all.
#[test]
fn messages_after_the_confirm_offset_are_reported() {
    let id = "positions-unconfirmed";
    let folder = root().join("tests/cases/rocketmq/consumer_offsets/elected");
    let sum = |ends: &Value| -> i64 {
        let ends = ends.as_object().unwrap().values();
        ends.map(|end| end.as_i64().unwrap()).sum()
    };
    let mut told = BTreeMap::new();
    for release in ["5.1.4", "5.3.3", "5.5.1"] {
        let lines = gunzip(&folder.join(format!("{release}.jsonl.gz")));
        let lines = String::from_utf8(lines).unwrap();
        let lines = lines.lines().map(serde_json::from_str);
        let goldens: Vec<Value> = lines.collect::<Result<_, _>>().unwrap();
        // Each node was made master twice: without a slave, and with one that has not connected
        // yet.
        for pair in goldens.chunks(2) {
            let made = Scenario::of(release, pair[0]["case"].as_str().unwrap());
            let made = member(made, pair[0]["confirmed"].as_i64().unwrap());
            let missing = sum(&pair[0]["master"]) - sum(&pair[1]["master"]);
            assert_eq!(sum(&pair[1]["next"]), sum(&pair[1]["master"]));
            if missing > 0 {
                made.assert_finding(id, &[("messages", missing)]);
                *told.entry(release).or_insert(0) += 1;
            } else {
                made.assert_no_finding(id);
            }
        }
    }
    assert_eq!(told, BTreeMap::from([("5.1.4", 9)]));
    // Outside controller mode, that field has another meaning.
    let mut alone = member(Scenario::of("5.1.4", "rmq-07-checkpoint-zero"), 172);
    alone.files.files.remove("epochFileCheckpoint");
    alone.assert_no_finding(id);
}

/// `storeType` was changed on an existing store, so the queue files end early and RocksDB has the
/// later entries. The golden records what the real broker serves with each setting.
#[test]
fn a_store_type_that_was_changed_in_place_is_reported() {
    let id = "positions-store-type-changed";
    let form = Case::form(root(), "store-type");
    let asked = RecoveryOptions {
        release: Some("rocketmq-5.5.1".to_owned()),
        settings: form.settings(),
        ..RecoveryOptions::default()
    };
    let store = store_of(form.store.clone());
    let started = recover(&store, &asked);
    let found = operations::consumer_offsets(&store, &started, &asked).unwrap();
    let told = found.findings.iter().find(|told| told.id == id).unwrap();
    assert_eq!(
        told.facts.get("messages").and_then(Fact::as_number),
        Some(30)
    );
    for queue in &found.topics {
        let served = &form.about["inFiles"][format!("{}/{}", queue.topic, queue.queue_id)];
        assert_eq!(
            *served,
            serde_json::json!([queue.min_offset, queue.max_offset])
        );
    }
    assert!(
        found
            .findings
            .iter()
            .all(|told| told.id != "positions-dispatch-stood-still")
    );
    // Without RocksDB, the same stalled queues have another cause.
    let lag = Scenario::of("5.3.3", "crash-lag").an_hour_later();
    lag.assert_no_finding(id);
    // Here both queue stores are written continuously.
    let both =
        Scenario::of("5.3.3", "crash-intact").put("consumequeue_r/CURRENT", "MANIFEST-000004\n");
    both.assert_no_finding(id);
}
