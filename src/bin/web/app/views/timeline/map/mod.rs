//! Draws the map, a diagram of the log and its queues at one step of recovery, and the controls around it.

pub mod close_up;
pub mod diagram;
pub mod magnifier;
pub mod phase_strip;
pub mod table;
pub mod toolbar;
