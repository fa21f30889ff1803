//! The search of the command palette. A query can match views, commands, recovery steps and log
//! offsets, or search the messages.

use super::route::View;
use crate::common::{broker_terms, steps};
use storescope_language::{Language, keys, numbers};
use storescope_model::facts;
use storescope_model::{Outcome, Step};

/// The id of the button that copies the outcome as JSON.
pub const COPY_JSON_BUTTON: &str = "copy-json";

/// The id of the button that copies the link to the page.
pub const COPY_LINK_BUTTON: &str = "copy-link";

/// The action that a palette entry performs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PaletteAction {
    View(View),
    /// Runs a command by simulating its keyboard shortcut. Every command has one.
    Key(&'static str),
    /// Clicks the page's button with this ID.
    Button(&'static str),
    Step(u32),
    /// Shows the log around an offset.
    Offset(i64),
    Filter(View, String),
}

/// One result in the command palette.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PaletteEntry {
    pub label: String,
    /// The kind of the entry, or its keyboard shortcut.
    pub hint: String,
    pub act: PaletteAction,
}

/// The keyboard shortcut and the text key of each command. The list of shortcuts uses the same
/// texts.
const COMMANDS: [(&str, &str); 13] = [
    ("p", keys::PALETTE_PLAY),
    ("n", keys::PALETTE_NEXT_DECISION),
    ("N", keys::PALETTE_PREVIOUS_DECISION),
    ("g", keys::PALETTE_DECIDE),
    ("Home", keys::PALETTE_FIRST),
    ("End", keys::PALETTE_LAST),
    ("t", keys::PALETTE_TABLE),
    ("b", keys::PALETTE_BYTES),
    ("z", keys::PALETTE_ZOOM_STEP),
    ("0", keys::PALETTE_ZOOM_ALL),
    ("S", keys::PALETTE_SETTINGS),
    ("c", keys::PALETTE_COPY),
    ("?", keys::PALETTE_KEYS),
];

const BUTTONS: [(&str, &str); 5] = [
    (COPY_JSON_BUTTON, keys::ACTION_COPY_JSON),
    (COPY_LINK_BUTTON, keys::ACTION_COPY_LINK),
    ("theme", keys::ACTION_THEME),
    ("language", keys::PALETTE_LANGUAGE),
    ("open-other", keys::ACTION_OPEN_TITLE),
];

/// The most entries that a search returns.
const MAX_ENTRIES: usize = 40;

/// The number of recovery steps whose texts are generated and searched in one batch. Searching a
/// million at once would block the page for many seconds.
const STEPS_PER_BATCH: u32 = 500;

/// An incremental search, with the likeliest entries first. An empty query lists the views and
/// commands.
pub struct PaletteSearch {
    pub entries: Vec<PaletteEntry>,
    words: Vec<String>,
    /// The number of the last step that was searched.
    searched_to: u32,
}

impl PaletteSearch {
    /// Starts a search, and searches the first batch of recovery steps. Later matches are appended,
    /// so that no entry moves while the user is choosing.
    pub fn begin(query: &str, outcome: &Outcome, views: &[View], language: Language) -> Self {
        let query = query.trim();
        let words: Vec<String> = query.split_whitespace().map(str::to_lowercase).collect();
        let mut entries = parse_number(query).map_or_else(Vec::new, |number| {
            step_and_offset_entries(number, outcome, language)
        });
        entries.extend(
            command_entries(outcome, views, language)
                .filter(|entry| contains_all_words(&entry.label, &words)),
        );
        let mut search = Self {
            entries,
            words,
            searched_to: 0,
        };
        if !query.is_empty() {
            search.search_next_batch(outcome, language);
            if views.contains(&View::Messages) {
                // The message search is offered even if the other matches fill the list.
                search.entries.truncate(MAX_ENTRIES - 1);
                search
                    .entries
                    .push(message_search_entry(query, outcome, language));
            }
        }
        search.entries.truncate(MAX_ENTRIES);
        search
    }

    /// Returns true if no further batch of steps can add an entry.
    pub fn is_finished(&self, outcome: &Outcome) -> bool {
        let rest = outcome.trace.between(self.searched_to, u32::MAX);
        self.words.is_empty() || self.entries.len() >= MAX_ENTRIES || rest.is_empty()
    }

    /// Searches the next batch of steps.
    pub fn search_next_batch(&mut self, outcome: &Outcome, language: Language) {
        let to = self.searched_to.saturating_add(STEPS_PER_BATCH);
        let is_match = |step: &&Step| {
            contains_all_words(&steps::sentence(step, language).to_string(), &self.words)
        };
        let found = outcome
            .trace
            .between(self.searched_to, to)
            .iter()
            .filter(is_match);
        let remaining = MAX_ENTRIES.saturating_sub(self.entries.len());
        self.entries
            .extend(found.take(remaining).map(|step| step_entry(step, language)));
        self.searched_to = to;
    }
}

fn contains_all_words(label: &str, words: &[String]) -> bool {
    let label = label.to_lowercase();
    words.iter().all(|word| label.contains(word))
}

/// Returns the entries for all views, commands and buttons.
fn command_entries(
    outcome: &Outcome,
    views: &[View],
    language: Language,
) -> impl Iterator<Item = PaletteEntry> {
    let views_of = views.iter().map(move |view| PaletteEntry {
        label: broker_terms::broker_text(outcome, view.title(), language).to_owned(),
        hint: language.text(keys::PALETTE_VIEW).to_owned(),
        act: PaletteAction::View(*view),
    });
    let commands = COMMANDS.iter().map(move |(key, text)| PaletteEntry {
        label: language.text(text).to_owned(),
        hint: (*key).to_owned(),
        act: PaletteAction::Key(key),
    });
    let buttons = BUTTONS.iter().map(move |(id, text)| PaletteEntry {
        label: language.text(text).to_owned(),
        hint: String::new(),
        act: PaletteAction::Button(id),
    });
    views_of.chain(commands).chain(buttons)
}

