//! The forms in which stores and settings are given, and input that is no store.

#[cfg(unix)]
mod hosts;
#[cfg(unix)]
mod paths;
#[cfg(unix)]
pub mod settings;
