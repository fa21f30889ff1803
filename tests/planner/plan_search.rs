//! The work of the search for plans, counted in simulated startups.

use crate::support::incidents::incident;

/// Every plan for this store does harm, so the search cannot end early.
#[test]
fn a_search_without_an_optimal_plan_simulates_few_startups() {
    let store = incident("rocketmq-restarted-after-zeroed-page");
    let analysis = store.open();
    let mut reports = Vec::new();
    let plans = analysis
        .plans(&mut |progress| reports.push((progress.bytes, progress.of)))
        .unwrap();
    // Each startup after the first changes the total, and begins at 1/3 of it, 2/4, 3/5 and so on.
    reports.dedup_by_key(|(_, total)| *total);
    reports.retain(|(bytes, total)| (1..100).any(|step| bytes * (step + 2) == total * step));
    assert!((2..=48).contains(&reports.len()), "{}", reports.len());

    let lost = plans.iter().map(|plan| plan.expect.user_lost());
    let mut lost = Vec::from_iter(lost.flatten());
    lost.dedup();
    assert_eq!(lost, [1_170, 12_938]);
}
