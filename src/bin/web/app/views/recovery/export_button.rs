//! The button that saves the file of a step's `export` command.

use crate::app::query;
use crate::app::query_sender::QuerySender;
use crate::app::views::shell::export_messages::{
    MessageExportStatus, render_status, save_messages,
};
use storescope_language::{Language, keys};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_view::summary::StepExport;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub struct ExportButtonProps {
    pub queries: QuerySender,
    pub language: Language,
    pub step: StepExport,
    /// The options of the comparison, if the step is for a cluster.
    #[prop_or_default]
    pub options_of_nodes: RecoveryOptions,
}

#[component]
pub fn ExportButton(props: &ExportButtonProps) -> Html {
    let (step, language) = (&props.step, props.language);
    let status = use_state(|| MessageExportStatus::Idle);
    let onclick = {
        let (status, queries, step) = (status.clone(), props.queries.clone(), step.clone());
        let options = Box::new(props.options_of_nodes.clone());
        move |_: MouseEvent| {
            let (export, earlier) = (step.export.clone(), step.earlier.iter());
            if let Some(node) = step.node {
                let query = query::ExportNodeMessages {
                    options: options.clone(),
                    export: (node, export),
                    earlier: earlier
                        .filter_map(|it| Some((it.node?, it.export.clone())))
                        .collect(),
                };
                save_messages(query, &step.file, &status, &queries);
            } else {
                let earlier = earlier.map(|it| it.export.clone()).collect();
                let query = query::ExportMessages { export, earlier };
                save_messages(query, &step.file, &status, &queries);
            }
        }
    };
    html! {
        <>
            <button data-export={step.file.clone()} {onclick}
                    disabled={*status == MessageExportStatus::Exporting}>
                { language.plain(keys::TO_DO_EXPORT, &facts! { file = step.file.clone() }) }
            </button>
            <span class="quiet" role="status">{ render_status(&status, language) }</span>
        </>
    }
}
