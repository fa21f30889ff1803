//! Reads a producer's own record of its acknowledged messages.

use serde::{Deserialize, Serialize};
use storescope_bytes::decode::text;
use storescope_language::{Language, keys};
use storescope_model::facts;

/// A first line with one of these names is a column's heading, unless a message has that key.
const HEADINGS: [&str; 7] = [
    "key",
    "keys",
    "id",
    "msgid",
    "messageid",
    "uniqkey",
    "uniq_key",
];

/// One key or message ID for each acknowledged message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SentKeys {
    /// The name of the file.
    pub path: String,
    pub keys: Vec<String>,
}

impl SentKeys {
    /// Parses a file with one key on each line, which may be a spreadsheet's only column.
    pub fn parse(path: String, bytes: &[u8], language: Language) -> Result<Self, String> {
        if text::is_unmarked_utf16(bytes) {
            return Err(language.plain(keys::SENT_ERROR_ENCODING, &facts! { path = path }));
        }
        let text = text::decode_text_file(bytes);
        let cells = text.split(['\r', '\n']).map(|line| unquoted(line.trim()));
        let keys = cells.filter(|key| !key.is_empty()).collect();
        Ok(Self { path, keys })
    }

    pub fn may_have_heading(&self) -> bool {
        let first = self
            .keys
            .first()
            .map(|key| key.replace(' ', "").to_lowercase());
        first.is_some_and(|first| HEADINGS.contains(&&*first))
    }

    /// Fails if `key`, which the store lacks, may well stand for one of its messages.
    pub fn ensure_unambiguous(&self, key: &str, language: Language) -> Result<(), String> {
        let is_rounded = key.contains("E+") && key.replace(',', ".").parse::<f64>().is_ok();
        // It has an IPv4 address, a port in four bytes, and a log offset in eight.
        let has_zeros = |from: usize| key.get(from..).is_some_and(|rest| rest.starts_with("0000"));
        let is_offset_id = key.len() == 32
            && key
                .bytes()
                .all(|digit| matches!(digit, b'0'..=b'9' | b'A'..=b'F'))
            && !key.starts_with("00")
            && has_zeros(8)
            && has_zeros(16);
        let error = (is_rounded.then_some(keys::SENT_ERROR_ROUNDED))
            .or(is_offset_id.then_some(keys::SENT_ERROR_OFFSET_ID));
        error.map_or(Ok(()), |text| {
            Err(language.plain(
                text,
                &facts! { path = self.path.clone(), key = key.to_owned() },
            ))
        })
    }
}

/// Returns the text of a spreadsheet's cell, which may be quoted, or the formula `="0012"`.
fn unquoted(cell: &str) -> String {
    let inside = |text: &str, opening| {
        Some(
            text.strip_prefix(opening)?
                .strip_suffix('"')?
                .replace("\"\"", "\""),
        )
    };
    let text = inside(cell, "\"").unwrap_or_else(|| cell.to_owned());
    inside(&text, "=\"").unwrap_or(text)
}
