//! Trials on a changed store: repair plans, other versions and the crash lab.

mod compare;
mod lab;
mod lab_writes;
#[cfg(unix)]
mod plan_search;
#[cfg(unix)]
mod plans;
mod power;
#[cfg(target_os = "linux")]
mod repair_fit;
#[cfg(target_os = "linux")]
mod safeguard;
#[cfg(unix)]
mod unsupported_files;
