//! Kafka consumers resume where they do with the real group coordinator and a real consumer.

use crate::input;
use crate::tests::checks::check_without_plans;
use analysed::kafka::KafkaCase;
use analysed::kafka_archive::Case;
use analysed::{assert_none, parallel_map, store_of};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::consumer_offsets::{ConsumerOffsets, GroupProgress};
use storescope_model::{Fact, Finding};
use storescope_view::results::consumer_offsets::lines;

/// Returns the recorded cases, or newly recorded ones from another directory.
fn cases() -> Vec<Case> {
    analysed::kafka::of_subject("positions")
}

/// Returns the options with the settings that the harness gives every topic.
fn harness_options(case: &Case) -> RecoveryOptions {
    let settings = [
        ("segment.bytes", "4096"),
        ("segment.index.bytes", "10240"),
        ("index.interval.bytes", "512"),
        ("max.message.bytes", "4096"),
    ];
    let settings = settings.map(|(key, value)| (key.to_owned(), value.to_owned()));
    RecoveryOptions {
        release: Some(format!("kafka-{}", case.release)),
        settings: settings.into(),
        at: case.golden["now"].as_i64(),
        ..RecoveryOptions::default()
    }
}

fn read_consumer_offsets(case: &Case, asked: &RecoveryOptions) -> ConsumerOffsets {
    let store = store_of(case.unpacked.clone());
    let started = analysed::recover(&store, asked);
    let broker = input::model_for(&store, asked);
    broker.consumer_offsets(&store, &started, asked).unwrap()
}

/// Compares each partition's end offsets, each group's committed offsets, which of them expire, and
/// what a consumer receives next.
#[test]
fn every_group_resumes_as_with_the_real_coordinator_and_consumer() {
    let cases = cases();
    let found = parallel_map(&cases, differences);
    let labels = cases.iter();
    let labels = labels.map(|case| format!("kafka-{}/{}", case.release, case.name));
    assert_none(labels, found);
}

fn differences(case: &Case) -> Option<String> {
    let positions = read_consumer_offsets(case, &harness_options(case));
    let golden = &case.golden;
    let mut found = Vec::new();
    let aside = self::findings_with_id(&positions, "k-no-topic-id").into_iter();
    let aside = aside.filter_map(|finding| finding.place.as_ref());
    let aside: Vec<&str> = aside.map(|place| place.file.as_str()).collect();
    let ends = positions.topics.iter().map(|ends| {
        let mut row = json!({ "logStartOffset": ends.min_offset, "logEndOffset": ends.max_offset });
        if golden["partitions"]["orders-0"]
            .get("lastStableOffset")
            .is_some()
        {
            row["lastStableOffset"] = ends.last_stable_offset.unwrap_or(ends.max_offset).into();
        }
        let name = format!("{}-{}", ends.topic, ends.queue_id);
        if golden["version"] == "4.4.0" && aside.contains(&name.as_str()) {
            row["stray"] = true.into();
        }
        (name, row)
    });
    compare("", &golden["partitions"], ends.collect(), &mut found);
    let mut groups: BTreeMap<String, BTreeMap<String, Value>> = BTreeMap::new();
    for row in positions
        .groups
        .iter()
        .filter(|row| row.consumer_offset.is_some())
    {
        let partition = format!("{}-{}", row.topic, row.queue_id);
        let of_group = groups.entry(row.group.clone()).or_default();
        of_group.insert(partition, as_golden(row));
    }
    let empty = json!({});
    let golden = golden.get("groups").unwrap_or(&empty).as_object().unwrap();
    for group in golden.keys().chain(groups.keys()).collect::<BTreeSet<_>>() {
        let ours = groups.get(group).cloned().unwrap_or_default();
        let mut golden = golden.get(group).unwrap_or(&empty).clone();
        // The harness reads the log directly. A broker would not serve a stray partition.
        for (name, row) in golden.as_object_mut().into_iter().flatten() {
            if aside.contains(&name.as_str()) {
                *row = json!({ "committed": row["committed"], "next": "not served" });
            }
        }
        compare(group, &golden, ours, &mut found);
    }
    (!found.is_empty()).then(|| found.join("\n    "))
}

fn as_golden(row: &GroupProgress) -> Value {
    let mut one = json!({ "committed": row.consumer_offset });
    let why = row.next.why.id.as_str();
    if why.starts_with("k-expires") {
        one["expired"] = true.into();
    }
    let next = match why {
        "k-before-log" | "k-behind-log" => json!("OffsetOutOfRangeException"),
        "k-stops" => json!("stops"),
        "k-set-aside" => json!("not served"),
        "k-elsewhere" | "k-expires" | "k-expires-elsewhere" => return one,
        // At the log end, the consumer waits.
        _ if row.next.offset == row.broker_offset => json!("end"),
        _ => json!(row.next.offset),
    };
    one["next"] = next;
    one
}

