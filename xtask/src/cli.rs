//! Parses the arguments of `cargo xtask` into a [`Task`].
//!
//! This uses clap's builder with the same features as storescope. Its derive macro would lengthen
//! the first build of xtask.

use crate::{
    Result, bench,
    checks::Suite,
    fuzz, live, matrix,
    oracle::{self, Broker},
    platform::Platform,
    serve,
    web_build::Profile,
};
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Arg, ArgAction, ArgGroup, ArgMatches, Command, value_parser};
use std::path::PathBuf;

/// A task with its options.
#[derive(Debug, PartialEq)]
pub enum Task {
    Build(Profile),
    Program,
    /// An empty list selects all platforms that this host can build for.
    Release(Vec<Platform>),
    ReleaseCheck {
        /// The results of a check on another host.
        expected: Option<PathBuf>,
    },
    Serve {
        port: u16,
        /// `None` serves `dist/` without building it.
        build: Option<Profile>,
        until_stdin_closes: bool,
    },
    Test(Option<Suite>),
    Lint(Option<Suite>),
    Texts,
    Samples,
    Pictures,
    Bench(bench::Options),
    Oracle(oracle::Options),
    Matrix(matrix::Options),
    Live(live::Options),
    LogLines {
        broker: Broker,
        release: String,
    },
    Fuzz(fuzz::Options),
    /// Prints this help text.
    Help(String),
}

/// Parses the arguments that follow `cargo xtask`.
pub fn parse<'a>(arguments: impl IntoIterator<Item = &'a str>) -> Result<Task> {
    let mut command = command();
    let matches = match command.try_get_matches_from_mut(arguments) {
        Ok(matches) => matches,
        Err(help) if !help.use_stderr() => return Ok(Task::Help(help.to_string())),
        Err(error) => {
            return Err(error
                .to_string()
                .trim_start_matches("error: ")
                .trim_end()
                .into());
        }
    };
    let Some((name, options)) = matches.subcommand() else {
        return Ok(Task::Help(command.render_help().to_string()));
    };
    Ok(match name {
        "build" if options.get_flag("debug") => Task::Build(Profile::Debug),
        "build" => Task::Build(Profile::Release),
        "program" => Task::Program,
        "release" => {
            let platforms = options.get_many("platform").into_iter().flatten();
            Task::Release(platforms.copied().collect())
        }
        "release-check" => Task::ReleaseCheck {
            expected: value(options, "expected"),
        },
        "serve" => Task::Serve {
            port: value(options, "port").unwrap_or(serve::DEFAULT_PORT),
            build: serve_profile(options),
            until_stdin_closes: options.get_flag("until-stdin-closes"),
        },
        "test" => Task::Test(value(options, "only")),
        "lint" => Task::Lint(value(options, "only")),
        "texts" => Task::Texts,
        "samples" => Task::Samples,
        "pictures" => Task::Pictures,
        "bench" => Task::Bench(bench::Options {
            only: value(options, "only"),
        }),
        "oracle" => Task::Oracle(oracle::Options {
            broker: value(options, "broker").unwrap_or(Broker::RocketMq),
            release: value(options, "release"),
            seeds: value(options, "seeds").unwrap_or(oracle::DEFAULT_SEEDS),
            seed_base: value(options, "seed-base"),
        }),
        "matrix" => Task::Matrix(matrix::Options {
            broker: value(options, "broker"),
            releases: values(options, "release").map(str::to_owned).collect(),
            only_new: options.get_flag("new"),
            seeds: value(options, "seeds").unwrap_or(matrix::DEFAULT_SEEDS),
        }),
        "live" => Task::Live(live_options(values(options, "options"))?),
        "log-lines" => Task::LogLines {
            broker: value(options, "broker").ok_or("--broker is missing")?,
            release: value(options, "release").ok_or("--release is missing")?,
        },
        "fuzz" => Task::Fuzz(fuzz::Options {
            seeds: value(options, "seeds").unwrap_or(fuzz::DEFAULT_SEEDS),
            seed_base: value(options, "seed-base"),
        }),
        _ => return Err(format!("there is no task `{name}`").into()),
    })
}

const LIVE_USAGE: &str = "\
cargo xtask live [--kind plans|startup|resend|replicas|fillers|mutations|ageing]
                        [--broker rocketmq|kafka [--release R]…] [--topology NAME]
                        [--power-failures on|off] [--stores new|aged]
                        [--seeds N] [--seed-base S] [--jobs N] [--work FOLDER]";

