//! Parses and validates the command-line arguments into [`Args`].

use super::clock::now_ms;
use super::exit::exit_with_parent;
use super::grammar::{COMMANDS, COMPLETIONS, CommandSpec, OPTIONS, STORE_OPTIONS};
use super::guard_options::GuardOptions;
use super::node_address::NodeOptions;
use super::output_file::{OutputFile, OutputRules};
use super::output_options::OutputOptions;
use super::paths::{are_several_nodes, group_into_stores};
use super::repair_mode::Mode;
use super::settings_file::{has_settings_name, is_settings_file};
use super::store_options::{RecoveryOptionsBuilder, parse_comparison_options};
use super::terminal::{self, ResultWriter, queue_note};
use super::values;
use crate::{flags, help, host};
use clap::ArgMatches;
use std::ffi::OsString;
use std::io::{IsTerminal, stderr, stdout};
use std::path::PathBuf;
use std::process::ExitCode;
use storescope::types::AssessmentScope;
use storescope_bytes::store::disk;
use storescope_bytes::store::host::Host;
use storescope_language::Language;
use storescope_language::escape::escape_control;
use storescope_model::broker::RecoveryOptions;
use storescope_view::report::consequences::AuthorNotes;
use storescope_view::results::startup_time;

pub use super::grammar::Command;

/// A parsed and validated command line.
#[derive(Clone)]
pub struct Args {
    pub command: Command,
    /// The first path.
    pub path: PathBuf,
    /// All paths of the first store: one path, or the directories of one broker.
    pub paths: Vec<PathBuf>,
    /// The broker on this host whose own directories those are.
    pub host: Option<Host>,
    /// The paths of each further store.
    pub other_stores: Vec<Vec<PathBuf>>,
    pub options: RecoveryOptions,
    /// The options that select the store and its broker, as typed. They are repeated in the command
    /// that the summary suggests next.
    pub store_options: Vec<String>,
    pub verbose: bool,
    pub json: bool,
    pub csv: bool,
    pub excel: bool,
    /// `losses`: list only the user messages that count as lost.
    pub only_user_messages: bool,
    /// `export`: select only the lost messages.
    pub only_lost: bool,
    /// `export`: print the script for an empty ZooKeeper instead of messages.
    pub exports_znodes: bool,
    /// `losses` and `export --lost`: select the messages that stay lost after a plan.
    pub is_after_repair: bool,
    /// `export`: the filters as they were typed. A message must match one of them.
    pub filters: Vec<String>,
    /// `export`: the earlier exports whose messages are left out.
    pub earlier_exports: Vec<PathBuf>,
    /// With `plan`: print a repair script.
    pub as_script: bool,
    /// With `plan --sh`, `repair` or `--after-repair`: the number of the plan, counted from 1.
    pub plan_number: Option<usize>,
    /// What `repair` writes.
    pub repair_mode: Mode,
    pub repairs_all_nodes: bool,
    pub nodes: NodeOptions,
    /// With `--full`: see [`AssessmentScope::whole_log`].
    pub is_full: bool,
    /// With `--quick`, and for `guard`: of a large log, read only what the startup affects.
    pub is_quick: bool,
    /// With `plan`: the speed of the broker's disk in MB/s.
    pub disk_speed: u64,
    /// With `recover --json`: include the broker's in-memory state.
    pub includes_state: bool,
    /// With `recover`: print only the commands for the broker's own tools.
    pub only_commands: bool,
    /// The file that `-o` names.
    pub output: Option<PathBuf>,
    /// The file that receives the result instead of standard output.
    output_file: Option<OutputFile>,
    pub output_rules: OutputRules,
    pub open: OpenArgs,
    pub guard: GuardOptions,
    pub language: Language,
    pub unredacted: bool,
    /// With `report`: the author's own notes.
    pub author_notes: AuthorNotes,
    /// The second store or set of options for `compare`, or the other node for `offsets`.
    pub right: ComparisonTarget,
}

