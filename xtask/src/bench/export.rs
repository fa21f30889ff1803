//! Measures the speed and peak memory of `storescope export` on 4 GiB of log, and of
//! `kafka-dump-log` on the same Kafka segments.

use super::{
    brokers::RealBroker,
    plain_read,
    stores::{self, Store},
    wait_for_peak_memory,
};
use crate::{Result, usage};
use std::{
    path::Path,
    process::{Command, Stdio},
    time::Instant,
};

const MEMORY_LIMIT_MIB: u64 = 100;

/// The result of one run.
struct Measurement {
    /// The speed at which the log was read, not that of the output.
    mib_per_second: f64,
    cpu_seconds_per_gib: f64,
    peak_memory_mib: u64,
}

/// Prints the rows of `storescope export` for both brokers, and those of `kafka-dump-log` if
/// `with_dump_log` is true.
pub fn run(storescope: &Path, with_dump_log: bool) -> Result<()> {
    let export = |broker: &str, store: &Store| -> Result<Measurement> {
        let mut export = Command::new(storescope);
        let measurement = measure(export.arg("export").arg(&store.folder), store)?;
        measurement.print(
            &format!("{broker}, `export`"),
            &MEMORY_LIMIT_MIB.to_string(),
        );
        Ok(measurement)
    };
    export("RocketMQ", &stores::rocketmq(4)?)?;
    let kafka = stores::kafka(4)?;
    let exported = export("Kafka", &kafka)?;
    if with_dump_log {
        let dumped = measure(&mut dump_log(&kafka)?, &kafka)?;
        let tool = format!("`kafka-dump-log` {}", RealBroker::KAFKA.release);
        dumped.print(&format!("Kafka, {tool}"), "");
        let ratio = exported.mib_per_second / dumped.mib_per_second;
        println!("| Kafka, `export`: speed relative to {tool} | {ratio:.1} | |");
    }
    Ok(())
}

impl Measurement {
    fn print(&self, name: &str, memory_limit: &str) {
        println!("| {name}: speed | {:.0} MiB/s | |", self.mib_per_second);
        println!(
            "| {name}: CPU-seconds per GiB | {:.1} | |",
            self.cpu_seconds_per_gib
        );
        println!(
            "| {name}: memory | {} MiB | {memory_limit} |",
            self.peak_memory_mib
        );
    }
}

/// Runs a command once, with the log in the page cache and its standard output discarded.
fn measure(command: &mut Command, store: &Store) -> Result<Measurement> {
    plain_read(&store.log)?;
    let cpu_before = usage::of_children()?.cpu_time;
    let start = Instant::now();
    let (status, peak_kib) = wait_for_peak_memory(command.stdout(Stdio::null()).spawn()?)?;
    if !status.success() {
        return Err(format!("{command:?} failed ({status})").into());
    }
    let cpu_time = usage::of_children()?.cpu_time - cpu_before;
    Ok(Measurement {
        cpu_seconds_per_gib: cpu_time.as_secs_f64() / store.gib,
        mib_per_second: store.gib * 1024.0 / start.elapsed().as_secs_f64(),
        peak_memory_mib: peak_kib.div_ceil(1024),
    })
}

/// Returns the command that `kafka-dump-log.sh` runs to print every record of the store's segments.
fn dump_log(store: &Store) -> Result<Command> {
    let segments = store
        .log
        .iter()
        .filter(|file| file.extension().is_some_and(|extension| extension == "log"));
    let segments: Vec<_> = segments.map(|file| file.to_string_lossy()).collect();
    let mut java = Command::new("java");
    // These are the default heap size and collector of `kafka-run-class.sh`.
    java.args(["-Xmx256M", "-XX:+UseG1GC", "-cp"]);
    java.arg(RealBroker::kafka_jars()?.join("*"));
    java.args([
        "kafka.tools.DumpLogSegments",
        "--deep-iteration",
        "--print-data-log",
    ]);
    java.args(["--files", &segments.join(",")]);
    Ok(java)
}
