//! Finds a message where the commit log is destroyed. Only the key index still shows which message
//! was there.

use super::look_up::look_up;
use crate::options::Settings;
use std::ops::Range;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::contents::rows::{KeyQuery, RecoveredLogState};
use storescope_model::replay::trace::StoreSnapshotPoint;

/// The key index of a store before its recovery.
#[derive(Clone, Copy)]
pub(crate) struct KeyIndex<'s> {
    pub store: &'s Store,
    pub settings: &'s Settings,
}

impl KeyIndex<'_> {
    /// Returns the first log offset `after` the original at which the index has the unique `key`,
    /// and which is in one of the `destroyed` ranges.
    pub fn find_destroyed(
        self,
        topic: &str,
        key: &str,
        after: i64,
        destroyed: &[Range<i64>],
    ) -> Result<Option<i64>, ReadError> {
        if destroyed.iter().all(|range| range.end <= after) {
            return Ok(None);
        }
        let query = KeyQuery {
            topic: topic.to_owned(),
            key: key.to_owned(),
            from_ms: 0,
            to_ms: i64::MAX,
            most: u32::MAX,
        };
        let unrecovered = RecoveredLogState::default();
        let result = look_up(
            self.store,
            &unrecovered,
            self.settings,
            &query,
            StoreSnapshotPoint::Before,
        )?;
        let mut offsets = result.found.iter().map(|entry| entry.log_offset);
        Ok(offsets
            .find(|offset| *offset > after && destroyed.iter().any(|range| range.contains(offset))))
    }
}
