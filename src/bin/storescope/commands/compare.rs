//! The `compare` command shows two recoveries side by side. For two stores it also compares their
//! logs.

use crate::args::Args;
use crate::exit::{fail, usage_error};
use crate::input::{open_store, report_unreadable};
use crate::terminal::{self, EXIT_FAILED};
use serde_json::{Value as Json, json};
use std::process::ExitCode;
use storescope::Analysis;
use storescope::broker::RecoveryOptions;
use storescope::brokers::OpenedStore;
use storescope::contents::log_pair::LogComparison;
use storescope::language::Language;
use storescope::recovery::edit::Edit;
use storescope::recovery::ids;
use storescope::recovery::result::difference::{OutcomeDifference, difference};
use storescope::recovery::result::outcome::{EndKind, Outcome, SCHEMA};
use storescope::store::StorePath;
use storescope::view_model::common::steps;
use storescope::view_model::compare::side_by_side;
use storescope::view_model::text;
use storescope::what_if::WhatIf;
use storescope::what_if::assessment::record_losses;
use storescope::what_if::logs;

/// Recovers both sides and prints their differences.
pub fn run(args: &Args, analysis: Analysis) -> ExitCode {
    let opened = analysis.opened();
    report_unreadable(opened);
    if args.right.path.is_none() && args.right.options.is_none() {
        return usage_error("compare needs another PATH, or --with and other options");
    }
    match recover_both_sides(args, opened) {
        Ok((left, right, logs)) => {
            let difference = difference(&left, &right);
            let lines = if args.json {
                vec![comparison_json(&difference, &left, &right, logs.as_deref()).to_string()]
            } else {
                let mut lines =
                    side_by_side::terminal_lines(&difference, &left, &right, args.language);
                for log in logs.iter().flatten() {
                    lines.extend(side_by_side::log_comparison_lines(log, args.language));
                }
                lines
            };
            let same_logs = logs
                .iter()
                .flatten()
                .all(|log| log.first_difference.is_none());
            let unread = |side: &Outcome| {
                let is_part = side
                    .limits()
                    .any(|finding| finding.id == ids::LOSSES_UNREAD);
                is_part || side.end.kind == EndKind::Unreadable
            };
            let status = if unread(&left) || unread(&right) {
                EXIT_FAILED
            } else {
                u8::from(!difference.verdict.is_empty() || !same_logs)
            };
            args.print_result_lines(lines, status)
        }
        Err(error) => fail(&error),
    }
}

/// The left outcome, the right outcome, and the comparison of the logs if there are two stores.
type ComparedSides = (Outcome, Outcome, Option<Vec<LogComparison>>);

fn recover_both_sides(args: &Args, left: &OpenedStore) -> Result<ComparedSides, String> {
    let mut options = args.right.options.clone().unwrap_or(args.options.clone());
    let Some(path) = &args.right.path else {
        let ours = recover_side(left, &args.options)?;
        return Ok((ours, recover_side(left, &options)?, None));
    };
    let right = open_store(path, &mut options)?;
    report_unreadable(&right);
    // A saved analysis (a capsule) usually omits the log files, so the logs are compared only if
    // both inputs include them.
    let has_log = |opened: &OpenedStore| {
        opened
            .capsule
            .as_ref()
            .is_none_or(|about| about.includes_all_store_bytes())
    };
    let logs = match has_log(left) && has_log(&right) {
        true => {
            let logs = logs::compare((&left.store, &args.options), (&right.store, &options));
            Some(logs.map_err(|error| error.to_string())?)
        }
        false => None,
    };
    let ours = recover_side(left, &args.options)?;
    Ok((ours, recover_side(&right, &options)?, logs))
}

fn recover_side(opened: &OpenedStore, options: &RecoveryOptions) -> Result<Outcome, String> {
    let store = &opened.store;
    let is_missing = |path: &StorePath| store.get(path).is_none() && !store.is_dir(path);
    for edit in &options.edits {
        if let Edit::Delete { path } = edit
            && is_missing(path)
        {
            return Err(format!("there is no {} to delete", path.as_str()));
        }
    }
    let what_if = WhatIf {
        asked: options.clone(),
        edits: options.edits.clone(),
    };
    let recovered = what_if.recover(&opened.store, &mut |_| {});
    let mut recovered = recovered.map_err(|bad| bad.to_string())?;
    // If counting the lost messages fails, print the error and continue, because the rest of the
    // comparison is still useful.
    if let Err(error) = record_losses(&opened.store, &mut recovered, options) {
        terminal::print_error(&error.to_string());
    }
    let mut outcome = recovered.outcome;
    text::fill_sentences(&mut outcome);
    Ok(outcome)
}

fn comparison_json(
    difference: &OutcomeDifference,
    left: &Outcome,
    right: &Outcome,
    logs: Option<&[LogComparison]>,
) -> Json {
    let side = |outcome: &Outcome| {
        json!({
            "broker": outcome.broker,
            "options": outcome.options,
            "end": outcome.end,
            "marks": outcome.marks,
            "ledger": outcome.ledger,
            "counts": outcome.counts,
        })
    };
    let divergent: Vec<Json> = side_by_side::divergent_steps(difference, left, right)
        .map(|divergent| {
            let cites = divergent.left.as_ref().or(divergent.right.as_ref());
            let rule = divergent.rule.as_ref();
            let step = |step: &Option<storescope::recovery::Step>| {
                step.as_ref().map(|step| {
                    json!({
                        "number": step.number,
                        "place": step.place,
                        "sentence": steps::sentence(step, Language::English).to_string(),
                    })
                })
            };
            json!({
                "rule": cites.map(|step| &step.rule),
                "source": rule.map(|rule| &rule.source),
                "since": rule.map(|rule| &rule.since),
                "until": rule.and_then(|rule| rule.until.as_ref()),
                "left": step(&divergent.left),
                "right": step(&divergent.right),
            })
        })
        .collect();
    let mut document = json!({
        "schema": SCHEMA,
        "tool": left.tool,
        "left": side(left),
        "right": side(right),
        "same": difference.verdict.is_empty(),
        "verdict": difference.verdict,
        "files": difference.files,
        "steps": divergent,
    });
    if let (Json::Object(members), Some(logs)) = (&mut document, logs) {
        members.insert("logs".to_owned(), json!(logs));
    }
    document
}
