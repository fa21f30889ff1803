//! The steps of `build.rs` that the packager runs too.

pub mod site;
pub mod version;

use xtask::{Result, modules};
