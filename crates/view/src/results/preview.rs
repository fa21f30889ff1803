//! Describes the preview of a recovery, which the page shows while the log is still being scanned.

use super::startup_time;
use crate::common::steps;
use storescope_language::{Language, Sentence, keys};
use storescope_model::Step;
use storescope_model::facts;
use storescope_model::result::preview::StartupPreview;

/// Describes how the broker stopped, what recovery has decided so far, and how much it will read.
pub fn sentences(preview: &StartupPreview, language: Language) -> Vec<Sentence> {
    let mut lines = Vec::new();
    if preview.is_refused {
        lines.push(language.sentence(keys::FORESEEN_REFUSED, &facts! {}));
    }
    let stop = language.text(keys::VERDICT_FULL_STOP);
    let (stopped, decided) = preview.steps.split_at_checked(1).unwrap_or_default();
    let steps = stopped.iter().map(|step| describe_shutdown(step, language));
    let steps = steps.chain(decided.iter().map(|step| steps::sentence(step, language)));
    lines.extend(steps.map(|sentence| sentence.ended(stop)));
    let speed = startup_time::DEFAULT_DISK_SPEED;
    lines.extend(preview.reads.map(|bytes| match bytes {
        0 => language.sentence(keys::FORESEEN_READS_NOTHING, &facts! {}),
        bytes => {
            let time = startup_time::read_duration(bytes, speed);
            let facts = facts! { bytes = bytes, speed = speed, time = time };
            language.sentence(keys::FORESEEN_READS, &facts)
        }
    }));
    lines
}

/// Says whether the broker crashed or shut down cleanly. The step's short label is preferred,
/// because the full text announces a recovery, and startup may still fail before recovery begins.
fn describe_shutdown(step: &Step, language: Language) -> Sentence {
    let chip = format!("chip.{}", step.rule);
    (language.find_sentence(&chip, &step.facts)).unwrap_or_else(|| steps::sentence(step, language))
}
