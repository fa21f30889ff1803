//! The panel that describes a sample store: what happened to it, what to watch for, and why the
//! broker reacts as it does.

use super::messages::{TimelineMsg, TimelineSender};
use crate::app::views::StepRenderContext;
use crate::app::views::widgets::term_tooltips::render_with_glossary_tooltips;
use storescope::recovery::Facts;
use storescope::view_model::navigation::stories;
use yew::prelude::*;

/// Renders the description of the sample store, with a button that selects the most important step
/// of its recovery.
pub fn render_sample_description_panel(
    shown: &StepRenderContext<'_>,
    link: &TimelineSender,
) -> Html {
    let (id, language, terms) = (
        shown.loaded.source.name(),
        shown.language,
        shown.broker_glossary(),
    );
    let part = |part: &str, head: &'static str| {
        let paragraph = language.sentence(&format!("story.{id}.{part}"), &Facts::new());
        html! { <p><b>{ language.text(head) }</b>{ " " }{ render_with_glossary_tooltips(&paragraph, &terms) }</p> }
    };
    let step = stories::step_to_watch(id, &shown.loaded.outcome.trace);
    // Hide the button if its step is already selected, as it is when the sample opens.
    let step = step.filter(|step| *step != shown.selected);
    let show = step.map(|step| {
        html! {
            <button id="story-step" class="small primary" onclick={link.callback(move |_| TimelineMsg::Watch(step))}>{ language.text("story.show") }</button>
        }
    });
    html! {
        <div class="story" id="story">
            { part("happened", "story.happened") }{ part("watch", "story.watch") }
            <p>{ show }</p>
            { part("why", "story.why") }
        </div>
    }
}
