//! Tells which lost messages the faults of the crash lab have destroyed.
//!
//! The lab counts losses against the store before its faults, so that it can name every message.
//! All of them are intact there, but only the files after the faults show which can be saved.

use super::{RecoveryOptions, RecoveryResult};
use crate::result::losses::Loss;
use std::collections::BTreeMap;
use std::rc::Rc;
use storescope_bytes::store::same_bytes::share_bytes;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath, read_range};

/// The files before and after the simulated faults.
pub struct FaultedFiles<'s> {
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

    /// Marks `loss` as unreadable if a fault has changed or removed its bytes.
    pub fn mark_if_destroyed(&self, loss: &mut Loss) -> Result<(), ReadError> {
        let Some(place) = loss.place.as_ref().filter(|_| loss.readable) else {
            return Ok(());
        };
        let Some(before) = self.before.get(&place.file) else {
            return Ok(());
        };
        let bytes = place.offset..place.offset.saturating_add(place.length);
        let read = |file: &Rc<dyn ReadAt>| {
            read_range(file.as_ref(), bytes.clone())
                .map_err(|error| error.in_file(place.file.as_str()))
        };
        loss.readable = match self.after.get(&place.file) {
            Some(after) if bytes.end <= after.size() => {
                share_bytes(before, after, &bytes) || read(before)? == read(after)?
            }
            _ => false,
        };
        Ok(())
    }
}
