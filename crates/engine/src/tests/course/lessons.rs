//! Opens each built-in lesson as the page does, and checks its correct answer against the real
//! broker's result.

use crate::Analysis;
use crate::input::{self, OpenedStore};
use crate::operations;
use crate::planner::assessment::AssessmentScope;
use analysed::texts::shows_with;
use analysed::{case_of, kafka, root, store_of};
use serde_json::Value;
use std::collections::BTreeSet;
use std::sync::Arc;
use storescope_bytes::store::{Store, StorePath};
use storescope_language::{Language, keys, sentence};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit;
use storescope_model::facts;
use storescope_view::course::lesson::{Lesson, LocalizedText};
use storescope_view::navigation::route::{Route, View};
use storescope_view::results::consumer_offsets::totals_by_group;
use storescope_view::summary::happened::what_happened;
use storescope_view::summary::summary;

/// The real RocketMQ 4.9.3's result for the one topic of a lesson's store.
struct BrokerResult(Arc<Value>);

impl BrokerResult {
    fn of(case: &str) -> Self {
        Self(case_of("4.9.3", case).golden)
    }

    /// Returns a part of the broker's state after startup.
    fn at_last(&self, part: &str) -> &Value {
        let ready = &self.0["afterReput"][part];
        if ready == "same" {
            &self.0["afterLoad"][part]
        } else {
            ready
        }
    }

    /// Returns the commit log offsets in the consume queue.
    fn queued(&self) -> Vec<i64> {
        let queues = self.at_last("consumeQueues").as_array().unwrap();
        let queue = queues.iter().find(|queue| queue["topic"] == "abc").unwrap();
        let units = queue["units"].as_array().unwrap();
        units.iter().map(|unit| unit[0].as_i64().unwrap()).collect()
    }

    /// Counts the entries of all consume queues.
    fn entries(&self) -> i64 {
        let queues = self.at_last("consumeQueues").as_array().unwrap().iter();
        count(queues.flat_map(|queue| queue["units"].as_array().unwrap()))
    }

    fn number(&self, path: &str) -> i64 {
        self.0.pointer(path).and_then(Value::as_i64).unwrap()
    }

    fn read(&self) -> i64 {
        self.number("/dispatchedDuringLoad/messages")
    }

    fn log_end(&self) -> i64 {
        self.number("/recovery/processOffset")
    }

    fn indexed(&self) -> i64 {
        let files = self.at_last("index").as_array().unwrap();
        count(
            files
                .iter()
                .flat_map(|file| file["entries"].as_array().unwrap()),
        )
    }

    /// Returns how many of the sent messages no consumer receives.
    fn missing(&self) -> i64 {
        sent() - count(self.queued())
    }
}

fn count(all: impl IntoIterator) -> i64 {
    i64::try_from(all.into_iter().count()).unwrap()
}

/// Returns the number of sent messages, which is the queue length of the undamaged store.
fn sent() -> i64 {
    count(BrokerResult::of("rmq-14-abort-extra").queued())
}

fn kafka_log_end(case: &str) -> i64 {
    let golden = kafka::case("3.9.2", case).golden;
    golden["partitions"][0]["state"]["logEndOffset"]
        .as_i64()
        .unwrap()
}

/// Defines a test for each lesson from its id, its case and the real broker's answer.
macro_rules! lessons {
    ($($test:ident $id:literal $case:literal $real:expr;)*) => {
        $(#[test]
        fn $test() {
            assert_lesson_answer($id, $case, $real($case).into());
        })*

        #[test]
        fn no_lesson_is_left_out() {
            let there = std::fs::read_dir(root().join("lessons")).unwrap();
            let there: BTreeSet<String> = there
                .map(|file| file.unwrap().file_name().into_string().unwrap())
                .collect();
            let held = [$($id),*].map(|id| format!("{id}.toml"));
            assert_eq!(there, held.into_iter().collect());
        }
    };
}

