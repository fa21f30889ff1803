//! Renders a report as one HTML file. It has no scripts or external resources, and has styles for
//! light mode, dark mode and print.

use super::ReportOptions;
use super::document::{Block, Column};
use super::markup::{DARK_STYLE, STYLE, escape_html};
use super::picture;
use storescope_language::{Sentence, TextSpan, TextStyle, keys};

/// Returns the report as a complete HTML document.
pub(super) fn render(blocks: &[Block], options: &ReportOptions) -> String {
    let title = escape_html(options.language.text(keys::REPORT_TITLE));
    let lang = options.language.tag();
    let body: Vec<String> = blocks.iter().map(render_block).collect();
    let body = body.join("\n");
    format!(
        "<!doctype html>\n<html lang=\"{lang}\">\n<head>\n<meta charset=\"utf-8\">\n\
        <meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'\">\n\
        <meta name=\"referrer\" content=\"no-referrer\">\n<meta name=\"viewport\" content=\"width=device-width\">\n\
        <meta name=\"color-scheme\" content=\"light dark\">\n<title>{title}</title>\n<style>\n{STYLE}{DARK_STYLE}</style>\n</head>\n<body>\n<main>\n\
        {body}\n</main>\n</body>\n</html>\n"
    )
}

/// Renders one block of a report as HTML, with all text escaped.
fn render_block(block: &Block) -> String {
    match block {
        Block::Title(text) => format!("<h1>{}</h1>", escape_html(text)),
        Block::Notice(text) => format!("<p class=\"edited\">{}</p>", render_sentence(text)),
        Block::Metadata(lines) => render_metadata(lines),
        Block::Headline(tone, text) => {
            format!(
                "<p class=\"verdict {}\">{}</p>",
                tone.id(),
                render_sentence(text)
            )
        }
        Block::Heading(text) => format!("<h2>{}</h2>", escape_html(text)),
        Block::NamedHeading(text) => format!("<h2>{}</h2>", escape_html(text)),
        Block::Paragraph(text) => format!("<p>{}</p>", render_sentence(text)),
        Block::Prose(text) => render_prose(text),
        Block::List(items) => render_list("ul", items),
        Block::Steps(items) => render_list("ol", items),
        Block::Table(columns, rows) => render_table(columns, rows),
        Block::Picture(diagram) => format!(
            "<figure class=\"picture\">{}</figure>",
            picture::inline_svg(diagram)
        ),
        Block::Figure(diagram, caption) => format!(
            "<figure class=\"picture\">{}<figcaption>{}</figcaption></figure>",
            picture::inline_svg(diagram),
            escape_html(caption)
        ),
        Block::Appendix(text) => format!("<h2 class=\"appendix\">{}</h2>", escape_html(text)),
        Block::SmallPrint(text) => format!("<p class=\"names\">{}</p>", render_sentence(text)),
    }
}

fn render_metadata(lines: &[(&str, String)]) -> String {
    let render_line = |(label, value): &(&str, String)| {
        format!(
            "<div><dt>{}</dt><dd>{}</dd></div>",
            escape_html(label),
            escape_html(value)
        )
    };
    let body: String = lines.iter().map(render_line).collect();
    format!("<dl class=\"about\">{body}</dl>")
}

fn render_list(tag: &str, items: &[Sentence]) -> String {
    let body: String = items
        .iter()
        .map(|item| format!("<li>{}</li>", render_sentence(item)))
        .collect();
    format!("<{tag}>{body}</{tag}>")
}

/// Renders the author's text, in which an empty line separates paragraphs.
fn render_prose(text: &str) -> String {
    let parts = text.split("\n\n").map(str::trim);
    let paragraph = |part: &str| {
        let lines: Vec<_> = part.lines().map(escape_html).collect();
        format!("<p class=\"said\">{}</p>", lines.join("<br>"))
    };
    parts
        .filter(|part| !part.is_empty())
        .map(paragraph)
        .collect()
}

/// Renders a table. Cells of numeric columns get the class `number`.
fn render_table(columns: &[Column], rows: &[Vec<Sentence>]) -> String {
    let headings: String = columns.iter().map(render_column_heading).collect();
    let body: String = rows.iter().map(|row| render_row(columns, row)).collect();
    format!("<table><thead><tr>{headings}</tr></thead>\n<tbody>{body}</tbody></table>")
}

fn render_column_heading(column: &Column) -> String {
    let class = class_attribute(column);
    format!(
        "<th scope=\"col\"{class}>{}</th>",
        escape_html(column.title)
    )
}

fn render_row(columns: &[Column], cells: &[Sentence]) -> String {
    let mut html = String::from("<tr>");
    for (column, cell) in columns.iter().zip(cells) {
        let class = class_attribute(column);
        html.push_str(&format!("<td{class}>{}</td>", render_sentence(cell)));
    }
    html.push_str("</tr>\n");
    html
}

fn class_attribute(column: &Column) -> &'static str {
    if column.is_number {
        " class=\"number\""
    } else {
        ""
    }
}

fn render_sentence(sentence: &Sentence) -> String {
    let span = |span: &TextSpan| {
        let text = escape_html(&span.text);
        let text = match &span.title {
            Some(title) => format!("<span title=\"{}\">{text}</span>", escape_html(title)),
            None => text.into_owned(),
        };
        match span.look {
            TextStyle::Plain => text,
            TextStyle::Strong => format!("<b>{text}</b>"),
            TextStyle::Mono => format!("<code>{text}</code>"),
        }
    };
    sentence.0.iter().map(span).collect()
}
