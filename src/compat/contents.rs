//! Keeps the released names in `contents` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(crate) mod consumer_offsets {
    pub use crate::contents::consumer_offsets::{
        ConsumerOffsetFile as PositionFile, ConsumerOffsets as Positions, DispatchLag as Dispatch,
        GroupProgress as GroupPosition, MessageSpan as Span, NextDelivery as Next,
        ReplicaEpochState as Replica, RetentionDeadline as Kept,
    };
}

mod epochs {
    use crate::contents::epochs::Epochs;

    #[doc(hidden)]
    impl Epochs {
        pub fn cut(&mut self, offset: i64) {
            self.truncate_suffix(offset)
        }
        pub fn common(&self, end: i64, master: &Self, master_end: i64) -> Option<i64> {
            self.consistent_point(end, master, master_end)
        }
    }
}

pub(crate) mod filter {
    use crate::contents::filter::{Filter, RecordBytes};
    pub use crate::contents::filter::{RowCategory as Only, TextPattern as Word};
    use crate::contents::rows::MessageRow;
    use crate::model::result::losses::Loss;
    use std::borrow::Cow;

    #[doc(hidden)]
    impl Filter {
        pub fn lets_through<'p>(
            &self,
            row: &MessageRow,
            property: impl Fn(&str) -> Option<Cow<'p, str>>,
        ) -> bool {
            self.matches_row(row, property)
        }
        pub fn lets_loss_through(&self, loss: &Loss) -> bool {
            self.matches_loss(loss)
        }
        pub fn lets_record_through(&self, row: &MessageRow, bytes: RecordBytes<'_>) -> bool {
            self.matches_record(row, bytes)
        }
    }
}

pub(crate) mod log_pair {
    pub use crate::contents::log_pair::{EntryTotals as Held, LogComparison as LogPair};
}

pub(crate) mod loss_table {
    use crate::contents::loss_table::{LossFilter, LostTopic, LostTopics};
    pub use crate::contents::loss_table::{LossTable as Lost, RereadLossesCallback as Again};
    use crate::model::result::losses::Loss;

    #[doc(hidden)]
    impl LossFilter {
        pub fn lets_through(&self, loss: &Loss) -> bool {
            self.matches(loss)
        }
    }

    #[doc(hidden)]
    impl LostTopics {
        pub fn worst(&self, limit: usize) -> Vec<LostTopic> {
            self.top_by_losses(limit)
        }
    }
}

pub(crate) mod node_pair {
    use crate::contents::node_pair::FailoverResult;
    pub use crate::contents::node_pair::{
        FailoverResult as GoesOn, NodePairComparison as NodePair, SlaveTruncationAction as Follower,
    };

    #[doc(hidden)]
    impl FailoverResult {
        pub fn goes_back(&self) -> bool {
            self.loses_offsets()
        }
    }
}

pub(crate) mod root {
    pub use crate::contents::{
        InspectedBytes as Seen, consumer_offsets as positions, loss_table as lost,
    };
}

pub(crate) mod rows {
    pub use crate::contents::rows::{
        Explanation as Why, FetchRequest as FetchAsked, FetchResponse as Fetched,
        FetchStep as Looked, FileEntryRange as Piece, HashChainEntry as Link, HashSlot as Slot,
        IndexFileSearch as FileLookUp, InternalRecord as Means, KeyMatch as Found,
        KeyQuery as KeyAsked, KeyQueryResult as LookUp, LogScanProgress as ReadTo,
        MessageDetails as OpenMessage, PayloadPart as Part, PullRequest as PullAsked,
        PullResponse as Pull, PulledEntry as Pulled, QueueOrIndexEntryList as List,
        RecoveredLogState as AfterStart, RowContent as What, ScanPosition as At,
        TargetMessage as Target, TextPrefix as Beginning,
    };
}
