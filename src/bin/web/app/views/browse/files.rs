//! The Files view lists every file with its role, its size before and after recovery, what recovery
//! does to it, and the effect of deleting it.

use crate::app::query;
use crate::app::views::widgets::view_links::render_show_in_view_buttons;
use crate::app::views::{ViewProps, sentence};
use std::collections::HashMap;
use std::mem::discriminant;
use storescope::facts;
use storescope::language::{Language, numbers};
use storescope::recovery::edit::Edit;
use storescope::recovery::replay::trace::StoreSnapshotPoint;
use storescope::recovery::result::outcome::{Fate, FileFate};
use storescope::recovery::{Location, Step};
use storescope::store::StorePath;
use storescope::view_model::browse::file_rows::{self, FileDetail};
use storescope::view_model::common::{broker_terms, steps};
use storescope::view_model::compare::side_by_side;
use storescope::view_model::layout::map_table;
use storescope::view_model::navigation::route::{Navigation, View};
use storescope::what_if::{OutcomeSummary, WhatIf};
use yew::prelude::*;

/// The maximum number of rows. A store may have ten thousand files, so the user filters by name to
/// reach the rest.
const MAX_ROWS: usize = 400;
/// The number of rows that are added each time the user scrolls near the end.
const ROWS_PER_BATCH: usize = 80;

/// The component of the Files view.
#[function_component]
pub fn FilesView(props: &ViewProps) -> Html {
    let ViewProps {
        loaded,
        language,
        route,
        go,
        ..
    } = props;
    let language = *language;
    let filter = route.filter(View::Files).to_owned();
    let chosen = route.place.as_ref().map(|place| place.file.clone());
    let matching = use_memo(
        (loaded.clone(), filter.clone(), language),
        |(loaded, filter, language)| matching_files(&loaded.outcome.files, filter, *language),
    );
    let (first, count) = &*matching;
    let shown = use_state_eq(|| {
        let at = first
            .iter()
            .position(|file| chosen.as_ref() == Some(&file.path));
        ROWS_PER_BATCH.max(at.map_or(0, |at| at + 1))
    });
    let onscroll = {
        let shown = shown.clone();
        move |event: Event| {
            let area: web_sys::Element = event.target_unchecked_into();
            if area.scroll_top() + 2 * area.client_height() >= area.scroll_height() {
                shown.set(MAX_ROWS.min(*shown + ROWS_PER_BATCH));
            }
        }
    };
    let oninput = {
        let go = go.clone();
        Callback::from(move |event: InputEvent| {
            let input: web_sys::HtmlInputElement = event.target_unchecked_into();
            go.emit(Navigation::Filter(View::Files, input.value()));
        })
    };
    let row = |file: &FileFate| {
        let on = chosen.as_ref() == Some(&file.path);
        let place = match (file.before, file.after) {
            (Some(size), _) => Location::whole(&file.path, size),
            (None, Some(size)) => {
                Location::whole(&file.path, size).in_snapshot(StoreSnapshotPoint::AfterReput)
            }
            (None, None) => Location::missing(&file.path),
        };
        let go = go.clone();
        let onclick = Callback::from(move |_: MouseEvent| {
            go.emit(Navigation::Choose((!on).then(|| place.clone())));
        });
        let class = classes!(
            on.then_some("on"),
            format!("fate-{}", file_rows::tone(file.fate).id())
        );
        html! {
            <tr {class} data-file={file.path.as_str().to_owned()} onclick={onclick.clone()}>
                <th scope="row"><button class="plain mono" aria-pressed={on.to_string()}>{ file.path.as_str() }</button></th>
                <td>{ role_label(file, language) }</td>
                <td class="number">{ format_size(file.before) }</td>
                <td class="number">{ format_size(file.after) }</td>
                <td class="number">{ format_size(file.written) }</td>
                <td class="fate">
                    { language.find(&file_outcome_text_key(file.fate)).unwrap_or("") }
                    if let Some(goes) = file.goes { <small class="goes">{ file_rows::retention_reason(goes, language) }</small> }
                </td>
            </tr>
        }
    };
    let detail = chosen
        .as_ref()
        .and_then(|path| file_rows::detail(&loaded.outcome, path));
    let hidden = count.saturating_sub(*shown);
    html! {
        <div class="view two-panes files-view" id="files-view">
            <section class="pane">
                <div class="toolbar">
                    <input id="files-filter" type="search" value={filter} {oninput} placeholder={language.text("files.filter")}
                        aria-label={language.text("files.filter")} />
                    <span class="quiet" id="files-count">{ language.plain("files.count", &facts! { n = *count }) }</span>
                </div>
                <div class="list-area" tabindex="0" data-own-keys="true" {onscroll}>
                    <table class="list" id="files">
                        <thead><tr>
                            { for ["files.path", "files.role", "files.before", "files.after", "files.written", "files.fate"].map(|key| html! {
                                <th scope="col">{ language.text(key) }</th>
                            }) }
                        </tr></thead>
                        <tbody>{ for first.iter().take(*shown).map(row) }</tbody>
                    </table>
                    if hidden > 0 { <p class="quiet say">{ language.plain("files.more", &facts! { n = hidden }) }</p> }
                </div>
            </section>
            <aside class="pane detail" aria-label={language.text("files.detail")}>
                { match (&detail, &route.place) {
                    (Some(detail), Some(place)) => render_file_detail(detail, place, props),
                    _ => html! { <p class="quiet say">{ language.text("files.choose") }</p> },
                } }
            </aside>
        </div>
    }
}

