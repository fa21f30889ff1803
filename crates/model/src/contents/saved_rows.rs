//! The labels of a saved list of messages. Unlike an export, such a list has every row, including
//! those that must not be sent again.

use super::rows::MessageRow;
use serde::Serialize;

/// Why a saved row must not be sent again. It is the member `skip`; see docs/json.md.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum SkipReason {
    /// Its transaction was aborted.
    Aborted,
    /// It marks the end of a transaction.
    Marker,
    /// It is the broker's own record, or a staged message that was delivered or rolled back.
    Internal,
    /// An earlier line has the same message.
    Copy,
    /// It is before the log start offset, or in a folder that the broker has set aside.
    Unserved,
    Damaged,
    /// It is padding, or bytes that cannot be decoded.
    NoMessage,
}

/// Returns the line for a row that has no decodable message.
pub fn line_without_message(row: &MessageRow) -> String {
    let line = serde_json::json!({
        "skip": SkipReason::NoMessage,
        "file": row.place.file.as_str(),
        "position": row.place.offset,
        "size": row.place.length,
    });
    line.to_string()
}
