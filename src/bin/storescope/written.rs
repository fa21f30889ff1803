//! The one thing that storescope writes: a new file, made whole beside its place and then given its name.
//!
//! Never through a link, and never where the store reaches, by whatever path: a folder of the store may be a link to another disk, and a
//! file of it may have a second name elsewhere.

use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use storescope::brokers;
use storescope::store::{StorePath, disk};
use tempfile::NamedTempFile;

pub struct NewFile {
    path: PathBuf,
    folder: PathBuf,
    /// An ordinary file has the name now, and loses it to the new one.
    replaces: bool,
}

impl NewFile {
    /// Whether a file may be written at `path`: asked before the work for it begins.
    pub fn outside(store: &Path, path: &Path) -> Result<Self, String> {
        let shown = path.display();
        let parent = path
            .parent()
            .filter(|parent| !parent.as_os_str().is_empty());
        let folder = parent.unwrap_or(Path::new("."));
        let replaces = match fs::symlink_metadata(path) {
            Ok(there) if there.is_file() => true,
            Ok(_) => {
                return Err(format!(
                    "{shown} is a link or a folder, and is left as it is: name another file"
                ));
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => false,
            Err(error) => return Err(format!("{shown}: {error}")),
        };
        // What was read may be a part of a store alone: a broker that finds a strange file in the rest does not start.
        let whole = around(store, is_store).unwrap_or_else(|| store.to_owned());
        let reaches = match super::stream::is_stream(store) {
            true => Ok(false),
            false => disk::reaches(&whole, if replaces { path } else { folder }),
        };
        match reaches {
            Ok(false) => match around(folder, |above| is_store(above) || is_part(above)) {
                None => Ok(Self {
                    path: path.to_owned(),
                    folder: folder.to_owned(),
                    replaces,
                }),
                Some(other) => Err(format!(
                    "{shown} would lie in {}, which looks like a broker's store and is never written: name a file outside of it",
                    other.display()
                )),
            },
            Ok(true) => Err(format!(
                "{shown} belongs to {}, which is never written: name a file outside of it",
                whole.display()
            )),
            Err(error) => Err(format!("{}: {error}", folder.display())),
        }
    }

    pub fn write(&self, bytes: &[u8]) -> Result<(), String> {
        let write = || {
            let mut file = self.begin()?;
            file.write_all(bytes)?;
            self.finish(file)
        };
        write().map_err(|error| format!("{}: {error}", self.path.display()))
    }

    /// Creates the temporary file. It is removed if it is dropped.
    pub fn begin(&self) -> io::Result<NamedTempFile> {
        unnamed().tempfile_in(&self.folder)
    }

    /// Gives the complete file its name.
    pub fn finish(&self, file: NamedTempFile) -> io::Result<()> {
        file.as_file().sync_all()?;
        let named = if self.replaces {
            file.persist(&self.path)
        } else {
            file.persist_noclobber(&self.path)
        };
        named.map(drop).map_err(|error| error.error)
    }
}

/// The nearest such folder that a place lies in, by whatever name.
fn around(place: &Path, is_such: impl Fn(&Path) -> bool) -> Option<PathBuf> {
    let mut above = disk::folders_above(place).ok()?.into_iter();
    above.find(|folder| is_such(folder))
}

fn is_store(folder: &Path) -> bool {
    brokers::ALL.know(&disk::outline(folder), &StorePath::new(""))
}

/// A log's or a queue's folder, on a disk of its own: its files are named by where they begin, and there are no others.
fn is_part(folder: &Path) -> bool {
    let outline = disk::outline(folder);
    let entries = outline.list(&StorePath::new("")).unwrap_or_default();
    let is_position = |name: &str| name.len() == 20 && name.bytes().all(|c| c.is_ascii_digit());
    !entries.is_empty() && entries.iter().all(|entry| is_position(&entry.name))
}

/// To be read by others as any new file is: who writes a report means to share it.
fn unnamed() -> tempfile::Builder<'static, 'static> {
    let mut builder = tempfile::Builder::new();
    builder.prefix(".storescope-");
    #[cfg(unix)]
    builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o666));
    builder
}
