//! The [`RepairProposer`] trait.

use super::StoreDetector;
use crate::broker::RecoveryOptions;
use crate::recovery::result::losses::Loss;
use crate::recovery::result::outcome::Outcome;
use crate::recovery::result::plan::Repair;
use crate::store::{ReadError, Store, StorePath};
use std::collections::BTreeSet;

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
