//! Compares one store under several versions, settings or edits, and the logs of two stores.

use crate::analysis::compare_scenario;
use crate::cluster::logs;
use crate::input;
use crate::lab;
use analysed::advice::assessed;
use analysed::kafka::KafkaCase;
use analysed::kafka::Recover;
use analysed::{case, kafka, recovery_options, store_of};
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::Edit;
use storescope_model::result::difference::{
    ComparedVerdictField, compare_verdict_fields, difference,
};
use storescope_model::what_if::WhatIf;

fn under(store: &Store, asked: &RecoveryOptions, release: &str) -> Outcome {
    let what_if = WhatIf::with_release(asked, release.to_owned());
    lab::recover(&what_if, store, &mut |_| {}).unwrap().outcome
}

/// The queues lag after a clean shutdown. 4.9 dispatches the missing messages at startup, and 5.1
/// resumes at the log end. 5.3 and 5.5 dispatch during recovery, but skip the first missing
/// message.
#[test]
fn a_store_whose_queues_lag_is_caught_up_by_some_versions_only() {
    let case = case("clean-lag");
    let (store, asked) = (store_of(case.store()), recovery_options(&case));
    let rebuilt = |release| under(&store, &asked, release).counts.queue_entries_rebuilt;
    let of_4_9 = rebuilt("rocketmq-4.9.3");
    assert!(of_4_9 > 0);
    assert_eq!(rebuilt("rocketmq-4.9.8"), of_4_9);
    assert_eq!(rebuilt("rocketmq-5.1.4"), 0);
    assert_eq!(rebuilt("rocketmq-5.3.3"), of_4_9 - 1);
    assert_eq!(rebuilt("rocketmq-5.5.1"), of_4_9 - 1);

    let (left, right) = (
        under(&store, &asked, "rocketmq-4.9.3"),
        under(&store, &asked, "rocketmq-5.1.4"),
    );
    let found = difference(&left, &right);
    let queues = ComparedVerdictField::Count {
        count: "queueEntriesRebuilt".to_owned(),
        left: of_4_9,
        right: 0,
    };
    assert!(found.verdict.contains(&queues), "{:?}", found.verdict);
    let is_end =
        |differs: &ComparedVerdictField| matches!(differs, ComparedVerdictField::End { .. });
    assert!(!found.verdict.iter().any(is_end), "both start");
}

fn of_4_9() -> Vec<Vec<&'static str>> {
    vec![
        vec!["4.9.0"],
        vec!["4.9.1"],
        vec!["4.9.2"],
        vec!["4.9.3", "4.9.8"],
    ]
}

/// The files fit 4.7.1 to 4.9.8, and the last two candidates have the same rules.
#[test]
fn versions_with_the_same_rules_are_one_candidate() {
    let case = case("clean-lag");
    let store = store_of(case.store());
    let courses = input::model_for(&store, &RecoveryOptions::default())
        .releases_that_can_start(&store)
        .allowed;
    assert_eq!(courses, of_4_9());
}

/// This applies whether the version 4.9 was detected or given.
#[test]
fn an_upgrade_may_start_with_every_later_version() {
    let case = case("clean-lag");
    let store = store_of(case.store());
    let names = [
        "5.0.0", "5.1.0", "5.1.1", "5.1.4", "5.2.0", "5.3.1", "5.3.3", "5.3.4", "5.4.0", "5.5.0",
        "5.5.1",
    ];
    let mut all = of_4_9();
    all.extend(names.map(|name| vec![name]));
    for asked in [RecoveryOptions::default(), recovery_options(&case)] {
        assert_eq!(
            input::model_for(&store, &asked)
                .releases_that_can_start(&store)
                .onward,
            all
        );
    }
    let later = analysed::case_of("5.3.3", "clean-lag");
    let store = store_of(later.store());
    let later =
        input::model_for(&store, &RecoveryOptions::default()).releases_that_can_start(&store);
    assert_eq!(later.onward, all[8..]);
}

