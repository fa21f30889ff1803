//! The first page of a report, written for any reader: what happened, what it costs and what to do.

use super::document::{Block, ColumnKey, Document, count_cell, join_sentences};
use super::picture::{figure_tracks, result_diagram};
use super::{ReportContext, ReportOptions, consequences};
use crate::Tone;
use crate::common::store_state::StoreState;
use crate::results::{losses, reconcile, startup_time};
use crate::summary::{CostLabels, Summary, amount, edited_notice, past_notice};
use storescope_language::{Sentence, keys, numbers};
use storescope_model::contents::loss_table::LostTopic;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::replay::lane::is_internal_topic;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::basis::Basis;
use storescope_model::result::outcome::EndKind;
use storescope_model::versions::release::VersionSource;
use storescope_model::{Fact, Finding};

/// The first page shows at most this many warnings and topics. The appendix has the rest.
const MAX_WARNINGS: usize = 6;
const MAX_TOPICS: usize = 3;

/// Adds the first page to the document.
pub(super) fn write_first_page(
    report: &ReportContext<'_>,
    summary: &Summary,
    document: &mut Document,
) {
    let (outcome, language) = (report.outcome, report.language);
    let notice = edited_notice(outcome, language);
    let method = match notice {
        Some(_) => keys::REPORT_METHOD_EDITED,
        None => keys::REPORT_METHOD,
    };
    document.push(Block::Title(title(report)));
    let notices = notice.into_iter().chain(past_notice(outcome, language));
    document.blocks.extend(notices.map(Block::Notice));
    document.push(Block::Metadata(metadata_lines(report)));
    let incident = &report.incident;
    // Without a problem, the conclusion rests on this.
    let (basis, footnote) = match what_was_checked(report) {
        checked if summary.causes.is_empty() => (checked, Sentence::default()),
        checked => (Sentence::default(), checked),
    };
    let opening = [
        &incident.cause,
        &basis,
        &incident.harm,
        &incident.remedy,
        &incident.assumptions,
    ];
    document.paragraph(opening.map(Sentence::clone));
    document
        .blocks
        .extend(result_diagram(report, None).map(Block::Picture));
    write_problems(summary, document);
    if let Some(impact) = impact(report, summary) {
        document.heading(keys::REPORT_IMPACT);
        document.paragraph([impact]);
    }
    write_recommendation(summary, document);
    write_author_notes(report.options, document);
    for (figure, records) in report.figures {
        document.push(Block::Figure(
            figure_tracks(report, figure, records.as_ref())
                .diagram
                .with_legend(language),
            figure.caption.clone(),
        ));
    }
    let warnings = warnings(report);
    if !warnings.is_empty() {
        document.heading(keys::GROUPS_WARNINGS);
        document.list(warnings);
    }
    write_assumptions(assumptions_of(summary), document);
    consequences::write_unrelated_harms(report, document);
    let notes = [method]
        .into_iter()
        .chain(outcome.shows_crash().then_some(keys::REPORT_COPIED));
    let notes = notes.map(|key| report.sentence(key, &facts! {}));
    let notes = notes.chain([footnote, redaction_notice(report.options)]);
    document.push(Block::SmallPrint(join_sentences(notes)));
}

/// Adds the problems with the numbers of their pins, and with both costs. A last row has what the
/// startup costs apart from them.
pub(super) fn write_problems(summary: &Summary, document: &mut Document) {
    let language = document.language;
    let row = |number, cause, costs: &CostLabels| {
        let [now, after] = costs.joined(language).map(|cost| Sentence::plain(&cost));
        [number, cause, now, after]
    };
    let rows = (1..).zip(&summary.causes);
    let rows = rows.map(|(n, cause)| row(count_cell(n), cause.sentence.clone(), &cause.costs));
    let others = summary.other_costs.iter();
    let others = others.filter(|_| !summary.causes.is_empty()).map(|costs| {
        let label = Sentence::plain(language.text(keys::RESULT_OTHER_COSTS));
        row(Sentence::default(), label, costs)
    });
    let columns = [
        ColumnKey::Number(keys::REPORT_PROBLEM_NUMBER),
        ColumnKey::Text(keys::REPORT_CAUSE),
        ColumnKey::Text(StoreState::Started.title_at(summary.is_past)),
        ColumnKey::Text(keys::RESULT_AFTER_STEPS),
    ];
    document.table(columns, rows.chain(others), usize::MAX);
}

