//! Which release decides what how. A release is a row of policies; no procedure asks for a version number.
//!
//! A row is a release that the real loader was run in, over the named scenarios and fresh seeds; `also` names others that did the same. One
//! that stands nowhere takes the nearest row below it, and the verdict says so.
//!
//! | release | what changed |
//! |---|---|
//! | 0.9 | a bad index is rebuilt, a bad checkpoint counts as empty: neither ends the start |
//! | 0.10.0.0 | v1 messages |
//! | 0.10.0.1 | a wrapper of v0 messages is unpacked whole, and one that is broken is damage; before, it ended the start |
//! | 0.10.1 | time indexes |
//! | 0.10.2.0 | `-delete` folders; a size below the smallest message is damage, not the end |
//! | 0.10.2.2 | they may be of a topic with a dot in its name |
//! | 0.11.0.0 | v2 batches, producers, leader epochs, log start |
//! | 0.11.0.1 | a producer snapshot that is cut off no longer ends the start |
//! | 1.0 | a directory may fail alone; five batches of each producer are known |
//! | 1.1.0 | `-future` folders; a missing index is made, and not built from the log |
//! | 1.1.1 | a size near 2 GiB no longer ends the start |
//! | 2.0.0 | an index is bad only if its last offset is below the base; segments whose offsets overflow are split |
//! | 2.0.1 | a leader epoch that goes back takes the later ones away |
//! | 2.1.0 | zstd |
//! | 2.1.1 | leader epoch 0 is not found again |
//! | 2.2.1 | a log that starts behind its end is emptied; an empty `-delete` folder ends the start |
//! | 2.2.2 | it does not |
//! | 2.3 | offset and time index are no longer looked at; a missing one is built anew |
//! | 2.4.0 | Scala 2.13: another order of producers in their snapshots |
//! | 2.4.1 | a producer is known by its markers too; one of an older epoch no longer ends the start |
//! | 2.6.0 | indexes that nobody asked are left alone |
//! | 2.6.1 | leader epoch 0 is found again |
//! | 2.7 | leader epochs in the file are looked at |
//! | 2.8 | the flag goes before loading; the recovery point stays; stray producer snapshots go; a transaction that began segments before is known |
//! | 3.0 | `.swap` files are renamed as they are; rebuilds tell epochs; snapshots of deleted segments are marked |
//! | 3.1 | not where all segments go |
//! | 3.2.0 | a missing index is told of only below the recovery point |
//! | 3.2.1 | a text file that cannot be read costs the directory, not the start |
//! | 3.5 | bytes behind a zstd stream are an error; the coordinator passes by what a newer one wrote; producers are kept in Java's table |
//! | 3.6.1 | `-stray` folders |
//! | 3.7 | the flag holds the broker's epoch |
//! | 3.8 | leader epochs that were cut are written behind the start |
//! | 4.0 | a state machine for each partition of `__consumer_offsets`; a read begins at its batch's base offset |
//! | 4.1 | offsets are looked for by base offset |
//! | 4.4 | both bytes of an aborted transaction's version count |

use super::format::layout;
use super::rules;
use crate::recovery::outcome::{Family, Holds};
use crate::recovery::release::{self, Row};

/// `3.9.2`, and the release whose rules are used for it.
pub type Release = release::Release<Known>;

/// The releases that have rules of their own, oldest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Known {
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

/// What becomes of `.swap` files, the result of a clean-up or split that a crash interrupted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SwapFiles {
    /// Checked like a segment that was never flushed, then put in the place of those it covers.
    Recovered,
    /// Those it covers are deleted, and it is renamed as it is.
    Renamed,
}

/// When the offset and time index of a segment are mapped: one that is missing is then made, and closing cuts it to its entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Indexes {
    /// As the segment is opened. Each is looked at before the walk, and deleted and built anew where it is bad; the offset index also where it
    /// was missing.
    AtOnceOrRebuilt,
    /// The same, but for one that was missing: it stays without entries.
    AtOnce,
    /// When somebody asks, at the latest as the segment is closed.
    ToClose,
    WhenAsked,
}

