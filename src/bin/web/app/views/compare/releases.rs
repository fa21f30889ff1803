//! Compares the shown recovery with the recovery of the same store by another release.

use super::background_runs::{BackgroundJob, BackgroundRunMsg, ComparisonResult, ReleaseGroup};
use super::other_store::render_store_comparison;
use super::run_progress::{BackgroundRunProps, render_run_progress};
use super::side_by_side_table::{ComparedRecovery, render_side_by_side};
use super::test_matrix::TestedReleasesTable;
use crate::app::views::ViewProps;
use crate::app::views::sentence;
use crate::app::views::widgets::release_picker::{self, selected_release};
use crate::app::views::widgets::table_head::render_table_head;
use storescope::facts;
use storescope::language::{Language, keys};
use storescope::view_model::compare::side_by_side;
use storescope::view_model::navigation::route::{Navigation, View};
use yew::prelude::*;

/// Compares the shown recovery with that of the release that the route selects, or of a default
/// one. The comparison with another store and the list of tested releases follow.
#[component]
pub fn ReleaseComparison(props: &BackgroundRunProps) -> Html {
    let view = &props.view;
    let requested = use_requested_release(props);
    let chosen = requested.or_else(|| default_release_to_compare(view));
    let lead = view.language.sentence(
        keys::BESIDE_LEAD,
        &facts! { release = current_release_label(view) },
    );
    html! {
        <div class="view releases-view" id="releases-view" data-beside={chosen.clone()}>
            if view.loaded.has_file_contents() {
                <p class="say">{ sentence::render_sentence(&lead) }</p>
                <div class="toolbar">
                    { render_release_selector(chosen.as_deref(), view) }
                    { render_run_progress(props) }
                    { render_idle_controls(props) }
                </div>
            }
            { render_release_groups(chosen.as_deref(), view) }
            { chosen.as_deref().map(|release| render_comparison_with(release, view)) }
            { render_store_comparison(view) }
            <TestedReleasesTable ..view.clone() />
        </div>
    }
}

/// Returns the release that the route selects. A link may select one that has not been simulated
/// yet, so this also queues its simulation, unless the user has cancelled the background jobs.
#[hook]
fn use_requested_release(props: &BackgroundRunProps) -> Option<String> {
    let background = &props.view.background;
    let requested = requested_release(&props.view);
    let to_simulate = requested
        .clone()
        .filter(|release| !background.by_release.contains_key(release) && !background.is_stopped);
    let job_queue = props.job_queue.clone();
    use_effect_with(to_simulate, move |to_simulate| {
        if let Some(release) = to_simulate.clone() {
            job_queue.emit(BackgroundRunMsg::Enqueue(BackgroundJob::Release(release)));
        }
    });
    requested
}

