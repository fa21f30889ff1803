//! Shows the progress of a long load or query, with a button to cancel it.

use crate::app::input::FolderWalkProgress;
use crate::app::state::{LoadJob, LoadStage};
use crate::app::views::sentence;
use crate::app::{App, AppMsg};
use storescope::facts;
use storescope::language::Language;
use storescope::recovery::Progress;
use storescope::view_model::results::preview;
use yew::html::Scope;
use yew::prelude::*;

/// Dropping at least this many files takes seconds, so the page then suggests a faster way to open
/// the store.
const SLOW_DROP_FILES: usize = 4000;

/// Renders the screen for a load in progress, with the preview of its result if there is one.
pub fn render_load_progress(work: &LoadJob, language: Language, link: &Scope<App>) -> Html {
    let title = language.plain("work.finding", &facts! { name = &work.name });
    let (line, of, done) = match work.stage {
        LoadStage::Walking(FolderWalkProgress {
            listed,
            opened: handed,
        }) => (
            language.plain("drop.reading", &facts! { n = listed }),
            Some(listed.max(1).to_string()),
            (handed > 0).then(|| handed.to_string()),
        ),
        LoadStage::Listing { files } => (
            language.plain("drop.reading", &facts! { n = files }),
            None,
            None,
        ),
        LoadStage::Starting => (language.text("work.start").to_owned(), None, None),
        LoadStage::Reading { bytes, of } => {
            let line = language.plain("work.of", &facts! { bytes = bytes, of = of });
            (line, Some(of.max(1).to_string()), Some(bytes.to_string()))
        }
    };
    html! {
        <main class="alone">
            <section id="working" class="card work" aria-label={title.clone()}>
                <h1>{ title }</h1>
                <progress max={of} value={done} />
                <p class="quiet" role="status">{ line }</p>
                if matches!(work.stage, LoadStage::Walking(walked) if walked.listed >= SLOW_DROP_FILES) {
                    <p id="faster">{ language.text("drop.faster") }</p>
                }
                if let Some(preview) = &work.preview {
                    <div id="foreseen">
                        { for preview::sentences(preview, language).iter().map(|text| html! { <p>{ sentence::render_sentence(text) }</p> }) }
                    </div>
                }
                <button id="cancel" onclick={link.callback(|_| AppMsg::Cancel)}>{ language.text("action.cancel") }</button>
            </section>
        </main>
    }
}

/// Renders the progress of a slow query, on top of the open store.
pub fn render_query_progress(
    so_far: Option<Progress>,
    language: Language,
    link: &Scope<App>,
) -> Html {
    let title = language.text("work.answering");
    html! {
        <section id="answering" class="card trouble answering" aria-label={title}>
            <p>{ title }</p>
            if let Some(Progress { bytes, of }) = so_far {
                <progress max={of.max(1).to_string()} value={bytes.to_string()} />
                <span class="quiet" role="status">{ language.plain("work.of", &facts! { bytes = bytes, of = of }) }</span>
            } else {
                <progress />
            }
            <button id="give-up" onclick={link.callback(|_| AppMsg::CancelQueries)}>{ language.text("action.cancel") }</button>
        </section>
    }
}
