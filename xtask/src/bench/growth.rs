//! Measures `recover` without `--broker`, on healthy and damaged logs of 1 and 10 GiB: its passes
//! over the log, its CPU time relative to a single recovery, its memory, and how the time grows
//! with the size. It can also measure the real brokers on the smaller stores.

use super::brokers::RealBroker;
use super::stores::{self, Store};
use super::{ROUNDS, cost::Cost, median};
use crate::Result;
use std::process::{Command, Stdio};
use std::{env, path::Path, path::PathBuf};

/// Names the program whose `offsets` is the baseline, such as an earlier release. By default it is
/// the measured program.
const BASELINE_VARIABLE: &str = "STORESCOPE_BASELINE";
const LARGE_GIB: u64 = 10;

/// The limits for one kind of store.
struct Targets {
    passes: f64,
    /// The CPU time relative to `offsets`.
    cpu_ratio: f64,
}

const HEALTHY: Targets = Targets {
    passes: 1.5,
    cpu_ratio: 2.0,
};
const DAMAGED: Targets = Targets {
    passes: 2.5,
    cpu_ratio: 4.0,
};

/// Prints the rows for both brokers.
pub fn run(storescope: &Path, with_broker: bool) -> Result<()> {
    type Generator = fn(u64) -> Result<Store>;
    let brokers: [(&str, Generator, RealBroker); 2] = [
        ("RocketMQ", stores::rocketmq, RealBroker::ROCKETMQ),
        ("Kafka", stores::kafka, RealBroker::KAFKA),
    ];
    for (broker, generate, real) in brokers {
        let healthy = [generate(1)?, generate(LARGE_GIB)?];
        let damaged = [
            stores::with_zeroed_page(&healthy[0])?,
            stores::with_zeroed_page(&healthy[1])?,
        ];
        for (state, [small, large], targets) in [
            ("healthy", healthy, HEALTHY),
            ("one page zeroed", damaged, DAMAGED),
        ] {
            let name = format!("{broker}, {state}");
            measure(&name, storescope, &small, &large, &targets)?;
            if with_broker {
                let seconds = real.cpu_seconds_per_gib(&small)?;
                let release = real.release;
                println!(
                    "| {name}: CPU-seconds of the real {release} for 1 GiB | {seconds:.2} | |"
                );
            }
        }
    }
    Ok(())
}

fn measure(
    name: &str,
    storescope: &Path,
    small: &Store,
    large: &Store,
    targets: &Targets,
) -> Result<()> {
    let baseline = env::var_os(BASELINE_VARIABLE).map_or_else(|| storescope.into(), PathBuf::from);
    let mut rounds = Vec::new();
    for _ in 0..ROUNDS {
        rounds.push(Round {
            baseline: run_once(&baseline, "offsets", small)?,
            small: run_once(storescope, "recover", small)?,
            large: run_once(storescope, "recover", large)?,
        });
    }
    let median_of = |figure: fn(&Round) -> f64| median(rounds.iter().map(figure).collect());
    let max_of = |figure: fn(&Round) -> u64| rounds.iter().map(figure).fold(0, u64::max);
    let passes = median_of(|round| round.small.gib_read) / small.gib;
    let seconds = median_of(|round| round.small.cpu_seconds);
    let ratio = median_of(|round| round.small.cpu_seconds / round.baseline.cpu_seconds);
    let growth = median_of(|round| round.large.cpu_seconds / round.small.cpu_seconds);
    let small_mib = max_of(|round| round.small.memory_mib);
    let large_mib = max_of(|round| round.large.memory_mib);
    println!(
        "| {name}: passes over 1 GiB | {passes:.1} | {} |",
        targets.passes
    );
    println!("| {name}: CPU-seconds for 1 GiB | {seconds:.2} | |");
    println!(
        "| {name}: CPU time relative to `offsets` | {ratio:.1}× | {}× |",
        targets.cpu_ratio
    );
    println!("| {name}: CPU time for {LARGE_GIB} GiB relative to 1 GiB | {growth:.1}× | 11× |");
    println!(
        "| {name}: memory for 1 and {LARGE_GIB} GiB | {small_mib} and {large_mib} MiB | 300 |"
    );
    Ok(())
}

/// Consecutive runs, which a slow period of the machine affects alike.
struct Round {
    baseline: Cost,
    small: Cost,
    large: Cost,
}

fn run_once(program: &Path, command: &str, store: &Store) -> Result<Cost> {
    let mut program = Command::new(program);
    program.arg(command).arg(&store.folder);
    // Status 1 reports the losses of a damaged store.
    Cost::of(program.stderr(Stdio::null()), store, &[0, 1])
}
