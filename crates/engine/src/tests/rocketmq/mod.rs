//! What the engine makes of RocketMQ's stores. `surprises` documents unexpected behaviour of the broker.

mod auxiliary;
mod check;
mod field_cases;
mod hazards;
mod inventory;
mod losses;
mod many_queues;
mod membership;
mod partial;
mod plans;
mod queue_forms;
mod retention;
mod robustness;
mod surprises;
mod views;
