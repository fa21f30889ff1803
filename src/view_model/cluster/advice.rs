//! Describes a comparison of replicas as a paragraph of advice, and as JSON.

use super::words::{ClusterWords, invocation_for};
use crate::advice::ClusterDiagnosis;
use crate::advice::replicas::{ClusterCause, Need};
use crate::contents::node_report::NodeReport;
use crate::contents::replicas::{ComparedNode, ReplicaComparison, ReplicaFix};
use crate::facts;
use crate::language::{Language, Sentence, keys};
use crate::model::result::advice::{AdvisedAction, StatedStep};
use crate::view_model::Tone;
use crate::view_model::summary::DescribedStep;
use std::collections::BTreeSet;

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
    view(&ClusterWords {
        diagnosis: &ClusterDiagnosis::new(comparison),
        language,
        invocation: &invocation_for(comparison),
        is_repaired: false,
    })
}

/// Returns the advice for a comparison.
pub fn replica_advice(comparison: &ReplicaComparison, language: Language) -> ReplicaAdvice {
    with_words(comparison, language, advice_in)
}

pub(super) fn advice_in(words: &ClusterWords<'_>) -> ReplicaAdvice {
    let (comparison, action) = (words.diagnosis.comparison, words.diagnosis.action());
    let leaders: BTreeSet<_> = comparison.differing_logs().map(|log| log.leader).collect();
    // One node that is given twice still gets its comparison.
    let mut obstacles = words.with_need(Need::Obstacle);
    let is_undecided = action == AdvisedAction::Unknown
        && obstacles.any(|(_, problem)| !matches!(problem.cause, ClusterCause::SameNode(_)));
    let with_commands = |step: DescribedStep| {
        let commands = step.commands.iter().map(|command| {
            words.language.sentence(
                keys::CLUSTER_STEP_COMMAND,
                &facts! { command = command.to_string() },
            )
        });
        commands.fold(step.sentence, Sentence::then)
    };
    ReplicaAdvice {
        action,
        tone: advice_tone(comparison, action),
        headline: words.headline(),
        causes: [words.causes(), words.notes()].concat(),
        steps: words.steps().into_iter().map(with_commands).collect(),
        leader: leaders
            .first()
            .copied()
            .filter(|_| leaders.len() == 1 && !is_undecided),
    }
}

fn advice_tone(comparison: &ReplicaComparison, action: AdvisedAction) -> Tone {
    let logs_are_equal = comparison.differing_logs().next().is_none();
    let has_hidden_loss = comparison
        .differing_logs()
        .flat_map(|log| &log.nodes)
        .any(|copy| copy.fix != ReplicaFix::None && (copy.damaged > 0 || copy.forked > 0));
    match action {
        _ if comparison.metadata_forks_at.is_some() => Tone::Lost,
        _ if comparison.quorum_obstacle.is_some() || !comparison.gone.lost.is_empty() => Tone::Lost,
        AdvisedAction::Start if logs_are_equal => Tone::Verified,
        AdvisedAction::Start if !has_hidden_loss => Tone::Trusted,
        AdvisedAction::Start | AdvisedAction::Configure | AdvisedAction::Unknown => Tone::Warn,
        AdvisedAction::Repair | AdvisedAction::Restore => Tone::Lost,
    }
}

/// Returns the comparison and its advice as the JSON of `storescope replicas`.
pub fn json(comparison: &ReplicaComparison) -> serde_json::Value {
    with_words(comparison, Language::English, |words| {
        json_of(words, &words.steps())
    })
}

/// Like [`json`], with these words and these steps.
pub fn json_of(words: &ClusterWords<'_>, steps: &[DescribedStep]) -> serde_json::Value {
    let (comparison, advice) = (words.diagnosis.comparison, advice_in(words));
    let (action, leader) = (advice.action, advice.leader);
    let parts = advice.causes.into_iter().chain(advice.steps);
    let sentence = parts.fold(advice.headline, Sentence::then).to_string();
    let steps = steps.iter().map(|step| {
        let commands: Vec<_> = step.commands.iter().map(ToString::to_string).collect();
        StatedStep {
            sentence: step.sentence.to_string(),
            command: (!commands.is_empty()).then(|| commands.join("\n")),
            problems: step.problems.clone(),
        }
    });
    let steps: Vec<_> = steps.collect();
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