impl Indexes {
    pub fn are_checked(self) -> bool {
        matches!(self, Self::AtOnceOrRebuilt | Self::AtOnce)
    }
}

/// How a batch stands in the offset index, and how an offset is found there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Entries {
    /// By its first offset, cut to 32 bits without a look. An index whose last offset is the base counts as bad, and so does one with zeros at
    /// its end, as every crash leaves it.
    First,
    /// By its last offset. Where that does not fit the segment is split.
    Last,
    /// The same; the search tries the end first, where most reads are.
    LastFromEnd,
}

/// How leader epochs are read from their file, and what becomes of one that goes back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Epochs {
    /// All of the file are taken. One that is found and begins before the last is passed by.
    Appended,
    /// All of the file are taken. One that is found and goes back takes the later ones away.
    AsTheyStand,
    /// One that goes back takes the later ones away, also in the file.
    OneByOne,
}

/// What releases did otherwise with producers, the last ones first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct OldProducers {
    /// An aborted transaction is told with the first one that was open then, though it is the same producer's.
    pub waits_for_own: bool,
    /// How many offsets a batch has is told by its sequence numbers.
    pub counts_sequences: bool,
    /// A snapshot that is written over gets its new length.
    pub shortens_snapshots: bool,
    /// A control batch without records ends the start.
    pub empty_marker_throws: bool,
    pub replay: Replay,
    /// Of each producer its last batch is known, or its last marker.
    pub keeps_one_batch: bool,
    /// A snapshot that is cut off or of another version ends the start.
    pub bad_snapshot_refuses: bool,
    /// One that a snapshot knows no batch of has a batch without numbers.
    pub holds_no_batch_as_one: bool,
    /// Each segment is read up to the offset for which they are built, and not only the one that has it.
    pub reads_each_segment_to_offset: bool,
}

/// How the producers in front of a segment, and those of the whole log, are built.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Replay {
    /// With a snapshot at each segment, but none where it ends, be it in front of the segment or at the log's end.
    WithoutLast,
    /// The same with one in front of the segment.
    WithoutLogEnd,
    /// With snapshots at the last two segments and where it ends.
    Whole,
}

/// The hash table that producers are kept in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Table {
    Scala2_12,
    Scala2_13,
    Java,
}

/// What the releases do that know neither leaders' epochs nor producers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Old {
    /// An offset index that is missing is built from the log; else it stays without entries.
    pub rebuilds_missing_index: bool,
    pub has_time_index: bool,
    /// One that was missing has no room for entries until it is the last segment's.
    pub cuts_new_time_index: bool,
    pub deleted: DeletedNames,
    /// Looking for an offset, a size below the smallest message ends the start, and not only where it is passed.
    pub minds_size_first: bool,
    /// A swapped segment replaces those it covers; before, it was renamed to what it replaces.
    pub replaces_swapped: bool,
    /// Indexes are checked before the walk, and a bad one is rebuilt; before, behind it, and a bad one ended the start.
    pub checks_indexes_first: bool,
    /// A recovery point file that cannot be read ends the start.
    pub bad_checkpoint_refuses: bool,
}

/// Names of folders that end with `-delete`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DeletedNames {
    /// They name a partition like any, and that is no number.
    Unknown,
    /// The partition's name ends at the first dot: where the topic has one in its name, that ends the start.
    ToFirstDot,
    ToLastDot,
}

/// How a release's group coordinator reads `__consumer_offsets`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Coordinator {
    /// 0.8: positions alone; those that were read before damage stay.
    Offsets,
    /// 0.9 and 0.10.0: the same, and groups; each commit has its own end.
    OffsetsAndGroups,
    /// 0.10.1 to 2.0: where one record cannot be read, none counts.
    OwnEnds,
    /// From 2.1 on: they are kept for a time behind the group's last member.
    Manager,
    /// From 3.5 on it passes by what a newer release wrote.
    ManagerOfDowngrades,
    /// From 4.0 on a state machine for each partition; one that cannot be loaded serves nobody.
    Shards,
}

