//! The supported Kafka releases and how their recovery differs. Each release is a set of policies,
//! so the startup code tests a policy and never a version number.
//!
//! The real log loader of each supported release was run on the named test scenarios and on
//! randomly generated ones. A release's `also` list names other releases that behaved identically.
//! An unlisted release uses the rules of the nearest earlier one, and the verdict says so.
//!
//! | release | what changed |
//! |---|---|
//! | 0.9 | a corrupt index is rebuilt and a corrupt checkpoint counts as empty; neither fails startup |
//! | 0.10.0.0 | v1 messages |
//! | 0.10.0.1 | a wrapper of v0 messages is decompressed completely, and a broken one counts as corruption instead of failing startup |
//! | 0.10.1 | time indexes |
//! | 0.10.2.0 | `-delete` folders; a size below the smallest message is corruption, not the end of the log |
//! | 0.10.2.2 | a `-delete` folder may belong to a topic with a dot in its name |
//! | 0.11.0.0 | v2 batches, producer state, leader epochs, log start offset |
//! | 0.11.0.1 | a truncated producer snapshot does not fail startup |
//! | 1.0 | a single log directory can go offline; five batches are kept per producer |
//! | 1.1.0 | `-future` folders; a missing index is created empty instead of being rebuilt from the log |
//! | 1.1.1 | a batch size near 2 GiB does not fail startup |
//! | 2.0.0 | an index is corrupt only if its last offset is below the base offset; segments whose offsets overflow are split |
//! | 2.0.1 | an out-of-order leader epoch removes the later entries |
//! | 2.1.0 | zstd |
//! | 2.1.1 | recovery does not restore leader epoch 0 |
//! | 2.2.1 | a log whose start offset is after its end is emptied; an empty `-delete` folder fails startup |
//! | 2.2.2 | an empty `-delete` folder does not fail startup |
//! | 2.3 | offset and time indexes are not sanity-checked; a missing one is rebuilt |
//! | 2.4.0 | Scala 2.13 changes the order of producers in snapshots |
//! | 2.4.1 | transaction markers keep a producer's state alive; a marker with an older epoch does not fail startup |
//! | 2.6.0 | indexes that were never accessed are left untouched |
//! | 2.6.1 | recovery restores leader epoch 0 |
//! | 2.7 | the leader epochs in the checkpoint file are checked for order |
//! | 2.8 | the clean shutdown file is deleted before loading; the recovery point does not advance; stray producer snapshots are deleted; a transaction that began in an earlier segment is tracked |
//! | 3.0 | `.swap` files are renamed without validation; index rebuilds restore leader epochs; snapshots of deleted segments are marked for deletion |
//! | 3.1 | snapshots are not marked when all segments are deleted |
//! | 3.2.0 | a missing index is logged only below the recovery point |
//! | 3.2.1 | an unreadable text file takes the directory offline instead of failing startup |
//! | 3.5 | bytes after a zstd stream are an error; the coordinator skips records of newer releases; producers are kept in a Java hash table |
//! | 3.6.1 | `-stray` folders |
//! | 3.7 | the clean shutdown file holds the broker epoch |
//! | 3.8 | truncated leader epochs are written after loading |
//! | 4.0 | one state machine per partition of `__consumer_offsets`; a read begins at its batch's base offset |
//! | 4.1 | offsets are searched by base offset |
//! | 4.4 | both bytes of an aborted transaction's version are read |

use super::format::layout;
use super::rules;
use storescope_model::result::outcome::{BrokerInfo, LogEntryKind};
use storescope_model::versions::release::{self, RuleSetVersions};

/// A Kafka version that the user asked for, such as `3.9.2`, together with the supported release
/// whose recovery is simulated for it.
pub type Release = release::Release<SupportedRelease>;

/// The releases whose recovery differs from that of their predecessor, oldest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SupportedRelease {
    R0_8_2,
    R0_9_0,
    R0_10_0_0,
    R0_10_0,
    R0_10_1,
    R0_10_2_1,
    R0_10_2,
    R0_11_0_0,
    R0_11_0,
    R1_0_2,
    R1_1_0,
    R1_1_1,
    R2_0_0,
    R2_0_1,
    R2_1_0,
    R2_1_1,
    R2_2_1,
    R2_2_2,
    R2_3_1,
    R2_4_0,
    R2_5_1,
    R2_6_0,
    R2_6_3,
    R2_7_2,
    R2_8_2,
    R3_0_2,
    R3_1_2,
    R3_2_0,
    R3_4_1,
    R3_5_2,
    R3_6_2,
    R3_7_2,
    R3_9_2,
    R4_0_2,
    R4_3_2,
    R4_4_0,
}

/// How a release handles `.swap` files, which a compaction or segment split leaves when a crash
/// interrupts it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SwapFileHandling {
    /// The file is recovered like an unflushed segment, and then replaces the segments that it
    /// covers.
    Recovered,
    /// The covered segments are deleted, and the file is renamed without validation.
    Renamed,
}

/// When a segment's offset and time indexes are memory-mapped. Mapping creates a missing index, and
/// closing trims it to its entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum IndexMmapTiming {
    /// The indexes are mapped when the segment is opened, and checked before recovery. A corrupt
    /// index is deleted and rebuilt, and so is a missing offset index.
    EagerRebuildingMissing,
    /// The indexes are mapped and checked when the segment is opened. A corrupt index is rebuilt,
    /// but a missing one stays empty.
    Eager,
    /// An index is mapped on first access, or at the latest when the segment is closed.
    LazyOrOnClose,
    /// An index is mapped on first access only.
    Lazy,
}

