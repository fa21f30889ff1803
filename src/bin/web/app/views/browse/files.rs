//! The Files view lists every file with its role, its size before and after recovery, what recovery
//! does to it, and the effect of deleting it. The selected file opens in the detail pane.

use super::first_times::use_first_times;
use super::hex_view::HexView;
use crate::app::query;
use crate::app::views::widgets::form::input_value;
use crate::app::views::widgets::list_notes::{render_hidden_count, render_read_error};
use crate::app::views::widgets::table_head::render_table_head;
use crate::app::views::widgets::view_links::render_show_in_view_buttons;
use crate::app::views::{ViewProps, sentence};
use std::collections::HashMap;
use std::mem::discriminant;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::StorePath;
use storescope_language::{Language, keys, numbers};
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::result::outcome::{Fate, FileFate};
use storescope_model::what_if::{OutcomeSummary, WhatIf};
use storescope_model::{Location, Step};
use storescope_view::browse::file_rows::{self, FileDetail};
use storescope_view::common::{broker_terms, steps};
use storescope_view::compare::side_by_side;
use storescope_view::layout::map_table;
use storescope_view::navigation::route::{Navigation, View};
use yew::prelude::*;

/// The maximum number of rows. A store may have ten thousand files, so the user filters by name to
/// reach the rest.
const MAX_ROWS: usize = 400;
/// The number of rows that are added each time the user scrolls near the end.
const ROWS_PER_BATCH: usize = 80;

/// The largest number of steps that the page can search within one frame.
const MAX_STEPS_SEARCHED_IN_PAGE: u32 = 100_000;

/// The text keys of the column headings.
const COLUMN_KEYS: [&str; 6] = [
    keys::FILES_PATH,
    keys::FILES_ROLE,
    keys::FILES_BEFORE,
    keys::FILES_AFTER,
    keys::FILES_WRITTEN,
    keys::FILES_FATE,
];

/// Lists the files that match the filter, next to the details of the selected one. More rows are
/// added as the user scrolls.
#[function_component]
pub fn FilesView(props: &ViewProps) -> Html {
    let language = props.language;
    let filter = props.route.filter(View::Files).to_owned();
    let selected_path = props.route.place.as_ref().map(|location| &location.file);
    let matching = use_memo(
        (props.loaded.clone(), filter.clone(), language),
        |(loaded, filter, language)| matching_files(&loaded.outcome.files, filter, *language),
    );
    let (files, match_count) = &*matching;
    let (row_limit, onscroll) = use_growing_row_limit(|| {
        files
            .iter()
            .position(|file| selected_path == Some(&file.path))
    });
    let first_times = use_first_times(props, files);
    let first_time = |file: &FileFate| first_times.as_ref().ok()?.get(&file.path).copied();
    let rows = files
        .iter()
        .take(row_limit)
        .map(|file| render_file_row(file, first_time(file), props));
    let hidden_count = match_count.saturating_sub(row_limit);
    let shows_bytes = props.route.view == View::Bytes;
    html! {
        <div class={classes!("view", "two-panes", "files-view", shows_bytes.then_some("with-bytes"))} id="files-view">
            <section class="pane">
                { render_toolbar(filter, *match_count, props) }
                if let Err(error) = &first_times { { render_read_error(error, language) } }
                <div class="list-area" tabindex="0" data-own-keys="true" {onscroll}>
                    <table class="list" id="files">
                        { render_table_head(&COLUMN_KEYS, language) }
                        <tbody>{ for rows }</tbody>
                    </table>
                    { render_hidden_count(keys::FILES_MORE, hidden_count, language) }
                </div>
            </section>
            if shows_bytes {
                <HexView ..props.clone() />
            } else {
                <aside class="pane detail" aria-label={language.text(keys::FILES_DETAIL)}>
                    { render_selected_file(props) }
                </aside>
            }
        </div>
    }
}

/// Returns the number of rows to render, and the scroll handler that raises it. The initial limit
/// includes the selected row.
#[hook]
fn use_growing_row_limit<F>(find_selected_row: F) -> (usize, Callback<Event>)
where
    F: FnOnce() -> Option<usize>,
{
    let row_limit =
        use_state_eq(|| ROWS_PER_BATCH.max(find_selected_row().map_or(0, |row| row + 1)));
    let current_limit = *row_limit;
    let onscroll = Callback::from(move |event: Event| {
        if is_scrolled_near_end(&event.target_unchecked_into()) {
            row_limit.set(MAX_ROWS.min(*row_limit + ROWS_PER_BATCH));
        }
    });
    (current_limit, onscroll)
}

