//! What released versions offered keeps working: their files, their output and their Rust items.

mod broker_trait;
mod files;
mod former_paths;
mod paths;
mod texts;
mod unsupported;
