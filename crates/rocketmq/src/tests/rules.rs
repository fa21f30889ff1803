//! Every recovery rule is needed: it fires in some case, and without it some case differs from the
//! real broker.

use super::support::case::Case;
use super::support::{
    cases_of_all_layouts, compare, parallel_map, recovery_options, shared_outcome, store_of,
};
use crate::release::Release;
use crate::rules;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;
use storescope_model::Outcome;

/// Returns the cases and the rules that fire in each. They are computed once and shared.
fn firing() -> &'static (Vec<Case>, Vec<BTreeSet<String>>) {
    static FIRING: OnceLock<(Vec<Case>, Vec<BTreeSet<String>>)> = OnceLock::new();
    FIRING.get_or_init(|| {
        let cases: Vec<Case> = cases_of_all_layouts()
            .into_iter()
            .filter(|case| !case.is_excused())
            .collect();
        let firing = parallel_map(&cases, |case| rules_in(shared_outcome(case)));
        (cases, firing)
    })
}

/// Returns the rules of the steps, including those that fired inside a run of messages.
fn rules_in(outcome: &Outcome) -> BTreeSet<String> {
    let steps = outcome.trace.steps.iter();
    steps
        .flat_map(|step| step.tally.iter().map(|(rule, _)| rule).chain([&step.rule]))
        .map(|rule| rule.clone().into_owned())
        .collect()
}

/// Describes how recovery differs from the real broker when one rule is disabled.
fn difference_without(case: &Case, rule: &str) -> Option<String> {
    let release = Release::parse(&case.release).unwrap();
    let store = store_of(case.store());
    let outcome = crate::analysis::simulate_startup(
        &store,
        &recovery_options(case),
        release,
        true,
        Some(rule),
        &mut |_| {},
    );
    compare::states(
        &case.golden,
        outcome.unwrap().outcome.state.as_ref().unwrap(),
    )
}

fn list(rules: &[&str]) -> String {
    rules.iter().map(|rule| format!("\n    {rule}")).collect()
}

#[test]
fn every_rule_fires_in_some_case() {
    let (_, firing) = firing();
    let fired: BTreeSet<&str> = firing.iter().flatten().map(String::as_str).collect();
    let silent: Vec<&str> = rules::ALL
        .iter()
        .map(|rule| rule.id)
        .filter(|id| !fired.contains(id))
        .collect();
    assert!(
        silent.is_empty(),
        "{} rules fire in no case:{}",
        silent.len(),
        list(&silent)
    );
}

#[test]
fn every_step_cites_a_rule_of_the_table() {
    let (cases, firing) = firing();
    for (case, fired) in cases.iter().zip(firing) {
        for rule in fired {
            assert!(
                rules::ALL.iter().any(|row| row.id == rule),
                "{}: {rule} is no row of the table",
                case.label()
            );
        }
    }
}

#[test]
fn without_any_one_rule_some_case_comes_out_differently() {
    let (cases, firing) = firing();
    let mut where_it_fires: BTreeMap<&str, Vec<&Case>> = BTreeMap::new();
    for (case, fired) in cases.iter().zip(firing) {
        for rule in fired {
            where_it_fires.entry(rule.as_str()).or_default().push(case);
        }
    }
    let matters = |rule: &str| {
        let fires_in = where_it_fires.get(rule).map_or(&[][..], Vec::as_slice);
        fires_in
            .iter()
            .any(|case| difference_without(case, rule).is_some())
    };
    let idle: Vec<&str> = rules::ALL
        .iter()
        .map(|rule| rule.id)
        .filter(|rule| !matters(rule))
        .collect();
    assert!(
        idle.is_empty(),
        "{} rules can be taken out and every case is as before:{}",
        idle.len(),
        list(&idle)
    );
}
