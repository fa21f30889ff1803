//! `Analysis::open` takes a path, as the crate's front page shows.

use storescope_engine::{Analysis, OpenError};
use storescope_model::broker::RecoveryOptions;

#[test]
fn a_missing_path_is_named_in_the_error() {
    let error = Analysis::open("no/such/store", &RecoveryOptions::default()).err();
    assert!(matches!(error, Some(OpenError::Unreadable { .. })));
    assert!(error.unwrap().to_string().starts_with("no/such/store: "));
}

#[test]
fn a_directory_without_a_store_has_no_verdict() {
    let directory = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
    std::fs::write(directory.path().join("notes.txt"), "not a store").unwrap();
    let analysis = Analysis::open(directory.path(), &RecoveryOptions::default()).unwrap();
    let outcome = analysis.outcome(&mut |_| {}).unwrap();
    let ids: Vec<&str> = outcome.findings.iter().map(|it| it.id.as_str()).collect();
    assert!(ids.contains(&"not-a-store"), "{ids:?}");
    let advice = analysis.advice().unwrap().unwrap();
    assert_eq!(advice.action.as_str(), "unknown");
}
