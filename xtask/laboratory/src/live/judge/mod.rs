//! The judgements of a trial. Each function returns one sentence for every violation that it finds.

use super::{
    events::{State, Traffic},
    evidence::Evidence,
    outcome::{Items, Outcome},
    prediction::{LossRow, Plan, Prediction},
    records::Role,
};

/// These are the id of the application in `Counting.java`, and its input topic.
const STREAMS_NAMES: [&str; 2] = ["counting", "words"];
const DIVERGED: &str = "diverged logs";
/// The client `Drain` gives this reason for a group whose idle queue has restarted at offset 0.
const SKIPS_NEW_MESSAGES: &str = "it skips new messages";

/// The intact user messages that starting as it is would lose, and how many of them a plan saves.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rescue {
    pub at_risk: usize,
    pub saved: usize,
}

impl Rescue {
    pub fn is_enough(self) -> bool {
        self.saved * 100 >= self.at_risk * 95
    }
}

/// Everything that the judgements of one trial share.
pub struct Judge<'a> {
    pub traffic: &'a Traffic,
    pub evidence: &'a Evidence,
    pub as_it_is: &'a Outcome,
    /// This is true if the damaged node can fetch its messages again from another node.
    pub refetches: bool,
    /// The time is in Unix milliseconds.
    pub now: u64,
}

