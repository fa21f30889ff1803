//! `cargo xtask …`: builds, serves and tests the project with rustup and a C compiler as the only prerequisites.
//!
//! What is missing (the wasm target, rustfmt, clippy, a browser for the tests) the commands fetch themselves, or they
//! say in one line what to install. See `prerequisites`.

mod bench;
mod cases;
mod checks;
mod fuzz;
mod live;
mod matrix;
mod oracle;
mod oracle_kafka;
mod oracle_rocketmq;
#[cfg(test)]
mod package_test;
mod pictures;
mod portability;
mod prerequisites;
mod program;
mod release;
mod samples;
mod serve;
mod shrink;
#[path = "../../build/site/mod.rs"]
mod site;
mod tally;
#[path = "../../build/texts.rs"]
mod texts;
mod usage;
#[path = "../../build/version.rs"]
#[allow(dead_code, reason = "build.rs uses the rest")]
mod version;
mod web_build;
mod workspace;

use checks::Suite;
use std::{env, path::Path, process::ExitCode};
use web_build::Profile;

/// What can go wrong here concerns whoever typed the command: a sentence is enough.
type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

const USAGE: &str = "\
cargo xtask build [--debug]        the optimised page, into dist/; --debug: as the tests build it
cargo xtask program                the program with the page in it, as one file for this system and processor (static on Linux)
cargo xtask release                the program, the static site as an archive, and checksums, into target/release-files/
cargo xtask serve [--port N]       the page, built quickly and served on this machine (8080, or the next free port; 0: any)
                  [--release]             fully optimised, as `build` does
                  [--debug]               built as the tests do
                  [--as-built]            what is in dist/ already, and nothing is built
                  [--until-stdin-closes]  ends together with the program that started it
cargo xtask test  [--only SUITE]   everything that must hold; SUITE: fmt, native, portability, browser
cargo xtask texts                  the page's texts and lessons, into the folder that trunk builds (Trunk.toml calls it)
cargo xtask samples                the page's sample stores, from the cases of the tests
cargo xtask pictures               the README's pictures (needs a browser)
cargo xtask bench [--only ROW]     recovery against a plain read of the same files, as ratios, and other waits; ROW: native, growth, incident, large, many, browser, frames, lab
                  [--with-broker]         what the real brokers take for the same (needs Java and Maven)
cargo xtask oracle --release R     fresh damaged stores, recovered by the real broker and by storescope (needs Java and Maven)
                   [--broker rocketmq|kafka] [--seeds N] [--seed-base S]
cargo xtask matrix                 every published release so, and the named scenarios too: the tables in docs/releases/
                   [--broker rocketmq|kafka [--release R]…] [--seeds N]
cargo xtask live                   follows storescope's advice on whole brokers with real clients (needs Linux, Java and Maven)
                   [--broker rocketmq|kafka [--release R]…] [--topology single|replicated]
                   [--seeds N] [--seed-base S] [--jobs N] [--work FOLDER]
cargo xtask fuzz                   damaged stores of both brokers: no command fails, takes 5 seconds or 512 MiB (needs a Unix shell)
                   [--seeds N] [--seed-base S]";

#[derive(Debug, PartialEq)]
enum Task {
    Build(Profile),
    Program,
    Release,
    Serve {
        port: u16,
        /// Without one what is in dist/ is served.
        build: Option<Profile>,
        until_stdin_closes: bool,
    },
    Test(Option<Suite>),
    Texts,
    Samples,
    Pictures,
    Bench(bench::Asked),
    Oracle(oracle::Asked),
    Matrix(matrix::Asked),
    Live(live::Options),
    Fuzz(fuzz::Asked),
    Help,
}

fn main() -> ExitCode {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let done = parse(&arguments).and_then(run);
    done.unwrap_or_else(|error| {
        eprintln!("error: {error}");
        ExitCode::FAILURE
    })
}

fn parse(arguments: &[String]) -> Result<Task> {
    let mut words = arguments.iter().map(String::as_str);
    let mut task = match words.next() {
        Some("build") => Task::Build(Profile::Release),
        Some("program") => Task::Program,
        Some("release") => Task::Release,
        Some("serve") => Task::Serve {
            port: serve::DEFAULT_PORT,
            build: Some(Profile::Quick),
            until_stdin_closes: false,
        },
        Some("test") => Task::Test(None),
        Some("texts") => Task::Texts,
        Some("samples") => Task::Samples,
        Some("pictures") => Task::Pictures,
        Some("bench") => Task::Bench(bench::Asked::default()),
        Some("oracle") => Task::Oracle(oracle::Asked::default()),
        Some("matrix") => Task::Matrix(matrix::Asked::default()),
        Some("live") => Task::Live(live::Options::default()),
        Some("fuzz") => Task::Fuzz(fuzz::Asked::default()),
        None | Some("help" | "--help" | "-h") => return Ok(Task::Help),
        Some(other) => return Err(format!("there is no task `{other}`\n{USAGE}").into()),
    };
    while let Some(word) = words.next() {
        match (&mut task, word) {
            (Task::Build(profile), "--debug") => *profile = Profile::Debug,
            (Task::Serve { port, .. }, "--port") => *port = parse_port(words.next())?,
            (Task::Serve { build, .. }, "--as-built") => *build = None,
            (Task::Serve { build, .. }, "--release") => *build = Some(Profile::Release),
            (Task::Serve { build, .. }, "--debug") => *build = Some(Profile::Debug),
            (
                Task::Serve {
                    until_stdin_closes, ..
                },
                "--until-stdin-closes",
            ) => *until_stdin_closes = true,
            (Task::Test(only), "--only") => *only = Some(parse_suite(words.next())?),
            (Task::Bench(asked), option) if asked.takes(option) => {
                asked.set(option, || words.next())?
            }
            (Task::Oracle(asked), option) if asked.takes(option) => {
                asked.set(option, words.next())?
            }
            (Task::Matrix(asked), option) if asked.takes(option) => {
                asked.set(option, words.next())?
            }
            (Task::Live(options), option) if options.takes(option) => {
                options.set(option, words.next())?
            }
            (Task::Fuzz(asked), option) if asked.takes(option) => {
                asked.set(option, words.next())?
            }
            (_, "--help" | "-h") => return Ok(Task::Help),
            _ => return Err(format!("`{word}` does not belong here\n{USAGE}").into()),
        }
    }
    Ok(task)
}

