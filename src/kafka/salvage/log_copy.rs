//! Reads a partition as one of several replicas. Replicas have the same batches, but each rolls and
//! compacts its own segments.

use super::read_if_present;
use crate::broker::RecoveryOptions;
use crate::broker::salvage::{
    LogCopies, LogCopy, LogEntry, LogEntryIterator, LogEntryOrDamage, LogGap, LogReplicationInfo,
};
use crate::decode::num::{pos_of, u64_of};
use crate::kafka::analysis::losses;
use crate::kafka::analysis::offset_evidence::{
    InputSegment, KnownOffsetRange, OffsetEvidence, scan_known_offsets,
};
use crate::kafka::contents::walk::requested_release;
use crate::kafka::format::checkpoint;
use crate::kafka::format::layout;
use crate::kafka::open::cluster::read_node_id;
use crate::kafka::open::cluster_image::ClusterImage;
use crate::kafka::open::replicas::NodeReplicationState;
use crate::kafka::release::SegmentReadMode;
use crate::recovery::Location;
use crate::recovery::edit::{Edit, HexBytes};
use crate::recovery::result::effects::ReplicationRole;
use crate::store::{ReadError, Store, StorePath, read_range};
use std::collections::{BTreeMap, BTreeSet};

struct PartitionReplica {
    segments: Vec<InputSegment>,
    reading: SegmentReadMode,
    info: LogReplicationInfo,
    topic_id: Option<String>,
}

/// Returns this node's copy of each partition, for comparison with other replicas.
/// A partition that is assigned to this node but has no folder counts as an empty copy.
pub(super) fn read_partition_replicas(
    store: &Store,
    options: &RecoveryOptions,
) -> Result<LogCopies, ReadError> {
    let reading = requested_release(options).recovery_behavior().read_mode;
    let image = ClusterImage::read_past_damage(store)?;
    let (replicas, node) = (
        NodeReplicationState::from_image(store, options, image.as_ref()),
        read_node_id(store),
    );
    let assigned = image.iter().flat_map(ClusterImage::partitions);
    let assigned = assigned
        .filter(|(.., partition)| node.is_some_and(|node| partition.replicas.contains(&node)));
    let present = store.dirs().filter(|dir| {
        !dir.as_str().contains('/') && layout::parse_dir_name(dir.as_str(), &[]).is_some()
    });
    let dirs: BTreeSet<StorePath> = assigned
        .map(|(topic, _, number, _)| StorePath::new(&format!("{topic}-{number}")))
        .chain(present.cloned())
        .collect();
    let compacted = read_checkpoint_offsets(store, layout::CLEANER_OFFSETS)?;
    let deleted = read_checkpoint_offsets(store, layout::LOG_START_OFFSETS)?;
    let mut copies = LogCopies::new();
    for dir in dirs {
        let segments = losses::input_segments(store, reading, &dir)?;
        let offset =
            |offsets: &BTreeMap<String, i64>| offsets.get(dir.as_str()).copied().unwrap_or(0);
        let info = LogReplicationInfo {
            start: segments
                .first()
                .map_or(0, |first| first.base.max(offset(&deleted))),
            compacted_to: offset(&compacted),
            is_elected: true,
            is_follower: replicas.partition_replication(&dir) == ReplicationRole::Follower,
            is_metadata: dir.as_str() == layout::METADATA_DIR,
            ..LogReplicationInfo::default()
        };
        copies.insert(
            dir.to_string(),
            Box::new(PartitionReplica {
                segments,
                reading,
                info,
                topic_id: read_topic_id(store, &dir)?,
            }),
        );
    }
    Ok(copies)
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

/// Returns the id in a partition's `partition.metadata`. A corrupt file shows none, and recovery
/// reports it.
fn read_topic_id(store: &Store, dir: &StorePath) -> Result<Option<String>, ReadError> {
    let bytes = read_if_present(store, &dir.join(layout::PARTITION_METADATA))?;
    match bytes.map(|bytes| checkpoint::topic_id(&bytes, true)) {
        Some(Ok(id)) => Ok(Some(id)),
        Some(Err(_)) | None => Ok(None),
    }
}

impl LogCopy for PartitionReplica {
    fn info(&self) -> LogReplicationInfo {
        self.info
    }

    fn id(&self) -> Option<&str> {
        self.topic_id.as_deref()
    }

    fn items(&self) -> Result<LogEntryIterator<'_>, ReadError> {
        let runs = scan_known_offsets(&self.segments, self.reading, &mut drop)?.into_iter();
        Ok(Box::new(
            runs.flat_map(|run| run.ranges(&self.segments, self.reading))
                .map(|range| range.map(to_log_item)),
        ))
    }

    /// Returns the edits that copy the batches missing in `gap` from the replica `source`. The
    /// indexes of each changed segment are deleted, so that startup rebuilds them, including the
    /// transaction index.
    fn fill(&self, gap: &LogGap, source: &Store) -> Result<Option<Vec<Edit>>, ReadError> {
        let mut writes: Vec<(&InputSegment, u64, Vec<u8>)> = Vec::new();
        for entry in &gap.entries {
            let segment = self
                .segments
                .iter()
                .rfind(|segment| segment.base <= entry.offset);
            let Some((segment, file)) = segment.zip(source.get(&entry.place.file)) else {
                return Ok(None);
            };
            if writes
                .last()
                .is_none_or(|(last, ..)| last.path != segment.path)
            {
                let previous = gap
                    .previous
                    .as_ref()
                    .filter(|previous| previous.place.file == segment.path);
                writes.push((
                    segment,
                    previous.map_or(0, |previous| location_end(&previous.place)),
                    Vec::new(),
                ));
            }
            let batch = read_range(&**file, entry.place.offset..location_end(&entry.place));
            let batch = batch.map_err(|error| error.in_file(entry.place.file.as_str()))?;
            writes
                .last_mut()
                .into_iter()
                .for_each(|(.., bytes)| bytes.extend_from_slice(&batch));
        }
        let mut edits = Vec::new();
        for (segment, offset, bytes) in writes {
            let (path, end) = (
                segment.path.clone(),
                offset.saturating_add(u64_of(bytes.len())),
            );
            match gap.next.as_ref().filter(|next| next.place.file == path) {
                Some(next) if next.place.offset != end => return Ok(None),
                None if segment.file.size() > end => edits.push(Edit::Truncate {
                    path: path.clone(),
                    length: end,
                }),
                _ => {}
            }
            let indexes = [layout::INDEX, layout::TIME_INDEX]
                .map(|ending| layout::segment_file_path(&path.parent(), segment.base, ending, ""));
            edits.push(Edit::Write {
                path,
                offset,
                bytes: HexBytes(bytes),
            });
            edits.extend(indexes.map(Edit::delete));
        }
        Ok(Some(edits))
    }
}

