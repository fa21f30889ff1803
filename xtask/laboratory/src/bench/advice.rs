//! Measures what the advice costs on stores of 1 and 10 GiB that real brokers wrote: on the command
//! line beside the broker's recovery, and in the page beside a bare read.

use super::brokers::{RealBroker, Workload};
use super::{ROUNDS, cost::Cost, in_browser, median, stores};
use crate::{Result, oracle::Broker};
use std::path::Path;

/// Prints the rows for both sizes of each broker's store.
pub fn run(storescope: &Path, with_page: bool) -> Result<()> {
    for (broker, log_mib) in [
        (Broker::RocketMq, 1020),
        (Broker::RocketMq, 10_750),
        (Broker::Kafka, 1020),
        (Broker::Kafka, 10_240),
    ] {
        let partitions = 24;
        let real = RealBroker::prepare(
            broker,
            Workload {
                log_mib,
                partitions,
            },
        )?;
        measure(
            storescope,
            &real,
            &format!("{}, {log_mib} MiB", real.name),
            with_page,
        )?;
    }
    Ok(())
}

/// The broker recovers only the undamaged store, because it stops reading a log at the damage.
fn measure(storescope: &Path, real: &RealBroker, name: &str, with_page: bool) -> Result<()> {
    let crashed = real.crashed_store()?;
    let damaged = stores::with_recent_zeroed_page(&crashed)?;
    let (mut of_broker, mut of_crashed, mut of_damaged) = (Vec::new(), Vec::new(), Vec::new());
    let mut of_guard = Vec::new();
    for _ in 0..ROUNDS {
        of_guard.push(Cost::of_storescope(storescope, "guard", &crashed)?);
        of_damaged.push(Cost::of_storescope(
            storescope,
            "recover --quick",
            &damaged,
        )?);
        of_broker.push(real.recovery_cpu_seconds(&crashed)?);
        of_crashed.push(Cost::of_storescope(
            storescope,
            "recover --quick",
            &crashed,
        )?);
    }
    let broker_seconds = median(of_broker);
    println!("| {name}, the broker's recovery | {broker_seconds:.1} CPU-seconds | |");
    let guard = Cost::typical(&of_guard);
    let (seconds, ratio) = (guard.cpu_seconds, guard.cpu_seconds / broker_seconds);
    println!("| {name}, after a crash: `guard` | {seconds:.1} CPU-seconds, {ratio:.2}× | 0.5× |");
    for (state, store, runs, limit) in [
        ("after a crash", crashed, of_crashed, 1),
        ("with one page zeroed", damaged, of_damaged, 2),
    ] {
        let (name, cost) = (format!("{name}, {state}"), Cost::typical(&runs));
        let ratio = cost.cpu_seconds / broker_seconds;
        println!("| {name}: `recover --quick` | {cost}, {ratio:.2}× | 300 MiB, {limit}× |");
        let complete = Cost::of_storescope(storescope, "recover", &store)?;
        println!("| {name}: `recover` | {complete} | |");
        let [seconds, gib] = [cost.cpu_seconds, cost.gib_read].map(|figure| figure.to_string());
        let arguments = [
            "advice".as_ref(),
            name.as_ref(),
            &*store.folder,
            seconds.as_ref(),
            gib.as_ref(),
        ];
        if with_page {
            in_browser(storescope, "bench", &arguments)?;
        }
    }
    Ok(())
}
