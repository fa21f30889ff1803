//! The command palette: a search field with the views, commands and steps that match its text.

use crate::app::views::ViewProps;
use crate::app::views::widgets::form::input_value;
use crate::app::views::widgets::scroll::scroll_within_container;
use gloo::timers::callback::Timeout;
use storescope_language::keys;
use storescope_view::navigation::palette::{PaletteAction, PaletteEntry, PaletteSearch};
use storescope_view::navigation::route::View;
use yew::prelude::*;

/// The properties of the command palette.
#[derive(Clone, PartialEq, Properties)]
pub struct PaletteProps {
    pub view: ViewProps,
    pub views: Vec<View>,
    pub on_action: Callback<PaletteAction>,
    pub close: Callback<()>,
}

/// An input event, or the timer that continues the search.
pub enum Msg {
    Query(String),
    ContinueSearch,
    Key(KeyboardEvent),
    Choose(usize),
}

/// The component of the command palette.
pub struct CommandPalette {
    search: PaletteSearch,
    /// The timer that searches the next batch of steps. It is `None` once the search has finished.
    search_timer: Option<Timeout>,
    selected_index: usize,
}

/// The id of the search field, which gets the focus when the palette opens.
pub const QUERY_FIELD_ID: &str = "palette-query";

impl Component for CommandPalette {
    type Message = Msg;
    type Properties = PaletteProps;

    fn create(ctx: &Context<Self>) -> Self {
        Self {
            search: start_search(ctx, ""),
            search_timer: None,
            selected_index: 0,
        }
    }

    /// Applies a message, and returns true if the palette must be rendered again.
    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Query(query) => {
                self.search = start_search(ctx, &query);
                self.selected_index = 0;
                self.schedule_next_batch(ctx);
            }
            Msg::ContinueSearch => {
                let view = &ctx.props().view;
                let count_before = self.search.entries.len();
                self.search
                    .search_next_batch(&view.loaded.outcome, view.language);
                self.schedule_next_batch(ctx);
                let found_more = self.search.entries.len() > count_before;
                return found_more || !self.is_searching();
            }
            Msg::Key(event) => return self.on_key(ctx, &event),
            Msg::Choose(index) => {
                if let Some(entry) = self.search.entries.get(index) {
                    ctx.props().close.emit(());
                    ctx.props().on_action.emit(entry.act.clone());
                }
                return false;
            }
        }
        true
    }

    fn rendered(&mut self, _: &Context<Self>, _: bool) {
        let document = web_sys::window().and_then(|window| window.document());
        let chosen =
            document.and_then(|document| document.query_selector("#palette .on").ok().flatten());
        if let Some(chosen) = chosen {
            scroll_within_container(&chosen);
        }
    }

    /// Renders the search field and the list of matches.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let language = ctx.props().view.language;
        let oninput = link.callback(|event: InputEvent| Msg::Query(input_value(&event)));
        let label = language.text(keys::PALETTE_HEAD);
        let entries = &self.search.entries;
        let options = entries
            .iter()
            .enumerate()
            .map(|(index, entry)| self.render_entry(index, entry, ctx));
        html! {
            <div class="veil veil-top">
                <section class="card palette" id="palette" role="dialog" aria-modal="true"
                         aria-label={label}>
                    <input id={QUERY_FIELD_ID} type="text" role="combobox" aria-expanded="true"
                           aria-controls="palette-list" autocomplete="off" spellcheck="false"
                           aria-activedescendant={option_id(self.selected_index)}
                           placeholder={label} aria-label={label} {oninput}
                           onkeydown={link.callback(Msg::Key)} />
                    <ul id="palette-list" role="listbox" aria-label={label}>
                        { for options }
                        if self.is_searching() {
                            <li class="quiet">{ language.text(keys::PALETTE_SEARCHING) }</li>
                        } else if entries.is_empty() {
                            <li class="quiet">{ language.text(keys::PALETTE_NONE) }</li>
                        }
                    </ul>
                </section>
            </div>
        }
    }
}

impl CommandPalette {
    /// Renders one match as an option of the list. A click runs its action.
    fn render_entry(&self, index: usize, entry: &PaletteEntry, ctx: &Context<Self>) -> Html {
        let is_selected = index == self.selected_index;
        html! {
            <li id={option_id(index)} role="option" aria-selected={is_selected.to_string()}
                class={classes!(is_selected.then_some("on"))}
                onclick={ctx.link().callback(move |_| Msg::Choose(index))}>
                <span>{ &entry.label }</span>
                <span class="quiet">{ &entry.hint }</span>
            </li>
        }
    }

    /// Handles the keys that select and run an entry. Returns false for any other key.
    fn on_key(&mut self, ctx: &Context<Self>, event: &KeyboardEvent) -> bool {
        let last = self.search.entries.len().saturating_sub(1);
        match event.key().as_str() {
            "ArrowDown" => self.selected_index = (self.selected_index + 1).min(last),
            "ArrowUp" => self.selected_index = self.selected_index.saturating_sub(1),
            "Enter" => ctx.link().send_message(Msg::Choose(self.selected_index)),
            // Tab does nothing, so that the focus stays in the search field.
            "Tab" => {}
            _ => return false,
        }
        event.prevent_default();
        true
    }

    /// Schedules the next batch of the search, after the browser has had a chance to render and
    /// handle input.
    fn schedule_next_batch(&mut self, ctx: &Context<Self>) {
        let link = ctx.link().clone();
        let is_finished = self.search.is_finished(&ctx.props().view.loaded.outcome);
        self.search_timer =
            (!is_finished).then(|| Timeout::new(0, move || link.send_message(Msg::ContinueSearch)));
    }

    /// Returns true while another batch of the search is scheduled.
    fn is_searching(&self) -> bool {
        self.search_timer.is_some()
    }
}

fn option_id(index: usize) -> String {
    format!("palette-{index}")
}

fn start_search(ctx: &Context<CommandPalette>, query: &str) -> PaletteSearch {
    let PaletteProps { view, views, .. } = ctx.props();
    PaletteSearch::begin(query, &view.loaded.outcome, views, view.language)
}
