//! Reads a partition as one of several replicas. Replicas have the same batches, but each rolls and
//! compacts its own segments.

use super::read_if_present;
use super::splice::Partition;
use crate::analysis::absent::lost_start;
use crate::contents::walk::requested_release;
use crate::format::checkpoint;
use crate::format::compression::Codec;
use crate::format::layout;
use crate::history::{History, compacted_to, read_topic_id};
use crate::open::cluster::read_node_id;
use crate::open::cluster_image::ClusterImage;
use crate::open::leader_epochs::read_leader_epochs;
use crate::open::replicas::NodeReplicationState;
use crate::release::SegmentReadMode;
use crate::startup::batches::BatchReader;
use crate::survey::offset_evidence::{KnownOffsetRange, OffsetEvidence, scan_offsets};
use crate::survey::repair_traces::{codec_of, original_of_padded};
use crate::survey::runs::intact_batch_at;
use crate::survey::segments::{InputSegment, input_segments};
use crate::topics;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::replication::{
    self, EpochStarts, LogFiles, Splice, end_of, epoch_at,
};
use storescope_model::broker::salvage::{
    LogCopies, LogEntry, LogEntryIterator, LogEntryOrDamage, LogGap, LogReplica, LogReplicationInfo,
};
use storescope_model::broker::staging::Staging;
use storescope_model::contents::filter::{Filter, TextPattern};
use storescope_model::edit::Edit;
use storescope_model::result::effects::ReplicationRole;

struct PartitionReplica {
    dir: StorePath,
    /// The files in `dir`.
    files: Store,
    epochs: EpochStarts,
    segments: Vec<InputSegment>,
    read_mode: SegmentReadMode,
    info: LogReplicationInfo,
    topic_id: Option<String>,
}

/// Returns this node's copy of each partition, for comparison with other replicas.
/// A partition that is assigned to this node but has no folder counts as an empty copy.
pub(super) fn read_partition_replicas(
    store: &Store,
    options: &RecoveryOptions,
) -> Result<LogCopies, ReadError> {
    let read_mode = requested_release(options).recovery_behavior().read_mode;
    let image = ClusterImage::read_past_damage(store)?;
    let replicas = NodeReplicationState::from_image(store, options, image.as_ref());
    let retired = History::read(store, image.as_ref())?.retired;
    let dirs = assigned_and_present_partitions(store, image.as_ref(), &retired);
    let cleaner_offsets = read_checkpoint_offsets(store, layout::CLEANER_OFFSETS)?;
    let log_starts = read_checkpoint_offsets(store, layout::LOG_START_OFFSETS)?;
    let high_watermarks = read_checkpoint_offsets(store, layout::REPLICATION_OFFSETS)?;
    let mut copies = LogCopies::new();
    for dir in dirs {
        // The node will replace an earlier topic of the same name with an empty log.
        let (segments, topic_id) = match retired.contains(&dir) {
            true => (Vec::new(), None),
            false => (
                input_segments(store, read_mode, &dir)?,
                read_topic_id(store, &dir)?,
            ),
        };
        let log_start = log_starts.get(dir.as_str()).copied().unwrap_or(0);
        let is_metadata = dir.as_str() == layout::METADATA_DIR;
        let info = LogReplicationInfo {
            start: segments
                .first()
                .map_or(0, |first| first.base.max(log_start)),
            compacted_to: compacted_to(store, &dir, cleaner_offsets.get(dir.as_str()).copied()),
            lost_from: lost_start(store, &dir, log_start),
            is_elected: true,
            is_follower: replicas.partition_replication(&dir) == ReplicationRole::Follower,
            is_metadata,
            user_topics: image
                .as_ref()
                .filter(|_| is_metadata)
                .map(count_user_topics),
            confirmed_to: high_watermarks.get(dir.as_str()).copied().unwrap_or(0),
            ..LogReplicationInfo::default()
        };
        let replica = PartitionReplica {
            dir: dir.clone(),
            files: store.only_folder(&dir),
            epochs: if retired.contains(&dir) {
                Vec::new()
            } else {
                let epochs = read_leader_epochs(store, &dir)?.into_iter();
                epochs.map(|(epoch, at)| (epoch.into(), at)).collect()
            },
            segments,
            read_mode,
            info,
            topic_id,
        };
        copies.insert(dir.to_string(), Box::new(replica));
    }
    Ok(copies)
}

