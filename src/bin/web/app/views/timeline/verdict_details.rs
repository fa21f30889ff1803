//! The details below the timeline: how the startup ends, its numbers, its reasons and its findings.

use super::messages::{TimelineMsg, TimelineSender};
use crate::app::views::compare::background_runs::{
    BackgroundSimulationQueue, recovery_reached_verdict,
};
use crate::app::views::widgets::term_tooltips::render_with_glossary_tooltips;
use crate::app::views::{StepRenderContext, ViewProps, sentence};
use storescope::facts;
use storescope::language::{Language, Sentence, keys};
use storescope::recovery::result::outcome::EndKind;
use storescope::recovery::{Finding, Severity};
use storescope::view_model::compare::release_chips;
use storescope::view_model::layout::timeline;
use storescope::view_model::navigation::route::View;
use storescope::view_model::results::reconcile::unlisted_losses_tile;
use storescope::view_model::results::verdict::{ReasonChip, StatTile, Verdict};
use storescope::view_model::summary::consequence;
use storescope::view_model::summary::happened::what_happened;
use yew::prelude::*;

/// Renders the card with what happened, and the key numbers, reasons and findings.
pub fn render_verdict_details(
    context: &StepRenderContext<'_>,
    verdict: &Verdict,
    view: &ViewProps,
    sender: &TimelineSender,
) -> Html {
    let language = context.language;
    let outcome = &context.loaded.outcome;
    let glossary = view.broker_glossary();
    let reasons = verdict_reasons(verdict, context);
    let heading = what_happened(outcome, language)
        .unwrap_or_else(|| Sentence::plain(language.text(keys::RESULT_DIAGRAM)));
    let unlisted_losses = unlisted_losses_tile(view.repair_plans().unwrap_or_default(), language);
    html! {
        <section class="card verdict" id="grounds" aria-labelledby="happened">
            <h2 id="happened">
                { render_with_glossary_tooltips(&heading, &glossary) }
            </h2>
            <div class="tiles">
                { for verdict.tiles.iter().chain(&unlisted_losses).map(render_statistic_tile) }
            </div>
            <p>
                <b>{ language.text(keys::VERDICT_WHY) }</b>{ " " }
                { render_with_glossary_tooltips(&reasons, &glossary) }
            </p>
            <div class="chips">
                { for verdict.chips.iter().map(|chip| render_verdict_reason_chip(chip, sender)) }
                { render_process_offset_chip(context) }
                { render_release_chips(view) }
            </div>
            { render_findings(&outcome.findings, language) }
        </section>
    }
}

/// Joins the reasons for the verdict. The banner has the verdict itself, so it is repeated only if
/// startup fails.
fn verdict_reasons(verdict: &Verdict, context: &StepRenderContext<'_>) -> Sentence {
    let language = context.language;
    let outcome = &context.loaded.outcome;
    let failure = (outcome.end.kind != EndKind::Started).then(|| consequence(outcome, language));
    failure
        .into_iter()
        .chain(verdict.because.iter().cloned())
        .fold(Sentence::default(), Sentence::then)
}

fn render_statistic_tile(tile: &StatTile) -> Html {
    html! {
        <div class="tile" data-tile={tile.id} data-value={tile.value.to_string()}>
            <div class={classes!("n", format!("tone-{}", tile.tone.id()))}
                 title={tile.exact.clone()}>
                { &tile.shown }
            </div>
            <div class="l">{ tile.label }</div>
        </div>
    }
}

fn render_verdict_reason_chip(chip: &ReasonChip, sender: &TimelineSender) -> Html {
    let class = classes!("chip", format!("chip-{}", chip.tone.id()));
    let text = sentence::render_sentence(&chip.text);
    match chip.step {
        Some(step) => html! {
            <button {class} onclick={sender.callback(move |_| TimelineMsg::Select(step))}>
                { text }
            </button>
        },
        None => html! { <span {class}>{ text }</span> },
    }
}

fn render_process_offset_chip(context: &StepRenderContext<'_>) -> Html {
    let Some(offset) = timeline::process_offset(&context.loaded.replay.last) else {
        return html! {};
    };
    let text = context
        .language
        .sentence(keys::CHIP_PROCESS_OFFSET, &facts! { offset = offset });
    html! {
        <span class="chip" id="process-offset" data-value={offset.to_string()}>
            { sentence::render_sentence(&text) }
        </span>
    }
}

/// Renders a small button for each other group of broker releases, which says how its result
/// differs. A click opens the comparison. A single button replaces them until all results are
/// known. Without a verdict or the contents of the files, there is nothing to compare.
fn render_release_chips(view: &ViewProps) -> Html {
    let ViewProps {
        loaded,
        language,
        route,
        background,
        ..
    } = view;
    if !recovery_reached_verdict(loaded) || !loaded.has_file_contents() {
        return html! {};
    }
    let Some(differences) = background.all_release_differences(loaded) else {
        return render_pending_releases_chip(view);
    };
    let groups = &background.release_groups;
    let chips = release_chips::chips(&loaded.outcome, groups, &differences, *language);
    let buttons = chips.into_iter().map(|chip| {
        let release = loaded.outcome.broker.release_option(&chip.release);
        let onclick = view.navigate_on_click(route.in_filtered(View::Releases, release.clone()));
        let class = classes!("chip", format!("chip-{}", chip.tone.id()));
        html! {
            <button {class} data-releases={release} data-same={chip.is_same.to_string()} {onclick}>
                { sentence::render_sentence(&chip.text) }
            </button>
        }
    });
    buttons.collect()
}

/// Renders the button that opens the comparison while the other releases have no results yet.
fn render_pending_releases_chip(view: &ViewProps) -> Html {
    let is_about_to_run = BackgroundSimulationQueue::should_auto_compare_releases(&view.loaded)
        && view.background == BackgroundSimulationQueue::default();
    let (state, label_key) = if view.background.is_comparing_releases() || is_about_to_run {
        ("running", keys::CHIP_RELEASES_RUNNING)
    } else {
        ("open", keys::CHIP_RELEASES_OPEN)
    };
    let onclick = view.navigate_on_click(view.route.in_view(View::Releases));
    html! {
        <button class="chip quiet" data-releases={state} {onclick}>
            { view.language.text(label_key) }
        </button>
    }
}

/// The maximum number of findings shown. There may be thousands, because every unknown file
/// produces one.
const MAX_FINDINGS: usize = 40;

fn render_findings(findings: &[Finding], language: Language) -> Html {
    if findings.is_empty() {
        return html! {};
    }
    let more = findings.len().saturating_sub(MAX_FINDINGS);
    html! {
        <details id="findings" class="findings">
            <summary>{ language.plain(keys::FINDINGS_HEAD, &facts! { n = findings.len() }) }</summary>
            <ul>
                { for findings.iter().take(MAX_FINDINGS).map(|finding| html! {
                    <li class={severity_class(finding.severity)} data-finding={finding.id.clone()}>
                        { sentence::render_sentence(&language.finding(finding)) }
                    </li>
                }) }
                if more > 0 {
                    <li class="quiet">{ language.plain(keys::FINDINGS_MORE, &facts! { n = more }) }</li>
                }
            </ul>
        </details>
    }
}

fn severity_class(severity: Severity) -> &'static str {
    match severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
        Severity::Info => "info",
    }
}
