//! Finds a text in printed output by its key, so that tests of behaviour do not depend on the
//! wording.

use storescope_language::Language;
use storescope_model::Facts;

/// Returns true if `output` contains the English text `key`, with any values in its slots.
pub fn shows(output: &str, key: &str) -> bool {
    shows_with(output, key, &Facts::new())
}

/// Returns true if `output` contains the English text `key` filled with `facts`. A slot without a
/// fact matches anything. Line breaks and Markdown emphasis are ignored. Panics if there is no such
/// text, so that a negative assertion cannot go stale.
pub fn shows_with(output: &str, key: &str, facts: &Facts) -> bool {
    assert!(Language::English.find(key).is_some(), "no text {key}");
    let expected = normalize(&Language::English.sentence(key, facts).to_string());
    let output = normalize(output);
    let mut rest = output.as_str();
    // An empty slot is rendered as `{name}`, so every second part is a slot's name.
    expected.split(['{', '}']).step_by(2).all(|part| {
        rest.split_once(part)
            .map(|(_, after)| rest = after)
            .is_some()
    })
}

fn normalize(text: &str) -> String {
    let text = text.replace("**", "").replace('`', "");
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}
