//! The [`RepairProposer`] trait.

use super::StoreDetector;
use crate::Finding;
use crate::broker::RecoveryOptions;
use crate::result::losses::Loss;
use crate::result::outcome::{LARGE_LOG_BYTES, Outcome};
use crate::result::plan::Repair;
use std::collections::BTreeSet;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};

/// Whether a repair may delete or overwrite the bytes of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expendable {
    /// The file is derived from the log, or the simulated startup counts what the repair loses.
    Yes,
    /// It is a log file, and only a part without intact messages may be removed.
    IfDamaged,
    /// The broker does not keep such a file there, so no simulation shows what it is worth.
    No,
}

/// A lower bound on the intact messages in files that no startup reads. It is exact unless the
/// files amount to a large log.
#[derive(Default)]
pub struct MessageTally {
    pub messages: u64,
    bytes: u64,
}

impl MessageTally {
    /// Adds the messages that `count` finds in `file`, unless enough has been read.
    pub fn add(
        &mut self,
        file: &dyn ReadAt,
        count: impl FnOnce() -> Result<u64, ReadError>,
    ) -> Result<(), ReadError> {
        self.bytes = self.bytes.saturating_add(file.size());
        if self.messages == 0 || self.bytes <= LARGE_LOG_BYTES {
            self.messages = self.messages.saturating_add(count()?);
        }
        Ok(())
    }
}

/// Proposes edits to make before a startup.
pub trait RepairProposer: StoreDetector {
    /// Returns the next repair that the broker needs before it can serve clients, usually for the
    /// file that stopped the startup. Returns `None` if no repair is needed, or none is known to
    /// help.
    fn required_repair(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _outcome: &Outcome,
    ) -> Option<Repair> {
        None
    }

    /// Returns the repairs that may save messages, least invasive first. They can be combined
    /// freely. `damaged` lists the lost messages whose own bytes are damaged.
    fn repairs_that_save_messages(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _damaged: &[Loss],
    ) -> Result<Vec<Repair>, ReadError> {
        Ok(Vec::new())
    }

    /// Returns the edits that may reduce how much of the log a startup reads.
    fn repairs_that_shorten_startup(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
    ) -> Result<Vec<Repair>, ReadError> {
        Ok(Vec::new())
    }

    /// Says whether `repair` may delete or overwrite the bytes of the file at `path`.
    fn is_expendable(&self, _path: &StorePath, _repair: &Repair) -> Expendable {
        Expendable::Yes
    }

    /// Counts the intact messages that end after the position `from` of a file of any name.
    fn count_intact_messages(
        &self,
        _file: &dyn ReadAt,
        _path: &StorePath,
        _from: u64,
    ) -> Result<u64, ReadError> {
        Ok(0)
    }

    /// Reports what `repair` would delete, if only this broker can tell that it is irreplaceable or
    /// how to keep it.
    fn objection_to(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _repair: &Repair,
    ) -> Result<Option<Finding>, ReadError> {
        Ok(None)
    }

    /// Returns the files to restore from a replica or a backup: those that contain the `damaged`
    /// messages.
    fn files_to_restore(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _damaged: &[Loss],
    ) -> BTreeSet<StorePath> {
        BTreeSet::new()
    }
}
