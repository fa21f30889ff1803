//! Kafka: every start is the real broker's, and what is shown of a log directory is what is in it.

#[path = "../support/mod.rs"]
mod support;

mod cli;
mod cluster_image;
mod field_cases;
mod ids;
mod losses;
mod oracle;
mod own_log;
mod partial;
mod partitions;
mod plans;
mod positions;
mod records;
mod retention;
mod views;