/// Says that storescope has read the part of the log that the broker trusts, if the log is intact.
pub(super) fn what_was_checked(report: &ReportContext<'_>) -> Sentence {
    let check = report.evidence.checked.as_ref();
    let is_intact = check.is_some_and(|it| {
        it.unread.is_none() && !it.findings.iter().any(Finding::is_about_log_damage)
    });
    let skips = report.outcome.ledger.unread.bytes > 0;
    match is_intact && skips && report.summary.action != AdvisedAction::Unknown {
        true => report.sentence(keys::REPORT_CHECKED, &facts! {}),
        false => Sentence::default(),
    }
}

/// Returns the time of the newest message, if it is known.
fn last_write(report: &ReportContext<'_>) -> Option<i64> {
    let basis = Basis::of(report.outcome, report.evidence.plans.as_deref());
    // The scan takes no samples after the damage.
    let lost = storage_span(&report.lost_topics).map(|(_, last)| last);
    // A startup that fails takes none at all.
    let repaired = report.repaired.map(|repaired| &repaired.outcome);
    let outcomes = [report.outcome].into_iter().chain(repaired);
    let sampled = outcomes.filter_map(|outcome| startup_time::last_known_write(outcome, &basis));
    let known = sampled.max().max(lost.filter(|time| *time > 0));
    known.max(last_served_write(report))
}

/// Returns the time of the newest message that applications can read after startup. Kafka reads
/// none after a clean shutdown. A time after the startup is that of a producer's wrong clock.
fn last_served_write(report: &ReportContext<'_>) -> Option<i64> {
    let queues = report.evidence.positions.as_ref()?.topics.iter();
    let startup = report.evidence.asked.at.unwrap_or(i64::MAX);
    queues
        .filter(|queue| !report.outcome.shows_crash() && !is_internal_topic(&queue.topic))
        .filter_map(|queue| queue.last_update)
        .filter(|time| (1..=startup).contains(time))
        .max()
}

/// Returns when the first and the last of the lost messages were stored.
fn storage_span(topics: &[LostTopic]) -> Option<(i64, i64)> {
    let spans = topics.iter().filter_map(|topic| topic.stored);
    spans.reduce(|(from, to), (first, last)| (from.min(first), to.max(last)))
}