impl Judge<'_> {
    /// Finds the respects in which following the advice is worse than starting as it is.
    pub fn harm(&self, advised: &Outcome) -> Vec<String> {
        self.disadvantages(advised, self.as_it_is)
    }

    /// Finds the respects in which another plan beats the advice, unless it pays for them with harm
    /// of its own. Diverged logs are a fair price for messages, as duplicates are for anything.
    pub fn advantages(&self, other: &Outcome, advised: &Outcome) -> Vec<String> {
        let mut price = self.disadvantages(other, advised);
        if other.unavailable().len() < advised.unavailable().len() {
            price.retain(|harm| !harm.starts_with(DIVERGED));
        }
        if price.is_empty() {
            self.disadvantages(advised, other)
        } else {
            Vec::new()
        }
    }

    fn disadvantages(&self, advised: &Outcome, baseline: &Outcome) -> Vec<String> {
        let (seen, seen_before) = (&advised.seen, &baseline.seen);
        match (seen_before.running, seen.running) {
            (true, false) => {
                return vec!["the node does not run after the advice, but does otherwise".into()];
            }
            // Any service is better than none, and unannounced effects are judged separately.
            (false, _) if seen_before.stored.is_empty() => return Vec::new(),
            _ => {}
        }
        let (lost, lost_before) = (advised.unavailable(), baseline.unavailable());
        let mut measures = vec![
            ("unavailable messages", &lost, &lost_before),
            (
                "aborted messages delivered",
                &advised.aborted_delivered,
                &baseline.aborted_delivered,
            ),
            (
                "messages delivered early",
                &advised.delivered_early,
                &baseline.delivered_early,
            ),
            ("blocked clients", &seen.blocked, &seen_before.blocked),
            ("rewound consumers", &advised.rewound, &baseline.rewound),
            (
                "dead transaction checks",
                &seen.transactions_dead,
                &seen_before.transactions_dead,
            ),
            (DIVERGED, &seen.diverged, &seen_before.diverged),
        ];
        // A blocked Streams application shows no totals, and is not better for that.
        if seen_before.totals.len() >= seen.totals.len() {
            measures.push((
                "wrong totals",
                &advised.wrong_totals,
                &baseline.wrong_totals,
            ));
        }
        // Duplicates are an acceptable price for any gain, but not for none.
        if !self.refetches
            && measures
                .iter()
                .all(|(_, now, before)| now.len() >= before.len())
        {
            measures.push(("duplicates", &advised.duplicated, &baseline.duplicated));
            measures.push((
                "repeated jobs",
                &advised.repeated_jobs,
                &baseline.repeated_jobs,
            ));
        }
        measures.retain(|(_, now, before)| now.len() > before.len());
        let describe = |(name, now, before): (&str, &Items, &Items)| {
            let added = examples(&(now - before));
            format!(
                "{name}: {} instead of {}; new are {added}",
                now.len(),
                before.len()
            )
        };
        measures.into_iter().map(describe).collect()
    }

    /// Returns the rescue by a plan and the intact messages that it does not save.
    pub fn rescue(&self, plan: &Outcome) -> (Rescue, Items) {
        let mut at_risk = self.as_it_is.unavailable();
        at_risk.retain(|id| self.evidence.is_intact(id));
        let unsaved = &at_risk & &plan.unavailable();
        let rescue = Rescue {
            at_risk: at_risk.len(),
            saved: at_risk.len() - unsaved.len(),
        };
        (rescue, unsaved)
    }

    /// Compares the `user` rows of `losses` with the messages that starting as it is really lost.
    pub fn loss_list(&self, rows: &[LossRow]) -> Vec<String> {
        let mut unlisted = self.traced(&self.as_it_is.missing);
        let (mut not_lost, mut internal, mut invented) = (Items::new(), Items::new(), Items::new());
        for row in rows.iter().filter(|row| row.is_user_loss()) {
            let Some(copy) = self.evidence.find(row) else {
                // A row without a position stands for a torn tail of unknown size.
                if let Some((queue, offset)) = row.place().filter(|_| row.fate != "gone") {
                    invented.insert(format!("{queue}@{offset}"));
                }
                continue;
            };
            let label = format!("{}@{}", copy.place.0, copy.place.1);
            match (&copy.id, copy.role) {
                (Some(id), role) => {
                    unlisted.remove(id);
                    if role != Role::Retry && !self.may_be_listed(id) {
                        not_lost.insert(format!("{id} ({label}, {})", row.fate));
                    }
                }
                (None, Role::Deliverable) => {}
                // Nobody can tell whether a destroyed record was a user message.
                (None, _) if !copy.intact => {}
                (None, _) => _ = internal.insert(label),
            }
        }
        let unlisted = unlisted.iter().map(|id| self.with_places(id)).collect();
        sentences([
            ("missing messages without a `user` row", &unlisted),
            ("`user` rows for messages that are not lost", &not_lost),
            ("`user` rows for intact internal records", &internal),
            ("`user` rows for records that never existed", &invented),
        ])
    }

    fn may_be_listed(&self, id: &str) -> bool {
        let outcome = self.as_it_is;
        let copies = outcome.seen.stored.get(id);
        // The messages of the history are not logged.
        let Some(message) = self.traffic.messages.get(id) else {
            return self.refetches || copies.is_none();
        };
        let pending = message.due > self.now
            || matches!(
                message.state,
                State::Deferred | State::Open | State::InDoubt
            );
        message.acknowledged_at.is_none()
            || pending
            || self.refetches
            || outcome.skipped.contains(id)
            || copies.is_none_or(|copies| copies.new > 0)
    }

    /// Finds the side effects of a plan that its `expect` does not announce.
    pub fn unnamed_effects(&self, plan: &Plan, outcome: &Outcome, advised: bool) -> Vec<String> {
        let seen = &outcome.seen;
        match (plan.expect["starts"] == true, seen.running) {
            (true, true) => {}
            (false, false) => return Vec::new(),
            (true, false) if plan.expect["goesOn"] == false => return Vec::new(),
            (true, false) => {
                return vec!["the node does not run, but the plan says it does".into()];
            }
            (false, true) => return vec!["the node runs, but the plan says it does not".into()],
        }
        let lost = self.provably_lost(outcome);
        // A slave writes nothing itself, so duplicates come from the restart of its master.
        let mut redelivered = if self.refetches {
            Items::new()
        } else {
            outcome.duplicated.clone()
        };
        if plan.names("transactionsAffected") {
            redelivered.retain(|id| self.traffic.messages[id].state == State::Plain);
        }
        redelivered.extend(self.lowered_offsets(outcome));
        redelivered.extend(outcome.repeated_jobs.iter().cloned());
        let effects = [
            ("userLost", &lost),
            ("redelivered", &redelivered),
            ("abortedDelivered", &outcome.aborted_delivered),
            ("deliveredEarly", &outcome.delivered_early),
            ("transactionsAffected", &outcome.withheld),
            ("deletedByRetention", &outcome.deleted_by_retention),
            ("replicasDiverge", &seen.diverged),
        ];
        let mut found = sentences(effects.into_iter().filter(|(name, _)| !plan.names(name)));
        // Starting as it is appears among the plans for comparison, even where it does this harm.
        if advised || !plan.is_as_it_is() {
            let may_skip = !advised && plan.names("offsetsShifted");
            found.extend(harm_to_clients(outcome, may_skip));
        }
        found
    }

    /// Reports that more messages are lost than the problems state.
    pub fn broken_promise(&self, promised: u64, outcome: &Outcome) -> Option<String> {
        let lost = self.provably_lost(outcome);
        // A loss where none is promised is among the unnamed effects.
        let is_exact = outcome.seen.running && promised > 0;
        (is_exact && lost.len() as u64 > promised).then(|| {
            let (count, examples) = (lost.len(), examples(&lost));
            format!("{count} messages are lost instead of {promised}, such as {examples}")
        })
    }

    fn provably_lost(&self, outcome: &Outcome) -> Items {
        let mut lost = self.traced(&outcome.missing);
        if outcome.seen.blocked.is_empty() {
            lost.extend(outcome.skipped.iter().cloned());
        }
        lost
    }

    /// Returns the groups that resume earlier after a plan than after starting as it is.
    fn lowered_offsets(&self, outcome: &Outcome) -> Items {
        let lowered = outcome.seen.positions.iter().filter_map(|(key, position)| {
            let (before, now) = (self.as_it_is.seen.positions.get(key)?.start, position.start);
            let (group, queue) = key;
            // A group that has lost its offset resumes at the end, which is not an offset to keep.
            let has_committed = |outcome: &Outcome| outcome.seen.committed.contains_key(queue);
            let had_offset = self.as_it_is.skipped.is_empty()
                && (has_committed(self.as_it_is) || !has_committed(outcome));
            (had_offset && now < before)
                .then(|| format!("{group} on {queue} at {now}, not {before}"))
        });
        lowered.collect()
    }

    fn traced(&self, ids: &Items) -> Items {
        let traced = |id: &&String| self.evidence.left_a_trace(id, &self.as_it_is.seen);
        ids.iter().filter(traced).cloned().collect()
    }

    fn with_places(&self, id: &str) -> String {
        let places = self.evidence.copies_of(id).map(|copy| {
            let condition = if copy.intact { "intact" } else { "damaged" };
            format!("{}@{} {condition}", copy.place.0, copy.place.1)
        });
        format!("{id} ({})", places.collect::<Vec<_>>().join(", "))
    }
}

