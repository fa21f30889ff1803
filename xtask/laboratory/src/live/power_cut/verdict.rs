//! Judges what the clients got after a power cut and its repair.

use super::{repair::Repair, survivors::Survivors};
use crate::live::{
    events::{Observation, Traffic},
    salvage::{delivery::Delivery, export::Export},
};
use std::collections::BTreeSet;

pub struct Verdict {
    /// The number of acknowledged messages that survived, and were not aborted by their producer.
    pub owed: usize,
    pub lost: usize,
    /// The number of owed messages that only an undo folder has.
    pub exported: usize,
    /// The number of owed records that only `read_uncommitted` gets, because their marker reached
    /// no disk or a transaction hangs as stated.
    pub uncommitted: usize,
    pub failures: Vec<String>,
}

impl Verdict {
    /// `now` is the time at which the consumer had read everything, in Unix milliseconds.
    pub fn of(
        traffic: &Traffic,
        survivors: &Survivors,
        repair: &Repair,
        seen: &Observation,
        now: u64,
    ) -> Self {
        let mut failures: Vec<_> = seen
            .transactions_dead
            .iter()
            .map(|why| format!("transactions fail: {why}"))
            .collect();
        let mut stated_hangs = BTreeSet::new();
        for blocked in &seen.blocked {
            match hanging_partition(blocked).filter(|partition| states_hang(repair, partition)) {
                Some(partition) => _ = stated_hangs.insert(partition),
                None => failures.push(format!("blocked: {blocked}")),
            }
        }
        let mut delivery = Delivery::judge(
            [traffic, &Traffic::default()],
            |id| survivors.ids.contains(id),
            &Export::default(),
            seen,
            now,
        );
        let is_uncommitted = |id: &String| {
            let place = traffic.messages[id].acknowledged_at.as_ref();
            let hangs = place.is_some_and(|(partition, _)| stated_hangs.contains(&**partition));
            seen.held.contains(id) && (hangs || survivors.without_marker.contains(id))
        };
        let uncommitted = delivery.missing.extract_if(.., is_uncommitted).count();
        let exported = delivery
            .missing
            .extract_if(.., |id| repair.exported.contains(id))
            .count();
        failures.extend(delivery.failures());
        let aborted = delivery.aborted_by_broker;
        failures.extend(
            (aborted > 0).then(|| format!("aborted messages that are delivered: {aborted}")),
        );
        Self {
            owed: delivery.owed,
            lost: delivery.missing.len(),
            exported,
            uncommitted,
            failures,
        }
    }
}

/// Reads an event of `Drain.java`, such as `ledger on payments-0: a transaction hangs at 7`.
fn hanging_partition(blocked: &str) -> Option<&str> {
    blocked
        .split_once(": a transaction hangs")?
        .0
        .rsplit(' ')
        .next()
}

/// A hang does not count as stated if a command of the steps should have ended it.
fn states_hang(repair: &Repair, partition: &str) -> bool {
    let names_it = |text: &String| text.contains(" hang") && text.contains(partition);
    let aborts = |command: &String| command.contains(" abort ");
    repair.sentences.iter().any(names_it) && !repair.tool_commands.iter().any(aborts)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Result, live::events::from_shorthand};

    #[test]
    fn a_survivor_must_be_read_unless_it_is_exported_or_has_no_marker() -> Result<()> {
        let ids = [
            "destroyed",
            "read",
            "lost",
            "forked",
            "unmarked",
            "withheld",
        ];
        let events = ids.map(|id| format!("send {id} T committed 0; ack {id} T-0 0;"));
        let survivors = Survivors {
            ids: ids[1..].iter().map(|&id| id.into()).collect(),
            without_marker: ["unmarked".into(), "lost".into()].into(),
            ..Survivors::default()
        };
        let repair = Repair {
            exported: ["forked".into()].into(),
            ..Repair::default()
        };
        let traffic = Traffic::parse(&from_shorthand(&events.concat()))?;
        let seen = from_shorthand("stored read false; held unmarked; held withheld");
        let verdict = Verdict::of(
            &traffic,
            &survivors,
            &repair,
            &Observation::parse(&seen)?,
            0,
        );
        assert_eq!((verdict.owed, verdict.lost), (5, 2));
        assert_eq!((verdict.exported, verdict.uncommitted), (1, 1));
        Ok(())
    }

    #[test]
    fn a_transaction_may_hang_only_in_a_stated_partition() -> Result<()> {
        let seen = Observation::parse("blocked\tg on T-0\ta transaction hangs at 7\n")?;
        for (partition, failures) in [("T-0", 0), ("T-1", 1)] {
            let sentences = vec![format!("A transaction will hang in {partition}.")];
            let repair = Repair {
                sentences,
                ..Repair::default()
            };
            let verdict = Verdict::of(
                &Traffic::default(),
                &Survivors::default(),
                &repair,
                &seen,
                0,
            );
            assert_eq!(verdict.failures.len(), failures);
        }
        Ok(())
    }
}
