//! The part of the summary that says what to do, and under which conditions that advice holds.

use super::{SummaryContext, basis, join_sentences};
use crate::advice::AdviceReason;
use crate::facts;
use crate::language::{FindingText, Language, Sentence, keys};
use crate::recovery::edit::Edit;
use crate::recovery::effect::Cure;
use crate::recovery::result::advice::AdvisedAction;
use crate::recovery::result::plan::{FROM_BACKUP, Plan};
use crate::recovery::{Fact, Finding, Severity};
use crate::view_model::results::plans;
use crate::view_model::results::verdict::{
    advice_to_copy_older_files, advice_without_plans, describe_unchecked_parts,
};

/// Says what to do, or returns `None` if the store can simply be started.
pub(super) fn describe_fix(context: &SummaryContext<'_>) -> Option<Sentence> {
    let outcome = context.outcome;
    let language = context.language;
    match context.verdict.reason {
        AdviceReason::NoResult | AdviceReason::DoesNotStart => {
            Some(advice_without_plans(outcome, language))
        }
        AdviceReason::Precondition(finding) => Some(advise_on_finding(finding, language)),
        AdviceReason::NotAssessed if outcome.end.gets_ready() => {
            Some(context.text(keys::FIX_ASSESS))
        }
        AdviceReason::NotAssessed => Some(advice_without_plans(outcome, language)),
        AdviceReason::Limited => Some(advise_on_limits(context)),
        AdviceReason::Follow(plan) if plan.needs_a_backup() => {
            join_sentences(plans::instructions(plan, language))
        }
        AdviceReason::Follow(plan) if plan.is_unrepaired() => {
            join_sentences(advise_without_repair(context, plan))
        }
        AdviceReason::Follow(plan) => join_sentences(advise_repair(context, plan)),
    }
}

/// Says how to obtain a complete result when parts of the store were not simulated.
fn advise_on_limits(context: &SummaryContext<'_>) -> Sentence {
    let advice = context
        .outcome
        .limits()
        .filter(|finding| finding.severity < Severity::Info)
        .filter_map(|finding| {
            let kinds = [FindingText::Fix, FindingText::Restore];
            context.language.finding_text(&kinds, finding)
        });
    join_sentences(advice).unwrap_or_else(|| context.text(keys::FIX_LIMITED))
}

fn advise_without_repair(context: &SummaryContext<'_>, plan: &Plan) -> Vec<Sentence> {
    let losses = context.losses;
    let is_lossy =
        context.verdict.action == AdvisedAction::Start && plan.expect.permanently_lost() != Some(0);
    let mut repairs = context.plans.iter().flat_map(|plan| &plan.remedies);
    let is_backup_only = repairs.any(|repair| repair.id == FROM_BACKUP);
    let has_restore = !is_backup_only && context.plans.iter().any(Plan::needs_a_backup);
    let parts = [
        (keys::FIX_BEYOND_REPAIR, is_lossy && losses.readable == 0),
        (keys::FIX_NO_KNOWN_REPAIR, is_lossy && losses.readable > 0),
        (keys::FIX_OR_RESTORE, is_lossy && has_restore),
        (keys::FIX_COPY_FIRST, is_lossy && losses.readable > 0),
    ];
    let keys = parts.into_iter().filter(|(_, applies)| *applies);
    let first = plan.prerequisite.as_ref();
    let contradiction = context.contradiction().filter(|it| !plan.requires(it));
    keys.map(|(key, _)| context.text(key))
        .chain(contradiction.and_then(|finding| context.finding_text(FindingText::Next, finding)))
        .chain(first.map(|first| advise_on_finding(&first.finding, context.language)))
        .collect()
}

/// Names the settings that a plan needs. The settings file may seem to have one already, but with a
/// space after its value.
fn advise_settings(context: &SummaryContext<'_>, plan: &Plan) -> Vec<Sentence> {
    let is_planned = |key: &&str| {
        let mut steps = plan.steps();
        steps.any(|step| matches!(step, Edit::Set { setting, .. } if setting == key))
    };
    let findings = context.outcome.findings.iter();
    let spaced = findings
        .filter_map(Finding::spaced_setting)
        .filter(is_planned);
    let mut sentences = plans::describe_settings(plan, context.language);
    sentences.extend(
        spaced
            .map(|key| context.sentence(keys::FIX_REMOVE_SPACE, &facts! { key = key.to_owned() })),
    );
    sentences
}

