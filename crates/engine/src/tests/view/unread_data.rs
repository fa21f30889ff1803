//! The verdict, the lists and the views claim only what was actually read. Unread data is never
//! reported as intact.

use crate::input;
use crate::operations;
use crate::tests::checks::check_without_plans;
use crate::tests::input::bad_input::{outcome, recover_modified};
use analysed::advice;
use analysed::advice::advised;
use analysed::advice::outcome_lines;
use analysed::case::StoreFiles;
use analysed::kafka::KafkaCase;
use analysed::kafka::Recover;
use analysed::texts::{shows, shows_with};
use analysed::{case, case_of, kafka, recovery_options, store_of};
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_language::Language;
use storescope_model::Severity;
use storescope_model::broker::{BrowseContext, RecoveryOptions};
use storescope_model::contents::rows::{PullRequest, RecoveredLogState};
use storescope_model::facts;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::result::outcome::{EndKind, Fate};
use storescope_model::{Finding, Outcome};
use storescope_view::browse::partitions;
use storescope_view::common::steps;
use storescope_view::{Tone, text};

/// Returns the verdict's headline and next step as plain text.
fn headline_and_next_step(outcome: &Outcome, language: Language) -> (String, String) {
    let headline = text::verdict_lines(outcome, language).remove(0);
    (
        headline,
        advice::sentence(outcome, None, language).to_string(),
    )
}

/// The commit log was left out of the copy, so recovery would delete every queue.
#[test]
fn a_missing_log_costs_the_queues_and_must_be_restored_first() {
    let case = analysed::case("clean-lag");
    let mut files = case.store();
    files
        .files
        .retain(|path, _| !path.starts_with("commitlog/"));
    let (store, asked) = (store_of(files), recovery_options(&case));
    let (_, next) = advice::advised(&store, &asked, Language::English);
    let outcome = outcome(store, &asked);
    let (headline, _) = headline_and_next_step(&outcome, Language::English);
    assert!(
        shows(&headline, "warning.hazard-queues-destroyed"),
        "{headline}"
    );
    assert!(shows(&next, "restore.hazard-queues-destroyed"), "{next}");
    let whole = outcome_lines(&outcome, Language::English).join("\n");
    for key in [
        "verdict.queue-cut",
        "run.logic.unit-ahead",
        "tally.logic.unit-ahead",
    ] {
        assert!(!shows(&whole, key), "{key}: {whole}");
    }
}

#[test]
fn the_advice_names_a_missing_log_file_whether_or_not_startup_hangs() {
    for name in [
        "crash-middle-file-missing",
        "clean-middle-file-missing-queues-lost",
    ] {
        let case = case(name);
        let advice =
            |language| advised(&store_of(case.store()), &recovery_options(&case), language).1;
        for language in Language::ALL {
            let next = advice(language);
            assert!(next.contains("commitlog/00000000000000016384"), "{next}");
        }
        let next = advice(Language::English);
        assert!(next.starts_with("Do not start the broker"), "{next}");
    }
}

#[test]
fn a_picture_is_no_consume_queue() {
    let mut dropped = Store::new("holiday");
    for (path, bytes) in [("beach.png", &b"\x89PNG\r\n\x1a\n"[..]), ("2023", &[1; 40])] {
        dropped.insert(StorePath::new(path), Rc::new(bytes.to_vec()));
    }
    let opened = input::open(dropped);
    let ids: Vec<&str> = opened.findings.iter().map(|one| one.id.as_str()).collect();
    assert_eq!(ids, ["not-a-store"]);
}

/// A checkpoint of zeros means that no flush was ever recorded.
#[test]
fn a_time_of_zero_is_none_and_not_1970() {
    let outcome = recover_modified("crash-checkpoint-zeroed", |_| {});
    for (language, none) in [
        (Language::English, "no flush of the commit log"),
        (Language::Chinese, "没有刷盘记录"),
    ] {
        let whole = outcome_lines(&outcome, language).join("\n");
        assert!(!whole.contains("1970"), "{whole}");
        let mut steps = outcome.trace.steps.iter();
        let read = steps.find(|step| step.rule == "load.checkpoint-read");
        let read = steps::sentence(read.unwrap(), language).to_string();
        assert!(read.contains(none), "{read}");
    }
}

