//! Stages the changes that make the copies of every log equal. Nothing is written here.
//!
//! 1. Each copy gets the entries that any other has.
//! 2. Where none has them, one node lists them, and applies the repair of an only copy.
//! 3. The others get the result, so that all have the same fillers and markers.
//! 4. Each node chooses its own repair for everything else.
//!
//! A log whose copies cannot be made equal stays as it is on every node.

use super::compare::comparison_of;
use super::history::Base;
use super::lists::{self, Listed};
use super::patches::{Damage, LogPlan};
use super::peer::{Detail, Peer, Reply, Request, Result, ask_each, garbled};
use super::survey::{SharedLog, Survey};
use super::wiped_quorum::WipedQuorum;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_bytes::decode::num::u64_of;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;
use storescope_model::{Fact, Progress};

/// A cluster that has been compared, and can be repaired.
pub struct Equalizer {
    survey: Survey,
    /// The nodes that may still get entries from another after the repair.
    fetching: BTreeSet<usize>,
    /// The logs whose copies cannot be made equal.
    refused: BTreeSet<String>,
}

impl Equalizer {
    /// Compares the nodes.
    pub fn compare(
        peers: &mut [&mut dyn Peer],
        detail: Detail,
    ) -> Result<(Self, ReplicaComparison)> {
        Self::compare_remaining(peers, &BTreeSet::new(), detail)
    }

    /// Like [`Self::compare`], if the nodes with the IDs in `gone` will never return.
    pub fn compare_remaining(
        peers: &mut [&mut dyn Peer],
        gone: &BTreeSet<String>,
        detail: Detail,
    ) -> Result<(Self, ReplicaComparison)> {
        let survey = Survey::take(peers, gone, |_| detail)?;
        let comparison = comparison_of(&survey)?;
        let may_fetch = |node: &usize| survey.logs_of(*node).any(|log| !log.is_closed);
        let mut fetching: BTreeSet<_> = (0..survey.nodes.len()).filter(may_fetch).collect();
        fetching.extend(comparison.logs.iter().flat_map(|log| &log.repair.fetching));
        let refused = comparison
            .logs
            .iter()
            .filter(|log| log.repair.refusal.is_some());
        let equalizer = Self {
            survey,
            fetching,
            refused: refused.map(|log| log.name.clone()).collect(),
        };
        Ok((equalizer, comparison))
    }

    /// Stages the changes on every node. The comparison must have shown no obstacle. `collect`
    /// receives what stays lost.
    pub fn stage(
        &self,
        peers: &mut [&mut dyn Peer],
        collect: &mut dyn FnMut(Listed),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<()> {
        let gone = &self.survey.gone;
        let with_metadata = match WipedQuorum::find(&self.survey) {
            Some(WipedQuorum { voters, copy, .. }) => {
                let copy = copy.map_err(|_obstacle| garbled(&self.survey.names.join(", ")))?;
                Some(copy.stage(peers, &voters, gone)?)
            }
            None => None,
        };
        let first_pass = Pass {
            repairers: &BTreeMap::new(),
            damage: Damage::Keep,
            refused: &self.refused,
            has_exports: false,
        };
        let survey = with_metadata.as_ref().unwrap_or(&self.survey);
        let copied = copy_and_check(peers, survey, first_pass, progress)?;
        let repairers = choose_repairers(peers, &copied, &self.refused)?;
        let mut has_exports = false;
        let collect = &mut |entry| {
            has_exports |= matches!(entry, Listed::Export(_));
            collect(entry);
        };
        list_and_repair(peers, &copied, &repairers, &self.refused, collect)?;
        if !repairers.is_empty() || first_pass.logs(&copied).any(SharedLog::has_damaged_replica) {
            let repaired = Survey::take(peers, gone, |_| Detail::Startup)?;
            let second_pass = Pass {
                repairers: &repairers,
                damage: Damage::Remove,
                has_exports,
                ..first_pass
            };
            copy_and_check(peers, &repaired, second_pass, progress)?;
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
        let detail = |node| self.detail_for(node);
        comparison_of(&Survey::take(peers, &self.survey.gone, detail)?)
    }

    fn detail_for(&self, node: usize) -> Detail {
        if self.survey.nodes.len() == 1 {
            Detail::ProblemsOfOnlyCopy
        } else if self.fetching.contains(&node) {
            Detail::Problems
        } else {
            Detail::ProblemsOfEqualCopy
        }
    }
}

/// One round of copying.
#[derive(Clone, Copy)]
struct Pass<'p> {
    /// The node that has repaired each log.
    repairers: &'p BTreeMap<String, usize>,
    damage: Damage,
    refused: &'p BTreeSet<String>,
    /// True if the lists already have the intact messages that the repair truncates.
    has_exports: bool,
}

impl Pass<'_> {
    fn logs(self, survey: &Survey) -> impl Iterator<Item = &SharedLog> {
        let logs = survey.logs.iter();
        logs.filter(move |log| log.is_replicated() && !self.refused.contains(&log.name))
    }

