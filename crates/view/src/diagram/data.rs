//! The data that all diagrams of a recovery share. It needs a pass over all queues or partitions,
//! so it is computed only once.

use super::DiagramInput;
use super::axis::CollapsedAxis;
use super::pin::{Pins, SiteKind};
use crate::common::scale::Scale;
use crate::layout::lane_filter::QueueRowFilter;
use crate::layout::timeline::TimelineLayout;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::StorePath;
use storescope_model::Outcome;
use storescope_model::contents::loss_map::LossMap;
use storescope_model::replay::lane::is_internal_topic;
use storescope_model::replay::map::{LaneState, StoreStateAtStep};
use storescope_model::result::coverage::QueueCoverage;
use storescope_model::result::partition::{PartitionFate, PartitionVerdict};

/// The losses, axis breaks and row order that all diagrams of one recovery share.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DiagramData {
    pub(super) losses: LossMap,
    pub(super) axis: CollapsedAxis,
    /// The user's RocketMQ topics or Kafka partitions, the most affected first. Damaged internal
    /// Kafka partitions are included.
    pub(super) user: Vec<TopicOrPartition>,
    pub(super) internal: Vec<TopicOrPartition>,
    /// All key index files as one row.
    pub(super) index: TopicOrPartition,
    /// The queues and index files that recovery creates only because they were not provided.
    pub(super) absent_lanes: BTreeSet<usize>,
    pub(super) coverage: Option<QueueCoverage>,
    /// The log files that retention deletes in the first hour.
    pub(super) expiring: BTreeSet<StorePath>,
}

/// A topic or a partition that can have a row in a diagram.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct TopicOrPartition {
    pub name: String,
    /// The indices of a topic's queues in `StoreStateAtStep::lanes`, which lists the log, the
    /// queues and the index files.
    pub lanes: Vec<usize>,
    /// The index of a partition in the outcome. It is `None` if only the lost records show that the
    /// partition existed.
    pub partition: Option<usize>,
    /// The number of lost user messages.
    pub lost: u64,
}

impl TopicOrPartition {
    /// Returns true for a single queue of a topic, which is named `TOPIC/ID`.
    pub(crate) fn is_queue(&self) -> bool {
        self.name.contains('/')
    }

    /// Adds up a count over the topic's queues in the given state of the store.
    pub(crate) fn sum_over_queues(
        &self,
        state: &StoreStateAtStep,
        count: fn(&LaneState) -> i64,
    ) -> i64 {
        let queues = self.lanes.iter().filter_map(|lane| state.lanes.get(*lane));
        queues.map(count).fold(0, i64::saturating_add)
    }

    pub fn fate<'o>(&self, outcome: &'o Outcome) -> Option<&'o PartitionFate> {
        outcome.partitions.get(self.partition?)
    }

    /// Returns true if this has losses, or is a partition that is truncated or fails to load.
    fn is_affected(&self, outcome: &Outcome, losses: &LossMap) -> bool {
        use PartitionVerdict::{Cut, Fails, Offline};
        let verdict = self.fate(outcome).map(|fate| fate.verdict);
        losses.rows.contains_key(&self.name) || matches!(verdict, Some(Fails | Offline | Cut))
    }

    /// Returns a sort key that is greatest for the most affected, and then the largest, row.
    fn importance(
        &self,
        outcome: &Outcome,
        final_state: &StoreStateAtStep,
        losses: &LossMap,
    ) -> impl Ord + use<> {
        let is_affected = self.is_affected(outcome, losses);
        let changed_entries =
            self.sum_over_queues(final_state, |queue| queue.cut.saturating_add(queue.rebuilt));
        let entries = self.sum_over_queues(final_state, |queue| queue.end.entries);
        // The worst verdict is the least.
        let verdict_and_size = self
            .fate(outcome)
            .map(|fate| (Reverse(fate.verdict), fate.bytes));
        (
            self.lost,
            is_affected,
            changed_entries,
            verdict_and_size,
            entries,
        )
    }
}

