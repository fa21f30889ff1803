//! The filter of the list of messages, and its place in the route.
//!
//! A filter with `is:lost` belongs to [`View::Losses`], so that a link to a stored message never
//! opens in a list that omits it.

use crate::app::views::ViewProps;
use storescope_view::browse::filter_terms::{has_term, retain_terms};
use storescope_view::browse::loss_filter::{AFTER_STEPS, LOST, toggle_terms};
use storescope_view::navigation::route::{Navigation, StoreState, View};

/// Returns the filter that the route gives. The lost messages of the repaired store have
/// `after:steps`, and those of a store without own steps do not.
pub fn text(props: &ViewProps) -> String {
    let mut text = props.route.filter(props.route.view).to_owned();
    let is_repaired = props.route.view == View::Losses && props.state() == StoreState::Repaired;
    let is_wrong = match has_term(&text, AFTER_STEPS) {
        true => !props.has_own_steps(),
        false => is_repaired,
    };
    if is_wrong {
        text = toggle_terms(&text, &[AFTER_STEPS.to_owned()]);
    }
    if props.route.view == View::Losses && !has_term(&text, LOST) {
        format!("{LOST} {text}")
    } else {
        text
    }
}

/// Puts a filter into the route. A redacted capsule has only the lost messages.
pub fn apply(props: &ViewProps, text: String) {
    let is_lost = has_term(&text, LOST) || !props.loaded.has_view(View::Messages);
    let view = if is_lost {
        View::Losses
    } else {
        View::Messages
    };
    let leaves_repaired =
        view == props.route.view && is_after_steps(props) && !has_term(&text, AFTER_STEPS);
    if leaves_repaired && props.state() == StoreState::Repaired {
        let route = props
            .route
            .in_state(StoreState::Started)
            .in_filtered(view, text);
        props.navigate_to(route.navigate(Navigation::Choose(None)));
    } else if view == props.route.view {
        if is_lost && text != self::text(props) {
            // The selected message may not be lost under the new filter.
            props.on_navigate.emit(Navigation::Choose(None));
        }
        props.on_navigate.emit(Navigation::Filter(view, text));
    } else {
        let route = props.route.in_filtered(view, text);
        props.navigate_to(route.navigate(Navigation::Choose(None)));
    }
}

pub fn lists_lost(props: &ViewProps) -> bool {
    has_term(&text(props), LOST)
}

pub fn is_after_steps(props: &ViewProps) -> bool {
    has_term(&text(props), AFTER_STEPS)
}

/// Returns the filter for the other side of the switch between "as it is" and "after the steps".
pub fn with_steps_toggled(props: &ViewProps) -> String {
    toggle_terms(&text(props), &[AFTER_STEPS.to_owned()])
}

/// Adds or removes a term such as `is:cut`, and removes the terms about any other state.
pub fn with_state_toggled(text: &str, state: &str) -> String {
    let others = retain_terms(text, |term| {
        !matches!(term.split_once(':'), Some(("is" | "fate" | "after", _)))
    });
    let added = if has_term(text, state) { "" } else { state };
    format!("{others} {added}").trim().to_owned()
}
