//! Maps the steps of a plan to the files on this host.
//!
//! The analysis sees one tree, which may have been joined from several log directories or commit
//! log folders.

use super::Result;
use crate::args::CommonArgs;
use crate::store_writer::copy::Original;
use crate::store_writer::links::{self, Link};
use crate::store_writer::{
    Error, FileUse, IoResultExt, Listing, RelativePath, Step, StoreLocation,
};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, Store, StorePath, disk};
use storescope_engine::Analysis;
use storescope_engine::analysis::path_use;
use storescope_language::keys;
use storescope_model::broker::repaired_copy::{CopyLayout, PlannedDirectory};
use storescope_model::broker::staging::StagedBytes;
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::result::plan::Plan;

/// The files that a plan changes. All paths are relative to the input's root.
pub struct Target<'a> {
    analysis: &'a Analysis,
    /// It is `None` for an archive or a capsule.
    location: Option<StoreLocation>,
    file_use: FileUse,
    /// The directories in the order of [`CopyLayout::directories`].
    pub directories: Vec<Directory<'a>>,
    pub steps: Vec<Step>,
}

/// One directory of the broker.
pub struct Directory<'a> {
    pub path: RelativePath,
    pub files: &'a Store,
    /// The files that the analysis took from another folder, with their real paths.
    pub displaced: BTreeMap<StorePath, RelativePath>,
}

impl<'a> Target<'a> {
    /// Finds the store's directories in the input, and converts the plan's edits to steps on them.
    /// `release` is the version of the broker.
    pub fn locate(
        args: &CommonArgs,
        analysis: &'a Analysis,
        plan: &Plan,
        release: Option<&str>,
    ) -> Result<Self> {
        Self::locate_staged(args, analysis, plan, release, &StagedBytes::new())
    }

    /// Like [`Self::locate`], for a plan whose empty writes have their bytes in `staged`.
    pub fn locate_staged(
        args: &CommonArgs,
        analysis: &'a Analysis,
        plan: &Plan,
        release: Option<&str>,
        staged: &StagedBytes,
    ) -> Result<Self> {
        let layout = analysis.copy_layout(plan, None).map_err(Error::other)?;
        let input = is_on_disk(args, analysis, &layout).then(|| named_folders(args));
        let input = input.transpose()?;
        let root = input.as_ref().map(|(root, _)| root.as_path());
        let mut directories = Vec::new();
        let mut steps = Vec::new();
        let is_single_directory = !analysis.store().has_several_directories();
        let only_folder = is_single_directory.then(|| folder_of_store(analysis));
        for planned in &layout.directories {
            let folder = only_folder.as_ref().unwrap_or(&planned.folder);
            let directory = Directory::new(root, folder, planned.files)?;
            steps.extend(directory.steps(root, planned, staged)?);
            directories.push(directory);
        }
        let file_use = FileUse {
            directories: directories.iter().map(|one| one.path.clone()).collect(),
            path_use: Rc::new(path_use(release)),
        };
        Ok(Self {
            analysis,
            location: input
                .map(|input| location(analysis, input, &directories, &file_use))
                .transpose()?,
            file_use,
            directories,
            steps,
        })
    }

    /// Returns the store's folder, or the one above its directories, if it is on this host.
    pub fn host_folder(&self) -> Option<PathBuf> {
        let root = &self.location.as_ref()?.root;
        match self.directories.as_slice() {
            [only] => Some(only.path.under(root)),
            _ => Some(root.clone()),
        }
    }

    /// Fails unless the store is a complete one in a folder of this host.
    pub fn location_on_disk(&self) -> Result<&StoreLocation> {
        self.ensure_complete()?;
        let error = || Error::new(keys::REPAIR_ERROR_ARCHIVED, facts! {});
        self.location.as_ref().ok_or_else(error)
    }

    /// Returns the symbolic links through which a repair in place would write.
    pub fn links(&self) -> Result<Vec<Link>> {
        match &self.location {
            Some(location) => links::of_steps(location, &self.steps),
            None => Ok(Vec::new()),
        }
    }

