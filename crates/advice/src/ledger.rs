//! The costs of one way to start a broker.

use storescope_model::harm::Harm;
use storescope_model::result::problem::Cost;

/// What all problems of a store cost together, either as it is or after the advised steps. Each
/// [`Problem`](super::Problem) has its share.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ledger {
    pub total: Cost,
}

impl Ledger {
    pub(super) fn of<'c>(shares: impl Iterator<Item = &'c Cost>) -> Self {
        Self {
            total: shares.sum(),
        }
    }

    /// Returns the number of user messages that consumers never receive.
    pub fn lost(&self) -> u64 {
        self.total.of(Harm::LostMessages)
    }

    /// Returns the number of user messages that consumers receive with a damaged body.
    pub fn altered(&self) -> u64 {
        self.total.of(Harm::Altered)
    }

    /// Returns the number of messages that consumers receive a second time.
    pub fn redelivered(&self) -> u64 {
        self.total.of(Harm::Redelivery)
    }

    /// Returns true if further messages may be gone without a trace.
    pub fn is_lower_bound(&self) -> bool {
        self.total.is_lower_bound
    }

    /// Returns how much less of `harm` there is `after` than `before`. An altered message is not
    /// saved by a repair that drops it.
    pub(super) fn avoided(before: Option<&Self>, after: Option<&Self>, harm: Harm) -> u64 {
        let amount = |ledger: &Self| match harm {
            Harm::LostMessages => ledger.total.lost(),
            _ => ledger.total.of(harm),
        };
        before.zip(after).map_or(0, |(before, after)| {
            amount(before).saturating_sub(amount(after))
        })
    }
}
