//! The state of the log and its queues at each step of recovery, from which the diagrams are drawn.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | [`replay`] | Computes the map at any step. |
//! | [`selection`] | The selected step and keyboard navigation. |
//! | [`story`] | A recovery in about eight chapters. |
//! | [`animation`] | The frames of the playback. |
//! | `step_changes` | What a step changed on the map. |
//! | [`log_bars`] | The verified, skipped and truncated parts of the log. |
//! | [`on_disk`] | The map before any recovery. |
//! | `lanes` | The order of the queues. |
//! | [`timeline`] | What all steps share. |
//! | [`lane_filter`] | The filter, sort order and pins for the queue rows. |
//! | [`map_table`] | The map as a table of exact numbers. |

pub mod animation;
pub mod lane_filter;
pub(crate) mod lanes;
pub mod log_bars;
pub mod map_table;
pub mod on_disk;
pub mod replay;
pub mod selection;
pub(crate) mod step_changes;
pub mod story;
pub mod timeline;