    /// Returns the source for a copy.
    pub fn original<'s>(&'s self, analysed: &'s Listing) -> Result<Original<'s>> {
        self.ensure_complete()?;
        let directories = self
            .directories
            .iter()
            .map(|one| (one.path.clone(), one.files));
        Ok(match &self.location {
            Some(location) => Original::OnDisk(location, analysed),
            None => Original::Archived(directories.collect(), &self.file_use),
        })
    }

    fn ensure_complete(&self) -> Result<()> {
        let opened = self.analysis.opened();
        let key = if !opened.has_all_bytes() {
            keys::REPAIR_ERROR_CAPSULE
        } else if opened.stores.is_empty() {
            keys::REPAIR_ERROR_PARTIAL
        } else {
            return Ok(());
        };
        Err(Error::new(key, facts! {}))
    }

    /// Converts ranges of the repaired store's files to ranges of the files that are on disk now.
    /// Bytes that the plan adds are left out.
    pub fn in_original_files(
        &self,
        plan: &Plan,
        ranges: Vec<(StorePath, Range<u64>)>,
    ) -> Result<Vec<(RelativePath, Range<u64>)>> {
        let root = &self.location_on_disk()?.root;
        let steps: Vec<&Edit> = plan.steps().collect();
        let mut converted = Vec::new();
        for (path, range) in ranges {
            let old_path = steps.iter().rev().fold(&path, |path, step| match step {
                Edit::Rename { path: from, to } if to == path => from,
                _ => path,
            });
            if let Some(file) = self.analysis.store().get(old_path)
                && let Some(host) = file.host_path()
                && range.start < file.size()
            {
                let path = RelativePath::below(root, Path::new(host))?;
                converted.push((path, range.start..range.end.min(file.size())));
            }
        }
        Ok(converted)
    }
}

/// Returns the folder in the input of a store that has one directory.
fn folder_of_store(analysis: &Analysis) -> StorePath {
    let chosen = analysis.options().store.as_ref();
    StorePath::new(
        chosen
            .or(analysis.opened().stores.first())
            .map_or("", String::as_str),
    )
}

/// Returns the folder above all input paths, and those paths relative to it. It fails unless they
/// are folders.
pub fn named_folders(args: &CommonArgs) -> Result<(PathBuf, Vec<RelativePath>)> {
    for path in &args.paths {
        if !path.metadata().with_path(path)?.is_dir() {
            return Err(Error::at(keys::REPAIR_ERROR_NOT_A_FOLDER, path));
        }
    }
    let root = disk::common_folder(&args.paths).map_err(Error::other)?;
    let relative = |path: &PathBuf| {
        let absolute = disk::common_folder(std::slice::from_ref(path)).with_path(path)?;
        RelativePath::below(&root, &absolute)
    };
    let named = args.paths.iter().map(relative).collect::<Result<_>>()?;
    Ok((root, named))
}

/// Returns false if any file is in an archive or a capsule.
fn is_on_disk(args: &CommonArgs, analysis: &Analysis, layout: &CopyLayout<'_>) -> bool {
    let mut files = layout
        .directories
        .iter()
        .flat_map(|directory| directory.files.files());
    args.paths.iter().all(|path| path.is_dir())
        && analysis.opened().capsule.is_none()
        && files.all(|(_, file)| file.host_path().is_some())
}

