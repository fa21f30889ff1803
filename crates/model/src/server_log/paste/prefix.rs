//! Finds the node, the level and the time in a line of any layout.
//!
//! | source | prefix that names a node |
//! |---|---|
//! | Docker Compose and Swarm | `NODE \| ` |
//! | `kubectl logs --prefix` | `[pod/NODE/container] ` |
//! | stern | `NODE container ` |
//! | syslog and journald | `Dec 26 13:36:39 NODE program[812]: ` |
//! | grep | `NODE.log:70:` |

use std::ops::Range;

/// A line's level is within this many bytes of its beginning.
const MAX_HEADER_BYTES: usize = 200;

/// How an entry was logged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::server_log) enum Level {
    /// The process printed the text itself, or the paste lacks the level.
    #[default]
    None,
    Debug,
    Info,
    Warning,
    Error,
}

const LEVELS: [(&str, Level); 8] = [
    ("INFO", Level::Info),
    ("DEBUG", Level::Debug),
    ("TRACE", Level::Debug),
    ("WARN", Level::Warning),
    ("WARNING", Level::Warning),
    ("ERROR", Level::Error),
    ("FATAL", Level::Error),
    ("SEVERE", Level::Error),
];

/// Returns the node that a line's prefix names, and the line without that prefix.
pub(super) fn split_node(line: &str, is_known: impl Fn(&str) -> bool) -> (Option<&str>, &str) {
    let (first, rest) = first_word(line);
    let compose = || {
        let is_name = first.starts_with(char::is_alphabetic) && level_named(first).is_none();
        let rest = rest.strip_prefix('|').filter(|_| is_name)?;
        Some((first, rest.strip_prefix(' ').unwrap_or(rest)))
    };
    let kubectl = || Some((first.strip_prefix("[pod/")?.split('/').next()?, rest));
    let stern = || {
        let (container, text) = first_word(rest);
        let is_named = is_pod_name(first) && container.bytes().all(is_dns_letter);
        let is_logged = is_time(first_word(text).0) || text.starts_with("{\"");
        (is_named && (is_logged || is_known(first))).then_some((first, text))
    };
    let csv = || {
        let mut cells = line.strip_prefix('"')?.split("\",\"");
        Some((cells.find(|cell| is_pod_name(cell))?, line))
    };
    let found = compose().or_else(kubectl).or_else(stern).or_else(csv);
    match found.or_else(|| syslog(line)).or_else(|| grep(line)) {
        Some((node, rest)) => (Some(node), rest),
        None => (None, line),
    }
}

fn syslog(line: &str) -> Option<(&str, &str)> {
    let (first, mut rest) = first_word(line);
    let is_month = first.len() == 3 && first.starts_with(char::is_uppercase);
    if is_month {
        let (day, after_day) = first_word(rest);
        let (clock, after_clock) = first_word(after_day);
        rest = (day.len() <= 2 && is_time(clock)).then_some(after_clock)?;
    }
    let (host, rest) = first_word(rest);
    let (program, text) = first_word(rest);
    let is_iso = is_time(first) && program.ends_with("]:") && level_named(host).is_none();
    (is_month && program.ends_with(':') || is_iso).then_some((host, text))
}

fn grep(line: &str) -> Option<(&str, &str)> {
    let name_end = first_word(line).0.find(".log")?.checked_add(".log".len())?;
    let (file, rest) = line.trim_start().split_at_checked(name_end)?;
    let rest = rest.strip_prefix([':', '-'])?;
    let after_number = rest.trim_start_matches(|letter: char| letter.is_ascii_digit());
    let is_dated = date_start(rest).is_some_and(|start| start <= 1);
    match after_number.strip_prefix([':', '-']) {
        _ if is_dated || rest.starts_with('\t') => Some((file, rest)),
        text => Some((file, text?)),
    }
}

