//! The forms in which stores and settings are given, and input that is no store.

pub mod bad_input;
mod forms;
#[cfg(unix)]
mod hosts;
mod loose_files;
#[cfg(unix)]
mod paths;
#[cfg(unix)]
pub mod settings;
