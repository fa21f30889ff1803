//! The shell commands of the advice.

use super::command_effect::{CommandEffect, FileExport};
use crate::browse::message_export::ExportRequest;
use std::collections::BTreeSet;
use std::fmt;
use storescope_language::escape::shell_word;
use storescope_model::result::basis::Subject;

/// The option with which a command answers for the store after its repair.
pub(super) const AFTER_REPAIR: &str = "--after-repair";
pub(super) const AS_ONLY_COPY: &str = "--replicas 1";
/// Stands for the other nodes in a command.
const OTHER_NODES: &str = "HOST:PATH...";
const VERSION_TO_FILL_IN: &str = "--broker VERSION";
/// The options of one node that also hold for the others.
const OPTIONS_OF_ALL_NODES: [&str; 3] = ["--broker", "--at", "--disk-usage"];

/// How a command names the store. By default it has the placeholder `STORE`, and no options.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Invocation {
    pub paths: Vec<String>,
    /// The stores of other nodes, from which a repair copies.
    pub other_stores: Vec<String>,
    /// True if those are older copies of this node, which every command needs.
    #[serde(default)]
    pub has_older_copies: bool,
    /// The options that describe the store, such as `--broker`, with their values.
    pub options: Vec<(String, String)>,
    /// True if the analysis had `--full`.
    pub is_full: bool,
    /// True if the analysis had `--quick`.
    pub is_quick: bool,
    /// True if only a copy of the store can be repaired.
    pub is_archived: bool,
    pub undo_file: String,
    /// It is `None` unless the store is a folder of this host. The steps then list and export the
    /// lost messages by commands of their own.
    #[serde(default)]
    pub incident: Option<IncidentPlace>,
    /// The names of the lists and exports beside the undo file, which no command may replace.
    #[serde(default)]
    pub existing_outputs: Vec<String>,
    /// The paths of those exports that the steps of an earlier analysis said to send.
    #[serde(default)]
    pub earlier_exports: Vec<String>,
    /// True if `paths` are the directories that the file of `--conf` names, and not a copy.
    pub is_named_by_settings: bool,
    /// True if a step may add to those directories, so that `recover` must take them from the file.
    pub may_gain_directories: bool,
}

/// Where the commands of the steps put the incident folder.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct IncidentPlace {
    pub folder: String,
    /// The path of the export in it.
    pub export: String,
    /// True if `repair` finds a safe place without `--incident`.
    pub has_default: bool,
    /// True if the folder already has this stop of the broker.
    pub exists: bool,
}

impl IncidentPlace {
    pub(super) fn option(&self) -> String {
        format!("--incident {}", shell_word(&self.folder))
    }
}

impl Default for Invocation {
    fn default() -> Self {
        Self {
            paths: vec![Self::PLACEHOLDER.to_owned()],
            other_stores: Vec::new(),
            has_older_copies: false,
            options: Vec::new(),
            is_full: false,
            is_quick: false,
            is_archived: false,
            is_named_by_settings: false,
            may_gain_directories: false,
            undo_file: "undo.zip".to_owned(),
            incident: None,
            existing_outputs: Vec::new(),
            earlier_exports: Vec::new(),
        }
    }
}

impl Invocation {
    /// Stands for a store that has no path, such as one that was read from a pipe.
    pub const PLACEHOLDER: &str = "STORE";

    /// Returns the storescope command `name` for this store, with further `arguments`.
    pub fn command(&self, name: &'static str, arguments: &[&str]) -> ShellCommand {
        let plans = ["plan", "repair"].contains(&name) || arguments.contains(&AFTER_REPAIR);
        let others = self
            .other_stores
            .iter()
            .filter(|_| plans || self.has_older_copies);
        let mut words = vec![format!("storescope {name}")];
        let has_paths = name != "recover" || !self.may_gain_directories;
        words.extend(
            self.paths
                .iter()
                .filter(|_| has_paths)
                .chain(others)
                .map(|it| shell_word(it)),
        );
        let options = self.options.iter();
        words.extend(options.map(|(option, value)| format!("{option} {}", shell_word(value))));
        if self.is_full && (plans || ["check", "recover"].contains(&name)) {
            words.push("--full".to_owned());
        }
        if self.is_quick {
            words.push("--quick".to_owned());
        }
        words.extend(
            arguments
                .iter()
                .map(|argument| self.with_usable_output(argument)),
        );
        ShellCommand {
            subcommand: Some(name),
            words,
            effect: None,
        }
    }

