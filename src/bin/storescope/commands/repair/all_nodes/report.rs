//! Prints what a repair of all nodes would do, or has done, and what is left to do.

use crate::args::CommonArgs;
use crate::commands::cluster_screen::{ClusterScreen, invocation};
use crate::commands::repair::interruption::print_failure;
use crate::exit::{EXIT_NEEDS_ATTENTION, EXIT_OK, attention_status};
use crate::incident::Closing;
use crate::marks;
use crate::nodes::messages::RepairRecord;
use crate::nodes::open::explain;
use crate::terminal::EXIT_FAILED;
use serde_json::json;
use std::collections::BTreeMap;
use std::path::Path;
use std::process::ExitCode;
use storescope_advice::ClusterDiagnosis;
use storescope_language::{Sentence, keys};
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;
use storescope_view::cluster::words::repair_command;
use storescope_view::summary::{self, DescribedStep, Invocation, ShellCommand};

type Records = BTreeMap<usize, RepairRecord>;

pub fn preview(args: &CommonArgs, comparison: &ReplicaComparison) -> ExitCode {
    let diagnosis = ClusterDiagnosis::new(comparison);
    if diagnosis.is_refused() {
        return refused(args, comparison);
    }
    let mut screen = ClusterScreen::new(args, comparison);
    let language = screen.language;
    let mut changes = Vec::new();
    for index in 0..comparison.nodes.len() {
        let logs = comparison.logs.iter();
        if let n @ 1.. = logs
            .filter(|log| {
                log.repair.receives.contains(&index)
                    || log.metadata && comparison.wiped_voters.contains(&index)
            })
            .count()
        {
            changes.push(language.sentence(
                keys::ALL_NODES_RECEIVES,
                &facts! { node = screen.words().name(index).to_owned(), n = n },
            ));
        }
    }
    // A follower that only lags needs no repair, but this user has asked for one.
    let mut commands = screen.steps.iter().flat_map(|step| &step.commands);
    if !changes.is_empty() && commands.all(|command| command.subcommand.is_none()) {
        screen.steps.insert(0, screen.words().repair_step());
    }
    changes.push(language.sentence(keys::ALL_NODES_PREVIEW, &facts! {}));
    screen.section = (
        keys::ALL_NODES_CHANGES,
        changes.into_iter().map(step).collect(),
    );
    let status = attention_status(!diagnosis.is_ready());
    screen.print(status, json!({ "status": status, "verified": false }))
}

pub fn refused(args: &CommonArgs, comparison: &ReplicaComparison) -> ExitCode {
    let mut lines = ClusterScreen::new(args, comparison).lines();
    lines.push(args.language.text(keys::ALL_NODES_UNCHANGED).to_owned());
    print_failure(&lines);
    ExitCode::from(EXIT_FAILED)
}

pub fn repaired(
    args: &CommonArgs,
    folder: &Path,
    [before, after]: [&ReplicaComparison; 2],
    records: &Records,
    closing: Option<Closing>,
) -> ExitCode {
    let mut screen = ClusterScreen::after_repair(args, after, folder);
    let language = screen.language;
    let text = |key, facts| step(language.sentence(key, &facts));
    let changed = records.values().map(|record| record.changed_files);
    let facts = facts! { files = changed.clone().sum::<usize>(), nodes = changed.filter(|files| *files > 0).count() };
    let mut done = vec![text(keys::ALL_NODES_CHANGED, facts)];
    // A repaired log no longer shows what it has lost.
    let holes = before
        .logs
        .iter()
        .flat_map(|log| log.repair.holes.iter().map(move |hole| (log, hole)));
    if let Some((log, hole)) = holes.clone().next() {
        done.push(text(
            keys::ALL_NODES_HOLES,
            facts! { n = holes.count(), log = &log.name, from = hole.start, to = hole.end },
        ));
    }
    let diagnosis = ClusterDiagnosis::new(after);
    let mut is_ready = diagnosis.is_ready();
    for (node, record) in records {
        let node = &screen.words().name(*node).to_owned();
        if record.lost > 0 && !after.has_partitions {
            done.push(text(
                keys::ALL_NODES_LOST,
                facts! { node = node, n = record.lost },
            ));
        }
        if !record.settings.is_empty() {
            screen.headline = language.sentence(keys::ALL_NODES_HEAD_SETTINGS, &facts! {});
            screen.steps.insert(
                0,
                text(
                    keys::ALL_NODES_SETTINGS,
                    facts! { node = node, settings = record.settings.join(", ") },
                ),
            );
        }
        if let Some((path, n)) = &record.export {
            screen.steps.push(text(
                keys::ALL_NODES_RESEND,
                facts! { node = node, n = *n, path = path.display().to_string() },
            ));
        }
        is_ready &= record.settings.is_empty() && record.export.is_none();
    }
    if let Some(closing) = &closing {
        done.push(step(Sentence::plain(&closing.location(language))));
        screen.steps.extend(closing.steps.iter().cloned());
        is_ready &= !closing.has_exports;
    }
    done.push(DescribedStep {
        commands: vec![revert_command(args, folder)],
        ..text(keys::ALL_NODES_REVERT, facts! {})
    });
    screen.section = (keys::ALL_NODES_DONE, done);
    let status = attention_status(!is_ready);
    let changes = records.iter().map(|(node, record)| {
        let (export, exported) = record.export.clone().unzip();
        json!({ "node": node, "files": record.changed_files, "settings": record.settings, "export": export, "exported": exported.unwrap_or(0) })
    });
    screen.print(status, json!({ "status": status, "verified": diagnosis.has_equal_logs(), "changes": changes.collect::<Vec<_>>(), "incident": closing.map(|it| it.path) }))
}

pub fn reverted(args: &CommonArgs, nodes: usize) -> ExitCode {
    let line = if args.json {
        json!({ "status": EXIT_OK, "verified": true }).to_string()
    } else {
        args.language
            .plain(keys::ALL_NODES_REVERTED, &facts! { n = nodes })
    };
    args.print_result_lines([line], EXIT_OK)
}

/// Prints that the nodes are written and still marked, because the result breaks a promise.
pub fn unverified(args: &CommonArgs, folder: &Path, why: &Explanation) -> ExitCode {
    let language = args.language;
    let advice = language.plain(
        keys::ALL_NODES_UNVERIFIED,
        &facts! { name = marks::INTERRUPTED },
    );
    print_failure(&[
        format!(
            "{} {}",
            language.text(keys::REPAIR_BROKEN),
            explain(args, why)
        ),
        advice,
        format!("  {}", revert_command(args, folder)),
    ]);
    ExitCode::from(EXIT_NEEDS_ATTENTION)
}

/// Returns the lines for a run that has stopped midway.
pub fn partly_changed(args: &CommonArgs, folder: &Path, cause: &str) -> Vec<String> {
    let advice = args.language.text(keys::ALL_NODES_PARTLY);
    vec![
        format!("{cause} {advice}"),
        format!("  {}", revert_command(args, folder)),
    ]
}

fn revert_command(args: &CommonArgs, folder: &Path) -> ShellCommand {
    let names = args.nodes.addresses.iter().map(|node| node.name.as_str());
    let invocation = Invocation {
        undo_file: folder.display().to_string(),
        ..invocation(args, names)
    };
    repair_command(&invocation, "--revert")
}

fn step(sentence: Sentence) -> DescribedStep {
    summary::step(sentence, Vec::new(), [])
}
