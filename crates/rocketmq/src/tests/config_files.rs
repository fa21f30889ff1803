//! Of the damaged files in `config/`, the same are loaded as by the real broker.

use super::support::case::{Case, StoreFiles, gunzip};
use super::support::goldens::put_config;
use super::support::goldens::{goldens_folder, read_goldens};
use super::support::{
    assert_none, case_of, parallel_map, recover, recovery_options, root, store_of,
};
use crate::RocketMq;
use crate::consumer_offsets::tables::ConfigTables;
use crate::contents::messages;
use crate::release::Release;
use crate::startup::metadata::config;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs;
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::Fact;
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::{StartupSimulator, StoreBrowser, StoreDetector};
use storescope_model::contents::consumer_offsets::{ConsumerOffsets, GroupProgress};

const RELEASES: [&str; 5] = ["4.9.3", "4.9.8", "5.1.4", "5.3.3", "5.5.1"];

/// `POSITIONS=FOLDER` selects newly recorded goldens, such as `FOLDER/configs/4.9.3.jsonl.gz`.
fn goldens(kind: &str) -> Vec<(&'static str, Value)> {
    let folder = goldens_folder("POSITIONS", "rocketmq/consumer_offsets");
    read_goldens(&folder.join(kind), &RELEASES)
}

#[test]
fn the_same_damaged_config_file_is_loaded_as_by_the_real_broker() {
    let goldens = goldens("configs");
    let are_fresh = std::env::var_os("POSITIONS").is_some();
    assert!(are_fresh || goldens.len() >= 300 * RELEASES.len());
    let found = parallel_map(&goldens, |(release, golden)| {
        let release = Release::parse(release).unwrap();
        let mut store = Store::new("store");
        put_config(&mut store, &golden["files"]);
        let loaded = config::load(&store, release.known).unwrap();
        let ours: Vec<Value> = loaded
            .iter()
            .map(|file| {
                let path = StorePath::new(&format!("config/{}", file.name));
                serde_json::json!({
                    "file": file.name,
                    "load": !file.refused,
                    "taken": file.taken.as_ref().map(StorePath::name),
                    "left": store.get(&path).is_some() && !file.deleted,
                })
            })
            .collect();
        if golden["loads"] != Value::Array(ours.clone()) {
            return Some(format!("{ours:?}\n    {}", golden["loads"]));
        }
        let tables = ConfigTables::of(&loaded, &release);
        let mut positions: BTreeMap<String, BTreeMap<String, i64>> = BTreeMap::new();
        for ((group, topic), queues) in &tables.positions {
            let queues = queues.iter().map(|(id, offset)| (id.to_string(), *offset));
            positions.insert(format!("{topic}@{group}"), queues.collect());
        }
        let positions = serde_json::to_value(positions).unwrap();
        (golden["offsets"] != positions).then(|| format!("{positions}\n    {}", golden["offsets"]))
    });
    let labels = goldens.iter().map(|(release, golden)| {
        format!("{release} seed {}: {}", golden["seed"], golden["damage"])
    });
    assert_none(labels, found);
}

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
    RocketMq.consumer_offsets(&store, &started, &asked).unwrap()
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
        messages::for_each_message(
            &store_of(self.files.clone()),
            &RecoveryOptions::default(),
            &mut |offset, bytes| {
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
        let positions = RocketMq.consumer_offsets(&store, &started, &asked);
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

/// Turns a store into a node in controller mode whose confirm offset is `confirmed`.
fn member(mut made: Scenario, confirmed: i64) -> Scenario {
    let checkpoint = made.files.files.get_mut("checkpoint").unwrap();
    checkpoint[32..40].copy_from_slice(&confirmed.to_be_bytes());
    made.put("epochFileCheckpoint", "0\n1\n1-0\n")
}
