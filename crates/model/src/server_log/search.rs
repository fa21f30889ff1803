//! Finds a template anywhere in a log entry. Unlike `template`, it ignores spaces, line breaks and
//! case, and accepts a value that was blanked out, because pasted logs are wrapped and edited.
//!
//! | slot | value |
//! |---|---|
//! | `{path}`, `{value}` | Text that may contain spaces |
//! | `{percent}` | A ratio such as `0.94`, as a percentage. Of several, the largest counts. |
//! | any other name | One word |
//! | `*`, `#` | Any text, or a number. It is not captured. |

use crate::{Fact, Facts};
use memchr::memmem;
use std::ops::Range;

const SLOTS_WITH_SPACES: [&str; 2] = ["path", "value"];
const NUMBER: &str = "#";
const MAX_NUMBER_BYTES: usize = 24;
const MAX_VALUE_BYTES: usize = 400;
/// The limit on the beginnings that are tried keeps the search linear in a long entry.
const MAX_ATTEMPTS: usize = 64;

/// The text of an entry, prepared for searching.
pub(super) struct SearchText<'t> {
    text: &'t str,
    pub compact: Vec<u8>,
}

impl<'t> SearchText<'t> {
    pub fn new(text: &'t str) -> Self {
        let compact = compact(text);
        Self { text, compact }
    }

    /// Returns the offset in the text of the byte at `index` in its compact form.
    fn offset(&self, index: usize) -> usize {
        let mut kept = self
            .text
            .bytes()
            .enumerate()
            .filter(|(_, byte)| is_kept(*byte));
        kept.nth(index)
            .map_or(self.text.len(), |(offset, _)| offset)
    }

    /// Returns true if the byte at `index` in the compact form is a small letter after a letter.
    fn is_inside_word(&self, index: usize) -> bool {
        let (before, after) = self
            .text
            .split_at_checked(self.offset(index))
            .unwrap_or_default();
        before.ends_with(|letter: char| letter.is_ascii_alphabetic())
            && after.starts_with(char::is_lowercase)
    }

    fn slice(&self, range: Range<usize>) -> &'t str {
        let range = self.offset(range.start)..self.offset(range.end);
        self.text.get(range).unwrap_or_default().trim()
    }
}

fn is_kept(byte: u8) -> bool {
    !matches!(byte, b' ' | b'\n' | b'`')
}

fn compact(text: &str) -> Vec<u8> {
    let mut bytes = text.to_ascii_lowercase().into_bytes();
    bytes.retain(|byte| is_kept(*byte));
    bytes
}

/// A template, as compact literal texts with the names of the slots around them.
pub(super) struct Fragment {
    /// Each literal with the slots before it.
    pieces: Vec<(Vec<String>, Vec<u8>)>,
    trailing_slots: Vec<String>,
    /// True if the template begins with a capital, so that it cannot begin inside a word.
    begins_word: bool,
}

impl Fragment {
    /// Parses the first line of a template. `$STORE/{path}` captures the entire path.
    pub fn parse(template: &str) -> Self {
        let line = normalize(template.lines().next().unwrap_or_default())
            .replace("$STORE/{path}", "{path}")
            .replace("$STORE", "{}")
            .replace("{loader} ", "")
            .replace('#', "{#}")
            .replace('*', "{}");
        let (mut pieces, mut slots) = (Vec::new(), Vec::new());
        for part in line.split_inclusive('}') {
            let (literal, slot) = part.split_once('{').unwrap_or((part, ""));
            let literal = compact(literal);
            if !literal.is_empty() {
                pieces.push((std::mem::take(&mut slots), literal));
            }
            slots.extend(slot.strip_suffix('}').map(str::to_owned));
        }
        Self {
            pieces,
            trailing_slots: slots,
            begins_word: line.starts_with(char::is_uppercase),
        }
    }

    /// Yields the compact literal texts, which every matching entry contains.
    pub(crate) fn literals(&self) -> impl Iterator<Item = &[u8]> {
        self.pieces.iter().map(|(_, literal)| literal.as_slice())
    }

    /// Returns the range of the first match in the text, and the values of the slots.
    pub fn find(&self, text: &SearchText<'_>) -> Option<(Range<usize>, Facts)> {
        let starts = memmem::find_iter(&text.compact, self.literals().next()?);
        let literals = starts.take(MAX_ATTEMPTS).find_map(|start| {
            let literals = self.place_literals(&text.compact, start)?;
            (!self.begins_word || !text.is_inside_word(start)).then_some(literals)
        })?;
        let (first, last) = (literals.first()?, literals.last()?);
        let span = text.offset(first.start)..text.offset(last.end);

        let mut facts = Facts::new();
        let mut previous_end = None;
        for ((slots, _), literal) in self.pieces.iter().zip(&literals) {
            match previous_end {
                Some(end) => capture(&mut facts, slots, text.slice(end..literal.start)),
                None => capture_leading(&mut facts, slots, text.text.get(..span.start)?),
            }
            previous_end = Some(literal.end);
        }
        if let Some(slot) = self.trailing_slots.first() {
            capture_value(
                &mut facts,
                slot,
                trailing_value(slot, text.text.get(span.end..)?),
            );
        }
        let matched = text.text.get(span.clone())?.trim_end();
        Some((span.start..span.start.saturating_add(matched.len()), facts))
    }