impl Coordinator {
    /// Whether it knows a kind of record, by the two bytes that its key begins with.
    pub fn knows(self, kind: i16) -> bool {
        match self {
            Self::Offsets => kind == 0,
            Self::Shards => (0..=23).contains(&kind),
            _ => (0..=2).contains(&kind),
        }
    }

    /// Whether positions that were read before damage stay.
    pub fn keeps_what_it_read(self) -> bool {
        matches!(self, Self::Offsets | Self::OffsetsAndGroups)
    }

    pub fn passes_unknown(self) -> bool {
        matches!(self, Self::ManagerOfDowngrades | Self::Shards)
    }

    /// The newest version of a commit or a group that it reads.
    pub fn newest_value(self) -> i16 {
        match self {
            Self::Offsets => 0,
            Self::OffsetsAndGroups | Self::OwnEnds => 1,
            Self::Manager => 3,
            Self::ManagerOfDowngrades | Self::Shards => 4,
        }
    }

    /// `offsets.retention.minutes` as it comes, in ms.
    pub fn retention(self) -> i64 {
        const DAY: i64 = 86_400_000;
        match self {
            Self::Offsets | Self::OffsetsAndGroups | Self::OwnEnds => DAY,
            _ => 7 * DAY,
        }
    }
}

/// What a release does its own way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Policy {
    /// Whose words its own log has: a procedure asks for what follows.
    pub release: Known,
    pub old: Option<Old>,
    pub reading: Reading,
    pub entries: Entries,
    pub old_producers: OldProducers,
    /// An empty log begins where the checkpoint file says that it starts; before, at 0.
    pub begins_at_log_start: bool,
    pub epochs: Epochs,
    /// A segment that is split while it is loaded leaves its files, to be deleted.
    pub split_leaves_files: bool,
    /// Bytes of a text file that are no text count as characters.
    pub reads_any_text: bool,
    /// `-future` folders.
    pub knows_future: bool,
    /// A directory that fails is given up; before, the start was.
    pub gives_up_directories: bool,
    /// A log that is to be deleted ends where it ends; else at 0.
    pub reads_end_of_deleted: bool,
    /// The flag goes once everything is loaded.
    pub flag_removed_after_loading: bool,
    /// Once the walk is over the recovery point is the log's end, damage or not; before and after it stays where it was.
    pub walk_moves_recovery_point: bool,
    /// Where all segments go because the log starts behind its end, leader epochs and producers go with them.
    pub empties_all_with_segments: bool,
    /// Messages larger than `max.message.bytes` end the walk.
    pub checks_largest: bool,
    pub swap: SwapFiles,
    /// The leader epochs are cut to the log start that holds after loading, not to the one in the checkpoint file.
    pub epochs_begin_at_first_segment: bool,
    /// A segment that is rebuilt for a missing index tells its leader epochs.
    pub epochs_from_rebuilds: bool,
    /// Producer snapshots of deleted segments get the suffix at once, not when the files are deleted.
    pub marks_snapshots: bool,
    /// The same where all segments go; else those snapshots are deleted.
    pub marks_all_snapshots: bool,
    pub indexes: Indexes,
    /// The first leader epoch that a check of a segment takes for one.
    pub first_epoch: i32,
    /// The producers in front of a checked segment are built as if each segment were the first.
    pub replays_by_segment: bool,
    /// A marker without records before it ends a transaction that began with it.
    pub ends_empty_transactions: bool,
    pub table: Table,
    /// A producer is known by its markers too; before, it was forgotten with its last record, and markers did not say when it was last heard
    /// of.
    pub markers_keep_producers: bool,
    /// A missing index is told of also where the walk would have rebuilt it.
    pub tells_every_missing_index: bool,
    /// A word that is no number makes a text file malformed; else it is an exception of its own.
    pub bad_number_is_malformed: bool,
    /// A text file of a partition that cannot be read marks the directory failed, and the other partitions are loaded; before, it
    /// ended the start.
    pub storage_exceptions_are_passed_by: bool,
    /// Reading a batch throws once the directory is marked failed.
    pub reads_check_offline: bool,
    /// An offset is looked for by the base offsets of batches, not by their last ones.
    pub searches_by_base: bool,
    /// A read begins at the base offset of the batch that it finds, not at the offset it was asked for.
    pub reads_from_base: bool,
    /// Of an aborted transaction's version the first of two bytes is read.
    pub reads_first_version_byte_alone: bool,
    /// Index entries of appended batches are made by the batch.
    pub index_by_batch: bool,
    /// A clean stop flushes also where the recovery point is the log's end.
    pub always_flushes: bool,
    /// What `.kafka_cleanshutdown` holds.
    pub flag: &'static str,
    /// The topic of KRaft's own log: the broker's loader leaves it to the controller's, so that it reads all folders' names before it loads
    /// any. Without it, a folder's name is read by the job that loads it.
    pub metadata_topic: Option<&'static str>,
    /// Leader epochs that were cut are written when loading is over.
    pub epochs_flush_later: bool,
    /// `remote-log-index-cache` beside the partitions' folders.
    pub knows_remote_cache: bool,
    /// `-stray` folders.
    pub knows_stray: bool,
    /// A partition without its topic's id gets such a name once the broker runs; before, KRaft's broker ended there.
    pub sets_strays_aside: bool,
    /// Topic id and local log start are part of the state.
    pub has_local_log_start: bool,
    pub coordinator: Coordinator,
}