impl IndexMmapTiming {
    /// Returns true if the release runs a sanity check on the indexes when it opens a segment.
    pub fn checks_entries_on_open(self) -> bool {
        matches!(self, Self::EagerRebuildingMissing | Self::Eager)
    }
}

/// Which offset of a batch the offset index stores, and how the index is searched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OffsetIndexMode {
    /// The index stores each batch's first offset, narrowed to 32 bits without a check. An index
    /// counts as corrupt if its last offset equals the base offset. The trailing zeros that every
    /// crash leaves in an index meet that condition.
    First,
    /// The index stores the last offset. If that overflows, the segment is split.
    Last,
    /// The index stores the last offset, and a search tries the end of the index first, where most
    /// reads are.
    LastWithWarmSection,
}

/// How a release loads the leader epoch checkpoint, and how it handles an out-of-order epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LeaderEpochLoadingMode {
    /// All entries of the file are accepted. An epoch found in the log is skipped if it begins
    /// before the last entry.
    Appended,
    /// All entries of the file are accepted. An out-of-order epoch found in the log removes the
    /// later entries.
    FileUnchecked,
    /// An out-of-order epoch removes the later entries, whether it comes from the log or from the
    /// file.
    OneByOne,
}

/// How older releases differ in handling producer state, with the most recently changed behaviour
/// first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ProducerQuirks {
    /// Controls the last stable offset that is stored in an aborted transaction's index entry. If
    /// true, the offset is the start of the oldest other open transaction of any producer. If
    /// false, only other producers' transactions count.
    pub counts_own_transactions: bool,
    /// The number of offsets in a batch is derived from its sequence numbers.
    pub counts_sequences: bool,
    /// Overwriting a snapshot truncates the file to its new length.
    pub truncates_overwritten_snapshot: bool,
    /// A control batch without records fails startup.
    pub empty_marker_throws: bool,
    pub replay_snapshots: ReplaySnapshotPolicy,
    /// Only the last batch or marker of each producer is kept.
    pub keeps_one_batch: bool,
    /// A snapshot that is truncated or has an unknown version fails startup.
    pub bad_snapshot_is_fatal: bool,
    /// If a snapshot lists a producer without a last batch, loading gives that producer a filler
    /// batch with no sequence numbers.
    pub loads_placeholder_batch: bool,
    /// If true, a producer state rebuild looks up its end offset in every segment and stops reading
    /// there. If false, it does that lookup only in the segment that contains the end offset.
    pub reads_each_segment_to_offset: bool,
}

/// Which producer snapshots a release writes while it replays batches to rebuild producer state. A
/// replay ends either at a segment that needs recovery or at the log end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ReplaySnapshotPolicy {
    /// A snapshot is written at each segment, but none at the end of the replay.
    WithoutLast,
    /// A snapshot is written at each segment. A final snapshot is written if the replay ends at a
    /// segment that needs recovery, but not if it ends at the log end.
    WithoutLogEnd,
    /// Snapshots are written at the last two segments and at the end of the replay.
    Complete,
}

/// The hash table implementation that holds the producers. It determines their order in a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ProducerHashTableKind {
    Scala2_12,
    Scala2_13,
    Java,
}

/// The differences in recovery behaviour among releases before 0.11, which have neither leader
/// epochs nor producer state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LegacyReleaseBehavior {
    /// A missing offset index is rebuilt from the log. Otherwise it stays empty.
    pub rebuilds_missing_index: bool,
    pub has_time_index: bool,
    /// A missing time index is created with size 0, and grows only when its segment becomes the
    /// active one.
    pub creates_empty_time_index: bool,
    pub deleted: DeletedDirParsing,
    /// If true, an offset search fails at any message whose size is below the minimum. If false,
    /// the search fails only if it has to skip that message.
    pub checks_size_first: bool,
    /// If true, a `.swap` segment replaces all segments whose offsets it covers. If false, the file
    /// only loses its `.swap` suffix.
    pub swap_replaces_covered_segments: bool,
    /// Indexes are checked before recovery and rebuilt if corrupt. Otherwise they are checked
    /// afterwards, and a corrupt one fails startup.
    pub checks_indexes_before_recovery: bool,
    /// An unreadable recovery point checkpoint fails startup.
    pub bad_checkpoint_is_fatal: bool,
}

/// How a release parses the name of a folder that ends in `-delete`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DeletedDirParsing {
    /// The release does not know the `-delete` suffix. Parsing the folder name fails, because
    /// `delete` is taken as the partition number.
    Unknown,
    /// The partition's name ends at the first dot, so a topic with a dot in its name fails startup.
    ToFirstDot,
    ToLastDot,
}

/// How a release's group coordinator reads `__consumer_offsets`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum GroupCoordinatorBehavior {
    /// 0.8: only offset commits exist. Commits that were read before damage are kept.
    Offsets,
    /// 0.9 and 0.10.0: group metadata exists too, and each commit has its own expiry time. Commits
    /// read before damage are kept.
    OffsetsAndGroups,
    /// 0.10.1 to 2.0: one unreadable record discards everything loaded from the partition.
    PerCommitExpiry,
    /// From 2.1: offsets expire a fixed time after the group's last member leaves.
    Manager,
    /// From 3.5: records written by a newer release are skipped.
    ManagerSkippingUnknown,
    /// From 4.0: each partition has a state machine. A partition that fails to load serves no
    /// group.
    Shards,
}

impl GroupCoordinatorBehavior {
    /// Returns true if the coordinator knows the record type, which is the first two bytes of the
    /// key.
    pub fn knows_record_type(self, kind: i16) -> bool {
        match self {
            Self::Offsets => kind == 0,
            Self::Shards => (0..=23).contains(&kind),
            _ => (0..=2).contains(&kind),
        }
    }

