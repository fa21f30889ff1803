//! The Consumers section says what `offsets` and the advice say, and shows no unknown count as 0.

use crate::support::incidents::site;
use storescope_language::{Language, keys};
use storescope_view::results::groups::{ConsumerState, consumer_groups_under_plans};

#[test]
fn a_group_whose_coordinator_fails_to_load_waits_and_has_no_known_lag() {
    let store = site("kafka-offsets-closed-bit");
    let analysis = store.open();
    let groups = consumer_groups_under_plans(analysis.consumer_offsets(&mut drop).unwrap(), &[]);
    let waits = |id: &str| id == "k-not-served";
    let queues = groups.iter().flat_map(|group| &group.queues);
    let waiting = Vec::from_iter(queues.filter(|it| waits(&it.progress.next.why.id)));
    assert!(!waiting.is_empty());
    for queue in waiting {
        assert_eq!(queue.state, ConsumerState::Blocked);
        let unknown = Language::English.text(keys::RESULT_UNKNOWN);
        assert_eq!(queue.cells(Language::English), [unknown; 3]);
    }
    assert!(groups[0].state == ConsumerState::Blocked && groups[0].needs_attention());
}

#[test]
fn a_share_group_past_the_end_skips_the_records_that_the_advice_names() {
    let store = site("kafka-jobs-torn");
    let analysis = store.open();
    let groups = consumer_groups_under_plans(analysis.consumer_offsets(&mut drop).unwrap(), &[]);
    let workers = groups
        .iter()
        .find(|it| it.totals.group == "workers")
        .unwrap();
    for [_, skipped, _] in [
        workers.cells(Language::English),
        workers.queues[0].cells(Language::English),
    ] {
        assert_eq!(skipped, "84");
    }
}
