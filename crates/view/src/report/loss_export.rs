//! Exports the lost messages, one per line, for users who must send them again. Unlike a report,
//! the export is never redacted.

use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::borrow::Cow;
use storescope_model::result::losses::{Loss, LossFate, LossKind};

/// The format of an export of lost messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ExportFormat {
    /// One JSON object per line, with exact values.
    Json,
    /// CSV for a spreadsheet. A name that the spreadsheet would run as a formula is prefixed with
    /// an apostrophe.
    Csv,
}

impl ExportFormat {
    /// Returns the header line, if the format has one.
    pub fn head(self) -> Option<&'static str> {
        match self {
            Self::Json => None,
            Self::Csv => Some(
                "topic,queue,offset,fate,evidence,readable,physicalOffset,size,storeTimestamp,keys,tag,uniqKey,kind,consumed",
            ),
        }
    }

    /// Formats the notice that the store was edited, as a line that goes above the header.
    pub fn format_notice_line(self, notice: &str) -> String {
        match self {
            Self::Json => serde_json::json!({ "edited": notice }).to_string(),
            Self::Csv => csv_cell(&format!("# {notice}")).into_owned(),
        }
    }

    /// Formats one lost message as a line.
    pub fn row(self, loss: &Loss) -> String {
        match self {
            Self::Json => serde_json::to_string(loss).unwrap_or_default(),
            Self::Csv => csv_row(loss, csv_cell),
        }
    }
}

/// Returns a CSV row for a spreadsheet. Cells such as message keys are quoted so that the
/// spreadsheet does not read them as numbers or dates, which it would round or reformat.
pub fn spreadsheet_row(loss: &Loss) -> String {
    csv_row(loss, spreadsheet_cell)
}

/// Formats an acknowledged message that no consumer can read. The CSV has `key` before the usual
/// columns, and `exported` after them.
pub fn sent_row(
    format: ExportFormat,
    is_for_spreadsheet: bool,
    key: &str,
    loss: Option<&Loss>,
    is_exported: bool,
) -> String {
    // An earlier startup has truncated a message that is exported, but is no loss of this one.
    let fate = if is_exported {
        LossFate::Cut.as_str()
    } else {
        "absent"
    };
    if format == ExportFormat::Json {
        let mut row = serde_json::json!({ "key": key, "fate": fate, "exported": is_exported });
        if let (Some(row), Value::Object(members)) = (row.as_object_mut(), serde_json::json!(loss))
        {
            row.extend(members);
        }
        return row.to_string();
    }
    let escape = if is_for_spreadsheet {
        spreadsheet_cell
    } else {
        csv_cell
    };
    let cells = loss.map_or_else(
        || format!(",,,{fate},,,,,,,,,,"),
        |loss| csv_row(loss, escape),
    );
    format!("{},{cells},{is_exported}", escape(key))
}

/// The number of digits that a spreadsheet keeps. It rounds longer numbers.
const EXACT_DIGITS: usize = 15;

fn spreadsheet_cell(text: &str) -> Cow<'_, str> {
    // Allow only characters that cannot end a quoted string, so that wrapping the text in `="…"`
    // cannot inject a formula.
    let is_harmless = |c: char| c.is_ascii_alphanumeric() || " .:/+-_%".contains(c);
    let starts_like_a_number = text.starts_with(|c: char| c.is_ascii_digit() || ".+-".contains(c));
    // Spreadsheets limit a string inside a formula to 255 characters.
    if starts_like_a_number && text.len() <= 255 && text.chars().all(is_harmless) {
        format!("\"=\"\"{text}\"\"\"").into()
    } else {
        csv_cell(text)
    }
}

/// Formats a loss as a CSV row. `escape` is applied to texts, and to numbers that are too long for
/// a spreadsheet to keep exactly.
fn csv_row(loss: &Loss, escape: fn(&str) -> Cow<'_, str>) -> String {
    let cells = [
        escape(&loss.topic),
        number_cell(Some(loss.slot.queue_number()), escape),
        number_cell(Some(loss.slot.offset()), escape),
        loss.fate.as_str().into(),
        loss.evidence.as_str().into(),
        loss.readable.to_string().into(),
        number_cell(loss.physical_offset, escape),
        number_cell(loss.size, escape),
        number_cell(loss.store_timestamp, escape),
        escape(loss.keys.as_deref().unwrap_or("")),
        escape(loss.tag.as_deref().unwrap_or("")),
        escape(loss.uniq_key.as_deref().unwrap_or("")),
        loss.kind.map_or("", LossKind::as_str).into(),
        number_cell(loss.consumed, escape),
    ];
    cells.join(",")
}

/// Formats an optional number, and escapes a positive one that a spreadsheet would round.
fn number_cell(
    number: Option<impl ToString>,
    escape: fn(&str) -> Cow<'_, str>,
) -> Cow<'static, str> {
    let digits = number.map_or_else(String::new, |number| number.to_string());
    if digits.len() > EXACT_DIGITS && !digits.starts_with('-') {
        escape(&digits).into_owned().into()
    } else {
        digits.into()
    }
}

/// Quotes a text so that a spreadsheet reads it as one cell, and never as a formula.
fn csv_cell(text: &str) -> Cow<'_, str> {
    let is_formula = text.starts_with(['=', '+', '-', '@', '\t', '\r', '＝', '＋', '－', '＠']);
    if !is_formula && !text.contains([',', ';', '"', '\n', '\r']) {
        return text.into();
    }
    let apostrophe = if is_formula { "'" } else { "" };
    format!("\"{apostrophe}{}\"", text.replace('"', "\"\"")).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_quoted_as_one_cell_and_never_as_a_formula() {
        assert_eq!(csv_cell("order-17"), "order-17");
        assert_eq!(csv_cell("a,b"), "\"a,b\"");
        assert_eq!(csv_cell("say \"hi\""), "\"say \"\"hi\"\"\"");
        assert_eq!(csv_cell("=1+1"), "\"'=1+1\"");
        assert_eq!(csv_cell("@SUM(A1)"), "\"'@SUM(A1)\"");
        // Some spreadsheets also start a formula at a full-width sign, and split cells at a
        // semicolon.
        assert_eq!(csv_cell("＝1+1"), "\"'＝1+1\"");
        assert_eq!(csv_cell("a;=1"), "\"a;=1\"");
    }
}
