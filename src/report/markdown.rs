//! Renders a report as Markdown for issue trackers and chats. The diagram, if there is one, is a separate file that the text links to.

use super::ReportContext;
use super::document::{Block, Column};
use crate::language::escape::is_control_or_bidi;
use crate::language::{Sentence, TextStyle};

/// Returns the report as Markdown.
pub(super) fn render(report: &ReportContext<'_>) -> String {
    let mut parts = vec![format!("# {}", report.translate("report.title"))];
    parts.extend(
        report
            .build_document_blocks()
            .iter()
            .filter_map(|one| render_block(report, one)),
    );
    parts.join("\n\n") + "\n"
}

fn render_block(report: &ReportContext<'_>, block: &Block) -> Option<String> {
    Some(match block {
        Block::Notice(notice) => format!("> {}", render_sentence(notice)),
        Block::Metadata(about) => {
            let colon = report.translate("verdict.colon");
            join_lines(about.iter().map(|(label, value)| {
                format!("- {}{colon}{}", render_text(label), render_text(value))
            }))
        }
        Block::Headline(_, headline) => format!("**{}**", render_text(&headline.to_string())),
        Block::Heading(heading) => format!("## {heading}"),
        Block::Paragraph(paragraph) => render_sentence(paragraph),
        Block::Prose(prose) => join_lines(prose.lines().map(render_text)),
        Block::List(items) => join_lines(
            items
                .iter()
                .map(|item| format!("- {}", render_sentence(item))),
        ),
        Block::Table(columns, rows) => render_table(columns, rows),
        Block::Picture => {
            let file = report.options.picture.as_ref()?;
            format!("![{}]({file})", report.translate("report.picture"))
        }
        Block::Appendix(heading) => format!("# {heading}"),
        Block::Footer(footer) => format!("---\n{}", render_sentence(footer)),
    })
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
        match would_be_autolinked(word) {
            true => code_span(bare) + word.get(bare.len()..).unwrap_or_default(),
            false => escape_markdown(word),
        }
    };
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

/// Wraps a text in a code span. Escapes do not work there, so characters that would end the span or its table cell are replaced.
fn code_span(text: &str) -> String {
    let shown = |c: char| match c {
        '`' => '\u{fffd}',
        '|' => '¦',
        c if is_control_or_bidi(c) => '\u{fffd}',
        c => c,
    };
    format!("`{}`", text.chars().map(shown).collect::<String>())
}

fn render_sentence(sentence: &Sentence) -> String {
    sentence
        .0
        .iter()
        .map(|span| match span.look {
            TextStyle::Plain => render_text(&span.text),
            TextStyle::Strong => format!("**{}**", render_text(&span.text)),
            TextStyle::Mono => code_span(&span.text),
        })
        .collect()
}