    /// Returns the command that makes an export into the file `name`, or a similar free one.
    pub(crate) fn export_command(&self, request: ExportRequest, name: &str) -> ShellCommand {
        let filters = request.filters.iter();
        let filters = Vec::from_iter(filters.map(|it| format!("--filter {}", shell_word(it))));
        let output = format!("-o {name}");
        let options = (request.is_after_repair.then_some(AFTER_REPAIR).into_iter())
            .chain(filters.iter().map(String::as_str))
            .chain(request.only_lost.then_some("--lost"))
            .chain([output.as_str()]);
        let command = self.command("export", &Vec::from_iter(options));
        ShellCommand {
            effect: Some(CommandEffect::Export(FileExport {
                request,
                file: self.usable_output(name),
                except: Vec::new(),
                node: None,
            })),
            ..command
        }
    }

    /// Returns the command that writes the script for an empty ZooKeeper into the file `name`.
    pub(super) fn znodes_command(&self, name: &str) -> ShellCommand {
        let file = self.usable_output(name);
        ShellCommand {
            effect: Some(CommandEffect::Znodes { file }),
            ..self.command("export", &[&format!("--znodes -o {name}")])
        }
    }

    /// Gives the file that `argument` writes, if any, its [`Self::usable_output`].
    fn with_usable_output(&self, argument: &str) -> String {
        match argument.rsplit_once(' ') {
            Some((before, name)) if before.rsplit(' ').next() == Some("-o") => {
                format!("{before} {}", self.usable_output(name))
            }
            _ => argument.to_owned(),
        }
    }

    /// Returns a name like `name` that is not taken, beside the undo file, which is outside the
    /// store.
    fn usable_output(&self, name: &str) -> String {
        let Some((stem, extension)) = name.rsplit_once('.') else {
            return name.to_owned();
        };
        let numbered = (2..u32::MAX).map(|number| format!("{stem}-{number}.{extension}"));
        let mut names = [name.to_owned()].into_iter().chain(numbered);
        let name = names.find(|name| !self.existing_outputs.contains(name));
        format!("{}{}", self.output_folder(), name.unwrap_or_default())
    }

    /// Returns the way to the nearest folder outside the store, such as `../`, or an empty text.
    pub fn output_folder(&self) -> &str {
        let name = self.undo_file.trim_start_matches("../");
        self.undo_file.strip_suffix(name).unwrap_or_default()
    }

    /// Returns the command that explains the input as a broker's log.
    pub(super) fn explanation_command(&self) -> ShellCommand {
        let of_log = Self {
            paths: self.paths.clone(),
            ..Self::default()
        };
        of_log.command("explain", &[])
    }

    /// Returns the command that compares this node with the others.
    pub(super) fn comparison_command(&self) -> ShellCommand {
        self.for_all_nodes("replicas")
    }

    /// Returns the command that makes the copies on all nodes equal.
    pub fn repair_command_for_all_nodes(&self) -> ShellCommand {
        let mut command = self.for_all_nodes("repair");
        command.words.insert(1, "--all-nodes".to_owned());
        command.words.push("--in-place --undo undo".to_owned());
        command
    }

