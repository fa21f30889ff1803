//! The section of a report with the commands, the plan and the basis of the recommendation.

use super::ReportContext;
use super::document::{ColumnKey, Document, count_cell, monospace, optional_count_cell};
use crate::results::plans;
use crate::summary::happened::what_happened;
use crate::summary::{Summary, store_placeholders};
use storescope_language::keys;
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;

/// Adds the parts of the summary that the first page leaves out.
pub(super) fn write_advice(report: &ReportContext<'_>, summary: &Summary, document: &mut Document) {
    let language = report.language;
    document.heading(keys::REPORT_ACTION);
    document.paragraph(what_happened(report.outcome, language));
    let commands = summary.steps.iter().flat_map(|step| &step.commands);
    document.list(commands.map(|command| monospace(&command.to_string())));
    document.paragraph(
        summary
            .steps
            .iter()
            .map(|step| step.split_off_placeholders().1),
    );
    let best = report
        .evidence
        .plans
        .as_deref()
        .and_then(plans::best_repair);
    if let Some(best) = best
        && summary.action == AdvisedAction::Repair
        && !summary.is_hypothetical
    {
        let store = store_placeholders(&report.outcome.findings).join(" ");
        let how = report.sentence(keys::REPORT_HOW, &facts! { store = store });
        document.paragraph(plans::instructions(best, language).into_iter().chain([how]));
    }
    write_options(report, summary, document);
    if report.incident.repeats_more {
        document.add_translated_paragraph(keys::REPORT_MORE_REDELIVERIES, &facts! {});
    }
    write_counts_and_basis(summary, document);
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

fn write_options(report: &ReportContext<'_>, summary: &Summary, document: &mut Document) {
    let (language, incident) = (document.language, &report.incident);
    let cell = |count, may_be_more| match count {
        Some(0) if may_be_more => report.sentence(keys::HARM_UNKNOWN, &facts! {}),
        Some(n) if may_be_more => report.sentence(keys::REPORT_AT_LEAST, &facts! { n = n }),
        count => optional_count_cell(count),
    };
    let plans = report.evidence.plans.as_deref().unwrap_or_default();
    let rows = summary.options.iter().map(|option| {
        let effects = plans.get(option.plan).and_then(|plan| plan.expect.effects);
        let has_unlisted = effects.is_some_and(|effects| effects.uncounted_losses > 0);
        [
            option.explained_label(language),
            cell(option.lost, has_unlisted || incident.lacks_uncounted_data),
            cell(option.redelivered, incident.repeats_more),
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