fn command() -> Command {
    let task = |name: &'static str, about: &'static str| Command::new(name).about(about);
    let debug = || flag("debug", "Build the page as the browser tests do");
    let broker = || choice("broker", "BROKER", &Broker::ALL, Broker::name);
    let only_suite =
        || choice("only", "SUITE", &Suite::ALL, Suite::name).help("Run only this suite");
    let seeds = |default: u32| {
        option("seeds", "N")
            .value_parser(value_parser!(u32))
            .help(format!(
                "The number of randomly damaged stores [default: {default}]"
            ))
    };
    let seed_base = || option("seed-base", "SEED").help("The first seed, to repeat an earlier run");
    Command::new("xtask")
        .bin_name("cargo xtask")
        .about("Builds, serves and tests storescope")
        .no_binary_name(true)
        .args_override_self(true)
        .subcommand_value_name("TASK")
        .subcommand_help_heading("Tasks")
        .subcommands([
            task("build", "Build the optimised page into dist/").arg(debug()),
            task("program", "Build the program as one file with the page embedded (static on Linux)"),
            task("release", "Write the programs, the container images, the page and checksums to target/release-files/")
                .arg(choice("platform", "PLATFORM", &Platform::ALL, Platform::name).action(ArgAction::Append).help("Build only for this platform; may be repeated")),
            task("release-check", "Run the programs and the image in target/release-files/ on damaged stores, and compare their results")
                .arg(option("expected", "FILE").value_parser(value_parser!(PathBuf)).help("Also compare with the results.json of a check on another host")),
            task("serve", "Build the page and serve it on this machine")
                .arg(option("port", "N").value_parser(value_parser!(u16)).help(format!(
                    "The first port to try, or 0 for any free port [default: {}]",
                    serve::DEFAULT_PORT
                )))
                .arg(flag("release", "Build the fully optimised page, as `build` does [default]"))
                .arg(flag("quick", "Build a mostly unoptimised page, which is too slow for large stores"))
                .arg(debug())
                .arg(flag("as-built", "Serve dist/ without building it"))
                .group(ArgGroup::new("profile").args(["release", "quick", "debug", "as-built"]))
                .arg(flag("until-stdin-closes", "Exit when standard input closes")),
            task("test", "Run the suites `native` and `browser` (needs Chromium and Firefox)").arg(only_suite()),
            task("lint", "Run the suites `fmt`, `lint` and `portability` (needs Java, Maven, Python, Go and Cppcheck)").arg(only_suite()),
            task("texts", "Write the page's texts and lessons for Trunk (Trunk.toml runs this)"),
            task("samples", "Generate the page's sample stores from the test cases"),
            task("pictures", "Take the screenshots in docs/ (needs a browser)"),
            task("bench", "Measure speed and memory, and print a Markdown table (needs Linux, Java and Maven)")
                .arg(choice("only", "GROUP", &bench::Group::ALL, bench::Group::name).help("Measure only this group [default: native and growth]")),
            task("oracle", "Compare storescope with a real broker on randomly damaged stores (needs Java and Maven)")
                .arg(broker().help("The broker to compare with [default: rocketmq]"))
                .arg(option("release", "VERSION").help("The broker's version [default: RocketMQ 4.9.3, Kafka 3.9.2]"))
                .arg(seeds(oracle::DEFAULT_SEEDS))
                .arg(seed_base().value_parser(value_parser!(u32))),
            task("matrix", "Compare storescope with every published version, and update docs/releases/ (needs Java and Maven)")
                .arg(broker().help("Test only this broker"))
                .arg(option("release", "VERSION").action(ArgAction::Append).requires("broker").help("Test only this version; may be repeated"))
                .arg(flag("new", "Test only the published versions that are not listed yet").conflicts_with("release"))
                .arg(seeds(matrix::DEFAULT_SEEDS)),
            task("live", "Follow storescope's advice on running brokers with real clients (needs Linux, Java, Maven, Python and Go)")
                .override_usage(LIVE_USAGE)
                .arg(Arg::new("options").num_args(0..).allow_hyphen_values(true).hide(true)),
            task("log-lines", "List the warnings and errors in a broker's source that `storescope explain` does not know (needs Java and Maven)")
                .arg(broker().required(true).help("The broker"))
                .arg(option("release", "VERSION").required(true).help("The broker's version")),
            task("fuzz", "Check that no command crashes or exceeds 5 CPU-seconds or 512 MiB on damaged stores (needs a Unix shell)")
                .arg(seeds(fuzz::DEFAULT_SEEDS))
                .arg(seed_base().value_parser(value_parser!(u64))),
        ])
}

fn flag(name: &'static str, help: &'static str) -> Arg {
    Arg::new(name)
        .long(name)
        .action(ArgAction::SetTrue)
        .help(help)
}

fn option(name: &'static str, value_name: &'static str) -> Arg {
    Arg::new(name).long(name).value_name(value_name)
}

/// Returns an option whose value is the name of one of `choices`.
fn choice<T: Copy + Send + Sync + 'static>(
    name: &'static str,
    value_name: &'static str,
    choices: &'static [T],
    name_of: fn(T) -> &'static str,
) -> Arg {
    let names = PossibleValuesParser::new(choices.iter().copied().map(name_of));
    option(name, value_name).value_parser(names.try_map(move |name| {
        let chosen = choices
            .iter()
            .copied()
            .find(|choice| name_of(*choice) == name);
        chosen.ok_or("unknown name")
    }))
}