    /// Returns true if commits that were read before damage are kept.
    pub fn keeps_commits_before_damage(self) -> bool {
        matches!(self, Self::Offsets | Self::OffsetsAndGroups)
    }

    /// Returns true if records of an unknown type or version are skipped.
    pub fn skips_unknown_records(self) -> bool {
        matches!(self, Self::ManagerSkippingUnknown | Self::Shards)
    }

    /// Returns the newest value version of an offset commit or group record that the coordinator
    /// can read.
    pub fn newest_value_version(self) -> i16 {
        match self {
            Self::Offsets => 0,
            Self::OffsetsAndGroups | Self::PerCommitExpiry => 1,
            Self::Manager => 3,
            Self::ManagerSkippingUnknown | Self::Shards => 4,
        }
    }

    /// Returns the default of `offsets.retention.minutes`, in milliseconds.
    pub fn default_offsets_retention_ms(self) -> i64 {
        const DAY: i64 = 86_400_000;
        match self {
            Self::Offsets | Self::OffsetsAndGroups | Self::PerCommitExpiry => DAY,
            _ => 7 * DAY,
        }
    }
}

/// Every behaviour in which one release's recovery differs from another's.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ReleaseBehavior {
    /// The release, which selects the wording of `server.log`. Recovery decisions use the other
    /// fields.
    pub release: SupportedRelease,
    /// The behaviour of a release before 0.11, or `None` for a later one.
    pub legacy: Option<LegacyReleaseBehavior>,
    pub read_mode: SegmentReadMode,
    pub offset_index_mode: OffsetIndexMode,
    pub producer_quirks: ProducerQuirks,
    /// An empty log begins at the checkpointed log start offset. Otherwise it begins at 0.
    pub empty_log_begins_at_log_start: bool,
    pub epoch_loading: LeaderEpochLoadingMode,
    /// When a segment is split during loading, its original files stay on disk with the `.deleted`
    /// suffix.
    pub split_leaves_deleted_files: bool,
    /// Invalid UTF-8 in a text file is decoded as replacement characters instead of causing an
    /// error.
    pub tolerates_invalid_utf8: bool,
    /// The release recognises `-future` folders.
    pub knows_future: bool,
    /// A failing log directory goes offline. Otherwise the failure ends startup.
    pub takes_directories_offline: bool,
    /// The log end offset of a partition in a `-delete` folder is read from its last segment.
    /// Otherwise it is 0.
    pub reads_end_of_deleted: bool,
    /// The clean shutdown file is deleted after loading instead of before.
    pub removes_shutdown_file_after_loading: bool,
    /// After recovery, the recovery point moves to the log end offset, with or without damage.
    /// Otherwise it is unchanged.
    pub advances_recovery_point: bool,
    /// When all segments are deleted because the log start offset is after the end, leader epochs
    /// and producer state are cleared too.
    pub clears_state_with_segments: bool,
    /// Recovery treats a message larger than `max.message.bytes` as corrupt.
    pub checks_max_message_size: bool,
    /// The default of `message.max.bytes`, if a follower refuses a batch above its topic's limit
    /// (`Log#analyzeAndValidateRecords`). Before 2.0, such a batch can also stop the log cleaner.
    pub replicated_batch_limit: Option<u64>,
    /// `log.retention.ms` may be -1. Otherwise the broker exits at that value.
    pub has_unlimited_retention: bool,
    pub swap_handling: SwapFileHandling,
    /// If true, leader epochs are truncated to the log start offset that loading computes, which is
    /// at least the first segment's base offset. If false, they are truncated to the checkpointed
    /// log start offset.
    pub epochs_begin_at_first_segment: bool,
    /// A segment that is recovered because its index is missing also restores its leader epochs.
    pub epochs_from_rebuilds: bool,
    /// Producer snapshots of deleted segments get the `.deleted` suffix at once, and not when the
    /// files are removed.
    pub renames_deleted_snapshots: bool,
    /// If true, producer snapshots also get the `.deleted` suffix when recovery deletes all
    /// segments of a log. If false, those snapshots are removed directly.
    pub renames_snapshots_of_emptied_log: bool,
    pub index_mmap_timing: IndexMmapTiming,
    /// The lowest leader epoch that segment recovery restores.
    pub first_epoch: i32,
    /// If true, the producer state rebuild before a segment's recovery replays each earlier segment
    /// from empty producer entries. State from one replayed segment is then not visible in the
    /// next.
    pub replays_segments_in_isolation: bool,
    /// A transaction marker whose producer has no open transaction completes an empty transaction
    /// that begins at the marker.
    pub ends_empty_transactions: bool,
    pub producer_hash_table: ProducerHashTableKind,
    /// If true, transaction markers keep a producer's state alive. If false, the state is dropped
    /// with the producer's last data record, and markers do not update the producer's last
    /// timestamp.
    pub markers_keep_producers: bool,
    /// A missing index is logged even if recovery would rebuild it anyway.
    pub logs_every_missing_index: bool,
    /// If true, a non-numeric field in a checkpoint file is handled like any malformed line. If
    /// false, the broker throws a separate exception for the field.
    pub bad_number_is_malformed: bool,
    /// An unreadable text file in a partition takes the directory offline, and the other partitions
    /// still load. Otherwise it ends startup.
    pub continues_after_storage_exception: bool,
    /// Reading a batch throws once the directory is offline.
    pub reads_check_offline: bool,
    /// An offset search compares the base offsets of batches instead of their last offsets.
    pub searches_by_base: bool,
    /// A read begins at the base offset of the batch that it finds, instead of at the requested
    /// offset.
    pub reads_from_base: bool,
    /// Only the first byte of an aborted transaction's two-byte version is read.
    pub reads_only_first_version_byte: bool,
    /// If true, an append to a segment checks after each batch whether to add an index entry. If
    /// false, it checks once per append.
    pub checks_index_interval_per_batch: bool,
    /// A clean shutdown flushes even if the recovery point equals the log end offset.
    pub always_flushes: bool,
    /// The contents of `.kafka_cleanshutdown`.
    pub clean_shutdown_content: &'static str,
    /// The topic of the KRaft metadata log, or `None` before KRaft. With KRaft, `LogManager` parses
    /// all folder names before it loads any log, in order to skip this topic. Before KRaft, each
    /// name is parsed by the job that loads the folder.
    pub metadata_topic: Option<&'static str>,
    /// Truncated leader epochs are written to their file after loading has finished.
    pub defers_epoch_checkpoint: bool,
    /// The release recognises `remote-log-index-cache` among the partition folders.
    pub knows_remote_cache: bool,
    /// The release recognises `-stray` folders.
    pub knows_stray: bool,
    /// If true, the running broker renames the folder of a partition without a topic id to
    /// `-stray`. If false, such a partition makes a KRaft broker exit.
    pub renames_strays: bool,
    /// The topic id and the local log start offset are part of a log's state.
    pub has_local_log_start: bool,
    pub coordinator: GroupCoordinatorBehavior,
}

