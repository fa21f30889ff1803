//! The diagnosis of a cluster in the form of one store's summary: problems with both costs, and
//! steps with titles.

use super::advice::{ReplicaAdvice, advice_in};
use super::incident::ClusterIncident;
use super::words::{ClusterWords, invocation_for_copies};
use crate::advice::ClusterDiagnosis;
use crate::advice::replicas::{ClusterCause, ClusterProblem, Need};
use crate::contents::replicas::ReplicaComparison;
use crate::facts;
use crate::language::{Language, Sentence, keys};
use crate::view_model::Tone;
use crate::view_model::summary::{CostLabels, DescribedStep, Invocation, ListedCause};

#[doc(hidden)]
pub struct ClusterSummary {
    pub advice: ReplicaAdvice,
    pub causes: Vec<ListedCause>,
    pub steps: Vec<DescribedStep>,
    pub notes: Vec<Sentence>,
    pub(crate) incident: ClusterIncident,
}

impl ClusterSummary {
    /// Describes nodes whose files were copies, so its commands have a placeholder for each.
    pub fn new(comparison: &ReplicaComparison, language: Language) -> Self {
        Self::with_commands(comparison, language, &invocation_for_copies(comparison))
    }

    pub fn with_commands(
        comparison: &ReplicaComparison,
        language: Language,
        invocation: &Invocation,
    ) -> Self {
        let words = ClusterWords {
            diagnosis: &ClusterDiagnosis::new(comparison),
            language,
            invocation,
            is_repaired: false,
        };
        let problems = words.diagnosis.problems.iter().zip(words.causes());
        let causes = problems
            .enumerate()
            .map(|(index, (problem, sentence))| ListedCause {
                sentence,
                brief: words.brief_cause(problem),
                problems: vec![index],
                costs: cost_labels(&words, problem),
            });
        Self {
            advice: advice_in(&words),
            causes: causes.collect(),
            steps: words.steps(),
            notes: words.notes(),
            incident: ClusterIncident::new(&words),
        }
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
        ClusterCause::WipedVoter => (count(None), text(keys::HARM_AVOIDED)),
        _ => (count(problem.lost.as_it_is), count(problem.lost.advised)),
    };
    // The steps for the other problems follow only once the obstacles are removed.
    let has_no_step = words.diagnosis.is_refused() && problem.need() != Need::Obstacle;
    CostLabels {
        as_it_is,
        after_steps: if has_no_step {
            text(keys::HARM_UNKNOWN)
        } else {
            after_steps
        },
        tone: if problem.is_serious() {
            Tone::Lost
        } else {
            Tone::Warn
        },
    }
}
