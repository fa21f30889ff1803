//! Sorts the consumer groups by how much attention they need, and each group's queues likewise.

use super::consumer_offsets::{GroupTotals, totals_by_group};
use crate::common::broker_terms::key_for_broker;
use std::collections::BTreeMap;
use storescope_language::{FindingText, Language, Sentence, keys};
use storescope_model::contents::consumer_offsets::{
    COMMIT_TRUNCATED, ConsumerOffsets, GroupProgress, QueueEnds,
};
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::replay::lane::is_internal_topic;
use storescope_model::result::outcome::BrokerUsed;
use storescope_model::result::plan::Plan;
use storescope_model::{Fact, Finding};

/// What a startup means for a group or for one of its queues. The most urgent sorts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ConsumerState {
    /// The group receives nothing until an operator acts.
    Blocked,
    /// The committed offset is higher than the end of the queue.
    PastEnd,
    /// Messages are lost that the group has not consumed.
    Misses,
    Skips,
    Repeats,
    /// The files do not determine where the group resumes.
    Undecided,
    /// A warning is about the group.
    Warned,
    /// Retention had already deleted the next message when the broker stopped.
    Overtaken,
    Resumes,
}

impl ConsumerState {
    /// Returns true unless the group is as it would be on a broker that never stopped.
    pub fn needs_attention(self) -> bool {
        self < Self::Overtaken
    }

    /// Returns a label of a few words, or nothing for a group that simply resumes.
    pub fn label(self, language: Language) -> &'static str {
        language.text(match self {
            Self::Blocked => keys::GROUPS_BLOCKED,
            Self::PastEnd => keys::GROUPS_PAST_END,
            Self::Misses => keys::GROUPS_MISSES,
            Self::Skips => keys::GROUPS_SKIPS,
            Self::Repeats => keys::GROUPS_REPEATS,
            Self::Undecided => keys::GROUPS_UNDECIDED,
            Self::Warned => keys::GROUPS_WARNED,
            Self::Overtaken => keys::GROUPS_OVERTAKEN,
            Self::Resumes => return "",
        })
    }
}

/// A group's progress on one queue.
pub struct GroupQueue<'o> {
    pub progress: &'o GroupProgress,
    /// `None` if the queue is not in this store.
    pub ends: Option<&'o QueueEnds>,
    pub state: ConsumerState,
    /// The lost messages that the group has not consumed, as it is and after the steps.
    pub missed: [Option<u64>; 2],
    /// True if the group has read a message that the queue still has.
    has_read: bool,
}

impl<'o> GroupQueue<'o> {
    fn new(
        progress: &'o GroupProgress,
        ends: Option<&'o QueueEnds>,
        missed: [Option<u64>; 2],
    ) -> Self {
        let committed = progress.consumer_offset;
        let first_before_startup =
            ends.map(|ends| ends.before.map_or(ends.min_offset, |it| it.min_offset));
        let is_lower = |low: Option<i64>, high: Option<i64>| {
            low.zip(high).is_some_and(|(low, high)| low < high)
        };
        let had_committed = committed.is_some() || progress.next.why.id == COMMIT_TRUNCATED;
        let state = if progress.next.is_blocked() {
            ConsumerState::Blocked
        } else if is_lower(progress.broker_offset, committed) {
            ConsumerState::PastEnd
        } else if is_lower(committed, first_before_startup) {
            ConsumerState::Overtaken
        } else if missed[0] > Some(0) {
            ConsumerState::Misses
        } else if progress.next.skipped.is_some() {
            ConsumerState::Skips
        } else if progress.next.again.is_some() {
            ConsumerState::Repeats
        } else if ends.is_some() && had_committed && progress.next.offset.is_none() {
            ConsumerState::Undecided
        } else {
            ConsumerState::Resumes
        };
        Self {
            progress,
            ends,
            state,
            missed,
            has_read: is_lower(first_before_startup, committed),
        }
    }

    /// Returns true if the group's next message in this queue has expired by the startup.
    fn expires_unread(&self) -> bool {
        self.state != ConsumerState::Overtaken && self.progress.kept.is_some_and(|it| it.left <= 0)
    }

    /// Like [`ConsumerGroup::cells`], for this queue alone.
    pub fn cells(&self, language: Language) -> [String; 3] {
        let mut totals = GroupTotals::default();
        totals.add(self.progress);
        totals.cells_for_rows([self.progress].into_iter(), language)
    }

    /// Returns the name `TOPIC/ID`.
    pub fn name(&self) -> String {
        format!("{}/{}", self.progress.topic, self.progress.queue_id)
    }
}

/// A consumer group with its queues, the most urgent first.
pub struct ConsumerGroup<'o> {
    pub totals: GroupTotals<'o>,
    pub queues: Vec<GroupQueue<'o>>,
    /// The findings about this group.
    pub findings: Vec<&'o Finding>,
    pub state: ConsumerState,
}