/// Returns the first files that match all the search words, and the total number of matches. A word
/// may match the path, the role, or the label of what recovery does to the file.
fn matching_files(files: &[FileFate], words: &str, language: Language) -> (Vec<FileFate>, usize) {
    let words: Vec<String> = words.split_whitespace().map(str::to_lowercase).collect();
    // Cache the lowercase labels, because thousands of files have the same role and the same
    // recovery result.
    let mut labels = HashMap::new();
    let mut all = files.iter().filter(|file| {
        let text = |key: &str| language.find(key).unwrap_or("").to_lowercase();
        let build_label = || {
            text(&format!("file.{}", file.role)) + " " + &text(&file_outcome_text_key(file.fate))
        };
        words.iter().all(|word| {
            let kind = (file.role.as_str(), discriminant(&file.fate));
            labels
                .entry(kind)
                .or_insert_with(build_label)
                .contains(word)
                || file.path.as_str().to_lowercase().contains(word)
        })
    });
    let first: Vec<FileFate> = all.by_ref().take(MAX_ROWS).cloned().collect();
    let count = if words.is_empty() {
        files.len()
    } else {
        first.len() + all.count()
    };
    (first, count)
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
            <option key={path.as_str()} value={path.as_str().to_owned()} selected={chosen == Some(*path)}>{ name(path) }</option>
        }) }
        if more > 0 { <option disabled=true>{ language.plain("files.not-in-menu", &facts! { n = more }) }</option> }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct SimulateDeletionButtonProps {
    files: Vec<StorePath>,
    view: ViewProps,
}

/// A button that simulates recovery without the given files, and then shows how the result changes.
#[component]
fn SimulateDeletionButton(props: &SimulateDeletionButtonProps) -> Html {
    let ViewProps {
        loaded,
        language,
        ask,
        ..
    } = &props.view;
    let is_requested = use_state(|| false);
    let summary = use_state(|| None::<Result<Box<OutcomeSummary>, String>>);
    let onclick = {
        let (is_requested, summary, ask) = (is_requested.clone(), summary.clone(), ask.clone());
        let what_if = WhatIf {
            asked: loaded.request.clone(),
            edits: props.files.iter().cloned().map(Edit::delete).collect(),
        };
        Callback::from(move |_: MouseEvent| {
            is_requested.set(true);
            let (summary, what_if) = (summary.clone(), what_if.clone());
            ask.send(query::SummarizeWhatIf { what_if }, move |reply| {
                summary.set(Some(reply))
            });
        })
    };
    if !loaded.has_file_contents() {
        return html! {};
    }
    let n = props.files.len();
    let key = if n == 1 {
        "files.without.one"
    } else {
        "files.without.all"
    };
    let label = language.plain(key, &facts! { n = n });
    let description = match &*summary {
        Some(Ok(summary)) if summary.differs.is_empty() => {
            language.text("files.without.same").to_owned()
        }
        Some(Ok(summary)) => side_by_side::describe_differences(&summary.differs, *language),
        Some(Err(why)) => why.clone(),
        None if *is_requested => language.text("files.without.running").to_owned(),
        None => {
            return html! { <p><button class="small" data-without={n.to_string()} {onclick}>{ label }</button></p> };
        }
    };
    html! { <p data-without={n.to_string()} data-known={summary.is_some().to_string()}><b>{ label }</b>{ " " }{ description }</p> }
}

