//! What is said while a large log is read is what the whole start then says.

use crate::support::{asked, assert_none, cases, kafka, on_all, store_of};
use std::rc::Rc;
use storescope::broker::Asked;
use storescope::brokers;
use storescope::language::Language;
use storescope::recovery::Outcome;
use storescope::recovery::foreseen::{Foreseen, is_glanced_at};
use storescope::recovery::outcome::EndKind;
use storescope::store::{Store, StorePath};
use storescope::view_model::foreseen::sentences;

/// Of what is said before the log is read, and at a glance before that.
fn difference(store: &Store, asked: &Asked) -> Option<String> {
    let outcome = brokers::recover(store, asked, false, &mut |_| {}).unwrap();
    let outcome = outcome.outcome;
    let foreseen = brokers::of(store, asked).foresee(store, asked).unwrap();
    // Else the start has no step about how the broker stopped to hold a glance to.
    let has_looked = !foreseen.is_refused || foreseen.steps.len() > 1;
    let glanced = brokers::glance(listed(store), asked).filter(|_| has_looked);
    let at_a_glance = glanced.and_then(|glanced| untrue(&glanced, &outcome));
    untrue(&foreseen, &outcome).or(at_a_glance.map(|why| format!("at a glance: {why}")))
}

/// As the page has it while a browser hands out its files.
fn listed(store: &Store) -> Store {
    let is_glanced_at = is_glanced_at(store.dirs().map(StorePath::as_str));
    let mut listed = store.clone();
    for (path, _) in store
        .files()
        .filter(|(path, _)| !is_glanced_at(path.as_str()))
    {
        listed.insert(path.clone(), Rc::new(Vec::new()));
    }
    listed
}

/// Every step of it is one of the start, word by word, and a start that it calls refused does not come to its end.
fn untrue(foreseen: &Foreseen, outcome: &Outcome) -> Option<String> {
    let alike = |told: &&storescope::recovery::Step| {
        let mut steps = outcome.trace.steps.iter();
        !steps.any(|step| step.rule == told.rule && step.facts == told.facts)
    };
    if let Some(told) = foreseen.steps.iter().find(alike) {
        return Some(format!("no such step: {} {:?}", told.rule, told.facts));
    }
    if foreseen.is_refused && outcome.end.kind != EndKind::Refused {
        return Some(format!("it is not refused: {:?}", outcome.end));
    }
    let is_missing = |told: &String| told.contains('{');
    let told = sentences(foreseen, Language::English);
    let told = told.iter().map(ToString::to_string).find(is_missing);
    told.map(|told| format!("a fact is missing: {told}"))
}

#[test]
fn what_is_foreseen_of_a_rocketmq_store_happens() {
    let cases = cases();
    let found = on_all(&cases, |case| {
        difference(&store_of(case.store()), &asked(case))
    });
    assert_none(cases.iter().map(|case| case.label()), found);
}

#[test]
fn what_is_foreseen_of_a_log_directory_happens() {
    let cases = kafka::cases();
    let found = on_all(&cases, |case| difference(&case.store(), &case.asked()));
    assert_none(cases.iter().map(|case| case.label()), found);
}

/// A disk of its own was mounted as the log directory.
#[test]
fn a_glance_shows_the_folder_that_keeps_kafka_from_starting_and_no_count_of_bytes() {
    let mut dropped = Store::new("data");
    let segment = StorePath::new("kafka/orders-0/00000000000000000000.log");
    dropped.insert(segment, Rc::new(Vec::new()));
    let told = |dropped: &Store| {
        let glanced = brokers::glance(dropped.clone(), &Asked::default()).unwrap();
        let rules = glanced.steps.iter().map(|step| step.rule.to_string());
        (
            rules.collect::<Vec<_>>().join(" "),
            glanced.is_refused,
            glanced.reads,
        )
    };
    assert_eq!(told(&dropped), ("k.flag-absent".to_owned(), false, None));
    dropped.insert_dir(StorePath::new("kafka/lost+found"));
    assert_eq!(
        told(&dropped),
        ("k.flag-absent k.dir-name".to_owned(), true, None)
    );
}

/// By its names it is of 0.10, which takes a broken checkpoint for an empty one; its batches may be of a release that halts at it.
#[test]
fn a_glance_keeps_to_the_flag_where_the_batches_may_show_another_release() {
    let mut dropped = Store::new("kafka");
    for kind in ["log", "index", "timeindex"] {
        let path = StorePath::new(&format!("orders-0/00000000000000000000.{kind}"));
        dropped.insert(path, Rc::new(Vec::new()));
    }
    let checkpoint = StorePath::new("recovery-point-offset-checkpoint");
    dropped.insert(checkpoint, Rc::new(b"0\n2\norders 0".to_vec()));
    let glanced = brokers::glance(dropped, &Asked::default()).unwrap();
    assert_eq!((glanced.steps.len(), glanced.is_refused), (1, false));
}

#[test]
fn of_photographs_a_glance_says_nothing() {
    let mut dropped = Store::new("holidays");
    dropped.insert(StorePath::new("2026/beach.jpg"), Rc::new(Vec::new()));
    assert_eq!(brokers::glance(dropped, &Asked::default()), None);
}
