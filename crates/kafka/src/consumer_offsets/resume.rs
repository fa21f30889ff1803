//! Determines what a group receives next from a partition, which records it receives again, and
//! which it skips.
//!
//! A consumer fetches from its committed offset. If it has none, or the offset is out of range, its
//! `auto.offset.reset` decides, and that setting is not in the broker's files.

use super::coordinator::OffsetCommit;
use super::reasons;
use super::rewritten::first_rewritten_offset;
use crate::analysis::consumer::{
    ServedPartition, batch_timestamp_at_offset, first_delivered_offset,
};
use crate::startup::StartupContext;
use std::iter::once;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::ReadError;
use storescope_model::Facts;
use storescope_model::contents::consumer_offsets::{MessageSpan, NextDelivery};
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;

/// Returns where a group resumes after `commit`. `lost_commit` is a newer commit that startup
/// truncated, if there is one.
pub(super) fn resume_point(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
    commit: &OffsetCommit,
    lost_commit: Option<&OffsetCommit>,
) -> Result<NextDelivery, ReadError> {
    let mut next = next_delivery(broker, log, commit, lost_commit)?;
    if [reasons::K_BEHIND_LOG, reasons::K_CUT_BACK].contains(&next.why.id.as_str()) {
        let first = first_unread_offset(broker, log, commit)?;
        let unread = log.end.saturating_sub(first);
        if unread > 0 {
            next.why
                .facts
                .extend(facts! { resume = first, unread = unread });
        }
    }
    Ok(next)
}

/// Returns the first offset that a group cannot have received, if the log has lost records that
/// precede its `commit`. That offset begins the first leader epoch that is newer than the commit.
/// If the broker has kept its epoch, only the times of the records show it.
fn first_unread_offset(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
    commit: &OffsetCommit,
) -> Result<i64, ReadError> {
    let own_epoch = commit.leader_epoch;
    let mut first = own_epoch.map_or(log.end, |epoch| epoch_end_offset(log, epoch));
    let starts = once(log.start).chain(log.epochs.values().map(|start| log.start.max(*start)));
    let earlier: Vec<i64> = starts.filter(|start| *start < first).collect();
    for start in earlier.into_iter().rev() {
        if batch_timestamp_at_offset(broker, log, start)? <= Some(commit.committed_at) {
            break;
        }
        first = start;
    }
    let rewritten = first_rewritten_offset(log.start..first, commit.committed_at, |offset| {
        batch_timestamp_at_offset(broker, log, offset)
    })?;
    Ok(rewritten.unwrap_or(first))
}

fn next_delivery(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
    commit: &OffsetCommit,
    lost_commit: Option<&OffsetCommit>,
) -> Result<NextDelivery, ReadError> {
    // A client that knows the leader epoch of its last record first asks for that epoch's end
    // offset, to detect truncation.
    let fetch_offset = match commit.leader_epoch {
        Some(epoch) => commit.offset.min(epoch_end_offset(log, epoch)),
        None => commit.offset,
    };
    if let Some(delivery) = next_delivery_if_out_of_range(log, fetch_offset) {
        return Ok(delivery);
    }
    let next_offset = match fetch_offset < log.start {
        // The record is in remote storage.
        true => Some(fetch_offset),
        false => first_delivered_offset(broker, log, fetch_offset)?,
    };
    let Some(next_offset) = next_offset else {
        let facts = facts! { offset = fetch_offset };
        return Ok(next_delivery_with_unknown_offset(reasons::K_STOPS, facts));
    };
    // The group had already consumed up to the lost commit, and receives those records again.
    let consumed_end = lost_commit.map_or(fetch_offset, |lost| lost.offset.min(log.end));
    let redelivered = if consumed_end > fetch_offset {
        Some(message_span_with_timestamps(
            broker,
            log,
            fetch_offset,
            consumed_end,
        )?)
    } else {
        None
    };
    let detected_truncation = fetch_offset < commit.offset;
    let explanation = if detected_truncation {
        let facts = facts! { offset = commit.offset, end = fetch_offset };
        Explanation::new(reasons::K_CUT_BACK, facts)
    } else if let Some(span) = &redelivered {
        let facts = facts! { offset = next_offset, messages = span.messages, had = consumed_end };
        Explanation::new(reasons::K_AGAIN, facts)
    } else if next_offset == log.end {
        Explanation::new(reasons::K_WAITS, facts! { offset = next_offset })
    } else {
        let remaining = log.end.saturating_sub(next_offset).max(0);
        let facts = facts! { offset = next_offset, messages = remaining };
        Explanation::new(reasons::K_GOES_ON, facts)
    };
    Ok(NextDelivery {
        offset: Some(next_offset),
        why: explanation,
        again: redelivered,
        skipped: None,
    })
}

/// Returns the next delivery for a fetch at `offset` if that is outside the log's offset range.
fn next_delivery_if_out_of_range(log: &ServedPartition, offset: i64) -> Option<NextDelivery> {
    let start = log.first_offset();
    let retained = log.end.saturating_sub(start);
    if offset < start {
        let skipped = start.saturating_sub(offset);
        let facts = facts! { offset = offset, start = start, messages = skipped, left = retained };
        return Some(NextDelivery {
            skipped: Some(MessageSpan {
                from_offset: offset,
                messages: pos_of(skipped),
                first_time: None,
                last_time: None,
            }),
            ..next_delivery_with_unknown_offset(reasons::K_BEFORE_LOG, facts)
        });
    }
    if offset > log.end {
        let facts = facts! { offset = offset, start = start, end = log.end, left = retained };
        return Some(next_delivery_with_unknown_offset(
            reasons::K_BEHIND_LOG,
            facts,
        ));
    }
    None
}

