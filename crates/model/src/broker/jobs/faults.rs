//! The [`FaultSimulator`] trait.

use super::StoreDetector;
use crate::Location;
use crate::broker::{BadRequest, RecoveryOptions, RecoveryResult};
use crate::edit::Edit;
use crate::lab_action::{SimulatedMessageSpec, UnflushedRange, WriteStage};
use storescope_bytes::store::{ReadError, Store};

/// Simulates writes and faults on a copy of a store.
pub trait FaultSimulator: StoreDetector {
    /// Returns the edits that make the store empty. A preallocated first file keeps its size.
    fn edits_to_empty_store(&self, _store: &Store) -> Vec<Edit> {
        Vec::new()
    }

    /// Returns the edits with which `group` commits `offset` for the first queue or partition of
    /// `topic`, in a store that has no committed offsets.
    fn edits_for_first_commit(&self, _group: &str, _topic: &str, _offset: i64) -> Vec<Edit> {
        Vec::new()
    }

    /// Simulates a broker that appends messages after `started` and then shuts down or crashes, and
    /// returns the store that it leaves. Returns `None` if it cannot store the messages.
    fn simulate_writes(
        &self,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
        _message: &SimulatedMessageSpec,
        _until: WriteStage,
    ) -> Result<Option<Store>, BadRequest> {
        Ok(None)
    }

    /// Returns the unflushed byte ranges, which a power failure may lose. They cover everything
    /// written from the log record at `place` onwards, except the data that the store records as
    /// flushed.
    fn unflushed_ranges(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _place: &Location,
    ) -> Result<Vec<UnflushedRange>, ReadError> {
        Err(ReadError::unsupported(
            self.info().name,
            "the simulation of power failures",
        ))
    }
}
