//! Runs the program on stores on disk. The helpers for stores in memory come from `analysed`.

#[cfg(unix)]
pub mod aged;
#[cfg(unix)]
pub mod answers;
pub mod any_case;
#[cfg(unix)]
pub mod cluster;
#[cfg(unix)]
pub mod faults;
#[cfg(unix)]
pub mod incidents;
pub mod program;
pub mod scratch;
#[cfg(unix)]
pub mod steps;
#[cfg(unix)]
pub mod synthetic;
#[cfg(unix)]
pub mod work;

pub use analysed::*;
