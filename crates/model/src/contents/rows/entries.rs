//! The entries of consume queues and index files, as lists that can be paged.

use super::{Explanation, RowFate};
use crate::Location;
use crate::replay::map::LaneKind;
use crate::replay::trace::StoreSnapshotPoint;
use serde::{Deserialize, Serialize};
use storescope_bytes::decode::FieldTree;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::StorePath;

/// A consume queue or an index file, described as a list of fixed-size entries.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct QueueOrIndexEntryList {
    pub kind: LaneKind,
    pub name: String,
    pub image: StoreSnapshotPoint,
    /// The broker's names for the fields of an entry.
    pub columns: Vec<String>,
    pub pieces: Vec<FileEntryRange>,
}

impl QueueOrIndexEntryList {
    /// Returns the number of entries.
    pub fn rows(&self) -> u64 {
        self.pieces
            .iter()
            .fold(0, |sum, piece| sum.saturating_add(piece.count))
    }

    /// Returns the list of up to `count` rows that starts at row `from`.
    pub fn part(&self, from: u64, count: u64) -> QueueOrIndexEntryList {
        let mut pieces = Vec::new();
        let end_row = from.saturating_add(count);
        let mut piece_first_row = 0u64;
        for piece in &self.pieces {
            let piece_end_row = piece_first_row.saturating_add(piece.count);
            let overlap_start = from.max(piece_first_row);
            let overlap_end = end_row.min(piece_end_row);
            if overlap_start < overlap_end {
                let skipped_rows = overlap_start.saturating_sub(piece_first_row);
                let bytes_per_row = piece.step;
                let skipped_bytes = skipped_rows.saturating_mul(bytes_per_row);
                pieces.push(FileEntryRange {
                    start: piece.start.saturating_add(skipped_bytes),
                    first: piece.first.saturating_add(long_of(skipped_rows)),
                    count: overlap_end.saturating_sub(overlap_start),
                    ..piece.clone()
                });
            }
            piece_first_row = piece_end_row;
        }
        QueueOrIndexEntryList {
            pieces,
            ..self.clone()
        }
    }

    /// Returns the row of the entry with the given number.
    pub fn row_of(&self, number: i64) -> Option<u64> {
        self.find_row_number(|piece| {
            let skip = u64::try_from(number.checked_sub(piece.first)?).ok()?;
            (skip < piece.count).then_some(skip)
        })
    }

    /// Returns the row of the entry that contains the first byte of `place`.
    pub fn row_at(&self, place: &Location) -> Option<u64> {
        self.find_row_number(|piece| {
            if piece.file != place.file {
                return None;
            }
            let skip = place
                .offset
                .checked_sub(piece.start)?
                .checked_div(piece.step)?;
            (skip < piece.count).then_some(skip)
        })
    }

    fn find_row_number(&self, skip: impl Fn(&FileEntryRange) -> Option<u64>) -> Option<u64> {
        let mut row = 0u64;
        for piece in &self.pieces {
            if let Some(skip) = skip(piece) {
                return Some(row.saturating_add(skip));
            }
            row = row.saturating_add(piece.count);
        }
        None
    }
}

/// A run of consecutive entries in one file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FileEntryRange {
    pub file: StorePath,
    /// The file offset of the first entry. Each further entry starts `step` bytes later.
    pub start: u64,
    pub step: u64,
    /// The number of the first entry in this range, such as its queue offset.
    pub first: i64,
    pub count: u64,
}

/// An entry of a consume queue or an index.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct EntryRow {
    pub number: i64,
    pub place: Location,
    pub fields: FieldTree,
    /// The message that the entry points to.
    pub target: Option<TargetMessage>,
    /// Explains why the entry points to no message, for example because it is padding or was never
    /// written.
    pub note: Option<Explanation>,
    pub wrong: Option<Explanation>,
}

/// The message that an entry points to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TargetMessage {
    pub place: Location,
    pub log_offset: i64,
    /// A label such as `TopicA/0 #17`.
    pub label: String,
    pub fate: RowFate,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slice_of_a_list_keeps_entry_numbers_and_file_offsets() {
        let piece = |file: &str, first, count| FileEntryRange {
            file: StorePath::new(file),
            start: 0,
            step: 20,
            first,
            count,
        };
        let list = QueueOrIndexEntryList {
            kind: LaneKind::Queue,
            name: "T/0".to_owned(),
            image: StoreSnapshotPoint::Before,
            columns: Vec::new(),
            pieces: vec![piece("a", 100, 10), piece("b", 200, 10)],
        };
        let part = list.part(8, 4);
        let seen: Vec<_> = part
            .pieces
            .iter()
            .map(|piece| (piece.file.as_str(), piece.start, piece.first, piece.count))
            .collect();
        assert_eq!(seen, [("a", 160, 108, 2), ("b", 0, 200, 2)]);
        assert_eq!(list.row_of(201), Some(11));
        assert_eq!(list.row_of(150), None, "a hole between two files");
        let place = Location::before(&StorePath::new("b"), 45, 1);
        assert_eq!(list.row_at(&place), Some(12));
    }
}