    fn plans(self, survey: &Survey) -> Vec<(&str, LogPlan)> {
        let plans = self.logs(survey).map(|log| {
            let repairer = self.repairers.get(&log.name).copied();
            let base = repairer.map_or(Base::Newest, Base::Repaired);
            let mut plan = LogPlan::of(log, base, self.damage);
            // The repair ends DLedger's log at its hole, so the other copies look like forks.
            if self.has_exports && log.is_dledger {
                plan.changes.values_mut().for_each(|it| it.exports.clear());
            }
            (log.name.as_str(), plan)
        });
        plans.collect()
    }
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
    let mut planned = pass.plans(survey);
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
    if pass.damage == Damage::Keep {
        planned
            .iter_mut()
            .for_each(|(_, plan)| plan.export_old_forks());
    }
    copy(peers, planned, progress)?;
    let result = Survey::take(peers, &survey.gone, |_| Detail::Entries)?;
    let damage = Damage::Keep;
    for (log, plan) in (Pass { damage, ..pass }).plans(&result) {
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

/// Chooses one node to repair each log that needs it: the one whose damaged bytes give the most
/// messages back.
fn choose_repairers(
    peers: &mut [&mut dyn Peer],
    survey: &Survey,
    refused: &BTreeSet<String>,
) -> Result<BTreeMap<String, usize>> {
    let proposals = ask_each(peers, |node| {
        let may_repair = |log: &&SharedLog| {
            let end = log.copies.iter().map(|copy| copy.log.end()).max();
            // A partition can lack a transaction's marker without any damage.
            log.is_closed
                && log.is_replicated()
                && !refused.contains(&log.name)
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
    Ok(offers
        .into_iter()
        .map(|(_, log, node)| (log, node))
        .collect())
}

/// Lets one node list what each log has lost, and then the `repairers` put fillers over that. A log
/// that a further node may complete is not listed.
fn list_and_repair(
    peers: &mut [&mut dyn Peer],
    survey: &Survey,
    repairers: &BTreeMap<String, usize>,
    refused: &BTreeSet<String>,
    collect: &mut dyn FnMut(Listed),
) -> Result<()> {
    let lister = |log: &SharedLog| {
        let longest = log
            .copies
            .iter()
            .rev()
            .max_by_key(|copy| (copy.may_lead, copy.log.end()));
        let is_final =
            log.is_closed && !refused.contains(&log.name) && !log.has(|info| info.is_metadata);
        let node = repairers
            .get(&log.name)
            .copied()
            .or(longest.map(|copy| copy.node));
        node.filter(|_| is_final)
    };
    let asked = ask_each(peers, |node| {
        let listed = survey.logs_of(node).filter(|log| lister(log) == Some(node));
        let listed: BTreeSet<_> = listed.map(|log| log.name.clone()).collect();
        let repaired = listed
            .iter()
            .filter(|log| repairers.contains_key(*log))
            .cloned()
            .collect();
        (!listed.is_empty()).then_some(Request::Repair { listed, repaired })
    })?;
    for (node, _) in asked {
        if let Some(peer) = peers.get_mut(node) {
            lists::fetch(*peer, collect)?;
        }
    }
    Ok(())
}