impl Policy {
    /// Whether a segment whose offsets do not fit into its indexes is split.
    pub fn splits(&self) -> bool {
        self.entries != Entries::First
    }

    pub fn has_time_index(&self) -> bool {
        self.old.is_none_or(|old| old.has_time_index)
    }
}

impl release::Known for Known {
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

    fn row(self) -> Row {
        let row = |name, begins, also| Row { name, begins, also };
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
        // What is done once the broker runs is no part of a start.
        let start = |known: Self| Policy {
            release: self,
            searches_by_base: false,
            reads_from_base: false,
            coordinator: Coordinator::Shards,
            ..known.policy()
        };
        let rules = |known: Self| {
            let number = known.number();
            rules::ALL.iter().filter(move |rule| rule.is_in(number))
        };
        let ids = |known| rules(known).map(|rule| rule.id);
        start(self) == start(other) && ids(self).eq(ids(other))
    }
}

impl Known {
    pub(crate) fn policy(self) -> Policy {
        let of_2_8 = Policy {
            release: self,
            old: None,
            reading: Reading::BatchesByOldZstd,
            entries: Entries::LastFromEnd,
            old_producers: OldProducers {
                waits_for_own: false,
                counts_sequences: false,
                shortens_snapshots: false,
                empty_marker_throws: false,
                replay: Replay::Whole,
                keeps_one_batch: false,
                bad_snapshot_refuses: false,
                holds_no_batch_as_one: false,
                reads_each_segment_to_offset: false,
            },
            begins_at_log_start: true,
            epochs: Epochs::OneByOne,
            split_leaves_files: false,
            reads_any_text: false,
            knows_future: true,
            gives_up_directories: true,
            reads_end_of_deleted: false,
            flag_removed_after_loading: false,
            walk_moves_recovery_point: false,
            empties_all_with_segments: true,
            checks_largest: false,
            swap: SwapFiles::Recovered,
            epochs_begin_at_first_segment: true,
            epochs_from_rebuilds: false,
            marks_snapshots: false,
            marks_all_snapshots: false,
            indexes: Indexes::WhenAsked,
            first_epoch: 0,
            replays_by_segment: false,
            ends_empty_transactions: false,
            table: Table::Scala2_13,
            markers_keep_producers: true,
            tells_every_missing_index: true,
            bad_number_is_malformed: true,
            storage_exceptions_are_passed_by: false,
            reads_check_offline: false,
            searches_by_base: false,
            reads_from_base: false,
            reads_first_version_byte_alone: true,
            index_by_batch: false,
            always_flushes: false,
            flag: "",
            metadata_topic: Some("@metadata"),
            epochs_flush_later: false,
            knows_remote_cache: false,
            knows_stray: false,
            sets_strays_aside: false,
            has_local_log_start: false,
            coordinator: Coordinator::Manager,
        };
        let of_3_9 = Policy {
            table: Table::Java,
            reading: Reading::Batches,
            swap: SwapFiles::Renamed,
            epochs_begin_at_first_segment: false,
            epochs_from_rebuilds: true,
            marks_snapshots: true,
            tells_every_missing_index: false,
            bad_number_is_malformed: false,
            storage_exceptions_are_passed_by: true,
            reads_check_offline: true,
            index_by_batch: true,
            always_flushes: true,
            flag: r#"{"version":0,"brokerEpoch":-1}"#,
            metadata_topic: Some("__cluster_metadata"),
            epochs_flush_later: true,
            knows_remote_cache: true,
            knows_stray: true,
            sets_strays_aside: true,
            has_local_log_start: true,
            coordinator: Coordinator::ManagerOfDowngrades,
            ..of_2_8
        };
        let of_3_6 = Policy {
            flag: "",
            epochs_flush_later: false,
            sets_strays_aside: false,
            ..of_3_9
        };
        let of_3_5 = Policy {
            knows_stray: false,
            ..of_3_6
        };
        let of_3_4 = Policy {
            table: Table::Scala2_13,
            reading: Reading::BatchesByOldZstd,
            knows_remote_cache: false,
            coordinator: Coordinator::Manager,
            ..of_3_5
        };
        let of_3_1 = Policy {
            tells_every_missing_index: true,
            storage_exceptions_are_passed_by: false,
            ..of_3_4
        };
        let of_4_3 = Policy {
            searches_by_base: true,
            reads_from_base: true,
            coordinator: Coordinator::Shards,
            ..of_3_9
        };
        let of_2_7 = Policy {
            flag_removed_after_loading: true,
            walk_moves_recovery_point: true,
            empties_all_with_segments: false,
            metadata_topic: None,
            replays_by_segment: true,
            ends_empty_transactions: true,
            ..of_2_8
        };
        let of_2_6 = Policy {
            epochs: Epochs::AsTheyStand,
            ..of_2_7
        };
        let of_2_6_0 = Policy {
            first_epoch: 1,
            ..of_2_6
        };
        let of_2_5 = Policy {
            indexes: Indexes::ToClose,
            ..of_2_6_0
        };
        let of_2_4 = Policy {
            markers_keep_producers: false,
            old_producers: OldProducers {
                holds_no_batch_as_one: true,
                ..of_2_5.old_producers
            },
            ..of_2_5
        };
        let of_2_3 = Policy {
            table: Table::Scala2_12,
            old_producers: OldProducers {
                reads_each_segment_to_offset: true,
                ..of_2_4.old_producers
            },
            ..of_2_4
        };
        let of_2_2 = Policy {
            indexes: Indexes::AtOnce,
            ..of_2_3
        };
        let of_2_1 = Policy {
            begins_at_log_start: false,
            old_producers: OldProducers {
                waits_for_own: true,
                ..of_2_2.old_producers
            },
            ..of_2_2
        };
        let of_2_1_0 = Policy {
            first_epoch: 0,
            old_producers: OldProducers {
                counts_sequences: true,
                ..of_2_1.old_producers
            },
            ..of_2_1
        };
        let of_2_0 = Policy {
            reading: Reading::BatchesWithoutZstd,
            entries: Entries::Last,
            reads_any_text: true,
            old_producers: OldProducers {
                shortens_snapshots: true,
                ..of_2_1_0.old_producers
            },
            coordinator: Coordinator::OwnEnds,
            ..of_2_1_0
        };
        let of_2_0_0 = Policy {
            epochs: Epochs::Appended,
            split_leaves_files: true,
            old_producers: OldProducers {
                empty_marker_throws: true,
                ..of_2_0.old_producers
            },
            ..of_2_0
        };
        let of_1_1 = Policy {
            entries: Entries::First,
            old_producers: OldProducers {
                replay: Replay::WithoutLogEnd,
                ..of_2_0_0.old_producers
            },
            ..of_2_0_0
        };
        let of_1_1_0 = Policy {
            reading: Reading::BatchesOfAnySize,
            ..of_1_1
        };
        let of_1_0 = Policy {
            indexes: Indexes::AtOnceOrRebuilt,
            knows_future: false,
            ..of_1_1_0
        };
        let of_0_11 = Policy {
            gives_up_directories: false,
            reads_end_of_deleted: true,
            walk_moves_recovery_point: false,
            old_producers: OldProducers {
                replay: Replay::WithoutLast,
                keeps_one_batch: true,
                ..of_1_0.old_producers
            },
            ..of_1_0
        };
        let old_of_0_10 = Old {
            rebuilds_missing_index: true,
            has_time_index: true,
            cuts_new_time_index: true,
            deleted: DeletedNames::ToLastDot,
            minds_size_first: true,
            replaces_swapped: true,
            checks_indexes_first: true,
            bad_checkpoint_refuses: false,
        };
        let of_0_10 = Policy {
            old: Some(old_of_0_10),
            reading: Reading::Messages,
            entries: Entries::First,
            reads_any_text: true,
            gives_up_directories: false,
            checks_largest: true,
            flag_removed_after_loading: true,
            metadata_topic: None,
            coordinator: Coordinator::OwnEnds,
            ..of_2_8
        };
        let old_of_0_10_1 = Old {
            cuts_new_time_index: false,
            deleted: DeletedNames::Unknown,
            ..old_of_0_10
        };
        let of_0_10_1 = Policy {
            old: Some(old_of_0_10_1),
            reading: Reading::MessagesToTheFirstShort,
            ..of_0_10
        };
        let old_of_0_10_0 = Old {
            rebuilds_missing_index: false,
            has_time_index: false,
            minds_size_first: false,
            ..old_of_0_10_1
        };
        match self {
            Self::R0_8_2 => Policy {
                old: Some(Old {
                    rebuilds_missing_index: true,
                    replaces_swapped: false,
                    checks_indexes_first: false,
                    bad_checkpoint_refuses: true,
                    ..old_of_0_10_0
                }),
                reading: Reading::UnpackedMessages,
                coordinator: Coordinator::Offsets,
                ..of_0_10_1
            },
            Self::R0_9_0 => Policy {
                old: Some(old_of_0_10_0),
                reading: Reading::OldestMessages,
                coordinator: Coordinator::OffsetsAndGroups,
                ..of_0_10_1
            },
            Self::R0_10_0_0 => Policy {
                old: Some(old_of_0_10_0),
                reading: Reading::MessagesOneByOneInV0,
                coordinator: Coordinator::OffsetsAndGroups,
                ..of_0_10_1
            },
            Self::R0_10_0 => Policy {
                old: Some(old_of_0_10_0),
                reading: Reading::MessagesOfOneMagic,
                coordinator: Coordinator::OffsetsAndGroups,
                ..of_0_10_1
            },
            Self::R0_10_1 => of_0_10_1,
            Self::R0_10_2_1 => Policy {
                old: Some(Old {
                    deleted: DeletedNames::ToFirstDot,
                    ..old_of_0_10
                }),
                reading: Reading::MessagesUpToCuts,
                ..of_0_10
            },
            Self::R0_10_2 => of_0_10,
            Self::R0_11_0_0 => Policy {
                old_producers: OldProducers {
                    bad_snapshot_refuses: true,
                    ..of_0_11.old_producers
                },
                ..of_0_11
            },
            Self::R0_11_0 => of_0_11,
            Self::R1_0_2 => of_1_0,
            Self::R1_1_0 => of_1_1_0,
            Self::R1_1_1 => of_1_1,
            Self::R2_0_0 => of_2_0_0,
            Self::R2_0_1 => of_2_0,
            Self::R2_1_0 => of_2_1_0,
            Self::R2_1_1 => of_2_1,
            Self::R2_2_1 | Self::R2_2_2 => of_2_2,
            Self::R2_3_1 => of_2_3,
            Self::R2_4_0 => of_2_4,
            Self::R2_5_1 => of_2_5,
            Self::R2_6_0 => of_2_6_0,
            Self::R2_6_3 => of_2_6,
            Self::R2_7_2 => of_2_7,
            Self::R2_8_2 => of_2_8,
            Self::R3_0_2 => Policy {
                marks_all_snapshots: true,
                bad_number_is_malformed: true,
                ..of_3_1
            },
            Self::R3_1_2 => of_3_1,
            Self::R3_2_0 => Policy {
                storage_exceptions_are_passed_by: false,
                ..of_3_4
            },
            Self::R3_4_1 => of_3_4,
            Self::R3_5_2 => of_3_5,
            Self::R3_6_2 => of_3_6,
            Self::R3_7_2 => Policy {
                epochs_flush_later: false,
                ..of_3_9
            },
            Self::R3_9_2 => of_3_9,
            Self::R4_0_2 => Policy {
                searches_by_base: false,
                ..of_4_3
            },
            Self::R4_3_2 => of_4_3,
            Self::R4_4_0 => Policy {
                reads_first_version_byte_alone: false,
                ..of_4_3
            },
        }
    }
}

