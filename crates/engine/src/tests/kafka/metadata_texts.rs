//! Every step on a KRaft metadata log has complete texts.

use analysed::advice;
use analysed::kafka::{KafkaCase, of_subject};
use analysed::{parallel_map, recover};
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_view::common::steps;
use storescope_view::text;

#[test]
fn no_sentence_about_a_metadata_log_has_an_empty_slot() {
    let cases = of_subject("image");
    assert!(cases.len() >= 60, "{}", cases.len());
    parallel_map(&cases, |case| {
        let options = RecoveryOptions {
            release: Some(format!("kafka-{}", case.release)),
            ..RecoveryOptions::default()
        };
        let outcome = recover(&case.store(), &options).outcome;
        for language in Language::ALL {
            let steps = outcome.trace.steps.iter();
            let said = steps.map(|step| steps::sentence(step, language));
            let said = said.chain([advice::sentence(&outcome, None, language)]);
            let said = said.map(|sentence| sentence.to_string());
            for said in said.chain(text::verdict_lines(&outcome, language)) {
                assert!(!said.contains('{'), "{said}");
            }
        }
    });
}
