//! Looks up the page's texts by key in `crates/texts/data/`, so that the tests do not depend on
//! their wording.

use std::{fs, path::Path, sync::LazyLock};
use toml::Table;

static TEXTS: LazyLock<Table> = LazyLock::new(|| {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../crates/texts/data");
    let list = |folder| fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
    list(folder)
        .flat_map(list)
        .filter(|path| {
            path.extension()
                .is_some_and(|extension| extension == "toml")
        })
        .flat_map(|path| toml::from_str::<Table>(&fs::read_to_string(path).unwrap()).unwrap())
        .collect()
});

fn template(key: &str, language: &str, space: &str) -> &'static str {
    let text = TEXTS
        .get(&format!("{key}.on-page"))
        .or_else(|| TEXTS.get(key));
    let text = text.unwrap_or_else(|| panic!("there is no text {key}"));
    let parts = [text.get("lead"), Some(text), text.get("details")].into_iter();
    let parts = parts.filter_map(|part| part?.get(language)?.as_str());
    Vec::from_iter(parts).join(space).leak()
}

/// Returns the English text for `key`, with its slots and markup unchanged.
pub fn english(key: &str) -> &'static str {
    template(key, "en", " ")
}

/// Returns the Chinese text for `key`, with its slots and markup unchanged.
pub fn chinese(key: &str) -> &'static str {
    template(key, "zh", "")
}

/// Returns true if `shown` contains the English text for `key` with the given slot values. Any
/// other slot matches anything.
pub fn has_text(shown: &str, key: &str, slots: &[(&str, &str)]) -> bool {
    contains_template(shown, english(key), slots)
}

/// Asserts that [`has_text`] is true.
#[track_caller]
pub fn assert_text(shown: &str, key: &str, slots: &[(&str, &str)]) {
    assert!(
        has_text(shown, key, slots),
        "expected {key} = {:?} with {slots:?}, but the page shows {shown:?}",
        english(key)
    );
}

fn contains_template(shown: &str, template: &str, slots: &[(&str, &str)]) -> bool {
    const WILDCARD: &str = "\0";
    // An optional part matches anything.
    let pieces = template
        .split("[[")
        .map(|it| it.split_once("]]").map_or(it, |(_, after)| after));
    let template = Vec::from_iter(pieces).join(WILDCARD);
    // Literal text and slots alternate.
    let parts = template.split(['{', '}']).enumerate();
    let pattern: String = parts
        .map(|(index, part)| match index % 2 {
            0 => part.to_owned(),
            _ => fill_slot(part, slots).unwrap_or_else(|| WILDCARD.to_owned()),
        })
        .collect();
    let shown = normalize(shown);
    normalize(&pattern)
        .split(WILDCARD)
        .try_fold(shown.as_str(), |rest, part| Some(rest.split_once(part)?.1))
        .is_some()
}

/// Renders a slot such as `n:count message|messages`, or returns `None` if it has no value.
fn fill_slot(slot: &str, values: &[(&str, &str)]) -> Option<String> {
    let (name, format) = slot.split_once(':').unwrap_or((slot, ""));
    let (_, value) = values.iter().find(|(other, _)| *other == name)?;
    let (kind, forms) = format.split_once(' ').unwrap_or((format, ""));
    let (singular, plural) = forms.split_once('|').unwrap_or((forms, forms));
    let form = if *value == "1" { singular } else { plural };
    Some(match kind {
        "count" => format!("{value} {form}"),
        "plural" => form.to_owned(),
        _ => (*value).to_owned(),
    })
}

/// Removes markup and digit separators, and turns no-break spaces into spaces.
fn normalize(text: &str) -> String {
    text.replace(['*', '`', '\u{202f}'], "")
        .replace('\u{a0}', " ")
}

#[test]
fn a_template_matches_only_with_the_given_values_and_in_order() {
    let template = "**{n:count file|files}** in `{path}` {n:plural is|are} empty.";
    let matches = |shown, n| contains_template(shown, template, &[("n", n)]);
    assert!(matches("Note: 1\u{a0}file in a/b is empty.", "1"));
    assert!(matches("2\u{202f}000\u{a0}files in a/b are empty.", "2000"));
    assert!(!matches("3 files in a/b are empty.", "2"));
    assert!(!matches("They are empty. 2 files in a/b", "2"));
}
