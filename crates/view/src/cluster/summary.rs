//! The diagnosis of a cluster in the structure of every answer.

use super::advice::with_commands_of;
use super::words::ClusterWords;
use crate::Tone;
use crate::diagram::replicas::problem_tone;
use crate::summary::{Answer, CostLabels, DescribedStep, Invocation, ListedCause, Summary};
use storescope_advice::ClusterDiagnosis;
use storescope_advice::replicas::{ClusterCause, ClusterProblem, Need};
use storescope_language::{Language, Sentence, keys};
use storescope_model::contents::replicas::{ReplicaComparison, ReplicaFix};
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;

/// Returns the answer for all nodes. Its commands name them as `invocation` does.
pub fn cluster_summary(
    comparison: &ReplicaComparison,
    language: Language,
    invocation: &Invocation,
) -> Summary {
    with_commands_of(invocation, comparison, language, |words| words.summary())
}

impl ClusterWords<'_> {
    pub fn summary(&self) -> Summary {
        self.summary_with(self.headline(), self.steps())
    }

    /// Like [`Self::summary`], for a repair that has changed the headline or the steps.
    pub fn summary_with(&self, headline: Sentence, steps: Vec<DescribedStep>) -> Summary {
        let problems = self.diagnosis.problems.iter().zip(self.causes());
        let causes = problems
            .enumerate()
            .map(|(index, (problem, sentence))| ListedCause {
                sentence,
                brief: self.brief_cause(problem),
                problems: vec![index],
                costs: cost_labels(self, problem),
                is_downtime: problem.is_downtime(),
            });
        let action = self.diagnosis.action();
        let answer = Answer {
            action,
            tone: tone(self.diagnosis),
            headline,
            causes: causes.collect(),
            questions: self.questions(),
            steps,
            steps_without_copy: Vec::new(),
            notes: self.notes(),
        };
        answer.into_summary(self.language)
    }
}

fn tone(diagnosis: &ClusterDiagnosis<'_>) -> Tone {
    let comparison = diagnosis.comparison;
    let logs_are_equal = comparison.differing_logs().next().is_none();
    let has_hidden_loss = comparison
        .differing_logs()
        .flat_map(|log| &log.nodes)
        .any(|copy| copy.fix != ReplicaFix::None && (copy.damaged > 0 || copy.forked > 0));
    match diagnosis.action() {
        _ if diagnosis.needs(Need::Obstacle) => Tone::Lost,
        _ if comparison.quorum_obstacle.is_some() || !comparison.gone.lost.is_empty() => Tone::Lost,
        _ if !comparison.gone.stale.is_empty() => Tone::Lost,
        AdvisedAction::Start if !comparison.gone.unwritable.is_empty() => Tone::Warn,
        AdvisedAction::Start if !comparison.gone.possibly_stale.is_empty() => Tone::Warn,
        AdvisedAction::Start if logs_are_equal => Tone::Verified,
        AdvisedAction::Start if !has_hidden_loss => Tone::Trusted,
        AdvisedAction::Start | AdvisedAction::Configure | AdvisedAction::Unknown => Tone::Warn,
        AdvisedAction::Repair | AdvisedAction::Restore => Tone::Lost,
    }
}

fn cost_labels(words: &ClusterWords<'_>, problem: &ClusterProblem<'_>) -> CostLabels {
    let language = words.language;
    let text = |key| vec![language.text(key).to_owned()];
    let count = |lost: Option<u64>| {
        let key = match (lost, problem.cause) {
            (None, _) => keys::HARM_UNKNOWN,
            (Some(0), _) => keys::HARM_NONE,
            (_, ClusterCause::Own(_)) => keys::HARM_LOST,
            (_, ClusterCause::LostTail) => keys::CLUSTER_COST_ABOUT,
            _ => keys::CLUSTER_COST_UP_TO,
        };
        vec![language.plain(key, &facts! { n = lost.unwrap_or(0) })]
    };
    let (as_it_is, after_steps) = match problem.cause {
        _ if let Some(labels) = words.own_labels(problem) => {
            (labels.as_it_is.clone(), labels.after_steps.clone())
        }
        ClusterCause::MetadataFork(_) | ClusterCause::LostQuorum(_) => {
            (text(keys::CLUSTER_COST_TOPICS), text(keys::HARM_BY_HAND))
        }
        ClusterCause::WipedQuorum => (text(keys::CLUSTER_COST_TOPICS), text(keys::HARM_AVOIDED)),
        ClusterCause::FailedStartup => (text(keys::HARM_FAILS), text(keys::HARM_BY_HAND)),
        _ if problem.exported() > 0 || problem.cause == ClusterCause::Fork => {
            (count(problem.lost.as_it_is), text(keys::HARM_EXPORTED))
        }
        ClusterCause::Absent => (count(None), text(keys::CLUSTER_COST_ABSENT)),
        ClusterCause::WipedVoter => (count(None), text(keys::HARM_AVOIDED)),
        _ => (count(problem.lost.as_it_is), count(problem.lost.advised)),
    };
    // The steps for the other problems follow only once the obstacles are removed.
    let is_open = match problem.need() {
        Need::Obstacle => after_steps == count(None),
        _ => words.diagnosis.is_refused(),
    };
    CostLabels {
        as_it_is,
        after_steps: if is_open {
            text(keys::CLUSTER_COST_COMPARE_AGAIN)
        } else {
            after_steps
        },
        tone: problem_tone(words.diagnosis, problem),
    }
}