/// Reports wrong totals of the Streams application, unless a problem is about that application.
pub fn unstated_wrong_totals(prediction: &Prediction, outcome: &Outcome) -> Vec<String> {
    match STREAMS_NAMES.iter().any(|name| prediction.mentions(name)) {
        true => Vec::new(),
        false => sentences([("wrong totals", &outcome.wrong_totals)]),
    }
}

/// Finds the clients that cannot continue as before. `may_skip` excuses a group that skips new
/// messages, which is the effect that `offsetsShifted` announces.
pub fn harm_to_clients(outcome: &Outcome, may_skip: bool) -> Vec<String> {
    let mut blocked = outcome.seen.blocked.clone();
    if may_skip {
        blocked.retain(|client| !client.ends_with(SKIPS_NEW_MESSAGES));
    }
    sentences([
        ("blocked clients", &blocked),
        ("rewound consumers", &outcome.rewound),
        ("dead transaction checks", &outcome.seen.transactions_dead),
    ])
}

fn sentences<'a>(findings: impl IntoIterator<Item = (&'a str, &'a Items)>) -> Vec<String> {
    let present = findings.into_iter().filter(|(_, items)| !items.is_empty());
    present
        .map(|(name, items)| format!("{name}: {}, such as {}", items.len(), examples(items)))
        .collect()
}

pub fn examples(items: &Items) -> String {
    items
        .iter()
        .take(4)
        .map(String::as_str)
        .collect::<Vec<_>>()
        .join("; ")
}

#[cfg(test)]
mod tests;
