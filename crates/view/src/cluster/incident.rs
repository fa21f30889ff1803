//! Tells the incident of a cluster to a reader who was not there.

use super::words::ClusterWords;
use storescope_advice::replicas::{ClusterCause, Need};
use storescope_language::{Sentence, keys};
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;

/// The title and the opening of a report.
pub(crate) struct ClusterIncident {
    pub title: String,
    /// The time of the newest message on any node.
    pub last_write_ms: Option<i64>,
    /// The main cause, the worst harm and the remedy.
    pub opening: [Sentence; 3],
}

impl ClusterIncident {
    pub(crate) fn new(words: &ClusterWords<'_>) -> Self {
        let diagnosis = words.diagnosis;
        let cause = match diagnosis
            .problems
            .iter()
            .min_by_key(|problem| (problem.is_downtime(), !problem.is_serious()))
        {
            Some(problem) => words.brief_cause(problem).first_sentence(),
            None => words.sentence(keys::CLUSTER_INCIDENT_EQUAL, facts! {}),
        };
        let facts = facts! { harm = worst_harm(words) };
        let nodes = diagnosis.comparison.nodes.iter();
        let last_write_ms = nodes.filter_map(|node| node.report.last_write_ms).max();
        Self {
            title: title(words, last_write_ms),
            last_write_ms,
            opening: [
                cause,
                words.sentence(keys::CLUSTER_INCIDENT_HARM, facts),
                remedy(words),
            ],
        }
    }
}

/// Says when the nodes stopped, and what their startup costs, as the title of one node does.
fn title(words: &ClusterWords<'_>, last_write_ms: Option<i64>) -> String {
    let (diagnosis, comparison) = (words.diagnosis, words.diagnosis.comparison);
    let (lost, destroyed) = diagnosis.lost();
    let intact = lost.saturating_sub(destroyed);
    let cost = match (destroyed, intact) {
        _ if diagnosis.risks_topics() => keys::REPORT_COST_ATTENTION,
        (0, 0) => keys::REPORT_COST_ATTENTION,
        (0, _) => keys::REPORT_COST_AT_RISK,
        (_, 0) => keys::REPORT_COST_DESTROYED,
        _ => keys::REPORT_COST_BOTH,
    };
    let facts = facts! { destroyed = destroyed, intact = intact, harm = worst_harm(words) };
    let day = last_write_ms.map(|time| words.language.day(time, true));
    let key = match comparison.resend_from_ms {
        Some(_) => keys::CLUSTER_REPORT_CRASH,
        None => keys::CLUSTER_REPORT_TITLE,
    };
    let facts = facts! {
        n = comparison.nodes.len(),
        day = day.unwrap_or_default(),
        cost = words.sentence(cost, facts).to_string(),
    };
    words.sentence(key, facts).to_string()
}

/// Words the worst harm of starting the nodes as they are, as a clause.
fn worst_harm(words: &ClusterWords<'_>) -> String {
    let diagnosis = words.diagnosis;
    let (lost, _) = diagnosis.lost();
    let is_counted = diagnosis
        .problems
        .iter()
        .all(|problem| problem.lost.as_it_is.is_some());
    let (key, facts) = match words.own_harm() {
        _ if diagnosis.risks_topics() => (keys::CLUSTER_WOULD_LOSE_TOPICS, facts! {}),
        _ if lost > 0 => (
            keys::CLUSTER_WOULD_LOSE,
            facts! { lost = words.messages(lost) },
        ),
        Some(facts) => (keys::CLUSTER_WOULD_HARM, facts),
        None if is_counted => (keys::CLUSTER_WOULD_LOSE_NONE, facts! {}),
        None => (keys::CLUSTER_WOULD_LOSE_UNCOUNTED, facts! {}),
    };
    words.sentence(key, facts).to_string()
}

fn remedy(words: &ClusterWords<'_>) -> Sentence {
    let diagnosis = words.diagnosis;
    let (_, remaining) = diagnosis.lost();
    let (saved, exported) = diagnosis.saved_and_exported();
    let mut facts = facts! {};
    if saved > 0 {
        facts.extend(facts! { saved = words.messages(saved) });
    }
    if exported > 0 {
        facts.extend(facts! { exported = words.messages(exported) });
    }
    if remaining > 0 {
        facts.extend(facts! { rest = words.messages(remaining) });
    }
    if diagnosis.action() == AdvisedAction::Start {
        words.sentence(keys::CLUSTER_INCIDENT_START, facts)
    } else if diagnosis.needs(Need::Obstacle) || !diagnosis.needs(Need::Repair) {
        match words
            .steps()
            .into_iter()
            .next()
            .filter(|step| !step.starts_broker)
        {
            Some(step) => words
                .sentence(keys::CLUSTER_INCIDENT_FIRST_STEP, facts)
                .then(step.title),
            None => words.sentence(keys::CLUSTER_INCIDENT_BY_HAND, facts),
        }
    } else if exported > 0 || diagnosis.has(ClusterCause::Fork) {
        words.sentence(keys::CLUSTER_INCIDENT_RESEND, facts)
    } else {
        words.sentence(keys::CLUSTER_INCIDENT_REPAIR, facts)
    }
}
