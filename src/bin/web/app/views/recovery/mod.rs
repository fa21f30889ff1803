//! The Recovery screen: the headline and what it assumes, the tracks in one of three states, and
//! beside them what to do and what the broker does.

mod assumptions;
mod check;
pub mod cluster;
mod export_button;
mod findings;
mod incident_button;
mod manual_edits;
pub mod plans;
mod problems;
mod question;
mod replica_table;
mod script_button;
mod server_log;
mod skipped_check;
mod steps;
pub mod verdict;
mod wanted_input;
mod znodes_button;

use super::ViewProps;
use super::timeline::{Surroundings, TimelineView, route_to_problem};
use storescope_language::keys;
use storescope_view::Tone;
use storescope_view::navigation::route::{Route, View};
use storescope_view::problems::FindingsByProblem;
use storescope_view::summary::Summary;
use yew::prelude::*;

/// The component of the screen. Several nodes get one verdict until the user chooses a node.
#[component]
pub fn RecoveryScreen(view: &ViewProps) -> Html {
    let of_all = (view.route.view == View::Result).then(|| cluster::render_all_nodes(view));
    of_all
        .flatten()
        .unwrap_or_else(|| html! { <StoreRecovery ..view.clone() /> })
}

#[component]
fn StoreRecovery(view: &ViewProps) -> Html {
    // Playback changes the route many times a second, but nothing that the advice depends on.
    let sources = (
        view.loaded.clone(),
        view.background.plans.clone(),
        view.background.is_stopped,
        view.cluster.clone(),
        (view.has_own_steps(), view.language),
    );
    let advice = use_memo(sources.clone(), |_| {
        verdict::summary_with_recommendation(view)
    });
    let of_cluster = use_memo(sources.clone(), |_| cluster::advice_for_node(view));
    let summary = advice.as_ref().as_ref();
    let shows_check = view.route.view == View::Check;
    let selected = selected_problem(view, summary);
    let check = check::use_full_check(view, shows_check, selected.is_some());
    let findings = use_memo((sources, check.report.clone()), |_| {
        let checked = check
            .report
            .as_ref()
            .map_or(&[][..], |report| &report.findings);
        let input = view.loaded.diagram_input(view.language);
        view.with_diagnosis(|diagnosed| FindingsByProblem::of(diagnosed, summary, checked, &input))
    });
    let selected = selected.or_else(|| findings::linked_problem(&findings, view));
    let details = html! {
        if let Some(kinds) = selected.and_then(|number| findings.of_causes.get(number - 1)) {
            { render_way_to_losses(view) }
            { findings::render_kinds(kinds, view) }
        }
    };
    let (headline, steps) = match of_cluster.as_ref() {
        Some(advice) => cluster::render_advice(view, advice),
        None => (
            verdict::render_verdict(view, summary),
            steps::render_steps(view, summary),
        ),
    };
    let is_edited = view.loaded.is_simulation();
    let on_select = summary.map_or_else(Callback::noop, |it| select_problem(view, it, selected));
    let what_to_do = html! {
        <>
            if let Some(summary) = summary {
                <problems::Problems causes={summary.causes.clone()}
                    other_costs={summary.other_costs.clone()} language={view.language}
                    is_past={view.loaded.starts_in_the_past()} {selected} details={Some(details)}
                    on_select={on_select.clone()} />
            } else if !is_edited {
                <p class="quiet">{ view.language.text(keys::ADVICE_WORKING) }</p>
            }
            { steps }
            if summary.is_some() || shows_check || is_edited {
                { findings::render_others(&findings, view) }
            }
        </>
    };
    let has_warnings = findings.others.iter().any(|it| it.class.is_serious());
    let has_steps = of_cluster.is_some() || summary.map_or(!is_edited, calls_for_action);
    // An empty store may be the incident, and a note says what to check.
    let is_empty = view.loaded.outcome.ledger.total.bytes == 0;
    let around = Surroundings {
        header: html! { <>{ headline }{ assumptions::render_assumptions(view, summary) }</> },
        check: shows_check.then(|| check::render_check(view, summary, &check)),
        what_to_do,
        has_something_to_do: has_steps
            || (has_warnings || is_empty) && !is_edited
            || selected.is_some(),
        footer: html! {
            <>
                if !shows_check { { check::render_reminder(view, &check) } }
                { summary.and_then(|_| wanted_input::render_request(view)) }
                { render_links(view) }
            </>
        },
        selected,
        on_select,
    };
    let shown = view.after_repair().unwrap_or_else(|| view.clone());
    html! { <TimelineView view={shown} store={view.clone()} {advice} {around} /> }
}

/// Returns false if there is nothing to do but to start, or to add files to the input.
fn calls_for_action(summary: &Summary) -> bool {
    let is_uncertain = summary.pins.iter().any(|pin| pin.tone == Tone::Unread);
    let is_simple = summary.only_starts() && summary.causes.is_empty() && summary.choice.is_none();
    !is_uncertain && !is_simple
}

/// Returns the number of the problem that the route names.
fn selected_problem(view: &ViewProps, summary: Option<&Summary>) -> Option<usize> {
    let number = view.route.filter(View::Result).parse().ok()?;
    (1..=summary?.causes.len())
        .contains(&number)
        .then_some(number)
}

/// Returns the handler that selects a problem by its number, or deselects the `selected` one.
fn select_problem(view: &ViewProps, summary: &Summary, selected: Option<usize>) -> Callback<usize> {
    let (view, pins) = (view.clone(), summary.pins.clone());
    Callback::from(move |number: usize| {
        let pin = pins.iter().find(|pin| pin.number == number);
        view.navigate_to(route_to_problem(
            &view,
            pin.filter(|_| selected != Some(number)),
        ));
    })
}

fn render_link(view: &ViewProps, target: View, label: &'static str) -> Html {
    let onclick = view.navigate_on_click(Route {
        place: None,
        ..view.route.in_view(target)
    });
    html! { <button class="plain link" data-view={target.id()} {onclick}>{ label }</button> }
}

fn render_way_to_losses(view: &ViewProps) -> Option<Html> {
    let losses = view.loaded.outcome.losses?;
    let label = view.broker_specific_text(keys::RESULT_TO_LOSSES);
    (losses.lost_user_messages() > 0).then(|| render_link(view, View::Losses, label))
}

/// Renders the ways to the other plans, and to what was checked.
fn render_links(view: &ViewProps) -> Html {
    let text = |key| view.language.text(key);
    html! {
        <nav class="result-links" aria-label={text(keys::NAV_LABEL)}>
            if view.loaded.has_view(View::Plans) {
                { render_link(view, View::Plans, text(keys::NAV_PLANS)) }
            }
            { render_link(view, View::Check, text(keys::NAV_CHECK)) }
        </nav>
    }
}
