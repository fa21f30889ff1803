//! Shows an answer on a terminal: its headline and its numbers in colour, and its headline again
//! if that has scrolled away.

use crate::args::CommonArgs;
use crate::terminal::exit_on_write_error;
use anstyle::{AnsiColor, Style};
use std::io::{self, Write};
use std::process::ExitCode;
use storescope_language::escape::escape_control;
use storescope_language::numbers::with_plain_spaces;
use textwrap::core::display_width;

const NUMBER: Style = AnsiColor::Cyan.on_default().bold();
/// A step's number begins in this column, after the label.
const NUMBER_COLUMN: usize = crate::answer::LABEL_COLUMNS;

/// Prints an answer whose headline ends at the first empty line.
pub fn print_answer(args: &CommonArgs, lines: Vec<String>, status: u8) -> ExitCode {
    if !args.prints_to_terminal() {
        return args.print_result_lines(lines, status);
    }
    let height = terminal_size::terminal_size_of(io::stdout()).map(|(_, it)| it.0.into());
    // The stream removes the colours under `NO_COLOR`, and where the terminal has none.
    let mut out = anstream::stdout().lock();
    for line in styled(&lines, status, height) {
        if let Err(error) = writeln!(out, "{line}") {
            exit_on_write_error(&error, status);
        }
    }
    ExitCode::from(status)
}

fn styled(lines: &[String], status: u8, height: Option<usize>) -> Vec<String> {
    let colour = match status {
        0 => AnsiColor::Green,
        1 => AnsiColor::Yellow,
        _ => AnsiColor::Red,
    };
    let style = colour.on_default().bold();
    let mut lines = (lines.iter())
        .map(|line| escape_control(&with_plain_spaces(line)).into_owned())
        .peekable();
    let headline = std::iter::from_fn(|| lines.next_if(|line| !line.is_empty()));
    let headline: Vec<_> = headline
        .map(|line| format!("{style}{line}{style:#}"))
        .collect();
    let mut shown = headline.clone();
    shown.extend(lines.map(|line| with_styled_number(&line).unwrap_or(line)));
    // The prompt takes one row.
    if height.is_some_and(|rows| shown.len() >= rows) {
        shown.push(String::new());
        shown.extend(headline);
    }
    shown
}

fn with_styled_number(line: &str) -> Option<String> {
    let (label, rest) = line.split_at(line.find(|letter: char| letter.is_ascii_digit())?);
    let (number, text) = rest.split_once(". ")?;
    (display_width(label) == NUMBER_COLUMN && number.parse::<u8>().is_ok())
        .then(|| format!("{label}{NUMBER}{number}.{NUMBER:#} {text}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_headline_is_repeated_only_if_it_scrolls_away() {
        let lines = [
            "Do not start.",
            "",
            "Fix       1. Repair \u{1b}[2J.",
            "          Lost 3. Then",
        ]
        .map(str::to_owned);
        let headline = "\u{1b}[1m\u{1b}[33mDo not start.\u{1b}[0m";
        let step = "Fix       \u{1b}[1m\u{1b}[36m1.\u{1b}[0m Repair \\u001b[2J.";
        assert_eq!(styled(&lines, 1, Some(5)), [headline, "", step, &lines[3]]);
        assert_eq!(styled(&lines, 1, Some(4))[4..], ["", headline]);
    }
}
