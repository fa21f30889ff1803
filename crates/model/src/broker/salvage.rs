//! The interface through which messages are exported, earlier truncations are found, and replicas
//! are compared.

use super::repaired_copy::CopyLayout;
use super::replication::{LogFiles, Membership, QuorumCopy};
use super::staging::Staging;
use super::{BrowseContext, RecoveryOptions, RecoveryResult};
use crate::contents::filter::Filter;
use crate::contents::log_records::{LogPoint, LogRecord};
use crate::contents::replicas::{IdentityKind, ReplicaState};
use crate::edit::Edit;
use crate::result::damage::RecordInspection;
use crate::result::losses::Loss;
use crate::result::plan::Plan;
use crate::server_log::explain::ExplainedLine;
use crate::{Finding, Location, Progress};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storescope_bytes::store::spliced::SplicedFile;
use storescope_bytes::store::{ReadError, Store, StorePath};

/// The broker-specific operations for getting data back: exporting messages, finding earlier
/// truncations and reading replicas.
pub trait Salvager {
    /// Passes each selected intact message to `line` as one JSON object, in log order. `started` is
    /// the simulated startup on `store`.
    fn export(
        &self,
        store: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
        selection: &ExportSelection,
        line: &mut dyn FnMut(&str),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<ExportSummary, ReadError>;

    /// Returns [`ExportSummary::rescued`] for an export of the lost messages, without making it.
    fn count_rescued(
        &self,
        _store: &Store,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
    ) -> Result<u64, ReadError> {
        Ok(0)
    }

    /// Passes every row that `search_messages` finds for `filter` to `line`, in the format of
    /// [`Self::export`]. A row that must not be sent again has the member `skip`.
    fn export_rows(
        &self,
        contents: BrowseContext<'_>,
        _started: &RecoveryResult,
        _filter: &Filter,
        _line: &mut dyn FnMut(&str),
        _progress: &mut dyn FnMut(Progress),
    ) -> Result<ExportSummary, ReadError> {
        let why = "this broker's lists cannot be saved";
        Err(ReadError::of_file(contents.store.name(), why))
    }

    /// Returns a shell script that writes the store's topics into an empty ZooKeeper.
    fn znode_script(&self, store: &Store, _options: &RecoveryOptions) -> Result<String, ReadError> {
        Err(ReadError::of_file(
            store.name(),
            "this broker does not use ZooKeeper",
        ))
    }

    /// Returns what the store adds to `cause`, the known log line of a failed startup.
    fn judge_logged_failure(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _cause: &ExplainedLine,
    ) -> Option<LoggedFailure> {
        None
    }

    /// Returns the log offset of the first record that an earlier startup truncated, if the broker
    /// leaves such records in its files and new messages have not overwritten them all.
    fn start_of_truncated_remains(&self, _store: &Store) -> Result<Option<i64>, ReadError> {
        Ok(None)
    }

    /// Returns findings about the truncations that earlier startups made, as far as the store's
    /// files show them.
    fn earlier_truncations(
        &self,
        store: &Store,
        options: &RecoveryOptions,
    ) -> Result<Vec<Finding>, ReadError>;

    /// Returns true if `other` is a copy of the same node from before a truncation, and so has
    /// messages whose offsets `store` has assigned again.
    fn is_older_copy(&self, _store: &Store, _other: &Store) -> Result<bool, ReadError> {
        Ok(false)
    }

    /// Passes the records and the damage of the named log to `visit`, until it returns false. It
    /// begins at `from` or shortly before, and skips padding and unwritten space.
    fn read_log(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _log: &str,
        _from: &LogPoint,
        _visit: &mut dyn FnMut(LogRecord) -> bool,
    ) -> Result<(), ReadError> {
        Ok(())
    }

    /// Inspects the damaged record at the start of `bytes`, which may end before the record does.
    fn inspect_damaged_record(&self, _bytes: &[u8]) -> RecordInspection {
        RecordInspection::default()
    }

    /// Returns findings about the truncations that are recorded in the broker's server log.
    /// One has the fact `since` if `store` shows the period of the truncated messages.
    fn logged_truncations(&self, store: &Store, server_log: &str) -> Vec<Finding>;

    /// Returns the name of the file in which the broker's log cleaner logs, if it has one.
    fn cleaner_log_file_name(&self) -> Option<&'static str> {
        None
    }

    /// Reports that the cleaner's log ends with a failure.
    fn logged_cleaner_failure(&self, _cleaner_log: &str) -> Option<Finding> {
        None
    }

    /// Returns the topic to which the producer sent a lost message, if `store` shows it.
    fn producer_topic(&self, _store: &Store, loss: &Loss) -> Result<Option<String>, ReadError> {
        Ok(Some(loss.topic.clone()))
    }

    /// Returns this node's copy of each replicated log, by the log's name.
    fn log_copies(&self, store: &Store, options: &RecoveryOptions) -> Result<LogCopies, ReadError>;

