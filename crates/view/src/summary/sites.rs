//! Finds where a picture shows each problem.

use super::SummaryContext;
use super::cost_labels::cost_labels;
use crate::diagram::pin::{Site, SiteKind};
use storescope_language::keys;
use storescope_model::Scope;
use storescope_model::effect::FindingRole;
use storescope_model::facts;
use storescope_model::harm::Harm;
use storescope_model::replay::map::LaneKind;
use storescope_model::result::problem::{CauseKind, Problem};
use storescope_model::scope::name_of;
use storescope_model::{Fact, Location, Outcome, history};

pub(super) fn site_of(context: &SummaryContext<'_>, problem: &Problem) -> Site {
    let outcome = context.outcome;
    let place = problem
        .places
        .first()
        .filter(|it| !it.file.as_str().is_empty());
    let log = log_of(outcome, problem, place);
    let subject = name_of(&problem.scope);
    let file = place.map(|place| place.file.as_str());
    let names = match problem.scope {
        Scope::Partition { .. } => [file, subject],
        _ => [subject, file],
    };
    let label = names.into_iter().flatten().find(|name| !name.is_empty());
    let label = match &problem.scope {
        Scope::Group { name } => {
            (context.language).plain(keys::TRACKS_GROUP, &facts! { name = name })
        }
        _ if let Some(name) = label => name.to_owned(),
        // A problem without a place is known by its harm.
        _ => (cost_labels(context, &[problem]).as_it_is.into_iter().next()).unwrap_or_default(),
    };
    Site {
        kind: kind_of(outcome, problem, place, log.as_deref()),
        log,
        label,
    }
}

/// Returns true if the problem is that retention deletes log files.
pub(super) fn is_retention(problem: &Problem) -> bool {
    let mut findings = problem.findings.iter();
    findings.any(|it| it.harm() == Some(Harm::Retention) || it.is(FindingRole::UnreadExpires))
}

/// Returns the partition that a problem is in, or the commit log.
fn log_of(outcome: &Outcome, problem: &Problem, place: Option<&Location>) -> Option<String> {
    let partition_of = |path: &str| {
        let folder = path.split('/').next()?;
        let is_partition = outcome.partitions.iter().any(|it| it.name == folder);
        is_partition.then(|| folder.to_owned())
    };
    // A finding about many partitions belongs beside the one that its text names.
    let unserved = problem.cause.first_unserved.get("log");
    let unserved = unserved.filter(|_| problem.cause.kind == CauseKind::Finding);
    let of_unserved = unserved.and_then(|log| partition_of(log.as_text()?));
    let of_scope = problem.log(outcome).map(|log| log.as_str().to_owned());
    of_unserved
        .or(of_scope)
        .or_else(|| partition_of(place?.file.as_str()))
}

fn kind_of(
    outcome: &Outcome,
    problem: &Problem,
    place: Option<&Location>,
    log: Option<&str>,
) -> SiteKind {
    let truncation = history::main_earlier_truncation_finding(problem.findings.iter());
    let truncated_at = truncation.and_then(|it| it.facts.get("offset").and_then(Fact::as_number));
    if let Some(offset) = truncated_at.filter(|_| log.is_some()) {
        return SiteKind::EarlierTruncation(offset);
    }
    if let Scope::LogRange { from, .. } = problem.scope {
        return SiteKind::Offset(from);
    }
    if !outcome.broker.has_partitions() {
        return kind_beside_commit_log(outcome, problem, place);
    }
    // The index of a missing segment is named after the segment's first offset.
    let missing = problem
        .finding_with_role(FindingRole::MissingLogFile)
        .and(place);
    let first_offset = missing.and_then(|it| it.file.name().split_once('.')?.0.parse().ok());
    if let Some(offset) = first_offset.filter(|_| log.is_some()) {
        return SiteKind::Offset(offset);
    }
    let is_log_itself = place.is_none_or(|place| {
        let mut files = outcome.files.iter();
        let file = files.find(|file| file.path == place.file);
        file.is_none_or(|file| file.is_log_file())
    });
    match log.filter(|_| is_log_itself) {
        Some(partition) => SiteKind::Row(partition.to_owned()),
        None => SiteKind::Other,
    }
}

fn kind_beside_commit_log(
    outcome: &Outcome,
    problem: &Problem,
    place: Option<&Location>,
) -> SiteKind {
    let topic_of = |queue: &str| queue.rsplit_once('/').map_or(queue, |it| it.0).to_owned();
    let first_expiring = || (outcome.files.iter()).find(|it| it.goes.is_some() && it.is_log_file());
    let expiring = is_retention(problem).then(first_expiring).flatten();
    let (path, offset) = match (expiring, &problem.scope, place) {
        (Some(file), ..) => (&file.path, 0),
        (_, Scope::Topic { name }, _) => return SiteKind::Row(name.clone()),
        (_, Scope::Queue { name }, _) => return SiteKind::Row(topic_of(name)),
        (.., Some(place)) => (&place.file, place.offset),
        _ => return SiteKind::Other,
    };
    let file = outcome.map.files.iter().find(|file| file.path == *path);
    let Some((file, lane)) = file.and_then(|it| Some((it, outcome.map.lanes.get(it.lane)?))) else {
        return SiteKind::Other;
    };
    match lane.kind {
        LaneKind::Log => SiteKind::Offset(file.start.saturating_add_unsigned(offset)),
        LaneKind::Queue => SiteKind::Row(topic_of(&lane.name)),
        LaneKind::Index => SiteKind::KeyIndex,
    }
}
