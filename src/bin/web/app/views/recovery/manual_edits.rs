//! A form with which the user simulates their own changes: any repairs, the deletion of one file,
//! another release and other settings. The result is shown next to the recovery of the unmodified
//! store.

use crate::app::views::ViewProps;
use crate::app::views::compare::background_runs::{BackgroundJob, BackgroundRunMsg};
use crate::app::views::compare::run_progress::{BackgroundRunProps, render_run_progress};
use crate::app::views::compare::side_by_side_table::{ComparedRecovery, render_side_by_side};
use crate::app::views::widgets::form::input_value;
use crate::app::views::widgets::release_picker::ReleasePicker;
use std::collections::BTreeSet;
use storescope_bytes::store::StorePath;
use storescope_language::keys;
use storescope_model::edit::Edit;
use storescope_model::result::plan::Repair;
use storescope_model::what_if::WhatIf;
use storescope_view::results::plans as plan_text;
use yew::prelude::*;

/// An edit of the form, or its submission.
pub enum Msg {
    ToggleRepair(String),
    SetPathToDelete(String),
    SetRelease(Option<String>),
    SetSettings(String),
    Run,
}

/// The component that holds the form's state.
#[derive(Default)]
pub struct ManualEditsForm {
    /// The ids of the selected repairs.
    selected_repairs: BTreeSet<String>,
    path_to_delete: String,
    release: Option<String>,
    /// Space-separated `name=value` pairs.
    settings: String,
}

/// The number of paths that the field suggests. Any other path can be typed.
const MAX_SUGGESTED_PATHS: usize = 300;

/// The syntax of the settings field: `name=value` pairs separated by whitespace. For any other
/// text, the browser shows an error and does not submit the form.
const SETTINGS_PATTERN: &str = r"\s*([^\s=]+=\S*(\s+|$))*";

impl Component for ManualEditsForm {
    type Message = Msg;
    type Properties = BackgroundRunProps;

    fn create(ctx: &Context<Self>) -> Self {
        Self {
            release: ctx.props().view.loaded.options.release.clone(),
            ..Self::default()
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::ToggleRepair(id) => {
                if !self.selected_repairs.remove(&id) {
                    self.selected_repairs.insert(id);
                }
            }
            Msg::SetPathToDelete(path) => self.path_to_delete = path,
            Msg::SetRelease(release) => self.release = release,
            Msg::SetSettings(settings) => self.settings = settings,
            Msg::Run => {
                let what_if = self.build_simulation_request(&ctx.props().view);
                ctx.props()
                    .job_queue
                    .emit(BackgroundRunMsg::Enqueue(BackgroundJob::WhatIf(Box::new(
                        what_if,
                    ))));
                return false;
            }
        }
        true
    }

    /// Renders the form once the repairs are listed, and until then a button or the progress.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let ViewProps {
            language,
            background,
            ..
        } = &props.view;
        let content = match &background.repairs {
            Some(Ok(repairs)) => self.render_form(repairs, ctx),
            Some(Err(error)) => html! { <p class="problem-inline" role="alert">{ error }</p> },
            None if background.is_pending(&BackgroundJob::Repairs) => {
                html! { <div class="toolbar">{ render_run_progress(props) }</div> }
            }
            None => {
                let list_repairs = props.enqueue_on_click(BackgroundJob::Repairs);
                html! {
                    <p>
                        <button class="small" id="by-hand-open" onclick={list_repairs}>
                            { language.text(keys::BY_HAND_OPEN) }
                        </button>
                    </p>
                }
            }
        };
        html! {
            <section id="by-hand" aria-labelledby="by-hand-head">
                <h2 id="by-hand-head">{ language.text(keys::BY_HAND_HEAD) }</h2>
                { content }
            </section>
        }
    }
}

impl ManualEditsForm {
    fn build_simulation_request(&self, view: &ViewProps) -> WhatIf {
        let repairs = view.background.repairs.iter().flatten();
        let repairs = repairs.flat_map(|repairs| repairs.iter());
        let selected = repairs.filter(|repair| self.selected_repairs.contains(&repair.id));
        let mut edits: Vec<Edit> = selected.flat_map(|repair| repair.edits.clone()).collect();
        if !self.path_to_delete.trim().is_empty() {
            edits.push(Edit::delete(StorePath::new(self.path_to_delete.trim())));
        }
        // `SETTINGS_PATTERN` ensures that every pair of a submitted form has an equals sign.
        let settings = self.settings.split_whitespace();
        edits.extend(
            settings
                .filter_map(|pair| pair.split_once('='))
                .map(|(setting, value)| Edit::Set {
                    setting: setting.to_owned(),
                    value: value.to_owned(),
                }),
        );
        let mut options = view.options_with_pinned_release();
        options.release = self.release.clone().or(options.release);
        WhatIf {
            asked: options,
            edits,
        }
    }

