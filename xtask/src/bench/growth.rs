//! Measures `recover` without `--broker`, on healthy and damaged logs of 1 and 10 GiB: its passes
//! over the log, its CPU time relative to a single recovery, its memory, and how the time grows
//! with the size.

use super::stores::{self, Store};
use super::{ROUNDS, median, wait_for_peak_memory};
use crate::{Result, usage};
use std::process::{Command, Stdio};
use std::{env, fs, path::Path, path::PathBuf};

/// Names the program whose `offsets` is the baseline, such as an earlier release. By default it is
/// the measured program.
const BASELINE_VARIABLE: &str = "STORESCOPE_BASELINE";
const LARGE_GIB: u64 = 10;

/// Prints the rows for both brokers.
pub fn run(storescope: &Path) -> Result<()> {
    type Make = fn(u64) -> Result<Store>;
    let baseline = env::var_os(BASELINE_VARIABLE).map_or_else(|| storescope.into(), PathBuf::from);
    let brokers: [(&str, Make); 2] = [("RocketMQ", stores::rocketmq), ("Kafka", stores::kafka)];
    for (broker, make) in brokers {
        let (small, large) = (make(1)?, make(LARGE_GIB)?);
        let name = format!("{broker}, healthy");
        measure(
            &name,
            [storescope, &baseline],
            [&small, &large],
            ["1.5", "2×"],
        )?;
        let small = stores::with_zeroed_page(&small)?;
        let large = stores::with_zeroed_page(&large)?;
        let name = format!("{broker}, one page zeroed");
        measure(
            &name,
            [storescope, &baseline],
            [&small, &large],
            ["2.5", "4×"],
        )?;
    }
    Ok(())
}

fn measure(
    name: &str,
    [storescope, baseline]: [&Path; 2],
    [small, large]: [&Store; 2],
    [max_passes, max_ratio]: [&str; 2],
) -> Result<()> {
    // The first run fills the page cache.
    let first = Cost::of(storescope, "recover", small)?;
    let (mut seconds, mut ratios) = (Vec::new(), Vec::new());
    for _ in 0..ROUNDS {
        let recover = Cost::of(storescope, "recover", small)?.cpu_seconds;
        ratios.push(recover / Cost::of(baseline, "offsets", small)?.cpu_seconds);
        seconds.push(recover);
    }
    let (seconds, ratio) = (median(seconds), median(ratios));
    Cost::of(storescope, "offsets", large)?;
    let grown = Cost::of(storescope, "recover", large)?;
    let (passes, growth) = (first.gib_read / small.gib, grown.cpu_seconds / seconds);
    let memory = (first.memory_mib, grown.memory_mib);
    println!("| {name}: passes over 1 GiB | {passes:.1} | {max_passes} |");
    println!("| {name}: CPU-seconds for 1 GiB | {seconds:.2} | |");
    println!("| {name}: CPU time relative to `offsets` | {ratio:.1}× | {max_ratio} |");
    println!("| {name}: CPU time for {LARGE_GIB} GiB relative to 1 GiB | {growth:.1}× | 11× |");
    println!(
        "| {name}: memory for 1 and {LARGE_GIB} GiB | {} and {} MiB | 300 |",
        memory.0, memory.1
    );
    Ok(())
}

/// What one run of a command costs.
struct Cost {
    gib_read: f64,
    cpu_seconds: f64,
    memory_mib: u64,
}

impl Cost {
    fn of(program: &Path, command: &str, store: &Store) -> Result<Self> {
        let (read_before, cpu_before) = (bytes_read()?, usage::of_children()?.cpu_time);
        let mut program = Command::new(program);
        program.arg(command).arg(&store.folder);
        program.stdout(Stdio::null()).stderr(Stdio::null());
        let (status, memory_kib) = wait_for_peak_memory(program.spawn()?)?;
        if !matches!(status.code(), Some(0 | 1)) {
            return Err(format!("storescope {command} failed ({status})").into());
        }
        Ok(Self {
            gib_read: (bytes_read()? - read_before) / f64::from(1 << 30),
            cpu_seconds: (usage::of_children()?.cpu_time - cpu_before).as_secs_f64(),
            memory_mib: memory_kib >> 10,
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
