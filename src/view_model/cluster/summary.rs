//! The diagnosis of a cluster in the form of one store's summary: problems with both costs, and
//! steps with titles.

use super::advice::{ReplicaAdvice, advice_in};
use super::words::{ClusterWords, invocation_for_copies};
use crate::advice::ClusterDiagnosis;
use crate::advice::replicas::{ClusterCause, ClusterProblem, Need};
use crate::contents::replicas::ReplicaComparison;
use crate::facts;
use crate::language::{Language, Sentence, keys};
use crate::model::result::advice::AdvisedAction;
use crate::view_model::Tone;
use crate::view_model::summary::{CostLabels, DescribedStep, Invocation, ListedCause};

#[doc(hidden)]
pub struct ClusterSummary {
    pub advice: ReplicaAdvice,
    pub causes: Vec<ListedCause>,
    pub steps: Vec<DescribedStep>,
    pub notes: Vec<Sentence>,
    /// The main cause, the worst harm and the remedy.
    pub(crate) incident: [Sentence; 3],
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
                costs: cost_labels(problem, language),
            });
        Self {
            advice: advice_in(&words),
            causes: causes.collect(),
            steps: words.steps(),
            notes: words.notes(),
            incident: incident(&words),
        }
    }
}

fn cost_labels(problem: &ClusterProblem<'_>, language: Language) -> CostLabels {
    let label = |lost: Option<u64>| {
        let key = match (lost, problem.cause) {
            (None, ClusterCause::FailedStartup) => keys::HARM_FAILS,
            (None, _) => keys::HARM_UNKNOWN,
            (Some(0), _) => keys::HARM_NONE,
            (_, ClusterCause::Own(_)) => keys::HARM_LOST,
            (_, ClusterCause::LostTail) => keys::CLUSTER_COST_ABOUT,
            _ => keys::CLUSTER_COST_UP_TO,
        };
        language.plain(key, &facts! { n = lost.unwrap_or(0) })
    };
    let after_steps = match problem.cause {
        ClusterCause::Fork => language.text(keys::HARM_EXPORTED).to_owned(),
        ClusterCause::FailedStartup => language.text(keys::HARM_UNKNOWN).to_owned(),
        _ => label(problem.lost.advised),
    };
    CostLabels {
        as_it_is: vec![label(problem.lost.as_it_is)],
        after_steps: vec![after_steps],
        tone: if problem.is_serious() {
            Tone::Lost
        } else {
            Tone::Warn
        },
    }
}

fn incident(words: &ClusterWords<'_>) -> [Sentence; 3] {
    let diagnosis = words.diagnosis;
    let sentence = |key, lost| {
        words
            .language
            .sentence(key, &facts! { lost = words.messages(lost) })
    };
    let (lost, remaining) = diagnosis.lost();
    let mut costs = diagnosis
        .problems
        .iter()
        .map(|problem| problem.lost.as_it_is);
    let is_counted = costs.all(|lost| lost.is_some());
    let cause = match diagnosis.problems.first() {
        Some(problem) => words.brief_cause(problem),
        None => sentence(keys::CLUSTER_INCIDENT_EQUAL, 0),
    };
    let harm = match lost {
        1.. => keys::CLUSTER_INCIDENT_LOSES,
        0 if is_counted => keys::CLUSTER_INCIDENT_LOSES_NONE,
        0 => keys::CLUSTER_INCIDENT_UNCOUNTED,
    };
    let remedy = if diagnosis.action() == AdvisedAction::Start {
        keys::CLUSTER_INCIDENT_START
    } else if diagnosis.is_refused() || !diagnosis.needs(Need::Repair) {
        keys::CLUSTER_INCIDENT_BY_HAND
    } else if lost > remaining {
        keys::CLUSTER_INCIDENT_SAVES
    } else {
        keys::CLUSTER_INCIDENT_REPAIR
    };
    [
        cause,
        sentence(harm, lost),
        sentence(remedy, lost.saturating_sub(remaining)),
    ]
}
