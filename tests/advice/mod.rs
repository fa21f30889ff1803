//! The advice for stores that complete brokers wrote: its action, its basis and its proof.

#[cfg(unix)]
mod actions;
#[cfg(unix)]
mod agreement;
#[cfg(unix)]
mod all_clear;
#[cfg(unix)]
mod all_clear_rules;
#[cfg(unix)]
mod basis;
#[cfg(unix)]
mod claims;
#[cfg(unix)]
mod commands;
#[cfg(unix)]
mod crashed_replicas;
#[cfg(unix)]
mod destroyed_messages;
#[cfg(unix)]
mod fatal_errors;
#[cfg(unix)]
mod flipped_bits;
#[cfg(unix)]
mod following;
#[cfg(unix)]
mod forked_slave;
#[cfg(unix)]
mod history;
#[cfg(unix)]
pub mod invariants;
#[cfg(unix)]
mod laws;
#[cfg(unix)]
mod lost_tails;
#[cfg(unix)]
mod many_damaged_files;
#[cfg(unix)]
mod many_faults;
#[cfg(unix)]
mod one_answer;
#[cfg(unix)]
mod problems;
#[cfg(unix)]
mod questions;
#[cfg(unix)]
mod resending;
#[cfg(unix)]
mod restarted;
#[cfg(unix)]
mod rocketmq_commands;
#[cfg(unix)]
mod roles;
#[cfg(unix)]
mod selected_files;
#[cfg(unix)]
mod startup_obstacles;
#[cfg(unix)]
mod step_order;
#[cfg(unix)]
mod unseen_losses;
mod without_facts;
