//! Reads a producer's record of its acknowledged messages, and prints those that are missing.

use crate::args::CommonArgs;
use crate::exit::attention_status;
use crate::progress::with_read_progress;
use crate::terminal::queue_note;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use storescope_bytes::decode::text;
use storescope_engine::Analysis;
use storescope_engine::analysis::sent::MissingMessage;
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_view::report::loss_export::{ExportFormat, sent_row};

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
pub struct SentKeys {
    path: PathBuf,
    keys: Vec<String>,
}

impl SentKeys {
    pub fn read(path: &Path, language: Language) -> Result<Self, String> {
        let shown = path.display().to_string();
        let bytes = fs::read(path).map_err(|error| format!("{shown}: {error}"))?;
        if text::is_unmarked_utf16(&bytes) {
            return Err(language.plain(keys::SENT_ERROR_ENCODING, &facts! { path = shown }));
        }
        let text = text::decode_text_file(&bytes);
        let cells = text.split(['\r', '\n']).map(|line| unquoted(line.trim()));
        let keys = cells.filter(|key| !key.is_empty()).collect();
        Ok(Self {
            path: path.to_owned(),
            keys,
        })
    }

    /// Prints each message that no consumer can read. `format` is `None` for text.
    pub fn print_missing(
        &self,
        args: &CommonArgs,
        analysis: &Analysis,
        (format, is_for_spreadsheet): (Option<ExportFormat>, bool),
    ) -> Result<ExitCode, String> {
        let language = args.language;
        let compared =
            with_read_progress(|progress| analysis.compare_with_sent(&self.keys, progress));
        let mut compared = compared.map_err(|error| error.to_string())?;
        let is_heading = |it: &MissingMessage<'_>| {
            let is_first = self
                .keys
                .first()
                .is_some_and(|key| std::ptr::eq(key.as_str(), it.key));
            is_first
                && is_absent(it)
                && HEADINGS.contains(&&*it.key.replace(' ', "").to_lowercase())
        };
        let headings = compared.missing.extract_if(.., |it| is_heading(it)).count();
        let absent = || compared.missing.iter().filter(|it| is_absent(it));
        if let Some((key, text)) = absent().find_map(|it| Some((it.key, ambiguity(it.key)?))) {
            let facts = facts! { path = self.path.display().to_string(), key = key.to_owned() };
            return Err(language.plain(text, &facts));
        }

        let status = attention_status(!compared.missing.is_empty());
        let mut output = args.result_writer(status);
        if is_for_spreadsheet {
            output.write_byte_order_mark();
        }
        if let Some(columns) = format.and_then(ExportFormat::head) {
            output.write_line(&format!("key,{columns},exported"));
        }
        for message in &compared.missing {
            let MissingMessage {
                key,
                loss,
                is_exported,
            } = message;
            output.write_line(&match format {
                Some(format) => {
                    sent_row(format, is_for_spreadsheet, key, loss.as_ref(), *is_exported)
                }
                None => language.plain(text_of(message), &facts! { key = key.to_string() }),
            });
        }
        let facts = facts! { n = compared.missing.len(), sent = self.keys.len() - headings };
        queue_note(&language.plain(keys::SENT_TOTAL, &facts));
        if let Some((from, to)) = compared.period.filter(|_| absent().next().is_some()) {
            queue_note(&language.plain(keys::SENT_PERIOD, &facts! { from = from, to = to }));
        }
        Ok(output.finish(status))
    }
}

fn is_absent(message: &MissingMessage<'_>) -> bool {
    message.loss.is_none() && !message.is_exported
}

fn text_of(message: &MissingMessage<'_>) -> &'static str {
    match (message.is_exported, &message.loss) {
        (true, _) => keys::SENT_ROW_EXPORTED,
        (false, Some(_)) => keys::SENT_ROW_LOST,
        (false, None) => keys::SENT_ROW_ABSENT,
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

/// Returns the error for an absent key that may well stand for a message of the store.
fn ambiguity(key: &str) -> Option<&'static str> {
    let is_rounded = key.contains("E+") && key.replace(',', ".").parse::<f64>().is_ok();
    // It has an IPv4 address, a port in four bytes, and a log offset in eight.
    let is_offset_id = key.len() == 32
        && key
            .bytes()
            .all(|digit| matches!(digit, b'0'..=b'9' | b'A'..=b'F'))
        && !key.starts_with("00")
        && key[8..].starts_with("0000")
        && key[16..].starts_with("0000");
    (is_rounded.then_some(keys::SENT_ERROR_ROUNDED))
        .or(is_offset_id.then_some(keys::SENT_ERROR_OFFSET_ID))
}
