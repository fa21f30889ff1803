//! The layout of the store map, which is the page's picture of the log and its queues at each step
//! of recovery. This includes the zoomed views and the selected step.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | [`magnifier`] | The records around one log offset. |
//! | [`close_up`] | The zoomed-in map, down to individual bytes. |
//! | [`phase_strip`] | The progress strip above the map. |
//! | [`replay`] | Computes the map at any step. |
//! | [`selection`] | The selected step and keyboard navigation. |
//! | [`partition_steps`] | The groups and phases of a recovery with many partitions. |
//! | [`animation`] | The frames of the playback. |
//! | [`step_changes`] | What a step changed on the map. |
//! | [`log_bars`] | The row of the log. |
//! | [`lanes`] | The rows of queues and index files. |
//! | [`timeline`] | The entire map at one step. |
//! | [`lane_filter`] | The filter, sort order and pins for the queue rows. |
//! | [`readout`] | The texts of the crosshair and of a selected range. |
//! | [`map_table`] | The map as a table of exact numbers. |

pub mod animation;
pub mod close_up;
pub mod lane_filter;
pub mod lanes;
pub mod log_bars;
pub mod magnifier;
pub mod map_table;
pub mod partition_steps;
pub mod phase_strip;
pub mod readout;
pub mod replay;
pub mod selection;
pub mod step_changes;
pub mod timeline;
