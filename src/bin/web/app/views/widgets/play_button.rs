//! The button that starts and pauses playback.

use super::icons;
use storescope::language::{Language, keys};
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

/// Returns true if nothing should start to play by itself.
pub fn prefers_less_motion() -> bool {
    let query = web_sys::window().and_then(|window| {
        let query = window.match_media("(prefers-reduced-motion: reduce)");
        query.ok().flatten()
    });
    query.is_some_and(|query| query.matches())
}
