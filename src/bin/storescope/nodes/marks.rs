//! The two files that a repair leaves for `guard`. The brokers ignore them.

use crate::clock::now_ms;
use sha2::{Digest, Sha256};
use std::fs;
use std::path::{Path, PathBuf};
use storescope::decode::hex;
use storescope::store::{ReadError, Store, StorePath};

/// It exists from before the first change until the result is verified, and names the undo file.
pub const INTERRUPTED: &str = ".storescope-repair";
/// It says that no other node has what this one lacks, and holds the [`fingerprint`] of the files
/// for which that is true.
pub const EQUAL: &str = ".storescope-equal";
/// The last line of the mark if `guard --repair` has set it, and not a repair of all nodes.
pub const UNATTENDED: &str = "unattended";

pub fn is_interrupted(store: &Store) -> bool {
    store.get(&StorePath::new(INTERRUPTED)).is_some()
}

/// Returns the folder of a store that has the mark of an interrupted repair.
pub fn interrupted_folder(store: &Store) -> Option<PathBuf> {
    let mark = store.get(&StorePath::new(INTERRUPTED))?.host_path()?;
    Some(Path::new(mark).parent()?.to_owned())
}

pub struct InterruptedRepair {
    /// The path of its undo file, or why the mark could not be read.
    pub undo_file: String,
    /// It lets `guard` start the node after this interruption, and after no later one.
    pub token: String,
    pub is_unattended: bool,
}

/// Reads the mark of an interrupted repair in one of these directories.
pub fn interrupted_repair(directories: &[PathBuf]) -> Option<InterruptedRepair> {
    let mut marks = directories.iter().map(|folder| folder.join(INTERRUPTED));
    let mark = marks.find(|mark| mark.exists())?;
    let content =
        fs::read_to_string(&mark).unwrap_or_else(|error| format!("{}: {error}", mark.display()));
    Some(InterruptedRepair {
        undo_file: content.lines().next().unwrap_or_default().to_owned(),
        token: hex(&Sha256::digest(&content)[..6]),
        is_unattended: content.lines().last() == Some(UNATTENDED),
    })
}

/// Returns the content of that mark: the undo file and the time, each on a line.
pub fn describe_repair(undo_file: &Path) -> String {
    format!("{}\n{}\n", undo_file.display(), now_ms().unwrap_or(0))
}

/// Returns true if the files are as a repair of all nodes has left them.
pub fn is_equal_to_other_nodes(store: &Store) -> Result<bool, ReadError> {
    let Some(mark) = store.get(&StorePath::new(EQUAL)) else {
        return Ok(false);
    };
    let expected = fingerprint(store).into_bytes();
    let mut found = vec![0; expected.len().min(mark.size() as usize)];
    mark.read_exact_at(0, &mut found)?;
    Ok(found == expected)
}

/// Identifies the sizes and times of a store's files. Every startup changes some.
pub fn fingerprint(store: &Store) -> String {
    let mut hash = Sha256::new();
    for (path, file) in store.files() {
        if file.size() > 0 && ![INTERRUPTED, EQUAL].contains(&path.name()) {
            hash.update(format!(
                "{path} {} {}\n",
                file.size(),
                file.modified().unwrap_or(0)
            ));
        }
    }
    hex(&hash.finalize())
}