/// Renders the comparison with another release, or nothing until its simulation has finished.
fn render_comparison_with(release: &str, view: &ViewProps) -> Html {
    let name = view.loaded.outcome.broker.display_name(release);
    match view.background.by_release.get(release) {
        Some(Ok(comparison)) => {
            let route = Some(view.route_with_release(release));
            let other = ComparedRecovery {
                name,
                comparison,
                route,
            };
            render_side_by_side(&current_release_label(view), &other, view)
        }
        Some(Err(error)) => {
            let message = view
                .language
                .plain(keys::BESIDE_FAILED, &facts! { release = name, why = error });
            html! { <p class="problem-inline" role="alert">{ message }</p> }
        }
        None => html! {},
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
/// that has been simulated successfully.
fn default_release_to_compare(view: &ViewProps) -> Option<String> {
    let mut newest = None;
    for group in view.background.other_release_groups(&view.loaded) {
        let Some(comparison) = group.comparison() else {
            continue;
        };
        if !comparison.differs.is_empty() {
            return Some(group.representative);
        }
        newest = Some(group.representative);
    }
    newest
}

/// Returns a click handler that compares the shown release with `release`.
fn compare_click_handler(release: &str, view: &ViewProps) -> Callback<MouseEvent> {
    view.navigate_on_click(view.route.in_filtered(View::Releases, release.to_owned()))
}

/// Renders the drop-down list of the releases that the shown one can be compared with.
fn render_release_selector(chosen: Option<&str>, view: &ViewProps) -> Html {
    let language = view.language;
    let route = view.route.clone();
    let on_navigate = view.on_navigate.clone();
    let onchange = move |event: Event| {
        if let Some(release) = selected_release(&event) {
            let target = route.in_filtered(View::Releases, release);
            on_navigate.emit(Navigation::To(Box::new(target)));
        }
    };
    let current = current_release(view);
    let mut releases = release_picker::supported_releases(&view.loaded);
    releases.retain(|release| *release != current);
    release_picker::include_chosen(&mut releases, chosen);
    let options = releases.iter().map(|release| {
        let selected = chosen == Some(release);
        let name = view.loaded.outcome.broker.display_name(release);
        html! { <option value={release.clone()} {selected}>{ name }</option> }
    });
    let label = language.plain(
        keys::BESIDE_CHOOSE,
        &facts! { release = current_release_label(view) },
    );
    html! {
        <label>
            { label }
            <select id="beside" key={chosen.unwrap_or("").to_owned()} {onchange}>
                if chosen.is_none() {
                    <option value="" selected=true>{ language.text(keys::BESIDE_FIRST) }</option>
                }
                { for options }
            </select>
        </label>
    }
}

/// Renders the button that compares all releases, until they have all been compared, and a note if
/// the comparison failed or was cancelled. Renders nothing while a job is running.
fn render_idle_controls(props: &BackgroundRunProps) -> Html {
    let ViewProps {
        loaded,
        language,
        background,
        ..
    } = &props.view;
    if background.running.is_some() {
        return html! {};
    }
    let compare_all = props.enqueue_on_click(BackgroundJob::ReleaseGroups);
    html! {
        <>
            if let Some(error) = &background.stop_error {
                <span class="problem-inline" role="alert">{ error }</span>
            } else if background.is_stopped {
                <span class="quiet" role="status">{ language.text(keys::BESIDE_STOPPED) }</span>
            }
            if background.all_release_differences(loaded).is_none() {
                <button class="small" id="beside-all" onclick={compare_all}>
                    { language.text(keys::BESIDE_ALL) }
                </button>
            }
        </>
    }
}

/// Renders one row for each other group of releases that recover identically, with its main
/// difference from the shown recovery.
fn render_release_groups(chosen: Option<&str>, view: &ViewProps) -> Html {
    let groups = view.background.other_release_groups(&view.loaded);
    let rows: Vec<Html> = groups
        .map(|group| render_release_group(&group, chosen, view))
        .collect();
    if rows.is_empty() {
        return html! {};
    }
    html! {
        <table class="list" id="beside-others">
            { render_table_head(&[keys::BESIDE_OTHERS, keys::BESIDE_VERDICT], view.language) }
            <tbody>{ for rows }</tbody>
        </table>
    }
}

/// Renders the row of a group of releases. A click compares it with the shown release.
fn render_release_group(group: &ReleaseGroup<'_>, chosen: Option<&str>, view: &ViewProps) -> Html {
    let release = group.representative.as_str();
    let is_selected = chosen == Some(release);
    let difference_count = group
        .comparison()
        .map(|comparison| comparison.differs.len().to_string());
    html! {
        <tr class={is_selected.then_some("on")} data-release={release.to_owned()}
            data-differs={difference_count}>
            <th scope="row">
                <button class="plain" aria-pressed={is_selected.to_string()}
                        onclick={compare_click_handler(release, view)}>
                    { group.releases.join(", ") }
                </button>
            </th>
            <td>{ describe_result(group.result, view.language) }</td>
        </tr>
    }
}

/// Describes the main difference from the shown recovery. `result` is `None` while it is pending.
fn describe_result(result: Option<&ComparisonResult>, language: Language) -> String {
    match result {
        None => "…".to_owned(),
        Some(Err(error)) => error.clone(),
        Some(Ok(comparison)) => {
            side_by_side::describe_main_difference(&comparison.differs, language)
                .unwrap_or_else(|| language.text(keys::DIFFERS_SAME).to_owned())
        }
    }
}
