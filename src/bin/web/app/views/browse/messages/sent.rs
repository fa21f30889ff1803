//! Compares a producer's own record of its messages with what consumers can read.

use super::filter;
use crate::app::query;
use crate::app::views::ViewProps;
use crate::app::views::widgets::download::download_url;
use crate::js;
use crate::landing::fetch::await_promise;
use js_sys::Uint8Array;
use storescope_language::{Language, keys};
use storescope_view::protocol::MissingKeys;
use storescope_view::results::sent_keys::SentKeys;
use web_sys::{File, HtmlInputElement, Url};
use yew::prelude::*;

const FILE_NAME: &str = "missing-messages.csv";

enum Comparison {
    Idle,
    Working,
    /// It has the URL of the file with all missing messages.
    Done(String, MissingKeys),
    Failed(String),
}

impl Drop for Comparison {
    fn drop(&mut self) {
        if let Self::Done(url, _) = self {
            // This fails only for a text that is no URL.
            let _ = Url::revoke_object_url(url);
        }
    }
}

#[component]
pub fn SentComparison(view: &ViewProps) -> Html {
    let state = use_state(|| Comparison::Idle);
    let language = view.language;
    let onchange = {
        let (state, queries) = (state.setter(), view.queries.clone());
        let is_after_repair = filter::is_after_steps(view);
        move |event: Event| {
            let input: HtmlInputElement = event.target_unchecked_into();
            let Some(file) = input.files().and_then(|files| files.get(0)) else {
                return;
            };
            let (state, queries) = (state.clone(), queries.clone());
            state.set(Comparison::Working);
            wasm_bindgen_futures::spawn_local(async move {
                let query = match read(&file, language).await {
                    Ok(sent) => query::CompareSent { sent, language },
                    Err(why) => return state.set(Comparison::Failed(why)),
                };
                queries.send(
                    query::AfterRepair {
                        query,
                        is_after_repair,
                    },
                    move |reply| {
                        state.set(reply.map_or_else(Comparison::Failed, |(url, missing)| {
                            Comparison::Done(url, missing)
                        }));
                    },
                );
            });
        }
    };
    let result = match &*state {
        Comparison::Idle => html! {},
        Comparison::Working => {
            html! { <p class="quiet">{ language.text(keys::EXPORT_WORKING) }</p> }
        }
        Comparison::Done(url, missing) => render_missing(url, missing, &state, language),
        Comparison::Failed(why) => html! { <p class="problem-inline">{ why }</p> },
    };
    html! {
        <details id="sent" class="sent">
            <summary>{ language.text(keys::LOSSES_SENT_TITLE) }</summary>
            <label>
                { language.text(keys::LOSSES_SENT_HOW) }{ " " }
                <input id="sent-file" type="file" {onchange} />
            </label>
            <div role="status">{ result }</div>
        </details>
    }
}

async fn read(file: &File, language: Language) -> Result<SentKeys, String> {
    let buffer = await_promise(file.array_buffer()).await;
    let buffer = buffer.map_err(|error| format!("{}: {error}", file.name()))?;
    SentKeys::parse(file.name(), &Uint8Array::new(&buffer).to_vec(), language)
}

fn render_missing(
    url: &str,
    missing: &MissingKeys,
    state: &UseStateHandle<Comparison>,
    language: Language,
) -> Html {
    let (url, state) = (url.to_owned(), state.setter());
    let onclick = move |_: MouseEvent| {
        if let Err(error) = download_url(&url, FILE_NAME) {
            state.set(Comparison::Failed(js::error_message(&error)));
        }
    };
    html! {
        <>
            <p id="sent-missing" data-count={missing.count.to_string()}>{ missing.notes.join(" ") }</p>
            if missing.count > 0 {
                <ul tabindex="0">{ for missing.first.iter().map(|line| html! { <li>{ line }</li> }) }</ul>
                <button id="sent-save" class="small" {onclick}>{ language.text(keys::LOSSES_SENT_SAVE) }</button>
            }
        </>
    }
}
