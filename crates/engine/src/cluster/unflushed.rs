//! Finds when the nodes last wrote, and from when acknowledged messages may be on no disk.

use super::survey::{SharedLog, Survey};

/// Linux writes dirty pages back after about 35 seconds. A log whose last message is older than
/// this is taken to have been idle.
const WRITEBACK_MS: i64 = 60_000;

/// Returns `None` unless every copy of some log of user messages is on a node that has crashed.
pub(super) fn resend_from_ms(survey: &Survey) -> Option<i64> {
    let has_crashed = |node: usize| survey.nodes.get(node).is_some_and(|it| it.may_lack_tail);
    let exposed = survey.logs.iter().filter(|log| {
        let mut copies = log.copies.iter();
        copies.all(|copy| has_crashed(copy.node) && !copy.log.is_internal)
            && !log.has(|info| info.is_metadata)
    });
    let newest = exposed.clone().filter_map(last_time).max()?;
    let flushed_until = newest.saturating_sub(WRITEBACK_MS);
    let starts = exposed.map(|log| match last_time(log) {
        Some(time) if time > flushed_until || has_lost_tail(log) => time,
        _ => flushed_until,
    });
    starts.min()
}

/// Returns the time of the newest message on `node`.
pub(super) fn last_write_ms(survey: &Survey, node: usize) -> Option<i64> {
    let copies = survey.logs.iter().flat_map(|log| &log.copies);
    let own = copies.filter(|copy| copy.node == node && !copy.log.is_internal);
    let runs = own.flat_map(|copy| &copy.log.runs);
    let times = runs
        .filter(|run| !run.is_filler && run.messages > 0)
        .map(|run| run.time_ms);
    times.max().filter(|time| *time > 0)
}

/// Returns the time of the last message that any copy has.
pub(super) fn last_time(log: &SharedLog) -> Option<i64> {
    let last_runs = log.copies.iter().filter_map(|copy| {
        let mut runs = copy.log.runs.iter();
        runs.rfind(|run| !run.is_filler && run.messages > 0 && run.time_ms > 0)
    });
    last_runs.max_by_key(|run| run.end).map(|run| run.time_ms)
}

fn has_lost_tail(log: &SharedLog) -> bool {
    let end = log.copies.iter().map(|copy| copy.log.end()).max();
    log.has(|info| Some(info.confirmed_to) > end)
}
