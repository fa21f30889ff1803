//! The icons of the playback controls and of the log diagram's toolbar.

use crate::landing::icons::icon;
use yew::prelude::*;

/// Draws the icon for going to the first step.
pub fn skip_to_start() -> Html {
    icon("M13 3v10L8 8zM8 3v10L3 8zM2 3h1.2v10H2z")
}

/// Draws the icon for going back.
pub fn step_back_icon() -> Html {
    icon("M11 3v10L5 8z")
}

/// Draws the icon for going forward.
pub fn step_forward_icon() -> Html {
    icon("M5 3v10l6-5z")
}

/// Draws the icon for going to the last step.
pub fn skip_to_end() -> Html {
    icon("M3 3v10l5-5zM8 3v10l5-5zM12.8 3H14v10h-1.2z")
}

/// Draws the play icon.
pub fn play() -> Html {
    icon("M4 2.5v11l9-5.5z")
}

/// Draws the pause icon.
pub fn pause() -> Html {
    icon("M4 3h3v10H4zM9 3h3v10H9z")
}

/// Draws a target, the icon for going to the step that decides the verdict.
pub fn deciding_step_icon() -> Html {
    icon(
        "M8 1a7 7 0 1 0 0 14A7 7 0 0 0 8 1zm0 1.6a5.4 5.4 0 1 1 0 10.8A5.4 5.4 0 0 1 8 2.6zM8 5.4a2.6 2.6 0 1 0 0 5.2 2.6 2.6 0 0 0 0-5.2z",
    )
}

/// Draws a chevron that points right.
pub fn chevron() -> Html {
    icon("M5.5 3.5 10 8l-4.5 4.5-1-1L8 8 4.500 4.500z")
}

/// Draws the icon for zooming in.
pub fn zoom_in_icon() -> Html {
    icon("M7.2 3h1.6v4.200H13v1.600H8.800V13H7.200V8.800H3V7.200h4.200z")
}

/// Draws the icon for zooming out.
pub fn zoom_out_icon() -> Html {
    icon("M3 7.200h10v1.600H3z")
}

/// Draws the icon for zooming to fit.
pub fn zoom_to_fit() -> Html {
    icon("M2 3h1.500v10H2zM12.500 3H14v10h-1.500zM7 4.500 4 8l3 3.500V9h2v2.500L12 8 9 4.500V7H7z")
}

/// Draws the icon for going to the next step at which the broker makes a decision.
pub fn next_decision_icon() -> Html {
    icon("M2 3v10l5-5zM11 4.500a3.500 3.500 0 1 0 0 7 3.500 3.500 0 0 0 0-7z")
}
