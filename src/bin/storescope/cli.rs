//! Parses the command line, and hands each command its own arguments.

use crate::commands::{
    capsule, check, compare, dump, explain, export, guard, losses, offsets, plan, recover, repair,
    replicas, report, summary,
};
use crate::exit::{EXIT_OK, fail, usage_error};
use crate::terminal::{EXIT_FAILED, print_lines, print_stderr_line};
use crate::{failed_reads, help, open, values};
use clap::error::ErrorKind;
use clap::{Arg, ArgAction, CommandFactory, FromArgMatches, Parser, Subcommand};
use std::error::Error;
use std::ffi::OsString;
use std::process::ExitCode;
use storescope_language::Language;
use storescope_language::escape::escape_control;

/// `open` and `guard` give this option to their child processes.
const READER: &str = "reader";

/// Predicts what a RocketMQ or Kafka broker will do with its files at the next startup
#[derive(Parser)]
#[command(name = "storescope", bin_name = "storescope", version = storescope_model::tool::version())]
#[command(args_override_self = true, arg_required_else_help = false)]
#[command(arg = Arg::new("man").long("man").action(ArgAction::SetTrue)
    .help("Print the manual page, for `man -l -`"))]
struct Cli {
    #[command(subcommand)]
    command: Command,
    /// The language of the text [default: en]
    #[arg(long, global = true, value_name = "en|zh")]
    #[arg(hide_short_help = true, display_order = 100)]
    language: Option<String>,
}

/// The help lists the commands in this order, under the headings in [`help`].
#[derive(Subcommand)]
enum Command {
    Recover(recover::RecoverArgs),
    Explain(explain::ExplainArgs),
    Losses(losses::LossesArgs),
    Replicas(replicas::ReplicasArgs),
    Offsets(offsets::OffsetsArgs),
    Check(check::CheckArgs),
    Dump(dump::DumpArgs),
    Compare(compare::CompareArgs),
    Open(open::OpenArgs),
    Plan(plan::PlanArgs),
    Repair(repair::RepairArgs),
    Export(export::ExportArgs),
    Guard(guard::GuardArgs),
    Summary(summary::SummaryArgs),
    Report(report::ReportArgs),
    Capsule(capsule::CapsuleArgs),
    /// Print a completion script for a shell
    #[command(after_long_help = "Example:\n  source <(storescope completions bash)")]
    Completions {
        shell: clap_complete::Shell,
    },
}

/// Runs the command that the arguments name.
pub fn run(mut words: Vec<OsString>) -> ExitCode {
    if words.get(1..).is_some_and(|words| words == ["--man"]) {
        return match help::manual_page(Cli::command()) {
            Ok(page) => print_lines(page.lines(), EXIT_OK),
            Err(error) => fail(&error.to_string()),
        };
    }
    let mut parser = parser();
    move_command_to_front(&parser, &mut words);
    let cli = match parse(&mut parser, &words) {
        Ok(cli) => cli,
        Err(error) => return report_parse_error(&words, error),
    };
    let language = (cli.language.as_deref()).map_or(Language::English, values::parse_language);
    let status = dispatch(cli.command, language).unwrap_or_else(|error| usage_error(&error));
    failed_reads::report(status, language)
}

/// The error is a message about a wrong argument.
fn dispatch(command: Command, language: Language) -> Result<ExitCode, String> {
    match command {
        Command::Recover(args) => args.run(language),
        Command::Explain(args) => args.run(language),
        Command::Losses(args) => args.run(language),
        Command::Replicas(args) => args.run(language),
        Command::Offsets(args) => args.run(language),
        Command::Check(args) => args.run(language),
        Command::Dump(args) => args.run(language),
        Command::Compare(args) => args.run(language),
        Command::Open(args) => args.run(language),
        Command::Plan(args) => args.run(language),
        Command::Repair(args) => args.run(language),
        Command::Export(args) => args.run(language),
        Command::Guard(args) => args.run(language),
        Command::Summary(args) => args.run(language),
        Command::Report(args) => args.run(language),
        Command::Capsule(args) => args.run(language),
        Command::Completions { shell } => {
            let script = help::completions(Cli::command(), shell);
            Ok(print_lines(script.lines(), EXIT_OK))
        }
    }
}

/// Only the parser has [`READER`], because the completions would offer even a hidden option.
fn parser() -> clap::Command {
    let reader = Arg::new(READER)
        .long(READER)
        .action(ArgAction::SetTrue)
        .hide(true);
    let add_reader = |command: clap::Command| command.arg(reader.clone());
    help::with_overview(Cli::command())
        .mut_subcommands(values::allow_hyphen_values)
        .mut_subcommand("open", add_reader)
        .mut_subcommand("guard", add_reader)
}

fn parse(parser: &mut clap::Command, words: &[OsString]) -> Result<Cli, clap::Error> {
    let matches = parser.try_get_matches_from_mut(words)?;
    let mut cli = Cli::from_arg_matches(&matches)?;
    let is_child = || (matches.subcommand()).is_some_and(|(_, own)| own.get_flag(READER));
    match &mut cli.command {
        Command::Open(args) => args.is_worker = is_child(),
        Command::Guard(args) => args.is_checker = is_child(),
        Command::Compare(args) if args.with => {
            let before_with = words.iter().take_while(|word| *word != "--with");
            // The real paths may come after `--with`, so this part gets a placeholder.
            let words: Vec<_> = before_with.cloned().chain(["PATH".into()]).collect();
            if let Command::Compare(first) = parse(parser, &words)?.command {
                args.before_with = Some(Box::new(first));
            }
        }
        _ => {}
    }
    Ok(cli)
}

/// Prints the help or the version that was asked for, or else what is wrong with the arguments.
fn report_parse_error(words: &[OsString], error: clap::Error) -> ExitCode {
    if !error.use_stderr() {
        return print_lines(error.to_string().lines(), EXIT_OK);
    }
    if let (ErrorKind::ValueValidation, Some(message)) = (error.kind(), error.source()) {
        return usage_error(&message.to_string());
    }
    // The message quotes an argument, which could add a line unless it is escaped first.
    let escape = |word: &OsString| escape_control(&word.to_string_lossy()).into_owned();
    let escaped = parser().try_get_matches_from(words.iter().map(escape));
    let message = escaped.err().unwrap_or(error).to_string();
    message.lines().for_each(print_stderr_line);
    ExitCode::from(EXIT_FAILED)
}

/// Moves the command to the front, because the user may type its options before it. `--version`
/// anywhere overrides all other arguments.
fn move_command_to_front(program: &clap::Command, words: &mut Vec<OsString>) {
    let commands = || program.get_subcommands();
    let takes_value = |word: &str| {
        let mut options = (commands().chain([program])).flat_map(clap::Command::get_arguments);
        let long = word.strip_prefix("--");
        let is_match =
            |option: &Arg| option.get_long() == long && option.get_action().takes_values();
        word == "-o" || long.is_some() && options.any(is_match)
    };
    let (mut command, mut index) = (None, 1);
    while let Some(word) = words.get(index).map(|word| word.to_string_lossy()) {
        match &*word {
            "--" => break,
            "-V" | "--version" => {
                *words = vec!["storescope".into(), "--version".into()];
                return;
            }
            word if takes_value(word) => index += 1,
            word if !word.starts_with('-') => command = command.or(Some(index)),
            _ => {}
        }
        index += 1;
    }
    if let Some(index) = command.filter(|index| program.find_subcommand(&words[*index]).is_some()) {
        words[1..=index].rotate_right(1);
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_definitions_are_consistent() {
        super::parser().debug_assert();
    }
}