/// How a release reads a segment's file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reading {
    /// From 3.5 on: batches of all formats.
    Batches,
    /// 2.1 to 3.4: the same; their zstd is silent about a few bytes behind its last frame.
    BatchesByOldZstd,
    /// 1.1.1 and 2.0: zstd is none of the codecs.
    BatchesWithoutZstd,
    /// 0.11 to 1.1.0: nor is it here, and a size near 2 GiB passes for one that fits. To read such a batch ends the start.
    BatchesOfAnySize,
    /// 0.10.2.2: messages.
    Messages,
    /// 0.10.2.0 and 0.10.2.1: the same; a packed stream that is cut off has ended.
    MessagesUpToCuts,
    /// 0.10.1: messages, and a length below the smallest is the end, without a word.
    MessagesToTheFirstShort,
    /// 0.10.0.1: the same; those in a wrapper must have its magic.
    MessagesOfOneMagic,
    /// 0.10.0.0: the same; a wrapper of v0 is unpacked as far as it is read.
    MessagesOneByOneInV0,
    /// 0.9: the same of v0 alone.
    OldestMessages,
    /// 0.8: there, to know the first message in a wrapper takes unpacking all.
    UnpackedMessages,
}

impl Reading {
    pub fn is_of_messages(self) -> bool {
        self.ends_at_short() || matches!(self, Self::Messages | Self::MessagesUpToCuts)
    }

