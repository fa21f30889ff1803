//! Infers which Kafka release wrote a log directory. Each piece of evidence gives a lower or upper
//! bound on the release.
//!
//! The newest data decides, because a directory survives broker upgrades. A file that only later
//! releases write is evidence. Its absence is evidence only if the files around it are those that
//! an earlier release would leave.

use super::cluster::is_zookeeper_directory;
use super::cluster_image::ClusterImage;
use crate::kafka::format::layout;
use crate::kafka::format::quorum_state::QuorumState;
use crate::kafka::ids;
use crate::kafka::release::{Release, SupportedRelease};
use crate::kafka::startup::batches::{BatchReader, read_small_file};
use crate::recovery::Location;
use crate::recovery::versions::release::VersionSource;
use crate::recovery::versions::release::{
    DetectedVersion, ReleaseRuleSet as _, VersionBound, VersionHint,
};
use crate::store::{ReadAt, ReadError, Store, StorePath};
use std::rc::Rc;

/// The number of batches that are examined in each partition's last segment.
const BATCHES_TO_EXAMINE: usize = 20;

/// Returns the releases that could have written the directory, with the evidence.
pub fn detect_release(store: &Store) -> Result<DetectedVersion<SupportedRelease>, ReadError> {
    let mut hints = Vec::new();
    add_clean_shutdown_evidence(store, &mut hints);
    add_file_evidence(store, &mut hints);
    add_kraft_evidence(store, &mut hints)?;
    add_format_evidence(store, &mut hints)?;
    let line = ClusterImage::read_past_damage(store)
        .ok()
        .flatten()
        .and_then(|image| release_line_for_metadata_version(image.version_level?));
    if let Some(line) = line {
        let place = Some(Location::whole(&StorePath::new(layout::METADATA_DIR), 0));
        hints.insert(
            0,
            VersionHint {
                bound: VersionBound::Since(line),
                id: ids::RELEASE_METADATA_VERSION,
                place,
            },
        );
    }
    let mut detected = DetectedVersion::from_hints(hints);
    // Most clusters run the Kafka version that introduced their `metadata.version`, so prefer that
    // version's newest patch release. Later releases remain candidates.
    let newest_patch = line.and_then(|line| {
        SupportedRelease::all_proved()
            .into_iter()
            .rfind(|name| name.starts_with(&format!("{line}.")))
    });
    if let Some(release) = newest_patch.and_then(|name| Release::parse(name).ok())
        && detected.candidates.contains(&release.known)
    {
        detected.release = Release {
            found: VersionSource::Inferred.as_str(),
            ..release
        };
    }
    Ok(detected)
}

/// Returns the release line that introduced a level of `metadata.version`. Source:
/// `MetadataVersion` (4.4).
pub(crate) fn release_line_for_metadata_version(level: i64) -> Option<&'static str> {
    const FIRST_LEVELS: [(i64, &str); 12] = [
        (4, "3.3"),
        (8, "3.4"),
        (9, "3.5"),
        (12, "3.6"),
        (15, "3.7"),
        (20, "3.8"),
        (21, "3.9"),
        (22, "4.0"),
        (26, "4.1"),
        (28, "4.2"),
        (30, "4.3"),
        (31, "4.4"),
    ];
    FIRST_LEVELS
        .into_iter()
        .rfind(|(first, _)| *first <= level)
        .map(|(_, line)| line)
}

/// Collects evidence from `.kafka_cleanshutdown`, which is empty up to 3.6 and holds the broker's
/// epoch from 3.7.
fn add_clean_shutdown_evidence(store: &Store, hints: &mut Vec<VersionHint>) {
    let path = StorePath::new(layout::CLEAN_SHUTDOWN_FILE);
    let Some(size) = store.get(&path).map(|file| file.size()) else {
        return;
    };
    let (bound, id) = if size == 0 {
        (VersionBound::Until("3.6"), ids::RELEASE_FLAG_EMPTY)
    } else {
        (VersionBound::Since("3.7"), ids::RELEASE_FLAG_EPOCH)
    };
    let place = Some(Location::whole(&path, size));
    hints.push(VersionHint { bound, id, place });
}

