//! Builds the static site from its sources.

mod bindings;
mod case_stores;
mod compact;
mod default_stores;
mod essays;
mod lessons;
pub mod sample_file;
mod standalone;

use crate::{Result, modules::Profile};
use flate2::Compression;
use std::path::{Path, PathBuf};
use std::{fs, io};
use storescope_texts::Sentences;

/// Replaces the folder `site` with the complete site, given the compiled `modules`.
pub fn assemble(root: &Path, modules: &[PathBuf], site: &Path, profile: Profile) -> Result<()> {
    recreate_dir(site)?;
    bindings::write(modules, site, profile)?;
    copy_tree(&root.join("static"), site)?;
    let html = fs::read_to_string(root.join("index.html"))?;
    fs::write(site.join("index.html"), without_trunk(&html))?;
    write_generated(root, site, profile)
}

/// Adds the texts, the essays, the lessons and the single-file page to a site that has all its
/// other files.
pub fn write_generated(root: &Path, site: &Path, profile: Profile) -> Result<()> {
    let texts = storescope_texts::tables(&storescope_texts::read()?);
    essays::write(root, site, &texts)?;
    for (language, sentences) in [("en", texts.more_english), ("zh", texts.chinese)] {
        // Only the readers of the essays download them.
        let (essays, others): (Sentences, Sentences) =
            (sentences.into_iter()).partition(|(key, _)| key.starts_with("essay."));
        for (prefix, sentences) in [("", others), ("essays-", essays)] {
            let file = site.join(format!("{prefix}{language}.json"));
            fs::write(file, serde_json::to_string(&sentences)?)?;
        }
    }
    lessons::write(root, &site.join("samples"))?;
    let compression = match profile {
        Profile::Release => Compression::best(),
        Profile::Local => Compression::fast(),
    };
    standalone::write(root, site, compression)?;
    // These come after the single-file page, which they would make several megabytes larger.
    default_stores::write(root, &site.join("samples"))
}

/// Returns the media type for a file of the site.
pub fn content_type(file: &Path) -> &'static str {
    match file.extension().and_then(|extension| extension.to_str()) {
        Some("html") => "text/html; charset=utf-8",
        Some("js") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("wasm") => "application/wasm",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("json") => "application/json",
        Some("md") => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
}

/// Creates an empty folder, so that no file of an earlier build remains.
pub fn recreate_dir(folder: &Path) -> io::Result<()> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    fs::create_dir_all(folder)
}

fn copy_tree(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let target = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy_tree(&entry.path(), &target)?;
        } else {
            fs::copy(entry.path(), &target)?;
        }
    }
    Ok(())
}

/// Removes the lines of `index.html` that are directives for Trunk.
fn without_trunk(html: &str) -> String {
    html.lines()
        .filter(|line| !line.contains("<link data-trunk"))
        .flat_map(|line| [line, "\n"])
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_trunk_directives_are_removed() {
        let html = "<head>\n<link data-trunk rel=\"rust\">\n<link rel=\"icon\">\n</head>\n";
        assert_eq!(
            without_trunk(html),
            "<head>\n<link rel=\"icon\">\n</head>\n"
        );
    }
}
