//! Finds the faults of each log: where recovery truncates it, and each range of destroyed or
//! missing messages. An intact message that is truncated belongs to the truncation.

use super::tally::{LossTally, Share};
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::StorePath;
use storescope_model::Scope;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::ids::RuleRole;
use storescope_model::replay::map::MapFile;
use storescope_model::replay::rule::StepKind;
use storescope_model::result::finding_scope::partition_of;
use storescope_model::result::losses::{Loss, LossEvidence, Slot};
use storescope_model::result::outcome::FileFate;
use storescope_model::result::partition::PartitionFate;
use storescope_model::result::problem::{Cause, CauseKind, Cost, Problem};
use storescope_model::{Facts, Location, Outcome, Step};

/// Returns the faults of all logs, each log's in the order of their offsets.
pub(super) fn log_faults(outcome: &Outcome, tally: &mut LossTally) -> Vec<Problem> {
    let mut faults = Vec::new();
    let logs = logs(outcome, tally);
    let mut files: BTreeMap<&str, Vec<_>> = BTreeMap::new();
    for file in outcome
        .files
        .iter()
        .filter(|_| outcome.broker.has_partitions() && !logs.is_empty())
    {
        let (folder, _) = file.path.as_str().rsplit_once('/').unwrap_or_default();
        files.entry(folder).or_default().push(file);
    }
    for (name, partition) in logs {
        let truncated = tally.truncated.remove(&name);
        let destroyed = tally.destroyed.remove(&name).unwrap_or_default();
        let log = Log {
            outcome,
            files: files.remove(name.as_str()).unwrap_or_default(),
            name,
            partition,
        };
        faults.extend(log.faults(truncated, destroyed));
    }
    faults
}

/// Lists the logs that recovery truncates or that lose messages.
fn logs<'o>(
    outcome: &'o Outcome,
    tally: &LossTally,
) -> BTreeMap<StorePath, Option<&'o PartitionFate>> {
    let losing = tally.truncated.keys().chain(tally.destroyed.keys());
    let mut logs = BTreeMap::from_iter(losing.map(|name| (name.clone(), None)));
    if !outcome.broker.has_partitions() {
        logs.insert(StorePath::new(""), None);
    }
    for partition in &outcome.partitions {
        let name = StorePath::new(&partition.name);
        if partition.cut_bytes() > 0 || logs.contains_key(&name) {
            logs.insert(name, Some(partition));
        }
    }
    logs
}

/// The commit log, or one partition.
struct Log<'o> {
    outcome: &'o Outcome,
    name: StorePath,
    partition: Option<&'o PartitionFate>,
    /// The files of the partition.
    files: Vec<&'o FileFate>,
}

impl<'o> Log<'o> {
    fn faults(&self, truncated: Option<Share>, destroyed: Vec<Share>) -> Vec<Problem> {
        // Nothing shows how much followed the last intact message.
        let intact_end = truncated.as_ref().map(|share| share.offsets.end);
        let intact_end = intact_end.or(self.end()).unwrap_or(i64::MAX);
        let mut truncation = self.truncation(truncated.as_ref());
        // No intact message separates these offsets from the point of truncation.
        let first_intact = truncated.as_ref().map(|share| share.offsets.start);
        let first_gap = (self.end().zip(first_intact)).map_or(0..0, |(from, to)| from..to);
        if let Some(fault) = &mut truncation {
            let has_intact_data = truncated.is_some() || self.truncated_bytes().0 > 0;
            let mut cost = truncated.map(|share| share.cost).unwrap_or_default();
            cost.is_lower_bound = !has_intact_data;
            cost.torn_bytes = self.truncated_bytes().1;
            fault.as_it_is = Some(cost);
        }
        let mut faults = Vec::new();
        for mut share in destroyed {
            share.cost.is_lower_bound |= share.offsets.end >= intact_end;
            let (cause, place) = self.cause_of_destroyed(&share, truncation.is_some());
            let is_in_first_gap =
                cause.kind.is_damage() && first_gap.contains(&share.offsets.start);
            let mut fault = Problem::new(cause, self.scope(share.offsets), place);
            fault.as_it_is = Some(share.cost);
            match truncation
                .as_mut()
                .filter(|it| is_in_first_gap || is_same_fault(it, &fault))
            {
                Some(truncation) => extend(truncation, &fault),
                None => faults.push(fault),
            }
        }
        faults.extend(truncation);
        faults.sort_by(|one, other| one.scope.cmp(&other.scope));
        faults
    }

    fn scope(&self, offsets: Range<i64>) -> Scope {
        Scope::LogRange {
            log: self.name.clone(),
            from: offsets.start,
            to: offsets.end,
        }
    }

    /// Returns the offset at which the log ends after recovery.
    fn end(&self) -> Option<i64> {
        match self.partition {
            Some(partition) => partition.log_end.after,
            None => self.outcome.log_end(&self.name),
        }
    }

