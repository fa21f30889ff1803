//! The button that downloads the advised plan as a script.

use super::plans::{render_missing_files, render_script_usage};
use crate::app::views::ViewProps;
use crate::app::views::compare::background_runs::script_query;
use crate::app::views::widgets::download::download_text;
use crate::js;
use storescope_language::keys;
use storescope_model::facts;
use storescope_view::report::script::{FILE, Script};
use yew::prelude::*;

#[derive(PartialEq)]
enum ScriptState {
    Idle,
    Working,
    Saved { has_names: bool },
    Failed(String),
}

#[derive(PartialEq, Properties)]
pub struct ScriptButtonProps {
    pub view: ViewProps,
    /// The index among the repair plans.
    pub plan: usize,
}

#[component]
pub fn ScriptButton(props: &ScriptButtonProps) -> Html {
    let (view, index) = (&props.view, props.plan);
    let language = view.language;
    let state = use_state(|| ScriptState::Idle);
    let plan = view.repair_plans().and_then(|plans| plans.get(index));
    if let Some(request) = plan.and_then(|plan| render_missing_files(plan, view)) {
        return request;
    }
    let onclick = {
        let (state, view) = (state.clone(), view.clone());
        move |_: MouseEvent| {
            if *state != ScriptState::Working
                && let Some(query) =
                    script_query(view.repair_plans().unwrap_or_default(), index, language)
            {
                state.set(ScriptState::Working);
                let state = state.setter();
                view.queries.send(query, move |reply| {
                    let saved = reply.and_then(|(script, _)| save(&script));
                    state.set(saved.unwrap_or_else(ScriptState::Failed));
                });
            }
        }
    };
    let status = match &*state {
        ScriptState::Idle => html! {},
        ScriptState::Working => html! { language.text(keys::PLANS_SCRIPT_MAKING) },
        ScriptState::Saved { has_names } => html! {
            <>
                { render_script_usage(view) }
                if *has_names { <p>{ language.text(keys::PLANS_NAMES) }</p> }
            </>
        },
        ScriptState::Failed(why) => html! {
            <p class="problem-inline">{ language.plain(keys::PLANS_SCRIPT_FAILED, &facts! { why = why }) }</p>
        },
    };
    html! {
        <>
            <button id="get-script" {onclick}>{ language.text(keys::TO_DO_SCRIPT) }</button>
            <div class="quiet" role="status">{ status }</div>
        </>
    }
}

fn save(script: &Script) -> Result<ScriptState, String> {
    download_text(&script.text, FILE).map_err(|error| js::error_message(&error))?;
    Ok(ScriptState::Saved {
        has_names: script.has_names,
    })
}
