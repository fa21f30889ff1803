//! Words the cause of one problem, and what follows from it.

use super::names::{list_names, mentions, same_applies_to, subject_of};
use super::{SummaryContext, join_sentences};
use std::collections::BTreeSet;
use storescope_advice::{Headline, RepairEffect};
use storescope_bytes::store::StorePath;
use storescope_language::{FindingText, Sentence, TextStyle, keys};
use storescope_model::Finding;
use storescope_model::Scope;
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::replay::reserved_names::is_built_in_group;
use storescope_model::result::damage::DamageKind;
use storescope_model::result::problem::{Cause, CauseKind, Problem, Remedy};

/// Says what is wrong, in which file and at which offset.
pub(super) fn describe_cause(context: &SummaryContext<'_>, problem: &Problem) -> Sentence {
    let cause = &problem.cause;
    let text = |key| context.sentence(key, &cause.facts);
    let sentence = match cause.kind {
        CauseKind::Remains => {
            let describe = |it| describe_finding(context, &[FindingText::Statement], it, problem);
            let earlier = problem.findings.first().map(describe).unwrap_or_default();
            earlier.then(text(keys::CAUSE_TRUNCATES_REMAINS))
        }
        CauseKind::Finding => return describe_own_finding(context, problem),
        CauseKind::Failure => describe_failure(context, cause),
        CauseKind::ReadError if cause.facts.is_empty() => text(keys::VERDICT_UNREADABLE),
        CauseKind::ReadError => text(keys::VERDICT_READ_ERROR),
        CauseKind::RejectedRecord => {
            describe_damage(context, cause).then(text(keys::CAUSE_TRUNCATES))
        }
        CauseKind::LaterDamage => describe_damage(context, cause),
        CauseKind::UndetectedDamage => {
            describe_damage(context, cause).then(text(keys::CAUSE_UNDETECTED))
        }
        CauseKind::TruncatedMetadata if cause.damage.is_some() => {
            describe_damage(context, cause).then(text(keys::CAUSE_TRUNCATES_METADATA))
        }
        CauseKind::TruncatedMetadata => text(keys::CAUSE_METADATA),
        CauseKind::Truncation => text(keys::CAUSE_CUT),
        CauseKind::ReplacedSegment => text(keys::CAUSE_REPLACED),
        CauseKind::MissingTail => text(keys::CAUSE_MISSING_TAIL),
        CauseKind::MissingFile => text(keys::CAUSE_FILE_MISSING),
        CauseKind::MissingLastFile => text(keys::CAUSE_AFTER_LAST_FILE),
        CauseKind::MissingFirstFile => text(keys::CAUSE_NO_FILE),
        CauseKind::EmptySegment => text(keys::CAUSE_SEGMENT_EMPTY),
        CauseKind::SegmentGap => text(keys::CAUSE_SEGMENT_GAP),
        CauseKind::BelowWatermark => text(keys::CAUSE_SEGMENT_BELOW_WATERMARK),
        CauseKind::BelowCommittedOffset => text(keys::CAUSE_SEGMENT_SHORT),
        CauseKind::Unreachable => text(keys::CAUSE_UNREACHABLE),
        CauseKind::Undelivered => text(keys::CAUSE_UNDELIVERED),
        CauseKind::QueuesAhead => text(keys::VERDICT_QUEUE_CUT),
        CauseKind::WrongBytes => text(keys::CAUSE_REPAIRED_BYTES),
        CauseKind::WrongFile => text(keys::CAUSE_REPAIRED_FILE),
        CauseKind::SideEffect => text(keys::CAUSE_SIDE_EFFECT),
    };
    let sentence = with_file(context, sentence, problem);
    let others = files_like_rejected(context, &sentence, problem);
    sentence.then(others)
}

/// Names the files that are repaired like the one at which the startup fails.
fn files_like_rejected(
    context: &SummaryContext<'_>,
    cause: &Sentence,
    problem: &Problem,
) -> Sentence {
    let mut files = problem.places.iter().map(|place| place.file.as_str());
    let rejected = files.next();
    let others = files.filter(|file| Some(*file) != rejected && !mentions(cause, file));
    let names = list_names(others, context.language);
    if problem.cause.kind != CauseKind::Failure || names.is_empty() {
        return Sentence::default();
    }
    context.sentence(keys::CAUSE_REPAIRED_ALIKE, &facts! { names = names })
}

