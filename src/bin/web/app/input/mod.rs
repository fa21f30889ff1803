//! Collects the files of a store from a drop, a file picker, a sample, a capsule (an exported
//! analysis) or the `storescope open` command.

mod files;
mod fs_handles;
mod samples;
mod walk;

pub use files::{InputFiles, cluster_served_by_cli, inputs_served_by_cli, stores_served_by_cli};
pub use samples::{load_exported_analysis, load_sample};
pub use walk::{FolderWalkProgress, collect_files};
