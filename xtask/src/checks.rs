//! `cargo xtask test`: runs all suites, even after a failure, and ends with one line of
//! totals.

use crate::{
    Result, lints, live, portability, prerequisites,
    tally::{CargoTestOutput, Tally},
    web_build::{self, Profile},
    workspace,
};
use std::{
    env,
    io::{self, BufRead, BufReader, Write},
    panic::resume_unwind,
    process::{Command, ExitCode, Stdio},
    thread,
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
    /// All suites.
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
    let mut sum = Tally::default();
    let mut failed = Vec::new();
    for (suite, tally) in run_suites(&chosen) {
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

/// Runs the native tests on a second thread, because compiling or linting a large crate uses only
/// one core. The steps that install tools follow each other, so two installers never run at once.
fn run_suites(chosen: &[Suite]) -> Vec<(Suite, Tally)> {
    let run = |suite, checks: fn() -> Tally| chosen.contains(&suite).then(|| (suite, checks()));
    thread::scope(|scope| {
        let native = scope.spawn(|| run(Suite::Native, test_natively));
        let mut results = Vec::new();
        results.extend(run(Suite::Fmt, check_style));
        // The page is built before the lints, which would wait for the native build's lock.
        let browser = chosen.contains(&Suite::Browser).then(build_browser_tests);
        results.extend(run(Suite::Lint, lint));
        let portability = scope.spawn(|| run(Suite::Portability, lint_other_systems));
        results.extend(native.join().unwrap_or_else(|panic| resume_unwind(panic)));
        if let Some(tests) = browser {
            results.push((Suite::Browser, run_tests("browser tests", || tests)));
        }
        results.extend(
            portability
                .join()
                .unwrap_or_else(|panic| resume_unwind(panic)),
        );
        results
    })
}

fn check_style() -> Tally {
    let mut tally = check("formatting", check_format);
    tally += check("lint of the live trials' Java clients", live::lint);
    tally
}

fn test_natively() -> Tally {
    let mut tally = run_tests("unit tests", library_tests);
    tally += run_tests("native tests", native_tests);
    tally += run_tests("documentation examples", doc_tests);
    tally += run_tests("xtask and CRC tests", task_tests);
    tally
}

fn lint() -> Tally {
    let mut tally = check("Clippy", lints::check_code);
    tally += check("API documentation", lints::check_documentation);
    tally
}

fn lint_other_systems() -> Tally {
    check("Clippy for Windows and macOS", portability::check)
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

/// Builds the page and its tests, and returns the command that runs them.
fn build_browser_tests() -> Result<Command> {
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
    if env::var_os("RUST_TEST_THREADS").is_none() {
        // A browser test often waits, so one test per core would leave the cores partly idle.
        let threads = thread::available_parallelism()?.get() + 1;
        cargo.env("RUST_TEST_THREADS", threads.to_string());
    }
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
