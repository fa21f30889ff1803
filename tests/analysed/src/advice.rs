//! The advice and the evidence for a store, as the command line and the page get them.

use storescope_bytes::store::Store;
use storescope_engine::Analysis;
use storescope_engine::AssessmentScope;
use storescope_engine::input::OpenedStore;
use storescope_language::{Language, Sentence};
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_model::evidence::Evidence;
use storescope_model::result::plan::Plan;
use storescope_view::summary::summary;
use storescope_view::text;

/// Returns the analysis of a store that needs no opening.
pub fn analysis_of(store: &Store, asked: &RecoveryOptions) -> Analysis {
    let opened = OpenedStore::new(store.clone(), Vec::new());
    Analysis::new(opened, asked, AssessmentScope::default())
}

/// Returns the outcome with its advice, and the plans.
pub fn assessed(store: &Store, asked: &RecoveryOptions) -> (Outcome, Vec<Plan>) {
    let analysis = analysis_of(store, asked);
    let outcome = analysis.outcome(&mut drop).unwrap();
    (outcome, analysis.plans(&mut drop).unwrap().to_vec())
}

/// Returns the outcome with its advice, and the advice in words.
pub fn advised(store: &Store, asked: &RecoveryOptions, language: Language) -> (Outcome, String) {
    let (outcome, plans) = assessed(store, asked);
    let advice = sentence(&outcome, Some(&plans), language).to_string();
    (outcome, advice)
}

pub fn evidence_of(store: &Store, asked: &RecoveryOptions) -> Evidence {
    analysis_of(store, asked).evidence(&mut drop).unwrap()
}

/// Returns evidence that has nothing but the outcome.
pub fn bare_evidence(outcome: Outcome) -> Evidence {
    Evidence {
        asked: RecoveryOptions::default(),
        findings: Vec::new(),
        outcome,
        losses: None,
        plans: None,
        checked: None,
        positions: None,
        inputs: None,
        lost_topics: None,
        first_hour: Vec::new(),
        damage: Vec::new(),
        times: Vec::new(),
    }
}

/// Returns the verdict and the details, as `recover` prints them.
pub fn outcome_lines(outcome: &Outcome, language: Language) -> Vec<String> {
    let mut lines = text::verdict_lines(outcome, language);
    lines.extend(text::detail_lines(outcome, language));
    lines
}

/// Returns the advice as one paragraph. `plans` are `None` if they were not assessed.
pub fn sentence(outcome: &Outcome, plans: Option<&[Plan]>, language: Language) -> Sentence {
    summary(outcome, plans, &[], language).paragraph()
}
