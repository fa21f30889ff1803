//! Makes one problem of all the traces that an earlier truncation has left in a commit log.
//!
//! The traces come from different startups and from the broker's log, so they can only be united
//! once all problems are known. A partition's traces are joined as they are found.

use super::combination::give;
use storescope_model::finding::FindingRole;
use storescope_model::history::main_earlier_truncation_finding;
use storescope_model::result::problem::{CauseKind, Problem};
use storescope_model::{Fact, Finding, Scope};

/// Merges the problems of the best known truncation. If the next startup stops at its remains, that
/// fault becomes the problem, because it has the cost.
pub(super) fn unite(problems: &mut Vec<Problem>) {
    let findings = problems.iter().flat_map(|problem| &problem.findings);
    let Some(main) = main_earlier_truncation_finding(findings).cloned() else {
        return;
    };
    let mut traces: Vec<Problem> = problems.extract_if(.., |it| is_trace(it, &main)).collect();
    traces.sort_by_key(|it| (!it.is_log_fault(), !it.findings.contains(&main)));
    problems.extend(traces.into_iter().reduce(|mut whole, trace| {
        for (cost, part) in [
            (&mut whole.as_it_is, &trace.as_it_is),
            (&mut whole.advised, &trace.advised),
        ] {
            part.iter()
                .for_each(|part| cost.get_or_insert_default().add(part));
        }
        (trace.remedies.iter()).for_each(|remedy| give(&mut whole, remedy.clone()));
        if trace.findings.contains(&main) {
            whole.places.splice(0..0, trace.places.iter().cloned());
        }
        if whole.cause.kind == CauseKind::RejectedRecord {
            whole.cause.kind = CauseKind::Remains;
        }
        whole.absorb(trace);
        whole.findings.sort_by_key(|finding| *finding != main);
        whole
    }));
}

fn is_trace(problem: &Problem, main: &Finding) -> bool {
    let number = |finding: &Finding, name| finding.facts.get(name).and_then(Fact::as_number);
    match (problem.cause.kind, &problem.scope, problem.findings.first()) {
        (CauseKind::Finding, _, Some(first)) => {
            first.is(FindingRole::FollowsEarlierTruncation)
                || first.is(FindingRole::EarlierTruncation)
                    && number(first, "offset") == number(main, "offset")
        }
        // The new messages end in the middle of an old one.
        (CauseKind::RejectedRecord, Scope::LogRange { from, .. }, _) => {
            number(main, "end") == Some(*from)
        }
        _ => false,
    }
}
