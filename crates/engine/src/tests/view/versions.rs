//! The headline and the rows of the comparison of versions.

use crate::analysis::compare_scenario;
use analysed::kafka::{self, KafkaCase};
use analysed::texts::shows;
use analysed::{case, recover, recovery_options, store_of};
use std::rc::Rc;
use storescope_bytes::store::StorePath;
use storescope_language::{Language, keys};
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_model::what_if::WhatIf;
use storescope_view::compare::side_by_side::{
    RecoveryComparison, describe_differences, failure_label,
};
use storescope_view::compare::versions::{distinct_results, headline};
use storescope_view::summary::consequence;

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

#[test]
fn a_version_that_cannot_read_the_files_has_no_losses_to_compare() {
    let mut store = kafka::case("3.9.2", "torn-tail").store();
    let identity = b"version=1\nnode.id=1\ncluster.id=YXQF-JNPLF66TMok1eJh6w\n";
    store.insert(
        StorePath::new("meta.properties"),
        Rc::new(identity.to_vec()),
    );
    let options = RecoveryOptions::default();
    let shown = recover(&store, &options).outcome;
    let scenario = WhatIf::with_release(&options, "kafka-2.3.0".to_owned());
    let old = compare_scenario(&scenario, &store, &shown, &mut drop).unwrap();

    let said = consequence(&old.outcome, Language::English).to_string();
    assert!(
        shows(&said, "consequence.cannot-read") && said.contains("meta.properties"),
        "{said}"
    );
    let label = Language::English.text(keys::DIFFERS_CANNOT_READ);
    assert_eq!(failure_label(&old.outcome, Language::English), Some(label));
    assert_eq!(failure_label(&shown, Language::English), None);
    assert!(describe_differences(&old.differs, Language::English).contains(label));
}

#[test]
fn the_headline_names_the_versions_that_agree() {
    let releases = ["3.9.2", "4.0.1", "4.4.0"].map(str::to_owned);
    let results = distinct_results([(&releases[..], None)].into_iter(), &releases.each_ref());
    let said = headline(&results, true, Language::English).to_string();
    assert!(said.contains("3.9–4.4"), "{said}");
}
