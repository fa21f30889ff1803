//! `cargo xtask bench`: what storescope takes, as a table of ratios. The machine's own speed drops out of a ratio, so that two runs on two machines
//! can be compared; what is held against each other runs in turn, so that a slow moment hits both.
//!
//! | file | what it has |
//! |---|---|
//! | [`stores`] | the stores: made once and kept, their bytes are always the same |
//! | [`brokers`] | the real brokers on the same stores |

mod brokers;
mod stores;

use crate::{Result, fuzz::processor_time, program, workspace};
use std::{
    env,
    fs::{self, File},
    io::{self, BufRead, BufReader, Read},
    path::{Path, PathBuf},
    process::{Child, Command, ExitCode, Stdio},
    thread,
    time::{Duration, Instant},
};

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
                    row.ok_or("--only wants one of native, large, many, browser, frames, lab")?,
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
    /// 20 and 64 GiB of log: the first answer, and the memory, on the page too.
    Large,
    /// 2,000 partitions with 38,000 files: the command line, `open`, and the page.
    Many,
    /// The page on 1 GiB of log.
    Browser,
    /// Whether a million rows scroll, and a long timeline plays.
    Frames,
    /// From an edit in the crash lab to its outcome.
    Lab,
}

impl Row {
    const ALL: [Self; 6] = [
        Self::Native,
        Self::Large,
        Self::Many,
        Self::Browser,
        Self::Frames,
        Self::Lab,
    ];

    fn named(name: &str) -> Option<Self> {
        match name {
            "native" => Some(Self::Native),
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
            Self::Large => large(storescope),
            Self::Many => many(storescope),
            Self::Browser => in_browser(storescope, "bench", &[&stores::rocketmq(1)?.folder]),
            Self::Frames => {
                let stores = [
                    stores::rocketmq(1)?.folder,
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
    for row in Row::ALL {
        if asked.only.is_none_or(|only| only == row) {
            row.run(&storescope, asked.with_broker)?;
        }
    }
    Ok(ExitCode::SUCCESS)
}

fn in_browser(storescope: &Path, program: &str, arguments: &[&Path]) -> Result<()> {
    let mut browser = workspace::cargo()?;
    browser.args(["run", "--release", "--locked", "--package", "e2e"]);
    browser.args(["--bin", program, "--"]).args(arguments);
    browser.env("PAGE_BUILT_BY", env::current_exe()?);
    browser.env("STORESCOPE", storescope);
    workspace::run(&mut browser)
}

/// Each command against a plain read of the log that it reads.
fn native(storescope: &Path, with_broker: bool) -> Result<()> {
    let rocketmq = stores::rocketmq(4)?;
    let bare = stores::without_queues(&rocketmq)?;
    let kafka = stores::kafka(4)?;
    let of_4_9_3 = ["--broker", "rocketmq-4.9.3"];
    let no_index = [&of_4_9_3[..], &["--set", "messageIndexEnable=false"]].concat();
    let rows = [
        (
            "RocketMQ recover, queues there",
            "recover",
            &rocketmq,
            &no_index[..],
        ),
        ("RocketMQ recover, all rebuilt", "recover", &bare, &of_4_9_3),
        ("RocketMQ check", "check", &rocketmq, &of_4_9_3),
        ("RocketMQ losses", "losses", &rocketmq, &of_4_9_3),
        (
            "Kafka recover",
            "recover",
            &kafka,
            &["--broker", "kafka-3.9.2"],
        ),
    ];
    println!("| | of a plain read | CPU-seconds a GiB |\n|---|---|---|");
    for (name, command, store, options) in rows {
        let mut ratios = Vec::new();
        let mut cpu = Vec::new();
        for _ in 0..ROUNDS {
            let read = time(|| plain_read(&store.log))?;
            let before = processor_time()?;
            let done = time(|| {
                let mut call = Command::new(storescope);
                call.arg(command).arg(&store.folder).args(options);
                let status = call.stdout(Stdio::null()).stderr(Stdio::null()).status()?;
                match status.code() {
                    Some(0 | 1) => Ok(()),
                    code => Err(format!("storescope {command} ended with {code:?}").into()),
                }
            })?;
            ratios.push(read.as_secs_f64() / done.as_secs_f64());
            let used = processor_time()? - before;
            cpu.push(used.as_secs_f64() / store.gib);
        }
        println!("| {name} | {:.2} | {:.2} |", median(ratios), median(cpu));
    }
    if with_broker {
        brokers::run(&rocketmq, &bare, &kafka)?;
    }
    Ok(())
}

/// All queues and the index are written again.
fn large(storescope: &Path) -> Result<()> {
    let recover = |gib| -> Result<Command> {
        let mut call = Command::new(storescope);
        call.arg("recover").arg(stores::sparse(gib)?);
        call.args(["--broker", "rocketmq-4.9.3"]);
        call.stdout(Stdio::null());
        Ok(call)
    };

    let mut call = recover(20)?.stderr(Stdio::piped()).spawn()?;
    let start = Instant::now();
    let mut told = BufReader::new(call.stderr.take().ok_or("no output")?).lines();
    // Last it says how much is to be read, then it reads.
    let is_last =
        |line: &io::Result<String>| line.as_ref().is_ok_and(|line| line.contains("reads"));
    told.find(is_last).ok_or("nothing was foreseen")??;
    let (took, read) = (start.elapsed(), figure(&call, "io", "rchar:")?);
    call.kill()?;
    call.wait()?;
    println!(
        "20 GiB: what is to be expected, after {} ms and {} KiB read",
        took.as_millis(),
        read >> 10
    );

    let mut call = recover(64)?.stderr(Stdio::null()).spawn()?;
    let mut memory = 0;
    while call.try_wait()?.is_none() {
        // None as it ends.
        memory = figure(&call, "status", "VmHWM:").map_or(memory, |now| memory.max(now));
        thread::sleep(Duration::from_millis(20));
    }
    println!("64 GiB, all rebuilt: {} MiB of memory", memory >> 10);
    in_browser(storescope, "bench_large", &[&stores::sparse(20)?])
}

/// What Linux says of a running program.
fn figure(program: &Child, file: &str, name: &str) -> Result<u64> {
    let text = fs::read_to_string(format!("/proc/{}/{file}", program.id()))?;
    let line = text.lines().find_map(|line| line.strip_prefix(name));
    let figure = line.and_then(|line| line.split_whitespace().next());
    Ok(figure.ok_or_else(|| format!("no {name}"))?.parse()?)
}

fn many(storescope: &Path) -> Result<()> {
    let store = stores::partitions(2000)?;
    let mut times = Vec::new();
    for _ in 0..ROUNDS {
        let done = time(|| {
            let mut call = Command::new(storescope);
            call.arg("recover").arg(&store);
            call.args(["--broker", "kafka-3.9.2"]);
            call.stdout(Stdio::null()).stderr(Stdio::null()).status()?;
            Ok(())
        })?;
        times.push(done.as_secs_f64());
    }
    println!(
        "2,000 partitions, 38,000 files: the command line's verdict after {:.1} s",
        median(times)
    );
    in_browser(storescope, "bench_many", &[&store])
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
    let mut block = vec![0; 1 << 20];
    for path in files {
        let mut file = File::open(path)?;
        while file.read(&mut block)? > 0 {}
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