/// Returns true if at most one screenful of content is left below the visible part.
fn is_scrolled_near_end(area: &web_sys::Element) -> bool {
    area.scroll_top() + 2 * area.client_height() >= area.scroll_height()
}

fn render_toolbar(filter: String, match_count: usize, props: &ViewProps) -> Html {
    let language = props.language;
    let oninput = props
        .on_navigate
        .reform(|event: InputEvent| Navigation::Filter(View::Files, input_value(&event)));
    html! {
        <div class="toolbar">
            <input id="files-filter" type="search" value={filter} {oninput}
                   placeholder={language.text(keys::FILES_FILTER)}
                   aria-label={language.text(keys::FILES_FILTER)} />
            <span class="quiet" id="files-count">
                { language.plain(keys::FILES_COUNT, &facts! { n = match_count }) }
            </span>
        </div>
    }
}

/// Returns the location of a file's content, in the first snapshot that has the file.
fn file_location(file: &FileFate) -> Location {
    match (file.before, file.after) {
        (Some(size), _) => Location::whole(&file.path, size),
        (None, Some(size)) => {
            Location::whole(&file.path, size).in_snapshot(StoreSnapshotPoint::AfterReput)
        }
        (None, None) => Location::missing(&file.path),
    }
}

/// Renders the row of a file. A click selects the file, or deselects it if it is selected.
fn render_file_row(file: &FileFate, first_time: Option<i64>, props: &ViewProps) -> Html {
    let language = props.language;
    let is_selected = props
        .route
        .place
        .as_ref()
        .is_some_and(|location| location.file == file.path);
    let next_selection = (!is_selected).then(|| file_location(file));
    let onclick = props
        .on_navigate
        .reform(move |_: MouseEvent| Navigation::Choose(next_selection.clone()));
    let class = classes!(
        is_selected.then_some("on"),
        format!("fate-{}", file_rows::tone(file.fate).id())
    );
    let FileFate {
        before: size_before,
        after: size_after,
        written: written_bytes,
        goes: retention_deletion,
        ..
    } = *file;
    let retention_reason =
        retention_deletion.map(|deletion| file_rows::retention_reason(deletion, language));
    html! {
        <tr {class} data-file={file.path.as_str().to_owned()} {onclick}>
            <th scope="row">
                <button class="plain mono" aria-pressed={is_selected.to_string()}>
                    { file.path.as_str() }
                </button>
            </th>
            <td>
                { role_label(file, language) }
                if let Some(time) = first_time {
                    <small class="first-time">
                        { language.plain(keys::FILES_FIRST_TIME, &facts! { time = time }) }
                    </small>
                }
            </td>
            <td class="number">{ format_size(size_before) }</td>
            <td class="number">{ format_size(size_after) }</td>
            <td class="number">{ format_size(written_bytes) }</td>
            <td class="fate">
                { fate_label(file.fate, language) }
                if let Some(reason) = retention_reason { <small class="goes">{ reason }</small> }
            </td>
        </tr>
    }
}

fn render_selected_file(props: &ViewProps) -> Html {
    if let Some(location) = &props.route.place
        && let Some(detail) = file_rows::detail(&props.loaded.outcome, &location.file)
    {
        return render_file_detail(&detail, location, props);
    }
    html! { <p class="quiet say">{ props.language.text(keys::FILES_CHOOSE) }</p> }
}

/// Returns the first files that match all the search words, and the total number of matches. A word
/// may match the path, the role, or the label of what recovery does to the file.
fn matching_files(files: &[FileFate], search: &str, language: Language) -> (Vec<FileFate>, usize) {
    let words: Vec<String> = search.split_whitespace().map(str::to_lowercase).collect();
    if words.is_empty() {
        return (files.iter().take(MAX_ROWS).cloned().collect(), files.len());
    }
    // Cache the lowercase labels, because thousands of files have the same role and the same
    // recovery result.
    let mut labels = HashMap::new();
    let mut matches = files.iter().filter(|file| {
        let label = labels
            .entry((file.role.as_str(), discriminant(&file.fate)))
            .or_insert_with(|| searchable_label(file, language));
        words
            .iter()
            .all(|word| label.contains(word) || file.path.as_str().to_lowercase().contains(word))
    });
    let first_matches: Vec<FileFate> = matches.by_ref().take(MAX_ROWS).cloned().collect();
    let count = first_matches.len() + matches.count();
    (first_matches, count)
}

