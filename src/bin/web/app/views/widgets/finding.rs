//! Renders a finding in a panel, with links to its step and its bytes.

use super::view_links::{render_show_in_view_buttons, render_step_button};
use crate::app::views::ViewProps;
use crate::app::views::sentence::render_sentence;
use storescope_language::{Sentence, keys};
use storescope_model::facts;
use storescope_model::{Finding, Location};
use storescope_view::problems::related_step;
use storescope_view::results::groups::remedy;
use yew::prelude::*;

/// Renders one finding.
pub type FindingRenderer = fn(&Finding, &ViewProps) -> Html;

/// Renders the first finding, and folds the others below it.
pub fn render_findings<'f>(
    mut findings: impl ExactSizeIterator<Item = &'f Finding>,
    render: FindingRenderer,
    props: &ViewProps,
) -> Html {
    let first = findings.next().map(|it| render(it, props));
    let others = facts! { n = findings.len() };
    html! {
        <>
            { first }
            if findings.len() > 0 {
                <details>
                    <summary>{ props.language.plain(keys::POSITIONS_MORE_LIKE_IT, &others) }</summary>
                    { for findings.map(|finding| render(finding, props)) }
                </details>
            }
        </>
    }
}

/// Renders a finding, with what to do about it if that is known.
pub fn render_finding(finding: &Finding, props: &ViewProps) -> Html {
    render_with_remedy(finding, remedy(finding, props.language), props)
}

/// Renders a finding whose problem has steps. Its own remedy can be wrong after those.
pub fn render_evidence(finding: &Finding, props: &ViewProps) -> Html {
    render_with_remedy(finding, None, props)
}

fn render_with_remedy(finding: &Finding, remedy: Option<Sentence>, props: &ViewProps) -> Html {
    let language = props.language;
    // The first of a hazard's messages is the finding's own place.
    let other_places = (finding.hazard.as_ref()).and_then(|hazard| hazard.places.get(1..));
    let other_places = other_places.unwrap_or_default();
    let others = facts! { n = other_places.len() };
    html! {
        <section data-finding={finding.id.clone()}>
            <p>{ render_sentence(&language.finding(finding)) }</p>
            if let Some(remedy) = remedy {
                <h3>{ language.text(keys::GROUPS_REMEDY) }</h3>
                <p>{ render_sentence(&remedy) }</p>
            }
            { finding.place.as_ref().map(|place| render_place(place, props)) }
            if let Some(step) = related_step(finding, &props.loaded.outcome) {
                <p class="doors">
                    <span class="quiet">{ language.text(keys::CHECK_DECISIVE) }</span>
                    { render_step_button(step, props) }
                </p>
            }
            if !other_places.is_empty() {
                <details>
                    <summary>{ language.plain(keys::CHECK_CONCERNED, &others) }</summary>
                    { for other_places.iter().map(|place| render_place(place, props)) }
                </details>
            }
        </section>
    }
}

fn render_place(place: &Location, props: &ViewProps) -> Html {
    let mut facts = facts! { path = &place.file, at = place.offset };
    if place.length > 0 {
        facts.extend(facts! { length = place.length });
    }
    let bytes = props.language.sentence(keys::PROBLEMS_BYTES, &facts);
    html! {
        <>
            <p class="quiet">{ render_sentence(&bytes) }</p>
            { render_show_in_view_buttons(place, props) }
        </>
    }
}
