//! `cargo xtask live`: tests storescope's advice against whole brokers with real clients.
//!
//! xtask/laboratory/README.md describes the trials. The plan trials are in [`trial`] and
//! [`judge`], and the other kinds are in [`startup`], [`salvage`], [`power_cut`], [`fillers`],
//! [`lost_metadata`], [`mutations`] and [`ageing`].

mod admin;
mod ageing;
mod cluster;
mod cluster_advice;
mod damage;
mod disk;
mod events;
mod evidence;
mod explanation;
mod faults;
mod files;
mod fillers;
mod guard;
mod in_place;
mod java;
mod judge;
mod layout;
mod lost_metadata;
mod moments;
mod mutations;
mod operator;
mod options;
mod outcome;
mod power_cut;
mod prediction;
mod readers;
mod recorder;
mod recording;
mod records;
mod replicas;
mod report;
mod restart;
mod salvage;
mod sandbox;
mod settings;
mod size_limits;
mod startup;
mod table;
mod trial;

pub use java::{OPENED_PACKAGES, fetch_jars, javac};
pub use options::Options;
pub use readers::lint_go;

use crate::{Result, oracle, prerequisites, program, workspace};
use java::Installation;
use layout::Setup;
use options::Kind;
use readers::Readers;
use recorder::Tools;
use recording::Recording;
use salvage::resend;
use std::{
    collections::BTreeMap,
    path,
    process::ExitCode,
    sync::{
        OnceLock,
        atomic::{AtomicUsize, Ordering},
    },
    thread,
};

pub fn run(options: &Options) -> Result<ExitCode> {
    let first_seed = match options.seed_base {
        Some(seed) => seed,
        None => oracle::fresh_seed()?.next_multiple_of(options.kind.seeds_per_block()),
    };
    let trials = options.trials(first_seed)?;
    println!(
        "Trials: {} (repeat with --seed-base {first_seed})",
        trials.len()
    );
    // A host that cannot isolate the brokers should fail before anything is downloaded.
    sandbox::Sandbox::new()?;
    prerequisites::ensure_java()?;
    let storescope = program::named_or(|| oracle::build_storescope("test"))?;
    let work = match &options.work {
        Some(folder) => path::absolute(folder)?,
        None => workspace::target_dir()?.join("live"),
    };
    if options.kind == Kind::Metadata {
        let rows = lost_metadata::run(&storescope, &work, &trials, options.jobs)?;
        return Ok(exit_code(table::report(lost_metadata::HEADER, &rows)));
    }

    let setups: BTreeMap<String, &Setup> = trials
        .iter()
        .map(|(setup, _)| (setup.name(), setup))
        .collect();
    let setups: Vec<&Setup> = setups.into_values().collect();
    let lives = options.biographies(&trials)?;
    let upgrades = lives.iter().flat_map(|life| &life.upgraded);
    let mut installations = BTreeMap::new();
    for setup in upgrades.map(|it| &it.setup).chain(setups.iter().copied()) {
        installations.insert(setup.release_name(), Installation::prepare(&work, setup)?);
    }
    if options.kind == Kind::Ageing {
        let results = in_parallel(&lives, options.jobs, |life| {
            life.run(&storescope, &work, &installations)
        });
        return Ok(exit_code(ageing::report(&work, results)?));
    }
    let installed = |setup: &Setup| &installations[&setup.release_name()];
    let has_kafka = setups
        .iter()
        .any(|it| it.broker == oracle::Broker::Kafka && !it.is_old_kafka());
    if has_kafka && matches!(options.kind, Kind::Plans | Kind::Fillers) {
        Readers::in_folder(&work).install()?;
    }
    if matches!(
        options.kind,
        Kind::Plans | Kind::Resend | Kind::PowerCut | Kind::Mutations
    ) {
        for setup in &setups {
            installed(setup).fetch_tools(&setup.release)?;
        }
    }
    if options.kind == Kind::Fillers {
        let rows = in_parallel(&fillers::runs(&trials), options.jobs, |(setup, seeds)| {
            fillers::run(&storescope, &work, setup, installed(setup), seeds)
        });
        let rows = Vec::from_iter(rows.into_iter().flatten());
        return Ok(exit_code(table::report(fillers::HEADER, &rows)));
    }
    if matches!(options.kind, Kind::PowerCut | Kind::Unattended) {
        let header = match options.kind {
            Kind::PowerCut => power_cut::HEADER,
            _ => power_cut::unattended::HEADER,
        };
        let rows = power_cut::run(&storescope, &work, &installations, &trials, options.jobs)?;
        return Ok(exit_code(table::report(header, &rows)));
    }
    let tools = Tools {
        storescope: &storescope,
        power_failures: options.power_failures
            && matches!(options.kind, Kind::Plans | Kind::Mutations),
    };
    if options.kind == Kind::Mutations {
        let designs = options.designs(&trials)?;
        let rows = in_parallel(&designs, options.jobs, |(design, seeds)| {
            mutations::run(tools, &work, design, installed(&design.setup), seeds)
        });
        let rows = Vec::from_iter(rows.into_iter().flatten());
        return Ok(exit_code(table::report(mutations::HEADER, &rows)));
    }
    if options.kind == Kind::Startup {
        for setup in &setups {
            startup::prepare(&work, setup, installed(setup), tools)?;
        }
        let rows = in_parallel(&trials, options.jobs, |(setup, seed)| {
            startup::run(&storescope, &work, setup, installed(setup), *seed)
        });
        return Ok(exit_code(table::report(startup::HEADER, &rows)));
    }
    let recorded = in_parallel(&setups, options.jobs, |setup| {
        Recording::load_or_record(&work, setup, installed(setup), tools)
            .map_err(|error| format!("cannot record {}: {error}", setup.name()))
    });
    let recordings: BTreeMap<_, _> = setups.iter().map(|it| it.name()).zip(recorded).collect();
    // A recording that has failed fails its own trials, and the others still run.
    let recording_of = |setup: &Setup| recordings[&setup.name()].as_ref();

    Ok(exit_code(match options.kind {
        Kind::Resend => {
            let rows = in_parallel(&trials, options.jobs, |(setup, seed)| {
                match recording_of(setup) {
                    Ok(recording) => resend::run(&storescope, recording, *seed),
                    Err(error) => {
                        table::Row::of(setup, *seed, &work, |_| Err(error.as_str().into()))
                    }
                }
            });
            table::report(resend::HEADER, &rows)
        }
        _ => report::print(&in_parallel(&trials, options.jobs, |(setup, seed)| {
            let mut verdict = match recording_of(setup) {
                Ok(recording) => trial::run(&storescope, recording, *seed),
                Err(error) => {
                    let mut verdict = report::Verdict::new(setup, *seed, 0, &work);
                    verdict.error = Some(error.clone());
                    verdict
                }
            };
            verdict.repeat = options.to_repeat(setup, *seed);
            eprintln!("{}", verdict.describe());
            verdict
        })),
    }))
}

