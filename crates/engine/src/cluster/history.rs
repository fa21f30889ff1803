//! Chooses the entries that every copy of a log should have.
//!
//! The history begins as the copy with the newest epoch, or else as the master's. Each other copy
//! then adds the entries that are still missing, unless they belong to a fork.
//!
//! A Kafka cluster that once restarted without a repair can have copies that differ in old batches
//! of one epoch, and agree again afterwards. Nothing shows which are right, so both stay.

use super::summary::Run;
use super::survey::{Replica, SharedLog};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_model::broker::replication::{EpochStarts, epoch_at};
use storescope_model::contents::replicas::Refusal;

/// Which copy the history begins with.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Base {
    Newest,
    /// That of this node among the newest, because it has been repaired.
    Repaired(usize),
    /// That of this node, which is the only one to be repaired.
    Only(usize),
}

pub(super) struct History<'l> {
    pub log: &'l SharedLog,
    /// The copies that overlap each other, the most trusted first.
    pub joined: Vec<&'l Replica>,
    /// The copies that end before all of those begin.
    pub detached: Vec<&'l Replica>,
    /// The entries by their cell.
    pub slots: BTreeMap<i64, Slot<'l>>,
    pub epochs: EpochStarts,
    pub refusal: Option<Refusal>,
    /// The offsets at which a node keeps entries that differ from the history.
    pub old_forks: Vec<(usize, Range<i64>)>,
    base: Base,
}

/// The entries of one cell.
pub(super) struct Slot<'l> {
    /// The copy from which the others get them.
    pub source: &'l Replica,
    pub run: &'l Run,
    /// True if the copies differ in bytes without a checksum, and nothing shows which are right.
    pub is_ambiguous: bool,
    /// The number of offsets before the run whose entries no node has.
    pub hole: u64,
    holders: Vec<(&'l Replica, &'l Run)>,
}

/// How a run of a copy relates to the history so far.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Relation {
    Same,
    /// A producer can send the same batch again to a new leader, so this is a fork too.
    SameInOtherEpoch,
    Conflicts,
    New,
}

/// What entitles a copy to win a fork: its newest known epoch and that of its last entry if the
/// leader is elected, and otherwise its role as the master.
pub(super) type Authority = (Option<(Option<i64>, Option<i64>)>, bool);

pub(super) fn authority(copy: &Replica) -> Authority {
    let log = &copy.log;
    let last = log.runs.iter().rfind(|run| !run.is_filler);
    let newest = log.known_epochs().last().map(|(epoch, _)| *epoch);
    let epochs = log
        .info
        .is_elected
        .then_some((newest, last.map(|run| run.epoch)));
    (epochs, log.info.is_master)
}

impl<'l> History<'l> {
    pub fn of(log: &'l SharedLog, base: Base) -> Self {
        let (mut joined, detached) = separate_detached(log);
        joined.sort_by_cached_key(|copy| Reverse((authority(copy), copy.log.end())));
        let epochs = joined.first().map(|newest| newest.log.known_epochs());
        joined.sort_by_key(|copy| {
            ![Base::Repaired(copy.node), Base::Only(copy.node)].contains(&base)
        });
        let mut history = Self {
            log,
            joined: joined.clone(),
            detached,
            slots: BTreeMap::new(),
            epochs: epochs.unwrap_or_default(),
            refusal: None,
            old_forks: Vec::new(),
            base,
        };
        // A filler has a place only where no copy has the entries themselves.
        let fillers: Vec<_> = joined
            .into_iter()
            .flat_map(|copy| history.merge(copy))
            .collect();
        for (copy, run) in fillers {
            let is_allowed = run.is_padding() || history.allows_fillers();
            if is_allowed && history.relation_of(run) != Relation::Conflicts {
                history.add(copy, run);
            }
        }
        history.end_at(i64::MAX);
        history.choose_sources();
        history
    }

    /// Returns true unless a replica that takes no part may still have what a filler would hide.
    pub(crate) fn allows_fillers(&self) -> bool {
        self.log.is_closed && !matches!(self.base, Base::Only(_))
    }

    /// Yields the runs of a copy that can be compared.
    pub(crate) fn runs_of(&self, copy: &'l Replica) -> impl Iterator<Item = &'l Run> + use<'l> {
        let from = self.log.compared_from();
        copy.log
            .runs
            .iter()
            .filter(move |run| Some(run.offset) >= from)
    }

