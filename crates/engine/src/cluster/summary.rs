//! What a node tells the others about itself. It has no keys and no bodies.
//!
//! A summary file is this structure as JSON, with the members `format` and `version` before it.
//! Later releases must still read it, and must compute the same digests.

use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;
use storescope_bytes::decode::hex;
use storescope_bytes::decode::text::decode_text_file;
use storescope_model::Fact;
use storescope_model::broker::replication::{EpochStarts, Membership};
use storescope_model::broker::salvage::{LogEntry, LogReplicationInfo};
use storescope_model::contents::node_report::NodeReport;
use storescope_model::contents::replicas::IdentityKind;
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;

const FORMAT: &str = "storescope-summary";
/// The version changes only if an older release would misread the file.
const VERSION: u32 = 1;

/// One node of a cluster.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NodeSummary {
    pub(crate) broker: String,
    pub(crate) has_partitions: bool,
    /// The names that all nodes of the cluster share.
    pub(crate) group: BTreeMap<String, String>,
    pub(crate) id: Option<String>,
    /// The ID that no other node may have, unless that is `id`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) identity: Option<(IdentityKind, String)>,
    /// A digest that two summaries share only if they were made from the same files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub origin: Option<String>,
    pub(crate) starts: bool,
    pub(crate) is_running: bool,
    /// True if a repair of all nodes has begun here, and has not finished.
    pub is_interrupted: bool,
    /// True if `guard` would hold the node, because the others may have what it has lost.
    pub is_held: bool,
    /// True if `guard` would wait for another leader, because the node's host has gone down.
    #[serde(default)]
    pub host_went_down: bool,
    /// True if the node has crashed, and acknowledges messages before they are on disk.
    #[serde(default)]
    pub(crate) may_lack_tail: bool,
    /// True if some of the node's directories are not in the input.
    #[serde(default)]
    pub(crate) lacks_directories: bool,
    #[serde(default)]
    pub(crate) is_unformatted: bool,
    /// True if a directory is empty, and the broker would take it for a new one.
    #[serde(default)]
    pub(crate) has_empty_directory: bool,
    #[serde(default)]
    pub(crate) waits_for_slave: bool,
    /// True if reading all of the node's logs takes long.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) has_large_log: bool,
    pub(crate) membership: Membership,
    pub(crate) logs: BTreeMap<String, LogSummary>,
    pub(crate) report: Option<NodeReport>,
}

/// One node's copy of a log.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LogSummary {
    pub(crate) id: Option<String>,
    pub(crate) info: LogReplicationInfo,
    pub(crate) is_internal: bool,
    /// The offset at which the first file starts, if there is one.
    pub(crate) first_file: Option<i64>,
    pub(crate) has_several_files: bool,
    /// The offset before which a large log was not read.
    pub(crate) read_from: Option<i64>,
    /// The size of the files before that offset. Older summaries do not have it.
    #[serde(default)]
    pub(crate) unread_bytes: u64,
    /// The offset from which its own startup affects it. Other copies may make the node read more.
    pub(crate) affected_from: Option<i64>,
    /// The end of the log after startup, or `None` if the node does not start.
    pub(crate) kept_end: Option<i64>,
    /// The content of the epoch file.
    pub(crate) epochs: EpochStarts,
    pub(crate) runs: Vec<Run>,
    pub(crate) ends_in_damage: bool,
    /// True if the file has bytes after the last entry, as with zeros after a power failure.
    #[serde(default)]
    pub(crate) has_unused_tail: bool,
}

/// Consecutive intact entries of one kind. Every total is a sum, so runs can be joined.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "StoredRun", into = "StoredRun")]
pub(crate) struct Run {
    pub offset: i64,
    pub end: i64,
    pub epoch: i64,
    /// The time of the last entry.
    pub time_ms: i64,
    pub entries: u64,
    pub messages: u64,
    pub bytes: u64,
    pub hash: u64,
    pub unprotected_hash: u64,
    pub follows_damage: bool,
    pub is_filler: bool,
    pub is_suspect: bool,
}