impl ConsumerGroup<'_> {
    /// Returns true if the group reads only the broker's own topics.
    pub fn is_internal(&self) -> bool {
        (self.queues.iter()).all(|queue| is_internal_topic(&queue.progress.topic))
    }

    /// Returns true for a group of the user's that retention has not overtaken.
    pub fn is_active(&self) -> bool {
        !self.is_internal() && self.state != ConsumerState::Overtaken
    }

    /// Returns true if the headline counts the group as affected.
    pub fn needs_attention(&self) -> bool {
        self.is_active() && self.state.needs_attention()
    }

    /// Adds up [`GroupQueue::missed`].
    pub fn missed(&self) -> [Option<u64>; 2] {
        [0, 1].map(|plan| self.queues.iter().map(|it| *it.missed.get(plan)?).sum())
    }

    /// Returns its [`GroupTotals::cells`], without a search through the rows of all groups.
    pub fn cells(&self, language: Language) -> [String; 3] {
        let rows = self.queues.iter().map(|queue| queue.progress);
        self.totals.cells_for_rows(rows, language)
    }

    /// Says what the startup does to the group.
    pub fn describe(&self, broker: &BrokerUsed, language: Language) -> Sentence {
        let count = |state| self.queues.iter().filter(|it| it.state == state).count();
        let parts = [
            (keys::GROUPS_SAYS_BLOCKED, count(ConsumerState::Blocked)),
            (keys::GROUPS_SAYS_PAST_END, count(ConsumerState::PastEnd)),
            (keys::GROUPS_SAYS_MISSES, count(ConsumerState::Misses)),
            (keys::GROUPS_SAYS_SKIPS, count(ConsumerState::Skips)),
            (keys::GROUPS_SAYS_REPEATS, count(ConsumerState::Repeats)),
            (keys::GROUPS_SAYS_UNDECIDED, count(ConsumerState::Undecided)),
            (keys::GROUPS_SAYS_OVERTAKEN, count(ConsumerState::Overtaken)),
            (keys::GROUPS_SAYS_RESUMES, count(ConsumerState::Resumes)),
        ];
        let sentences = parts.into_iter().filter(|(_, n)| *n > 0);
        let sentences = sentences.map(|(key, n)| {
            language.sentence(&key_for_broker(broker, key, language), &facts! { n = n })
        });
        sentences.fold(Sentence::default(), Sentence::then)
    }
}

/// Returns the groups, the most urgent first, with what each misses as it is and under the first of
/// `plans`.
pub fn consumer_groups_under_plans<'o>(
    offsets: &'o ConsumerOffsets,
    plans: &[Plan],
) -> Vec<ConsumerGroup<'o>> {
    let missed = [Plan::unrepaired(plans), plans.first()].map(|plan| {
        let rows = plan?.missed.as_ref()?.iter();
        Some(BTreeMap::from_iter(rows.map(|it| {
            ((&it.group, &it.topic, it.queue_id), it.messages)
        })))
    });
    let ends: BTreeMap<_, _> = (offsets.topics.iter())
        .map(|ends| ((ends.topic.as_str(), ends.queue_id), ends))
        .collect();
    let mut queues_by_group: BTreeMap<&str, Vec<GroupQueue<'_>>> = BTreeMap::new();
    for row in &offsets.groups {
        let ends = ends.get(&(row.topic.as_str(), row.queue_id)).copied();
        let queues = queues_by_group.entry(&row.group).or_default();
        let key = (&row.group, &row.topic, row.queue_id);
        let missed =
            (missed.each_ref()).map(|it| Some(it.as_ref()?.get(&key).copied().unwrap_or(0)));
        queues.push(GroupQueue::new(row, ends, missed));
    }
    let group = |totals| {
        let GroupTotals { group: name, .. } = totals;
        let mut queues = queues_by_group.remove(name).unwrap_or_default();
        queues.sort_by_cached_key(|queue| (queue.state, is_internal_topic(&queue.progress.topic)));
        // The finding about retention names only the group that loses the most.
        let expires_unread = queues.iter().any(GroupQueue::expires_unread);
        let is_about_group = |it: &&Finding| {
            it.facts.get("group").and_then(Fact::as_text) == Some(name)
                || expires_unread && it.is(FindingRole::UnreadExpires)
        };
        let findings: Vec<_> = offsets.findings.iter().filter(is_about_group).collect();
        let is_warned =
            (findings.iter()).any(|it| it.is_serious() && !it.is(FindingRole::Workload));
        // A group that is alive can have an old offset in a queue that it no longer reads.
        let is_alive =
            (queues.iter()).any(|it| it.has_read && !is_internal_topic(&it.progress.topic));
        let states = queues.iter().map(|queue| queue.state);
        let state = states
            .filter(|state| !is_alive || *state != ConsumerState::Overtaken)
            .chain(is_warned.then_some(ConsumerState::Warned))
            .min();
        ConsumerGroup {
            totals,
            queues,
            findings,
            state: state.unwrap_or(ConsumerState::Resumes),
        }
    };
    let mut groups: Vec<_> = totals_by_group(offsets).into_iter().map(group).collect();
    groups.sort_by_key(|group| group.state);
    groups
}

/// Says how many of the active groups need attention.
pub fn headline(groups: &[ConsumerGroup<'_>], language: Language) -> Sentence {
    let active = groups.iter().filter(|group| group.is_active());
    let urgent = groups.iter().filter(|it| it.needs_attention()).count();
    let mut queues = active.clone().flat_map(|group| &group.queues);
    let has_broadcast = queues.any(|queue| queue.progress.is_clients_own);
    let active = active.count();
    let key = match (active, urgent) {
        _ if groups.is_empty() => keys::POSITIONS_NONE,
        (0, _) => keys::GROUPS_NONE_ACTIVE,
        (_, 0) if has_broadcast => keys::GROUPS_ALL_RESUME_BROADCAST,
        (_, 0) => keys::GROUPS_ALL_RESUME,
        _ => keys::GROUPS_ATTENTION,
    };
    language.sentence(key, &facts! { n = urgent, of = active })
}

/// Returns what to do about a finding, if anything is needed.
pub fn remedy(finding: &Finding, language: Language) -> Option<Sentence> {
    let remedy = language.finding_text(&[FindingText::Next], finding);
    let otherwise = language.finding_text(&[FindingText::Otherwise], finding);
    Some(
        remedy
            .filter(|_| finding.is_serious())?
            .then(otherwise.unwrap_or_default()),
    )
}
