//! Facts only fill texts, so no decision may depend on them.

use crate::support::any_case::{all_cases, open};
use crate::support::{assert_none, parallel_map};
use fixtures::sampling::sample;
use serde_json::{Value, json};
use storescope_advice::AcceptedLosses;
use storescope_engine::Analysis;
use storescope_model::broker::RecoveryOptions;

fn remove_facts(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(remove_facts),
        Value::Object(members) => {
            members.retain(|name, _| name != "facts" && name != "firstUnserved");
            members.values_mut().for_each(remove_facts);
        }
        _ => {}
    }
}

/// Returns each decision with its name. A problem includes its scope, its costs and its remedies.
fn decisions(analysis: &Analysis) -> Vec<(&'static str, String)> {
    let diagnosis = analysis.diagnosis(&mut drop).unwrap();
    let mut problems = json!(diagnosis.problems());
    remove_facts(&mut problems);
    let steps = diagnosis.steps().iter();
    let steps = Vec::from_iter(steps.map(|it| (it.problems(), it.repair(), it.starts_broker())));
    let costs = (diagnosis.as_it_is(), diagnosis.advised());
    let statuses = (diagnosis.status(), diagnosis.status_of_plans());
    let guard = analysis.guard().verdict(&mut drop);
    let guard = guard.map(|it| (it.decide(&AcceptedLosses::default()), it.token()));
    vec![
        ("action", format!("{:?}", diagnosis.action())),
        ("advised plan", format!("{:?}", diagnosis.advised_plan())),
        ("statuses", format!("{statuses:?}")),
        ("guard", format!("{guard:?}")),
        ("costs", format!("{costs:?}")),
        ("problems", problems.to_string()),
        ("steps", format!("{steps:?}")),
    ]
}

fn first_difference(path: &str) -> Option<String> {
    let analysis = open(path);
    let blind = analysis.with_options(&RecoveryOptions {
        withholds_facts: true,
        ..analysis.options().clone()
    });
    let diagnosis = blind.diagnosis(&mut drop).unwrap();
    let mut findings = diagnosis.problems().iter().flat_map(|it| it.findings());
    if let Some(finding) = findings.find(|finding| !finding.facts.is_empty()) {
        return Some(format!("{} has kept its facts", finding.id));
    }
    let mut pairs = decisions(&analysis).into_iter().zip(decisions(&blind));
    let ((name, with), (_, without)) = pairs.find(|(with, without)| with != without)?;
    Some(format!("{name}:\n{with}\n{without}"))
}

#[test]
fn no_decision_changes_when_the_facts_are_erased() {
    let paths = sample(all_cases(), 9);
    let differences = parallel_map(&paths, |path| first_difference(path));
    assert_none(paths, differences);
}
