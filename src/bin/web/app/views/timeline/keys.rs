//! The keyboard shortcuts of the timeline.

use super::messages::{SidePanel, TimelineMsg, ZoomCommand};
use crate::app::views::widgets::keyboard::{is_dialog_open, is_pressed_inside, is_shortcut_key};
use storescope::view_model::layout::selection::StepMove;
use web_sys::KeyboardEvent;

/// Returns the timeline action for a key. Navigation keys are ignored inside an element with the
/// `data-own-keys` attribute, because such an element handles them itself.
pub(super) fn action_for_key(event: &KeyboardEvent) -> Option<TimelineMsg> {
    if !is_shortcut_key(event) || is_dialog_open() {
        return None;
    }
    let own_keys = is_pressed_inside(event, "[data-own-keys]");
    let msg = match event.key().as_str() {
        "j" => TimelineMsg::Move(StepMove::Next),
        "k" => TimelineMsg::Move(StepMove::Previous),
        "d" => TimelineMsg::SelectDeciding,
        "p" => TimelineMsg::Play,
        "n" => TimelineMsg::Move(StepMove::NextDecision),
        "N" => TimelineMsg::Move(StepMove::PreviousDecision),
        "," => TimelineMsg::ByMessage { forward: false },
        "." => TimelineMsg::ByMessage { forward: true },
        "<" => TimelineMsg::Faster(false),
        ">" => TimelineMsg::Faster(true),
        "+" | "=" => TimelineMsg::Zoom(ZoomCommand::In),
        "-" => TimelineMsg::Zoom(ZoomCommand::Out),
        "0" => TimelineMsg::Zoom(ZoomCommand::Fit),
        "z" => TimelineMsg::Zoom(ZoomCommand::Step),
        "t" => TimelineMsg::Table,
        "o" => TimelineMsg::FoldHere,
        "b" => TimelineMsg::Show(SidePanel::Bytes),
        "w" => TimelineMsg::Show(SidePanel::Rule),
        _ if own_keys => return None,
        "ArrowRight" if event.shift_key() => TimelineMsg::Zoom(ZoomCommand::Pan(0.25)),
        "ArrowLeft" if event.shift_key() => TimelineMsg::Zoom(ZoomCommand::Pan(-0.25)),
        "PageDown" => TimelineMsg::Move(StepMove::NextDecision),
        "PageUp" => TimelineMsg::Move(StepMove::PreviousDecision),
        "ArrowDown" | "ArrowRight" => TimelineMsg::Move(StepMove::Next),
        "ArrowUp" | "ArrowLeft" => TimelineMsg::Move(StepMove::Previous),
        "Home" => TimelineMsg::Move(StepMove::First),
        "End" => TimelineMsg::Move(StepMove::Last),
        _ => return None,
    };
    Some(msg)
}
