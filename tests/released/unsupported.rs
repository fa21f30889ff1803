//! A broker that omits an analysis reports "not supported", and never "nothing found".

use super::broker_trait::ReleasedToy;
use crate::architecture::toy::Toy;
use std::rc::Rc;
use storescope::broker::{Broker, RecoveryOptions, RecoveryResult};
use storescope::brokers::Brokers;
use storescope::model::result::advice::AdvisedAction;
use storescope::model::result::effects::StartupSideEffects;
use storescope::model::result::plan::{ExpectedPlanResult, Plan};
use storescope::store::{Store, StorePath};

/// Recovers a log whose last record is torn. The toy broker implements only the required methods.
fn recover_torn_log() -> (Store, RecoveryResult) {
    let mut store = Store::new("torn");
    store.insert(
        StorePath::new("toy.log"),
        Rc::new(b"322 one\n536 thr".to_vec()),
    );
    let recovered = Toy
        .recover(&store, &RecoveryOptions::default(), false, &mut |_| {})
        .unwrap();
    assert!(recovered.outcome.end.is_loaded());
    (store, recovered)
}

#[test]
fn omitted_analyses_return_an_unsupported_error() {
    let (store, recovered) = recover_torn_log();
    let options = RecoveryOptions::default();
    let brokers: [&dyn Broker; 2] = [&Toy, &ReleasedToy];
    let errors = brokers.map(|toy| {
        [
            toy.losses(&store, &recovered, &options, &mut drop, &mut |_| {})
                .unwrap_err(),
            toy.clean_up(&store, &recovered, &options, 0).unwrap_err(),
            toy.positions(&store, &recovered, &options).unwrap_err(),
            toy.log_entries(&store, &options, &mut |_, _, _| {})
                .unwrap_err(),
            toy.dump(&store, &options, &mut drop).unwrap_err(),
        ]
    });
    for error in errors.iter().flatten() {
        assert!(error.is_unsupported(), "{error}");
    }
    for [losses, ..] in errors {
        assert_eq!(
            losses.to_string(),
            "the loss analysis is not supported for Toy"
        );
    }
}

#[test]
fn a_broker_without_a_loss_analysis_gets_no_loss_count_and_no_advice_to_start() {
    let (store, mut recovered) = recover_torn_log();
    // This plan shows no harm, so on its own it gives the advice to start.
    let plans = [Plan {
        expect: ExpectedPlanResult {
            starts: true,
            effects: Some(StartupSideEffects::default()),
            ..ExpectedPlanResult::default()
        },
        ..Plan::default()
    }];
    assert_eq!(
        AdvisedAction::of(&recovered.outcome, Some(&plans)),
        AdvisedAction::Start
    );

    let counted = Brokers(&[&ReleasedToy]).count_losses(
        &store,
        &mut recovered,
        &RecoveryOptions::default(),
        &mut drop,
    );
    assert!(counted.unwrap_err().is_unsupported());
    assert_eq!(recovered.outcome.losses, None);
    assert_eq!(
        AdvisedAction::of(&recovered.outcome, Some(&plans)),
        AdvisedAction::Unknown
    );
}
