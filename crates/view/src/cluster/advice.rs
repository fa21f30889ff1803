//! Describes a comparison of replicas as a paragraph of advice, and as JSON.

use super::words::{ClusterWords, invocation_for};
use crate::Tone;
use crate::summary::{DescribedStep, Invocation, Summary};
use std::collections::BTreeSet;
use storescope_advice::ClusterDiagnosis;
use storescope_advice::replicas::{ClusterCause, Need};
use storescope_language::{Language, Sentence, keys};
use storescope_model::contents::node_report::NodeReport;
use storescope_model::contents::replicas::{ComparedNode, ReplicaComparison};
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;

/// The advice for a group of replicas.
#[derive(Clone, Debug, PartialEq)]
pub struct ReplicaAdvice {
    pub action: AdvisedAction,
    pub tone: Tone,
    pub headline: Sentence,
    /// What is wrong, and what the comparison has left out.
    pub causes: Vec<Sentence>,
    /// What to do, in this order.
    pub steps: Vec<Sentence>,
    /// The index of the node that should become the leader. `None` unless all logs that differ
    /// between the replicas have the same best leader.
    pub leader: Option<usize>,
}

/// Passes the words for a comparison to `view`. The commands name the nodes as the comparison does.
pub fn with_words<T>(
    comparison: &ReplicaComparison,
    language: Language,
    view: impl FnOnce(&ClusterWords<'_>) -> T,
) -> T {
    with_commands_of(&invocation_for(comparison), comparison, language, view)
}

/// Like [`with_words`]. The commands name the nodes as `invocation` does.
pub(crate) fn with_commands_of<T>(
    invocation: &Invocation,
    comparison: &ReplicaComparison,
    language: Language,
    view: impl FnOnce(&ClusterWords<'_>) -> T,
) -> T {
    view(&ClusterWords {
        diagnosis: &ClusterDiagnosis::new(comparison),
        language,
        invocation,
        is_repaired: false,
    })
}

/// Returns the advice for a comparison.
pub fn replica_advice(comparison: &ReplicaComparison, language: Language) -> ReplicaAdvice {
    with_words(comparison, language, |words| {
        advice_in(words, words.summary())
    })
}

fn advice_in(words: &ClusterWords<'_>, summary: Summary) -> ReplicaAdvice {
    let (comparison, action) = (words.diagnosis.comparison, words.diagnosis.action());
    let leaders: BTreeSet<_> = comparison.differing_logs().map(|log| log.leader).collect();
    // One node that is given twice still gets its comparison.
    let mut obstacles = words.with_need(Need::Obstacle);
    let is_undecided = action == AdvisedAction::Unknown
        && obstacles.any(|(_, problem)| !matches!(problem.cause, ClusterCause::SameNode(_)));
    let causes = summary.causes.into_iter().map(|cause| cause.sentence);
    let steps = summary.steps.into_iter();
    ReplicaAdvice {
        action,
        tone: summary.tone,
        headline: summary.headline,
        causes: causes
            .chain(summary.branches)
            .chain(summary.conditions)
            .collect(),
        steps: steps
            .map(|step| with_commands(step, words.language))
            .collect(),
        leader: leaders
            .first()
            .copied()
            .filter(|_| leaders.len() == 1 && !is_undecided),
    }
}

/// Returns a step for a text that has no separate place for its commands.
fn with_commands(step: DescribedStep, language: Language) -> Sentence {
    let commands = step.commands.iter().map(|command| {
        language.sentence(
            keys::CLUSTER_STEP_COMMAND,
            &facts! { command = command.to_string() },
        )
    });
    commands.fold(step.sentence, Sentence::then)
}

/// Returns the comparison and its advice as the JSON of `storescope replicas`.
pub(crate) fn json(comparison: &ReplicaComparison) -> serde_json::Value {
    with_words(comparison, Language::English, |words| {
        json_of(words, &words.steps())
    })
}

/// Like `json`, with these words and these steps.
pub fn json_of(words: &ClusterWords<'_>, steps: &[DescribedStep]) -> serde_json::Value {
    let summary = words.summary_with(words.headline(), steps.to_vec());
    let (comparison, steps) = (words.diagnosis.comparison, summary.stated_steps());
    let advice = advice_in(words, summary);
    let (action, leader) = (advice.action, advice.leader);
    let parts = advice.causes.into_iter().chain(advice.steps);
    let sentence = parts.fold(advice.headline, Sentence::then).to_string();
    // A node's own problems are among the `problems`.
    let nodes = comparison.nodes.iter().map(|node| ComparedNode {
        report: NodeReport::default(),
        ..node.clone()
    });
    serde_json::json!({
        "nodes": nodes.collect::<Vec<_>>(),
        "logs": comparison.logs,
        "confirmed": !comparison.is_unconfirmed,
        "recreated": comparison.recreated,
        "uncompared": Vec::from_iter(comparison.uncompared_logs()),
        "metadataForksAt": comparison.metadata_forks_at,
        "absentNodes": comparison.absent_nodes,
        "gone": comparison.gone,
        "resendFromMs": comparison.resend_from_ms,
        "problems": words.stated_problems(),
        "advice": { "action": action, "sentence": sentence, "leader": leader, "steps": steps },
    })
}
