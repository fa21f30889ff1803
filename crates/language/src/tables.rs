//! The tables that the build script generates from `texts/`.
//!
//! They are statics in a module of their own, so that an incremental build after an edited text
//! generates code for this module only.

/// A table of keys and templates, sorted by key.
pub(super) type TextTable = &'static [(&'static str, &'static str)];

// This defines FIRST_ENGLISH, MORE_ENGLISH, CHINESE and SHORT_PREFIX.
include!(concat!(env!("OUT_DIR"), "/texts.rs"));
