//! What the engine makes of RocketMQ's stores. `surprises` documents unexpected behaviour of the
//! broker.

mod auxiliary;
mod check;
mod consumer_offsets;
mod field_cases;
mod hazards;
mod inventory;
mod losses;
mod many_queues;
mod membership;
mod other_logs;
mod partial;
mod plans;
mod queue_forms;
mod retention;
mod robustness;
mod surprises;
mod views;