    /// Returns the truncated bytes with and without an intact message.
    fn truncated_bytes(&self) -> (u64, u64) {
        let ledger = &self.outcome.ledger;
        match self.partition {
            Some(log) => (log.cut_readable.bytes, log.cut_unreadable.bytes),
            None if self.outcome.broker.has_partitions() => (0, 0),
            None => (ledger.cut_readable.bytes, ledger.cut_unreadable.bytes),
        }
    }

    /// Returns the fault at which recovery truncates data, without its cost.
    fn truncation(&self, lost: Option<&Share>) -> Option<Problem> {
        if self.truncated_bytes() == (0, 0) && lost.is_none() {
            return None;
        }
        let step = self.rejecting_step();
        let dirty = self.outcome.map.dirty.first().map(|(from, _)| *from);
        let offset = match self.partition {
            Some(_) => self.end(),
            None => dirty.or(self.end().filter(|_| step.is_some())),
        };
        let offset = offset.or(lost.map(|it| it.offsets.start)).unwrap_or(0);
        let rejected = step.and_then(|step| self.rejected_record(step, offset));
        let (kind, place) = match (rejected, self.replacing_segment()) {
            (Some(place), _) if self.is_metadata() => (CauseKind::TruncatedMetadata, Some(place)),
            (Some(place), _) => (CauseKind::RejectedRecord, Some(place)),
            (None, Some(swap)) => (CauseKind::ReplacedSegment, Some(swap)),
            (None, None) => {
                let first = lost.and_then(|share| share.first.place.clone());
                (CauseKind::Truncation, self.place_at(offset).or(first))
            }
        };
        let first_file = || self.outcome.map.log_files().next().map(|file| &file.path);
        let log = self.partition.map(|_| &self.name).or_else(first_file);
        let place = place.or_else(|| Some(Location::whole(log?, 0)))?;
        let cause = Cause {
            rule: step.map(|step| step.rule.to_string()),
            ..Cause::new(kind, location_facts(self.outcome, &place))
        };
        let scope = self.scope(offset..offset.saturating_add(1));
        Some(Problem::new(cause, scope, Some(place)))
    }

    fn is_metadata(&self) -> bool {
        let mut findings = self.outcome.findings.iter();
        findings.any(|finding| {
            finding.is(FindingRole::TruncatedMetadata)
                && partition_of(self.outcome, finding).as_ref() == Some(&self.name)
        })
    }

    /// Returns the step at which recovery meets the damage.
    fn rejecting_step(&self) -> Option<&'o Step> {
        let trace = &self.outcome.trace;
        if let Some(partition) = self.partition {
            let in_log = |place: &Location| place.file.parent() == self.name;
            let rejects = |step: &&Step| {
                step.kind == StepKind::Reject && step.place.as_ref().is_some_and(in_log)
            };
            return match self.is_metadata() {
                true => trace.steps.iter().find(rejects),
                false => partition.truncating_step(trace),
            };
        }
        // Every healthy log ends in zeros, so the step that finds them rejects nothing.
        let finds_zeros = |step: &&Step| RuleRole::of(&step.rule) == RuleRole::FindsUnwrittenSpace;
        (trace.rejection_that_stops_scan()).or_else(|| trace.steps.iter().rfind(finds_zeros))
    }

    /// Returns the beginning of the record that `step` rejects. The step's own location covers only
    /// the invalid field.
    fn rejected_record(&self, step: &Step, offset: i64) -> Option<Location> {
        let field = step.place.as_ref()?;
        let start = match self.partition {
            Some(_) => (self.cut_position(step, &field.file))
                .filter(|position| *position <= field.offset)
                .map(|position| Location::before(&field.file, position, 0)),
            None => self.place_at(offset),
        };
        start.or_else(|| Some(field.clone()))
    }

    /// Returns the position at which `segment` is truncated because of `step`.
    fn cut_position(&self, step: &Step, segment: &StorePath) -> Option<u64> {
        let (_, last) = self.partition?.steps?;
        (step.number..=last)
            .filter_map(|number| self.outcome.trace.step(number))
            .filter(|later| later.kind == StepKind::Cut)
            .filter_map(|cut| cut.place.as_ref())
            .find(|place| place.file == *segment)
            .map(|place| place.offset)
    }

    /// Returns the segment that an interrupted compaction has left to replace others.
    fn replacing_segment(&self) -> Option<Location> {
        let swap = self
            .files
            .iter()
            .find(|file| file.path.name().ends_with(".log.swap"))?;
        Some(Location::whole(&swap.path, swap.before.unwrap_or(0)))
    }

    fn place_at(&self, offset: i64) -> Option<Location> {
        place_in_commit_log(self.outcome, offset)
    }

    fn cause_of_destroyed(&self, share: &Share, truncates: bool) -> (Cause, Option<Location>) {
        let (loss, start) = (&share.first, share.offsets.start);
        let place = match loss.slot {
            Slot::Partition { .. } => loss.place.clone().filter(|it| it.file != self.name),
            Slot::Queue { .. } => {
                let offset = loss.physical_offset.unwrap_or(start);
                let length = share.offsets.end.abs_diff(start);
                (self.place_at(offset).and(self.place_at(start)))
                    .map(|place| Location { length, ..place })
            }
        };
        let Some(place) = place else {
            return match loss.slot {
                Slot::Partition { .. } => self.incomplete_segment(loss),
                Slot::Queue { .. } => self.missing_file(loss.physical_offset.unwrap_or(start)),
            };
        };
        let kind = match self.end().is_some_and(|end| end <= start) {
            true if truncates => CauseKind::LaterDamage,
            true if !self.outcome.broker.has_partitions() => CauseKind::MissingTail,
            _ => CauseKind::UndetectedDamage,
        };
        let facts = location_facts(self.outcome, &place);
        (Cause::new(kind, facts), Some(place))
    }

    /// Explains a message at an `offset` for which the commit log has no file.
    fn missing_file(&self, offset: i64) -> (Cause, Option<Location>) {
        let mut facts = facts! { offset = offset };
        let earlier = self.outcome.map.log_files().filter(|it| it.start <= offset);
        let Some(MapFile { path, size, .. }) = earlier.last() else {
            return (Cause::new(CauseKind::MissingFirstFile, facts), None);
        };
        facts.extend(facts! { path = path });
        let cause = Cause::new(CauseKind::MissingLastFile, facts);
        (cause, Some(Location::before(path, *size, 0)))
    }

    /// Explains a missing record by the segment that should contain it.
    fn incomplete_segment(&self, loss: &Loss) -> (Cause, Option<Location>) {
        let offset = loss.slot.offset();
        let base = |file: &FileFate| file.path.name().strip_suffix(".log")?.parse::<i64>().ok();
        let segment = (self.files.iter())
            .filter(|file| file.before.is_some() && base(file).is_some_and(|base| base <= offset))
            .max_by_key(|file| base(file));
        let (path, size) = segment.map_or((&self.name, None), |file| (&file.path, file.before));
        let mut facts = facts! { path = path, offset = offset };
        let watermark = self.partition.and_then(|log| log.high_watermark.before);
        let kind = match (size, loss.evidence, watermark) {
            (Some(0), ..) => CauseKind::EmptySegment,
            (_, LossEvidence::Offset, Some(watermark)) if offset < watermark => {
                facts.extend(facts! { watermark = watermark });
                CauseKind::BelowWatermark
            }
            (_, LossEvidence::Offset, _) => CauseKind::BelowCommittedOffset,
            _ => CauseKind::SegmentGap,
        };
        let place = Location::before(path, size.unwrap_or(0), 0);
        (Cause::new(kind, facts), Some(place))
    }
}

