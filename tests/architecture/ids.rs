//! Checks that findings, repairs and texts are named by constants, so that a misspelt id or key
//! does not compile, and that every id has a text.

use super::sources::{PRODUCT, sources, sources_without_tests};
use std::collections::BTreeSet;
use storescope_language::Language;

/// Code that is followed by the id of a finding or a repair, without white space.
const BEFORE_AN_ID: &[&str] = &[
    "Finding::new(",
    "startup_blocker(",
    "add_hazard(",
    "Repair::new(",
    "finding.id==",
    "finding.id!=",
    "hazard.id==",
    "hazard.id!=",
    "repair.id==",
    "repair.id!=",
    "finding.id.as_str(){",
    "repair.id.as_str(){",
];

/// Code that is followed by a text key, without white space.
const BEFORE_A_KEY: &[&str] = &["language.text(", "language.plain(", "language.sentence("];

/// Returns the string literals that directly follow one of `prefixes`, outside comments and tests.
fn literals_after(prefixes: &[&str], source: &str) -> Vec<String> {
    let before_tests = source.split("#[cfg(test)]\nmod tests {").next().unwrap();
    let code: String = before_tests
        .lines()
        .filter(|line| !line.trim_start().starts_with("//"))
        .flat_map(str::split_whitespace)
        .collect();
    let rests = prefixes
        .iter()
        .flat_map(|prefix| code.split(prefix).skip(1));
    rests
        .filter_map(|rest| Some(rest.strip_prefix('"')?.split_once('"')?.0.to_owned()))
        .collect()
}

fn has_text(key: &str) -> bool {
    Language::English.find(key).is_some()
}

#[test]
fn findings_and_repairs_are_named_by_constants() {
    let mut found = Vec::new();
    for (name, source) in sources_without_tests(&PRODUCT) {
        if !name.ends_with("/fixture.rs") {
            let literals = literals_after(BEFORE_AN_ID, &source).into_iter();
            found.extend(literals.map(|id| format!("{name}: {id}")));
        }
    }
    assert!(found.is_empty(), "use constants of `ids`: {found:#?}");
}

fn id_modules() -> impl Iterator<Item = String> {
    let modules = ["model/src/ids/mod", "rocketmq/src/ids", "kafka/src/ids"].into_iter();
    let files = modules.flat_map(|module| sources(&format!("crates/{module}.rs")));
    files.map(|(_, source)| source)
}

/// These modules may declare only repairs. A finding that is not in its table would have no effect,
/// and no test would check its texts.
#[test]
fn every_id_outside_the_table_of_findings_is_a_repair_with_a_text() {
    let mut ids: Vec<_> = id_modules()
        .flat_map(|source| literals_after(&["&str="], &source))
        .collect();
    assert!(!ids.is_empty());
    ids.retain(|id| !has_text(&format!("remedy.{id}")));
    assert!(ids.is_empty(), "{ids:#?}");
}

/// A finding belongs to a broker if only that broker's code reports it.
#[test]
fn shared_code_names_no_finding_of_a_broker() {
    let names = |source: &str| -> BTreeSet<String> {
        let is_in_name = |c: &char| c.is_ascii_uppercase() || *c == '_';
        let rests = source.split("ids::").skip(1);
        rests
            .map(|rest| rest.chars().take_while(is_in_name).collect())
            .collect()
    };
    let [kafka, rocketmq] = ["crates/kafka/src", "crates/rocketmq/src"].map(|broker| {
        let files = sources_without_tests(&[broker]).into_iter();
        files
            .flat_map(|(_, source)| names(&source))
            .collect::<BTreeSet<_>>()
    });
    // Shared code reports these, and one broker refers to them.
    let shared = ["PARTIAL_PERHAPS", "RECOVERY_INTERRUPTED", "SETTING_INVALID"];
    let (_, table) = &sources("crates/model/src/ids/findings.rs")[0];
    let mut owned = &kafka ^ &rocketmq;
    owned.retain(|name| table.contains(&format!(" {name} = ")) && !shared.contains(&&**name));
    assert!(owned.contains("K_METADATA_CUT") && owned.contains("LOG_HOLE"));
    for (path, source) in sources_without_tests(&PRODUCT) {
        if !["/kafka/", "/rocketmq/", "/ids/"]
            .iter()
            .any(|part| path.contains(part))
        {
            assert_eq!(&names(&source) & &owned, BTreeSet::new(), "{path}");
        }
    }
}

#[test]
fn every_step_of_a_fetch_has_a_text() {
    let (_, source) = &sources("crates/kafka/src/contents/look_up/steps.rs")[0];
    let mut ids = literals_after(&["&str="], source);
    assert!(!ids.is_empty());
    ids.retain(|id| !has_text(&format!("fetch.{id}")));
    assert!(ids.is_empty(), "{ids:#?}");
}

#[test]
fn texts_are_named_by_constants() {
    let mut found = Vec::new();
    for (name, source) in sources_without_tests(&PRODUCT) {
        let literals = literals_after(BEFORE_A_KEY, &source).into_iter();
        found.extend(literals.map(|key| format!("{name}: {key}")));
    }
    assert!(found.is_empty(), "use constants of `keys`: {found:#?}");
}

#[test]
fn a_literal_is_found_in_code_only() {
    let source = "Finding::new(\n    \"a\",\n// Repair::new(\"b\"\nfinding.id == ids::C";
    assert_eq!(literals_after(BEFORE_AN_ID, source), ["a"]);
}
