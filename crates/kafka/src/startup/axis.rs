//! Lays out the segments of all partitions end to end on one axis, measured in bytes, for the store
//! map (the diagram of the store's files). Offsets cannot serve as the axis, because each partition
//! has its own, and a batch of any size can hold one offset or thousands.

use super::load_log::PartitionLog;
use crate::format::layout;
use std::collections::BTreeMap;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::replay::map::{Lane, LaneKind, MapFile, StoreMap};
use storescope_model::replay::trace::{Change, LaneEnd, LaneMove};

/// The position of every segment file in the diagram of the store's files, where all segments are
/// drawn end to end on one byte axis.
#[derive(Default)]
pub(crate) struct SegmentDiagramLayout {
    before: StoreMap,
    /// For each segment file: its index in the diagram's file list, and the byte position at which
    /// it starts on the diagram's axis.
    files: BTreeMap<StorePath, (usize, i64)>,
    /// The index of each partition's row in the diagram of the store's files.
    lanes: BTreeMap<StorePath, usize>,
    bytes: u64,
}

impl SegmentDiagramLayout {
    /// Places the segment files of `store` end to end on the diagram's byte axis, in path order.
    pub fn new(store: &Store) -> Self {
        let mut diagram = Self {
            before: StoreMap::with_log(store.name(), 0),
            ..Self::default()
        };
        for (path, file) in store.files() {
            let is_in_folder = !path.parent().as_str().is_empty();
            if is_in_folder && path.as_str().ends_with(layout::LOG) {
                diagram.push_segment(path, file.size());
            }
        }
        diagram
    }

    /// Places a segment file at the end of the axis. The first segment of a partition also adds
    /// the partition's row.
    fn push_segment(&mut self, path: &StorePath, size: u64) {
        let dir = path.parent();
        let start = long_of(self.bytes);
        let map = &mut self.before;
        if !self.lanes.contains_key(&dir) {
            self.lanes.insert(dir.clone(), map.lanes.len());
            map.lanes.push(Lane {
                kind: LaneKind::Queue,
                name: dir.as_str().to_owned(),
                log_start: start,
            });
        }
        self.files.insert(path.clone(), (map.files.len(), start));
        map.files.push(MapFile {
            path: path.clone(),
            lane: 0,
            start,
            size,
        });
        self.bytes = self.bytes.saturating_add(size);
    }

    /// Returns the total size of all segments.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns the index of a segment file in the file list of the store diagram.
    pub fn file_index(&self, path: &StorePath) -> Option<usize> {
        self.files.get(path).map(|(no, _)| *no)
    }

    /// Returns the byte position at which a segment file starts in the diagram, where all segments
    /// are drawn end to end.
    pub fn segment_start_position(&self, path: &StorePath) -> Option<i64> {
        self.files.get(path).map(|(_, start)| *start)
    }

    /// Returns the updates to the store diagram that show a segment file being deleted.
    pub fn diagram_changes_for_deletion(&self, path: &StorePath) -> Vec<Change> {
        self.file_index(path)
            .map(|file| Change::Deleted { file })
            .into_iter()
            .collect()
    }

    /// Returns the updates to the store diagram that show a loaded partition: how many offsets it
    /// holds, and where its last segment ends.
    pub fn diagram_changes_for_load(&self, log: &PartitionLog) -> Vec<Change> {
        let Some(lane) = self.lanes.get(&log.dir) else {
            return Vec::new();
        };
        let end = log.segments.values().next_back().and_then(|segment| {
            let start = self.segment_start_position(&segment.path())?;
            Some(start.saturating_add(long_of(segment.size)))
        });
        vec![Change::Lane {
            lane: *lane,
            from: LaneEnd::EMPTY,
            to: LaneEnd {
                entries: log.log_end.saturating_sub(log.log_start),
                log_offset: end.unwrap_or(-1),
            },
            how: LaneMove::Read,
        }]
    }

    /// Returns the diagram of the store's files as they were before recovery, and leaves an empty
    /// diagram in its place.
    pub fn take_store_map(&mut self) -> StoreMap {
        std::mem::take(&mut self.before)
    }
}
