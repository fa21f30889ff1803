//! Describes a comparison of replicas: which node should lead, and what to do with the others.

use crate::advice::replicas::{action_for_replicas, are_unrelated, needs_appointed_leader};
use crate::contents::replicas::{ComparedLog, ReplicaComparison, ReplicaFix, ReplicaLogStatus};
use crate::facts;
use crate::language::escape::shell_word;
use crate::language::{Language, Sentence, keys};
use crate::model::result::advice::AdvisedAction;
use crate::model::{Fact, Facts};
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

/// Returns the advice for a comparison. If logs diverge and nothing shows that the nodes are
/// replicas of each other, the only advice is to confirm that they are.
pub fn replica_advice(comparison: &ReplicaComparison, language: Language) -> ReplicaAdvice {
    let writer = AdviceWriter {
        comparison,
        language,
    };
    let action = action_for_replicas(comparison);
    if let Some(offset) = comparison.metadata_forks_at {
        let facts = facts! { offset = offset };
        return ReplicaAdvice {
            action,
            tone: Tone::Lost,
            headline: language.sentence(keys::REPLICAS_FORKED, &facts),
            steps: vec![language.sentence(keys::NEXT_NODES_FORKED, &facts)],
            leader: None,
        };
    }
    let logs = comparison.differing_logs();
    if are_unrelated(comparison) {
        return ReplicaAdvice {
            action,
            tone: Tone::Warn,
            headline: language.sentence(keys::REPLICAS_UNRELATED, &facts! {}),
            steps: vec![writer.broker_sentence(keys::REPLICAS_CONFIRM, &facts! {})],
            leader: None,
        };
    }
    let leaders: BTreeSet<usize> = logs.map(|log| log.leader).collect();
    let leader = if leaders.len() == 1 {
        leaders.first().copied()
    } else {
        None
    };

    let mut facts = facts! { nodes = comparison.nodes.len() };
    if let Some(leader) = leader {
        facts.extend(facts! { leader = writer.node_name(leader) });
    }
    ReplicaAdvice {
        action,
        tone: advice_tone(comparison, action),
        headline: language.sentence(headline_key(comparison, leaders.len()), &facts),
        steps: writer.advice_steps(),
        leader,
    }
}

fn headline_key(comparison: &ReplicaComparison, leader_count: usize) -> &'static str {
    let is_complete = comparison
        .differing_logs()
        .all(|log| log.best.contains(&log.leader));
    match leader_count {
        0 if comparison.has_unexplained_difference() => keys::REPLICAS_NOT_EQUAL,
        0 if comparison.uncompared_logs().next().is_some() => keys::REPLICAS_SAME_WHERE_SHARED,
        0 => keys::REPLICAS_SAME,
        1 if is_complete => keys::REPLICAS_LEADER,
        1 => keys::REPLICAS_LEADER_INCOMPLETE,
        _ => keys::REPLICAS_LEADERS,
    }
}