/// Collects evidence from the presence or absence of files that a release introduced.
fn add_file_evidence(store: &Store, hints: &mut Vec<VersionHint>) {
    let in_partition = |wanted: &dyn Fn(&str) -> bool| {
        let found = store
            .files()
            .find(|(path, _)| wanted(path.name()) && !path.parent().as_str().is_empty());
        found.map(|(path, file)| Location::whole(path, file.size()))
    };
    let named = |name: &'static str| in_partition(&move |found| found == name);
    let ending = |suffix: &'static str| in_partition(&move |found| found.ends_with(suffix));
    let mut since = |line, id, place: Option<Location>| {
        if place.is_some() {
            let bound = VersionBound::Since(line);
            hints.push(VersionHint { bound, id, place });
        }
    };
    let epochs = named(layout::LEADER_EPOCHS);
    let times = ending(layout::TIME_INDEX);
    since(
        "2.8",
        ids::RELEASE_TOPIC_ID,
        named(layout::PARTITION_METADATA),
    );
    since("0.11", ids::RELEASE_LEADER_EPOCHS, epochs.clone());
    since("0.10.1", ids::RELEASE_TIME_INDEX, times.clone());
    let index = in_partition(&|name| {
        layout::is_index_file_name(name) && !name.ends_with(layout::TIME_INDEX)
    });
    if index.is_some() && times.is_none() {
        hints.push(VersionHint {
            bound: VersionBound::Until("0.10.0"),
            id: ids::RELEASE_NO_TIME_INDEX,
            place: index,
        });
    } else if times.is_some() && epochs.is_none() {
        hints.push(VersionHint {
            bound: VersionBound::Until("0.10"),
            id: ids::RELEASE_NO_LEADER_EPOCHS,
            place: times,
        });
    }
}

/// Collects evidence from KRaft files. `kafka-storage.sh` writes `bootstrap.checkpoint` from 3.3,
/// dynamic voters came with 3.9, and 4.0 removed ZooKeeper mode.
fn add_kraft_evidence(store: &Store, hints: &mut Vec<VersionHint>) -> Result<(), ReadError> {
    let mut since = |line, id, path: &StorePath| {
        let bound = VersionBound::Since(line);
        let place = Some(Location::whole(path, 0));
        hints.push(VersionHint { bound, id, place });
    };
    let bootstrap = StorePath::new(layout::BOOTSTRAP);
    if store.get(&bootstrap).is_some() {
        since("3.3", ids::RELEASE_BOOTSTRAP, &bootstrap);
    }
    let quorum = StorePath::new(layout::METADATA_DIR).join(layout::QUORUM_STATE);
    if let Some(file) = store.get(&quorum)
        && QuorumState::read(&read_small_file(&**file)?).is_some_and(|state| state.version == 1)
    {
        since("3.9", ids::RELEASE_QUORUM_STATE, &quorum);
    }
    if is_zookeeper_directory(store) {
        hints.push(VersionHint {
            bound: VersionBound::Until("3.9"),
            id: ids::RELEASE_ZOOKEEPER,
            place: Some(Location::whole(&StorePath::new(layout::META_PROPERTIES), 0)),
        });
    }
    Ok(())
}

/// Collects evidence from the message format of each partition's last segment.
fn add_format_evidence(store: &Store, hints: &mut Vec<VersionHint>) -> Result<(), ReadError> {
    for (path, file) in last_segments(store) {
        let mut batches = BatchReader::with_small_buffer(&**file, path, 0, file.size());
        for _ in 0..BATCHES_TO_EXAMINE {
            let batch = match batches.next() {
                Ok(Some(batch)) => batch,
                Err(crate::kafka::startup::BrokerException::Read(error)) => return Err(error),
                Ok(None) | Err(_) => break,
            };
            let (line, id) = match batch.magic {
                2 => ("0.11", ids::RELEASE_FORMAT_2),
                1 => ("0.10.0", ids::RELEASE_FORMAT_1),
                _ => continue,
            };
            hints.push(VersionHint {
                bound: VersionBound::Since(line),
                id,
                place: Some(Location::before(path, batch.position, batch.size)),
            });
            break;
        }
    }
    Ok(())
}

/// Returns the last segment of each partition.
fn last_segments(store: &Store) -> impl Iterator<Item = (&StorePath, &Rc<dyn ReadAt>)> {
    let is_segment = |path: &StorePath| {
        path.as_str().ends_with(layout::LOG) && !path.parent().as_str().is_empty()
    };
    let mut segments = store.files().filter(move |(path, _)| is_segment(path));
    let mut next = segments.next();
    std::iter::from_fn(move || {
        let mut last = next?;
        loop {
            next = segments.next();
            match next {
                Some(segment) if segment.0.parent() == last.0.parent() => last = segment,
                _ => return Some(last),
            }
        }
    })
}

#[doc(hidden)]
pub use crate::kafka::compat::open_detect_version::*;
