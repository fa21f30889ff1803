//! Finds intact data that the chosen release cannot read, because a later release introduced its
//! format.

use super::cluster::is_kraft_meta_properties;
use crate::contents::walk::{batch_compression_codec, list_segment_files};
use crate::format::compression::Codec;
use crate::format::layout::{self, DirSuffix};
use crate::release::{Release, SegmentReadMode};
use crate::startup::batches::LocatedBatchHeader;
use crate::survey::segments::InputSegment;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::RecoveryOptions;
use storescope_model::versions::newer_format::NewerFormat;

/// The last release that changed the format of a batch. It added zstd.
const NEWEST_BATCH_FORMAT: &str = "2.1";

/// Returns the first data in `store` that `release` cannot read.
pub(crate) fn find_newer_format(
    store: &Store,
    release: &Release,
) -> Result<Option<NewerFormat>, ReadError> {
    let in_listing = formats_in_listing(store).find(|format| !release.is_since(format.since));
    if in_listing.is_some() || release.is_since(NEWEST_BATCH_FORMAT) {
        return Ok(in_listing);
    }
    for segment in list_segment_files(store, &RecoveryOptions::default()) {
        let segment = InputSegment::new(store, segment.path, segment.file);
        if let Some(format) = newer_batch(&segment, release)? {
            return Ok(Some(format));
        }
    }
    Ok(None)
}

/// Yields the formats that `meta.properties` and the names of the folders show. The broker would
/// delete a `-delete` folder, so nothing in it needs protection.
fn formats_in_listing(store: &Store) -> impl Iterator<Item = NewerFormat> {
    let format = |path: &StorePath, name, since| NewerFormat {
        place: Location::whole(path, 0),
        name,
        since,
    };
    let meta = StorePath::new(layout::META_PROPERTIES);
    let kraft = is_kraft_meta_properties(store, &meta).then(|| format(&meta, "KRaft", "2.8"));
    let folders = store.dirs().filter(|dir| !dir.as_str().contains('/'));
    let suffixes = folders.filter_map(move |dir| {
        match layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL)?.mark {
            DirSuffix::Future => Some(format(dir, layout::FUTURE_DIR, "1.1")),
            DirSuffix::Stray => Some(format(dir, layout::STRAY_DIR, "3.6.1")),
            DirSuffix::None | DirSuffix::Delete => None,
        }
    });
    kraft.into_iter().chain(suffixes)
}

/// Returns the first batch of a segment that has a valid checksum, and that `release` cannot read.
fn newer_batch(
    segment: &InputSegment,
    release: &Release,
) -> Result<Option<NewerFormat>, ReadError> {
    let newer = |batch: &LocatedBatchHeader| {
        let (name, since) = batch_format(batch).filter(|(_, since)| !release.is_since(since))?;
        let place = Location::before(&segment.path, batch.position, batch.size);
        Some(NewerFormat { place, name, since })
    };
    let survey = segment.survey(SegmentReadMode::Batches)?;
    let Some(run) = (survey.runs()).find(|run| run.has_zstd || newer(&run.first.batch).is_some())
    else {
        return Ok(None);
    };
    let batches = segment.intact_batches(run.bytes(), SegmentReadMode::Batches);
    let mut formats = batches.map(|intact| Ok(newer(&intact?.batch)));
    formats.find_map(Result::transpose).transpose()
}

/// Returns the name of a batch's format and the first release that reads it, or `None` if every
/// release does.
fn batch_format(batch: &LocatedBatchHeader) -> Option<(&'static str, &'static str)> {
    match batch.magic {
        2 if batch_compression_codec(batch) == Some(Codec::Zstd) => {
            Some(("zstd", NEWEST_BATCH_FORMAT))
        }
        2 => Some(("v2", "0.11")),
        1 => Some(("v1", "0.10.0")),
        _ => None,
    }
}