impl ReleaseBehavior {
    /// Returns true if a segment whose offsets overflow its indexes is split.
    pub fn splits_overflowed_segments(&self) -> bool {
        self.offset_index_mode != OffsetIndexMode::First
    }

    /// Returns true if segments have a time index, as they do from 0.10.1.
    pub fn has_time_index(&self) -> bool {
        self.legacy.is_none_or(|legacy| legacy.has_time_index)
    }

    /// Returns true if a segment's indexes are mapped as soon as it is opened, as up to 2.2.
    pub fn maps_indexes_on_open(&self) -> bool {
        self.legacy.is_some() || self.index_mmap_timing.checks_entries_on_open()
    }

    /// Returns true for the releases up to 1.0, which manage their index files differently.
    pub fn is_up_to_1_0(&self) -> bool {
        self.legacy.is_some() || self.index_mmap_timing == IndexMmapTiming::EagerRebuildingMissing
    }
}

impl release::ReleaseRuleSet for SupportedRelease {
    const PREFIX: &'static str = "kafka-";
    const MOST_PARTS: usize = 4;
    const PROVED: &'static [Self] = &[
        Self::R0_8_2,
        Self::R0_9_0,
        Self::R0_10_0_0,
        Self::R0_10_0,
        Self::R0_10_1,
        Self::R0_10_2_1,
        Self::R0_10_2,
        Self::R0_11_0_0,
        Self::R0_11_0,
        Self::R1_0_2,
        Self::R1_1_0,
        Self::R1_1_1,
        Self::R2_0_0,
        Self::R2_0_1,
        Self::R2_1_0,
        Self::R2_1_1,
        Self::R2_2_1,
        Self::R2_2_2,
        Self::R2_3_1,
        Self::R2_4_0,
        Self::R2_5_1,
        Self::R2_6_0,
        Self::R2_6_3,
        Self::R2_7_2,
        Self::R2_8_2,
        Self::R3_0_2,
        Self::R3_1_2,
        Self::R3_2_0,
        Self::R3_4_1,
        Self::R3_5_2,
        Self::R3_6_2,
        Self::R3_7_2,
        Self::R3_9_2,
        Self::R4_0_2,
        Self::R4_3_2,
        Self::R4_4_0,
    ];
    const NEWEST: Self = Self::R4_4_0;

    /// Returns the tested version of this rule set, the first version that it covers, and the other
    /// versions that are known to behave the same.
    fn row(self) -> RuleSetVersions {
        let row = |name, begins, also| RuleSetVersions { name, begins, also };
        match self {
            Self::R0_8_2 => row("0.8.2.2", "0.8.2", &["0.8.2.0", "0.8.2.1"]),
            Self::R0_9_0 => row("0.9.0.1", "0.9.0", &["0.9.0.0"]),
            Self::R0_10_0_0 => row("0.10.0.0", "0.10.0", &[]),
            Self::R0_10_0 => row("0.10.0.1", "0.10.0.1", &[]),
            Self::R0_10_1 => row("0.10.1.1", "0.10.1", &["0.10.1.0"]),
            Self::R0_10_2_1 => row("0.10.2.1", "0.10.2", &["0.10.2.0"]),
            Self::R0_10_2 => row("0.10.2.2", "0.10.2.2", &[]),
            Self::R0_11_0_0 => row("0.11.0.0", "0.11.0", &[]),
            Self::R0_11_0 => row("0.11.0.3", "0.11.0.1", &["0.11.0.1", "0.11.0.2"]),
            Self::R1_0_2 => row("1.0.2", "1.0.0", &["1.0.0", "1.0.1"]),
            Self::R1_1_0 => row("1.1.0", "1.1.0", &[]),
            Self::R1_1_1 => row("1.1.1", "1.1.1", &[]),
            Self::R2_0_0 => row("2.0.0", "2.0.0", &[]),
            Self::R2_0_1 => row("2.0.1", "2.0.1", &[]),
            Self::R2_1_0 => row("2.1.0", "2.1.0", &[]),
            Self::R2_1_1 => row("2.1.1", "2.1.1", &["2.2.0"]),
            Self::R2_2_1 => row("2.2.1", "2.2.1", &[]),
            Self::R2_2_2 => row("2.2.2", "2.2.2", &[]),
            Self::R2_3_1 => row("2.3.1", "2.3.0", &["2.3.0"]),
            Self::R2_4_0 => row("2.4.0", "2.4.0", &[]),
            Self::R2_5_1 => row("2.5.1", "2.4.1", &["2.4.1", "2.5.0"]),
            Self::R2_6_0 => row("2.6.0", "2.6.0", &[]),
            Self::R2_6_3 => row("2.6.3", "2.6.1", &["2.6.1", "2.6.2"]),
            Self::R2_7_2 => row("2.7.2", "2.7.0", &["2.7.0", "2.7.1"]),
            Self::R2_8_2 => row("2.8.2", "2.8.0", &["2.8.0", "2.8.1"]),
            Self::R3_0_2 => row("3.0.2", "3.0.0", &["3.0.0", "3.0.1"]),
            Self::R3_1_2 => row("3.1.2", "3.1.0", &["3.1.0", "3.1.1"]),
            Self::R3_2_0 => row("3.2.0", "3.2.0", &[]),
            Self::R3_4_1 => row(
                "3.4.1",
                "3.2.1",
                &[
                    "3.2.1", "3.2.2", "3.2.3", "3.3.0", "3.3.1", "3.3.2", "3.4.0",
                ],
            ),
            Self::R3_5_2 => row("3.5.2", "3.5.0", &["3.5.0", "3.5.1", "3.6.0"]),
            Self::R3_6_2 => row("3.6.2", "3.6.1", &["3.6.1"]),
            Self::R3_7_2 => row("3.7.2", "3.7.0", &["3.7.0", "3.7.1"]),
            Self::R3_9_2 => row("3.9.2", "3.8.0", &["3.8.0", "3.8.1", "3.9.0", "3.9.1"]),
            Self::R4_0_2 => row("4.0.2", "4.0.0", &["4.0.0", "4.0.1"]),
            Self::R4_3_2 => row(
                "4.3.2",
                "4.1.0",
                &[
                    "4.1.0", "4.1.1", "4.1.2", "4.2.0", "4.2.1", "4.2.2", "4.3.0", "4.3.1",
                ],
            ),
            Self::R4_4_0 => row("4.4.0", "4.4.0", &[]),
        }
    }

    fn decides_like(self, other: Self) -> bool {
        // Some fields describe only the running broker and do not affect startup. They get fixed
        // values, so that the comparison ignores them.
        let start = |known: Self| ReleaseBehavior {
            release: self,
            searches_by_base: false,
            reads_from_base: false,
            coordinator: GroupCoordinatorBehavior::Shards,
            ..known.recovery_behavior()
        };
        let rules = |known: Self| {
            let number = known.version_number();
            rules::ALL.iter().filter(move |rule| rule.is_in(number))
        };
        let ids = |known| rules(known).map(|rule| rule.id);
        start(self) == start(other) && ids(self).eq(ids(other))
    }
}

