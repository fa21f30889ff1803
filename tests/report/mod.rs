//! Reports, their redaction, and repair scripts.

pub mod document;
mod exports;
mod redaction;
#[cfg(unix)]
mod script;
