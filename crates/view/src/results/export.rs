//! Describes the result of exporting messages.

use storescope_language::{Language, Sentence, keys};
use storescope_model::broker::salvage::ExportSummary;
use storescope_model::facts;

/// Says how many messages were exported, and what to know before sending them again.
pub fn sentences(summary: &ExportSummary, language: Language) -> Vec<Sentence> {
    let caveats = [
        (keys::EXPORTED_SKIPPED, summary.skipped),
        (keys::EXPORTED_RESCUED, summary.rescued),
        (
            keys::EXPORTED_DESTROYED,
            summary.destroyed.saturating_sub(summary.rescued),
        ),
        (keys::EXPORTED_UNDECODED, summary.undecoded),
        (keys::EXPORTED_DAMAGED, summary.damaged_ranges),
        (keys::EXPORTED_UNDECIDED, summary.undecided),
        (keys::EXPORTED_REFETCHED, summary.refetched),
        (keys::EXPORTED_COMPRESSED, summary.still_compressed),
    ];
    let counts = [(keys::EXPORTED_COUNT, summary.exported)]
        .into_iter()
        .chain(caveats.into_iter().filter(|(_, count)| *count > 0));
    counts
        .map(|(key, count)| language.sentence(key, &facts! { n = count }))
        .collect()
}
