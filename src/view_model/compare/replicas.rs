//! Describes a comparison of replicas: which node should lead, and what to do with the others.

use crate::contents::replicas::{ComparedLog, ReplicaComparison, ReplicaFix, ReplicaLogStatus};
use crate::facts;
use crate::language::{Language, Sentence};
use crate::recovery::result::advice::AdvisedAction;
use crate::recovery::{Fact, Facts};
use crate::view_model::Tone;
use std::collections::{BTreeMap, BTreeSet};

/// The advice for a group of replicas.
#[derive(Clone, Debug, PartialEq)]
pub struct ReplicaAdvice {
    pub action: AdvisedAction,
    pub tone: Tone,
    pub headline: Sentence,
    /// What to do, in this order.
    pub steps: Vec<Sentence>,
    /// The index of the node that should become the leader. `None` unless all logs that differ
    /// between the replicas have the same best leader.
    pub leader: Option<usize>,
}

/// The maximum number of logs that one step of the advice lists by name. The rest are only counted.
const MAX_NAMED_LOGS: usize = 5;

struct AdviceWriter<'c> {
    comparison: &'c ReplicaComparison,
    language: Language,
}

/// Returns the advice for a comparison.
pub fn replica_advice(comparison: &ReplicaComparison, language: Language) -> ReplicaAdvice {
    let writer = AdviceWriter {
        comparison,
        language,
    };
    let logs = comparison.differing_logs();
    if comparison.is_unconfirmed && logs.clone().any(|log| log.diverges_at.is_some()) {
        return ReplicaAdvice {
            action: AdvisedAction::Unknown,
            tone: Tone::Warn,
            headline: language.sentence("replicas.unrelated", &facts! {}),
            steps: vec![writer.broker_sentence("replicas.confirm", &facts! {})],
            leader: None,
        };
    }
    let copies = logs.clone().flat_map(|log| &log.nodes);
    let leaders: BTreeSet<usize> = logs.clone().map(|log| log.leader).collect();
    let leader = leaders.first().copied().filter(|_| leaders.len() == 1);
    let must_appoint = logs
        .clone()
        .any(|log| !log.elected && log.nodes.get(log.leader).is_some_and(|copy| !copy.master));
    let is_hidden_loss = |copy: &ReplicaLogStatus| {
        copy.fix != ReplicaFix::None && (copy.damaged > 0 || copy.forked > 0)
    };
    let action = match copies.clone().map(|copy| copy.fix).max() {
        Some(ReplicaFix::Repair) => AdvisedAction::Repair,
        Some(ReplicaFix::Replace) => AdvisedAction::Restore,
        _ if comparison.nodes.iter().any(|node| !node.starts) => AdvisedAction::Unknown,
        _ if comparison.has_unexplained_difference() => AdvisedAction::Unknown,
        _ if must_appoint => AdvisedAction::Configure,
        _ => AdvisedAction::Start,
    };
    let is_complete = logs.clone().all(|log| log.best.contains(&log.leader));
    let key = match (leaders.len(), is_complete) {
        (0, _) if comparison.has_unexplained_difference() => "replicas.not-equal",
        (0, _) => "replicas.same",
        (1, true) => "replicas.leader",
        (1, false) => "replicas.leader-incomplete",
        _ => "replicas.leaders",
    };
    let tone = match action {
        AdvisedAction::Start if leaders.is_empty() => Tone::Verified,
        AdvisedAction::Start if !copies.clone().any(is_hidden_loss) => Tone::Trusted,
        AdvisedAction::Start | AdvisedAction::Configure | AdvisedAction::Unknown => Tone::Warn,
        AdvisedAction::Repair | AdvisedAction::Restore => Tone::Lost,
    };
    let headline = language.sentence(
        key,
        &facts! { leader = writer.node_name(leader.unwrap_or(0)), nodes = comparison.nodes.len() },
    );
    ReplicaAdvice {
        action,
        tone,
        headline,
        steps: writer.advice_steps(),
        leader,
    }
}

