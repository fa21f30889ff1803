//! Reports, their redaction, and repair scripts.

#[cfg(unix)]
mod causes;
#[cfg(unix)]
mod costs;
#[cfg(unix)]
mod opening;
#[cfg(unix)]
mod outcomes;
#[cfg(unix)]
mod script;
#[cfg(unix)]
mod sharing;
mod totals;
