//! The files in which a broker's directory may differ from its analysed copy, because a plan does
//! not rest on them.

use super::salvage::Salvager;
use crate::Outcome;
use crate::edit::Edit;
use crate::result::partial_log::partial_log_finding;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{Store, StorePath};

/// What a repair script copies from one directory without verifying it.
#[derive(Clone, Debug, Default)]
pub struct Omissions {
    /// The files and folders that the directory may have or lack, with any content.
    pub entries: BTreeSet<StorePath>,
    /// The folders that may have older files, each with the number in the name of its first
    /// analysed one.
    pub first_files: BTreeMap<StorePath, String>,
}

impl Omissions {
    /// Returns the omissions for the `steps` of a plan in the directory that has these `files`.
    pub fn of(salvager: &dyn Salvager, files: &Store, steps: &[Edit], outcome: &Outcome) -> Self {
        let changes = steps.iter().filter(|it| !matches!(it, Edit::Delete { .. }));
        let changed = BTreeSet::from_iter(changes.filter_map(Edit::path));
        let unused = (files.files().map(|(path, _)| path))
            .filter(|path| !salvager.uses_file(path) && !changed.contains(path));
        let absent = (salvager.dispensable_entries(files).into_iter())
            .filter(|path| files.get(path).is_none() && !files.is_dir(path));
        // The broker rebuilds a deleted folder from all of the log.
        let reaches_back = |path| files.is_dir(path) || salvager.decides_scan_start(path);
        let needs_older_files = steps.iter().filter_map(Edit::path).any(reaches_back)
            || partial_log_finding(outcome).is_some_and(|it| it.is_serious());
        Self {
            entries: unused.cloned().chain(absent).collect(),
            first_files: match needs_older_files {
                true => BTreeMap::new(),
                false => first_files(files),
            },
        }
    }

    /// Returns true if `file` precedes the first log or queue file of its folder.
    pub fn is_older(&self, file: &StorePath) -> bool {
        let (name, first) = (file.name(), self.first_files.get(&file.parent()));
        name.starts_with(|it: char| it.is_ascii_digit())
            && first.is_some_and(|first| name < first.as_str())
    }
}

/// Finds the folders whose numbered files do not begin at zero.
fn first_files(files: &Store) -> BTreeMap<StorePath, String> {
    let mut first = BTreeMap::new();
    for (path, _) in files.files() {
        let number = path.name().trim_end_matches(".log");
        if !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit()) {
            (first.entry(path.parent())).or_insert_with(|| number.to_owned());
        }
    }
    first.retain(|_, number| number.bytes().any(|byte| byte != b'0'));
    first
}
