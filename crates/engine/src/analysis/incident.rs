//! Lists what stays lost under a plan, for an incident folder. Each message is either exported or
//! listed, under its producer's topic.

use super::Analysis;
use super::export::{ExportedLine, ExportedSet, Position, hash_of, position_of};
use crate::{SimulationError, operations};
use std::collections::{BTreeMap, HashSet};
use storescope_model::Progress;
use storescope_model::broker::salvage::ExportSelection;
use storescope_model::contents::repaired::RepairedStartup;
use storescope_model::finding::FindingRole;
use storescope_model::result::losses::{Loss, LossFate, Slot};
use storescope_model::result::plan::Plan;
use storescope_view::incident::IncidentRecord;

/// Receives the two lists.
pub trait LossLists {
    /// Takes the line of a message that no earlier export has.
    fn export(&mut self, line: &str);
    /// Takes one lost message that no export has.
    fn list(&mut self, loss: &Loss);
}

/// What a plan achieves.
pub struct PlanAccount {
    pub startup: RepairedStartup,
    /// The user messages that the plan saves, by topic.
    pub saved: BTreeMap<String, u64>,
    pub has_unlisted_losses: bool,
}

/// The messages that an export has.
#[derive(Default)]
pub(super) struct Exported {
    positions: HashSet<Position>,
    /// A delayed or transactional original stands in for its destroyed copy.
    ids: HashSet<u64>,
}

impl Exported {
    pub fn add(&mut self, line: &ExportedLine, has_partitions: bool) {
        self.positions.extend(line.position(has_partitions));
        self.ids.extend(line.uniq_key.as_ref().map(hash_of));
    }

    pub fn has(&self, loss: &Loss) -> bool {
        position_of(loss).is_some_and(|it| self.positions.contains(&it))
            || (loss.uniq_key.as_ref()).is_some_and(|id| self.ids.contains(&hash_of(id)))
    }
}

/// Returns true for a user message that no replica sends again.
pub(super) fn stays_lost(loss: &Loss) -> bool {
    loss.is_lost_user_message() && !loss.refetched
}

pub(super) fn only_lost() -> ExportSelection {
    ExportSelection {
        only_lost: true,
        ..ExportSelection::default()
    }
}

