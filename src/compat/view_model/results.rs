//! Descriptions of consumer offsets and losses that only released programs use.

use crate::contents::consumer_offsets::{ConsumerOffsets, GroupProgress};
use crate::contents::loss_table::LostTopic;
use crate::facts;
use crate::language::{FindingText, Language, Sentence, keys};
use crate::model::finding::FindingRole;
use crate::model::result::losses::LossCount;
use crate::model::result::outcome::BrokerUsed;
use crate::model::{Finding, Severity};
use crate::view_model::common::broker_terms;
use crate::view_model::results::amounts::Amounts;
use crate::view_model::results::consumer_offsets::thousandths;
use crate::view_model::results::losses::describe_totals;

/// Returns the log offsets that the log, the queues and the index have reached before recovery.
/// Each item holds a text key, the offset, and the offset's position in thousandths of the log's
/// length.
pub fn dispatch_progress(consumer_offsets: &ConsumerOffsets) -> Vec<(&'static str, i64, i64)> {
    let Some((log, dispatch)) = consumer_offsets.commit_log.zip(consumer_offsets.dispatch) else {
        return Vec::new();
    };

    let ends = [
        (keys::POSITIONS_LOG, Some(log.max_offset)),
        (keys::POSITIONS_IN_QUEUES, dispatch.queues_to),
        (keys::POSITIONS_IN_INDEX, dispatch.index_to),
    ];
    let known = ends.into_iter().filter_map(|(key, end)| Some((key, end?)));
    known
        .map(|(key, end)| (key, end, thousandths(end, log.min_offset, log.max_offset)))
        .collect()
}

/// Returns true if a group resumes somewhere other than its committed offset, or at an unknown
/// offset.
pub fn resumes_off_committed_offset(group: &GroupProgress) -> bool {
    group.next.offset.is_none() || group.next.offset != group.consumer_offset
}

/// Describes a topic's lost messages that are not covered by the first `hours` entries of its
/// per-hour counts. Returns `None` if there are none.
pub fn describe_losses_in_unlisted_hours(
    topic: &LostTopic,
    hours: usize,
    language: Language,
) -> Option<String> {
    let named = topic.hours.values().take(hours);
    let rest = topic.lost.saturating_sub(named.sum());
    let last = topic.hours.keys().next_back().copied().unwrap_or(0);
    let (key, from, to) = match topic.between {
        _ if topic.hours.len() > hours => (keys::LOSSES_OTHER_TIMES, 0, last),
        Some((from, to)) if topic.timeless == 0 => (keys::LOSSES_TIMES_BETWEEN, from, to),
        _ => (keys::LOSSES_TIMES_UNKNOWN, 0, 0),
    };
    let facts = facts! { rest = rest, from = from, last = to };
    (rest > 0).then(|| language.plain(key, &facts))
}

/// Says what to do before consumers connect, if a finding requires an action. An action may be
/// needed even if recovery loses nothing.
pub fn advice_before_consumers_connect(
    consumer_offsets: &ConsumerOffsets,
    language: Language,
) -> Option<Sentence> {
    let finding = most_urgent_finding(consumer_offsets, language)?;
    language.finding_text(&[FindingText::Next], finding)
}

/// Returns true if the action that [`advice_before_consumers_connect`] recommends is to protect
/// unread messages from retention.
pub fn is_next_step_about_retention(
    consumer_offsets: &ConsumerOffsets,
    language: Language,
) -> bool {
    most_urgent_finding(consumer_offsets, language)
        .is_some_and(|finding| finding.is(FindingRole::UnreadExpires))
}

/// Returns the most serious warning or error for which there is an action to recommend.
fn most_urgent_finding(consumer_offsets: &ConsumerOffsets, language: Language) -> Option<&Finding> {
    let mut items = consumer_offsets.findings.iter();
    items.find(|finding| {
        finding.severity < Severity::Info
            && language.find(&FindingText::Next.key(&finding.id)).is_some()
    })
}

/// Summarizes the losses for the verdict. If recovery truncates records but no consumer would have
/// received them, the summary reports the truncated bytes instead.
pub fn describe_losses_or_truncated_bytes(
    count: &LossCount,
    amounts: &Amounts,
    broker: &BrokerUsed,
    language: Language,
) -> Sentence {
    if count.lost() > 0 || count.torn_bytes > 0 || amounts.dropped == 0 {
        return describe_totals(Some(count), broker, language);
    }
    let cut = facts! { bytes = amounts.dropped, at = amounts.process_offset.unwrap_or(-1) };
    let key = broker_terms::key_for_broker(broker, keys::LOSSES_BYTES, language);
    language.sentence(&key, &cut)
}
