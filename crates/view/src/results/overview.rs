//! The view data that needs a pass over all steps or all files. The worker computes it, so that the
//! page stays responsive.

use super::verdict::VerdictData;
use crate::layout::timeline::TimelineLayout;
use serde::{Deserialize, Serialize};
use storescope_model::Outcome;

/// The view data of a recovery that is the same at every step and in every language.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Overview {
    pub basis: VerdictData,
    pub ground: TimelineLayout,
    /// True if the user, or the author of the capsule, has moved the startup into the past.
    pub is_past: bool,
    /// The worker's clock at the recovery of the user's own store.
    pub now_ms: Option<i64>,
}

impl Overview {
    pub fn new(outcome: &Outcome) -> Self {
        let last = outcome.map.at(&outcome.trace, u32::MAX);
        let basis = VerdictData::new(outcome, &last);
        Self {
            ground: TimelineLayout::new(outcome, &last),
            basis,
            is_past: false,
            now_ms: None,
        }
    }
}