    /// Renders the form, and below it the result of the latest simulation.
    fn render_form(&self, repairs: &[Repair], ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let link = ctx.link();
        let loaded = &props.view.loaded;
        let language = props.view.language;
        let onsubmit = link.callback(|event: SubmitEvent| {
            event.prevent_default();
            Msg::Run
        });
        let on_settings_input =
            link.callback(|event: InputEvent| Msg::SetSettings(input_value(&event)));
        let is_running = matches!(
            props.view.background.running,
            Some(BackgroundJob::WhatIf(_))
        );
        html! {
            <>
                <form {onsubmit}>
                    { for repairs.iter().map(|repair| self.render_repair_checkbox(repair, ctx)) }
                    { self.render_deletion_input(ctx) }
                    <label>
                        { language.text(keys::SETTINGS_RELEASE) }
                        <ReleasePicker id="by-hand-release" loaded={loaded.clone()}
                            chosen={self.release.clone()} {language}
                            choose={link.callback(Msg::SetRelease)} />
                    </label>
                    <label>
                        { language.text(keys::BY_HAND_SETTINGS) }
                        <input id="by-hand-settings" value={self.settings.clone()}
                               spellcheck="false" placeholder="name=value" title="name=value"
                               pattern={SETTINGS_PATTERN} oninput={on_settings_input} />
                    </label>
                    <p class="row">
                        <button type="submit" class="small primary" id="by-hand-run">
                            { language.text(keys::BY_HAND_RUN) }
                        </button>
                        if is_running { { render_run_progress(props) } }
                    </p>
                </form>
                { render_latest_simulation(&props.view) }
            </>
        }
    }

    /// Renders the field for the path of a file to delete, with some of the store's paths as
    /// suggestions.
    fn render_deletion_input(&self, ctx: &Context<Self>) -> Html {
        let view = &ctx.props().view;
        let oninput = ctx
            .link()
            .callback(|event: InputEvent| Msg::SetPathToDelete(input_value(&event)));
        let files = view.loaded.outcome.files.iter().take(MAX_SUGGESTED_PATHS);
        let suggestions =
            files.map(|file| html! { <option value={file.path.as_str().to_owned()} /> });
        html! {
            <label>
                { view.language.text(keys::BY_HAND_DELETE) }
                <input id="by-hand-delete" list="by-hand-paths" value={self.path_to_delete.clone()}
                       spellcheck="false" {oninput} />
                <datalist id="by-hand-paths">{ for suggestions }</datalist>
            </label>
        }
    }

    fn render_repair_checkbox(&self, repair: &Repair, ctx: &Context<Self>) -> Html {
        let id = repair.id.clone();
        let onchange = ctx
            .link()
            .callback(move |_: Event| Msg::ToggleRepair(id.clone()));
        let instruction = plan_text::repair_instruction(repair, ctx.props().view.language);
        html! {
            <label>
                <input type="checkbox" data-remedy={repair.id.clone()}
                       checked={self.selected_repairs.contains(&repair.id)} {onchange} />
                { instruction.to_string() }
            </label>
        }
    }
}

/// Renders the recovery with the user's latest edits next to the unmodified one.
fn render_latest_simulation(view: &ViewProps) -> Html {
    match &view.background.latest_what_if {
        Some((what_if, Ok(comparison))) => {
            let options = plan_text::options_with_edits(what_if.edits.iter(), &what_if.asked);
            let edited = ComparedRecovery {
                name: view.language.text(keys::START_CHANGED).to_owned(),
                comparison,
                route: Some(view.route.with_options(options)),
            };
            render_side_by_side(view.language.text(keys::START_AS_IT_IS), &edited, view)
        }
        Some((_, Err(error))) => html! { <p class="problem-inline" role="alert">{ error }</p> },
        None => html! {},
    }
}
