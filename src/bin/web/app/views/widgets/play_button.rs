//! The controls of a playback.

use super::icons;
use storescope_language::{Language, keys};
use yew::prelude::*;

/// Renders a pause button during playback, and a play button otherwise.
pub fn render_play_button(
    id: impl Into<AttrValue>,
    is_playing: bool,
    onclick: Callback<MouseEvent>,
    language: Language,
) -> Html {
    let label = language.text(if is_playing {
        keys::PLAYER_PAUSE
    } else {
        keys::PLAYER_PLAY
    });
    html! {
        <button id={id.into()} class="icon-button" title={label} aria-label={label}
                aria-pressed={is_playing.to_string()} {onclick}>
            if is_playing { { icons::pause() } } else { { icons::play() } }
        </button>
    }
}

/// A play button with a slider for the steps, which count from 1.
pub struct Player {
    /// The id of the button.
    pub id: AttrValue,
    pub is_playing: bool,
    pub step: u32,
    pub step_count: u32,
    pub on_toggle: Callback<MouseEvent>,
    pub on_slide: Callback<InputEvent>,
}

impl Player {
    pub fn render(self, language: Language) -> Html {
        html! {
            <div class="picture-player">
                { render_play_button(self.id, self.is_playing, self.on_toggle, language) }
                <input type="range" min="1" max={self.step_count.to_string()}
                       value={self.step.to_string()} data-control="step"
                       aria-label={language.text(keys::STRIP_LABEL)} oninput={self.on_slide} />
            </div>
        }
    }
}

/// Returns true if nothing should start to play by itself.
pub fn prefers_less_motion() -> bool {
    let query = web_sys::window().and_then(|window| {
        let query = window.match_media("(prefers-reduced-motion: reduce)");
        query.ok().flatten()
    });
    query.is_some_and(|query| query.matches())
}
