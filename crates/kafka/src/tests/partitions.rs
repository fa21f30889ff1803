//! Tests the partition list: each row matches the real log loader, and the worst come first, also
//! among thousands.

use super::support;
use super::support::Recover;
use super::support::kafka::{Case, KafkaCase, case, cases};
use super::support::{assert_none, parallel_map};
use serde_json::Value;
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::partition::{PartitionFate, PartitionVerdict};

fn partition<'o>(outcome: &'o Outcome, name: &str) -> &'o PartitionFate {
    let mut partitions = outcome.partitions.iter();
    let found = partitions.find(|partition| partition.name == name);
    found.unwrap_or_else(|| panic!("no {name}"))
}

/// Returns how many bytes the real loader removed from a partition's segments.
fn truncated_bytes(golden: &Value) -> u64 {
    let fates = golden["segmentFates"].as_array().unwrap();
    fates
        .iter()
        .map(|fate| fate["truncated"].as_u64().unwrap_or(0))
        .sum()
}

/// Compares the end offsets, the recovery point, the segments, the rebuilt indexes and the
/// truncated bytes.
#[test]
fn every_row_is_what_the_real_loader_made_of_the_partition() {
    let cases = cases();
    let found = parallel_map(&cases, |case| {
        let outcome = case.recover();
        let golden = case.golden["partitions"].as_array().unwrap();
        golden.iter().find_map(|golden| differs(golden, &outcome))
    });
    assert_none(cases.iter().map(|case| case.label()), found);
}

fn differs(golden: &Value, outcome: &Outcome) -> Option<String> {
    let name = golden["dir"].as_str().unwrap();
    let state = &golden["state"];
    let Some(row) = outcome.partitions.iter().find(|row| row.name == name) else {
        return (!state.is_null()).then(|| format!("{name} has no row"));
    };
    let ours = serde_json::json!({
        "logStartOffset": row.log_start.after,
        "logEndOffset": row.log_end.after,
        "recoveryPoint": row.recovery_point.after,
    });
    for (key, ours) in ours.as_object().unwrap() {
        if !state.is_null() && &state[key] != ours {
            return Some(format!("{name} {key}: {} is {ours} here", state[key]));
        }
    }
    if row.verdict == PartitionVerdict::Fails
        || row.verdict == PartitionVerdict::Offline
        || state.is_null()
    {
        return None;
    }
    let segments = state["segments"].as_array().map(Vec::len);
    let rebuilt = golden["rebuiltSegments"].as_array().map(Vec::len);
    let same = |real: Option<usize>, ours: u64| real.map(|n| n as u64) == Some(ours);
    if !same(segments, row.segments.after.unwrap().try_into().unwrap()) {
        return Some(format!("{name}: {segments:?} segments, {:?}", row.segments));
    }
    if !same(rebuilt, row.indexes_rebuilt) {
        return Some(format!(
            "{name}: rebuilt {rebuilt:?}, here {}",
            row.indexes_rebuilt
        ));
    }
    let (real, ours) = (truncated_bytes(golden), row.cut_bytes() + row.cut_zeros);
    (real != ours || (row.verdict == PartitionVerdict::Cut) != (row.cut_bytes() > 0))
        .then(|| format!("{name}: {real} bytes cut, here {ours}: {:?}", row.verdict))
}

#[test]
fn a_torn_tail_is_the_worst_row_and_says_how_far_the_log_goes_back() {
    let case = case("3.9.2", "torn-tail");
    let outcome = case.recover();
    let worst = &outcome.partitions[0];
    let golden = case.golden["partitions"].as_array().unwrap();
    let golden = golden
        .iter()
        .find(|golden| golden["dir"] == *worst.name)
        .unwrap();
    assert_eq!(worst.verdict, PartitionVerdict::Cut);
    assert_eq!(worst.cut_bytes() + worst.cut_zeros, truncated_bytes(golden));
    let end = golden["state"]["logEndOffset"].as_i64();
    assert_eq!((worst.log_end.before, worst.log_end.after), (end, end));
    assert!(
        outcome.partitions[1..]
            .iter()
            .all(|row| row.verdict > PartitionVerdict::Cut)
    );
    let (first, last) = worst.steps.unwrap();
    let steps = outcome.trace.steps.iter();
    let own = steps.filter(|step| (first..=last).contains(&step.number));
    for step in own {
        let place = step.place.as_ref().unwrap();
        assert!(place.file.as_str().starts_with(&worst.name), "{step:?}");
    }
}