/// Says how and when the broker stopped, and what the next startup costs.
pub(super) fn title(report: &ReportContext<'_>) -> String {
    let (outcome, summary) = (report.outcome, &report.summary);
    let losses = outcome.losses.unwrap_or_default();
    let intact = losses.intact_lost_user_messages();
    let intact = intact.max(report.incident.saved_messages).min(summary.lost);
    let hidden = report.incident.hidden_losses;
    let destroyed = summary.lost.saturating_sub(intact).max(hidden);
    let losses_key = match (destroyed, intact) {
        (1.., 1..) => Some(keys::REPORT_COST_BOTH),
        (1.., 0) => Some(keys::REPORT_COST_DESTROYED),
        (0, 1..) => Some(keys::REPORT_COST_AT_RISK),
        (0, 0) => None,
    };
    let cost = match outcome.end.kind {
        EndKind::Unreadable => keys::REPORT_COST_UNKNOWN,
        _ if outcome.end.runs_without_directory() => keys::REPORT_COST_OFFLINE,
        EndKind::Refused | EndKind::Hangs => keys::REPORT_COST_DOWN,
        _ if has_uncertain_losses(summary) => keys::REPORT_COST_UNKNOWN,
        _ if let Some(key) = losses_key => key,
        _ if summary.is_fix_export => keys::REPORT_COST_TRUNCATED_EARLIER,
        _ if summary.action == AdvisedAction::Unknown => keys::REPORT_COST_UNKNOWN,
        _ if report.incident.has_earlier_loss => keys::REPORT_COST_LOST_EARLIER,
        _ if outcome.ledger.total.bytes == 0 && report.incident.worst_harm.is_none() => {
            keys::REPORT_COST_EMPTY
        }
        _ if summary.tone == Tone::Verified => keys::REPORT_COST_NONE,
        _ if report.incident.loses_nothing => keys::REPORT_COST_NONE,
        _ => keys::REPORT_COST_ATTENTION,
    };
    let harm = report.incident.worst_harm.clone().unwrap_or_default();
    let mut facts = amount(destroyed, summary.is_lower_bound, report.language);
    facts.extend(facts! { destroyed = destroyed, intact = intact, harm = harm });
    let uncounted = report.incident.uncounted_harms.iter().cloned();
    let mut costs: Vec<_> = match cost {
        keys::REPORT_COST_ATTENTION if uncounted.len() > 0 => uncounted.collect(),
        _ => [report.sentence(cost, &facts).to_string()]
            .into_iter()
            .chain(uncounted)
            .collect(),
    };
    let knows_losses = hidden > 0 || outcome.truncates_before_failing();
    let fails = matches!(cost, keys::REPORT_COST_DOWN | keys::REPORT_COST_OFFLINE);
    let further = losses_key.filter(|_| fails && knows_losses);
    costs.extend(further.map(|key| report.sentence(key, &facts).to_string()));
    let day = last_write(report).map(|time| report.language.day(time, true));
    let key = match outcome.shows_crash() {
        true => keys::REPORT_TITLE_CRASH,
        false => keys::REPORT_TITLE_STORE,
    };
    let facts = facts! {
        family = &outcome.broker.family,
        day = day.unwrap_or_default(),
        cost = costs.join(report.translate(keys::REPORT_TITLE_AND)),
    };
    report.language.plain(key, &facts)
}

/// Returns true if absent files may explain the messages that count as lost.
fn has_uncertain_losses(summary: &Summary) -> bool {
    (summary.causes.iter()).any(|cause| cause.costs.tone == Tone::Unread)
}

/// Adds the verdict and the steps. The appendix has their commands.
pub(super) fn write_recommendation(summary: &Summary, document: &mut Document) {
    document.heading(keys::REPORT_RECOMMENDATION);
    document.push(Block::Headline(summary.tone, summary.headline.clone()));
    if summary.fix.is_some() {
        let steps = summary
            .steps
            .iter()
            .map(|step| step.split_off_placeholders().0);
        document.push(Block::Steps(steps.collect()));
    }
}

/// Returns what the advice assumes, and what the files cannot show.
pub(super) fn assumptions_of(summary: &Summary) -> Vec<Sentence> {
    let items = summary.branches.iter().chain(&summary.conditions);
    items.cloned().collect()
}

pub(super) fn write_assumptions(items: Vec<Sentence>, document: &mut Document) {
    if !items.is_empty() {
        document.heading(keys::REPORT_ASSUMPTIONS);
        document.list(items);
    }
}

/// Says whether the report contains the real names.
pub(super) fn redaction_notice(options: &ReportOptions) -> Sentence {
    let key = if options.with_names {
        keys::REPORT_WITH_NAMES
    } else {
        keys::REPORT_WITHOUT_NAMES
    };
    options.language.sentence(key, &facts! {})
}

pub(super) fn write_author_notes(options: &ReportOptions, document: &mut Document) {
    for (key, text) in options.words.sections() {
        document.heading(key);
        document.push(Block::Prose(text.to_owned()));
    }
}

pub(super) fn names_label(options: &ReportOptions) -> &'static str {
    options.language.text(if options.with_names {
        keys::REPORT_NAMES_REAL
    } else {
        keys::REPORT_NAMES_ALIASES
    })
}

