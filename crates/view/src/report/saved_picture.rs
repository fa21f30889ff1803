//! A picture as a file of its own, with the words that let it stand alone.

use super::ReportContext;
use super::first_page::{
    assumptions_of, consumed_losses, metadata_lines, title, uncounted_losses, warnings,
    what_was_checked,
};
use super::picture::{result_diagram, svg_file};
use crate::diagram::Diagram;
use crate::diagram::caption::{Caption, KeyRow};
use crate::results::reconcile::describe_unlisted_losses;
use crate::summary::{Summary, edited_notice, past_notice};
use storescope_language::{Language, Sentence, keys};

/// Returns the picture of one store. If the report has a figure, that chooses the view.
pub(super) fn render(report: &ReportContext<'_>) -> String {
    let (summary, language) = (&report.summary, report.language);
    let notice =
        edited_notice(report.outcome, language).or_else(|| past_notice(report.outcome, language));
    let mut caption = caption(title(report), metadata_lines(report), summary, language);
    caption.notice = notice.unwrap_or_default().to_string();
    caption.warnings = warnings(report).iter().map(Sentence::to_string).collect();
    let plans = report.evidence.plans.as_deref().unwrap_or_default();
    let unlisted = describe_unlisted_losses(plans, language);
    let notes = unlisted.into_iter().chain([uncounted_losses(report)]);
    (caption.assumptions).extend(notes.filter(|it| !it.is_empty()).map(|it| it.to_string()));
    if summary.causes.is_empty() {
        // The warnings have the costs of any crash.
        caption.problems.clear();
        caption.lead = what_was_checked(report).to_string();
    } else {
        // The verdict names only one harm.
        let incident = &report.incident;
        let harms = incident.has_several_harms.then(|| incident.harm.clone());
        let lead = harms.unwrap_or_default().then(consumed_losses(report));
        caption.lead = lead.to_string();
    }
    let diagram = result_diagram(report, report.figures.first());
    svg_file(&caption.around(diagram.unwrap_or_else(nothing), language))
}

pub(super) fn nothing() -> Diagram {
    Diagram {
        width: super::picture::WIDTH,
        height: 0.0,
        label: String::new(),
        elements: Vec::new(),
    }
}

/// Returns the caption with the heading of the report, for one store or for a cluster.
pub(super) fn caption(
    title: String,
    metadata: Vec<(&str, String)>,
    summary: &Summary,
    language: Language,
) -> Caption {
    let details = metadata
        .into_iter()
        .map(|(name, it)| format!("{name}: {it}"));
    Caption {
        title,
        details: details.collect(),
        assumptions: assumptions_of(summary)
            .iter()
            .map(Sentence::to_string)
            .collect(),
        ..advice(summary, language)
    }
}

/// Returns a caption with the verdict, the problems and the steps.
pub(crate) fn advice(summary: &Summary, language: Language) -> Caption {
    let causes = (1..).zip(&summary.causes).map(|(number, cause)| KeyRow {
        pin: Some((number, cause.costs.tone)),
        cause: cause.sentence.to_string(),
        costs: cause.costs.joined(language),
    });
    let others = summary.other_costs.iter().map(|costs| KeyRow {
        pin: None,
        cause: language.text(keys::RESULT_OTHER_COSTS).to_owned(),
        costs: costs.joined(language),
    });
    let steps = summary.steps.iter().filter(|_| !summary.only_starts());
    Caption {
        verdict: summary.headline.to_string(),
        is_past: summary.is_past,
        problems: causes.chain(others).collect(),
        steps: steps
            .map(|step| step.split_off_placeholders().0.to_string())
            .collect(),
        ..Caption::default()
    }
}
