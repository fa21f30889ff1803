//! Shows which kinds of file the input has: as a notice above every section, and as a table with
//! the buttons that add files.

use super::workbench::Dialog;
use crate::app::views::ViewProps;
use crate::app::views::widgets::table_head::render_table_head;
use crate::landing::drag_drop::DroppedOrPickedFiles;
use crate::landing::picker::render_file_pickers;
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_view::browse::inventory::{FileKind, Inventory, KindState};
use storescope_view::navigation::drops::DropAction;
use yew::prelude::*;

/// The id of the close button, which gets the focus when the dialog opens.
pub const CLOSE_BUTTON_ID: &str = "inventory-close";
const MAX_LISTED_FILES: usize = 20;

/// What the user can do with the files of the open store.
#[derive(Clone, PartialEq)]
pub struct FileActions {
    /// Adds picked files. It is `None` for a store that is not made of dropped files.
    pub add: Option<Callback<DroppedOrPickedFiles>>,
    /// What the latest drop did to the store that was open before it.
    pub latest_drop: Option<DropAction>,
    /// Takes the other action for the latest drop.
    pub reverse: Callback<()>,
}

/// Renders the kinds of file of an incomplete input, what the latest drop did, and the button that
/// adds files. Renders nothing unless the input can be completed or a drop can be reversed.
pub fn render_inventory_notice(view: &ViewProps, actions: &FileActions) -> Html {
    let outcome = &view.loaded.outcome;
    let language = view.language;
    let is_selection = Inventory::is_partial(outcome) || view.loaded.options.has_no_marker;
    // The Recovery screen asks for any other files that could change the answer.
    let can_be_completed = actions.add.is_some() && is_selection;
    if !can_be_completed && actions.latest_drop.is_none() {
        return html! {};
    }
    // After files were added, the kinds are shown even if the input is now complete.
    let shows_kinds = can_be_completed || actions.latest_drop == Some(DropAction::Add);
    let inventory = Inventory::of(outcome);
    let open_dialog = view.open_dialog.reform(|_: MouseEvent| Dialog::Files);
    html! {
        <div class="notice" id="inventory" role="note">
            if shows_kinds { { render_file_kinds(&inventory, view) } }
            if is_selection && inventory.lacks_abort() { { render_abort_switch(view) } }
            { render_latest_drop(actions, language) }
            if shows_kinds {
                <button id="inventory-add" class="small" aria-haspopup="dialog"
                        onclick={open_dialog}>
                    { language.text(keys::INVENTORY_ADD) }
                </button>
            }
        </div>
    }
}

/// Lets the user say that `abort` was not left out. A clean shutdown deletes that file.
fn render_abort_switch(view: &ViewProps) -> Html {
    let mut options = view.route.asked.clone();
    let checked = options.has_no_marker;
    options.has_no_marker = !checked;
    let onclick = view.navigate_on_click(view.route.with_options(options));
    html! {
        <label>
            <input id="no-abort" type="checkbox" {checked} {onclick} />
            { " " }{ view.language.text(keys::INVENTORY_NO_ABORT) }
        </label>
    }
}

/// Lists the kinds of file, and then the number of unrecognised files if there are any.
fn render_file_kinds(inventory: &Inventory, view: &ViewProps) -> Html {
    html! {
        <ul class="kinds">
            { for inventory.kinds.iter().map(|kind| render_file_kind(kind, view)) }
            if !inventory.unrecognised.is_empty() {
                <li data-state="unplaced">{ unrecognised_label(inventory, view.language) }</li>
            }
        </ul>
    }
}

/// Renders the name of a kind of file, and whether the input has it.
fn render_file_kind(kind: &FileKind, view: &ViewProps) -> Html {
    let name = view.broker_specific_text(&format!("inventory.{}", kind.id));
    let title = view.broker_specific_text(&format!("inventory.{}.adds", kind.id));
    html! {
        <li data-kind={kind.id} data-state={kind.state.id()} {title}>
            { name }{ " " }{ render_state(kind.state, view.language) }
        </li>
    }
}

