//! Collects the repairs that one simulated startup after another asks for.

use storescope_model::edit::Edit;
use storescope_model::result::plan::Repair;

/// Ends a search that keeps asking for new edits of files that it has already repaired. The number
/// of files is not limited.
const MAX_REPEATED_REPAIRS: usize = 64;

pub(super) struct GrowingPlan {
    pub repairs: Vec<Repair>,
    repeated: usize,
}

impl GrowingPlan {
    pub fn of(repairs: Vec<Repair>) -> Self {
        Self {
            repairs,
            repeated: 0,
        }
    }

    /// Adds the `next` repair that the broker needs. Returns false if there is none, or if it would
    /// not help.
    pub fn add(&mut self, next: Option<Repair>) -> bool {
        let Some(repair) = next else {
            return false;
        };
        let known = || self.repairs.iter().flat_map(|known| &known.edits);
        let is_tried = |edit: &Edit| known().any(|known| known == edit);
        let is_of_known_file = |edit: &Edit| known().any(|known| known.path() == edit.path());
        if repair.edits.iter().all(is_of_known_file) {
            // If the broker asks for the same edits a second time, they have not helped.
            if self.repeated == MAX_REPEATED_REPAIRS || repair.edits.iter().all(is_tried) {
                return false;
            }
            self.repeated = self.repeated.saturating_add(1);
        }
        match self.repairs.last_mut() {
            Some(last) if last.id == repair.id => last.append(repair),
            _ => self.repairs.push(repair),
        }
        true
    }
}
