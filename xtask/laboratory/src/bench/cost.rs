//! Measures what one run of a program on a store costs.

use super::{median, plain_read, stores::Store, wait_for_peak_memory};
use crate::{Result, usage};
use std::process::{Command, Stdio};
use std::{fmt, fs, path::Path, time::Instant};

/// The reads, CPU time and peak memory of one run.
pub struct Cost {
    pub gib_read: f64,
    pub cpu_seconds: f64,
    pub elapsed_seconds: f64,
    pub memory_mib: u64,
}

impl Cost {
    /// Runs a command and discards its standard output. It must exit with one of the
    /// `expected_statuses`. The log is first put in the page cache, as far as that holds it.
    pub fn of(command: &mut Command, store: &Store, expected_statuses: &[i32]) -> Result<Self> {
        plain_read(&store.log)?;
        let started = Instant::now();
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
            elapsed_seconds: started.elapsed().as_secs_f64(),
            memory_mib: memory_kib.div_ceil(1024),
        })
    }

    /// Reads the log with `cat`.
    pub fn of_bare_read(store: &Store) -> Result<Self> {
        Self::of(Command::new("cat").args(&store.log), store, &[0])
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
            elapsed_seconds: median(runs.iter().map(|run| run.elapsed_seconds).collect()),
            memory_mib: runs.iter().map(|run| run.memory_mib).fold(0, u64::max),
        }
    }
}

impl fmt::Display for Cost {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{:.1} CPU-seconds in {:.1} s, {:.1} GiB read, {} MiB",
            self.cpu_seconds, self.elapsed_seconds, self.gib_read, self.memory_mib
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
