//! Copies, lists and fingerprints stores. RocketMQ's files are gigabytes long but mostly holes.

use crate::Result;
use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::Read,
    path::{Path, PathBuf},
    process::Command,
    time::{SystemTime, UNIX_EPOCH},
};

const CHUNK_BYTES: usize = 64 << 10;

/// Returns all files below a folder, sorted.
pub fn below(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    let entries = fs::read_dir(folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    for entry in entries {
        let path = entry?.path();
        if path.is_dir() {
            found.extend(below(&path)?);
        } else {
            found.push(path);
        }
    }
    found.sort();
    Ok(found)
}

pub fn has_extension(file: &Path, extension: &str) -> bool {
    file.extension().is_some_and(|own| own == extension)
}

/// Returns the modification time of a file in Unix milliseconds.
pub fn modified_millis(file: &Path) -> Result<u64> {
    let since_epoch = file.metadata()?.modified()?.duration_since(UNIX_EPOCH)?;
    Ok(since_epoch.as_millis().try_into()?)
}

pub fn remove(path: &Path) -> Result<()> {
    if path.is_dir() {
        fs::remove_dir_all(path)?;
    } else if path.exists() {
        fs::remove_file(path)?;
    }
    Ok(())
}

pub fn recreate(folder: &Path) -> Result<()> {
    remove(folder)?;
    Ok(fs::create_dir_all(folder)?)
}

/// Replaces `to` with a copy that keeps holes and modification times.
pub fn copy_store(from: &Path, to: &Path) -> Result<()> {
    remove(to)?;
    copy(from, to)
}

/// Copies everything in a folder into another one that exists.
pub fn copy_contents(from: &Path, to: &Path) -> Result<()> {
    copy(&from.join("."), to)
}

fn copy(from: &Path, to: &Path) -> Result<()> {
    output_of(
        Command::new("cp")
            .args(["-a", "--sparse=always"])
            .args([from, to]),
    )?;
    Ok(())
}

/// Runs a command that must succeed and returns its standard output.
pub fn output_of(command: &mut Command) -> Result<String> {
    output_with_status(command, &[0])
}

/// Runs a command that must exit with one of `statuses`, and returns its standard output.
pub fn output_with_status(command: &mut Command, statuses: &[i32]) -> Result<String> {
    let program = command.get_program().to_string_lossy().into_owned();
    let output = command
        .output()
        .map_err(|error| format!("cannot start {program}: {error}"))?;
    if !output
        .status
        .code()
        .is_some_and(|code| statuses.contains(&code))
    {
        let errors = String::from_utf8_lossy(&output.stderr);
        return Err(format!("{program} failed ({}): {}", output.status, errors.trim()).into());
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Reads a file up to its first long run of zeros, where the preallocated part begins.
pub fn read_written(path: &Path) -> Result<Vec<u8>> {
    let file = File::open(path).map_err(|error| format!("{}: {error}", path.display()))?;
    let zeros = vec![0; CHUNK_BYTES];
    let mut bytes = Vec::new();
    loop {
        let start = bytes.len();
        let length = (&file).take(CHUNK_BYTES as u64).read_to_end(&mut bytes)?;
        if length < CHUNK_BYTES || bytes[start..] == zeros {
            return Ok(bytes);
        }
    }
}

/// The length, modification time and checksum of the written part of every file in a store.
pub struct Fingerprint(BTreeMap<PathBuf, (u64, SystemTime, u32)>);

impl Fingerprint {
    pub fn of(store: &Path) -> Result<Self> {
        let mut all = BTreeMap::new();
        for file in below(store)? {
            let metadata = file.metadata()?;
            let checksum = crc32fast::hash(&read_written(&file)?);
            let name = file.strip_prefix(store)?.to_owned();
            all.insert(name, (metadata.len(), metadata.modified()?, checksum));
        }
        Ok(Self(all))
    }

    /// Returns the files that have been changed, deleted or created since this fingerprint.
    pub fn changes(&self, store: &Path) -> Result<Vec<String>> {
        let now = Self::of(store)?;
        let created = now.0.keys().filter(|name| !self.0.contains_key(*name));
        let changed = self
            .0
            .keys()
            .filter(|name| self.0.get(*name) != now.0.get(*name));
        Ok(changed
            .chain(created)
            .map(|name| name.display().to_string())
            .collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fingerprint_detects_changed_deleted_and_created_files() -> Result<()> {
        let store = std::env::temp_dir().join(format!("live-fingerprint-{}", std::process::id()));
        recreate(&store)?;
        for name in ["changed", "deleted", "kept"] {
            fs::write(store.join(name), "old")?;
        }
        let before = Fingerprint::of(&store)?;
        assert!(before.changes(&store)?.is_empty());
        fs::write(store.join("changed"), "new")?;
        fs::rename(store.join("deleted"), store.join("created"))?;
        assert_eq!(before.changes(&store)?, ["changed", "deleted", "created"]);
        remove(&store)
    }
}
