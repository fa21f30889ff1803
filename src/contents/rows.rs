//! The rows that the browsing views show: log messages, queue and index entries, and the steps of simulated look-ups.
//!
//! The types are independent of the broker, whose own field and status names appear in them as data. [`super::filter`] selects rows.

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

use crate::recovery::Facts;
use serde::{Deserialize, Serialize};

/// A localizable explanation: a text id and its arguments. For a problem with a row, the key in [`crate::language`] is `row.<id>`.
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

// Aliases for the former paths of moved items; see docs/upgrading.md.
#[doc(hidden)]
pub use self::{
    Explanation as Why, FetchRequest as FetchAsked, FetchResponse as Fetched, FetchStep as Looked,
    FileEntryRange as Piece, HashChainEntry as Link, HashSlot as Slot,
    IndexFileSearch as FileLookUp, InternalRecord as Means, KeyMatch as Found,
    KeyQuery as KeyAsked, KeyQueryResult as LookUp, LogScanProgress as ReadTo,
    MessageDetails as OpenMessage, PayloadPart as Part, PullRequest as PullAsked,
    PullResponse as Pull, PulledEntry as Pulled, QueueOrIndexEntryList as List,
    RecoveredLogState as AfterStart, RowContent as What, ScanPosition as At,
    TargetMessage as Target, TextPrefix as Beginning,
};
