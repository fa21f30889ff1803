//! Reads the system clock, which the library never does itself.

use std::fs;
use std::time::SystemTime;
use storescope_advice::Boot;

/// Linux gives each boot another value.
pub const BOOT_ID: &str = "/proc/sys/kernel/random/boot_id";

/// Returns the current time in Unix milliseconds, or `None` if the system clock is set before 1970.
pub fn now_ms() -> Option<i64> {
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH);
    i64::try_from(since.ok()?.as_millis()).ok()
}

/// Returns the last boot of this host, which a container shares. Only Linux tells it.
pub fn last_boot() -> Option<Boot> {
    let Ok(statistics) = fs::read_to_string("/proc/stat") else {
        return None;
    };
    let mut lines = statistics.lines();
    let seconds = lines.find_map(|line| line.strip_prefix("btime "))?;
    let id = fs::read_to_string(BOOT_ID).unwrap_or_else(|_hidden| seconds.to_owned());
    Some(Boot::new(
        seconds.parse::<i64>().ok()?.checked_mul(1000)?,
        now_ms()?,
        id,
    ))
}