#[test]
fn a_flipped_bit_sets_the_log_end_back_and_the_high_watermark_with_it() {
    let case = case("3.9.2", "crc-flip-first");
    let mut store = case.store();
    let before = case.recover().partitions[0].clone();
    let (topic, number) = before.name.rsplit_once('-').unwrap();
    let checkpoint = format!(
        "0\n1\n{topic} {number} {}\n",
        before.log_end.before.unwrap()
    );
    store.insert(
        StorePath::new("replication-offset-checkpoint"),
        Rc::new(checkpoint.into_bytes()),
    );
    let recovered = support::recover(&store, &case.recovery_options());
    let worst = partition(&recovered.outcome, &before.name);
    assert!(worst.log_end.before > worst.log_end.after, "{worst:?}");
    assert_eq!(worst.high_watermark.before, worst.log_end.before);
    assert_eq!(worst.high_watermark.after, worst.log_end.after);
}

#[test]
fn each_verdict_is_that_of_a_real_case() {
    let worst = |name: &str| case("3.9.2", name).recover().partitions[0].verdict;
    assert_eq!(worst("clean-zero-tail"), PartitionVerdict::Fails);
    assert_eq!(worst("epochs-garbage"), PartitionVerdict::Offline);
    assert_eq!(worst("clean-shutdown"), PartitionVerdict::NotRead);
    assert_eq!(worst("crash-undamaged"), PartitionVerdict::Kept);
    let stopped = case("3.9.2", "clean-zero-tail").recover();
    let failing = &stopped.partitions[0];
    let last = stopped
        .trace
        .steps
        .iter()
        .find(|step| Some(step.number) == failing.steps.map(|(_, last)| last));
    assert_eq!(failing.rule, stopped.end.rule);
    assert_eq!(last.map(|step| &step.rule), failing.rule.as_ref());
}

/// The partition's disk is gone or was not copied. The broker itself does not notice.
#[test]
fn a_partition_that_is_only_in_the_recovery_points_is_reported() {
    let case = case("3.9.2", "torn-tail");
    let absent = |outcome: &Outcome| {
        let mut findings = outcome.findings.iter();
        let found = findings.find(|finding| finding.id == "k-partitions-absent");
        found.map_or(0, |found| {
            found.facts.get("partitions").unwrap().as_number().unwrap()
        })
    };
    let whole = case.recover();
    let gone = &whole.partitions[0].name;
    let store = case.store();
    let mut left = store.emptied();
    for (path, file) in store.files() {
        if !path.as_str().starts_with(gone) {
            left.insert(path.clone(), file.clone());
        }
    }
    let count = |store: &Store| absent(&support::recover(store, &case.recovery_options()).outcome);
    assert_eq!(count(&left), absent(&whole) + 1);

    // `orders-19` is another partition than `orders-1`, and a folder that is being deleted is an
    // earlier one of that name. A future replica is the same one.
    for (suffix, more) in [
        ("9", 1),
        (".0123456789abcdef0123456789abcdef-delete", 1),
        (".0123456789abcdef0123456789abcdef-future", 0),
    ] {
        let mut store = left.clone();
        let segment = format!("{gone}{suffix}/00000000000000000000.log");
        store.insert(StorePath::new(&segment), Rc::new(Vec::new()));
        assert_eq!(count(&store), absent(&whole) + more, "{suffix}");
    }
}

/// Copies one real partition under `count` names.
fn replicate_partition(case: &Case, name: &str, count: usize) -> Store {
    let mut store = Store::new("logs");
    let prefix = format!("{name}/");
    for no in 0..count {
        for (path, bytes) in case.files() {
            if let Some(file) = path.strip_prefix(&prefix) {
                let path = StorePath::new(&format!("many-{no}/{file}"));
                store.insert(path, Rc::new(bytes.clone()));
            }
        }
    }
    store
}

#[test]
fn each_of_two_thousand_identical_partitions_is_truncated_like_a_single_one() {
    let case = case("3.9.2", "torn-tail");
    let worst = case.recover().partitions[0].clone();
    let asked = RecoveryOptions {
        release: case.recovery_options().release,
        ..RecoveryOptions::default()
    };
    let outcome = support::recover(&replicate_partition(&case, &worst.name, 2000), &asked).outcome;
    assert_eq!(outcome.partitions.len(), 2000);
    let mut rows = outcome.partitions.iter();
    assert!(rows.all(|row| row.verdict == PartitionVerdict::Cut && row.cut_bytes() == worst.cut_bytes()));
}
