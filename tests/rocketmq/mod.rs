//! RocketMQ tests: the simulated startup matches the real broker, and the views show what a store
//! contains.

#[cfg(unix)]
mod advice;
mod boot;
#[cfg(unix)]
mod compaction_log;
#[cfg(unix)]
mod config_v2;
mod consumer_offsets;
#[cfg(target_os = "linux")]
mod damaged_fields;
#[cfg(unix)]
mod dledger_disks;
#[cfg(target_os = "linux")]
mod large_truncation;
mod other_logs;
#[cfg(unix)]
mod rehearsal;
#[cfg(unix)]
mod rocksdb_repairs;
#[cfg(unix)]
mod run_totals;
#[cfg(unix)]
mod steps_and_results;
#[cfg(unix)]
mod timer_fillers;
#[cfg(target_os = "linux")]
mod trusted_files;
