//! Lays out the zoomed-in diagram of the log: individual records on the log's axis and, at the
//! highest zoom, individual bytes with their fields.

use crate::broker::LogRecordSpan;
use crate::contents::InspectedBytes;
use crate::decode::num::{long_of, u64_of};
use crate::view_model::common::scale::Scale;
use crate::view_model::layout::magnifier::{self, RecordBox, ScanState};

/// The zoom thresholds in bytes. Records are drawn individually if the visible range is at most the
/// first, and bytes if at most the second.
pub const MAX_RECORD_WINDOW: i64 = 256 << 10;
pub const MAX_BYTE_WINDOW: i64 = 256;

/// Places records on the axis. Records that are outside it or too narrow to see are left out.
pub fn record_boxes(
    records: &[LogRecordSpan],
    scale: &Scale,
    scan_state: &ScanState<'_>,
) -> Vec<RecordBox> {
    const MIN_WIDTH: f64 = 2.0;
    let mut boxes = Vec::new();
    for (index, record) in records.iter().enumerate() {
        let from = record.log_offset;
        let to = record_end(record);
        if to <= scale.from || from >= scale.to {
            continue;
        }
        let x = scale.x(from);
        let width = scale.x(to) - x;
        if width < MIN_WIDTH {
            continue;
        }
        boxes.push(RecordBox {
            record: index,
            x,
            width,
            tone: magnifier::record_tone(record, scan_state),
            chosen: false,
            label: magnifier::fitting_label(&record.label, width),
        });
    }
    boxes
}

fn record_end(record: &LogRecordSpan) -> i64 {
    record
        .log_offset
        .saturating_add(long_of(record.place.length))
}

/// One byte on the axis, with its position in pixels.
#[derive(Clone, Debug, PartialEq)]
pub struct ByteBox {
    pub x: f64,
    pub width: f64,
    pub hex: String,
    /// The index of the byte's field in the record's list of fields.
    pub field: Option<usize>,
    pub name: String,
}

/// Places the inspected bytes on the axis. `start` is the log offset at which their file begins.
pub fn byte_boxes(seen: &InspectedBytes, start: i64, scale: &Scale) -> Vec<ByteBox> {
    let mut laid_out = Vec::new();
    for (at, byte) in seen.bytes.iter().enumerate() {
        let position = seen.from.saturating_add(u64_of(at));
        let offset = start.saturating_add(long_of(position));
        if offset < scale.from || offset >= scale.to {
            continue;
        }
        let x = scale.x(offset);
        let field = crate::view_model::browse::byte_rows::field_at(&seen.fields.rows, position);
        let name = field.and_then(|field| seen.fields.rows.get(field));
        laid_out.push(ByteBox {
            x,
            width: scale.x(offset.saturating_add(1)) - x,
            hex: format!("{byte:02x}"),
            field,
            name: name.map(|row| row.name.clone()).unwrap_or_default(),
        });
    }
    laid_out
}

#[doc(hidden)]
pub use crate::compat::view_model::layout_close_up::*;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::broker::RecordKind;
    use crate::decode::{FieldRow, FieldTree, Value};
    use crate::model::Location;
    use crate::store::StorePath;

    fn record(at: i64, length: u64) -> LogRecordSpan {
        LogRecordSpan {
            place: Location::before(&StorePath::new("commitlog/0"), at as u64, length),
            log_offset: at,
            kind: RecordKind::Message,
            label: "Order/1 #20177".to_owned(),
        }
    }

    #[test]
    fn records_are_placed_at_their_log_offsets() {
        let all = [
            record(0, 100),
            record(100, 400),
            record(500, 1),
            record(501, 499),
        ];
        let scan_state = ScanState {
            read: &Default::default(),
            end: None,
        };
        let seen = |from, to| -> Vec<(usize, f64, f64)> {
            let scale = Scale::new(from, to, 1000.0);
            let boxes = record_boxes(&all, &scale, &scan_state);
            boxes
                .iter()
                .map(|one| (one.record, one.x, one.width))
                .collect()
        };
        assert_eq!(
            seen(0, 1000),
            [(0, 0.0, 100.0), (1, 100.0, 400.0), (3, 501.0, 499.0)]
        );
        assert_eq!(seen(495, 505).len(), 3, "near enough for one byte");
        assert_eq!(seen(200, 300), [(1, 0.0, 1000.0)]);
    }

    #[test]
    fn a_byte_is_placed_at_its_offset_with_its_field() {
        let seen = InspectedBytes {
            place: Location::before(&StorePath::new("commitlog/1000"), 8, 4),
            file_size: 100,
            fields: FieldTree {
                start: 8,
                rows: vec![FieldRow {
                    name: "totalSize".to_owned(),
                    start: 8,
                    len: 2,
                    value: Value::Int(1),
                }],
                ..FieldTree::default()
            },
            from: 8,
            bytes: vec![0xab, 1, 2, 3],
        };
        let boxes = byte_boxes(&seen, 1000, &Scale::new(1008, 1018, 200.0));
        assert_eq!(boxes.len(), 4);
        assert_eq!(
            (boxes[0].x, boxes[0].width, boxes[0].hex.as_str()),
            (0.0, 20.0, "ab")
        );
        assert_eq!(
            (boxes[1].field, boxes[1].name.as_str()),
            (Some(0), "totalSize")
        );
        assert_eq!(boxes[2].field, None);
    }
}
