//! Shows failures of the tool or the browser, as opposed to damage in the store: what failed, how
//! far it got, and how to continue.

use crate::app::crash_reason::CrashReason;
use crate::app::history::is_page_opened_from_disk;
use crate::app::state::{FailureCause, LoadFailure};
use crate::app::{App, AppMsg};
use storescope_language::{Language, keys};
use storescope_model::facts;
use yew::html::Scope;
use yew::prelude::*;

/// Describes a failure, with a remedy where one is known.
pub fn failure_message(cause: &FailureCause, language: Language) -> String {
    let reason = |key, reason: &str| language.plain(key, &facts! { why = reason.to_owned() });
    match cause {
        FailureCause::WorkerCrash(CrashReason::OtherBuild) => {
            language.text(keys::FAILURE_BUILD).to_owned()
        }
        FailureCause::WorkerCrash(CrashReason::OutOfMemory) => {
            language.text(keys::FAILURE_MEMORY).to_owned()
        }
        FailureCause::WorkerCrash(CrashReason::Error(because)) => {
            reason(keys::FAILURE_WHAT, because)
        }
        FailureCause::RequestFailed(because) => reason(keys::FAILURE_UNANSWERED, because),
        FailureCause::EmptyInput => language.text(keys::DROP_NOTHING).to_owned(),
        FailureCause::Drop(because) if is_page_opened_from_disk() => {
            reason(keys::DROP_FAILED_FROM_DISK, because)
        }
        FailureCause::Drop(because) => reason(keys::DROP_FAILED, because),
        FailureCause::Fetch(because) => reason(keys::FAILURE_FETCH, because),
    }
}

fn is_failed_drop(cause: &FailureCause) -> bool {
    matches!(cause, FailureCause::EmptyInput | FailureCause::Drop(_))
}

/// Returns a click handler that repeats the load. Returns `None` after an empty or failed drop,
/// because there are no files to load again.
fn retry_on_click(failure: &LoadFailure, link: &Scope<App>) -> Option<Callback<MouseEvent>> {
    if is_failed_drop(&failure.cause) {
        return None;
    }
    let (source, options) = failure.retry.clone()?;
    Some(link.callback(move |_| AppMsg::Open(source.clone(), options.clone())))
}

/// Renders the screen that replaces the result when a load fails.
pub fn render_failure_screen(failure: &LoadFailure, language: Language, link: &Scope<App>) -> Html {
    let last_progress = failure.progress.map(|(read, total)| {
        language.plain(keys::FAILURE_LAST, &facts! { bytes = read, of = total })
    });
    let has_known_remedy = match failure.cause {
        FailureCause::EmptyInput
        | FailureCause::WorkerCrash(CrashReason::OutOfMemory | CrashReason::OtherBuild) => true,
        FailureCause::Drop(_) => is_page_opened_from_disk(),
        _ => false,
    };
    html! {
        <main class="alone">
            <section id="failure" class="card work" role="alert">
                <h1>{ language.text(keys::FAILURE_HEAD) }</h1>
                <p>{ failure_message(&failure.cause, language) }</p>
                if let Some(last_progress) = last_progress { <p>{ last_progress }</p> }
                if !has_known_remedy { <p class="quiet">{ language.text(keys::FAILURE_NEXT) }</p> }
                <div class="pickers">
                    <button class="primary" onclick={link.callback(|_| AppMsg::StartOver)}>
                        { language.text(keys::ACTION_START_OVER) }
                    </button>
                    if let Some(onclick) = retry_on_click(failure, link) {
                        <button id="try-again" {onclick}>
                            { language.text(keys::ACTION_TRY_AGAIN) }
                        </button>
                    }
                </div>
            </section>
        </main>
    }
}

/// Renders a notice about a failed query or drop, on top of a store that stays open.
pub fn render_query_error(cause: &FailureCause, language: Language, link: &Scope<App>) -> Html {
    html! {
        <section id="trouble" class="card trouble" role="alert">
            <p>{ failure_message(cause, language) }</p>
            <p class="quiet">{ language.text(keys::TROUBLE_STORE_STAYS) }</p>
            if !is_failed_drop(cause) {
                <button id="ask-again" class="primary"
                        onclick={link.callback(|_| AppMsg::RetryQueries)}>
                    { language.text(keys::TROUBLE_AGAIN) }
                </button>
            }
            <button id="close-trouble" onclick={link.callback(|_| AppMsg::DismissError)}>
                { language.text(keys::ACTION_CLOSE) }
            </button>
        </section>
    }
}
