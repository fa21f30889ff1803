//! Every RocketMQ case matches the real broker: whether it starts, its state after `load()` and
//! after dispatch, and every decoded message.

use super::support::case::Case;
use super::support::{
    assert_few_skipped, assert_none, cases, cases_of_all_layouts, compare, parallel_map,
    recover_with_state, recovery_options, store_of, store_with_varied_threads,
};
use serde_json::Value;
use storescope_model::result::outcome::{EndKind, Outcome, StartupEnd};

/// The number of cases that storescope may exclude from the comparison by reporting a corrupt
/// RocksDB table.
const MAX_CORRUPT_TABLES: usize = 3;

/// Returns true if `load()` returned true, even if the broker hangs afterwards.
fn starts(end: &StartupEnd) -> bool {
    end.kind == EndKind::Started || end.kind == EndKind::Hangs && end.after_load
}

/// Whether the real broker reads a corrupt table during startup depends on timing, so storescope
/// reports a limit instead of a prediction.
fn has_corrupt_table(outcome: &Outcome) -> bool {
    outcome.limits().any(|limit| limit.id == "rocksdb-table")
}

fn disagreement(case: &Case, outcome: &Outcome) -> Option<String> {
    let threw = !case.golden["reput"]["exception"].is_null();
    if starts(&outcome.end) != (case.starts() && !threw) {
        return Some(format!(
            "the broker starts: {}, ours: {:?}",
            case.starts(),
            outcome.end
        ));
    }
    compare::states(&case.golden, outcome.state.as_ref().unwrap())
}

fn dump_disagreement(case: &Case) -> Option<String> {
    let want = Value::from(case.dump()?);
    let mut got = Vec::new();
    let (store, asked) = (store_of(case.store()), recovery_options(case));
    crate::contents::messages::dump(&store, &asked, |line| got.push(line)).unwrap();
    compare::difference(&want, &Value::from(got), "line")
}

#[test]
fn every_startup_matches_the_real_broker() {
    let (excused, cases): (Vec<Case>, Vec<Case>) = cases_of_all_layouts()
        .into_iter()
        .partition(Case::is_excused);
    let excused: Vec<String> = excused.iter().map(Case::label).collect();
    assert_few_skipped("the harness ran out of memory", &excused, 0);
    let (skipped, differences): (Vec<_>, Vec<_>) = parallel_map(&cases, |case| {
        let store = store_with_varied_threads(case.store());
        let outcome = recover_with_state(&store, &recovery_options(case)).outcome;
        if has_corrupt_table(&outcome) {
            (Some(case.label()), None)
        } else {
            (None, disagreement(case, &outcome))
        }
    })
    .into_iter()
    .unzip();
    assert_none(cases.iter().map(Case::label), differences);
    let skipped: Vec<String> = skipped.into_iter().flatten().collect();
    assert_few_skipped("a RocksDB table is corrupt", &skipped, MAX_CORRUPT_TABLES);
}

#[test]
fn every_message_is_read_as_the_real_decoder_reads_it() {
    let cases = cases();
    assert!(
        cases.iter().filter(|case| case.dump().is_some()).count() > 20,
        "dumps are there"
    );
    assert_none(
        cases.iter().map(Case::label),
        parallel_map(&cases, dump_disagreement),
    );
}

#[test]
fn a_difference_is_named_by_its_path() {
    let golden = serde_json::json!({"load": {"result": true}, "afterLoad": {"a": [1, 2]}, "afterReput": {"a": "same"}});
    let ours = serde_json::json!({"load": {"result": true}, "afterLoad": {"a": [1, 2]}, "afterReput": {"a": [1, 3]}});
    assert_eq!(compare::states(&golden, &golden), None);
    assert_eq!(
        compare::states(&golden, &ours).unwrap(),
        "afterReput.a[1]: want 2, got 3"
    );
}
