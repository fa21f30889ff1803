//! Explains what is wrong with the store, in which file and at which offset.
//!
//! To explain losses, this module takes the most frequent kind of loss, picks the first lost
//! message of that kind, and looks for the recovery step or finding that accounts for that message.

use super::SummaryContext;
use crate::decode::num::long_of;
use crate::facts;
use crate::language::{FindingText, Sentence, TextStyle, keys};
use crate::recovery::edit::Edit;
use crate::recovery::finding::FindingRole;
use crate::recovery::harm::Harm;
use crate::recovery::ids::RuleRole;
use crate::recovery::replay::map::{LaneKind, MapFile};
use crate::recovery::replay::rule::{Phase, StepKind};
use crate::recovery::replay::trace::StoreSnapshotPoint;

use crate::advice::AdviceReason;
use crate::recovery::result::damage::DamageKind;
use crate::recovery::result::losses::{Loss, LossEvidence, LossFate, Slot};
use crate::recovery::result::outcome::{EndKind, FileFate};
use crate::recovery::result::partition::{PartitionFate, PartitionVerdict};
use crate::recovery::{Fact, Facts, Finding, Location, Outcome, Severity, Step, ids};
use crate::store::StorePath;
use crate::view_model::browse::partitions;
use crate::view_model::common::steps;
use crate::view_model::layout::selection;
use std::cmp::Reverse;

/// The explanation of what is wrong with a store.
pub(super) struct ProblemExplanation {
    pub sentence: Sentence,
    /// The IDs of the findings that the sentence covers, so that no warning repeats them.
    pub findings: Vec<String>,
}

impl ProblemExplanation {
    pub fn from_finding(finding: &Finding, sentence: Sentence) -> Self {
        Self {
            sentence,
            findings: vec![finding.id.clone()],
        }
    }

    fn then(mut self, other: Self) -> Self {
        self.findings.extend(other.findings);
        Self {
            sentence: self.sentence.then(other.sentence),
            findings: self.findings,
        }
    }
}

impl From<Sentence> for ProblemExplanation {
    fn from(sentence: Sentence) -> Self {
        Self {
            sentence,
            findings: Vec::new(),
        }
    }
}

/// Explains why startup fails, loses messages or needs a repair. Returns `None` if nothing is
/// wrong.
pub(super) fn find_cause(context: &SummaryContext<'_>) -> Option<ProblemExplanation> {
    if context.verdict.reason == AdviceReason::NoResult {
        return explain_no_result(context);
    }
    if let AdviceReason::Precondition(finding) = context.verdict.reason {
        return Some(explain_finding(context, finding));
    }
    if context.outcome.end.kind != EndKind::Started {
        return explain_failure(context).or_else(|| explain_other_problem(context));
    }
    explain_torn_snapshot(context)
        .or_else(|| {
            Some(explain_finding(
                context,
                context.verdict.overriding_finding()?,
            ))
        })
        .or_else(|| explain_losses(context))
        .or_else(|| explain_any_truncation(context))
        .or_else(|| explain_other_problem(context))
}

/// Explains an incomplete metadata snapshot. It comes before the losses, because it causes those of
/// the partitions that it lacks.
fn explain_torn_snapshot(context: &SummaryContext<'_>) -> Option<ProblemExplanation> {
    let finding = finding_with_role(context.outcome, FindingRole::TornSnapshot)?;
    Some(ProblemExplanation::from_finding(
        finding,
        context.language.brief_finding(&[], finding),
    ))
}

fn explain_no_result(context: &SummaryContext<'_>) -> Option<ProblemExplanation> {
    let Outcome { end, findings, .. } = context.outcome;
    if let Some(empty) = findings
        .iter()
        .find(|finding| finding.is_about_preallocated_log())
    {
        return Some(ProblemExplanation::from_finding(
            empty,
            context.language.finding(empty),
        ));
    }
    if end.rule.is_some() {
        return explain_failure(context);
    }
    let mut findings = findings.iter();
    if let Some(error) = findings.find(|finding| finding.severity == Severity::Error) {
        return Some(ProblemExplanation::from_finding(
            error,
            context.language.finding(error),
        ));
    }
    let error = end.unread.as_ref()?;
    let facts = facts! {
        file = Fact::path(error.file.as_str()), offset = ungrouped_offset_text(long_of(error.offset)), length = error.len, why = error.why.clone(),
    };
    Some(context.sentence(keys::VERDICT_READ_ERROR, &facts).into())
}

