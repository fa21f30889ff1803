//! Identifies the files of a node, so that a comparison notices a node that is given twice, by
//! whatever path, host name or summary.

use crate::args::CommonArgs;
use crate::clock::BOOT_ID;
use sha2::{Digest, Sha256};
use std::fs::{self, Metadata};
use std::path::Path;
use storescope_bytes::decode::hex;
use storescope_bytes::store::Store;

/// Returns `None` unless the store is in a folder of this host.
pub fn of_store(store: &Store) -> Option<String> {
    let file = store.files().find_map(|(_, file)| file.host_path())?;
    // Copies can share a file through a hard link, but not a folder.
    of_path(Path::new(file).parent()?)
}

/// Returns `None` unless the input is one regular file.
pub fn of_archive(args: &CommonArgs) -> Option<String> {
    of_path(&args.path).filter(|_| args.path.is_file())
}

/// A path that cannot be examined has no origin. Reading the store reports that error.
fn of_path(path: &Path) -> Option<String> {
    let (Ok(real_path), Ok(meta)) = (path.canonicalize(), path.metadata()) else {
        return None;
    };
    let mut hash = Sha256::new();
    // This tells apart hosts whose disks were cloned from one image.
    match fs::read(BOOT_ID) {
        Ok(boot) => hash.update(boot),
        Err(_other_system) => hash.update(format!("{real_path:?}")),
    }
    // A new file can get the number of a deleted one, and an archive can be overwritten.
    let written = meta.is_file().then(|| meta.modified());
    hash.update(format!("{:?} {written:?}", meta.created()));
    hash.update(file_number(&meta));
    Some(hex(&hash.finalize()[..16]))
}

#[cfg(unix)]
fn file_number(meta: &Metadata) -> String {
    use std::os::unix::fs::MetadataExt;
    format!("{} {}", meta.dev(), meta.ino())
}

#[cfg(not(unix))]
fn file_number(_: &Metadata) -> String {
    String::new()
}