impl Args {
    /// Returns the folder on this host that the paths in the input are relative to.
    pub fn input_root(&self) -> PathBuf {
        match (self.paths.len(), disk::common_folder(&self.paths)) {
            (2.., Ok(common)) => common,
            _ => self.path.clone(),
        }
    }

    /// Returns true if a person waits for an answer that needs all of the log.
    pub fn is_awaited(&self) -> bool {
        !self.is_quick && self.command != Command::Summary && stderr().is_terminal()
    }

    /// Returns true if the nodes are opened as with `--quick`. Without that option, they read the
    /// rest of their logs once the quick answer has been shown.
    pub fn opens_nodes_quickly(&self) -> bool {
        self.is_quick || self.is_awaited() && !self.is_full
    }

    /// Returns true if the command works with one plan, which may copy from other nodes.
    pub fn chooses_plan(&self) -> bool {
        self.is_after_repair || matches!(self.command, Command::Plan | Command::Repair)
    }

    /// Returns true if the result is printed on a terminal.
    pub fn prints_to_terminal(&self) -> bool {
        self.output.is_none() && stdout().is_terminal()
    }

    /// Returns the limits for the search for lost messages and repair plans. All commands share
    /// them, so they give the same advice.
    pub fn assessment_scope(&self) -> AssessmentScope {
        AssessmentScope {
            whole_log: self.is_full,
            // `check` reads every file anyway.
            all_losses: !self.is_quick || self.command == Command::Check,
            // `--plan` counts the plans as `plan` lists them.
            faster_plans: self.command == Command::Plan
                || self.chooses_plan() && self.plan_number.is_some(),
            now_ms: now_ms(),
        }
    }

    /// Returns the options for the simulated startup. The startup time is `--at`, or else the
    /// current time. JSON that describes the steps of a startup must be the same on every run, so
    /// only its advice and losses use the current time. `compare` uses it on neither side.
    pub fn startup_options(&self) -> RecoveryOptions {
        let now = match self.command {
            Command::Compare => None,
            Command::Recover | Command::Check if self.json => None,
            _ => now_ms(),
        };
        RecoveryOptions {
            at: self.options.at.or(now),
            ..self.options.clone()
        }
    }

    /// Starts writing the result, to standard output or to the file that `-o` names.
    pub fn result_writer(&self, status: u8) -> ResultWriter<'_> {
        let is_data = self.json
            || self.csv
            || self.excel
            || self.as_script
            || matches!(
                self.command,
                Command::Dump | Command::Export | Command::Report | Command::Summary
            );
        ResultWriter::new(self.output_file.as_ref(), status).for_text(!is_data)
    }

    /// Prints a complete result and returns the exit status.
    pub fn print_result_lines<L: AsRef<str>>(
        &self,
        lines: impl IntoIterator<Item = L>,
        status: u8,
    ) -> ExitCode {
        self.result_writer(status).write_all_lines(lines)
    }

    /// Prints a text result. Lines are wrapped on a terminal. In a pipe or file, each sentence
    /// stays on one line for `grep`.
    pub fn print_wrapped_text(&self, lines: Vec<String>, status: u8) -> ExitCode {
        match terminal::terminal_width().filter(|_| self.output.is_none() && !self.json) {
            Some(width) => {
                let wrapped = lines
                    .iter()
                    .flat_map(|line| super::wrap::wrap_line(line, width));
                self.print_result_lines(wrapped, status)
            }
            None => self.print_result_lines(lines, status),
        }
    }
}

/// The arguments that only the `open` command uses.
#[derive(Clone, Default)]
pub struct OpenArgs {
    /// True if no PATH was given, so the web page opens with its built-in sample stores.
    pub is_without_store: bool,
    /// The port to listen on, or 0 for any free port.
    pub port: u16,
    /// True if this is a child process that `open` started to answer the requests of one web worker
    /// in the browser.
    pub is_worker: bool,
}

/// The right side of a comparison: another store, other options, or both.
#[derive(Clone, Default)]
pub struct ComparisonTarget {
    pub path: Option<PathBuf>,
    /// The recovery options of the second store or startup: the options before `--with`, overridden
    /// by those after it.
    pub options: Option<RecoveryOptions>,
}

