//! The screen for a log without its store. It explains the lines, and asks for the store.

use crate::app::state::InputWithoutStore;
use crate::app::views::sentence::render_sentence;
use crate::app::{App, AppMsg};
use crate::landing::paste::render_paste_box;
use crate::landing::picker::render_file_pickers;
use crate::landing::samples::Sample;
use storescope_language::{Language, keys};
use storescope_model::Severity;
use storescope_model::facts;
use storescope_model::server_log::PASTED_FILE;
use storescope_model::server_log::explain::{ExplainedLine, LogExplanation};
use storescope_view::explained_log;
use yew::html::Scope;
use yew::prelude::*;

/// Renders the screen, or returns `None` if the input is neither a log nor pasted text.
pub fn render_log_screen(
    input: &InputWithoutStore,
    samples: &[Sample],
    language: Language,
    link: &Scope<App>,
) -> Option<Html> {
    let log = input.summary.explained_log.as_ref();
    let is_pasted = matches!(input.files.as_slice(), [(name, _)] if name == PASTED_FILE);
    if log.is_none() && !is_pasted {
        return None;
    }
    let on_files = link.callback(AppMsg::FilesPicked);
    let needed_paths = log.filter(|log| !log.needs.is_empty()).map(|log| {
        let paths = log.needs.join(", ");
        language.sentence(keys::EXPLAIN_NEEDS, &facts! { paths = paths })
    });
    Some(html! {
        <main id="explained" class="explained">
            <section class="card work" role="status">
                if let Some(log) = log {
                    { render_lines(log, samples, language) }
                } else {
                    <p class="problem">{ language.text(keys::EXPLAIN_NOT_A_LOG_PAGE) }</p>
                }
            </section>
            <section id="log-next" class="drop">
                <b>{ language.text(keys::DROP_HERE) }</b>
                if log.is_some() { <p>{ language.text(keys::EXPLAIN_NEXT_PAGE) }</p> }
                if let Some(needed_paths) = &needed_paths {
                    <p id="log-needs">{ render_sentence(needed_paths) }</p>
                }
                { render_file_pickers(language, &on_files) }
                { render_paste_box(language, &on_files) }
                <button onclick={link.callback(|_| AppMsg::StartOver)}>
                    { language.text(keys::ACTION_START_OVER) }
                </button>
            </section>
        </main>
    })
}

fn render_lines(log: &LogExplanation, samples: &[Sample], language: Language) -> Html {
    let events = explained_log::by_importance(log).into_iter();
    let startups = explained_log::startups(log, language);
    html! {
        <>
            <h1>{ explained_log::headline(log, language).to_string() }</h1>
            { for startups.iter().map(|startup| html! {
                <p class="quiet">{ render_sentence(startup) }</p>
            }) }
            <ul class="log-events">
                { for events.map(|event| render_event(event, samples, language)) }
            </ul>
        </>
    }
}

/// Renders one explained log line, with its cure and a link to a sample of the same problem.
fn render_event(event: &ExplainedLine, samples: &[Sample], language: Language) -> Html {
    let class = match event.severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
        Severity::Info => "info",
    };
    let sample = samples
        .iter()
        .find(|sample| Some(&sample.id) == event.sample.as_ref());
    html! {
        <li {class} data-id={event.id.clone()}>
            <b>{ explained_log::label(event, language) }</b>
            { for explained_log::quotes(event).map(|quote| html! { <samp>{ quote }</samp> }) }
            <p>{ render_sentence(&explained_log::meaning(event, language)) }</p>
            if let Some(cure) = explained_log::labelled_cure(event, language) {
                <p class="cure">{ render_sentence(&cure) }</p>
            }
            { sample.map(|sample| render_sample_link(sample, language)) }
        </li>
    }
}

/// Renders a link to a sample. It opens in a new tab, so that the explanation and its list of files
/// stay.
fn render_sample_link(sample: &Sample, language: Language) -> Html {
    let title = match &sample.lesson {
        Some(title) => title.in_language(language),
        None => language
            .find(&format!("sample.{}.title", sample.id))
            .unwrap_or(&sample.id),
    };
    let text = language.plain(keys::EXPLAIN_SAMPLE, &facts! { title = title.to_owned() });
    html! { <a href={format!("#{}", sample.url_fragment())} target="_blank">{ text }</a> }
}
