//! The Result section. Its first view has the verdict, what that assumes, the problems, the picture
//! and the steps.

mod assumptions;
pub mod check;
pub mod cluster;
mod findings;
mod loss_menus;
pub mod losses;
mod manual_edits;
mod picture;
pub mod plans;
mod problems;
mod remaining_losses;
mod server_log;
mod skipped_check;
mod steps;
pub mod verdict;

use super::ViewProps;
use storescope::language::keys;
use storescope::view_model::navigation::route::View;
use storescope::view_model::summary::Summary;
use yew::prelude::*;

/// The component of the Result view. Several nodes get one verdict until the user chooses a node.
#[component]
pub fn ResultScreen(view: &ViewProps) -> Html {
    cluster::render_all_nodes(view).unwrap_or_else(|| render_store(view))
}

fn render_store(view: &ViewProps) -> Html {
    let mut summary = verdict::summary_with_recommendation(view);
    let of_cluster = cluster::replace_advice(view, summary.as_mut());
    let summary = summary.as_ref();
    let (headline, steps) = of_cluster.unwrap_or_else(|| {
        (
            verdict::render_verdict(view, summary),
            steps::render_steps(view, summary),
        )
    });
    let selected = selected_problem(view, summary);
    let pins = summary.map(|it| it.pins.clone()).unwrap_or_default();
    html! {
        <div class="result" id="result">
            <div class="result-main">
                <div class="result-first">
                    { headline }
                    { assumptions::render_assumptions(view, summary) }
                    if let Some(summary) = summary {
                        <problems::Problems causes={summary.causes.clone()} other_costs={summary.other_costs.clone()}
                            language={view.language} is_past={view.loaded.starts_in_the_past()}
                            {selected} on_select={select_problem(view, selected)} />
                    }
                    <picture::ResultPicture view={view.clone()} {pins} {selected} />
                    { render_links(view) }
                </div>
                <skipped_check::SkippedValidationCard ..view.clone() />
                { findings::render_findings(&view.loaded.outcome.findings, view.language) }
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
    view.select_row()
        .reform(move |number| match selected == Some(number) {
            true => String::new(),
            false => format!("{number}"),
        })
}

fn render_links(view: &ViewProps) -> Html {
    let loses = (view.loaded.outcome.losses).is_some_and(|it| it.lost_user_messages() > 0);
    let links = [
        (
            View::Losses,
            if loses {
                keys::RESULT_TO_LOSSES
            } else {
                keys::NAV_LOSSES
            },
        ),
        (View::Plans, keys::RESULT_TO_PLANS),
        (View::Check, keys::RESULT_TO_CHECK),
    ];
    let open = |target| view.navigate_on_click(view.route.in_view(target));
    let links = links
        .into_iter()
        .filter(|(it, _)| view.loaded.has_view(*it));
    html! {
        <nav class="result-links" aria-label={view.language.text(keys::NAV_LABEL)}>
            <button id="to-timeline" onclick={open(View::Recovery)}>
                { super::icons::play() }{ view.language.text(keys::RESULT_TO_TIMELINE) }
            </button>
            { for links.map(|(target, key)| html! {
                <button class="plain link" data-view={target.id()} onclick={open(target)}>
                    { view.broker_specific_text(key) }
                </button>
            }) }
        </nav>
    }
}
