//! The two files that a repair leaves for `guard`. The brokers ignore them.
//!
//! The mark of an unfinished repair has three lines: the undo file, the time and the command. A
//! repair of all nodes omits the third. A full disk can leave the file empty, so it also has the
//! modification time of its undo file.

use crate::clock::now_ms;
use filetime::FileTime;
use sha2::{Digest, Sha256};
use std::fs;
use std::path::{Path, PathBuf};
use storescope_bytes::decode::hex;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_language::keys;
use storescope_model::facts;
use storescope_model::{Fact, Facts};

pub const INTERRUPTED: &str = Store::REPAIR_MARK;
/// It says that no other node has what this one lacks, and holds the [`fingerprint`] of the files
/// for which that is true.
pub const EQUAL: &str = ".storescope-equal";

/// The ends of the names of files that images rewrite or delete before each startup.
const REWRITTEN_BY_IMAGES: [&str; 4] = [
    "quorum-state",
    "bootstrap.checkpoint",
    ".properties",
    ".conf",
];

/// Returns true if a file with this name can change although no broker has run.
pub fn is_rewritten_by_images(name: &str) -> bool {
    (REWRITTEN_BY_IMAGES.iter()).any(|ending| name.ends_with(ending))
}

/// The command that has set a mark.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum RepairKind {
    InPlace,
    Unattended,
    AllNodes,
}

impl RepairKind {
    /// Returns the content of the mark for a repair that begins now.
    pub fn mark_for(self, undo_file: &Path) -> String {
        let command = match self {
            Self::InPlace => "in-place\n",
            Self::Unattended => "unattended\n",
            Self::AllNodes => "",
        };
        let time = now_ms().unwrap_or(0);
        format!("{}\n{time}\n{command}", undo_file.display())
    }

    fn of_mark(content: &str) -> Self {
        match content.lines().last() {
            Some("unattended") => Self::Unattended,
            Some("in-place") | None => Self::InPlace,
            Some(_) => Self::AllNodes,
        }
    }
}

/// The mark of a repair that has not finished.
pub struct Mark {
    /// The mark's file in each directory that has it.
    files: Vec<PathBuf>,
    /// The path of its undo file, or why the mark could not be read. An empty mark has none.
    pub undo_file: Option<PathBuf>,
    /// It lets `guard` start the node after this interruption, and after no later one.
    pub token: String,
    pub kind: RepairKind,
}

impl Mark {
    /// Reads the mark in any of these directories.
    pub fn in_directories(directories: &[PathBuf]) -> Option<Self> {
        let files = directories.iter().map(|folder| folder.join(INTERRUPTED));
        Self::read(files.filter(|file| file.exists()).collect())
    }

    /// Reads the mark of a store on this host, wherever that is below the typed path.
    pub fn of_store(store: &Store) -> Option<Self> {
        let marks = store
            .in_each_directory(&StorePath::new(INTERRUPTED))
            .into_iter();
        Self::read(
            marks
                .filter_map(|file| Some(file.host_path()?.into()))
                .collect(),
        )
    }

    fn read(files: Vec<PathBuf>) -> Option<Self> {
        let file = files
            .iter()
            .max_by_key(|file| file.metadata().is_ok_and(|meta| meta.len() > 0))?;
        let content =
            fs::read_to_string(file).unwrap_or_else(|error| format!("{}: {error}", file.display()));
        let mut identity = Sha256::new_with_prefix(&content);
        if content.is_empty() {
            identity.update(format!(
                "{:?}",
                file.metadata().and_then(|meta| meta.modified())
            ));
        }
        Some(Self {
            undo_file: content.lines().next().map(PathBuf::from),
            token: hex(&identity.finalize()[..6]),
            kind: RepairKind::of_mark(&content),
            files,
        })
    }

