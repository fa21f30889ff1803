//! The kinds of harm that a startup can do.

use serde::{Deserialize, Serialize};

/// A kind of harm. The most serious sorts first, and this one order decides between plans, between
/// findings, and what a headline names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Harm {
    FailedStartup,
    Hang,
    /// Messages are intact, but the broker does not serve them.
    Unserved,
    LostMessages,
    /// Consumers receive messages with a damaged body, because they verify no checksum.
    Altered,
    FailedWrites,
    AbortedDelivered,
    /// Records of any kind are lost, under the worst of the possible versions.
    LostRecords,
    IncompleteRepair,
    BlockedConsumers,
    StuckTransactions,
    LostMetadata,
    ShiftedInternalOffsets,
    ChangedTransactions,
    /// A group skips new messages, because its committed offset is past the end of a log.
    Skipped,
    EarlyDelivery,
    ShiftedOffsets,
    /// A crash directly after the startup loses further messages.
    LostByCrash,
    /// Messages are missing until another replica sends them again.
    Refetch,
    /// The broker's own records, or aborted ones, are lost.
    LostInternal,
    /// Such records are missing until another replica sends them again.
    RefetchInternal,
    /// Retention deletes data that has expired.
    Retention,
    Redelivery,
    LostIndex,
    Nothing,
}

/// The harms that are about equally serious. A headline names a harm of the worst class.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum HarmClass {
    BrokerFails,
    /// Messages are lost, altered or never served.
    MessagesLost,
    /// Messages are skipped, arrive at the wrong time, or are at risk.
    MessagesSkipped,
    /// Messages are delivered again, or no application is affected.
    Minor,
}

impl Harm {
    /// Every harm, the most serious first.
    pub const ALL: [Self; 24] = [
        Self::FailedStartup,
        Self::Hang,
        Self::Unserved,
        Self::LostMessages,
        Self::Altered,
        Self::FailedWrites,
        Self::AbortedDelivered,
        Self::LostRecords,
        Self::IncompleteRepair,
        Self::BlockedConsumers,
        Self::StuckTransactions,
        Self::LostMetadata,
        Self::ShiftedInternalOffsets,
        Self::ChangedTransactions,
        Self::Skipped,
        Self::EarlyDelivery,
        Self::ShiftedOffsets,
        Self::LostByCrash,
        Self::Refetch,
        Self::LostInternal,
        Self::RefetchInternal,
        Self::Retention,
        Self::Redelivery,
        Self::LostIndex,
    ];

    /// Each row of the losses counts under one of these.
    pub const OF_LOSSES: [Self; 5] = [
        Self::LostMessages,
        Self::Altered,
        Self::Refetch,
        Self::LostInternal,
        Self::RefetchInternal,
    ];

    pub fn class(self) -> HarmClass {
        if self <= Self::Hang {
            HarmClass::BrokerFails
        } else if self < Self::Skipped {
            HarmClass::MessagesLost
        } else if self <= Self::LostByCrash {
            HarmClass::MessagesSkipped
        } else {
            HarmClass::Minor
        }
    }

    /// Returns true if avoiding the harm is worth a repair. Redelivery is not: both brokers deliver
    /// at least once, and a plan that saves more messages also redelivers more.
    pub fn ranks_plans(self) -> bool {
        self <= Self::LostByCrash
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_has_every_harm_in_order() {
        let positions = Harm::ALL.map(|harm| harm as usize);
        assert!(positions.into_iter().eq(0..Harm::Nothing as usize));
    }
}
