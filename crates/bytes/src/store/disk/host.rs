//! Lists the directories and the logs of a broker on this host.

use super::directories::{absolute_paths, add_file};
use super::{
    common_folder, escape_name, modified_ms, open, open_directories, record_unlisted, to_store_path,
};
use crate::store::host::{Host, ListedHost};
use crate::store::{NearbyFiles, Store, StorePath};
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;
use std::{fs, io};

impl Host {
    /// Returns the directories that the broker opens, except those inside another.
    pub fn paths(&self) -> Vec<PathBuf> {
        let mut paths: Vec<PathBuf> = Vec::new();
        for directory in self.directories.iter().filter(|it| it.is_opened()) {
            let path = PathBuf::from(&directory.path);
            if !paths.iter().any(|outer| below(&path, outer).is_some()) {
                paths.retain(|inner| below(inner, &path).is_none());
                paths.push(path);
            }
        }
        paths
    }

    /// Returns those of [`Self::paths`] that exist, or all if none does.
    pub fn input_paths(&self) -> Vec<PathBuf> {
        let mut paths = self.paths();
        if paths.iter().any(|path| may_exist(path)) {
            paths.retain(|path| may_exist(path));
        }
        paths
    }

    /// Returns true if `paths` are the broker's directories, and not a copy or only some of them.
    pub fn is_at(&self, paths: &[PathBuf]) -> bool {
        let opened = || self.directories.iter().filter(|it| it.is_opened());
        let is_opened = |path: &PathBuf| opened().any(|it| is_same(it.path.as_ref(), path));
        let is_given = |own: &PathBuf| paths.iter().any(|path| is_same(own, path));
        paths.iter().all(is_opened) && self.input_paths().iter().all(is_given)
    }
}

/// Lists `paths`, which must be [those of `host`](Host::is_at), like [`open_directories`].
pub fn open_host(
    host: &Host,
    paths: &[PathBuf],
    nearby: NearbyFiles,
    listed: &mut dyn FnMut(usize),
) -> io::Result<Store> {
    let existing = Vec::from_iter(paths.iter().filter(|path| may_exist(path)).cloned());
    let existing = absolute_paths(&existing)?;
    let (mut input, root) = match existing.as_slice() {
        [] => (Store::new("store"), PathBuf::new()),
        all => (open_directories(all, nearby, listed)?, common_folder(all)?),
    };
    let folder_of = |path: &Path| {
        let mut given = existing.iter().filter(|_| may_exist(path));
        given.find_map(|outer| Some(to_store_path(&root, &outer.join(below(path, outer)?))))
    };
    let mut seen: Vec<&Path> = Vec::new();
    let (mut opened, mut unopened) = (Vec::new(), Vec::new());
    for directory in host.directories.iter().filter(|it| it.is_opened()) {
        seen.push(directory.path.as_ref());
        opened.push((directory.clone(), folder_of(directory.path.as_ref())));
    }
    for directory in &host.directories {
        let path = Path::new(&directory.path);
        // These are guesses, and may be another user's. One that cannot be listed shows nothing.
        if !seen.iter().any(|other| is_same(other, path))
            && let Ok(files) = open(path, &mut drop)
        {
            seen.push(path);
            unopened.push((directory.clone(), files));
        }
    }
    let logs = host.logs.iter();
    input.host = Some(Rc::new(ListedHost {
        broker: host.broker.clone(),
        opened,
        unopened,
        misplaced: None,
        shared_log_folder: None,
        logs: logs.map(|it| (it.clone(), list_log(it.as_ref()))).collect(),
        settings_modified_ms: match host.settings_file.as_str() {
            // The broker runs with its defaults.
            "" => None,
            file => modified_ms(&fs::metadata(file)?),
        },
    }));
    Ok(input)
}

/// Lists the files beside `log` whose names begin as its own does.
fn list_log(log: &Path) -> Store {
    let (mut files, handles) = (Store::new(""), Arc::default());
    let stem = escape_name(log.file_stem().unwrap_or_default());
    let folder = log.parent().unwrap_or(log);
    match fs::read_dir(folder).and_then(Iterator::collect::<io::Result<Vec<_>>>) {
        Ok(entries) => {
            for entry in entries {
                let name = escape_name(&entry.file_name());
                // A container may link its log to a pipe or a terminal.
                if name.starts_with(&stem) && entry.path().is_file() {
                    add_file(&mut files, StorePath::new(&name), &entry.path(), &handles);
                }
            }
        }
        Err(error) => record_unlisted(&mut files, StorePath::new(""), folder, &error),
    }
    files
}

/// If access is denied, the listing reports that.
fn may_exist(path: &Path) -> bool {
    path.try_exists().unwrap_or(true)
}

/// Returns `path` relative to `outer`, if it is that directory or inside it.
fn below<'p>(path: &'p Path, outer: &Path) -> Option<&'p Path> {
    let same = path.ancestors().find(|above| is_same(above, outer))?;
    let rest = path.strip_prefix(same).ok()?;
    rest.iter().all(|name| name != "..").then_some(rest)
}

fn is_same(one: &Path, other: &Path) -> bool {
    match (one.canonicalize(), other.canonicalize()) {
        (Ok(one), Ok(other)) => one == other,
        _ => std::path::absolute(one).ok() == std::path::absolute(other).ok(),
    }
}
