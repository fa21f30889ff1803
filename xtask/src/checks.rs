//! `cargo xtask test`: runs all suites in order, even after a failure, and ends with one line of
//! totals.

use crate::{
    Result, lints, live, portability,
    prerequisites::{self, ensure_wasm_target},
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

/// A group of checks that `--only` can select.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Suite {
    Fmt,
    Native,
    Lint,
    Portability,
    Browser,
}

impl Suite {
    /// All suites, in the order in which they run.
    pub const ALL: [Self; 5] = [
        Self::Fmt,
        Self::Native,
        Self::Lint,
        Self::Portability,
        Self::Browser,
    ];

    /// Returns the name that selects the suite.
    pub fn name(self) -> &'static str {
        match self {
            Self::Fmt => "fmt",
            Self::Native => "native",
            Self::Lint => "lint",
            Self::Browser => "browser",
            Self::Portability => "portability",
        }
    }
}

/// Runs all suites, or only one. The last line of output has the totals and nothing else.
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
                let mut all = run_tests("unit tests", library_tests);
                all += run_tests("native tests", native_tests);
                all += run_tests("documentation examples", doc_tests);
                all += run_tests("xtask and CRC tests", task_tests);
                all
            }
            Suite::Lint => {
                let mut all = check("Clippy", lints::check_code);
                all += check("API documentation", lints::check_documentation);
                all
            }
            Suite::Portability => check("Clippy for Windows and macOS", portability::check),
            Suite::Browser => run_tests("browser tests", || {
                let prepared = browser_tests
                    .take()
                    .ok_or("the browser tests have already run")??;
                let tests = prepared
                    .join()
                    .map_err(|_| "the thread that builds the browser tests panicked")?;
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

/// Builds the page and the browser tests on another thread, while the other suites run. Compiling a
/// large crate uses only one core for a minute or more, so the builds overlap well. An error is
/// reported when the browser suite begins.
fn prepare_browser_tests() -> Result<JoinHandle<std::result::Result<Command, String>>> {
    // This comes before the thread starts, so that two rustup processes never install at once.
    ensure_wasm_target()?;
    // The error type is not `Send`, so the thread returns only the message.
    let prepare = || browser_tests().map_err(|error| error.to_string());
    Ok(thread::spawn(prepare))
}

/// Runs a step that counts as one passed or failed test.
fn check(title: &str, step: fn() -> Result<()>) -> Tally {
    announce(title);
    match step() {
        Ok(()) => Tally::ONE_PASSED,
        Err(error) => report_failure(title, &*error),
    }
}

/// Runs `cargo test` and counts its tests. If they cannot be run, that counts as one failure.
fn run_tests(title: &str, command: impl FnOnce() -> Result<Command>) -> Tally {
    announce(title);
    match command().and_then(count_tests) {
        Ok(tally) => tally,
        Err(error) => report_failure(title, &*error),
    }
}

fn announce(title: &str) {
    println!("\n== {title}");
}

fn report_failure(title: &str, error: &dyn std::error::Error) -> Tally {
    println!("== {title}: {error}");
    Tally::ONE_FAILED
}

fn check_format() -> Result<()> {
    prerequisites::ensure_component("rustfmt", "fmt")?;
    workspace::run(workspace::cargo()?.args(["fmt", "--all", "--check"]))
}

/// The unit tests need a second build of the library, and run for only seconds. Without
/// optimisation that takes a fifth of the time.
fn library_tests() -> Result<Command> {
    let mut cargo = workspace::cargo()?;
    cargo.args(["test", "--locked", "--no-fail-fast", "--lib"]);
    cargo.args(["--config", "profile.dev.package.storescope.opt-level=0"]);
    Ok(cargo)
}

/// This selects only the root package. With `--workspace`, Cargo would enable other features and
/// compile the library again.
fn native_tests() -> Result<Command> {
    let mut cargo = workspace::cargo()?;
    cargo.args(["test", "--locked", "--no-fail-fast"]);
    cargo.args(["--bins", "--test", "*"]);
    Ok(cargo)
}

/// This reuses the library that the native tests have built.
fn doc_tests() -> Result<Command> {
    let mut cargo = workspace::cargo()?;
    cargo.args(["test", "--locked", "--doc"]);
    Ok(cargo)
}

fn task_tests() -> Result<Command> {
    let mut cargo = workspace::cargo()?;
    cargo.args(["test", "--locked", "--no-fail-fast"]);
    cargo.args(["--package", "xtask", "--package", "crc-fold"]);
    Ok(cargo)
}

fn browser_tests() -> Result<Command> {
    let browser = prerequisites::ensure_browser()?;
    let firefox = prerequisites::ensure_firefox()?;
    web_build::build(Profile::Debug)?;
    let tests = || -> Result<Command> {
        let mut cargo = workspace::cargo()?;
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

/// Runs `cargo test`, and counts its results while passing its output through.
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
