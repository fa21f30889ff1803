//! The Compare view: the distinct results of all versions on the same files.

use super::background_runs::{BackgroundJob, BackgroundRunMsg};
use super::other_store::render_store_comparison;
use super::release_rows::ReleaseResults;
use super::run_progress::{BackgroundRunProps, render_run_progress};
use super::side_by_side_table::{ComparedRecovery, render_side_by_side};
use super::test_matrix::TestedReleasesTable;
use crate::app::views::ViewProps;
use crate::app::views::sentence::render_sentence;
use crate::app::views::widgets::grouped_table::{GroupedTable, use_folding};
use crate::app::views::widgets::release_picker::{self, selected_release};
use crate::app::views::widgets::table_screen::{TableScreen, render_folded};
use storescope_language::{Sentence, keys};
use storescope_model::Step;
use storescope_model::facts;
use storescope_view::common::steps;
use storescope_view::compare::side_by_side::describe_differences;
use storescope_view::navigation::route::{Navigation, View};
use storescope_view::summary::consequence;
use yew::prelude::*;

/// Lists the results, and explains how the selected version differs from the shown one.
#[component]
pub fn ReleaseComparison(props: &BackgroundRunProps) -> Html {
    let view = &props.view;
    let language = view.language;
    let chosen = use_requested_release(props).or_else(|| default_release_to_compare(view));
    let results = ReleaseResults::new(view, chosen.as_deref());
    let (route, shown) = (view.route.clone(), current_release(view));
    let on_navigate = view.on_navigate.clone();
    let table = GroupedTable {
        id: "beside-others",
        columns: results.columns(),
        language,
        folding: use_folding(),
        selected: results.key_of_row_with(chosen.as_deref()),
        // The shown version cannot be compared with itself.
        on_select: Callback::from(move |release: String| {
            if release != shown {
                let target = route.in_filtered(View::Releases, release);
                on_navigate.emit(Navigation::To(Box::new(target)));
            }
        }),
    };
    let lead = html! {
        if view.loaded.has_file_contents() {
            <p>{ language.text(keys::VERSIONS_LEAD) }</p>
            { render_run_progress(props) }
            { render_idle_controls(props) }
            { render_release_selector(chosen.as_deref(), view) }
        }
    };
    let (panel, details) = match chosen.as_deref().and_then(|it| compared_recovery(it, view)) {
        Some(other) => {
            let details = render_side_by_side(&current_release_label(view), &other, view);
            let title = language.text(keys::VERSIONS_DETAILS);
            let details = render_folded("side-by-side", title, false, details);
            (render_panel(&other, view), details)
        }
        None => Default::default(),
    };
    let other_store = language.text(keys::VERSIONS_OTHER_STORE);
    html! {
        <div class="view table-screen" id="releases-view" data-beside={chosen.clone()}
             data-complete={results.is_complete().to_string()}>
            <TableScreen {language} headline={results.headline()} {lead} {panel}>
                { table.render(|rows| results.add_rows(rows)) }
                for failure in results.failures() {
                    <p class="problem-inline" role="alert">{ failure }</p>
                }
                { details }
                { render_folded("compare-stores", other_store, false, render_store_comparison(view)) }
                <TestedReleasesTable ..view.clone() />
            </TableScreen>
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

/// Returns the comparison with another release, once its simulation has succeeded.
fn compared_recovery<'v>(release: &str, view: &'v ViewProps) -> Option<ComparedRecovery<'v>> {
    match view.background.by_release.get(release)? {
        Ok(comparison) => Some(ComparedRecovery {
            name: view.loaded.outcome.broker.display_name(release),
            comparison,
            route: Some(view.route_with_release(release)),
        }),
        Err(_) => None,
    }
}

/// Says what another version does, how its result differs, and where it first takes another step.
fn render_panel(other: &ComparedRecovery<'_>, view: &ViewProps) -> Html {
    let (language, comparison) = (view.language, other.comparison);
    let shown = current_release_label(view);
    let title = facts! { other = &other.name, shown = &shown };
    let differences = match comparison.differs.is_empty() {
        true => language.text(keys::DIFFERS_SAME).to_owned(),
        false => describe_differences(&comparison.differs, language),
    };
    let step_of = |name: &str, step: &Option<Step>| {
        let text = step.as_ref().map(|step| steps::sentence(step, language));
        let text = text.unwrap_or_else(|| Sentence::plain(language.text(keys::BESIDE_NO_STEP)));
        let colon = language.text(keys::VERDICT_COLON);
        html! { <p><b>{ name }</b>{ colon }{ render_sentence(&text) }</p> }
    };
    let timeline = other
        .route
        .as_ref()
        .map(|route| route.in_view(View::Recovery));
    html! {
        <>
            <h2>{ language.plain(keys::VERSIONS_PANEL, &title) }</h2>
            <section>
                <p>{ render_sentence(&consequence(&comparison.outcome, language)) }</p>
                <p class="quiet capitalised">{ differences }</p>
            </section>
            if let Some(first) = comparison.parted.first() {
                <section>
                    <h3>{ language.text(keys::VERSIONS_FIRST_DIFFERENCE) }</h3>
                    { step_of(&shown, &first.left) }
                    { step_of(&other.name, &first.right) }
                </section>
            }
            if let Some(route) = timeline {
                <section>
                    <button id="beside-open" class="plain link" onclick={view.navigate_on_click(route)}>
                        { language.plain(keys::VERSIONS_OPEN, &facts! { release = &other.name }) }
                    </button>
                </section>
            }
        </>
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
