//! The notices at the top of every section and of the Export dialog. They warn that the result is
//! provisional, or that it describes an edited copy or an exported analysis instead of the user's
//! original files.

use crate::app::views::{ViewProps, sentence};
use storescope_language::{Sentence, keys};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_view::navigation::route::{Route, StoreState, View};
use storescope_view::results::plans;
use storescope_view::summary::edited_notice_from_findings;
use yew::prelude::*;

/// Renders the notices. The result is provisional while a worker checks that the files' unused
/// space holds only zeros, and `verification_progress` then holds the checked and total bytes.
pub fn render_notices(view: &ViewProps, verification_progress: Option<(u64, u64)>) -> Html {
    html! {
        <>
            { render_edited_notice(view) }
            { render_way_back_to_lesson(view) }
            { render_exported_analysis_notice(view) }
            if let Some((bytes, of)) = verification_progress {
                <div class="notice" id="provisional">
                    <p id="provisional-text" role="status">
                        { sentence::render_sentence(
                            &view.language.sentence(keys::NOTICE_PROVISIONAL, &facts! {}),
                        ) }
                    </p>
                    <progress aria-labelledby="provisional-text" max={of.max(1).to_string()}
                              value={bytes.to_string()} />
                </div>
            }
        </>
    }
}

/// Offers to read the rest of the log, if the user has stopped with the quick answer.
pub fn render_quick_notice(view: &ViewProps, onclick: Callback<MouseEvent>) -> Html {
    html! {
        if view.background.is_quick && !view.background.is_provisional() {
            <div class="notice" id="quick-answer" role="note">
                <p>{ view.language.text(keys::UNREAD_STOPPED) }</p>
                <button class="small" id="read-rest" {onclick}>
                    { view.language.text(keys::UNREAD_RESUME) }
                </button>
            </div>
        }
    }
}

/// Says that a view shows the files after the repair, if it does.
pub fn render_repaired_notice(view: &ViewProps) -> Option<Html> {
    view.unrepaired.as_ref()?;
    let onclick = view.navigate_on_click(view.route.in_state(StoreState::Started));
    Some(html! {
        <div class="notice edited" id="after-repair" role="note">
            <p>{ view.language.text(keys::STATE_BROWSING) }</p>
            <button class="small" {onclick}>{ view.language.text(keys::STATE_UNREPAIRED) }</button>
        </div>
    })
}

/// Describes how the store was edited. Returns `None` for the unmodified input.
pub fn describe_edits(view: &ViewProps) -> Option<Sentence> {
    let ViewProps {
        loaded, language, ..
    } = view;
    (!loaded.options.has_no_store_edits()).then(|| match loaded.options.actions.len() {
        0 => language.sentence(
            keys::START_CHANGED_SAYS,
            &facts! { files = plans::changed_files(&loaded.options.edits).join(", ") },
        ),
        n => language.sentence(keys::LAB_CHANGED, &facts! { n = n }),
    })
}

fn render_edited_notice(view: &ViewProps) -> Html {
    let Some(edits) = describe_edits(view) else {
        return html! {};
    };
    let unmodified = route_to_unmodified_store(view);
    let to_lesson = view.navigate_on_click(unmodified.in_view(View::Lesson));
    let onclick = view.navigate_on_click(unmodified);
    html! {
        <div class="notice edited" id="changed-copy" role="note">
            <p>{ sentence::render_sentence(&edits) }</p>
            if view.loaded.has_view(View::Lesson) {
                <button class="small primary" id="lesson-back" onclick={to_lesson}>
                    { view.language.text(keys::LESSON_BACK) }
                </button>
            }
            <button class="small" id="start-as-it-is" {onclick}>
                { view.language.text(keys::NOTICE_ORIGINAL) }
            </button>
        </div>
    }
}

/// Leads back to a lesson that the user has answered and then left for another view.
fn render_way_back_to_lesson(view: &ViewProps) -> Html {
    let ViewProps {
        route, language, ..
    } = view;
    let has_left = route.view != View::Lesson && !route.filter(View::Lesson).is_empty();
    html! {
        if has_left && view.loaded.options.has_no_store_edits() {
            <div class="notice" role="note">
                <p>{ language.text(keys::LESSON_AWAY) }</p>
                <button class="small primary" id="lesson-back"
                        onclick={view.navigate_on_click(route.in_view(View::Lesson))}>
                    { language.text(keys::LESSON_BACK) }
                </button>
            </div>
        }
    }
}

/// Returns the route back to the original store. Any simulated damage moves to the redo list, so
/// that the user can apply it again.
fn route_to_unmodified_store(view: &ViewProps) -> Route {
    let all_undone = view.route.all_undone();
    let options = match &view.unmodified {
        Some(unmodified) => unmodified.options.clone(),
        None => RecoveryOptions {
            edits: Vec::new(),
            ..all_undone.asked.clone()
        },
    };
    Route {
        undone: all_undone.undone,
        ..view.route.with_options(options)
    }
}

fn render_exported_analysis_notice(view: &ViewProps) -> Html {
    let Some(capsule) = &view.loaded.summary.capsule else {
        return html! {};
    };
    let language = view.language;
    let (names, missing) = match (capsule.with_names, capsule.has_restored_names) {
        (true, _) => (None, keys::CAPSULE_PART),
        (false, true) => (Some(keys::CAPSULE_RESTORED), keys::CAPSULE_NO_BYTES),
        (false, false) => (Some(keys::CAPSULE_REDACTED), keys::CAPSULE_NO_BYTES),
    };
    let missing = (!capsule.is_whole).then(|| language.text(missing));
    let edited = edited_notice_from_findings(&view.loaded.summary.findings, language)
        .filter(|_| view.loaded.options.has_no_store_edits());
    html! {
        <div class={classes!("notice", edited.is_some().then_some("edited"))} id="capsule" role="note">
            <p>
                if let Some(edited) = &edited { { sentence::render_sentence(edited) }{ " " } }
                { language.plain(keys::CAPSULE_OF, &capsule.facts) }{ " " }
                if let Some(names) = names { { language.text(names) }{ " " } }
                { missing }
            </p>
        </div>
    }
}
