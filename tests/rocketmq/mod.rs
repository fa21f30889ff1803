//! RocketMQ tests: the simulated startup matches the real broker, and the views show what a store
//! contains.

#[cfg(unix)]
mod advice;
mod auxiliary;
mod boot;
mod check;
#[cfg(unix)]
mod compaction_log;
#[cfg(unix)]
mod config_v2;
mod consumer_offsets;
#[cfg(unix)]
mod dledger_disks;
mod field_cases;
mod fields;
mod hazards;
mod inventory;
mod losses;
mod many_queues;
mod membership;
mod oracle;
mod other_logs;
mod partial;
mod plans;
mod playback;
mod queue_forms;
#[cfg(unix)]
mod rehearsal;
mod retention;
mod robustness;
mod rocksdb;
#[cfg(unix)]
mod rocksdb_repairs;
mod rules;
#[cfg(unix)]
mod run_totals;
mod server_log;
mod surprises;
mod timer;
#[cfg(unix)]
mod timer_fillers;
#[cfg(target_os = "linux")]
mod trusted_files;
mod views;