/// Returns the end offset of a leader epoch once the partition has a new leader
/// (`endOffsetForEpoch`).
fn epoch_end_offset(log: &ServedPartition, epoch: i32) -> i64 {
    let later = epoch.saturating_add(1);
    let next = log.epochs.range(later..).next();
    next.map_or(log.end, |(_, start)| *start)
}

/// Returns what a group receives next if it has no committed offset, because it never committed or
/// startup truncated its commit.
pub(super) fn next_delivery_without_commit(
    log: Option<&ServedPartition>,
    lost_commit: Option<&OffsetCommit>,
) -> NextDelivery {
    match (lost_commit, log) {
        (Some(lost_commit), _) => next_delivery_with_unknown_offset(
            reasons::K_NO_POSITION,
            facts! { offset = lost_commit.offset },
        ),
        (None, Some(log)) => next_delivery_with_unknown_offset(
            reasons::K_NEVER_COMMITTED,
            facts! { start = log.first_offset(), end = log.end },
        ),
        (None, None) => next_delivery_on_other_broker(),
    }
}

/// Returns an unknown resume point for a group, because the partition that it consumes is not in
/// this log directory.
pub(super) fn next_delivery_on_other_broker() -> NextDelivery {
    next_delivery_with_unknown_offset(reasons::K_ELSEWHERE, facts! {})
}

/// Returns the next delivery for a committed offset that expires unless the group's members
/// reconnect first. After expiry, the group resets to one end of the log. If `next` already has no
/// resume offset, it is returned unchanged. The cost is zero for a partition on another node.
pub(super) fn next_delivery_after_commit_expiry(
    next: NextDelivery,
    offset: i64,
    log: Option<&ServedPartition>,
) -> (NextDelivery, Option<ExpiryCost>) {
    let Some(log) = log else {
        let facts = facts! { offset = offset };
        let next = next_delivery_with_unknown_offset(reasons::K_EXPIRES_ELSEWHERE, facts);
        return (next, Some(ExpiryCost::default()));
    };
    let Some(offset) = next.offset else {
        return (next, None);
    };
    let at = offset.clamp(log.first_offset(), log.end);
    let cost = ExpiryCost {
        again: pos_of(at.saturating_sub(log.first_offset())),
        skipped: pos_of(log.end.saturating_sub(at)),
    };
    // A group that reconnects in time still needs the reset for a truncation.
    let mut facts = match next.why.id == reasons::K_CUT_BACK {
        true => next.why.facts,
        false => Facts::new(),
    };
    facts.extend(facts! { offset = offset, again = cost.again, skipped = cost.skipped });
    (
        next_delivery_with_unknown_offset(reasons::K_EXPIRES, facts),
        Some(cost),
    )
}

/// Returns `next` for a partition in which a transaction hangs at `offset`. A group with
/// `read_committed` stops there, unless something else stops it first.
pub(super) fn next_delivery_before_hanging_transaction(
    next: NextDelivery,
    offset: i64,
) -> NextDelivery {
    if ![reasons::K_GOES_ON, reasons::K_WAITS, reasons::K_AGAIN].contains(&next.why.id.as_str()) {
        return next;
    }
    NextDelivery {
        why: Explanation::new(
            reasons::K_STOPS,
            facts! { offset = offset, transaction = offset },
        ),
        ..next
    }
}

/// What an expired commit costs. A group that resets to the log start receives `again` messages
/// twice, and one that resets to the log end misses `skipped` messages.
#[derive(Clone, Copy, Default)]
pub(super) struct ExpiryCost {
    pub again: u64,
    pub skipped: u64,
}

/// Returns the "not served" resume point for a group whose coordinator failed to load and answers
/// no requests.
pub(super) fn next_delivery_without_coordinator() -> NextDelivery {
    next_delivery_with_unknown_offset(reasons::K_NOT_SERVED, facts! {})
}

/// Returns the resume point for a group that consumes a stray partition. There is no offset,
/// because the broker does not serve it.
pub(super) fn next_delivery_for_stray_partition() -> NextDelivery {
    next_delivery_with_unknown_offset(reasons::K_SET_ASIDE, facts! {})
}

pub(super) fn next_delivery_with_unknown_offset(id: &str, facts: Facts) -> NextDelivery {
    NextDelivery {
        offset: None,
        why: Explanation::new(id, facts),
        again: None,
        skipped: None,
    }
}

/// Describes the offsets `from..to` with their first and last timestamps.
fn message_span_with_timestamps(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
    from: i64,
    to: i64,
) -> Result<MessageSpan, ReadError> {
    Ok(MessageSpan {
        from_offset: from,
        messages: pos_of(to.saturating_sub(from)),
        first_time: batch_timestamp_at_offset(broker, log, from)?,
        last_time: batch_timestamp_at_offset(broker, log, to.saturating_sub(1))?,
    })
}
