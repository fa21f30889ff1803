//! Compares what was sent before the crash with what applications got after one restart.

use super::{
    events::{Message, Observation, State, Traffic},
    records::TIERED_PARTITION,
};
use crate::oracle::Broker;
use std::collections::BTreeSet;

/// `Jobs.java` has this group.
const SHARE_GROUP: &str = "workers";

/// Message ids, or descriptions of consumers.
pub type Items = BTreeSet<String>;

#[derive(Clone, Debug, Default)]
pub struct Outcome {
    pub seen: Observation,
    /// These acknowledged messages can no longer be read intact.
    pub missing: Items,
    /// These messages exist, but their transaction hangs or was aborted against the producer's
    /// will.
    pub withheld: Items,
    /// These messages can be read, but a group that subscribes to them never received them.
    pub skipped: Items,
    /// The broker stored one more copy of these messages after the restart.
    pub duplicated: Items,
    pub aborted_delivered: Items,
    pub delivered_early: Items,
    /// These are the missing messages that precede the start of their queue.
    pub deleted_by_retention: Items,
    pub rewound: Items,
    /// The share group had finished these jobs, and gets them again.
    pub repeated_jobs: Items,
    /// The totals of these keys lack input that still exists, or count some input twice.
    pub wrong_totals: Items,
}

impl Outcome {
    /// `now` is in Unix milliseconds and separates pending messages from those that are due.
    pub fn of(broker: Broker, traffic: &Traffic, seen: Observation, now: u64) -> Self {
        let mut outcome = Self {
            seen,
            ..Self::default()
        };
        for (id, message) in &traffic.messages {
            outcome.note_unwanted_copies(id, message, now);
            if message.acknowledged_at.is_some() {
                outcome.note_absence(broker, traffic, id, message, now);
            }
        }
        for ((group, queue), position) in &outcome.seen.positions {
            if position.lowest < position.start {
                let (from, to) = (position.start, position.lowest);
                outcome
                    .rewound
                    .insert(format!("{group} on {queue} from {from} to {to}"));
            }
        }
        let repeated = outcome.seen.received.intersection(&traffic.received);
        let jobs = repeated.filter(|(group, _)| group == SHARE_GROUP);
        outcome.repeated_jobs = jobs.map(|(_, id)| id.clone()).collect();
        for (key, total) in &outcome.seen.totals {
            let sent = traffic.counted.get(key).map_or(&[][..], Vec::as_slice);
            let kept = sent.iter().filter(|id| !outcome.missing.contains(*id));
            if !(kept.count()..=sent.len()).contains(total) {
                outcome.wrong_totals.insert(key.clone());
            }
        }
        outcome
    }

    /// Returns every acknowledged message that an application does not get, for whatever reason.
    pub fn unavailable(&self) -> Items {
        &(&self.missing | &self.withheld) | &self.skipped
    }

    fn note_unwanted_copies(&mut self, id: &str, message: &Message, now: u64) {
        let Some(copies) = self.seen.stored.get(id) else {
            return;
        };
        if matches!(message.state, State::Aborted | State::Open) {
            self.aborted_delivered.insert(id.into());
        } else if message.due > now {
            self.delivered_early.insert(id.into());
        } else if copies.total > 1 && copies.new > 0 {
            self.duplicated.insert(id.into());
        }
    }

    fn note_absence(
        &mut self,
        broker: Broker,
        traffic: &Traffic,
        id: &str,
        message: &Message,
        now: u64,
    ) {
        let (stored, held) = (
            self.seen.stored.contains_key(id),
            self.seen.held.contains(id),
        );
        let expected_now = message.due <= now
            && matches!(
                message.state,
                State::Plain | State::Committed | State::Deferred
            );
        if message.state == State::Aborted || !expected_now && (stored || held) {
            return;
        }
        if stored {
            let mut groups = traffic
                .subscribers
                .get(&message.topic)
                .into_iter()
                .flatten();
            if groups.any(|group| {
                let delivery = (group.clone(), id.to_owned());
                !traffic.received.contains(&delivery)
                    && !self.seen.received.contains(&delivery)
                    && !was_passed_before_the_crash(traffic, group, message)
            }) {
                self.skipped.insert(id.into());
            }
        } else if held && message.state != State::Plain {
            self.withheld.insert(id.into());
        } else {
            self.missing.insert(id.into());
            // RocketMQ's retention does not run in a trial. A queue that it rebuilds can start late
            // too, and so can a tiered partition that has lost its epochs.
            if let Some((queue, offset)) = &message.acknowledged_at
                && broker == Broker::Kafka
                && queue != TIERED_PARTITION
                && self
                    .seen
                    .queue_starts
                    .get(queue)
                    .is_some_and(|start| offset < start)
            {
                self.deleted_by_retention.insert(id.into());
            }
        }
    }
}

