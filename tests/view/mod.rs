//! What the page and the report show: sentences, diagrams and the timeline.

#[cfg(unix)]
mod consumers;
#[cfg(unix)]
pub mod figures;
#[cfg(unix)]
pub mod missing_values;
#[cfg(unix)]
pub mod pins;
mod story;
#[cfg(unix)]
mod timeline;
pub mod tracks;
