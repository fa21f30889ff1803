//! Determines what a group receives next from a partition, which records it receives again, and
//! which it skips.
//!
//! A consumer fetches from its committed offset. If it has none, or the offset is out of range, its
//! `auto.offset.reset` decides, and that setting is not in the broker's files.

use super::coordinator::OffsetCommit;
use crate::contents::consumer_offsets::{MessageSpan, NextDelivery};
use crate::contents::rows::Explanation;
use crate::decode::num::pos_of;
use crate::facts;
use crate::kafka::analysis::consumer::{
    ServedPartition, batch_timestamp_at_offset, first_delivered_offset,
};
use crate::kafka::startup::StartupContext;
use crate::recovery::Facts;
use crate::store::ReadError;

/// Returns where a group resumes after `commit`. `lost_commit` is a newer commit that startup
/// truncated, if there is one.
pub(super) fn resume_point(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
    commit: &OffsetCommit,
    lost_commit: Option<&OffsetCommit>,
) -> Result<NextDelivery, ReadError> {
    let (start, end) = (log.start, log.end);
    // A client that knows the leader epoch of its last record first asks for that epoch's end
    // offset, to detect truncation.
    let known = commit
        .leader_epoch
        .map(|epoch| epoch_end_offset(log, epoch));
    let offset = known.map_or(commit.offset, |end| end.min(commit.offset));
    if offset < start {
        let messages = start.saturating_sub(offset);
        let left = end.saturating_sub(start);
        let facts = facts! { offset = offset, start = start, messages = messages, left = left };
        return Ok(NextDelivery {
            skipped: Some(MessageSpan {
                from_offset: offset,
                messages: pos_of(messages),
                first_time: None,
                last_time: None,
            }),
            ..next_delivery_with_unknown_offset("k-before-log", facts)
        });
    }
    if offset > end {
        let left = end.saturating_sub(start);
        let facts = facts! { offset = offset, start = start, end = end, left = left };
        return Ok(next_delivery_with_unknown_offset("k-behind-log", facts));
    }
    let Some(next) = first_delivered_offset(broker, log, offset)? else {
        return Ok(next_delivery_with_unknown_offset(
            "k-stops",
            facts! { offset = offset },
        ));
    };
    let had = lost_commit.map(|lost_commit| lost_commit.offset.min(end));
    let had = had.filter(|had| *had > offset);
    let again = had
        .map(|had| message_span_with_timestamps(broker, log, offset, had))
        .transpose()?;
    let messages = end.saturating_sub(next).max(0);
    let why = match &again {
        _ if offset < commit.offset => Explanation::new(
            "k-cut-back",
            facts! { offset = commit.offset, end = offset },
        ),
        Some(again) => {
            let facts = facts! { offset = next, messages = again.messages, had = had.unwrap_or(0) };
            Explanation::new("k-again", facts)
        }
        None if next == end => Explanation::new("k-waits", facts! { offset = next }),
        None => Explanation::new("k-goes-on", facts! { offset = next, messages = messages }),
    };
    Ok(NextDelivery {
        offset: Some(next),
        why,
        again,
        skipped: None,
    })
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
            "k-no-position",
            facts! { offset = lost_commit.offset },
        ),
        (None, Some(log)) => next_delivery_with_unknown_offset(
            "k-never-committed",
            facts! { start = log.start, end = log.end },
        ),
        (None, None) => next_delivery_on_other_broker(),
    }
}

/// Returns an unknown resume point for a group, because the partition that it consumes is not in
/// this log directory.
pub(super) fn next_delivery_on_other_broker() -> NextDelivery {
    next_delivery_with_unknown_offset("k-elsewhere", facts! {})
}

/// Returns the next delivery for a committed offset that expires unless the group's members
/// reconnect first. After expiry, the group resets to one end of the log. If `next` already has no
/// resume offset, it is returned unchanged.
pub(super) fn next_delivery_after_commit_expiry(
    next: NextDelivery,
    offset: i64,
    log: Option<&ServedPartition>,
) -> NextDelivery {
    let Some(log) = log else {
        return next_delivery_with_unknown_offset(
            "k-expires-elsewhere",
            facts! { offset = offset },
        );
    };
    let Some(offset) = next.offset else {
        return next;
    };
    let at = offset.clamp(log.start, log.end);
    let facts = facts! {
        offset = offset,
        again = at.saturating_sub(log.start),
        skipped = log.end.saturating_sub(at),
    };
    next_delivery_with_unknown_offset("k-expires", facts)
}

/// Returns the "not served" resume point for a group whose coordinator failed to load and answers
/// no requests.
pub(super) fn next_delivery_without_coordinator() -> NextDelivery {
    next_delivery_with_unknown_offset("k-not-served", facts! {})
}

/// Returns the resume point for a group that consumes a stray partition. There is no offset,
/// because the broker does not serve it.
pub(super) fn next_delivery_for_stray_partition() -> NextDelivery {
    next_delivery_with_unknown_offset("k-set-aside", facts! {})
}

fn next_delivery_with_unknown_offset(id: &str, facts: Facts) -> NextDelivery {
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
