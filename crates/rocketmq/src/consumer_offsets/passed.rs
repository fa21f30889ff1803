//! Finds the groups that may have skipped the messages whose queue offsets were assigned twice.
//!
//! A truncation makes a queue shorter, but leaves the committed offsets. If the queue has grown
//! past a group's offset before that group pulls again, nothing corrects the offset, and no file
//! shows afterwards what it was. A duplicate is better than a skipped message, so each group that
//! has passed such an offset goes back to the first.

use super::admin_commands::resets_offsets_on_server;
use crate::contents::inspect::settings_of;
use crate::contents::running::RunningBroker;
use crate::earlier_truncation::ReusedLog;
use crate::ids;
use crate::options::file::resolve_effective_settings;
use crate::release::Release;
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::ReadError;
use storescope_model::broker::advisor::SimulatedStartup;
use storescope_model::contents::consumer_offsets::{ConsumerOffsets, GroupProgress};
use storescope_model::{Fact, Finding, Scope, Severity, facts};

/// The reused offsets of one queue that a group has passed.
struct PassedQueue<'r> {
    row: &'r GroupProgress,
    /// They begin with the first reused offset, and end at the committed one.
    repeated: Range<i64>,
    /// The number of reused offsets among them.
    reused: u64,
}

/// Adds a finding for each such group to `offsets`, and one with the command for each of its queues
/// to `items`.
pub(crate) fn find_passed_messages(
    startup: &SimulatedStartup<'_>,
    release: &Release,
    offsets: &mut ConsumerOffsets,
    items: &mut Vec<Finding>,
) -> Result<(), ReadError> {
    let running = RunningBroker::new(startup.started, release);
    let Some(running) = running.filter(|_| !offsets.groups.is_empty()) else {
        return Ok(());
    };
    let replayed = &startup.asked.replayed_restarts;
    let truncation = ReusedLog::find(startup.found, &startup.started.outcome.findings)?;
    let Some(truncation) = truncation.filter(|it| !replayed.contains(&it.restart_ms)) else {
        return Ok(());
    };
    let mut by_group = BTreeMap::<_, Vec<_>>::new();
    for row in offsets.groups.iter().filter(|row| !row.is_clients_own) {
        if let Some(queue) = PassedQueue::find(row, running, &truncation)? {
            by_group.entry(&row.group).or_default().push(queue);
        }
    }
    let settings = settings_of(startup.edited, startup.asked);
    let on_server = resets_offsets_on_server(
        release,
        &resolve_effective_settings(startup.asked, &settings),
    );
    for (group, queues) in by_group {
        let sum = |count: fn(&PassedQueue<'_>) -> u64| {
            queues.iter().map(count).fold(0, u64::saturating_add)
        };
        let mut shared = facts! {
            group = Fact::group(group.as_str()),
            restarted = truncation.restart_ms,
            n = sum(|queue| queue.reused),
            again = sum(|queue| queue.repeated.end.abs_diff(queue.repeated.start)),
        };
        // The broker ignores the offset 0, and also moves a group forward to a time.
        let is_by_offset = |queue: &PassedQueue<'_>| on_server && queue.repeated.start > 0;
        let rewound = queues.iter().find(|queue| !is_by_offset(queue));
        shared.extend(rewound.map(|queue| ("rewound".into(), Fact::topic(&*queue.row.topic))));
        for (index, queue) in queues.iter().enumerate() {
            let GroupProgress {
                topic, queue_id, ..
            } = queue.row;
            let label = format!("{topic}/{queue_id}");
            let mut finding = Finding::new(
                ids::POSITIONS_PASSED,
                Severity::Warning,
                None,
                shared.clone(),
            )
            .about(Scope::group(group))
            .about(Scope::queue(&label));
            finding.facts.extend(facts! { queue = Fact::queue(&label) });
            offsets
                .findings
                .extend((index == 0).then(|| finding.clone()));
            finding
                .facts
                .extend(facts! { topic = Fact::topic(topic.as_str()), queueId = *queue_id });
            finding.facts.extend(if is_by_offset(queue) {
                facts! { resetTo = queue.repeated.start }
            } else if on_server {
                facts! { since = 0 }
            } else {
                // A search by time may find any of the messages of one millisecond.
                facts! { since = truncation.restart_ms.saturating_sub(1) }
            });
            items.push(finding.into_item());
        }
    }
    Ok(())
}

impl<'r> PassedQueue<'r> {
    /// An offset past the end of the queue has a finding of its own.
    fn find(
        row: &'r GroupProgress,
        running: RunningBroker<'_>,
        truncation: &ReusedLog,
    ) -> Result<Option<Self>, ReadError> {
        let queue = running.offset_range(&row.topic, row.queue_id);
        let committed = row
            .consumer_offset
            .filter(|offset| *offset <= queue.max_offset);
        let Some(((highest_start, count), committed)) =
            (truncation.limits(&row.topic, row.queue_id)).zip(committed)
        else {
            return Ok(None);
        };
        // Rebuilding a queue can move a message to a lower offset than the one that it stores.
        let first = running.first_offset_where(
            (queue.min_offset, highest_start.min(queue.max_offset)),
            |offset| {
                let entry = running.unit(&row.topic, row.queue_id, offset)?;
                Ok(entry.is_some_and(|entry| entry.offset >= truncation.offset))
            },
        )?;
        Ok((first < committed).then(|| Self {
            row,
            repeated: first..committed,
            reused: count.min(pos_of(committed.saturating_sub(first))),
        }))
    }
}