/// Renders the button that takes the other action for the latest drop.
pub fn render_latest_drop(actions: &FileActions, language: Language) -> Html {
    let (done, other) = match actions.latest_drop {
        Some(DropAction::Add) => (keys::INVENTORY_ADDED, keys::INVENTORY_REPLACE_INSTEAD),
        Some(DropAction::Replace) => (keys::INVENTORY_REPLACED, keys::INVENTORY_ADD_INSTEAD),
        None => return html! {},
    };
    let is_evident = actions.latest_drop == Some(DropAction::Add);
    html! {
        <>
            <p role="status" class={is_evident.then_some("visually-hidden")}>
                { language.text(done) }
            </p>
            <button id="drop-instead" class="small" onclick={actions.reverse.reform(|_| ())}>
                { language.text(other) }
            </button>
        </>
    }
}

fn render_state(state: KindState, language: Language) -> Html {
    let label = state.label(language);
    match state {
        KindState::Provided => html! { <b role="img" aria-label={label}>{ "✓" }</b> },
        _ => html! { <b>{ label }</b> },
    }
}

fn unrecognised_label(inventory: &Inventory, language: Language) -> String {
    let facts = facts! { n = inventory.unrecognised.len() };
    language.plain(keys::INVENTORY_UNRECOGNISED, &facts)
}

/// Renders each kind of file, whether the input has it, and what it adds to the analysis. `text`
/// returns the text for a key in the broker's terms.
pub fn render_inventory_table(
    inventory: &Inventory,
    language: Language,
    text: impl Fn(&str) -> &'static str,
) -> Html {
    let headings = [
        keys::INVENTORY_COLUMN_KIND,
        keys::INVENTORY_COLUMN_STATE,
        keys::INVENTORY_COLUMN_ADDS,
    ];
    html! {
        <table id="inventory-table" class="list">
            { render_table_head(&headings, language) }
            <tbody>
                { for inventory.kinds.iter().map(|kind| html! {
                    <tr data-kind={kind.id} data-state={kind.state.id()}>
                        <th scope="row">{ text(&format!("inventory.{}", kind.id)) }</th>
                        <td><b>{ kind.state.label(language) }</b></td>
                        <td>{ text(&format!("inventory.{}.adds", kind.id)) }</td>
                    </tr>
                }) }
            </tbody>
        </table>
    }
}

/// Renders the dialog with the inventory of the open store, its first unrecognised files, and the
/// file pickers if files can be added.
pub fn render_files_dialog(
    view: &ViewProps,
    actions: &FileActions,
    close: Callback<MouseEvent>,
) -> Html {
    let language = view.language;
    let inventory = Inventory::of(&view.loaded.outcome);
    let unrecognised = inventory.unrecognised.iter().take(MAX_LISTED_FILES);
    html! {
        <div class="veil">
            <section id="inventory-dialog" class="card dialog inventory" role="dialog"
                     aria-modal="true" aria-labelledby="inventory-head">
                <h2 id="inventory-head">{ language.text(keys::INVENTORY_HEAD) }</h2>
                { render_inventory_table(&inventory, language, |key| {
                    view.broker_specific_text(key)
                }) }
                if !inventory.unrecognised.is_empty() {
                    <p>{ unrecognised_label(&inventory, language) }</p>
                    <ul class="listing">
                        { for unrecognised.map(|path| html! {
                            <li><code>{ path.as_str() }</code></li>
                        }) }
                    </ul>
                }
                if let Some(add) = &actions.add {
                    <p class="quiet">{ language.text(keys::INVENTORY_HINT) }</p>
                    { render_file_pickers(language, add) }
                }
                <button id={CLOSE_BUTTON_ID} onclick={close}>
                    { language.text(keys::ACTION_CLOSE) }
                </button>
            </section>
        </div>
    }
}
