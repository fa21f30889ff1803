//! Measures the speed and peak memory of `storescope export` on 4 GiB of log, and of
//! `kafka-dump-log` on the same Kafka segments.

use super::{
    brokers::RealBroker,
    cost::Cost,
    stores::{self, Store},
};
use crate::Result;
use std::{path::Path, process::Command};

const MEMORY_LIMIT_MIB: u64 = 100;

/// Prints the rows of `storescope export` for both brokers, and those of `kafka-dump-log` if
/// `with_dump_log` is true.
pub fn run(storescope: &Path, with_dump_log: bool) -> Result<()> {
    let export = |broker: &str, store: &Store| -> Result<Cost> {
        let mut export = Command::new(storescope);
        let cost = Cost::of(export.arg("export").arg(&store.folder), store, &[0])?;
        let name = format!("{broker}, `export`");
        print_rows(&name, &cost, store, &MEMORY_LIMIT_MIB.to_string());
        Ok(cost)
    };
    export("RocketMQ", &stores::rocketmq(4)?)?;
    let kafka = stores::kafka(4)?;
    let exported = export("Kafka", &kafka)?;
    if with_dump_log {
        let dumped = Cost::of(&mut dump_log(&kafka)?, &kafka, &[0])?;
        let tool = format!("`kafka-dump-log` {}", RealBroker::KAFKA.release);
        print_rows(&format!("Kafka, {tool}"), &dumped, &kafka, "");
        let ratio = dumped.seconds / exported.seconds;
        println!("| Kafka, `export`: speed relative to {tool} | {ratio:.1} | |");
    }
    Ok(())
}

/// The speed is that at which the log was read, not that of the output.
fn print_rows(name: &str, cost: &Cost, store: &Store, memory_limit: &str) {
    let speed = store.gib * 1024.0 / cost.seconds;
    let cpu_seconds = cost.cpu_seconds / store.gib;
    let memory = cost.memory_mib;
    println!("| {name}: speed | {speed:.0} MiB/s | |");
    println!("| {name}: CPU-seconds per GiB | {cpu_seconds:.1} | |");
    println!("| {name}: memory | {memory} MiB | {memory_limit} |");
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