fn file_outcome_text_key(fate: Fate) -> String {
    format!("fate.{}", map_table::fate_id(fate))
}

fn role_label(file: &FileFate, language: Language) -> String {
    let key = format!("file.{}", file.role);
    language
        .find(&key)
        .map_or_else(|| file.role.clone(), str::to_owned)
}

fn format_size(bytes: Option<u64>) -> String {
    bytes.map_or_else(
        || "–".to_owned(),
        |bytes| numbers::grouped(i64::try_from(bytes).unwrap_or(i64::MAX)),
    )
}

fn render_file_detail(detail: &FileDetail<'_>, place: &Location, props: &ViewProps) -> Html {
    let ViewProps {
        language, loaded, ..
    } = props;
    let about = format!("file.{}.about", detail.fate.role);
    let about = broker_terms::broker_specific_text_key(&loaded.outcome, &about, *language);
    html! {
        <div class="file-detail" id="file-detail">
            <h2 class="mono">{ place.file.as_str() }</h2>
            if let Some(about) = language.find(&about) { <p class="quiet">{ about }</p> }
            <dl class="facts">
                <dt>{ language.text("files.fate") }</dt>
                <dd class={format!("tone-{}", detail.tone.id())}>{ language.find(&file_outcome_text_key(detail.fate.fate)).unwrap_or("") }</dd>
                if let Some(change) = file_rows::length_change(detail.fate) {
                    <dt>{ language.text("files.change") }</dt><dd class="mono">{ format!("{change:+}") }</dd>
                }
            </dl>
            { render_show_in_view_buttons(place, props) }
            <h3>{ language.text("files.why") }</h3>
            <FileRecoveryStepList key={place.file.as_str()} file={place.file.clone()} view={props.clone()} />
            <h3>{ language.text("files.delete") }</h3>
            if let Some(delete) = &detail.delete {
                <p id="file-delete">{ sentence::render_sentence(&language.sentence(delete, &facts! {})) }</p>
            }
            { for detail.without.iter().map(|files| html! {
                <SimulateDeletionButton key={format!("{}+{}", place.file, files.len())} files={files.clone()} view={props.clone()} />
            }) }
            if detail.delete.is_none() && detail.without.is_empty() {
                <p id="file-delete">{ language.text("file.delete.unknown") }</p>
            }
        </div>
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
    let ViewProps {
        language,
        route,
        go,
        loaded,
        ask,
        ..
    } = &props.view;
    let file_steps = use_state(|| None::<Vec<Step>>);
    let (ask, set, all) = (ask.clone(), file_steps.setter(), loaded.clone());
    use_effect_with(props.file.clone(), move |file| {
        if all.step_count() <= 100_000 {
            return set.set(Some(file_rows::steps_affecting(&all.outcome, file)));
        }
        let file = file.clone();
        ask.send(query::StepsOf { file }, move |steps| set.set(Some(steps)));
    });
    let step = |step: &Step| {
        let to = route.at_step(step.number);
        let go = go.clone();
        let tone = steps::tone(&loaded.outcome, step).id();
        html! {
            <li class={format!("step-{tone}")}>
                <button class="plain" data-step={step.number.to_string()} onclick={move |_| go.emit(Navigation::To(Box::new(to.clone())))}>
                    <span class="no">{ step.number }</span>
                    <span class="says">{ sentence::render_sentence(&steps::sentence(step, *language)) }<code class="rule">{ &*step.rule }</code></span>
                </button>
            </li>
        }
    };
    match file_steps.as_deref() {
        None => html! { <p class="quiet">{ "…" }</p> },
        Some([]) => html! { <p class="quiet">{ language.text("files.no-steps") }</p> },
        Some(steps) => html! { <ol class="touching">{ for steps.iter().map(step) }</ol> },
    }
}
