//! Shows the progress of a long load or query, with a button to cancel it.

use crate::app::input::FolderWalkProgress;
use crate::app::state::{LoadJob, LoadStage};
use crate::app::views::sentence;
use crate::app::{App, AppMsg};
use storescope_language::{Language, keys};
use storescope_model::Progress;
use storescope_model::facts;
use storescope_view::results::preview;
use yew::html::Scope;
use yew::prelude::*;

/// Dropping at least this many files takes seconds, so the page then suggests a faster way to open
/// the store.
const SLOW_DROP_FILES: usize = 4000;

/// Renders the screen for a load in progress, with the preview of its result if there is one.
pub fn render_load_progress(load: &LoadJob, language: Language, link: &Scope<App>) -> Html {
    let title = language.plain(keys::WORK_FINDING, &facts! { name = &load.name });
    let is_slow_drop =
        matches!(load.stage, LoadStage::Walking(progress) if progress.listed >= SLOW_DROP_FILES);
    html! {
        <main class="alone">
            <section id="working" class="card work" aria-label={title.clone()}>
                <h1>{ title }</h1>
                { render_progress_bar(load.stage) }
                <p class="quiet" role="status">{ describe_stage(load.stage, language) }</p>
                if is_slow_drop { <p id="faster">{ language.text(keys::DROP_FASTER) }</p> }
                if let Some(preview) = &load.preview {
                    <div id="foreseen">
                        { for preview::sentences(preview, language).iter().map(|text| html! {
                            <p>{ sentence::render_sentence(text) }</p>
                        }) }
                    </div>
                }
                <button id="cancel" onclick={link.callback(|_| AppMsg::Cancel)}>
                    { language.text(keys::ACTION_CANCEL) }
                </button>
            </section>
        </main>
    }
}

/// Renders the progress bar of a load. It has no value until some progress is known.
fn render_progress_bar(stage: LoadStage) -> Html {
    let (value, max) = match stage {
        LoadStage::Walking(FolderWalkProgress { listed, opened }) => (
            (opened > 0).then(|| opened.to_string()),
            Some(listed.max(1).to_string()),
        ),
        LoadStage::Listing { .. } | LoadStage::Starting => (None, None),
        LoadStage::Reading { bytes, of } => (Some(bytes.to_string()), Some(of.max(1).to_string())),
    };
    html! { <progress {max} {value} /> }
}

fn describe_stage(stage: LoadStage, language: Language) -> String {
    match stage {
        LoadStage::Walking(FolderWalkProgress { listed: files, .. })
        | LoadStage::Listing { files } => language.plain(keys::DROP_READING, &facts! { n = files }),
        LoadStage::Starting => language.text(keys::WORK_START).to_owned(),
        LoadStage::Reading { bytes, of } => {
            language.plain(keys::WORK_OF, &facts! { bytes = bytes, of = of })
        }
    }
}

/// Renders the progress of a slow query, on top of the open store. If the query
/// `reads_the_rest` after a quick answer, the button keeps that answer.
pub fn render_query_progress(
    so_far: Option<Progress>,
    reads_the_rest: bool,
    language: Language,
    link: &Scope<App>,
) -> Html {
    let (title, stop) = if reads_the_rest {
        (keys::UNREAD_READING, keys::UNREAD_STOP)
    } else {
        (keys::WORK_ANSWERING, keys::ACTION_CANCEL)
    };
    let title = language.text(title);
    html! {
        <section id="answering" class="card trouble answering" aria-label={title}>
            <p>{ title }</p>
            if let Some(Progress { bytes, of }) = so_far {
                <progress max={of.max(1).to_string()} value={bytes.to_string()} />
                <span class="quiet" role="status">
                    { language.plain(keys::WORK_OF, &facts! { bytes = bytes, of = of }) }
                </span>
            } else {
                <progress />
            }
            <button id="give-up" onclick={link.callback(|_| AppMsg::CancelQueries)}>
                { language.text(stop) }
            </button>
        </section>
    }
}
