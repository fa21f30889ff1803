//! The button that saves the rows of the list of messages.

use crate::app::query;
use crate::app::views::ViewProps;
use crate::app::views::shell::export_messages::{
    MessageExportStatus, render_status, save_messages,
};
use storescope_language::keys;
use storescope_model::contents::filter::Filter;
use yew::prelude::*;

const FILE_NAME: &str = "storescope-rows.jsonl";

#[derive(PartialEq, Properties)]
pub struct SaveButtonProps {
    pub view: ViewProps,
    pub filter: Box<Filter>,
}

#[component]
pub fn SaveButton(SaveButtonProps { view, filter }: &SaveButtonProps) -> Html {
    let status = use_state(|| MessageExportStatus::Idle);
    let onclick = {
        let (status, view, filter) = (status.clone(), view.clone(), filter.clone());
        move |_: MouseEvent| {
            let filter = filter.clone();
            save_messages(
                query::SaveRows { filter },
                FILE_NAME,
                &status,
                &view.queries,
            );
        }
    };
    html! {
        <>
            <button id="rows-save" class="small" {onclick}
                    title={view.language.text(keys::MESSAGES_SAVE_HOLDS)}
                    disabled={*status == MessageExportStatus::Exporting}>
                { view.language.text(keys::MESSAGES_SAVE) }
            </button>
            <span class="quiet">{ render_status(&status, view.language) }</span>
        </>
    }
}
