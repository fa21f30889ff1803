//! The names of the ways in which the simulated version is chosen.

pub(crate) const ASKED: &str = "asked";
pub const ASSUMED: &str = "assumed";
pub const NARROWED: &str = "narrowed";
