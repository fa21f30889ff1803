//! Kafka tests: the simulated startup matches the real broker, and the views show what a log
//! directory contains.

#[cfg(unix)]
mod advice;
mod cli;
mod cluster_image;
mod consumer_offsets;
mod field_cases;
#[cfg(unix)]
mod filler_commands;
mod fillers;
mod ids;
mod losses;
#[cfg(unix)]
mod lost_metadata;
mod oracle;
mod partial;
mod partitions;
mod plans;
#[cfg(unix)]
mod readiness;
mod records;
mod retention;
mod server_log;
mod shortcuts;
mod views;
#[cfg(unix)]
mod workloads;
