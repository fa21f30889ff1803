//! Runs `check` on a case's store, and provides assertions on its findings.

use crate::operations;
use analysed::case::StoreFiles;
use analysed::{case, recovery_options, store_of};
use std::collections::BTreeSet;
use storescope_bytes::store::Store;
use storescope_language::Language;
use storescope_model::Progress;
use storescope_model::broker::BadRequest;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::check_report::CheckReport;
use storescope_model::{Finding, Severity};
use storescope_view::text;

pub const LOG: &str = "commitlog/00000000000000000000";
pub const LAST_LOG: &str = "commitlog/00000000000000065536";
pub const QUEUE: &str = "consumequeue/TopicA/0/00000000000000000000";
pub const INDEX: &str = "index/20231114221320000";
/// The offset of the first entry in an index file with 100 slots. Entry 0 is never used.
pub const ENTRY_1: usize = 40 + 400 + 20;

/// Runs `check` on a store.
pub fn check(store: StoreFiles, asked: &RecoveryOptions) -> CheckReport {
    let mut told = 0;
    let checked = check_without_plans(&store_of(store), asked, &mut |progress| {
        assert!(progress.bytes <= progress.of);
        told += 1;
    });
    let mut checked = checked.unwrap_or_else(|bad| panic!("{bad}"));
    let read = checked.seen.messages + checked.seen.units + checked.seen.entries;
    assert!(told > 0 || read == 0, "nobody was told how far it is");
    text::fill_finding_sentences(&mut checked.findings);
    for finding in &checked.findings {
        assert!(!finding.sentence.contains('{'), "{}", finding.sentence);
        let chinese = Language::Chinese.plain(&format!("finding.{}", finding.id), &finding.facts);
        assert!(!chinese.contains('{'), "{chinese}");
    }
    checked
}

/// Modifies a cleanly shut down store, and checks it.
pub fn check_modified(change: impl FnOnce(&mut StoreFiles)) -> CheckReport {
    let case = case("clean-shutdown");
    let mut store = case.store();
    change(&mut store);
    check(store, &recovery_options(&case))
}

/// Checks the store of a 4.9.3 case.
pub fn check_case(name: &str) -> CheckReport {
    let case = case(name);
    check(case.store(), &recovery_options(&case))
}

/// Returns the bytes of one file for editing.
pub fn file<'u>(store: &'u mut StoreFiles, path: &str) -> &'u mut Vec<u8> {
    store
        .files
        .get_mut(path)
        .unwrap_or_else(|| panic!("{path}"))
}

/// Overwrites bytes in one file.
pub fn write(store: &mut StoreFiles, path: &str, at: usize, bytes: &[u8]) {
    file(store, path)[at..at + bytes.len()].copy_from_slice(bytes);
}

/// Overwrites an entry in the first file of the queue TopicA/0, which holds 16 entries.
pub fn write_queue_entry(store: &mut StoreFiles, number: usize, unit: (i64, i32, i64)) {
    let mut bytes = unit.0.to_be_bytes().to_vec();
    bytes.extend(unit.1.to_be_bytes());
    bytes.extend(unit.2.to_be_bytes());
    write(store, QUEUE, number * 20, &bytes);
}

/// Returns the first finding with an id. Panics if there is none.
pub fn find<'c>(checked: &'c CheckReport, id: &str) -> &'c Finding {
    let found = checked.findings.iter().find(|finding| finding.id == id);
    found.unwrap_or_else(|| panic!("no {id} in {:#?}", sentences(checked)))
}

/// Returns the findings as text, for failure messages.
pub fn sentences(checked: &CheckReport) -> Vec<String> {
    checked
        .findings
        .iter()
        .map(|finding| format!("{:?} {} {}", finding.severity, finding.id, finding.sentence))
        .collect()
}

/// Asserts that there is a finding with this id at exactly these bytes.
pub fn assert_found(checked: &CheckReport, id: &str, path: &str, offset: u64, length: u64) {
    let places: Vec<String> = checked
        .findings
        .iter()
        .filter(|finding| finding.id == id)
        .filter_map(|finding| finding.place.as_ref())
        .map(|place| format!("{} @{}+{}", place.file, place.offset, place.length))
        .collect();
    let wanted = format!("{path} @{offset}+{length}");
    assert!(
        places.contains(&wanted),
        "no {id} at {wanted}, but at {places:?}; in all {:#?}",
        sentences(checked)
    );
}

/// Returns the ids of the warnings and errors. Hazards are tested in
/// `crates/engine/src/tests/rocketmq/hazards.rs`.
pub fn kinds(checked: &CheckReport) -> BTreeSet<&str> {
    let grave = |finding: &&Finding| {
        finding.severity < Severity::Info && !finding.id.starts_with("hazard-")
    };
    let grave = checked.findings.iter().filter(grave);
    grave.map(|finding| finding.id.as_str()).collect()
}

/// Checks the store and counts its losses, without the plans that `Analysis::check` searches.
pub fn check_without_plans(
    store: &Store,
    options: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> Result<CheckReport, BadRequest> {
    let recovered = operations::recover(store, options, false, progress)?;
    let mut checked =
        operations::check_store_with_outcome(store, options, &recovered.outcome, progress)?;
    match operations::losses(store, &recovered, options, &mut drop, progress) {
        Ok(count) => checked.losses = count,
        Err(error) => checked.findings.push(Finding::failed_read(error)),
    }
    crate::input::add_failed_read_findings(store, &mut checked.findings);
    checked.findings.sort_by_key(|finding| finding.severity);
    Ok(checked)
}