    pub fn slot_of(&self, run: &Run) -> Option<&Slot<'l>> {
        self.slots.get(&self.log.cell_of(run.offset))
    }

    pub(crate) fn is_in_old_fork(&self, copy: &Replica, run: &Run) -> bool {
        let mut forks = self.old_forks.iter();
        forks.any(|(node, offsets)| *node == copy.node && offsets.contains(&run.offset))
    }

    pub fn end(&self) -> Option<i64> {
        Some(self.slots.values().next_back()?.run.end)
    }

    /// Returns the offset at which the first of the joined copies starts.
    pub fn start(&self) -> i64 {
        let starts = self.joined.iter().map(|copy| copy.log.start());
        starts.min().unwrap_or(0)
    }

    /// Removes the entries from `offset` on, and any padding before them.
    pub(crate) fn end_at(&mut self, offset: i64) {
        while let Some(last) = self.slots.last_entry()
            && (last.get().run.offset >= offset || last.get().run.is_padding())
        {
            last.remove();
        }
    }

    /// Returns true if a later leader has begun at or before `run`, and so never had it.
    pub(crate) fn is_superseded(&self, run: &Run) -> bool {
        !run.is_filler && !run.is_suspect && epoch_at(&self.epochs, run.offset) > Some(run.epoch)
    }

    /// Returns true if the repaired copy has a filler in place of a torn message.
    fn is_replaced_by_filler(&self, run: &Run) -> bool {
        let repaired = self
            .joined
            .iter()
            .filter(|copy| self.base == Base::Repaired(copy.node));
        let mut runs = repaired.flat_map(|copy| &copy.log.runs);
        run.is_suspect && runs.any(|other| other.is_filler && other.overlaps(run))
    }

    pub(crate) fn is_newer_than_all_joined(&self, copy: &Replica) -> bool {
        let newest = |epochs: &EpochStarts| epochs.last().map(|(epoch, _)| *epoch);
        newest(&copy.log.known_epochs()) > newest(&self.epochs)
    }

    fn rival_of(&self, run: &Run) -> Option<&Slot<'l>> {
        let earlier = self.slots.range(..run.end).rev().map(|(_, slot)| slot);
        let mut near = earlier.take_while(|slot| slot.run.end > run.offset);
        self.slot_of(run)
            .or_else(|| near.find(|slot| slot.run.overlaps(run)))
    }

    fn relation_of(&self, run: &Run) -> Relation {
        let Some(known) = self.rival_of(run).map(|slot| slot.run) else {
            return Relation::New;
        };
        let is_compacted = run.offset < self.log.compacted_to() && self.slot_of(run).is_some();
        let is_epoch_damaged =
            (run.is_suspect || known.is_suspect) && !matches!(self.base, Base::Only(_));
        if !is_compacted && (known.offset, known.hash) != (run.offset, run.hash) {
            Relation::Conflicts
        } else if known.epoch == run.epoch || is_epoch_damaged {
            Relation::Same
        } else {
            Relation::SameInOtherEpoch
        }
    }

    /// Adds the entries of `copy` that belong to this history, and returns its fillers among them.
    fn merge(&mut self, copy: &'l Replica) -> Vec<(&'l Replica, &'l Run)> {
        let relate = |run: &'l Run| {
            (
                run,
                if run.is_filler {
                    Relation::New
                } else {
                    self.relation_of(run)
                },
            )
        };
        let runs: Vec<_> = self.runs_of(copy).map(relate).collect();
        let is_first = self
            .joined
            .first()
            .is_some_and(|first| first.node == copy.node);
        let mut fillers = Vec::new();
        if !is_first && !self.admits(copy, &runs) {
            return fillers;
        }
        let mut has_forked = false;
        let mut stretches = runs.chunk_by(|one, other| one.1 == other.1).peekable();
        while let Some(stretch) = stretches.next() {
            let precedes_fork = matches!(stretches.peek(), Some([(_, Relation::Conflicts), ..]));
            for (run, relation) in stretch {
                // Without epochs, the fork may begin anywhere after the last common entry.
                let is_vouched_for = copy.log.info.is_elected
                    && epoch_at(&self.epochs, run.offset) == Some(run.epoch);
                let belongs = if *relation == Relation::New {
                    let is_doubtful =
                        precedes_fork && (!is_vouched_for || matches!(self.base, Base::Only(_)));
                    is_first
                        || !(has_forked
                            || is_doubtful
                            || self.is_superseded(run)
                            || self.is_replaced_by_filler(run))
                } else {
                    has_forked = *relation != Relation::Same;
                    !has_forked
                };
                if belongs && run.is_filler {
                    fillers.push((copy, *run));
                } else if belongs {
                    self.add(copy, run);
                }
            }
        }
        fillers
    }

    /// Returns false if nothing shows that `copy` is of this log. Records why the copies cannot be
    /// made equal, if that is so.
    fn admits(&mut self, copy: &Replica, runs: &[(&Run, Relation)]) -> bool {
        let node = copy.node;
        let is_common = |(_, relation): &(&Run, Relation)| {
            matches!(relation, Relation::Same | Relation::SameInOtherEpoch)
        };
        let has_common_entry = runs.iter().any(is_common);
        let is_conflict = |(_, relation): &(&Run, Relation)| *relation == Relation::Conflicts;
        if !has_common_entry && runs.iter().any(is_conflict) {
            self.refusal = Some(Refusal::Unrelated { node });
            return false;
        }
        self.note_undecided_forks(copy, runs);
        // The caller has made sure that all nodes belong together, unless it repairs only one.
        has_common_entry
            || !matches!(self.base, Base::Only(_))
            || self.log.copies.iter().all(|copy| copy.log.id.is_some())
    }

    /// Records the forks of `copy` from copies that have no more authority.
    fn note_undecided_forks(&mut self, copy: &Replica, runs: &[(&Run, Relation)]) {
        let (node, own) = (copy.node, authority(copy));
        let equals = self.joined.iter().filter(|other| authority(other) <= own);
        let equals: Vec<_> = equals.map(|other| other.node).collect();
        for stretch in runs.split_inclusive(|(_, relation)| *relation == Relation::Same) {
            let undecided = stretch.iter().find(|(run, relation)| {
                let is_with_equal = |slot: &Slot<'_>| equals.contains(&slot.source.node);
                *relation == Relation::Conflicts && self.rival_of(run).is_some_and(is_with_equal)
            });
            match (undecided, stretch) {
                (None, _) => {}
                (_, [(first, _), .., (next, Relation::Same)]) if !copy.log.info.needs_overlap => {
                    self.old_forks.push((node, first.offset..next.offset));
                }
                (Some((run, _)), _) => {
                    let offset = run.offset;
                    self.refusal = Some(Refusal::NoWinner { node, offset });
                    return;
                }
            }
        }
    }

    fn add(&mut self, source: &'l Replica, run: &'l Run) {
        let slot = self
            .slots
            .entry(self.log.cell_of(run.offset))
            .or_insert(Slot {
                source,
                run,
                is_ambiguous: false,
                hole: 0,
                holders: Vec::new(),
            });
        slot.holders.push((source, run));
    }

    /// Chooses among the copies that have each slot, and finds the holes between the slots.
    fn choose_sources(&mut self) {
        let mut previous_end = None;
        for slot in self.slots.values_mut() {
            let credit = |run: &Run| {
                let alike = slot
                    .holders
                    .iter()
                    .filter(|(_, other)| other.unprotected_hash == run.unprotected_hash);
                // Of a compacted cell, the copy with the most entries lacks no marker or tombstone.
                (run.entries, !run.is_suspect, alike.count())
            };
            let continues = |copy, run: &Run| {
                previous_end.is_none_or(|end| continues_at(copy, end, run.offset))
            };
            let best = slot
                .holders
                .iter()
                .min_by_key(|(copy, run)| Reverse((credit(run), continues(copy, run))));
            let (source, run) = best.copied().unwrap_or((slot.source, slot.run));
            slot.is_ambiguous = slot.holders.iter().any(|(_, other)| {
                other.unprotected_hash != run.unprotected_hash && credit(other) == credit(run)
            });
            if !self.joined.iter().any(|copy| continues(copy, run)) {
                slot.hole = previous_end.map_or(0, |end| run.offset.abs_diff(end));
            }
            (slot.source, slot.run) = (source, run);
            previous_end = Some(run.end);
        }
    }
}

