//! The summary of the recorded cases: its sentences are complete and short, and the cause of a
//! loss names a file.

use analysed::kafka::KafkaCase;
use analysed::sampling::sample;
use analysed::{kafka, parallel_map};
use storescope_bytes::store::Store;
use storescope_language::{Language, Sentence};
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::plan::Plan;
use storescope_view::Tone;
use storescope_view::summary::{Summary, summary};

/// Returns the outcome and the plans as the page receives them.
fn assessed(store: &Store, asked: &RecoveryOptions) -> (Outcome, Vec<Plan>) {
    let (outcome, plans) = analysed::advice::assessed(store, asked);
    let plans = serde_json::from_str(&serde_json::to_string(&plans).unwrap());
    (outcome, plans.unwrap())
}

fn top(summary: &Summary) -> Vec<&Sentence> {
    let parts = [&summary.headline].into_iter();
    parts
        .chain(&summary.cause)
        .chain(&summary.fix)
        .chain(&summary.conditions)
        .collect()
}

fn text(sentence: &Sentence) -> String {
    sentence.to_string().replace(['\u{202f}', '\u{a0}'], " ")
}

/// Returns true if the cause names a file of the store, or a log file that should be there.
fn names_a_file(cause: &str, outcome: &Outcome) -> bool {
    let mut files = outcome.files.iter();
    files.any(|file| cause.contains(file.path.as_str())) || cause.contains("commitlog")
}

fn defect(label: &str, store: &Store, asked: &RecoveryOptions) -> Option<String> {
    let (outcome, plans) = assessed(store, asked);
    let has_loss = outcome
        .losses
        .is_some_and(|losses| losses.lost() > 0 || losses.torn_bytes > 0);
    for language in Language::ALL {
        let summary = summary(&outcome, Some(&plans), &[], language);
        let cause = summary.cause.as_ref().map_or(String::new(), text);
        let all: Vec<String> = top(&summary).into_iter().map(text).collect();
        let all = all.join(" | ");
        let warnings = summary.warnings.iter().map(|warning| text(&warning.short));
        let warnings = warnings.collect::<Vec<_>>().join(" | ");
        if language == Language::English {
            println!("{label}\t{all}\t{warnings}");
        }
        // A node with replicas also gets the step that compares them, and a second cost.
        let comparisons = summary.steps.iter().filter(|step| step.compares_nodes());
        let for_replicas = 23 * comparisons.count() + 15 * cause.matches("no other node").count();
        // The step for absent partitions has a note for those who have no backup.
        let for_backup = 24 * all.matches("you need no backup").count();
        let max_words = 90 + 60 * summary.causes.len().max(1) + for_replicas + for_backup;
        let checks = [
            ("names no file", has_loss && !names_a_file(&cause, &outcome)),
            ("looks harmless", has_loss && summary.tone == Tone::Verified),
            (
                "has no cause",
                summary.action != AdvisedAction::Start && cause.is_empty(),
            ),
            (
                "has no fix",
                summary.action != AdvisedAction::Start && summary.fix.is_none(),
            ),
            (
                "has an empty slot",
                all.contains('{') || warnings.contains('{'),
            ),
            ("is too long", all.split(' ').count() > max_words),
        ];
        if let Some((defect, _)) = checks.into_iter().find(|(_, fails)| *fails) {
            return Some(format!("{defect}: {all} | {warnings}"));
        }
    }
    None
}

#[test]
fn sampled_rocketmq_cases_have_a_complete_summary() {
    let cases = sample(analysed::cases_of_all_layouts(), 3);
    let found = parallel_map(&cases, |case| {
        let store = analysed::store_of(case.store());
        defect(&case.label(), &store, &analysed::recovery_options(case))
    });
    analysed::assert_none(cases.iter().map(|case| case.label()), found);
}

#[test]
fn every_kafka_case_has_a_complete_summary() {
    let others = kafka::of_subject("rare");
    let mut cases = kafka::representative_cases();
    cases.extend(&others);
    let found = parallel_map(&cases, |case| {
        defect(&case.label(), &case.store(), &case.recovery_options())
    });
    analysed::assert_none(cases.iter().map(|case| case.label()), found);
}
