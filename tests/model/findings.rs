//! Compares the kinds of finding with `findings.tsv`, which gives each one a recorded case that
//! produces it, or else a test that names it, or else `untested`. A test that checks only a
//! finding's wording does not count.
//!
//! `UPDATE_FINDINGS=1 cargo test --test integration model::` analyses all recorded cases, and
//! rewrites that file. It never adds a finding to the untested ones.

use crate::architecture::sources::sources;
use crate::support::any_case::{all_cases, open};
use crate::support::{parallel_map, root};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::{env, fs};
use storescope_language::Language;

const TABLE: &str = "tests/model/findings.tsv";
const UNTESTED: &str = "untested";
/// The number of untested findings. Never raise it: a new finding needs a case or a test.
const UNTESTED_COUNT: usize = 55;

/// Returns the ids of all findings. Another test makes sure that each has a text.
fn all_ids() -> BTreeSet<&'static str> {
    let keys = Language::English.texts().map(|(key, _)| key);
    let ids = keys.filter_map(|key| key.strip_prefix("finding."));
    // Another test loads the texts of the example broker.
    ids.filter(|id| !id.contains('.') && !id.starts_with("toy-"))
        .collect()
}

/// Returns the ids that `recover`, `check`, `offsets` and `plan` report for a case.
fn ids_of_case(path: &str) -> BTreeSet<String> {
    let analysis = open(path);
    // A broker that does not start has no offsets, and input without a store has no plans.
    let offsets = analysis.consumer_offsets(&mut drop).ok();
    let outcome = &analysis.startup(&mut drop).unwrap().outcome;
    let mut values = vec![
        json!(outcome.findings),
        json!(analysis.check(&mut drop).unwrap().findings),
        json!(offsets.map(|offsets| &offsets.findings)),
        json!(analysis.plans(&mut drop).ok()),
    ];
    let mut ids = BTreeSet::new();
    while let Some(value) = values.pop() {
        if value.get("severity").is_some() {
            ids.extend(value["id"].as_str().map(str::to_owned));
        }
        match value {
            Value::Array(items) => values.extend(items),
            Value::Object(members) => values.extend(members.into_values()),
            _ => {}
        }
    }
    ids
}

/// Returns true if a test's source has the id, or the key of one of its texts.
fn names(source: &str, id: &str) -> bool {
    source.contains(&format!("\"{id}\"")) || source.contains(&format!(".{id}\""))
}

fn untested_ids(table: &str) -> BTreeSet<&str> {
    let rows = table.lines().map(|line| line.split_once('\t').unwrap());
    rows.filter(|(_, place)| *place == UNTESTED)
        .map(|(id, _)| id)
        .collect()
}

/// Writes the table. It prefers the small cases, which `all_cases` lists first.
fn update_table(tests: &BTreeMap<String, String>) {
    let paths = all_cases();
    let produced = parallel_map(&paths, |path| ids_of_case(path));
    let row = |id: &str| {
        let mut cases = paths.iter().zip(&produced);
        let case = cases
            .find(|(_, ids)| ids.contains(id))
            .map(|(path, _)| path);
        let test = || tests.iter().find(|(_, source)| names(source, id));
        let place = case.or_else(|| Some(test()?.0));
        format!("{id}\t{}\n", place.map_or(UNTESTED, String::as_str))
    };
    let rows = String::from_iter(all_ids().into_iter().map(row));
    let previous = fs::read_to_string(root().join(TABLE)).unwrap();
    let added = &untested_ids(&rows) - &untested_ids(&previous);
    assert!(added.is_empty(), "add a case or a test for {added:?}");
    fs::write(root().join(TABLE), rows).unwrap();
}

#[test]
fn every_kind_of_finding_has_a_case_or_a_test_or_is_listed_as_untested() {
    let tests = ["crates", "tests"].into_iter().flat_map(sources);
    let tests = BTreeMap::from_iter(tests.filter(|(name, _)| name.contains("tests/")));
    if env::var_os("UPDATE_FINDINGS").is_some() {
        update_table(&tests);
    }
    let table = fs::read_to_string(root().join(TABLE)).unwrap();
    let rows = Vec::from_iter(table.lines().map(|line| line.split_once('\t').unwrap()));
    let listed = BTreeSet::from_iter(rows.iter().map(|(id, _)| *id));
    let unmatched = &listed ^ &all_ids();
    assert!(
        unmatched.is_empty(),
        "add or remove in {TABLE}: {unmatched:?}"
    );
    let untested = untested_ids(&table).len();
    assert!(
        untested <= UNTESTED_COUNT,
        "the list of untested findings may only shrink: add a case or a test"
    );
    assert_eq!(untested, UNTESTED_COUNT, "lower UNTESTED_COUNT");

    let places = BTreeSet::from_iter(rows.iter().map(|(_, place)| *place));
    let is_case = |place: &&str| *place != UNTESTED && !place.ends_with(".rs");
    let paths = Vec::from_iter(places.into_iter().filter(is_case));
    let produced = parallel_map(&paths, |path| ids_of_case(path));
    let produced = BTreeMap::from_iter(paths.into_iter().zip(produced));
    let holds = |(id, place): &(&str, &str)| match produced.get(place) {
        Some(ids) => ids.contains(*id),
        None if *place == UNTESTED => !tests.values().any(|source| names(source, id)),
        None => tests.get(*place).is_some_and(|source| names(source, id)),
    };
    let wrong = Vec::from_iter(rows.iter().filter(|row| !holds(row)));
    assert!(
        wrong.is_empty(),
        "these rows of {TABLE} are wrong: {wrong:#?}"
    );
}
