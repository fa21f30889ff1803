//! The epochs of a replicated log. Each master that the controller elects begins an epoch at the
//! end of its log, so comparing the epochs of two nodes shows how far their logs agree.
//!
//! The comparison uses the recorded epochs and not the messages. If a master failed to record its
//! epoch, the logs may differ before the offset that both take to be common. Source: RocketMQ's
//! `EpochFileCache` and `AutoSwitchHAClient#doTruncate`.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Maps each epoch to the log offset at which it starts. An epoch ends where the next one starts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Epochs(BTreeMap<i32, i64>);

impl FromIterator<(i32, i64)> for Epochs {
    fn from_iter<E: IntoIterator<Item = (i32, i64)>>(epochs: E) -> Self {
        Self(epochs.into_iter().collect())
    }
}

impl Epochs {
    /// Returns true if no epoch is recorded.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Yields each epoch with its start offset, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = (i32, i64)> {
        self.0.iter().map(|(epoch, start)| (*epoch, *start))
    }

    /// Returns the newest epoch with its start offset.
    pub fn last(&self) -> Option<(i32, i64)> {
        self.0
            .last_key_value()
            .map(|(epoch, start)| (*epoch, *start))
    }

    /// Removes the epochs that start at or after `offset` (`truncateSuffixByOffset`).
    pub fn truncate_suffix(&mut self, offset: i64) {
        self.0.retain(|_, start| *start < offset);
    }

    /// Records a new epoch (`appendEntry`). Returns false and records nothing unless its number and
    /// start are both higher than the last epoch's.
    pub fn begin(&mut self, epoch: i32, start: i64) -> bool {
        let is_next = self
            .last()
            .is_none_or(|(last, begun)| last < epoch && begun < start);
        if is_next {
            self.0.insert(epoch, start);
        }
        is_next
    }

    /// Returns the offset up to which this node's log agrees with the master's log
    /// (`findConsistentPoint`). The logs end at `end` and `master_end`. Returns `None` if no epoch
    /// starts at the same offset in both logs.
    pub fn consistent_point(&self, end: i64, master: &Self, master_end: i64) -> Option<i64> {
        let mut newest_first = self.0.iter().rev();
        newest_first.find_map(|(epoch, start)| {
            let is_same = master.0.get(epoch) == Some(start);
            is_same.then(|| {
                self.end_offset_of_epoch(*epoch, end)
                    .min(master.end_offset_of_epoch(*epoch, master_end))
            })
        })
    }

    /// Returns the end offset of an epoch. The last epoch ends at `log_end`, or at `i64::MAX` if
    /// the epoch starts after `log_end`.
    fn end_offset_of_epoch(&self, epoch: i32, log_end: i64) -> i64 {
        let mut later = self.0.range(epoch..);
        let start = later.next().map_or(i64::MAX, |(_, start)| *start);
        match later.next() {
            Some((_, next)) => *next,
            None if start <= log_end => log_end,
            None => i64::MAX,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_common_prefix_excludes_what_only_the_old_master_wrote() {
        let old: Epochs = [(1, 0), (2, 1000)].into_iter().collect();
        let mut new: Epochs = [(1, 0)].into_iter().collect();
        assert!(new.begin(3, 900));
        assert_eq!(old.consistent_point(1500, &new, 2000), Some(900));
        assert_eq!(new.consistent_point(2000, &old, 1500), Some(900));
        let other: Epochs = [(4, 0)].into_iter().collect();
        assert_eq!(other.consistent_point(1500, &new, 2000), None);
    }

    /// Two epochs have the same start offset when there are two elections with no message between
    /// them.
    #[test]
    fn an_epoch_with_the_same_start_as_the_last_is_not_recorded() {
        let mut epochs: Epochs = [(1, 0), (2, 1000)].into_iter().collect();
        assert!(!epochs.begin(3, 1000));
        assert_eq!(epochs.last(), Some((2, 1000)));
        epochs.truncate_suffix(1000);
        assert!(epochs.begin(3, 1000));
    }
}
