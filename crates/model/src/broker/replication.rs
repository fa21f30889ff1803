//! What a broker must provide so that the copies of its logs can be made equal.

use super::salvage::{LogEntry, LogEntryIterator, LogGap};
use super::staging::Staging;
use crate::Location;
use crate::contents::filter::Filter;
use crate::edit::Edit;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::store::spliced::FileSlice;
use storescope_bytes::store::{ReadError, Store, StorePath};

/// Each epoch with the offset at which it begins, oldest first.
pub type EpochStarts = Vec<(i64, i64)>;

/// The files of one node's copy of a log. Its entries cover every byte that replicas share, so a
/// header belongs to its message, and padding is a filler.
pub trait LogFiles {
    fn folder(&self) -> StorePath;

    /// Returns each file with the offset at which it starts, in order.
    fn files(&self) -> Vec<(i64, StorePath)>;

    /// Reads the files from the one with this index on, past any damage.
    fn read_from_file(&self, first: usize) -> Result<LogEntryIterator<'_>, ReadError>;

    /// Reads a range that holds only intact entries.
    fn entries_at(&self, place: &Location) -> Result<Vec<LogEntry>, ReadError>;

    /// Returns the content of the log's epoch file.
    fn recorded_epochs(&self) -> EpochStarts;

    /// Returns the filter for the user messages at `offsets`, or `None` if the log holds only the
    /// broker's own records.
    fn user_messages(&self, offsets: Range<i64>) -> Option<Filter>;

    /// Replaces a range of the log. Several splices are applied from the last to the first, because
    /// each can move the entries after it.
    fn splice(&self, splice: &Splice<'_>, staging: &mut Staging) -> Result<(), ReadError>;
}

/// A range of one copy of a log, which gets the entries that the node has received for it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Patch {
    /// It ends at `i64::MAX` if no entry is kept after it, and starts at `i64::MIN` if all files of
    /// the copy are replaced.
    pub offsets: Range<i64>,
    /// The offsets at which the log resumes after entries that no node has.
    pub holes: Vec<i64>,
    /// True if no old bytes may remain in the range. Otherwise those in a hole are kept, because a
    /// repair may correct them.
    pub erases: bool,
}

/// Where consecutive entries are in the file of the node that has them.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct PieceOrigin {
    /// The offset of the first entry.
    pub offset: i64,
    pub position: u64,
    pub file_size: u64,
}

/// A patch with everything that is needed to apply it.
pub struct Splice<'s> {
    pub patch: &'s Patch,
    /// The kept entries before and after it.
    pub previous: Option<&'s Location>,
    pub next: Option<&'s Location>,
    pub pieces: Vec<(PieceOrigin, FileSlice)>,
    /// The epochs and the id of the history that the pieces belong to.
    pub epochs: &'s [(i64, i64)],
    pub log_id: Option<&'s str>,
}

/// What one node knows about the others.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Membership {
    /// The least number of nodes that the settings imply.
    pub node_count: usize,
    /// The end offset of the node's copy of the cluster's metadata.
    pub metadata_end: Option<i64>,
    /// True if that copy lacks no record, so that a log without an assignment has been deleted.
    pub is_complete: bool,
    pub assignments: BTreeMap<String, Assignment>,
    pub quorum: QuorumCopy,
    /// How many replicas a write needs by the node's settings file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_in_sync: Option<usize>,
}

impl Membership {
    /// Orders the copies of the metadata as Raft does. A longer one of an older epoch ends in
    /// records that were never committed.
    pub fn metadata_position(&self) -> (i64, Option<i64>) {
        (self.quorum.log_epoch, self.metadata_end)
    }
}

/// A node's copy of the log in which a quorum keeps the cluster's metadata.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct QuorumCopy {
    pub voters: Vec<String>,
    /// True if the node is known to have no record of that log, not even a damaged one.
    pub is_blank: bool,
    /// True if only the end of the log is damaged, which a startup truncates.
    pub has_torn_tail: bool,
    /// True if the quorum knows its voters by the IDs of their directories.
    pub is_dynamic: bool,
    /// The node's ID by its settings.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub configured_id: Option<String>,
    /// The same, if they make it a controller.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub controller_id: Option<String>,
    /// True if the node has no record of that log, and must be formatted before it can get one.
    pub is_unformatted: bool,
    /// True if nothing shows in which of the node's directories that log belongs.
    pub has_unknown_directory: bool,
    /// The epoch of the last record, and that of the last election.
    pub log_epoch: i64,
    pub election_epoch: i64,
    /// The ID of the voter that this node last followed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub leader: Option<String>,
    /// The size of each file that another node would need, by its path.
    pub files: BTreeMap<String, u64>,
}

/// What the cluster's metadata says about one log.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Assignment {
    pub id: String,
    /// The ids of the nodes that have a copy.
    pub replicas: Vec<String>,
    /// Those among them that can be elected.
    pub electable: Vec<String>,
    /// True if the older entries are in remote storage.
    pub is_tiered: bool,
    /// The replicas that have every committed entry. It is `None` if the metadata may be outdated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub complete: Option<Vec<String>>,
    /// How many replicas a write needs, if the metadata overrides the settings files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub min_in_sync: Option<usize>,
}

/// Returns the edits that copy the entries of `gap` from `source` into `log`, which is in `store`.
pub fn edits_to_fill_gap(
    (log, store): (&dyn LogFiles, &Store),
    gap: &LogGap,
    pieces: impl Iterator<Item = (i64, Location)>,
    source: &Store,
) -> Result<Option<Vec<Edit>>, ReadError> {
    let pieces = pieces.map(|(offset, place)| piece_at(source, offset, &place));
    let (Some(pieces), Some(last)) = (pieces.collect(), gap.entries.last()) else {
        return Ok(None);
    };
    let (previous, next) = (gap.previous.as_ref(), gap.next.as_ref());
    let end = next.map_or(i64::MAX, |entry| entry.offset);
    let patch = Patch {
        offsets: previous.map_or(0, |entry| entry.end)..end,
        holes: (last.end < end).then_some(end).into_iter().collect(),
        erases: false,
    };
    let splice = Splice {
        patch: &patch,
        previous: previous.map(|entry| &entry.place),
        next: next.map(|entry| &entry.place),
        pieces,
        epochs: &log.recorded_epochs(),
        log_id: None,
    };
    let mut staging = Staging::new(store.clone());
    log.splice(&splice, &mut staging)?;
    staging.edits().into_edits().map(Some)
}

/// Returns the entries at `place`, of which the first has `offset`.
pub fn piece_at(store: &Store, offset: i64, place: &Location) -> Option<(PieceOrigin, FileSlice)> {
    let file = store.get(&place.file)?;
    let origin = PieceOrigin {
        offset,
        position: place.offset,
        file_size: file.size(),
    };
    let bytes = FileSlice::new(file.clone(), place.offset..end_of(place));
    Some((origin, bytes))
}

pub fn end_of(place: &Location) -> u64 {
    place.offset.saturating_add(place.length)
}

/// Returns the epoch in which `offset` was written.
pub fn epoch_at(epochs: &[(i64, i64)], offset: i64) -> Option<i64> {
    let begun = epochs.partition_point(|(_, start)| *start <= offset);
    Some(epochs.get(begun.checked_sub(1)?)?.0)
}
