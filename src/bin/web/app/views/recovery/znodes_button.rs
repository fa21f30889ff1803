//! The button that saves the script of `export --znodes`.

use crate::app::query;
use crate::app::views::ViewProps;
use crate::app::views::widgets::download::download_text;
use crate::js;
use storescope_language::keys;
use storescope_model::facts;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub struct ZnodesButtonProps {
    pub view: ViewProps,
    pub file: String,
}

#[component]
pub fn ZnodesButton(ZnodesButtonProps { view, file }: &ZnodesButtonProps) -> Html {
    let language = view.language;
    let result = use_state(|| None);
    let onclick = {
        let (result, queries, file) = (result.setter(), view.queries.clone(), file.clone());
        move |_: MouseEvent| {
            let (result, file) = (result.clone(), file.clone());
            queries.send(query::ExportZnodes, move |script| {
                let save = |text: String| {
                    download_text(&text, &file).map_err(|error| js::error_message(&error))
                };
                result.set(Some(script.and_then(save)));
            });
        }
    };
    let status = result.as_ref().map(|result| match result {
        Ok(()) => language.text(keys::REPORT_SAVED).to_owned(),
        Err(why) => language.plain(keys::REPORT_FAILED, &facts! { why = why }),
    });
    html! {
        <>
            <button data-export={file.clone()} {onclick}>
                { language.plain(keys::TO_DO_ZNODES, &facts! { file = file.clone() }) }
            </button>
            <span class="quiet" role="status">{ status }</span>
        </>
    }
}
