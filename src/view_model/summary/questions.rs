//! Words what the steps assume, and what to do if that is wrong.

use super::names::list_names;
use super::steps::worded_with_command;
use super::{DescribedStep, SummaryContext};
use crate::advice::{Assumption, Question};
use crate::facts;
use crate::language::keys;
use crate::model::Fact;
use crate::model::edit::Edit;
use crate::model::ids::node_roles;
use crate::model::result::problem::Remedy;

pub(super) fn describe_questions(context: &SummaryContext<'_>) -> Vec<DescribedStep> {
    let questions = context.diagnosis.questions().iter();
    let describe = |question: &Question| DescribedStep {
        problems: question.problems.clone(),
        ..describe_question(context, question)
    };
    questions.map(describe).collect()
}

fn describe_question(context: &SummaryContext<'_>, question: &Question) -> DescribedStep {
    let (basis, invocation) = (context.diagnosis.basis(), context.invocation);
    let compare = || Some(invocation.comparison_command());
    let recover = |options: &[&str]| Some(invocation.command("recover", options));
    let export = || Some(invocation.command("export", &["-o messages.jsonl"]));
    let as_only_copy = || recover(&["--replicas 1"]);
    let of_premise = |id: &str| format!("question.{id}");
    let source = match basis.role.id.as_str() {
        node_roles::ONLY_COPY => keys::QUESTION_BACKUP,
        _ => keys::QUESTION_BACKUP_OR_REPLICA,
    };
    let mut facts = facts! { source = Fact::word(source) };
    let (key, command) = match question.assumption {
        Assumption::OtherNodesRun => (keys::QUESTION_OTHER_NODES.into(), compare()),
        Assumption::HasReplica => (keys::QUESTION_HAS_REPLICA.into(), as_only_copy()),
        Assumption::Role => match basis.role.id.as_str() {
            id @ node_roles::REPLICATED => (of_premise(id), as_only_copy()),
            id @ (node_roles::UNKNOWN | node_roles::BEHIND | node_roles::DLEDGER) => {
                (of_premise(id), compare())
            }
            _ => (keys::QUESTION_ROLE_UNSETTLED.into(), compare()),
        },
        Assumption::NotOnlyNode => (keys::QUESTION_ONLY_NODE.into(), as_only_copy()),
        Assumption::HasCopy => (keys::QUESTION_HAS_COPY.into(), recover(&["--backup none"])),
        Assumption::HasNeededCopy => (keys::QUESTION_NEEDS_COPY.into(), export()),
        Assumption::NoCopy => {
            facts.extend(facts! { names = files_to_restore(context, &question.restores) });
            (keys::QUESTION_NO_COPY.into(), recover(&[]))
        }
        Assumption::StaysStopped => (keys::QUESTION_STAYS_STOPPED.into(), None),
        Assumption::MetadataSurvives => (keys::QUESTION_SEVERAL_BROKERS.into(), export()),
        Assumption::Files => {
            facts.clone_from(&basis.files.facts);
            (of_premise(&basis.files.id), None)
        }
        Assumption::Version => {
            facts.clone_from(&basis.version.facts);
            let key = if facts.contains_key("other") {
                keys::QUESTION_VERSION
            } else {
                keys::QUESTION_VERSION_UNTRIED
            };
            (key.into(), None)
        }
    };
    worded_with_command(context, &key, facts, command)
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
    let of_findings = restores
        .iter()
        .filter_map(Remedy::finding)
        .filter_map(|finding| {
            let named = ["folder", "path"].into_iter();
            let mut named =
                named.filter_map(|name| finding.facts.get(name).and_then(Fact::as_text));
            named
                .next()
                .or_else(|| Some(finding.place.as_ref()?.file.as_str()))
        });
    list_names(of_plan.chain(of_findings), context.language)
}
