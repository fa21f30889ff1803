//! Renders a report as Markdown for issue trackers and chats. The diagram, if there is one, is an
//! image that the text links to.

use super::document::{Block, Column};
use super::markup::escape_html;
use super::{ReportOptions, picture};
use base64::prelude::{BASE64_STANDARD, Engine};
use storescope_language::escape::is_control_or_bidi;
use storescope_language::{Sentence, TextSpan, TextStyle, keys, numbers};

/// Returns the report as Markdown. The first page is visible, and each section of the appendix is
/// folded.
pub(super) fn render(blocks: &[Block], options: &ReportOptions) -> String {
    let is_appendix = |block: &Block| matches!(block, Block::Appendix(_));
    let mut pages = blocks.split_inclusive(is_appendix);
    let mut parts = render_blocks(options, pages.next().unwrap_or_default());
    let appendix = pages.next().unwrap_or_default();
    for section in appendix.chunk_by(|_, next| !matches!(next, Block::Heading(_))) {
        match section {
            [Block::Heading(title), rest @ ..] => parts.push(render_details(options, title, rest)),
            _ => parts.extend(render_blocks(options, section)),
        }
    }
    parts.join("\n\n") + "\n"
}

fn render_blocks(options: &ReportOptions, blocks: &[Block]) -> Vec<String> {
    let blocks = blocks.iter();
    blocks
        .filter_map(|one| render_block(options, one))
        .collect()
}

/// The empty lines let Markdown within the HTML element be rendered.
fn render_details(options: &ReportOptions, title: &str, blocks: &[Block]) -> String {
    let title = escape_html(title);
    let body = render_blocks(options, blocks);
    format!(
        "<details>\n<summary>{title}</summary>\n\n{}\n\n</details>",
        body.join("\n\n")
    )
}

/// Renders one block of a report as Markdown. Returns `None` for the picture if no file is
/// written for it.
fn render_block(options: &ReportOptions, block: &Block) -> Option<String> {
    Some(match block {
        Block::Title(title) => format!("# {}", render_text(title)),
        Block::Notice(notice) => format!("> {}", render_sentence(notice)),
        Block::Metadata(items) => render_metadata(options, items),
        Block::Headline(_, headline) => format!("**{}**", render_text(&headline.to_string())),
        Block::Heading(heading) => format!("## {heading}"),
        Block::NamedHeading(heading) => format!("## {}", render_text(heading)),
        Block::Paragraph(text) | Block::SmallPrint(text) => render_sentence(text),
        Block::Prose(prose) => render_prose(prose),
        Block::List(items) => join_lines(
            items
                .iter()
                .map(|item| format!("- {}", render_sentence(item))),
        ),
        Block::Steps(items) => join_lines(
            (1..)
                .zip(items)
                .map(|(number, item)| format!("{number}. {}", render_sentence(item))),
        ),
        Block::Table(columns, rows) => render_table(columns, rows),
        Block::Picture(_) => {
            let file = options.picture.as_ref()?;
            format!("![{}]({file})", options.language.text(keys::REPORT_PICTURE))
        }
        Block::Figure(diagram, caption) => {
            let caption = render_sentence(&Sentence::plain(&caption.replace('\n', " ")));
            let svg = picture::svg_file(diagram);
            let (name, data) = (
                options.language.text(keys::REPORT_PICTURE),
                BASE64_STANDARD.encode(svg),
            );
            // A report without a picture is meant for a text field, and gets only the caption.
            match options.picture {
                Some(_) => format!("![{name}](data:image/svg+xml;base64,{data})\n\n{caption}"),
                None => caption,
            }
        }
        Block::Appendix(heading) => format!("# {heading}"),
    })
}

/// Renders labelled values on one line.
fn render_metadata(options: &ReportOptions, items: &[(&str, String)]) -> String {
    let colon = options.language.text(keys::VERDICT_COLON);
    let rendered: Vec<String> = items
        .iter()
        .map(|(label, value)| format!("{}{colon}{}", render_text(label), render_text(value)))
        .collect();
    rendered.join(" · ")
}

/// Renders the author's text with its paragraphs and line breaks, and without any other markup.
fn render_prose(prose: &str) -> String {
    let lines: Vec<String> = prose.lines().map(render_prose_line).collect();
    let paragraphs = lines.split(String::is_empty);
    let paragraphs = paragraphs.filter(|lines| !lines.is_empty());
    let paragraphs: Vec<String> = paragraphs.map(|lines| lines.join("  \n")).collect();
    paragraphs.join("\n\n")
}

