//! The Result section. Its first view has the verdict, what that assumes, the problems, the picture
//! or the checks, and the steps.

mod assumptions;
mod check;
pub mod cluster;
mod findings;
mod manual_edits;
mod picture;
pub mod plans;
mod problems;
mod remaining_losses;
mod script_button;
mod server_log;
mod skipped_check;
mod steps;
pub mod verdict;
mod wanted_input;

use super::ViewProps;
use storescope::language::keys;
use storescope::view_model::navigation::route::{Navigation, Route, View};
use storescope::view_model::problems::FindingsByProblem;
use storescope::view_model::summary::Summary;
use yew::prelude::*;

/// The component of the Result view. Several nodes get one verdict until the user chooses a node.
#[component]
pub fn ResultScreen(view: &ViewProps) -> Html {
    // Check is always about one node.
    let of_all = cluster::render_all_nodes(view).filter(|_| view.route.view != View::Check);
    of_all.unwrap_or_else(|| html! { <StoreResult ..view.clone() /> })
}

#[component]
fn StoreResult(view: &ViewProps) -> Html {
    let summary = verdict::summary_with_recommendation(view);
    let of_cluster = cluster::render_advice(view);
    let summary = summary.as_ref();
    let (headline, steps) = of_cluster.unwrap_or_else(|| {
        (
            verdict::render_verdict(view, summary),
            steps::render_steps(view, summary),
        )
    });
    let shows_check = view.route.view == View::Check;
    let selected = selected_problem(view, summary);
    let check = check::use_full_check(view, shows_check || selected.is_some());
    let sources = (
        view.loaded.clone(),
        view.background.plans.clone(),
        check.report.clone(),
    );
    let findings = use_memo((sources, summary.is_some(), view.language), |_| {
        let checked = check
            .report
            .as_ref()
            .map_or(&[][..], |report| &report.findings);
        let input = view.loaded.diagram_input(view.language);
        view.with_diagnosis(|diagnosed| FindingsByProblem::of(diagnosed, summary, checked, &input))
    });
    let selected = selected.or_else(|| findings::linked_problem(&findings, view));
    let pins = summary.map(|it| it.pins.clone()).unwrap_or_default();
    let details = html! {
        if let Some(kinds) = selected.and_then(|number| findings.of_causes.get(number - 1)) {
            { render_links(view) }
            { findings::render_kinds(kinds, view) }
        }
    };
    html! {
        <div class="result" id="result">
            <div class="result-main">
                <div class="result-first">
                    { headline }
                    { summary.and_then(|_| wanted_input::render_request(view)) }
                    { assumptions::render_assumptions(view, summary) }
                    if let Some(summary) = summary {
                        <problems::Problems causes={summary.causes.clone()}
                            other_costs={summary.other_costs.clone()} language={view.language}
                            is_past={view.loaded.starts_in_the_past()} {selected} details={Some(details)}
                            on_select={select_problem(view, selected)} />
                    }
                    if summary.is_some() || shows_check || !view.loaded.options.has_no_store_edits() {
                        { findings::render_others(&findings, view) }
                    }
                    if shows_check {
                        { check::render_check(view, summary, &check) }
                    } else {
                        { check::render_reminder(view, &check, selected.is_some()) }
                        <picture::ResultPicture view={view.clone()} {pins} {selected} />
                    }
                    if findings.of_causes.is_empty() { { render_links(view) } }
                </div>
            </div>
            { steps }
        </div>
    }
}

/// Returns the number of the problem that the route names.
fn selected_problem(view: &ViewProps, summary: Option<&Summary>) -> Option<usize> {
    let number = view.route.filter(View::Result).parse().ok()?;
    (1..=summary?.causes.len())
        .contains(&number)
        .then_some(number)
}

/// Returns the handler that selects a problem by its number, or deselects the `selected` one.
fn select_problem(view: &ViewProps, selected: Option<usize>) -> Callback<usize> {
    let on_navigate = view.on_navigate.clone();
    Callback::from(move |number: usize| {
        let next = (selected != Some(number)).then(|| number.to_string());
        // A link to a finding selects its problem too.
        on_navigate.emit(Navigation::Filter(View::Check, String::new()));
        on_navigate.emit(Navigation::Filter(View::Result, next.unwrap_or_default()));
    })
}

/// Renders the ways from a problem to its evidence, and to other plans.
fn render_links(view: &ViewProps) -> Html {
    let loses = (view.loaded.outcome.losses).is_some_and(|it| it.lost_user_messages() > 0);
    let links = [
        (View::Losses, keys::RESULT_TO_LOSSES, loses),
        (
            View::Plans,
            keys::RESULT_TO_PLANS,
            view.loaded.has_view(View::Plans),
        ),
    ];
    let links = links.into_iter().filter(|(.., applies)| *applies);
    let open = |target| {
        view.navigate_on_click(Route {
            place: None,
            ..view.route.in_view(target)
        })
    };
    html! {
        <nav class="result-links" aria-label={view.language.text(keys::NAV_LABEL)}>
            <button id="to-timeline" onclick={open(View::Recovery)}>
                { super::icons::play() }{ view.language.text(keys::RESULT_TO_TIMELINE) }
            </button>
            { for links.map(|(target, key, _)| html! {
                <button class="plain link" data-view={target.id()} onclick={open(target)}>
                    { view.broker_specific_text(key) }
                </button>
            }) }
        </nav>
    }
}
