//! `cargo xtask bench`: what storescope takes, as one table in Markdown, in ratios where it can. The machine's own speed drops out of a ratio, so that two runs on two machines
//! can be compared; what is held against each other runs in turn, so that a slow moment hits both.
//!
//! | file | what it has |
//! |---|---|
//! | [`stores`] | the stores: made once and kept, their bytes are always the same |
//! | [`growth`] | reads and time at one and at ten times the size |
//! | [`brokers`] | the real brokers on the same stores |

mod brokers;
mod growth;
mod stores;

use crate::{Result, program, usage, workspace};
use brokers::Real;
use std::{
    env,
    fs::{self, File},
    io::{self, BufRead, BufReader, Read},
    path::{Path, PathBuf},
    process::{Child, Command, ExitCode, Stdio},
    thread,
    time::{Duration, Instant},
};
use stores::Store;

const ROUNDS: usize = 5;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Asked {
    only: Option<Row>,
    with_broker: bool,
}

impl Asked {
    pub fn takes(self, option: &str) -> bool {
        ["--only", "--with-broker"].contains(&option)
    }

    pub fn set<'w>(
        &mut self,
        option: &str,
        mut value: impl FnMut() -> Option<&'w str>,
    ) -> Result<()> {
        match option {
            "--only" => {
                let row = value().and_then(Row::named);
                self.only = Some(
                    row.ok_or("--only wants one of native, growth, incident, large, many, browser, frames, lab")?,
                );
            }
            _ => self.with_broker = true,
        }
        Ok(())
    }
}

/// What is measured; each can be run alone.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Row {
    /// The command line on 4 GiB of log.
    Native,
    /// `check`, `losses` and `plan` on 100 and 1,000 MiB of log.
    Growth,
    /// A default-size store of a whole broker, dropped on the page.
    Incident,
    /// 20 and 64 GiB of log: the first answer, and the memory, on the page too.
    Large,
    /// 2,000 partitions with 38,000 files, and 2,000 queues: the command line, `open`, and the page.
    Many,
    /// The page on the same 4 GiB of log.
    Browser,
    /// Whether a million rows scroll, and a long timeline plays.
    Frames,
    /// From an edit in the crash lab to its outcome.
    Lab,
}

impl Row {
    const ALL: [Self; 8] = [
        Self::Native,
        Self::Growth,
        Self::Incident,
        Self::Large,
        Self::Many,
        Self::Browser,
        Self::Frames,
        Self::Lab,
    ];

    fn named(name: &str) -> Option<Self> {
        match name {
            "native" => Some(Self::Native),
            "growth" => Some(Self::Growth),
            "incident" => Some(Self::Incident),
            "large" => Some(Self::Large),
            "many" => Some(Self::Many),
            "browser" => Some(Self::Browser),
            "frames" => Some(Self::Frames),
            "lab" => Some(Self::Lab),
            _ => None,
        }
    }

