//! Reads a partition as one of several replicas. Replicas have the same batches, but each rolls and
//! compacts its own segments.

use super::read_if_present;
use crate::broker::RecoveryOptions;
use crate::broker::salvage::{
    LogCopies, LogEntry, LogEntryIterator, LogEntryOrDamage, LogGap, LogReplica, LogReplicationInfo,
};
use crate::decode::num::{pos_of, u64_of};
use crate::kafka::analysis::losses;
use crate::kafka::analysis::offset_evidence::{
    InputSegment, KnownOffsetRange, OffsetEvidence, scan_known_offsets,
};
use crate::kafka::analysis::repair_traces::{codec_of, original_of_padded};
use crate::kafka::contents::walk::requested_release;
use crate::kafka::format::batch::HEADER_U64;
use crate::kafka::format::checkpoint;
use crate::kafka::format::compression::Codec;
use crate::kafka::format::layout;
use crate::kafka::history::{History, compacted_to, read_topic_id};
use crate::kafka::open::cluster::read_node_id;
use crate::kafka::open::cluster_image::ClusterImage;
use crate::kafka::open::replicas::NodeReplicationState;
use crate::kafka::release::SegmentReadMode;
use crate::model::Location;
use crate::model::edit::Edit;
use crate::model::result::effects::ReplicationRole;
use crate::store::{ReadError, Store, StorePath, read_range};
use std::collections::{BTreeMap, BTreeSet};

struct PartitionReplica {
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
    let newer = newer_image_of_other_nodes(store, image.as_ref())?;
    let (source, newest) = match &newer {
        Some((node, image)) => (*node, Some(image)),
        None => (store, image.as_ref()),
    };
    let retired = History::read(store, source, newest)?.retired;
    let dirs = assigned_and_present_partitions(store, newest, &retired);
    let cleaner_offsets = read_checkpoint_offsets(store, layout::CLEANER_OFFSETS)?;
    let log_starts = read_checkpoint_offsets(store, layout::LOG_START_OFFSETS)?;
    let high_watermarks = read_checkpoint_offsets(store, layout::REPLICATION_OFFSETS)?;
    let mut copies = LogCopies::new();
    for dir in dirs {
        // The node will replace an earlier topic of the same name with an empty log.
        let (segments, topic_id) = match retired.contains(&dir) {
            true => (Vec::new(), None),
            false => (
                losses::input_segments(store, read_mode, &dir)?,
                read_topic_id(store, &dir)?,
            ),
        };
        let log_start = log_starts.get(dir.as_str()).copied().unwrap_or(0);
        let info = LogReplicationInfo {
            start: segments
                .first()
                .map_or(0, |first| first.base.max(log_start)),
            compacted_to: compacted_to(store, &dir, cleaner_offsets.get(dir.as_str()).copied()),
            is_elected: true,
            is_follower: replicas.partition_replication(&dir) == ReplicationRole::Follower,
            is_metadata: dir.as_str() == layout::METADATA_DIR,
            confirmed_to: high_watermarks.get(dir.as_str()).copied().unwrap_or(0),
            ..LogReplicationInfo::default()
        };
        let replica = PartitionReplica {
            segments,
            read_mode,
            info,
            topic_id,
        };
        copies.insert(dir.to_string(), Box::new(replica));
    }
    Ok(copies)
}

/// Returns the other node with the newest metadata, if that is newer than this node's `own`.
fn newer_image_of_other_nodes<'s>(
    store: &'s Store,
    own: Option<&ClusterImage>,
) -> Result<Option<(&'s Store, ClusterImage)>, ReadError> {
    let mut newest = None;
    let mut known_end = own.map(|image| image.end);
    for replica in store.replicas.iter() {
        if let Some(image) = ClusterImage::read_past_damage(replica)?
            && Some(image.end) > known_end
        {
            known_end = Some(image.end);
            newest = Some((replica, image));
        }
    }
    Ok(newest)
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
        let runs = scan_known_offsets(&self.segments, self.read_mode, &mut drop)?.into_iter();
        Ok(Box::new(
            runs.flat_map(|run| run.ranges(&self.segments, self.read_mode))
                .map(|range| to_entry_or_damage(range?, &self.segments)),
        ))
    }

    /// Returns the edits that copy the batches missing in `gap` from the replica `source`. The
    /// offset and time indexes of each changed segment are deleted, which makes startup rebuild all
    /// three indexes. Returns `None` if the batches do not fit into this node's segments, or if
    /// `source` lacks one of their files.
    fn edits_to_fill_gap(
        &self,
        gap: &LogGap,
        source: &Store,
    ) -> Result<Option<Vec<Edit>>, ReadError> {
        let Some(writes) = self.read_missing_batches(gap, source)? else {
            return Ok(None);
        };
        let mut edits = Vec::new();
        for write in writes {
            let segment = write.segment;
            let end = write.position.saturating_add(u64_of(write.bytes.len()));
            let next_in_segment = gap
                .next
                .as_ref()
                .filter(|next| next.place.file == segment.path);
            if next_in_segment.is_some_and(|next| !fits_before(gap, end, next)) {
                return Ok(None);
            }
            // If no intact batch follows in this segment, the bytes after the copy are damage.
            if next_in_segment.is_none() && segment.file.size() > end {
                edits.push(Edit::Truncate {
                    path: segment.path.clone(),
                    length: end,
                });
            }
            edits.push(Edit::write(
                segment.path.clone(),
                write.position,
                write.bytes,
            ));
            edits.extend(index_paths(segment).map(Edit::delete));
        }
        Ok(Some(edits))
    }
}