fn exit_code(passed: bool) -> ExitCode {
    if passed {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

/// Runs Checkstyle on the clients, and compiles them with every warning as an error.
pub fn lint() -> Result<()> {
    prerequisites::ensure_java()?;
    let work = workspace::target_dir()?.join("live");
    let output = format!("-Dlint.output={}", work.join("checkstyle").display());
    workspace::run(java::maven().args([&output, "checkstyle:check"]))?;
    for setup in options::oldest_setups() {
        Installation::prepare(&work, &setup)?;
    }
    lost_metadata::compile_client(&work).map(drop)
}

/// Runs ruff and mypy on the client that uses kafka-python.
pub fn lint_python() -> Result<()> {
    Readers::in_folder(&workspace::target_dir()?.join("live")).lint_python()
}

/// Runs Cppcheck on the library that shifts a broker's clock.
pub fn lint_c() -> Result<()> {
    let cppcheck = prerequisites::ensure_program("cppcheck", &["cppcheck"])?;
    let mut command = std::process::Command::new(cppcheck);
    command.args([
        "--enable=warning,portability",
        "--error-exitcode=1",
        "--quiet",
    ]);
    workspace::run(command.arg(java::sources().join("clock.c")))
}

/// Applies `task` to every item on `jobs` threads and returns the results in order.
fn in_parallel<'a, T: Sync, R: Send + Sync>(
    items: &'a [T],
    jobs: usize,
    task: impl Fn(&'a T) -> R + Sync,
) -> Vec<R> {
    let next = AtomicUsize::new(0);
    let results: Vec<OnceLock<R>> = items.iter().map(|_| OnceLock::new()).collect();
    thread::scope(|scope| {
        for _ in 0..jobs.min(items.len()) {
            scope.spawn(|| {
                loop {
                    let index = next.fetch_add(1, Ordering::Relaxed);
                    let Some(item) = items.get(index) else { break };
                    results[index].get_or_init(|| task(item));
                }
            });
        }
    });
    results
        .into_iter()
        .filter_map(OnceLock::into_inner)
        .collect()
}
