//! Parses the arguments of `cargo xtask` into a [`Task`].

use crate::checks::Suite;
use clap::{ArgGroup, ArgMatches, Command};
use xtask::options::{self, Parsed, choice, flag, value};
use xtask::{Result, modules::Profile, tools::Tool};

/// A task with its options.
#[derive(Debug, PartialEq)]
pub enum Task {
    Build(Profile),
    Program,
    Serve {
        /// `None` serves `dist/` without building it.
        build: Option<Profile>,
        /// The arguments for the packager, which has the server.
        arguments: Vec<String>,
    },
    Test(Option<Suite>),
    Lint(Option<Suite>),
    Pictures,
    /// A task whose arguments a tool parses.
    OfTool(Tool, Vec<String>),
    /// Prints this help text.
    Help(String),
}

/// Parses the arguments that follow `cargo xtask`.
pub fn parse(arguments: &[&str]) -> Result<Task> {
    if let ["help", task] | [task, ..] = arguments
        && let Some(tool) = Tool::for_task(task)
    {
        let arguments = arguments.iter().map(|word| word.to_string());
        return Ok(Task::OfTool(tool, arguments.collect()));
    }
    let (name, options) = match options::parse(tasks(), arguments)? {
        Parsed::Task(name, options) => (name, options),
        Parsed::Help(help) => return Ok(Task::Help(help)),
    };
    Ok(match name.as_str() {
        "build" if options.get_flag("debug") => Task::Build(Profile::Local),
        "build" => Task::Build(Profile::Release),
        "program" => Task::Program,
        "serve" => serve_task(&options),
        "test" => Task::Test(value(&options, "only")),
        "lint" => Task::Lint(value(&options, "only")),
        "pictures" => Task::Pictures,
        _ => return Err(format!("there is no task `{name}`").into()),
    })
}

fn tasks() -> Vec<Command> {
    let task = |name: &'static str, about: &'static str| Command::new(name).about(about);
    let only_suite =
        || choice("only", "SUITE", &Suite::ALL, Suite::name).help("Run only this suite");
    let mut tasks = vec![
        task("serve", "Build the page and serve it on this machine")
            .args(options::server_options())
            .arg(flag("release", "Build the page for hosting, as `build` does, which takes longer"))
            // These two chose builds that are now the default.
            .args(["quick", "debug"].map(|name| flag(name, "").hide(true)))
            .arg(flag("as-built", "Serve dist/ without building it"))
            .group(ArgGroup::new("profile").args(["release", "quick", "debug", "as-built"])),
        task("test", "Run the suites `native` and `browser` (needs Chromium, Firefox and WebKitGTK)").arg(only_suite()),
        task("lint", "Run the suites `fmt`, `lint` and `portability` (needs Java, Maven, Python, Go, Cppcheck and ShellCheck)").arg(only_suite()),
        task("build", "Build the page for hosting into dist/")
            .arg(flag("debug", "Build the page as `serve` and the browser tests do")),
        task("program", "Build the program as one file with the page embedded (static on Linux)"),
        task("pictures", "Take the screenshots in docs/ (needs a browser)"),
    ];
    // These are only listed in the help.
    let of_tools = Tool::ALL.into_iter().flat_map(Tool::tasks);
    tasks.extend(of_tools.map(|(name, about)| task(name, about)));
    tasks
}

fn serve_task(options: &ArgMatches) -> Task {
    let build = if options.get_flag("as-built") {
        None
    } else if options.get_flag("release") {
        Some(Profile::Release)
    } else {
        Some(Profile::Local)
    };
    let mut arguments = vec!["serve".to_owned()];
    arguments.extend(value::<u16>(options, "port").map(|port| format!("--port={port}")));
    if options.get_flag("until-stdin-closes") {
        arguments.push("--until-stdin-closes".to_owned());
    }
    Task::Serve { build, arguments }
}

#[cfg(test)]
mod tests {
    use super::*;
    use fixtures::docs;
    use xtask::workspace;

    fn parse_line(line: &str) -> Result<Task> {
        parse(&Vec::from_iter(line.split_whitespace()))
    }

    #[test]
    fn each_task_parses_its_options() -> Result<()> {
        let words = |line: &str| line.split(' ').map(str::to_owned).collect();
        let serve = |build, line| Task::Serve {
            build,
            arguments: words(line),
        };
        let local = Some(Profile::Local);
        for (line, task) in [
            ("build", Task::Build(Profile::Release)),
            ("build --debug", Task::Build(Profile::Local)),
            (
                "serve --port 0 --until-stdin-closes",
                serve(local, "serve --port=0 --until-stdin-closes"),
            ),
            ("serve --release", serve(Some(Profile::Release), "serve")),
            ("serve --quick", serve(local, "serve")),
            ("serve --debug", serve(local, "serve")),
            ("serve --as-built", serve(None, "serve")),
            ("test --only browser", Task::Test(Some(Suite::Browser))),
            ("test --only lint", Task::Test(Some(Suite::Lint))),
            ("lint", Task::Lint(None)),
            ("lint --only fmt", Task::Lint(Some(Suite::Fmt))),
            ("samples", Task::OfTool(Tool::Packager, words("samples"))),
            (
                "fuzz --seeds 3",
                Task::OfTool(Tool::Laboratory, words("fuzz --seeds 3")),
            ),
            (
                "help live",
                Task::OfTool(Tool::Laboratory, words("help live")),
            ),
        ] {
            assert_eq!(parse_line(line)?, task, "{line}");
        }
        for line in ["", "help", "--help", "serve -h"] {
            assert!(matches!(parse_line(line)?, Task::Help(_)), "{line}");
        }
        Ok(())
    }

    #[test]
    fn the_documented_tasks_and_options_exist() {
        for call in docs::xtask_calls(workspace::root()) {
            assert!(parse_line(&call).is_ok(), "{call}");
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
        ] {
            assert!(parse_line(line).is_err(), "{line}");
        }
    }
}