pub(super) fn metadata_lines(report: &ReportContext<'_>) -> Vec<(&'static str, String)> {
    let broker = &report.outcome.broker;
    let mut release = format!("{} {}", broker.family, broker.release);
    if broker.version_source() != VersionSource::Given {
        release = report
            .language
            .plain(keys::REPORT_ASSUMED, &facts! { release = release });
    }
    let made = report.options.made_ms.map(numbers::time);
    let at = report.evidence.asked.at.map(|at| {
        let facts = facts! { time = numbers::time(at) };
        match last_write(report) > Some(at) {
            true => report.language.plain(keys::REPORT_BEFORE_WRITE, &facts),
            false => numbers::time(at),
        }
    });
    let lines = [
        (keys::REPORT_RELEASE, Some(release)),
        (
            keys::REPORT_LAST_WRITE,
            last_write(report).map(numbers::time),
        ),
        (keys::REPORT_STARTUP_TIME, at),
        (keys::REPORT_MADE, made),
        (
            keys::REPORT_NAMES,
            Some(names_label(report.options).to_owned()),
        ),
        (
            keys::REPORT_TOOL,
            Some(format!("storescope {}", report.outcome.tool)),
        ),
    ];
    let known = lines.into_iter();
    known
        .filter_map(|(key, value)| Some((report.translate(key), value?)))
        .collect()
}

/// Says how many messages are lost, when they were stored, and in which topics.
fn impact(report: &ReportContext<'_>, summary: &Summary) -> Option<Sentence> {
    let outcome = report.outcome;
    let reaches_losses = outcome.end.kind == EndKind::Started || outcome.truncates_before_failing();
    let losses = outcome
        .losses
        .filter(|_| reaches_losses && summary.lost > 0)?;
    let key = match losses.intact_lost_user_messages() {
        _ if has_uncertain_losses(summary) => keys::REPORT_IMPACT_UNCERTAIN,
        0 => keys::REPORT_IMPACT_MISSING,
        _ => keys::REPORT_IMPACT_LOSES,
    };
    let plans = report.evidence.plans.as_deref().unwrap_or_default();
    let facts = amount(summary.lost, summary.is_lower_bound, report.language);
    let mut sentences = vec![report.sentence(key, &facts)];
    sentences.extend(reconcile::describe_unlisted_losses(plans, report.language));
    sentences.extend(describe_affected_topics(report, &report.lost_topics));
    sentences.extend([
        uncounted_losses(report),
        consumed_losses(report),
        report.incident.further_harms.clone(),
    ]);
    Some(join_sentences(sentences))
}

/// Says what the count of lost records leaves out.
pub(super) fn uncounted_losses(report: &ReportContext<'_>) -> Sentence {
    let aborted = report.outcome.losses.unwrap_or_default().aborted;
    let has_aborted = aborted > 0 && report.outcome.broker.has_partitions();
    let keys = [
        (report.incident.lacks_uncounted_data).then_some(keys::REPORT_IMPACT_UNCOUNTED),
        has_aborted.then_some(keys::REPORT_IMPACT_ABORTED),
    ];
    let keys = keys
        .into_iter()
        .flatten()
        .filter(|_| report.summary.lost > 0);
    join_sentences(keys.map(|key| report.sentence(key, &facts! {})))
}

/// Says how many of the lost messages the consumers already have, which limits the harm.
pub(super) fn consumed_losses(report: &ReportContext<'_>) -> Sentence {
    let consumed = report.outcome.losses.unwrap_or_default().consumed;
    let lost = report.summary.lost;
    let is_all = consumed == lost && !report.summary.is_lower_bound;
    let key = match consumed {
        _ if consumed == 0 || consumed > lost => return Sentence::default(),
        _ if is_all && report.incident.blocks_consumers => keys::REPORT_IMPACT_ALL_PASSED,
        _ if is_all && !report.incident.has_several_harms => keys::REPORT_IMPACT_ALL_CONSUMED,
        _ => keys::REPORT_IMPACT_CONSUMED,
    };
    report.sentence(key, &facts! { n = consumed, total = lost })
}