/// A new group can start after the first messages of a queue, which no recovery can change.
fn was_passed_before_the_crash(traffic: &Traffic, group: &str, message: &Message) -> bool {
    let has_final_offset = message.state == State::Plain && message.due == 0;
    message
        .acknowledged_at
        .as_ref()
        .is_some_and(|(queue, offset)| {
            let progress = traffic.progress.get(&(group.to_owned(), queue.clone()));
            has_final_offset && progress.is_some_and(|highest| offset < highest)
        })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Result, live::events::from_shorthand};

    fn outcome(before: &str, after: &str) -> Result<Outcome> {
        let traffic = Traffic::parse(&from_shorthand(before))?;
        let seen = Observation::parse(&from_shorthand(after))?;
        Ok(Outcome::of(Broker::Kafka, &traffic, seen, 100))
    }

    fn ids(items: &Items) -> Vec<&str> {
        items.iter().map(String::as_str).collect()
    }

    #[test]
    fn only_acknowledged_messages_that_were_not_aborted_can_be_missing() -> Result<()> {
        let sent = "send a T plain 0; ack a T-0 0; send b T plain 0;
                    send c T aborted 0; ack c T-0 1; send d T plain 0; ack d T-0 2";
        let outcome = outcome(sent, "start T-0 1")?;
        assert_eq!(ids(&outcome.missing), ["a", "d"]);
        assert_eq!(ids(&outcome.deleted_by_retention), ["a"]);
        Ok(())
    }

    #[test]
    fn a_delayed_message_must_be_held_before_it_is_due_and_stored_after() -> Result<()> {
        let sent = "send pending T plain 200; ack pending T-0 0; send early T plain 200;
                    ack early T-0 1; send late T plain 50; ack late T-0 2";
        let outcome = outcome(
            sent,
            "held pending; held early; stored early true; held late",
        )?;
        assert_eq!(ids(&outcome.missing), ["late"]);
        assert_eq!(ids(&outcome.delivered_early), ["early"]);
        Ok(())
    }

    #[test]
    fn transactions_must_end_as_their_producer_decided() -> Result<()> {
        let sent = "send a T open 0; ack a T-0 0; state a committed; send b T open 0; ack b T-0 1;
                    send c T committed 0; ack c T-0 2; send d T in-doubt 0; ack d T-0 3";
        let seen = "held a; stored b false; stored c false; stored c true; held d";
        let outcome = outcome(sent, seen)?;
        assert_eq!(ids(&outcome.unavailable()), ["a"]);
        assert_eq!(ids(&outcome.withheld), ["a"]);
        assert_eq!(ids(&outcome.aborted_delivered), ["b"]);
        assert_eq!(ids(&outcome.duplicated), ["c"]);
        Ok(())
    }

    #[test]
    fn finished_jobs_must_not_return_and_totals_must_not_change() -> Result<()> {
        let received = "received workers a J-0 0; received g b T-0 0";
        let before = format!(
            "{received}; counted c w; counted d x; counted e y;
             send lost T plain 0; ack lost T-0 1; counted lost z"
        );
        let after = format!("{received}; total w 1; total x 0; total y 2; total z 0");
        let outcome = outcome(&before, &after)?;
        assert_eq!(ids(&outcome.repeated_jobs), ["a"]);
        assert_eq!(ids(&outcome.wrong_totals), ["x", "y"]);
        Ok(())
    }

    #[test]
    fn a_group_must_receive_everything_and_not_go_back() -> Result<()> {
        let sent = "subscribed g T; send a T plain 0; ack a T-0 0; received g a T-0 0;
                    send b T plain 0; ack b T-0 1";
        let stored = "stored a false; stored b false; position g T-0 1 1";
        let resumed = outcome(
            sent,
            &format!("{stored}; received g b T-0 1; received g a T-0 -1"),
        )?;
        assert!(resumed.skipped.is_empty() && resumed.rewound.is_empty());
        let rewound = outcome(sent, &format!("{stored}; received g a T-0 0"))?;
        assert_eq!(ids(&rewound.skipped), ["b"]);
        assert_eq!(ids(&rewound.rewound), ["g on T-0 from 1 to 0"]);
        Ok(())
    }
}
