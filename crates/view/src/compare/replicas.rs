//! Describes what becomes of each copy of a log if the nodes start without a repair.

use storescope_language::{Language, keys};
use storescope_model::contents::replicas::{ComparedLog, ReplicaComparison, ReplicaFix};

/// Returns the column headings and one row for each copy of each log that differs. The logs of
/// user topics come first.
pub fn table(
    comparison: &ReplicaComparison,
    language: Language,
) -> (Vec<&'static str>, Vec<Vec<String>>) {
    let columns = ["log", "node", "start", "end", "missing", "damaged", "state"];
    let headings = columns.map(|column| {
        language
            .find(&format!("replicas.column.{column}"))
            .unwrap_or(column)
    });
    let mut rows = Vec::new();
    let mut logs = Vec::from_iter(comparison.differing_logs());
    logs.sort_by_key(|log| log.repair.is_internal);
    for log in logs {
        rows.extend(
            (0..log.nodes.len()).filter_map(|node| table_row(comparison, log, node, language)),
        );
    }
    (headings.into(), rows)
}

/// Returns the row of one node's copy of a log, or `None` if its offsets are unknown.
fn table_row(
    comparison: &ReplicaComparison,
    log: &ComparedLog,
    node: usize,
    language: Language,
) -> Option<Vec<String>> {
    let copy = log.nodes.get(node)?;
    Some(vec![
        log.name.clone(),
        comparison.nodes.get(node)?.name.clone(),
        copy.start?.to_string(),
        copy.end?.to_string(),
        // Copies that cannot be made equal have no common history from which to count.
        log.repair
            .refusal
            .map_or(copy.missing.to_string(), |_| "–".to_owned()),
        copy.damaged.to_string(),
        state_of_copy(log, node, language).to_owned(),
    ])
}

/// Says what one node's copy of a log needs.
pub(crate) fn state_of_copy(log: &ComparedLog, node: usize, language: Language) -> &'static str {
    let fix = log.nodes.get(node).map(|copy| copy.fix);
    let repair = &log.repair;
    let has_gap = repair.lost_tail > 0 || !repair.holes.is_empty();
    language.text(match fix.unwrap_or_default() {
        ReplicaFix::None | ReplicaFix::Fetch | ReplicaFix::Repair if repair.refusal.is_some() => {
            keys::REPLICAS_STATE_UNDECIDED
        }
        ReplicaFix::None if has_gap => keys::REPLICAS_STATE_LONGEST,
        ReplicaFix::Fetch if repair.at_risk.is_some() => keys::REPLICAS_STATE_MUST_NOT_LEAD,
        ReplicaFix::None if node == log.leader => keys::REPLICAS_STATE_LEADER,
        ReplicaFix::None => keys::REPLICAS_STATE_COMPLETE,
        ReplicaFix::Fetch => keys::REPLICAS_STATE_FETCH,
        ReplicaFix::Replace => keys::REPLICAS_STATE_REPLACE,
        ReplicaFix::Repair => keys::REPLICAS_STATE_REPAIR,
        ReplicaFix::Unknown => keys::REPLICAS_STATE_UNKNOWN,
    })
}
