//! Builds the parser, the help, the completions and the manual page from the same definitions.

use crate::flags;
use crate::grammar::{COMMANDS, COMPLETIONS, Command, CommandSpec, OPTIONS, STORE_OPTIONS};
use clap::{Arg, ArgAction, value_parser};
use clap_mangen::Man;
use std::io;
use std::path::PathBuf;

/// The option that prints the manual page.
pub const MAN: &str = "--man";
const COMPLETIONS_ABOUT: &str = "Print a completion script for a shell";

const GROUPS: [&str; 4] = ["Diagnose", "Repair", "Prevent", "Share"];

/// `-h` leaves these options out, and `--help` has them.
const RARE_OPTIONS: [&str; 22] = [
    flags::STATE,
    flags::COMMANDS,
    flags::ZNODES,
    flags::EXCEL,
    flags::FORCE,
    flags::EXCEPT,
    flags::REMOTE_PROGRAM,
    flags::TIMEOUT,
    flags::SPEED,
    flags::DELETE,
    flags::CREATE,
    flags::WORDS,
    flags::MAX_LOSS,
    flags::FULL,
    flags::LANGUAGE,
    flags::STORE,
    flags::SET,
    flags::SETTINGS,
    flags::DISK_USAGE,
    flags::BACKUP,
    flags::USER,
    flags::AT,
];

/// What an option means to one command, where that differs from its general help.
const OWN_HELP: [(Command, &str, &str); 10] = [
    (
        Command::Recover,
        flags::VERBOSE,
        "Also print every finding and every recovery step",
    ),
    (
        Command::Replicas,
        flags::VERBOSE,
        "Also print every problem, and a table of the copies",
    ),
    (
        Command::Repair,
        flags::VERBOSE,
        "With --all-nodes: also print every problem, and a table of the copies",
    ),
    (
        Command::Guard,
        flags::TIMEOUT,
        "The time limit for all checks together [default: 60 without progress]",
    ),
    (
        Command::Plan,
        flags::PLAN,
        "With --sh: write the script of plan N [default: the best]",
    ),
    (
        Command::Losses,
        flags::PLAN,
        "With --after-repair: assume plan N [default: the advised one]",
    ),
    (
        Command::Export,
        flags::PLAN,
        "With --after-repair: assume plan N [default: the advised one]",
    ),
    (
        Command::Explain,
        flags::BROKER,
        "The version that wrote the log [default: from the log]",
    ),
    (Command::Explain, flags::OUTPUT, "Write to this file"),
    (
        Command::Replicas,
        flags::REPLICAS,
        "The number of nodes with a copy [default: from the files]",
    ),
];

const START: &str = "\
Start here:
  storescope recover PATH    what the next startup will do, and what to do about it
  storescope open PATH       the same in a browser
  storescope explain FILE    what a broker's log means, if you have no store at hand

PATH is a RocketMQ store, a Kafka log directory, an archive of one, a capsule or a settings file.
Only `repair --in-place`, `repair --revert` and `guard --repair` change a store.
`storescope COMMAND -h` shows a command's main options, and `--help` all of them with examples.";

/// Returns the parser. It accepts every option for every command, but shows only those that apply.
pub fn parser() -> clap::Command {
    let program = program(|_, _| true).after_help(START);
    let template = format!(
        "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{}Options:\n{{options}}{{after-help}}",
        grouped_commands()
    );
    program.help_template(template)
}

/// Returns the completion script for `shell`.
pub fn completions(shell: clap_complete::Shell) -> String {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut program(is_offered), "storescope", &mut script);
    String::from_utf8_lossy(&script).into_owned()
}

/// Returns the manual page in roff, with one section for each command.
pub fn manual_page() -> io::Result<String> {
    let mut program = program(is_offered)
        .after_help(START)
        .disable_help_subcommand(true);
    program.build();
    let (mut page, man) = (Vec::new(), Man::new(program.clone()));
    man.render_title(&mut page)?;
    man.render_name_section(&mut page)?;
    man.render_synopsis_section(&mut page)?;
    let mut page =
        String::from_utf8_lossy(&page).into_owned() + ".SH DESCRIPTION\n" + &verbatim(START);
    for command in program.get_subcommands() {
        let mut options = Vec::new();
        Man::new(command.clone()).render_options_section(&mut options)?;
        let about = command
            .get_about()
            .map(ToString::to_string)
            .unwrap_or_default();
        let details = command.get_after_long_help().map(ToString::to_string);
        // Each part repeats the preamble, and its headings belong below that of the command.
        let options = String::from_utf8_lossy(&options).replace(".SH", ".SS");
        let options = options
            .get(options.find(".SS").unwrap_or(0)..)
            .unwrap_or_default();
        page += &format!(
            ".SH \"STORESCOPE {}\"\n{about}.\n{options}.PP\n",
            command.get_name().to_uppercase()
        );
        page += &verbatim(&details.unwrap_or_default());
    }
    Ok(page)
}

/// Returns `text` as a block that roff does not fill.
fn verbatim(text: &str) -> String {
    let escaped = text
        .replace('\\', "\\e")
        .replace('-', "\\-")
        .replace('\n', "\n\\&");
    format!(".nf\n\\&{escaped}\n.fi\n")
}

