//! Repairs one store by copying the entries that it lacks from other nodes, or from a second copy
//! on this node. It gives up none of its own, so a node with another history is never a source.

use super::equalize::copy;
use super::history::Base;
use super::identity::{first_conflict, group_of};
use super::local::LocalLogs;
use super::patches::{Damage, LogPlan};
use super::peer::{self, Detail, InProcess, as_peers};
use super::survey::Survey;
use crate::input;
use std::collections::BTreeSet;
use std::iter::once;
use storescope_bytes::store::{ReadError, Store};
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_model::ids;
use storescope_model::result::plan::{FROM_REPLICA, Repair};
use storescope_view::compare::nodes::explain_why_not_comparable;

const THIS_NODE: usize = 0;

/// Returns the repair that fills the gaps of `store` from its replicas, or `None` if they have
/// nothing that fits.
pub(crate) fn plan_repair_from_replicas(
    store: &Store,
    options: &RecoveryOptions,
) -> Result<Option<Repair>, ReadError> {
    let Some(salvager) = input::model_for(store, options).salvager() else {
        return Ok(None);
    };
    let local_copies = salvager.local_copies(store);
    let mut stores: Vec<_> = once(store).chain(&local_copies).collect();
    let first_replica = stores.len();
    for replica in store.replicas.iter() {
        // A node of another broker group or cluster is not a replica.
        if first_conflict(&group_of(store)?, &group_of(replica)?).is_none() {
            stores.push(replica);
        }
    }
    if stores.len() == 1 {
        return Ok(None);
    }
    let read = |store| LocalLogs::read(store, options, &BTreeSet::new(), &mut drop);
    let mut nodes = stores
        .into_iter()
        .map(read)
        .collect::<Result<Vec<_>, _>>()?;
    let mut repair = stage(&mut nodes, first_replica).map_err(|why| {
        ReadError::of_file(
            store.name(),
            explain_why_not_comparable(&why, Language::English),
        )
    })?;
    if let Some(this) = nodes.get(THIS_NODE) {
        repair.edits = this.edits()?.into_edits()?;
    }
    Ok((!repair.edits.is_empty()).then_some(repair))
}

/// Stages the copies on this node, and returns the repair without its edits.
fn stage(nodes: &mut [LocalLogs], first_replica: usize) -> peer::Result<Repair> {
    let peers = nodes.iter_mut().map(|node| {
        let name = node.store.name().to_owned();
        InProcess::new(&name, |request| node.answer(request))
    });
    let mut peers: Vec<_> = peers.collect();
    let peers = &mut as_peers(&mut peers);
    let survey = Survey::take(peers, &BTreeSet::new(), |_| Detail::Entries)?;
    let mut repair = Repair::new(ids::REPAIR_FROM_LOCAL_COPY, Vec::new());
    let mut plans = Vec::new();
    for log in &survey.logs {
        if log
            .copies
            .iter()
            .any(|copy| copy.node == THIS_NODE && copy.log.first_file.is_some())
        {
            plans.push((
                log.name.as_str(),
                LogPlan::of(log, Base::Only(THIS_NODE), Damage::Keep),
            ));
        }
    }
    for transfer in plans.iter().flat_map(|(_, plan)| plan.transfers.values()) {
        repair.restores = repair.restores.saturating_add(transfer.run.messages);
        if transfer.source >= first_replica {
            FROM_REPLICA.clone_into(&mut repair.id);
        }
    }
    copy(peers, plans, &mut drop)?;
    Ok(repair)
}