impl SupportedRelease {
    /// Returns the flags and modes that describe how this release's recovery behaves.
    pub(crate) fn recovery_behavior(self) -> ReleaseBehavior {
        let behavior = match self {
            Self::R0_8_2 => KAFKA_0_8,
            Self::R0_9_0 => KAFKA_0_9,
            Self::R0_10_0_0 => KAFKA_0_10_0_0,
            Self::R0_10_0 => KAFKA_0_10_0,
            Self::R0_10_1 => KAFKA_0_10_1,
            Self::R0_10_2_1 => KAFKA_0_10_2_1,
            Self::R0_10_2 => KAFKA_0_10,
            Self::R0_11_0_0 => KAFKA_0_11_0_0,
            Self::R0_11_0 => KAFKA_0_11,
            Self::R1_0_2 => KAFKA_1_0,
            Self::R1_1_0 => KAFKA_1_1_0,
            Self::R1_1_1 => KAFKA_1_1,
            Self::R2_0_0 => KAFKA_2_0_0,
            Self::R2_0_1 => KAFKA_2_0,
            Self::R2_1_0 => KAFKA_2_1_0,
            Self::R2_1_1 => KAFKA_2_1,
            Self::R2_2_1 | Self::R2_2_2 => KAFKA_2_2,
            Self::R2_3_1 => KAFKA_2_3,
            Self::R2_4_0 => KAFKA_2_4,
            Self::R2_5_1 => KAFKA_2_5,
            Self::R2_6_0 => KAFKA_2_6_0,
            Self::R2_6_3 => KAFKA_2_6,
            Self::R2_7_2 => KAFKA_2_7,
            Self::R2_8_2 => KAFKA_2_8,
            Self::R3_0_2 => KAFKA_3_0,
            Self::R3_1_2 => KAFKA_3_1,
            Self::R3_2_0 => KAFKA_3_2_0,
            Self::R3_4_1 => KAFKA_3_4,
            Self::R3_5_2 => KAFKA_3_5,
            Self::R3_6_2 => KAFKA_3_6,
            Self::R3_7_2 => KAFKA_3_7,
            Self::R3_9_2 => KAFKA_3_9,
            Self::R4_0_2 => KAFKA_4_0,
            Self::R4_3_2 => KAFKA_4_3,
            Self::R4_4_0 => KAFKA_4_4,
        };
        ReleaseBehavior {
            release: self,
            ..behavior
        }
    }
}

