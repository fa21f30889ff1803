//! The panel that describes a sample store: what happened to it, what to watch for, and why the
//! broker reacts as it does.

use super::messages::{TimelineMsg, TimelineSender};
use crate::app::views::StepRenderContext;
use crate::app::views::widgets::term_tooltips::render_with_glossary_tooltips;
use storescope::language::keys;
use storescope::recovery::Facts;
use storescope::view_model::navigation::stories;
use yew::prelude::*;

/// Renders the description of the sample store, with a button that selects the most important step
/// of its recovery.
pub fn render_sample_description_panel(
    context: &StepRenderContext<'_>,
    sender: &TimelineSender,
) -> Html {
    let id = context.loaded.source.name();
    let language = context.language;
    let glossary = context.broker_glossary();
    let paragraph = |part: &str, heading_key: &'static str| {
        let text = language.sentence(&format!("story.{id}.{part}"), &Facts::new());
        html! {
            <p>
                <b>{ language.text(heading_key) }</b>{ " " }
                { render_with_glossary_tooltips(&text, &glossary) }
            </p>
        }
    };
    let step = stories::step_to_watch(id, &context.loaded.outcome.trace);
    // Hide the button if its step is already selected, as it is when the sample opens.
    let step = step.filter(|step| *step != context.step);
    let show_step_button = step.map(|step| {
        html! {
            <button id="story-step" class="small primary"
                    onclick={sender.callback(move |_| TimelineMsg::SelectFromStory(step))}>
                { language.text(keys::STORY_SHOW) }
            </button>
        }
    });
    html! {
        <div class="story" id="story">
            { paragraph("happened", keys::STORY_HAPPENED) }
            { paragraph("watch", keys::STORY_WATCH) }
            <p>{ show_step_button }</p>
            { paragraph("why", keys::STORY_WHY) }
        </div>
    }
}
