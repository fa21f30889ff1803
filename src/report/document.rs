//! A report as a list of blocks, which [`super::html`] and [`super::markdown`] only lay out.

use crate::decode::num::long_of;
use crate::facts;
use crate::language::{Language, Look, Sentence, Span, numbers};
use crate::recovery::Facts;
use crate::view_model::Tone;

pub(super) enum Block {
    /// Says that the store was edited.
    Notice(Sentence),
    /// Labels and values that identify the analysis.
    About(Vec<(&'static str, String)>),
    Headline(Tone, Sentence),
    Heading(&'static str),
    Paragraph(Sentence),
    /// The author's own text. Only its line breaks are markup.
    Prose(String),
    List(Vec<Sentence>),
    Table(Vec<Column>, Vec<Vec<Sentence>>),
    Picture,
    /// Starts the appendix, on a new page.
    Appendix(&'static str),
    Footer(Sentence),
}

pub(super) struct Column {
    pub title: &'static str,
    pub is_number: bool,
}

pub(super) struct Document {
    pub language: Language,
    pub blocks: Vec<Block>,
}

impl Document {
    pub fn push(&mut self, block: Block) {
        self.blocks.push(block);
    }

    pub fn heading(&mut self, key: &'static str) {
        self.push(Block::Heading(self.language.text(key)));
    }

    pub fn say(&mut self, key: &str, facts: &Facts) {
        self.paragraph([self.language.sentence(key, facts)]);
    }

    pub fn paragraph(&mut self, sentences: impl IntoIterator<Item = Sentence>) {
        let text = joined(sentences);
        if !text.is_empty() {
            self.push(Block::Paragraph(text));
        }
    }

    pub fn list(&mut self, items: impl IntoIterator<Item = Sentence>) {
        let items: Vec<Sentence> = items.into_iter().collect();
        if !items.is_empty() {
            self.push(Block::List(items));
        }
    }

    /// Adds a table with at most `most` rows, and says how many were left out. A key that starts with `#` heads a column of numbers.
    pub fn table<const N: usize>(
        &mut self,
        keys: [&'static str; N],
        rows: impl IntoIterator<Item = [Sentence; N]>,
        most: usize,
    ) {
        let mut rows = rows.into_iter();
        let shown: Vec<Vec<Sentence>> = rows.by_ref().take(most).map(Vec::from).collect();
        if shown.is_empty() {
            return;
        }
        let columns = keys.map(|key| Column {
            title: self.language.text(key.trim_start_matches('#')),
            is_number: key.starts_with('#'),
        });
        self.push(Block::Table(columns.into(), shown));
        let more = rows.count();
        if more > 0 {
            self.say("report.more", &facts! { n = more });
        }
    }

    /// Adds a table under its own heading, unless it has no rows.
    pub fn section<const N: usize>(
        &mut self,
        heading: &'static str,
        keys: [&'static str; N],
        rows: impl IntoIterator<Item = [Sentence; N]>,
        most: usize,
    ) {
        let mut rows = rows.into_iter().peekable();
        if rows.peek().is_some() {
            self.heading(heading);
            self.table(keys, rows, most);
        }
    }
}

pub(super) fn joined(sentences: impl IntoIterator<Item = Sentence>) -> Sentence {
    sentences
        .into_iter()
        .fold(Sentence::default(), Sentence::then)
}

pub(super) fn count(count: u64) -> Sentence {
    Sentence::plain(&numbers::grouped(long_of(count)))
}

/// A dash stands for a count that is not known.
pub(super) fn known_count(known: Option<u64>) -> Sentence {
    known.map_or_else(|| Sentence::plain("–"), count)
}

pub(super) fn code(text: &str) -> Sentence {
    Sentence(vec![Span {
        look: Look::Mono,
        text: text.to_owned(),
        title: None,
    }])
}
