//! Every case matches the real broker, and every rule affects some case.

use super::support;
use super::support::Recover;
use super::support::kafka::{Case, KafkaCase, case, cases};
use super::support::{
    assert_none, compare, parallel_map, recover_with_state, store_with_varied_threads,
};
use crate::Kafka;
use crate::release::Release;
use crate::rules;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use storescope_model::Outcome;
use storescope_model::broker::StoreBrowser;
use storescope_model::result::outcome::EndKind;

/// Compares the state after loading, the bytes of every file, and `afterClose`, which is what a
/// clean shutdown writes.
#[test]
fn every_startup_and_shutdown_matches_the_real_broker() {
    let cases = cases();
    let closed = cases
        .iter()
        .filter(|case| !case.golden["afterClose"].is_null());
    assert!(closed.count() > 300, "the stop is compared too");
    let found = parallel_map(&cases, |case| {
        let store = store_with_varied_threads(case.unpacked.clone());
        let outcome = recover_with_state(&store, &case.recovery_options()).outcome;
        // The harness loads the logs without the rest of the broker, so it also runs Kafka 4 on a
        // directory of ZooKeeper mode.
        let lacks_kraft = outcome.end.rule.as_deref() == Some("k-zookeeper-removed");
        if (outcome.end.kind == EndKind::Started || lacks_kraft) != case.starts() {
            return Some(format!(
                "starts: {}, ours: {:?}",
                case.starts(),
                outcome.end
            ));
        }
        case.difference(outcome.state.as_ref().unwrap())
    });
    assert_none(cases.iter().map(|case| case.label()), found);
}

/// Covers what random cases rarely produce: a negative count, non-ASCII digits, a 0.7 file, and a
/// transaction index after a clean shutdown.
#[test]
fn rare_damage_ends_as_it_does_for_the_real_broker() {
    let cases = support::kafka::of_subject("rare");
    assert!(!cases.is_empty());
    let found = parallel_map(&cases, |case| {
        case.difference(&case.recover().state.unwrap())
    });
    assert_none(cases.iter().map(Case::label), found);
}

#[test]
fn every_batch_is_read_as_the_real_classes_read_it() {
    let cases = cases();
    let found = parallel_map(&cases, |case| {
        let mut got = Vec::new();
        Kafka
            .dump_log_as_json(&case.store(), &case.recovery_options(), &mut |line| {
                got.push(line)
            })
            .unwrap();
        compare::difference(&Value::from(case.dump()), &Value::from(got), "line")
    });
    assert_none(cases.iter().map(|case| case.label()), found);
}

fn rules_in(outcome: &Outcome) -> BTreeSet<String> {
    let steps = outcome.trace.steps.iter();
    steps.map(|step| step.rule.clone().into_owned()).collect()
}

fn difference_without(case: &Case, rule: &str) -> Option<String> {
    let release = Release::parse(&case.release).unwrap();
    let recovered = crate::analysis::recover_without(
        &case.store(),
        &case.recovery_options(),
        release,
        true,
        Some(rule),
        &mut |_| {},
    );
    case.difference(recovered.unwrap().outcome.state.as_ref().unwrap())
}

#[test]
fn every_rule_fires_and_without_any_one_of_them_some_case_comes_out_differently() {
    let cases = cases();
    let firing = parallel_map(&cases, |case| rules_in(&case.recover()));
    let mut where_it_fires: BTreeMap<&str, Vec<&Case>> = BTreeMap::new();
    for (case, fired) in cases.iter().zip(&firing) {
        for rule in fired {
            assert!(
                rules::ALL.iter().any(|row| row.id == rule),
                "{}: {rule} is no row",
                case.label()
            );
            where_it_fires.entry(rule.as_str()).or_default().push(case);
        }
    }
    // The rules of the KRaft metadata log are covered in `cluster_image.rs`.
    let ids = rules::ALL.iter().map(|rule| rule.id);
    let ids: Vec<&str> = ids.filter(|id| !id.starts_with("k.raft-")).collect();
    let silent: Vec<&&str> = ids
        .iter()
        .filter(|id| !where_it_fires.contains_key(**id))
        .collect();
    let idle: Vec<Option<&str>> = parallel_map(&ids, |rule| {
        let fires_in = where_it_fires.get(rule).map_or(&[][..], Vec::as_slice);
        let matters = fires_in
            .iter()
            .any(|case| difference_without(case, rule).is_some());
        (!matters).then_some(*rule)
    });
    let idle: Vec<&str> = idle.into_iter().flatten().collect();
    assert!(
        silent.is_empty() && idle.is_empty(),
        "in no case: {silent:?}\ncan be taken out: {idle:?}"
    );
}

/// A truncated index stops 0.8, is rebuilt by 0.10, and is not checked from 2.3 on.
#[test]
fn the_old_versions_start_or_refuse_by_their_own_rules() {
    let refused = case("0.8.2.2", "index-cut").recover();
    assert_eq!(refused.end.rule.as_deref(), Some("k.index-refused"));
    let rebuilt = case("0.10.2.2", "index-cut").recover();
    assert_eq!(rebuilt.end.kind, EndKind::Started);
    let kept = case("2.8.2", "index-cut").recover();
    assert!(!rules_in(&kept).contains("k.index-corrupt"), "nobody looks");
}
