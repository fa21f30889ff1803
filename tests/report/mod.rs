//! Reports, their redaction, and repair scripts.

#[cfg(unix)]
mod causes;
#[cfg(unix)]
mod costs;
pub mod document;
mod exports;
#[cfg(unix)]
mod opening;
#[cfg(unix)]
mod outcomes;
mod redaction;
#[cfg(unix)]
mod script;
#[cfg(unix)]
mod sharing;
mod totals;
