//! Lists the queues or index files that the user can browse.

use super::file_rows;
use storescope_model::Outcome;
use storescope_model::replay::map::{LaneKind, StoreStateAtStep};

/// A queue or an index file, with its numbers of entries if they are known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueueOrIndexSummary<'o> {
    pub name: &'o str,
    pub entries: Option<i64>,
    /// The number of entries that recovery truncates, or 0 if `entries` is unknown.
    pub cut: i64,
    /// The number of entries that recovery rebuilds, or 0 if `entries` is unknown.
    pub rebuilt: i64,
}

/// Returns the queues or the index files, depending on `kind`. They come from the state after
/// recovery. If that has none of this kind, as with Kafka's indexes, they come from the outcome's
/// list of files.
pub fn queue_or_index_summaries<'o>(
    outcome: &'o Outcome,
    final_state: &'o StoreStateAtStep,
    kind: LaneKind,
) -> Vec<QueueOrIndexSummary<'o>> {
    let summaries: Vec<_> = final_state
        .lanes
        .iter()
        .filter(|state| state.lane.kind == kind)
        .map(|state| QueueOrIndexSummary {
            name: &state.lane.name,
            entries: Some(state.end.entries),
            cut: state.cut,
            rebuilt: state.rebuilt,
        })
        .collect();
    if !summaries.is_empty() {
        return summaries;
    }
    outcome
        .files
        .iter()
        .filter(|file| file_rows::lane_of_role(&file.role) == Some(kind))
        .map(|file| QueueOrIndexSummary {
            name: file.path.as_str(),
            entries: None,
            cut: 0,
            rebuilt: 0,
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;
    use storescope_bytes::store::StorePath;
    use storescope_model::result::outcome::{Fate, FileFate};

    #[test]
    fn lists_are_lanes_or_else_files() {
        let mut outcome = fixture::crashed_outcome();
        let last = outcome.map.at(&outcome.trace, u32::MAX);
        let queues = queue_or_index_summaries(&outcome, &last, LaneKind::Queue);
        assert!(!queues.is_empty() && queues.iter().all(|list| list.entries.is_some()));
        outcome.files_mut().push(FileFate {
            path: StorePath::new("t-0/0.timeindex"),
            role: "timeIndex".to_owned(),
            before: Some(12),
            after: Some(12),
            written: None,
            fate: Fate::Kept,
            goes: None,
        });
        let no_lanes = StoreStateAtStep::default();
        let of_files = queue_or_index_summaries(&outcome, &no_lanes, LaneKind::Index);
        assert_eq!(of_files[0].name, "t-0/0.timeindex");
    }
}
