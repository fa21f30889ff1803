//! `cargo xtask oracle`: recovers randomly damaged stores with the real broker and with storescope,
//! and compares the results.
//!
//! A store on which they differ is kept, so that it can become a test case. This task needs Java
//! and Maven.

use crate::{Result, oracle_kafka, oracle_rocketmq, tally::Tally, workspace};
use std::{
    fs,
    path::{Path, PathBuf},
    process::ExitCode,
    time::{SystemTime, UNIX_EPOCH},
};

/// The default number of damaged stores.
pub const DEFAULT_SEEDS: u32 = 50;

/// The options of `cargo xtask oracle`.
#[derive(Debug, PartialEq)]
pub struct Options {
    pub broker: Broker,
    pub release: Option<String>,
    pub seeds: u32,
    pub seed_base: Option<u32>,
}

/// One of the supported brokers.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Broker {
    RocketMq,
    Kafka,
}

/// The stores that the Java harness creates and recovers with the real broker.
#[derive(Clone, Copy, Debug)]
pub enum Stores {
    /// The named scenarios.
    Named,
    /// One randomly damaged store for each seed in an inclusive range.
    Seeds(u32, u32),
}

/// The result of recovering one store with both the real broker and storescope.
pub struct Comparison {
    pub name: String,
    pub difference: Option<String>,
}

impl Broker {
    /// Both brokers.
    pub const ALL: [Self; 2] = [Self::RocketMq, Self::Kafka];

    /// Parses the value of `--broker`.
    pub fn named(word: Option<&str>) -> Result<Self> {
        match word {
            Some("rocketmq") => Ok(Self::RocketMq),
            Some("kafka") => Ok(Self::Kafka),
            _ => Err("--broker must be rocketmq or kafka".into()),
        }
    }

    /// Returns the broker's name on the command line, such as `rocketmq`.
    pub fn name(self) -> &'static str {
        match self {
            Self::RocketMq => "rocketmq",
            Self::Kafka => "kafka",
        }
    }

    /// Returns the path of the store in a case's directory.
    pub fn store_in(self, case: &Path) -> PathBuf {
        case.join(match self {
            Self::RocketMq => "store.tar.zst",
            Self::Kafka => "store",
        })
    }

    /// Creates the stores in subdirectories of `folder`, recovers each with the real broker and
    /// with storescope, and compares the results.
    pub fn compare(
        self,
        storescope: &Path,
        release: &str,
        stores: Stores,
        folder: &Path,
    ) -> Result<Vec<Comparison>> {
        if folder.exists() {
            fs::remove_dir_all(folder)?;
        }
        match self {
            Self::RocketMq => oracle_rocketmq::compare(storescope, release, stores, folder),
            Self::Kafka => oracle_kafka::compare(storescope, release, stores, folder),
        }
    }
}

/// Lower seeds are reserved for the cases in the repository.
const FIRST_FRESH_SEED: u32 = 10_000;

/// Compares one store for each seed, and reduces and keeps those that differ.
pub fn run(options: &Options) -> Result<ExitCode> {
    let base = match options.seed_base {
        Some(base) => base,
        None => fresh_seed()?,
    };
    let last = base + options.seeds.saturating_sub(1);
    let broker = options.broker;
    let release = options.release.as_deref().unwrap_or(match broker {
        Broker::RocketMq => "4.9.3",
        Broker::Kafka => "3.9.2",
    });
    println!(
        "{} {release}, seeds {base} to {last} (to repeat this run, add --seed-base {base})",
        broker.name()
    );
    let storescope = build_storescope("test")?;
    let scratch =
        workspace::target_dir()?.join(format!("oracle-{}-{release}-{base}", broker.name()));
    let mut sum = Tally::default();
    for one in broker.compare(&storescope, release, Stores::Seeds(base, last), &scratch)? {
        let Some(difference) = one.difference else {
            sum += Tally::ONE_PASSED;
            continue;
        };
        sum += Tally::ONE_FAILED;
        println!("{}: {difference}", one.name);
        let made = scratch.join(&one.name);
        let kept = match broker {
            Broker::RocketMq => oracle_rocketmq::reduce_and_keep(&storescope, release, &made)?,
            Broker::Kafka => oracle_kafka::reduce_and_keep(&storescope, release, &made)?,
        };
        println!("    the reduced case is in {}", kept.display());
    }
    fs::remove_dir_all(&scratch)?;
    println!("{sum}");
    Ok(if sum.failed == 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}

/// Returns a seed that depends on the clock and that no case in the repository uses.
pub fn fresh_seed() -> Result<u32> {
    let now = SystemTime::now().duration_since(UNIX_EPOCH)?;
    Ok(FIRST_FRESH_SEED + u32::try_from(now.as_millis() % 1_000_000_000)?)
}

/// Builds the command-line program with a Cargo profile, and returns its path. `test` shares its
/// output with the tests, and `release` runs fastest.
pub fn build_storescope(profile: &str) -> Result<PathBuf> {
    let mut cargo = workspace::cargo()?;
    cargo.args(["build", "--locked", "--profile", profile]);
    workspace::run(cargo.args(["--package", "storescope", "--bin", "storescope"]))?;
    Ok(workspace::target_dir()?
        .join(workspace::folder_of(profile))
        .join(format!("storescope{}", std::env::consts::EXE_SUFFIX)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fresh_seeds_do_not_overlap_those_of_the_kept_cases() -> Result<()> {
        assert!(fresh_seed()? >= FIRST_FRESH_SEED);
        Ok(())
    }
}
