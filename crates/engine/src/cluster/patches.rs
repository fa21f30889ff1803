//! Derives from the history of a log what each copy must receive, and what it must give up.

use super::history::{Base, History, Slot};
use super::peer::LogPatches;
use super::summary::Run;
use super::survey::{Replica, SharedLog};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_bytes::decode::num::pos_of;
use storescope_model::broker::replication::Patch;
use storescope_model::contents::replicas::{LogRepair, Refusal};

/// A node that cannot come to lead is left to fetch a longer tail after its startup.
const MAX_FOLLOWER_TAIL_BYTES: u64 = 1 << 30;

/// What to do with damage whose entries no node has.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Damage {
    /// It stays for a repair that may correct it or fill it.
    Keep,
    Remove,
}

/// How the copies of one log become equal.
#[derive(Default)]
pub(super) struct LogPlan {
    pub result: LogRepair,
    pub id: Option<String>,
    /// The end of the history.
    pub end: Option<i64>,
    /// The changes by node.
    pub changes: BTreeMap<usize, LogPatches>,
    /// The runs that move, by their offset.
    pub transfers: BTreeMap<i64, Transfer>,
    /// The runs that are exported. Two nodes can have the same fork.
    exported: BTreeSet<(i64, u64)>,
    /// Each version of the entries that still differ after the repair, with a node that has it.
    old_forks: BTreeMap<(i64, u64), (usize, i64)>,
}

pub(super) struct Transfer {
    pub source: usize,
    pub targets: Vec<usize>,
    pub run: Run,
}

/// The part of a copy between two runs that it keeps.
struct Gap<'h> {
    offsets: Range<i64>,
    is_damaged: bool,
    dropped: Vec<&'h Run>,
    missing: Vec<&'h Slot<'h>>,
    /// The slot of the run after the gap.
    next: Option<&'h Slot<'h>>,
}

impl LogPlan {
    pub fn of(log: &SharedLog, base: Base, damage: Damage) -> Self {
        let mut history = History::of(log, base);
        let mut plan = Self::default();
        plan.count_what_no_node_has(&history);
        if damage == Damage::Remove
            && let Some(offset) = first_fatal_hole(&history)
        {
            history.end_at(offset);
        }
        (plan.id, plan.end) = (log.id().cloned(), history.end());
        plan.result.refusal = unread_epochs(&history)
            .or(history.refusal)
            .or_else(|| refusal_for(&history));
        plan.note_old_forks(&history);
        for copy in &log.copies {
            let is_detached = history.detached.iter().any(|other| other.node == copy.node);
            let gaps = gaps_of(&history, copy, is_detached);
            plan.count_risk(&history, copy, &gaps);
            match base {
                Base::Only(node) if node != copy.node || is_detached => {}
                Base::Only(_) => plan.fill_only_copy(&history, copy, gaps),
                _ if will_fetch(copy, is_detached, &gaps) => plan.result.fetching.push(copy.node),
                _ => plan.equalize_copy(&history, copy, gaps, damage),
            }
        }
        if !matches!(base, Base::Only(_)) && !plan.transfers.is_empty() {
            plan.trim_longest_copies(&history);
        }
        plan
    }

    /// Removes the zeros after the last entry of the copies that receive no tail, so that they end
    /// as the others will. Only a log of byte offsets keeps its files at their full size.
    fn trim_longest_copies(&mut self, history: &History<'_>) {
        for copy in &history.joined {
            let log = &copy.log;
            let is_plain = !log.info.needs_overlap && !log.is_damaged() && !copy.is_running;
            if is_plain
                && log.has_unused_tail
                && Some(log.end()) == history.end()
                && !self.changes.contains_key(&copy.node)
            {
                self.add_patch(history, copy, &Gap::after(log.end()), true);
            }
        }
    }

    /// Adds the export of the old forks. They outlast the repair, so it is done only on request.
    pub(crate) fn export_old_forks(&mut self) {
        for ((offset, _), (node, end)) in &self.old_forks {
            let changes = self.changes.entry(*node).or_default();
            changes.exports.push(*offset..*end);
        }
    }

    fn note_old_forks(&mut self, history: &History<'_>) {
        for (_, offsets) in &history.old_forks {
            self.result.old_fork.get_or_insert_with(|| offsets.clone());
            for copy in &history.joined {
                let runs = history.runs_of(copy).filter(|run| !run.is_filler);
                for run in runs.filter(|run| offsets.contains(&run.offset)) {
                    let version = self.old_forks.entry((run.offset, run.hash));
                    version.or_insert((copy.node, run.end));
                }
            }
        }
    }