/// Returns the comparison and its advice as the JSON of `storescope replicas`.
pub fn json(comparison: &ReplicaComparison) -> serde_json::Value {
    let ReplicaAdvice {
        action,
        headline,
        steps,
        leader,
        ..
    } = replica_advice(comparison, Language::English);
    let sentence = steps.into_iter().fold(headline, Sentence::then).to_string();
    serde_json::json!({
        "nodes": comparison.nodes,
        "logs": comparison.logs,
        "confirmed": !comparison.is_unconfirmed,
        "recreated": comparison.recreated,
        "advice": { "action": action, "sentence": sentence, "leader": leader },
    })
}

/// Returns the column headings and one row for each copy of each log that differs.
pub fn table(
    comparison: &ReplicaComparison,
    language: Language,
) -> (Vec<&'static str>, Vec<Vec<String>>) {
    let columns = ["log", "node", "start", "end", "missing", "damaged", "state"];
    let headings = columns.map(|column| {
        language
            .find(&format!("replicas.column.{column}"))
            .unwrap_or(column)
    });
    let row = |log: &ComparedLog, index: usize, copy: &ReplicaLogStatus| {
        let state = match copy.fix {
            ReplicaFix::None if index == log.leader => "replicas.state.leader",
            ReplicaFix::None => "replicas.state.complete",
            ReplicaFix::Fetch => "replicas.state.fetch",
            ReplicaFix::Replace => "replicas.state.replace",
            ReplicaFix::Repair => "replicas.state.repair",
        };
        let names = [log.name.clone(), comparison.nodes.get(index)?.name.clone()];
        let numbers = [
            copy.start?.to_string(),
            copy.end?.to_string(),
            copy.missing.to_string(),
            copy.damaged.to_string(),
        ];
        Some(
            names
                .into_iter()
                .chain(numbers)
                .chain([language.text(state).to_owned()])
                .collect(),
        )
    };
    let rows = comparison.differing_logs().flat_map(|log| {
        log.nodes
            .iter()
            .enumerate()
            .filter_map(move |(index, copy)| row(log, index, copy))
    });
    (headings.into(), rows.collect())
}