/// Lists the topics or partitions by name, including those that are only known from their losses.
fn topics_or_partitions(
    outcome: &Outcome,
    layout: &TimelineLayout,
    losses: &LossMap,
) -> Vec<TopicOrPartition> {
    let mut members: BTreeMap<&str, TopicOrPartition> = BTreeMap::new();
    if outcome.broker.has_partitions() {
        for (index, partition) in outcome.partitions.iter().enumerate() {
            members.entry(&partition.name).or_default().partition = Some(index);
        }
        for (lane, name) in &layout.queues {
            if let Some(member) = members.get_mut(name.as_str()) {
                member.lanes.push(*lane);
            }
        }
    } else {
        for (lane, name) in &layout.queues {
            // A queue is named `TOPIC/ID`.
            let topic = name
                .rsplit_once('/')
                .map_or(name.as_str(), |(topic, _)| topic);
            members.entry(topic).or_default().lanes.push(*lane);
        }
    }
    for (name, row) in &losses.rows {
        members.entry(name).or_default().lost = row.user;
    }
    members
        .into_iter()
        .map(|(name, member)| TopicOrPartition {
            name: name.to_owned(),
            ..member
        })
        .collect()
}

impl DiagramData {
    /// Groups and ranks the rows. `losses` may be empty until they have been counted.
    pub fn new(
        outcome: &Outcome,
        layout: &TimelineLayout,
        final_state: &StoreStateAtStep,
        losses: LossMap,
    ) -> Self {
        let has_partitions = outcome.broker.has_partitions();
        let mut members = topics_or_partitions(outcome, layout, &losses);
        members
            .sort_by_cached_key(|member| Reverse(member.importance(outcome, final_state, &losses)));
        // Damage in one of Kafka's internal partitions is as serious as any other, so a damaged one
        // is listed with the user partitions.
        let (internal, user) = members.into_iter().partition(|member| {
            let is_damaged_partition = has_partitions && member.is_affected(outcome, &losses);
            is_internal_topic(&member.name) && !is_damaged_partition
        });
        // Only the axis of a single commit log has breaks.
        let axis = if has_partitions {
            CollapsedAxis::default()
        } else {
            CollapsedAxis::new(outcome, layout, final_state, &losses)
        };
        let coverage = outcome.queue_coverage();
        let mut absent_lanes = BTreeSet::new();
        if let Some(coverage) = &coverage {
            absent_lanes.extend(&coverage.absent);
            // Loose files without an index file say nothing about the index either.
            if layout
                .index_lanes
                .iter()
                .all(|lane| *lane >= outcome.map.lanes.len())
            {
                absent_lanes.extend(&layout.index_lanes);
            }
        }
        let expiring = (outcome.files.iter()).filter(|it| it.goes.is_some() && it.is_log_file());
        Self {
            expiring: expiring.map(|file| file.path.clone()).collect(),
            axis,
            losses,
            user,
            internal,
            index: TopicOrPartition {
                lanes: layout.index_lanes.clone(),
                ..TopicOrPartition::default()
            },
            absent_lanes,
            coverage,
        }
    }

    /// Moves the topics that have a pin before the others that lose nothing, so that a picture
    /// without buttons does not fold them away.
    pub(crate) fn with_pinned_rows(mut self, pins: Pins<'_>) -> Self {
        let is_pinned = |member: &TopicOrPartition| {
            let mut kinds = pins.sites().map(|(_, site)| &site.kind);
            kinds.any(|kind| matches!(kind, SiteKind::Row(name) if *name == member.name))
        };
        (self.user).sort_by_cached_key(|member| member.lost == 0 && !is_pinned(member));
        self
    }

    /// Puts the rows into the order of `other`, so that two pictures can be compared row by row.
    pub fn ordered_like(mut self, other: &Self) -> Self {
        let names = other.members().map(|member| member.name.as_str());
        let ranks: BTreeMap<&str, usize> = names.zip(0..).collect();
        let rank = |member: &TopicOrPartition| ranks.get(member.name.as_str()).copied();
        let mut members = std::mem::take(&mut self.user);
        members.append(&mut self.internal);
        members.sort_by_cached_key(|member| rank(member).unwrap_or(usize::MAX));
        (self.user, self.internal) = members.into_iter().partition(|member| match rank(member) {
            Some(rank) => rank < other.user.len(),
            None => !is_internal_topic(&member.name),
        });
        self
    }

