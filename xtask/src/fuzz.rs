//! `cargo xtask fuzz`: damaged stores of both brokers through the real command line, each held to 5 seconds of a processor and 512 MiB.
//!
//! The damage knows the formats: `tests/support/damage.rs`. A store on which a command fails is kept, with the call that shows it.

use crate::{
    Result,
    cases::{
        case::{self, Unpacked},
        damage::{Dice, damage},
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

#[derive(Debug, PartialEq)]
pub struct Asked {
    seeds: u64,
    seed_base: Option<u64>,
}

impl Default for Asked {
    fn default() -> Self {
        Self {
            seeds: 10_000,
            seed_base: None,
        }
    }
}

impl Asked {
    pub fn takes(&self, option: &str) -> bool {
        ["--seeds", "--seed-base"].contains(&option)
    }

    pub fn set(&mut self, option: &str, value: Option<&str>) -> Result<()> {
        let value = value.ok_or_else(|| format!("{option} wants a value"))?;
        match option {
            "--seeds" => self.seeds = value.parse()?,
            _ => self.seed_base = Some(value.parse()?),
        }
        Ok(())
    }
}

const COMMANDS: [&str; 4] = ["recover", "check", "dump", "report"];
const LONGEST: Duration = Duration::from_secs(5);
const MOST_MIB: u64 = 512;

pub fn run(asked: &Asked) -> Result<ExitCode> {
    let base = match asked.seed_base {
        Some(base) => base,
        None => SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs() * 10_000,
    };
    println!(
        "{} seeds from {base} on (again: --seed-base {base})",
        asked.seeds
    );
    let storescope = build_storescope("release")?;
    let folder = workspace::target_dir()?.join("fuzz");
    let stores = stores();
    let mut sum = Tally::default();
    let mut slowest = (Duration::ZERO, String::new());
    for seed in base..base + asked.seeds {
        let mut dice = Dice::of_seed(seed);
        let mut store = dice.of(&stores).clone();
        damage(&mut store, &mut dice);
        let here = folder.join(seed.to_string());
        let _ = fs::remove_dir_all(&here);
        fs::create_dir_all(here.join("store"))?;
        store.write_to(&here.join("store"));
        let mut failed = false;
        for command in COMMANDS {
            let (took, fault) = call(&storescope, command, &here)?;
            if took > slowest.0 {
                slowest = (took, format!("{command} of {seed}"));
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
        "slowest: {:.1?}, {}; largest: {largest} MiB",
        slowest.0, slowest.1
    );
    println!("{sum}");
    Ok(if sum.failed == 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}

/// Every case of the tests that is small, from both brokers.
fn stores() -> Vec<Unpacked> {
    let root = workspace::root();
    let rocketmq = case::all(&case::cases_folder(root));
    let kafka = ["0.8.2.2", "0.10.2.2", "2.8.2", "3.9.2", "4.4.0"];
    let kafka = kafka
        .iter()
        .flat_map(|release| kafka_archive::of_release(root, release));
    let rocketmq = rocketmq.iter().map(case::Case::store);
    let stores = rocketmq.chain(kafka.map(|case| case.unpacked));
    let bytes = |store: &Unpacked| store.files.values().map(Vec::len).sum::<usize>();
    stores.filter(|store| bytes(store) < 1 << 20).collect()
}

/// How long a processor worked for it, and what went wrong.
fn call(storescope: &Path, command: &str, folder: &Path) -> Result<(Duration, Option<String>)> {
    let before = usage::of_children()?.cpu_time;
    // The limits are the shell's: twice the time, so that there is a figure, and no more memory than that.
    let limits = format!(
        "ulimit -t {}; ulimit -v {}; exec \"$@\"",
        2 * LONGEST.as_secs(),
        MOST_MIB << 10
    );
    let mut call = Command::new("sh");
    call.args(["-c", &limits, "sh"])
        .arg(storescope)
        .arg(command)
        .arg(folder.join("store"));
    if command == "report" {
        call.arg("-o").arg(folder.join("report.html"));
    }
    let done = call.stdout(Stdio::null()).stderr(Stdio::piped()).output()?;
    let took = usage::of_children()?.cpu_time.saturating_sub(before);
    let fault = match done.status.code() {
        None | Some(4..) => {
            let said = String::from_utf8_lossy(&done.stderr);
            Some(format!(
                "{}: {}",
                done.status,
                said.lines().next().unwrap_or_default()
            ))
        }
        Some(_) if took > LONGEST => Some(format!("took {took:.1?}")),
        Some(_) => None,
    };
    Ok((took, fault))
}