    /// Returns the further copies of logs that this node has, as a store in which each has the name
    /// of its log.
    fn local_copies(&self, _store: &Store) -> Option<Store> {
        None
    }

    /// Returns the group of nodes that a store belongs to, if its files or its settings file show
    /// it.
    fn group_identity(&self, _store: &Store) -> Result<GroupIdentity, ReadError> {
        Ok(GroupIdentity::new())
    }

    /// Returns the ID that no other node of the group may have, if the input shows it.
    fn node_identity(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
    ) -> Result<Option<(IdentityKind, String)>, ReadError> {
        Ok(None)
    }

    /// Returns true if a node without messages votes for a leader among several nodes.
    fn votes_while_empty(
        &self,
        store: &Store,
        options: &RecoveryOptions,
    ) -> Result<bool, ReadError> {
        let quorum = self.membership(store, options)?.quorum;
        // A container formats an empty directory just before it starts the node.
        let is_empty = quorum.is_blank || quorum.is_unformatted;
        Ok(quorum.voters.len() > 1 && quorum.controller_id.is_some() && is_empty)
    }

    /// Returns what the node knows about the others.
    fn membership(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
    ) -> Result<Membership, ReadError> {
        Ok(Membership::default())
    }

    /// Returns how far the node relies on the others. Unlike `membership`, it reads no log.
    fn replica_state(
        &self,
        _store: &Store,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
    ) -> ReplicaState {
        ReplicaState::default()
    }

    /// Stages the `files` of another node's `copy` of the metadata, on a voter that has none.
    fn adopt_metadata(
        &self,
        _copy: &QuorumCopy,
        _files: BTreeMap<StorePath, SplicedFile>,
        _staging: &mut Staging,
    ) -> Result<(), ReadError> {
        Ok(())
    }

    /// Returns the offset at which each log ends after a successful startup.
    fn log_ends(&self, started: &RecoveryResult) -> BTreeMap<String, i64>;

    /// Returns the file that a running broker keeps locked in each of its directories.
    fn lock_file(&self) -> Option<StorePath> {
        None
    }

    /// Returns true if the broker reads or writes a file at this path of its directory.
    fn uses_file(&self, _path: &StorePath) -> bool {
        true
    }

    /// Returns the files and folders that a partial copy of this `directory` may lack, because no
    /// repair of the other files depends on them.
    fn dispensable_entries(&self, _directory: &Store) -> Vec<StorePath> {
        Vec::new()
    }

    /// Returns true for a file or folder among the broker's own whose content it never reads, such
    /// as an operator's backup.
    fn is_foreign_entry(&self, _store: &Store, _path: &StorePath) -> bool {
        false
    }

    /// Divides a plan among the store's directories. See
    /// `storescope_engine::operations::copy_layout`.
    fn split_plan_by_directory<'s>(
        &self,
        store: &'s Store,
        _options: &RecoveryOptions,
        plan: &Plan,
        _location: Option<&str>,
    ) -> Result<CopyLayout<'s>, ReadError> {
        Ok(CopyLayout::of_one_directory(store, plan))
    }
}

/// What a store shows about the cause of a failed startup in the broker's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoggedFailure {
    /// The simulation finds that cause for as long as it exists.
    Simulated,
    /// The finding with this id has the cure for this store.
    Specific(&'static str),
}

/// Which messages to export.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportSelection {
    /// Export only the messages that the next startup loses, or that an earlier one has lost.
    pub only_lost: bool,
    pub filter: Filter,
}

/// What an export has written, and what it had to leave out.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportSummary {
    pub exported: u64,
    /// Exported messages whose transaction is open or has an unknown outcome.
    pub undecided: u64,
    /// Exported messages whose body could not be decompressed.
    pub still_compressed: u64,
    /// Exported messages that this node will also fetch from another replica.
    pub refetched: u64,
    /// Lost user messages that are not intact. They are counted only if lost messages are selected.
    pub destroyed: u64,
    /// Selected messages that have a valid checksum, but could not be decompressed or decoded. For
    /// a Kafka batch of which only a part is selected, this is an estimate.
    #[serde(default)]
    pub undecoded: u64,
    /// Damaged parts of the log that were skipped. They are counted only if all messages are
    /// selected.
    #[serde(default)]
    pub damaged_ranges: u64,
    /// Exported messages that replace a destroyed one, and come from its delayed or transactional
    /// original.
    #[serde(default)]
    pub rescued: u64,
    /// Rows of a saved list that must not be sent again. They are not among the `exported` ones.
    #[serde(default)]
    pub skipped: u64,
    /// Exported messages that consumers would receive twice after the advised repair. Only the
    /// page fills this in.
    #[serde(default)]
    pub saved_by_repair: SavedByRepair,
}

