//! Separates the message of a log line from what the logging layout and the log collector put
//! around it.
//!
//! | source | line |
//! |---|---|
//! | Kafka | `[TIME] INFO message (class)` |
//! | RocketMQ, logback, log4j2 | `TIME INFO thread - message`, also with a class before the dash |
//! | Strimzi | `TIME INFO message (class) [thread]` |
//! | Docker Compose, kubectl, journald | any of these after a prefix |
//! | JSON layouts, Docker's log files | an object with a member such as `message` or `log` |

use serde_json::Value;

const LEVELS: [&str; 6] = ["INFO", "WARN", "ERROR", "DEBUG", "TRACE", "FATAL"];

/// The time and the message of a log line.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct ParsedLine {
    /// The time as written in the line, or an empty string.
    pub time: String,
    /// The message, with backslashes replaced so that Windows paths match.
    pub message: String,
}

/// Splits a line in any supported layout into its time and its message.
pub(super) fn parse_log_line(line: &str) -> ParsedLine {
    let line = strip_ansi_colours(line);
    let line = line.trim_start_matches('\u{feff}').trim();
    parse_json_line(line).unwrap_or_else(|| {
        let (header, message) = match split_at_level(line) {
            Some((header, rest)) => (header, split_class_suffix(strip_thread_prefix(rest)).0),
            None => line.split_once(" - ").unwrap_or(("", line)),
        };
        ParsedLine {
            time: extract_time(header).to_owned(),
            message: message.trim().replace('\\', "/"),
        }
    })
}

pub(super) fn strip_ansi_colours(line: &str) -> String {
    let mut parts = line.split("\x1b[");
    let first = parts.next();
    let rest = parts.map(|part| part.split_once('m').map_or(part, |(_, text)| text));
    first.into_iter().chain(rest).collect()
}

fn parse_json_line(line: &str) -> Option<ParsedLine> {
    let start = line.find("{\"").filter(|_| line.ends_with('}'))?;
    let (prefix, json) = line.split_at_checked(start)?;
    // If a log level precedes the JSON, this is a plain-text line whose message contains JSON.
    if split_at_level(prefix).is_some() {
        return None;
    }
    let object: Value = serde_json::from_str(json).ok()?;
    let member = |names: &[&str]| names.iter().find_map(|name| object.get(name)?.as_str());
    // The member holds a complete log line if a log collector wrote the JSON, and only the message
    // if the logger did. `parse` handles both.
    let mut parsed = parse_log_line(member(&["message", "msg", "log", "MESSAGE"])?);
    if parsed.time.is_empty() {
        let time = member(&["@timestamp", "timestamp", "time"]);
        extract_time(time.unwrap_or(prefix)).clone_into(&mut parsed.time);
    }
    Some(parsed)
}

/// Returns the text before and after the first word that is a level.
fn split_at_level(line: &str) -> Option<(&str, &str)> {
    let mut start = 0usize;
    for word in line.split_inclusive(char::is_whitespace) {
        let end = start.saturating_add(word.len());
        if LEVELS.contains(&word.trim().trim_matches(['[', ']', ':', '|'])) {
            return Some((line.get(..start)?, line.get(end..)?.trim_start()));
        }
        start = end;
    }
    None
}

/// Removes a leading `thread - ` or `[thread] class - `. If more than two words precede the dash,
/// the dash is part of the message and stays.
fn strip_thread_prefix(rest: &str) -> &str {
    let is_header = |header: &str| {
        let after_thread = header.rsplit_once(']').map_or(header, |(_, after)| after);
        after_thread.split_whitespace().count() <= 2
    };
    match rest
        .split_once(" - ")
        .filter(|(header, _)| is_header(header))
    {
        Some((_, message)) => message,
        None => rest.strip_prefix("- ").unwrap_or(rest),
    }
}

/// Separates a message from the class at its end, in `(class)` or `(class) [thread]`.
pub(super) fn split_class_suffix(message: &str) -> (&str, Option<&str>) {
    let thread = message
        .rsplit_once(") [")
        .filter(|_| message.ends_with(']'));
    let open = thread.map(|(open, _)| open).or(message.strip_suffix(')'));
    let is_name = |c: char| c.is_ascii_alphanumeric() || "._$".contains(c);
    let is_class =
        |class: &str| class.starts_with(char::is_alphabetic) && class.chars().all(is_name);
    match open.and_then(|open| open.rsplit_once(" (")) {
        Some((message, class)) if is_class(class) => (message, Some(class)),
        _ => (message, None),
    }
}

/// Returns the last date and time in a line's header. If there are several, the earlier ones were
/// added by a log collector.
fn extract_time(header: &str) -> &str {
    let is_date = |bytes: &[u8]| {
        let fits =
            |(byte, form): (&u8, &u8)| byte == form || *form == b'0' && byte.is_ascii_digit();
        bytes.iter().zip(b"0000-00-00").all(fits)
    };
    let start = header.as_bytes().windows(10).rposition(is_date);
    let time = start
        .and_then(|start| header.get(start..))
        .unwrap_or_default();
    let mut words = time.split(|c: char| !c.is_ascii_digit() && !"-: ,.T".contains(c));
    words.next().unwrap_or_default().trim()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_layout_and_prefix_gives_the_same_message_and_time() {
        let (time, message) = (
            "2026-02-03 04:05:06,789",
            "Loaded 4 logs in 12ms (unclean log dirs = [])",
        );
        let layouts = [
            format!("[{time}] INFO {message} (kafka.log.LogManager)"),
            format!("[{time}] \x1b[32mINFO\x1b[m {message} (kafka.log.UnifiedLog$)   "),
            format!("{time} INFO {message} (kafka.log.LogManager) [main]"),
            format!("{time} INFO main - {message}"),
            format!("{time} INFO  [log recovery 1] LogManager:66 - {message}"),
            format!("{time} [main] INFO  k.l.LogManager - {message}"),
            format!("{time} [INFO] - {message}"),
            format!(r#"{{"@timestamp":"{time}","level":"INFO","message":"{message}"}}"#),
        ];
        let expected = ParsedLine {
            time: time.to_owned(),
            message: message.to_owned(),
        };
        for line in layouts {
            for prefix in [
                "",
                "\u{feff}",
                "kafka-1  | ",
                "2026-12-17T15:00:00.123Z ",
                "Dec 17 15:00:00 mq1 java[812]: ",
            ] {
                assert_eq!(
                    parse_log_line(&format!("{prefix}{line}")),
                    expected,
                    "{prefix}{line}"
                );
            }
            let docker = serde_json::json!({"log": format!("{line}\n"), "stream": "stdout"});
            assert_eq!(parse_log_line(&docker.to_string()), expected, "{docker}");
        }
    }

    #[test]
    fn a_dash_inside_a_message_stays() {
        let message = "Deleting the segments in range 3 - 7";
        assert_eq!(
            parse_log_line(&format!("[2026-02-03] INFO {message} (a.B)")).message,
            message
        );
    }
}
