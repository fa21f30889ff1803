//! Counts the damaged ranges that a scan of one partition skips.
//!
//! Offsets do not show damage in a compacted log or at the end of a log, and bytes do not show a
//! segment's zeroed end. Both are therefore counted, and the higher count is taken.

use crate::startup::batches::LocatedBatchHeader;
use crate::survey::segments::InputSegment;
use std::collections::BTreeMap;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadError, StorePath};

#[derive(Default)]
pub(super) struct SkippedRanges {
    by_offsets: u64,
    by_bytes: u64,
    is_in_damage: bool,
    /// The end of the last intact batch in each segment.
    intact_ends: BTreeMap<StorePath, u64>,
}

impl SkippedRanges {
    pub fn add_damaged_offsets(&mut self) {
        self.by_offsets = self.by_offsets.saturating_add((!self.is_in_damage).into());
        self.is_in_damage = true;
    }

    pub fn add_batch(&mut self, path: &StorePath, batch: &LocatedBatchHeader) {
        self.is_in_damage = false;
        let end = self.intact_ends.entry(path.clone()).or_default();
        self.by_bytes = self.by_bytes.saturating_add((batch.position > *end).into());
        *end = (*end).max(batch.position.saturating_add(batch.size));
    }

    pub fn count(mut self, segments: &[InputSegment]) -> Result<u64, ReadError> {
        for InputSegment { path, file, .. } in segments {
            let end = self.intact_ends.get(path).copied().unwrap_or(0);
            let data = end_of_data(&**file, end).map_err(|error| error.in_file(path.as_str()))?;
            self.by_bytes = self.by_bytes.saturating_add((data > end).into());
        }
        Ok(self.by_offsets.max(self.by_bytes))
    }
}