/// The behaviour of Kafka 2.8. Every other release below is described by how it differs from
/// another one.
const KAFKA_2_8: ReleaseBehavior = ReleaseBehavior {
    release: SupportedRelease::R2_8_2,
    legacy: None,
    read_mode: SegmentReadMode::BatchesWithLenientZstd,
    offset_index_mode: OffsetIndexMode::LastWithWarmSection,
    producer_quirks: ProducerQuirks {
        counts_own_transactions: false,
        counts_sequences: false,
        truncates_overwritten_snapshot: false,
        empty_marker_throws: false,
        replay_snapshots: ReplaySnapshotPolicy::Complete,
        keeps_one_batch: false,
        bad_snapshot_is_fatal: false,
        loads_placeholder_batch: false,
        reads_each_segment_to_offset: false,
    },
    empty_log_begins_at_log_start: true,
    epoch_loading: LeaderEpochLoadingMode::OneByOne,
    split_leaves_deleted_files: false,
    tolerates_invalid_utf8: false,
    knows_future: true,
    takes_directories_offline: true,
    reads_end_of_deleted: false,
    removes_shutdown_file_after_loading: false,
    advances_recovery_point: false,
    clears_state_with_segments: true,
    checks_max_message_size: false,
    replicated_batch_limit: None,
    has_unlimited_retention: true,
    swap_handling: SwapFileHandling::Recovered,
    epochs_begin_at_first_segment: true,
    epochs_from_rebuilds: false,
    renames_deleted_snapshots: false,
    renames_snapshots_of_emptied_log: false,
    index_mmap_timing: IndexMmapTiming::Lazy,
    first_epoch: 0,
    replays_segments_in_isolation: false,
    ends_empty_transactions: false,
    producer_hash_table: ProducerHashTableKind::Scala2_13,
    markers_keep_producers: true,
    logs_every_missing_index: true,
    bad_number_is_malformed: true,
    continues_after_storage_exception: false,
    reads_check_offline: false,
    searches_by_base: false,
    reads_from_base: false,
    reads_only_first_version_byte: true,
    checks_index_interval_per_batch: false,
    always_flushes: false,
    clean_shutdown_content: "",
    metadata_topic: Some("@metadata"),
    defers_epoch_checkpoint: false,
    knows_remote_cache: false,
    knows_stray: false,
    renames_strays: false,
    has_local_log_start: false,
    coordinator: GroupCoordinatorBehavior::Manager,
};

const KAFKA_3_0: ReleaseBehavior = ReleaseBehavior {
    renames_snapshots_of_emptied_log: true,
    bad_number_is_malformed: true,
    ..KAFKA_3_1
};

const KAFKA_3_1: ReleaseBehavior = ReleaseBehavior {
    logs_every_missing_index: true,
    continues_after_storage_exception: false,
    ..KAFKA_3_4
};

const KAFKA_3_2_0: ReleaseBehavior = ReleaseBehavior {
    continues_after_storage_exception: false,
    ..KAFKA_3_4
};

const KAFKA_3_4: ReleaseBehavior = ReleaseBehavior {
    producer_hash_table: ProducerHashTableKind::Scala2_13,
    read_mode: SegmentReadMode::BatchesWithLenientZstd,
    knows_remote_cache: false,
    coordinator: GroupCoordinatorBehavior::Manager,
    ..KAFKA_3_5
};

const KAFKA_3_5: ReleaseBehavior = ReleaseBehavior {
    knows_stray: false,
    ..KAFKA_3_6
};

const KAFKA_3_6: ReleaseBehavior = ReleaseBehavior {
    clean_shutdown_content: "",
    defers_epoch_checkpoint: false,
    renames_strays: false,
    ..KAFKA_3_9
};

const KAFKA_3_7: ReleaseBehavior = ReleaseBehavior {
    defers_epoch_checkpoint: false,
    ..KAFKA_3_9
};

const KAFKA_3_9: ReleaseBehavior = ReleaseBehavior {
    producer_hash_table: ProducerHashTableKind::Java,
    read_mode: SegmentReadMode::Batches,
    swap_handling: SwapFileHandling::Renamed,
    epochs_begin_at_first_segment: false,
    epochs_from_rebuilds: true,
    renames_deleted_snapshots: true,
    logs_every_missing_index: false,
    bad_number_is_malformed: false,
    continues_after_storage_exception: true,
    reads_check_offline: true,
    checks_index_interval_per_batch: true,
    always_flushes: true,
    clean_shutdown_content: r#"{"version":0,"brokerEpoch":-1}"#,
    metadata_topic: Some("__cluster_metadata"),
    defers_epoch_checkpoint: true,
    knows_remote_cache: true,
    knows_stray: true,
    renames_strays: true,
    has_local_log_start: true,
    coordinator: GroupCoordinatorBehavior::ManagerSkippingUnknown,
    ..KAFKA_2_8
};

const KAFKA_4_0: ReleaseBehavior = ReleaseBehavior {
    searches_by_base: false,
    ..KAFKA_4_3
};

const KAFKA_4_3: ReleaseBehavior = ReleaseBehavior {
    searches_by_base: true,
    reads_from_base: true,
    coordinator: GroupCoordinatorBehavior::Shards,
    ..KAFKA_3_9
};

const KAFKA_4_4: ReleaseBehavior = ReleaseBehavior {
    reads_only_first_version_byte: false,
    ..KAFKA_4_3
};

const KAFKA_2_7: ReleaseBehavior = ReleaseBehavior {
    removes_shutdown_file_after_loading: true,
    advances_recovery_point: true,
    clears_state_with_segments: false,
    metadata_topic: None,
    replays_segments_in_isolation: true,
    ends_empty_transactions: true,
    ..KAFKA_2_8
};

const KAFKA_2_6: ReleaseBehavior = ReleaseBehavior {
    epoch_loading: LeaderEpochLoadingMode::FileUnchecked,
    ..KAFKA_2_7
};

const KAFKA_2_6_0: ReleaseBehavior = ReleaseBehavior {
    first_epoch: 1,
    ..KAFKA_2_6
};