/// Returns true if two faults touch each other in a log, by their offsets or in a file.
pub(super) fn is_same_fault(one: &Problem, other: &Problem) -> bool {
    let (
        Scope::LogRange { log, from, to },
        Scope::LogRange {
            log: other_log,
            from: other_from,
            to: other_to,
        },
    ) = (&one.scope, &other.scope)
    else {
        return false;
    };
    let start = |fault: &Problem| fault.places.first().map(|it| (it.file.clone(), it.offset));
    log == other_log
        && (from <= other_to && other_from <= to
            || start(one).is_some() && start(one) == start(other))
}

/// Adds the offsets and the cost of `other` to `fault`.
fn extend(fault: &mut Problem, other: &Problem) {
    if let (Scope::LogRange { from, to, .. }, Scope::LogRange { from: a, to: b, .. }) =
        (&mut fault.scope, &other.scope)
    {
        (*from, *to) = ((*from).min(*a), (*to).max(*b));
    }
    let cost = fault.as_it_is.get_or_insert_with(Cost::default);
    other.as_it_is.iter().for_each(|other| cost.add(other));
}

fn place_in_commit_log(outcome: &Outcome, offset: i64) -> Option<Location> {
    let mut files = (outcome.map.log_files()).filter(|_| !outcome.broker.has_partitions());
    files.find_map(|file| {
        let at = u64::try_from(offset.checked_sub(file.start)?).ok()?;
        (at < file.size).then(|| Location::before(&file.path, at, 0))
    })
}

/// Returns where in its log a lost message is stored.
pub(super) fn place_of_loss(outcome: &Outcome, loss: &Loss) -> Option<Location> {
    let in_commit_log = loss
        .physical_offset
        .and_then(|at| place_in_commit_log(outcome, at));
    in_commit_log.or_else(|| loss.place.clone())
}

/// Returns the values `path` and `offset` for a text.
pub(super) fn location_facts(outcome: &Outcome, place: &Location) -> Facts {
    facts! { path = &place.file, offset = offset_for_text(outcome, place) }
}

/// Returns the physical offset in a commit log, or the byte in any other file.
pub(super) fn offset_for_text(outcome: &Outcome, place: &Location) -> i64 {
    let mut files = (outcome.map.log_files()).filter(|_| !outcome.broker.has_partitions());
    let start = files
        .find(|file| file.path == place.file)
        .map(|file| file.start);
    start.unwrap_or(0).saturating_add(long_of(place.offset))
}