impl Analysis {
    /// Passes what stays lost under `plan` to `lists`, and adds the periods and the groups to
    /// `record`. `earlier` are the messages that are already exported.
    pub fn list_incident(
        &self,
        plan: &Plan,
        (record, lists): (&mut IncidentRecord, &mut dyn LossLists),
        earlier: ExportedSet,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<PlanAccount, SimulationError> {
        let diagnosis = self.diagnosis(progress)?;
        let after = self.after_plan(plan)?;
        let is_advised = Plan::best_local(self.plans(progress)?) == Some(plan);
        // Where offsets were assigned twice, a committed offset proves nothing.
        let mut findings = diagnosis.problems().iter().flat_map(|it| &it.findings);
        let was_truncated = findings.any(|it| it.is(FindingRole::EarlierTruncation));
        let mut exported = Exported::default();
        if !is_advised || diagnosis.steps().iter().any(|step| step.exports_losses()) {
            let received = if was_truncated {
                HashSet::new()
            } else {
                after.received_losses(progress)?
            };
            exported = after.export_incident((record, lists), earlier, &received, progress)?;
        }

        let salvager = operations::salvager_for(self.store(), self.options())?;
        let (mut remaining, mut unread) = (BTreeMap::<String, u64>::new(), Ok(()));
        let visit = &mut |run: Loss| {
            if run.is_lost_user_message() {
                let count = remaining.entry(run.topic.clone()).or_default();
                *count = count.saturating_add(run.messages());
            }
            for mut loss in run.each().filter(|it| stays_lost(it) && !exported.has(it)) {
                match salvager.producer_topic(after.baseline(), &loss) {
                    Ok(topic) => loss.topic = topic.unwrap_or_default(),
                    Err(error) => unread = Err(error),
                }
                loss.consumed.take_if(|_| was_truncated);
                let topic = record.topic(&loss.topic);
                loss.store_timestamp
                    .into_iter()
                    .for_each(|it| topic.extend_period(it));
                topic.has_timeless |= loss.store_timestamp.is_none();
                lists.list(&loss);
            }
        };
        let startup = after.as_repaired_startup(visit, progress)?;
        unread?;
        after.record_groups(record, progress)?;
        let mut amounts = diagnosis
            .problems()
            .iter()
            .flat_map(|problem| &problem.advised);
        Ok(PlanAccount {
            startup,
            saved: self.record_saved(record, &remaining, progress)?,
            has_unlisted_losses: was_truncated || amounts.any(|amount| amount.is_lower_bound),
        })
    }

    /// Returns the messages that were served until the truncation, and that every known group has
    /// consumed. A log that applications read again has no consumed message.
    fn received_losses(
        &self,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<HashSet<Position>, SimulationError> {
        let mut received = HashSet::new();
        let visit = &mut |run: Loss| {
            if run.fate == LossFate::Cut && run.readable && run.consumed == Some(true) {
                received.extend(run.each().filter_map(|loss| position_of(&loss)));
            }
        };
        self.losses(visit, progress)?;
        Ok(received)
    }

    fn export_incident(
        &self,
        (record, lists): (&mut IncidentRecord, &mut dyn LossLists),
        mut earlier: ExportedSet,
        received: &HashSet<Position>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Exported, SimulationError> {
        let mut exported = Exported::default();
        let write = &mut |line: &str| {
            let Some(message) = ExportedLine::parse(line) else {
                return lists.export(line);
            };
            let has_partitions = record.has_partitions;
            exported.add(&message, has_partitions);
            let topic = record.topic(&message.topic);
            message
                .timestamp
                .into_iter()
                .for_each(|it| topic.extend_period(it));
            let position = message.position(has_partitions);
            match line.strip_suffix('}') {
                _ if !earlier.insert(&message) => {}
                Some(members) if position.is_some_and(|it| received.contains(&it)) => {
                    lists.export(&format!(r#"{members},"received":true}}"#));
                }
                _ => lists.export(line),
            }
        };
        self.export(&only_lost(), write, progress)?;
        Ok(exported)
    }

    /// Returns the intact messages that the store loses as it is, and those that it loses under
    /// `plan`.
    pub fn intact_losses(
        &self,
        plan: &Plan,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<[ExportedSet; 2], SimulationError> {
        let mut sets: [ExportedSet; 2] = Default::default();
        for (set, analysis) in sets.iter_mut().zip([self, &self.after_plan(plan)?]) {
            analysis.export(&only_lost(), &mut |line| set.insert_line(line), progress)?;
        }
        Ok(sets)
    }

    /// Returns how many fewer messages than as it is each topic loses, given what `remains` lost.
    fn record_saved(
        &self,
        record: &mut IncidentRecord,
        remains: &BTreeMap<String, u64>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<BTreeMap<String, u64>, SimulationError> {
        let mut saved = BTreeMap::<String, u64>::new();
        for lost in &self.assessment(progress)?.lost_topics {
            let count = (lost.lost).saturating_sub(remains.get(&lost.topic).copied().unwrap_or(0));
            if count > 0 {
                let name = self.producer_topic_of_all(&lost.topic)?.unwrap_or_default();
                let times = lost.stored.into_iter().flat_map(<[i64; 2]>::from);
                times.for_each(|time| record.topic(&name).extend_period(time));
                let total = saved.entry(name).or_default();
                *total = total.saturating_add(count);
            }
        }
        Ok(saved)
    }

    fn record_groups(
        &self,
        record: &mut IncidentRecord,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(), SimulationError> {
        record.topics.values_mut().for_each(|it| it.groups.clear());
        for row in &self.consumer_offsets(progress)?.groups {
            let [again, skipped] = [&row.next.again, &row.next.skipped]
                .map(|span| span.as_ref().map_or(0, |span| span.messages));
            if again.max(skipped) > 0
                && let Some(topic) = self.producer_topic_of_all(&row.topic)?
            {
                let group = record
                    .topic(&topic)
                    .groups
                    .entry(row.group.clone())
                    .or_default();
                group.repeated = group.repeated.saturating_add(again);
                group.skipped = group.skipped.saturating_add(skipped);
            }
        }
        Ok(())
    }

    /// Returns `None` for a topic that holds the messages of other topics.
    fn producer_topic_of_all(&self, stored: &str) -> Result<Option<String>, SimulationError> {
        let any = Loss::bare(
            stored.to_owned(),
            Slot::Queue {
                queue_id: 0,
                queue_offset: 0,
            },
        );
        let salvager = operations::salvager_for(self.store(), self.options())?;
        Ok(salvager.producer_topic(self.store(), &any)?)
    }
}
