//! Judges what a consumer that reads every queue from its start has received.

use super::export::Export;
use crate::live::{
    events::{Message, Observation, State, Traffic},
    judge::examples,
};
use std::collections::BTreeSet;

#[derive(Debug, Default)]
pub struct Delivery {
    /// The number of acknowledged messages that must reach the consumer.
    pub owed: usize,
    pub missing: BTreeSet<String>,
    /// These messages were aborted or never committed, and the export would send them.
    pub aborted: BTreeSet<String>,
    pub early: BTreeSet<String>,
    /// The number of messages that were sent again and can be read more than once.
    pub duplicates: usize,
    /// The number of aborted messages that the broker delivers without any help from the export.
    pub aborted_by_broker: usize,
}

impl Delivery {
    /// `survives` says whether the bytes of a recorded message are in the files that storescope
    /// was given. `now` is the time at which the consumer had read everything.
    pub fn judge(
        [recorded, new]: [&Traffic; 2],
        survives: impl Fn(&str) -> bool,
        export: &Export,
        seen: &Observation,
        now: u64,
    ) -> Self {
        let mut delivery = Self::default();
        for (id, message) in recorded.messages.iter().chain(&new.messages) {
            let copies = seen.stored.get(id).map_or(0, |copies| copies.total);
            let is_sent = export.sent.contains(id);
            let is_pending = message.due > now;
            if is_owed(message) && (new.messages.contains_key(id) || survives(id)) {
                delivery.owed += 1;
                if copies == 0 && !(is_pending && seen.held.contains(id)) {
                    delivery.missing.insert(id.clone());
                }
            }
            if matches!(message.state, State::Aborted | State::Open) {
                delivery.aborted.extend(is_sent.then(|| id.clone()));
                delivery.aborted_by_broker += usize::from(!is_sent && copies > 0);
            }
            delivery
                .early
                .extend((is_pending && copies > 0).then(|| id.clone()));
            delivery.duplicates += usize::from(is_sent && copies > 1);
        }
        delivery
    }

    pub fn reached(&self) -> String {
        format!("{} of {}", self.owed - self.missing.len(), self.owed)
    }

    pub fn failures(&self) -> Vec<String> {
        let kinds = [
            ("surviving messages that no consumer gets", &self.missing),
            ("aborted messages that were sent again", &self.aborted),
            ("messages that were delivered early", &self.early),
        ];
        let found = kinds.into_iter().filter(|(_, ids)| !ids.is_empty());
        found
            .map(|(kind, ids)| format!("{kind}: {}, such as {}", ids.len(), examples(ids)))
            .collect()
    }
}

pub fn is_owed(message: &Message) -> bool {
    message.acknowledged_at.is_some()
        && matches!(
            message.state,
            State::Plain | State::Committed | State::Deferred
        )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Result, live::events::from_shorthand};

    #[test]
    fn only_surviving_messages_are_owed_and_a_pending_one_may_be_held() -> Result<()> {
        let recorded = Traffic::parse(&from_shorthand(
            "send lost T plain 0; ack lost T-0 0; send destroyed T plain 0; ack destroyed T-0 1;
             send pending T plain 99; ack pending T-0 2; send overdue T plain 1; ack overdue T-0 3;
             send early T plain 99; ack early T-0 4; send aborted T aborted 0; ack aborted T-0 5",
        ))?;
        let seen = "held pending; held overdue; stored early true; stored aborted true";
        let export = Export {
            sent: ["aborted".into()].into(),
            ..Export::default()
        };
        let delivery = Delivery::judge(
            [&recorded, &Traffic::default()],
            |id| id != "destroyed",
            &export,
            &Observation::parse(&from_shorthand(seen))?,
            50,
        );
        assert_eq!(delivery.reached(), "2 of 4");
        assert_eq!(Vec::from_iter(&delivery.missing), ["lost", "overdue"]);
        assert_eq!(delivery.failures().len(), 3);
        Ok(())
    }
}