/// The summary that the page gets for another version has the same verdict differences as the full
/// outcome.
#[test]
fn the_summary_of_another_version_keeps_its_verdict_and_omits_its_lists() {
    let case = case("crash-lag");
    let (store, asked) = (store_of(case.store()), recovery_options(&case));
    let left = under(&store, &asked, "rocketmq-4.9.3");
    let right = under(&store, &asked, "rocketmq-5.1.4");
    let scenario = WhatIf::with_release(&asked, "rocketmq-5.1.4".to_owned());
    let beside = compare_scenario(&scenario, &store, &left, &mut |_| {}).unwrap();
    let whole = difference(&left, &right);
    assert_eq!(beside.differs, whole.verdict);
    let told: Vec<ComparedVerdictField> = compare_verdict_fields(&left, &beside.outcome)
        .into_iter()
        .filter(ComparedVerdictField::is_different)
        .collect();
    assert_eq!(told, whole.verdict);
    assert!(beside.outcome.trace.steps.is_empty() && beside.outcome.files.is_empty());
    // 4.9 recovers before it loads the delay levels, so a delayed message is delivered immediately.
    // 5.1 loads them first.
    let is_hazard = |differs: &&ComparedVerdictField| matches!(differs, ComparedVerdictField::Hazard { hazard, left: Some(_), right: None } if hazard == "hazard-delivery-time");
    assert_eq!(told.iter().filter(is_hazard).count(), 1, "{told:?}");
    let levels = beside.parted.iter().find(|pair| {
        let left = pair.left.as_ref();
        left.is_some_and(|step| step.rule == "load.delay-queues")
    });
    assert!(levels.is_some(), "the step on which they part");
}

#[test]
fn a_comparison_reports_progress_while_it_counts_the_losses() {
    // Progress is reported every 8 MiB, and this log has 12.
    let archive =
        analysed::root().join("tests/cases/advice/problems/rocketmq-full-disk-unread.tar.zst");
    let node = crate::Analysis::open(archive, &RecoveryOptions::default()).unwrap();
    let (store, asked) = (node.store(), node.options());
    let what_if = WhatIf::with_release(asked, "rocketmq-4.7.1".to_owned());
    let baseline = under(store, asked, "rocketmq-4.6.0");
    let (mut of_recovery, mut of_comparison) = (0, 0);
    lab::recover(&what_if, store, &mut |_| of_recovery += 1).unwrap();
    let count = &mut |_| of_comparison += 1;
    let compared = compare_scenario(&what_if, store, &baseline, count)
        .unwrap()
        .outcome;
    assert!(compared.losses.is_some(), "{:?}", compared.end);
    assert!(of_comparison > of_recovery, "{of_comparison} reports");
}

/// Only the commit log is provided, so no file reveals the version.
#[test]
fn every_candidate_gets_a_verdict_if_the_files_do_not_reveal_the_version() {
    let case = case("clean-lag");
    let mut store = store_of(case.store());
    let paths: Vec<StorePath> = store.files().map(|(path, _)| path.clone()).collect();
    for path in paths {
        if !path.as_str().starts_with("commitlog/") && !path.as_str().starts_with("consumequeue/") {
            store.remove(&path);
        }
    }
    let nobody_said = RecoveryOptions {
        release: None,
        ..recovery_options(&case)
    };
    let scenario = WhatIf {
        asked: nobody_said.clone(),
        edits: Vec::new(),
    };
    let outcome = lab::recover(&scenario, &store, &mut |_| {})
        .unwrap()
        .outcome;
    let found = assessed(&store, &nobody_said).0.candidates;
    assert!(!found.is_empty());
    for candidate in &found {
        assert!(!candidate.releases.contains(&outcome.broker.release));
        let alone = under(
            &store,
            &nobody_said,
            &format!("rocketmq-{}", candidate.releases[0]),
        );
        let same = alone.counts == outcome.counts && alone.ledger == outcome.ledger;
        assert_eq!(candidate.differs.is_empty(), same, "{candidate:?}");
    }
    assert!(found.iter().any(|candidate| !candidate.differs.is_empty()));
}

