//! Tells which part of the store a finding is about.

use super::outcome::Outcome;
use crate::scope::partition_folder;
use crate::{Finding, Scope, unstated};
use std::borrow::Cow;
use storescope_bytes::store::StorePath;

/// Returns the scopes of a finding. The broker of another package may state none.
pub fn stated_scopes(finding: &Finding) -> Cow<'_, [Scope]> {
    if finding.scopes.is_empty() && finding.effect().is_none() {
        return unstated::scopes_of(finding).into();
    }
    finding.scopes.as_slice().into()
}

/// Returns the folder of the partition that a finding is about.
pub fn partition_of(outcome: &Outcome, finding: &Finding) -> Option<StorePath> {
    let scopes = stated_scopes(finding);
    let stated = scopes.iter().filter_map(|scope| match scope {
        Scope::Partition { log: path } | Scope::File { path } => Some(path),
        _ => None,
    });
    let mut paths = stated.chain(finding.place.as_ref().map(|place| &place.file));
    paths.find_map(|path| partition_at(outcome, path))
}

/// Returns the folder of the partition that `path` is in, or is.
pub fn partition_at(outcome: &Outcome, path: &StorePath) -> Option<StorePath> {
    partition_folder(path.as_str()).filter(|_| outcome.broker.has_partitions())
}
