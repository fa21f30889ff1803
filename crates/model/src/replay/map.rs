//! The store map: the model of a diagram that shows the log, the queues and the index files along
//! the log's offsets, at any step of a recovery.
//!
//! Views get the state at a step only from [`StoreMap::at`], which replays the trace. A diagram
//! therefore shows exactly what the steps did.

pub use super::lane::{Lane, LaneKind};
use super::rule::StepKind;
pub use super::scanned_ranges::LogRange;
use super::scanned_ranges::ScannedRanges;
use super::trace::{Change, LaneEnd, LaneMove, Mark, Trace};
use rpds::Vector;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::StorePath;

/// A file in the store diagram. It either comes from the input or is created by the broker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MapFile {
    pub path: StorePath,
    pub lane: usize,
    /// The offset in the file's name: a log offset, or a byte offset within its queue.
    pub start: i64,
    pub size: u64,
}

/// The model of the store diagram: the log, queues, index files and their files on disk, before the
/// first step of recovery.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StoreMap {
    pub lanes: Vec<Lane>,
    pub files: Vec<MapFile>,
    /// Samples of log offset and store time in offset order, for the time axis.
    pub clock: Vec<(i64, i64)>,
    /// The ranges after the recovered end of the log that still contain data. They are reported as
    /// truncated bytes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dirty: Vec<(i64, i64)>,
}

impl StoreMap {
    /// Yields the log files of the input.
    pub fn log_files(&self) -> impl Iterator<Item = &MapFile> {
        let is_log = |lane: usize| {
            self.lanes
                .get(lane)
                .is_some_and(|it| it.kind == LaneKind::Log)
        };
        self.files.iter().filter(move |file| is_log(file.lane))
    }

    /// Creates a store diagram whose only row is the log.
    pub fn with_log(name: &str, log_start: i64) -> Self {
        Self {
            lanes: vec![Lane {
                kind: LaneKind::Log,
                name: name.to_owned(),
                log_start,
            }],
            ..Self::default()
        }
    }
}

/// The state of a file at some step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileState {
    pub file: MapFile,
    /// The position at which the broker will write next.
    pub wrote: u64,
    pub deleted: bool,
    pub created: bool,
}

/// A range of log offsets that the entries of a queue or an index file point to, and what recovery
/// did to those entries.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EntryLogRange {
    pub from: i64,
    pub to: i64,
    pub entries: i64,
    pub how: LaneMove,
}

/// The state of a lane (the log, a queue or an index file) after some step of the recovery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LaneState {
    pub lane: Lane,
    pub end: LaneEnd,
    /// True once recovery has created the lane or set its end.
    pub known: bool,
    /// The number of entries that recovery has rebuilt.
    pub rebuilt: i64,
    /// The number of entries that recovery has truncated or deleted.
    pub cut: i64,
    /// The ranges of the log whose entries recovery has read or changed, in step order.
    pub stretches: Vec<EntryLogRange>,
}

/// The numbers of rebuilt and truncated entries, summed over all queues or over all index files.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RebuiltAndTruncatedCounts {
    pub rebuilt: i64,
    pub cut: i64,
}

/// The state of the store's files, queues and scanned log ranges after some recovery step. Cloning
/// is cheap however many files there are.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StoreStateAtStep {
    pub files: Vector<FileState>,
    pub lanes: Vector<LaneState>,
    pub of_queues: RebuiltAndTruncatedCounts,
    pub of_index: RebuiltAndTruncatedCounts,
    pub log: ScannedRanges,
    pub marks: BTreeMap<Mark, Option<i64>>,
    /// True once the startup has finished. Log ranges that are still unread at that point will
    /// never be read.
    pub is_over: bool,
    /// True for the store before any recovery, as [`StoreMap::as_found`] gives it.
    pub is_as_found: bool,
}

/// How far the log, the queues and the index files are written, according to the files themselves.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskExtents {
    /// The log offset after which the log files have only zeros.
    pub log_end: i64,
    /// The end of each queue and index file, by its index in [`StoreMap::lanes`].
    pub lanes: Vec<(usize, LaneEnd)>,
}

