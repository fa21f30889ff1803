//! The advice holds through the next restart: the repaired broker stores a few messages, stops or
//! crashes, and then serves all that it had.

use crate::lab::faults::apply_actions;
use analysed::advice::analysis_of;
use analysed::kafka::KafkaCase;
use analysed::{assert_few_skipped, assert_none, cases, parallel_map, recovery_options, store_of};
use fixtures::sampling::sample;
use storescope_bytes::store::Store;
use storescope_model::broker::RecoveryOptions;
use storescope_model::lab_action::{SimulatedMessageSpec, SimulatedWriteOrFault, WriteStage};
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::losses::Loss;
use storescope_model::result::plan::Plan;

/// Returns `None` unless the advised repair saves a lost message, and otherwise what goes wrong
/// after it.
fn fault_after_restart(store: &Store, options: &RecoveryOptions) -> Option<Option<String>> {
    let analysis = analysis_of(store, options);
    if analysis.diagnosis(&mut drop).unwrap().action() != AdvisedAction::Repair {
        return None;
    }
    let mut first_lost = None;
    let note = &mut |loss: Loss| {
        let is_plain = loss.is_lost_user_message() && !loss.topic.contains(['_', '%']);
        first_lost = first_lost.take().or(is_plain.then_some(loss));
    };
    analysis.losses(note, &mut drop).unwrap();
    let lost = first_lost?;
    let message = SimulatedMessageSpec {
        topic: lost.topic,
        queue: lost.slot.queue_number(),
        body: "after the repair".to_owned(),
        count: 3,
        ..SimulatedMessageSpec::default()
    };
    let plan = Plan::best_local(analysis.plans(&mut drop).unwrap()).unwrap();
    let repaired = analysis.with_plan(plan).unwrap();
    let harm = |store: &Store| {
        let analysis = analysis_of(store, repaired.options());
        let expect = &Plan::unrepaired(analysis.plans(&mut drop).unwrap())
            .unwrap()
            .expect;
        (
            !expect.starts,
            expect.user_lost(),
            expect.decoder_failures(),
        )
    };
    let before = harm(repaired.store());
    for until in [WriteStage::Stopped, WriteStage::Dispatched] {
        let message = message.clone();
        let writes = [SimulatedWriteOrFault::Live { message, until }];
        let written = apply_actions(repaired.store(), repaired.options(), &writes).unwrap();
        if !written.ineffective.is_empty() {
            return None;
        }
        let after = harm(&written.store);
        if after.0 || after.1 > before.1 || after.2 > before.2 {
            return Some(Some(format!("{until:?}: {before:?} becomes {after:?}")));
        }
    }
    Some(None)
}

fn assert_no_fault(labels: impl Iterator<Item = String>, results: Vec<Option<Option<String>>>) {
    let (tried, others): (Vec<_>, Vec<_>) = labels.zip(results).partition(|(_, it)| it.is_some());
    let others = Vec::from_iter(others.into_iter().map(|(label, _)| label));
    assert_few_skipped("no repair saves a message", &others, tried.len() * 20);
    let (labels, faults): (Vec<_>, Vec<_>) = tried
        .into_iter()
        .map(|(label, it)| (label, it.flatten()))
        .unzip();
    assert_none(labels, faults);
}

#[test]
fn a_repaired_rocketmq_store_survives_new_messages_and_a_restart() {
    let cases = sample(cases(), 3);
    let results = parallel_map(&cases, |case| {
        fault_after_restart(&store_of(case.store()), &recovery_options(case))
    });
    assert_no_fault(cases.iter().map(|case| case.label()), results);
}

#[test]
fn a_repaired_kafka_store_survives_new_records_and_a_restart() {
    let cases = analysed::kafka::of_release("3.9.2");
    let results = parallel_map(&cases, |case| {
        let options = RecoveryOptions {
            replicas: Some(1),
            ..case.recovery_options()
        };
        fault_after_restart(&case.store(), &options)
    });
    assert_no_fault(cases.iter().map(|case| case.label()), results);
}
