//! Builds the single-file page, `alone.html`, which opens from disk and makes no requests. It
//! contains an empty element into which the library can put a capsule
//! (`crates/bytes/src/store/in_page.rs`).
//!
//! A browser does not let a page on disk fetch anything, not even files in the same folder. So
//! every file of the site is embedded as text, and `alone.js` gives each of them a URL at run time.

use super::content_type;
use crate::{Result, modules::SINGLE_FILE};
use base64::{Engine, prelude::BASE64_STANDARD};
use flate2::{Compression, write::GzEncoder};
use sha2::{Digest, Sha256};
use std::{fs, io::Write, path::Path};

/// Writes the single-file page into the folder `dist`, from the files that are already there.
pub fn write(root: &Path, dist: &Path, packing: Compression) -> Result<()> {
    let text = |name: &str| fs::read_to_string(dist.join(name));
    let html = fs::read_to_string(root.join("index.html"))?;
    let (head, body) = html.split_once("</head>").ok_or("index.html has no head")?;
    let (body, end) = body.split_once("</body>").ok_or("index.html has no body")?;
    let style = text("style.css")?;
    let script = [include_str!("alone.js"), &text("boot.js")?].concat();
    let icon = BASE64_STANDARD.encode(text("icon.svg")?);
    let page = [
        &without_fetches(head),
        &content_security_policy(&script, &style),
        &format!("<link rel=\"icon\" href=\"data:image/svg+xml;base64,{icon}\">\n"),
        &format!("<style>{style}</style>\n</head>"),
        &without_fetches(body),
        &embedded_files(dist, Path::new(""), packing)?,
        "<script type=\"text/plain\" id=\"capsule-inside\"></script>\n",
        &format!("<script type=\"module\">{script}</script>\n</body>"),
        end,
    ]
    .concat();
    fs::write(dist.join(SINGLE_FILE), page)?;
    Ok(())
}

/// Removes the lines of HTML that name a file on the server, and the comments about them.
fn without_fetches(html: &str) -> String {
    let is_about = |line: &str| line.starts_with("<!--") || line.contains("data-trunk");
    let is_kept = |line: &&str| !line.contains("=\"./") && !is_about(line);
    let lines = html.lines().filter(is_kept);
    lines.flat_map(|line| [line, "\n"]).collect()
}

/// Returns a Content Security Policy as strict as the server's (`xtask/packager/src/serve.rs`).
/// It allows this script, this style and the embedded files, and no connection to any host.
fn content_security_policy(script: &str, style: &str) -> String {
    let hash = |text: &str| BASE64_STANDARD.encode(Sha256::digest(text));
    format!(
        "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; script-src 'sha256-{}' blob: 'wasm-unsafe-eval'; \
         worker-src blob:; style-src 'sha256-{}'; img-src data:; connect-src blob: data:; base-uri 'none'; form-action 'none'\">\n",
        hash(script),
        hash(style)
    )
}

/// Returns one `script` element for each file below `folder`, compressed and base64-encoded, sorted
/// by name.
fn embedded_files(dist: &Path, folder: &Path, packing: Compression) -> Result<String> {
    let mut entries: Vec<_> = fs::read_dir(dist.join(folder))?.collect::<std::io::Result<_>>()?;
    entries.sort_by_key(fs::DirEntry::file_name);
    let mut parts = String::new();
    for entry in entries {
        let path = folder.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            parts += &embedded_files(dist, &path, packing)?;
            continue;
        }
        let name = path.to_string_lossy().replace('\\', "/");
        if name == SINGLE_FILE {
            continue;
        }
        let mut packed = GzEncoder::new(Vec::new(), packing);
        packed.write_all(&fs::read(entry.path())?)?;
        let bytes = BASE64_STANDARD.encode(packed.finish()?);
        let kind = content_type(&path);
        parts += &format!(
            "<script type=\"text/plain\" data-part=\"{name}\" data-type=\"{kind}\">{bytes}</script>\n"
        );
    }
    Ok(parts)
}
