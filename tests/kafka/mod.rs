//! Kafka tests: the simulated startup matches the real broker, and the views show what a log
//! directory contains.

#[cfg(unix)]
mod advice;
mod cli;
#[cfg(unix)]
mod filler_commands;
mod ids;
#[cfg(unix)]
mod lost_metadata;
#[cfg(unix)]
mod one_answer;
mod plans;
#[cfg(unix)]
mod readiness;
#[cfg(unix)]
mod workloads;
