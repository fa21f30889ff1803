//! Reports, their redaction, and repair scripts.

pub mod costs;
mod document;
mod exports;
#[cfg(unix)]
mod opening;
mod redaction;
#[cfg(unix)]
mod script;
#[cfg(unix)]
mod sharing;
