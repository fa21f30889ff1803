//! Comparing nodes, and repairing them from each other.

mod all_nodes;
#[cfg(unix)]
mod capsules;
#[cfg(unix)]
mod connections;
#[cfg(unix)]
mod distinct_nodes;
#[cfg(unix)]
mod elections;
#[cfg(unix)]
mod forks;
#[cfg(unix)]
mod gone;
#[cfg(unix)]
mod identity;
#[cfg(unix)]
mod incident_folder;
#[cfg(unix)]
mod quorum;
#[cfg(unix)]
mod replicas;
#[cfg(unix)]
mod reports;
#[cfg(unix)]
mod summaries;
#[cfg(unix)]
mod totals;
mod wiped_nodes;
