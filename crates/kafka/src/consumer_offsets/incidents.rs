//! Findings about committed offsets that an operator should see before consumers reconnect.
//!
//! [`super::resume`] determines what each group receives from each partition.

use super::coordinator::{CommitKey, OffsetCommit};
use super::load::CoordinatorFailure;
use super::reasons;
use super::resume::{ExpiryCost, next_delivery_with_unknown_offset};
use crate::analysis::consumer::{LoadedBroker, ServedPartition};
use crate::analysis::coordinator_log::TransactionCoordinatorLog;
use crate::format::layout::{self, DirSuffix};
use crate::ids;
use crate::release::GroupCoordinatorBehavior;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::num::{long_len, pos_of};
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::contents::consumer_offsets::GroupProgress;
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::{Fact, Finding, Location, Scope, Severity};

/// The default of `transaction.max.timeout.ms`, after which the coordinator aborts any transaction.
const MAX_TRANSACTION_MS: i64 = 900_000;

/// Returns a partition's name, such as `orders-0`, as an argument for a finding's text.
pub(super) fn partition_name_argument(topic: &str, partition: i32) -> Fact {
    Fact::queue(format!("{topic}-{partition}"))
}

/// Reports a partition of `__consumer_offsets` that the coordinator fails to load. `before` holds
/// the commits in the partition's intact batches, and is used to count the affected groups.
pub(super) fn report_load_failure(
    findings: &mut FindingCollector,
    behavior: GroupCoordinatorBehavior,
    dir: &StorePath,
    failed: &CoordinatorFailure,
    before: &BTreeMap<CommitKey, OffsetCommit>,
) {
    let groups: BTreeSet<&str> = before.keys().map(|read| read.group.as_str()).collect();
    let place = failed.location.clone();
    let place = place.unwrap_or_else(|| Location::whole(dir, 0));
    let facts =
        facts! { path = dir, at = place.offset, why = failed.reason, groups = groups.len() };
    let id = match behavior {
        GroupCoordinatorBehavior::Shards => ids::K_GROUPS_NOT_SERVED,
        _ => ids::K_GROUPS_NOT_LOADED,
    };
    findings.add(id, Severity::Error, place, facts);
}

/// Returns true for findings about conditions that predate this startup. They are listed after
/// those that startup causes.
pub(super) fn predates_this_startup(finding: &Finding) -> bool {
    const BEFORE: [&str; 4] = [
        ids::K_GROUPS_ELSEWHERE,
        ids::K_POSITIONS_EXPIRE,
        ids::K_TRANSACTION_HANGS,
        ids::K_TRANSACTION_HOLDS_GROUPS,
    ];
    BEFORE.contains(&finding.id.as_str())
}

#[derive(Default)]
struct GroupTotals {
    partitions: u64,
    messages: u64,
}

/// Totals partitions and messages by group, over the rows for which `messages` returns a count.
fn totals_by_group(
    rows: &[GroupProgress],
    messages: impl Fn(&GroupProgress) -> Option<u64>,
) -> BTreeMap<&str, GroupTotals> {
    let mut groups: BTreeMap<&str, GroupTotals> = BTreeMap::new();
    for row in rows {
        if let Some(messages) = messages(row) {
            let totals = groups.entry(&row.group).or_default();
            totals.partitions = totals.partitions.saturating_add(1);
            totals.messages = totals.messages.saturating_add(messages);
        }
    }
    groups
}

/// Reports the committed offsets in one partition of `__consumer_offsets` that startup rewinds or
/// loses, or that expire soon afterwards.
pub(super) fn report_lost_or_expiring_commits(
    findings: &mut FindingCollector,
    dir: &StorePath,
    rows: &[GroupProgress],
    expiring: &[(String, ExpiryCost)],
    active_groups: &BTreeSet<String>,
) {
    report_rewound_commits(findings, dir, rows);
    report_lost_commits(findings, dir, rows);
    report_expiring_commits(findings, dir, expiring, active_groups);
}

/// Reports the groups that fall back to an older commit, and so receive messages again.
fn report_rewound_commits(
    findings: &mut FindingCollector,
    dir: &StorePath,
    rows: &[GroupProgress],
) {
    let redelivered_messages = |row: &GroupProgress| row.next.again.map(|span| span.messages);
    for (group, totals) in totals_by_group(rows, redelivered_messages) {
        let facts = facts! {
            group = Fact::group(group),
            path = dir,
            partitions = totals.partitions,
            messages = totals.messages,
        };
        let location = Location::whole(dir, 0);
        findings
            .about(Scope::group(group))
            .affecting(totals.messages)
            .add(ids::K_COMMITS_CUT, Severity::Warning, location, facts);
    }
}

