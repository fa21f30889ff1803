//! `cargo xtask bench`: measures storescope and prints a Markdown table.
//!
//! Speeds are ratios where possible, so that results from different machines can be compared. The
//! two sides of a ratio run alternately, so that a slow period of the machine affects both.
//!
//! | module | contents |
//! |---|---|
//! | [`stores`] | Generates the stores, deterministically and only once. |
//! | [`cost`] | Measures one run of a program. |
//! | [`growth`] | Measures `recover` on healthy and damaged logs of 1 and 10 GiB. |
//! | [`brokers`] | Runs the real brokers on the same stores. |
//! | [`export`] | Measures `storescope export` and `kafka-dump-log`. |

mod brokers;
mod cost;
mod export;
mod growth;
mod stores;

use crate::{Result, program, texts, usage, workspace};
use brokers::RealBroker;
use std::{
    env,
    fs::{self, File},
    io::{self, BufRead, BufReader, Read},
    path::{Path, PathBuf},
    process::{Child, Command, ExitCode, ExitStatus, Stdio},
    thread,
    time::{Duration, Instant},
};
use stores::Store;

const ROUNDS: usize = 5;

/// The options of `cargo xtask bench`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Options {
    pub only: Option<Group>,
    pub with_broker: bool,
}

/// A group of measurements that `--only` can select.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Group {
    /// The command line on 4 GiB of log.
    Native,
    /// `export` on 4 GiB of log, and `kafka-dump-log` on the same segments.
    Export,
    /// `recover` without `--broker` on 1 and 10 GiB of log, healthy and damaged.
    Growth,
    /// A real broker's store with default file sizes, dropped on the page.
    Incident,
    /// The time to the preview and the peak memory on 20 and 64 GiB of log.
    Large,
    /// 2,000 partitions with 38,000 files, and 2,000 queues: the command line, `open`, and the
    /// page.
    Many,
    /// The page on the same 4 GiB of log.
    Browser,
    /// Frame times in a table of a million rows and in a long timeline.
    Frames,
    /// The time from an edit in the crash lab to its outcome.
    Lab,
}

impl Group {
    /// All groups, in the order in which they run.
    pub const ALL: [Self; 9] = [
        Self::Native,
        Self::Export,
        Self::Growth,
        Self::Incident,
        Self::Large,
        Self::Many,
        Self::Browser,
        Self::Frames,
        Self::Lab,
    ];

    /// Returns the name that selects the group.
    pub fn name(self) -> &'static str {
        match self {
            Self::Native => "native",
            Self::Export => "export",
            Self::Growth => "growth",
            Self::Incident => "incident",
            Self::Large => "large",
            Self::Many => "many",
            Self::Browser => "browser",
            Self::Frames => "frames",
            Self::Lab => "lab",
        }
    }

    fn run(self, storescope: &Path, options: Options) -> Result<()> {
        match self {
            Self::Native => measure_commands(storescope, options.with_broker),
            Self::Export => export::run(
                storescope,
                options.with_broker || options.only == Some(self),
            ),
            Self::Growth => growth::run(storescope, options.with_broker),
            Self::Incident => in_browser(
                storescope,
                "bench",
                &["incident".as_ref(), &stores::incident()?],
            ),
            Self::Large => measure_large_stores(storescope),
            Self::Many => measure_many_files(storescope),
            Self::Browser => measure_page(storescope),
            Self::Frames => {
                let stores = [
                    stores::rocketmq(1)?.folder,
                    stores::rocketmq_corrupt()?.folder,
                    stores::many_partitions(2000)?,
                    stores::many_steps(1_000_000)?,
                ];
                in_browser(
                    storescope,
                    "bench_frames",
                    &stores.each_ref().map(PathBuf::as_path),
                )
            }
            Self::Lab => in_browser(storescope, "bench_lab", &[]),
        }
    }
}

/// Runs the selected measurements and prints their table.
pub fn run(options: Options) -> Result<ExitCode> {
    // Measure the released program and page. If `$STORESCOPE` names a program, the page in `dist/`
    // is used without a rebuild.
    let storescope = program::named_or(program::build)?;
    println!("| | measured | target |\n|---|---|---|");
    for group in Group::ALL {
        if options.only.is_none_or(|only| only == group) {
            group.run(&storescope, options)?;
        }
    }
    Ok(ExitCode::SUCCESS)
}

fn in_browser(storescope: &Path, program: &str, arguments: &[&Path]) -> Result<()> {
    let mut browser = workspace::cargo()?;
    browser.args(["run", "--quiet", "--locked", "--package", "e2e"]);
    browser.args(["--bin", program, "--"]).args(arguments);
    browser.env("PAGE_BUILT_BY", env::current_exe()?);
    browser.env("STORESCOPE", storescope);
    workspace::run(&mut browser)
}

