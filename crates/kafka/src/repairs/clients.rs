//! The notes of a plan about what producers and followers will see.

use crate::analysis::batch_limits::{BatchLimit, strictest_possible};
use crate::analysis::consumer::{LoadedBroker, ServedPartition};
use crate::format::{layout, snapshot};
use crate::ids;
use crate::startup::batches::read_small_file;
use crate::survey::segments::InputSegment;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::advisor::SimulatedStartup;
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::result::losses::Loss;
use storescope_model::{Fact, Finding, Severity};

/// Returns a note for each rewritten segment whose padding needs a size limit that the files do not
/// prove.
pub(crate) fn padding_notes(
    trial: &SimulatedStartup<'_>,
    loaded: &LoadedBroker,
) -> Result<Vec<Finding>, ReadError> {
    let edits = trial.remedies.iter().flat_map(|repair| &repair.edits);
    let writes = edits.filter(|edit| matches!(edit, Edit::Write { .. }));
    let paths: BTreeSet<&StorePath> = writes.filter_map(Edit::path).collect();
    let mut notes = Vec::new();
    for path in paths {
        let policy = strictest_possible(&loaded.policy, trial.edited, path);
        if let Some(file) = trial.edited.get(path)
            && let Some(limit) = BatchLimit::of_segment(
                &InputSegment::new(trial.edited, path, file),
                trial.asked,
                &policy,
            )?
            && let Some(batch) = limit.doubtful_padding()
        {
            let facts =
                facts! { path = &path.parent(), size = Fact::word(batch.length.to_string()) };
            notes.push(Finding::new(
                ids::PLAN_PADDING_LIMIT,
                Severity::Warning,
                None,
                facts,
            ));
        }
    }
    Ok(notes)
}

/// The highest offset that each user partition loses for good, by topic and partition.
#[derive(Default)]
pub(crate) struct LastLostOffsets(BTreeMap<String, BTreeMap<i32, i64>>);

impl LastLostOffsets {
    pub fn add(&mut self, loss: &Loss) {
        if loss.refetched || !loss.fate.is_loss() || !loss.is_user_message() {
            return;
        }
        let partitions = match self.0.get_mut(&loss.topic) {
            Some(known) => known,
            None => self.0.entry(loss.topic.clone()).or_default(),
        };
        let last = partitions.entry(loss.slot.queue_number()).or_default();
        *last = loss.slot.offset().max(*last);
    }

    /// Returns a note if an idempotent producer may have lost its last batch. The broker then
    /// expects a lower sequence number than the producer sends
    /// (`ProducerAppendInfo#checkSequence`).
    pub fn producer_note(
        &self,
        input: &Store,
        loaded: &LoadedBroker,
    ) -> Result<Option<Finding>, ReadError> {
        const MAX_NAMED: usize = 10;
        let mut affected = Vec::new();
        for log in loaded.partitions.iter().filter(|log| !log.is_stray) {
            let of_topic = self.0.get(&log.name.topic);
            if let Some(lost) = of_topic.and_then(|all| all.get(&log.name.partition))
                && may_lose_last_batch(input, log, *lost)?
            {
                affected.push(log.dir.as_str());
            }
        }
        let named = affected.get(..MAX_NAMED).unwrap_or(&affected).join(", ");
        let facts = facts! { partitions = affected.len(), folders = Fact::path(named) };
        let note = Finding::new(ids::PLAN_PRODUCER_SEQUENCE, Severity::Warning, None, facts);
        Ok((!affected.is_empty()).then_some(note))
    }
}

/// Returns true if a producer has no batch after the `lost` offset, unless a snapshot in the input
/// shows that it had stopped before.
fn may_lose_last_batch(input: &Store, log: &ServedPartition, lost: i64) -> Result<bool, ReadError> {
    let mut silent = log.producer_offsets.clone();
    silent.retain(|_, last_offset| *last_offset < lost);
    if silent.is_empty() {
        return Ok(false);
    }
    for (path, file) in input.only_folder(&log.dir).files() {
        let is_later = layout::offset_from_name(path.name()).is_ok_and(|end| end > lost);
        // Startup reports a corrupt snapshot, and the next one is as good.
        if is_later
            && path.name().ends_with(layout::SNAPSHOT)
            && let Ok(entries) = snapshot::read(&read_small_file(&**file)?)
        {
            return Ok(entries.iter().any(|entry| {
                silent
                    .get(&entry.producer_id)
                    .is_some_and(|known| *known < entry.last_offset)
            }));
        }
    }
    Ok(true)
}
