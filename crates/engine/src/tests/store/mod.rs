//! Stores in archives.

pub mod archives;