/// Explains why the broker does not become ready. Returns `None` if no rule ends the startup, or if
/// that rule has neither a text nor a step.
fn explain_failure(context: &SummaryContext<'_>) -> Option<ProblemExplanation> {
    let outcome = context.outcome;
    let rule = outcome.end.rule.as_ref()?;
    if let Some(cause) = explain_offline_directory(context) {
        return Some(cause);
    }
    let step = steps::step(&outcome.trace, selection::deciding_step(outcome))
        .filter(|step| step.rule == *rule);
    let location = step.and_then(|step| step.place.as_ref());
    let mut sentence = describe_failed_rule(context, rule, step)?;
    if let Some(location) = location {
        sentence = with_file_reference(context, sentence, location);
    }
    let cause = ProblemExplanation {
        sentence,
        findings: findings_that_repeat_failure(outcome, rule),
    };
    // Losses are explained too if the failure is unrelated to the log, or points to no file.
    let is_unrelated_to_log = outcome.end.beside;
    if (is_unrelated_to_log || location.is_none())
        && let Some(losses) = explain_losses(context)
    {
        return Some(cause.then(losses));
    }
    Some(cause)
}

/// Appends a reference to the file of `location`, unless `sentence` already names it.
fn with_file_reference(
    context: &SummaryContext<'_>,
    sentence: Sentence,
    location: &Location,
) -> Sentence {
    if sentence.to_string().contains(location.file.as_str()) {
        return sentence;
    }
    sentence.then(context.sentence(keys::CAUSE_SEE, &facts! { path = &location.file }))
}

/// Returns the IDs of the findings that only repeat that `rule` or a file prevents startup. The
/// cause covers them, so that they do not become warnings.
fn findings_that_repeat_failure(outcome: &Outcome, rule: &str) -> Vec<String> {
    outcome
        .findings
        .iter()
        .filter(|finding| finding.id == rule || finding.is(FindingRole::RepeatsFailure))
        .map(|finding| finding.id.clone())
        .collect()
}

/// Describes the rule that ends startup with the rule's own text, or else with that of its step.
/// The text's lead is left out, because the headline already says that startup fails.
fn describe_failed_rule(
    context: &SummaryContext<'_>,
    rule: &str,
    step: Option<&Step>,
) -> Option<Sentence> {
    let language = context.language;
    // A finding can end the startup too, so both have the same kinds of text.
    let kinds = [
        FindingText::Problem,
        FindingText::End,
        FindingText::Headline,
    ];
    let facts = &context.outcome.end.facts;
    let reason = (kinds.iter()).find_map(|kind| language.find_short_form(&kind.key(rule), facts));
    Some(match reason {
        Some(reason) => capitalized(reason),
        None => steps::sentence(step?, language).ended(language.text(keys::VERDICT_FULL_STOP)),
    })
}

