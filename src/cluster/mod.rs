//! Compares the stores of several nodes, and repairs one node from the others.

mod compare;
mod identity;
pub mod logs;
mod merge;
pub mod nodes;
mod repair;

pub(crate) use compare::compare_nodes_in_input;
pub use compare::{Node, compare};
pub use identity::ensure_same_group;
pub(crate) use repair::plan_repair_from_replicas;