/// `DefaultMessageStore#getMessage` returns `nextOffsetCorrection(offset, minOffset)` up to 4.9.3
/// if the queue begins at 0. From 4.9.4 on it always returns `maxOffset`.
#[test]
fn a_consumer_beyond_the_end_starts_over_up_to_4_9_3_and_resumes_at_the_end_later() {
    let case = case_of("4.9.3", "crash-intact");
    let store = store_of(case.store());
    for (release, starts_over) in [("4.9.3", true), ("4.9.4", false), ("5.3.3", false)] {
        let asked = RecoveryOptions {
            release: Some(format!("rocketmq-{release}")),
            ..recovery_options(&case)
        };
        let recovered = operations::recover(&store, &asked, false, &mut |_| {}).unwrap();
        let pull = PullRequest {
            queue: "Order_topic/0".to_owned(),
            offset: 1000,
            tags: "*".to_owned(),
            most: 32,
        };
        let known = RecoveredLogState::of(&recovered.outcome);
        let pulled = input::model_for(&store, &asked)
            .simulate_pull(
                BrowseContext::of(&store, &asked, &known),
                &pull,
                StoreSnapshotPoint::Before,
            )
            .unwrap();
        assert_eq!(pulled.status, "OFFSET_OVERFLOW_BADLY");
        let next = if starts_over { 0 } else { pulled.max_offset };
        assert_eq!(pulled.next_offset, next, "{release}");
    }
}

/// Zeros after the last batch were never written. The headline, diagram, totals, steps and files
/// must agree on that.
#[test]
fn zeros_that_kafka_truncates_are_never_called_a_loss() {
    for release in kafka::RELEASES {
        let mut outcome = kafka::case(release, "zero-tail").recover();
        text::fill_sentences(&mut outcome);
        let (headline, _) = headline_and_next_step(&outcome, Language::English);
        let keys = ["consequence.truncates-nothing", "losses.none.kafka"];
        assert!(keys.iter().any(|key| shows(&headline, key)), "{headline}");
        assert!(
            outcome.map.dirty.is_empty(),
            "nothing is red in the picture"
        );
        assert_eq!(outcome.ledger.cut_unreadable.bytes, 0);
        assert!(outcome.files.iter().all(|file| file.fate != Fate::Cut));
        let mut of_segments = outcome
            .trace
            .steps
            .iter()
            .filter(|step| step.rule == "k.segment-cut");
        let step = of_segments.next().unwrap();
        assert_eq!(steps::tone(&outcome, step), Tone::Plain);
        let said = steps::sentence(step, Language::English).to_string();
        assert!(shows(&said, "rule.k.segment-cut.zeros"), "{said}");
    }
}

/// The recovery point is after two of the three segments, so recovery does not read them.
#[test]
fn a_partly_read_partition_says_how_much_was_verified() {
    let outcome = kafka::case("3.9.2", "zero-tail").recover();
    let said = partitions::lines(&outcome.partitions, Language::English).join("\n");
    assert!(outcome.ledger.unread.bytes > 0);
    let said = said.replace(['\u{202f}', '\u{a0}'], " ");
    assert!(
        !said.contains("intact") && said.contains("5 657 B of 29.3 KiB"),
        "{said}"
    );
}

/// An index was deleted after a clean shutdown. Recovery rebuilds it, so no consumer is affected.
#[test]
fn a_missing_index_that_recovery_rebuilds_affects_no_consumer() {
    let case = kafka::case("3.9.2", "clean-index-deleted");
    let checked =
        check_without_plans(&case.store(), &case.recovery_options(), &mut |_| {}).unwrap();
    assert_eq!(
        (
            checked.problem_count(),
            checked
                .findings
                .iter()
                .filter(|it| it.severity < Severity::Info && it.decisive)
                .count()
        ),
        (1, 1)
    );
}

/// Only `commitlog` was copied, so the kind of shutdown and the contents of the queues are unknown.
#[test]
fn parts_that_were_not_provided_are_named_and_not_counted_as_losses() {
    let log_alone = |store: &mut StoreFiles| {
        store.files.retain(|path, _| path.starts_with("commitlog/"));
        store.dirs.retain(|path| path.starts_with("commitlog"));
    };
    let outcome = recover_modified("clean-lag", log_alone);
    let (headline, next) = headline_and_next_step(&outcome, Language::English);
    for part in ["consumequeue", "index", "checkpoint", "abort"] {
        assert!(headline.contains(part) && next.contains(part), "{headline}");
    }
    assert!(outcome.hazards().next().is_none(), "{:?}", outcome.findings);
    let ids: BTreeSet<&str> = outcome.findings.iter().map(|one| one.id.as_str()).collect();
    assert!(ids.contains("stop-same"), "{ids:?}");
    // The corrupt record is outside the three files that are read after a clean shutdown. Only
    // crash recovery truncates there.
    let outcome = recover_modified("clean-crc-first-file", log_alone);
    let mut findings = outcome.findings.iter();
    let told = findings.find(|one| one.id == "stop-differs").unwrap();
    assert_eq!(told.facts.get("cut"), Some(&storescope_model::Fact::Int(0)));
    let whole = recover_modified("clean-lag", |_| {});
    assert!(!whole.is_limited());
}

#[test]
fn partitions_without_their_log_directory_report_the_missing_shutdown_marker() {
    let case = kafka::case("3.9.2", "clean-corrupt-first");
    let mut alone = Store::new("logs");
    for (path, file) in case.store().files() {
        if !path.parent().as_str().is_empty() {
            alone.insert(path.clone(), file.clone());
        }
    }
    let outcome = outcome(alone, &case.recovery_options());
    let (headline, _) = headline_and_next_step(&outcome, Language::English);
    assert!(headline.contains(".kafka_cleanshutdown"), "{headline}");
    let told = outcome.findings.iter().any(|one| one.id == "stop-differs");
    assert!(told, "{:?}", outcome.findings);
}

