//! Lists the fields of a record together with the bytes that belong to no field, so that every byte
//! of the record is shown.

use crate::decode::FieldTree;

/// A row in the list of a record's fields: a field, or a gap between fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldOrGap {
    /// The index of a field in the record's field tree.
    Field(usize),
    Gap {
        start: u64,
        len: u64,
    },
}

/// Returns the fields and gaps in file order. If the record's size field claims bytes after the
/// last field, those are a gap too.
pub fn fields_and_gaps(tree: &FieldTree) -> Vec<FieldOrGap> {
    let mut lines = Vec::new();
    let mut at = tree.start;
    let gap = |lines: &mut Vec<FieldOrGap>, from: u64, to: u64| {
        if from < to {
            lines.push(FieldOrGap::Gap {
                start: from,
                len: to.saturating_sub(from),
            });
        }
    };
    for (number, row) in tree.rows.iter().enumerate() {
        gap(&mut lines, at, row.start);
        lines.push(FieldOrGap::Field(number));
        at = at.max(row.start.saturating_add(row.len));
    }
    if let Some(crate::decode::Value::Int(size)) = tree.rows.first().map(|row| &row.value)
        && tree.rows.len() > 2
        && tree
            .rows
            .first()
            .is_some_and(|row| row.name.ends_with("Size"))
    {
        let end = tree.start.saturating_add(u64::try_from(*size).unwrap_or(0));
        gap(&mut lines, at, end);
    }
    lines
}

#[doc(hidden)]
pub use crate::view_model::compat::browse_field_gaps::*;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::decode::{FieldRow, Value};

    #[test]
    fn bytes_between_and_after_the_fields_are_gaps() {
        let row = |name: &str, start, len, value| FieldRow {
            name: name.to_owned(),
            start,
            len,
            value,
        };
        let tree = FieldTree {
            rows: vec![
                row("totalSize", 100, 4, Value::Int(20)),
                row("a", 106, 2, Value::Int(0)),
                row("b", 108, 2, Value::Int(0)),
            ],
            ..FieldTree::new("message", 100)
        };
        let gap = |start, len| FieldOrGap::Gap { start, len };
        assert_eq!(
            fields_and_gaps(&tree),
            [
                FieldOrGap::Field(0),
                gap(104, 2),
                FieldOrGap::Field(1),
                FieldOrGap::Field(2),
                gap(110, 10)
            ]
        );
    }
}
