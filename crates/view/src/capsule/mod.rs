//! A capsule is a small .zip file with the analysis of a store. Opening it shows the same results
//! as the store, however large that was.
//!
//! | member of the .zip | contents |
//! |---|---|
//! | `capsule.json` | the manifest: broker, creation time, and every file with its length, checksum and included byte ranges |
//! | `evidence` | the results of the analysis in MessagePack, which preserves the types of facts |
//! | `bytes` | the included byte ranges, concatenated |
//!
//! An opened capsule acts as a store. If it includes every byte, the analysis runs again. Otherwise
//! the results come from the stored [`Evidence`], and reading a byte that was left out fails with
//! an error that says so.
//!
//! | module | job |
//! |---|---|
//! | `checksums` | decides what the checksums cover |
//! | [`choices`] | keeps the author's replies, state and filters |
//! | [`cluster`] | writes and opens the capsule of several nodes, which has a format of its own |
//! | [`pack`] | chooses the byte ranges to include and writes the .zip |
//! | [`open`] | turns a capsule into a store |
//! | `stored` | the versions of the evidence, and their migrations |
//! | `names` | the names file, and which capsule it belongs to |
//!
//! A redacted capsule contains no bytes of the store's files. Only valid records could be masked
//! field by field, and the bytes that decide a recovery are usually not valid. Even a checksum
//! would reveal a short text to a brute-force search.
//!
//! `storescope_engine::analysis` computes the evidence.
//!
//! [`Evidence`]: storescope_model::evidence::Evidence

pub mod checksums;
pub mod choices;
pub mod cluster;
mod names;
pub mod open;
pub mod pack;
mod stored;

pub use crate::navigation::drops::NAMES_FILE_SUFFIX;

use serde::{Deserialize, Serialize};
use std::io::Write;
use std::rc::Rc;
use storescope_bytes::store::in_page::embed_zip_in_html;
use storescope_bytes::store::{ReadAt, ReadError, StorePath, read_at_most};
use storescope_language::Language;
use storescope_language::keys;
use storescope_model::evidence::aliases::Aliases;
use storescope_model::facts;
use storescope_model::{Fact, Facts};

/// The file name of the manifest. A .zip that contains this file is a capsule (a saved analysis of
/// a store).
pub const MANIFEST_FILE: &str = "capsule.json";
const EVIDENCE_FILE: &str = "evidence";
const BYTES_FILE: &str = "bytes";

/// The version of the file format for saved analyses. Raise it for any change that older programs
/// cannot read.
const SCHEMA: &str = "storescope-capsule/2";

/// The reason that a read error gives when the requested bytes were left out of the capsule (a
/// saved analysis).
const REASON_NOT_INCLUDED: &str = "not in the capsule";
const REASON_REDACTED: &str = "not in the capsule, which was made without names";

/// Describes a read error for the user. If a capsule (a saved analysis) left the bytes out, the
/// file is not damaged, so the text says what to do instead.
pub fn describe_read_error(error: &ReadError, language: Language) -> String {
    match error.why.as_str() {
        REASON_NOT_INCLUDED => language.text(keys::CAPSULE_NOT_KEPT).to_owned(),
        REASON_REDACTED => language.text(keys::CAPSULE_NO_BYTES).to_owned(),
        _ => error.to_string(),
    }
}

/// The contents of `capsule.json`, which describes a capsule (a saved analysis) to users and to
/// other programs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Manifest {
    /// A notice that the store was edited before the analysis. `None` if the store was analysed
    /// unchanged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub edited: Option<String>,
    /// True if the results cannot be computed again from the bytes, because the losses were counted
    /// against the store before its edits.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_results: bool,
    /// What the author had chosen on the page, as a URL fragment.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub choices: String,
    pub schema: String,
    /// The format version of the stored analysis results.
    #[serde(default = "first_version")]
    pub evidence_version: usize,
    /// The version of storescope that saved this analysis.
    pub tool: String,
    /// The creation time in Unix milliseconds.
    pub made: i64,
    /// The broker and its version, such as `RocketMQ 4.9.3`.
    pub broker: String,
    /// The one-sentence summary of the recovery result, in English.
    pub verdict: String,
    /// True if the real topic, group and file names are included, and false if they are redacted.
    pub with_names: bool,
    /// True if a names file has undone the redaction of the opened capsule.
    #[serde(skip)]
    pub has_restored_names: bool,
    /// The name of the store's folder.
    pub name: StorePath,
    pub dirs: Vec<StorePath>,
    pub files: Vec<ManifestFile>,
}

/// Returns the format version to assume for stored analysis results without one. The first release
/// of storescope did not record it.
fn first_version() -> usize {
    1
}

impl Manifest {
    /// Returns true if the saved analysis includes every byte of the store.
    pub fn includes_all_store_bytes(&self) -> bool {
        self.files.iter().all(ManifestFile::is_complete)
    }

    /// Returns true if the capsule can stand for its store in any analysis.
    pub fn can_be_analysed_again(&self) -> bool {
        self.includes_all_store_bytes() && !self.keeps_results
    }

    /// Replaces the real names in all paths with placeholders such as `topic-1`, or restores the
    /// real names, depending on `aliases`.
    fn apply_aliases(&mut self, aliases: &mut Aliases) {
        aliases.replace_in_path(&mut self.name);
        for dir in &mut self.dirs {
            aliases.replace_in_path(dir);
        }
        for file in &mut self.files {
            aliases.replace_in_path(&mut file.path);
        }
    }

    /// Returns the broker, creation time and tool version, as arguments for the message template
    /// `capsule.of`.
    pub fn facts(&self) -> Facts {
        facts! { broker = Fact::word(self.broker.clone()), made = self.made, tool = Fact::word(self.tool.clone()) }
    }
}

/// A file of the store, and which of its byte ranges are included in the capsule (a saved
/// analysis).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ManifestFile {
    pub path: StorePath,
    pub length: u64,
    /// The checksum of the entire file in hex, if the file was read to its end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sha256: Option<String>,
    /// In place of that: the length and the checksum of the file without its trailing zeros.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub data: Option<(u64, String)>,
    /// The offset and length of each included range.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pieces: Vec<(u64, u64)>,
}

impl ManifestFile {
    fn is_complete(&self) -> bool {
        self.length == 0 || self.pieces == [(0, self.length)]
    }
}

/// The size limit for reading one file of the .zip into memory. The .zip is untrusted input, and
/// storescope never writes a file this large.
const MAX_MEMBER_BYTES: u64 = 256 << 20;

/// Reads one file of the .zip into memory, up to the size limit.
fn read_member(file: &Rc<dyn ReadAt>, path: &StorePath) -> Result<Vec<u8>, ReadError> {
    read_at_most(&**file, 0, MAX_MEMBER_BYTES).map_err(|error| error.in_file(path.as_str()))
}

/// Writes `zip` as it is, or inside the single-file `page`, which then opens it.
fn write_embedded(zip: &[u8], page: Option<&str>, mut to: impl Write) -> Result<(), String> {
    let embed = |page| embed_zip_in_html(page, zip).ok_or("this page cannot embed a capsule");
    let page = page.map(embed).transpose()?;
    to.write_all(page.as_ref().map_or(zip, String::as_bytes))
        .map_err(|error| error.to_string())
}
