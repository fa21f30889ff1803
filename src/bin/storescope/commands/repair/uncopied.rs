//! Finds the messages that a node still lacks after a repair from other nodes.

use super::Result;
use crate::args::Args;
use crate::input::OtherNodes;
use crate::nodes::open::explain;
use crate::progress::with_read_progress;
use crate::store_writer::Error;
use serde::Serialize;
use storescope::broker::RecoveryOptions;
use storescope::contents::replicas::Refusal;
use storescope::language::{Language, keys};
use storescope::model::Fact;
use storescope::view_model::cluster::advice::with_words;
use storescope::{Analysis, facts};

/// A log of which the other nodes have more messages.
#[derive(Serialize)]
pub struct UncopiedLog {
    log: String,
    missing: u64,
    /// Asks for the files that would join the copies, if a partial one lacks them.
    #[serde(skip)]
    request: Option<String>,
}

/// Compares `node` with the `others`.
pub fn find(args: &Args, node: &Analysis, others: &OtherNodes) -> Result<Vec<UncopiedLog>> {
    if others.is_empty() {
        return Ok(Vec::new());
    }
    // Each node has its own settings.
    let options = RecoveryOptions {
        release: node.options().release.clone(),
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
    Ok(logs.collect())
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
