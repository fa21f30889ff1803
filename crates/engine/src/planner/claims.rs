//! Judges the claims by the findings, and checks those that are the same for every broker.

use super::basis::Assessed;
use crate::cluster::{self, Node};
use std::iter::once;
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::advisor::StartupImpact;
use storescope_model::contents::replicas::{ComparedLog, ReplicaComparison, ReplicaFix};
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::result::basis::Basis;
use storescope_model::result::claim::{Claim, ClaimSubject, contradiction};
use storescope_model::result::finding_scope::partition_of;
use storescope_model::result::outcome::EndKind;
use storescope_model::{Fact, Finding, Outcome, Progress, Severity, ids};

/// The index of the assessed node in a comparison.
const THIS_NODE: usize = 0;

/// Returns the broker's claims with the differences that its findings show.
pub(super) fn judged_claims(outcome: &Outcome, impact: &StartupImpact) -> Vec<Claim> {
    let mut claims = impact.claims.clone();
    let open = impact.findings.iter().filter(|it| it.is_serious());
    let open = open.map(|finding| (finding, is_explained_by_truncation(outcome, finding)));
    let history = outcome
        .findings
        .iter()
        .chain(&impact.history)
        .filter(|it| it.history);
    let resolved = impact.resolved.iter().filter(|it| it.is_serious());
    for (finding, is_explained) in open.chain(history.chain(resolved).map(|it| (it, true))) {
        let subject = ids::subject(&finding.id);
        if let Some(claim) = claims.iter_mut().find(|it| Some(it.subject) == subject) {
            claim.add_difference(finding, is_explained);
        }
    }
    claims
}

/// Returns true if a finding is about committed offsets in a log whose intact messages the startup
/// truncates. The losses account for those.
fn is_explained_by_truncation(outcome: &Outcome, finding: &Finding) -> bool {
    let truncated = match partition_of(outcome, finding) {
        Some(folder) => {
            let log = outcome
                .partitions
                .iter()
                .find(|it| it.name == folder.as_str());
            log.map_or(0, |log| log.cut_readable.bytes)
        }
        None => outcome.ledger.cut_readable.bytes,
    };
    finding.is(FindingRole::FollowsLoss) && truncated > 0
}

/// Returns the claim that the broker starts again after a crash. `end` is the end of that startup,
/// if it was simulated.
pub(super) fn second_startup_claim(end: Option<EndKind>) -> Claim {
    let fails = matches!(end, Some(EndKind::Refused | EndKind::Hangs));
    let finding = Finding::new(
        ids::SECOND_STARTUP_FAILS,
        Severity::Warning,
        None,
        facts! {},
    );
    let starts = end == Some(EndKind::Started);
    Claim::new(
        ClaimSubject::SecondStartup,
        starts,
        fails.then_some(&finding),
    )
}

/// Returns the claim that the last startup in the broker's log did not fail for a lasting reason.
fn broker_log_claim(findings: &[Finding]) -> Claim {
    let has = |id| findings.iter().any(|finding| finding.id == id);
    if has(ids::LAST_STARTUP_CHECKED) {
        return Claim::explained(ClaimSubject::BrokerLog);
    }
    let mut failures = vec![
        ids::DISK_FULL_IN_LOG,
        ids::LAST_RUN_FAILED,
        ids::LAST_STARTUP_FAILED,
        ids::LAST_STARTUP_UNEXPLAINED,
    ];
    failures.extend(ids::with_role(FindingRole::RebuiltByScript));
    let failure = contradiction(findings, &failures);
    Claim::new(
        ClaimSubject::BrokerLog,
        has(ids::LAST_STARTUP_COMPLETED),
        failure,
    )
}

