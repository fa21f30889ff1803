//! Shows two recoveries in two columns: their verdicts, and the steps at which they diverge, each
//! linked to the timeline.

use crate::app::views::{ViewProps, sentence};
use storescope::facts;
use storescope::recovery::Step;
use storescope::view_model::common::steps;
use storescope::view_model::compare::side_by_side::{self, DivergentStep, RecoveryComparison};
use storescope::view_model::navigation::route::{Navigation, Route};
use storescope::view_model::summary::consequence;
use yew::prelude::*;

/// The right column: its label, its comparison with the shown recovery, and the route that opens
/// it, if there is one.
pub struct ComparedRecovery<'b> {
    pub name: String,
    pub comparison: &'b RecoveryComparison,
    pub route: Option<Route>,
}

/// Renders the comparison. `left` is the label of the shown recovery.
pub fn render_side_by_side(left: &str, other: &ComparedRecovery<'_>, view: &ViewProps) -> Html {
    let ViewProps {
        loaded, language, ..
    } = view;
    let language = *language;
    let ComparedRecovery {
        name: right,
        comparison,
        ..
    } = other;
    let lines = side_by_side::comparison_rows(&loaded.outcome, &comparison.outcome, language);
    let n = lines.iter().filter(|line| line.is_otherwise).count();
    let summary = if n == 0 {
        language.text("beside.same").to_owned()
    } else {
        language.plain("beside.differs", &facts! { n = n })
    };
    let headline = consequence(&loaded.outcome, language);
    let mut group = "";
    html! {
        <>
        <p class="say" id="beside-said" data-differs={n.to_string()}>{ summary }</p>
        <table class="list" id="beside-verdict">
            <thead><tr>
                <th scope="col">{ language.text("beside.what") }</th><th scope="col">{ left }</th><th scope="col">{ right }</th>
            </tr></thead>
            <tbody>
                <tr data-line="verdict">
                    <th scope="row">{ language.text("beside.verdict") }</th>
                    <td>{ sentence::render_sentence(&headline) }</td><td>{ sentence::render_sentence(&consequence(&comparison.outcome, language)) }</td>
                </tr>
                { for lines.iter().map(|line| {
                    let is_new = std::mem::replace(&mut group, line.group) != line.group;
                    html! {
                        <>
                        if is_new { <tr class="group"><th scope="colgroup" colspan="3">{ language.text(line.group) }</th></tr> }
                        <tr class={line.is_otherwise.then_some("otherwise")} data-line={line.id.clone()}>
                            <th scope="row">{ &line.row.label }</th><td class="number">{ &line.row.left }</td><td class="number">{ &line.row.right }</td>
                        </tr>
                        </>
                    }
                }) }
            </tbody>
        </table>
        { render_divergent_steps(left, other, view) }
        </>
    }
}

fn render_divergent_steps(left: &str, other: &ComparedRecovery<'_>, view: &ViewProps) -> Html {
    let language = view.language;
    let ComparedRecovery {
        name: right,
        comparison,
        route: other_route,
    } = other;
    if comparison.all_parted == 0 {
        return html! { <p class="say" id="beside-no-steps">{ language.text("beside.no-steps") }</p> };
    }
    let listed = i64::try_from(comparison.parted.len()).unwrap_or(i64::MAX);
    let more = comparison.all_parted.saturating_sub(listed);
    html! {
        <>
        <h2>{ language.plain("beside.steps", &facts! { n = comparison.all_parted }) }</h2>
        <table class="list" id="beside-steps" data-steps={comparison.all_parted.to_string()}>
            <thead><tr>
                <th scope="col">{ left }</th><th scope="col">{ right }</th><th scope="col">{ language.text("beside.rule") }</th>
            </tr></thead>
            <tbody>{ for comparison.parted.iter().map(|pair| render_divergent_step(pair, other_route, view)) }</tbody>
        </table>
        if more > 0 { <p class="quiet say">{ language.plain("beside.more", &facts! { n = more }) }</p> }
        </>
    }
}

/// Renders a step at which the two recoveries differ. A click on the row opens the step in the
/// shown recovery, or in the other recovery if the shown one has no such step.
fn render_divergent_step(
    pair: &DivergentStep,
    other_route: &Option<Route>,
    view: &ViewProps,
) -> Html {
    let ViewProps {
        language,
        route,
        go,
        ..
    } = view;
    let click_handler = |to: Route| {
        let go = go.clone();
        Callback::from(move |event: MouseEvent| {
            event.stop_propagation();
            go.emit(Navigation::To(Box::new(to.clone())));
        })
    };
    let to_left = pair.left.as_ref().map(|step| route.at_step(step.number));
    let to_right = pair.right.as_ref().zip(other_route.as_ref());
    let to_right = to_right.map(|(step, other_route)| other_route.at_step(step.number));
    let cell = |step: &Option<Step>, to: &Option<Route>, side: &'static str| match (step, to) {
        (Some(step), to) => html! {
            <td><button class="plain" data-side={side} data-step={step.number.to_string()} disabled={to.is_none()} onclick={to.clone().map(click_handler)}>
                <span class="no">{ step.number }</span>
                <span class="says">{ sentence::render_sentence(&steps::sentence(step, *language)) }</span>
            </button></td>
        },
        _ => html! { <td class="quiet">{ language.text("beside.no-step") }</td> },
    };
    let row = to_left.clone().or(to_right.clone()).map(click_handler);
    html! {
        <tr onclick={row} data-rule={pair.left.as_ref().or(pair.right.as_ref()).map(|step| step.rule.to_string())}>
            { cell(&pair.left, &to_left, "left") }
            { cell(&pair.right, &to_right, "right") }
            <td>{ render_rule_and_effect(pair, view) }</td>
        </tr>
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
        <span class="badge">{ language.text(steps::kind_key(step.kind)) }</span>{ then }
        <p class="quiet"><code>{ &*step.rule }</code>{ " · " }<code>{ &*rule.source }</code>{ " · " }
            { side_by_side::describe_rule_releases(rule, &view.loaded.outcome.broker.family, language) }</p>
        </>
    }
}
