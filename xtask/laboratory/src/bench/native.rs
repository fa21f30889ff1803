//! Measures each command, without `--broker`, on stores of 1 GiB that real brokers wrote.

use super::brokers::{RealBroker, Workload};
use super::cost::Cost;
use crate::{Result, oracle::Broker};
use std::path::Path;

pub const WORKLOAD: Workload = Workload {
    log_mib: 1020,
    partitions: 2000,
};

/// Measures each broker's own recovery, and each command once.
pub fn run(storescope: &Path) -> Result<()> {
    for broker in [Broker::RocketMq, Broker::Kafka] {
        let real = RealBroker::prepare(broker, WORKLOAD)?;
        let (name, crashed) = (&real.name, real.crashed_store()?);
        let seconds = real.recovery_cpu_seconds(&crashed)?;
        println!("| {name}, the broker's recovery | {seconds:.1} CPU-seconds | |");
        for command in ["recover", "offsets", "check", "export"] {
            let cost = Cost::of_storescope(storescope, command, &crashed)?;
            println!("| {name}, `{command}` | {cost} | |");
        }
    }
    Ok(())
}

/// Measures Kafka's own counterpart of `export`.
pub fn measure_dump_log() -> Result<()> {
    let real = RealBroker::prepare(Broker::Kafka, WORKLOAD)?;
    let store = real.crashed_store()?;
    let cost = Cost::of(&mut real.dump_log(&store)?, &store, &[0])?;
    println!("| {}, `kafka-dump-log` | {cost} | |", real.name);
    Ok(())
}