/// Returns true if `copy` goes from the offset `end` to `next` without damage or another entry.
fn continues_at(copy: &Replica, end: i64, next: i64) -> bool {
    let runs = &copy.log.runs;
    let (before, after) = runs.split_at(runs.partition_point(|run| run.offset < next));
    let reached = before.last().map_or(copy.log.start(), |run| run.end);
    let is_gapless = reached == end || reached < end && end <= copy.log.info.compacted_to;
    is_gapless && after.first().is_some_and(|run| !run.follows_damage)
}

/// Returns the copies that overlap the longest one, directly or through others, and then the rest.
fn separate_detached(log: &SharedLog) -> (Vec<&Replica>, Vec<&Replica>) {
    let mut copies: Vec<_> = log.copies.iter().collect();
    copies.sort_by_key(|copy| Reverse(copy.log.end()));
    let longest = copies.first().map_or(0, |copy| copy.log.end());
    let mut start = longest;
    let has_lost_start = copies.iter().any(|copy| log.lost_start_of(copy).is_some());
    copies.into_iter().partition(|copy| {
        let end = copy.log.end();
        let needs_no_common_entry =
            end == longest || has_lost_start || log.is_tiered || copy.log.runs.is_empty();
        let is_joined = end > start || end == start && needs_no_common_entry;
        if is_joined {
            start = start.min(copy.log.start());
        }
        is_joined
    })
}