/// Explains a Kafka startup that fails in an intact partition, by the damaged file that took the
/// directory offline before.
fn explain_offline_directory(context: &SummaryContext<'_>) -> Option<ProblemExplanation> {
    let outcome = context.outcome;
    let language = context.language;
    if RuleRole::of(outcome.end.rule.as_deref()?) != RuleRole::FailsAfterEarlierError {
        return None;
    }
    let mut steps = outcome.trace.steps.iter();
    let first = steps.find(|step| step.kind == StepKind::Refuse)?;
    let reason = language.find_short_form(&FindingText::End.key(&first.rule), &first.facts)?;
    Some(capitalized(reason).into())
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

/// Explains the most important loss that has a known cause: user messages come first, then the
/// most frequent fate. If no cause is known, it names the gap in the queue.
fn explain_losses(context: &SummaryContext<'_>) -> Option<ProblemExplanation> {
    let first_losses = &context.verdict.unrepaired?.first_losses;
    let mut ranked: Vec<&Loss> = first_losses.iter().collect();
    ranked.sort_by_cached_key(|loss| {
        Reverse((
            loss.is_user_message(),
            context.losses.count_for_fate(loss.fate),
        ))
    });
    let worst = ranked.first()?;
    ranked
        .iter()
        .find_map(|loss| explain_lost_message(context, loss, first_losses))
        .or_else(|| infer_damage_from_repair(context))
        .or_else(|| Some(explain_queue_gap(context, worst)))
}

fn explain_queue_gap(context: &SummaryContext<'_>, loss: &Loss) -> ProblemExplanation {
    let path = format!("consumequeue/{}/{}", loss.topic, loss.slot.queue_number());
    let offset = ungrouped_offset_text(loss.slot.offset());
    let facts = facts! { path = Fact::path(path), offset = offset };
    context.sentence(keys::CAUSE_QUEUE_GAP, &facts).into()
}

/// Explains why one message is lost, by a specific cause or else by its location. Returns `None` if
/// neither is known, or if retention deleted the message. `first_losses` are searched for a damaged
/// batch that makes the message unreachable.
fn explain_lost_message(
    context: &SummaryContext<'_>,
    loss: &Loss,
    first_losses: &[Loss],
) -> Option<ProblemExplanation> {
    let location = loss_location_facts(context.outcome, loss);
    let (specific_cause, fallback_key) = match loss.fate {
        LossFate::Cleaned => return None,
        LossFate::Cut => (explain_truncated_message(context, loss), keys::CAUSE_CUT),
        LossFate::Gone => (explain_missing_message(context, loss), keys::CAUSE_GONE),
        LossFate::Damaged => (explain_missing_file(context, loss), keys::CAUSE_DAMAGED),
        LossFate::Undelivered => (None, keys::CAUSE_UNDELIVERED),
        LossFate::Unreachable => {
            let cause = explain_unreachable(context, location.as_ref()?)
                .or_else(|| explain_blocking_batch(context, loss, first_losses));
            (cause, keys::CAUSE_UNREACHABLE)
        }
    };
    if specific_cause.is_some() {
        return specific_cause;
    }
    let mut facts = location?;
    let queue = format!("{}/{}", loss.topic, loss.slot.queue_number());
    facts.extend(facts! { queue = Fact::queue(queue) });
    let fallback = ProblemExplanation::from(context.sentence(fallback_key, &facts));
    if matches!(loss.fate, LossFate::Gone | LossFate::Damaged) {
        return Some(name_damage(context, loss.place.as_ref()).then(fallback));
    }
    Some(fallback)
}

/// Explains an unreachable Kafka record by a damaged batch in its partition, because a consumer
/// cannot read past such a batch.
fn explain_blocking_batch(
    context: &SummaryContext<'_>,
    loss: &Loss,
    first_losses: &[Loss],
) -> Option<ProblemExplanation> {
    let partition = partition_folder(loss)?;
    let damaged = first_losses
        .iter()
        .find(|other| !other.readable && partition_folder(other).as_ref() == Some(&partition))?;
    // The empty list keeps the explanation from coming back here.
    explain_lost_message(context, damaged, &[])
}

fn explain_unreachable(
    context: &SummaryContext<'_>,
    position: &Facts,
) -> Option<ProblemExplanation> {
    let causes = context.outcome.findings.iter().filter_map(|finding| {
        let (position, effect) = ids::find(&finding.id)?;
        let key = FindingText::Cause.key(&finding.id);
        (effect.harm == Harm::Unserved && context.language.find(&key).is_some())
            .then_some((position, finding))
    });
    let (_, matched) = causes.min_by_key(|(position, _)| *position)?;
    let mut facts = matched.facts.clone();
    for (name, slot) in [("path", "log"), ("offset", "offset")] {
        facts.insert(slot.into(), position.get(name)?.clone());
    }
    let cause = ProblemExplanation::from_finding(
        matched,
        context.sentence(&FindingText::Cause.key(&matched.id), &facts),
    );
    Some(match explain_metadata_truncation(context) {
        Some(truncation) if matched.is(FindingRole::UnknownToMetadata) => truncation.then(cause),
        _ => cause,
    })
}

/// Explains a lost message of which no bytes remain in the files.
fn explain_missing_message(
    context: &SummaryContext<'_>,
    loss: &Loss,
) -> Option<ProblemExplanation> {
    explain_missing_file(context, loss)
        .or_else(|| explain_truncated_message(context, loss))
        .or_else(|| explain_incomplete_segment(context, loss))
}

/// Explains a missing Kafka record by the segment that should contain it. Returns `None` if the
/// record has a location of its own, or if there is no such segment.
fn explain_incomplete_segment(
    context: &SummaryContext<'_>,
    loss: &Loss,
) -> Option<ProblemExplanation> {
    if loss.place.is_some() {
        return None;
    }
    let folder = partition_folder(loss)?;
    let offset = loss.slot.offset();
    let segment = segment_for_offset(context.outcome, &folder, offset)?;
    let watermark = context
        .outcome
        .partitions
        .iter()
        .find(|partition| partition.name == folder)
        .and_then(|partition| partition.high_watermark.before);
    let mut facts = facts! { path = &segment.path, offset = ungrouped_offset_text(offset) };
    let is_segment_empty = segment.before == Some(0);
    // A record may be known only because a committed offset or the high watermark is higher.
    let is_inferred_from_offset = loss.evidence == LossEvidence::Offset;
    let key = if is_segment_empty {
        keys::CAUSE_SEGMENT_EMPTY
    } else if !is_inferred_from_offset {
        keys::CAUSE_SEGMENT_GAP
    } else if let Some(watermark) = watermark
        && offset < watermark
    {
        facts.extend(facts! { watermark = watermark });
        keys::CAUSE_SEGMENT_BELOW_WATERMARK
    } else {
        keys::CAUSE_SEGMENT_SHORT
    };
    Some(context.sentence(key, &facts).into())
}

/// Returns the input segment in a partition's folder that should contain a record offset.
fn segment_for_offset<'o>(outcome: &'o Outcome, folder: &str, offset: i64) -> Option<&'o FileFate> {
    let base_offset = |file: &FileFate| file.path.name().strip_suffix(".log")?.parse::<i64>().ok();
    outcome
        .files
        .iter()
        .filter(|file| file.before.is_some() && file.path.parent().as_str() == folder)
        .filter(|file| base_offset(file).is_some_and(|base| base <= offset))
        .max_by_key(|file| base_offset(file))
}