fn grouped_commands() -> String {
    let mut text = String::new();
    for group in GROUPS {
        let commands = COMMANDS.iter().filter(|spec| spec.group == group);
        let rows: Vec<_> = commands
            .map(|spec| format!("  {:<12} {}\n", spec.name, spec.about))
            .collect();
        text += &format!("{group}:\n{}\n", rows.concat());
    }
    text + &format!("Other:\n  {COMPLETIONS:<12} {COMPLETIONS_ABOUT}\n\n")
}

/// Builds the command line with the options that each command `has`.
fn program(has: fn(&CommandSpec, &str) -> bool) -> clap::Command {
    let shell = Arg::new("shell").value_name("SHELL").required(true);
    let completions = clap::Command::new(COMPLETIONS)
        .about(COMPLETIONS_ABOUT)
        .arg(shell.value_parser(value_parser!(clap_complete::Shell)))
        .after_long_help("Example:\n  source <(storescope completions bash)");
    let man = Arg::new("man")
        .long(MAN.trim_start_matches('-'))
        .action(ArgAction::SetTrue);
    clap::Command::new("storescope")
        .bin_name("storescope")
        .about(
            "Predicts what a RocketMQ or Kafka broker will do with its files at the next startup",
        )
        .version(storescope_model::tool::version())
        .arg(man.help("Print the manual page, for `man -l -`"))
        .subcommand_required(true)
        .subcommands(COMMANDS.iter().map(|spec| subcommand(spec, has)))
        .subcommand(completions)
}

/// Returns true if the help and the completions of a command have `option`.
fn is_offered(spec: &CommandSpec, option: &str) -> bool {
    match (spec.command, option) {
        (_, flags::READER) => false,
        (Command::Explain, _) => option == flags::BROKER || spec.options.contains(&option),
        // Each node has its own store, settings and user.
        (Command::Replicas, flags::STORE | flags::CONF | flags::BACKUP) => false,
        _ => spec.uses_option(option),
    }
}

/// Returns the name of a command's paths, and the help for the first and for the others.
fn paths_help(command: Command) -> (&'static str, &'static str, &'static str) {
    const STORE: &str =
        "A RocketMQ store, a Kafka log directory, an archive of one, a capsule or a settings file";
    let others = match command {
        Command::Explain => {
            let log = "A log, a folder or archive of logs, or - for standard input";
            return ("FILE", log, "Another log of the same broker");
        }
        Command::Replicas => {
            return (
                "NODE",
                "One node, or a folder that holds all",
                "Another node",
            );
        }
        Command::Plan | Command::Repair => {
            "Another directory of the same broker, or the store of a replica"
        }
        Command::Compare | Command::Offsets => {
            "Another directory of the same broker, or the store to compare it with"
        }
        Command::Report | Command::Open => "Another directory of the same broker, or another node",
        _ => "Another directory of the same broker",
    };
    ("PATH", STORE, others)
}

fn subcommand(spec: &CommandSpec, has: fn(&CommandSpec, &str) -> bool) -> clap::Command {
    let (value_name, path_help, others_help) = paths_help(spec.command);
    let path_argument = |id: &'static str| {
        Arg::new(id)
            .value_name(value_name)
            .value_parser(value_parser!(PathBuf))
    };
    let path = path_argument("path")
        .help(path_help)
        .default_value((spec.command == Command::Explain).then_some("-"));
    let path = match spec.command {
        Command::Open | Command::Explain | Command::Guard => path,
        _ if has(spec, flags::CONF) => path.required_unless_present(flags::CONF),
        _ => path.required(true),
    };
    // Further paths are a separate argument, so that options may come between the first path and
    // the others.
    let others = path_argument("others")
        .help(others_help)
        .action(ArgAction::Append);
    let options = OPTIONS.iter().filter(|(name, ..)| has(spec, name));
    let options = options.map(|(name, value, help)| {
        let own = OWN_HELP
            .iter()
            .find(|(command, own, _)| (*command, own) == (spec.command, name));
        option(name, *value)
            .help(own.map_or(*help, |(.., help)| help))
            .hide(!is_offered(spec, name))
            .hide_short_help(RARE_OPTIONS.contains(name))
    });
    let command = match spec.command {
        Command::Guard => " [-- COMMAND...]",
        _ => "",
    };
    clap::Command::new(spec.name)
        .about(spec.about)
        .override_usage(format!(
            "storescope {} {} [OPTIONS]{command}",
            spec.name, spec.paths
        ))
        .arg(path)
        .arg(others)
        .args(options)
        .after_long_help(spec.details)
}

/// Builds a repeatable clap option. The position of each use is kept, because `--with` splits the
/// options between two compared startups.
fn option(name: &'static str, value: Option<&'static str>) -> Arg {
    let short = match name {
        flags::OUTPUT => Some('o'),
        flags::VERBOSE => Some('v'),
        _ => None,
    };
    let option = Arg::new(name)
        .long(name)
        .short(short)
        .action(ArgAction::Append)
        .help_heading(STORE_OPTIONS.contains(&name).then_some("Store options"));
    match value {
        Some(value) => option.value_name(value).allow_hyphen_values(true),
        None => option.num_args(0).default_missing_value(""),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_grammar_is_consistent() {
        super::parser().debug_assert();
        super::program(super::is_offered).debug_assert();
    }
}
