//! The rows that the browsing views show: log messages, queue and index entries, and the steps of
//! simulated look-ups.
//!
//! The types are independent of the broker, whose own field and status names appear in them as
//! data. [`super::filter`] selects rows.

mod entries;
mod fetch;
mod key_lookup;
mod messages;
mod pull;
mod recovered_log;

pub use entries::{EntryRow, FileEntryRange, QueueOrIndexEntryList, TargetMessage};
pub use fetch::{FetchFrom, FetchRequest, FetchResponse, FetchStep};
pub use key_lookup::{
    HashChainEntry, HashSlot, IndexFileSearch, KeyMatch, KeyQuery, KeyQueryResult,
};
pub use messages::{
    Batch, BatchRecord, InternalRecord, LogScanProgress, Message, MessageDetails, MessageRow,
    PayloadPart, RowContent, ScanPosition, TextPrefix,
};
pub use pull::{PullRequest, PullResponse, PulledEntry};
pub use recovered_log::{RecoveredLogState, RowFate};

use crate::Facts;
use serde::{Deserialize, Serialize};

/// A localizable explanation: a text id and its arguments. For a problem with a row, the key in
/// `storescope-texts` is `row.<id>`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Explanation {
    pub id: String,
    #[serde(default, skip_serializing_if = "Facts::is_empty")]
    pub facts: Facts,
}

impl Explanation {
    /// Creates an explanation from a text id and its arguments.
    pub fn new(id: &str, facts: Facts) -> Self {
        Self {
            id: id.to_owned(),
            facts,
        }
    }
}