fn count_user_topics(image: &ClusterImage) -> usize {
    let names = image.partitions().map(|(topic, ..)| topic);
    names
        .filter(|topic| !topics::is_internal(topic))
        .collect::<BTreeSet<_>>()
        .len()
}

/// Returns the `-future` folders under the names of their partitions. A move between the disks of
/// one broker copies a partition's batches into such a folder.
pub(super) fn future_replicas(store: &Store) -> Option<Store> {
    let mut copies = Store::new(store.name());
    for dir in store
        .dirs()
        .filter(|dir| dir.name().ends_with(layout::FUTURE_DIR))
    {
        if let Some(name) = layout::parse_dir_name(dir.as_str(), &layout::DirSuffix::ALL) {
            let folder = StorePath::new(&name.topic_partition());
            for (path, file) in store.rooted_at(dir).files() {
                copies.insert(folder.join(path.as_str()), file.clone());
            }
        }
    }
    (!copies.is_empty()).then_some(copies)
}

/// Returns the folders of the partitions that the metadata assigns to this node or that exist.
fn assigned_and_present_partitions(
    store: &Store,
    image: Option<&ClusterImage>,
    retired: &BTreeSet<StorePath>,
) -> BTreeSet<StorePath> {
    let node = read_node_id(store);
    let assigned = image
        .into_iter()
        .flat_map(ClusterImage::partitions)
        .filter(|(.., partition)| node.is_some_and(|node| partition.replicas.contains(&node)))
        .map(|(topic, _, number, _)| StorePath::new(&format!("{topic}-{number}")));
    let present = store.dirs().filter(|dir| {
        !dir.as_str().contains('/') && layout::parse_dir_name(dir.as_str(), &[]).is_some()
    });
    let present = present.filter(|dir| !retired.contains(dir));
    assigned.chain(present.cloned()).collect()
}

/// Returns the offsets in the checkpoint file `name`, by partition. A missing or corrupt file gives
/// an empty map, so that the entire log is compared.
fn read_checkpoint_offsets(store: &Store, name: &str) -> Result<BTreeMap<String, i64>, ReadError> {
    let bytes = read_if_present(store, &StorePath::new(name))?;
    let Some(Ok(entries)) =
        bytes.map(|bytes| checkpoint::entries(&bytes, checkpoint::offset_entry))
    else {
        return Ok(BTreeMap::new());
    };
    let entries = entries.into_iter();
    Ok(entries
        .map(|(topic, partition, offset)| (format!("{topic}-{partition}"), offset))
        .collect())
}

impl LogReplica for PartitionReplica {
    fn replication_info(&self) -> LogReplicationInfo {
        self.info
    }

    fn unique_log_id(&self) -> Option<&str> {
        self.topic_id.as_deref()
    }

    fn read_entries(&self) -> Result<LogEntryIterator<'_>, ReadError> {
        self.read_from_file(0)
    }

    fn log_files(&self) -> Option<&dyn LogFiles> {
        Some(self)
    }

    fn edits_to_fill_gap(
        &self,
        gap: &LogGap,
        source: &Store,
    ) -> Result<Option<Vec<Edit>>, ReadError> {
        let entries = gap.entries.iter();
        let pieces = entries.map(|entry| (entry.offset, entry.place.clone()));
        replication::edits_to_fill_gap((self, &self.files), gap, pieces, source)
    }
}

impl LogFiles for PartitionReplica {
    fn folder(&self) -> StorePath {
        self.dir.clone()
    }

    fn files(&self) -> Vec<(i64, StorePath)> {
        let segments = self.segments.iter();
        segments
            .map(|segment| (segment.base, segment.path.clone()))
            .collect()
    }