    fn count_what_no_node_has(&mut self, history: &History<'_>) {
        let log = history.log;
        let holes = history.slots.values().filter(|slot| slot.hole > 0);
        self.result.holes = holes
            .map(|slot| slot.run.offset.saturating_sub_unsigned(slot.hole)..slot.run.offset)
            .collect();
        let slots = history.slots.values();
        let pairs = slots.clone().zip(slots.skip(1));
        let around_holes = pairs.filter(|(_, after)| after.hole > 0);
        let times =
            around_holes.flat_map(|(before, after)| [before.run.time_ms, after.run.time_ms]);
        let bounds = times
            .clone()
            .min()
            .filter(|time| *time > 0)
            .zip(times.max());
        self.result.hole_times_ms = bounds.map(|(from, to)| from..to);
        self.result.is_internal = log.copies.iter().any(|copy| copy.log.is_internal);
        self.result.is_compacted = log.compacted_to() > 0;
        self.result.is_ambiguous = history
            .slots
            .values()
            .any(|slot| slot.is_ambiguous && slot.run.offset >= log.compacted_to());
        let exported = history.slots.range(exported_from(history)..);
        self.result.after_hole = count_messages(exported.map(|(_, slot)| slot));
        let end = log.copies.iter().map(|copy| copy.log.end()).max();
        let confirmed = log
            .copies
            .iter()
            .map(|copy| copy.log.info.confirmed_to)
            .max();
        self.result.lost_tail = pos_of(confirmed.unwrap_or(0).saturating_sub(end.unwrap_or(0)));
    }

    /// Counts the messages that are lost if `copy` leads as it is.
    fn count_risk(&mut self, history: &History<'_>, copy: &Replica, gaps: &[Gap<'_>]) {
        let kept_end = copy.log.kept_end.unwrap_or(i64::MAX);
        let missing = gaps.iter().flat_map(|gap| &gap.missing).copied();
        let before_end = missing.filter(|slot| slot.run.offset < kept_end);
        let truncated = history
            .slots
            .values()
            .filter(|slot| slot.run.offset >= kept_end);
        let exported_from = exported_from(history);
        let lost: Vec<_> = before_end
            .chain(truncated)
            .filter(|slot| !slot.run.is_filler && slot.run.offset < exported_from)
            .collect();
        if copy.may_lead && !copy.is_running && !lost.is_empty() {
            let messages = count_messages(lost.into_iter());
            self.result.at_risk = self.result.at_risk.max(Some(messages));
        }
    }

    /// Fills the gaps of the one copy that is repaired, up to where its history differs.
    fn fill_only_copy(&mut self, history: &History<'_>, copy: &Replica, gaps: Vec<Gap<'_>>) {
        let info = copy.log.info;
        // A copy that merely lags fetches its end by itself, unless it can be elected first.
        let fetches_tail = info.is_metadata || info.is_follower && !info.is_elected;
        for gap in gaps.iter().filter(|gap| !gap.missing.is_empty()) {
            if !(fetches_tail && gap.is_tail() && !gap.is_damaged) {
                self.add_patch(history, copy, gap, gap.is_tail() && gap.is_damaged);
            }
        }
    }

    fn equalize_copy(
        &mut self,
        history: &History<'_>,
        copy: &Replica,
        gaps: Vec<Gap<'_>>,
        damage: Damage,
    ) {
        let is_closed = history.log.is_closed;
        for mut gap in gaps {
            let differs = !gap.missing.is_empty() || !gap.dropped.is_empty();
            let loses_entries = gap.dropped.iter().any(|run| is_lost(history, run));
            if copy.is_running || !is_closed && loses_entries {
                self.result.unequal.extend(differs.then_some(copy.node));
                continue;
            }
            if !is_closed
                && gap.is_tail()
                && let Some(first) = gap.missing.iter().position(|slot| slot.hole > 0)
            {
                // The copy would never fetch the hole from a replica that still has it.
                gap.missing.truncate(first);
                gap.missing.pop_if(|slot| slot.run.is_padding());
                self.result.unequal.insert(copy.node);
            }
            let removes_damage = gap.is_damaged && is_closed && damage == Damage::Remove;
            if removes_damage || !gap.missing.is_empty() || !gap.dropped.is_empty() {
                // Erasing a hole of byte offsets would not close it.
                let closes = removes_damage && !copy.log.info.needs_overlap;
                let erases = closes
                    || loses_entries
                    || gap.is_tail() && (gap.is_damaged || !gap.dropped.is_empty());
                self.add_patch(history, copy, &gap, erases);
            }
        }
    }

    fn add_patch(&mut self, history: &History<'_>, copy: &Replica, gap: &Gap<'_>, erases: bool) {
        let changes = self.changes.entry(copy.node).or_insert_with(|| LogPatches {
            epochs: history.epochs.clone(),
            id: history.log.id().cloned(),
            ..LogPatches::default()
        });
        let after_holes = gap
            .missing
            .iter()
            .chain(&gap.next)
            .filter(|slot| slot.hole > 0);
        changes.patches.push(Patch {
            offsets: gap.offsets.clone(),
            holes: after_holes.map(|slot| slot.run.offset).collect(),
            erases,
        });
        for slot in &gap.missing {
            let transfer = Transfer {
                source: slot.source.node,
                targets: Vec::new(),
                run: *slot.run,
            };
            self.transfers
                .entry(slot.run.offset)
                .or_insert(transfer)
                .targets
                .push(copy.node);
            self.result
                .add_copy(copy.node, slot.source.node, slot.run.offset..slot.run.end);
            self.result.bytes = self.result.bytes.saturating_add(slot.run.bytes);
        }
        // The entries of a tiered copy that is replaced as a whole are in remote storage.
        let lost = gap
            .dropped
            .iter()
            .filter(|run| is_lost(history, run) && run.end > history.start());
        for run in lost {
            self.result.loses_fork.insert(copy.node);
            let fork = self.result.fork.get_or_insert(run.offset..run.end);
            *fork = fork.start.min(run.offset)..fork.end.max(run.end);
            if self.exported.insert((run.offset, run.hash)) {
                self.result.forked = self.result.forked.saturating_add(run.messages);
                match changes.exports.last_mut() {
                    Some(last) if last.end == run.offset => last.end = run.end,
                    _ => changes.exports.push(run.offset..run.end),
                }
            }
        }
    }
}