/// The fields of a [`Run`] in their order.
type StoredRun = ([i64; 4], [u64; 5], [bool; 3]);

impl From<Run> for StoredRun {
    fn from(run: Run) -> Self {
        (
            [run.offset, run.end, run.epoch, run.time_ms],
            [
                run.entries,
                run.messages,
                run.bytes,
                run.hash,
                run.unprotected_hash,
            ],
            [run.follows_damage, run.is_filler, run.is_suspect],
        )
    }
}

impl From<StoredRun> for Run {
    fn from((place, totals, kind): StoredRun) -> Self {
        let [offset, end, epoch, time_ms] = place;
        let [entries, messages, bytes, hash, unprotected_hash] = totals;
        let [follows_damage, is_filler, is_suspect] = kind;
        Self {
            offset,
            end,
            epoch,
            time_ms,
            entries,
            messages,
            bytes,
            hash,
            unprotected_hash,
            follows_damage,
            is_filler,
            is_suspect,
        }
    }
}

impl Run {
    pub fn of(entry: &LogEntry, follows_damage: bool) -> Self {
        let place = mix(mix(entry.offset.cast_unsigned()) ^ entry.end.cast_unsigned());
        Self {
            offset: entry.offset,
            end: entry.end,
            epoch: entry.epoch,
            time_ms: entry.time_ms,
            entries: 1,
            messages: entry.messages,
            bytes: entry.place.length,
            hash: mix(place ^ entry.hash),
            unprotected_hash: mix(place ^ entry.unprotected_hash),
            follows_damage,
            is_filler: entry.is_filler,
            is_suspect: entry.is_suspect,
        }
    }

    /// Appends `next` if it continues this run. Offsets may be missing only before `compacted_to`.
    pub(crate) fn try_append(&mut self, next: &Self, compacted_to: i64) -> bool {
        let kind = |run: &Self| (run.epoch, run.is_filler, run.is_suspect);
        let continues = !next.follows_damage
            && kind(self) == kind(next)
            && (self.end == next.offset || next.offset < compacted_to);
        if continues {
            (self.end, self.time_ms) = (next.end, next.time_ms);
            self.entries = self.entries.saturating_add(next.entries);
            self.messages = self.messages.saturating_add(next.messages);
            self.bytes = self.bytes.saturating_add(next.bytes);
            self.hash = self.hash.wrapping_add(next.hash);
            self.unprotected_hash = self.unprotected_hash.wrapping_add(next.unprotected_hash);
        }
        continues
    }

    pub fn overlaps(&self, other: &Self) -> bool {
        self.offset < other.end && other.offset < self.end
    }

    pub(crate) fn has_same_bytes(&self, other: &Self) -> bool {
        let content = |run: &Self| (run.hash, run.unprotected_hash, run.bytes);
        content(self) == content(other)
    }

    /// Returns true for the padding at the end of a file, which the broker itself has written.
    pub(crate) fn is_padding(&self) -> bool {
        self.is_filler && self.messages == 0 && self.time_ms == 0
    }
}

