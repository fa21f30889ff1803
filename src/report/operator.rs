//! The section of a report that tells the operator what to do.

use super::ReportContext;
use super::document::{Block, ColumnKey, Document, count_cell};
use crate::facts;
use crate::language::{Sentence, TextSpan, TextStyle, keys};
use crate::model::result::advice::AdvisedAction;
use crate::view_model::results::plans;
use crate::view_model::summary::Summary;

/// Adds the summary as the command line gives it, with the steps of the advised repair.
pub(super) fn write_advice(report: &ReportContext<'_>, summary: &Summary, document: &mut Document) {
    let language = report.language;
    document.heading(keys::REPORT_ACTION);
    document.push(Block::Headline(summary.tone, summary.headline.clone()));
    document.paragraph(summary.branches.clone());
    let start = (summary.action == AdvisedAction::Start)
        .then(|| report.sentence(keys::REPORT_START, &facts! {}));
    document.paragraph(start.into_iter().chain(summary.fix.clone()));
    let as_code = |text| {
        Sentence(vec![TextSpan {
            look: TextStyle::Mono,
            text,
            title: None,
        }])
    };
    document.list(summary.broker_commands().map(as_code));
    let best = report
        .evidence
        .plans
        .as_deref()
        .and_then(plans::best_repair);
    if let Some(best) = best
        && summary.action == AdvisedAction::Repair
    {
        let how = report.sentence(keys::REPORT_HOW, &facts! {});
        document.paragraph(plans::instructions(best, language).into_iter().chain([how]));
    }
    document.list(summary.conditions.clone());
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
