//! The startup after the advised repair, as far as a picture needs it.

use super::loss_map::LossMap;
use crate::Outcome;

/// The simulated startup of the repaired store.
#[derive(Clone, Debug, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct RepairedStartup {
    pub outcome: Outcome,
    /// What stays lost, counted against the unrepaired store.
    pub losses: LossMap,
}
