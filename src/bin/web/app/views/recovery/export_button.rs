//! The button that saves the file of a step's `export` command.

use crate::app::query;
use crate::app::views::ViewProps;
use crate::app::views::shell::export_messages::{
    MessageExportStatus, render_status, save_messages,
};
use storescope_language::keys;
use storescope_model::facts;
use storescope_view::summary::StepExport;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub struct ExportButtonProps {
    pub view: ViewProps,
    pub step: StepExport,
}

#[component]
pub fn ExportButton(ExportButtonProps { view, step }: &ExportButtonProps) -> Html {
    let status = use_state(|| MessageExportStatus::Idle);
    let onclick = {
        let (status, view, step) = (status.clone(), view.clone(), step.clone());
        move |_: MouseEvent| {
            let (export, earlier) = (step.export.clone(), step.earlier.clone());
            save_messages(
                query::ExportMessages { export, earlier },
                &step.file,
                &status,
                &view,
            );
        }
    };
    html! {
        <>
            <button data-export={step.file.clone()} {onclick}
                    disabled={*status == MessageExportStatus::Exporting}>
                { view.language.plain(keys::TO_DO_EXPORT, &facts! { file = step.file.clone() }) }
            </button>
            <span class="quiet" role="status">{ render_status(&status, view.language) }</span>
        </>
    }
}
