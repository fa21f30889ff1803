//! Reading the input: archives, failed reads, and how much is read.

#[cfg(target_os = "linux")]
pub mod browser_cache;
#[cfg(unix)]
mod failed_reads;
#[cfg(target_os = "linux")]
mod large_logs;
#[cfg(target_os = "linux")]
pub mod passes;
#[cfg(unix)]
pub mod reads;
