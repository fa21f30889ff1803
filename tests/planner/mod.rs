//! The search for repair plans, and the rules that every plan must obey.

#[cfg(unix)]
mod full_disk;
mod plan_search;
#[cfg(unix)]
mod plans;
#[cfg(target_os = "linux")]
mod repair_fit;
#[cfg(target_os = "linux")]
mod safeguard;
#[cfg(unix)]
mod unsupported_files;