impl StoreMap {
    /// Returns the state after step `number` of the trace. Step 0 is the input store.
    pub fn at(&self, trace: &Trace, number: u32) -> StoreStateAtStep {
        let mut now = StoreStateAtStep::default();
        now.complete(self);
        now.replay(trace, 0, number);
        now
    }

    /// Returns the state of the store before recovery, including the ends of its queues and indexes
    /// and its checkpoint times. The state at step 0 lacks these values, because the broker reads
    /// them only in later steps.
    pub fn as_found(&self, trace: &Trace) -> StoreStateAtStep {
        let mut state = self.at(trace, 0);
        state.is_as_found = true;
        // The first change to each lane or time shows the value that it had in the input.
        for change in trace.steps.iter().flat_map(|step| &step.changes) {
            match *change {
                Change::Lane {
                    lane,
                    from,
                    to,
                    how,
                } if state.lanes.get(lane).is_some_and(|lane| !lane.known) => {
                    let original_end = if how == LaneMove::Read { to } else { from };
                    state.move_lane_end(lane, LaneEnd::EMPTY, original_end, LaneMove::Read);
                }
                Change::Mark { ref mark, .. }
                    if mark.is_time() && !state.marks.contains_key(mark) =>
                {
                    state.apply(change);
                }
                _ => {}
            }
        }
        state
    }
}

impl LaneState {
    fn not_yet_read(lane: &Lane) -> Self {
        Self {
            lane: lane.clone(),
            end: LaneEnd::EMPTY,
            known: false,
            rebuilt: 0,
            cut: 0,
            stretches: Vec::new(),
        }
    }
}

impl StoreStateAtStep {
    /// Adds the files and diagram rows of `map` that this state does not have yet. It must be
    /// called before any step is replayed.
    pub fn complete(&mut self, map: &StoreMap) {
        let files = map.files.iter().skip(self.files.len());
        self.files.extend(files.map(|file| FileState {
            file: file.clone(),
            wrote: file.size,
            deleted: false,
            created: false,
        }));
        let lanes = map.lanes.iter().skip(self.lanes.len());
        self.lanes.extend(lanes.map(LaneState::not_yet_read));
    }

    /// Ends the log files at `extents`, and the lanes that recovery has not read.
    pub fn set_extents(&mut self, extents: &DiskExtents) {
        for index in 0..self.files.len() {
            let is_log = |file| self.kind_of(file) == Some(LaneKind::Log);
            if self.files.get(index).is_some_and(is_log)
                && let Some(state) = self.files.get_mut(index)
            {
                let written = pos_of(extents.log_end.saturating_sub(state.file.start));
                state.wrote = written.min(state.file.size);
            }
        }
        for &(lane, end) in &extents.lanes {
            if self.lanes.get(lane).is_some_and(|lane| !lane.known) {
                self.move_lane_end(lane, LaneEnd::EMPTY, end, LaneMove::Read);
            }
        }
    }

    /// Returns whether a file belongs to the log, a queue or an index.
    pub fn kind_of(&self, file: &FileState) -> Option<LaneKind> {
        self.lanes.get(file.file.lane).map(|lane| lane.lane.kind)
    }

    /// Advances the state from after step `done` to after step `number`.
    pub fn replay(&mut self, trace: &Trace, done: u32, number: u32) {
        let steps = trace.between(done, number);
        for change in steps.iter().flat_map(|step| &step.changes) {
            self.apply(change);
        }
        self.is_over = trace.steps.last().is_some_and(|last| {
            number >= last.number && !matches!(last.kind, StepKind::Refuse | StepKind::Hang)
        });
    }

