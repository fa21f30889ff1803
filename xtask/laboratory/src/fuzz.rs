//! `cargo xtask fuzz`: runs the real program on damaged stores of both brokers. No command may
//! crash, or exceed 5 CPU-seconds or 512 MiB.
//!
//! `fixtures::damage` applies the format-aware damage. If a command fails, its store is kept
//! and the command is printed.

use crate::{
    Result,
    cases::{
        case::{self, StoreFiles},
        damage::{SeededRng, damage},
        kafka_archive,
    },
    oracle::build_storescope,
    tally::Tally,
    usage, workspace,
};
use std::{
    fs,
    path::Path,
    process::{Command, ExitCode, Stdio},
    time::{Duration, SystemTime, UNIX_EPOCH},
};

/// The default number of damaged stores.
pub const DEFAULT_SEEDS: u32 = 10_000;

/// The options of `cargo xtask fuzz`.
#[derive(Debug, PartialEq)]
pub struct Options {
    pub seeds: u32,
    pub seed_base: Option<u64>,
}

const COMMANDS: [&str; 4] = ["recover", "check", "dump", "report"];
const MAX_CPU_TIME: Duration = Duration::from_secs(5);
const MAX_MEMORY_MIB: u64 = 512;

/// Damages one store for each seed, and runs every command on it.
pub fn run(options: &Options) -> Result<ExitCode> {
    let base = match options.seed_base {
        Some(base) => base,
        None => SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs() * 10_000,
    };
    println!(
        "{} seeds, starting at {base} (to repeat this run, add --seed-base {base})",
        options.seeds
    );
    let storescope = build_storescope("release")?;
    let folder = workspace::target_dir()?.join("fuzz");
    let stores = stores();
    let mut sum = Tally::default();
    let mut slowest = (Duration::ZERO, String::new());
    for seed in base..base + u64::from(options.seeds) {
        let mut rng = SeededRng::of_seed(seed);
        let mut store = rng.of(&stores).clone();
        damage(&mut store, &mut rng);
        let here = folder.join(seed.to_string());
        let _ = fs::remove_dir_all(&here);
        fs::create_dir_all(here.join("store"))?;
        store.write_to(&here.join("store"));
        let mut failed = false;
        for command in COMMANDS {
            let (took, fault) = run_command(&storescope, command, &here)?;
            if took > slowest.0 {
                slowest = (took, format!("{command} with seed {seed}"));
            }
            if let Some(fault) = fault {
                println!(
                    "{seed}: storescope {command} {}: {fault}",
                    here.join("store").display()
                );
                failed = true;
            }
        }
        if failed {
            sum += Tally::ONE_FAILED;
        } else {
            sum += Tally::ONE_PASSED;
            fs::remove_dir_all(&here)?;
        }
    }
    let largest = usage::of_children()?.peak_memory_mib;
    println!(
        "slowest: {:.1?}, {}; peak memory: {largest} MiB",
        slowest.0, slowest.1
    );
    println!("{sum}");
    Ok(if sum.failed == 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}

/// Returns the stores of all test cases under 1 MiB, from both brokers.
fn stores() -> Vec<StoreFiles> {
    let root = workspace::root();
    let rocketmq = case::all(&case::cases_folder(root));
    let kafka = ["0.8.2.2", "0.10.2.2", "2.8.2", "3.9.2", "4.4.0"];
    let kafka = kafka
        .iter()
        .flat_map(|release| kafka_archive::of_release(root, release));
    let rocketmq = rocketmq.iter().map(case::Case::store);
    let stores = rocketmq.chain(kafka.map(|case| case.unpacked));
    let bytes = |store: &StoreFiles| store.files.values().map(Vec::len).sum::<usize>();
    stores.filter(|store| bytes(store) < 1 << 20).collect()
}

/// Runs one command on the store in `folder`. Returns its CPU time and, if it failed, the reason.
fn run_command(
    storescope: &Path,
    command: &str,
    folder: &Path,
) -> Result<(Duration, Option<String>)> {
    let before = usage::of_children()?.cpu_time;
    // The shell enforces the limits. The CPU limit is doubled, so that a slow run can still finish
    // and report its time.
    let limits = format!(
        "ulimit -t {}; ulimit -v {}; exec \"$@\"",
        2 * MAX_CPU_TIME.as_secs(),
        MAX_MEMORY_MIB << 10
    );
    let mut shell = Command::new("sh");
    shell
        .args(["-c", &limits, "sh"])
        .arg(storescope)
        .arg(command)
        .arg(folder.join("store"));
    if command == "report" {
        shell
            .args(["--force", "-o"])
            .arg(folder.join("report.html"));
    }
    let output = shell
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .output()?;
    let took = usage::of_children()?.cpu_time.saturating_sub(before);
    let fault = match output.status.code() {
        None | Some(4..) => {
            let stderr = String::from_utf8_lossy(&output.stderr);
            Some(format!(
                "{}: {}",
                output.status,
                stderr.lines().next().unwrap_or_default()
            ))
        }
        Some(_) if took > MAX_CPU_TIME => Some(format!("took {took:.1?}")),
        Some(_) => None,
    };
    Ok((took, fault))
}
