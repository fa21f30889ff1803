//! Exports each message once, although several filters select it or an earlier file has it.

use super::Analysis;
use crate::SimulationError;
use serde::Deserialize;
use serde::de::IgnoredAny;
use std::collections::HashSet;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};
use storescope_bytes::decode::num::u64_of;
use storescope_model::Progress;
use storescope_model::broker::salvage::{ExportSelection, ExportSummary};
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::losses::{Loss, Slot};

/// The members of an exported line that do not describe its content.
#[derive(Deserialize)]
pub struct ExportedLine {
    pub(super) topic: String,
    #[serde(alias = "queueId")]
    pub(super) partition: i32,
    #[serde(alias = "physicalOffset")]
    offset: i64,
    /// A truncated log assigns its offsets again, so the time is part of the identity.
    #[serde(alias = "storeTimestamp")]
    pub(super) timestamp: Option<i64>,
    #[serde(rename = "uniqKey")]
    pub(super) uniq_key: Option<String>,
    transaction: Option<String>,
    /// It is present if the record is no longer part of its partition.
    file: Option<IgnoredAny>,
    #[serde(default)]
    compressed: bool,
}

impl ExportedLine {
    pub fn parse(line: &str) -> Option<Self> {
        serde_json::from_str(line).ok()
    }

    /// Returns where the message is stored, as [`position_of`] does for a loss. A stray or
    /// truncated record has no position, because its successor has the same offset.
    pub(super) fn position(&self, has_partitions: bool) -> Option<Position> {
        let partition = has_partitions.then(|| self.identity().0);
        self.file.is_none().then_some((partition, self.offset))
    }

    fn identity(&self) -> (u64, i64, Option<i64>) {
        (
            hash_of((&self.topic, self.partition)),
            self.offset,
            self.timestamp,
        )
    }
}

/// The hash of a partition with an offset in it, or only an offset in the commit log.
pub(super) type Position = (Option<u64>, i64);

pub(super) fn position_of(loss: &Loss) -> Option<Position> {
    match loss.slot {
        Slot::Queue { .. } => Some((None, loss.physical_offset?)),
        Slot::Partition { partition, offset } => {
            Some((Some(hash_of((&loss.topic, partition))), offset))
        }
    }
}

pub(super) fn hash_of(value: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(value)
}

/// Recognises the messages that an export already has.
#[derive(Default)]
pub struct ExportedSet(HashSet<(u64, i64, Option<i64>)>);

impl ExportedSet {
    /// Returns true if the message is new.
    pub fn insert(&mut self, message: &ExportedLine) -> bool {
        self.0.insert(message.identity())
    }

    pub fn contains(&self, message: &ExportedLine) -> bool {
        self.0.contains(&message.identity())
    }

    /// Adds the message of a line that an export has just written.
    pub fn insert_line(&mut self, line: &str) {
        self.0
            .extend(ExportedLine::parse(line).map(|message| message.identity()));
    }

    /// Counts the messages of this set that the advised repair saves. They must all be lost
    /// without it. Returns `None` if no repair is advised.
    pub fn count_saved_by_repair(
        mut self,
        analysis: &Analysis,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Option<u64>, SimulationError> {
        let diagnosis = analysis.diagnosis(progress)?;
        let has_repair = diagnosis.steps().iter().any(|step| step.repair().is_some());
        if !has_repair && diagnosis.action() != AdvisedAction::Repair {
            return Ok(None);
        }
        let remove_still_lost = &mut |line: &str| {
            if let Some(message) = ExportedLine::parse(line) {
                self.0.remove(&message.identity());
            }
        };
        let repaired = analysis.after_repair(progress)?;
        repaired.export(&super::incident::only_lost(), remove_still_lost, progress)?;
        Ok(Some(u64_of(self.0.len())))
    }
}

/// Exports the messages of all `selections`, apart from those that were `seen` before. They
/// go to `write`, and into `written` if it is given.
pub fn export_each_once(
    analysis: &Analysis,
    selections: &[ExportSelection],
    mut seen: ExportedSet,
    write: &mut dyn FnMut(&str),
    mut written: Option<&mut ExportedSet>,
    progress: &mut dyn FnMut(Progress),
) -> Result<ExportSummary, SimulationError> {
    let may_repeat = selections.len() > 1 || !seen.0.is_empty();
    let mut total = ExportSummary::default();
    for selection in selections {
        let mut repeated = ExportSummary::default();
        let write_if_new = &mut |line: &str| {
            let message = may_repeat.then(|| ExportedLine::parse(line)).flatten();
            let Some(message) = message.filter(|message| !seen.insert(message)) else {
                written.iter_mut().for_each(|set| set.insert_line(line));
                return write(line);
            };
            for (count, applies) in [
                (&mut repeated.exported, true),
                (&mut repeated.undecided, message.transaction.is_some()),
                (&mut repeated.still_compressed, message.compressed),
            ] {
                *count = count.saturating_add(applies.into());
            }
        };
        let part = analysis.export(selection, write_if_new, progress)?;
        for (sum, count, repeats) in [
            (&mut total.exported, part.exported, repeated.exported),
            (&mut total.undecided, part.undecided, repeated.undecided),
            (
                &mut total.still_compressed,
                part.still_compressed,
                repeated.still_compressed,
            ),
            (&mut total.refetched, part.refetched, 0),
            (&mut total.undecoded, part.undecoded, 0),
            (&mut total.rescued, part.rescued, 0),
        ] {
            *sum = sum.saturating_add(count.saturating_sub(repeats));
        }
        // No filter applies to damage, so each pass counts the same again.
        total.destroyed = total.destroyed.max(part.destroyed);
        total.damaged_ranges = total.damaged_ranges.max(part.damaged_ranges);
    }
    Ok(total)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stray_record_does_not_stand_for_the_successor_with_its_offset() {
        let slot = Slot::Partition {
            partition: 0,
            offset: 7,
        };
        let lost = position_of(&Loss::bare("orders".into(), slot));
        let position = |rest: &str| {
            let line = format!(r#"{{"topic":"orders","partition":0,"offset":7{rest}}}"#);
            ExportedLine::parse(&line).unwrap().position(true)
        };
        assert_eq!(position(""), lost);
        assert_eq!(position(r#","file":"orders-0.1a-stray/0.log""#), None);
    }
}
