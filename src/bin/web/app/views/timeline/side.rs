//! The column beside the tracks. Its two tabs are what to do, and what the broker does.

use super::{Msg, TimelineProps, TimelineView};
use storescope_language::keys;
use storescope_view::navigation::route::View;
use yew::prelude::*;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Tab {
    WhatToDo,
    Story,
}

impl Tab {
    /// Returns the view by which a link names the tab.
    pub fn view(self) -> View {
        match self {
            Self::WhatToDo => View::Result,
            Self::Story => View::Recovery,
        }
    }
}

/// Returns the text key of the steps' heading.
pub fn steps_title(is_past: bool) -> &'static str {
    if is_past {
        keys::TO_DO_HEAD_PAST
    } else {
        keys::TO_DO_HEAD
    }
}

impl TimelineView {
    pub(super) fn shown_tab(&self, props: &TimelineProps) -> Tab {
        let route = &props.view.route;
        self.tab.unwrap_or(match route.view {
            View::Check => Tab::WhatToDo,
            View::Result if props.around.has_something_to_do && route.step.is_none() => {
                Tab::WhatToDo
            }
            _ => Tab::Story,
        })
    }

    /// Renders the column. The hidden tab stays in the document, and so keeps its state.
    pub(super) fn render_side(&self, ctx: &Context<Self>) -> Html {
        let TimelineProps { store, around, .. } = ctx.props();
        let shown = self.shown_tab(ctx.props());
        let tab = |id: &'static str, panel: &'static str, tab: Tab, title| {
            html! {
                <button {id} role="tab" data-view={tab.view().id()} aria-selected={(shown == tab).to_string()} aria-controls={panel}
                        onclick={ctx.link().callback(move |_| Msg::Tab(tab))}>
                    { store.language.text(title) }
                </button>
            }
        };
        let title = steps_title(store.loaded.starts_in_the_past());
        html! {
            <aside class="side">
                <h2 class="visually-hidden">{ store.language.text(title) }</h2>
                <div class="side-tabs" role="tablist">
                    { tab("to-steps", "what-to-do", Tab::WhatToDo, title) }
                    { tab("to-story", "steps", Tab::Story, keys::STEPS_HEAD) }
                </div>
                <div id="what-to-do" class="steps" role="tabpanel" aria-labelledby="to-steps" tabindex="0"
                     data-own-keys="true" hidden={shown != Tab::WhatToDo}>
                    { around.what_to_do.clone() }
                </div>
                <div id="steps" class="chapters" role="tabpanel" aria-labelledby="to-story"
                     hidden={shown != Tab::Story}>
                    { self.render_story(ctx) }
                </div>
                { around.footer.clone() }
            </aside>
        }
    }
}