fn advice_tone(comparison: &ReplicaComparison, action: AdvisedAction) -> Tone {
    let logs_are_equal = comparison.differing_logs().next().is_none();
    let has_hidden_loss = comparison
        .differing_logs()
        .flat_map(|log| &log.nodes)
        .any(|copy| copy.fix != ReplicaFix::None && (copy.damaged > 0 || copy.forked > 0));
    match action {
        AdvisedAction::Start if logs_are_equal => Tone::Verified,
        AdvisedAction::Start if !has_hidden_loss => Tone::Trusted,
        AdvisedAction::Start | AdvisedAction::Configure | AdvisedAction::Unknown => Tone::Warn,
        AdvisedAction::Repair | AdvisedAction::Restore => Tone::Lost,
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
        "uncompared": Vec::from_iter(comparison.uncompared_logs()),
        "metadataForksAt": comparison.metadata_forks_at,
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
    let mut rows = Vec::new();
    for log in comparison.differing_logs() {
        rows.extend(
            (0..log.nodes.len()).filter_map(|node| table_row(comparison, log, node, language)),
        );
    }
    (headings.into(), rows)
}

/// Returns the row of one node's copy of a log, or `None` if its offsets are unknown.
fn table_row(
    comparison: &ReplicaComparison,
    log: &ComparedLog,
    node: usize,
    language: Language,
) -> Option<Vec<String>> {
    let copy = log.nodes.get(node)?;
    Some(vec![
        log.name.clone(),
        comparison.nodes.get(node)?.name.clone(),
        copy.start?.to_string(),
        copy.end?.to_string(),
        copy.missing.to_string(),
        copy.damaged.to_string(),
        state_of_copy(log, node, language).to_owned(),
    ])
}

/// Says what one node's copy of a log needs.
pub(crate) fn state_of_copy(log: &ComparedLog, node: usize, language: Language) -> &'static str {
    let fix = log.nodes.get(node).map(|copy| copy.fix);
    language.text(match fix.unwrap_or_default() {
        ReplicaFix::None if node == log.leader => keys::REPLICAS_STATE_LEADER,
        ReplicaFix::None => keys::REPLICAS_STATE_COMPLETE,
        ReplicaFix::Fetch => keys::REPLICAS_STATE_FETCH,
        ReplicaFix::Replace => keys::REPLICAS_STATE_REPLACE,
        ReplicaFix::Repair => keys::REPLICAS_STATE_REPAIR,
        ReplicaFix::Unknown => keys::REPLICAS_STATE_UNKNOWN,
    })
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
    fn quoted_path(&self, node: usize) -> String {
        let node = self
            .comparison
            .nodes
            .get(node)
            .filter(|it| !it.name.is_empty());
        node.map(|it| shell_word(&it.name)).unwrap_or_default()
    }

    fn list_of_logs(&self, logs: &[&str]) -> String {
        let names = logs.get(..MAX_NAMED_LOGS).unwrap_or(logs).join(", ");
        match logs.len().saturating_sub(MAX_NAMED_LOGS) {
            0 => names,
            more => self.language.plain(
                keys::REPLICAS_MORE_LOGS,
                &facts! { names = names, n = more },
            ),
        }
    }

    /// Returns what the operator must find out before any copy is replaced.
    fn things_to_settle_first(&self) -> Vec<Sentence> {
        let comparison = self.comparison;
        let mut steps = Vec::new();
        if comparison.is_unconfirmed {
            steps.push(self.broker_sentence(keys::REPLICAS_CONFIRM, &facts! {}));
        }
        if !comparison.recreated.is_empty() {
            let logs: Vec<&str> = comparison.recreated.iter().map(String::as_str).collect();
            let facts = facts! { logs = self.list_of_logs(&logs) };
            steps.push(self.language.sentence(keys::REPLICAS_RECREATED, &facts));
        }
        let altered = comparison.logs.iter().filter_map(|log| {
            let facts =
                facts! { log = Fact::path(&log.name), n = log.altered, offset = log.altered_at? };
            Some(self.broker_sentence(keys::REPLICAS_ALTERED, &facts))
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

    /// Returns the instructions in the order in which the operator should carry them out.
    fn advice_steps(&self) -> Vec<Sentence> {
        let instructions_for =
            |key, fix| self.sentences_by_node_and_leader(key, |_, copy| copy.fix == fix);
        let mut steps = self.things_to_settle_first();
        let exports = self
            .comparison
            .differing_logs()
            .flat_map(|log| self.export_advice_for_diverged_nodes(log));
        steps.extend(exports.take(MAX_NAMED_LOGS));
        steps.extend(instructions_for(keys::REPLICAS_REPAIR, ReplicaFix::Repair));
        steps.extend(instructions_for(
            keys::REPLICAS_REPLACE,
            ReplicaFix::Replace,
        ));
        steps.extend(self.failed_startup_advice());
        steps.extend(self.leader_appointment());
        steps.extend(instructions_for(keys::REPLICAS_FETCH, ReplicaFix::Fetch));
        let uncompared: Vec<&str> = self.comparison.uncompared_logs().collect();
        if !uncompared.is_empty() {
            let facts = facts! { logs = self.list_of_logs(&uncompared) };
            steps.push(self.language.sentence(keys::REPLICAS_UNCOMPARED, &facts));
        }
        steps
    }

    /// Returns an instruction for each node that fails to start.
    fn failed_startup_advice(&self) -> Vec<Sentence> {
        let mut sentences = Vec::new();
        for (index, node) in self.comparison.nodes.iter().enumerate() {
            if !node.starts {
                let facts = facts! { node = self.node_name(index), path = self.quoted_path(index) };
                sentences.push(self.broker_sentence(keys::REPLICAS_FAILS, &facts));
            }
        }
        sentences
    }

    /// Says which node to make the leader, if a copy that needs a fix depends on that. Only the
    /// first such leader is named.
    fn leader_appointment(&self) -> Option<Sentence> {
        let appointments = self
            .sentences_by_node_and_leader(keys::REPLICAS_APPOINT, |log, copy| {
                copy.fix != ReplicaFix::None && needs_appointed_leader(log)
            });
        appointments.into_iter().next()
    }

    /// Returns one instruction for each node that would lose messages by following the leader:
    /// export those messages first. Kafka's internal topics get no such instruction.
    fn export_advice_for_diverged_nodes(&self, log: &ComparedLog) -> Vec<Sentence> {
        let is_internal = log.name.starts_with("__");
        if is_internal {
            return Vec::new();
        }
        let mut instructions = Vec::new();
        for (node, copy) in log.nodes.iter().enumerate() {
            if copy.forked > 0
                && let Some(offset) = copy.forks_at
            {
                let facts = facts! {
                    node = self.node_name(node),
                    leader = self.node_name(log.leader),
                    log = Fact::path(&log.name),
                    offset = offset,
                    n = copy.forked,
                    filter = self.export_filter(log, offset),
                    path = self.quoted_path(node),
                };
                instructions.push(self.broker_sentence(keys::REPLICAS_EXPORT, &facts));
            }
        }
        instructions
    }

    /// Returns the `--filter` that selects a log's messages from `offset` on. A Kafka log is named
    /// `TOPIC-PARTITION`.
    fn export_filter(&self, log: &ComparedLog, offset: i64) -> String {
        match log.name.rsplit_once('-') {
            Some((topic, partition)) if self.comparison.has_partitions => {
                format!("topic:{topic} partition:{partition} offset:{offset}..")
            }
            _ => format!("at:{offset}.."),
        }
    }

    /// Finds the copies of logs that meet `condition`, groups them by node and leader, and returns
    /// one sentence for each group.
    fn sentences_by_node_and_leader(
        &self,
        key: &str,
        condition: impl Fn(&ComparedLog, &ReplicaLogStatus) -> bool,
    ) -> Vec<Sentence> {
        let mut sentences = Vec::new();
        for ((node, leader), logs) in self.logs_by_node_and_leader(condition) {
            let other_paths: Vec<String> = (0..self.comparison.nodes.len())
                .filter(|other| *other != node)
                .map(|other| self.quoted_path(other))
                .collect();
            let facts = facts! {
                node = self.node_name(node),
                leader = self.node_name(leader),
                logs = self.list_of_logs(&logs),
                path = self.quoted_path(node),
                others = other_paths.join(" "),
                undo = format!("undo-{}.zip", node.saturating_add(1)),
            };
            sentences.push(self.broker_sentence(key, &facts));
        }
        sentences
    }

    /// Returns the names of the differing logs whose copy on a node meets `condition`, keyed by the
    /// indexes of that node and of the log's leader.
    fn logs_by_node_and_leader(
        &self,
        condition: impl Fn(&ComparedLog, &ReplicaLogStatus) -> bool,
    ) -> BTreeMap<(usize, usize), Vec<&str>> {
        let mut groups: BTreeMap<(usize, usize), Vec<&str>> = BTreeMap::new();
        for log in self.comparison.differing_logs() {
            for (node, copy) in log.nodes.iter().enumerate() {
                if condition(log, copy) {
                    groups
                        .entry((node, log.leader))
                        .or_default()
                        .push(&log.name);
                }
            }
        }
        groups
    }
}
