//! The parts of a summary that state what the advice rests on, and what to do where an unsettled
//! premise decides the action.

use super::{SummaryContext, join_sentences};
use storescope_advice::{AdvisedStep, Assumption};
use storescope_language::{FindingText, Language, Sentence, keys};
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::ids::{self, node_roles};
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::basis::{Basis, Premise, PremiseState, StatedPremise, Subject};
use storescope_model::result::premises::{FILES_COMPLETE, FILES_CONTRADICTORY};

/// Returns one short sentence for each premise, and one for the log that was read on the host. The
/// version is always named, the role unless the question asks for it, and any other premise only if
/// no option has given it and there is something to say.
pub(super) fn basis_line(context: &SummaryContext<'_>) -> Sentence {
    let language = context.language;
    let premises = context.diagnosis.basis().premises().into_iter();
    let findings = context.outcome.findings.iter();
    let log = findings.filter(|finding| finding.id == ids::SERVER_LOG_READ);
    let mut questions = context.diagnosis.questions().iter();
    let asks_role = questions.any(|it| it.assumption == Assumption::NotOnlyNode);
    premises
        .filter(|(subject, premise)| match subject {
            Subject::Version => true,
            Subject::Role => !asks_role,
            // A cause says which files contradict each other.
            _ if premise.id == FILES_CONTRADICTORY => false,
            _ => premise.state != PremiseState::Given && premise.id != FILES_COMPLETE,
        })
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
pub(crate) fn stated_premises(basis: &Basis, language: Language) -> Vec<StatedPremise> {
    let premises = basis.premises().into_iter();
    premises
        .map(|(subject, premise)| StatedPremise {
            subject,
            state: premise.state,
            sentence: language.plain(&format!("basis.{}", premise.id), &premise.facts),
        })
        .collect()
}

/// Names the value that the advice takes for each premise that could change it.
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
    let basis = context.diagnosis.basis();
    let facts = facts! { time = basis.unflushed_after? };
    let steps = context.diagnosis.steps().iter();
    let mut findings = steps.flat_map(AdvisedStep::findings_after_startup);
    // A step to send again from that time says more.
    if findings.any(|it| it.is(FindingRole::LacksData) && it.has_cure(Cure::Resend)) {
        return None;
    }
    // A node that is known to have replicas is asked about them instead.
    let may_lag =
        basis.role.id == node_roles::UNKNOWN && context.diagnosis.action() == AdvisedAction::Start;
    let key = if may_lag {
        keys::BASIS_UNFLUSHED_OR_REPLICA
    } else {
        keys::BASIS_UNFLUSHED
    };
    Some(context.sentence(key, &facts))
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
