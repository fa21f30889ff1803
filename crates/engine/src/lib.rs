//! Opens a broker's store, and answers every question about it. This is the only crate that knows
//! the supported brokers.
//!
//! A module may import only those above it in this table.
//!
//! | module | responsibility |
//! |---|---|
//! | `input` | Finds the store, its settings and its log in the input, and detects the broker. |
//! | `operations` | Runs one operation on an opened store: recover, check, search or export. |
//! | `cluster` | Compares the stores of several nodes, and repairs one node from the others. |
//! | `lab` | Tries other versions, settings, edits and simulated faults on a store. |
//! | `planner` | Searches for the repairs that lose the least, and ranks the plans. |
//! | `analysis` | Computes each answer about one opened store once. |
//! | `simulation` | Builds and analyses the store of an essay's figure. |
//! | `worker` | Handles the page's requests. |
//! | `tests` | Runs all of these on the recorded cases. |

#![cfg_attr(test, allow(clippy::restriction, reason = "tests may panic"))]

pub mod analysis;
pub mod cluster;
pub mod input;
mod lab;
mod operations;
mod planner;
mod simulation;
#[cfg(test)]
mod tests;
pub mod worker;

#[cfg(not(target_arch = "wasm32"))]
pub use analysis::OpenError;
pub use analysis::{Analysis, GuardAnalysis};
pub use lab::SimulationError;
pub use planner::assessment::AssessmentScope;
