//! The parts of a summary that state what the advice rests on, and what to do where an unsettled
//! premise decides the action.

use super::{SummaryContext, join_sentences};
use crate::facts;
use crate::language::{FindingText, Language, Sentence, keys};
use crate::model::ids::{self, node_roles};
use crate::model::result::advice::AdvisedAction;
use crate::model::result::basis::{Basis, Premise, StatedPremise, Subject};
use crate::model::result::premises::FILES_INCOMPLETE;

/// Returns one short sentence for each premise, and one for the log that was read on the host.
pub(super) fn basis_line(context: &SummaryContext<'_>) -> Sentence {
    let language = context.language;
    let premises = context.diagnosis.basis().premises().into_iter();
    let findings = context.outcome.findings.iter();
    let log = findings.filter(|finding| finding.id == ids::SERVER_LOG_READ);
    premises
        .map(|(_, premise)| {
            language.sentence(&format!("basis.{}.short", premise.id), &premise.facts)
        })
        .chain(log.map(|finding| language.finding(finding)))
        .fold(Sentence::default(), Sentence::then)
}

/// Says in a few words what the advice assumes about other nodes.
pub fn role_label(role: &Premise, language: Language) -> String {
    match role.id.as_str() {
        node_roles::UNKNOWN => language.text(keys::ASSUMES_ONLY_COPY).to_owned(),
        id => language.plain(&format!("basis.{id}.short"), &role.facts),
    }
}

/// Returns every premise as a full sentence.
pub fn stated_premises(basis: &Basis, language: Language) -> Vec<StatedPremise> {
    let premises = basis.premises().into_iter();
    premises
        .map(|(subject, premise)| StatedPremise {
            subject,
            state: premise.state,
            sentence: language.plain(&format!("basis.{}", premise.id), &premise.facts),
        })
        .collect()
}

/// Returns the action for each possible value of the decisive premises, and the option or command
/// that settles them.
pub(super) fn branches(context: &SummaryContext<'_>) -> Option<Sentence> {
    let Basis {
        version,
        files,
        role,
        ..
    } = context.diagnosis.basis();
    if context.diagnosis.action() == AdvisedAction::Unknown {
        return None;
    }
    let of_premises = [files, role]
        .into_iter()
        .filter(|premise| premise.is_decisive && premise.id != FILES_INCOMPLETE);
    let of_premises = of_premises
        .map(|premise| context.sentence(&format!("branches.{}", premise.id), &premise.facts));
    let version_key = match version.facts.contains_key("other") {
        true => keys::BRANCHES_VERSION,
        false => keys::BRANCHES_VERSION_UNTRIED,
    };
    let of_version = version
        .is_decisive
        .then(|| context.sentence(version_key, &version.facts));
    join_sentences(of_premises.chain(of_version))
}

/// Names the value that the advice takes for each premise that [`branches`] has.
pub(super) fn assumptions(context: &SummaryContext<'_>) -> Sentence {
    let premises = context.diagnosis.basis().premises().into_iter();
    let clauses: Vec<_> = premises
        .filter(|(_, premise)| premise.is_decisive)
        .filter_map(|(subject, premise)| {
            let key = match subject {
                Subject::Version => keys::INCIDENT_ASSUMES_VERSION.to_owned(),
                _ => format!("incident.assumes.{}", premise.id),
            };
            Some(
                context
                    .language
                    .find_sentence(&key, &premise.facts)?
                    .to_string(),
            )
        })
        .collect();
    if clauses.is_empty() || context.diagnosis.action() == AdvisedAction::Unknown {
        return Sentence::default();
    }
    context.sentence(
        keys::INCIDENT_ASSUMES,
        &facts! { premises = context.join_clauses(clauses) },
    )
}

/// Names another version whose result differs, although its action is the same.
pub(super) fn version_caveat(context: &SummaryContext<'_>) -> Option<Sentence> {
    let version = &context.diagnosis.basis().version;
    let differs = !version.is_decisive && version.facts.contains_key("other");
    differs.then(|| context.sentence(keys::BRANCHES_VERSION, &version.facts))
}

/// Says that the files cannot show messages that a crash kept from reaching the disk.
pub(super) fn unflushed_caveat(context: &SummaryContext<'_>) -> Option<Sentence> {
    let time = context.diagnosis.basis().unflushed_after?;
    Some(context.sentence(keys::BASIS_UNFLUSHED, &facts! { time = time }))
}

/// Says that a replica can have the messages that never reached this node's disk. A node that is
/// known to have replicas gets a step instead.
pub(super) fn replica_ahead_caveat(context: &SummaryContext<'_>) -> Option<Sentence> {
    let basis = context.diagnosis.basis();
    let may_lag = basis.unflushed_after.is_some() && basis.role.id == node_roles::UNKNOWN;
    (may_lag && context.diagnosis.action() == AdvisedAction::Start)
        .then(|| context.text(keys::BASIS_REPLICA_AHEAD))
}

/// Names the disk that was found to be full, which for a copy is not the broker's.
pub(super) fn disk_caveat(context: &SummaryContext<'_>) -> Option<Sentence> {
    let facts = &context.diagnosis.basis().space.facts;
    facts
        .contains_key("mount")
        .then(|| context.sentence(keys::BASIS_OTHER_DISK, facts))
}

/// Says what was taken for history although a fault would leave the same files.
pub(super) fn doubts(context: &SummaryContext<'_>) -> Option<Sentence> {
    let history = context.past().iter().filter(|finding| finding.history);
    join_sentences(history.filter_map(|it| context.finding_text(FindingText::Doubt, it)))
        .filter(|_| context.diagnosis.action() == AdvisedAction::Start)
}