/// Lists the first warnings, and how many are left out. The appendix has the applications' own
/// failures, which are no part of the incident.
pub(super) fn warnings(report: &ReportContext<'_>) -> Vec<Sentence> {
    if report.outcome.end.kind == EndKind::Unreadable {
        return Vec::new();
    }
    // Warnings about retention come first, because data that is deleted soon after startup matters
    // more than what recovery itself does.
    let mut warnings: Vec<_> = report.summary.warnings.iter().collect();
    warnings.retain(|warning| !warning.finding.is(FindingRole::Workload));
    warnings.sort_by_cached_key(|warning| !warning.finding.is_later());
    let incident = &report.incident;
    if incident.redeliveries.is_some() {
        // The total replaces the counts of each kind, which hold only without the steps.
        warnings.retain(|it| !(it.is_detail && it.finding.harm() == Some(Harm::Redelivery)));
    }
    let own = incident.warnings.iter().chain(&incident.redeliveries);
    let mut items = Vec::from_iter(own.cloned());
    let repairs_index =
        (report.repaired).is_some_and(|it| it.outcome.counts.index_entries_lost == 0);
    items.extend(warnings.iter().take(MAX_WARNINGS).map(|warning| {
        let is_prevented = repairs_index && warning.finding.harm() == Some(Harm::LostIndex);
        let lead = is_prevented.then(|| report.sentence(keys::SUMMARY_WITHOUT_REPAIR, &facts! {}));
        lead.unwrap_or_default().then(warning.short.clone())
    }));
    let omitted = warnings.len().saturating_sub(MAX_WARNINGS);
    if omitted > 0 {
        let facts = facts! { n = omitted };
        items.push(report.sentence(keys::REPORT_MORE_WARNINGS, &facts));
    }
    items
}

/// Says when the lost messages were stored, and which topics lose the most.
fn describe_affected_topics(report: &ReportContext<'_>, topics: &[LostTopic]) -> Vec<Sentence> {
    // Only some destroyed messages have left a time, and one time says nothing about the others.
    let is_one_message = topics.iter().map(|topic| topic.lost).eq([1]);
    let span = storage_span(topics).filter(|(from, to)| from < to || is_one_message);
    let timeless = (topics.iter().map(|topic| topic.timeless)).fold(0, u64::saturating_add);
    let when = span.map(|(from, to)| {
        let key = match from == to {
            true => keys::REPORT_IMPACT_STORED_AT,
            false if timeless > 0 => keys::REPORT_IMPACT_OTHERS_STORED,
            false => keys::REPORT_IMPACT_STORED,
        };
        report.sentence(key, &facts! { from = from, to = to, n = timeless })
    });
    let names = topics.iter().take(MAX_TOPICS);
    let names: Vec<String> = names
        .map(|topic| {
            let name = match is_internal_topic(&topic.topic) {
                true => report.language.plain(
                    keys::REPORT_INTERNAL_TOPIC,
                    &facts! { topic = &topic.topic },
                ),
                false => losses::topic_label(&topic.topic, report.language).to_owned(),
            };
            format!("{name} ({})", count_cell(topic.lost))
        })
        .collect();
    let key = match topics.len() {
        0 => return Vec::new(),
        1..=MAX_TOPICS => keys::REPORT_IMPACT_TOPICS,
        _ => keys::REPORT_IMPACT_MOST_TOPICS,
    };
    let names = Fact::text(names.join(report.translate(keys::LOSSES_AND)));
    let which = report.sentence(key, &facts! { n = topics.len(), names = names });
    let has_internal = (topics.iter().take(MAX_TOPICS)).any(|it| is_internal_topic(&it.topic));
    let internal = has_internal.then(|| report.sentence(keys::REPORT_IMPACT_INTERNAL, &facts! {}));
    when.into_iter().chain([which]).chain(internal).collect()
}
