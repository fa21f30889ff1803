//! Gathers the rules that say which losses of a startup are final.

use crate::input;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::{BrokerModel, RecoveryOptions, RecoveryResult};
use storescope_model::result::destruction::{Deletion, Destruction, DestructionRules};

/// Misplaced messages are counted in this many bytes, so that `guard` decides before its timeout.
const MAX_COUNTED_BYTES: u64 = 2 << 30;

/// Returns the rules by which the startup on the unrepaired store destroys data.
pub(super) fn destruction_rules(
    store: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
) -> Result<DestructionRules, ReadError> {
    let broker = input::model_for(store, options);
    let mut rules = match broker.impact_analyzer() {
        Some(analyzer) => analyzer.destruction_rules(store, recovery, options)?,
        None => DestructionRules::default(),
    };
    if let Some(salvager) = broker.salvager()
        && recovery.outcome.ledger.cut_readable.bytes > 0
    {
        rules.remains_from = salvager.start_of_truncated_remains(store)?;
    }
    if let Some(host) = &store.host
        && let Some((directory, log)) = &host.misplaced
        && let Some((newest, _)) = log.files().last()
    {
        let messages = count_messages(broker, log)?;
        rules.deletions.push(Deletion {
            cause: input::misplacement(host, directory),
            log: newest.clone(),
            identity: [messages, log.bytes()].map(long_of),
            destroyed: Destruction::hiding(messages),
        });
    }
    Ok(rules)
}

fn count_messages(broker: &dyn BrokerModel, log: &Store) -> Result<u64, ReadError> {
    let (mut messages, mut bytes) = (0u64, 0u64);
    for (path, file) in log.files() {
        if bytes < MAX_COUNTED_BYTES || messages == 0 {
            messages = messages.saturating_add(broker.count_intact_messages(&**file, path, 0)?);
            bytes = bytes.saturating_add(file.size());
        }
    }
    Ok(messages)
}
