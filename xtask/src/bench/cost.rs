//! Measures what one run of a program on a store costs.

use super::{plain_read, stores::Store, wait_for_peak_memory};
use crate::{Result, usage};
use std::fs;
use std::process::{Command, Stdio};
use std::time::Instant;

/// The reads, times and peak memory of one run.
pub struct Cost {
    pub gib_read: f64,
    pub seconds: f64,
    pub cpu_seconds: f64,
    pub memory_mib: u64,
}

impl Cost {
    /// Runs a command with the store's log in the page cache, and discards its standard output. It
    /// must exit with one of the `expected_statuses`.
    pub fn of(command: &mut Command, store: &Store, expected_statuses: &[i32]) -> Result<Self> {
        // Otherwise only the larger stores would pay for filling the page cache.
        plain_read(&store.log)?;
        let read_before = bytes_read()?;
        let cpu_before = usage::of_children()?.cpu_time;
        let start = Instant::now();
        let (status, memory_kib) = wait_for_peak_memory(command.stdout(Stdio::null()).spawn()?)?;
        if status
            .code()
            .is_none_or(|code| !expected_statuses.contains(&code))
        {
            return Err(format!("{command:?} failed ({status})").into());
        }
        Ok(Self {
            gib_read: (bytes_read()? - read_before) / f64::from(1 << 30),
            seconds: start.elapsed().as_secs_f64(),
            cpu_seconds: (usage::of_children()?.cpu_time - cpu_before).as_secs_f64(),
            memory_mib: memory_kib.div_ceil(1024),
        })
    }
}

/// Linux adds the reads of a finished child process to those of its parent.
fn bytes_read() -> Result<f64> {
    let counters = fs::read_to_string("/proc/self/io")?;
    let bytes = counters
        .lines()
        .find_map(|line| line.strip_prefix("rchar: "));
    Ok(bytes.ok_or("no rchar in /proc/self/io")?.parse()?)
}
