//! The Lab section teaches recovery with lessons, simulated damage and a comparison of the two
//! brokers.

mod course;
pub mod crash_lab;
pub mod designs;
pub mod lesson;
mod write_messages;