/// Escapes what would begin a list, a quotation, a heading's underline or a table. Indentation
/// would begin a code block, and is removed.
fn render_prose_line(line: &str) -> String {
    let line = render_text(line.trim());
    let rest = line.trim_start_matches(|c: char| c.is_ascii_digit());
    let digits = line.strip_suffix(rest).unwrap_or_default();
    let is_marker = match digits {
        "" => rest.starts_with(['-', '+', '=', '>', ':']),
        _ => rest.starts_with(['.', ')']),
    };
    if is_marker {
        format!("{digits}\\{rest}")
    } else {
        line
    }
}

fn join_lines(lines: impl Iterator<Item = String>) -> String {
    lines.collect::<Vec<_>>().join("\n")
}

fn render_table(columns: &[Column], rows: &[Vec<Sentence>]) -> String {
    let line = |cells: Vec<String>| format!("| {} |", cells.join(" | "));
    let rule = |column: &Column| if column.is_number { "--:" } else { "---" }.to_owned();
    let head = columns
        .iter()
        .map(|column| render_text(column.title))
        .collect();
    let rows = rows
        .iter()
        .map(|row| row.iter().map(render_sentence).collect());
    join_lines(
        [head, columns.iter().map(rule).collect()]
            .into_iter()
            .chain(rows)
            .map(line),
    )
}

/// Escapes the characters that Markdown or its embedded HTML would treat as markup.
fn render_text(text: &str) -> String {
    let word = |word: &str| {
        let bare = word.trim_end_matches([',', '.']);
        if would_be_autolinked(word) {
            code_span(bare) + word.get(bare.len()..).unwrap_or_default()
        } else {
            escape_markdown(word)
        }
    };
    let text = numbers::with_plain_spaces(text);
    text.split(' ').map(word).collect::<Vec<_>>().join(" ")
}

fn escape_markdown(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '&' => out.push_str("&amp;"),
            '<' => out.push_str("&lt;"),
            '\\' | '`' | '*' | '_' | '[' | ']' | '|' | '#' | '!' | '~' => {
                out.push('\\');
                out.push(c);
            }
            c if is_control_or_bidi(c) => out.push('\u{fffd}'),
            c => out.push(c),
        }
    }
    out
}

/// Returns true if a site such as GitHub would turn the text into a link, a formula or a mention.
/// Escaping does not prevent that, but a code span does.
fn would_be_autolinked(text: &str) -> bool {
    let is_commit = |word: &str| {
        (7..=40).contains(&word.len())
            && word.bytes().all(|byte| byte.is_ascii_hexdigit())
            && word.bytes().any(|byte| byte.is_ascii_alphabetic())
    };
    let lower = text.to_ascii_lowercase();
    text.contains(['@', '$', '#'])
        || ["://", "www.", "mailto:", "xmpp:", "gh-"]
            .iter()
            .any(|link| lower.contains(link))
        || text
            .split(|c: char| !c.is_ascii_alphanumeric())
            .any(is_commit)
}

/// Wraps a text in a code span. Escapes do not work there, so characters that would end the span or
/// its table cell are replaced.
fn code_span(text: &str) -> String {
    let shown = |c: char| match c {
        '`' => '\u{fffd}',
        '|' => '¦',
        c if is_control_or_bidi(c) => '\u{fffd}',
        c => c,
    };
    format!("`{}`", text.chars().map(shown).collect::<String>())
}

/// Spans that differ only in their tooltips are joined, because `**a****b**` is not valid emphasis.
fn render_sentence(sentence: &Sentence) -> String {
    let runs = sentence.0.chunk_by(|one, next| one.look == next.look);
    let render = |run: &[TextSpan]| {
        let text: String = run.iter().map(|span| span.text.as_str()).collect();
        match run.first().map(|span| span.look) {
            Some(TextStyle::Strong) => render_strong(&text),
            Some(TextStyle::Mono) => code_span(&text),
            _ => render_text(&text),
        }
    };
    runs.map(render).collect()
}

/// Markdown does not end emphasis between a punctuation mark and a letter, so a Chinese full stop
/// goes after the emphasis.
fn render_strong(text: &str) -> String {
    let words = text.trim_end_matches('。');
    let stop = text.strip_prefix(words).unwrap_or_default();
    format!("**{}**{stop}", render_text(words))
}

#[cfg(test)]
mod tests {
    use super::render_prose;

    #[test]
    fn the_text_of_an_author_keeps_its_lines_and_gains_no_markup() {
        assert_eq!(
            render_prose("02:02 down\n===\n\n\n    1. <details>\n> - a"),
            "02:02 down  \n\\===\n\n1\\. &lt;details>  \n\\> - a"
        );
    }
}
