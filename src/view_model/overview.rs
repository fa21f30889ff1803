//! What takes a walk over all steps or all files, and is the same at every step and in every language. The reader works it out for the page,
//! which would not answer meanwhile.

use super::steps::{self, Run};
use super::strip::{self, Section};
use super::timeline::Ground;
use super::verdict::Basis;
use crate::recovery::Outcome;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Overview {
    pub basis: Basis,
    pub ground: Ground,
    pub runs: Vec<Run>,
    pub phases: Vec<Section>,
}

impl Overview {
    pub fn of(outcome: &Outcome) -> Self {
        let last = outcome.map.at(&outcome.trace, u32::MAX);
        let basis = Basis::of(outcome, &last);
        Self {
            ground: Ground::of(outcome, &last),
            runs: steps::runs(&outcome.trace, basis.deciding),
            phases: strip::phases(&outcome.trace),
            basis,
        }
    }
}