/// The version was chosen by hand, or is left over from the previous store.
#[test]
fn a_version_of_the_wrong_broker_gives_no_verdict() {
    let kafka = kafka::case("3.9.2", "clean-shutdown").store();
    let asked = RecoveryOptions {
        release: Some("rocketmq-5.3.3".to_owned()),
        ..RecoveryOptions::default()
    };
    let ended = outcome(kafka, &asked);
    assert_eq!(ended.end.kind, EndKind::Unreadable);
    let (headline, next) = headline_and_next_step(&ended, Language::English);
    let found = facts! { found = "Kafka" };
    assert!(
        shows_with(&headline, "end.other-broker", &found),
        "{headline}"
    );
    assert!(shows_with(&next, "next.other-broker", &found), "{next}");
}

/// After a clean shutdown the recovery point is the log end. A shorter log means that the copy is
/// incomplete.
#[test]
fn a_partition_that_ends_before_its_recovery_point_is_reported_as_incomplete() {
    for case in kafka::cases() {
        if ["clean-shutdown", "crash-undamaged"].contains(&case.name.as_str()) {
            let whole = outcome(case.store(), &case.recovery_options());
            let is_short = |finding: &Finding| finding.id == "k-log-short";
            assert!(!whole.findings.iter().any(is_short), "{}", case.label());
        }
    }
    let case = kafka::case("3.9.2", "clean-shutdown");
    let mut store = Store::new("logs");
    let mut logs = Vec::new();
    for (path, file) in case.store().files() {
        store.insert(path.clone(), file.clone());
        if path.as_str().starts_with("mix-0/") && path.as_str().ends_with(".log") {
            logs.push(path.clone());
        }
    }
    store.remove(logs.last().unwrap());
    let (_, next) = advice::advised(&store, &case.recovery_options(), Language::English);
    let outcome = outcome(store, &case.recovery_options());
    let (headline, _) = headline_and_next_step(&outcome, Language::English);
    assert!(shows(&headline, "warning.k-log-short"), "{headline}");
    assert!(shows(&next, "restore.k-log-short"), "{next}");
}

/// The file size setting is not inferred from a single log file of an odd length.
#[test]
fn a_log_file_that_was_copied_in_part_is_not_taken_for_a_short_one() {
    let case = case("crash-tiny");
    let mut store = case.store();
    let log = "commitlog/00000000000000000000";
    store
        .files
        .retain(|path, _| !path.starts_with("commitlog/") || path == log);
    let asked = RecoveryOptions {
        release: recovery_options(&case).release,
        ..RecoveryOptions::default()
    };
    let of_length = |length: usize| {
        let mut part = store.clone();
        part.files.get_mut(log).unwrap().truncate(length);
        outcome(store_of(part), &asked).end.kind
    };
    let whole = store.files[log].len();
    assert_eq!(of_length(whole), EndKind::Started);
    assert_eq!(of_length(whole - 100), EndKind::Refused);
}

/// These statements are false in general. Verify one against the broker before you use it in a
/// text.
#[test]
fn known_false_statements_are_in_no_text() {
    let wrong = [
        "Delete all queues together",
        "deleting it changes nothing here",
        "checked and whole",
        "the consumer is sent back",
        "所有队列一起删除",
    ];
    let mut found = BTreeSet::new();
    for language in Language::ALL {
        for (key, text) in language.texts() {
            found.extend(
                wrong
                    .iter()
                    .filter(|wrong| text.contains(**wrong))
                    .map(|wrong| (key, *wrong)),
            );
        }
    }
    assert!(found.is_empty(), "{found:?}");
}

#[test]
fn a_known_broker_bug_is_cited_only_for_affected_versions() {
    let names_it = |release: &str| {
        let case = case_of(release, "rmq-25-config-nul-both");
        let outcome = outcome(store_of(case.store()), &recovery_options(&case));
        let lines = text::verdict_lines(&outcome, Language::English);
        lines.iter().any(|why| why.contains("apache/rocketmq#9705"))
    };
    assert!(names_it("4.9.3") && names_it("5.3.3"));
    assert!(!names_it("5.5.1"));
}

#[test]
fn a_retention_text_leaves_out_an_unknown_time() {
    for id in [
        "clean-up-disk",
        "clean-up-forced",
        "clean-up-old",
        "k-retention",
    ] {
        let text = |until: i64| {
            Language::English.plain(&format!("finding.{id}"), &facts! { until = until })
        };
        assert_eq!(
            [0, -1, 1].map(|until| text(until).contains("up to")),
            [false, false, true],
            "{id}"
        );
    }
}
