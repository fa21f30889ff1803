//! The plans for a store with the losses that their search found, in a size that is bounded however
//! many messages are lost.

use super::Analysis;
use crate::lab::{self, SimulationError};
use crate::planner::assessment::assess;
use std::collections::BTreeMap;
use storescope_model::broker::RecoveryResult;
use storescope_model::contents::loss_table::{LostTopic, LostTopics};
use storescope_model::result::losses::Loss;
use storescope_model::result::outcome::{AlternativeReleases, EndKind};
use storescope_model::result::plan::Plan;
use storescope_model::{Outcome, Progress};
use storescope_view::text::fill_sentences;

/// The number of lost messages that are kept individually. Further ones are merged into ranges of
/// consecutive offsets per queue.
const MAX_INDIVIDUAL_LOSSES: usize = 10_000;
/// The number of further destroyed messages that are kept individually beyond
/// [`MAX_INDIVIDUAL_LOSSES`], so that a report shows where the damage is.
const MAX_EXTRA_DESTROYED: usize = 1000;

/// The plans for a store, and the losses of starting it as it is.
pub(super) struct Assessment {
    pub plans: Result<Vec<Plan>, SimulationError>,
    /// The results under the other versions. An error under one of them is the error of the plans.
    pub other_version_results: Vec<AlternativeReleases>,
    /// After the first [`MAX_INDIVIDUAL_LOSSES`], consecutive losses are merged.
    pub losses: Vec<Loss>,
    pub lost_topics: Vec<LostTopic>,
}

impl Assessment {
    /// Simulates the other broker versions, then searches for plans and collects the losses of
    /// `recovery`. An unreadable store gets no plans.
    pub fn new(
        analysis: &Analysis,
        recovery: &RecoveryResult,
        progress: &mut dyn FnMut(Progress),
    ) -> Self {
        let mut collector = LossRunCollector::new(&recovery.outcome);
        let store = analysis.store();
        let options = analysis.options();
        let progress = &mut furthest_pass(&recovery.outcome, progress);

        let simulated = lab::simulate_other_versions(
            store,
            options,
            &recovery.outcome,
            fill_sentences,
            &mut |pass| progress(Progress { bytes: 0, ..pass }),
        );
        let is_unreadable = recovery.outcome.end.kind == EndKind::Unreadable;
        let (other_version_results, plans) = match simulated {
            Err(error) => (Vec::new(), Err(error)),
            Ok(versions) if is_unreadable => (versions.candidates, Ok(Vec::new())),
            Ok(versions) => {
                let results = versions.candidates.clone();
                let visit = &mut |loss| collector.add(loss);
                let scope = analysis.scope;
                let plans = assess(store, recovery, options, scope, versions, visit, progress);
                (results, plans)
            }
        };
        Self {
            plans,
            other_version_results,
            lost_topics: collector.topics(),
            losses: collector.into_rows(),
        }
    }
}

/// Returns a callback that reports how far any pass has come through the log. Only the first pass
/// reads it, so that progress never goes back.
fn furthest_pass(outcome: &Outcome, report: &mut dyn FnMut(Progress)) -> impl FnMut(Progress) {
    let of = (outcome.ledger.total.bytes).saturating_sub(outcome.ledger.unwritten.bytes);
    let mut bytes = 0;
    move |pass| {
        let scaled = u128::from(pass.bytes)
            .saturating_mul(of.into())
            .checked_div(pass.of.into());
        let reached = scaled.map_or(0, |scaled| u64::try_from(scaled).unwrap_or(of));
        bytes = reached.clamp(bytes, of);
        report(Progress { bytes, of });
    }
}

/// Collects lost messages in bounded memory: the first ones individually, and the rest as ranges of
/// consecutive offsets per queue.
#[derive(Default)]
pub(super) struct LossRunCollector {
    /// The totals of lost user messages per topic. They are counted before losses are merged into
    /// offset ranges, because merging drops the timestamps.
    topics: LostTopics,
    clock: Vec<(i64, i64)>,
    first: Vec<Loss>,
    /// The most recent loss. It is kept separately, so that its position and time show where the
    /// losses end.
    last: Option<Loss>,
    /// The losses that were merged into ranges of consecutive offsets, by topic and queue.
    others: BTreeMap<String, BTreeMap<i32, Vec<Loss>>>,
}

impl LossRunCollector {
    pub fn new(outcome: &Outcome) -> Self {
        Self {
            clock: outcome.map.clock.clone(),
            ..Self::default()
        }
    }

    pub fn add(&mut self, loss: Loss) {
        if loss.is_user_message() {
            self.topics.add(&loss, &self.clock);
        }
        let extra = if loss.readable {
            0
        } else {
            MAX_EXTRA_DESTROYED
        };
        if self.first.len() < MAX_INDIVIDUAL_LOSSES.saturating_add(extra) {
            self.first.push(loss);
        } else if let Some(previous) = self.last.replace(loss) {
            self.add_to_run(previous);
        }
    }

    fn add_to_run(&mut self, loss: Loss) {
        let queues = match self.others.get_mut(&loss.topic) {
            Some(queues) => queues,
            None => self.others.entry(loss.topic.clone()).or_default(),
        };
        let runs = queues.entry(loss.slot.queue_number()).or_default();
        match runs.last_mut() {
            Some(run) if extends_loss_range(run, &loss) => {
                run.more = run.more.saturating_add(loss.more).saturating_add(1);
            }
            // Start a new range of losses, with only the fields that all messages in a range share.
            _ => runs.push(Loss {
                fate: loss.fate,
                evidence: loss.evidence,
                readable: loss.readable,
                altered: loss.altered,
                internal: loss.internal,
                kind: loss.kind,
                consumed: loss.consumed,
                refetched: loss.refetched,
                more: loss.more,
                ..Loss::bare(loss.topic, loss.slot)
            }),
        }
    }

    pub fn topics(&self) -> Vec<LostTopic> {
        self.topics.top_by_losses(usize::MAX)
    }

    pub(crate) fn into_rows(self) -> Vec<Loss> {
        let queues = self.others.into_values().flat_map(BTreeMap::into_values);
        self.first
            .into_iter()
            .chain(queues.flatten())
            .chain(self.last)
            .collect()
    }
}

/// Returns true if `next` directly follows the lost messages of `run` in their queue, and is lost
/// in the same way.
fn extends_loss_range(run: &Loss, next: &Loss) -> bool {
    let run_length = run.more.saturating_add(1);
    let alike = |loss: &Loss| {
        (
            loss.fate,
            loss.evidence,
            loss.readable,
            loss.altered,
            loss.kind,
            loss.consumed,
            loss.refetched,
        )
    };
    alike(run) == alike(next)
        && run.slot.offset().checked_add_unsigned(run_length) == Some(next.slot.offset())
}
