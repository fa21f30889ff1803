//! Tells which lost messages the faults of the crash lab have destroyed.
//!
//! The lab counts losses against the store before its faults, so that it can name every message.
//! All of them are intact there, but only the files after the faults show which can be saved.

use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::decode::num::long_of;
use crate::model::result::losses::{Loss, LossFate};
use crate::rocketmq::records;
use crate::store::same_bytes::share_bytes;
use crate::store::{ReadAt, ReadError, Store, StorePath};
use std::collections::BTreeMap;
use std::rc::Rc;

/// The files before and after the simulated faults.
pub(super) struct FaultedFiles<'s> {
    before: &'s Store,
    after: BTreeMap<&'s StorePath, &'s Rc<dyn ReadAt>>,
}

impl<'s> FaultedFiles<'s> {
    /// Returns `None` unless `recovery` ran on a store with simulated faults.
    pub fn of(
        before: &'s Store,
        recovery: &'s RecoveryResult,
        options: &RecoveryOptions,
    ) -> Option<Self> {
        let stage = recovery.stages.first();
        let stage = stage.filter(|_| !options.actions.is_empty())?;
        let after = stage.after.input_files().collect();
        Some(Self { before, after })
    }

    /// Returns true if the record of `loss`, which was intact before the faults, is still intact.
    pub fn is_intact(&self, loss: &Loss) -> Result<bool, ReadError> {
        let Some((place, offset)) = loss.place.as_ref().zip(loss.physical_offset) else {
            return Ok(true);
        };
        let Some(file) = self.after.get(&place.file) else {
            return Ok(false);
        };
        let bytes = place.offset..place.offset.saturating_add(place.length);
        // A fault can also give an altered body a matching checksum.
        if loss.fate == LossFate::Damaged || bytes.end > file.size() {
            return Ok(false);
        }
        let before = self.before.get(&place.file);
        if before.is_some_and(|before| share_bytes(before, file, &bytes)) {
            return Ok(true);
        }
        let mut window = records::window_for_one_record(file.as_ref(), place.length);
        let file_start = offset.saturating_sub(long_of(place.offset));
        let record = records::read_record_at(&mut window, &place.file, file_start, offset)
            .map_err(|error| error.in_file(place.file.as_str()))?;
        Ok(record.is_some_and(|record| record.is_intact()))
    }
}
