//! The button that saves the incident folder, with everything that stays lost after the steps.

use crate::app::query;
use crate::app::views::ViewProps;
use crate::app::views::browse::messages::lost::{DownloadState, download_once};
use storescope_language::keys;
use yew::prelude::*;

const FILE_NAME: &str = "storescope-incident.zip";

#[component]
pub fn IncidentButton(view: &ViewProps) -> Html {
    // There is no state while the worker is writing the files.
    let state = use_state(|| Some(DownloadState::Idle));
    let language = view.language;
    let onclick = {
        let (state, queries) = (state.setter(), view.queries.clone());
        move |_: MouseEvent| {
            let state = state.clone();
            state.set(None);
            queries.send(query::ExportIncident { language }, move |reply| {
                state.set(Some(reply.map_or_else(DownloadState::Failed, |url| {
                    download_once(&url, FILE_NAME)
                })));
            });
        }
    };
    html! {
        <>
            <button data-save-incident="" disabled={state.is_none()} {onclick}>
                { language.text(keys::TO_DO_SAVE_INCIDENT) }
            </button>
            if *state == Some(DownloadState::Saved) {
                <span class="quiet" role="status">{ language.text(keys::TO_DO_INCIDENT_SAVED) }</span>
            }
            if let Some(DownloadState::Failed(reason)) = &*state {
                <span class="problem-inline" role="alert">{ reason }</span>
            }
        </>
    }
}
