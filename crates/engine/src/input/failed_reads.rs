//! Turns the failed reads of a store into findings that limit the result.

use super::{SUPPORTED, server_log};
use storescope_bytes::store::{Store, StorePath};
use storescope_model::facts;
use storescope_model::result::outcome::{EndKind, StartupEnd};
use storescope_model::{Fact, Finding, Outcome, Severity, ids};

/// A failed disk can make thousands of files unreadable, so only this many further files are named.
const MAX_OTHER_NAMES: usize = 10;

/// Returns limiting findings for all reads of the store and its replicas that have failed since
/// they were opened. The first finding gives one file with the offset and the cause. A second one
/// names any other files.
pub fn failed_read_findings(store: &Store) -> Vec<Finding> {
    let stores = std::iter::once(store).chain(store.replicas.iter().chain(&*store.older_copies));
    let failures: Vec<_> = stores
        .flat_map(|store| store.failed_reads.by_file())
        .collect();
    let Some(((path, error), others)) = failures.split_first() else {
        return Vec::new();
    };
    let limit = |id, facts| Finding::new(id, Severity::Warning, None, facts).limiting();
    let facts = facts! { path = path, at = error.offset, why = error.why.clone() };
    let mut findings = vec![limit(ids::READ_FAILED, facts)];
    if !others.is_empty() {
        let names = others.iter().take(MAX_OTHER_NAMES);
        let names: Vec<&str> = names.map(|(path, _)| path.as_str()).collect();
        let facts = facts! { count = others.len(), paths = Fact::path(names.join(", ")) };
        findings.push(limit(ids::READ_FAILED_MORE, facts));
    }
    findings
}

/// Puts the store's current [`failed_read_findings`] at the front of `findings`, in place of any
/// earlier ones.
pub(crate) fn add_failed_read_findings(store: &Store, findings: &mut Vec<Finding>) {
    let current = failed_read_findings(store);
    if !current.is_empty() {
        findings.retain(|finding| {
            ![ids::READ_FAILED, ids::READ_FAILED_MORE].contains(&finding.id.as_str())
        });
        findings.splice(0..0, current);
    }
}

/// Limits the outcome of a startup if a read has failed. A prediction that the broker fails is
/// withdrawn, because the simulation may have taken the unreadable file for an absent or corrupt
/// one.
pub(crate) fn limit_outcome(store: &Store, outcome: &mut Outcome) {
    add_failed_read_findings(store, &mut outcome.findings);
    let mut failures = store.failed_reads.by_file().into_iter();
    if outcome.end.fails()
        && outcome.end.unread.is_none()
        && let Some((_, error)) = failures.find(|(path, _)| !is_server_log(path))
    {
        outcome.end = StartupEnd {
            kind: EndKind::Unreadable,
            unread: Some(error),
            ..StartupEnd::started()
        };
    }
}

/// Returns true for a file of a broker's own log, which has no effect on startup.
fn is_server_log(path: &StorePath) -> bool {
    let mut brokers = SUPPORTED.0.iter();
    brokers.any(|broker| server_log::is_log_file(path.name(), broker.server_log_file_name()))
}