    fn run(self, storescope: &Path, with_broker: bool) -> Result<()> {
        match self {
            Self::Native => native(storescope, with_broker),
            Self::Growth => growth::run(storescope),
            Self::Incident => in_browser(
                storescope,
                "bench",
                &["incident".as_ref(), &stores::incident()?],
            ),
            Self::Large => large(storescope),
            Self::Many => many(storescope),
            Self::Browser => browser(storescope),
            Self::Frames => {
                let stores = [
                    stores::rocketmq(1)?.folder,
                    stores::cut_early()?.folder,
                    stores::partitions(2000)?,
                    stores::steps(1_000_000)?,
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

pub fn run(asked: Asked) -> Result<ExitCode> {
    // As people run it, with the page that they open. With one that is named, the page in `dist/` is taken as it is.
    let storescope = program::named_or(program::build)?;
    println!("| | measured | wanted |\n|---|---|---|");
    for row in Row::ALL {
        if asked.only.is_none_or(|only| only == row) {
            row.run(&storescope, asked.with_broker)?;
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

/// Each command against a plain read of the log that it reads.
fn native(storescope: &Path, with_broker: bool) -> Result<()> {
    let whole = stores::rocketmq(4)?;
    let (bare, cut) = (stores::without_queues(&whole)?, stores::cut_early()?);
    let kafka = stores::kafka(4)?;
    let rows = |name: &str, store: &Store, call: &str, wanted: [&str; 2]| -> Result<f64> {
        let (ratio, cpu) = against_a_read(storescope, store, call)?;
        println!("| {name}: of a plain read | {ratio:.2} | {} |", wanted[0]);
        println!("| {name}: CPU-seconds a GiB | {cpu:.2} | {} |", wanted[1]);
        Ok(cpu)
    };
    for (name, store, real, wanted, times) in [
        (
            "RocketMQ, queues there, no index",
            &whole,
            Real::WITHOUT_INDEX,
            ["0.6", "0.4"],
            2.5,
        ),
        (
            "RocketMQ, all rebuilt",
            &bare,
            Real::ROCKETMQ,
            ["", ""],
            2.0,
        ),
        ("Kafka", &kafka, Real::KAFKA, ["0.6", "0.4"], 1.5),
    ] {
        let cpu = rows(name, store, &real.call("recover"), wanted)?;
        if with_broker {
            let (release, ratio) = (real.release, real.cpu(store)? / cpu);
            println!("| {name}: times the real {release}, per CPU-second | {ratio:.1} | {times} |");
        }
    }
    let kafka_cut = stores::kafka_cut_early()?;
    for (broker, real, whole, cut) in [
        ("RocketMQ", Real::ROCKETMQ, &whole, &cut),
        ("Kafka", Real::KAFKA, &kafka, &kafka_cut),
    ] {
        for (name, store, command) in [
            ("`check`", whole, "check"),
            ("`losses`, none", whole, "losses"),
            ("`losses`, a million behind a cut", cut, "losses"),
            ("`plan` that saves them", cut, "plan"),
        ] {
            rows(
                &format!("{broker}, {name}"),
                store,
                &real.call(command),
                ["", ""],
            )?;
        }
    }
    Ok(())
}

/// How a call's speed is to that of a plain read, and its CPU-seconds a GiB.
fn against_a_read(storescope: &Path, store: &Store, call: &str) -> Result<(f64, f64)> {
    let (mut ratios, mut cpu) = (Vec::new(), Vec::new());
    for _ in 0..ROUNDS {
        // Into the system's cache.
        plain_read(&store.log)?;
        let read = time(|| plain_read(&store.log))?;
        let before = usage::of_children()?.cpu_time;
        let done = time(|| answer(storescope, call, &store.folder))?;
        ratios.push(read.div_duration_f64(done));
        cpu.push((usage::of_children()?.cpu_time - before).as_secs_f64() / store.gib);
    }
    Ok((median(ratios), median(cpu)))
}

fn answer(storescope: &Path, call: &str, store: &Path) -> Result<()> {
    let mut program = Command::new(storescope);
    program.args(call.split_whitespace()).arg(store);
    program.stdout(Stdio::null()).stderr(Stdio::null());
    match program.status()?.code() {
        Some(0 | 1) => Ok(()),
        code => Err(format!("storescope {call} ended with {code:?}").into()),
    }
}

fn browser(storescope: &Path) -> Result<()> {
    let (rocketmq, kafka) = (stores::rocketmq(4)?, stores::kafka(4)?);
    for (name, store, real) in [
        (
            "RocketMQ, queues there, no index",
            &rocketmq,
            Real::WITHOUT_INDEX,
        ),
        ("RocketMQ, index rebuilt", &rocketmq, Real::ROCKETMQ),
        ("Kafka", &kafka, Real::KAFKA),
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

/// All queues and the index are written again.
fn large(storescope: &Path) -> Result<()> {
    let program = |call: &str, store: &Path| {
        let mut program = Command::new(storescope);
        program.args(call.split_whitespace()).arg(store);
        program.stdout(Stdio::null()).stderr(Stdio::null());
        program
    };
    let recover = Real::ROCKETMQ.call("recover");

    let mut call = program(&recover, &stores::sparse(20)?)
        .arg("--verbose")
        .stderr(Stdio::piped())
        .spawn()?;
    let start = Instant::now();
    let mut told = BufReader::new(call.stderr.take().ok_or("no output")?).lines();
    // Last it says how much is to be read, then it reads.
    let is_last =
        |line: &io::Result<String>| line.as_ref().is_ok_and(|line| line.contains("reads"));
    told.find(is_last).ok_or("nothing was foreseen")??;
    let (took, read) = (start.elapsed(), figure(&call, "io", "rchar:")?);
    call.kill()?;
    call.wait()?;
    let (took, read) = (took.as_millis(), read >> 10);
    println!("| 20 GiB: what the start will come to | {took} ms | 500 |");
    println!("| 20 GiB: read until then | {read} KiB | 32 MiB |");

    let (small, cut) = (
        stores::small_messages(4)?,
        stores::kafka_cut_early()?.folder,
    );
    for (name, call, store) in [
        ("64 GiB, all rebuilt", &*recover, &stores::sparse(64)?),
        ("16 million messages, all rebuilt", &recover, &small),
        ("Kafka, a million lost batches", "losses", &cut),
    ] {
        let memory = most_memory(program(call, store).spawn()?)? >> 10;
        println!("| {name}: memory | {memory} MiB | 300 |");
    }
    in_browser(
        storescope,
        "bench",
        &["large".as_ref(), &stores::sparse(20)?, &small],
    )
}

/// In KiB, until it ends.
fn most_memory(mut program: Child) -> Result<u64> {
    let mut memory = 0;
    while program.try_wait()?.is_none() {
        // None as it ends.
        memory = figure(&program, "status", "VmHWM:").map_or(memory, |now| memory.max(now));
        thread::sleep(Duration::from_millis(20));
    }
    Ok(memory)
}

/// What Linux says of a running program.
fn figure(program: &Child, file: &str, name: &str) -> Result<u64> {
    let text = fs::read_to_string(format!("/proc/{}/{file}", program.id()))?;
    let line = text.lines().find_map(|line| line.strip_prefix(name));
    let figure = line.and_then(|line| line.split_whitespace().next());
    Ok(figure.ok_or_else(|| format!("no {name}"))?.parse()?)
}

fn many(storescope: &Path) -> Result<()> {
    let (partitions, queues) = (stores::partitions(2000)?, stores::queues(2000)?);
    for (name, store, wanted) in [
        ("2,000 partitions in 38,000 files", &partitions, "3"),
        ("2,000 queues", &queues, ""),
    ] {
        let mut times = Vec::new();
        for _ in 0..ROUNDS {
            times.push(time(|| answer(storescope, "recover", store))?.as_secs_f64());
        }
        let took = median(times);
        println!("| {name}, command line | {took:.1} s | {wanted} |");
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
    // At a page's begin: a few bytes behind one, where malloc puts it, some processors copy five times as slowly.
    let mut memory = vec![0u8; 2 << 20];
    let page = memory.as_ptr().align_offset(4096);
    let block = &mut memory[page..][..1 << 20];
    for path in files {
        let mut file = File::open(path)?;
        while file.read(block)? > 0 {}
    }
    Ok(())
}

/// Every file of a folder, by name.
fn files(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder)? {
        files.push(entry?.path());
    }
    files.sort();
    Ok(files)
}