/// Returns the lowercase labels of a file's role and of what recovery does to it.
fn searchable_label(file: &FileFate, language: Language) -> String {
    let role = language.find(&format!("file.{}", file.role)).unwrap_or("");
    role.to_lowercase() + " " + &fate_label(file.fate, language).to_lowercase()
}

/// Renders the options of a drop-down list of files, for use in other views. If there are too many
/// files, the last option says how many are left out; the user selects those in the Files view.
pub fn render_file_options(
    files: &[&StorePath],
    chosen: Option<&StorePath>,
    name: fn(&StorePath) -> String,
    language: Language,
) -> Html {
    let offered = file_rows::files_listed_in_menu(files, chosen);
    let more = files.len() - offered.len();
    html! {
        <>
            { for offered.iter().map(|path| html! {
                <option key={path.as_str()} value={path.as_str().to_owned()}
                        selected={chosen == Some(*path)}>
                    { name(path) }
                </option>
            }) }
            if more > 0 {
                <option disabled=true>
                    { language.plain(keys::FILES_NOT_IN_MENU, &facts! { n = more }) }
                </option>
            }
        </>
    }
}

/// The state of a simulated recovery without some files.
enum Simulation {
    NotRequested,
    Running,
    Finished(Result<Box<OutcomeSummary>, String>),
}

#[derive(PartialEq, Properties)]
struct SimulateDeletionButtonProps {
    files: Vec<StorePath>,
    view: ViewProps,
}

/// A button that simulates recovery without the given files, and then shows how the result changes.
/// It is hidden for an exported analysis that omits the files.
#[component]
fn SimulateDeletionButton(props: &SimulateDeletionButtonProps) -> Html {
    let ViewProps {
        loaded, language, ..
    } = &props.view;
    let simulation = use_state(|| Simulation::NotRequested);
    if !loaded.has_file_contents() {
        return html! {};
    }
    let file_count = props.files.len();
    let key = if file_count == 1 {
        keys::FILES_WITHOUT_ONE
    } else {
        keys::FILES_WITHOUT_ALL
    };
    let label = language.plain(key, &facts! { n = file_count });
    let description = match &*simulation {
        Simulation::NotRequested => {
            let onclick = simulate_deletion_on_click(props, simulation.setter());
            return html! {
                <p>
                    <button class="small" data-without={file_count.to_string()} {onclick}>
                        { language.plain(keys::FILES_WITHOUT_BUTTON, &facts! { n = file_count }) }
                    </button>
                </p>
            };
        }
        Simulation::Running => language.text(keys::FILES_WITHOUT_RUNNING).to_owned(),
        Simulation::Finished(Ok(summary)) => describe_deletion(summary, *language),
        Simulation::Finished(Err(error)) => error.clone(),
    };
    let is_finished = matches!(*simulation, Simulation::Finished(_));
    html! {
        <p data-without={file_count.to_string()} data-known={is_finished.to_string()}>
            <b>{ label }</b>{ " " }{ description }
        </p>
    }
}

/// Says how a deletion changes the recovery.
fn describe_deletion(summary: &OutcomeSummary, language: Language) -> String {
    if summary.differs.is_empty() {
        return language.text(keys::FILES_WITHOUT_SAME).to_owned();
    }
    side_by_side::describe_differences(&summary.differs, language)
}

/// Returns a click handler that starts the simulation and keeps its state up to date.
fn simulate_deletion_on_click(
    props: &SimulateDeletionButtonProps,
    simulation: UseStateSetter<Simulation>,
) -> Callback<MouseEvent> {
    let queries = props.view.queries.clone();
    let what_if = WhatIf {
        asked: props.view.loaded.options.clone(),
        edits: props.files.iter().cloned().map(Edit::delete).collect(),
    };
    Callback::from(move |_| {
        simulation.set(Simulation::Running);
        let simulation = simulation.clone();
        let what_if = what_if.clone();
        queries.send(query::SummarizeWhatIf { what_if }, move |reply| {
            simulation.set(Simulation::Finished(reply))
        });
    })
}

fn fate_label(fate: Fate, language: Language) -> &'static str {
    language
        .find(&format!("fate.{}", map_table::fate_id(fate)))
        .unwrap_or("")
}

fn role_label(file: &FileFate, language: Language) -> String {
    let key = format!("file.{}", file.role);
    language
        .find(&key)
        .map_or_else(|| file.role.clone(), str::to_owned)
}

