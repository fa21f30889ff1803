//! The rules and steps of a recovery, and the store map on which the steps can be replayed.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | [`lane`] | The lanes of the store map. |
//! | [`reserved_names`] | The names that brokers define, which redaction keeps. |
//! | [`fact`] | Named values that fill the slots of a text. |
//! | [`rule`] | The broker's decisions as data. |
//! | [`scanned_ranges`] | The ranges of the log that were scanned up to a step. |
//! | [`trace`] | The steps of a recovery. |
//! | [`map`] | The store map at any step. |
//! | [`sub_steps`] | Per-message positions within a step, for playback. |

pub mod fact;
pub mod lane;
pub mod map;
pub mod reserved_names;
pub mod rule;
pub mod scanned_ranges;
pub mod sub_steps;
pub mod trace;