/// The finalizer of SplitMix64. Sums of plain checksums would collide too easily.
fn mix(value: u64) -> u64 {
    let value = (value ^ (value >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let value = (value ^ (value >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    value ^ (value >> 31)
}

impl LogSummary {
    pub(crate) fn start(&self) -> i64 {
        self.first_file.unwrap_or(self.info.start)
    }

    /// Returns the offset after the last intact entry.
    pub(crate) fn end(&self) -> i64 {
        self.runs.last().map_or(self.start(), |run| run.end)
    }

    pub(crate) fn is_damaged(&self) -> bool {
        self.ends_in_damage || self.runs.iter().any(|run| run.follows_damage)
    }

    /// Returns the epochs of the epoch file, and the later ones of the entries. A single entry that
    /// contradicts the file is taken to be damaged.
    pub(crate) fn known_epochs(&self) -> EpochStarts {
        let mut epochs = self.epochs.clone();
        let is_credible = |run: &&Run| !run.is_filler && (!run.is_suspect || run.entries > 1);
        let recorded = self.epochs.last();
        for run in self.runs.iter().filter(is_credible) {
            if recorded.is_none_or(|(epoch, at)| run.epoch > *epoch && run.offset >= *at) {
                while epochs.pop_if(|(epoch, _)| *epoch > run.epoch).is_some() {}
                if epochs.last().is_none_or(|(epoch, _)| *epoch < run.epoch) {
                    epochs.push((run.epoch, run.offset));
                }
            }
        }
        epochs
    }

    /// Returns true if the runs are in order. A summary comes from another host or from a file.
    pub(crate) fn is_well_formed(&self) -> bool {
        let bounds = self.runs.iter().flat_map(|run| [run.offset, run.end]);
        bounds.is_sorted() && self.runs.iter().all(|run| run.offset < run.end)
    }
}

#[derive(Serialize, Deserialize)]
struct SummaryFile<T> {
    format: String,
    version: u32,
    #[serde(flatten)]
    content: T,
}

impl NodeSummary {
    /// A summary file names its format within this many bytes, which leave room for a login banner.
    pub const HEAD_BYTES: u64 = 16 << 10;
    /// The size limit of a summary file, after decompression.
    pub(crate) const MAX_BYTES: u64 = 256 << 20;

    /// Returns the content of a summary file.
    pub fn to_json(&self) -> String {
        let file = SummaryFile {
            format: FORMAT.to_owned(),
            version: VERSION,
            content: self,
        };
        serde_json::json!(file).to_string()
    }

    /// Returns true if a file that begins with `head` is meant to be a summary.
    pub(crate) fn is_start_of_file(head: &[u8]) -> bool {
        after_banner(&decode_text_file(head)).is_some_and(|json| json.contains(FORMAT))
    }

    /// Parses the summary file `name`. The text key of an error is `nodes.<id>`.
    pub fn from_json(name: &str, bytes: &[u8]) -> Result<Self, Explanation> {
        let path = || Fact::path(name);
        let damaged = |error: serde_json::Error| {
            Explanation::new(
                "summary-damaged",
                facts! { path = path(), why = error.to_string() },
            )
        };
        let text = decode_text_file(bytes);
        // A login script can print something before the summary, and after it.
        let json = || serde_json::Deserializer::from_str(after_banner(&text).unwrap_or(&text));
        // The header is parsed first, because the rest may differ in another version.
        let header = SummaryFile::<()>::deserialize(&mut json()).map_err(damaged)?;
        if header.format != FORMAT || header.version != VERSION {
            let facts = facts! { path = path(), version = header.version };
            return Err(Explanation::new("summary-version", facts));
        }
        let mut summary = Self::deserialize(&mut json()).map_err(damaged)?;
        // Without an origin, only equal content shows that a file is a copy of another.
        if summary.origin.is_none() {
            summary.origin = Some(hex(&Sha256::digest(summary.to_json())));
        }
        Ok(summary)
    }

    /// Returns the ID that no other node of the cluster may have.
    pub(crate) fn unique_id(&self) -> Option<(IdentityKind, &String)> {
        match &self.identity {
            _ if self.has_partitions => Some((IdentityKind::NodeId, self.id.as_ref()?)),
            identity => identity.as_ref().map(|(kind, id)| (*kind, id)),
        }
    }

    pub(crate) fn is_dledger(&self) -> bool {
        matches!(self.identity, Some((IdentityKind::DledgerId, _)))
    }

    /// Returns true if the older files of a large log were not read.
    pub fn is_partial(&self) -> bool {
        self.logs.values().any(|log| log.read_from.is_some())
    }
}

/// Returns `text` from its first line that begins a JSON object.
fn after_banner(text: &str) -> Option<&str> {
    let mut rest = text.trim_start();
    while !rest.starts_with('{') {
        rest = rest.split_once('\n')?.1.trim_start();
    }
    Some(rest)
}
