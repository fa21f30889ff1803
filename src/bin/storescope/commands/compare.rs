//! The `compare` command shows two recoveries side by side. For two stores it also compares their
//! logs.

use crate::args::CommonArgs;
use crate::exit::{attention_status, fail};
use crate::input::{self, report_unreadable};
use crate::output_options::OutputOption;
use crate::paths::Grouping;
use crate::store_options::{StoreArgs, paths_help};
use crate::terminal::{self, EXIT_FAILED};
use crate::typed_options::TypedOptions;
use serde_json::{Value as Json, json};
use std::process::ExitCode;
use storescope_bytes::store::StorePath;
use storescope_engine::Analysis;
use storescope_model::broker::RecoveryOptions;

use storescope_language::Language;
use storescope_model::contents::log_pair::LogComparison;
use storescope_model::edit::{Edit, HexBytes};
use storescope_model::result::difference::{OutcomeDifference, difference};
use storescope_model::result::outcome::{EndKind, Outcome, SCHEMA};
use storescope_model::{Step, ids};

use storescope_view::common::steps;
use storescope_view::compare::side_by_side::{self, DivergentStep};

const DETAILS: &str = "\
Examples:
  storescope compare /data/store /backup/store
  storescope compare /data/store --broker 4.9.3 --with --broker 5.3.3
  storescope compare /data/store --with --delete abort

Exit status: 0 the results and the logs are the same; 1 they differ; 3 a store could not be read, or
the arguments are wrong.";

/// Compare two stores, or one store under two versions or settings
#[derive(clap::Args)]
#[command(override_usage = "storescope compare PATH [PATH]... [OPTIONS]")]
#[command(after_long_help = DETAILS)]
#[command(mut_arg("paths", |paths| paths.help(paths_help(", or the store to compare it with"))))]
pub struct CompareArgs {
    #[command(flatten)]
    typed: TypedOptions,
    /// Print JSON
    #[arg(long)]
    json: bool,
    /// Apply the options after this one to the second startup
    #[arg(long)]
    pub with: bool,
    /// After --with: remove a file or directory, in memory
    #[arg(long, value_name = "FILE", hide_short_help = true)]
    delete: Vec<String>,
    /// After --with: add an empty file, in memory
    #[arg(long, value_name = "FILE", hide_short_help = true)]
    create: Vec<String>,
    #[command(flatten)]
    output: OutputOption,
    #[command(flatten)]
    store: StoreArgs,
    /// The arguments before `--with`, which describe the first startup. All together describe the
    /// second.
    #[arg(skip)]
    pub before_with: Option<Box<Self>>,
}

impl CompareArgs {
    pub fn run(self, language: Language) -> Result<ExitCode, String> {
        let first = self.before_with.as_deref().unwrap_or(&self);
        if !first.delete.is_empty() || !first.create.is_empty() {
            return Err("--delete and --create are for compare, after --with".to_owned());
        }
        let mut store = self.store.clone();
        store.options = first.store.options.clone();
        let (second, grouping) = if self.with {
            (Some(self.store.options.clone()), Grouping::OneOrTwoStores)
        } else {
            (None, Grouping::Pair)
        };
        let (mut args, mut second) = store.resolve_pair(second, grouping, language)?;
        if let Some(options) = &mut second {
            options.edits = self.typed.iter().filter_map(edit_of).collect();
        }
        args.json = self.json;
        args.output = self.output.admit(&args)?;
        let analysis = input::open_first(&args)?;
        report_unreadable(analysis.opened());
        if args.other_stores.is_empty() && second.is_none() {
            return Err("compare needs another PATH, or --with and other options".to_owned());
        }
        let second = second.as_ref().unwrap_or(&args.options);
        Ok(match recover_both_sides(&args, &analysis, second) {
            Ok(sides) => print_comparison(&args, &sides),
            Err(error) => fail(&error),
        })
    }
}

fn edit_of((option, file): (&str, &str)) -> Option<Edit> {
    match option {
        "delete" => Some(Edit::delete(StorePath::new(file))),
        "create" => Some(Edit::Create {
            path: StorePath::new(file),
            bytes: HexBytes::default(),
        }),
        _ => None,
    }
}