lessons! {
    lesson_basics "00-basics" "designs-torn" |case| ORDERS - BrokerResult::of(case).entries();
    lesson_abort "01-abort" "rmq-14-abort-extra" |case| BrokerResult::of(case).missing();
    lesson_checkpoint "02-checkpoint" "lesson-start-file" |case| BrokerResult::of(case).log_end();
    lesson_start_file "03-start-file" "lesson-start-file" |case| BrokerResult::of(case).read();
    lesson_torn_tail "04-torn-tail" "rmq-01-half-message" |case| BrokerResult::of(case).log_end();
    lesson_one_bit "05-one-bit" "rmq-04-old-body" |case| BrokerResult::of(case).missing();
    lesson_queues_behind "06-queues-behind" "rmq-11-queues-lost-clean" |case| count(BrokerResult::of(case).queued());
    lesson_queues_ahead "07-queues-ahead" "rmq-29-pool-lost" |case| BrokerResult::of(case).missing();
    lesson_index "08-index" "rmq-21-index-destroyed" |case| BrokerResult::of(case).indexed();
    lesson_hole "09-hole" "lesson-hole" |case| sent() - BrokerResult::of(case).read();
    lesson_clean_flag "10-clean-flag" "lesson-clean-flag" |case| BrokerResult::of(case).missing() + CORRUPT;
    lesson_kafka_clean_flag "11-kafka-clean-flag" "clean-corrupt-tail" kafka_log_end;
    lesson_kafka_recovery_point "12-kafka-recovery-point" "crc-flip-below-rp" kafka_log_end;
    lesson_kafka_later_segments "13-kafka-later-segments" "crc-flip-first-batch" kafka_log_end;
    lesson_flush_window "14-flush-window" "lesson-page-lost" |case| BrokerResult::of(case).missing() + TORN;
    lesson_dispatch_behind "15-dispatch-behind" "rmq-09-checkpoint-behind" |case| BrokerResult::of(case).missing();
    lesson_cleaned_before_consumed "16-cleaned" "lesson-cleaned" |case| {
        let real = BrokerResult::of(case);
        let first = real.at_last("commitLog")["minOffset"].as_i64().unwrap();
        count(real.queued().into_iter().take_while(|at| *at < first)) - READ
    };
    lesson_broadcast "17-broadcast" "lesson-broadcast" |case| count(BrokerResult::of(case).queued()) - WATCHED;
    lesson_failed_startup "18-failed-startup" "rmq-06-short-file" |case| {
        assert_eq!(BrokerResult::of(case).0["load"]["result"], false);
        "refused"
    };
    lesson_kafka_torn_batch "19-kafka-torn-batch" "torn-tail" kafka_log_end;
    lesson_kafka_high_watermark "20-kafka-high-watermark" "designs-torn" kafka_log_end;
}

/// The number of messages that were sent in `designs-torn`.
const ORDERS: i64 = 120;
/// The group's committed offset in `lesson-cleaned`, and the client's in `lesson-broadcast`.
const READ: i64 = 10;
const WATCHED: i64 = 120;
/// The number of messages in `lesson-page-lost` that the broker keeps without the end of their
/// properties.
const TORN: i64 = 1;
/// The number of messages in `lesson-clean-flag` that the broker serves with a corrupt body.
const CORRUPT: i64 = 1;

/// Opens a lesson as the page does: without a version, and with the lesson file next to the store.
fn opened(id: &str) -> (OpenedStore, Lesson) {
    let text = std::fs::read_to_string(root().join(format!("lessons/{id}.toml"))).unwrap();
    let about = Lesson::read(&text).unwrap().case.unwrap();
    let [family, release, name] = about.split('/').collect::<Vec<_>>().try_into().unwrap();
    let mut store = match family {
        "kafka" => kafka::case(release, name).unpacked,
        _ => case_of(release, name).store(),
    };
    let bytes: usize = store.files.values().map(Vec::len).sum();
    assert!(bytes <= 64 << 10, "{id}: {bytes} bytes");
    store
        .files
        .insert("lesson.toml".to_owned(), text.into_bytes());
    let opened = input::open(store_of(store));
    let lesson = opened.lesson.clone().unwrap().unwrap();
    (opened, lesson)
}

fn assert_lesson_answer(id: &str, case: &str, real: Value) {
    let (opened, lesson) = opened(id);
    assert!(lesson.case.as_ref().unwrap().ends_with(case));
    let asked = RecoveryOptions::default();
    let start = |store: &Store| operations::recover(store, &asked, false, &mut |_| {}).unwrap();
    let mut recovered = start(&opened.store);
    operations::count_losses(&opened.store, &mut recovered, &asked, &mut drop, &mut drop).unwrap();
    let outcome: Value = serde_json::from_str(&recovered.outcome.to_json()).unwrap();
    let positions = operations::consumer_offsets(&opened.store, &recovered, &asked).unwrap();
    let positions = serde_json::to_value(positions).unwrap();

    let answer = lesson.correct_answer(&outcome, &positions);
    assert_eq!(answer, Some(real.clone()), "{id}: the real broker's");
    if let Some(number) = real.as_i64() {
        assert_page_shows_answer(id, number);
    }
    let right = lesson.choices.iter().filter(|choice| choice.is == real);
    assert_eq!(right.count(), 1, "{id}: one choice is right");
    let steps = &recovered.outcome.trace.steps;
    match lesson.rule.as_deref() {
        Some(rule) => assert!(steps.iter().any(|step| step.rule == rule), "{id}: {rule}"),
        None => assert!(
            lesson.needs_consumer_offsets(),
            "{id}: a step decides the answer"
        ),
    }

    for then in &lesson.tries {
        let changed = edit::apply(&opened.store, &then.edits).unwrap();
        let other = start(&changed).outcome;
        assert_ne!(
            other.trace, recovered.outcome.trace,
            "{id}: {:?}",
            then.says
        );
    }
    assert!(opened.store.get(&StorePath::new("lesson.toml")).is_none());
}

