//! The cards next to the result diagram: the ways to start the broker, the key numbers and the
//! warnings.

use crate::app::views::{ViewProps, sentence};
use storescope::decode::num::long_of;
use storescope::facts;
use storescope::language::numbers;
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
        || view.language.text("result.unknown").to_owned(),
        |value| numbers::grouped(long_of(value)),
    )
}

fn render_startup_options_card(view: &ViewProps, summary: &Summary) -> Html {
    if summary.options.is_empty() {
        return html! {};
    }
    let text = |key| view.language.text(key);
    let is_unrepaired = |option: &PlanComparisonRow| {
        view.repair_plans()
            .and_then(|plans| plans.get(option.plan))
            .is_some_and(|plan| plan.is_unrepaired())
    };
    let is_relevant = |rank: usize, option: &PlanComparisonRow| {
        rank < MAX_REPAIRS && (option.lost.is_some() || summary.action == AdvisedAction::Restore)
    };
    let options = summary.options.iter().enumerate();
    let shown = options.filter(|(rank, option)| {
        option.is_advised || is_unrepaired(option) || is_relevant(*rank, option)
    });
    html! {
        <section class="card" id="options">
            <h2>{ text("result.options") }</h2>
            <table>
                <thead><tr><td></td><th scope="col">{ text("diagram.lost") }</th><th scope="col">{ text("result.redelivered") }</th></tr></thead>
                <tbody>{ for shown.map(|(_, option)| html! {
                    <tr class={classes!(option.is_advised.then_some("advised"))}>
                        <th scope="row">{ sentence::render_sentence(&option.label) }
                            if let Some(drawback) = &option.drawback { <small class="quiet">{ format!(" · {drawback}") }</small> }</th>
                        <td class={classes!((option.lost > Some(0) && !option.is_advised).then_some("tone-lost"))}>{ format_count(option.lost, view) }</td>
                        <td>{ format_count(option.redelivered, view) }</td>
                    </tr>
                }) }</tbody>
            </table>
        </section>
    }
}

fn render_impact_card(view: &ViewProps, summary: &Summary) -> Html {
    if summary.numbers.is_empty() {
        return html! {};
    }
    html! {
        <section class="card" id="impact">
            <h2>{ view.language.text("result.impact") }</h2>
            <table><tbody>{ for summary.numbers.iter().take(MAX_NUMBERS).map(|(label, value)| html! {
                <tr><th scope="row">{ sentence::render_sentence(label) }</th><td>{ format_count(Some(*value), view) }</td></tr>
            }) }</tbody></table>
        </section>
    }
}

fn render_warnings_card(view: &ViewProps, summary: &Summary) -> Html {
    let language = view.language;
    let groups = view.loaded_consumer_offsets().map_or(0, |offsets| {
        consumer_offsets::serious_incident_labels(offsets, language).len()
    });
    if summary.warnings.is_empty() && groups == 0 {
        return html! {};
    }
    let in_full = |warning: &Warning| html! { <p data-finding={warning.finding.id.clone()}>{ sentence::render_sentence(&language.finding(&warning.finding)) }</p> };
    let mut words = 0;
    let fitting = summary
        .warnings
        .iter()
        .take(MAX_WARNINGS)
        .take_while(|warning| {
            let is_first = words == 0;
            words += warning.short.to_string().split_whitespace().count();
            is_first || words <= WARNING_WORDS
        });
    let (first, more) = summary.warnings.split_at(fitting.count());
    html! {
        <section class="card" id="warnings">
            <h2>{ language.text("result.warnings") }</h2>
            { for first.iter().map(|warning| html! {
                <details><summary>{ sentence::render_sentence(&warning.short) }</summary>{ in_full(warning) }</details>
            }) }
            if !more.is_empty() {
                <details><summary>{ language.plain("result.more-warnings", &facts! { n = more.len() }) }</summary>{ for more.iter().map(in_full) }</details>
            }
            if groups > 0 {
                <button id="to-positions" class="plain link" onclick={view.navigate_on_click(view.route.in_view(View::Positions))}>
                    { language.text("result.consumers") }
                </button>
            }
        </section>
    }
}