/// What the arguments ask the program to do.
pub enum ParseResult {
    Call(Box<Args>),
    /// The help, the version, the manual page or a completion script.
    Text(String),
    /// A syntax error with its usage lines.
    Usage(String),
}

/// Parses a command line. The error is a message about an invalid value.
pub fn parse(arguments: Vec<OsString>) -> Result<ParseResult, String> {
    if arguments.get(1..).is_some_and(|words| words == [help::MAN]) {
        return help::manual_page()
            .map(ParseResult::Text)
            .map_err(|error| error.to_string());
    }
    let mut arguments = move_command_to_front(arguments);
    let broker_command = split_off_broker_command(&mut arguments);
    let matches = match help::parser().try_get_matches_from(&arguments) {
        Ok(matches) => matches,
        Err(error) if !error.use_stderr() => return Ok(ParseResult::Text(error.to_string())),
        Err(error) => return Ok(ParseResult::Usage(usage_message(&arguments, error))),
    };
    let (name, matches) = matches.subcommand().ok_or("a command is missing")?;
    if let Some(spec) = COMMANDS.iter().find(|spec| spec.name == name) {
        if let Some(index) = index_of_settings_path(spec, matches, &arguments) {
            arguments.insert(index, format!("--{}", flags::CONF).into());
            arguments.extend((!broker_command.is_empty()).then(|| "--".into()));
            return parse([arguments, broker_command].concat());
        }
        if spec.command == Command::Guard && matches.contains_id(flags::READER) {
            exit_with_parent();
        }
        let mut args = build_args(spec, matches)?;
        let is_idle = args.paths.is_empty() && args.guard.settings_file.is_none();
        if spec.command == Command::Guard && is_idle && broker_command.is_empty() {
            return Err("guard needs the broker's command after --, a PATH or --conf".to_owned());
        }
        args.guard.command = broker_command;
        args.guard.checker_arguments = arguments.split_off(1);
        return Ok(ParseResult::Call(Box::new(args)));
    }
    // The only other subcommand prints a completion script.
    let shell: &clap_complete::Shell = matches.get_one("shell").ok_or("a shell is missing")?;
    Ok(ParseResult::Text(help::completions(*shell)))
}

/// Returns where PATH is among the `arguments`, if it is a settings file. It stands for `--conf`.
fn index_of_settings_path(
    spec: &CommandSpec,
    matches: &ArgMatches,
    arguments: &[OsString],
) -> Option<usize> {
    let [path] = &path_arguments(matches)[..] else {
        return None;
    };
    let is_settings = match spec.command {
        Command::Explain | Command::Replicas => false,
        // `guard` opens files only in its child process.
        Command::Guard => has_settings_name(path) && path.is_file(),
        _ => is_settings_file(path),
    };
    let has = |name| matches.get_many::<String>(name).is_some();
    if !is_settings || has(flags::CONF) || has(flags::ALL_NODES) {
        return None;
    }
    let mut index = 2;
    while let Some(word) = arguments.get(index).filter(|word| *word != "--") {
        if word == path.as_os_str() {
            return Some(index);
        }
        index += 1 + usize::from(takes_value(&word.to_string_lossy()));
    }
    None
}

/// Returns the message for a syntax error. It quotes an argument, so the arguments are parsed again
/// with control characters escaped. Otherwise an argument could add a line.
fn usage_message(arguments: &[OsString], error: clap::Error) -> String {
    let escaped = arguments
        .iter()
        .map(|word| escape_control(&word.to_string_lossy()).into_owned());
    let escaped_error = help::parser().try_get_matches_from(escaped).err();
    escaped_error.unwrap_or(error).to_string()
}

fn takes_value(word: &str) -> bool {
    let mut options = OPTIONS.iter();
    word == "-o" || options.any(|(name, value, _)| value.is_some() && word == format!("--{name}"))
}

