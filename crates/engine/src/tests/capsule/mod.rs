//! Capsules: an analysis in one file.

pub mod results;
mod schema;