    /// Returns the range of each literal, if the first one is at `start`.
    fn place_literals(&self, compact: &[u8], start: usize) -> Option<Vec<Range<usize>>> {
        let mut from = start;
        let place = |(slots, literal): &(Vec<String>, Vec<u8>)| {
            let max_gap = match slots.as_slice() {
                [slot] if slot == NUMBER => MAX_NUMBER_BYTES,
                _ => MAX_VALUE_BYTES,
            };
            let rest = compact.get(from..)?;
            let near = rest.get(..max_gap.saturating_add(literal.len()));
            let at = from.saturating_add(memmem::find(near.unwrap_or(rest), literal)?);
            from = at.saturating_add(literal.len());
            Some(at..from)
        };
        self.pieces.iter().map(place).collect()
    }
}

/// Captures the slots with which a template begins, from the text before its first literal.
fn capture_leading(facts: &mut Facts, slots: &[String], before: &str) {
    let line = before.trim_end().rsplit('\n').next().unwrap_or_default();
    let value = line.rsplit(": ").next().unwrap_or_default();
    let last_word = value.rsplit(' ').next().unwrap_or_default();
    match slots {
        [slot] if !SLOTS_WITH_SPACES.contains(&slot.as_str()) => {
            capture_value(facts, slot, last_word);
        }
        _ => capture(facts, slots, value),
    }
}

/// Gives each slot one word from the end of `text`, and the first slot the rest.
fn capture(facts: &mut Facts, slots: &[String], mut text: &str) {
    let Some((first, others)) = slots.split_first() else {
        return;
    };
    for slot in others.iter().rev() {
        let (rest, word) = text.rsplit_once([' ', '\n']).unwrap_or(("", text));
        capture_value(facts, slot, word);
        text = rest;
    }
    capture_value(facts, first, text);
}

/// Returns the value of a slot that ends its template.
fn trailing_value<'t>(slot: &str, rest: &'t str) -> &'t str {
    let ends: &[&str] = match SLOTS_WITH_SPACES.contains(&slot) {
        true => &["\n", " (", " -> ", ": ", " | ", " at ", "\""],
        false => &["\n", " ", "(", ",", "]", "\""],
    };
    let value = ends.iter().fold(rest, |rest, end| {
        rest.split_once(end).map_or(rest, |(value, _)| value)
    });
    value.trim_end_matches(['.', ',', ':'])
}

/// Stores a value, unless it is not plausible because the user has edited the line.
fn capture_value(facts: &mut Facts, slot: &str, value: &str) {
    let is_blanked = !value.contains(char::is_alphanumeric);
    let is_split = value.contains([' ', '\n']) && !SLOTS_WITH_SPACES.contains(&slot);
    if slot.is_empty() || slot == NUMBER || is_blanked || is_split || value.len() > MAX_VALUE_BYTES
    {
        return;
    }
    let number = value.parse::<i64>().ok();
    let number = number.filter(|number| number.to_string() == value);
    let fact = match slot {
        "percent" => {
            let earlier = facts.get(slot).and_then(Fact::as_number);
            percent_of(value).max(earlier).map(Fact::from)
        }
        _ => Some(number.map_or_else(|| Fact::text(value.replace('\n', " ")), Fact::from)),
    };
    facts.extend(fact.map(|fact| (slot.to_owned().into(), fact)));
}

fn percent_of(ratio: &str) -> Option<i64> {
    let ratio: f64 = ratio.replace(',', ".").parse().ok()?;
    format!("{:.0}", ratio * 100.0).parse().ok()
}

/// Collapses white space and control characters, and turns Windows paths into Unix ones.
pub(super) fn normalize(line: &str) -> String {
    let line = line.trim();
    let is_plain = line
        .bytes()
        .all(|byte| matches!(byte, b' '..=b'[' | b']'..=b'~'));
    if is_plain && !line.contains("  ") {
        return line.to_owned();
    }
    let mut normal = String::with_capacity(line.len());
    for word in line.split(|letter: char| letter.is_whitespace() || letter.is_control()) {
        if !word.is_empty() {
            normal.push_str(word);
            normal.push(' ');
        }
    }
    normal.pop();
    normal.replace('\\', "/")
}