fn compare(of: &str, golden: &Value, mut ours: BTreeMap<String, Value>, found: &mut Vec<String>) {
    for (name, golden) in golden.as_object().into_iter().flatten() {
        let mut golden = golden.clone();
        if golden.get("expired").is_some() {
            golden.as_object_mut().unwrap().remove("next");
            // An offset outside its log is unusable, whether or not it expires.
            if let Some(ours) = ours.get_mut(name)
                && ours["next"] == "OffsetOutOfRangeException"
            {
                *ours = json!({ "committed": ours["committed"], "expired": true });
            }
        }
        let stops = [
            "nothing",
            "CorruptRecordException",
            "InvalidRecordException",
            "KafkaException",
        ];
        if golden["next"]
            .as_str()
            .is_some_and(|next| stops.contains(&next))
        {
            golden["next"] = json!("stops");
        }
        match ours.remove(name) {
            Some(ours) if ours == golden => {}
            ours => found.push(format!(
                "{of} {name}: {golden}, here {}",
                ours.unwrap_or_default()
            )),
        }
    }
    let more = ours.into_iter();
    found.extend(more.map(|(name, ours)| format!("{of} {name}: nothing, here {ours}")));
}

/// Returns a case in which the broker crashed and no file is damaged.
fn undamaged(release: &str) -> Case {
    let is_whole = |case: &Case| {
        let edits = case.golden["edits"].as_array();
        let stopped = case.unpacked.files.contains_key(".kafka_cleanshutdown");
        case.release == release && edits.is_some_and(Vec::is_empty) && !stopped
    };
    cases().into_iter().find(is_whole).unwrap()
}

fn findings_with_id<'p>(positions: &'p ConsumerOffsets, id: &str) -> Vec<&'p Finding> {
    let findings = positions.findings.iter();
    findings.filter(|finding| finding.id == id).collect()
}

fn fact<'f>(finding: &'f Finding, name: &str) -> &'f Fact {
    finding.facts.get(name).unwrap()
}

fn offsets_of(positions: &ConsumerOffsets) -> BTreeMap<(String, String, i32), Option<i64>> {
    let rows = positions.groups.iter();
    rows.map(|row| {
        let key = (row.group.clone(), row.topic.clone(), row.queue_id);
        (key, row.consumer_offset)
    })
    .collect()
}

/// Returns the most recently written segment of a `__consumer_offsets` partition.
fn newest_commits(case: &Case) -> String {
    let mut segments = case.unpacked.files.keys();
    let of_groups = |path: &&String| path.starts_with("__consumer") && path.ends_with(".log");
    segments.rfind(of_groups).unwrap().clone()
}

/// A bit is flipped in the newest commits. Recovery truncates them and all later ones, so messages
/// are consumed again for no visible reason.
#[test]
fn truncated_commits_are_reported_with_their_offsets() {
    for release in ["0.10.2.2", "2.8.2", "3.9.2", "4.4.0"] {
        let mut case = undamaged(release);
        let asked = harness_options(&case);
        let whole = read_consumer_offsets(&case, &asked);
        assert!(findings_with_id(&whole, "k-commits-cut").is_empty());
        assert!(findings_with_id(&whole, "k-positions-gone").is_empty());
        let path = newest_commits(&case);
        let log = case.unpacked.files.get_mut(&path).unwrap();
        let middle = log.len() / 2;
        log[middle] ^= 1;
        let cut = read_consumer_offsets(&case, &asked);
        let (before, after) = (offsets_of(&whole), offsets_of(&cut));
        let (mut groups, mut unknown) = (BTreeSet::new(), 0);
        for row in &cut.groups {
            let Some(again) = row.next.again else {
                continue;
            };
            let key = (row.group.clone(), row.topic.clone(), row.queue_id);
            let had = before[&key].unwrap().min(row.broker_offset.unwrap());
            assert_eq!(row.consumer_offset, Some(again.from_offset));
            unknown += usize::from(again.from_offset + again.messages as i64 != had);
            groups.insert(&row.group);
        }
        // The contents of the corrupt batch are unknown. It has at most three commits.
        assert!(unknown <= 3, "{release}");
        assert_ne!(before, after, "{release}: nothing was committed there");
        let told = findings_with_id(&cut, "k-commits-cut");
        let told = told.iter().filter_map(|finding| finding.facts.get("group"));
        let told: BTreeSet<String> = told.map(ToString::to_string).collect();
        assert!(told.iter().eq(groups), "{release}: {told:?}");
    }
}

