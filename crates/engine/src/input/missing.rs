//! Reports the parts of a store that are missing from the input, and how the verdict depends on
//! them.

use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::{BadRequest, BrokerModel, RecoveryOptions};
use storescope_model::facts;
use storescope_model::lab_action::SimulatedWriteOrFault;
use storescope_model::{Fact, Finding, Outcome, Scope, Severity, ids};

/// The size limit of a log for which recovery is simulated a second time, to see how a missing
/// shutdown marker file changes the result.
const MAX_RERUN_BYTES: u64 = 256 << 20;

/// Adds a finding if parts of the store are missing from the input. If the shutdown marker file is
/// missing, recovery is simulated again with that file added, and a second finding says whether the
/// result changes. On the broker's host nothing was left out, but a directory may be empty.
pub(crate) fn report_missing_parts(
    broker: &dyn BrokerModel,
    store: &Store,
    options: &RecoveryOptions,
    outcome: &mut Outcome,
) -> Result<(), BadRequest> {
    if let Some(host) = &store.host {
        let findings = &mut outcome.findings;
        findings.retain(|it| ![ids::PARTIAL_COPY, ids::PARTIAL_PERHAPS].contains(&it.id.as_str()));
        if host.misplaced.is_none() {
            findings.splice(0..0, broker.empty_directories(store, options));
        }
        return Ok(());
    }
    let marker = broker.info().stop_file.map(StorePath::new);
    let mut parts = broker.missing_paths(store);
    // A file that the user has deleted in the lab was not left out of the input.
    let is_deleted = |part: &StorePath| {
        let mut actions = options.actions.iter();
        actions.any(|it| matches!(it, SimulatedWriteOrFault::Delete { file } if file == part))
    };
    parts.retain(|part| {
        Some(part) != marker.as_ref() || !options.has_no_marker && !is_deleted(part)
    });
    if parts.is_empty() {
        return Ok(());
    }
    let names: Vec<&str> = parts.iter().map(StorePath::as_str).collect();
    let facts = facts! { parts = Fact::word(names.join(", ")) };
    let mut findings =
        vec![Finding::new(ids::PARTS_MISSING, Severity::Warning, None, facts).limiting()];
    if let Some(marker) = marker
        && parts.contains(&marker)
    {
        findings.push(missing_marker_finding(
            broker, store, options, outcome, &marker,
        )?);
    }
    outcome.findings.splice(0..0, findings);
    Ok(())
}

/// Reports how `outcome` changes if the shutdown `marker` file is added. For a large store, the
/// finding leaves that question open.
fn missing_marker_finding(
    broker: &dyn BrokerModel,
    store: &Store,
    options: &RecoveryOptions,
    outcome: &Outcome,
    marker: &StorePath,
) -> Result<Finding, BadRequest> {
    let mut facts = facts! { path = marker, cut = truncated_bytes(outcome) };
    if outcome.ledger.total.bytes > MAX_RERUN_BYTES || outcome.has_many_files() {
        return Ok(
            Finding::new(ids::STOP_OPEN, Severity::Warning, None, facts).about(Scope::file(marker))
        );
    }
    let mut with_marker = store.clone();
    with_marker.insert(marker.clone(), Rc::new(Vec::new()));
    let options = options.pinned_to_version_of(outcome);
    let with_state = false;
    let rerun = broker
        .simulate_startup(&with_marker, &options, with_state, &mut |_| {})?
        .outcome;
    facts.insert("other".into(), truncated_bytes(&rerun).into());
    let (id, severity) = if rerun.end.kind != outcome.end.kind {
        (ids::STOP_ENDS, Severity::Warning)
    } else if truncated_bytes(&rerun) == truncated_bytes(outcome) {
        (ids::STOP_SAME, Severity::Info)
    } else {
        (ids::STOP_DIFFERS, Severity::Warning)
    };
    Ok(Finding::new(id, severity, None, facts).about(Scope::file(marker)))
}

fn truncated_bytes(outcome: &Outcome) -> u64 {
    let ledger = &outcome.ledger;
    ledger
        .cut_readable
        .bytes
        .saturating_add(ledger.cut_unreadable.bytes)
}
