//! Sorts the lost messages of one startup by what loses them, in bounded memory.

use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::StorePath;
use storescope_model::result::destruction::DestructionRules;
use storescope_model::result::losses::{Loss, LossEvidence, LossFate, Slot};
use storescope_model::result::problem::Cost;

/// Further damage in a log counts as a part of the nearest known damage.
const MAX_FAULTS_PER_LOG: usize = 100;

/// The losses of one startup. The commit log has an empty name, and a partition that of its folder.
#[derive(Default)]
pub struct LossTally {
    /// The destroyed messages of each log, in separate ranges that are ordered by offset.
    pub(super) destroyed: BTreeMap<StorePath, Vec<Share>>,
    /// The intact messages that each log's truncation removes.
    pub(super) truncated: BTreeMap<StorePath, Share>,
    /// The intact messages that stay in the log and are not served, by queue or partition.
    pub(super) unserved: BTreeMap<(LossFate, String), Share>,
    pub(super) rules: Rc<DestructionRules>,
}

/// Messages that are lost for one reason.
pub(super) struct Share {
    /// The first of them in the log.
    pub first: Loss,
    pub offsets: Range<i64>,
    pub cost: Cost,
    /// True if some of the missing offsets of a partition are taken for transaction markers or
    /// aborted records. They may have held a user's.
    has_presumed_kinds: bool,
}

impl Share {
    fn new(loss: &Loss) -> Self {
        Self {
            first: loss.clone(),
            offsets: offsets_in_log(loss),
            cost: Cost::default(),
            has_presumed_kinds: false,
        }
    }

    fn add(&mut self, loss: &Loss) -> &mut Self {
        if position(loss) < position(&self.first) {
            self.first = loss.clone();
        }
        self.extend_to(&offsets_in_log(loss));
        self.cost.add_loss(loss);
        self.has_presumed_kinds |= matches!(loss.slot, Slot::Partition { .. })
            && loss.evidence >= LossEvidence::Gap
            && !loss.is_user_message();
        // Without its entries, a queue shows no gap if its last messages are destroyed.
        self.cost.is_lower_bound |=
            matches!(loss.slot, Slot::Queue { .. }) && loss.evidence == LossEvidence::Gap;
        self.cost.is_lower_bound |= self.has_presumed_kinds && self.cost.lost() > 0;
        self
    }

    fn extend_to(&mut self, offsets: &Range<i64>) {
        self.offsets = self.offsets.start.min(offsets.start)..self.offsets.end.max(offsets.end);
    }

    /// Returns true if `loss` is next to these messages, by its offsets or in the file.
    fn touches(&self, loss: &Loss) -> bool {
        let offsets = offsets_in_log(loss);
        let is_in_same_bytes = loss.place.is_some() && loss.place == self.first.place;
        is_in_same_bytes || offsets.start <= self.offsets.end && self.offsets.start <= offsets.end
    }
}

impl LossTally {
    pub fn new(rules: DestructionRules) -> Self {
        Self {
            rules: Rc::new(rules),
            ..Self::default()
        }
    }

    /// Adds a row of the losses.
    pub fn add(&mut self, loss: &Loss) {
        if loss.fate.is_loss() {
            let rules = self.rules.clone();
            rules.count(loss, &mut self.share_of(loss).add(loss).cost.destroyed);
        }
    }

    /// Adds messages that have no row. The files do not show how many of them are destroyed.
    pub fn add_unlisted(&mut self, loss: &Loss) {
        self.share_of(loss).add(loss).cost.is_lower_bound |= !loss.readable;
    }

    fn share_of(&mut self, loss: &Loss) -> &mut Share {
        let new = || Share::new(loss);
        match loss.fate {
            LossFate::Cut if loss.readable => self.truncated.entry(loss.log()).or_insert_with(new),
            LossFate::Unreachable | LossFate::Undelivered if loss.readable => {
                let queue = (loss.fate, loss.queue_name());
                self.unserved.entry(queue).or_insert_with(new)
            }
            _ => destroyed_share(self.destroyed.entry(loss.log()).or_default(), loss),
        }
    }
}

/// Returns the range of destroyed messages to which `loss` belongs. Two ranges become one if it
/// closes the gap between them.
fn destroyed_share<'s>(shares: &'s mut Vec<Share>, loss: &Loss) -> &'s mut Share {
    let start = offsets_in_log(loss).start;
    let next = shares.partition_point(|share| share.offsets.start <= start);
    let touching = |index: &usize| shares.get(*index).is_some_and(|share| share.touches(loss));
    let previous = next.checked_sub(1);
    let (index, other) = match (previous.filter(touching), Some(next).filter(touching)) {
        (Some(previous), Some(next)) => (previous, Some(shares.remove(next))),
        (Some(index), None) | (None, Some(index)) => (index, None),
        _ if shares.len() >= MAX_FAULTS_PER_LOG => (previous.unwrap_or(0), None),
        _ => {
            shares.insert(next, Share::new(loss));
            (next, None)
        }
    };
    #[expect(
        clippy::indexing_slicing,
        reason = "each arm above has found or added it"
    )]
    let share = &mut shares[index];
    if let Some(other) = other {
        share.extend_to(&other.offsets);
        share.cost.add(&other.cost);
    }
    share
}

/// Returns the offsets of a loss in its log. Those of a message without a record begin with the
/// damage that has destroyed it.
fn offsets_in_log(loss: &Loss) -> Range<i64> {
    let (start, end) = match loss.slot {
        Slot::Partition { offset, .. } => (offset, offset.saturating_add_unsigned(loss.messages())),
        Slot::Queue { .. } => {
            let start = loss.damage_start.or(loss.physical_offset).unwrap_or(0);
            let size = long_of(loss.size.unwrap_or(0));
            let end = loss.physical_offset.unwrap_or(start).saturating_add(size);
            (start, end)
        }
    };
    start..end.max(start.saturating_add(1))
}

/// Returns a key that sorts losses by their offset, and those without one last.
fn position(loss: &Loss) -> i64 {
    match loss.slot {
        Slot::Partition { offset, .. } => offset,
        Slot::Queue { .. } => loss.physical_offset.unwrap_or(i64::MAX),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ranges(destroyed: impl IntoIterator<Item = i64>) -> Vec<(Range<i64>, u64)> {
        let mut tally = LossTally::default();
        for offset in destroyed {
            let slot = Slot::Partition {
                partition: 0,
                offset,
            };
            tally.add(&Loss::bare("orders".to_owned(), slot));
        }
        let shares = tally.destroyed.into_values().flatten();
        Vec::from_iter(shares.map(|share| (share.offsets, share.cost.lost())))
    }

    #[test]
    fn adjacent_losses_form_one_range_in_any_order() {
        assert_eq!(
            ranges([9, 3, 5, 20, 4, 8]),
            [(3..6, 3), (8..10, 2), (20..21, 1)]
        );
    }

    #[test]
    fn the_number_of_ranges_is_bounded_and_no_loss_is_left_out() {
        let ranges = ranges((0..1000).map(|index| index * 10));
        assert_eq!(ranges.len(), MAX_FAULTS_PER_LOG);
        assert_eq!(ranges.iter().map(|(_, lost)| lost).sum::<u64>(), 1000);
    }
}