/// Compares each command with a plain read of the same log.
fn measure_commands(storescope: &Path, with_broker: bool) -> Result<()> {
    let intact = stores::rocketmq(4)?;
    let (bare, corrupt) = (
        stores::without_queues(&intact)?,
        stores::rocketmq_corrupt()?,
    );
    let kafka = stores::kafka(4)?;
    let rows = |name: &str, store: &Store, arguments: &str, target: [&str; 2]| -> Result<f64> {
        let (ratio, cpu) = compare_with_plain_read(storescope, store, arguments)?;
        println!(
            "| {name}: speed relative to a plain read | {ratio:.2} | {} |",
            target[0]
        );
        println!("| {name}: CPU-seconds per GiB | {cpu:.2} | {} |", target[1]);
        Ok(cpu)
    };
    for (name, store, real, target, times) in [
        (
            "RocketMQ, with queues, without index",
            &intact,
            RealBroker::WITHOUT_INDEX,
            ["0.6", "0.4"],
            2.5,
        ),
        (
            "RocketMQ, all rebuilt",
            &bare,
            RealBroker::ROCKETMQ,
            ["", ""],
            2.0,
        ),
        ("Kafka", &kafka, RealBroker::KAFKA, ["0.6", "0.4"], 1.5),
    ] {
        let cpu = rows(name, store, &real.arguments("recover"), target)?;
        if with_broker {
            let (release, ratio) = (real.release, real.cpu_seconds_per_gib(store)? / cpu);
            println!(
                "| {name}: speed per CPU-second relative to the real {release} | {ratio:.1} | {times} |"
            );
        }
    }
    let kafka_corrupt = stores::kafka_corrupt()?;
    for (broker, real, intact, corrupt) in [
        ("RocketMQ", RealBroker::ROCKETMQ, &intact, &corrupt),
        ("Kafka", RealBroker::KAFKA, &kafka, &kafka_corrupt),
    ] {
        for (name, store, command) in [
            ("`check`", intact, "check"),
            ("`losses`, none", intact, "losses"),
            ("`losses`, a million truncated", corrupt, "losses"),
            ("`plan` that saves them", corrupt, "plan"),
        ] {
            rows(
                &format!("{broker}, {name}"),
                store,
                &real.arguments(command),
                ["", ""],
            )?;
        }
    }
    Ok(())
}

/// Returns a command's speed relative to a plain read, and its CPU-seconds per GiB.
fn compare_with_plain_read(
    storescope: &Path,
    store: &Store,
    arguments: &str,
) -> Result<(f64, f64)> {
    let (mut ratios, mut cpu) = (Vec::new(), Vec::new());
    for _ in 0..ROUNDS {
        // The first read fills the page cache.
        plain_read(&store.log)?;
        let read = time(|| plain_read(&store.log))?;
        let before = usage::of_children()?.cpu_time;
        let done = time(|| run_storescope(storescope, arguments, &store.folder))?;
        ratios.push(read.div_duration_f64(done));
        cpu.push((usage::of_children()?.cpu_time - before).as_secs_f64() / store.gib);
    }
    Ok((median(ratios), median(cpu)))
}

fn run_storescope(storescope: &Path, arguments: &str, store: &Path) -> Result<()> {
    let mut program = Command::new(storescope);
    program.args(arguments.split_whitespace()).arg(store);
    program.stdout(Stdio::null()).stderr(Stdio::null());
    match program.status()?.code() {
        Some(0 | 1) => Ok(()),
        code => Err(format!("storescope {arguments} failed with exit status {code:?}").into()),
    }
}

fn measure_page(storescope: &Path) -> Result<()> {
    let (rocketmq, kafka) = (stores::rocketmq(4)?, stores::kafka(4)?);
    for (name, store, real) in [
        (
            "RocketMQ, with queues, without index",
            &rocketmq,
            RealBroker::WITHOUT_INDEX,
        ),
        ("RocketMQ, index rebuilt", &rocketmq, RealBroker::ROCKETMQ),
        ("Kafka", &kafka, RealBroker::KAFKA),
    ] {
        plain_read(&store.log)?;
        let (name, settings) = (name.as_ref(), real.settings().as_ref());
        in_browser(
            storescope,
            "bench",
            &["log".as_ref(), name, &store.folder, settings],
        )?;
    }
    Ok(())
}