/// Describes the first finding of each kind that follows from the cause, and names the other groups
/// or queues that have one of that kind.
pub(super) fn describe_consequences(context: &SummaryContext<'_>, problem: &Problem) -> Sentence {
    let own = own_finding(context, problem);
    let follows = [
        FindingRole::FollowsLoss,
        FindingRole::FollowsEarlierTruncation,
        FindingRole::FollowsLogDamage,
        FindingRole::MissesDeliveredCopy,
        FindingRole::SkipsTimers,
        FindingRole::UnknownToMetadata,
    ];
    let repeats_cause = |finding: &Finding| match own {
        // A statement about a file says what is wrong with it, and what follows.
        Some(own) => {
            own.id == finding.id
                || context.finding_text(FindingText::Statement, own).is_some()
                    && !finding.is(FindingRole::FollowsLoss)
                    && !finding.is(FindingRole::FollowsEarlierTruncation)
        }
        None => !follows.into_iter().any(|role| finding.is(role)),
    };
    // The broker's own group may be all that the repair is for.
    let limits_harm = matches!(
        context.diagnosis.headline(),
        Headline::Wait {
            repair: Some(RepairEffect::LimitsHarm),
            ..
        }
    );
    let names_own_group = limits_harm && problem.findings.iter().all(is_of_brokers_own_group);
    let findings = problem.findings.iter();
    let findings = findings.filter(|finding| {
        finding.is_serious()
            && !finding.is_item()
            && !repeats_cause(finding)
            && !problem.is_counted_by_fault(finding)
            && !is_among_losses(problem, finding)
            && !finding.is(FindingRole::RestartsQueues)
            // A repair that saves the truncated messages needs no second reason.
            && !(finding.is(FindingRole::OutlastsTruncation) && problem.costs_less_as_advised())
            && (names_own_group || !is_of_brokers_own_group(finding))
    });
    let mut seen = BTreeSet::new();
    let describe = |first: &Finding| {
        let kinds = [
            FindingText::Statement,
            FindingText::Warning,
            FindingText::Headline,
        ];
        let sentence = describe_finding(context, &kinds, first, problem);
        let others = findings
            .clone()
            .filter(|it| it.id == first.id && subject_of(it) != subject_of(first));
        let others = same_applies_to(&sentence, others.filter_map(subject_of), context.language);
        sentence.then(others)
    };
    let first_of_kind = findings.clone().filter(|it| seen.insert(&it.id));
    let (caused, of_startup): (Vec<_>, Vec<_>) =
        first_of_kind.partition(|finding| finding.is_after_repair());
    let (prevented, lasting): (Vec<_>, Vec<_>) =
        (of_startup.into_iter()).partition(|finding| is_prevented(context, problem, finding));
    let groups = [
        (Sentence::default(), lasting),
        (context.text(keys::SUMMARY_WITHOUT_REPAIR), prevented),
        (context.text(keys::SUMMARY_AFTER_REPAIR), caused),
    ];
    let groups = groups.into_iter().filter_map(|(lead, findings)| {
        Some(lead.then(join_sentences(findings.into_iter().map(describe))?))
    });
    join_sentences(groups).unwrap_or_default()
}

/// Returns true if the count of a fault's losses includes the timed messages of `finding`. A second
/// count would read as a further loss.
fn is_among_losses(problem: &Problem, finding: &Finding) -> bool {
    let counts = finding.affected_messages().zip(problem.lost_as_it_is());
    // Messages that producers have yet to send have no places, and are in no count.
    let are_stored = (finding.hazard.as_ref()).is_some_and(|it| !it.places.is_empty());
    problem.is_log_fault()
        && finding.is(FindingRole::SkipsTimers)
        && are_stored
        // The downtime loses those, and only the finding says so.
        && !finding.facts.contains_key("expired")
        && !finding.is_after_repair()
        && counts.is_some_and(|(timed, lost)| (1..=lost).contains(&timed))
}

/// Returns true if the steps repair the store, and nothing of the finding's harm remains: the plan
/// counts none, and no other step deals with it.
fn is_prevented(context: &SummaryContext<'_>, problem: &Problem, finding: &Finding) -> bool {
    let problems = context.diagnosis.problems().iter();
    let mut of_steps = problems
        .flat_map(|it| &it.remedies)
        .filter_map(Remedy::finding);
    let (Some(plan), Some(effect)) = (context.applied_plan(), finding.effect()) else {
        return false;
    };
    (matches!(effect.cure, Cure::Repair | Cure::AfterStartup) || effect.harm == Harm::Hang)
        && plan.amount_of(effect.harm) == 0
        // Unserved messages have no count of their own.
        && (effect.harm != Harm::Unserved || problem.costs_less_as_advised())
        && of_steps.all(|other| other.id != finding.id)
}

/// Returns true if only the repair keeps a group from skipping new messages because of `problem`.
pub(super) fn prevents_skips(context: &SummaryContext<'_>, problem: &Problem) -> bool {
    let mut findings = problem.findings.iter();
    findings.any(|it| it.harm() == Some(Harm::Skipped) && is_prevented(context, problem, it))
}

fn is_of_brokers_own_group(finding: &Finding) -> bool {
    matches!(finding.scopes.first(), Some(Scope::Group { name }) if is_built_in_group(name))
}