const KAFKA_2_5: ReleaseBehavior = ReleaseBehavior {
    index_mmap_timing: IndexMmapTiming::LazyOrOnClose,
    // This is the default of 2.4.1, which shares these rules. That of 2.5 is 5% higher.
    replicated_batch_limit: Some(1_000_012),
    ..KAFKA_2_6_0
};

const KAFKA_2_4: ReleaseBehavior = ReleaseBehavior {
    markers_keep_producers: false,
    producer_quirks: ProducerQuirks {
        loads_placeholder_batch: true,
        ..KAFKA_2_5.producer_quirks
    },
    ..KAFKA_2_5
};

const KAFKA_2_3: ReleaseBehavior = ReleaseBehavior {
    producer_hash_table: ProducerHashTableKind::Scala2_12,
    producer_quirks: ProducerQuirks {
        reads_each_segment_to_offset: true,
        ..KAFKA_2_4.producer_quirks
    },
    ..KAFKA_2_4
};

const KAFKA_2_2: ReleaseBehavior = ReleaseBehavior {
    index_mmap_timing: IndexMmapTiming::Eager,
    ..KAFKA_2_3
};

const KAFKA_2_1: ReleaseBehavior = ReleaseBehavior {
    empty_log_begins_at_log_start: false,
    producer_quirks: ProducerQuirks {
        counts_own_transactions: true,
        ..KAFKA_2_2.producer_quirks
    },
    ..KAFKA_2_2
};

const KAFKA_2_1_0: ReleaseBehavior = ReleaseBehavior {
    first_epoch: 0,
    producer_quirks: ProducerQuirks {
        counts_sequences: true,
        ..KAFKA_2_1.producer_quirks
    },
    ..KAFKA_2_1
};

const KAFKA_2_0: ReleaseBehavior = ReleaseBehavior {
    read_mode: SegmentReadMode::BatchesWithoutZstd,
    offset_index_mode: OffsetIndexMode::Last,
    tolerates_invalid_utf8: true,
    producer_quirks: ProducerQuirks {
        truncates_overwritten_snapshot: true,
        ..KAFKA_2_1_0.producer_quirks
    },
    coordinator: GroupCoordinatorBehavior::PerCommitExpiry,
    ..KAFKA_2_1_0
};

const KAFKA_2_0_0: ReleaseBehavior = ReleaseBehavior {
    epoch_loading: LeaderEpochLoadingMode::Appended,
    split_leaves_deleted_files: true,
    producer_quirks: ProducerQuirks {
        empty_marker_throws: true,
        ..KAFKA_2_0.producer_quirks
    },
    ..KAFKA_2_0
};

const KAFKA_1_1: ReleaseBehavior = ReleaseBehavior {
    offset_index_mode: OffsetIndexMode::First,
    producer_quirks: ProducerQuirks {
        replay_snapshots: ReplaySnapshotPolicy::WithoutLogEnd,
        ..KAFKA_2_0_0.producer_quirks
    },
    ..KAFKA_2_0_0
};

const KAFKA_1_1_0: ReleaseBehavior = ReleaseBehavior {
    read_mode: SegmentReadMode::BatchesOfAnySize,
    ..KAFKA_1_1
};

const KAFKA_1_0: ReleaseBehavior = ReleaseBehavior {
    index_mmap_timing: IndexMmapTiming::EagerRebuildingMissing,
    knows_future: false,
    ..KAFKA_1_1_0
};

const KAFKA_0_11: ReleaseBehavior = ReleaseBehavior {
    takes_directories_offline: false,
    reads_end_of_deleted: true,
    advances_recovery_point: false,
    producer_quirks: ProducerQuirks {
        replay_snapshots: ReplaySnapshotPolicy::WithoutLast,
        keeps_one_batch: true,
        ..KAFKA_1_0.producer_quirks
    },
    ..KAFKA_1_0
};

const KAFKA_0_11_0_0: ReleaseBehavior = ReleaseBehavior {
    producer_quirks: ProducerQuirks {
        bad_snapshot_is_fatal: true,
        ..KAFKA_0_11.producer_quirks
    },
    ..KAFKA_0_11
};

const LEGACY_0_10: LegacyReleaseBehavior = LegacyReleaseBehavior {
    rebuilds_missing_index: true,
    has_time_index: true,
    creates_empty_time_index: true,
    deleted: DeletedDirParsing::ToLastDot,
    checks_size_first: true,
    swap_replaces_covered_segments: true,
    checks_indexes_before_recovery: true,
    bad_checkpoint_is_fatal: false,
};

const KAFKA_0_10: ReleaseBehavior = ReleaseBehavior {
    legacy: Some(LEGACY_0_10),
    read_mode: SegmentReadMode::Messages,
    offset_index_mode: OffsetIndexMode::First,
    tolerates_invalid_utf8: true,
    takes_directories_offline: false,
    checks_max_message_size: true,
    replicated_batch_limit: KAFKA_2_4.replicated_batch_limit,
    removes_shutdown_file_after_loading: true,
    metadata_topic: None,
    coordinator: GroupCoordinatorBehavior::PerCommitExpiry,
    ..KAFKA_2_8
};

const KAFKA_0_10_2_1: ReleaseBehavior = ReleaseBehavior {
    legacy: Some(LegacyReleaseBehavior {
        deleted: DeletedDirParsing::ToFirstDot,
        ..LEGACY_0_10
    }),
    read_mode: SegmentReadMode::MessagesAcceptingTruncation,
    ..KAFKA_0_10
};

const LEGACY_0_10_1: LegacyReleaseBehavior = LegacyReleaseBehavior {
    creates_empty_time_index: false,
    deleted: DeletedDirParsing::Unknown,
    ..LEGACY_0_10
};

