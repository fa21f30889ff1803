//! The hold of a startup that could not be checked, and its token.

use super::Hold;
use super::patience::note_listed_file;
use crate::guard_options::ACCEPT_VARIABLE;
use crate::marks::is_rewritten_by_images;
use sha2::{Digest, Sha256};
use std::path::{Path, PathBuf};
use storescope_bytes::decode::hex;
use storescope_language::{Language, keys};
use storescope_model::facts;
use walkdir::WalkDir;

const TOKEN_BYTES: usize = 8;

/// Returns a token for the names, sizes and times of the files in `directories`. Every startup
/// changes some of them. No file is opened, because reading may be what fails.
pub fn token_of(directories: &[PathBuf]) -> String {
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