impl AdviceWriter<'_> {
    fn node_name(&self, node: usize) -> Fact {
        Fact::path(
            self.comparison
                .nodes
                .get(node)
                .map_or("", |node| node.name.as_str()),
        )
    }

    /// Returns a node's path as one word of a shell command.
    fn argument(&self, node: usize) -> String {
        let name = self
            .comparison
            .nodes
            .get(node)
            .map_or("", |node| node.name.as_str());
        let is_plain = |c: char| c.is_alphanumeric() || "/._-+:=,@%".contains(c);
        if name.chars().all(is_plain) {
            name.to_owned()
        } else {
            format!("'{}'", name.replace('\'', "'\\''"))
        }
    }

    fn list_of_logs(&self, logs: &[&str]) -> String {
        let names = logs.get(..MAX_NAMED_LOGS).unwrap_or(logs).join(", ");
        match logs.len().saturating_sub(MAX_NAMED_LOGS) {
            0 => names,
            more => self
                .language
                .plain("replicas.more-logs", &facts! { names = names, n = more }),
        }
    }

    /// Returns what the operator must find out before any copy is replaced.
    fn things_to_settle_first(&self) -> Vec<Sentence> {
        let comparison = self.comparison;
        let mut steps = Vec::new();
        if comparison.is_unconfirmed {
            steps.push(self.broker_sentence("replicas.confirm", &facts! {}));
        }
        if !comparison.recreated.is_empty() {
            let logs: Vec<&str> = comparison.recreated.iter().map(String::as_str).collect();
            let facts = facts! { logs = self.list_of_logs(&logs) };
            steps.push(self.language.sentence("replicas.recreated", &facts));
        }
        let altered = comparison.logs.iter().filter_map(|log| {
            let facts =
                facts! { log = Fact::path(&log.name), n = log.altered, offset = log.altered_at? };
            Some(self.broker_sentence("replicas.altered", &facts))
        });
        steps.extend(altered.take(MAX_NAMED_LOGS));
        steps
    }

    /// Returns the localized text for `key`, filled with `facts`. For Kafka nodes, the text
    /// `<key>.partitions` is used instead if it exists.
    fn broker_sentence(&self, key: &str, facts: &Facts) -> Sentence {
        let variant = format!("{key}.partitions");
        let has_variant = self.comparison.has_partitions && self.language.find(&variant).is_some();
        self.language
            .sentence(if has_variant { &variant } else { key }, facts)
    }

    fn advice_steps(&self) -> Vec<Sentence> {
        let comparison = self.comparison;
        let mut steps = self.things_to_settle_first();
        let logs = comparison.differing_logs();
        let exports = logs.flat_map(|log| self.export_advice_for_diverged_nodes(log));
        steps.extend(exports.take(MAX_NAMED_LOGS));
        steps.extend(
            self.sentences_by_node_and_leader("replicas.repair", |_, copy| {
                copy.fix == ReplicaFix::Repair
            }),
        );
        steps.extend(
            self.sentences_by_node_and_leader("replicas.replace", |_, copy| {
                copy.fix == ReplicaFix::Replace
            }),
        );
        let failing = comparison
            .nodes
            .iter()
            .enumerate()
            .filter(|(_, node)| !node.starts);
        steps.extend(failing.map(|(node, _)| {
            self.broker_sentence(
                "replicas.fails",
                &facts! { node = self.node_name(node), path = self.argument(node) },
            )
        }));
        let is_appointed = |log: &ComparedLog, copy: &ReplicaLogStatus| {
            !log.elected
                && copy.fix != ReplicaFix::None
                && log
                    .nodes
                    .get(log.leader)
                    .is_some_and(|leader| !leader.master)
        };
        steps.extend(
            self.sentences_by_node_and_leader("replicas.appoint", is_appointed)
                .into_iter()
                .take(1),
        );
        steps.extend(
            self.sentences_by_node_and_leader("replicas.fetch", |_, copy| {
                copy.fix == ReplicaFix::Fetch
            }),
        );
        steps
    }

    /// Returns one instruction for each node that would lose messages by following the leader:
    /// export those messages first.
    fn export_advice_for_diverged_nodes(&self, log: &ComparedLog) -> Vec<Sentence> {
        let forks = log
            .nodes
            .iter()
            .enumerate()
            .filter(|(_, copy)| copy.forked > 0 && !log.name.starts_with("__"));
        let export = |(node, copy): (usize, &ReplicaLogStatus)| {
            let offset = copy.forks_at?;
            let filter = match log
                .name
                .rsplit_once('-')
                .filter(|_| self.comparison.has_partitions)
            {
                Some((topic, partition)) => {
                    format!("topic:{topic} partition:{partition} offset:{offset}..")
                }
                None => format!("at:{offset}.."),
            };
            let facts = facts! {
                node = self.node_name(node), leader = self.node_name(log.leader), log = Fact::path(&log.name), offset = offset,
                n = copy.forked, filter = filter, path = self.argument(node),
            };
            Some(self.broker_sentence("replicas.export", &facts))
        };
        forks.filter_map(export).collect()
    }

    /// Finds the copies of logs that meet `condition`, groups them by node and leader, and returns
    /// one sentence for each group.
    fn sentences_by_node_and_leader(
        &self,
        key: &str,
        condition: impl Fn(&ComparedLog, &ReplicaLogStatus) -> bool,
    ) -> Vec<Sentence> {
        let mut groups: BTreeMap<(usize, usize), Vec<&str>> = BTreeMap::new();
        for log in self.comparison.differing_logs() {
            for (node, _) in log
                .nodes
                .iter()
                .enumerate()
                .filter(|(_, copy)| condition(log, copy))
            {
                groups
                    .entry((node, log.leader))
                    .or_default()
                    .push(&log.name);
            }
        }
        let sentence = |((node, leader), logs): ((usize, usize), Vec<&str>)| {
            let names = self.list_of_logs(&logs);
            let others = self
                .comparison
                .nodes
                .iter()
                .enumerate()
                .filter(|(other, _)| *other != node);
            let others: Vec<String> = others.map(|(other, _)| self.argument(other)).collect();
            let facts = facts! { node = self.node_name(node), leader = self.node_name(leader), logs = names, path = self.argument(node), others = others.join(" ") };
            self.broker_sentence(key, &facts)
        };
        groups.into_iter().map(sentence).collect()
    }
}
