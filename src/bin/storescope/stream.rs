//! Reads an archive from standard input or a pipe:
//! `kubectl exec POD -- tar c /data | storescope recover -`.

use std::fs::{self, File};
use std::io::{self, IsTerminal};
use std::path::Path;
use storescope::store::{Store, archive};

/// Returns true for `-`, and for a pipe such as `/dev/stdin` or `<(ssh HOST tar c store)`.
pub fn is_stream(path: &Path) -> bool {
    path == Path::new("-") || fs::metadata(path).is_ok_and(|meta| is_pipe(&meta))
}

/// Reads the archive from a stream. Returns `None` if `path` is not a stream.
pub fn read_archive_from_stream(path: &Path) -> Option<io::Result<Store>> {
    is_stream(path).then(|| {
        if path != Path::new("-") {
            return archive::open_stream("pipe", File::open(path)?);
        }
        if io::stdin().is_terminal() {
            let why = "standard input is a terminal; pipe an archive into it, or give a path";
            return Err(io::Error::other(why));
        }
        archive::open_stream("standard input", io::stdin().lock())
    })
}

#[cfg(unix)]
fn is_pipe(meta: &fs::Metadata) -> bool {
    std::os::unix::fs::FileTypeExt::is_fifo(&meta.file_type())
}

#[cfg(not(unix))]
fn is_pipe(_: &fs::Metadata) -> bool {
    false
}
