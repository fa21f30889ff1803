//! Lists the segments in remote storage, from the partitions of `__remote_log_metadata` on this
//! node. Remote storage itself is never contacted.

use super::offset_set::OffsetSet;
use crate::format::remote_record::{RemoteContents, RemoteState, decode_remote_record};
use crate::history::read_topic_id;
use crate::survey::intact_batches::for_each_intact_record;
use crate::topics::REMOTE_METADATA_TOPIC;
use std::collections::BTreeMap;
use storescope_bytes::store::{ReadError, Store, StorePath};

/// What the metadata shows about one tiered partition.
#[derive(Default)]
pub(crate) struct RemoteLog {
    /// The folder of the metadata partition that has its records.
    pub metadata_dir: Option<StorePath>,
    /// The segments, by their id.
    segments: BTreeMap<String, (RemoteState, RemoteContents)>,
}

impl RemoteLog {
    /// Returns the segments in `state`.
    pub fn segments(&self, state: RemoteState) -> impl Iterator<Item = &RemoteContents> + Clone {
        let segments = self.segments.values().filter(move |(own, _)| *own == state);
        segments.map(|(_, contents)| contents)
    }

    /// Returns the offsets that are in remote storage, or that the broker has deleted from it.
    pub fn known_offsets(&self) -> OffsetSet {
        let states = [RemoteState::Copied, RemoteState::Deleted];
        offsets_of(states.into_iter().flat_map(|state| self.segments(state)))
    }
}

/// Returns the offsets that `segments` contain.
pub(crate) fn offsets_of<'s>(segments: impl Iterator<Item = &'s RemoteContents>) -> OffsetSet {
    let mut offsets = OffsetSet::default();
    for segment in segments {
        offsets.add(segment.offsets.start, segment.offsets.end.saturating_sub(1));
    }
    offsets
}

/// Returns the remote log of each partition that the metadata mentions, by the partition's folder.
/// The segments of an earlier topic with the same name are left out.
pub(crate) fn read_remote_logs(store: &Store) -> Result<BTreeMap<StorePath, RemoteLog>, ReadError> {
    let mut by_topic_id: BTreeMap<(StorePath, String), RemoteLog> = BTreeMap::new();
    for_each_intact_record(store, REMOTE_METADATA_TOPIC, &mut |metadata_dir, record| {
        let Some(record) = record.value.as_deref().and_then(decode_remote_record) else {
            return;
        };
        let dir = StorePath::new(&format!("{}-{}", record.topic, record.partition));
        let log = by_topic_id.entry((dir, record.topic_id)).or_default();
        log.metadata_dir.get_or_insert_with(|| metadata_dir.clone());
        if let Some(contents) = record.contents {
            (log.segments).insert(record.segment_id, (record.state, contents));
        } else if let Some((state, _)) = log.segments.get_mut(&record.segment_id) {
            *state = record.state;
        }
    })?;
    let mut logs = BTreeMap::new();
    for ((dir, topic_id), log) in by_topic_id {
        if read_topic_id(store, &dir)?.is_none_or(|own| own == topic_id) {
            logs.insert(dir, log);
        }
    }
    Ok(logs)
}
