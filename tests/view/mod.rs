//! What the page and the report show: sentences, diagrams and the timeline.

mod cause;
mod designs;
mod diagram;
#[cfg(unix)]
pub mod figures;
mod happened;
#[cfg(unix)]
pub mod missing_values;
mod past_damage;
#[cfg(unix)]
pub mod pins;
mod preview;
#[cfg(unix)]
mod story;
mod summary;
#[cfg(unix)]
mod timeline;
pub mod tracks;
mod unread_data;
mod versions;