fn message_search_entry(query: &str, outcome: &Outcome, language: Language) -> PaletteEntry {
    let key = broker_terms::broker_specific_text_key(outcome, keys::PALETTE_MESSAGES, language);
    PaletteEntry {
        label: language.plain(&key, &facts! { text = query.to_owned() }),
        hint: broker_terms::broker_text(outcome, View::Messages.title(), language).to_owned(),
        act: PaletteAction::Filter(View::Messages, query.to_owned()),
    }
}

fn step_entry(step: &Step, language: Language) -> PaletteEntry {
    PaletteEntry {
        label: steps::sentence(step, language).to_string(),
        hint: language.plain(keys::PALETTE_STEP, &facts! { step = step.number }),
        act: PaletteAction::Step(step.number),
    }
}

/// Parses a number in any of the forms `70822`, `70 822` and `0x114a6`.
fn parse_number(text: &str) -> Option<i64> {
    let plain: String = text
        .chars()
        .filter(|letter| !letter.is_whitespace() && *letter != ',' && *letter != '_')
        .collect();
    match plain.strip_prefix("0x") {
        Some(hex) => i64::from_str_radix(hex, 16).ok(),
        None => plain.parse().ok(),
    }
}

fn step_and_offset_entries(
    number: i64,
    outcome: &Outcome,
    language: Language,
) -> Vec<PaletteEntry> {
    let mut found = Vec::new();
    let step = u32::try_from(number)
        .ok()
        .and_then(|number| steps::step(&outcome.trace, number));
    found.extend(step.map(|step| step_entry(step, language)));
    if number >= 0 {
        found.push(PaletteEntry {
            label: language.plain(keys::PALETTE_OFFSET, &facts! { offset = number }),
            hint: numbers::hex(number),
            act: PaletteAction::Offset(number),
        });
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;

    fn actions_for(query: &str) -> Vec<PaletteAction> {
        let outcome = fixture::crashed_outcome();
        let views = [View::Recovery, View::Messages];
        let entries = PaletteSearch::begin(query, &outcome, &views, Language::English).entries;
        entries.into_iter().map(|entry| entry.act).collect()
    }

    #[test]
    fn a_search_in_batches_finds_each_step_once() {
        let mut outcome = fixture::crashed_outcome();
        let step = |number| steps::step(&outcome.trace, number).unwrap().clone();
        let damaged = [
            STEPS_PER_BATCH,
            STEPS_PER_BATCH + 1,
            3 * STEPS_PER_BATCH + 1,
        ];
        let long = (1..=damaged[2]).map(|number| {
            let like = if damaged.contains(&number) {
                fixture::STEP_STOP
            } else {
                1
            };
            Step {
                number,
                ..step(like)
            }
        });
        *outcome.steps_mut() = long.collect();
        let mut search = PaletteSearch::begin("body crc", &outcome, &[], Language::English);
        assert_eq!(search.entries.len(), 1);
        while !search.is_finished(&outcome) {
            search.search_next_batch(&outcome, Language::English);
        }
        let found: Vec<PaletteAction> = search.entries.into_iter().map(|entry| entry.act).collect();
        assert_eq!(found, damaged.map(PaletteAction::Step));
    }

    #[test]
    fn an_empty_query_lists_views_and_commands() {
        let actions = actions_for("");
        assert!(
            actions.contains(&PaletteAction::View(View::Messages))
                && actions.contains(&PaletteAction::Key("p"))
        );
        assert!(
            !actions
                .iter()
                .any(|act| matches!(act, PaletteAction::Step(_)))
        );
    }

    #[test]
    fn a_number_is_a_step_and_an_offset() {
        assert_eq!(
            actions_for("10")[..2],
            [PaletteAction::Step(10), PaletteAction::Offset(10)]
        );
        assert_eq!(actions_for("70 822")[0], PaletteAction::Offset(70_822));
        assert!(actions_for("0x10").contains(&PaletteAction::Offset(16)));
        assert!(!actions_for("-5").contains(&PaletteAction::Offset(-5)));
    }

    #[test]
    fn a_query_matches_step_texts_and_offers_a_message_search() {
        let found = actions_for("BODY crc");
        assert_eq!(found[0], PaletteAction::Step(fixture::STEP_STOP));
        assert_eq!(
            found.last(),
            Some(&PaletteAction::Filter(
                View::Messages,
                "BODY crc".to_owned()
            ))
        );
        let command = Language::English.text("palette.next-decision");
        assert_eq!(actions_for(command)[0], PaletteAction::Key("n"));
    }

    #[test]
    fn a_full_list_still_offers_the_message_search() {
        let mut outcome = fixture::crashed_outcome();
        let stop = steps::step(&outcome.trace, fixture::STEP_STOP)
            .unwrap()
            .clone();
        *outcome.steps_mut() = (1..=100)
            .map(|number| Step {
                number,
                ..stop.clone()
            })
            .collect();
        let search =
            PaletteSearch::begin("body crc", &outcome, &[View::Messages], Language::English);
        assert_eq!(search.entries.len(), MAX_ENTRIES);
        assert_eq!(
            search.entries.last().unwrap().act,
            PaletteAction::Filter(View::Messages, "body crc".to_owned())
        );
    }
}
