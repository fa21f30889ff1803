//! The keyboard shortcuts of the timeline.

use super::messages::{SidePanel, TimelineMsg, ZoomCommand};
use crate::app::views::widgets::keyboard::{is_dialog_open, is_pressed_inside, is_shortcut_key};
use storescope::view_model::layout::selection::StepMove;
use web_sys::KeyboardEvent;

/// The share of the visible range by which one key press pans the diagram.
const PAN_SHARE: f64 = 0.25;

/// Returns the timeline action for a key, unless a dialog is open. Navigation keys are ignored
/// inside an element with the `data-own-keys` attribute, which handles them itself.
pub(super) fn action_for_key(event: &KeyboardEvent) -> Option<TimelineMsg> {
    if !is_shortcut_key(event) || is_dialog_open() {
        return None;
    }
    let target_handles_navigation = is_pressed_inside(event, "[data-own-keys]");
    let msg = match event.key().as_str() {
        "j" => TimelineMsg::Move(StepMove::Next),
        "k" => TimelineMsg::Move(StepMove::Previous),
        "d" => TimelineMsg::SelectDeciding,
        "p" => TimelineMsg::TogglePlayback,
        "n" => TimelineMsg::Move(StepMove::NextDecision),
        "N" => TimelineMsg::Move(StepMove::PreviousDecision),
        "," => TimelineMsg::PreviousMessage,
        "." => TimelineMsg::NextMessage,
        "<" => TimelineMsg::Slower,
        ">" => TimelineMsg::Faster,
        "+" | "=" => TimelineMsg::Zoom(ZoomCommand::In),
        "-" => TimelineMsg::Zoom(ZoomCommand::Out),
        "0" => TimelineMsg::Zoom(ZoomCommand::Fit),
        "z" => TimelineMsg::Zoom(ZoomCommand::Step),
        "t" => TimelineMsg::ToggleTable,
        "o" => TimelineMsg::ToggleSelectedGroup,
        "b" => TimelineMsg::ShowPanel(SidePanel::Bytes),
        "w" => TimelineMsg::ShowPanel(SidePanel::Rule),
        _ if target_handles_navigation => return None,
        _ => return action_for_navigation_key(event),
    };
    Some(msg)
}

/// Returns the timeline action for an arrow key, a paging key, Home or End.
fn action_for_navigation_key(event: &KeyboardEvent) -> Option<TimelineMsg> {
    match event.key().as_str() {
        "ArrowRight" if event.shift_key() => Some(TimelineMsg::Zoom(ZoomCommand::Pan(PAN_SHARE))),
        "ArrowLeft" if event.shift_key() => Some(TimelineMsg::Zoom(ZoomCommand::Pan(-PAN_SHARE))),
        key => step_move_for_key(key).map(TimelineMsg::Move),
    }
}

/// Returns how an arrow key, a paging key, Home or End moves through the steps.
pub(super) fn step_move_for_key(key: &str) -> Option<StepMove> {
    Some(match key {
        "ArrowDown" | "ArrowRight" => StepMove::Next,
        "ArrowUp" | "ArrowLeft" => StepMove::Previous,
        "PageDown" => StepMove::NextDecision,
        "PageUp" => StepMove::PreviousDecision,
        "Home" => StepMove::First,
        "End" => StepMove::Last,
        _ => return None,
    })
}
