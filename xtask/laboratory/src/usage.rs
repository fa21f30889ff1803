//! The resources that this process's finished child processes have used. Only Unix reports them.

use crate::Result;
use std::time::Duration;

/// The resource usage of all finished child processes.
pub struct Usage {
    /// The user and system time of all children.
    pub cpu_time: Duration,
    /// The peak resident memory of the largest child.
    pub peak_memory_mib: u64,
}

/// Returns the resource usage so far.
#[cfg(unix)]
pub fn of_children() -> Result<Usage> {
    use nix::sys::resource::{UsageWho, getrusage};
    use nix::sys::time::TimeValLike;
    let used = getrusage(UsageWho::RUSAGE_CHILDREN)?;
    let micros = (used.user_time() + used.system_time()).num_microseconds();
    // macOS reports bytes, and the other systems report KiB.
    let shift = if cfg!(target_os = "macos") { 20 } else { 10 };
    Ok(Usage {
        cpu_time: Duration::from_micros(micros.try_into()?),
        peak_memory_mib: (used.max_rss() >> shift).try_into()?,
    })
}

/// Returns an error, because this system does not report resource usage.
#[cfg(not(unix))]
pub fn of_children() -> Result<Usage> {
    Err("this task measures CPU time with getrusage, so it needs Linux or macOS".into())
}
