//! Describes how a plan is applied to a copy on disk: which directories are copied, and which
//! settings point the broker at the copies.

use super::omissions::Omissions;
use crate::edit::Edit;
use crate::result::plan::Plan;
use storescope_bytes::store::{Store, StorePath};

/// The directories of a store, each with its part of a plan, and the path settings for starting the
/// broker on the result.
#[derive(Clone)]
pub struct CopyLayout<'s> {
    pub directories: Vec<PlannedDirectory<'s>>,
    pub settings: Vec<PathSetting>,
}

/// One data directory of a broker.
#[derive(Clone)]
pub struct PlannedDirectory<'s> {
    /// The directory's folder in the input. It is empty if the store has only this directory.
    pub folder: StorePath,
    pub files: &'s Store,
    /// The edits of this directory's files.
    pub steps: Vec<Edit>,
    /// False if the broker can keep using the original, because the plan changes only other
    /// directories.
    pub is_copied: bool,
    /// What a script need not verify. By default it verifies everything.
    pub omissions: Omissions,
}

/// A change to a setting that names directories. A `directory` is an index into
/// [`CopyLayout::directories`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PathSetting {
    /// The complete new value of a setting.
    Value {
        name: String,
        entries: Vec<PathEntry>,
        /// True if the old value was not read, and the files only suggest that it has no other
        /// entries.
        is_inferred: bool,
    },
    /// The old list is unknown, so the operator must replace the directory's entry, if there is
    /// one, and keep the others.
    ReplaceEntry { name: String, directory: usize },
}

/// One path in the value of a setting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PathEntry {
    /// An entry that stays as the settings file has it.
    Kept(String),
    InCopy {
        directory: usize,
        path: StorePath,
    },
}

impl<'s> CopyLayout<'s> {
    /// Returns the layout for a store in one directory, with the plan's own path settings.
    pub fn of_one_directory(files: &'s Store, plan: &Plan) -> Self {
        let settings = plan.paths.iter().map(|(name, path)| PathSetting::Value {
            name: name.clone(),
            entries: vec![PathEntry::InCopy {
                directory: 0,
                path: path.clone(),
            }],
            is_inferred: name == "log.dirs",
        });
        Self {
            directories: vec![PlannedDirectory {
                folder: StorePath::new(""),
                files,
                steps: plan.steps().cloned().collect(),
                is_copied: true,
                omissions: Omissions::default(),
            }],
            settings: settings.collect(),
        }
    }

    /// Yields the directories that are copied, with their indexes.
    pub fn copied(&self) -> impl Iterator<Item = (usize, &PlannedDirectory<'s>)> {
        let all = self.directories.iter().enumerate();
        all.filter(|(_, directory)| directory.is_copied)
    }
}
