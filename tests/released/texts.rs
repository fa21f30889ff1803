//! The constant of a text that is no longer shown still leads to that text.

use storescope::language::{Language, keys};

#[test]
fn a_retired_key_keeps_its_meaning() {
    for (key, text) in [
        (keys::CHECK_ERROR, "error"),
        (keys::REPORT_SAVE, "Save as .html"),
        (keys::PROBLEMS_COLUMN_COUNT, "Count"),
    ] {
        assert_eq!(Language::English.text(key), text);
    }
}

#[test]
fn a_finding_that_only_saved_results_have_is_still_worded() {
    let id = "positions-in-rocksdb";
    let text = Language::English.find(&format!("finding.{id}")).unwrap();
    assert!(text.starts_with("The committed offsets are unknown."));
}
