//! Describes the result of exporting messages.

use crate::broker::salvage::ExportSummary;
use crate::facts;
use crate::language::{Language, Sentence};

/// Says how many messages were exported, and what to know before sending them again.
pub fn sentences(summary: &ExportSummary, language: Language) -> Vec<Sentence> {
    let caveats = [
        ("exported.rescued", summary.rescued),
        (
            "exported.destroyed",
            summary.destroyed.saturating_sub(summary.rescued),
        ),
        ("exported.undecoded", summary.undecoded),
        ("exported.damaged", summary.damaged_ranges),
        ("exported.undecided", summary.undecided),
        ("exported.refetched", summary.refetched),
        ("exported.compressed", summary.still_compressed),
    ];
    let counts = [("exported.count", summary.exported)]
        .into_iter()
        .chain(caveats.into_iter().filter(|(_, count)| *count > 0));
    counts
        .map(|(key, count)| language.sentence(key, &facts! { n = count }))
        .collect()
}
