//! The evidence in one small file: whoever opens a capsule sees what was seen of the store, however large that is.
//!
//! | in the .zip | holds |
//! |---|---|
//! | `capsule.json` | what it is of: broker, moment, and every file with its length, its checksum and the pieces that came along |
//! | `evidence` | all that was worked out from the store, in MessagePack: facts keep their types |
//! | `bytes` | the pieces, one behind the other |
//!
//! Opened, it is a store again. Where all bytes came along, everything is worked out anew; else [`Evidence`] says what the store said, and
//! whoever asks for more hears that it is not in the capsule.
//!
//! | file | what it does |
//! |---|---|
//! | [`pack`] | which pieces come along; the .zip |
//! | [`open`] | from a .zip to a store |
//! | `stored` | the versions of the evidence, and their migrations |
//! | `names` | the names file, and which capsule it belongs to |
//!
//! Without the names that people gave it has no byte of the store's files. Only what decodes could be masked field by field, and the bytes that
//! decided are mostly those that do not; what is left of them, a checksum too, tells a short text to whoever tries them all.
//!
//! Not here: how the evidence is worked out ([`crate::what_if::evidence`]).
//!
//! [`Evidence`]: crate::evidence::Evidence

mod names;
pub mod open;
pub mod pack;
mod stored;

use crate::evidence::aliases::Aliases;
use crate::facts;
use crate::language::Language;
use crate::recovery::{Fact, Facts};
use crate::store::{ReadError, StorePath};
use serde::{Deserialize, Serialize};

/// By which a .zip is known to be one.
pub const FILE: &str = "capsule.json";
const EVIDENCE: &str = "evidence";
const BYTES: &str = "bytes";

/// How the file ends that has the names behind its aliases: `case.names.json`.
pub const TABLE: &str = ".names.json";

/// Raised when a change breaks a reader.
const SCHEMA: &str = "storescope-capsule/2";

/// Why there are no bytes at a place.
const NOT_KEPT: &str = "not in the capsule";
const UNNAMED: &str = "not in the capsule, which was made without names";

/// Why a view has nothing to show. That a capsule has not all bytes is no fault, and there is something to be done about it.
pub fn unread(error: &ReadError, language: Language) -> String {
    match error.why.as_str() {
        NOT_KEPT => language.text("capsule.not-kept").to_owned(),
        UNNAMED => language.text("capsule.no-bytes").to_owned(),
        _ => error.to_string(),
    }
}

/// For people and other programs: what a capsule is of.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct About {
    /// The notice of a capsule that was made from an edited store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub edited: Option<String>,
    pub schema: String,
    /// The version of the stored evidence.
    #[serde(default = "first_version")]
    pub evidence_version: usize,
    /// The version of storescope that made it.
    pub tool: String,
    /// ms
    pub made: i64,
    /// `RocketMQ 4.9.3`
    pub broker: String,
    /// What the verdict says, in English.
    pub verdict: String,
    /// Whether the names that stand in the store are in it.
    pub with_names: bool,
    /// The folder's.
    pub name: StorePath,
    pub dirs: Vec<StorePath>,
    pub files: Vec<Kept>,
}

/// The first released version did not write one.
fn first_version() -> usize {
    1
}

impl About {
    /// Whether everything can be worked out anew.
    pub fn is_whole(&self) -> bool {
        self.files.iter().all(Kept::is_whole)
    }

    /// Other names for all that somebody gave, or those names again.
    fn rename(&mut self, aliases: &mut Aliases) {
        aliases.path(&mut self.name);
        for dir in &mut self.dirs {
            aliases.path(dir);
        }
        for file in &mut self.files {
            aliases.path(&mut file.path);
        }
    }

    /// For the sentence `capsule.of`.
    pub fn facts(&self) -> Facts {
        facts! { broker = Fact::word(self.broker.clone()), made = self.made, tool = Fact::word(self.tool.clone()) }
    }
}

/// A file of the store, and what of it came along.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Kept {
    pub path: StorePath,
    pub length: u64,
    /// Of the whole file, in hex, where it was read to its end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sha256: Option<String>,
    /// From where, and how many bytes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pieces: Vec<(u64, u64)>,
}

impl Kept {
    fn is_whole(&self) -> bool {
        self.length == 0 || self.pieces == [(0, self.length)]
    }
}