impl Gap<'_> {
    fn after(offset: i64) -> Self {
        Self {
            offsets: offset..i64::MAX,
            is_damaged: false,
            dropped: Vec::new(),
            missing: Vec::new(),
            next: None,
        }
    }

    fn is_tail(&self) -> bool {
        self.offsets.end == i64::MAX
    }
}

fn count_messages<'h>(slots: impl Iterator<Item = &'h Slot<'h>>) -> u64 {
    let runs = slots.map(|slot| slot.run).filter(|run| !run.is_filler);
    runs.map(|run| run.messages).fold(0, u64::saturating_add)
}

/// Returns the offset from which no repair can keep the entries in the log.
fn exported_from(history: &History<'_>) -> i64 {
    let hole = history.log.is_dledger.then(|| first_fatal_hole(history));
    hole.flatten().unwrap_or(i64::MAX)
}

/// Returns true if the history lacks the messages of `run`.
fn is_lost(history: &History<'_>, run: &Run) -> bool {
    !run.is_filler
        && history
            .slot_of(run)
            .is_none_or(|slot| slot.run.hash != run.hash)
}

fn is_kept(history: &History<'_>, run: &Run) -> bool {
    let Some(slot) = history.slot_of(run) else {
        // A filler stays until a node has entries for its place.
        let is_replaced = history.slots.range(run.offset..run.end).next().is_some();
        return run.is_filler && !is_replaced && !run.is_padding() && !history.allows_fillers();
    };
    let is_compacted = run.offset < history.log.compacted_to() && slot.run.epoch == run.epoch;
    is_compacted || slot.run.has_same_bytes(run) || slot.is_ambiguous && slot.run.hash == run.hash
}

