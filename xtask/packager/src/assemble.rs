//! Writes the site into `dist/`, and reports the download size of a release.

use crate::{Result, site, web_build, workspace};
use flate2::{Compression, write::GzEncoder};
use std::{
    fmt, fs,
    io::{self, Write},
    path::{Path, PathBuf},
};
use xtask::modules::{Profile, SINGLE_FILE};

/// Replaces `dist/` with the site, given the compiled `modules`.
pub fn run(modules: &[PathBuf], profile: Profile) -> Result<()> {
    let dist = web_build::folder();
    site::assemble(workspace::root(), modules, &dist, profile)?;
    if profile == Profile::Local {
        println!("built dist/ for this machine; `cargo xtask build` makes it small for hosting");
        return Ok(());
    }
    let (page, later) = sizes(&dist)?;
    let single_file = fs::metadata(dist.join(SINGLE_FILE))?.len();
    println!(
        "built dist/: start page {page}; loaded later {later}; single file {} KiB",
        single_file.div_ceil(1024)
    );
    Ok(())
}

#[derive(Clone, Copy, Default)]
struct Size {
    raw: usize,
    gzip: usize,
}

impl fmt::Display for Size {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (raw, gzip) = (self.raw.div_ceil(1024), self.gzip.div_ceil(1024));
        write!(f, "{raw} KiB, {gzip} KiB gzip")
    }
}

/// Returns the download size of the start page, and that of the files that load later. Each file is
/// compressed separately, as a web server would do it. The sample stores and the other pages
/// are not counted.
fn sizes(dist: &Path) -> io::Result<(Size, Size)> {
    let (mut page, mut later) = (Size::default(), Size::default());
    let mut folders = vec![dist.to_path_buf()];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            let name = entry.file_name();
            if entry.file_type()?.is_dir() {
                if name != "samples" {
                    folders.push(entry.path());
                }
                continue;
            }
            if name != "index.html" && name.to_string_lossy().ends_with(".html") {
                continue;
            }
            let bytes = fs::read(entry.path())?;
            let size = if LOADED_LATER.iter().any(|file| name == *file) {
                &mut later
            } else {
                &mut page
            };
            size.raw += bytes.len();
            size.gzip += gzip_size(&bytes)?;
        }
    }
    Ok((page, later))
}

/// The files that load in the background while the user looks for a store: the application, the
/// workers, and the remaining texts.
const LOADED_LATER: [&str; 9] = [
    "folder.js",
    "web.js",
    "web_bg.wasm",
    "reader.js",
    "reader_bg.wasm",
    "worker.js",
    "ahead.js",
    "en.json",
    "zh.json",
];

fn gzip_size(bytes: &[u8]) -> io::Result<usize> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(bytes)?;
    Ok(encoder.finish()?.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn samples_and_the_worker_do_not_count_towards_the_start_page() -> Result<()> {
        let dist = std::env::temp_dir().join(format!("xtask-first-page-{}", std::process::id()));
        for file in [
            "index.html",
            "snippets/a/b.js",
            "samples/torn/commitlog",
            "reader_bg.wasm",
        ] {
            let file = dist.join(file);
            fs::create_dir_all(file.parent().unwrap_or(&dist))?;
            fs::write(file, [b'x'; 1000])?;
        }
        let (page, later) = sizes(&dist)?;
        fs::remove_dir_all(&dist)?;
        assert_eq!((page.raw, later.raw), (2000, 1000));
        assert!(page.gzip < 100, "{}", page.gzip);
        Ok(())
    }
}
