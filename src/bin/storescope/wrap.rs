//! Wraps English and Chinese text to a width. A path or a number is never broken, so that it can be
//! copied.

use storescope_language::escape::escape_control;
use textwrap::core::{Word, display_width};
use textwrap::{Options, WordSeparator, WordSplitter};

/// Wraps a line to `width`. Continuation lines are indented past the line's leading spaces and
/// bullet.
pub fn wrap_line(text: &str, width: usize) -> Vec<String> {
    let body = text.trim_start_matches([' ', '-', '!']);
    wrap_after_label(&text[..text.len() - body.len()], body, width)
}

/// Wraps `text` after `label`, and indents its continuation by the label's width.
pub fn wrap_after_label(label: &str, text: &str, width: usize) -> Vec<String> {
    let indent = " ".repeat(display_width(label));
    let options = Options::new(width)
        .initial_indent(label)
        .subsequent_indent(&indent)
        .word_separator(WordSeparator::Custom(split_words))
        .word_splitter(WordSplitter::NoHyphenation)
        .break_words(false);
    let text = escape_control(text);
    let lines = textwrap::wrap(&text, options).into_iter();
    lines.map(String::from).collect()
}

/// Pads `text` with spaces to a width in columns.
pub fn pad_to_width(text: &str, width: usize) -> String {
    format!(
        "{text}{}",
        " ".repeat(width.saturating_sub(display_width(text)))
    )
}

/// Splits after spaces and between Chinese characters, but not before closing punctuation.
fn split_words(text: &str) -> Box<dyn Iterator<Item = Word<'_>> + '_> {
    let is_wide = |c: char| c >= '\u{2e80}';
    let pairs = text.chars().zip(text.char_indices().skip(1));
    let breaks = pairs.filter_map(move |(before, (at, next))| {
        let is_glued = next == ' ' || "，。；：、）！？".contains(next) || before == '（';
        let may_break =
            before == ' ' || is_wide(before) && is_wide(next) || "，。；：、".contains(before);
        (may_break && !is_glued).then_some(at)
    });
    let mut start = 0;
    Box::new(breaks.chain([text.len()]).map(move |end| {
        let word = Word::from(&text[start..end]);
        start = end;
        word
    }))
}
