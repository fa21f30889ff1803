//! The playback controls of the timeline: previous, next, play, jump to either end, and jump to the
//! step that decides the verdict.

use super::messages::{TimelineMsg, TimelineSender};
use super::playback::{Playback, SPEEDS};
use crate::app::views::{StepRenderContext, icons};
use storescope::facts;
use storescope::view_model::layout::selection::StepMove;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

/// Renders the buttons, the speed selector and the position.
pub fn render_player_controls(
    shown: &StepRenderContext<'_>,
    playback: &Playback,
    link: &TimelineSender,
) -> Html {
    let playing = playback.is_playing();
    let language = shown.language;
    let button = |id: &'static str,
                  key,
                  icon: Html,
                  onclick: Callback<MouseEvent>,
                  pressed: Option<bool>| {
        let label = language.text(key);
        html! {
            <button {id} class="icon-button" title={label} aria-label={label} aria-pressed={pressed.map(|on| on.to_string())} {onclick}>
                { icon }
            </button>
        }
    };
    let to = |to: StepMove| link.callback(move |_: MouseEvent| TimelineMsg::Move(to));
    let play = if playing {
        ("player.pause", icons::pause())
    } else {
        ("player.play", icons::play())
    };
    let speed = link.batch_callback(|event: Event| {
        let select: HtmlSelectElement = event.target_unchecked_into();
        select.value().parse().ok().map(TimelineMsg::Speed)
    });
    let decided = shown.selected == shown.loaded.basis.deciding;
    let position = language.plain(
        "player.position",
        &facts! { step = shown.selected, of = shown.step_count() },
    );
    html! {
        <div class="player">
            <div class="buttons">
                { button("first-step", "palette.first", icons::skip_to_start(), to(StepMove::First), None) }
                { button("previous-step", "player.back", icons::step_back_icon(), to(StepMove::Previous), None) }
                { button("play", play.0, play.1, link.callback(|_| TimelineMsg::Play), Some(playing)) }
                { button("next-step", "player.forward", icons::step_forward_icon(), to(StepMove::Next), None) }
                { button("last-step", "palette.last", icons::skip_to_end(), to(StepMove::Last), None) }
                { button("next-decision", "palette.next-decision", icons::next_decision_icon(), to(StepMove::NextDecision), None) }
                { button("deciding-step", "player.decide", icons::deciding_step_icon(), link.callback(|_| TimelineMsg::SelectDeciding), Some(decided)) }
            </div>
            <select id="speed" aria-label={language.text("player.speed")} title={language.text("player.speed")} onchange={speed}>
                { for SPEEDS.iter().enumerate().map(|(at, (_, label))| html! {
                    <option value={at.to_string()} selected={at == playback.speed}>{ *label }</option>
                }) }
            </select>
            <span id="position" class="position" data-step={shown.selected.to_string()} data-of={shown.step_count().to_string()}>{ position }</span>
        </div>
    }
}