/// Explains a lost message whose commit log file does not exist. Returns `None` for a Kafka record,
/// and unless the message's offset or a hole in the log shows that a file is missing.
fn explain_missing_file(context: &SummaryContext<'_>, loss: &Loss) -> Option<ProblemExplanation> {
    let outcome = context.outcome;
    let is_kafka_record = partition_folder(loss).is_some();
    let is_in_a_file = |offset| log_file_at(outcome, offset).is_some();
    if is_kafka_record || loss.physical_offset.is_some_and(is_in_a_file) {
        return None;
    }
    if let Some(hole) = finding_with_role(outcome, FindingRole::MissingLogFile) {
        let sentence = context.sentence(keys::CAUSE_FILE_MISSING, &hole.facts);
        return Some(ProblemExplanation::from_finding(hole, sentence));
    }
    let physical_offset = loss.physical_offset?;
    let previous_file = log_files(outcome)
        .filter(|file| file.start <= physical_offset)
        .last();
    let offset = ungrouped_offset_text(physical_offset);
    let sentence = match previous_file {
        Some(file) => {
            let facts = facts! { path = &file.path, offset = offset };
            context.sentence(keys::CAUSE_AFTER_LAST_FILE, &facts)
        }
        None => context.sentence(keys::CAUSE_NO_FILE, &facts! { offset = offset }),
    };
    Some(sentence.into())
}

/// Explains the truncation that removes a lost message. Returns `None` if no truncation removes it.
fn explain_truncated_message(
    context: &SummaryContext<'_>,
    loss: &Loss,
) -> Option<ProblemExplanation> {
    let outcome = context.outcome;
    let is_cut = loss.fate == LossFate::Cut;
    let Some(dir) = partition_folder(loss) else {
        let stop = scan_stop_step(outcome)?;
        let stop_offset = stop.facts.get("offset").and_then(Fact::as_number);
        let is_after = loss
            .physical_offset
            .is_none_or(|at| Some(at) >= stop_offset);
        return explain_truncation(context, stop, 0).filter(|_| is_cut || is_after);
    };
    let partition = truncated_partitions(outcome).find(|partition| partition.name == dir)?;
    let is_after = partition.log_end.after <= Some(loss.slot.offset());
    explain_partition_truncation(context, partition).filter(|_| is_cut || is_after)
}

/// Explains a truncation that removes no known message, such as that of a torn tail.
fn explain_any_truncation(context: &SummaryContext<'_>) -> Option<ProblemExplanation> {
    let outcome = context.outcome;
    explain_metadata_truncation(context)
        .or_else(|| explain_partition_truncation(context, truncated_partitions(outcome).next()?))
        .or_else(|| explain_truncation(context, scan_stop_step(outcome)?, 0))
        .or_else(|| explain_replaced_segment(context))
}

/// Explains bytes that are discarded when Kafka completes an interrupted compaction.
fn explain_replaced_segment(context: &SummaryContext<'_>) -> Option<ProblemExplanation> {
    let partition = truncated_partitions(context.outcome).next()?;
    let swap = context.outcome.files.iter().find(|file| {
        file.path.parent().as_str() == partition.name && file.path.name().ends_with(".log.swap")
    })?;
    Some(
        context
            .sentence(keys::CAUSE_REPLACED, &facts! { path = &swap.path })
            .into(),
    )
}

