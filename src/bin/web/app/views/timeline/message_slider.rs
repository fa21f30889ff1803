//! A slider for a recovery step that reads many messages. It moves through that step one message at
//! a time.

use super::messages::{TimelineMsg, TimelineSender};
use super::playback::Playback;
use crate::app::views::StepRenderContext;
use crate::app::views::widgets::form::input_value;
use storescope::facts;
use storescope::language::keys;
use yew::prelude::*;

/// Renders the slider, or nothing if the selected step reads at most one message.
pub fn render_message_slider(
    context: &StepRenderContext<'_>,
    playback: &Playback,
    sender: &TimelineSender,
) -> Html {
    let Some(run) = playback.messages_in_selected_step(context.loaded) else {
        return html! {};
    };
    let language = context.language;
    let (messages_read, is_exact) = playback.messages_read(&run);
    let step_end = run.stretch.to;
    let offset = playback.offset_in_step.unwrap_or(step_end);
    let key = if is_exact {
        keys::INSIDE_MESSAGE
    } else {
        keys::INSIDE_ABOUT
    };
    let facts = facts! { number = messages_read, of = run.messages, offset = offset };
    let position = language.plain(key, &facts);
    let oninput = sender.batch_callback(|event: InputEvent| {
        input_value(&event)
            .parse()
            .ok()
            .map(TimelineMsg::SelectMessage)
    });
    html! {
        <div class="inside" id="inside" data-message={messages_read.to_string()}
             data-of={run.messages.to_string()} data-offset={offset.to_string()}
             data-known={is_exact.to_string()}>
            <label for="inside-slider">{ language.text(keys::INSIDE_LABEL) }</label>
            <input id="inside-slider" type="range" min="0" max={run.messages.to_string()}
                   value={messages_read.to_string()} aria-valuetext={position.clone()}
                   title={language.text(keys::INSIDE_TITLE)} {oninput} />
            <span class="position">{ position }</span>
        </div>
    }
}
