//! `cargo xtask matrix`: compares storescope with each published broker release, on the named
//! scenarios and on fresh seeds. Each release gets one line in a [`table`].
//!
//! Each broker's `release.rs` lists the releases that storescope calls tested.
//! `tests/recorded/src/releases.rs` checks them against the tables.

mod published;
mod table;

use crate::{
    Result,
    oracle::{self, Broker, Stores},
    program, workspace,
};
use serde_json::Value;
use std::{
    fs,
    path::Path,
    process::{Command, ExitCode},
    sync::Mutex,
    thread,
    time::Instant,
    vec,
};
use table::{Line, Table};

/// The default number of damaged stores for each release. With the oldest releases, up to a tenth
/// of them are skipped.
pub const DEFAULT_SEEDS: u32 = 115;

/// The options of `cargo xtask matrix`.
#[derive(Debug, PartialEq)]
pub struct Options {
    /// `None` selects both brokers.
    pub broker: Option<Broker>,
    /// An empty list selects all releases in the table.
    pub releases: Vec<String>,
    /// True selects the published releases that the table lacks.
    pub only_new: bool,
    pub seeds: u32,
}

/// Tests the selected releases in parallel, and updates their lines in the tables.
pub fn run(options: &Options) -> Result<ExitCode> {
    let releases = releases(options)?;
    if releases.is_empty() {
        println!("all published versions are listed");
        return Ok(ExitCode::SUCCESS);
    }
    let remaining = Mutex::new(releases.into_iter());
    // The task uses its own copy of the program, because a run takes an hour and other builds may
    // replace the original.
    let name = format!("matrix-storescope-{}", std::process::id());
    let storescope = workspace::target_dir()?.join(name);
    let built = program::named_or(|| oracle::build_storescope("test"))?;
    fs::copy(built, &storescope)?;
    let matrix = Matrix {
        storescope: &storescope,
        seeds: options.seeds,
        remaining,
        tables: Mutex::new(()),
    };
    // A real broker is idle half of the time. More jobs than this would starve it, and it would
    // seem to hang.
    let jobs = 2 * thread::available_parallelism().map_or(1, usize::from);
    let began = Instant::now();
    let all_agree = thread::scope(|scope| {
        let running: Vec<_> = (0..jobs).map(|_| scope.spawn(|| matrix.run())).collect();
        let ended = running.into_iter().map(|one| one.join().unwrap_or(false));
        ended.fold(true, |all, one| all & one)
    });
    fs::remove_file(&storescope)?;
    let seconds = began.elapsed().as_secs();
    println!("took {} min {} s", seconds / 60, seconds % 60);
    Ok(if all_agree {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}

/// Returns the releases that the options select.
fn releases(options: &Options) -> Result<Vec<(Broker, String)>> {
    let brokers = options
        .broker
        .map_or(Broker::ALL.to_vec(), |broker| vec![broker]);
    let mut releases = Vec::new();
    for broker in brokers {
        let of_broker = match options.releases.as_slice() {
            [] if options.only_new => Table::read(broker)?.unlisted(published::releases(broker)?),
            [] => Table::read(broker)?.releases().map(str::to_owned).collect(),
            named => named.to_vec(),
        };
        releases.extend(of_broker.into_iter().map(|release| (broker, release)));
    }
    Ok(releases)
}

/// The state that the threads of a run share.
struct Matrix<'m> {
    storescope: &'m Path,
    seeds: u32,
    remaining: Mutex<vec::IntoIter<(Broker, String)>>,
    /// A thread holds this lock while it updates a table.
    tables: Mutex<()>,
}

impl Matrix<'_> {
    /// Tests releases until none is left. Returns true if storescope agreed with all of them.
    fn run(&self) -> bool {
        let next = || self.remaining.lock().ok()?.next();
        let mut all_agree = true;
        while let Some((broker, release)) = next() {
            all_agree &= self.release(broker, &release).unwrap_or_else(|error| {
                eprintln!("{} {release}: {error}", broker.name());
                false
            });
        }
        all_agree
    }

    fn release(&self, broker: Broker, release: &str) -> Result<bool> {
        let line = test_release(self.storescope, broker, release, self.seeds)?;
        println!("{} {}", broker.name(), line.join("  "));
        let [_, _, _, differences, ..] = &line;
        let agrees = differences == "0";
        let _guard = self.tables.lock();
        // Read the table again, because other threads may have updated it.
        let mut table = Table::read(broker)?;
        table.put(line);
        table.write()?;
        Ok(agrees)
    }
}

fn test_release(storescope: &Path, broker: Broker, release: &str, seeds: u32) -> Result<Line> {
    let base = oracle::fresh_seed()?;
    let scratch = workspace::target_dir()?.join(format!("matrix-{}-{release}", broker.name()));
    let (mut cases, mut differences, mut rules) = (0, 0, None);
    for stores in [Stores::Named, Stores::Seeds(base, base + seeds.max(1) - 1)] {
        for one in broker.compare(storescope, release, stores, &scratch)? {
            cases += 1;
            if let Some(difference) = one.difference {
                differences += 1;
                println!("{release} {}: {difference}", one.name);
            }
            if rules.is_none() {
                let store = broker.store_in(&scratch.join(&one.name));
                rules = Some(rules_of(storescope, broker, release, &store)?);
            }
        }
    }
    fs::remove_dir_all(&scratch)?;
    let date = Command::new("date").args(["-u", "+%F"]).output()?.stdout;
    Ok([
        release.to_owned(),
        rules.unwrap_or_default(),
        cases.to_string(),
        differences.to_string(),
        String::from_utf8(date)?.trim().to_owned(),
        String::new(),
    ])
}

/// Returns the release whose rules storescope uses for `release`. The outcome of any store names
/// it.
fn rules_of(storescope: &Path, broker: Broker, release: &str, store: &Path) -> Result<String> {
    let mut recover = Command::new(storescope);
    recover.arg("recover").arg(store).arg("--json");
    recover.args(["--broker", &format!("{}-{release}", broker.name())]);
    let outcome: Value = serde_json::from_slice(&recover.output()?.stdout)?;
    let rules = outcome["broker"]["rulesOf"].as_str().unwrap_or(release);
    Ok(rules.to_owned())
}