fn truncated_partitions(outcome: &Outcome) -> impl Iterator<Item = &PartitionFate> {
    let all = outcome.partitions.iter();
    all.filter(|partition| partition.verdict == PartitionVerdict::Cut && partition.cut_bytes() > 0)
}

fn explain_partition_truncation(
    context: &SummaryContext<'_>,
    partition: &PartitionFate,
) -> Option<ProblemExplanation> {
    let outcome = context.outcome;
    let step = steps::step(
        &outcome.trace,
        partitions::deciding_step(outcome, partition)?,
    )?;
    explain_truncation(
        context,
        step,
        truncated_partitions(outcome).count().saturating_sub(1),
    )
}

fn explain_metadata_truncation(context: &SummaryContext<'_>) -> Option<ProblemExplanation> {
    let matched = finding_with_role(context.outcome, FindingRole::TruncatedMetadata)?;
    let dir = matched.facts.get("path")?.as_text()?;
    let in_dir = |place: &Location| place.file.parent().as_str() == dir;
    let mut steps = context.outcome.trace.steps.iter();
    let damage =
        steps.find(|step| step.kind == StepKind::Reject && step.place.as_ref().is_some_and(in_dir));
    let facts = rejected_record_facts(context.outcome, damage?)?;
    let cause =
        ProblemExplanation::from_finding(matched, context.sentence(keys::CAUSE_METADATA, &facts));
    Some(name_damage(context, damage?.place.as_ref()).then(cause))
}

/// Returns the step at which the scan of a commit log meets damage, if recovery truncates anything
/// there.
fn scan_stop_step(outcome: &Outcome) -> Option<&Step> {
    let ledger = outcome.ledger;
    let truncates = ledger.cut_readable.bytes > 0 || ledger.cut_unreadable.bytes > 0;
    let step = steps::step(&outcome.trace, selection::deciding_step(outcome));
    let invalid = step.filter(|step| step.phase == Phase::Scan && step.kind == StepKind::Reject);
    // Every healthy log ends in zeros, so the step that finds zeros does not have the kind
    // `Reject`. Find that step by its rule ID instead.
    let zeros = || {
        outcome
            .trace
            .steps
            .iter()
            .rfind(|step| RuleRole::of(&step.rule) == RuleRole::FindsUnwrittenSpace)
    };
    invalid.or_else(zeros).filter(|_| truncates)
}

/// Describes the step that makes recovery truncate a log. `others` counts the other truncated
/// partitions.
fn explain_truncation(
    context: &SummaryContext<'_>,
    step: &Step,
    others: usize,
) -> Option<ProblemExplanation> {
    let outcome = context.outcome;
    let language = context.language;
    let facts = rejected_record_facts(outcome, step)?;
    let own = format!("cause.{}", step.rule);
    let what = match language.find(&own) {
        Some(_) => context.sentence(&own, &facts),
        None => context.sentence(keys::CAUSE_INVALID, &facts),
    };
    let then = match others {
        0 => context.text(keys::CAUSE_TRUNCATES),
        _ => context.sentence(keys::CAUSE_TRUNCATES_MORE, &facts! { n = others }),
    };
    Some(name_damage(context, step.place.as_ref()).then(what.then(then).into()))
}

/// Says what happened to the bytes at the location of a step or a loss. The explanation is empty if
/// that is not known.
fn name_damage(context: &SummaryContext<'_>, place: Option<&Location>) -> ProblemExplanation {
    let mut known = context
        .verdict
        .unrepaired
        .iter()
        .flat_map(|plan| &plan.damage);
    let named = known.find(|named| Some(&named.place) == place);
    let sentence = named.map(|named| match named.kind {
        DamageKind::FlippedBit => context.text(keys::DAMAGE_FLIPPED_BIT),
        DamageKind::CorruptByte => context.text(keys::DAMAGE_CORRUPT_BYTE),
        DamageKind::TornWrite => context.text(keys::DAMAGE_TORN_WRITE),
        DamageKind::Zeros(bytes) => context.count_sentence(keys::DAMAGE_ZEROS, bytes),
    });
    sentence.unwrap_or_default().into()
}

/// Explains a problem other than lost messages or a truncation. The explanation comes from a
/// finding, or else from the advised repair.
fn explain_other_problem(context: &SummaryContext<'_>) -> Option<ProblemExplanation> {
    let Some(finding) = context.verdict.leading_finding() else {
        return infer_damage_from_repair(context);
    };
    Some(explain_finding(context, finding))
}

