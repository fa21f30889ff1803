//! The `compare` command shows two recoveries side by side. For two stores it also compares their
//! logs.

use crate::args::Args;
use crate::exit::{attention_status, fail, usage_error};
use crate::input::{self, report_unreadable};
use crate::terminal::{self, EXIT_FAILED};
use serde_json::{Value as Json, json};
use std::process::ExitCode;
use storescope_engine::Analysis;

use storescope_language::Language;
use storescope_model::contents::log_pair::LogComparison;
use storescope_model::edit::Edit;
use storescope_model::result::difference::{OutcomeDifference, difference};
use storescope_model::result::outcome::{EndKind, Outcome, SCHEMA};
use storescope_model::{Step, ids};

use storescope_view::common::steps;
use storescope_view::compare::side_by_side::{self, DivergentStep};

/// Recovers both sides and prints their differences.
pub fn run(args: &Args) -> ExitCode {
    let analysis = match input::open_first(args) {
        Ok(analysis) => analysis,
        Err(error) => return usage_error(&error),
    };
    report_unreadable(analysis.opened());
    if args.right.path.is_none() && args.right.options.is_none() {
        return usage_error("compare needs another PATH, or --with and other options");
    }
    match recover_both_sides(args, &analysis) {
        Ok(sides) => print_comparison(args, &sides),
        Err(error) => fail(&error),
    }
}

fn print_comparison(args: &Args, sides: &ComparedSides) -> ExitCode {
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

fn recover_both_sides(args: &Args, left: &Analysis) -> Result<ComparedSides, String> {
    let right_options = args.right.options.as_ref().unwrap_or(&args.options);
    let left_outcome = recover_side(left)?;
    let mut logs = None;
    let right = match &args.right.path {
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