/// Reports the groups whose latest commits may have been in the destroyed end of `dir`. Each may
/// have consumed any part of its lag.
pub(super) fn report_torn_commits(
    findings: &mut FindingCollector,
    dir: &StorePath,
    rows: &[GroupProgress],
) {
    let lag = |row: &GroupProgress| row.diff.map(pos_of).filter(|lag| *lag > 0);
    for (group, totals) in totals_by_group(rows, lag) {
        let facts = facts! { group = Fact::group(group), path = dir, n = totals.messages };
        let location = Location::whole(dir, 0);
        findings.about(Scope::group(group)).add(
            ids::K_COMMITS_TORN,
            Severity::Warning,
            location,
            facts,
        );
    }
}

/// Reports the groups that are left without a committed offset in some partition.
fn report_lost_commits(findings: &mut FindingCollector, dir: &StorePath, rows: &[GroupProgress]) {
    // Only partitions are counted for a lost commit, so each row adds no messages.
    let lost_commit =
        |row: &GroupProgress| (row.next.why.id == reasons::K_NO_POSITION).then_some(0);
    for (group, totals) in totals_by_group(rows, lost_commit) {
        let facts =
            facts! { group = Fact::group(group), path = dir, partitions = totals.partitions };
        let location = Location::whole(dir, 0);
        findings.about(Scope::group(group)).add(
            ids::K_POSITIONS_GONE,
            Severity::Warning,
            location,
            facts,
        );
    }
}

/// Reports the groups whose committed offsets expire.
fn report_expiring_commits(
    findings: &mut FindingCollector,
    dir: &StorePath,
    expiring: &[(String, ExpiryCost)],
    active_groups: &BTreeSet<String>,
) {
    let mut by_group: BTreeMap<&str, Vec<ExpiryCost>> = BTreeMap::new();
    for (group, cost) in expiring {
        by_group.entry(group).or_default().push(*cost);
    }
    for (group, costs) in by_group {
        let again = costs
            .iter()
            .map(|cost| cost.again)
            .fold(0, u64::saturating_add);
        let skipped = costs
            .iter()
            .map(|cost| cost.skipped)
            .fold(0, u64::saturating_add);
        if again == 0 && skipped == 0 {
            continue; // Skip the group, because `earliest` and `latest` resume at the same offset.
        }
        let facts = facts! {
            group = Fact::group(group),
            path = dir,
            partitions = costs.len(),
            again = again,
            skipped = skipped,
        };
        let location = Location::whole(dir, 0);
        let is_abandoned = !active_groups.contains(group);
        findings.about(Scope::group(group)).add_with_origin(
            ids::K_POSITIONS_EXPIRE,
            Severity::Warning,
            location,
            facts,
            is_abandoned,
        );
    }
}

/// Reports that some partitions of `__consumer_offsets` are on other brokers, so groups may be
/// missing from the result.
pub(super) fn report_remote_groups(
    findings: &mut FindingCollector,
    offsets_logs: &[ServedPartition],
) {
    let numbers = offsets_logs.iter().map(|log| i64::from(log.name.partition));
    let least = numbers.max().map_or(1, |last| last.saturating_add(1));
    if long_len(offsets_logs.len()) < least {
        let facts = facts! { partitions = offsets_logs.len() };
        let place = Location::whole(&StorePath::new(layout::GROUPS_TOPIC), 0);
        findings.add(ids::K_GROUPS_ELSEWHERE, Severity::Info, place, facts);
    }
}

/// Reports committed offsets that are outside their partition's offset range.
/// That is history if retention has passed a group, or if the offset is of a `deleted` partition.
pub(super) fn report_out_of_range_commits(
    findings: &mut FindingCollector,
    rows: &[GroupProgress],
    deleted: &BTreeSet<StorePath>,
) {
    for row in rows {
        let mut facts = row.next.why.facts.clone();
        let (id, severity) = match row.next.why.id.as_str() {
            reasons::K_BEFORE_LOG => (ids::K_POSITION_BEFORE_LOG, Severity::Warning),
            reasons::K_BEHIND_LOG => (ids::K_POSITION_BEHIND_LOG, Severity::Warning),
            reasons::K_CUT_BACK => (ids::K_POSITION_CUT_BACK, Severity::Info),
            reasons::K_EXPIRES if facts.contains_key("end") => {
                facts.extend(row.consumer_offset.map(|it| ("offset".into(), it.into())));
                (ids::K_POSITION_CUT_BACK, Severity::Info)
            }
            _ => continue,
        };
        // The step sets the offset to `end`, which must not be after a record that is unread.
        let resume = facts.remove("resume");
        if let Some(reached) = resume.and_then(|resume| facts.insert("end".into(), resume)) {
            facts.insert("reached".into(), reached);
        }
        facts.insert("group".into(), Fact::group(row.group.as_str()));
        facts.insert(
            "queue".into(),
            partition_name_argument(&row.topic, row.queue_id),
        );
        facts.extend(facts! { topic = Fact::topic(row.topic.as_str()), partition = row.queue_id });
        let dir = StorePath::new(&format!("{}-{}", row.topic, row.queue_id));
        let is_history = id == ids::K_POSITION_BEFORE_LOG || deleted.contains(&dir);
        findings.about(Scope::group(&row.group)).add_with_origin(
            id,
            severity,
            Location::whole(&dir, 0),
            facts,
            is_history,
        );
    }
}

