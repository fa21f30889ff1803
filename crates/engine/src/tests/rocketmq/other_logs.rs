//! Tests stores with a DLedger log or compacted topics: startup matches the real broker, and
//! losses, plans and `check` work on them.

use crate::input;
use crate::tests::checks;
use analysed::case::Case;
use analysed::damage::{SeededRng, damage_blindly};
use analysed::{
    assert_none, case, compare, losses, other_logs, parallel_map, plans, recover,
    recover_with_state, recovery_options, root, store_of,
};
use std::collections::BTreeSet;
use storescope_language::Language;
use storescope_model::broker::StoreBrowser;
use storescope_model::replay::sub_steps::RunOfMessages;
use storescope_model::result::outcome::EndKind;
use storescope_rocketmq::RocketMq;

/// Returns a 5.3.3 node that was killed, without any other damage.
fn killed() -> Case {
    Case::open(&root().join("tests/cases/rocketmq/other_logs/5.3.3/dledger-132"))
}

/// Returns the numbers of log entries and queue entries in the real broker once it is master.
fn entries_and_units(case: &Case) -> (u64, u64) {
    let ready = &case.golden["afterReput"];
    let queues = ready["consumeQueues"].as_array().unwrap().iter();
    let units = queues.map(|queue| queue["maxOffsetInQueue"].as_u64().unwrap());
    (
        ready["dledger"]["ledgerEndIndex"].as_u64().unwrap() + 1,
        units.sum(),
    )
}

#[test]
fn every_startup_matches_the_real_broker() {
    let cases = other_logs();
    let found = parallel_map(&cases, |case| {
        let outcome = recover_with_state(&store_of(case.store()), &recovery_options(case)).outcome;
        compare::states(&case.golden, outcome.state.as_ref().unwrap())
    });
    assert_none(cases.iter().map(Case::label), found);
}

/// The real broker ignores the entry headers when it computes its log end, and so truncates queue
/// entries of intact messages.
#[test]
fn a_crash_alone_costs_the_last_messages_and_a_plan_keeps_them() {
    let case = killed();
    let (store, asked) = (store_of(case.store()), recovery_options(&case));
    let (entries, units) = entries_and_units(&case);
    assert!(units < entries);
    assert_eq!(
        losses::lost_messages(&store, &asked).len() as u64,
        entries - units
    );
    let (best, _) = plans::best_and_plain(&store, &asked);
    assert_eq!(plans::remedies(&best), ["dledger-checkpoint-away"]);
    assert_eq!(best.expect.lost(), Some(0));
}

#[test]
fn headers_and_filler_are_no_damage_and_hide_no_message() {
    let case = killed();
    let (entries, _) = entries_and_units(&case);
    let mut store = case.store();
    store.files.remove("abort");
    let checked = checks::check(store.clone(), &recovery_options(&case));
    assert_eq!(checks::kinds(&checked), BTreeSet::new());
    assert_eq!(checked.seen.messages, entries);
    let mut listed = 0;
    RocketMq
        .for_each_log_entry(
            &store_of(store),
            &recovery_options(&case),
            &mut |_, _, _| listed += 1,
        )
        .unwrap();
    assert_eq!(listed, entries);
}

#[test]
fn playback_can_stop_at_every_entry() {
    let (store, asked) = (store_of(killed().store()), recovery_options(&killed()));
    let steps = recover(&store, &asked).outcome.trace.steps.clone();
    let run = steps.iter().find_map(RunOfMessages::of).unwrap();
    let broker = input::model_for(&store, &asked);
    let found = broker.record_playback_steps(&store, &asked, run.stretch, u32::MAX, &mut |_| {});
    assert_eq!(found.unwrap().moments.len() as i64, run.messages);
}

#[test]
fn what_is_not_simulated_is_reported() {
    let node = killed();
    let start = |release: &str, store| {
        let mut asked = recovery_options(&node);
        asked.release = Some(format!("rocketmq-{release}"));
        recover(&store_of(store), &asked).outcome
    };
    assert!(!start("5.3.0", node.store()).is_limited());
    assert!(!start("5.2.0", node.store()).is_limited());
    assert_eq!(start("4.9.2", node.store()).end.kind, EndKind::Unreadable);
    let mut both = node.store();
    both.files.extend(case("clean-shutdown").store().files);
    assert_eq!(start("5.3.3", both).end.kind, EndKind::Unreadable);
}

#[test]
fn every_kind_of_finding_is_in_some_case() {
    let checked = parallel_map(&other_logs(), |case| {
        checks::check(case.store(), &recovery_options(case)).findings
    });
    let met: BTreeSet<String> = checked
        .into_iter()
        .flatten()
        .map(|found| found.id)
        .collect();
    let texts = Language::English.texts();
    let kinds = texts.filter_map(|(key, _)| key.strip_prefix("finding."));
    let kinds = kinds.filter(|id| id.starts_with("dledger-") || id.starts_with("compaction-"));
    let without: Vec<_> = kinds.filter(|id| !met.contains(*id)).collect();
    assert_eq!(without, ["dledger-5-2"], "only old capsules have it");
}

#[test]
fn random_damage_ends_in_a_verdict() {
    let mut dice = SeededRng::of_seed(1);
    for case in other_logs() {
        let mut store = case.store();
        for _ in 0..3 {
            let is_own =
                |path: &&String| path.starts_with("dledger-") || path.starts_with("compaction/");
            let own: Vec<String> = store.files.keys().filter(is_own).cloned().collect();
            damage_blindly(&mut store, dice.of(&own).as_str(), &mut dice);
            let checked = checks::check(store.clone(), &recovery_options(&case));
            assert!(checked.unread.is_none(), "{}", case.label());
        }
    }
}
