//! `cargo xtask bench`: measures storescope and prints a Markdown table.
//!
//! Speeds are ratios where possible, so that results from different machines can be compared. The
//! two sides of a ratio run alternately, so that a slow period of the machine affects both.
//!
//! | module | contents |
//! |---|---|
//! | [`stores`] | Keeps the stores between runs, and generates the synthetic ones. |
//! | [`cost`] | Measures one run of a program. |
//! | [`brokers`] | Lets the real brokers write and recover stores. |
//! | [`advice`] | Measures `recover` and the page on those stores. |
//! | [`native`] | Measures the other commands on them. |
//! | [`growth`] | Measures `recover` on small and large synthetic stores. |
//! | [`cluster`] | Measures the repair of synthetic clusters. |

mod advice;
mod brokers;
mod cluster;
mod cost;
mod growth;
mod native;
mod stores;

pub use cluster::relay;

use crate::{Result, oracle::Broker, program, workspace};
use brokers::RealBroker;
use std::{
    fs::{self, File},
    io::{self, BufRead, BufReader, Read},
    path::{Path, PathBuf},
    process::{Child, Command, ExitCode, ExitStatus, Stdio},
    thread,
    time::{Duration, Instant},
};
use xtask::tools::Tool;

const ROUNDS: usize = 3;

/// The options of `cargo xtask bench`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Options {
    pub only: Option<Group>,
}

/// A group of measurements that `--only` can select.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Group {
    /// `recover`, the page and the real brokers, on stores of 1 and 10 GiB that those wrote.
    Advice,
    /// The same without the page.
    Recovery,
    /// Each command on stores of 1 GiB, where Kafka has 2,000 partitions.
    Native,
    /// `kafka-dump-log` on the same Kafka store.
    DumpLog,
    /// `recover` on small and large synthetic stores.
    Growth,
    /// `repair --all-nodes` on three nodes of 5 GiB, and on up to 12 nodes and 2,000 partitions.
    Cluster,
    /// A real broker's store with default file sizes, dropped on the page.
    Incident,
    /// The time to the preview and the peak memory on 20 and 64 GiB of log.
    Large,
    /// 2,000 partitions with 38,000 files, and 2,000 queues: the command line, `open`, and the
    /// page.
    Many,
    /// The page on 4 GiB of log.
    Browser,
    /// Frame times in a table of a million rows and in a long timeline.
    Frames,
    /// The time from an edit in the crash lab to its outcome.
    Lab,
}

impl Group {
    /// The groups that run by default. The manual publishes their figures.
    const PUBLISHED: [Self; 3] = [Self::Advice, Self::Native, Self::Growth];

    /// All groups.
    pub const ALL: [Self; 12] = [
        Self::Advice,
        Self::Recovery,
        Self::Native,
        Self::DumpLog,
        Self::Growth,
        Self::Cluster,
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
            Self::Advice => "advice",
            Self::Recovery => "recovery",
            Self::Native => "native",
            Self::DumpLog => "dump-log",
            Self::Growth => "growth",
            Self::Cluster => "cluster",
            Self::Incident => "incident",
            Self::Large => "large",
            Self::Many => "many",
            Self::Browser => "browser",
            Self::Frames => "frames",
            Self::Lab => "lab",
        }
    }

    fn run(self, storescope: &Path) -> Result<()> {
        match self {
            Self::Advice | Self::Recovery => advice::run(storescope, matches!(self, Self::Advice)),
            Self::Native => native::run(storescope),
            Self::DumpLog => native::measure_dump_log(),
            Self::Growth => growth::run(storescope),
            Self::Cluster => cluster::run(storescope),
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
    for group in options
        .only
        .map_or(Group::PUBLISHED.to_vec(), |only| vec![only])
    {
        group.run(&storescope)?;
    }
    Ok(ExitCode::SUCCESS)
}

/// Compiles the Java programs with every warning as an error.
pub fn lint() -> Result<()> {
    RealBroker::prepare(Broker::RocketMq, native::WORKLOAD)?;
    RealBroker::prepare(Broker::Kafka, native::WORKLOAD)?;
    Ok(())
}

fn in_browser(storescope: &Path, program: &str, arguments: &[&Path]) -> Result<()> {
    let mut browser = workspace::cargo()?;
    browser.args(["run", "--quiet", "--locked", "--package", "e2e"]);
    browser.args(["--bin", program, "--"]).args(arguments);
    browser.env("PAGE_SERVER", Tool::Packager.build()?);
    browser.env("STORESCOPE", storescope);
    workspace::run(&mut browser)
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
    for (name, store, settings) in [
        (
            "RocketMQ, with queues, without index",
            &rocketmq,
            "--set messageIndexEnable=false",
        ),
        ("RocketMQ, index rebuilt", &rocketmq, ""),
        ("Kafka", &kafka, ""),
    ] {
        plain_read(&store.log)?;
        let (name, settings) = (name.as_ref(), settings.as_ref());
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
    let recover = "recover --broker rocketmq-4.9.3";

    let last_line = longest_literal("foreseen.reads")?;
    let mut child = program(recover, &stores::sparse_log(20)?)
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
        ("64 GiB, all rebuilt", recover, &stores::sparse_log(64)?),
        ("16 million messages, all rebuilt", recover, &small),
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

/// Returns the longest part of an English text about the result that has no slot or markup, by
/// which the text can be recognised in the output.
fn longest_literal(key: &str) -> Result<String> {
    let file = workspace::root().join("crates/texts/data/page/result.toml");
    let texts: toml::Table = toml::from_str(&fs::read_to_string(file)?)?;
    let template = texts.get(key).and_then(|text| text.get("en")?.as_str());
    let template = template.ok_or_else(|| format!("there is no text {key}"))?;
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
    let (partitions, queues) = (
        stores::many_partitions(2000)?,
        stores::many_queues(2000, 100)?,
    );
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
