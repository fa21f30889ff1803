//! The headline of the comparison of versions.

use analysed::{case, recover, recovery_options, store_of};
use storescope_language::Language;
use storescope_model::Outcome;
use storescope_view::compare::side_by_side::RecoveryComparison;
use storescope_view::compare::versions::{distinct_results, headline};

#[test]
fn the_version_matters_for_queues_but_not_for_an_index_count() {
    let case = case("crash-intact");
    let shown = recover(&store_of(case.store()), &recovery_options(&case)).outcome;
    let matters = |change: fn(&mut Outcome)| {
        let mut other = shown.clone();
        change(&mut other);
        let comparison = RecoveryComparison::new(&shown, other);
        let simulated = [(&[][..], None), (&[][..], Some(&comparison))];
        let results = distinct_results(simulated.into_iter(), &[]);
        assert_eq!(results.len(), 2);
        headline(&results, true, Language::English)
            .to_string()
            .starts_with("The version matters")
    };
    assert!(!matters(|other| other.counts.index_entries_rebuilt += 1));
    assert!(matters(|other| other.counts.queue_entries_cut += 1));
}