fn print_comparison(args: &CommonArgs, sides: &ComparedSides) -> ExitCode {
    let ComparedSides { left, right, logs } = sides;
    let difference = difference(left, right);
    let lines = if args.json {
        vec![comparison_json(&difference, sides).to_string()]
    } else {
        let mut lines = side_by_side::terminal_lines(&difference, left, right, args.language);
        for log in logs.iter().flatten() {
            lines.extend(side_by_side::log_comparison_lines(log, args.language));
        }
        lines
    };
    let logs_differ = logs
        .iter()
        .flatten()
        .any(|log| log.first_difference.is_some());
    let status = if is_unread(left) || is_unread(right) {
        EXIT_FAILED
    } else {
        attention_status(!difference.verdict.is_empty() || logs_differ)
    };
    args.print_result_lines(lines, status)
}

fn is_unread(outcome: &Outcome) -> bool {
    outcome.end.kind == EndKind::Unreadable
        || outcome
            .limits()
            .any(|finding| finding.id == ids::LOSSES_UNREAD)
}

struct ComparedSides {
    left: Outcome,
    right: Outcome,
    /// The comparison of the logs, if there are two stores.
    logs: Option<Vec<LogComparison>>,
}

fn recover_both_sides(
    args: &CommonArgs,
    left: &Analysis,
    right_options: &RecoveryOptions,
) -> Result<ComparedSides, String> {
    let left_outcome = recover_side(left)?;
    let mut logs = None;
    let right = match args.other_stores.iter().flatten().next() {
        // An edit can remove the evidence for the guessed version, but the broker stays the same.
        None if right_options.release.is_none() && !right_options.edits.is_empty() => {
            left.with_options(&right_options.pinned_to_version_of(&left_outcome))
        }
        None => left.with_options(right_options),
        Some(path) => {
            let mut right = input::open(std::slice::from_ref(path), right_options)?;
            report_unreadable(right.opened());
            // A copy of a store often lacks the settings file.
            if right.opened().conf.is_none() {
                right = right.with_options(&right_options.with_config(left.opened().conf.as_ref()));
            }
            logs = left
                .compare_logs(&right)
                .map_err(|error| error.to_string())?;
            right
        }
    };
    Ok(ComparedSides {
        left: left_outcome,
        right: recover_side(&right)?,
        logs,
    })
}

fn recover_side(analysis: &Analysis) -> Result<Outcome, String> {
    let store = analysis.store();
    for edit in &analysis.options().edits {
        if let Edit::Delete { path } = edit
            && store.get(path).is_none()
            && !store.is_dir(path)
        {
            return Err(format!("there is no {} to delete", path.as_str()));
        }
    }
    // The rest of the comparison is still useful if the lost messages cannot be counted.
    analysis
        .outcome_after_edits(&mut |error| terminal::print_error(&error.to_string()))
        .map_err(|error| error.to_string())
}

/// Returns the output of `compare --json`. It has a `logs` member only if two stores were compared.
fn comparison_json(difference: &OutcomeDifference, sides: &ComparedSides) -> Json {
    let ComparedSides { left, right, logs } = sides;
    let divergent_steps: Vec<Json> = side_by_side::divergent_steps(difference, left, right)
        .map(|step| divergent_step_json(&step))
        .collect();
    let mut document = json!({
        "schema": SCHEMA,
        "tool": left.tool,
        "left": side_json(left),
        "right": side_json(right),
        "same": difference.verdict.is_empty(),
        "verdict": difference.verdict,
        "files": difference.files,
        "steps": divergent_steps,
    });
    if let Some(logs) = logs {
        document["logs"] = json!(logs);
    }
    document
}

fn side_json(outcome: &Outcome) -> Json {
    json!({
        "broker": outcome.broker,
        "options": outcome.options,
        "end": outcome.end,
        "marks": outcome.marks,
        "ledger": outcome.ledger,
        "counts": outcome.counts,
    })
}

fn divergent_step_json(divergent: &DivergentStep) -> Json {
    let either_step = divergent.left.as_ref().or(divergent.right.as_ref());
    let rule = divergent.rule.as_ref();
    json!({
        "rule": either_step.map(|step| &step.rule),
        "source": rule.map(|rule| &rule.source),
        "since": rule.map(|rule| &rule.since),
        "until": rule.and_then(|rule| rule.until.as_ref()),
        "left": divergent.left.as_ref().map(step_json),
        "right": divergent.right.as_ref().map(step_json),
    })
}

fn step_json(step: &Step) -> Json {
    json!({
        "number": step.number,
        "place": step.place,
        "sentence": steps::sentence(step, Language::English).to_string(),
    })
}
