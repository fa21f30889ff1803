//! Words the steps that follow the startup of a cluster that has lost a node for good.

use super::commands::{lower_min_in_sync, unclean_election};
use super::words::ClusterWords;
use crate::summary::{DescribedStep, step};
use std::collections::BTreeMap;
use storescope_advice::replicas::ClusterCause;
use storescope_language::keys;
use storescope_model::facts;
use storescope_model::versions::release::is_later_version;

impl ClusterWords<'_> {
    /// Returns false if a node is known to run an earlier version.
    fn runs_at_least(&self, version: &str) -> bool {
        let nodes = self.diagnosis.comparison.nodes.iter();
        let mut releases =
            nodes.filter_map(|node| node.report.release.as_ref()?.rsplit(' ').next());
        !releases.any(|release| is_later_version(version, release))
    }

    /// An unclean election loses nothing only if every copy that can win it is complete.
    pub(super) fn election_step(&self) -> Option<DescribedStep> {
        let gone = &self.diagnosis.comparison.gone;
        let key = if gone.stale.is_empty() && gone.possibly_stale.is_empty() {
            keys::CLUSTER_STEP_ELECT
        } else {
            keys::CLUSTER_STEP_ELECT_STALE
        };
        (!gone.waiting.is_empty() && self.diagnosis.has_equal_logs()).then(|| {
            let mut text = self.sentence(key, facts! { ids = self.gone_ids() });
            let has_tool = self.runs_at_least("2.4");
            if !has_tool {
                text = text.then(self.sentence(keys::CLUSTER_STEP_ELECT_WITHOUT_TOOL, facts! {}));
            }
            let problems = self.indexes_where(|problem| problem.cause == ClusterCause::NoLeader);
            step(
                text,
                problems,
                has_tool.then(|| unclean_election(&gone.waiting)),
            )
        })
    }

    /// The setting applies to a whole topic, so its partition with the fewest replicas decides.
    pub(super) fn step_to_accept_writes(&self) -> Option<DescribedStep> {
        let unwritable = &self.diagnosis.comparison.gone.unwritable;
        let mut by_topic: BTreeMap<&str, usize> = BTreeMap::new();
        for (name, remaining) in unwritable {
            let (topic, _) = name.rsplit_once('-')?;
            let fewest = by_topic.entry(topic).or_insert(*remaining);
            *fewest = (*fewest).min(*remaining);
        }
        (!unwritable.is_empty()).then(|| {
            let facts = facts! { ids = self.gone_ids() };
            // Earlier versions of the tool change a topic only through ZooKeeper.
            let has_tool = self.runs_at_least("2.5");
            let topics = by_topic.into_iter().filter(|_| has_tool);
            step(
                self.sentence(keys::CLUSTER_STEP_ACCEPT_WRITES, facts),
                self.indexes_where(|problem| problem.cause == ClusterCause::TooFewReplicas),
                topics.map(|(topic, replicas)| lower_min_in_sync(topic, replicas)),
            )
        })
    }

    /// Says what producers must send again because only the node that is gone may have had it.
    pub(super) fn steps_for_stale_logs(&self) -> Vec<DescribedStep> {
        let comparison = self.diagnosis.comparison;
        // After a crash, the step for the producers already covers the one commit log.
        if !comparison.has_partitions && comparison.resend_from_ms.is_some() {
            return Vec::new();
        }
        let gone = &comparison.gone;
        let known = self.indexes_where(|problem| problem.cause == ClusterCause::StaleSurvivors);
        let kinds = [
            (&gone.stale, keys::CLUSTER_STEP_RESEND_STALE, known),
            (
                &gone.possibly_stale,
                keys::CLUSTER_STEP_RESEND_POSSIBLY_STALE,
                Vec::new(),
            ),
        ];
        let kinds = kinds.into_iter().filter(|(logs, ..)| !logs.is_empty());
        let steps = kinds.map(|(logs, key, problems)| {
            let logs = self.list(logs.iter().map(String::as_str));
            let mut facts = facts! { ids = self.gone_ids(), logs = logs };
            if let Some(time) = gone.stale_from_ms {
                facts.extend(facts! { time = time });
            }
            step(self.sentence(key, facts), problems, [])
        });
        steps.collect()
    }
}
