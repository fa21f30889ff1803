//! Reports the parts of a store that are missing from the input, and how the verdict depends on
//! them.

use crate::broker::{BadRequest, BrokerModel, RecoveryOptions};
use crate::facts;
use crate::recovery::{Fact, Finding, Outcome, Severity, ids};
use crate::store::{Store, StorePath};
use std::rc::Rc;

/// The size limit of a log for which recovery is simulated a second time, to see how a missing
/// shutdown marker file changes the result.
const MAX_RERUN_BYTES: u64 = 256 << 20;

/// Adds a finding if parts of the store are missing from the input. If the shutdown marker file is
/// missing, recovery is simulated again with that file added, and a second finding says whether the
/// result changes.
pub(super) fn report_missing_parts(
    broker: &dyn BrokerModel,
    store: &Store,
    options: &RecoveryOptions,
    outcome: &mut Outcome,
) -> Result<(), BadRequest> {
    let parts = broker.missing_paths(store);
    if parts.is_empty() {
        return Ok(());
    }
    let names: Vec<&str> = parts.iter().map(StorePath::as_str).collect();
    let names = facts! { parts = Fact::word(names.join(", ")) };
    let mut findings =
        vec![Finding::new(ids::PARTS_MISSING, Severity::Warning, None, names).limiting()];
    if let Some(stop) = broker
        .info()
        .stop_file
        .map(StorePath::new)
        .filter(|stop| parts.contains(stop))
    {
        let cut = |outcome: &Outcome| {
            let ledger = &outcome.ledger;
            let readable = ledger.cut_readable.bytes;
            readable.saturating_add(ledger.cut_unreadable.bytes)
        };
        let mut facts = facts! { path = &stop, cut = cut(outcome) };
        let is_large = outcome.ledger.total.bytes > MAX_RERUN_BYTES || outcome.has_many_files();
        let (id, severity) = if is_large {
            (ids::STOP_OPEN, Severity::Warning)
        } else {
            let mut with_stop = store.clone();
            with_stop.insert(stop.clone(), Rc::new(Vec::new()));
            // Pin the broker version, because the added marker file could change the version that
            // is inferred from the files.
            let options = RecoveryOptions {
                release: Some(outcome.broker.release_option(&outcome.broker.release)),
                ..options.clone()
            };
            let other = broker.simulate_startup(&with_stop, &options, false, &mut |_| {})?;
            let other = other.outcome;
            facts.insert("other".into(), cut(&other).into());
            match (other.end.kind == outcome.end.kind, cut(&other)) {
                (false, _) => (ids::STOP_ENDS, Severity::Warning),
                (true, same) if same == cut(outcome) => (ids::STOP_SAME, Severity::Info),
                (true, _) => (ids::STOP_DIFFERS, Severity::Warning),
            }
        };
        findings.push(Finding::new(id, severity, None, facts));
    }
    outcome.findings.splice(0..0, findings);
    Ok(())
}