/// Kafka verifies nothing after a clean shutdown. Without the marker, it reads from the recovery
/// point on. The goldens were recorded without the marker.
#[test]
fn without_the_shutdown_marker_a_directory_is_checked_from_the_recovery_point_on() {
    let flag = StorePath::new(".kafka_cleanshutdown");
    for (name, is_found) in [
        ("noflag-corrupt-tail", true),
        // The first segment is flushed, so it is not verified with or without the marker.
        ("noflag-corrupt-first", false),
        // It is verified if the recovery point is 0.
        ("noflag-rp-zero-corrupt-first", true),
    ] {
        let case = kafka::case("3.9.2", name);
        let mut clean = case.store();
        clean.insert(flag.clone(), Rc::new(Vec::new()));
        let outcome = |edits| {
            let what_if = WhatIf {
                asked: case.recovery_options(),
                edits,
            };
            lab::recover(&what_if, &clean, &mut |_| {}).unwrap().outcome
        };
        let cut = |outcome: &Outcome| {
            outcome.ledger.cut_readable.bytes + outcome.ledger.cut_unreadable.bytes
        };
        assert_eq!(cut(&outcome(Vec::new())), 0, "{name}: trusted");
        let without = outcome(vec![Edit::delete(flag.clone())]);
        assert_eq!(cut(&without) > 0, is_found, "{name}");
        // `crates/kafka/src/tests/oracle.rs` verifies that this outcome matches the real broker.
        let real = case.recover();
        assert_eq!(
            (without.marks, without.ledger),
            (real.marks, real.ledger),
            "{name}"
        );
    }
}

/// One replica stopped earlier, so the difference begins at its log end.
#[test]
fn two_logs_differ_from_the_first_message_that_only_one_has() {
    let case = case("clean-shutdown");
    let asked = recovery_options(&case);
    let (left, mut right) = (store_of(case.store()), store_of(case.store()));
    let of = |left: &Store, right: &Store| logs::compare((left, &asked), (right, &asked)).unwrap();
    let same = of(&left, &right);
    assert_eq!((same.len(), same[0].first_difference), (1, None));
    assert!(same[0].left.entries > 0 && same[0].left == same[0].right);

    let mut offsets = Vec::new();
    input::model_for(&left, &asked)
        .for_each_log_entry(&left, &asked, &mut |_, offset, _| offsets.push(offset))
        .unwrap();
    let (last_but_one, last) = (offsets[offsets.len() - 2], offsets[offsets.len() - 1]);
    let (path, mut bytes, start) = file_of(&left, last_but_one);
    let at = usize::try_from(last_but_one - start).unwrap();
    bytes[at..].fill(0);
    right.insert(path, Rc::new(bytes));
    let cut = &of(&left, &right)[0];
    assert_eq!(cut.first_difference, Some(last_but_one));
    assert_eq!(
        (
            cut.only_left.entries,
            cut.only_left.first,
            cut.only_left.last
        ),
        (2, Some(last_but_one), Some(last))
    );
    assert_eq!((cut.only_right.entries, cut.other_bytes.entries), (0, 0));

    let (path, mut bytes, start) = file_of(&left, offsets[3]);
    let body = usize::try_from(offsets[3] - start).unwrap() + 90;
    bytes[body] ^= 1;
    right.insert(path, Rc::new(bytes));
    let flipped = &of(&left, &right)[0];
    assert_eq!(flipped.first_difference, Some(offsets[3]));
    assert_eq!(
        (flipped.other_bytes.entries, flipped.other_bytes.first),
        (1, Some(offsets[3]))
    );
}

/// Returns the path, the bytes and the base offset of the log file that contains an offset.
fn file_of(store: &Store, offset: i64) -> (StorePath, Vec<u8>, i64) {
    store
        .files()
        .filter(|(path, _)| path.as_str().starts_with("commitlog/"))
        .find_map(|(path, file)| {
            let start: i64 = path.name().parse().unwrap();
            let size = i64::try_from(file.size()).unwrap();
            let mut bytes = vec![0; usize::try_from(file.size()).unwrap()];
            file.read_exact_at(0, &mut bytes).unwrap();
            (start..start + size)
                .contains(&offset)
                .then(|| (path.clone(), bytes, start))
        })
        .unwrap()
}
