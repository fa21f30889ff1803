//! The steps of each suite of `cargo xtask test`, and the order in which they run.

use crate::{
    Result, bench,
    cargo_build::{Build, Executable},
    checks::{Results, Suite},
    compiler, cores, live, portability, prerequisites,
    site::{self, Profile, wasm},
    web_build, workspace,
};
use std::{env, panic::resume_unwind, path::PathBuf, process::Command, thread};

/// The name of the test program that needs the page and the browsers.
const BROWSER_TESTS: &str = "browser";

/// Runs the chosen suites on several threads, because compiling a large crate uses only one core
/// for much of the time, and tests wait for the disk and the browser.
pub fn run(results: &Results) {
    thread::scope(|scope| {
        let tools = scope.spawn(|| {
            // Two installers must not run at once, and each lint may install its tools.
            let browsers = results.prepare(Suite::Browser, "browsers", browser_variables);
            results.check(Suite::Fmt, "formatting", check_format);
            results.check(Suite::Fmt, "lint of the Java clients", live::lint);
            results.check(Suite::Fmt, "lint of the Java benchmark", bench::lint);
            results.check(Suite::Fmt, "lint of the Python client", live::lint_python);
            results.check(Suite::Fmt, "lint of the Go client", live::lint_go);
            results.check(Suite::Fmt, "lint of the shifted clock", live::lint_c);
            browsers
        });
        let page = scope.spawn(|| build_page(results));
        let native = build_storescope(results);
        thread::scope(|scope| {
            scope.spawn(|| run_remaining_builds(results));
            let Some(native) = &native else { return };
            let browsers = join(page).and(join(tools));
            let _cores = results.prepare(Suite::Native, "cores for the tests", cores::reserve_half);
            if let Some(browsers) = browsers {
                let tests = || browser_tests(native, browsers);
                results.test(Suite::Browser, "browser tests", tests);
            }
            // These come last, because a slowed browser test wastes time on polling.
            test_natively(results, native);
        });
    });
}

fn join<T>(thread: thread::ScopedJoinHandle<'_, T>) -> T {
    thread.join().unwrap_or_else(|panic| resume_unwind(panic))
}

/// These steps follow each other, because each takes Cargo's lock on the profile `dev`.
fn run_remaining_builds(results: &Results) {
    results.test(Suite::Native, "documentation examples", doc_tests);
    // Selected together with storescope, xtask would get other features, and its dependencies would
    // be compiled again.
    let selection = ["--package=xtask", "--tests"];
    if let Some(tasks) = build(results, &[Suite::Native], "xtask", &selection) {
        test_natively(results, &tasks);
    }
    for target in [portability::WINDOWS, portability::MACOS] {
        let title = format!("Clippy for {target}");
        results.check(Suite::Portability, &title, || portability::check(target));
    }
    results.check(Suite::Lint, "API documentation", check_documentation);
}

/// Lints the selected targets, and compiles them too if a suite in `needed_by` was chosen.
fn build(results: &Results, needed_by: &[Suite], title: &str, selection: &[&str]) -> Option<Build> {
    let (suite, subcommand) = match needed_by.iter().find(|suite| results.is_chosen(**suite)) {
        Some(suite) => (*suite, "build"),
        None => (Suite::Lint, "check"),
    };
    let build = results.prepare(suite, &format!("{subcommand} of {title}"), || {
        let mut cargo = compiler::cargo()?;
        cargo.arg(subcommand).args(selection);
        Build::run(cargo)
    })?;
    if results.is_chosen(Suite::Lint) {
        let title = format!("Clippy for {title}");
        results.check(Suite::Lint, &title, || build.require_no_warnings());
    } else {
        // A test program that did not compile must still fail the run.
        let title = format!("compilation of {title}");
        results.prepare(suite, &title, || build.require_success());
    }
    Some(build)
}

fn build_storescope(results: &Results) -> Option<Build> {
    let mut selection = vec!["--package=storescope", "--package=e2e"];
    if results.is_chosen(Suite::Native) || results.is_chosen(Suite::Lint) {
        selection.push("--all-targets");
    } else {
        selection.extend(["--bin=storescope", "--test", BROWSER_TESTS]);
    }
    build(
        results,
        &[Suite::Native, Suite::Browser],
        "storescope",
        &selection,
    )
}

/// Returns `Some` if the page for the browser tests is now in `dist/`.
fn build_page(results: &Results) -> Option<()> {
    let selection = wasm::cargo_arguments(Profile::Debug);
    let build = build(results, &[Suite::Browser], "the page", &selection)?;
    results.prepare(Suite::Browser, "assembly of the page", || {
        let modules = wasm::BINARIES.iter().map(|name| build.program(name));
        let modules = modules.collect::<Result<Vec<_>>>()?;
        site::assemble(
            workspace::root(),
            &modules,
            &web_build::folder(),
            Profile::Debug,
        )
    })
}

fn check_format() -> Result<()> {
    workspace::run(workspace::cargo()?.args(["fmt", "--all", "--check"]))
}

/// Builds the API documentation, and fails on any warning. It does so for macOS, to reuse the
/// dependencies of the portability check. For the host, Cargo would check all of them once more.
fn check_documentation() -> Result<()> {
    let mut cargo = portability::cargo_for("doc", portability::MACOS)?;
    cargo.args(["--locked", "--no-deps", "--lib"]);
    workspace::run(cargo.env("RUSTDOCFLAGS", "-D warnings"))
}

fn doc_tests() -> Result<Command> {
    let mut cargo = compiler::cargo()?;
    cargo.args(["test", "--locked", "--doc"]);
    Ok(cargo)
}

fn test_natively(results: &Results, build: &Build) {
    for test in build.tests.iter().filter(|test| test.name != BROWSER_TESTS) {
        let title = format!("{} tests", test.name);
        results.test(Suite::Native, &title, || test_command(test));
    }
}

/// Runs a test program directly, because `cargo test` would wait for any build in progress.
fn test_command(test: &Executable) -> Result<Command> {
    let mut command = Command::new(&test.path);
    command.current_dir(&test.package);
    command.env("CARGO_MANIFEST_DIR", &test.package);
    command.env("CARGO_TARGET_DIR", workspace::target_dir()?);
    // The tests start thousands of short processes, and the kernel would clear huge pages for each.
    command.env("MIMALLOC_ALLOW_THP", "0");
    Ok(command)
}

type Variables = Vec<(&'static str, PathBuf)>;

/// Installs the browsers if they are missing, and returns the variables that name them.
fn browser_variables() -> Result<Variables> {
    let browser = prerequisites::ensure_browser()?;
    Ok(vec![
        ("CHROME", browser.chrome),
        ("CHROMEDRIVER", browser.chromedriver),
        ("FIREFOX", prerequisites::ensure_firefox()?),
    ])
}

fn browser_tests(native: &Build, browsers: Variables) -> Result<Command> {
    let test = native.tests.iter().find(|test| test.name == BROWSER_TESTS);
    let mut command = test_command(test.ok_or("they were not built")?)?;
    command
        .envs(browsers)
        .env("PAGE_BUILT_BY", env::current_exe()?);
    if env::var_os("STORESCOPE").is_none() {
        command.env("STORESCOPE", native.program("storescope")?);
    }
    Ok(command)
}
