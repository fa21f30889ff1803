//! The store diagram as a table, with the exact numbers of every file, queue, index and named
//! offset at one recovery step.

pub use super::timeline::MAX_TABLE_ROWS;

use super::step_changes;
use super::timeline::TimelineLayout;
use storescope_model::replay::map::{LaneKind, StoreStateAtStep};
use storescope_model::result::outcome::Fate;

/// The table row of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileLine {
    /// True if the selected step changed the file.
    pub changed: bool,
    pub lane: String,
    pub path: String,
    pub start: i64,
    pub size: u64,
    pub wrote: u64,
    pub deleted: bool,
    pub created: bool,
    /// What recovery finally does to the file. It may be unknown for a file that recovery creates.
    pub fate: Option<Fate>,
}

/// The table row of a queue or an index, with its last entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LaneLine {
    pub changed: bool,
    pub kind: LaneKind,
    pub name: String,
    pub known: bool,
    pub entries: i64,
    pub log_offset: i64,
    pub rebuilt: i64,
    pub cut: i64,
}

/// The table row of a named offset or timestamp, such as processOffset.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MarkLine {
    pub changed: bool,
    pub name: String,
    pub value: Option<i64>,
}

/// The store's state at one recovery step as a table. It lists a limited number of files, queues
/// and indexes with their total counts, and all named offsets such as processOffset.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MapTable {
    pub all_files: usize,
    pub all_lanes: usize,
    pub files: Vec<FileLine>,
    pub lanes: Vec<LaneLine>,
    pub marks: Vec<MarkLine>,
}

/// Builds the table for the state `now`, and flags the rows that differ from `before`.
pub fn table(
    layout: &TimelineLayout,
    before: &StoreStateAtStep,
    now: &StoreStateAtStep,
    max_rows: usize,
) -> MapTable {
    let marks = now.marks.iter().map(|(mark, value)| MarkLine {
        changed: before.marks.get(mark) != Some(value),
        name: mark.0.to_string(),
        value: *value,
    });
    MapTable {
        all_files: now.files.len(),
        // `lanes` has one item for the log besides the queues and indexes. Do not count that item,
        // because the table lists the log as files.
        all_lanes: now.lanes.len().saturating_sub(1),
        files: file_lines(layout, before, now).take(max_rows).collect(),
        lanes: lane_lines(before, now).take(max_rows).collect(),
        marks: marks.collect(),
    }
}

fn file_lines(
    layout: &TimelineLayout,
    before: &StoreStateAtStep,
    now: &StoreStateAtStep,
) -> impl Iterator<Item = FileLine> {
    now.files.iter().enumerate().map(|(index, state)| {
        let lane = now.lanes.get(state.file.lane);
        FileLine {
            changed: before.files.get(index) != Some(state),
            lane: lane.map_or_else(String::new, |lane| lane.lane.name.clone()),
            path: state.file.path.as_str().to_owned(),
            start: state.file.start,
            size: state.file.size,
            wrote: state.wrote,
            deleted: state.deleted,
            created: state.created,
            fate: layout.fates.get(index).copied().flatten(),
        }
    })
}

fn lane_lines(before: &StoreStateAtStep, now: &StoreStateAtStep) -> impl Iterator<Item = LaneLine> {
    now.lanes
        .iter()
        .enumerate()
        .filter(|(_, state)| state.lane.kind != LaneKind::Log)
        .map(|(index, state)| LaneLine {
            changed: step_changes::changed_range(before, now, index).is_some(),
            kind: state.lane.kind,
            name: state.lane.name.clone(),
            known: state.known,
            entries: state.end.entries,
            log_offset: state.end.log_offset,
            rebuilt: state.rebuilt,
            cut: state.cut,
        })
}

/// Returns the ID for what recovery does to a file. It is used in tests and in text keys such as
/// `fate.kept`.
pub fn fate_id(fate: Fate) -> &'static str {
    match fate {
        Fate::Kept => "kept",
        Fate::Cut => "cut",
        Fate::Deleted => "deleted",
        Fate::Created => "created",
        Fate::Changed => "changed",
        Fate::Ignored => "ignored",
        Fate::NotFollowed => "not-followed",
        Fate::Refused => "refused",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;

    #[test]
    fn the_table_matches_the_map_at_every_step() {
        let outcome = fixture::crashed_outcome();
        let layout = TimelineLayout::new(&outcome, &outcome.map.at(&outcome.trace, u32::MAX));
        for step in 0..=outcome.trace.steps.len() {
            let now = outcome.map.at(&outcome.trace, step as u32);
            let before = outcome
                .map
                .at(&outcome.trace, (step as u32).saturating_sub(1));
            let table = table(&layout, &before, &now, 99);
            assert_eq!(table.files.len(), now.files.len());
            assert_eq!(
                table.lanes.len(),
                now.lanes.len() - 1,
                "the log's row is its files"
            );
            let order_1 = table
                .lanes
                .iter()
                .find(|lane| lane.name == "Order/1")
                .unwrap();
            let entries = match step {
                0..=4 => 0,
                5..=13 => 16,
                _ => 15,
            };
            assert_eq!(table.files[2].changed, step == 13, "step {step}");
            assert_eq!(order_1.entries, entries, "step {step}");
            assert_eq!(order_1.changed, step == 5 || step == 14, "step {step}");
        }
    }
}
