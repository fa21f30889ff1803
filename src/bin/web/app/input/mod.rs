//! Collects the files of a store from a drop, a file picker, a sample, a capsule (an exported analysis) or the `storescope open` command.

mod files;
mod fs_handles;
mod samples;
mod walk;

pub use files::{InputFiles, served_stores};
pub use samples::{load_capsule, load_sample};
pub use walk::{WalkProgress, collect_files};
