//! The values that mark where a log file begins and ends in a dump.

pub const BLANK: &str = "blank";
pub const END: &str = "end";
pub const LOG: &str = "log";