    /// Each node finds its own settings, so this node's are left out. It is named by its settings
    /// file where possible, because that need not be near the store.
    fn for_all_nodes(&self, name: &'static str) -> ShellCommand {
        let mut shared = self.clone();
        let settings = self.options.iter().rfind(|(option, _)| option == "--conf");
        if let Some((_, file)) = settings.filter(|_| self.is_named_by_settings) {
            shared.paths = vec![file.clone()];
        } else if self.paths.len() > 1 {
            // Each path would be taken for a node of its own.
            let parts = self
                .paths
                .iter()
                .map(|path| path.trim_end_matches('/').rsplit_once('/'));
            let parents: BTreeSet<_> = parts.map(|parts| Some(parts?.0)).collect();
            shared.paths = match (Vec::from_iter(parents).as_slice(), settings) {
                ([Some(parent)], _) if !parent.is_empty() => vec![(*parent).to_owned()],
                (_, Some((_, file))) => vec![file.clone()],
                _ => vec![Self::PLACEHOLDER.to_owned()],
            };
        }
        shared.paths.push(OTHER_NODES.to_owned());
        shared.other_stores.clear();
        shared
            .options
            .retain(|(option, _)| OPTIONS_OF_ALL_NODES.contains(&option.as_str()));
        shared.command(name, &[])
    }

    /// Returns the `repair` command for the plan with this number, or else for the advised one. It
    /// has the options that settle the `unsettled` premises, on which `repair` would insist.
    pub fn repair_command(&self, plan: Option<usize>, unsettled: &[Subject]) -> ShellCommand {
        let number = plan.map(|number| format!("--plan {number}"));
        let settling = [
            (Subject::Role, "--replicas 1"),
            (Subject::Version, VERSION_TO_FILL_IN),
        ];
        let settling = settling.iter().filter(|(it, _)| unsettled.contains(it));
        let target = match &self.incident {
            _ if self.is_archived => "--copy repaired".to_owned(),
            Some(place) if place.has_default => "--in-place".to_owned(),
            Some(place) => format!("--in-place {}", place.option()),
            None => format!("--in-place --undo {}", shell_word(&self.undo_file)),
        };
        let arguments = (number.as_deref().into_iter())
            .chain(settling.map(|(_, option)| *option))
            .chain([target.as_str()]);
        self.command("repair", &Vec::from_iter(arguments))
    }
}

/// One line for a POSIX shell.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShellCommand {
    /// The name of storescope's command, or `None` for a tool of the broker.
    pub subcommand: Option<&'static str>,
    /// The parts between which the line may break.
    pub words: Vec<String>,
    /// It is `None` if only the command can do its work.
    pub effect: Option<CommandEffect>,
}

impl ShellCommand {
    /// Creates a command for a tool of the broker.
    pub(crate) fn of_tool(words: Vec<String>) -> Self {
        Self {
            subcommand: None,
            words,
            effect: None,
        }
    }

    /// Returns true if the command answers for the store after its repair.
    pub fn is_after_repair(&self) -> bool {
        self.words.iter().any(|word| word == AFTER_REPAIR)
    }

    pub(super) fn output_file(&self) -> Option<&str> {
        match &self.effect {
            Some(CommandEffect::Znodes { file }) => Some(file),
            _ => self.exported_file(),
        }
    }

    /// Makes the command find a file that an earlier one has written to `path`, outside the store.
    pub(super) fn take_input_from(&mut self, path: &str) {
        let name = path.trim_start_matches("../");
        for word in self.words.iter_mut().filter(|word| *word == name) {
            path.clone_into(word);
        }
    }

    /// Returns the file of messages that the command writes, if it is an export.
    pub fn exported_file(&self) -> Option<&str> {
        match &self.effect {
            Some(CommandEffect::Export(export)) => Some(&export.file),
            _ => None,
        }
    }

    /// Makes an export leave out the messages that the `earlier` files have.
    pub(crate) fn leave_out(&mut self, earlier: &[String]) {
        let Some(CommandEffect::Export(export)) = &mut self.effect else {
            return;
        };
        export.except.extend_from_slice(earlier);
        let options = earlier.iter().map(|file| format!("--except {file}"));
        let before_output = self.words.len().saturating_sub(1);
        self.words.splice(before_output..before_output, options);
    }

    pub(super) fn lacks_version(&self) -> bool {
        self.words.iter().any(|word| word == VERSION_TO_FILL_IN)
    }
}

impl fmt::Display for ShellCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.words.join(" "))
    }
}
