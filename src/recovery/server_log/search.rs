//! Finds a template anywhere in a log entry. Unlike `template`, it tolerates unknown prefixes and
//! paths with spaces, which pasted logs often have.

use crate::recovery::{Fact, Facts};

/// The slots whose values may contain spaces. An unnamed slot may too.
const SLOTS_WITH_SPACES: [&str; 3] = ["", "path", "value"];

/// A prefix has fewer words than this. The limit keeps the search linear in a very long line.
const MAX_WORDS: usize = 40;

/// A template, as literal texts that are each followed by an optional slot.
pub(super) struct Fragment(Vec<(String, Option<String>)>);

impl Fragment {
    /// Parses the first line of a template. `$STORE/{path}` captures the entire path.
    pub fn parse(template: &str) -> Self {
        let line = normalize(template.lines().next().unwrap_or_default())
            .replace("$STORE/{path}", "{path}")
            .replace("$STORE", "{}")
            .replace("{loader} ", "")
            .replace(" #", " {}")
            .replace('*', "{}");
        let mut pieces = Vec::new();
        let mut rest = line.trim_end_matches("{}").trim();
        while let Some((literal, tail)) = rest.split_once('{')
            && let Some((name, after)) = tail.split_once('}')
        {
            pieces.push((literal.to_owned(), Some(name.to_owned())));
            rest = after;
        }
        if !rest.is_empty() {
            pieces.push((rest.to_owned(), None));
        }
        Self(pieces)
    }

    /// Returns the longest literal text, which every matching line contains.
    pub fn keyword(&self) -> &str {
        let literals = self.0.iter().map(|(literal, _)| literal.as_str());
        literals.max_by_key(|text| text.len()).unwrap_or_default()
    }

    /// Returns the index of the first line of `text` that matches, and the values of the slots.
    pub fn find(&self, text: &str) -> Option<(usize, Facts)> {
        if !text.contains(self.keyword()) {
            return None;
        }
        let lines = text.lines().enumerate();
        let mut lines = lines.filter(|(_, line)| line.contains(self.keyword()));
        lines.find_map(|(index, line)| {
            // The first literal can also occur before the match, so try each word as the beginning.
            let words = line.match_indices(' ').filter_map(|(at, _)| line.get(at..));
            let mut starts =
                std::iter::once(line).chain(words.map(str::trim_start).take(MAX_WORDS));
            Some((index, starts.find_map(|rest| self.find_in_line(rest))?))
        })
    }

    fn find_in_line(&self, line: &str) -> Option<Facts> {
        let mut facts = Facts::new();
        let mut rest = line;
        let mut open: Option<&str> = None;
        let mut is_leading = false;
        for (literal, slot) in &self.0 {
            let (before, after) = rest.split_once(literal.as_str())?;
            if let Some(name) = open {
                let last_word = before.rsplit(' ').next().unwrap_or_default();
                capture(
                    &mut facts,
                    name,
                    if is_leading { last_word } else { before },
                )?;
            }
            is_leading = open.is_none() && literal.is_empty();
            (rest, open) = (after, slot.as_deref());
        }
        if let Some(name) = open {
            capture(&mut facts, name, trailing_value(name, rest))?;
        }
        Some(facts)
    }
}

/// Returns the value of a slot that ends its template.
fn trailing_value<'t>(name: &str, rest: &'t str) -> &'t str {
    let ends: &[&str] = match SLOTS_WITH_SPACES.contains(&name) {
        true => &[" (", " -> ", ": ", " | "],
        false => &[" "],
    };
    let value = ends.iter().fold(rest, |rest, end| {
        rest.split_once(end).map_or(rest, |(value, _)| value)
    });
    value.trim_end_matches(['.', ',', ':'])
}

fn capture(facts: &mut Facts, name: &str, value: &str) -> Option<()> {
    if name.is_empty() {
        return Some(());
    }
    if value.is_empty() || value.contains(' ') && !SLOTS_WITH_SPACES.contains(&name) {
        return None;
    }
    let number = value.parse::<i64>().ok();
    let number = number.filter(|number| number.to_string() == value);
    let fact = number.map_or_else(|| Fact::text(value), Fact::from);
    facts.insert(name.to_owned().into(), fact);
    Some(())
}

/// Collapses white space and control characters, and turns Windows paths into Unix ones.
pub(super) fn normalize(line: &str) -> String {
    let words = line.split(|letter: char| letter.is_whitespace() || letter.is_control());
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    words.join(" ").replace('\\', "/")
}
