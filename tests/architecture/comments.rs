//! Checks that comments are no wider than the code, since rustfmt does not wrap them.

use super::sources::{ALL_CODE, sources};

const MAX_WIDTH: usize = 100;

/// Returns true for a table, an aligned layout or a single long word, none of which can be wrapped.
fn is_preformatted(comment: &str) -> bool {
    let text = comment.trim_start_matches(['/', '!']);
    let text = text.strip_prefix(' ').unwrap_or(text);
    text.starts_with(['|', ' ']) || text.contains("   ") || !text.contains(' ')
}

#[test]
fn comments_are_wrapped_at_the_width_of_the_code() {
    let mut too_wide = Vec::new();
    for (name, text) in ALL_CODE.into_iter().flat_map(sources) {
        for (number, line) in (1..).zip(text.lines()) {
            let comment = line.trim_start();
            if comment.starts_with("//")
                && line.chars().count() > MAX_WIDTH
                && !is_preformatted(comment)
            {
                too_wide.push(format!("{name}:{number}"));
            }
        }
    }
    assert!(too_wide.is_empty(), "{too_wide:#?}");
}
