//! Decides whether `storescope guard` lets a broker start.
//!
//! The advice holds a startup back for anything that can still be improved. A guard runs
//! unattended, so it holds back only a startup after which the data is gone.

use crate::recovery::result::destruction::Destruction;

/// The losses that the operator has accepted in advance.
#[derive(Clone, Debug, Default)]
pub struct AcceptedLosses {
    /// The number of user messages that any startup may destroy.
    pub max_messages: u64,
    /// Each [token](Destruction::token) accepts one loss.
    pub tokens: Vec<String>,
}

/// What a guard does with a startup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GuardDecision {
    /// The broker starts, and destroys nothing that an application needs.
    Harmless,
    /// The broker starts, and destroys data whose loss the operator has accepted.
    Accepted,
    Hold,
}

impl GuardDecision {
    /// Decides on a startup that causes `destruction`.
    pub fn of(destruction: &Destruction, accepted: &AcceptedLosses) -> Self {
        let only_messages = destruction.committed_offsets == 0 && destruction.metadata_records == 0;
        if only_messages && destruction.user_messages == 0 {
            Self::Harmless
        } else if only_messages && destruction.user_messages <= accepted.max_messages
            || accepted.tokens.contains(&destruction.token())
        {
            Self::Accepted
        } else {
            Self::Hold
        }
    }
}