    /// Returns where the lost messages and the damage are.
    pub fn losses(&self) -> &LossMap {
        &self.losses
    }

    /// Returns the number of lost user messages that no range of the commit log contains, because
    /// their offsets are unknown.
    pub fn unplaced_user_losses(&self) -> u64 {
        let classes = self.losses.log.classes.values();
        classes.fold(0, |sum, lost| sum.saturating_add(lost.unplaced_user))
    }

    /// Returns all topics or partitions, the most affected first.
    pub(crate) fn members(&self) -> impl Iterator<Item = &TopicOrPartition> {
        self.user.iter().chain(&self.internal)
    }

    /// Returns a row for each queue or partition that passes a filter, or `None` if that is empty.
    pub(super) fn filtered(
        &self,
        input: &DiagramInput<'_>,
        filter: &QueueRowFilter,
    ) -> Option<Vec<TopicOrPartition>> {
        if *filter == QueueRowFilter::default() {
            return None;
        }
        if input.outcome.broker.has_partitions() {
            let by_name: BTreeMap<&str, _> = self
                .members()
                .map(|member| (member.name.as_str(), member))
                .collect();
            let ranked: Vec<_> = self
                .members()
                .filter_map(|member| Some((*member.lanes.first()?, member.name.clone())))
                .collect();
            let names = filter.apply(&ranked, input.last).into_iter();
            return Some(
                names
                    .filter_map(|(_, name)| by_name.get(name.as_str()).copied().cloned())
                    .collect(),
            );
        }
        let lost_in = |queue: &str| {
            let (topic, id) = queue.rsplit_once('/')?;
            self.losses
                .rows
                .get(topic)?
                .user_by_queue
                .get(&id.parse().ok()?)
                .copied()
        };
        let row = |(lane, name): (usize, String)| TopicOrPartition {
            lost: lost_in(&name).unwrap_or(0),
            name,
            lanes: vec![lane],
            partition: None,
        };
        Some(
            filter
                .apply(&input.ground.queues, input.last)
                .into_iter()
                .map(row)
                .collect(),
        )
    }

    /// Returns the number of user messages that each topic loses, as the diagram shows it. The
    /// user's own topics come first, and those that lose nothing are left out.
    pub fn user_losses_by_topic(&self, outcome: &Outcome) -> Vec<(&str, u64)> {
        let mut topics: BTreeMap<&str, u64> = BTreeMap::new();
        for (name, row) in self.losses.rows.iter().filter(|(_, row)| row.user > 0) {
            let partition = name
                .rsplit_once('-')
                .filter(|_| outcome.broker.has_partitions());
            let lost = topics
                .entry(partition.map_or(name, |(topic, _)| topic))
                .or_default();
            *lost = lost.saturating_add(row.user);
        }
        let mut topics: Vec<_> = topics.into_iter().collect();
        topics.sort_by_cached_key(|(topic, lost)| (is_internal_topic(topic), Reverse(*lost)));
        topics
    }

    /// Returns a linear scale for the zoomed range `window`. Without a window, returns a scale for
    /// the entire log, with axis breaks.
    pub fn scale(&self, layout: &TimelineLayout, window: Option<(i64, i64)>, width: f64) -> Scale {
        match window {
            Some((from, to)) => Scale::new(from, to, width),
            None => Scale::new(layout.from, layout.to, width).with_breaks(&self.axis.breaks),
        }
    }

    /// Returns the range of log offsets that recovery verifies, truncates or loses. Zooming in
    /// starts from this range. Returns `None` if no part of the axis is compressed.
    pub(crate) fn range_affected_by_recovery(&self) -> Option<(i64, i64)> {
        self.axis.active.filter(|_| !self.axis.breaks.is_empty())
    }
}