/// Returns the parts in which `copy` is damaged or differs from the history.
fn gaps_of<'h>(history: &'h History<'h>, copy: &'h Replica, is_detached: bool) -> Vec<Gap<'h>> {
    let log = history.log;
    let lost_start = log.lost_start_of(copy);
    let start = lost_start
        .unwrap_or(copy.log.start())
        .max(log.compared_from().unwrap_or(i64::MIN));
    let mut gap = Gap::after(if is_detached { i64::MIN } else { start });
    let mut gaps = Vec::new();
    for run in history.runs_of(copy) {
        gap.is_damaged |= run.follows_damage;
        if is_kept(history, run) || history.is_in_old_fork(copy, run) {
            (gap.offsets.end, gap.next) = (run.offset, history.slot_of(run));
            gaps.push(std::mem::replace(&mut gap, Gap::after(run.end)));
        } else {
            gap.dropped.push(run);
        }
    }
    gap.is_damaged |= copy.log.ends_in_damage || is_detached && !history.slots.is_empty();
    gaps.push(gap);
    for gap in &mut gaps {
        let Range { start, end } = gap.offsets;
        let is_open =
            gap.is_damaged || Some(start) == lost_start || gap.is_tail() || !gap.dropped.is_empty();
        let from = if is_open {
            start
        } else {
            start.max(log.compacted_to())
        };
        let following = history
            .slots
            .range(log.cell_of(from)..)
            .map(|(_, slot)| slot);
        let inside = following.take_while(|slot| slot.run.end <= end);
        gap.missing = inside.filter(|slot| slot.run.offset >= from).collect();
    }
    gaps.retain(|gap| gap.is_damaged || !gap.missing.is_empty() || !gap.dropped.is_empty());
    gaps
}

/// Returns true if the copy is left as it is, because it gets the history from its leader.
fn will_fetch(copy: &Replica, is_detached: bool, gaps: &[Gap<'_>]) -> bool {
    let [tail] = gaps else { return false };
    let log = &copy.log;
    let bytes = tail
        .missing
        .iter()
        .map(|slot| slot.run.bytes)
        .fold(0, u64::saturating_add);
    let is_long = bytes > MAX_FOLLOWER_TAIL_BYTES
        && tail.dropped.is_empty()
        && !tail.is_damaged
        && !log.runs.is_empty();
    let starts_afresh = !log.info.needs_overlap && (is_detached || log.first_file.is_none());
    !copy.may_lead && tail.is_tail() && (is_long || starts_afresh)
}

/// Returns the offset after the first hole at which a startup truncates a log of byte offsets. No
/// repair has filled it, and it cannot be closed, so the log ends there.
fn first_fatal_hole(history: &History<'_>) -> Option<i64> {
    let log = history.log;
    let kept_end = log
        .copies
        .iter()
        .filter_map(|copy| copy.log.kept_end)
        .min()?;
    let mut slots = history.slots.values();
    let fatal = slots.find(|slot| slot.hole > 0 && slot.run.offset > kept_end)?;
    (log.is_closed && log.has(|info| info.needs_overlap)).then_some(fatal.run.offset)
}

/// Controller mode decides by the epoch files, which `storePathEpochFile` can put elsewhere.
fn unread_epochs(history: &History<'_>) -> Option<Refusal> {
    let log = history.log;
    let has_controller = !log.is_dledger && log.has(|info| info.is_elected && info.needs_overlap);
    if !has_controller || log.copies.iter().any(|copy| !copy.log.epochs.is_empty()) {
        return None;
    }
    let mut copies = log.copies.iter();
    let differing = copies.find(|copy| !gaps_of(history, copy, false).is_empty())?;
    Some(Refusal::UnreadEpochs {
        node: differing.node,
    })
}

fn refusal_for(history: &History<'_>) -> Option<Refusal> {
    let log = history.log;
    if let Some(copy) = log
        .copies
        .iter()
        .find(|copy| copy.has_stale_folder && copy.may_lead)
    {
        return (!history.slots.is_empty()).then_some(Refusal::StaleFolder { node: copy.node });
    }
    for copy in &history.detached {
        let can_follow = !copy.may_lead && !copy.log.info.needs_overlap;
        let is_replaceable = copy.log.runs.is_empty() || log.is_tiered && !history.slots.is_empty();
        if history.is_newer_than_all_joined(copy) || !(can_follow || is_replaceable) {
            let other = history
                .joined
                .iter()
                .min_by_key(|other| other.log.start())?;
            return Some(Refusal::Detached {
                node: copy.node,
                end: copy.log.end(),
                other: other.node,
                start: history.start(),
            });
        }
    }
    // RocketMQ's controller mode truncates by the epoch files, which are not rewritten.
    let newest = history
        .joined
        .first()
        .filter(|copy| copy.log.info.needs_overlap)?;
    let mut copies = log.copies.iter();
    let other = copies.find(|copy| {
        copy.log.epochs.last() != newest.log.epochs.last()
            && !gaps_of(history, copy, false).is_empty()
    })?;
    Some(Refusal::OtherEpochs {
        node: other.node,
        other: newest.node,
    })
}
