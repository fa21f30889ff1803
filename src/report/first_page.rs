//! The first page of a report, written for any reader: what happened, the cause, the impact and the
//! action to take.

use super::ReportContext;
use super::document::{Block, ColumnKey, Document, count_cell, optional_count_cell};
use crate::contents::loss_table::LostTopic;
use crate::facts;
use crate::language::{Sentence, keys, numbers};
use crate::recovery::result::advice::AdvisedAction;
use crate::recovery::result::outcome::EndKind;
use crate::recovery::versions::release::VersionSource;
use crate::recovery::{Fact, Facts};
use crate::view_model::common::broker_terms::broker_specific_text_key;
use crate::view_model::results::{consumer_offsets, losses, plans, reconcile};
use crate::view_model::summary::happened::{is_crash, what_happened};
use crate::view_model::summary::{Summary, edited_notice, summary};

/// The first page shows at most this many warnings and topics. The appendix has the rest.
const MAX_WARNINGS: usize = 6;
const MAX_TOPICS: usize = 3;

/// Adds the first page to the document.
pub(super) fn write_first_page(report: &ReportContext<'_>, document: &mut Document) {
    let evidence = report.evidence;
    let language = report.language;
    let plans = evidence.plans.as_deref();
    let summary = summary(report.outcome, plans, &evidence.first_hour, language);
    let notice = edited_notice(report.outcome, language);
    document.blocks.extend(notice.map(Block::Notice));
    document.push(Block::Metadata(metadata_lines(report)));
    document.push(Block::Redaction(redaction_notice(report)));
    document.push(Block::Headline(summary.tone, summary.headline.clone()));
    document.paragraph(summary.branches.clone());
    write_author_notes(report, document);
    let has_result = report.outcome.end.kind != EndKind::Unreadable;
    if has_result {
        write_what_happened(report, document);
    }
    if let Some(cause) = &summary.cause {
        document.heading(keys::REPORT_CAUSE);
        document.paragraph([cause.clone()]);
    }
    if has_result {
        write_impact(report, &summary, document);
    }
    write_recommended_action(report, &summary, document);
    document.details(keys::REPORT_DETAILS, |document| {
        write_options(&summary, document);
        write_counts_and_basis(&summary, document);
        if has_result {
            document.push(Block::Picture);
        }
    });
}

/// Says whether the report contains the real names.
fn redaction_notice(report: &ReportContext<'_>) -> Sentence {
    let key = if report.options.with_names {
        keys::REPORT_WITH_NAMES
    } else {
        keys::REPORT_WITHOUT_NAMES
    };
    report.language.sentence(key, &facts! {})
}

fn write_author_notes(report: &ReportContext<'_>, document: &mut Document) {
    for (key, text) in report.options.words.sections() {
        document.heading(key);
        document.push(Block::Prose(text.to_owned()));
    }
}

