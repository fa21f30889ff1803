//! Measures what the advice costs on stores of 1 and 10 GiB that real brokers wrote: on the command
//! line beside the broker's recovery and a bare read, and in the page beside a bare read.

use super::brokers::{RealBroker, Workload};
use super::stores::{self, Store};
use super::{ROUNDS, cost::Cost, in_browser, median, plain_read};
use crate::{Result, oracle::Broker, workspace};
use std::{fs, path::Path};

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
    let run = |arguments, store| Cost::of_storescope(storescope, arguments, store);
    let rows: [(&str, &dyn Fn() -> Result<Cost>); 7] = [
        ("a bare read", &|| Cost::of_bare_read(&crashed)),
        ("`guard`", &|| run("guard", &crashed)),
        ("`recover`", &|| run("recover", &crashed)),
        ("one page zeroed, `recover`", &|| run("recover", &damaged)),
        ("one page zeroed, `losses --after-repair`", &|| {
            run("losses --after-repair", &damaged)
        }),
        ("one page zeroed, `export --lost --after-repair`", &|| {
            run("export --lost --after-repair", &damaged)
        }),
        ("one page zeroed, `repair --in-place`", &|| {
            repair_and_revert(storescope, &damaged)
        }),
    ];
    let (mut of_broker, mut runs) = (Vec::new(), rows.map(|_| Vec::new()));
    for _ in 0..ROUNDS {
        plain_read(&crashed.log)?;
        of_broker.push(real.recovery_cpu_seconds(&crashed)?);
        for ((_, measure), runs) in rows.iter().zip(&mut runs) {
            runs.push(measure()?);
        }
    }
    let (broker, costs) = (median(of_broker), runs.map(|runs| Cost::typical(&runs)));
    let [bare_read, ..] = costs.each_ref().map(|cost| cost.cpu_seconds);
    println!("| {name}: the broker's recovery | {broker:.1} CPU-seconds | |");
    for ((label, _), cost) in rows.iter().zip(costs) {
        let [to_broker, to_read] = [broker, bare_read].map(|other| cost.cpu_seconds / other);
        println!(
            "| {name}: {label} | {cost}, {to_broker:.2}× the broker, {to_read:.2}× a bare read | |"
        );
    }
    for (state, store) in [("undamaged", crashed), ("one page zeroed", damaged)] {
        let (name, gib) = (format!("{name}, {state}"), real.log_gib().to_string());
        if with_page {
            let arguments = [
                "advice".as_ref(),
                name.as_ref(),
                &*store.folder,
                gib.as_ref(),
            ];
            in_browser(storescope, "bench", &arguments)?;
        }
    }
    Ok(())
}

/// Measures the repair of the only copy, and then restores the damage.
fn repair_and_revert(storescope: &Path, store: &Store) -> Result<Cost> {
    let incident = workspace::target_dir()?.join("bench/incident");
    let run = |options: &str| {
        let mut program = std::process::Command::new(storescope);
        program
            .arg("repair")
            .arg(&store.folder)
            .args(options.split(' '))
            .arg(&incident);
        Cost::of(&mut program, store, &[0, 1])
    };
    let cost = run("--replicas 1 --in-place --incident")?;
    run("--revert")?;
    fs::remove_dir_all(&incident)?;
    Ok(cost)
}
