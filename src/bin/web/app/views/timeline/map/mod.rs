//! Draws the diagram of the log and its queues at one step of recovery, and the controls around the
//! diagram.

pub mod close_up;
pub mod diagram;
pub mod magnifier;
pub mod overview;
pub mod phase_strip;
pub mod probe;
mod range_bar;
pub mod table;
pub mod toolbar;
