//! Sums up the checks of Kafka's files as claims.

use super::segments::SegmentChecks;
use crate::analysis::consumer::LoadedBroker;
use crate::format::layout;
use storescope_bytes::store::StorePath;
use storescope_model::broker::advisor::SimulatedStartup;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::result::claim::{Checked, Claim, ClaimSubject};

/// Returns what the checks of a startup have compared.
pub(super) fn claims(
    trial: &SimulatedStartup<'_>,
    loaded: &LoadedBroker,
    segments: &SegmentChecks,
    offsets: &ConsumerOffsets,
) -> Vec<Claim> {
    let store = trial.edited;
    let claim = |subject, further: &[Checked]| {
        let of_files = loaded.checks.iter().filter(|(own, _)| *own == subject);
        Claim::of(
            subject,
            of_files.map(|(_, check)| check).chain(further).copied(),
        )
    };
    let has_file = |name| store.get(&StorePath::new(name)).is_some();
    let compared_offsets = Checked::agreed(offsets.count_compared());
    let has_both_identities =
        has_file(layout::META_PROPERTIES) && trial.asked.file_settings.is_some();
    let is_kraft =
        has_file(layout::BOOTSTRAP) || store.is_dir(&StorePath::new(layout::METADATA_DIR));
    let mut claims = Vec::from_iter(is_kraft.then(|| claim(ClaimSubject::MetadataLog, &[])));
    claims.extend([
        claim(ClaimSubject::Partitions, &[]),
        claim(
            ClaimSubject::LogFiles,
            &[Checked::agreed(segments.compared)],
        ),
        claim(ClaimSubject::LogEnds, &[]),
        claim(ClaimSubject::CommittedOffsets, &[compared_offsets]),
        claim(
            ClaimSubject::Identity,
            &[Checked::agreed(has_both_identities.into())],
        ),
    ]);
    claims
}
