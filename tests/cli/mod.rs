//! Tests of the command line: its arguments, its input, its output and its exit statuses.

mod arguments;
mod commands;
mod folder;
#[cfg(target_os = "linux")]
mod guard;
mod help;
mod host;
#[cfg(unix)]
mod incident_folder;
#[cfg(target_os = "linux")]
mod interrupted_repairs;
mod layouts;
#[cfg(unix)]
mod message_ids;
mod nodes;
#[cfg(unix)]
mod output_files;
mod packing;
mod partial_script;
mod plan_script;
#[cfg(target_os = "linux")]
pub mod repair;
#[cfg(target_os = "linux")]
mod repair_accidents;
#[cfg(unix)]
mod repair_from_nodes;
pub mod screen;
mod sent_keys;
#[cfg(unix)]
mod snapshots;
mod text_input;
#[cfg(unix)]
mod wrong_input;
