//! Finds what a repair of one node from the others leaves undone.

use super::Result;
use crate::args::CommonArgs;
use crate::commands::cluster_screen::invocation;
use crate::input::OtherNodes;
use crate::nodes::open::explain;
use crate::progress::with_read_progress;
use crate::store_writer::Error;
use serde::Serialize;
use std::path::PathBuf;
use storescope_advice::ClusterDiagnosis;
use storescope_bytes::store::disk::common_folder;
use storescope_engine::Analysis;
use storescope_language::{Language, keys};
use storescope_model::Fact;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::replicas::{Refusal, ReplicaComparison};
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;
use storescope_view::cluster::advice::with_words;
use storescope_view::cluster::words::{NODE_PLACEHOLDER, repair_command};
use storescope_view::summary::ShellCommand;

/// A log of which the other nodes have more messages.
#[derive(Serialize)]
pub struct UncopiedLog {
    log: String,
    missing: u64,
    /// Asks for the files that would join the copies, if a partial one lacks them.
    #[serde(skip)]
    request: Option<String>,
}

/// What keeps the given nodes from starting, apart from the advice for the repaired one.
#[derive(Default)]
pub struct Remaining {
    pub uncopied: Vec<UncopiedLog>,
    /// The names of the other nodes that need a repair themselves.
    pub unready_nodes: Vec<String>,
}

/// Compares `node` with the `others`.
pub fn find(args: &CommonArgs, node: &Analysis, others: &OtherNodes) -> Result<Remaining> {
    if others.is_empty() {
        return Ok(Remaining::default());
    }
    // Each node has its own settings.
    let options = RecoveryOptions {
        release: node.options().release.clone(),
        at: node.options().at,
        disk_usage: node.options().disk_usage,
        ..RecoveryOptions::default()
    };
    let mut nodes = vec![(
        args.path.display().to_string(),
        node.with_options(node.options()),
    )];
    for (name, other) in &others.0 {
        nodes.push((name.clone(), other.with_options(&options)));
    }
    let comparison = with_read_progress(|progress| Analysis::compare_replicas(&nodes, progress))
        .map_err(|why| not_compared(explain(args, &why)))?;
    let request_for = |name: &str| {
        let mut logs = comparison.logs.iter();
        let log = logs.find(|log| {
            log.name == name && matches!(log.repair.refusal, Some(Refusal::Detached { .. }))
        })?;
        Some(
            with_words(&comparison, args.language, |words| {
                words.way_past_refusal(log)
            })?
            .to_string(),
        )
    };
    let logs = comparison
        .shortfalls_of(0)
        .map(|(log, missing)| UncopiedLog {
            log: log.to_owned(),
            missing,
            request: request_for(log),
        });
    Ok(Remaining {
        uncopied: logs.collect(),
        unready_nodes: unready_others(&nodes, &comparison)?,
    })
}

/// Names the nodes after the first whose logs or other files are not ready for a startup.
fn unready_others(
    nodes: &[(String, Analysis)],
    comparison: &ReplicaComparison,
) -> Result<Vec<String>> {
    let by_logs = ClusterDiagnosis::new(comparison).nodes_with_unready_logs();
    let mut names = Vec::new();
    for (index, (name, node)) in nodes.iter().enumerate().skip(1) {
        let mut same_nodes = comparison.same_nodes.iter();
        let is_backup = same_nodes.any(|same| same.nodes == [0, index]);
        if is_backup || comparison.nodes[index].running {
            continue;
        }
        // A partial copy gets no advice, and its own host has the files that it lacks.
        let needs_steps = || {
            let diagnosis = with_read_progress(|progress| node.diagnosis(progress));
            let action = diagnosis.map_err(not_compared)?.action();
            Ok::<_, Error>(!matches!(
                action,
                AdvisedAction::Start | AdvisedAction::Unknown
            ))
        };
        if by_logs.contains(&index) || needs_steps()? {
            names.push(name.clone());
        }
    }
    Ok(names)
}

/// Returns the command that repairs every node that the arguments name.
pub fn repair_of_all_nodes(args: &CommonArgs) -> ShellCommand {
    let stores = [&args.paths].into_iter().chain(&args.other_stores);
    let names: Vec<_> = stores.map(|paths| name_as_node(paths)).collect();
    let mut invocation = invocation(args, names.iter().map(String::as_str));
    // Each node finds its own settings.
    let own = ["--conf", "--store"];
    (invocation.options).retain(|(option, _)| !own.contains(&option.as_str()));
    repair_command(&invocation, "--in-place --undo")
}

/// Each path counts as a node there, so several directories are named by the folder above them.
fn name_as_node(paths: &[PathBuf]) -> String {
    let folder = match paths {
        [only] => Some(only.clone()),
        _ => common_folder(paths).ok().filter(|above| {
            let is_child = |path: &PathBuf| {
                path.canonicalize()
                    .is_ok_and(|path| path.parent() == Some(above))
            };
            paths.iter().all(is_child)
        }),
    };
    folder.map_or(NODE_PLACEHOLDER.to_owned(), |it| it.display().to_string())
}

/// Says why the nodes could not be compared.
pub fn not_compared(why: impl ToString) -> Error {
    Error::new(keys::REPAIR_UNCOMPARED, facts! { why = why.to_string() })
}

/// Says what the node lacks, and what to do about it.
pub fn describe(logs: &[UncopiedLog], language: Language) -> String {
    const MAX_NAMES: usize = 8;
    let names = logs.iter().take(MAX_NAMES);
    let mut names: Vec<_> = names
        .map(|UncopiedLog { log, missing, .. }| format!("{log} ({missing})"))
        .collect();
    names.extend((logs.len() > MAX_NAMES).then(|| "…".to_owned()));
    let facts = facts! {
        n = logs.iter().map(|log| log.missing).sum::<u64>(),
        logs = Fact::text(names.join(", ")),
    };
    let mut sentences = vec![language.plain(keys::REPAIR_UNCOPIED, &facts)];
    sentences.extend(logs.iter().filter_map(|log| log.request.clone()));
    sentences.join(" ")
}
