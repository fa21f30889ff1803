//! The steps of each suite of `cargo xtask test`, and the order in which they run.

use crate::checks::{Results, Suite};
use std::path::{Path, PathBuf};
use std::{env, process::Command, thread};
use xtask::cargo_build::{Build, Executable};
use xtask::modules::{self, Profile};
use xtask::{Result, cores, join, prerequisites, tools::Tool, web_build, workspace};

/// Runs the chosen suites on several threads, because compiling a large crate uses only one core
/// for much of the time, and tests wait for the disk and the browser.
pub fn run(results: &Results) {
    if Suite::TESTS
        .into_iter()
        .any(|suite| results.is_chosen(suite))
    {
        println!(
            "Building the program, the page and their tests, and then running the tests. The first \
             time, about half of the wait is for the build. Each step begins with a line of ==."
        );
    }
    thread::scope(|scope| {
        let browsers =
            scope.spawn(|| results.prepare(Suite::Browser, "browsers", browser_variables));
        let page = scope.spawn(|| {
            let arguments = [vec!["build"], modules::cargo_arguments(Profile::Local)].concat();
            build(results, &[Suite::Browser], "the page", &arguments)
        });
        // These builds follow each other, because each takes Cargo's lock on `target/debug`.
        let native = build_storescope(results);
        let build_packager = || Tool::Packager.build();
        let packager = results.prepare(Suite::Browser, "build of the packager", build_packager);
        let arguments = ["build", "--package=e2e", "--tests"];
        let browser_tests = build(results, &[Suite::Browser], "the browser tests", &arguments);
        thread::scope(|scope| {
            scope.spawn(|| run_remaining_tests(results));
            let Some(native) = &native else { return };
            let server = assemble_page(results, join(page), packager);
            let _cores = results.prepare(Suite::Native, "cores for the tests", cores::reserve_half);
            if let (Some(tests), Some(server), Some(browsers)) =
                (browser_tests, server, join(browsers))
            {
                test_in_browsers(results, &tests, native, &server, &browsers);
            }
            // These come last, because a slowed browser test wastes time on polling.
            test_natively(results, native);
        });
    });
}

fn run_remaining_tests(results: &Results) {
    results.test(Suite::Native, "documentation examples", doc_tests);
    let packager = Tool::Packager.name();
    for package in ["xtask"].into_iter().chain(Tool::ALL.map(Tool::name)) {
        let mut arguments = vec!["build", "--tests", "--package", package];
        // The site's tests need the feature that the packager enables.
        arguments.extend((package == packager).then_some("--package=storescope-site"));
        let title = format!("the tests of {package}");
        if let Some(tests) = build(results, &[Suite::Native], &title, &arguments) {
            test_natively(results, &tests);
        }
    }
}

/// Runs Cargo with `arguments` if a suite in `needed_by` was chosen. Select one package at a
/// time: together they would get each other's features, and their dependencies would be compiled
/// again.
fn build(results: &Results, needed_by: &[Suite], title: &str, arguments: &[&str]) -> Option<Build> {
    let suite = *needed_by.iter().find(|suite| results.is_chosen(**suite))?;
    let build = results.prepare(suite, &format!("build of {title}"), || {
        let mut cargo = workspace::cargo()?;
        cargo.args(arguments);
        Build::run(cargo)
    })?;
    // A failed build fails the run, but the test programs that it has compiled are still run.
    let title = format!("compilation of {title}");
    results.prepare(suite, &title, || build.require_success());
    Some(build)
}

/// `cargo test` builds the same, so the two share their output.
fn build_storescope(results: &Results) -> Option<Build> {
    let (title, arguments): (_, &[_]) = match results.is_chosen(Suite::Native) {
        true => (
            "the crates, the program and their tests",
            &["test", "--no-run"],
        ),
        false => (
            "the library and the program",
            &["build", "--profile=test", "--bin=storescope"],
        ),
    };
    build(results, &Suite::TESTS, title, arguments)
}

/// Writes the page into `dist/`, and returns the packager, which also serves it.
fn assemble_page(
    results: &Results,
    modules: Option<Build>,
    packager: Option<PathBuf>,
) -> Option<PathBuf> {
    let (modules, packager) = (modules?, packager?);
    let assemble = || web_build::assemble(&packager, &modules, Profile::Local);
    results.prepare(Suite::Browser, "assembly of the page", assemble)?;
    Some(packager)
}

fn doc_tests() -> Result<Command> {
    let mut cargo = workspace::cargo()?;
    cargo.args(["test", "--locked", "--doc"]);
    Ok(cargo)
}

fn test_natively(results: &Results, build: &Build) {
    for test in &build.tests {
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
        (
            "WEBKIT_DRIVER",
            prerequisites::ensure_program("WebKitWebDriver", &["webkit2gtk-driver"])?,
        ),
        ("XVFB", prerequisites::ensure_program("Xvfb", &["xvfb"])?),
    ])
}

fn test_in_browsers(
    results: &Results,
    e2e: &Build,
    native: &Build,
    server: &Path,
    browsers: &Variables,
) {
    for test in &e2e.tests {
        results.test(Suite::Browser, &format!("{} tests", test.name), || {
            let mut command = test_command(test)?;
            command.envs(browsers.iter().cloned());
            command.env("PAGE_SERVER", server);
            if env::var_os("STORESCOPE").is_none() {
                command.env("STORESCOPE", native.program("storescope")?);
            }
            Ok(command)
        });
    }
}
