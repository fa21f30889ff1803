//! Completes the map of each log: it reads the bytes around the losses, to find where the damage
//! begins and ends and what kind it is.

use super::Analysis;
use crate::input;
use crate::planner::damage::diagnose;
use storescope_bytes::store::ReadError;
use storescope_model::contents::log_records::{LogPoint, LogRecord};
use storescope_model::contents::loss_map::{
    DamagedRange, DiagramRowLosses, LossClass, LossMap, LossRanges,
};
use storescope_model::evidence::Evidence;
use storescope_model::{Location, Outcome};

/// Further damage is drawn from the lost messages alone, without a size or a kind.
const MAX_DAMAGED_RANGES: usize = 256;

/// The most records that are read for one suspect.
const MAX_RECORDS: usize = 100_000;

/// Offsets that may be damaged.
struct Suspect {
    from: i64,
    to: i64,
    /// True if every one of these offsets is known to have held a message.
    held_messages: bool,
}

impl Analysis {
    /// Passes the records of a log to `visit` until it returns false. The first one may be before
    /// `from`.
    pub(super) fn read_log(
        &self,
        log: &str,
        from: &LogPoint,
        visit: &mut dyn FnMut(LogRecord) -> bool,
    ) -> Result<(), ReadError> {
        match input::model_for(self.store(), &self.options).salvager() {
            Some(salvager) => salvager.read_log(self.store(), &self.options, log, from, visit),
            None => Ok(()),
        }
    }

    /// Returns the damage where `losses` has destroyed messages, and where recovery truncates.
    pub fn damaged_ranges(&self, losses: &LossMap) -> Result<Vec<DamagedRange>, ReadError> {
        if let Some(evidence) = self.store().precomputed_results::<Evidence>() {
            return Ok(evidence.damage.clone());
        }
        let Some(outcome) = self.known_startup().map(|started| &started.outcome) else {
            return Ok(Vec::new());
        };
        let mut damage = Vec::new();
        for (log, truncations) in truncation_offsets(outcome) {
            let losses = losses.of_log(log);
            let mut found = Vec::new();
            for suspect in suspects(losses, &truncations) {
                if damage.len().saturating_add(found.len()) < MAX_DAMAGED_RANGES {
                    self.examine(log, &suspect, &mut found)?;
                }
            }
            for (mut range, place) in found.into_iter().take(MAX_DAMAGED_RANGES) {
                let salvager = input::model_for(self.store(), &self.options).salvager();
                if let (Some(salvager), Some(Location { file, offset, .. })) = (salvager, place) {
                    range.kind = diagnose(salvager, self.store(), outcome, &file, offset)
                        .map_err(|error| error.in_file(file.as_str()))?;
                }
                range.count_destroyed(losses);
                damage.push(range);
            }
        }
        Ok(damage)
    }

    /// Adds the damage and the fillers to `map`. In an edited log, a destroyed message whose bytes
    /// are intact again has been replaced.
    pub(crate) fn complete_map(&self, map: &mut LossMap) -> Result<(), ReadError> {
        map.damage = self.damaged_ranges(map)?;
        let saved = Evidence::from_capsule_if_options_match(self.store(), &self.options);
        map.times = saved.map(|saved| saved.times.clone()).unwrap_or_default();
        let is_examined = self.unedited.is_some() && map.damage.len() < MAX_DAMAGED_RANGES;
        let destroyed = map.log.classes.get(&LossClass::Destroyed);
        let destroyed = destroyed.filter(|lost| is_examined && !lost.is_merged);
        let ranges = destroyed.into_iter().flat_map(LossRanges::ranges);
        map.filled = ranges
            .flat_map(|it| intact_parts((it.from, it.to), map.damage_in("")))
            .collect();
        Ok(())
    }

    /// Adds the damage that overlaps `suspect` to `found`, each range with its first bytes.
    fn examine(
        &self,
        log: &str,
        suspect: &Suspect,
        found: &mut Vec<(DamagedRange, Option<Location>)>,
    ) -> Result<(), ReadError> {
        if found.last().is_some_and(|(last, _)| last.to >= suspect.to) {
            return Ok(());
        }
        let mut add = |from: i64, to: i64, place: Option<Location>| {
            let bytes = place.as_ref().map_or(0, |place| place.length);
            match found.last_mut() {
                Some((last, _)) if to <= last.to => {}
                Some((last, _)) if from <= last.to => {
                    last.to = to;
                    last.bytes = last.bytes.saturating_add(bytes);
                }
                _ => found.push((DamagedRange::new(log, from, to, bytes), place)),
            }
        };
        let (mut read_to, mut budget) = (suspect.from, MAX_RECORDS);
        self.read_log(log, &LogPoint::Offset(suspect.from), &mut |record| {
            if record.from < suspect.from && record.to <= suspect.from {
                return true;
            }
            if suspect.held_messages && read_to < record.from.min(suspect.to) {
                add(read_to, record.from.min(suspect.to), None);
            }
            read_to = read_to.max(record.to);
            budget = budget.saturating_sub(1);
            if !record.is_intact {
                add(record.from, record.to, record.place);
            }
            budget > 0 && (!record.is_intact || record.to < suspect.to)
        })?;
        if suspect.held_messages && budget > 0 && read_to < suspect.to {
            add(read_to, suspect.to, None);
        }
        Ok(())
    }
}

/// Returns the parts of `from..to` that are outside the `damage`, which is in offset order.
fn intact_parts<'d>(
    (mut from, to): (i64, i64),
    damage: impl Iterator<Item = &'d DamagedRange>,
) -> Vec<(i64, i64)> {
    let mut parts = Vec::new();
    for range in damage {
        parts.push((from, range.from.min(to)));
        from = from.max(range.to);
    }
    parts.push((from, to));
    parts.retain(|(from, to)| from < to);
    parts
}

/// Returns each log with the offsets at which recovery begins to truncate data.
fn truncation_offsets(outcome: &Outcome) -> Vec<(&str, Vec<i64>)> {
    if !outcome.broker.has_partitions() {
        let first = outcome.map.dirty.first().map(|(from, _)| *from);
        return vec![("", first.into_iter().collect())];
    }
    let logs = outcome.partitions.iter().map(|partition| {
        let end = partition.log_end.after;
        let truncation = end.filter(|_| partition.cut_bytes() > 0);
        (partition.name.as_str(), truncation.into_iter().collect())
    });
    logs.collect()
}

/// Lists where to look, in offset order. Without its queue entries, a destroyed message shows only
/// as an interruption among the truncated ones.
fn suspects(losses: Option<&DiagramRowLosses>, truncations: &[i64]) -> Vec<Suspect> {
    let at = |offset: i64| Suspect {
        from: offset,
        to: offset.saturating_add(1),
        held_messages: false,
    };
    let mut suspects: Vec<Suspect> = truncations.iter().copied().map(at).collect();
    for (class, lost) in losses.iter().flat_map(|losses| &losses.classes) {
        suspects.extend(lost.ranges().iter().filter_map(|range| match class {
            LossClass::Destroyed => Some(Suspect {
                from: range.from,
                to: range.to,
                held_messages: !lost.is_merged,
            }),
            LossClass::Truncated => Some(at(range.to)),
            LossClass::Unreachable | LossClass::Undelivered => None,
        }));
    }
    suspects.sort_by_key(|suspect| suspect.from);
    suspects
}
