//! The playback controls of the timeline: previous, next, play, jump to either end, and jump to the
//! step that decides the verdict.

use super::messages::{TimelineMsg, TimelineSender};
use super::playback::{Playback, SPEEDS};
use crate::app::views::widgets::form::select_value;
use crate::app::views::widgets::icon_button::render_icon_button;
use crate::app::views::widgets::play_button::render_play_button;
use crate::app::views::{StepRenderContext, icons};
use storescope::language::keys;
use storescope::view_model::layout::selection::StepMove;
use yew::prelude::*;

/// Renders the buttons, the speed selector and the position.
pub fn render_player_controls(
    context: &StepRenderContext<'_>,
    playback: &Playback,
    sender: &TimelineSender,
) -> Html {
    let language = context.language;
    let on_speed_change = sender.batch_callback(|event: Event| {
        select_value(&event).parse().ok().map(TimelineMsg::SetSpeed)
    });
    let speed_options = SPEEDS.iter().enumerate().map(|(index, (_, label))| {
        let selected = index == playback.speed_index;
        html! { <option value={index.to_string()} {selected}>{ *label }</option> }
    });
    let position = context.describe_step_position();
    html! {
        <div class="player">
            { render_buttons(context, playback, sender) }
            <select id="speed" aria-label={language.text(keys::PLAYER_SPEED)}
                    title={language.text(keys::PLAYER_SPEED)} onchange={on_speed_change}>
                { for speed_options }
            </select>
            <span id="position" class="position" data-step={context.step.to_string()}
                  data-of={context.step_count().to_string()}>
                { position }
            </span>
        </div>
    }
}

/// Renders the play button and the buttons that select another step.
fn render_buttons(
    context: &StepRenderContext<'_>,
    playback: &Playback,
    sender: &TimelineSender,
) -> Html {
    let language = context.language;
    let move_button = |id, label_key, icon, step_move: StepMove| {
        let onclick = sender.callback(move |_| TimelineMsg::Move(step_move));
        render_icon_button(id, language.text(label_key), icon, Some(onclick))
    };
    let toggle_playback = sender.callback(|_| TimelineMsg::TogglePlayback);
    let deciding_label = language.text(keys::PLAYER_DECIDE);
    let is_at_deciding_step = context.step == context.loaded.verdict_data.deciding;
    html! {
        <div class="buttons">
            { move_button("first-step", keys::PALETTE_FIRST, icons::skip_to_start(), StepMove::First) }
            { move_button(
                "previous-step",
                keys::PLAYER_BACK,
                icons::step_back_icon(),
                StepMove::Previous,
            ) }
            { render_play_button("play", playback.is_playing(), toggle_playback, language) }
            { move_button(
                "next-step",
                keys::PLAYER_FORWARD,
                icons::step_forward_icon(),
                StepMove::Next,
            ) }
            { move_button("last-step", keys::PALETTE_LAST, icons::skip_to_end(), StepMove::Last) }
            { move_button(
                "next-decision",
                keys::PALETTE_NEXT_DECISION,
                icons::next_decision_icon(),
                StepMove::NextDecision,
            ) }
            <button id="deciding-step" class="icon-button" title={deciding_label}
                    aria-label={deciding_label} aria-pressed={is_at_deciding_step.to_string()}
                    onclick={sender.callback(|_| TimelineMsg::SelectDeciding)}>
                { icons::deciding_step_icon() }
            </button>
        </div>
    }
}
