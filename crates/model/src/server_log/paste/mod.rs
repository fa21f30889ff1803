//! Reads a log in any form in which people save or paste it, and yields its entries. The memory
//! that it needs does not depend on the size of the log.
//!
//! | module | responsibility |
//! |---|---|
//! | `lines` | Decodes the bytes, and splits them into lines of limited length. |
//! | `prefix` | Finds the node, the level and the time in a line. |
//! | `json` | Converts JSON layouts and the exports of log collectors to plain text. |
//! | `settings` | Recognises the settings that a broker prints when it starts. |
//! | `entries` | Groups the lines of one node into entries with their stack traces. |

mod entries;
mod json;
mod lines;
mod prefix;
mod settings;

pub(super) use entries::Entry;
pub(super) use prefix::Level;

use super::layout::strip_ansi_colours;
use entries::EntryBuilder;
use json::JsonRecords;
use lines::{FileKind, LineSplitter, RawLine};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// The lines of further nodes count as lines without a node.
const MAX_NODES: usize = 256;

/// Receives an entry with the name of its node, which is empty if the lines have none.
type Visitor<'v> = &'v mut dyn FnMut(&str, &Entry);

/// Turns the bytes of one file into entries.
#[derive(Default)]
pub(super) struct PasteReader {
    splitter: LineSplitter,
    nodes: NodeEntries,
}

impl PasteReader {
    /// Reads the next bytes. Each chunk but the last must have an even length.
    pub fn read(&mut self, chunk: &[u8], visit: Visitor<'_>) {
        let Self { splitter, nodes } = self;
        splitter.push(chunk, &mut |line| nodes.read_line(&line, visit));
    }

    /// Returns true if the file has turned out not to be text that can be read.
    pub(crate) fn is_binary(&self) -> bool {
        self.splitter.kind == Some(FileKind::Binary) || self.is_unmarked_utf16()
    }

    pub fn is_unmarked_utf16(&self) -> bool {
        self.splitter.kind == Some(FileKind::UnmarkedUtf16)
    }

    /// Yields the last entry of each node.
    pub fn finish(self, visit: Visitor<'_>) {
        let Self {
            mut splitter,
            mut nodes,
        } = self;
        splitter.finish(&mut |line| nodes.read_line(&line, visit));
        if let Some(text) = nodes.json.abandon() {
            nodes.read_text(None, &text, nodes.line_number, visit);
        }
        for (node, builder) in nodes.builders {
            builder.finish(&mut |entry| visit(&node, entry));
        }
    }
}

/// The unfinished entry of each node, whose lines may be interleaved.
#[derive(Default)]
struct NodeEntries {
    builders: BTreeMap<String, EntryBuilder>,
    last_node: String,
    json: JsonRecords,
    line_number: u64,
}

impl NodeEntries {
    fn read_line(&mut self, raw: &RawLine<'_>, visit: Visitor<'_>) {
        self.line_number = raw.number;
        let line = strip_ansi_colours(raw.text);
        let (node, rest) = prefix::split_node(&line, |node| self.builders.contains_key(node));
        let Some(records) = self.json.push(rest, raw.is_partial) else {
            return self.read_text(node, &unescape(rest), raw.number, visit);
        };
        for record in records {
            let text = strip_ansi_colours(&record.text);
            self.read_text(node.or(record.node.as_deref()), &text, raw.number, visit);
        }
    }

    /// Reads plain text, which has several lines if it was escaped.
    fn read_text(&mut self, node: Option<&str>, text: &str, number: u64, visit: Visitor<'_>) {
        for line in text.lines().flat_map(prefix::split_joined_lines) {
            // A terminal that wraps a line does not repeat its prefix.
            let continues = || prefix::level_of(line).is_none();
            let node = match node {
                Some(node) if self.has_room_for(node) => node,
                None if self.last_node.is_empty() || continues() => &self.last_node,
                _ => "",
            }
            .to_owned();
            let builder = self.builders.entry(node.clone()).or_default();
            builder.push(line, number, &mut |entry| visit(&node, entry));
            self.last_node = node;
        }
    }

    fn has_room_for(&self, node: &str) -> bool {
        self.builders.len() < MAX_NODES || self.builders.contains_key(node)
    }
}

/// Undoes the escapes of HTML, syslog, logfmt and CSV.
fn unescape(line: &str) -> Cow<'_, str> {
    const ESCAPES: [(&str, &str); 8] = [
        ("#011", "\t"),
        ("#012", "\n"),
        ("&lt;", "<"),
        ("&gt;", ">"),
        ("&quot;", "\""),
        ("&#x27;", "'"),
        ("&#39;", "'"),
        ("&amp;", "&"),
    ];
    let mut line = Cow::from(line);
    if !line.is_ascii() {
        line = line.replace('\u{a0}', " ").into();
    }
    if line.contains("#01") || line.contains('&') {
        for (escape, letter) in ESCAPES {
            line = line.replace(escape, letter).into();
        }
    }
    if memchr::memchr(b'"', line.as_bytes()).is_none() {
        return line;
    }
    if line.contains("msg=\"") || line.contains("message=\"") {
        return json::unescape(&line).into();
    }
    // The line is a row of a CSV file.
    if line.starts_with('"') && line.contains("\",\"") {
        let cells = line.trim_matches('"').replace("\",\"", " ");
        return cells.replace("\"\"", "\"").into();
    }
    line
}