fn first_word(text: &str) -> (&str, &str) {
    let text = text.trim_start();
    let (word, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    (word, rest.trim_start())
}

fn is_dns_letter(byte: u8) -> bool {
    byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-'
}

fn is_pod_name(word: &str) -> bool {
    word.starts_with(char::is_alphabetic) && word.contains('-') && word.bytes().all(is_dns_letter)
}

/// Returns true for a date, a time of day or a number, with or without brackets.
fn is_time(word: &str) -> bool {
    let word = word.trim_matches(['[', ']']);
    word.starts_with(|letter: char| letter.is_ascii_digit())
        && word
            .bytes()
            .all(|byte| byte.is_ascii_digit() || b"-/:,.+TZ".contains(&byte))
}

/// Skips what a viewer or a collector puts before a line: times, numbers and quotation marks.
pub(super) fn skip_decoration(mut line: &str) -> &str {
    loop {
        let (word, rest) = first_word(line);
        let is_mark = matches!(word, ">" | ">>" | "│" | "stdout" | "stderr" | "F" | "P");
        if !is_mark && !is_time(word) {
            return line.trim_start();
        }
        line = rest;
    }
}

fn level_named(word: &str) -> Option<Level> {
    let named = LEVELS.iter().find(|(name, _)| *name == word);
    named.map(|(_, level)| *level)
}

/// Yields each word of a line that is a level, such as `WARN`, `[WARN]` or `level=warn`.
fn levels(line: &str) -> impl Iterator<Item = (Level, Range<usize>)> {
    let is_separator = |byte: &u8| matches!(byte, b' ' | b'\t' | b'[' | b']' | b'|' | b':' | b'"');
    let mut start = 0usize;
    line.as_bytes().split(is_separator).filter_map(move |word| {
        let range = start..start.saturating_add(word.len());
        start = range.end.saturating_add(1);
        if !matches!(
            word,
            [b'D'..=b'W', b'A'..=b'R', ..] | [b'l', b'e', b'v', ..]
        ) {
            return None;
        }
        let word = line.get(range.clone())?;
        let level = match word.strip_prefix("level=") {
            Some(name) => level_named(&name.to_ascii_uppercase())?,
            None => level_named(word)?,
        };
        // A list of settings has lines such as `level = WARN`.
        (!line.get(..range.start)?.ends_with("= ")).then_some((level, range))
    })
}

/// Returns the level of a line and the text after it.
pub(super) fn level_of(line: &str) -> Option<(Level, &str)> {
    let header = line.get(..line.floor_char_boundary(MAX_HEADER_BYTES))?;
    let (level, range) = levels(header).next()?;
    Some((level, line.get(range.end..)?))
}

/// Splits a line before each further time and level. A paste can lose its line breaks, and a
/// collector can put a level of its own before each line.
pub(super) fn split_joined_lines(line: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    let (mut part_start, mut last_level_end) = (0, 0);
    for (_, level) in levels(line) {
        let before = line.get(last_level_end..level.start).unwrap_or_default();
        let is_first = last_level_end == 0 && level.start < MAX_HEADER_BYTES;
        if !is_first && let Some(time) = trailing_time_start(before) {
            let start = last_level_end.saturating_add(time);
            parts.extend(line.get(part_start..start));
            part_start = start;
        }
        last_level_end = level.end;
    }
    parts.extend(line.get(part_start..));
    parts
}

/// Returns where the time begins with which `text` ends. A thread in brackets may follow it.
fn trailing_time_start(text: &str) -> Option<usize> {
    let mut rest = text.trim_end_matches([' ', '[', '|']);
    let mut start = None;
    let mut has_clock_or_thread = false;
    for index in 0..3 {
        let (before, word) = rest.rsplit_once(' ').unwrap_or(("", rest));
        let is_thread = index == 0 && word.starts_with('[') && word.ends_with(']');
        has_clock_or_thread |= is_thread || word.contains(':');
        if is_time(word) && has_clock_or_thread {
            start = Some(rest.len().saturating_sub(word.len()));
            if date_start(word).is_some() || !word.contains(':') {
                break;
            }
        } else if !is_thread {
            break;
        }
        rest = before;
    }
    start
}

fn date_start(text: &str) -> Option<usize> {
    let fits = |(byte, form): (&u8, &u8)| byte == form || *form == b'0' && byte.is_ascii_digit();
    let mut windows = text.as_bytes().windows(10).take(MAX_HEADER_BYTES);
    windows.position(|bytes| bytes.iter().zip(b"0000-00-00").all(fits))
}

/// Returns the digits of the first date and time in a line, to the second. They compare like the
/// times.
pub(super) fn time_of(line: &str) -> Option<u64> {
    let time = line.get(date_start(line)?..)?;
    let time = time.get(.."0000-00-00 00:00:00".len())?;
    let digits = String::from_iter(time.chars().filter(char::is_ascii_digit));
    digits.parse().ok().filter(|_| digits.len() == 14)
}
