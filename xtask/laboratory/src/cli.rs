//! Parses the arguments that xtask passes to the laboratory into a [`Task`].

use crate::{
    Result, bench, fuzz, live, matrix,
    oracle::{self, Broker},
};
use clap::{Arg, ArgAction, Command, value_parser};
use xtask::options::{self, Parsed, choice, flag, option, value, values};
use xtask::tools::Tool;

/// A task with its options.
#[derive(Debug, PartialEq)]
pub enum Task {
    Bench(bench::Options),
    /// Stands in for ssh in the benchmark of a cluster.
    Relay(Vec<String>),
    Oracle(oracle::Options),
    Matrix(matrix::Options),
    Live(live::Options),
    LogLines {
        broker: Broker,
        release: String,
    },
    Fuzz(fuzz::Options),
    /// Lints the code that is not written in Rust.
    Lint,
    /// Prints this help text.
    Help(String),
}

pub fn parse(arguments: &[&str]) -> Result<Task> {
    if let [bench::relay::TASK, words @ ..] = arguments {
        return Ok(Task::Relay(words.iter().map(|&word| word.into()).collect()));
    }
    let (name, options) = match options::parse(tasks(), arguments)? {
        Parsed::Task(name, options) => (name, options),
        Parsed::Help(help) => return Ok(Task::Help(help)),
    };
    let options = &options;
    Ok(match name.as_str() {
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
        "lint" => Task::Lint,
        _ => return Err(format!("there is no task `{name}`").into()),
    })
}

const LIVE_USAGE: &str = "\
cargo xtask live [--kind plans|startup|resend|replicas|guard|power-cut|unattended|fillers|metadata|mutations|ageing]
                        [--broker rocketmq|kafka [--release R]…] [--topology NAME]
                        [--power-failures on|off] [--stores new|aged|workloads]
                        [--seeds N] [--seed-base S] [--jobs N] [--work FOLDER]";

fn tasks() -> Vec<Command> {
    let task = |name| Tool::Laboratory.task(name);
    let broker = || choice("broker", "BROKER", &Broker::ALL, Broker::name);
    let seeds = |default: u32| {
        option("seeds", "N")
            .value_parser(value_parser!(u32))
            .help(format!(
                "The number of randomly damaged stores [default: {default}]"
            ))
    };
    let seed_base = || option("seed-base", "SEED").help("The first seed, to repeat an earlier run");
    vec![
        task("bench").arg(
            choice("only", "GROUP", &bench::Group::ALL, bench::Group::name)
                .help("Measure only this group [default: native and growth]"),
        ),
        task("oracle")
            .arg(broker().help("The broker to compare with [default: rocketmq]"))
            .arg(
                option("release", "VERSION")
                    .help("The broker's version [default: RocketMQ 4.9.3, Kafka 3.9.2]"),
            )
            .arg(seeds(oracle::DEFAULT_SEEDS))
            .arg(seed_base().value_parser(value_parser!(u32))),
        task("matrix")
            .arg(broker().help("Test only this broker"))
            .arg(
                option("release", "VERSION")
                    .action(ArgAction::Append)
                    .requires("broker")
                    .help("Test only this version; may be repeated"),
            )
            .arg(
                flag(
                    "new",
                    "Test only the published versions that are not listed yet",
                )
                .conflicts_with("release"),
            )
            .arg(seeds(matrix::DEFAULT_SEEDS)),
        task("live").override_usage(LIVE_USAGE).arg(
            Arg::new("options")
                .num_args(0..)
                .allow_hyphen_values(true)
                .hide(true),
        ),
        task("log-lines")
            .arg(broker().required(true).help("The broker"))
            .arg(
                option("release", "VERSION")
                    .required(true)
                    .help("The broker's version"),
            ),
        task("fuzz")
            .arg(seeds(fuzz::DEFAULT_SEEDS))
            .arg(seed_base().value_parser(value_parser!(u64))),
        Command::new("lint"),
    ]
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
        parse(&Vec::from_iter(line.split_whitespace()))
    }

    #[test]
    fn each_task_parses_its_options() -> Result<()> {
        for (line, task) in [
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
        Ok(())
    }

    #[test]
    fn the_listed_and_the_documented_tasks_exist() {
        let documented = docs::xtask_calls(workspace::root());
        for (name, _) in Tool::Laboratory.tasks() {
            assert!(matches!(parse(&[name, "--help"]), Ok(Task::Help(_))));
            let is_of_task = |call: &&String| call.split(' ').next() == Some(name);
            for call in documented.iter().filter(is_of_task) {
                assert!(parse_line(call).is_ok(), "{call}");
            }
        }
    }

    #[test]
    fn invalid_arguments_are_rejected() {
        for line in [
            "oracle --seeds",
            "oracle --seeds many",
            "oracle --broker pulsar",
            "oracle --port 1",
            "matrix --release 4.9.3",
            "matrix --new --broker kafka --release 3.9.2",
            "live --port 1",
        ] {
            assert!(parse_line(line).is_err(), "{line}");
        }
    }
}
