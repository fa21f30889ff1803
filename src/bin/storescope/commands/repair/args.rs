//! What the `repair` command is asked to do.

use crate::args::{CommonArgs, DepthOptions};
use crate::node_address::ConnectionOptions;
use crate::paths::Grouping;
use crate::settings_file::is_settings_file;
use crate::store_options::{StoreArgs, paths_help};
use crate::terminal::note_if_unused;
use crate::values::parse_plan_number;
use std::path::PathBuf;
use std::process::ExitCode;
use storescope_language::Language;

const DETAILS: &str = "\
Examples:
  storescope repair /data/store --dry-run
  storescope repair /data/store --in-place
  storescope repair /data/store --revert storescope-incident-20261226031500
  storescope repair /data/store --copy /other-disk/store
  storescope repair --all-nodes k1:/data k2:/data k3:/data --in-place --undo undo

Only --in-place and --revert change the store. After an interruption, run the same command again.

Exit status: 0 nothing to repair, or the result was verified and `recover` advises starting it, or
the repair was reverted; 1 the changes were only printed, or the result is incomplete, is not as
promised or needs attention, or a step remains; 3 the store was not changed, because of a refusal or
an error.";

/// Show a plan's changes, or apply them to a copy or to the store itself
#[derive(clap::Args)]
#[command(override_usage = "storescope repair PATH... [REPLICA]... [OPTIONS]")]
#[command(after_long_help = DETAILS)]
#[command(mut_arg("paths", |paths| paths.help(paths_help(", or the store of a replica"))))]
pub struct RepairArgs {
    /// Only print the changes, as without --copy and --in-place
    #[arg(long)]
    dry_run: bool,
    /// Write a repaired copy into this new or empty folder
    #[arg(long, value_name = "DIR")]
    copy: Option<String>,
    /// Repair the store itself, after saving an undo file and what stays lost
    #[arg(long)]
    in_place: bool,
    /// With --in-place: save those in this folder [default: a new one here]
    #[arg(long, value_name = "DIR")]
    incident: Option<PathBuf>,
    /// With --in-place: put the undo file here, and the folder beside it
    #[arg(long, value_name = "FILE", hide_short_help = true)]
    undo: Option<String>,
    /// Restore the store from this incident folder or undo file
    #[arg(long, value_name = "FILE")]
    revert: Option<String>,
    /// With --revert: accept changed file times
    #[arg(long, hide_short_help = true)]
    force: bool,
    /// Apply plan N, as `storescope plan` numbers them [default: the best]
    #[arg(long, value_name = "N", value_parser = parse_plan_number)]
    plan: Option<usize>,
    /// Make the logs of these nodes equal; --undo and --revert then take a folder
    #[arg(long)]
    all_nodes: bool,
    #[command(flatten)]
    connection: ConnectionOptions,
    /// With --all-nodes: also print every problem, and a table of the copies
    #[arg(short, long)]
    verbose: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    depth: DepthOptions,
    #[command(flatten)]
    store: StoreArgs,
}

/// What `repair` writes.
#[derive(Clone, PartialEq, Eq)]
pub enum Mode {
    /// Print the changes, and write nothing.
    Print,
    /// Write a repaired copy into this folder.
    Copy(PathBuf),
    /// Repair the store itself, with this undo file. An empty path means the incident folder's.
    InPlace(PathBuf),
    /// Restore the store from this undo file. If that is forced, other files may have new times.
    Revert { undo: PathBuf, is_forced: bool },
}

impl RepairArgs {
    pub fn run(mut self, language: Language) -> Result<ExitCode, String> {
        let mode = self.mode()?;
        let grouping = if self.all_nodes {
            Grouping::Nodes
        } else {
            for (option, _) in self.connection.for_hosts() {
                note_if_unused(true, option, "--all-nodes");
            }
            note_if_unused(self.verbose, "--verbose", "--all-nodes");
            self.store.take_path_as_settings(is_settings_file);
            Grouping::StoreAndReplicas
        };
        // An empty shell variable must not select the live store.
        if self.store.paths.is_empty() && matches!(mode, Mode::InPlace(_) | Mode::Revert { .. }) {
            return Err("--in-place and --revert need PATH, even with --conf".to_owned());
        }
        let mut args = CommonArgs {
            depth: self.depth,
            verbose: self.verbose,
            json: self.json,
            ..self.store.resolve(grouping, language)?
        };
        (args.needs.local_commands, args.needs.faster_plans) = (true, self.plan.is_some());
        if !self.all_nodes {
            return Ok(super::run(args, mode, self.plan, self.incident.as_deref()));
        }
        args.connect_with(&self.connection)?;
        if self.plan.is_some() {
            return Err(
                "--all-nodes applies each node's advised repair; --plan is for one node".to_owned(),
            );
        }
        Ok(super::all_nodes::run(
            &args,
            &mode,
            self.incident.as_deref(),
        ))
    }

    fn mode(&self) -> Result<Mode, String> {
        let [copy, undo, revert] = [&self.copy, &self.undo, &self.revert].map(Option::as_deref);
        let is_forced = self.force;
        let mode = match (copy, self.in_place, undo, revert) {
            (.., None) if is_forced => Err("--force is for --revert FILE"),
            (_, false, ..) if self.incident.is_some() => Err("--incident is for --in-place"),
            (Some(""), ..) | (_, _, Some(""), _) | (.., Some("")) => {
                Err("--copy, --undo and --revert take a path that is not empty")
            }
            (None, false, None, None) => Ok(Mode::Print),
            (Some(folder), false, None, None) => Ok(Mode::Copy(folder.into())),
            (None, true, Some(file), None) => Ok(Mode::InPlace(file.into())),
            (None, false, None, Some(file)) => Ok(Mode::Revert {
                undo: file.into(),
                is_forced,
            }),
            (None, true, None, None) if !self.all_nodes => Ok(Mode::InPlace(PathBuf::new())),
            (None, true, None, None) => {
                Err("--all-nodes --in-place needs --undo DIR, a new folder outside the stores")
            }
            (None, false, Some(_), None) => {
                Err("--undo is for --in-place; to undo a repair, use --revert FILE")
            }
            _ => Err("give only one of --copy DIR, --in-place and --revert FILE"),
        };
        let mode = match (mode, self.dry_run) {
            (Ok(Mode::Revert { .. }), true) => Err("--dry-run cannot show what --revert would do"),
            (Ok(_), true) => Ok(Mode::Print),
            (mode, _) => mode,
        };
        mode.map_err(str::to_owned)
    }
}
