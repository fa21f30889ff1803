//! The page's sample stores behave as their stories say, and each story exists in both languages.

use crate::Analysis;
use analysed::kafka::Recover;
use analysed::{case, kafka, recover, recovery_options, store_of};
use std::collections::BTreeSet;
use storescope_language::{Language, keys};
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::outcome::{EndKind, Outcome};
use storescope_view::navigation::stories::{self, STORIES};
use storescope_view::prediction;

/// Each RocketMQ sample with its case. `cargo xtask samples` packs them, and has a test that the
/// list is the same.
const CASES: [(&str, &str); 9] = [
    ("torn-tail", "crash-torn-tail-body"),
    ("flipped-byte", "crash-crc-first-file-rescan"),
    ("queues-behind", "crash-lag"),
    ("hole-in-the-middle", "crash-middle-file-missing"),
    ("start-that-hangs", "clean-middle-file-missing-queues-lost"),
    ("index-lost", "crash-intact"),
    ("queues-ahead", "crash-cq-ahead"),
    ("refused", "crash-last-file-empty"),
    ("clean-stop", "clean-shutdown"),
];

/// The samples of Kafka 3.9.2 with their cases.
const KAFKA: [(&str, &str); 4] = [
    ("kafka-torn-tail", "torn-tail"),
    ("kafka-clean-damaged", "clean-corrupt-tail"),
    ("kafka-index-lost", "clean-index-deleted"),
    ("kafka-partitions", "own-short-batch"),
];

fn outcome(sample: &str) -> Outcome {
    if let Some((_, name)) = KAFKA.iter().find(|(id, _)| *id == sample) {
        return kafka::case("3.9.2", name).recover();
    }
    let (_, name) = CASES.iter().find(|(id, _)| *id == sample).unwrap();
    let case = case(name);
    recover(&store_of(case.store()), &recovery_options(&case)).outcome
}

#[test]
fn each_story_is_complete_and_has_its_step() {
    let told: BTreeSet<&str> = STORIES.iter().map(|(id, _)| *id).collect();
    assert_eq!(
        told,
        CASES.iter().chain(&KAFKA).map(|(id, _)| *id).collect()
    );
    for (sample, rule) in STORIES {
        let trace = outcome(sample).trace;
        let step = stories::step_to_watch(sample, &trace);
        assert!(step.is_some(), "{sample}: {rule} does not fire");
        for language in Language::ALL {
            for part in ["happened", "watch", "why"] {
                let key = format!("story.{sample}.{part}");
                assert!(language.find(&key).is_some(), "{key}");
            }
            for part in ["title", "what"] {
                let key = format!("sample.{sample}.{part}");
                assert!(language.find(&key).is_some(), "{key}");
            }
        }
    }
}

#[test]
fn the_correct_prediction_for_each_sample_is_what_its_story_says() {
    let rocketmq = CASES.map(|(id, name)| (id, "rocketmq-4.9.3", case(name).store()));
    let kafka = KAFKA.map(|(id, name)| (id, "kafka-3.9.2", kafka::case("3.9.2", name).unpacked));
    let mut wrong = Vec::new();
    for (sample, release, files) in rocketmq.into_iter().chain(kafka) {
        let expected = match sample {
            "refused" | "start-that-hangs" => keys::PREDICT_NO_STARTUP,
            "flipped-byte" | "kafka-partitions" => keys::PREDICT_INTACT_LOST,
            "clean-stop" | "queues-behind" | "index-lost" | "kafka-index-lost" => {
                keys::PREDICT_NO_LOSS
            }
            _ => keys::PREDICT_DAMAGED_LOST,
        };
        let options = RecoveryOptions {
            release: Some(release.to_owned()),
            ..RecoveryOptions::default()
        };
        let analysis = Analysis::from_files(store_of(files), &options, &mut drop).unwrap();
        let outcome = analysis.outcome(&mut drop).unwrap();
        let answer = prediction::answer(&outcome).unwrap();
        let lesson = prediction::lesson(sample, &outcome, Language::English);
        assert!(lesson.choices.iter().any(|choice| choice.is == answer));
        wrong.extend((answer != expected).then_some((sample, answer)));
    }
    assert!(wrong.is_empty(), "{wrong:?}");
}

#[test]
fn the_numbers_in_the_stories_are_the_brokers() {
    let hangs = outcome("start-that-hangs");
    assert_eq!(hangs.end.kind, EndKind::Hangs);
    assert!(hangs.end.after_load, "load() came back");
    let last = hangs.trace.steps.last().unwrap();
    assert_eq!(last.facts.get("offset"), Some(&16_384i64.into()));
    let golden = case("clean-middle-file-missing-queues-lost").golden;
    assert_eq!(
        golden["reput"]["outcome"], "stuck",
        "the real broker waits there"
    );
    assert_eq!(golden["reput"]["reputFromOffset"], 16_384);
    let ahead = outcome("queues-ahead");
    assert_eq!(ahead.counts.queue_entries_cut, 3);
    let hole = outcome("hole-in-the-middle");
    assert_eq!(hole.end.kind, EndKind::Started);
    assert_eq!(outcome("refused").trace.steps.last().unwrap().number, 2);
    let torn = outcome("kafka-torn-tail");
    let worst = &torn.partitions[0];
    assert_eq!(worst.cut_bytes() + worst.cut_zeros, 140);
    assert_eq!(worst.log_end.after, Some(218));
    let partitions = outcome("kafka-partitions");
    assert_eq!(partitions.ledger.cut_readable.messages, Some(8));
    assert_eq!(partitions.partitions.len(), 6);
    assert_eq!(partitions.partitions[0].name, "mix-0");
}