impl Assessed<'_> {
    /// Returns the claims about the version, the features in use, the log and the other nodes.
    pub(crate) fn shared_claims(
        &self,
        basis: &Basis,
        progress: &mut dyn FnMut(Progress),
    ) -> Vec<Claim> {
        let outcome = &self.recovery.outcome;
        let is_simulated = outcome.limits().next().is_none();
        let is_version_known = !basis.version.is_decisive;
        let prerequisites = self.plans.iter().flat_map(|plan| &plan.prerequisite);
        let version_conflict = prerequisites
            .map(|prerequisite| &prerequisite.finding)
            .find(|finding| finding.has_cure(Cure::OtherVersion));
        vec![
            Claim::new(ClaimSubject::Version, is_version_known, version_conflict),
            Claim::new(ClaimSubject::Features, is_simulated, None),
            broker_log_claim(&outcome.findings),
            self.other_nodes_claim(progress),
        ]
    }

    /// Compares this node with the others as `replicas` does. The claim is unchecked if none was
    /// given, or if they cannot be compared.
    fn other_nodes_claim(&self, progress: &mut dyn FnMut(Progress)) -> Claim {
        let subject = ClaimSubject::OtherNodes;
        if self.store.replicas.is_empty() {
            return Claim::new(subject, false, None);
        }
        let own = self.options.pinned_to_version_of(&self.recovery.outcome);
        // This node's settings name its id and role, which the others do not share.
        let other = RecoveryOptions {
            release: own.release.clone(),
            ..RecoveryOptions::default()
        };
        let stores = once((self.store, &own));
        let stores = stores.chain(self.store.replicas.iter().map(|store| (store, &other)));
        let nodes = stores.map(|(store, options)| Node {
            name: store.name().to_owned(),
            store: store.clone(),
            request: options.for_trial(),
        });
        let Ok(comparison) = cluster::compare(&nodes.collect::<Vec<_>>(), progress) else {
            return Claim::new(subject, false, None);
        };
        match difference_finding(&comparison) {
            None if comparison.differing_logs().next().is_some() => Claim::explained(subject),
            finding => Claim::new(subject, true, finding.as_ref()),
        }
    }
}

/// Reports the most serious way in which this node differs from the others. A slave that only lags
/// behind its configured master gets no finding, and neither does that master.
fn difference_finding(comparison: &ReplicaComparison) -> Option<Finding> {
    let warning = |id, facts| Finding::new(id, Severity::Warning, None, facts);
    if let Some(offset) = comparison.metadata_forks_at {
        return Some(warning(ids::NODES_FORKED, facts! { offset = offset }));
    }
    let report = |id, applies: &dyn Fn(&ComparedLog, ReplicaFix) -> bool| {
        let own_fix = |log: &ComparedLog| Some(log.nodes.get(THIS_NODE)?.fix);
        let logs = comparison.differing_logs();
        let logs = logs.filter(|log| own_fix(log).is_some_and(|fix| applies(log, fix)));
        let first = logs.clone().min_by_key(|log| log.name.starts_with("__"))?;
        Some(warning(
            id,
            facts! { path = Fact::path(&first.name), n = logs.count() },
        ))
    };
    let is_master = |log: &ComparedLog| log.nodes.get(THIS_NODE).is_some_and(|own| own.master);
    let lacks_messages = |log: &ComparedLog| !log.best.contains(&THIS_NODE);
    report(ids::NODE_DIVERGED, &|log, fix| {
        let mut nodes = log.nodes.iter();
        fix == ReplicaFix::Replace || nodes.any(|node| node.fix == ReplicaFix::Unknown)
    })
    .or_else(|| {
        report(ids::NODE_BEHIND, &|log, _| {
            lacks_messages(log) && (log.elected || is_master(log))
        })
    })
    .or_else(|| {
        report(ids::NODE_AHEAD, &|log, _| {
            log.leader == THIS_NODE && !lacks_messages(log) && log.elected
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::result::claim::ClaimState::{Broken, Holds, Unchecked};

    #[test]
    fn a_second_startup_holds_only_if_it_was_simulated_and_completes() {
        use EndKind::{Hangs, Refused, Started, Unreadable};
        let ends = [Started, Refused, Hangs, Unreadable].map(Some);
        let states = ends.map(|end| second_startup_claim(end).state);
        assert_eq!(states, [Holds, Broken, Broken, Unchecked]);
        assert_eq!(second_startup_claim(None).state, Unchecked);
    }
}
