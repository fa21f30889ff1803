//! Compares the shown recovery with the recovery of the same store by another release.

use super::background_runs::{BackgroundRunMsg, BackgroundSimulationQueue, ComparisonResult};
use super::other_store::render_store_comparison;
use super::run_progress::{BackgroundRunProps, render_run_progress};
use super::side_by_side_table::{ComparedRecovery, render_side_by_side};
use super::test_matrix::TestedReleasesTable;
use crate::app::views::ViewProps;
use crate::app::views::sentence;
use crate::app::views::widgets::release_picker::{self, selected_release};
use storescope::broker::RecoveryOptions;
use storescope::facts;
use storescope::view_model::compare::side_by_side::{self, RecoveryComparison};
use storescope::view_model::navigation::route::{Navigation, Route, View};
use yew::prelude::*;

/// The component of the release comparison.
#[component]
pub fn ReleaseComparison(props: &BackgroundRunProps) -> Html {
    let ViewProps {
        language,
        background,
        ..
    } = &props.view;
    let requested = requested_release(&props.view);
    {
        // A link may select a release that has not been simulated yet, so start that simulation
        // here.
        let run = props.run.clone();
        let is_open = requested.as_ref().is_some_and(|release| {
            !background.by_release.contains_key(release) && !background.is_stopped
        });
        use_effect_with((requested.clone(), is_open), move |(requested, is_open)| {
            if let (Some(release), true) = (requested, *is_open) {
                run.emit(BackgroundRunMsg::One(release.clone()));
            }
        });
    }
    let named = |release: &str| props.view.loaded.outcome.broker.display_name(release);
    let chosen = requested.or_else(|| default_release_to_compare(background, &props.view));
    let left = current_release_label(&props.view);
    let lead = language.sentence("beside.lead", &facts! { release = left });
    let known = chosen
        .as_ref()
        .and_then(|release| Some((release, background.by_release.get(release)?)));
    html! {
        <div class="view releases-view" id="releases-view" data-beside={chosen.clone()}>
            if props.view.loaded.has_file_contents() {
                <p class="say">{ sentence::render_sentence(&lead) }</p>
                <div class="toolbar">
                    { render_release_selector(chosen.as_deref(), &props.view) }
                    { render_run_progress(props) }
                    { render_run_all_button(props) }
                </div>
            }
            { render_release_groups(chosen.as_deref(), props) }
            { match known {
                Some((release, Ok(comparison))) => render_side_by_side(&current_release_label(&props.view), &ComparedRecovery {
                    name: named(release),
                    comparison,
                    route: Some(route_with_release(release, &props.view)),
                }, &props.view),
                Some((release, Err(why))) => {
                    let facts = facts! { release = named(release), why = why };
                    html! { <p class="problem-inline" role="alert">{ language.plain("beside.failed", &facts) }</p> }
                }
                None => html! {},
            } }
            { render_store_comparison(&props.view) }
            <TestedReleasesTable ..props.view.clone() />
        </div>
    }
}

/// Returns the release that the route selects, if it belongs to this broker and differs from the
/// shown one.
fn requested_release(view: &ViewProps) -> Option<String> {
    let requested = view.route.filter(View::Releases);
    let known = release_picker::supported_releases(&view.loaded);
    let family = known.first()?.split_once('-')?.0;
    let is_of_family = requested
        .split_once('-')
        .is_some_and(|(own, _)| own == family);
    (is_of_family && view.loaded.has_file_contents() && requested != current_release(view))
        .then(|| requested.to_owned())
}

/// Returns the full name of the shown release.
fn current_release(view: &ViewProps) -> String {
    let broker = &view.loaded.outcome.broker;
    broker.release_option(&broker.release)
}

fn current_release_label(view: &ViewProps) -> String {
    let broker = &view.loaded.outcome.broker;
    format!("{} {}", broker.family, broker.release)
}

/// Returns the default release to compare with: the first whose result differs, or else the newest
/// that has finished.
fn default_release_to_compare(
    background: &BackgroundSimulationQueue,
    view: &ViewProps,
) -> Option<String> {
    let known: Vec<(String, &RecoveryComparison)> = background
        .release_group_results(&view.loaded)
        .filter_map(|(_, release, known)| Some((release, &**known?.as_ref().ok()?)))
        .collect();
    let differs = known
        .iter()
        .find(|(_, comparison)| !comparison.differs.is_empty());
    differs.or(known.last()).map(|(release, _)| release.clone())
}

