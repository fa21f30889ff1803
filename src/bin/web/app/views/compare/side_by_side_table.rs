//! Shows two recoveries in two columns: their verdicts, and the steps at which they diverge, each
//! linked to the timeline.

use crate::app::views::{ViewProps, sentence};
use storescope_bytes::decode::num::long_len;
use storescope_language::{Language, keys};
use storescope_model::Step;
use storescope_model::facts;
use storescope_view::common::steps;
use storescope_view::compare::side_by_side::{
    self, ComparisonRow, DivergentStep, RecoveryComparison,
};
use storescope_view::navigation::route::{Navigation, Route};
use storescope_view::summary::consequence;
use yew::prelude::*;

/// The right column: its label, its comparison with the shown recovery, and the route that opens
/// it, if there is one.
pub struct ComparedRecovery<'b> {
    pub name: String,
    pub comparison: &'b RecoveryComparison,
    pub route: Option<Route>,
}

/// Renders the verdicts, values and differing steps of the shown recovery next to those of `other`.
pub fn render_side_by_side(
    shown_name: &str,
    other: &ComparedRecovery<'_>,
    view: &ViewProps,
) -> Html {
    let language = view.language;
    let shown_outcome = &view.loaded.outcome;
    let other_outcome = &other.comparison.outcome;
    let rows = side_by_side::comparison_rows(shown_outcome, other_outcome, language);
    let differs = |row: &&ComparisonRow| row.is_otherwise;
    let difference_count = rows.iter().filter(differs).count();
    let summary = if difference_count == 0 {
        language.text(keys::BESIDE_SAME).to_owned()
    } else {
        language.plain(keys::BESIDE_DIFFERS, &facts! { n = difference_count })
    };
    let verdict = |outcome| sentence::render_sentence(&consequence(outcome, language));
    html! {
        <>
            <p class="say" id="beside-said" data-differs={difference_count.to_string()}>
                { summary }
            </p>
            <table class="list" id="beside-verdict">
                <thead>
                    <tr>
                        <th scope="col">{ language.text(keys::BESIDE_WHAT) }</th>
                        <th scope="col">{ shown_name }</th>
                        <th scope="col">{ &other.name }</th>
                    </tr>
                </thead>
                <tbody>
                    <tr data-line="verdict">
                        <th scope="row">{ language.text(keys::BESIDE_VERDICT) }</th>
                        <td>{ verdict(shown_outcome) }</td>
                        <td>{ verdict(other_outcome) }</td>
                    </tr>
                    { render_grouped_rows(&rows, language) }
                </tbody>
            </table>
            { render_divergent_steps(shown_name, other, view) }
        </>
    }
}

/// Renders the compared values, with a heading row wherever a new group begins.
fn render_grouped_rows(lines: &[ComparisonRow], language: Language) -> Html {
    let mut rows = Vec::new();
    let mut previous_group = "";
    for line in lines {
        rows.push(html! {
            <>
                if line.group != previous_group {
                    <tr class="group">
                        <th scope="colgroup" colspan="3">{ language.text(line.group) }</th>
                    </tr>
                }
                <tr class={line.is_otherwise.then_some("otherwise")} data-line={line.id.clone()}>
                    <th scope="row">{ &line.row.label }</th>
                    <td class="number">{ &line.row.left }</td>
                    <td class="number">{ &line.row.right }</td>
                </tr>
            </>
        });
        previous_group = line.group;
    }
    rows.into_iter().collect()
}