fn location(
    analysis: &Analysis,
    (root, named): (PathBuf, Vec<RelativePath>),
    own: &[Directory<'_>],
    file_use: &FileUse,
) -> Result<StoreLocation> {
    let mut lock_files = Vec::new();
    if let Some(name) = analysis.lock_file() {
        for directory in own {
            lock_files.push(directory.path.join(name.as_str())?);
        }
    }
    let displaced = own.iter().flat_map(|one| one.displaced.values());
    let mut all: BTreeSet<_> = displaced.map(RelativePath::parent).collect();
    all.extend(own.iter().map(|one| one.path.clone()));
    let is_outermost = |path: &&RelativePath| !path.ancestors().any(|above| all.contains(&above));
    Ok(StoreLocation {
        root,
        named,
        file_use: file_use.clone(),
        directories: all.iter().filter(is_outermost).cloned().collect(),
        lock_files,
    })
}

/// Returns the real name of a path below `folder`. The analysis escapes names that are not in
/// UTF-8.
fn resolve(root: Option<&Path>, folder: &RelativePath, path: &StorePath) -> Result<RelativePath> {
    let literal = folder.join(path.as_str())?;
    let Some(root) = root else {
        return Ok(literal);
    };
    let host = disk::to_host_path(&folder.under(root), path);
    RelativePath::below(root, &host.with_path(&literal.under(root))?)
}

impl<'a> Directory<'a> {
    fn new(root: Option<&Path>, folder: &StorePath, files: &'a Store) -> Result<Self> {
        let path = resolve(root, &RelativePath::default(), folder)?;
        let mut displaced = BTreeMap::new();
        for (name, file) in files.files() {
            if let Some((root, host)) = root.zip(file.host_path()) {
                let real = RelativePath::below(root, Path::new(host))?;
                if real != resolve(Some(root), &path, name)? {
                    displaced.insert(name.clone(), real);
                }
            }
        }
        Ok(Self {
            path,
            files,
            displaced,
        })
    }

    /// Returns where a file is, or where a new one belongs: in the folder that the files beside it
    /// were taken from.
    fn real_path_of(&self, root: Option<&Path>, path: &StorePath) -> Result<RelativePath> {
        if let Some(real) = self.displaced.get(path) {
            return Ok(real.clone());
        }
        let is_new = self.files.get(path).is_none() && !self.files.is_dir(path);
        let mut displaced = self.displaced.iter();
        match displaced.find(|(other, _)| is_new && other.parent() == path.parent()) {
            Some((_, neighbour)) => neighbour.parent().join(path.name()),
            None => resolve(root, &self.path, path),
        }
    }

    /// Converts the edits of this directory to steps with the real paths of its files. `root` is
    /// `None` if the store is not on disk.
    fn steps(
        &self,
        root: Option<&Path>,
        planned: &PlannedDirectory<'_>,
        staged: &StagedBytes,
    ) -> Result<Vec<Step>> {
        // Later edits refer to a renamed file by its new name, which is not on disk yet.
        let mut renamed: BTreeMap<&StorePath, RelativePath> = BTreeMap::new();
        let mut steps = Vec::new();
        for edit in &planned.steps {
            let Some(path) = edit.path() else { continue };
            let real_path = match renamed.get(path) {
                Some(real_path) => real_path.clone(),
                None => self.real_path_of(root, path)?,
            };
            match edit {
                Edit::Delete { .. } => {
                    steps.extend(self.displaced_file_deletions(path));
                    steps.push(Step::Delete(real_path));
                }
                Edit::Create { bytes, .. } => steps.push(Step::Create(real_path, bytes.0.clone())),
                Edit::Truncate { length, .. } => steps.push(Step::Truncate(real_path, *length)),
                Edit::Write { offset, bytes, .. } => {
                    let staged = staged
                        .get(&(path.clone(), *offset))
                        .filter(|_| bytes.0.is_empty());
                    let bytes = staged.cloned().unwrap_or_else(|| bytes.0.clone().into());
                    steps.push(Step::Write(real_path, *offset, bytes))
                }
                Edit::Rename { to, .. } => {
                    // A file that gets an unused name in the same folder stays on its disk.
                    let is_new_name_in_folder =
                        to.parent() == path.parent() && self.files.get(to).is_none();
                    let new_real_path = if is_new_name_in_folder {
                        real_path.parent().join(to.name())?
                    } else {
                        self.real_path_of(root, to)?
                    };
                    renamed.insert(to, new_real_path.clone());
                    steps.push(Step::Rename(real_path, new_real_path));
                }
                // The user changes settings and restores backups manually.
                Edit::Set { .. } | Edit::Restore { .. } => {}
            }
        }
        Ok(steps)
    }

    /// Returns the steps that delete those files below `folder` that are on another disk. Deleting
    /// the folder itself does not reach them.
    fn displaced_file_deletions(&self, folder: &StorePath) -> Vec<Step> {
        self.displaced
            .iter()
            .filter(|(file, _)| file.below(folder).is_some())
            .map(|(_, real_path)| Step::Delete(real_path.clone()))
            .collect()
    }
}
