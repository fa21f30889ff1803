//! The preview that is shown while a large log is read agrees with the complete recovery.

use crate::input;
use crate::operations;
use analysed::kafka::KafkaCase;
use analysed::{assert_none, cases, kafka, parallel_map, recovery_options, store_of};
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_language::Language;
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::preview::{StartupPreview, preview_file_filter};
use storescope_view::results::preview::sentences;

/// Compares both previews with the recovery: the one before the log is read, and the earlier one
/// from the file listing.
fn difference(store: &Store, asked: &RecoveryOptions) -> Option<String> {
    let outcome = operations::recover(store, asked, false, &mut |_| {}).unwrap();
    let outcome = outcome.outcome;
    let foreseen = input::model_for(store, asked)
        .steps_before_log_scan(store, asked)
        .unwrap();
    // If startup fails earlier, there is no step about the shutdown to compare the listing's
    // preview with.
    let has_looked = !foreseen.is_refused || foreseen.steps.len() > 1;
    let glanced =
        operations::preview_from_listing(listing_only(store), asked).filter(|_| has_looked);
    let at_a_glance = glanced.and_then(|glanced| preview_mismatch(&glanced, &outcome));
    preview_mismatch(&foreseen, &outcome).or(at_a_glance.map(|why| format!("at a glance: {why}")))
}

/// Returns the store as the page sees it while the browser is still listing its files.
fn listing_only(store: &Store) -> Store {
    let is_glanced_at = preview_file_filter(store.dirs().map(StorePath::as_str));
    let mut listed = store.clone();
    for (path, _) in store
        .files()
        .filter(|(path, _)| !is_glanced_at(path.as_str()))
    {
        listed.insert(path.clone(), Rc::new(Vec::new()));
    }
    listed
}

/// Checks that each step of the preview is a step of the recovery, and that a predicted refusal
/// happens.
fn preview_mismatch(foreseen: &StartupPreview, outcome: &Outcome) -> Option<String> {
    let alike = |told: &&storescope_model::Step| {
        let mut steps = outcome.trace.steps.iter();
        !steps.any(|step| step.rule == told.rule && step.facts == told.facts)
    };
    if let Some(told) = foreseen.steps.iter().find(alike) {
        return Some(format!("no such step: {} {:?}", told.rule, told.facts));
    }
    if foreseen.is_refused && outcome.end.kind != EndKind::Refused {
        return Some(format!("it is not refused: {:?}", outcome.end));
    }
    let is_missing = |told: &String| told.contains('{');
    let told = sentences(foreseen, Language::English);
    let told = told.iter().map(ToString::to_string).find(is_missing);
    told.map(|told| format!("a fact is missing: {told}"))
}

#[test]
fn the_preview_of_a_rocketmq_store_matches_the_recovery() {
    let cases = cases();
    let found = parallel_map(&cases, |case| {
        difference(&store_of(case.store()), &recovery_options(case))
    });
    assert_none(cases.iter().map(|case| case.label()), found);
}

#[test]
fn the_preview_of_a_kafka_directory_matches_the_recovery() {
    let cases = kafka::cases();
    let found = parallel_map(&cases, |case| {
        difference(&case.store(), &case.recovery_options())
    });
    assert_none(cases.iter().map(|case| case.label()), found);
}

/// The log directory is the root of a mounted disk.
#[test]
fn the_listing_preview_shows_a_directory_that_stops_kafka_and_no_byte_counts() {
    let mut dropped = Store::new("data");
    let segment = StorePath::new("kafka/orders-0/00000000000000000000.log");
    dropped.insert(segment, Rc::new(Vec::new()));
    let told = |dropped: &Store| {
        let glanced =
            operations::preview_from_listing(dropped.clone(), &RecoveryOptions::default()).unwrap();
        let rules = glanced.steps.iter().map(|step| step.rule.to_string());
        (
            rules.collect::<Vec<_>>().join(" "),
            glanced.is_refused,
            glanced.reads,
        )
    };
    assert_eq!(told(&dropped), ("k.flag-absent".to_owned(), false, None));
    dropped.insert_dir(StorePath::new("kafka/lost+found"));
    assert_eq!(
        told(&dropped),
        ("k.flag-absent k.dir-name".to_owned(), true, None)
    );
}

/// The file names suggest 0.10, which treats a corrupt checkpoint as empty. The batches may reveal
/// a version that exits instead.
#[test]
fn the_listing_preview_shows_only_the_shutdown_marker_if_the_version_is_uncertain() {
    let mut dropped = Store::new("kafka");
    for kind in ["log", "index", "timeindex"] {
        let path = StorePath::new(&format!("orders-0/00000000000000000000.{kind}"));
        dropped.insert(path, Rc::new(Vec::new()));
    }
    let checkpoint = StorePath::new("recovery-point-offset-checkpoint");
    dropped.insert(checkpoint, Rc::new(b"0\n2\norders 0".to_vec()));
    let glanced = operations::preview_from_listing(dropped, &RecoveryOptions::default()).unwrap();
    assert_eq!((glanced.steps.len(), glanced.is_refused), (1, false));
}

#[test]
fn unrelated_files_have_no_listing_preview() {
    let mut dropped = Store::new("holidays");
    dropped.insert(StorePath::new("2026/beach.jpg"), Rc::new(Vec::new()));
    assert_eq!(
        operations::preview_from_listing(dropped, &RecoveryOptions::default()),
        None
    );
}
