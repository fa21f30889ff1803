//! The released module `what_if`, which is now `planner`, `lab` and a part of `cluster`.

pub use crate::analysis::{try_other_releases, try_other_releases as candidates};
use crate::broker::RecoveryOptions;
pub use crate::lab::{OutcomeSummary as Gist, SimulationError as Untried};
pub use crate::lab::{OutcomeSummary, SimulationError, WhatIf, options_with_setting_edits};
pub use crate::model::edit::Edit;
use crate::model::{Outcome, Progress};
use crate::store::Store;
use crate::view_model::compare::side_by_side::RecoveryComparison;

pub mod evidence {
    pub use crate::analysis::{
        collect_evidence, collect_evidence as evidence, collect_evidence_in_scope,
    };
}

#[doc(hidden)]
impl OutcomeSummary {
    pub fn beside(outcome: &Outcome, other: &Outcome) -> Self {
        Self::compared_with(outcome, other)
    }
}

#[doc(hidden)]
impl WhatIf {
    pub fn beside(
        &self,
        store: &Store,
        outcome: &Outcome,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<RecoveryComparison, SimulationError> {
        self.compare(store, outcome, progress)
    }
    pub fn under(options: &RecoveryOptions, release: String) -> Self {
        Self::with_release(options, release)
    }
}

pub mod assessment {
    pub use crate::analysis::assess_and_record_advice;
    pub use crate::planner::assessment::*;
}

pub mod lab {
    pub use crate::lab::faults::*;
    pub use crate::lab::faults::{FaultInjectionResult as Left, apply_actions as after};
}

pub mod logs {
    pub use crate::cluster::logs::*;
    pub use crate::cluster::logs::{EntryTotals as Held, LogComparison as LogPair};
}

pub mod nodes {
    pub use crate::cluster::nodes::*;
    pub use crate::cluster::nodes::{compare_nodes as beside, read_node_offsets as positions};
}

pub mod plans {
    pub use crate::planner::assessment::find_plans as plans;
    pub use crate::planner::plans::available_repairs as remedies;
    pub use crate::planner::plans::*;
}