/// Reports the groups whose partition the broker creates again without records. New records then
/// reuse the offsets that these groups have passed. An absent partition counts only if it
/// `is_gone`, and was not merely left out of a copy.
pub(super) fn report_commits_in_recreated_partitions(
    findings: &mut FindingCollector,
    rows: &[GroupProgress],
    loaded: &LoadedBroker,
    is_gone: impl Fn(&StorePath) -> bool,
) {
    let recreated = loaded.recreated_partitions();
    let past_end = rows.iter().filter_map(|row| {
        let offset = row.consumer_offset.filter(|offset| *offset > 0)?;
        let dir = StorePath::new(&format!("{}-{}", row.topic, row.queue_id));
        (recreated.contains(&dir) && is_gone(&dir)).then(|| {
            let facts = facts! { offset = offset, start = 0i64, end = 0i64, left = 0i64 };
            GroupProgress {
                next: next_delivery_with_unknown_offset(reasons::K_BEHIND_LOG, facts),
                ..row.clone()
            }
        })
    });
    report_out_of_range_commits(findings, &Vec::from_iter(past_end), &BTreeSet::new());
}

/// Reports each partition whose oldest open transaction hangs: its producer has written nothing
/// there before `stopped_ms` for longer than the coordinator lets a transaction last by default.
/// That is history if the `coordinator` still has the transaction, because it will then end it.
pub(super) fn report_hanging_transactions<'l>(
    findings: &mut FindingCollector,
    logs: impl Iterator<Item = &'l ServedPartition>,
    loaded: &LoadedBroker,
    stopped_ms: i64,
    coordinator: &TransactionCoordinatorLog<'_>,
) -> Result<(), ReadError> {
    for log in logs {
        let Some(transaction) = log.oldest_open_transaction() else {
            continue;
        };
        // Its records can have any timestamp, but it began after the previous marker.
        let since = (transaction.last_timestamp).max(transaction.previous_marker_ms.unwrap_or(0));
        if stopped_ms.saturating_sub(since) <= MAX_TRANSACTION_MS {
            continue;
        }
        let name = &log.name;
        let mut facts = facts! {
            queue = partition_name_argument(&name.topic, name.partition),
            topic = Fact::topic(name.topic.clone()),
            offset = transaction.first_offset,
            // Pass the numbers as text, so that they are printed without digit separators and can
            // be pasted into a command or a search.
            partition = Fact::word(name.partition.to_string()),
            start = Fact::word(transaction.first_offset.to_string()),
            producer = Fact::word(transaction.producer.to_string()),
            since = since,
        };
        facts.extend(transaction.facts_for_abort(loaded));
        // A transaction in `__consumer_offsets` blocks offset commits and not messages.
        let id = if name.topic == layout::GROUPS_TOPIC {
            ids::K_TRANSACTION_HOLDS_GROUPS
        } else {
            let blocked_messages = log.end.saturating_sub(transaction.first_offset);
            facts.insert("messages".into(), blocked_messages.into());
            ids::K_TRANSACTION_HANGS
        };
        let will_end = coordinator.will_end(loaded, &transaction, name, false)? == Some(true);
        findings.add_with_origin(
            id,
            Severity::Warning,
            Location::whole(&log.dir, 0),
            facts,
            will_end,
        );
    }
    Ok(())
}

/// Reports `-stray` partitions, whose files exist but are not served.
pub(super) fn report_stray_partitions(findings: &mut FindingCollector, loaded: &LoadedBroker) {
    for log in loaded
        .partitions
        .iter()
        .filter(|log| log.name.mark == DirSuffix::Stray)
    {
        let records = log.end.saturating_sub(log.start);
        let facts = facts! { path = &log.dir, records = records };
        findings.add_with_origin(
            ids::K_STRAY,
            Severity::Warning,
            Location::whole(&log.dir, 0),
            facts,
            loaded.history.retired.contains(&log.dir) || records == 0,
        );
    }
}