/// Returns the route that opens the store with another release.
fn route_with_release(release: &str, view: &ViewProps) -> Route {
    view.route.with_options(RecoveryOptions {
        release: Some(release.to_owned()),
        ..view.route.asked.clone()
    })
}

/// Returns a click handler that compares the shown release with `release`.
fn compare_click_handler(release: &str, view: &ViewProps) -> Callback<MouseEvent> {
    let to = view.route.in_filtered(View::Releases, release.to_owned());
    let go = view.go.clone();
    Callback::from(move |_| go.emit(Navigation::To(Box::new(to.clone()))))
}

fn render_release_selector(chosen: Option<&str>, view: &ViewProps) -> Html {
    let ViewProps {
        loaded,
        language,
        route,
        go,
        ..
    } = view;
    let onchange = {
        let (route, go) = (route.clone(), go.clone());
        Callback::from(move |event: Event| {
            if let Some(release) = selected_release(&event) {
                go.emit(Navigation::To(Box::new(
                    route.in_filtered(View::Releases, release),
                )));
            }
        })
    };
    let own = current_release(view);
    let mut known = release_picker::supported_releases(loaded);
    known.retain(|release| *release != own);
    if let Some(chosen) = chosen
        && !known.iter().any(|release| release == chosen)
    {
        known.insert(0, chosen.to_owned());
    }
    let label = language.plain(
        "beside.choose",
        &facts! { release = current_release_label(view) },
    );
    html! {
        <label>{ label }
            <select id="beside" key={chosen.unwrap_or("").to_owned()} {onchange}>
                if chosen.is_none() { <option value="" selected=true>{ language.text("beside.first") }</option> }
                { for known.iter().map(|release| html! {
                    <option value={release.clone()} selected={chosen == Some(release)}>{ loaded.outcome.broker.display_name(release) }</option>
                }) }
            </select>
        </label>
    }
}

fn render_run_all_button(props: &BackgroundRunProps) -> Html {
    let ViewProps {
        loaded,
        language,
        background,
        ..
    } = &props.view;
    if background.running.is_some() {
        return html! {};
    }
    let all = props.run.reform(|_: MouseEvent| BackgroundRunMsg::All);
    html! {
        <>
        if background.is_stopped { <span class="quiet" role="status">{ language.text("beside.stopped") }</span> }
        if background.all_release_differences(loaded).is_none() {
            <button class="small" id="beside-all" onclick={all}>{ language.text("beside.all") }</button>
        }
        </>
    }
}

/// Renders one row for each other group of releases that recover identically, with its main
/// difference from the shown recovery.
fn render_release_groups(chosen: Option<&str>, props: &BackgroundRunProps) -> Html {
    let view = &props.view;
    let language = view.language;
    let describe = |known: Option<&ComparisonResult>| match known {
        None => "…".to_owned(),
        Some(Err(why)) => why.clone(),
        Some(Ok(comparison)) => {
            side_by_side::describe_main_difference(&comparison.differs, language)
                .unwrap_or_else(|| language.text("differs.same").to_owned())
        }
    };
    let mut rows = view
        .background
        .release_group_results(&view.loaded)
        .peekable();
    if rows.peek().is_none() {
        return html! {};
    }
    html! {
        <table class="list" id="beside-others">
            <thead><tr><th scope="col">{ language.text("beside.others") }</th><th scope="col">{ language.text("beside.verdict") }</th></tr></thead>
            <tbody>
                { for rows.map(|(group, release, known)| {
                    let on = chosen == Some(&release);
                    let differs = known.and_then(|known| Some(known.as_ref().ok()?.differs.len().to_string()));
                    html! {
                        <tr class={on.then_some("on")} data-release={release.clone()} data-differs={differs}>
                            <th scope="row"><button class="plain" aria-pressed={on.to_string()} onclick={compare_click_handler(&release, view)}>{ group.join(", ") }</button></th>
                            <td>{ describe(known) }</td>
                        </tr>
                    }
                }) }
            </tbody>
        </table>
    }
}
