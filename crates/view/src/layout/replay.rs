//! Computes the state of the store at any recovery step by replaying the trace from the nearest
//! cached state. This takes less than one animation frame, even for a million steps.

use foldhash::HashMap;
use std::collections::BTreeMap;
use storescope_bytes::store::StorePath;
use storescope_model::replay::map::{FileState, StoreStateAtStep};
use storescope_model::{Outcome, Trace};

/// The amount of replay work between two cached states. Each recovery step counts as one, and so
/// does each change that a step makes.
const CACHE_INTERVAL: usize = 512;

/// A cache of the store's state at regular intervals of the recovery trace.
#[derive(Default)]
pub struct ReplayCache {
    /// The cached states, keyed by the number of the last step that each one includes.
    cached_states: BTreeMap<u32, StoreStateAtStep>,
    /// The state of the store's files and queues after the last recovery step.
    pub last: StoreStateAtStep,
    /// The number of the last step that has been replayed.
    replayed_to: u32,
    /// The index of each file in `last.files`.
    file_indices: HashMap<StorePath, usize>,
}

impl ReplayCache {
    /// Replays all steps of an outcome.
    pub fn new(outcome: &Outcome) -> Self {
        let mut replay = Self::default();
        replay.replay_new_steps(outcome);
        replay
    }

    /// Replays the steps that were added since the last call. The web worker sends an outcome in
    /// chunks: first the initial state of the files and queues, then the steps.
    pub fn replay_new_steps(&mut self, outcome: &Outcome) {
        let indexed_count = self.last.files.len();
        if self.replayed_to == 0 {
            self.last.complete(&outcome.map);
            self.cached_states.insert(0, self.last.clone());
            // Reserve space for the files that the steps will create, because growing a large hash
            // table is slow.
            self.file_indices
                .reserve(outcome.files.len().saturating_sub(indexed_count));
        }
        let trace = &outcome.trace;
        let chunks =
            Trace::split_into_chunks(trace.between(self.replayed_to, u32::MAX), CACHE_INTERVAL);
        // Cache the state after the last step of each chunk.
        for step in chunks.filter_map(|chunk| chunk.last()) {
            self.last.replay(trace, self.replayed_to, step.number);
            self.replayed_to = step.number;
            self.cached_states
                .insert(self.replayed_to, self.last.clone());
        }
        self.index_files_from(indexed_count);
    }

    /// Adds the files from index `first` on to `file_indices`. A repeated path keeps its first
    /// index.
    fn index_files_from(&mut self, first: usize) {
        for index in first..self.last.files.len() {
            if let Some(state) = self.last.files.get(index) {
                self.file_indices
                    .entry(state.file.path.clone())
                    .or_insert(index);
            }
        }
    }

    /// Returns the state after step `number`. The result equals that of
    /// [`storescope_model::replay::map::StoreMap::at`].
    pub fn at(&self, trace: &Trace, number: u32) -> StoreStateAtStep {
        let Some((done, cached)) = self.cached_states.range(..=number).next_back() else {
            return StoreStateAtStep::default();
        };
        let mut now = cached.clone();
        now.replay(trace, *done, number);
        now
    }

    /// Returns the state of a file after the last step, or `None` if the replayed state does not
    /// track the file.
    pub fn file(&self, path: &StorePath) -> Option<&FileState> {
        self.last.files.get(*self.file_indices.get(path)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;
    use storescope_model::Step;

    #[test]
    fn the_cached_replay_matches_a_full_replay_at_every_step() {
        let mut outcome = fixture::crashed_outcome();
        let steps = outcome.trace.steps.clone().into_iter().cycle();
        let numbered = |(number, step)| Step { number, ..step };
        let steps: Vec<Step> = (1..=1200).zip(steps).map(numbered).collect();
        outcome.steps_mut().clear();
        let mut replay = ReplayCache::new(&outcome);
        for part in steps.chunks(500) {
            outcome.steps_mut().extend_from_slice(part);
            replay.replay_new_steps(&outcome);
        }
        assert!(replay.cached_states.len() > 4);
        let Outcome { map, trace, .. } = &outcome;
        for number in (0..=1201).rev() {
            assert_eq!(replay.at(trace, number), map.at(trace, number), "{number}");
        }
        assert_eq!(replay.last, map.at(trace, u32::MAX));
    }
}
