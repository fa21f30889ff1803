//! Renders the library's diagrams.

use super::keyboard::activate_on_key;
use storescope_view::common::glossary::Glossary;
use storescope_view::diagram::svg::Element;
use storescope_view::diagram::{Diagram, DiagramClickAction};
use yew::prelude::*;
use yew::virtual_dom::VTag;

/// The handlers that make a diagram interactive.
#[derive(Clone, Copy, Default)]
pub struct DiagramInteraction<'i> {
    /// Receives the command of a diagram button when it is pressed. With `None`, the buttons are
    /// drawn as plain text.
    pub on_command: Option<&'i Callback<DiagramClickAction>>,
    /// The glossary of broker terms. A label that contains one of these terms shows its definition
    /// as a tooltip.
    pub terms: Option<&'i Glossary>,
}

/// Renders a diagram with `overlay` on top of it.
pub fn render_diagram(
    id: &'static str,
    diagram: &Diagram,
    interaction: DiagramInteraction<'_>,
    overlay: Html,
) -> Html {
    html! {
        <div class="map">
            <svg {id} width={pixels(diagram.width)}
                 height={pixels(diagram.height)} role="group"
                 aria-label={diagram.label.clone()}>
                <>{ for diagram.elements.iter().map(|element| render_element(element, interaction)) }</>
                { overlay }
            </svg>
        </div>
    }
}

/// Renders one SVG element and its children without interaction.
pub fn render_static_element(element: &Element) -> Html {
    render_element(element, DiagramInteraction::default())
}

/// Renders an SVG element and its children. An element with a command becomes a button if
/// `interaction` handles commands, and a heading gets the tooltip of a glossary term in its text.
fn render_element(element: &Element, interaction: DiagramInteraction<'_>) -> Html {
    let handled_command = element.action.clone().zip(interaction.on_command);
    let is_button = handled_command.is_some();
    let mut tag = match handled_command {
        Some((command, on_command)) => svg_button(&on_command.reform(move |()| command.clone())),
        None => VTag::new(element.tag),
    };
    for (name, value) in &element.attributes {
        // The ARIA attributes describe a button, so plain text does without them.
        if is_button || !name.starts_with("aria-") {
            tag.add_attribute(name, value.clone());
        }
    }
    if !element.text.is_empty() {
        if is_heading(element)
            && let Some(glossary) = interaction.terms
            && let Some(term) = glossary.in_label(&element.text)
        {
            tag.add_attribute("data-term", term);
        }
        tag.add_child(element.text.as_str().into());
    }
    tag.add_children(
        element
            .children
            .iter()
            .map(|child| render_element(child, interaction)),
    );
    tag.into()
}

/// Returns true for a plain text or the name of a row.
fn is_heading(element: &Element) -> bool {
    element.tag == "text" && matches!(element.attribute("class"), None | Some("name"))
}

/// Returns an SVG `<g>` element that works as a button: it reacts to a click, to Enter and to the
/// space bar.
fn svg_button(on_activate: &Callback<()>) -> VTag {
    let onclick = on_activate.reform(|_: MouseEvent| ());
    let onkeydown = activate_on_key(on_activate.clone());
    match html! { <g role="button" tabindex="0" {onclick} {onkeydown} /> } {
        Html::VTag(tag) => std::rc::Rc::unwrap_or_clone(tag),
        _ => VTag::new("g"),
    }
}

/// Formats a coordinate or length for an SVG attribute.
pub fn pixels(length: f64) -> String {
    format!("{length:.1}")
}
