//! The button that starts and pauses playback.

use super::icons;
use storescope::language::Language;
use yew::prelude::*;

/// Renders a pause button during playback, and a play button otherwise.
pub fn render_play_button(
    id: &'static str,
    is_playing: bool,
    onclick: Callback<MouseEvent>,
    language: Language,
) -> Html {
    let label = language.text(if is_playing {
        "player.pause"
    } else {
        "player.play"
    });
    html! {
        <button {id} class="icon-button" title={label} aria-label={label}
                aria-pressed={is_playing.to_string()} {onclick}>
            if is_playing { { icons::pause() } } else { { icons::play() } }
        </button>
    }
}
