//! The map at any of a million steps, within a frame: it is kept every so many changes, and replayed from the last one kept.

use crate::recovery::map::{FileNow, MapNow};
use crate::recovery::{Outcome, Trace};
use crate::store::StorePath;
use foldhash::HashMap;
use std::collections::BTreeMap;

/// Steps and changes between two maps that are kept.
const KEEP_EVERY: usize = 512;

#[derive(Default)]
pub struct Replay {
    /// Each after the step of that number.
    kept: BTreeMap<u32, MapNow>,
    /// After the last step.
    pub last: MapNow,
    /// The number of that step.
    done: u32,
    /// Of the files on the map.
    numbers: HashMap<StorePath, usize>,
}

impl Replay {
    pub fn of(outcome: &Outcome) -> Self {
        let mut replay = Self::default();
        replay.follow(outcome);
        replay
    }

    /// Takes in what is new in an outcome that comes part by part, its map before its steps.
    pub fn follow(&mut self, outcome: &Outcome) {
        let known = self.last.files.len();
        if self.done == 0 {
            self.last.complete(&outcome.map);
            self.kept.insert(0, self.last.clone());
            // For the files that the steps will make: a full table is slow to grow.
            self.numbers
                .reserve(outcome.files.len().saturating_sub(known));
        }
        let trace = &outcome.trace;
        let portions = Trace::portions(trace.between(self.done, u32::MAX), KEEP_EVERY);
        for step in portions.filter_map(<[_]>::last) {
            self.last.replay(trace, self.done, step.number);
            self.done = step.number;
            self.kept.insert(self.done, self.last.clone());
        }
        for number in known..self.last.files.len() {
            if let Some(now) = self.last.files.get(number) {
                self.numbers.entry(now.file.path.clone()).or_insert(number);
            }
        }
    }

    /// The same as [`crate::recovery::map::StoreMap::at`].
    pub fn at(&self, trace: &Trace, number: u32) -> MapNow {
        let Some((done, kept)) = self.kept.range(..=number).next_back() else {
            return MapNow::default();
        };
        let mut now = kept.clone();
        now.replay(trace, *done, number);
        now
    }

    /// As it is in the end, if it is on the map.
    pub fn file(&self, path: &StorePath) -> Option<&FileNow> {
        self.last.files.get(*self.numbers.get(path)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recovery::Step;
    use crate::view_model::fixture;

    #[test]
    fn a_jump_to_any_step_finds_what_all_steps_up_to_it_did() {
        let mut whole = fixture::crash();
        let steps = whole.trace.steps.clone().into_iter().cycle();
        let numbered = |(number, step)| Step { number, ..step };
        let steps: Vec<Step> = (1..=1200).zip(steps).map(numbered).collect();
        whole.steps_mut().clear();
        let mut replay = Replay::of(&whole);
        for part in steps.chunks(500) {
            whole.steps_mut().extend_from_slice(part);
            replay.follow(&whole);
        }
        assert!(replay.kept.len() > 4);
        let Outcome { map, trace, .. } = &whole;
        for number in (0..=1201).rev() {
            assert_eq!(replay.at(trace, number), map.at(trace, number), "{number}");
        }
        assert_eq!(replay.last, map.at(trace, u32::MAX));
    }
}
