//! Words what the steps assume, and what to do if that is wrong.

use super::invocation::AS_ONLY_COPY;
use super::names::{first_fact, list_names};
use super::steps::worded_with_command;
use super::{DescribedStep, OpenQuestion, OtherAnswer, OtherPremise, SummaryContext, step};
use crate::browse::message_export::ExportRequest;
use storescope_advice::{AdvisedStep, Assumption, Question};
use storescope_language::{FindingText, keys};
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::ids::node_roles;
use storescope_model::result::problem::Remedy;
use storescope_model::{Fact, Finding};

/// Returns the premises of single steps, which would do harm without them, and then those of the
/// diagnosis.
pub(super) fn describe_questions(context: &SummaryContext<'_>) -> Vec<OpenQuestion> {
    let steps = context.diagnosis.steps().iter();
    let mut questions = Vec::from_iter(steps.filter_map(|step| question_of_step(context, step)));
    // A step's own question also says what to do without a copy.
    let needs_copy = questions.is_empty();
    let premises = context.diagnosis.questions().iter();
    let premises = premises.filter(|it| {
        needs_copy
            || !matches!(
                it.assumption,
                Assumption::HasCopy | Assumption::HasNeededCopy
            )
    });
    questions.extend(premises.map(|question| describe_question(context, question)));
    questions
}

fn question_of_step(context: &SummaryContext<'_>, advised: &AdvisedStep) -> Option<OpenQuestion> {
    let outcome = context.outcome;
    let is_exit = |finding: &&Finding| outcome.end.rule.as_deref() == Some(&finding.id);
    let exit = outcome.findings.iter().find(is_exit);
    let finding = (advised.findings().next()).or(exit.filter(|_| advised.unblocks_startup()))?;
    let text = |kind| context.finding_text(kind, finding);
    let assumption = text(FindingText::Question).filter(|text| !text.is_empty())?;
    let both = assumption.then(text(FindingText::Otherwise)?);
    Some(OpenQuestion {
        id: finding.id.to_string(),
        other_premise: None,
        text: step(both, advised.problems().to_vec(), []),
        ask: text(FindingText::Ask)?,
        assumes_yes: true,
        other_answer: OtherAnswer::Replaces,
    })
}

fn describe_question(context: &SummaryContext<'_>, question: &Question) -> OpenQuestion {
    let (basis, invocation) = (context.diagnosis.basis(), context.invocation);
    let compare = || Some(invocation.comparison_command());
    let recover = |options: &[&str]| Some(invocation.command("recover", options));
    let export = || Some(invocation.export_command(ExportRequest::default(), "messages.jsonl"));
    let as_only_copy = || recover(&[AS_ONLY_COPY]);
    let source = match basis.role.id.as_str() {
        node_roles::ONLY_COPY => keys::QUESTION_BACKUP,
        _ => keys::QUESTION_BACKUP_OR_REPLICA,
    };
    let mut facts = facts! { source = Fact::word(source) };
    let of_premise = |id: &str| (format!("question.{id}"), format!("ask.{id}"));
    let texts = |text: &str, ask: &str| (text.to_owned(), ask.to_owned());
    let ((text, ask), command) = match question.assumption {
        Assumption::OtherNodesRun => (
            texts(keys::QUESTION_OTHER_NODES, keys::ASK_OTHER_NODES),
            compare(),
        ),
        Assumption::HostStayedUp => (texts(keys::QUESTION_HOST_UP, keys::ASK_HOST_UP), compare()),
        Assumption::HasReplica => (
            texts(keys::QUESTION_HAS_REPLICA, keys::ASK_HAS_REPLICA),
            as_only_copy(),
        ),
        Assumption::Role => match basis.role.id.as_str() {
            id @ node_roles::REPLICATED => (of_premise(id), as_only_copy()),
            id @ (node_roles::UNKNOWN | node_roles::BEHIND | node_roles::DLEDGER) => {
                (of_premise(id), compare())
            }
            _ => (
                texts(keys::QUESTION_ROLE_UNSETTLED, keys::ASK_ROLE_UNSETTLED),
                compare(),
            ),
        },
        Assumption::NotOnlyNode => (
            texts(keys::QUESTION_ONLY_NODE, keys::ASK_METADATA),
            as_only_copy(),
        ),
        Assumption::HasCopy => (
            texts(keys::QUESTION_HAS_COPY, keys::ASK_COPY),
            recover(&["--backup none"]),
        ),
        Assumption::HasNeededCopy => (texts(keys::QUESTION_NEEDS_COPY, keys::ASK_COPY), export()),
        Assumption::NoCopy => {
            facts.extend(facts! { names = files_to_restore(context, &question.restores) });
            (texts(keys::QUESTION_NO_COPY, keys::ASK_COPY), recover(&[]))
        }
        Assumption::StaysStopped => (
            texts(keys::QUESTION_STAYS_STOPPED, keys::ASK_STAYS_STOPPED),
            None,
        ),
        Assumption::MetadataSurvives => (
            texts(keys::QUESTION_SEVERAL_BROKERS, keys::ASK_METADATA),
            export(),
        ),
        Assumption::Files => {
            facts.clone_from(&basis.files.facts);
            (of_premise(&basis.files.id), None)
        }
        Assumption::Version => {
            facts.clone_from(&basis.version.facts);
            let text = if facts.contains_key("other") {
                keys::QUESTION_VERSION
            } else {
                keys::QUESTION_VERSION_UNTRIED
            };
            (texts(text, keys::ASK_VERSION), None)
        }
    };
    OpenQuestion {
        ask: context.sentence(&ask, &facts),
        text: DescribedStep {
            problems: question.problems.clone(),
            ..worded_with_command(context, &text, facts, command)
        },
        assumes_yes: question.assumption != Assumption::NoCopy,
        other_answer: match question.assumption {
            Assumption::HasReplica | Assumption::HasCopy => OtherAnswer::LacksCopy,
            _ => OtherAnswer::Replaces,
        },
        other_premise: match (question.assumption, basis.role.id.as_str()) {
            (Assumption::Role, node_roles::UNKNOWN) => Some(OtherPremise::Replicas(2)),
            (Assumption::HasReplica, _) => Some(OtherPremise::Replicas(1)),
            (Assumption::HasCopy, _) => Some(OtherPremise::NoBackup),
            _ => None,
        },
        id: text,
    }
}

/// Lists the files and folders that `restores` take from a copy.
fn files_to_restore(context: &SummaryContext<'_>, restores: &[Remedy]) -> String {
    let best = context.plans.first();
    let edits = (best
        .filter(|_| restores.contains(&Remedy::Restore))
        .into_iter())
    .flat_map(|plan| plan.steps())
    .filter(|edit| matches!(edit, Edit::Restore { .. }));
    let of_plan = edits.filter_map(|edit| Some(edit.path()?.as_str()));
    let findings = restores.iter().filter_map(Remedy::finding);
    let of_findings = findings.filter_map(|finding| first_fact(finding, &["folder", "path"]));
    list_names(of_plan.chain(of_findings), context.language)
}
