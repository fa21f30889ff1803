//! A disk that was full while a broker started: which files it began to write and could not, and what of the directory may go to make room
//! for the next start.
//!
//! The loader itself frees nothing: what it deletes gets a suffix, and goes a minute later.

use crate::facts;
use crate::kafka::format::layout::{self, DirMark};
use crate::kafka::start::seen::Offsets;
use crate::recovery::notes::Notes;
use crate::recovery::{Fact, Finding, Hazard, Place, Severity};
use crate::store::{Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};

/// A new text file takes the old one's place when it is whole.
const TEMPORARY: &str = ".tmp";
/// Version, checksum and count.
const LEAST_SNAPSHOT: u64 = 10;

/// `log_starts`: what the checkpoint file says of each partition.
pub(crate) fn half_written(store: &Store, log_starts: Option<&Offsets>) -> Vec<Finding> {
    let mut notes = Notes::default();
    // Any crash, and any rename of a partition's folder, can leave a temporary file. It says something only on a disk that is full now.
    let is_disk_full = store.disk().is_some_and(|disk| disk.percent() >= 99);
    let is_half_written = |path: &StorePath, size: u64| {
        path.as_str().ends_with(TEMPORARY) && is_disk_full
            || path.as_str().ends_with(layout::SNAPSHOT) && size < LEAST_SNAPSHOT
    };
    let mut is_full = false;
    for (path, file) in store.files() {
        let size = file.size();
        if is_half_written(path, size) {
            is_full = true;
            let facts = facts! { path = path, bytes = size };
            notes.add(
                "k-half-written",
                Severity::Warning,
                Place::whole(path, size),
                facts,
            );
        }
    }
    if is_full {
        for dead in may_go(store, log_starts) {
            let place = Place::whole(&dead.path, dead.largest);
            let facts =
                facts! { path = Fact::path(dead.all), files = dead.files, bytes = dead.bytes };
            notes.add("k-may-go", Severity::Info, place, facts);
        }
    }
    let mut found = notes.finish();
    for finding in found
        .iter_mut()
        .filter(|finding| finding.id == "k-half-written")
    {
        finding.hazard = Some(Hazard::default());
    }
    found
}

/// Files of one name, but for their endings; or a folder.
struct Dead {
    /// As a shell names them all: `orders-0/00000000000000000000.*.deleted`.
    all: String,
    /// The largest.
    path: StorePath,
    largest: u64,
    files: u64,
    bytes: u64,
}

/// What neither the start nor a consumer reads any more: what was deleted already, and segments that end before the log start.
fn may_go(store: &Store, log_starts: Option<&Offsets>) -> Vec<Dead> {
    let mut segments: BTreeMap<StorePath, BTreeSet<i64>> = BTreeMap::new();
    for (path, _) in store.files() {
        if path.as_str().ends_with(layout::LOG)
            && let Ok(base) = layout::offset_of(path.name())
        {
            segments.entry(path.parent()).or_default().insert(base);
        }
    }
    let is_before_start = |path: &StorePath| {
        let dir = path.parent();
        let start = log_starts.and_then(|starts| starts.get(dir.as_str()));
        let known = start.zip(segments.get(&dir));
        known
            .zip(layout::offset_of(path.name()).ok())
            .is_some_and(|((start, bases), base)| {
                let next = bases.range(base.saturating_add(1)..).next();
                bases.contains(&base) && next.is_some_and(|next| next <= start)
            })
    };
    let mut dead: BTreeMap<String, Dead> = BTreeMap::new();
    for (path, file) in store.files() {
        let (dir, name, size) = (path.parent(), path.name(), file.size());
        let Some(partition) = layout::dir_name(dir.as_str(), &DirMark::ALL) else {
            continue;
        };
        let was_deleted = name.ends_with(layout::DELETED) || name.ends_with(layout::CLEANED);
        let is_folder = partition.mark == DirMark::Delete;
        if !is_folder && !was_deleted && !is_before_start(path) {
            continue;
        }
        let stem = name.split('.').next().unwrap_or_default();
        let ending = match was_deleted {
            true => name.rsplit_once('.').map_or("", |(_, ending)| ending),
            false => "",
        };
        let (all, path) = match (is_folder, ending) {
            (true, _) => (dir.to_string(), dir),
            (false, "") => (format!("{dir}/{stem}.*"), path.clone()),
            (false, ending) => (format!("{dir}/{stem}.*.{ending}"), path.clone()),
        };
        let of_name = dead.entry(all.clone()).or_insert_with(|| Dead {
            all,
            path: path.clone(),
            largest: 0,
            files: 0,
            bytes: 0,
        });
        if size > of_name.largest {
            (of_name.path, of_name.largest) = (path, size);
        }
        of_name.files = of_name.files.saturating_add(1);
        of_name.bytes = of_name.bytes.saturating_add(size);
    }
    dead.into_values().collect()
}
