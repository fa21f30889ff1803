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
