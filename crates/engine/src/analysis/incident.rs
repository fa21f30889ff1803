//! Lists what stays lost under a plan, for an incident folder. Each message is either exported or
//! listed, under its producer's topic.

use super::Analysis;
use super::assessment::LossRunCollector;
use super::destroyed_periods::DestroyedPeriods;
use super::export::{ExportedLine, ExportedSet, Position, hash_of, position_of};
use crate::{SimulationError, operations};
use std::collections::{BTreeMap, BTreeSet, HashSet};
use storescope_bytes::store::ReadError;
use storescope_model::broker::salvage::ExportSelection;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::finding::FindingRole;
use storescope_model::result::losses::{Loss, LossFate, Slot};
use storescope_model::result::plan::Plan;
use storescope_model::{Finding, Progress};
use storescope_view::incident::{GroupEffect, IncidentRecord, RepairedResult};

/// Receives the two lists.
pub trait LossLists {
    /// Takes the line of a message that no earlier export has.
    fn export(&mut self, line: &str);
    /// Takes one lost message that no export has.
    fn list(&mut self, loss: &Loss);
}

/// Where the messages that stay lost are recorded.
pub struct Listing<'l> {
    /// It gets the periods and the groups.
    pub record: &'l mut IncidentRecord,
    pub lists: &'l mut dyn LossLists,
    /// The messages that are already exported.
    pub earlier: ExportedSet,
    /// The partitions to list, if other nodes list the rest.
    pub partitions: Option<&'l BTreeSet<String>>,
}

impl Listing<'_> {
    fn covers(&self, topic: &str, partition: i32) -> bool {
        (self.partitions).is_none_or(|own| own.contains(&format!("{topic}-{partition}")))
    }
}

/// What stays lost under a plan.
pub(super) struct PlanAccount {
    pub result: RepairedResult,
    /// The lost user messages, by the topic under which they are stored.
    pub lost: BTreeMap<String, u64>,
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
    /// Passes what stays lost under `plan` to `listing`.
    pub(super) fn list_incident(
        &self,
        plan: &Plan,
        listing: &mut Listing<'_>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<PlanAccount, SimulationError> {
        let diagnosis = self.diagnosis(progress)?;
        let after = self.after_plan(plan)?;
        let findings = || diagnosis.problems().iter().flat_map(|it| &it.findings);
        let was_truncated = findings().any(|it| it.is(FindingRole::EarlierTruncation));
        let replays = |it: &&Finding| {
            it.is(FindingRole::FollowsEarlierTruncation) && it.is(FindingRole::SetsOffsets)
        };
        let restart = findings()
            .find(replays)
            .and_then(|it| it.facts.get("restarted")?.as_number());
        listing.record.replayed_restart = restart.or(listing.record.replayed_restart);
        // A committed offset proves nothing where offsets were assigned twice, or where other nodes
        // know further groups.
        let trusts_offsets = !was_truncated && listing.partitions.is_none();

        let is_advised = Plan::best_local(self.plans(progress)?) == Some(plan);
        let mut exported = Exported::default();
        if !is_advised || diagnosis.steps().iter().any(|step| step.exports_losses()) {
            let received = trusts_offsets
                .then(|| after.received_losses(progress))
                .transpose()?;
            exported = after.export_incident(listing, &received.unwrap_or_default(), progress)?;
        }
        let mut amounts = diagnosis.problems().iter().flat_map(|it| &it.advised);
        let has_unlisted_losses = was_truncated || amounts.any(|amount| amount.is_lower_bound);

        let salvager = operations::salvager_for(self.store(), self.options())?;
        let mut periods = DestroyedPeriods::new(salvager, after.baseline(), self.options());
        let mut list = |mut loss: Loss| {
            if !listing.covers(&loss.topic, loss.slot.queue_number()) {
                return Ok(());
            }
            let has_name = loss.keys.is_some() || loss.uniq_key.is_some() || loss.readable;
            let period = if has_name { None } else { periods.of(&loss)? };
            loss.topic = (salvager.producer_topic(after.baseline(), &loss)?).unwrap_or_default();
            loss.consumed.take_if(|_| !trusts_offsets);
            listing.record.add_lost(&loss, period, has_unlisted_losses);
            listing.lists.list(&loss);
            Ok::<_, ReadError>(())
        };
        let (mut lost, mut listed) = (BTreeMap::<String, u64>::new(), Ok(()));
        let mut rows = LossRunCollector::new(&after.startup(progress)?.outcome);
        let visit = &mut |run: Loss| {
            if run.is_lost_user_message() {
                let count = lost.entry(run.topic.clone()).or_default();
                *count = count.saturating_add(run.messages());
            }
            rows.add(run.clone());
            if listed.is_ok() {
                let mut each = run.each().filter(|it| stays_lost(it) && !exported.has(it));
                listed = each.try_for_each(&mut list);
            }
        };
        let startup = after.as_repaired_startup(visit, progress)?;
        listed?;
        let offsets = after.consumer_offsets(progress)?.clone();
        after.record_groups(&offsets, listing)?;
        Ok(PlanAccount {
            result: RepairedResult {
                outcome: startup.outcome,
                losses: startup.losses,
                rows: Some(rows.into_rows()),
                offsets: Some(offsets),
            },
            lost,
            has_unlisted_losses,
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
        listing: &mut Listing<'_>,
        received: &HashSet<Position>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Exported, SimulationError> {
        let mut exported = Exported::default();
        let has_partitions = listing.record.has_partitions;
        let write = &mut |line: &str| {
            let Some(message) = ExportedLine::parse(line) else {
                return listing.lists.export(line);
            };
            if !listing.covers(&message.topic, message.partition) {
                return;
            }
            exported.add(&message, has_partitions);
            let topic = listing.record.topic(&message.topic);
            message
                .timestamp
                .into_iter()
                .for_each(|it| topic.extend_period(it));
            let position = message.position(has_partitions);
            match line.strip_suffix('}') {
                _ if !listing.earlier.insert(&message) => {}
                Some(members) if position.is_some_and(|it| received.contains(&it)) => {
                    listing
                        .lists
                        .export(&format!(r#"{members},"received":true}}"#));
                }
                _ => listing.lists.export(line),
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
    pub(super) fn record_saved(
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
        offsets: &ConsumerOffsets,
        listing: &mut Listing<'_>,
    ) -> Result<(), SimulationError> {
        listing
            .record
            .topics
            .values_mut()
            .for_each(|it| it.groups.clear());
        for row in &offsets.groups {
            let [repeated, skipped] = [&row.next.again, &row.next.skipped]
                .map(|span| span.as_ref().map_or(0, |span| span.messages));
            if repeated.max(skipped) > 0
                && listing.covers(&row.topic, row.queue_id)
                && let Some(topic) = self.producer_topic_of_all(&row.topic)?
            {
                let group = listing.record.topic(&topic).groups.entry(row.group.clone());
                group.or_default().add(GroupEffect { repeated, skipped });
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
