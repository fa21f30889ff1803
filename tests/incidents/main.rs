//! Runs the command line on stores that complete brokers wrote, and on the files of released
//! versions.

#[cfg(unix)]
mod advice;
#[cfg(unix)]
mod all_clear;
#[cfg(unix)]
mod all_clear_rules;
#[cfg(unix)]
mod basis;
#[cfg(target_os = "linux")]
mod browser_cache;
mod explain;
#[cfg(unix)]
mod export;
#[cfg(unix)]
mod failed_reads;
#[cfg(unix)]
mod figures;
#[cfg(unix)]
mod fillers;
#[cfg(target_os = "linux")]
mod guard;
#[cfg(unix)]
mod history;
#[cfg(unix)]
mod input;
#[cfg(unix)]
mod invariants;
#[cfg(unix)]
mod kafka_production;
#[cfg(unix)]
mod live;
#[cfg(unix)]
mod live_advice;
#[cfg(unix)]
mod missing_values;
#[cfg(target_os = "linux")]
mod passes;
#[cfg(unix)]
mod plan_search;
#[cfg(unix)]
mod reads;
mod released;
#[cfg(target_os = "linux")]
mod repair;
#[cfg(target_os = "linux")]
mod repair_accidents;
#[cfg(target_os = "linux")]
mod repair_fit;
#[cfg(target_os = "linux")]
mod repair_safeguard;
#[cfg(unix)]
mod replica_identity;
#[cfg(unix)]
mod replicas;
#[cfg(unix)]
mod rocketmq_history;
#[cfg(unix)]
mod run_totals;
mod salvage;
mod scratch;
mod screen;
#[cfg(unix)]
mod script;
#[cfg(unix)]
mod settings;
#[cfg(unix)]
mod snapshots;
#[cfg(unix)]
mod startup;
#[cfg(unix)]
mod story;
#[cfg(unix)]
mod timeline;
mod tracks;
#[cfg(target_os = "linux")]
mod trusted_files;
#[cfg(unix)]
mod unsupported_files;
#[cfg(unix)]
mod worker;

/// The tests use the program's allocator, with which their analyses take less time.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
