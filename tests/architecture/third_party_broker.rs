//! A third-party broker works through the same public interface as RocketMQ and Kafka. It only has
//! to be added to a list of brokers.

use super::toy::Toy;
use crate::support::advice::bare_evidence;
use crate::support::advice::outcome_lines;
use crate::support::{case, recovery_options, store_of};
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_engine::input::BrokerList;
use storescope_kafka::Kafka;
use storescope_language::{Language, fetched};
use storescope_model::broker::{BrowseContext, RecoveryOptions};
use storescope_model::contents::filter::{Filter, TextPattern};
use storescope_model::contents::rows::{MessageRow, RecoveredLogState, RowFate, ScanPosition};
use storescope_rocketmq::RocketMq;
use storescope_view::common::steps;
use storescope_view::report::consequences::AuthorNotes;
use storescope_view::report::{Format, ReportOptions, report};

const BROKERS: BrokerList = BrokerList(&[&Toy, &Kafka, &RocketMq]);

/// Two intact records and a torn third one.
const LOG: &str = "322 one\n346 two\n536 thr";

fn input_files(files: &[(&str, &str)]) -> Store {
    let mut store = Store::new("somewhere");
    for (path, text) in files {
        store.insert(StorePath::new(path), Rc::new(text.as_bytes().to_vec()));
    }
    store
}

#[test]
fn a_third_party_broker_supports_recovery_playback_check_report_and_search() {
    for (language, texts) in [
        (Language::English, include_str!("toy.en.json")),
        (Language::Chinese, include_str!("toy.zh.json")),
    ] {
        fetched::load_json(language, texts).unwrap();
    }
    let asked = RecoveryOptions::default();
    let dropped = input_files(&[("backup/toy.log", LOG), ("backup/readme", "")]);
    let opened = BROKERS
        .open(dropped, &asked, &mut |_| {})
        .unwrap_or_else(|_| panic!());
    let store = opened.store;
    let broker = BROKERS.of(&store, &asked);
    assert_eq!(broker.info().name, "Toy");

    let outcome = broker
        .simulate_startup(&store, &asked, false, &mut |_| {})
        .unwrap()
        .outcome;
    let told = |language| -> Vec<String> {
        let steps = outcome.trace.steps.iter();
        steps
            .map(|step| {
                steps::sentence(step, language)
                    .to_string()
                    .replace('\u{a0}', " ")
            })
            .collect()
    };
    let english = [
        "There is no record at 16: the log ends there.",
        "Recovery truncates 7 bytes after the last record.",
    ];
    assert_eq!(told(Language::English), english);
    assert!(told(Language::Chinese)[0].starts_with("16 处不是记录"));
    assert_eq!(outcome.rules["toy.cut"].source, "Toy#cut");

    let wrote = |step| outcome.map.at(&outcome.trace, step).files[0].wrote;
    assert_eq!([wrote(0), wrote(1), wrote(2)], [23, 23, 16]);
    let whole = outcome_lines(&outcome, Language::English)
        .join("\n")
        .replace('\u{a0}', " ");
    assert!(
        whole.contains("The broker will start") && whole.contains(english[1]),
        "{whole}"
    );

    let checked = broker
        .check_integrity(&store, &asked, &outcome, &mut |_| {})
        .unwrap();
    assert_eq!(checked.findings[0].id, "toy-torn");

    let wanted = ReportOptions {
        format: Format::Html,
        language: Language::English,
        made_ms: None,
        with_names: false,
        words: AuthorNotes::default(),
        picture: None,
    };
    let evidence = bare_evidence(outcome.clone());
    assert!(report(evidence, &wanted).contains("no record at 16"));

    let known = RecoveredLogState::of(&outcome);
    let mut rows = Vec::new();
    let filter = Filter {
        topic: Some(TextPattern::new("t*")),
        ..Filter::default()
    };
    let contents = BrowseContext::of(&store, &asked, &known);
    let mut hit = |_: ScanPosition, _: u64, row: &MessageRow| {
        rows.push(row.clone());
        true
    };
    broker
        .search_messages(
            contents,
            &filter,
            ScanPosition::default(),
            u64::MAX,
            &mut hit,
        )
        .unwrap();
    assert_eq!(rows.len(), 1);
    assert_eq!((rows[0].log_offset, rows[0].fate), (Some(8), RowFate::Kept));
}

#[test]
fn adding_a_broker_does_not_change_how_other_stores_are_recognised() {
    let case = case("crash-intact");
    let store = store_of(case.store());
    for asked in [RecoveryOptions::default(), recovery_options(&case)] {
        assert_eq!(BROKERS.of(&store, &asked).info().name, "RocketMQ");
    }
}
