//! Renders the element trees of the course.

use crate::app::views::widgets::form::input_value;
use std::rc::Rc;
use storescope_view::essay::{Action, Node};
use yew::html::{onclick, oninput};
use yew::prelude::*;
use yew::virtual_dom::VTag;

/// Renders a tree. A slider reports its new value as [`Action::Show`].
pub fn render_node(node: Node, on_action: &Callback<Action>) -> Html {
    let text = (!node.text.is_empty()).then(|| Html::from(node.text));
    let children = node
        .children
        .into_iter()
        .map(|child| render_node(child, on_action));
    let contents = text.into_iter().chain(children);
    if node.tag.is_empty() {
        return contents.collect();
    }
    let mut tag = VTag::new(node.tag);
    tag.add_children(contents);
    for (name, value) in node.attributes {
        match name {
            "value" => tag.set_value(AttrValue::from(value)),
            _ => tag.add_attribute(name, value),
        }
    }
    match node.action {
        Some(Action::Slide(scene, control)) => {
            let slide = on_action.reform(move |event: InputEvent| {
                Action::Show(scene.with(control, input_value(&event).parse().unwrap_or(0)))
            });
            tag.add_listener(Rc::new(oninput::Wrapper::new(slide)));
        }
        Some(action) => {
            let is_link = node.tag == "a";
            let on_action = on_action.clone();
            let click = Callback::from(move |event: MouseEvent| {
                // With these keys, the browser opens a link in another tab.
                if is_link && (event.ctrl_key() || event.meta_key() || event.shift_key()) {
                    return;
                }
                event.prevent_default();
                on_action.emit(action.clone());
            });
            tag.add_listener(Rc::new(onclick::Wrapper::new(click)));
        }
        None => {}
    }
    tag.into()
}