fn location_end(place: &Location) -> u64 {
    place.offset.saturating_add(place.length)
}

/// Converts a range of offsets to the form in which replicas are compared. A range without a
/// batch counts as damage.
fn to_log_item(range: KnownOffsetRange) -> LogEntryOrDamage {
    let OffsetEvidence::Batch(path, batch) = &range.by else {
        return LogEntryOrDamage::Damage;
    };
    let (header, end) = (&batch.header, range.last.saturating_add(1));
    let (crc, epoch, records) = match batch.is_v2() {
        true => (
            header.crc(),
            header.leader_epoch().unwrap_or(0),
            header.count().map_or(0, i64::from),
        ),
        false => (header.legacy_crc(), 0, end.saturating_sub(range.first)),
    };
    LogEntryOrDamage::Entry(LogEntry {
        offset: range.first,
        end,
        messages: if batch.is_control() {
            0
        } else {
            pos_of(records)
        },
        hash: u64::from(crc.unwrap_or(0)) | batch.size.wrapping_shl(32),
        // The checksum covers everything else, except the offset and the length.
        unprotected_hash: epoch.cast_unsigned().into(),
        epoch: epoch.into(),
        time_ms: header.max_timestamp().unwrap_or(0),
        // Recognize a filler batch from a repair: it is empty or a marker, and lacks the leader
        // epoch that every real batch has.
        is_filler: epoch < 0 && (records == 0 || batch.is_control()),
        place: Location::before(path, batch.position, batch.size),
    })
}