/// Says to repair or configure the store, and how many messages that saves and still loses.
fn advise_repair(context: &SummaryContext<'_>, plan: &Plan) -> Vec<Sentence> {
    let mut sentences = match context.verdict.action {
        AdvisedAction::Configure => advise_settings(context, plan),
        _ => vec![context.text(keys::FIX_REPAIR)],
    };
    let saved = plans::messages_saved(context.plans).unwrap_or(0);
    // If the user edited the store, no plan can save the messages that the edit destroyed. The
    // plans do not count those, so the store's own count may be the higher one.
    let lost_with_plan = plan.expect.user_lost().unwrap_or(0);
    let not_saved = context.lost_user_message_count().saturating_sub(saved);
    let lost = lost_with_plan.max(not_saved);
    let has_uncounted_losses = plan
        .expect
        .effects
        .is_some_and(|effects| effects.uncounted_losses > 0);
    let key = match (saved, lost) {
        (1.., _) if has_uncounted_losses => keys::FIX_SAVES_UNCOUNTED,
        (0, _) if has_uncounted_losses => keys::FIX_LOSES_UNCOUNTED,
        (1.., 0) => keys::FIX_SAVES_ALL,
        (1.., _) => keys::FIX_SAVES,
        (0, 0) => keys::FIX_LOSES_NONE,
        (0, _) => keys::FIX_LOSES,
    };
    sentences.push(context.sentence(key, &facts! { saved = saved, lost = lost }));
    sentences
}

/// Returns the conditions and caveats of the advice.
pub(super) fn advice_conditions(context: &SummaryContext<'_>) -> Vec<Sentence> {
    let outcome = context.outcome;
    let language = context.language;
    let mut conditions = vec![advice_to_copy_older_files(outcome, language)];
    if context.verdict.reason == AdviceReason::Limited
        || outcome.is_limited() && context.verdict.action == AdvisedAction::Start
    {
        conditions.push(describe_unchecked_parts(outcome, language));
    }
    if let Some(plan) = context.verdict.advised_plan() {
        if !plan.is_unrepaired() && !plan.needs_a_backup() {
            conditions.extend(step_before_repair(context, plan));
        }
        conditions.extend(plan_conditions(plan, language));
        if plan.expect.unexamined_bytes > 0 {
            let facts = facts! { bytes = plan.expect.unexamined_bytes };
            conditions.push(context.sentence(keys::ADVICE_UNEXAMINED, &facts));
        }
    }
    conditions.extend(basis::disk_caveat(context));
    conditions.extend(basis::doubts(context));
    conditions.extend(untested_version_caveat(context));
    conditions.extend(basis::version_caveat(context));
    conditions.extend(basis::unflushed_caveat(context));
    conditions.extend(basis::replica_ahead_caveat(context));
    conditions.retain(|condition| !condition.is_empty());
    conditions
}

/// Returns the short forms of the conditions that come from the advised plan itself. The plan's own
/// description has their full texts.
pub fn plan_conditions(plan: &Plan, language: Language) -> Vec<Sentence> {
    // The headline already says what blocks consumers if the store is started as it is.
    let mut conditions = if plan.is_unrepaired() {
        Vec::new()
    } else {
        plans::describe_consumer_problems(plan, language)
    };
    let notes = plan.notes.iter();
    let mut notes: Vec<&Finding> = notes
        .filter(|note| !note.has_cure(Cure::ChoosePlan))
        .collect();
    notes.dedup_by_key(|note| note.id.clone());
    conditions.extend(notes.into_iter().map(|note| {
        let short = language.finding_text(&[FindingText::Condition], note);
        short.unwrap_or_else(|| language.finding(note))
    }));
    conditions
}

/// Says what to do before a repair. A repair can hide that a file is missing, so the findings of
/// the unrepaired store are checked too, except those that a repair can cure.
fn step_before_repair(context: &SummaryContext<'_>, plan: &Plan) -> Option<Sentence> {
    let first = plan.prerequisite.as_ref();
    if first.is_some_and(|first| first.action != AdvisedAction::Start) {
        let urgent = plan.required_finding(context.verdict.unrepaired)?;
        return Some(advise_on_finding(&urgent, context.language));
    }
    let findings = context.outcome.findings.iter();
    findings
        .filter(|finding| {
            !finding.has_cure(Cure::Repair) && !finding.has_cure(Cure::RepairOrRestore)
        })
        .find_map(|finding| context.finding_text(FindingText::Restore, finding))
}

/// Says what to do about a finding.
pub(super) fn advise_on_finding(finding: &Finding, language: Language) -> Sentence {
    match language.finding_text(&[FindingText::Restore, FindingText::Next], finding) {
        Some(advice) => language.noting_repair(finding, advice),
        None => language.finding(finding),
    }
}

/// Names the tested version that was simulated in place of an untested one.
fn untested_version_caveat(context: &SummaryContext<'_>) -> Option<Sentence> {
    let broker = &context.outcome.broker;
    let facts = facts! {
        release = Fact::word(format!("{} {}", broker.family, broker.release)),
        rules = Fact::word(broker.stand_in()?.clone()),
    };
    Some(context.sentence(keys::RELEASE_RULES_OF, &facts))
}
