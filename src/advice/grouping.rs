//! Groups the warnings and errors of a check under their cause.
//!
//! Each damaged range of a log is one problem, with every entry that points into it. The other
//! findings form one problem for each kind.

use crate::decode::num::long_of;
use crate::model::finding::FindingRole;
use crate::model::{Fact, Finding, Severity, ids};
use std::collections::BTreeMap;
use std::ops::Range;

/// Adjacent damaged bytes of a log, and the first of the most severe findings about them.
struct DamagedRange<'f> {
    log: &'f str,
    bytes: Range<i64>,
    cause: usize,
}

/// Returns the indexes of the findings of each problem, with that of its cause first. The problems
/// are in the order of their first findings. `has_partitions` is true for a log in segments.
pub(super) fn group_by_cause(findings: &[Finding], has_partitions: bool) -> Vec<Vec<usize>> {
    let damage = merge_adjacent_damage(findings, has_partitions);
    let mut causes = BTreeMap::new();
    let mut first_of_kind = BTreeMap::new();
    let mut last_cause_of_kind = BTreeMap::new();
    let listed = findings
        .iter()
        .enumerate()
        .filter(|(_, finding)| finding.severity < Severity::Info);
    for (index, finding) in listed.clone() {
        let cause = damage_behind(finding, &damage, has_partitions)
            .unwrap_or_else(|| *first_of_kind.entry(&finding.id).or_insert(index));
        causes.insert(index, cause);
        last_cause_of_kind.insert(finding.id.as_str(), cause);
    }
    // The findings that were only counted continue the last listed one of their kind.
    for (index, rest) in listed.filter(|(_, finding)| finding.id == ids::NOT_LISTED) {
        let kind = rest.facts.get("kind").and_then(Fact::as_text);
        causes.insert(
            index,
            *kind
                .and_then(|kind| last_cause_of_kind.get(kind))
                .unwrap_or(&index),
        );
    }
    let mut problems: Vec<Vec<usize>> = Vec::new();
    for (index, cause) in causes {
        let effect = (index != cause).then_some(index);
        match problems
            .iter_mut()
            .find(|problem| problem.first() == Some(&cause))
        {
            Some(problem) => problem.extend(effect),
            None => problems.push([cause].into_iter().chain(effect).collect()),
        }
    }
    problems
}

fn is_damage(finding: &Finding) -> bool {
    finding.is(FindingRole::LogDamage) || finding.is(FindingRole::MissingLogFile)
}

fn merge_adjacent_damage(findings: &[Finding], has_partitions: bool) -> Vec<DamagedRange<'_>> {
    let mut ranges = Vec::new();
    for (cause, finding) in findings.iter().enumerate() {
        if is_damage(finding)
            && finding.is_serious()
            && let Some((log, bytes)) = bytes_in_log(finding, has_partitions)
        {
            ranges.push(DamagedRange { log, bytes, cause });
        }
    }
    ranges.sort_by_key(|range| (range.log, range.bytes.start));
    ranges.dedup_by(|next, range| {
        let is_adjacent = next.log == range.log && next.bytes.start <= range.bytes.end;
        if is_adjacent {
            range.bytes.end = range.bytes.end.max(next.bytes.end);
            let severity = |index: &usize| findings.get(*index).map(|finding| finding.severity);
            range.cause = std::cmp::min_by_key(range.cause, next.cause, severity);
        }
        is_adjacent
    });
    ranges
}

/// Returns the index of the finding about the damage that explains `finding`.
fn damage_behind(
    finding: &Finding,
    damage: &[DamagedRange<'_>],
    has_partitions: bool,
) -> Option<usize> {
    let (log, Range { start, .. }) = bytes_in_log(finding, has_partitions)?;
    let nearest = damage
        .iter()
        .rfind(|range| range.log == log && range.bytes.start <= start)?;
    let points_into_it = nearest.bytes.contains(&start)
        && (is_damage(finding) || finding.is(FindingRole::FollowsLogDamage));
    (points_into_it || finding.is(FindingRole::SkipsLogDamage)).then_some(nearest.cause)
}

/// Returns the bytes that a finding is about or points to: in a segment, which is named without its
/// extension, or in the only log. Only the range of damage has a meaningful end.
fn bytes_in_log(finding: &Finding, has_partitions: bool) -> Option<(&str, Range<i64>)> {
    let place = finding.place.as_ref()?;
    let number = |name: &str| finding.facts.get(name)?.as_number();
    let end_in_file = long_of(place.offset.saturating_add(place.length));
    if has_partitions {
        let (segment, _) = place.file.as_str().rsplit_once('.')?;
        return Some((
            segment,
            number("position").unwrap_or(long_of(place.offset))..end_in_file,
        ));
    }
    let start = number("offset").or_else(|| number("from"))?;
    let file_start: i64 = place.file.name().parse().unwrap_or(start);
    Some((
        "",
        start..number("to").unwrap_or(file_start.saturating_add(end_in_file)),
    ))
}
