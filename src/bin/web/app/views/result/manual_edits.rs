//! A form with which the user simulates their own changes: any repairs, the deletion of one file,
//! another release and other settings. The result is shown next to the recovery of the unmodified
//! store.

use crate::app::views::ViewProps;
use crate::app::views::compare::background_runs::{BackgroundJob, BackgroundRunMsg};
use crate::app::views::compare::run_progress::{BackgroundRunProps, render_run_progress};
use crate::app::views::compare::side_by_side_table::{ComparedRecovery, render_side_by_side};
use crate::app::views::widgets::release_picker::ReleasePicker;
use std::collections::BTreeSet;
use storescope::recovery::edit::Edit;
use storescope::recovery::result::plan::Repair;
use storescope::store::StorePath;
use storescope::view_model::results::plans as plan_text;
use storescope::what_if::WhatIf;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// An edit of the form, or its submission.
pub enum Msg {
    Toggle(String),
    Delete(String),
    Release(Option<String>),
    Settings(String),
    Run,
}

/// The component that holds the form's state.
#[derive(Default)]
pub struct ManualEditsForm {
    /// The ids of the selected repairs.
    chosen: BTreeSet<String>,
    deleted: String,
    release: Option<String>,
    /// Space-separated `name=value` pairs.
    settings: String,
}

/// The number of paths that the field suggests. Any other path can be typed.
const MAX_SUGGESTED_PATHS: usize = 300;

impl Component for ManualEditsForm {
    type Message = Msg;
    type Properties = BackgroundRunProps;

    fn create(ctx: &Context<Self>) -> Self {
        Self {
            release: ctx.props().view.loaded.request.release.clone(),
            ..Self::default()
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Toggle(id) => {
                if !self.chosen.remove(&id) {
                    self.chosen.insert(id);
                }
            }
            Msg::Delete(path) => self.deleted = path,
            Msg::Release(release) => self.release = release,
            Msg::Settings(settings) => self.settings = settings,
            Msg::Run => {
                let what_if = self.build_simulation_request(&ctx.props().view);
                ctx.props()
                    .run
                    .emit(BackgroundRunMsg::WhatIf(Box::new(what_if)));
                return false;
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let ViewProps {
            language,
            background,
            ..
        } = &props.view;
        let content = match &background.repairs {
            Some(Ok(remedies)) => self.render_form(remedies, ctx),
            Some(Err(why)) => html! { <p class="problem-inline" role="alert">{ why }</p> },
            None if background.is_pending(&BackgroundJob::Repairs) => {
                html! { <div class="toolbar">{ render_run_progress(props) }</div> }
            }
            None => {
                let open = props.run.reform(|_: MouseEvent| BackgroundRunMsg::Repairs);
                html! { <p><button class="small" id="by-hand-open" onclick={open}>{ language.text("by-hand.open") }</button></p> }
            }
        };
        html! {
            <section id="by-hand" aria-labelledby="by-hand-head">
                <h2 id="by-hand-head">{ language.text("by-hand.head") }</h2>
                { content }
            </section>
        }
    }
}

impl ManualEditsForm {
    fn build_simulation_request(&self, view: &ViewProps) -> WhatIf {
        let remedies = view.background.repairs.iter().flatten();
        let remedies = remedies.flat_map(|remedies| remedies.iter());
        let chosen = remedies.filter(|remedy| self.chosen.contains(&remedy.id));
        let mut edits: Vec<Edit> = chosen.flat_map(|remedy| remedy.edits.clone()).collect();
        if !self.deleted.trim().is_empty() {
            edits.push(Edit::delete(StorePath::new(self.deleted.trim())));
        }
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

    fn render_form(&self, remedies: &[Repair], ctx: &Context<Self>) -> Html {
        let (props, link) = (ctx.props(), ctx.link());
        let ViewProps {
            loaded,
            language,
            background,
            ..
        } = &props.view;
        let language = *language;
        let typed = |event: InputEvent| event.target_unchecked_into::<HtmlInputElement>().value();
        let onsubmit = link.callback(|event: SubmitEvent| {
            event.prevent_default();
            Msg::Run
        });
        let one = |remedy: &Repair| {
            let id = remedy.id.clone();
            let is_on = self.chosen.contains(&id);
            html! {
                <label><input type="checkbox" data-remedy={id.clone()} checked={is_on}
                    onchange={link.callback(move |_: Event| Msg::Toggle(id.clone()))} />{ plan_text::repair_instruction(remedy, language).to_string() }</label>
            }
        };
        let paths = loaded.outcome.files.iter().take(MAX_SUGGESTED_PATHS);
        let is_running = background
            .running
            .as_ref()
            .is_some_and(|run| matches!(run, BackgroundJob::WhatIf(_)));
        html! {
            <>
            <form {onsubmit}>
                { for remedies.iter().map(one) }
                <label>{ language.text("by-hand.delete") }
                    <input id="by-hand-delete" list="by-hand-paths" value={self.deleted.clone()} spellcheck="false"
                        oninput={link.callback(move |event| Msg::Delete(typed(event)))} />
                    <datalist id="by-hand-paths">{ for paths.map(|file| html! { <option value={file.path.as_str().to_owned()} /> }) }</datalist>
                </label>
                <label>{ language.text("settings.release") }
                    <ReleasePicker id="by-hand-release" loaded={loaded.clone()} chosen={self.release.clone()} {language} choose={link.callback(Msg::Release)} />
                </label>
                <label>{ language.text("by-hand.settings") }
                    <input id="by-hand-settings" value={self.settings.clone()} spellcheck="false" placeholder="name=value"
                        oninput={link.callback(move |event| Msg::Settings(typed(event)))} />
                </label>
                <p class="row">
                    <button type="submit" class="small primary" id="by-hand-run">{ language.text("by-hand.run") }</button>
                    if is_running { { render_run_progress(props) } }
                </p>
            </form>
            { match &background.tried {
                Some((what_if, Ok(comparison))) => {
                    let other = ComparedRecovery {
                        name: language.text("start.changed").to_owned(),
                        comparison,
                        route: Some(props.view.route.with_options(plan_text::options_with_edits(what_if.edits.iter(), &what_if.asked))),
                    };
                    render_side_by_side(language.text("start.as-it-is"), &other, &props.view)
                }
                Some((_, Err(why))) => html! { <p class="problem-inline" role="alert">{ why }</p> },
                None => html! {},
            } }
            </>
        }
    }
}
