//! The work of the search for plans, counted in simulated startups.

use crate::support::incidents::incident;
use crate::support::scratch::list;
use crate::support::work::Work;

/// Every plan for this store does harm, so the search cannot end early.
#[test]
fn a_search_without_an_optimal_plan_simulates_few_startups() {
    let store = incident("rocketmq-restarted-after-zeroed-page");
    let work = Work::watch(list(&store.store));
    let plans = work.analysis.plans(&mut drop).unwrap();
    let loads = work.checkpoint_loads();
    assert!((2..=64).contains(&loads), "{loads}");

    let lost = plans.iter().map(|plan| plan.expect.user_lost());
    let mut lost = Vec::from_iter(lost.flatten());
    lost.dedup();
    // Fillers would save most messages, but leave the stale entries.
    assert_eq!(lost, [12_938, 1_170, 12_938]);
}
