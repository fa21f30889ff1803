//! `cargo xtask test` and `cargo xtask lint`: each runs its suites, even after a failure, and ends
//! with one line of totals.

use crate::{lints, suites};
use std::{
    io::{self, BufRead, BufReader, Write},
    process::{Command, ExitCode, Stdio},
    sync::mpsc::{self, Sender},
    time::Instant,
};
use xtask::tally::{CargoTestOutput, Tally};
use xtask::{Result, prerequisites};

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

    /// The suites of `cargo xtask test`. They need only Rust, a C compiler and the browsers.
    pub const TESTS: [Self; 2] = [Self::Native, Self::Browser];

    /// The suites of `cargo xtask lint`.
    pub const LINTS: [Self; 3] = [Self::Fmt, Self::Lint, Self::Portability];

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

    fn ensure_toolchain(self) -> Result<()> {
        if self == Self::Fmt {
            return prerequisites::ensure_component("rustfmt", "fmt");
        }
        if matches!(self, Self::Lint | Self::Browser) {
            prerequisites::ensure_wasm_target()?;
        }
        if Self::LINTS.contains(&self) {
            prerequisites::ensure_component("clippy", "clippy")?;
        }
        prerequisites::ensure_c_compiler()
    }
}

/// Runs the `suites` of a task, or instead `only` one, which may belong to the other task. The last
/// line of output has the totals and nothing else.
pub fn run(suites: &[Suite], only: Option<Suite>) -> ExitCode {
    let chosen = only.map_or_else(|| suites.to_vec(), |only| vec![only]);
    let others = suites.iter().filter(|suite| !chosen.contains(suite));
    let others: Vec<_> = others.map(|suite| suite.name()).collect();
    let (sender, tallies) = mpsc::channel();
    let results = Results {
        chosen,
        sender,
        start: Instant::now(),
    };
    // rustup must not run twice at once, so this comes before the suites start their threads.
    let has_tools = results.chosen.iter().all(|suite| {
        let title = format!("tools for {}", suite.name());
        results
            .prepare(*suite, &title, || suite.ensure_toolchain())
            .is_some()
    });
    if has_tools {
        lints::run(&results);
        suites::run(&results);
    }
    drop(results);

    let mut sum = Tally::default();
    let mut failed = Vec::new();
    for (suite, tally, failures) in tallies {
        // Suites run at the same time, so their failures are hard to find in the output above.
        print!("{failures}");
        if tally.failed > 0 && !failed.contains(&suite.name()) {
            failed.push(suite.name());
        }
        sum += tally;
    }

    println!();
    if sum.ignored > 0 {
        println!("ignored tests: {}", sum.ignored);
    }
    if !others.is_empty() {
        println!("not run: {}", others.join(", "));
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

/// Collects the results of steps from any thread. It skips a step whose suite was not chosen.
pub struct Results {
    chosen: Vec<Suite>,
    /// Each result comes with the output of its failed tests.
    sender: Sender<(Suite, Tally, String)>,
    start: Instant,
}

impl Results {
    /// Returns true if this run includes the suite.
    pub fn is_chosen(&self, suite: Suite) -> bool {
        self.chosen.contains(&suite)
    }

    /// Runs a step that counts only if it fails. Returns `None` if it failed or was skipped.
    pub fn prepare<T>(
        &self,
        suite: Suite,
        title: &str,
        step: impl FnOnce() -> Result<T>,
    ) -> Option<T> {
        if !self.is_chosen(suite) {
            return None;
        }
        println!("\n== {title} (at {} s)", self.start.elapsed().as_secs());
        match step() {
            Ok(value) => Some(value),
            Err(error) => {
                println!("== {title}: {error}");
                self.add(suite, Tally::ONE_FAILED, String::new());
                None
            }
        }
    }

    /// Runs a step that counts as one passed or failed test.
    pub fn check(&self, suite: Suite, title: &str, step: impl FnOnce() -> Result<()>) {
        if self.prepare(suite, title, step).is_some() {
            self.add(suite, Tally::ONE_PASSED, String::new());
        }
    }

    /// Runs a test program and counts its tests. If it cannot be run, that counts as one failure.
    pub fn test(&self, suite: Suite, title: &str, command: impl FnOnce() -> Result<Command>) {
        if let Some((tally, failures)) = self.prepare(suite, title, || count_tests(command()?)) {
            self.add(suite, tally, failures);
        }
    }

    fn add(&self, suite: Suite, tally: Tally, failures: String) {
        self.sender
            .send((suite, tally, failures))
            .expect("the receiver outlives all steps");
    }
}

/// Runs tests while passing their output through. Returns their counts, and what the failed ones
/// have printed.
fn count_tests(mut tests: Command) -> Result<(Tally, String)> {
    let mut child = tests.stdout(Stdio::piped()).spawn()?;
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
    let failures = output.failures().to_owned();
    Ok((output.end(child.wait()?.success()), failures))
}
