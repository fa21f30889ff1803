//! Tells a store that was only moved or copied from one on which a broker has run.
//!
//! A copy can lose the times of all files, but changes nothing else. A broker creates, deletes and
//! resizes files, rewrites its small state files, and writes into preallocated ones.

use super::StoreLocation;
use super::error::Error;
use super::listing::Listing;
use super::path::RelativePath;
use super::undo_file::Manifest;
use std::collections::BTreeMap;
use std::fs;
use storescope_language::keys;

/// The brokers' checkpoints and offset tables are smaller than this.
const MAX_FILE_BYTES: u64 = 1 << 20;
/// Those files are near the top of a store, so the deeper ones of a large store can be left out.
const MAX_FILES: usize = 1000;
/// Archives and some file systems round times by up to this many seconds.
const TIME_PRECISION_SECONDS: u64 = 2;

/// The CRC-32 of some files, by path.
pub(super) type Checksums = BTreeMap<RelativePath, u32>;

/// Returns the checksums of the broker's small `files`.
pub(super) fn checksums(location: &StoreLocation, files: &Listing) -> Checksums {
    let used = files.used_files(&location.file_use);
    let small = used.filter(|file| file.length <= MAX_FILE_BYTES);
    // Closing a lock file would release its lock.
    let paths = small.map(|file| file.path);
    let mut paths: Vec<_> = paths
        .filter(|it| !location.lock_files.contains(it))
        .collect();
    paths.sort_by_key(|path| path.ancestors().count());
    let paths = paths.into_iter().take(MAX_FILES);
    paths
        .filter_map(|path| Some((path.clone(), checksum(location, path)?)))
        .collect()
}

fn checksum(location: &StoreLocation, path: &RelativePath) -> Option<u32> {
    let path = path.under(&location.root);
    // Opening a pipe would block.
    let bytes = path.is_file().then(|| fs::read(&path))?.ok()?;
    Some(crc32fast::hash(&bytes))
}

/// Describes the first change since the repair that no move explains. `current` lists the files
/// that the repair does not affect.
pub(super) fn find(
    location: &StoreLocation,
    manifest: &Manifest,
    current: &Listing,
) -> Option<Error> {
    let (file_use, earlier) = (&location.file_use, &manifest.unchanged);
    let resized = (current.without_times()).difference_from(&earlier.without_times(), file_use);
    resized.or_else(|| {
        let mut known = manifest.checksums.iter();
        let rewritten =
            known.find(|(path, sum)| checksum(location, path).is_some_and(|now| now != **sum));
        let path = rewritten.map(|(path, _)| path);
        let path = path.or_else(|| written_in_place(location, manifest, current))?;
        Some(path.error(keys::REPAIR_DIFFERS_CHANGED))
    })
}

/// Returns a file without a checksum whose time has changed, although others have kept theirs.
fn written_in_place<'m>(
    location: &'m StoreLocation,
    manifest: &'m Manifest,
    current: &Listing,
) -> Option<&'m RelativePath> {
    let file_use = &location.file_use;
    let now = current.used_files(file_use);
    let now: BTreeMap<_, _> = now.map(|file| (file.path, file.seconds)).collect();
    let (kept, changed): (Vec<_>, Vec<_>) =
        manifest.unchanged.used_files(file_use).partition(|file| {
            let times = now.get(file.path).copied().flatten().zip(file.seconds);
            times.is_some_and(|(now, then)| now.abs_diff(then) <= TIME_PRECISION_SECONDS)
        });
    let mut paths = changed.into_iter().map(|file| file.path);
    let unproven = paths.find(|path| {
        now.contains_key(path)
            && !manifest.checksums.contains_key(path)
            && !location.lock_files.contains(path)
    });
    unproven.filter(|_| !kept.is_empty())
}