    fn read_from_file(&self, first: usize) -> Result<LogEntryIterator<'_>, ReadError> {
        let segments = self.segments.get(first..).unwrap_or_default();
        let scanned = scan_offsets(segments, self.read_mode, &mut drop)?;
        // The scan lists the damage of a compacted log separately.
        let mut destroyed = scanned.uncounted.into_iter().peekable();
        let items = scanned.runs.into_iter().flat_map(move |run| {
            let mut damage = None;
            while destroyed
                .next_if(|range| range.first < run.first_range.first)
                .is_some()
            {
                damage = Some(Ok(LogEntryOrDamage::Damage));
            }
            let ranges = run.ranges(segments, self.read_mode);
            damage
                .into_iter()
                .chain(ranges.map(|range| to_entry_or_damage(range?, self)))
        });
        Ok(Box::new(items))
    }

    fn entries_at(&self, place: &Location) -> Result<Vec<LogEntry>, ReadError> {
        let InputSegment { path, file, .. } = InputSegment::at_path(&self.segments, &place.file)?;
        let mut position = place.offset;
        let mut batches =
            BatchReader::new(&**file, path, position, end_of(place)).with_read_mode(self.read_mode);
        let mut entries = Vec::new();
        while let Some(intact) = intact_batch_at(&mut batches, path, position)? {
            position = intact.batch.end();
            if let LogEntryOrDamage::Entry(entry) =
                to_entry_or_damage(intact.into_offset_range(path), self)?
            {
                entries.push(entry);
            }
        }
        Ok(entries)
    }

    fn recorded_epochs(&self) -> EpochStarts {
        self.epochs.clone()
    }

    fn user_messages(&self, offsets: Range<i64>) -> Option<Filter> {
        let name = layout::parse_dir_name(self.dir.as_str(), &[])?;
        let partition = i64::from(name.partition);
        (!topics::is_internal(&name.topic)).then(|| Filter {
            topic: Some(TextPattern::new(&name.topic)),
            queue: Some(partition..=partition),
            queue_offset: Some(offsets.start..=offsets.end.saturating_sub(1)),
            ..Filter::default()
        })
    }

    fn splice(&self, splice: &Splice<'_>, staging: &mut Staging) -> Result<(), ReadError> {
        let partition = Partition {
            dir: &self.dir,
            files: &self.files,
            segments: &self.segments,
            epochs: &self.epochs,
        };
        partition.splice(splice, staging)
    }
}

/// Converts a range of offsets to the form in which replicas are compared. A range counts as
/// damage unless an intact batch states its offsets. A field that the header lacks counts as 0.
fn to_entry_or_damage(
    range: KnownOffsetRange,
    log: &PartitionReplica,
) -> Result<LogEntryOrDamage, ReadError> {
    let OffsetEvidence::Batch(path, batch) = &range.evidence else {
        return Ok(LogEntryOrDamage::Damage);
    };
    let header = &batch.header;
    let end = range.last.saturating_add(1);
    let (crc, record_count, epoch) = if batch.is_v2() {
        let epoch = header.leader_epoch().unwrap_or(0);
        (header.crc(), header.count().map_or(0, i64::from), epoch)
    } else {
        // A legacy message has neither a record count nor a leader epoch.
        (header.legacy_crc(), end.saturating_sub(range.first), 0)
    };
    let user_records = if batch.is_control() { 0 } else { record_count };
    let (mut crc, mut size) = (crc.unwrap_or(0), batch.size);
    // A batch that a repair has padded still equals the one on the other replicas.
    if codec_of(batch) == Some(Codec::Gzip) {
        let file = &InputSegment::at_path(&log.segments, path)?.file;
        if let Some(original) = original_of_padded(&**file, path, batch)? {
            (crc, size) = (original.crc, original.size.into());
        }
    }
    Ok(LogEntryOrDamage::Entry(LogEntry {
        offset: range.first,
        end,
        messages: pos_of(user_records),
        // The hash has the size in its upper half and the checksum in its lower half.
        hash: u64::from(crc) | size.wrapping_shl(u32::BITS),
        // The checksum does not cover the leader epoch, so that is compared separately.
        unprotected_hash: epoch.cast_unsigned().into(),
        epoch: epoch.into(),
        time_ms: header.max_timestamp().unwrap_or(0),
        // A marker from a repair is a filler only if it lacks the epoch that every real batch has.
        is_filler: batch.is_written_by_repair() && (epoch < 0 || !batch.is_control()),
        is_suspect: epoch_at(&log.epochs, range.first)
            .is_some_and(|known| known != i64::from(epoch)),
        place: Location::before(path, batch.position, batch.size),
    }))
}
