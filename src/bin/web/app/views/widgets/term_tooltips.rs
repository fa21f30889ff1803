//! Marks the technical terms in sentences, and explains the one under the pointer or the focus in a
//! single shared tooltip, [`TermTooltip`].

use crate::app::views::sentence;
use gloo::events::EventListener;
use storescope_language::{Language, Sentence, TextStyle};
use storescope_view::common::glossary::{self, Glossary};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement};
use yew::prelude::*;

/// Renders a sentence in which each glossary term can take the keyboard focus and shows its
/// definition as a tooltip.
pub fn render_with_glossary_tooltips(sentence: &Sentence, terms: &Glossary) -> Html {
    let fragments = terms.mark(sentence).into_iter().map(|fragment| {
        let title = fragment.title.map(str::to_owned);
        let text = match fragment.term {
            Some(key) => html! {
                <dfn class="term" data-term={key} tabindex="0">{ fragment.text.to_owned() }</dfn>
            },
            None => html! { { fragment.text.to_owned() } },
        };
        match fragment.look {
            TextStyle::Plain if title.is_none() => text,
            TextStyle::Plain => html! { <span {title}>{ text }</span> },
            TextStyle::Strong => html! { <b {title}>{ text }</b> },
            TextStyle::Mono => html! { <code {title}>{ text }</code> },
        }
    });
    fragments.collect()
}

/// The tooltip that explains the term under the pointer or the focus.
pub struct TermTooltip {
    active: Option<ActiveTerm>,
    node: NodeRef,
    _listeners: Vec<EventListener>,
}

struct ActiveTerm {
    key: String,
    element: Element,
}

/// The language of the tooltip.
#[derive(Clone, PartialEq, Properties)]
pub struct TermTooltipProps {
    pub language: Language,
}

/// An event that may change which term is explained.
pub enum Msg {
    /// The pointer or the focus has moved to this element.
    At(Option<Element>),
}

impl Component for TermTooltip {
    type Message = Msg;
    type Properties = TermTooltipProps;

    fn create(ctx: &Context<Self>) -> Self {
        let document = web_sys::window().and_then(|window| window.document());
        let listen = |kind: &'static str| {
            let at = ctx.link().callback(Msg::At);
            // Any key hides the tooltip.
            let target = |event: &Event| match event.dyn_ref::<KeyboardEvent>() {
                Some(_) => None,
                None => event.target()?.dyn_into::<Element>().ok(),
            };
            let on_event = move |event: &Event| at.emit(target(event));
            document
                .as_ref()
                .map(|document| EventListener::new(document, kind, on_event))
        };
        Self {
            active: None,
            node: NodeRef::default(),
            _listeners: ["pointerover", "focusin", "keydown"]
                .into_iter()
                .filter_map(listen)
                .collect(),
        }
    }

    fn update(&mut self, _: &Context<Self>, Msg::At(element): Msg) -> bool {
        let term = element.and_then(|element| element.closest("[data-term]").ok().flatten());
        let active_term = term.and_then(|element| {
            let key = element.get_attribute("data-term")?;
            Some(ActiveTerm { key, element })
        });
        let was_visible = self.active.is_some();
        self.active = active_term;
        was_visible || self.active.is_some()
    }

    fn rendered(&mut self, _: &Context<Self>, _: bool) {
        if let (Some(active_term), Some(shown)) = (&self.active, self.node.cast::<HtmlElement>()) {
            position_tooltip(&active_term.element, &shown);
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let meaning = self
            .active
            .as_ref()
            .and_then(|active_term| glossary::definition(&active_term.key, ctx.props().language));
        html! {
            <div id="meaning" role="tooltip" ref={self.node.clone()} hidden={meaning.is_none()}>
                { for meaning.as_ref().map(sentence::render_sentence) }
            </div>
        }
    }
}

/// Returns the width and the height of the browser's viewport in pixels.
fn window_size() -> Option<(f64, f64)> {
    let window = web_sys::window()?;
    let width = window.inner_width().ok()?.as_f64()?;
    let height = window.inner_height().ok()?.as_f64()?;
    Some((width, height))
}

/// Positions the tooltip below the term, or above it near the bottom of the window, and keeps it
/// inside the window.
fn position_tooltip(term: &Element, tooltip: &HtmlElement) {
    const GAP: f64 = 6.0;
    let Some((width, height)) = window_size() else {
        return;
    };
    let term_box = term.get_bounding_client_rect();
    let tooltip_box = tooltip.get_bounding_client_rect();
    let left = term_box
        .left()
        .min(width - tooltip_box.width() - GAP)
        .max(GAP);
    let below = term_box.bottom() + GAP;
    let top = if below + tooltip_box.height() > height {
        (term_box.top() - tooltip_box.height() - GAP).max(GAP)
    } else {
        below
    };
    for (name, pixels) in [("left", left), ("top", top)] {
        // On failure the tooltip stays in the corner, where it is still readable.
        let _ = tooltip
            .style()
            .set_property(name, &format!("{pixels:.0}px"));
    }
}
