//! Simulates what a running broker writes to its files, and what a power failure can lose.

pub mod append;
pub mod batch;
pub mod power;
