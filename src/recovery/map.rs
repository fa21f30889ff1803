//! The store as a map: files and lanes on the log's offset axis, at any step. [`StoreMap::at`] replays the changes of a trace; it is
//! the only way a view learns where things stand, so what is drawn at a step is what the steps up to it did.

pub use super::lane::{Lane, LaneKind};
use super::rule::Kind;
use super::trace::{Change, LaneEnd, LaneMove, Mark, Trace};
use crate::store::StorePath;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A file as it was dropped, or made by the broker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MapFile {
    pub path: StorePath,
    pub lane: usize,
    /// The offset its name gives: in the log, or in the queue in bytes.
    pub start: i64,
    pub size: u64,
}

/// Before the first step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StoreMap {
    pub lanes: Vec<Lane>,
    pub files: Vec<MapFile>,
    /// Log offset and store time of messages seen, rising by offset: the second axis.
    pub clock: Vec<(i64, i64)>,
    /// Log offsets past the log's new end that hold data: what the ledger counts as cut.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dirty: Vec<(i64, i64)>,
}

impl StoreMap {
    /// With the lane of the log, and nothing on it.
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

/// A file at a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileNow {
    pub file: MapFile,
    /// Where the broker will write next.
    pub wrote: u64,
    pub deleted: bool,
    pub created: bool,
}

/// A stretch of the log axis in one lane, and how it came about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stretch {
    pub from: i64,
    pub to: i64,
    pub entries: i64,
    pub how: LaneMove,
}

/// A lane at a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LaneNow {
    pub lane: Lane,
    pub end: LaneEnd,
    pub known: bool,
    pub rebuilt: i64,
    pub cut: i64,
    pub stretches: Vec<Stretch>,
}

/// A verified or filler range of log offsets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogRange {
    pub from: i64,
    pub to: i64,
    pub messages: u64,
    pub filler: bool,
}

/// Where everything stands after a step.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MapNow {
    pub files: Vec<FileNow>,
    pub lanes: Vec<LaneNow>,
    pub log: Vec<LogRange>,
    pub marks: BTreeMap<Mark, Option<i64>>,
    /// The start came to its end: what it has not read it will not read.
    pub is_over: bool,
}

impl StoreMap {
    /// The map after step `number` of the trace; 0 is the store as dropped.
    pub fn at(&self, trace: &Trace, number: u32) -> MapNow {
        let mut now = MapNow {
            files: self
                .files
                .iter()
                .map(|file| FileNow {
                    file: file.clone(),
                    wrote: file.size,
                    deleted: false,
                    created: false,
                })
                .collect(),
            lanes: self.lanes.iter().map(LaneNow::unread).collect(),
            ..MapNow::default()
        };
        now.replay(trace, 0, number);
        now
    }

    /// The same out of a map that stands after step `done`, if that is known: who goes forward replays only the steps in between.
    pub fn bring(&self, now: &mut MapNow, done: Option<u32>, trace: &Trace, number: u32) {
        match done.filter(|done| *done <= number) {
            Some(done) => now.replay(trace, done, number),
            None => *now = self.at(trace, number),
        }
    }

    /// The store as it lies there, before any start: with the ends of its queues and indexes and the times of its checkpoint, which the
    /// broker reads only as it goes.
    pub fn as_found(&self, trace: &Trace) -> MapNow {
        let mut found = self.at(trace, 0);
        for change in trace.steps.iter().flat_map(|step| &step.changes) {
            match change {
                Change::Lane {
                    lane,
                    from,
                    to,
                    how,
                } if found.lanes.get(*lane).is_some_and(|lane| !lane.known) => {
                    let end = if *how == LaneMove::Read { to } else { from };
                    found.apply(&Change::Lane {
                        lane: *lane,
                        from: LaneEnd::EMPTY,
                        to: *end,
                        how: LaneMove::Read,
                    });
                }
                Change::Mark { mark, .. } if mark.is_time() && !found.marks.contains_key(mark) => {
                    found.apply(change);
                }
                _ => {}
            }
        }
        found
    }
}

impl LaneNow {
    fn unread(lane: &Lane) -> Self {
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

impl MapNow {
    /// From the map after step `done` to that after step `number`.
    fn replay(&mut self, trace: &Trace, done: u32, number: u32) {
        let behind = |number| trace.steps.partition_point(|step| step.number <= number);
        let steps = trace.steps.get(behind(done)..behind(number));
        for change in steps.into_iter().flatten().flat_map(|step| &step.changes) {
            self.apply(change);
        }
        self.is_over = trace.steps.last().is_some_and(|last| {
            number >= last.number && !matches!(last.kind, Kind::Refuse | Kind::Hang)
        });
    }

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
            } => self.files.push(FileNow {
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
            Change::Verified { from, to, messages } => self.log.push(LogRange {
                from: *from,
                to: *to,
                messages: *messages,
                filler: false,
            }),
            Change::Filler { from, to } => self.log.push(LogRange {
                from: *from,
                to: *to,
                messages: 0,
                filler: true,
            }),
            Change::Mark { mark, to, .. } => {
                self.marks.insert(mark.clone(), *to);
            }
            Change::NewLane { lane } => self.lanes.push(LaneNow {
                known: true,
                ..LaneNow::unread(lane)
            }),
            Change::Lane {
                lane,
                from,
                to,
                how,
            } => {
                if let Some(lane) = self.lanes.get_mut(*lane) {
                    lane.move_end(*from, *to, *how);
                }
            }
        }
    }
}

impl LaneNow {
    fn move_end(&mut self, from: LaneEnd, to: LaneEnd, how: LaneMove) {
        let entries = to.entries.saturating_sub(from.entries);
        // It begins at the first message that is written again, and goes on from where it was.
        let goes_on = how == LaneMove::Rebuilt && self.rebuilt > 0;
        let from = if goes_on { self.end } else { from };
        match how {
            LaneMove::Read => {}
            LaneMove::Rebuilt => self.rebuilt = self.rebuilt.saturating_add(entries),
            LaneMove::Cut | LaneMove::Destroyed => self.cut = self.cut.saturating_sub(entries),
        }
        if how == LaneMove::Rebuilt && self.lane.log_start < 0 {
            self.lane.log_start = from.log_offset.max(0);
        }
        self.end = to;
        self.known = true;
        if how == LaneMove::Read && entries < 0 {
            return; // It counts from another number on; nothing was read.
        }
        let (low, high) = if from.log_offset <= to.log_offset {
            (from.log_offset, to.log_offset)
        } else {
            (to.log_offset, from.log_offset)
        };
        let start = self.lane.log_start.max(0);
        self.stretches.push(Stretch {
            from: if how == LaneMove::Read || low < 0 {
                start
            } else {
                low
            },
            to: high,
            entries: entries.saturating_abs(),
            how,
        });
    }
}