/// Explains a finding with its text `problem.<id>`, or else with its short form.
pub(super) fn explain_finding(
    context: &SummaryContext<'_>,
    finding: &Finding,
) -> ProblemExplanation {
    let sentence = context
        .language
        .brief_finding(&[FindingText::Problem], finding);
    ProblemExplanation::from_finding(finding, sentence)
}

/// Names the damaged file and offset. Both are inferred from the first edit of the advised repair,
/// unless that repair replaces files in many folders and so does not single one out.
fn infer_damage_from_repair(context: &SummaryContext<'_>) -> Option<ProblemExplanation> {
    let edits = &context.verdict.advised_plan()?.remedies.first()?.edits;
    let (key, place) = match edits.first()? {
        Edit::Write { path, offset, .. } => (
            keys::CAUSE_REPAIRED_BYTES,
            Location::before(path, *offset, 0),
        ),
        other => {
            let path = other.path()?;
            let mut paths = edits.iter().filter_map(Edit::path);
            if paths.any(|edited| edited.parent() != path.parent()) {
                return None;
            }
            (keys::CAUSE_REPAIRED_FILE, Location::before(path, 0, 0))
        }
    };
    Some(
        context
            .sentence(key, &location_facts(context.outcome, &place))
            .into(),
    )
}

fn finding_with_role(outcome: &Outcome, role: FindingRole) -> Option<&Finding> {
    outcome.findings.iter().find(|finding| finding.is(role))
}

/// Returns the partition folder of a lost Kafka record, or `None` for a RocketMQ message.
fn partition_folder(loss: &Loss) -> Option<String> {
    match loss.slot {
        Slot::Partition { partition, .. } => Some(format!("{}-{partition}", loss.topic)),
        Slot::Queue { .. } => None,
    }
}

/// Returns the text arguments `path` and `offset`, which say where in the log a lost message is or
/// was stored.
fn loss_location_facts(outcome: &Outcome, loss: &Loss) -> Option<Facts> {
    let Some(at) = loss
        .physical_offset
        .filter(|_| partition_folder(loss).is_none())
    else {
        return Some(location_facts(outcome, loss.place.as_ref()?));
    };
    let path: &StorePath = match (&loss.place, loss.evidence) {
        (Some(place), LossEvidence::Record) => &place.file,
        _ => &log_file_at(outcome, at)?.path,
    };
    Some(facts! { path = path, offset = ungrouped_offset_text(at) })
}

/// Returns the path and start offset of the record that a step rejects. The step's own location
/// covers only the invalid field.
fn rejected_record_facts(outcome: &Outcome, step: &Step) -> Option<Facts> {
    let mut facts = location_facts(outcome, step.place.as_ref()?);
    let name = if outcome.broker.has_partitions() {
        "at"
    } else {
        "offset"
    };
    if let Some(start) = step.facts.get(name).and_then(Fact::as_number) {
        facts.insert("offset".into(), ungrouped_offset_text(start));
    }
    Some(facts)
}

/// Returns the text arguments `path` and `offset` for a location.
/// The offset is the physical offset in a commit log, or the byte position in a Kafka segment.
fn location_facts(outcome: &Outcome, place: &Location) -> Facts {
    let at = log_offset(outcome, place).unwrap_or(long_of(place.offset));
    facts! { path = &place.file, offset = ungrouped_offset_text(at) }
}

fn log_offset(outcome: &Outcome, place: &Location) -> Option<i64> {
    if outcome.broker.has_partitions() || place.image == StoreSnapshotPoint::Missing {
        return None;
    }
    let file = log_files(outcome).find(|file| file.path == place.file)?;
    Some(file.start.saturating_add(long_of(place.offset)))
}

fn log_files(outcome: &Outcome) -> impl Iterator<Item = &MapFile> {
    let map = &outcome.map;
    let is_log = |lane: usize| map.lanes.get(lane).map(|lane| lane.kind) == Some(LaneKind::Log);
    map.files.iter().filter(move |file| is_log(file.lane))
}

fn log_file_at(outcome: &Outcome, at: i64) -> Option<&MapFile> {
    log_files(outcome)
        .find(|file| (file.start..file.start.saturating_add(long_of(file.size))).contains(&at))
}

/// Formats an offset without separators, so that it can be pasted into a command.
fn ungrouped_offset_text(number: i64) -> Fact {
    Fact::word(number.to_string())
}