/// Removes `--` and what follows it from the arguments of `guard`, and returns the latter.
fn split_off_broker_command(arguments: &mut Vec<OsString>) -> Vec<OsString> {
    let is_guard = |spec: &CommandSpec| {
        spec.command == Command::Guard && arguments.get(1).is_some_and(|word| word == spec.name)
    };
    let mut index = if COMMANDS.iter().any(is_guard) {
        2
    } else {
        arguments.len()
    };
    while let Some(word) = arguments.get(index).filter(|word| *word != "--") {
        index += 1 + usize::from(takes_value(&word.to_string_lossy()));
    }
    arguments
        .drain(index.min(arguments.len())..)
        .skip(1)
        .collect()
}

/// Moves the subcommand to the front, because the user may type options before it. `--version`
/// anywhere overrides all other arguments.
fn move_command_to_front(mut arguments: Vec<OsString>) -> Vec<OsString> {
    let (mut command, mut index) = (None, 1);
    while let Some(word) = arguments.get(index).map(|word| word.to_string_lossy()) {
        match &*word {
            "--" => break,
            "-V" | "--version" => return ["storescope", "--version"].map(OsString::from).into(),
            word if takes_value(word) => index += 1,
            word if !word.starts_with('-') => command = command.or(Some(index)),
            _ => {}
        }
        index += 1;
    }
    let is_command =
        |word: &OsString| word == COMPLETIONS || COMMANDS.iter().any(|spec| word == spec.name);
    if let Some(index) = command.filter(|index| is_command(&arguments[*index])) {
        arguments[1..=index].rotate_right(1);
    }
    arguments
}

/// Returns each use of an option with its value, in the order of the arguments. A flag has an empty
/// value.
fn options_in_argument_order(matches: &ArgMatches) -> Vec<(&'static str, &str)> {
    let mut uses = Vec::new();
    for (name, ..) in OPTIONS {
        let values = matches.get_many::<String>(name).into_iter().flatten();
        let positions = matches.indices_of(name).into_iter().flatten();
        uses.extend(
            positions
                .zip(values)
                .map(|(at, value)| (at, name, value.as_str())),
        );
    }
    uses.sort_by_key(|(at, ..)| *at);
    uses.into_iter()
        .map(|(_, name, value)| (name, value))
        .collect()
}

/// Each use of an option with its value, in the order of the arguments.
struct GivenOptions<'a>(Vec<(&'static str, &'a str)>);

impl<'a> GivenOptions<'a> {
    /// Returns the value of the last use of an option.
    fn value(&self, name: &str) -> Option<&'a str> {
        let last_use = self.0.iter().rfind(|(option, _)| *option == name);
        last_use.map(|(_, value)| *value)
    }

    /// Like [`Self::value`], but returns `None` if the command ignores the option.
    fn value_for(&self, spec: &CommandSpec, name: &'static str) -> Option<&'a str> {
        if spec.uses_option(name) {
            self.value(name)
        } else {
            None
        }
    }

    fn values(&self, name: &str) -> Vec<&'a str> {
        let uses = self.0.iter().filter(|(option, _)| *option == name);
        uses.map(|(_, value)| *value).collect()
    }

    fn owned_values<T: From<&'a str>>(&self, name: &str) -> Vec<T> {
        self.values(name).into_iter().map(T::from).collect()
    }

    fn has(&self, name: &str) -> bool {
        self.value(name).is_some()
    }

    fn parse<T>(
        &self,
        name: &str,
        parse: impl FnOnce(&str) -> Result<T, String>,
    ) -> Result<Option<T>, String> {
        self.value(name).map(parse).transpose()
    }
}