fn parse_port(word: Option<&str>) -> Result<u16> {
    word.and_then(|word| word.parse().ok())
        .ok_or_else(|| "--port wants a number from 0 to 65535".into())
}

fn parse_suite(word: Option<&str>) -> Result<Suite> {
    word.and_then(Suite::named)
        .ok_or_else(|| "--only wants one of fmt, native, portability, browser".into())
}

fn run(task: Task) -> Result<ExitCode> {
    match task {
        Task::Build(profile) => {
            web_build::build(profile)?;
        }
        Task::Program => println!("{}", program::build()?.display()),
        Task::Release => {
            for file in release::build()? {
                println!("{}", file.display());
            }
        }
        Task::Serve {
            port,
            build,
            until_stdin_closes,
        } => {
            let dist = match build {
                Some(profile) => web_build::build(profile)?,
                None => web_build::folder(),
            };
            if until_stdin_closes {
                serve::end_when_stdin_closes();
            }
            serve::serve(&dist, port)?;
        }
        Task::Test(only) => {
            prerequisites::ensure_c_compiler()?;
            return Ok(checks::run(only));
        }
        Task::Texts => {
            let folder = env::var_os("TRUNK_STAGING_DIR")
                .ok_or("trunk says where it builds, in TRUNK_STAGING_DIR")?;
            site::write_generated(workspace::root(), Path::new(&folder), Profile::Release)?;
        }
        Task::Samples => samples::make()?,
        Task::Pictures => pictures::make()?,
        Task::Bench(asked) => return bench::run(asked),
        Task::Oracle(asked) => return oracle::run(&asked),
        Task::Matrix(asked) => return matrix::run(&asked),
        Task::Live(options) => return live::run(&options),
        Task::Fuzz(asked) => return fuzz::run(&asked),
        Task::Help => println!("{USAGE}"),
    }
    Ok(ExitCode::SUCCESS)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(line: &str) -> Result<Task> {
        let words: Vec<String> = line.split_whitespace().map(str::to_owned).collect();
        parse(&words)
    }

    #[test]
    fn each_task_has_its_options() -> Result<()> {
        assert_eq!(parsed("build")?, Task::Build(Profile::Release));
        assert_eq!(parsed("build --debug")?, Task::Build(Profile::Debug));
        assert_eq!(
            parsed("serve --port 0 --until-stdin-closes")?,
            Task::Serve {
                port: 0,
                build: Some(Profile::Quick),
                until_stdin_closes: true
            }
        );
        assert_eq!(
            parsed("test --only browser")?,
            Task::Test(Some(Suite::Browser))
        );
        assert!(matches!(
            parsed("serve --release")?,
            Task::Serve {
                build: Some(Profile::Release),
                ..
            }
        ));
        assert_eq!(parsed("release")?, Task::Release);
        assert_eq!(parsed("samples")?, Task::Samples);
        assert_eq!(parsed("oracle")?, Task::Oracle(oracle::Asked::default()));
        assert!(matches!(
            parsed("oracle --release 4.9.8 --seeds 3")?,
            Task::Oracle(_)
        ));
        assert!(matches!(
            parsed("matrix --broker kafka --release 3.9.2 --release 4.4.0")?,
            Task::Matrix(_)
        ));
        assert!(matches!(parsed("fuzz --seeds 3")?, Task::Fuzz(_)));
        assert_eq!(parsed("")?, Task::Help);
        Ok(())
    }

    #[test]
    fn the_documented_tasks_and_options_exist() {
        let pages = cases::docs::pages(workspace::root());
        let commands = pages.iter().flat_map(|page| cases::docs::commands(page));
        let tasks: Vec<_> = commands
            .filter_map(|command| Some(command.strip_prefix("cargo xtask ")?.to_owned()))
            .collect();
        assert!(!tasks.is_empty());
        for task in tasks {
            assert!(parsed(&task).is_ok(), "{task}");
        }
    }

    #[test]
    fn a_wrong_word_is_an_error_and_not_ignored() {
        for line in [
            "paint",
            "build --port 1",
            "serve --port",
            "serve --port 70000",
            "test --only",
            "test --only e2e",
            "test browser",
            "oracle --seeds",
            "oracle --port 1",
            "samples --release 4.9.3",
        ] {
            assert!(parsed(line).is_err(), "{line}");
        }
    }
}
