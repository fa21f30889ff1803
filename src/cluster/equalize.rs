//! Stages the changes that make the copies of every log equal. Nothing is written here.
//!
//! 1. Each copy gets the entries that any other has.
//! 2. Where none has them, one node applies the repair of an only copy.
//! 3. The others get the result, so that all have the same fillers and markers.
//! 4. Each node chooses its own repair for everything else.

use super::compare::comparison_of;
use super::history::Base;
use super::patches::{Damage, LogPlan};
use super::peer::{Detail, Peer, Reply, Request, Result, ask_each, garbled};
use super::survey::{SharedLog, Survey};
use super::wiped_quorum::WipedQuorum;
use crate::contents::replicas::ReplicaComparison;
use crate::contents::rows::Explanation;
use crate::decode::num::u64_of;
use crate::facts;
use crate::model::{Fact, Progress};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// A cluster that has been compared, and can be repaired.
pub struct Equalizer {
    survey: Survey,
    /// The nodes that may still get entries from another after the repair.
    fetching: BTreeSet<usize>,
}

impl Equalizer {
    /// Compares the nodes.
    pub fn compare(
        peers: &mut [&mut dyn Peer],
        detail: Detail,
    ) -> Result<(Self, ReplicaComparison)> {
        let survey = Survey::take(peers, |_| detail)?;
        let comparison = comparison_of(&survey)?;
        let may_fetch = |node: &usize| survey.logs_of(*node).any(|log| !log.is_closed);
        let mut fetching: BTreeSet<_> = (0..survey.nodes.len()).filter(may_fetch).collect();
        fetching.extend(comparison.logs.iter().flat_map(|log| &log.repair.fetching));
        Ok((Self { survey, fetching }, comparison))
    }

    /// Stages the changes on every node. The comparison must have shown no obstacle.
    pub fn stage(
        &self,
        peers: &mut [&mut dyn Peer],
        progress: &mut dyn FnMut(Progress),
    ) -> Result<()> {
        let with_metadata = match WipedQuorum::find(&self.survey).map(|quorum| quorum.copy) {
            Some(Ok(copy)) => Some(copy.stage(peers)?),
            Some(Err(_obstacle)) => return Err(garbled(&self.survey.names.join(", "))),
            None => None,
        };
        let copied = copy_and_check(
            peers,
            with_metadata.as_ref().unwrap_or(&self.survey),
            (&BTreeMap::new(), Damage::Keep),
            progress,
        )?;
        let repairers = repair_on_one_node(peers, &copied)?;
        if !repairers.is_empty() || copied.logs.iter().any(SharedLog::has_damaged_replica) {
            let repaired = Survey::take(peers, |_| Detail::Startup)?;
            copy_and_check(peers, &repaired, (&repairers, Damage::Remove), progress)?;
        }
        ask_each(peers, |node| {
            let shared = copied
                .logs_of(node)
                .filter(|log| log.is_replicated() || !log.is_closed);
            Some(Request::Plan(
                shared.map(|log| log.name.clone()).collect(),
                self.detail_for(node),
            ))
        })?;
        Ok(())
    }

    /// Compares the nodes after the repair, with each one's remaining problems.
    pub fn verify(&self, peers: &mut [&mut dyn Peer]) -> Result<ReplicaComparison> {
        comparison_of(&Survey::take(peers, |node| self.detail_for(node))?)
    }

    fn detail_for(&self, node: usize) -> Detail {
        if self.fetching.contains(&node) {
            Detail::Problems
        } else {
            Detail::ProblemsOfEqualCopy
        }
    }
}

/// The node that has repaired each log, and what to do with the remaining damage.
type Pass<'p> = (&'p BTreeMap<String, usize>, Damage);

fn plans<'s>(survey: &'s Survey, (repairers, damage): Pass<'_>) -> Vec<(&'s str, LogPlan)> {
    let logs = survey.logs.iter().filter(|log| log.is_replicated());
    let plans = logs.map(|log| {
        let base = repairers
            .get(&log.name)
            .copied()
            .map_or(Base::Newest, Base::Repaired);
        (log.name.as_str(), LogPlan::of(log, base, damage))
    });
    plans.collect()
}