/// The consumers were offline for a month, and the broker deletes their offsets minutes after
/// startup.
#[test]
fn offsets_that_expire_after_startup_are_reported() {
    const DAY: i64 = 86_400_000;
    let case = undamaged("3.9.2");
    let expiring = |at: Option<i64>, minutes: &str| {
        let mut asked = RecoveryOptions {
            at,
            ..harness_options(&case)
        };
        let key = "offsets.retention.minutes".to_owned();
        asked.settings.insert(key, minutes.to_owned());
        let positions = read_consumer_offsets(&case, &asked);
        let rows = positions.groups.iter();
        let rows = rows
            .filter(|row| row.next.why.id.starts_with("k-expires"))
            .count();
        assert_eq!(
            findings_with_id(&positions, "k-positions-expire").is_empty(),
            rows == 0
        );
        rows
    };
    let now = case.golden["now"].as_i64().unwrap();
    let month = Some(now + 30 * DAY);
    assert!(expiring(month, "10080") > expiring(Some(now), "10080"));
    // The remaining commits have their own expiry time, as was usual up to 2.0.
    assert!(expiring(month, "10080") > expiring(month, "525600"));
    assert_eq!(expiring(None, "10080"), 0, "nobody said when");
}

/// Retention deleted records that a group had not read, or the log was truncated below its offset.
/// Offsets within the log are not reported.
#[test]
fn out_of_range_offsets_are_reported_with_the_cost_of_each_reset() {
    let mut case = undamaged("3.9.2");
    let asked = harness_options(&case);
    let of_orders = |positions: &ConsumerOffsets, id: &str| -> BTreeSet<String> {
        let told = findings_with_id(positions, id).into_iter();
        let told = told.filter(|told| fact(told, "queue").to_string().contains("orders-0"));
        told.map(|told| fact(told, "group").to_string()).collect()
    };
    let whole = read_consumer_offsets(&case, &asked);
    let inside = |row: &&GroupProgress| {
        (row.topic.as_str(), row.queue_id) == ("orders", 0) && row.next.offset.is_some()
    };
    let group = whole.groups.iter().filter(inside);
    let group = group.min_by_key(|row| row.consumer_offset).unwrap();
    let name = group.group.clone();
    assert!(!of_orders(&whole, "k-position-before-log").contains(&name));
    // Retention deleted all segments but the newest.
    let of_log = |path: &String| path.starts_with("orders-0/0");
    let newest = case.unpacked.files.keys().filter(|path| of_log(path));
    let newest = newest.max().unwrap().split('.').next().unwrap().to_owned();
    let begins: i64 = newest.trim_start_matches("orders-0/").parse().unwrap();
    assert!(group.consumer_offset.unwrap() < begins, "{group:?}");
    case.unpacked
        .files
        .retain(|path, _| !of_log(path) || path.starts_with(&newest));
    let cleaned = read_consumer_offsets(&case, &asked);
    assert!(of_orders(&cleaned, "k-position-before-log").contains(&name));
}

/// A producer died and its coordinator lost the transaction, so `read_committed` consumers are
/// blocked permanently.
#[test]
fn a_hanging_transaction_is_reported_and_a_recent_one_is_not() {
    let holds = |case: &Case| {
        case.golden["partitions"]["txn-0"]["lastStableOffset"]
            != case.golden["partitions"]["txn-0"]["logEndOffset"]
    };
    let mut cases = cases().into_iter();
    let mut case = cases
        .find(|case| case.release == "3.9.2" && holds(case))
        .unwrap();
    let asked = harness_options(&case);
    let of_txn = |positions: &ConsumerOffsets| {
        let told = findings_with_id(positions, "k-transaction-hangs");
        told.into_iter()
            .find(|finding| fact(finding, "topic").as_text() == Some("txn"))
            .cloned()
    };
    let told = of_txn(&read_consumer_offsets(&case, &asked)).unwrap();
    let stable = case.golden["partitions"]["txn-0"]["lastStableOffset"].as_i64();
    assert_eq!(fact(&told, "offset").as_number(), stable);
    // As the only partition in the directory, it has the latest write.
    case.unpacked
        .files
        .retain(|path, _| path.starts_with("txn-0") || !path.contains('/'));
    case.unpacked.dirs.retain(|path| path == "txn-0");
    assert_eq!(of_txn(&read_consumer_offsets(&case, &asked)), None);
}

