//! Extracts the page's files from the single-file build (`crates/site/src/assembly/standalone.rs`),
//! which embeds each of them as gzip in base64.

use super::nodes::ServedNodes;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::Value;
use std::collections::BTreeMap;

/// The URL prefix under which the unmodified `boot.js` and `worker.js` are served. Their usual URLs
/// serve wrappers that load them.
const ORIGINAL_PREFIX: &str = "original-";

/// The files of the page, ready to be served.
pub struct PageFiles {
    html: &'static str,
    /// The content type and the gzipped bytes of each file, by name.
    parts: BTreeMap<&'static str, (&'static str, Vec<u8>)>,
    boot: String,
    worker: String,
}

/// The content of one HTTP response.
pub struct StaticFile<'p> {
    pub kind: &'p str,
    pub bytes: &'p [u8],
    pub is_gzip: bool,
}

impl PageFiles {
    /// Prepares the page's files for serving. The page opens the served stores as if the user had
    /// dropped them onto it.
    pub fn new(html: &'static str, served: &ServedNodes) -> serde_json::Result<Self> {
        let nodes: Value = served.stores.iter().map(|store| &*store.name).collect();
        // As a string, because JavaScript would round large numbers.
        let cluster = Value::from(
            served
                .cluster
                .as_ref()
                .map(serde_json::to_string)
                .transpose()?,
        );
        Ok(Self {
            html,
            parts: parse_embedded_files(html).collect(),
            boot: format!(
                "self[\"storescope-private\"] = true;\nself[\"storescope-nodes\"] = {nodes}.map((name) => new File([], name));\n\
                 self[\"storescope-cluster\"] = {cluster};\n\
                 await import(\"./{ORIGINAL_PREFIX}boot.js\");\n"
            ),
            worker: format!(
                "const NODES = {nodes};\nconst ORIGINAL = \"./{ORIGINAL_PREFIX}worker.js\";\n{}",
                include_str!("worker.js")
            ),
        })
    }

    /// Returns the file for a URL path. The empty name stands for `index.html`.
    pub fn file_for_url_path(&self, name: &str) -> Option<StaticFile<'_>> {
        match name {
            "boot.js" => Some(uncompressed_file(JAVASCRIPT_TYPE, &self.boot)),
            "worker.js" => Some(uncompressed_file(JAVASCRIPT_TYPE, &self.worker)),
            "alone.html" => Some(uncompressed_file("text/html; charset=utf-8", self.html)),
            "" => self.embedded_file("index.html"),
            name => self.embedded_file(name.strip_prefix(ORIGINAL_PREFIX).unwrap_or(name)),
        }
    }

    fn embedded_file(&self, name: &str) -> Option<StaticFile<'_>> {
        let (kind, bytes) = self.parts.get(name)?;
        Some(StaticFile {
            kind,
            bytes,
            is_gzip: true,
        })
    }
}

const JAVASCRIPT_TYPE: &str = "text/javascript; charset=utf-8";

fn uncompressed_file<'p>(kind: &'p str, text: &'p str) -> StaticFile<'p> {
    StaticFile {
        kind,
        bytes: text.as_bytes(),
        is_gzip: false,
    }
}

/// Parses the embedded files. Each has the form `<script type="text/plain" data-part="web.js"
/// data-type="text/javascript">…</script>`.
fn parse_embedded_files(
    page: &'static str,
) -> impl Iterator<Item = (&'static str, (&'static str, Vec<u8>))> {
    page.split("data-part=\"").skip(1).filter_map(|part| {
        let (name, rest) = part.split_once("\" data-type=\"")?;
        let (kind, rest) = rest.split_once("\">")?;
        let bytes = BASE64_STANDARD.decode(rest.split('<').next()?).ok()?;
        Some((name, (kind, bytes)))
    })
}
