//! The content of a report as a list of format-independent blocks, which [`super::html`] and
//! [`super::markdown`] render.

use crate::Tone;
use crate::diagram::Diagram;
use storescope_bytes::decode::num::long_of;
use storescope_language::{Language, Sentence, TextSpan, TextStyle, keys, numbers};
use storescope_model::Facts;
use storescope_model::facts;

/// The maximum number of rows that a table shows. The JSON report has every row.
pub(super) const MAX_ROWS: usize = 50;

/// One part of a report, independent of the output format.
pub(super) enum Block {
    Title(String),
    /// The notice that the store was edited.
    Notice(Sentence),
    /// Labels and values that identify the analysis.
    Metadata(Vec<(&'static str, String)>),
    /// Says how the report was made, or whether it contains real names.
    SmallPrint(Sentence),
    Headline(Tone, Sentence),
    Heading(&'static str),
    /// A heading that has a name from the store.
    NamedHeading(String),
    Paragraph(Sentence),
    /// Free text written by the report's author. It is escaped, and only its line breaks affect the
    /// layout.
    Prose(String),
    List(Vec<Sentence>),
    /// A numbered list.
    Steps(Vec<Sentence>),
    Table(Vec<Column>, Vec<Vec<Sentence>>),
    Picture(Diagram),
    /// A view of the Timeline with the author's caption.
    Figure(Diagram, String),
    /// Starts the appendix, on a new page.
    Appendix(&'static str),
}

/// The heading and the alignment of a table column.
pub(super) struct Column {
    pub title: &'static str,
    pub is_number: bool,
}

/// The text key of a column's heading, and what kind of cells the column has.
#[derive(Clone, Copy)]
pub(super) enum ColumnKey {
    Text(&'static str),
    Number(&'static str),
}

/// A report under construction. Its methods add blocks, and skip those that would be empty.
pub(super) struct Document {
    pub language: Language,
    pub blocks: Vec<Block>,
}

impl Document {
    /// Adds a block.
    pub fn push(&mut self, block: Block) {
        self.blocks.push(block);
    }

    /// Adds a heading, given as a translation key.
    pub fn heading(&mut self, key: &'static str) {
        self.push(Block::Heading(self.language.text(key)));
    }

    /// Adds a paragraph from the translated template `key`, with `facts` filling its placeholders.
    pub(crate) fn add_translated_paragraph(&mut self, key: &str, facts: &Facts) {
        self.paragraph([self.language.sentence(key, facts)]);
    }

    /// Joins sentences and adds them as one paragraph.
    pub fn paragraph(&mut self, sentences: impl IntoIterator<Item = Sentence>) {
        let text = join_sentences(sentences);
        if !text.is_empty() {
            self.push(Block::Paragraph(text));
        }
    }

    /// Adds a bulleted list.
    pub fn list(&mut self, items: impl IntoIterator<Item = Sentence>) {
        let items: Vec<Sentence> = items.into_iter().collect();
        if !items.is_empty() {
            self.push(Block::List(items));
        }
    }

    /// Adds a table with at most `max_rows` rows, and says how many were left out.
    pub fn table<const N: usize>(
        &mut self,
        columns: [ColumnKey; N],
        rows: impl IntoIterator<Item = [Sentence; N]>,
        max_rows: usize,
    ) {
        let mut rows = rows.into_iter();
        let shown: Vec<Vec<Sentence>> = rows.by_ref().take(max_rows).map(Vec::from).collect();
        if shown.is_empty() {
            return;
        }
        let columns = columns.map(|column| {
            let (ColumnKey::Text(key) | ColumnKey::Number(key)) = column;
            Column {
                title: self.language.text(key),
                is_number: matches!(column, ColumnKey::Number(_)),
            }
        });
        self.push(Block::Table(columns.into(), shown));
        let more = rows.count();
        if more > 0 {
            self.add_translated_paragraph(keys::REPORT_MORE, &facts! { n = more });
        }
    }

    /// Adds a table under its own heading, unless it has no rows.
    pub(crate) fn titled_table<const N: usize>(
        &mut self,
        heading: &'static str,
        columns: [ColumnKey; N],
        rows: impl IntoIterator<Item = [Sentence; N]>,
        max_rows: usize,
    ) {
        let mut rows = rows.into_iter().peekable();
        if rows.peek().is_some() {
            self.heading(heading);
            self.table(columns, rows, max_rows);
        }
    }
}

/// Joins sentences into one.
pub(super) fn join_sentences(sentences: impl IntoIterator<Item = Sentence>) -> Sentence {
    sentences
        .into_iter()
        .fold(Sentence::default(), Sentence::then)
}

/// Formats a count with grouped digits.
pub(super) fn count_cell(count: u64) -> Sentence {
    Sentence::plain(&numbers::grouped(long_of(count)))
}

/// Formats a count, or a dash if it is not known.
pub(super) fn optional_count_cell(known: Option<u64>) -> Sentence {
    known.map_or_else(|| Sentence::plain("–"), count_cell)
}

/// Formats a text in monospace.
pub(super) fn monospace(text: &str) -> Sentence {
    Sentence(vec![TextSpan {
        look: TextStyle::Mono,
        text: text.to_owned(),
        title: None,
    }])
}
