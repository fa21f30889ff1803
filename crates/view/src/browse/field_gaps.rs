//! Lists the fields of a record together with the bytes that belong to no field, so that every byte
//! of the record is shown.

use storescope_bytes::decode::{FieldTree, Value};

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
    let mut rows = Vec::new();
    let mut covered_to = tree.start;
    for (index, field) in tree.rows.iter().enumerate() {
        rows.extend(gap_between(covered_to, field.start));
        rows.push(FieldOrGap::Field(index));
        covered_to = covered_to.max(field.start.saturating_add(field.len));
    }
    if let Some(end) = declared_end(tree) {
        rows.extend(gap_between(covered_to, end));
    }
    rows
}

fn gap_between(start: u64, end: u64) -> Option<FieldOrGap> {
    (start < end).then(|| FieldOrGap::Gap {
        start,
        len: end.saturating_sub(start),
    })
}

/// Returns where a record of more than two fields ends according to its leading size field.
fn declared_end(tree: &FieldTree) -> Option<u64> {
    let first = tree.rows.first()?;
    match first.value {
        Value::Int(size) if tree.rows.len() > 2 && first.name.ends_with("Size") => {
            Some(tree.start.saturating_add(u64::try_from(size).unwrap_or(0)))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_bytes::decode::{FieldRow, Value};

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
