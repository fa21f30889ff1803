//! Parses the arguments that xtask passes to the packager into a [`Task`].

use clap::{Arg, ArgAction, Command, value_parser};
use std::path::PathBuf;
use xtask::modules::Profile;
use xtask::options::{self, Parsed, choice, flag, option, value};
use xtask::{Result, platform::Platform, tools::Tool};

/// A task with its options.
#[derive(Debug, PartialEq)]
pub enum Task {
    /// Writes `dist/` from these compiled modules.
    Assemble(Profile, Vec<PathBuf>),
    Serve {
        port: u16,
        until_stdin_closes: bool,
    },
    /// An empty list selects all platforms that this host can build for.
    Release(Vec<Platform>),
    ReleaseCheck {
        /// The results of a check on another host.
        expected: Option<PathBuf>,
    },
    Texts,
    Samples,
    /// Prints this help text.
    Help(String),
}

pub fn parse(arguments: &[&str]) -> Result<Task> {
    let (name, options) = match options::parse(tasks(), arguments)? {
        Parsed::Task(name, options) => (name, options),
        Parsed::Help(help) => return Ok(Task::Help(help)),
    };
    Ok(match name.as_str() {
        "assemble" => {
            let profile = match options.get_flag("release") {
                true => Profile::Release,
                false => Profile::Local,
            };
            let modules = options::values(&options, "modules").map(PathBuf::from);
            Task::Assemble(profile, modules.collect())
        }
        "serve" => Task::Serve {
            port: value(&options, "port").unwrap_or(options::DEFAULT_PORT),
            until_stdin_closes: options.get_flag("until-stdin-closes"),
        },
        "release" => {
            let platforms = options.get_many("platform").into_iter().flatten();
            Task::Release(platforms.copied().collect())
        }
        "release-check" => Task::ReleaseCheck {
            expected: value(&options, "expected"),
        },
        "texts" => Task::Texts,
        "samples" => Task::Samples,
        _ => return Err(format!("there is no task `{name}`").into()),
    })
}

fn tasks() -> Vec<Command> {
    let task = |name| Tool::Packager.task(name);
    let platform = choice("platform", "PLATFORM", &Platform::ALL, Platform::name)
        .action(ArgAction::Append)
        .help("Build only for this platform; may be repeated");
    let expected = option("expected", "FILE")
        .value_parser(value_parser!(PathBuf))
        .help("Also compare with the results.json of a check on another host");
    vec![
        Command::new("assemble")
            .arg(flag("release", "Make the download small"))
            .arg(Arg::new("modules").num_args(1..).required(true)),
        Command::new("serve").args(options::server_options()),
        task("release").arg(platform),
        task("release-check").arg(expected),
        task("texts"),
        task("samples"),
    ]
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
        let serve = |port, until_stdin_closes| Task::Serve {
            port,
            until_stdin_closes,
        };
        for (line, task) in [
            (
                "assemble --release a.wasm",
                Task::Assemble(Profile::Release, vec!["a.wasm".into()]),
            ),
            ("serve", serve(8080, false)),
            ("serve --port 0 --until-stdin-closes", serve(0, true)),
            ("release", Task::Release(Vec::new())),
            (
                "release --platform windows-x86_64",
                Task::Release(vec![Platform::Windows]),
            ),
            ("release-check", Task::ReleaseCheck { expected: None }),
            ("samples", Task::Samples),
        ] {
            assert_eq!(parse_line(line)?, task, "{line}");
        }
        for line in ["release --platform amiga", "samples --release 4.9.3"] {
            assert!(parse_line(line).is_err(), "{line}");
        }
        Ok(())
    }

    #[test]
    fn the_listed_and_the_documented_tasks_exist() {
        let documented = docs::xtask_calls(workspace::root());
        for (name, _) in Tool::Packager.tasks() {
            assert!(matches!(parse(&[name, "--help"]), Ok(Task::Help(_))));
            let is_of_task = |call: &&String| call.split(' ').next() == Some(name);
            for call in documented.iter().filter(is_of_task) {
                assert!(parse_line(call).is_ok(), "{call}");
            }
        }
    }
}