/// Validates the arguments of one command, reads the files that its options name, and queues a note
/// for each option that has no effect. The error is a message about an invalid value.
fn build_args(spec: &CommandSpec, matches: &ArgMatches) -> Result<Args, String> {
    let mut given = GivenOptions(options_in_argument_order(matches));
    let guard = match spec.command {
        Command::Guard => GuardOptions::parse(|name| given.values(name))?,
        _ => GuardOptions::default(),
    };
    let store_options = store_option_arguments(&given.0);
    // Reading a file can hang, so only the child process of `guard` reads the settings.
    if spec.command == Command::Guard {
        given.0.retain(|(name, _)| *name != flags::CONF);
    }
    if given.has(flags::WITH) && spec.command != Command::Compare {
        return Err("--with is for compare".to_owned());
    }
    if given.has(flags::QUICK) && given.has(flags::FULL) {
        return Err("give only one of --quick and --full".to_owned());
    }
    let (left, right) = parse_comparison_options(&given.0)?;
    note_ignored_options(spec, &given);
    let repair_mode = match spec.command {
        Command::Repair => Mode::parse(|name| given.value(name))?,
        _ => Mode::Print,
    };
    let is_after_repair = parse_after_repair(spec, &given)?;
    let repairs_all_nodes = given.value_for(spec, flags::ALL_NODES).is_some();
    let mut all_paths = path_arguments(matches);
    // The plan depends on the replicas, so they are named as for `repair`.
    let paths_as_for = if is_after_repair {
        Command::Repair
    } else if repairs_all_nodes || spec.command == Command::Report && are_several_nodes(&all_paths)
    {
        Command::Replicas
    } else {
        spec.command
    };
    let host = left.host();
    let stores = if all_paths.is_empty() {
        all_paths = left.configured_directories(&repair_mode)?;
        vec![all_paths.clone()]
    } else {
        group_into_stores(
            paths_as_for,
            given.has(flags::WITH),
            &all_paths,
            host.as_ref(),
        )?
    };
    // Where the options describe several nodes, one node's installation does not show their
    // version.
    let is_one_node = stores.len() == 1 || matches!(paths_as_for, Command::Plan | Command::Repair);
    let mut stores = stores.into_iter();
    let paths = stores.next().unwrap_or_default();
    let other_stores: Vec<_> = stores.collect();
    let finish = |builder: RecoveryOptionsBuilder| builder.finish(is_one_node.then_some(&paths));
    let right = comparison_target(spec.command, &other_stores, right.map(finish));
    let nodes = parse_nodes(paths_as_for, &given, &mut all_paths)?;
    let output = OutputOptions::parse(
        spec.command,
        given.value_for(spec, flags::OUTPUT),
        |name| given.values(name),
        &all_paths,
        host.as_ref(),
    )?;
    Ok(Args {
        command: spec.command,
        options: finish(left),
        store_options,
        verbose: given.has(flags::VERBOSE),
        json: given.has(flags::JSON),
        // `--excel` implies `--csv`, unless the command ignores it.
        csv: given.has(flags::CSV) || given.value_for(spec, flags::EXCEL).is_some(),
        excel: given.has(flags::EXCEL),
        only_user_messages: given.has(flags::USER_MESSAGES),
        exports_znodes: given.has(flags::ZNODES),
        only_lost: given.has(flags::LOST),
        is_after_repair,
        filters: given.owned_values(flags::FILTER),
        earlier_exports: given.owned_values(flags::EXCEPT),
        as_script: given.has(flags::SH),
        plan_number: given.parse(flags::PLAN, parse_plan_number)?,
        repair_mode,
        repairs_all_nodes,
        nodes,
        is_full: given.value_for(spec, flags::FULL).is_some(),
        is_quick: given.value_for(spec, flags::QUICK).is_some() || spec.command == Command::Guard,
        disk_speed: given
            .parse(flags::SPEED, parse_speed)?
            .unwrap_or(startup_time::DEFAULT_DISK_SPEED),
        includes_state: given.has(flags::STATE),
        only_commands: given.has(flags::COMMANDS),
        output: output.path,
        output_file: output.file,
        output_rules: output.rules,
        language: given
            .value(flags::LANGUAGE)
            .map_or(Language::English, values::parse_language),
        unredacted: given.has(flags::NO_REDACT),
        author_notes: given
            .parse(flags::WORDS, values::read_author_notes)?
            .unwrap_or_default(),
        right,
        open: parse_open_args(&given, &paths)?,
        guard,
        path: paths.first().cloned().unwrap_or_default(),
        host: host.filter(|it| host::is_certainly_at(it, &paths)),
        paths,
        other_stores,
    })
}

