//! Simulates what a running broker does to its files between two startups: appending messages,
//! stopping, and losing power.

pub mod power_failure;
pub mod record;
pub mod simulate_writes;

#[doc(hidden)]
pub use crate::compat::rocketmq::writing::*;
