//! Simulates what a running broker does to its files between two startups: appending messages,
//! stopping, and losing power.

pub mod power_failure;
pub mod record;
pub mod simulate_writes;
