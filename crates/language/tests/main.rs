//! Checks the texts: their terms, their files, and that each finding has those that it needs.

#![allow(clippy::restriction, reason = "tests may panic")]

mod files;
mod findings;
mod terms;
