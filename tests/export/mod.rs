//! Getting data back: exports and earlier truncations.

pub mod lost_messages;
#[cfg(unix)]
mod messages;
