//! The files in which a broker's directory may differ from its analysed copy, because a plan does
//! not rest on them.

use super::salvage::Salvager;
use crate::Outcome;
use crate::edit::Edit;
use crate::ids::file_roles;
use crate::result::outcome::FileFate;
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
        let is_unused = |path: &&StorePath| {
            let is_added = path.parent().as_str().is_empty() || path.name().starts_with('.');
            !salvager.uses_file(path) && (is_added || salvager.is_foreign_entry(files, path))
        };
        let paths = files.files().map(|(path, _)| path);
        let unused = paths.filter(|path| is_unused(path) && !changed.contains(path));
        let absent = (salvager.dispensable_entries(files).into_iter())
            .filter(|path| files.get(path).is_none() && !files.is_dir(path));
        let edited = edited_paths(steps);
        let needs_older_files = reaches_older_files(&edited, outcome)
            || partial_log_finding(outcome).is_some_and(|it| it.is_serious());
        let mut first_files = first_files(files);
        first_files.retain(|folder, _| !needs_older_files && !edited.contains(folder));
        Self {
            entries: unused.cloned().chain(absent).collect(),
            first_files,
        }
    }

    /// Returns true if `file` precedes the first log or queue file of its folder.
    pub fn is_older(&self, file: &StorePath) -> bool {
        let (name, first) = (file.name(), self.first_files.get(&file.parent()));
        name.starts_with(|it: char| it.is_ascii_digit())
            && first.is_some_and(|first| name < first.as_str())
    }
}

/// Returns true if `steps` make the recovery of a commit log begin elsewhere, or rebuild queues
/// from it. The result then depends on log files that the unrepaired startup need not read.
pub fn rests_on_older_files<'e>(
    steps: impl IntoIterator<Item = &'e Edit>,
    outcome: &Outcome,
) -> bool {
    reaches_older_files(&edited_paths(steps), outcome)
}

fn edited_paths<'e>(steps: impl IntoIterator<Item = &'e Edit>) -> BTreeSet<&'e StorePath> {
    steps.into_iter().filter_map(Edit::path).collect()
}

fn reaches_older_files(edited: &BTreeSet<&StorePath>, outcome: &Outcome) -> bool {
    let reaches_back = |file: &FileFate| match file.role.as_str() {
        file_roles::ABORT | file_roles::CHECKPOINT => edited.contains(&file.path),
        file_roles::CONSUME_QUEUE => {
            let queue = file.path.parent();
            let folders = [queue.parent().parent(), queue.parent(), queue];
            folders.iter().any(|folder| edited.contains(folder))
        }
        _ => false,
    };
    !outcome.broker.has_partitions() && outcome.files.iter().any(reaches_back)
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