/// Reads `paths` as nodes if the command compares them, and keeps only those on this host.
fn parse_nodes(
    command: Command,
    given: &GivenOptions<'_>,
    paths: &mut Vec<PathBuf>,
) -> Result<NodeOptions, String> {
    if !matches!(command, Command::Replicas | Command::Open) {
        return Ok(NodeOptions::default());
    }
    let nodes = NodeOptions::parse(paths, |name| given.values(name))?;
    *paths = nodes.local_paths();
    Ok(nodes)
}

/// Returns the right side of a comparison: the first further path, and the options after `--with`.
fn comparison_target(
    command: Command,
    other_stores: &[Vec<PathBuf>],
    options: Option<RecoveryOptions>,
) -> ComparisonTarget {
    let path = match command {
        // `open` serves its further paths instead of comparing them.
        Command::Open => None,
        _ => other_stores.iter().flatten().next().cloned(),
    };
    ComparisonTarget { path, options }
}

fn path_arguments(matches: &ArgMatches) -> Vec<PathBuf> {
    let others = matches.try_get_many::<PathBuf>("others").ok().flatten();
    (matches.get_one("path").into_iter())
        .chain(others.into_iter().flatten())
        .cloned()
        .collect()
}

fn parse_open_args(options: &GivenOptions<'_>, paths: &[PathBuf]) -> Result<OpenArgs, String> {
    const ANY_FREE_PORT: u16 = 0;
    Ok(OpenArgs {
        is_without_store: paths.is_empty(),
        port: options
            .parse(flags::PORT, parse_port)?
            .unwrap_or(ANY_FREE_PORT),
        is_worker: options.has(flags::READER),
    })
}

fn parse_port(text: &str) -> Result<u16, String> {
    text.parse()
        .map_err(|_| format!("--port takes a number up to 65535, and got {text}"))
}

/// Returns true if `--after-repair` applies, and notes the options that have no effect without it.
fn parse_after_repair(spec: &CommandSpec, given: &GivenOptions<'_>) -> Result<bool, String> {
    if !spec.uses_option(flags::AFTER_REPAIR) {
        return Ok(false);
    }
    if !given.has(flags::AFTER_REPAIR) {
        for option in [flags::PLAN, flags::FULL]
            .into_iter()
            .filter(|option| given.has(option))
        {
            queue_note(&format!("--{option} has no effect without --after-repair"));
        }
        return Ok(false);
    }
    if spec.command == Command::Export && !given.has(flags::LOST) {
        return Err("--after-repair selects among the lost messages; add --lost".to_owned());
    }
    Ok(true)
}

fn parse_plan_number(text: &str) -> Result<usize, String> {
    values::parse_positive("--plan takes a positive number", text)
}

fn parse_speed(text: &str) -> Result<u64, String> {
    values::parse_positive("--speed takes MB/s", text)
}

fn note_ignored_options(spec: &CommandSpec, options: &GivenOptions<'_>) {
    let has = |name| options.has(name);
    for (name, ..) in OPTIONS {
        if has(name) && !spec.uses_option(name) {
            queue_note(&format!("{} ignores --{name}", spec.name));
        }
    }
    if has(flags::COMMANDS) && spec.uses_option(flags::COMMANDS) && has(flags::JSON) {
        queue_note("--commands has no effect with --json, whose steps have every command");
    }
    for (name, needs) in [
        (flags::STATE, flags::JSON),
        (flags::PLAN, flags::SH),
        (flags::RSH, flags::ALL_NODES),
        (flags::REMOTE_PROGRAM, flags::ALL_NODES),
        (flags::TIMEOUT, flags::ALL_NODES),
        (flags::VERBOSE, flags::ALL_NODES),
    ] {
        if has(name) && spec.uses_option(name) && spec.uses_option(needs) && !has(needs) {
            queue_note(&format!("--{name} has no effect without --{needs}"));
        }
    }
}

fn store_option_arguments(options: &[(&str, &str)]) -> Vec<String> {
    let mut words = Vec::new();
    for (name, value) in options {
        if STORE_OPTIONS.contains(name) {
            words.extend([format!("--{name}"), (*value).to_owned()]);
        }
    }
    words
}
