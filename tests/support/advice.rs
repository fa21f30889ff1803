//! The advice for a store, as the command line and the page give it.

use super::recover;
use storescope::analysis::assess_and_record_advice;
use storescope::broker::RecoveryOptions;
use storescope::language::Language;
use storescope::model::Outcome;
use storescope::planner::assessment::AssessmentScope;
use storescope::store::Store;
use storescope::view_model::advice::sentence;

/// Returns the outcome with its advice, and the advice in words.
pub fn advised(store: &Store, asked: &RecoveryOptions, language: Language) -> (Outcome, String) {
    let mut started = recover(store, asked);
    let scope = AssessmentScope::default();
    let plans =
        assess_and_record_advice(store, &mut started, asked, scope, &mut drop, &mut drop).unwrap();
    let advice = sentence(&started.outcome, Some(&plans), language).to_string();
    (started.outcome, advice)
}