/// Renders the table of the steps at which the two recoveries differ.
fn render_divergent_steps(
    shown_name: &str,
    other: &ComparedRecovery<'_>,
    view: &ViewProps,
) -> Html {
    let language = view.language;
    let listed_steps = &other.comparison.parted;
    let total_count = other.comparison.all_parted;
    if total_count == 0 {
        return html! {
            <p class="say" id="beside-no-steps">{ language.text(keys::BESIDE_NO_STEPS) }</p>
        };
    }
    let hidden_count = total_count.saturating_sub(long_len(listed_steps.len()));
    let rows = listed_steps
        .iter()
        .map(|pair| render_divergent_step(pair, other.route.as_ref(), view));
    html! {
        <>
            <h2>{ language.plain(keys::BESIDE_STEPS, &facts! { n = total_count }) }</h2>
            <table class="list" id="beside-steps" data-steps={total_count.to_string()}>
                <thead>
                    <tr>
                        <th scope="col">{ shown_name }</th>
                        <th scope="col">{ &other.name }</th>
                        <th scope="col">{ language.text(keys::BESIDE_RULE) }</th>
                    </tr>
                </thead>
                <tbody>{ for rows }</tbody>
            </table>
            if hidden_count > 0 {
                <p class="quiet say">
                    { language.plain(keys::BESIDE_MORE, &facts! { n = hidden_count }) }
                </p>
            }
        </>
    }
}

/// Renders a step at which the two recoveries differ. A click on the row opens the step in the
/// shown recovery, or in the other recovery if the shown one has no such step.
fn render_divergent_step(
    pair: &DivergentStep,
    other_route: Option<&Route>,
    view: &ViewProps,
) -> Html {
    let left = pair.left.as_ref();
    let right = pair.right.as_ref();
    let open_left = left.map(|step| open_step_on_click(&view.route, step, view));
    let open_right = right
        .zip(other_route)
        .map(|(step, route)| open_step_on_click(route, step, view));
    let onclick = open_left.clone().or(open_right.clone());
    let rule = left.or(right).map(|step| step.rule.to_string());
    html! {
        <tr {onclick} data-rule={rule}>
            { render_step_cell(left, "left", open_left, view.language) }
            { render_step_cell(right, "right", open_right, view.language) }
            <td>{ render_rule_and_effect(pair, view) }</td>
        </tr>
    }
}

/// Returns a click handler that opens a step. The click does not reach the enclosing row.
fn open_step_on_click(route: &Route, step: &Step, view: &ViewProps) -> Callback<MouseEvent> {
    let target = route.at_step(step.number);
    view.on_navigate.reform(move |event: MouseEvent| {
        event.stop_propagation();
        Navigation::To(Box::new(target.clone()))
    })
}

/// Renders one recovery's side of a divergent step. The button is disabled without `onclick`.
fn render_step_cell(
    step: Option<&Step>,
    side: &'static str,
    onclick: Option<Callback<MouseEvent>>,
    language: Language,
) -> Html {
    let Some(step) = step else {
        return html! { <td class="quiet">{ language.text(keys::BESIDE_NO_STEP) }</td> };
    };
    let disabled = onclick.is_none();
    html! {
        <td>
            <button class="plain" data-side={side} data-step={step.number.to_string()} {disabled}
                    {onclick}>
                <span class="no">{ step.number }</span>
                <span class="says">
                    { sentence::render_sentence(&steps::sentence(step, language)) }
                </span>
            </button>
        </td>
    }
}

fn render_rule_and_effect(pair: &DivergentStep, view: &ViewProps) -> Html {
    let language = view.language;
    let (Some(rule), Some(step)) = (&pair.rule, pair.left.as_ref().or(pair.right.as_ref())) else {
        return html! {};
    };
    let then = format!("rule.{}.then", step.rule);
    let then = language
        .find(&then)
        .map(|_| sentence::render_sentence(&language.sentence(&then, &step.facts)));
    html! {
        <>
            <span class="badge">{ language.text(steps::kind_key(step.kind)) }</span>
            { then }
            <p class="quiet">
                <code>{ &*step.rule }</code>{ " · " }<code>{ &*rule.source }</code>{ " · " }
                { side_by_side::describe_rule_releases(
                    rule,
                    &view.loaded.outcome.broker.family,
                    language,
                ) }
            </p>
        </>
    }
}
