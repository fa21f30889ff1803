//! The dialog that lists the keyboard shortcuts.

use storescope_language::{Language, keys};
use yew::prelude::*;

const SHORTCUTS: [(&str, &str); 19] = [
    ("↓ ↑ → ← j k", keys::HELP_ARROWS),
    ("n N", keys::HELP_DECISION),
    ("g", keys::HELP_DECIDE),
    ("Home End", keys::HELP_ENDS),
    ("o", keys::HELP_FOLD),
    ("p", keys::HELP_PLAY),
    ("< >", keys::HELP_SPEED),
    (", .", keys::HELP_MESSAGE),
    ("w s 0 z", keys::HELP_ZOOM),
    ("a d", keys::HELP_PAN),
    ("→ ← ↓ ↑ Shift→", keys::HELP_CROSSHAIR),
    ("t", keys::HELP_TABLE),
    ("Esc", keys::HELP_CLEAR),
    ("b", keys::HELP_WHY),
    ("1 … 4", keys::HELP_VIEWS),
    ("S", keys::HELP_SETTINGS),
    ("c C", keys::HELP_COPY),
    ("Ctrl+K", keys::HELP_PALETTE),
    ("?", keys::HELP_HELP),
];

/// The id of the close button, which gets the focus when the dialog opens.
pub const CLOSE_BUTTON_ID: &str = "help-close";

/// Renders the dialog.
pub fn render_shortcuts_dialog(language: Language, close: Callback<MouseEvent>) -> Html {
    html! {
        <div class="veil">
            <section class="card dialog help" role="dialog" aria-modal="true"
                     aria-labelledby="help-head">
                <h2 id="help-head">{ language.text(keys::HELP_HEAD) }</h2>
                <dl>
                    { for SHORTCUTS.iter().map(|(keys, key)| html! {
                        <>
                            <dt>{ for keys.split(' ').map(|key| html! { <kbd>{ key }</kbd> }) }</dt>
                            <dd>{ language.text(key) }</dd>
                        </>
                    }) }
                </dl>
                <button id={CLOSE_BUTTON_ID} onclick={close}>
                    { language.text(keys::ACTION_CLOSE) }
                </button>
            </section>
        </div>
    }
}
