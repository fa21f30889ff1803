//! The button that saves the list of messages that stay lost after the advised repair.

use crate::app::query;
use crate::app::views::ViewProps;
use crate::app::views::browse::messages::lost::{DownloadState, download_losses};
use storescope_language::keys;
use storescope_view::report::loss_export::ExportFormat;
use yew::prelude::*;

#[component]
pub fn RemainingLossesButton(view: &ViewProps) -> Html {
    // There is no state while the worker is writing the list.
    let state = use_state(|| Some(DownloadState::Idle));
    let onclick = {
        let (state, queries) = (state.clone(), view.queries.after_repair());
        Callback::from(move |_: MouseEvent| {
            let state = state.clone();
            state.set(None);
            let query = query::ExportLosses {
                filter: Box::default(),
                format: ExportFormat::Csv,
            };
            queries.send(query, move |reply| {
                state.set(Some(match reply {
                    Ok(url) => download_losses(&url, ExportFormat::Csv),
                    Err(error) => DownloadState::Failed(error),
                }));
            });
        })
    };
    html! {
        <>
            <button id="save-remaining" disabled={state.is_none()} {onclick}>
                { view.language.text(keys::TO_DO_SAVE_LIST) }
            </button>
            if *state == Some(DownloadState::Saved) {
                <span class="quiet" role="status">{ view.language.text(keys::TO_DO_LIST_SAVED) }</span>
            }
            if let Some(DownloadState::Failed(reason)) = &*state {
                <span class="problem-inline" role="alert">{ reason }</span>
            }
        </>
    }
}
