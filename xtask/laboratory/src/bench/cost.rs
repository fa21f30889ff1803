//! Measures what one run of a program on a store costs.

use super::{median, plain_read, stores::Store, wait_for_peak_memory};
use crate::{Result, usage};
use std::process::{Command, Stdio};
use std::{fmt, fs, path::Path};

/// The reads, CPU time and peak memory of one run.
pub struct Cost {
    pub gib_read: f64,
    pub cpu_seconds: f64,
    pub memory_mib: u64,
}

impl Cost {
    /// Runs a command and discards its standard output. It must exit with one of the
    /// `expected_statuses`. A log that the command may read entirely is first put in the page
    /// cache.
    pub fn of(command: &mut Command, store: &Store, expected_statuses: &[i32]) -> Result<Self> {
        const MAX_CACHED_BYTES: u64 = 4 << 30;
        let sizes = store.log.iter().map(|file| Ok(fs::metadata(file)?.len()));
        if sizes.sum::<Result<u64>>()? <= MAX_CACHED_BYTES {
            plain_read(&store.log)?;
        }
        let read_before = bytes_read()?;
        let cpu_before = usage::of_children()?.cpu_time;
        let (status, memory_kib) = wait_for_peak_memory(command.stdout(Stdio::null()).spawn()?)?;
        if status
            .code()
            .is_none_or(|code| !expected_statuses.contains(&code))
        {
            return Err(format!("{command:?} failed ({status})").into());
        }
        Ok(Self {
            gib_read: (bytes_read()? - read_before) / f64::from(1 << 30),
            cpu_seconds: (usage::of_children()?.cpu_time - cpu_before).as_secs_f64(),
            memory_mib: memory_kib.div_ceil(1024),
        })
    }

    /// Runs storescope on a store.
    pub fn of_storescope(storescope: &Path, arguments: &str, store: &Store) -> Result<Self> {
        let mut program = Command::new(storescope);
        program.args(arguments.split(' ')).arg(&store.folder);
        // Status 1 reports the losses of a damaged store.
        Self::of(program.stderr(Stdio::null()), store, &[0, 1])
    }

    /// Returns the median reads and CPU time of several runs, with their highest memory.
    pub fn typical(runs: &[Self]) -> Self {
        Self {
            gib_read: median(runs.iter().map(|run| run.gib_read).collect()),
            cpu_seconds: median(runs.iter().map(|run| run.cpu_seconds).collect()),
            memory_mib: runs.iter().map(|run| run.memory_mib).fold(0, u64::max),
        }
    }
}

impl fmt::Display for Cost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{:.1} CPU-seconds, {:.1} GiB read, {} MiB",
            self.cpu_seconds, self.gib_read, self.memory_mib
        )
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