/// Copies the entries, and returns the survey of the result. Each node has then read what it has
/// received, so equal digests show that the entries are intact and in their places.
fn copy_and_check(
    peers: &mut [&mut dyn Peer],
    survey: &Survey,
    pass: Pass<'_>,
    progress: &mut dyn FnMut(Progress),
) -> Result<Survey> {
    let unequal = |log: &str, node: &str| {
        Explanation::new(
            "unequal",
            facts! { node = Fact::path(node), log = Fact::path(log) },
        )
    };
    let planned = plans(survey, pass);
    if let Some((log, refusal)) = planned
        .iter()
        .find_map(|(log, plan)| Some((log, plan.result.refusal?)))
    {
        return Err(unequal(log, survey.name(refusal.node())));
    }
    let promised: BTreeMap<_, _> = planned
        .iter()
        .map(|(log, plan)| ((*log, plan.id.clone()), plan.end))
        .collect();
    copy(peers, planned, progress)?;
    let result = Survey::take(peers, |_| Detail::Entries)?;
    for (log, plan) in plans(&result, (pass.0, Damage::Keep)) {
        if let Some(node) = plan.changes.into_keys().next() {
            return Err(unequal(log, survey.name(node)));
        }
        // The copies are equal, so a wrong end is that of all nodes.
        if promised
            .get(&(log, plan.id))
            .is_some_and(|end| *end != plan.end)
        {
            return Err(unequal(log, &survey.names.join(", ")));
        }
    }
    Ok(result)
}

/// The ranges that one node sends to some others, and their size.
#[derive(Default)]
struct Route {
    ranges: Vec<(String, Range<i64>)>,
    bytes: u64,
}

/// Moves the entries and stages the patches. A node sends a range once, however many need it.
pub(super) fn copy(
    peers: &mut [&mut dyn Peer],
    plans: Vec<(&str, LogPlan)>,
    progress: &mut dyn FnMut(Progress),
) -> Result<()> {
    let mut routes: BTreeMap<(usize, Vec<usize>), Route> = BTreeMap::new();
    let mut changes: BTreeMap<usize, BTreeMap<_, _>> = BTreeMap::new();
    let mut state = Progress { bytes: 0, of: 0 };
    for (log, plan) in plans {
        for transfer in plan.transfers.into_values() {
            let run = transfer.run;
            let route = routes
                .entry((transfer.source, transfer.targets))
                .or_default();
            route.ranges.push((log.to_owned(), run.offset..run.end));
            route.bytes = route.bytes.saturating_add(run.bytes);
            state.of = state.of.saturating_add(run.bytes);
        }
        for (node, patches) in plan.changes {
            changes
                .entry(node)
                .or_default()
                .insert(log.to_owned(), patches);
        }
    }
    for ((source, targets), mut route) in routes {
        while route.bytes > 0
            && let Some(donor) = peers.get_mut(source)
        {
            donor.send(Request::Donate(std::mem::take(&mut route.ranges)))?;
            let entries = match donor.receive()? {
                Reply::Entries(entries)
                    if (1..=route.bytes).contains(&u64_of(entries.bytes.len())) =>
                {
                    entries
                }
                _ => return Err(garbled(donor.name())),
            };
            ask_each(peers, |node| {
                targets
                    .contains(&node)
                    .then(|| Request::Accept(entries.clone()))
            })?;
            let length = u64_of(entries.bytes.len());
            route.bytes = route.bytes.saturating_sub(length);
            state.bytes = state.bytes.saturating_add(length);
            progress(state);
        }
    }
    ask_each(peers, |node| changes.remove(&node).map(Request::Patch)).map(drop)
}

/// Lets one node repair each log that needs it: the one whose damaged bytes give the most messages
/// back. Returns those nodes.
fn repair_on_one_node(
    peers: &mut [&mut dyn Peer],
    survey: &Survey,
) -> Result<BTreeMap<String, usize>> {
    let proposals = ask_each(peers, |node| {
        let may_repair = |log: &&SharedLog| {
            let end = log.copies.iter().map(|copy| copy.log.end()).max();
            // A partition can lack a transaction's marker without any damage.
            log.is_closed
                && log.is_replicated()
                && log.copies.iter().any(|copy| {
                    copy.node == node
                        && Some(copy.log.end()) == end
                        && (!copy.log.info.needs_overlap
                            || copy.log.is_damaged()
                            || copy.log.runs.iter().any(|run| run.is_suspect))
                })
        };
        let logs = survey.logs_of(node).filter(may_repair);
        let logs: BTreeSet<_> = logs.map(|log| log.name.clone()).collect();
        (!logs.is_empty()).then_some(Request::Propose(logs))
    })?;
    let mut offers = Vec::new();
    for (node, reply) in proposals {
        let Reply::Proposal(logs) = reply else {
            return Err(garbled(survey.name(node)));
        };
        offers.extend(
            logs.into_iter()
                .map(|(log, restored)| (restored, log, node)),
        );
    }
    offers.sort();
    let repairers: BTreeMap<_, _> = offers
        .into_iter()
        .map(|(_, log, node)| (log, node))
        .collect();
    ask_each(peers, |node| {
        let own = repairers.iter().filter(|(_, repairer)| **repairer == node);
        let logs: BTreeSet<_> = own.map(|(log, _)| log.clone()).collect();
        (!logs.is_empty()).then_some(Request::Repair(logs))
    })?;
    Ok(repairers)
}
