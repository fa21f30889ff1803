//! Builds the page into `dist/` with [`site`], and reports the download size of an optimised build.

use crate::{
    Result,
    prerequisites::{ensure_wasm_target, linting_cargo},
    site::{self, standalone, wasm},
    workspace,
};
use flate2::{Compression, write::GzEncoder};
use std::{
    fmt, fs,
    io::{self, Write},
    path::{Path, PathBuf},
};

pub use site::Profile;

/// Where the built page is.
pub fn folder() -> PathBuf {
    workspace::root().join("dist")
}

/// Builds the page and returns the folder with it.
pub fn build(profile: Profile) -> Result<PathBuf> {
    ensure_wasm_target()?;
    let cargo = match profile {
        Profile::Debug => linting_cargo,
        Profile::Quick | Profile::Release => workspace::cargo,
    };
    let modules = wasm::compile(&cargo, &workspace::target_dir()?, profile)?;
    let dist = folder();
    site::assemble(workspace::root(), &modules, &dist, profile)?;
    if profile == Profile::Release {
        let (page, later) = sizes(&dist)?;
        let single_file = fs::metadata(dist.join(standalone::FILE_NAME))?.len();
        println!(
            "built dist/: start page {page}; loaded later {later}; single file {} KiB",
            single_file.div_ceil(1024)
        );
    } else {
        println!("built dist/ without full optimisation");
        println!(
            "for large stores use `cargo xtask serve --release`; for hosting, `cargo xtask build`"
        );
    }
    Ok(dist)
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

/// What a first visit fetches before anybody can use the page, and what comes behind it, while a store is looked for: what shows one, the
/// workers and their program, the texts about stores, and those of another language. All files but the sample stores, each compressed by itself as a web server would.
fn sizes(dist: &Path) -> io::Result<(Size, Size)> {
    let (mut page, mut behind) = (Size::default(), Size::default());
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
            if name == standalone::FILE_NAME {
                continue;
            }
            let bytes = fs::read(entry.path())?;
            let size = if BEHIND.iter().any(|behind| name == *behind) {
                &mut behind
            } else {
                &mut page
            };
            size.raw += bytes.len();
            size.gzip += gzip_size(&bytes)?;
        }
    }
    Ok((page, behind))
}

const BEHIND: [&str; 9] = [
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
    fn neither_sample_stores_nor_the_reader_count_as_part_of_the_first_page() -> Result<()> {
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
        let (page, behind) = sizes(&dist)?;
        fs::remove_dir_all(&dist)?;
        assert_eq!((page.raw, behind.raw), (2000, 1000));
        assert!(page.gzip < 100, "{}", page.gzip);
        Ok(())
    }
}