const KAFKA_0_10_1: ReleaseBehavior = ReleaseBehavior {
    legacy: Some(LEGACY_0_10_1),
    read_mode: SegmentReadMode::MessagesUntilShortLength,
    ..KAFKA_0_10
};

const LEGACY_0_10_0: LegacyReleaseBehavior = LegacyReleaseBehavior {
    rebuilds_missing_index: false,
    has_time_index: false,
    checks_size_first: false,
    ..LEGACY_0_10_1
};

const KAFKA_0_10_0: ReleaseBehavior = ReleaseBehavior {
    legacy: Some(LEGACY_0_10_0),
    read_mode: SegmentReadMode::MessagesOfOneMagic,
    coordinator: GroupCoordinatorBehavior::OffsetsAndGroups,
    ..KAFKA_0_10_1
};

const KAFKA_0_10_0_0: ReleaseBehavior = ReleaseBehavior {
    legacy: Some(LEGACY_0_10_0),
    read_mode: SegmentReadMode::MessagesWithLazyV0,
    coordinator: GroupCoordinatorBehavior::OffsetsAndGroups,
    ..KAFKA_0_10_1
};

const KAFKA_0_9: ReleaseBehavior = ReleaseBehavior {
    legacy: Some(LEGACY_0_10_0),
    read_mode: SegmentReadMode::LazyV0Messages,
    coordinator: GroupCoordinatorBehavior::OffsetsAndGroups,
    ..KAFKA_0_10_1
};

const KAFKA_0_8: ReleaseBehavior = ReleaseBehavior {
    has_unlimited_retention: false,
    legacy: Some(LegacyReleaseBehavior {
        rebuilds_missing_index: true,
        swap_replaces_covered_segments: false,
        checks_indexes_before_recovery: false,
        bad_checkpoint_is_fatal: true,
        ..LEGACY_0_10_0
    }),
    read_mode: SegmentReadMode::EagerV0Messages,
    coordinator: GroupCoordinatorBehavior::Offsets,
    ..KAFKA_0_10_1
};

/// How a release reads a segment file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SegmentReadMode {
    /// From 3.5: record batches of all formats.
    Batches,
    /// 2.1 to 3.4: record batches. The zstd library ignores a few bytes after the last frame.
    BatchesWithLenientZstd,
    /// 1.1.1 and 2.0: record batches, without zstd.
    BatchesWithoutZstd,
    /// 0.11 to 1.1.0: record batches, without zstd. A size near 2 GiB passes the bounds check, and
    /// reading that batch fails startup.
    BatchesOfAnySize,
    /// 0.10.2.2: v0 and v1 messages.
    Messages,
    /// 0.10.2.0 and 0.10.2.1: messages. A truncated compressed stream counts as complete.
    MessagesAcceptingTruncation,
    /// 0.10.1: messages. A length below the minimum silently ends the segment.
    MessagesUntilShortLength,
    /// 0.10.0.1: like 0.10.1, and the messages in a wrapper must have the wrapper's magic.
    MessagesOfOneMagic,
    /// 0.10.0.0: like 0.10.0.1, but a v0 wrapper is decompressed lazily.
    MessagesWithLazyV0,
    /// 0.9: like 0.10.0.0, with v0 messages only.
    LazyV0Messages,
    /// 0.8: like 0.9, but reading the first message of a wrapper decompresses all of them.
    EagerV0Messages,
}

impl SegmentReadMode {
    /// Returns true if the release predates record batches and reads only v0 and v1 messages.
    pub fn is_legacy(self) -> bool {
        self.stops_at_undersized_message()
            || matches!(self, Self::Messages | Self::MessagesAcceptingTruncation)
    }

    /// Returns true if a length below the minimum ends the segment without an error.
    pub fn stops_at_undersized_message(self) -> bool {
        matches!(
            self,
            Self::MessagesUntilShortLength
                | Self::MessagesOfOneMagic
                | Self::MessagesWithLazyV0
                | Self::LazyV0Messages
                | Self::EagerV0Messages
        )
    }

    /// Returns true if the release reads record batches but does not support zstd.
    pub fn lacks_zstd(self) -> bool {
        matches!(self, Self::BatchesWithoutZstd | Self::BatchesOfAnySize)
    }
}

/// Describes Kafka to the broker-independent code, for example by its name and the name of its
/// clean shutdown file.
pub static BROKER_INFO: BrokerInfo = BrokerInfo {
    name: "Kafka",
    log: LogEntryKind::Records,
    rebuilds_entries: false,
    stop_file: Some(layout::CLEAN_SHUTDOWN_FILE),
};

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::versions::release::ReleaseRuleSet as _;

    #[test]
    fn an_unlisted_release_uses_the_nearest_earlier_rules() {
        let rules = |version: &str| Release::parse(version).unwrap().known.name();
        assert_eq!(rules("kafka-3.4.1"), "3.4.1");
        assert_eq!(rules("3.6.0"), "3.5.2");
        assert_eq!(rules("0.8.2.9"), "0.8.2.2");
        assert_eq!(rules("0.10.2.0"), "0.10.2.1");
        assert_eq!(rules("2.2.0"), "2.1.1");
        let is_proved = |version: &str| Release::parse(version).unwrap().is_proved();
        assert!(!is_proved("3.9.9") && is_proved("3.6.0") && is_proved("kafka-4.4.0"));
    }

    #[test]
    fn a_release_without_known_rules_is_refused() {
        assert!(Release::parse("kafka-0.7.0").is_err());
        assert!(Release::parse("kafka-new").is_err());
    }
}
