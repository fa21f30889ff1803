//! Pairs destroyed half messages with the destroyed op records that have decided them.
//!
//! A transaction is usually decided within milliseconds, so its half message, its committed copy
//! and its op record are destroyed together. The copy is a loss of its own, and a rolled-back
//! transaction is none. Counting the half message too would count the transaction twice.

use std::collections::BTreeMap;
use storescope_model::result::losses::{Loss, LossKind};

/// The records of the two transaction topics, by the start of the damage that has destroyed them.
#[derive(Default)]
pub(super) struct DestroyedDecisions(BTreeMap<i64, DamagedRange>);

#[derive(Default)]
struct DamagedRange {
    halves: Vec<Loss>,
    /// The log offset of each op record, where a queue entry shows it.
    ops: Vec<Option<i64>>,
}

impl DestroyedDecisions {
    /// Adds a half message that no intact record has decided. Call this in queue order.
    pub fn add_half(&mut self, damage_start: i64, half: Loss) {
        self.0.entry(damage_start).or_default().halves.push(half);
    }

    pub fn add_op(&mut self, damage_start: i64, op: &Loss) {
        self.0
            .entry(damage_start)
            .or_default()
            .ops
            .push(op.physical_offset);
    }

    /// Returns each half message with its kind. An op record decides the latest one before it.
    pub fn into_halves(self) -> impl Iterator<Item = (Loss, LossKind)> {
        self.0
            .into_values()
            .flat_map(|DamagedRange { halves, ops }| {
                let mut kinds = vec![LossKind::User; halves.len()];
                let (mut undecided, mut later) =
                    (Vec::new(), halves.iter().zip(&mut kinds).peekable());
                for op in ops {
                    while let Some((_, kind)) =
                        later.next_if(|(half, _)| op.is_none() || half.physical_offset < op)
                    {
                        undecided.push(kind);
                    }
                    if let Some(kind) = undecided.pop() {
                        *kind = LossKind::Internal;
                    }
                }
                halves.into_iter().zip(kinds)
            })
    }
}
