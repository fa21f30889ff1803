//! The dialog that lists the keyboard shortcuts.

use storescope::language::Language;
use yew::prelude::*;

const SHORTCUTS: [(&str, &str); 18] = [
    ("↓ ↑ → ← j k", "help.arrows"),
    ("n N", "help.decision"),
    ("d", "help.decide"),
    ("Home End", "help.ends"),
    ("o", "help.fold"),
    ("p", "help.play"),
    ("< >", "help.speed"),
    (", .", "help.message"),
    ("+ - 0 z", "help.zoom"),
    ("Shift→ Shift←", "help.pan"),
    ("→ ← Shift→ Shift←", "help.crosshair"),
    ("t", "help.table"),
    ("b w", "help.why"),
    ("1 … 5", "help.views"),
    ("s", "help.settings"),
    ("c C", "help.copy"),
    ("Ctrl+K", "help.palette"),
    ("?", "help.help"),
];

/// The id of the close button, which gets the focus when the dialog opens.
pub const CLOSE_BUTTON_ID: &str = "help-close";

/// Renders the dialog.
pub fn render_shortcuts_dialog(language: Language, close: Callback<MouseEvent>) -> Html {
    html! {
        <div class="veil">
            <section class="card dialog help" role="dialog" aria-modal="true"
                     aria-labelledby="help-head">
                <h2 id="help-head">{ language.text("help.head") }</h2>
                <dl>
                    { for SHORTCUTS.iter().map(|(keys, key)| html! {
                        <>
                            <dt>{ for keys.split(' ').map(|key| html! { <kbd>{ key }</kbd> }) }</dt>
                            <dd>{ language.text(key) }</dd>
                        </>
                    }) }
                </dl>
                <button id={CLOSE_BUTTON_ID} onclick={close}>
                    { language.text("action.close") }
                </button>
            </section>
        </div>
    }
}
