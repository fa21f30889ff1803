//! The cards next to the result diagram: the ways to start the broker, the key numbers and the
//! warnings.

use crate::app::views::{ViewProps, sentence};
use storescope::decode::num::long_of;
use storescope::facts;
use storescope::language::{Language, keys, numbers};
use storescope::recovery::result::advice::AdvisedAction;
use storescope::view_model::navigation::route::View;
use storescope::view_model::results::consumer_offsets;
use storescope::view_model::summary::{PlanComparisonRow, Summary, Warning};
use yew::prelude::*;

/// The number of repair plans shown next to the option of starting the broker without repairs. The
/// Plans view lists all plans.
const MAX_REPAIRS: usize = 2;
const MAX_NUMBERS: usize = 3;
/// The approximate word limit for all visible warnings together. Further warnings are collapsed
/// under a single entry.
const WARNING_WORDS: usize = 16;
const MAX_WARNINGS: usize = 2;

/// Renders the cards that have content.
pub fn render_result_summary_cards(view: &ViewProps, summary: &Summary) -> Html {
    html! {
        <>
            { render_startup_options_card(view, summary) }
            { render_impact_card(view, summary) }
            { render_warnings_card(view, summary) }
        </>
    }
}

fn format_count(value: Option<u64>, view: &ViewProps) -> String {
    value.map_or_else(
        || view.language.text(keys::RESULT_UNKNOWN).to_owned(),
        |value| numbers::grouped(long_of(value)),
    )
}

/// Returns the startup options that the card lists: the advised one, starting without repairs, and
/// the best others. An option with unknown losses counts only if the advice is to restore.
fn listed_options<'s>(view: &ViewProps, summary: &'s Summary) -> Vec<&'s PlanComparisonRow> {
    let is_unrepaired = |option: &PlanComparisonRow| {
        view.repair_plans()
            .and_then(|plans| plans.get(option.plan))
            .is_some_and(|plan| plan.is_unrepaired())
    };
    let is_relevant = |rank: usize, option: &PlanComparisonRow| {
        rank < MAX_REPAIRS && (option.lost.is_some() || summary.action == AdvisedAction::Restore)
    };
    summary
        .options
        .iter()
        .enumerate()
        .filter(|(rank, option)| {
            option.is_advised || is_unrepaired(option) || is_relevant(*rank, option)
        })
        .map(|(_, option)| option)
        .collect()
}

/// Renders the table of the ways to start the broker.
fn render_startup_options_card(view: &ViewProps, summary: &Summary) -> Html {
    if summary.options.is_empty() {
        return html! {};
    }
    let text = |key| view.language.text(key);
    let rows = listed_options(view, summary)
        .into_iter()
        .map(|option| render_startup_option(option, view));
    html! {
        <section class="card" id="options">
            <h2>{ text(keys::RESULT_OPTIONS) }</h2>
            <table>
                <thead>
                    <tr>
                        <td></td>
                        <th scope="col">{ text(keys::DIAGRAM_LOST) }</th>
                        <th scope="col">{ text(keys::RESULT_REDELIVERED) }</th>
                    </tr>
                </thead>
                <tbody>{ for rows }</tbody>
            </table>
        </section>
    }
}

fn render_startup_option(option: &PlanComparisonRow, view: &ViewProps) -> Html {
    let highlights_loss = option.lost > Some(0) && !option.is_advised;
    html! {
        <tr class={classes!(option.is_advised.then_some("advised"))}>
            <th scope="row">
                { sentence::render_sentence(&option.label) }
                if let Some(drawback) = &option.drawback {
                    <small class="quiet">{ format!(" · {drawback}") }</small>
                }
            </th>
            <td class={classes!(highlights_loss.then_some("tone-lost"))}>
                { format_count(option.lost, view) }
            </td>
            <td>{ format_count(option.redelivered, view) }</td>
        </tr>
    }
}

fn render_impact_card(view: &ViewProps, summary: &Summary) -> Html {
    if summary.numbers.is_empty() {
        return html! {};
    }
    html! {
        <section class="card" id="impact">
            <h2>{ view.language.text(keys::RESULT_IMPACT) }</h2>
            <table>
                <tbody>
                    { for summary.numbers.iter().take(MAX_NUMBERS).map(|(label, value)| html! {
                        <tr>
                            <th scope="row">{ sentence::render_sentence(label) }</th>
                            <td>{ format_count(Some(*value), view) }</td>
                        </tr>
                    }) }
                </tbody>
            </table>
        </section>
    }
}

/// Renders the warnings, and a link to the Consumers view if it shows serious incidents.
fn render_warnings_card(view: &ViewProps, summary: &Summary) -> Html {
    let language = view.language;
    let has_consumer_incidents = view.loaded_consumer_offsets().is_some_and(|offsets| {
        !consumer_offsets::serious_incident_labels(offsets, language).is_empty()
    });
    if summary.warnings.is_empty() && !has_consumer_incidents {
        return html! {};
    }
    html! {
        <section class="card" id="warnings">
            <h2>{ language.text(keys::RESULT_WARNINGS) }</h2>
            { render_warnings(&summary.warnings, language) }
            if has_consumer_incidents {
                <button id="to-positions" class="plain link"
                        onclick={view.navigate_on_click(view.route.in_view(View::Positions))}>
                    { language.text(keys::RESULT_CONSUMERS) }
                </button>
            }
        </section>
    }
}

/// Renders the first warnings as summaries that unfold, and the others folded together below them.
fn render_warnings(warnings: &[Warning], language: Language) -> Html {
    let full_text = |warning: &Warning| {
        html! {
            <p data-finding={warning.finding.id.clone()}>
                { sentence::render_sentence(&language.finding(&warning.finding)) }
            </p>
        }
    };
    let (visible, folded) = warnings.split_at(visible_warning_count(warnings));
    html! {
        <>
            { for visible.iter().map(|warning| html! {
                <details>
                    <summary>{ sentence::render_sentence(&warning.short) }</summary>
                    { full_text(warning) }
                </details>
            }) }
            if !folded.is_empty() {
                <details>
                    <summary>
                        { language.plain(keys::RESULT_MORE_WARNINGS, &facts! { n = folded.len() }) }
                    </summary>
                    { for folded.iter().map(full_text) }
                </details>
            }
        </>
    }
}

/// Returns the number of warnings that fit within the word limit. The first one always fits.
fn visible_warning_count(warnings: &[Warning]) -> usize {
    let mut words = 0;
    let fitting = warnings.iter().take(MAX_WARNINGS).take_while(|warning| {
        let is_first = words == 0;
        words += warning.short.to_string().split_whitespace().count();
        is_first || words <= WARNING_WORDS
    });
    fitting.count()
}
