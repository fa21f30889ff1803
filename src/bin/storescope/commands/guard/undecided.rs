//! The hold of a startup that could not be checked, and its token.

use super::Hold;
use super::args::ACCEPT_VARIABLE;
use super::patience::note_listed_file;
use crate::marks::{Mark, is_rewritten_by_images};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;
use storescope_bytes::decode::hex;
use storescope_language::{Language, keys};
use storescope_model::facts;
use walkdir::WalkDir;

const TOKEN_BYTES: usize = 8;
/// Gives a child process the store whose token it reports, in place of a check.
const STORE_VARIABLE: &str = "STORESCOPE_GUARD_UNCHECKED_STORE";

/// The directories that a check has found. Their token takes a walk of all files, so it is computed
/// only once that check has failed, and in a new child process, because the walk can hang too.
#[derive(Serialize, Deserialize)]
pub struct FoundStore {
    /// A `PathBuf` can be serialized only if it is in UTF-8.
    directories: Vec<OsString>,
    /// True until the check has looked for the mark of an interrupted repair.
    may_have_mark: bool,
}

impl FoundStore {
    pub fn given(directories: &[PathBuf]) -> Self {
        Self {
            may_have_mark: true,
            ..Self::without_mark(directories)
        }
    }

    /// An accepted mark counts as none.
    pub fn without_mark<'p>(directories: impl IntoIterator<Item = &'p PathBuf>) -> Self {
        Self {
            directories: directories.into_iter().map(OsString::from).collect(),
            may_have_mark: false,
        }
    }

    /// Makes the child process of `command` report the token of `store`, or else run the check.
    pub fn pass(store: Option<&Self>, command: &mut Command) -> serde_json::Result<()> {
        match store {
            Some(store) => command.env(STORE_VARIABLE, serde_json::to_string(store)?),
            None => command.env_remove(STORE_VARIABLE),
        };
        Ok(())
    }

    /// Returns the store that was passed to this process.
    pub fn of_parent() -> Option<Self> {
        serde_json::from_str(&std::env::var(STORE_VARIABLE).ok()?).ok()
    }

    /// Returns `None` without a directory, and for a half-repaired store, which has its own token.
    pub fn token(&self) -> Option<String> {
        let directories: Vec<_> = self.directories.iter().map(PathBuf::from).collect();
        let has_mark = self.may_have_mark && Mark::in_directories(&directories).is_some();
        (!directories.is_empty() && !has_mark).then(|| token_of(&directories))
    }
}

/// Returns a token for the names, sizes and times of the files in `directories`. Every startup
/// changes some of them. No file is opened, because reading may be what fails.
fn token_of(directories: &[PathBuf]) -> String {
    let mut digest = Sha256::new_with_prefix("unchecked\n");
    for directory in directories {
        let entries = WalkDir::new(directory).follow_links(true);
        for entry in entries.sort_by_file_name() {
            note_listed_file();
            let path = match &entry {
                // A folder's time also changes with the files that are left out.
                Ok(entry) if entry.file_type().is_dir() => continue,
                Ok(entry) => entry.path(),
                Err(error) => error.path().unwrap_or(directory),
            };
            digest.update(describe(directory, path).unwrap_or_default());
        }
    }
    hex(&digest.finalize()[..TOKEN_BYTES])
}

/// Owners and modes are left out, because Kubernetes sets them again for each new pod.
fn describe(directory: &Path, path: &Path) -> Option<String> {
    let name = path
        .strip_prefix(directory)
        .unwrap_or(path)
        .to_string_lossy();
    let state = path.metadata().map(|meta| (meta.len(), meta.modified()));
    (!is_rewritten_by_images(&name)).then(|| format!("{name} {state:?}\n"))
}

/// Returns the hold for these `reasons`. There is no `token` if no store was found.
pub fn hold(language: Language, reasons: &[String], token: Option<&str>) -> Hold {
    let why = facts! { why = reasons.join(" ") };
    let accept = match token {
        Some(token) => language.plain(
            keys::GUARD_ACCEPT_UNCHECKED,
            &facts! { token = token.to_owned(), variable = ACCEPT_VARIABLE },
        ),
        None => language.plain(keys::GUARD_NAME_THE_STORE, &facts! {}),
    };
    Hold {
        lines: vec![language.plain(keys::GUARD_HELD_UNCHECKED, &why)],
        accept,
    }
}