/// Returns the finding whose text words the cause. The findings about one file can say the same in
/// more or less detail, and a statement says it best. A consequence is never the cause.
pub(super) fn own_finding<'p>(
    context: &SummaryContext<'_>,
    problem: &'p Problem,
) -> Option<&'p Finding> {
    let mut findings = problem
        .findings
        .iter()
        .filter(|_| problem.cause.kind == CauseKind::Finding)
        .filter(|finding| finding.id == problem.id() || !finding.is(FindingRole::FollowsLoss));
    let first = findings.clone().next();
    let has_statement =
        |it: &&Finding| !it.is_item() && context.finding_text(FindingText::Statement, it).is_some();
    findings
        .find(has_statement)
        .filter(|_| matches!(problem.scope, Scope::File { .. }))
        .or(first)
}

fn describe_own_finding(context: &SummaryContext<'_>, problem: &Problem) -> Sentence {
    let Some(finding) = own_finding(context, problem) else {
        return Sentence::default();
    };
    if problem.remedies.contains(&Remedy::OtherInput) {
        return context.language.finding(finding);
    }
    let sentence = describe_finding(context, &[FindingText::Statement], finding, problem);
    let sentence = context.language.noting_repair(finding, sentence);
    match subject_of(finding).is_some_and(|name| mentions(&sentence, name)) {
        true => sentence,
        false => with_file(context, sentence, problem),
    }
}

/// Describes a finding by the first message that it keeps from consumers, or else by one of
/// `kinds`.
fn describe_finding(
    context: &SummaryContext<'_>,
    kinds: &[FindingText],
    finding: &Finding,
    problem: &Problem,
) -> Sentence {
    let (language, unserved) = (context.language, &problem.cause.first_unserved);
    let mut facts = finding.facts.clone();
    facts.extend(unserved.clone());
    let of_message = language.find_sentence(&FindingText::Cause.key(&finding.id), &facts);
    let sentence = of_message.filter(|_| !unserved.is_empty());
    sentence.unwrap_or_else(|| language.brief_finding(kinds, finding))
}

/// Describes the rule that ends the startup. The text's lead is left out, because the headline
/// already says that the startup fails.
fn describe_failure(context: &SummaryContext<'_>, cause: &Cause) -> Sentence {
    let (language, rule) = (context.language, cause.rule.as_deref().unwrap_or(""));
    // A finding can end the startup too, so both have the same kinds of text.
    let kinds = [
        FindingText::Statement,
        FindingText::End,
        FindingText::Headline,
        FindingText::Full,
    ];
    let mut keys = kinds.iter().map(|kind| kind.key(rule));
    let reason = keys.find_map(|key| language.find_short_form(&key, &cause.facts));
    let reason = reason.unwrap_or_else(|| language.sentence(&format!("rule.{rule}"), &cause.facts));
    capitalized(reason).ended(language.text(keys::VERDICT_FULL_STOP))
}

/// Says what happened to the bytes of a record, or else which check they fail.
fn describe_damage(context: &SummaryContext<'_>, cause: &Cause) -> Sentence {
    let mut facts = cause.facts.clone();
    let of_rule = cause.rule.as_ref().map(|rule| FindingText::Cause.key(rule));
    let key = match cause.damage {
        Some(DamageKind::FlippedBit) => keys::DAMAGE_FLIPPED_BIT,
        Some(DamageKind::CorruptByte) => keys::DAMAGE_CORRUPT_BYTE,
        Some(DamageKind::TornWrite) => keys::DAMAGE_TORN_WRITE,
        Some(DamageKind::Zeros(bytes)) => {
            facts.extend(facts! { n = bytes });
            keys::DAMAGE_ZEROS
        }
        None => (of_rule.as_deref())
            .filter(|key| context.language.find(key).is_some())
            .unwrap_or(keys::CAUSE_INVALID),
    };
    context.sentence(key, &facts)
}

/// Appends the file of `problem`, unless `sentence` already names it.
fn with_file(context: &SummaryContext<'_>, sentence: Sentence, problem: &Problem) -> Sentence {
    let file = problem.places.first().map(|place| &place.file);
    let is_file = |path: &&StorePath| context.outcome.files.iter().any(|it| it.path == **path);
    match file
        .filter(|file| !mentions(&sentence, file.name()))
        .filter(is_file)
    {
        Some(file) => sentence.then(context.sentence(keys::CAUSE_SEE, &facts! { path = file })),
        None => sentence,
    }
}

/// Capitalizes the first word, unless it is a name such as `messageDelayLevel`.
fn capitalized(mut sentence: Sentence) -> Sentence {
    if let Some(first) = sentence.0.first_mut()
        && first.look == TextStyle::Plain
        && let Some(word) = first.text.split(' ').next()
        && word.bytes().all(|byte| byte.is_ascii_lowercase())
        && let Some(letter) = first.text.get_mut(..1)
    {
        letter.make_ascii_uppercase();
    }
    sentence
}
