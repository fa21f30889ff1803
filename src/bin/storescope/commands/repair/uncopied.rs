//! Finds the messages that a node still lacks after a repair from other nodes.

use super::Result;
use crate::args::Args;
use crate::commands::replicas::compare_replica_logs;
use crate::input::OtherNodes;
use crate::store_writer::Error;
use serde::Serialize;
use storescope::broker::RecoveryOptions;
use storescope::language::{Language, keys};
use storescope::model::Fact;
use storescope::{Analysis, facts};

/// A log of which the other nodes have more messages.
#[derive(Serialize)]
pub struct UncopiedLog {
    log: String,
    missing: u64,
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
    let comparison = compare_replica_logs(args, &nodes).map_err(not_compared)?;
    let logs = comparison
        .shortfalls_of(0)
        .map(|(log, missing)| UncopiedLog {
            log: log.to_owned(),
            missing,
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
        .map(|UncopiedLog { log, missing }| format!("{log} ({missing})"))
        .collect();
    names.extend((logs.len() > MAX_NAMES).then(|| "…".to_owned()));
    let facts = facts! {
        n = logs.iter().map(|log| log.missing).sum::<u64>(),
        logs = Fact::text(names.join(", ")),
    };
    language.plain(keys::REPAIR_UNCOPIED, &facts)
}
