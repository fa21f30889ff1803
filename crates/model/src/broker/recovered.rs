//! The result of a simulated recovery, and the types for browsing the store afterwards.

use super::RecoveryOptions;
use crate::Location;
use crate::contents::rows::RecoveredLogState;
use crate::result::outcome::{Outcome, Stage};
use serde::{Deserialize, Serialize};
use std::any::Any;
use std::rc::Rc;
use storescope_bytes::store::Store;

/// The result of a simulated recovery: the outcome, and the store after each stage.
pub struct RecoveryResult {
    pub outcome: Outcome,
    /// The stages that were reached, in order.
    pub stages: Vec<Stage>,
    /// The simulated broker's in-memory state after startup, kept for finding lost messages. It
    /// includes information that is not in the files, such as how much of a preallocated index is
    /// in use.
    pub memory: Rc<dyn Any>,
}

impl RecoveryResult {
    /// Creates a result without in-memory state, for a broker whose analysis needs none.
    pub fn of(outcome: Outcome, stages: Vec<Stage>) -> Self {
        Self {
            outcome,
            stages,
            memory: Rc::new(()),
        }
    }
}

/// A store to browse, with the recovery options and the effect of recovery on its log.
#[derive(Clone, Copy)]
pub struct BrowseContext<'s> {
    pub store: &'s Store,
    pub asked: &'s RecoveryOptions,
    pub known: &'s RecoveredLogState,
}

impl<'s> BrowseContext<'s> {
    /// Bundles the arguments that the browsing methods of [`super::BrokerModel`] share.
    pub fn of(
        store: &'s Store,
        options: &'s RecoveryOptions,
        known: &'s RecoveredLogState,
    ) -> Self {
        Self {
            store,
            asked: options,
            known,
        }
    }
}

/// A record, padding or other byte range of a log file, for the view that zooms in on individual
/// records.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LogRecordSpan {
    pub place: Location,
    /// The offset of the record in the log.
    pub log_offset: i64,
    pub kind: RecordKind,
    /// A label such as `TopicA/0 #17`. It is empty unless the record is a message.
    pub label: String,
}

/// What a [`LogRecordSpan`] contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RecordKind {
    Message,
    /// A record that fails validation because it is torn or corrupt.
    Bad,
    /// An incomplete record at the end of a file.
    Torn,
    /// Padding that the broker wrote on purpose, such as at the end of a commit log file.
    Blank,
    /// Zeros to the end of the file.
    Zeros,
    /// Bytes that are not a record.
    Unknown,
}
