//! The panel beside the Consumers table, which explains the selected row.

use super::rows::{Subject, describe_range};
use crate::app::views::ViewProps;
use crate::app::views::sentence::render_sentence;
use crate::app::views::widgets::finding::{render_evidence, render_findings};
use storescope_language::{Language, Sentence, keys};
use storescope_model::Facts;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::result::outcome::BrokerUsed;
use storescope_view::common::broker_terms::key_for_broker;
use storescope_view::navigation::route::View;
use storescope_view::results::consumer_offsets::{group_details, queue_details};
use storescope_view::results::groups::GroupQueue;
use yew::prelude::*;

/// Explains `subject`, and says which files the committed offsets are from.
pub fn render_panel(
    subject: Option<Subject<'_>>,
    offsets: &ConsumerOffsets,
    view: &ViewProps,
) -> Html {
    let (language, broker) = (view.language, &view.loaded.outcome.broker);
    let needs_steps = match subject {
        Some(Subject::Group(group)) => group.needs_attention(),
        Some(Subject::Incident(incident)) => incident.is_serious(),
        _ => false,
    };
    let details = subject.map(|subject| match subject {
        Subject::Group(group) => html! {
            <>
                { render_paragraphs(group.totals.group, [group.describe(broker, language)]) }
                { for group.findings.iter().map(|finding| render_evidence(finding, view)) }
            </>
        },
        Subject::GroupQueue(queue) => {
            let title = format!("{}: {}", queue.progress.group, queue.name());
            render_paragraphs(&title, describe_progress(queue, broker, language))
        }
        Subject::Incident(incident) => html! {
            <>
                <h2>{ &incident.title }</h2>
                { render_findings(incident.findings.iter().copied(), render_evidence, view) }
            </>
        },
        Subject::Queue(ends) => render_paragraphs(
            &format!("{}/{}", ends.topic, ends.queue_id),
            [describe_range(ends, language)]
                .into_iter()
                .chain(queue_details(ends, language)),
        ),
    });
    let files = offsets.sources.iter().map(|file| {
        let reason = language.sentence(&format!("positions-file.{}", file.why.id), &file.why.facts);
        html! {
            <p class="quiet" data-taken={file.taken.to_string()}>
                <code>{ file.path.as_str() }</code>{ " " }{ render_sentence(&reason) }
            </p>
        }
    });
    html! {
        <>
            { details }
            if needs_steps { { render_way_to_steps(view) } }
            if !offsets.sources.is_empty() { <section>{ for files }</section> }
        </>
    }
}

/// Leads to the one list of steps. A finding's own remedy could do harm after those.
pub fn render_way_to_steps(view: &ViewProps) -> Html {
    let onclick = view.navigate_on_click(view.route.in_view(View::Result));
    html! {
        <section>
            <button id="to-steps" {onclick}>{ view.language.text(keys::GROUPS_TO_STEPS) }</button>
        </section>
    }
}

fn describe_progress(
    queue: &GroupQueue<'_>,
    broker: &BrokerUsed,
    language: Language,
) -> Vec<Sentence> {
    let progress = queue.progress;
    let known = [
        ("committed", progress.consumer_offset),
        ("end", progress.broker_offset),
    ];
    let mut offsets = Facts::new();
    for (name, offset) in known {
        offsets.extend(offset.map(|offset| (name.into(), offset.into())));
    }
    let why = &progress.next.why;
    let mut sentences = vec![
        language.sentence(
            &key_for_broker(broker, keys::GROUPS_OFFSETS, language),
            &offsets,
        ),
        language.sentence(&format!("next.{}", why.id), &why.facts),
    ];
    sentences.extend(group_details(progress, language));
    sentences.extend(
        queue
            .ends
            .iter()
            .flat_map(|ends| queue_details(ends, language)),
    );
    sentences
}

fn render_paragraphs(title: &str, paragraphs: impl IntoIterator<Item = Sentence>) -> Html {
    let paragraphs =
        (paragraphs.into_iter()).map(|text| html! { <p>{ render_sentence(&text) }</p> });
    html! { <><h2>{ title }</h2><section>{ for paragraphs }</section></> }
}