/// Measures very large stores, in which recovery rebuilds all queues and the index.
fn measure_large_stores(storescope: &Path) -> Result<()> {
    let program = |arguments: &str, store: &Path| {
        let mut program = Command::new(storescope);
        program.args(arguments.split_whitespace()).arg(store);
        program.stdout(Stdio::null()).stderr(Stdio::null());
        program
    };
    let recover = RealBroker::ROCKETMQ.arguments("recover");

    let last_line = longest_literal("foreseen.reads")?;
    let mut child = program(&recover, &stores::sparse_log(20)?)
        .arg("--verbose")
        .stderr(Stdio::piped())
        .spawn()?;
    let start = Instant::now();
    let mut preview = BufReader::new(child.stderr.take().ok_or("no output")?).lines();
    // The last line of the preview says how much the broker will read. The scan starts after it.
    let is_last =
        |line: &io::Result<String>| line.as_ref().is_ok_and(|line| line.contains(&last_line));
    preview
        .find(is_last)
        .ok_or("storescope printed no preview")??;
    let (took, read) = (start.elapsed(), proc_value(&child, "io", "rchar:")?);
    child.kill()?;
    child.wait()?;
    let (took, read) = (took.as_millis(), read >> 10);
    println!("| 20 GiB: time to the preview | {took} ms | 500 |");
    println!("| 20 GiB: read until then | {read} KiB | 32 MiB |");

    let (small, corrupt) = (stores::small_messages(4)?, stores::kafka_corrupt()?.folder);
    for (name, arguments, store) in [
        ("64 GiB, all rebuilt", &*recover, &stores::sparse_log(64)?),
        ("16 million messages, all rebuilt", &recover, &small),
        ("Kafka, a million lost batches", "losses", &corrupt),
    ] {
        let memory = wait_for_peak_memory(program(arguments, store).spawn()?)?.1 >> 10;
        println!("| {name}: memory | {memory} MiB | 300 |");
    }
    in_browser(
        storescope,
        "bench",
        &["large".as_ref(), &stores::sparse_log(20)?, &small],
    )
}

/// Returns the longest part of an English text that has no slot or markup, by which the text can be
/// recognised in the output.
fn longest_literal(key: &str) -> Result<String> {
    let texts = texts::read(&workspace::root().join("src/language/texts"))?;
    let template = texts
        .more_english
        .get(key)
        .ok_or_else(|| format!("there is no text {key}"))?;
    let outside_slots = template.split(['{', '}']).step_by(2);
    let literals = outside_slots.flat_map(|part| part.split(['*', '`']));
    Ok(literals
        .max_by_key(|part| part.len())
        .unwrap_or_default()
        .to_owned())
}

/// Waits for a program to exit. Returns its exit status and its peak resident memory in KiB.
fn wait_for_peak_memory(mut program: Child) -> Result<(ExitStatus, u64)> {
    let mut memory = 0;
    while program.try_wait()?.is_none() {
        // The value disappears while the program exits.
        memory = proc_value(&program, "status", "VmHWM:").map_or(memory, |now| memory.max(now));
        thread::sleep(Duration::from_millis(20));
    }
    Ok((program.wait()?, memory))
}

/// Reads a number from a file in `/proc/PID/` of a running program.
fn proc_value(program: &Child, file: &str, name: &str) -> Result<u64> {
    let text = fs::read_to_string(format!("/proc/{}/{file}", program.id()))?;
    let line = text.lines().find_map(|line| line.strip_prefix(name));
    let number = line.and_then(|line| line.split_whitespace().next());
    Ok(number.ok_or_else(|| format!("no {name}"))?.parse()?)
}

fn measure_many_files(storescope: &Path) -> Result<()> {
    let (partitions, queues) = (stores::many_partitions(2000)?, stores::many_queues(2000)?);
    for (name, store, target) in [
        ("2,000 partitions in 38,000 files", &partitions, "3"),
        ("2,000 queues", &queues, ""),
    ] {
        let mut times = Vec::new();
        for _ in 0..ROUNDS {
            times.push(time(|| run_storescope(storescope, "recover", store))?.as_secs_f64());
        }
        let took = median(times);
        println!("| {name}, command line | {took:.1} s | {target} |");
    }
    let tar = stores::as_tar(&partitions)?;
    in_browser(
        storescope,
        "bench",
        &["many".as_ref(), &partitions, &tar, &queues],
    )
}

fn time(work: impl FnOnce() -> Result<()>) -> Result<Duration> {
    let start = Instant::now();
    work()?;
    Ok(start.elapsed())
}

fn median(mut figures: Vec<f64>) -> f64 {
    figures.sort_by(f64::total_cmp);
    figures.get(figures.len() / 2).copied().unwrap_or(f64::NAN)
}

fn plain_read(files: &[PathBuf]) -> Result<()> {
    // The buffer is aligned to a page. A few bytes after a page boundary, where malloc puts it,
    // some processors copy five times more slowly.
    let mut memory = vec![0u8; 2 << 20];
    let page = memory.as_ptr().align_offset(4096);
    let block = &mut memory[page..][..1 << 20];
    for path in files {
        let mut file = File::open(path)?;
        while file.read(block)? > 0 {}
    }
    Ok(())
}

/// Returns the entries of a directory, sorted by name.
fn files(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder)? {
        files.push(entry?.path());
    }
    files.sort();
    Ok(files)
}