/// KAFKA-16814: a partition without `partition.metadata` becomes stray, and its records are not
/// served.
#[test]
fn a_partition_without_a_topic_id_is_reported_if_the_version_treats_it_as_stray() {
    for (release, is_told) in [("2.8.2", false), ("4.4.0", true)] {
        let mut case = undamaged(release);
        let asked = harness_options(&case);
        let id = "k-no-topic-id";
        assert!(findings_with_id(&read_consumer_offsets(&case, &asked), id).is_empty());
        case.unpacked
            .files
            .remove("orders-0/partition.metadata")
            .unwrap();
        let positions = read_consumer_offsets(&case, &asked);
        let told = findings_with_id(&positions, id);
        assert_eq!(told.len(), usize::from(is_told));
        let files = told.iter().filter_map(|finding| finding.place.as_ref());
        assert!(
            files
                .into_iter()
                .all(|place| place.file.as_str() == "orders-0")
        );
        // Recovery and `check` report the same.
        let store = case.store();
        let started = analysed::recover(&store, &asked).outcome;
        assert_eq!(started.hazards().any(|told| told.id == id), is_told);
        let checked = check_without_plans(&store, &asked, &mut |_| {}).unwrap();
        assert_eq!(checked.findings.iter().any(|told| told.id == id), is_told);
    }
}

/// A volume of another cluster is mounted with the broker's own, as in bitnami-docker-kafka #205.
#[test]
fn a_directory_is_reported_only_if_it_is_from_another_cluster() {
    let case = undamaged("3.9.2");
    let beside = |cluster: &str| {
        findings_with_second_directory(&case, "k-other-cluster", |text| {
            text.replace("oracle-cluster-000000A", cluster)
        })
    };
    assert_eq!(beside("another-cluster-00000B"), 1);
    assert_eq!(beside("oracle-cluster-000000A"), 0);
}

/// Adds a copy of the log directory with a modified `meta.properties`, and counts the findings with
/// `id`.
fn findings_with_second_directory(case: &Case, id: &str, says: impl Fn(&str) -> String) -> usize {
    let mut dropped = Store::new("dropped");
    for (path, bytes) in &case.unpacked.files {
        for dir in ["data-1", "data-2"] {
            let is_theirs = dir == "data-2" && path == "meta.properties";
            let bytes = match is_theirs {
                true => says(&String::from_utf8_lossy(bytes)).into_bytes(),
                false => bytes.clone(),
            };
            dropped.insert(StorePath::new(&format!("{dir}/{path}")), Rc::new(bytes));
        }
    }
    let opened = input::SUPPORTED.open(dropped, &harness_options(case), &mut |_| {});
    let findings = opened.unwrap().findings.into_iter();
    findings.filter(|finding| finding.id == id).count()
}

/// KAFKA-16234: a disk was offline, its partitions were recreated on another disk, and then it came
/// back. The real loader throws `Duplicate log directories`.
#[test]
fn a_partition_in_two_directories_is_reported_unless_they_belong_to_different_brokers() {
    let case = undamaged("3.9.2");
    let id = "k-partition-twice";
    assert_eq!(findings_with_second_directory(&case, id, str::to_owned), 1);
    let of_another = |text: &str| {
        text.replace("node.id=", "node.id=9")
            .replace("broker.id=", "broker.id=9")
    };
    assert_eq!(findings_with_second_directory(&case, id, of_another), 0);
}

/// If the disk fills up during recovery, the real loader leaves an empty producer snapshot or a
/// temporary checkpoint file.
#[test]
fn traces_of_a_full_disk_are_reported_with_the_files_that_can_be_deleted() {
    let told = |case: &Case, id: &str| -> Vec<String> {
        let mut store = case.store();
        store.set_disk_usage(Some(storescope_bytes::store::DiskUsage {
            used: 100,
            free: 0,
        }));
        let findings = analysed::recover(&store, &harness_options(case))
            .outcome
            .findings;
        let findings = findings.into_iter().filter(|finding| finding.id == id);
        findings
            .map(|finding| finding.place.unwrap().file.as_str().to_owned())
            .collect()
    };
    let mut case = undamaged("3.9.2");
    let log = "orders-0/00000000000000000000.log";
    let dead = format!("{log}.deleted");
    let bytes = case.unpacked.files[log].clone();
    case.unpacked.files.insert(dead.clone(), bytes);
    assert!(told(&case, "k-half-written").is_empty() && told(&case, "k-may-go").is_empty());
    for left in [
        "orders-0/00000000000000000009.snapshot",
        "orders-0/leader-epoch-checkpoint.tmp",
    ] {
        case.unpacked.files.insert(left.to_owned(), Vec::new());
        assert_eq!(told(&case, "k-half-written"), [left]);
        assert_eq!(told(&case, "k-may-go"), [dead.as_str()]);
        case.unpacked.files.remove(left);
    }
}

#[test]
fn no_sentence_about_committed_offsets_has_an_empty_slot() {
    let cases = cases();
    let gaps = parallel_map(&cases, |case| {
        let positions = read_consumer_offsets(case, &harness_options(case));
        let languages = Language::ALL.into_iter();
        let mut lines = languages.flat_map(|language| lines(&positions, language));
        lines.find(|line| line.contains('{') || line.contains("finding.") || line.contains("next."))
    });
    assert_none(cases.iter().map(|case| case.name.clone()), gaps);
}
