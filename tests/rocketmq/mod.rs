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
#[cfg(unix)]
mod dledger_disks;
mod other_logs;
#[cfg(unix)]
mod rehearsal;
#[cfg(unix)]
mod rocksdb_repairs;
#[cfg(unix)]
mod run_totals;
#[cfg(unix)]
mod timer_fillers;
#[cfg(target_os = "linux")]
mod trusted_files;