    /// Returns true if `undo` is the undo file of this repair. It may have been moved, and a
    /// repair also checks that it fits the store.
    pub fn belongs_to(&self, undo: &Path) -> bool {
        let Ok(given) = undo.canonicalize() else {
            return false;
        };
        self.undo_file
            .as_ref()
            .is_none_or(|own| match own.canonicalize() {
                Ok(own) => own == given,
                Err(_moved) => own.file_name() == undo.file_name(),
            })
    }

    /// Returns false if neither finishing nor reverting the repair is possible.
    pub fn may_have_undo_file(&self) -> bool {
        // This user may be unable to see the file of another.
        let is_gone = |path: &PathBuf| matches!(path.try_exists(), Ok(false));
        !self.undo_file.as_ref().is_some_and(is_gone)
    }

    /// Completes an empty mark if its undo file is among those that `guard` has in `folder`.
    /// Otherwise, also if a file cannot be examined, the mark stays as it is.
    pub fn with_undo_file_from(self, folder: &Path) -> Self {
        let second_of = |path: &Path| {
            Some(FileTime::from_last_modification_time(&path.metadata().ok()?).unix_seconds())
        };
        let time = self.files.first().and_then(|file| second_of(file));
        if self.undo_file.is_some() || time.is_none() {
            return self;
        }
        let files = fs::read_dir(folder).into_iter().flatten().flatten();
        let own = files.map(|entry| entry.path()).filter(|path| {
            path.extension().is_some_and(|ending| ending == "zip") && second_of(path) == time
        });
        match own.max() {
            None => self,
            undo_file => Self {
                undo_file,
                kind: RepairKind::Unattended,
                ..self
            },
        }
    }

    /// Returns the text that says what has happened, and how to finish or revert the repair.
    pub fn ways_out(&self) -> (&'static str, Facts) {
        let key = match self.kind {
            _ if !self.may_have_undo_file() => keys::REPAIR_MARK_UNDO_GONE,
            RepairKind::InPlace => keys::REPAIR_MARK_IN_PLACE,
            RepairKind::Unattended => keys::REPAIR_MARK_UNATTENDED,
            RepairKind::AllNodes => keys::ALL_NODES_UNFINISHED,
        };
        let path = self.undo_file.iter();
        (
            key,
            path.flat_map(|path| facts! { path = Fact::path(path.display().to_string()) })
                .collect(),
        )
    }

    /// Returns the text that says how to give the repair up, if neither way works.
    pub fn last_resort(&self) -> (&'static str, Facts) {
        let files: Vec<_> = self
            .files
            .iter()
            .map(|file| file.display().to_string())
            .collect();
        (
            keys::REPAIR_MARK_REMOVE,
            facts! { path = Fact::path(files.join(", ")) },
        )
    }
}

/// Returns true if the files are as a repair of all nodes has left them.
pub fn is_equal_to_other_nodes(store: &Store) -> Result<bool, ReadError> {
    let Some(mark) = store.get(&StorePath::new(EQUAL)) else {
        return Ok(false);
    };
    let expected = fingerprint(store).into_bytes();
    let mut found = vec![0; expected.len().min(mark.size() as usize)];
    mark.read_exact_at(0, &mut found)?;
    // Earlier releases left no file out.
    Ok(found == expected || found == fingerprint_without(store, |_| false).into_bytes())
}

/// Identifies the sizes and times of a store's files. Every startup changes some.
pub fn fingerprint(store: &Store) -> String {
    fingerprint_without(store, is_rewritten_by_images)
}

fn fingerprint_without(store: &Store, is_ignored: fn(&str) -> bool) -> String {
    let mut hash = Sha256::new();
    for (path, file) in store.files() {
        let is_left_out = [INTERRUPTED, EQUAL].contains(&path.name()) || is_ignored(path.name());
        if file.size() > 0 && !is_left_out {
            let modified = file.modified().unwrap_or(0);
            hash.update(format!("{path} {} {modified}\n", file.size()));
        }
    }
    hex(&hash.finalize())
}
