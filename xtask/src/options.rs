//! Helpers with which xtask and its tools parse their arguments.
//!
//! They use clap's builder with the same features as storescope. Its derive macro would lengthen
//! the first build of xtask.

use crate::Result;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Arg, ArgAction, ArgMatches, Command, value_parser};

/// The port that the server tries first if the user names none.
pub const DEFAULT_PORT: u16 = 8080;

/// What the arguments ask for.
pub enum Parsed {
    /// The task with this name.
    Task(String, ArgMatches),
    /// This help text.
    Help(String),
}

/// Parses the arguments that follow `cargo xtask` as a call of one of `tasks`.
pub fn parse(tasks: Vec<Command>, arguments: &[&str]) -> Result<Parsed> {
    let mut command = Command::new("xtask")
        .bin_name("cargo xtask")
        .about("Builds, serves and tests storescope")
        .no_binary_name(true)
        .args_override_self(true)
        .subcommand_value_name("TASK")
        .subcommand_help_heading("Tasks")
        .subcommands(tasks);
    match command.try_get_matches_from_mut(arguments) {
        Ok(mut matches) => Ok(match matches.remove_subcommand() {
            Some((name, options)) => Parsed::Task(name, options),
            None => Parsed::Help(command.render_help().to_string()),
        }),
        Err(help) if !help.use_stderr() => Ok(Parsed::Help(help.to_string())),
        Err(error) => {
            let message = error.to_string();
            Err(message.trim_start_matches("error: ").trim_end().into())
        }
    }
}

/// Returns the options of `serve` that xtask passes on to the server.
pub fn server_options() -> [Arg; 2] {
    let help = format!("The first port to try, or 0 for any free port [default: {DEFAULT_PORT}]");
    [
        option("port", "N")
            .value_parser(value_parser!(u16))
            .help(help),
        flag("until-stdin-closes", "Exit when standard input closes"),
    ]
}

/// Returns an option without a value.
pub fn flag(name: &'static str, help: &'static str) -> Arg {
    Arg::new(name)
        .long(name)
        .action(ArgAction::SetTrue)
        .help(help)
}

/// Returns an option with one value.
pub fn option(name: &'static str, value_name: &'static str) -> Arg {
    Arg::new(name).long(name).value_name(value_name)
}

/// Returns an option whose value is the name of one of `choices`.
pub fn choice<T: Copy + Send + Sync + 'static>(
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

/// Returns the value of an option, if it was given.
pub fn value<T: Clone + Send + Sync + 'static>(options: &ArgMatches, name: &str) -> Option<T> {
    options.get_one(name).cloned()
}

/// Returns all values of an option.
pub fn values<'m>(options: &'m ArgMatches, name: &str) -> impl Iterator<Item = &'m str> {
    let values = options.get_many::<String>(name);
    values.into_iter().flatten().map(String::as_str)
}
