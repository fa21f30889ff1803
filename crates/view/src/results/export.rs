//! Describes the result of exporting messages.

use storescope_language::{Language, Sentence, keys};
use storescope_model::broker::salvage::{ExportSummary, SavedByRepair};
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
    let of_repair = match summary.saved_by_repair {
        SavedByRepair::NoRepair | SavedByRepair::Messages(0) => None,
        SavedByRepair::Messages(count) => Some((keys::EXPORTED_REPAIR_SAVES, count)),
        SavedByRepair::Unknown => Some((keys::EXPORTED_REPAIR_UNKNOWN, 0)),
    };
    let counts = [(keys::EXPORTED_COUNT, summary.exported)]
        .into_iter()
        .chain(caveats.into_iter().filter(|(_, count)| *count > 0))
        .chain(of_repair);
    counts
        .map(|(key, count)| language.sentence(key, &facts! { n = count }))
        .collect()
}