    pub fn ends_at_short(self) -> bool {
        matches!(
            self,
            Self::MessagesToTheFirstShort
                | Self::MessagesOfOneMagic
                | Self::MessagesOneByOneInV0
                | Self::OldestMessages
                | Self::UnpackedMessages
        )
    }

    /// Of those that know batches.
    pub fn lacks_zstd(self) -> bool {
        matches!(self, Self::BatchesWithoutZstd | Self::BatchesOfAnySize)
    }
}

pub static FAMILY: Family = Family {
    name: "Kafka",
    log: Holds::Records,
    rebuilds_entries: false,
    stop_file: Some(layout::CLEAN_SHUTDOWN_FILE),
};

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recovery::release::Known as _;

    #[test]
    fn a_release_in_between_takes_the_rules_below_it() {
        let rules = |asked: &str| Release::parse(asked).unwrap().known.name();
        assert_eq!(rules("kafka-3.4.1"), "3.4.1");
        assert_eq!(rules("3.6.0"), "3.5.2");
        assert_eq!(rules("0.8.2.9"), "0.8.2.2");
        assert_eq!(rules("0.10.2.0"), "0.10.2.1");
        assert_eq!(rules("2.2.0"), "2.1.1");
        let is_proved = |asked: &str| Release::parse(asked).unwrap().is_proved();
        assert!(!is_proved("3.9.9") && is_proved("3.6.0") && is_proved("kafka-4.4.0"));
    }

    #[test]
    fn a_release_without_known_rules_is_refused() {
        assert!(Release::parse("kafka-0.7.0").is_err());
        assert!(Release::parse("kafka-new").is_err());
    }
}