/// Returns the paths of a segment's offset index and time index.
fn index_paths(segment: &InputSegment) -> [StorePath; 2] {
    let dir = segment.path.parent();
    [layout::INDEX, layout::TIME_INDEX].map(|extension| {
        layout::segment_file_path(&dir, segment.base, extension, layout::NO_SUFFIX)
    })
}

/// Batches from another replica, and the position in a segment where they belong.
struct SegmentWrite<'s> {
    segment: &'s InputSegment,
    position: u64,
    bytes: Vec<u8>,
}

impl PartitionReplica {
    /// Reads the batches of `gap` from the replica `source`, and groups them by this node's
    /// segments. Returns `None` if a batch belongs before the first segment, or if `source` lacks
    /// its file.
    fn read_missing_batches(
        &self,
        gap: &LogGap,
        source: &Store,
    ) -> Result<Option<Vec<SegmentWrite<'_>>>, ReadError> {
        let mut writes: Vec<SegmentWrite<'_>> = Vec::new();
        for entry in &gap.entries {
            let location = &entry.place;
            let segment = self
                .segments
                .iter()
                .rfind(|segment| segment.base <= entry.offset);
            let Some((segment, source_file)) = segment.zip(source.get(&location.file)) else {
                return Ok(None);
            };
            let batch = read_range(&**source_file, location.offset..location_end(location))
                .map_err(|error| error.in_file(location.file.as_str()))?;
            match writes.last_mut() {
                Some(write) if write.segment.path == segment.path => write.bytes.extend(batch),
                _ => writes.push(SegmentWrite {
                    segment,
                    position: gap_start_in_file(gap, &segment.path),
                    bytes: batch,
                }),
            }
        }
        Ok(Some(writes))
    }
}

fn gap_start_in_file(gap: &LogGap, path: &StorePath) -> u64 {
    match &gap.previous {
        Some(previous) if previous.place.file == *path => location_end(&previous.place),
        _ => 0,
    }
}

/// Returns true if the copied batches, which end at byte `end`, fit before the intact batch `next`.
///
/// The log of a lagging replica can end inside the gap. Its batches are still copied, and a filler
/// can then cover the rest, which that replica will fetch. Otherwise it would keep batches where
/// this node has a filler.
fn fits_before(gap: &LogGap, end: u64, next: &LogEntry) -> bool {
    let copied_until = gap.entries.last().map(|last| last.end);
    let leaves_offsets = copied_until.is_some_and(|offset| offset < next.offset);
    let leaves_room = end.saturating_add(HEADER_U64) <= next.place.offset;
    let entries = || gap.previous.iter().chain(&gap.entries);
    let is_contiguous = entries()
        .zip(entries().skip(1))
        .all(|(entry, following)| entry.end == following.offset);
    end == next.place.offset || leaves_offsets && leaves_room && is_contiguous
}

fn location_end(place: &Location) -> u64 {
    place.offset.saturating_add(place.length)
}

/// Converts a range of offsets to the form in which replicas are compared. A range counts as
/// damage unless an intact batch states its offsets. A field that the header lacks counts as 0.
fn to_entry_or_damage(
    range: KnownOffsetRange,
    segments: &[InputSegment],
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
        let file = &InputSegment::at_path(segments, path)?.file;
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
        place: Location::before(path, batch.position, batch.size),
    }))
}
