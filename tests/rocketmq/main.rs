//! RocketMQ: every start is the real broker's, and what is shown of a store is what is in it.

#[path = "../support/mod.rs"]
mod support;

mod beside;
mod boot;
mod check;
mod clean_up;
mod field_cases;
mod fields;
mod hazards;
mod losses;
mod many_queues;
mod membership;
mod oracle;
mod other_logs;
mod own_log;
mod partial;
mod plans;
mod playback;
mod positions;
mod queue_forms;
mod robustness;
mod rocksdb;
mod rules;
mod surprises;
mod timer;
mod views;