/// How many of the lost messages in an export the advised repair saves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum SavedByRepair {
    #[default]
    NoRepair,
    Messages(u64),
    /// The repair could not be simulated.
    Unknown,
}

impl ExportSummary {
    /// Returns true if every selected message was exported in a form that can be sent again.
    pub fn is_complete(&self) -> bool {
        [
            self.destroyed,
            self.still_compressed,
            self.undecoded,
            self.damaged_ranges,
        ] == [0; 4]
    }
}

/// The names that all nodes of one RocketMQ broker group or one Kafka cluster share, by the
/// broker's term for each, such as `brokerName`. It is empty if the group is unknown.
pub type GroupIdentity = BTreeMap<&'static str, String>;

/// The logs of one node, by name: `commitlog`, or a partition such as `orders-2`.
pub type LogCopies = BTreeMap<String, Box<dyn LogReplica>>;

/// The contents of a log in offset order.
pub type LogEntryIterator<'l> = Box<dyn Iterator<Item = Result<LogEntryOrDamage, ReadError>> + 'l>;

/// One node's copy of a replicated log.
pub trait LogReplica {
    /// Returns the start offset and the replication properties of this copy of the log, without
    /// reading its entries.
    fn replication_info(&self) -> LogReplicationInfo;

    /// Returns the id that tells this log from an earlier one of the same name, if the broker
    /// assigns one.
    fn unique_log_id(&self) -> Option<&str> {
        None
    }

    /// Reads the copy from its start, past any damage.
    fn read_entries(&self) -> Result<LogEntryIterator<'_>, ReadError>;

    /// Returns the files of the copy. Without them it can be compared, but not repaired.
    fn log_files(&self) -> Option<&dyn LogFiles> {
        None
    }

    /// Returns the edits that write the missing entries of `gap` into this copy of the log, or
    /// `None` if they do not fit. `source` is the other node's store, from which the entries are
    /// read.
    fn edits_to_fill_gap(
        &self,
        gap: &LogGap,
        source: &Store,
    ) -> Result<Option<Vec<Edit>>, ReadError>;
}

/// The start offset and the replication properties of one node's copy of a log.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LogReplicationInfo {
    /// The offset at which the first file starts.
    pub start: i64,
    /// The offset up to which the log may be compacted. Each node compacts independently, so
    /// healthy copies may differ before this offset.
    pub compacted_to: i64,
    /// True if the nodes elect the leader of this log. A follower then truncates its entries from
    /// any epoch that the leader does not share.
    pub is_elected: bool,
    /// True if a follower can replicate only while the leader's log still contains the follower's
    /// end offset.
    pub needs_overlap: bool,
    /// True if this node is configured as the master.
    pub is_master: bool,
    /// True if this node is a follower, which fetches the entries after the end of its log from
    /// another node.
    pub is_follower: bool,
    /// The log holds the broker's own metadata, which a quorum replicates.
    pub is_metadata: bool,
    /// The offset up to which this node once had the log, as far as a checkpoint shows.
    pub confirmed_to: i64,
    /// The offset from which the log should have entries, if retention does not explain why its
    /// first file starts later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lost_from: Option<i64>,
    /// The number of user topics that this copy of the metadata log has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub user_topics: Option<usize>,
}

/// The next item in a scan of a log: an intact entry, or damage.
#[derive(Clone, Debug)]
pub enum LogEntryOrDamage {
    Entry(LogEntry),
    /// Bytes that are not a valid entry, or a missing range. Consecutive `Damage` items count as
    /// one damaged range.
    Damage,
}

/// An intact RocketMQ message or Kafka batch.
#[derive(Clone, Debug)]
pub struct LogEntry {
    /// The physical offset of a message, or the base offset of a batch.
    pub offset: i64,
    /// The offset at which the next entry can start.
    pub end: i64,
    /// The number of messages in this entry. It is zero for a transaction marker.
    pub messages: u64,
    /// A hash that identifies the entry: copies that differ in it hold different messages.
    pub hash: u64,
    /// A hash that covers the bytes that no checksum protects. Copies that differ only in this hash
    /// hold one message, and one is damaged.
    pub unprotected_hash: u64,
    /// The leader epoch or term in which the entry was written, or 0 if the log has no epochs.
    pub epoch: i64,
    pub time_ms: i64,
    /// True if this is a placeholder that a repair wrote over destroyed entries.
    pub is_filler: bool,
    /// True if the bytes that no checksum protects look damaged.
    pub is_suspect: bool,
    pub place: Location,
}

/// Consecutive entries that one copy of a log lacks and another has.
#[derive(Clone, Debug, Default)]
pub struct LogGap {
    /// The last entry before the gap, in the copy that lacks the entries.
    pub previous: Option<LogEntry>,
    /// The first entry after the gap, in the copy that lacks the entries.
    pub next: Option<LogEntry>,
    /// The missing entries, with their file locations on the node that has them.
    pub entries: Vec<LogEntry>,
}