/// Asserts that the Result tab shows the answer under the name that the question uses. The Result
/// tab counts neither the scanned messages nor those of one consumer group, so those answers are
/// compared with the Timeline and the Consumers view.
fn assert_page_shows_answer(id: &str, answer: i64) {
    let (opened, lesson) = opened(id);
    let analysis = Analysis::new(
        opened,
        &RecoveryOptions::default(),
        AssessmentScope::default(),
    );
    let outcome = analysis.outcome(&mut drop).unwrap();
    let plans = analysis.plans(&mut drop).unwrap();
    let summary = summary(&outcome, Some(plans), &[], Language::English);
    let happened = what_happened(&outcome, Language::English)
        .unwrap()
        .to_string();
    assert!(!happened.contains("assumed"), "{id}: {happened}");
    let says = |key| shows_with(&happened, key, &facts! { n = answer, offset = answer });
    let group = || totals_by_group(analysis.consumer_offsets(&mut drop).unwrap()).remove(0);
    let is_shown = match lesson.answer.as_str() {
        losses if losses.starts_with("/losses/") => summary.lost as i64 == answer,
        "/marks/processOffset/after" => says("happened.scan-to"),
        "/counts/queueEntriesRebuilt" if answer == 0 => says("happened.no-entries"),
        "/counts/queueEntriesRebuilt" => says("happened.queue-rebuilt"),
        "/counts/queueEntriesCut" => says("happened.queue-truncated"),
        "/counts/indexEntriesRebuilt" => says("happened.index-rebuilt"),
        "/partitions/0/logEnd/after" => says("happened.truncated") || says("happened.ends"),
        "/ledger/kept/messages" => {
            let scans = (outcome.trace.steps.iter()).filter(|step| step.rule == "scan.accepted");
            let counts = scans.filter_map(|step| step.facts.get("messages")?.as_number());
            counts.sum::<i64>() == answer
        }
        "/positions/groups/0/next/skipped/messages" => group().never as i64 == answer,
        "/positions/groups/0/diff" => group().waiting == answer,
        other => panic!("{id}: no view is known to show {other}"),
    };
    assert!(
        is_shown,
        "{id}: not {answer}: {} {happened}",
        summary.headline
    );
}

#[test]
fn a_link_to_a_lesson_opens_the_unedited_store_and_keeps_the_answer() {
    let lesson = Route::parse("sample=05-one-bit&view=lesson&filter.lesson=2");
    let mut edited = lesson.clone();
    edited.asked.edits = opened("05-one-bit").1.tries.remove(0).edits;
    assert_eq!(Route::parse(&edited.fragment()), lesson);
    let experiment = edited.in_view(View::Recovery);
    assert_eq!(experiment.asked, edited.asked);
    assert_eq!(experiment.in_view(View::Lesson), lesson);
}

/// A custom lesson may have one language, but the built-in ones need both.
#[test]
fn every_built_in_lesson_has_both_languages() {
    for file in std::fs::read_dir(root().join("lessons")).unwrap() {
        let path = file.unwrap().path();
        let lesson = Lesson::read(&std::fs::read_to_string(&path).unwrap()).unwrap();
        let mut texts = vec![&lesson.title, &lesson.happened, &lesson.ask, &lesson.why];
        texts.extend(&lesson.claim);
        texts.extend(lesson.choices.iter().map(|choice| &choice.says));
        texts.extend(lesson.tries.iter().map(|then| &then.says));
        for words in texts {
            assert!(
                matches!(words, LocalizedText::Both { .. }),
                "{}: {words:?}",
                path.display()
            );
            let chinese = words.in_language(Language::Chinese);
            let is_number = chinese.chars().all(|letter| letter.is_ascii_digit());
            let is_han = |letter: char| ('\u{4e00}'..='\u{9fff}').contains(&letter);
            assert!(is_number || chinese.chars().any(is_han), "{chinese}");
            for language in Language::ALL {
                let text = words.in_language(language);
                assert!(sentence::slots(text).is_empty(), "{text}");
                assert_eq!(text.matches('`').count() % 2, 0, "{text}");
                assert_eq!(text.matches("**").count() % 2, 0, "{text}");
            }
        }
    }
}

/// A lesson names a part of the page in bold and with a capital, and a new term without one.
#[test]
fn lessons_name_only_what_the_page_has() {
    let labels = [
        keys::TO_DO_HEAD,
        keys::NAV_PLANS,
        keys::NAV_CHECK,
        keys::NAV_POSITIONS,
    ];
    for entry in std::fs::read_dir(root().join("lessons")).unwrap() {
        let text = std::fs::read_to_string(entry.unwrap().path()).unwrap();
        let bold = text.split("**").skip(1).step_by(2);
        for name in bold.filter(|name| name.starts_with(char::is_uppercase)) {
            let key = labels
                .iter()
                .find(|key| Language::English.text(key) == name);
            let chinese = Language::Chinese.text(key.expect(name));
            assert!(text.contains(&format!("**{chinese}**")), "{chinese}");
        }
    }
}