    /// Applies one change to the state. Changes must come in the order of the trace, because they
    /// refer to files and lanes by index. A change to one that the state lacks is ignored.
    pub fn apply(&mut self, change: &Change) {
        match change {
            Change::Wrote { file, to, .. } => {
                if let Some(file) = self.files.get_mut(*file) {
                    file.wrote = *to;
                }
            }
            Change::Deleted { file } => {
                if let Some(file) = self.files.get_mut(*file) {
                    file.deleted = true;
                }
            }
            Change::Created {
                path,
                lane,
                start,
                size,
            } => self.files.push_back_mut(FileState {
                file: MapFile {
                    path: path.clone(),
                    lane: *lane,
                    start: *start,
                    size: *size,
                },
                wrote: 0,
                deleted: false,
                created: true,
            }),
            Change::Verified { from, to, messages } => self.log.add(LogRange {
                from: *from,
                to: *to,
                messages: *messages,
                filler: false,
            }),
            Change::Filler { from, to } => self.log.add(LogRange {
                from: *from,
                to: *to,
                messages: 0,
                filler: true,
            }),
            Change::Mark { mark, to, .. } => {
                self.marks.insert(mark.clone(), *to);
            }
            Change::NewLane { lane } => self.lanes.push_back_mut(LaneState {
                known: true,
                ..LaneState::not_yet_read(lane)
            }),
            Change::Lane {
                lane,
                from,
                to,
                how,
            } => self.move_lane_end(*lane, *from, *to, *how),
        }
    }

    /// Moves the end of the lane at `index`, and updates the totals for its kind of lane.
    fn move_lane_end(&mut self, index: usize, from: LaneEnd, to: LaneEnd, how: LaneMove) {
        let Some(lane) = self.lanes.get_mut(index) else {
            return;
        };
        let totals = match lane.lane.kind {
            LaneKind::Queue => &mut self.of_queues,
            LaneKind::Index => &mut self.of_index,
            LaneKind::Log => &mut RebuiltAndTruncatedCounts::default(),
        };
        lane.move_end(from, to, how, totals);
    }
}

impl LaneState {
    /// Moves the end of this lane, and records the affected entries here and in `totals`.
    fn move_end(
        &mut self,
        from: LaneEnd,
        to: LaneEnd,
        how: LaneMove,
        totals: &mut RebuiltAndTruncatedCounts,
    ) {
        let entry_delta = to.entries.saturating_sub(from.entries);
        // The first rebuild of a queue or index file starts at the first rebuilt message. A later
        // rebuild continues from the current end.
        let continues_rebuild = how == LaneMove::Rebuilt && self.rebuilt > 0;
        let range_start = if continues_rebuild { self.end } else { from };
        self.end = to;
        self.known = true;
        match how {
            // The entries were only renumbered, so no range was read.
            LaneMove::Read if entry_delta < 0 => return,
            LaneMove::Read => {}
            LaneMove::Rebuilt => {
                self.rebuilt = self.rebuilt.saturating_add(entry_delta);
                totals.rebuilt = totals.rebuilt.saturating_add(entry_delta);
                // An empty lane has a negative start, and now begins at the rebuilt entries.
                if self.lane.log_start < 0 {
                    self.lane.log_start = range_start.log_offset.max(0);
                }
            }
            LaneMove::Cut | LaneMove::Destroyed => {
                let removed_entries = from.entries.saturating_sub(to.entries);
                self.cut = self.cut.saturating_add(removed_entries);
                totals.cut = totals.cut.saturating_add(removed_entries);
            }
        }
        let range = EntryLogRange {
            from: range_start.log_offset.min(to.log_offset),
            to: range_start.log_offset.max(to.log_offset),
            entries: entry_delta.saturating_abs(),
            how,
        };
        self.record_range(range, continues_rebuild);
    }

    /// Appends `range`. If it continues a rebuild that ended at its start, the two are merged.
    fn record_range(&mut self, mut range: EntryLogRange, continues_rebuild: bool) {
        if continues_rebuild
            && let Some(last) = self.stretches.last_mut()
            && last.how == range.how
            && last.to == range.from
        {
            last.to = range.to;
            last.entries = last.entries.saturating_add(range.entries);
            return;
        }
        // A negative log offset is the end of an empty lane.
        if range.how == LaneMove::Read || range.from < 0 {
            range.from = self.lane.log_start.max(0);
        }
        self.stretches.push(range);
    }
}
