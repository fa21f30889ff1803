//! Converts JSON layouts and the JSON exports of log collectors to plain text.
//!
//! A record is an object with a message, at the top level or in an array. It is converted as soon
//! as it is complete, so that an export of any size needs little memory.

use super::prefix::{level_of, skip_decoration};
use serde_json::Value;

/// Longer JSON without a complete record is read as plain text.
const MAX_BUFFER_BYTES: usize = 1 << 20;

/// The members in which a collector stores a complete line.
const LINE: &[&str] = &["log", "MESSAGE", "textPayload", "line"];
const MESSAGE: &[&str] = &["message", "msg", "jsonPayload/message", "_source/message"];
/// The members in which clients give the reason for a message.
const REASON: &[&str] = &["error", "err", "underlayError", "error/message"];
const LEVEL: &[&str] = &["level", "log.level", "log/level", "levelname", "severity"];
const LOGGER: &[&str] = &["logger_name", "loggerName", "logger", "log.logger"];
const TIME: &[&str] = &["@timestamp", "timestamp", "time"];
const TRACE: &[&str] = &[
    "stack_trace",
    "error.stack_trace",
    "error/stack_trace",
    "exception/stacktrace",
    "exception",
    "throwable",
];
const NODE: &[&str] = &[
    "kubernetes/pod_name",
    "resource/labels/pod_name",
    "labels/pod",
    "pod",
    "logStreamName",
    "CONTAINER_NAME",
    "_HOSTNAME",
    "source_host",
    "host/name",
    "hostname",
    "host",
];

pub(super) struct Record {
    pub node: Option<String>,
    pub text: String,
}

/// The JSON that has been read since the last record.
#[derive(Default)]
pub(super) struct JsonRecords {
    buffer: String,
    /// The offsets in `buffer` of the open objects and arrays.
    open: Vec<usize>,
    is_in_string: bool,
    is_escaped: bool,
    has_records: bool,
}

impl JsonRecords {
    /// Reads a line, and returns the records that it completes. Returns `None` if it is not JSON.
    pub fn push(&mut self, line: &str, is_partial: bool) -> Option<Vec<Record>> {
        let json = match self.open.is_empty() {
            true => json_start(line)?,
            false => line,
        };
        let plain = |text| Record { node: None, text };
        let mut records = Vec::new();
        let is_json = |letter: char| letter.is_ascii_digit() || "{}[]\",".contains(letter);
        let continues = json.trim_start().starts_with(is_json) && level_of(json).is_none();
        if !self.is_in_string && !continues && !json.contains('"') {
            records.extend(self.abandon().map(plain));
            records.push(plain(line.to_owned()));
            return Some(records);
        }
        let mut letters = json.chars();
        for letter in letters.by_ref() {
            records.extend(self.push_letter(letter));
            if self.open.is_empty() {
                break;
            }
        }
        let is_broken = self.is_in_string && !is_partial;
        if self.open.is_empty() || is_broken || self.buffer.len() > MAX_BUFFER_BYTES {
            records.extend(self.abandon().map(plain));
        }
        let rest = letters.as_str().trim_start_matches([',', ' ']);
        records.extend((!rest.is_empty()).then(|| plain(unescape(rest))));
        Some(records)
    }

    /// Forgets the JSON so far, and returns it as text unless it only enclosed records.
    pub fn abandon(&mut self) -> Option<String> {
        let read = std::mem::take(self);
        let is_envelope = read.has_records && read.open.is_empty();
        (!is_envelope && !read.buffer.is_empty()).then(|| unescape(&read.buffer))
    }

    fn push_letter(&mut self, letter: char) -> Option<Record> {
        if self.is_in_string {
            self.is_in_string = self.is_escaped || letter != '"';
            self.is_escaped = !self.is_escaped && letter == '\\';
            self.buffer.push(letter);
            return None;
        }
        match letter {
            '"' => self.is_in_string = true,
            '{' | '[' => self.open.push(self.buffer.len()),
            ',' if self.buffer.ends_with('[') => return None,
            _ if letter.is_whitespace() => return None,
            _ => {}
        }
        self.buffer.push(letter);
        if !matches!(letter, '}' | ']') {
            return None;
        }
        let start = self.open.pop()?;
        if self.buffer.get(..start)?.ends_with(':') {
            return None;
        }
        let record = parse_record(self.buffer.get(start..)?)?;
        self.buffer.truncate(start);
        self.has_records = true;
        Some(record)
    }
}

/// Returns the line from its JSON on, if nothing but a collector's prefix precedes that.
fn json_start(line: &str) -> Option<&str> {
    let json = skip_decoration(line).trim_end();
    let object = json.strip_prefix('[').unwrap_or(json).trim_start();
    let members = object.strip_prefix('{').map(str::trim_start);
    let is_object = members.is_some_and(|members| members.is_empty() || members.starts_with('"'));
    (is_object || json == "[").then_some(json)
}

fn parse_record(json: &str) -> Option<Record> {
    let object: Value = serde_json::from_str(json).ok()?;
    let member = |paths: &[&str]| {
        let at = |path: &&str| {
            path.split('/')
                .try_fold(&object, |value, key| value.get(key))
        };
        paths.iter().find_map(|path| at(path)?.as_str())
    };
    let line = member(LINE);
    let message = line.or_else(|| member(MESSAGE))?;
    let inner = json_start(message).and_then(parse_record);
    let mut text = match member(LEVEL) {
        _ if let Some(inner) = inner => inner.text,
        Some(level) if line.is_none() && !has_own_header(message) => {
            let [time, logger] = [TIME, LOGGER].map(|paths| member(paths).unwrap_or_default());
            format!("{time} {} {logger} {message}", level.to_uppercase())
        }
        _ => message.to_owned(),
    };
    text.extend(member(REASON).map(|reason| format!(": {reason}")));
    text.push('\n');
    text.extend(member(TRACE));
    push_thrown(&mut text, "", object.get("thrown"));
    let node = member(NODE).map(str::to_owned);
    Some(Record { node, text })
}

/// Returns true if a message is a line with a time and a level.
fn has_own_header(message: &str) -> bool {
    skip_decoration(message).len() < message.trim_start().len() && level_of(message).is_some()
}

/// Appends the stack trace that Log4j's `JsonLayout` stores as objects.
fn push_thrown(text: &mut String, prefix: &str, thrown: Option<&Value>) {
    let Some(thrown) = thrown else { return };
    let member = |object: &Value, key| {
        let value = object.get(key).and_then(Value::as_str);
        value.unwrap_or_default().to_owned()
    };
    let [name, message] = ["name", "message"].map(|key| member(thrown, key));
    text.push_str(&format!("{prefix}{name}: {message}\n"));
    match thrown.get("extendedStackTrace") {
        Some(Value::String(trace)) => text.push_str(trace),
        Some(Value::Array(frames)) => text.extend(frames.iter().map(|frame| {
            let [class, method, file] = ["class", "method", "file"].map(|key| member(frame, key));
            format!("at {class}.{method}({file})\n")
        })),
        _ => {}
    }
    push_thrown(text, "Caused by: ", thrown.get("cause"));
}

/// Undoes the common escapes in text that cannot be parsed as JSON.
pub(super) fn unescape(text: &str) -> String {
    let parts = text.split("\\\\").map(|part| {
        let lines = part.replace("\\n", "\n").replace("\\r", "");
        lines.replace("\\t", "\t").replace("\\\"", "\"")
    });
    Vec::from_iter(parts).join("\\")
}