fn metadata_lines(report: &ReportContext<'_>) -> Vec<(&'static str, String)> {
    let broker = &report.outcome.broker;
    let mut release = format!("{} {}", broker.family, broker.release);
    if broker.version_source() != VersionSource::Given {
        release = report
            .language
            .plain(keys::REPORT_ASSUMED, &facts! { release = release });
    }
    let made = report.options.made_ms.map(numbers::time);
    let at = report.evidence.asked.at.map(numbers::time);
    let lines = [
        (keys::REPORT_RELEASE, Some(release)),
        (keys::REPORT_STARTUP_TIME, at),
        (keys::REPORT_MADE, made),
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

fn broker_specific_sentence(report: &ReportContext<'_>, key: &str, facts: &Facts) -> Sentence {
    let key = broker_specific_text_key(report.outcome, key, report.language);
    report.language.sentence(&key, facts)
}

fn write_what_happened(report: &ReportContext<'_>, document: &mut Document) {
    let outcome = report.outcome;
    let is_edited = edited_notice(outcome, report.language).is_some();
    let method = if is_edited {
        keys::REPORT_METHOD_EDITED
    } else {
        keys::REPORT_METHOD
    };
    document.heading(keys::REPORT_HAPPENED);
    let notes = is_crash(outcome)
        .then_some(keys::REPORT_COPIED)
        .into_iter()
        .chain([method]);
    let notes = notes.map(|key| broker_specific_sentence(report, key, &facts! {}));
    document.paragraph(
        what_happened(outcome, report.language)
            .into_iter()
            .chain(notes),
    );
}

/// Adds the section on impact: how many messages are lost, in which topics, and the warnings.
fn write_impact(report: &ReportContext<'_>, summary: &Summary, document: &mut Document) {
    let outcome = report.outcome;
    let language = report.language;
    let mut sentences = vec![describe_impact(report, summary.lost)];
    let plans = report.evidence.plans.as_deref().unwrap_or_default();
    sentences.extend(reconcile::describe_unlisted_losses(plans, language));
    if outcome.end.kind == EndKind::Started {
        sentences.extend(describe_affected_topics(report, &report.lost_topics));
    }
    document.heading(keys::REPORT_IMPACT);
    document.paragraph(sentences);

    write_warnings(report, summary, document);
}

/// Names the most serious effect of the startup. `lost` is the number of lost user messages.
fn describe_impact(report: &ReportContext<'_>, lost: u64) -> Sentence {
    let outcome = report.outcome;
    let losses = outcome.losses.unwrap_or_default();
    let refetched = losses.refetched_user_messages();
    let key = if outcome.end.kind != EndKind::Started {
        keys::REPORT_IMPACT_DOWN
    } else if outcome.losses.is_none() {
        keys::REPORT_IMPACT_UNKNOWN
    } else if lost > 0 && losses.intact_lost_user_messages() == 0 {
        keys::REPORT_IMPACT_MISSING
    } else if lost > 0 {
        keys::REPORT_IMPACT_LOSES
    } else if refetched > 0 {
        keys::REPORT_IMPACT_REFETCHES
    } else if losses.torn_bytes > 0 {
        keys::REPORT_IMPACT_TORN
    } else {
        keys::REPORT_IMPACT_NONE
    };
    let facts = facts! { n = lost, refetched = refetched, bytes = losses.torn_bytes };
    broker_specific_sentence(report, key, &facts)
}

/// Lists the first warnings, the serious consumer incidents, and how many warnings are left out.
fn write_warnings(report: &ReportContext<'_>, summary: &Summary, document: &mut Document) {
    // Warnings about retention come first, because data that is deleted soon after startup matters
    // more than what recovery itself does.
    let mut warnings: Vec<_> = summary.warnings.iter().collect();
    warnings.sort_by_cached_key(|warning| !warning.finding.is_later());
    let mut items: Vec<Sentence> = warnings
        .iter()
        .take(MAX_WARNINGS)
        .map(|warning| warning.short.clone())
        .collect();
    if let Some(offsets) = &report.evidence.positions {
        let incidents = consumer_offsets::serious_incident_labels(offsets, report.language);
        if !incidents.is_empty() {
            let label = Sentence::plain(report.translate(keys::POSITIONS_CONSUMERS));
            let stop = report.translate(keys::VERDICT_FULL_STOP);
            let sentences = incidents
                .iter()
                .map(|text| Sentence::plain(text).ended(stop));
            items.push(sentences.fold(label, Sentence::then));
        }
    }
    let omitted = warnings.len().saturating_sub(MAX_WARNINGS);
    if omitted > 0 {
        let facts = facts! { n = omitted };
        items.push(broker_specific_sentence(
            report,
            keys::REPORT_MORE_WARNINGS,
            &facts,
        ));
    }
    document.list(items);
}

/// Says when the lost messages were stored, and which topics lose the most.
fn describe_affected_topics(report: &ReportContext<'_>, topics: &[LostTopic]) -> Vec<Sentence> {
    let spans = topics.iter().filter_map(|topic| topic.stored);
    let span = spans.reduce(|(from, to), (first, last)| (from.min(first), to.max(last)));
    let when = span.map(|(from, to)| {
        broker_specific_sentence(
            report,
            keys::REPORT_IMPACT_STORED,
            &facts! { from = from, to = to },
        )
    });
    let names = topics.iter().take(MAX_TOPICS);
    let names: Vec<String> = names
        .map(|topic| {
            let name = losses::topic_label(&topic.topic, report.language);
            format!("{name} ({})", count_cell(topic.lost))
        })
        .collect();
    let key = match topics.len() {
        0 => return Vec::new(),
        1..=MAX_TOPICS => keys::REPORT_IMPACT_TOPICS,
        _ => keys::REPORT_IMPACT_MOST_TOPICS,
    };
    let names = Fact::text(names.join(report.translate(keys::LOSSES_AND)));
    let which = broker_specific_sentence(report, key, &facts! { n = topics.len(), names = names });
    when.into_iter().chain([which]).collect()
}

fn write_recommended_action(
    report: &ReportContext<'_>,
    summary: &Summary,
    document: &mut Document,
) {
    let language = report.language;
    document.heading(keys::REPORT_ACTION);
    let start = (summary.action == AdvisedAction::Start)
        .then(|| broker_specific_sentence(report, keys::REPORT_START, &facts! {}));
    document.paragraph(start.into_iter().chain(summary.fix.clone()));
    let best = report
        .evidence
        .plans
        .as_deref()
        .and_then(plans::best_repair);
    if let Some(best) = best
        && summary.action == AdvisedAction::Repair
    {
        let how = broker_specific_sentence(report, keys::REPORT_HOW, &facts! {});
        document.paragraph(plans::instructions(best, language).into_iter().chain([how]));
    }
    document.list(summary.conditions.clone());
}

fn write_options(summary: &Summary, document: &mut Document) {
    let language = document.language;
    let rows = summary.options.iter().map(|option| {
        let label = option.explained_label(language);
        [
            label,
            optional_count_cell(option.lost),
            optional_count_cell(option.redelivered),
        ]
    });
    document.table(
        [
            ColumnKey::Text(keys::REPORT_OPTION),
            ColumnKey::Number(keys::SCREEN_LOST),
            ColumnKey::Number(keys::SCREEN_REDELIVERED),
        ],
        rows,
        usize::MAX,
    );
}

fn write_counts_and_basis(summary: &Summary, document: &mut Document) {
    let rows = summary
        .numbers
        .iter()
        .map(|(label, count)| [label.clone(), count_cell(*count)]);
    document.table(
        [
            ColumnKey::Text(keys::REPORT_AS_IT_IS),
            ColumnKey::Number(keys::REPORT_COUNT),
        ],
        rows,
        usize::MAX,
    );
    let label = document.language.sentence(keys::REPORT_BASIS, &facts! {});
    document.paragraph([label, summary.basis.clone()]);
}
