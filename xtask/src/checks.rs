//! `cargo xtask test`: every suite in its order, also after one has failed, and one line that sums them up.
//!
//! The lints are no suite of their own: see [`linting_cargo`].

use crate::{
    Result, live, portability,
    prerequisites::{self, ensure_wasm_target, linting_cargo},
    tally::{CargoTestOutput, Tally},
    web_build::{self, Profile},
    workspace,
};
use std::{
    env,
    io::{self, BufRead, BufReader, Write},
    process::{Command, ExitCode, Stdio},
    thread::{self, JoinHandle},
};

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Suite {
    Fmt,
    Native,
    Browser,
    Portability,
}

impl Suite {
    const ALL: [Self; 4] = [Self::Fmt, Self::Native, Self::Portability, Self::Browser];

    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|suite| suite.name() == name)
    }

    fn name(self) -> &'static str {
        match self {
            Self::Fmt => "fmt",
            Self::Native => "native",
            Self::Browser => "browser",
            Self::Portability => "portability",
        }
    }
}

/// Runs all suites, or one. The last line it prints is the sum and nothing else.
pub fn run(only: Option<Suite>) -> ExitCode {
    let (chosen, others): (Vec<_>, Vec<_>) = Suite::ALL
        .into_iter()
        .partition(|suite| only.is_none_or(|only| only == *suite));
    let mut browser_tests = chosen.contains(&Suite::Browser).then(prepare_browser_tests);
    let mut sum = Tally::default();
    let mut failed = Vec::new();
    for suite in chosen {
        let tally = match suite {
            Suite::Fmt => {
                let mut all = check("formatting", check_format);
                all += check("lint of the live trials' Java clients", live::lint);
                all
            }
            Suite::Native => {
                let mut all = run_tests("the library's own tests", library_tests);
                all += run_tests("native tests", native_tests);
                all += run_tests("tests of the tasks", task_tests);
                all
            }
            Suite::Portability => check("type check for Windows and macOS", portability::check),
            Suite::Browser => run_tests("browser tests", || {
                let prepared = browser_tests.take().ok_or("they are run once")??;
                let tests = prepared.join().map_err(|_| "their preparation panicked")?;
                Ok(tests?)
            }),
        };
        if tally.failed > 0 {
            failed.push(suite.name());
        }
        sum += tally;
    }

    println!();
    if sum.ignored > 0 {
        println!("ignored tests: {}", sum.ignored);
    }
    if !others.is_empty() {
        let names: Vec<_> = others.into_iter().map(Suite::name).collect();
        println!("not run: {}", names.join(", "));
    }
    if !failed.is_empty() {
        println!("failed: {}", failed.join(", "));
    }
    println!("{sum}");
    match sum.failed {
        0 => ExitCode::SUCCESS,
        _ => ExitCode::FAILURE,
    }
}

/// What the last suite needs takes long, and is made beside the ones before: a large crate keeps one core busy for a minute or more before it
/// needs the second. What goes wrong is told when the suite begins.
fn prepare_browser_tests() -> Result<JoinHandle<std::result::Result<Command, String>>> {
    // First, and by itself: rustup may have to fetch something.
    ensure_wasm_target()?;
    linting_cargo()?;
    // Of another thread's error its words are enough.
    let prepare = || browser_tests().map_err(|error| error.to_string());
    Ok(thread::spawn(prepare))
}

/// A step that as a whole passes or fails.
fn check(title: &str, step: fn() -> Result<()>) -> Tally {
    announce(title);
    match step() {
        Ok(()) => Tally::ONE_PASSED,
        Err(error) => fails(title, &*error),
    }
}

/// A step that counts its tests one by one; if they cannot even be run, that is one failure.
fn run_tests(title: &str, command: impl FnOnce() -> Result<Command>) -> Tally {
    announce(title);
    match command().and_then(count_tests) {
        Ok(tally) => tally,
        Err(error) => fails(title, &*error),
    }
}

fn announce(title: &str) {
    println!("\n== {title}");
}

fn fails(title: &str, error: &dyn std::error::Error) -> Tally {
    println!("== {title}: {error}");
    Tally::ONE_FAILED
}

fn check_format() -> Result<()> {
    prerequisites::ensure_component("rustfmt", "fmt")?;
    workspace::run(workspace::cargo()?.args(["fmt", "--all", "--check"]))
}

/// They need the library compiled once more, and run for two seconds: without optimisation that takes a fifth of the time.
fn library_tests() -> Result<Command> {
    let mut cargo = linting_cargo()?;
    cargo.args(["test", "--locked", "--no-fail-fast", "--lib"]);
    cargo.args(["--config", "profile.dev.package.storescope.opt-level=0"]);
    Ok(cargo)
}

/// By package, as everybody builds them: for a whole workspace cargo turns on other features, and compiles the library once more.
fn native_tests() -> Result<Command> {
    let mut cargo = linting_cargo()?;
    cargo.args(["test", "--locked", "--no-fail-fast"]);
    cargo.args(["--bins", "--test", "*"]);
    Ok(cargo)
}

fn task_tests() -> Result<Command> {
    let mut cargo = linting_cargo()?;
    cargo.args(["test", "--locked", "--no-fail-fast"]);
    cargo.args(["--package", "xtask", "--package", "crc-fold"]);
    Ok(cargo)
}

fn browser_tests() -> Result<Command> {
    let browser = prerequisites::ensure_browser()?;
    let firefox = prerequisites::ensure_firefox()?;
    web_build::build(Profile::Debug)?;
    let tests = || -> Result<Command> {
        let mut cargo = linting_cargo()?;
        cargo.args(["test", "--locked", "--no-fail-fast", "--package", "e2e"]);
        cargo.args(["--lib", "--test", "browser"]);
        Ok(cargo)
    };
    workspace::run(tests()?.arg("--no-run"))?;
    let mut cargo = tests()?;
    cargo
        .env("PAGE_BUILT_BY", env::current_exe()?)
        .env("FIREFOX", firefox)
        .env("CHROME", browser.chrome)
        .env("CHROMEDRIVER", browser.chromedriver);
    Ok(cargo)
}

/// Runs `cargo test` and reads its results while the user sees every line as it comes.
fn count_tests(mut cargo: Command) -> Result<Tally> {
    let mut child = cargo.stdout(Stdio::piped()).spawn()?;
    let mut output = CargoTestOutput::default();
    if let Some(stdout) = child.stdout.take() {
        let mut stdout = BufReader::new(stdout);
        let mut line = Vec::new(); // tests may print what is not UTF-8
        while stdout.read_until(b'\n', &mut line)? > 0 {
            io::stdout().write_all(&line)?;
            output.line(&String::from_utf8_lossy(&line));
            line.clear();
        }
    }
    Ok(output.end(child.wait()?.success()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_suite_can_be_asked_for_by_its_name() {
        for suite in Suite::ALL {
            assert_eq!(Suite::named(suite.name()), Some(suite));
        }
        assert_eq!(Suite::named("e2e"), None);
    }
}