fn value<T: Clone + Send + Sync + 'static>(options: &ArgMatches, name: &str) -> Option<T> {
    options.get_one(name).cloned()
}

fn values<'m>(options: &'m ArgMatches, name: &str) -> impl Iterator<Item = &'m str> {
    let values = options.get_many::<String>(name);
    values.into_iter().flatten().map(String::as_str)
}

fn serve_profile(options: &ArgMatches) -> Option<Profile> {
    if options.get_flag("as-built") {
        None
    } else if options.get_flag("quick") {
        Some(Profile::Quick)
    } else if options.get_flag("debug") {
        Some(Profile::Debug)
    } else {
        Some(Profile::Release)
    }
}

/// Passes each option and its value to the live trials, which validate them.
fn live_options<'a>(mut arguments: impl Iterator<Item = &'a str>) -> Result<live::Options> {
    let mut options = live::Options::default();
    while let Some(option) = arguments.next() {
        if !options.takes(option) {
            return Err(format!("unexpected argument '{option}'\n\nUsage: {LIVE_USAGE}").into());
        }
        options.set(option, arguments.next())?;
    }
    Ok(options)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{cases::docs, workspace};

    fn parse_line(line: &str) -> Result<Task> {
        parse(line.split_whitespace())
    }

    #[test]
    fn each_task_parses_its_options() -> Result<()> {
        let serve = |port, build, until_stdin_closes| Task::Serve {
            port,
            build,
            until_stdin_closes,
        };
        for (line, task) in [
            ("build", Task::Build(Profile::Release)),
            ("build --debug", Task::Build(Profile::Debug)),
            (
                "serve --port 0 --until-stdin-closes",
                serve(0, Some(Profile::Release), true),
            ),
            (
                "serve --release",
                serve(8080, Some(Profile::Release), false),
            ),
            ("serve --quick", serve(8080, Some(Profile::Quick), false)),
            ("serve --as-built", serve(8080, None, false)),
            ("test --only browser", Task::Test(Some(Suite::Browser))),
            ("test --only lint", Task::Test(Some(Suite::Lint))),
            ("lint", Task::Lint(None)),
            ("lint --only fmt", Task::Lint(Some(Suite::Fmt))),
            ("release", Task::Release(Vec::new())),
            (
                "release --platform windows-x86_64",
                Task::Release(vec![Platform::Windows]),
            ),
            ("release-check", Task::ReleaseCheck { expected: None }),
            ("samples", Task::Samples),
            (
                "bench --only growth",
                Task::Bench(bench::Options {
                    only: Some(bench::Group::Growth),
                }),
            ),
            (
                "oracle --broker kafka --release 3.9.2 --seed-base 12345",
                Task::Oracle(oracle::Options {
                    broker: Broker::Kafka,
                    release: Some("3.9.2".into()),
                    seeds: 50,
                    seed_base: Some(12345),
                }),
            ),
            (
                "matrix --broker kafka --release 3.9.2 --release 4.4.0 --seeds 3",
                Task::Matrix(matrix::Options {
                    broker: Some(Broker::Kafka),
                    releases: vec!["3.9.2".into(), "4.4.0".into()],
                    only_new: false,
                    seeds: 3,
                }),
            ),
            ("live", Task::Live(live::Options::default())),
            (
                "fuzz --seeds 3 --seed-base 17000000000000",
                Task::Fuzz(fuzz::Options {
                    seeds: 3,
                    seed_base: Some(17_000_000_000_000),
                }),
            ),
        ] {
            assert_eq!(parse_line(line)?, task, "{line}");
        }
        for line in ["", "help", "--help", "serve -h", "live --help"] {
            assert!(matches!(parse_line(line)?, Task::Help(_)), "{line}");
        }
        Ok(())
    }

    #[test]
    fn the_documented_tasks_and_options_exist() {
        let pages = docs::pages(workspace::root());
        let commands = pages.iter().flat_map(|page| docs::commands(page));
        let tasks: Vec<_> = commands
            .filter_map(|command| Some(command.strip_prefix("cargo xtask ")?.to_owned()))
            .collect();
        assert!(!tasks.is_empty());
        for task in tasks {
            assert!(parse_line(&task).is_ok(), "{task}");
        }
    }

    #[test]
    fn invalid_arguments_are_rejected() {
        for line in [
            "paint",
            "build --port 1",
            "serve --port",
            "serve --port 70000",
            "test --only",
            "test --only e2e",
            "test browser",
            "oracle --seeds",
            "oracle --seeds many",
            "oracle --broker pulsar",
            "oracle --port 1",
            "matrix --release 4.9.3",
            "matrix --new --broker kafka --release 3.9.2",
            "release --platform amiga",
            "live --port 1",
            "samples --release 4.9.3",
        ] {
            assert!(parse_line(line).is_err(), "{line}");
        }
    }
}
