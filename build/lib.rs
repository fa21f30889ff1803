//! The steps of `build.rs` that xtask runs too.

pub mod site;
pub mod texts;
pub mod version;

/// The result of a step. Errors are only printed for the user, so a message is enough.
pub type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;