fn format_size(bytes: Option<u64>) -> String {
    bytes.map_or_else(|| "–".to_owned(), |bytes| numbers::grouped(long_of(bytes)))
}

/// Renders the detail pane: what recovery does to a file, why, and the effect of deleting it.
fn render_file_detail(detail: &FileDetail<'_>, location: &Location, props: &ViewProps) -> Html {
    let ViewProps {
        language, loaded, ..
    } = props;
    let file = &detail.fate;
    let tone_class = format!("tone-{}", detail.tone.id());
    let generic_key = format!("file.{}.about", file.role);
    let about_key =
        broker_terms::broker_specific_text_key(&loaded.outcome, &generic_key, *language);
    html! {
        <div class="file-detail" id="file-detail">
            <h2 class="mono">{ location.file.as_str() }</h2>
            if let Some(about) = language.find(&about_key) { <p class="quiet">{ about }</p> }
            <dl class="facts">
                <dt>{ language.text(keys::FILES_FATE) }</dt>
                <dd class={tone_class}>{ fate_label(file.fate, *language) }</dd>
                if let Some(change) = file_rows::length_change(file) {
                    <dt>{ language.text(keys::FILES_CHANGE) }</dt>
                    <dd class="mono">{ format!("{change:+}") }</dd>
                }
            </dl>
            { render_show_in_view_buttons(location, props) }
            <h3>{ language.text(keys::FILES_WHY) }</h3>
            <FileRecoveryStepList key={location.file.as_str()} file={location.file.clone()}
                view={props.clone()} />
            <h3>{ language.text(keys::FILES_DELETE) }</h3>
            { render_deletion_effect(detail, &location.file, props) }
        </div>
    }
}

/// Renders what deleting the file would do, and a button for each deletion that can be simulated.
fn render_deletion_effect(detail: &FileDetail<'_>, path: &StorePath, props: &ViewProps) -> Html {
    let language = props.language;
    let effect_key = &detail.delete;
    let deletable_sets = &detail.without;
    html! {
        <>
            if let Some(key) = effect_key {
                <p id="file-delete">
                    { sentence::render_sentence(&language.sentence(key, &facts! {})) }
                </p>
            } else if deletable_sets.is_empty() {
                <p id="file-delete">{ language.text(keys::FILE_DELETE_UNKNOWN) }</p>
            }
            { for deletable_sets.iter().map(|files| html! {
                <SimulateDeletionButton key={format!("{path}+{}", files.len())}
                    files={files.clone()} view={props.clone()} />
            }) }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct FileRecoveryStepListProps {
    file: StorePath,
    view: ViewProps,
}

/// Lists the recovery steps that affect a file. If there are too many steps to search within one
/// frame, a worker searches them.
#[component]
fn FileRecoveryStepList(props: &FileRecoveryStepListProps) -> Html {
    let view = &props.view;
    let file_steps = use_state(|| None::<Vec<Step>>);
    let queries = view.queries.clone();
    let setter = file_steps.setter();
    let loaded = view.loaded.clone();
    use_effect_with(props.file.clone(), move |file| {
        if loaded.step_count() <= MAX_STEPS_SEARCHED_IN_PAGE {
            setter.set(Some(file_rows::steps_affecting(&loaded.outcome, file)));
        } else {
            let file = file.clone();
            queries.send(query::StepsOf { file }, move |steps| {
                setter.set(Some(steps))
            });
        }
    });
    match file_steps.as_deref() {
        None => html! { <p class="quiet">{ "…" }</p> },
        Some([]) => html! { <p class="quiet">{ view.language.text(keys::FILES_NO_STEPS) }</p> },
        Some(steps) => html! {
            <ol class="touching">{ for steps.iter().map(|step| render_step_link(step, view)) }</ol>
        },
    }
}

/// Renders a list item that opens the timeline at a step.
pub(super) fn render_step_link(step: &Step, view: &ViewProps) -> Html {
    let onclick = view.navigate_on_click(view.route.at_step(step.number));
    let tone = steps::tone(&view.loaded.outcome, step).id();
    html! {
        <li class={format!("step-{tone}")}>
            <button class="plain" data-step={step.number.to_string()} {onclick}>
                <span class="no">{ step.number }</span>
                <span class="says">
                    { sentence::render_sentence(&steps::sentence(step, view.language)) }
                    <code class="rule">{ &*step.rule }</code>
                </span>
            </button>
        </li>
    }
}
