//! The lost messages one by one, for those who must send them again: names in full, a line each.
//!
//! Not here: the report's own section on losses, which bears no names.

use crate::recovery::losses::{Loss, LossKind};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// How the lines are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Lines {
    /// A JSON object each, exact to the byte.
    Json,
    /// For a spreadsheet: a name that would be a formula there begins with an apostrophe.
    Csv,
}

impl Lines {
    /// What stands above the rows.
    pub fn head(self) -> Option<&'static str> {
        match self {
            Self::Json => None,
            Self::Csv => Some(
                "topic,queue,offset,fate,evidence,readable,physicalOffset,size,storeTimestamp,keys,tag,uniqKey,kind,consumed",
            ),
        }
    }

    pub fn row(self, loss: &Loss) -> String {
        match self {
            Self::Json => serde_json::to_string(loss).unwrap_or_default(),
            Self::Csv => csv(loss),
        }
    }
}

fn csv(loss: &Loss) -> String {
    let number = |number: Option<String>| Cow::Owned(number.unwrap_or_default());
    let text = |text: &Option<String>| Cow::Owned(cell(text.as_deref().unwrap_or("")).into_owned());
    let cells: [Cow<'_, str>; 14] = [
        cell(&loss.topic),
        number(Some(loss.slot.of().to_string())),
        number(Some(loss.slot.offset().to_string())),
        loss.fate.word().into(),
        loss.evidence.word().into(),
        if loss.readable { "true" } else { "false" }.into(),
        number(loss.physical_offset.map(|offset| offset.to_string())),
        number(loss.size.map(|size| size.to_string())),
        number(loss.store_timestamp.map(|time| time.to_string())),
        text(&loss.keys),
        text(&loss.tag),
        text(&loss.uniq_key),
        loss.kind.map_or("", LossKind::word).into(),
        number(loss.consumed.map(|consumed| consumed.to_string())),
    ];
    cells.join(",")
}

/// A text as one cell that a spreadsheet takes as text.
fn cell(text: &str) -> Cow<'_, str> {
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
    fn a_key_is_one_cell_whatever_it_holds_and_never_a_formula() {
        assert_eq!(cell("order-17"), "order-17");
        assert_eq!(cell("a,b"), "\"a,b\"");
        assert_eq!(cell("say \"hi\""), "\"say \"\"hi\"\"\"");
        assert_eq!(cell("=1+1"), "\"'=1+1\"");
        assert_eq!(cell("@SUM(A1)"), "\"'@SUM(A1)\"");
        // Some spreadsheets take the wide signs for the same, and part cells at a semicolon.
        assert_eq!(cell("＝1+1"), "\"'＝1+1\"");
        assert_eq!(cell("a;=1"), "\"a;=1\"");
    }
}
