//! Infers which Kafka release wrote a log directory. Each piece of evidence gives a lower or upper
//! bound on the release.
//!
//! The newest data decides, because a directory survives broker upgrades. A file that only later
//! releases write is evidence. Its absence is evidence only if the files around it are those that
//! an earlier release would leave.

use super::cluster::is_zookeeper_directory;
use super::cluster_image::ClusterImage;
use crate::format::layout;
use crate::format::quorum_state::QuorumState;
use crate::ids;
use crate::release::{Release, SupportedRelease};
use crate::startup::batches::{BatchReader, read_small_file};
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::facts;
use storescope_model::versions::release::VersionSource;
use storescope_model::versions::release::{
    DetectedVersion, ReleaseRuleSet as _, VersionBound, VersionHint,
};
use storescope_model::{Finding, Location, Severity};

/// The number of batches that are examined in each partition's last segment.
const BATCHES_TO_EXAMINE: usize = 20;

/// Returns the releases that could have written the directory, with the evidence.
pub fn detect_release(store: &Store) -> Result<DetectedVersion<SupportedRelease>, ReadError> {
    let mut detected = detect_from_files(store)?;
    // The others remain candidates, because the log may be from before an upgrade.
    if let Some(Ok(logged)) = store.logged_version.as_deref().map(Release::parse)
        && logged.is_proved()
        && detected.candidates.contains(&logged.known)
    {
        detected.release = Release {
            found: VersionSource::Inferred.as_str(),
            ..logged
        };
        detected.findings.push(Finding::new(
            ids::RELEASE_IN_LOG,
            Severity::Info,
            None,
            facts! {},
        ));
    }
    Ok(detected)
}

fn detect_from_files(store: &Store) -> Result<DetectedVersion<SupportedRelease>, ReadError> {
    let mut hints = Vec::new();
    add_clean_shutdown_evidence(store, &mut hints);
    add_file_evidence(store, &mut hints);
    add_kraft_evidence(store, &mut hints)?;
    add_format_evidence(store, &mut hints)?;
    let Some(release_line) = release_line_in_metadata(store) else {
        return Ok(DetectedVersion::from_hints(hints));
    };
    let location = Location::whole(&StorePath::new(layout::METADATA_DIR), 0);
    let bound = VersionBound::Since(release_line);
    hints.insert(0, hint(bound, ids::RELEASE_METADATA_VERSION, location));
    let mut detected = DetectedVersion::from_hints(hints);
    // Most clusters run the Kafka version that introduced their `metadata.version`, so prefer that
    // version's newest patch release. Later releases remain candidates.
    if let Some(release) = newest_patch_release(release_line)
        && detected.candidates.contains(&release.known)
    {
        detected.release = Release {
            found: VersionSource::Inferred.as_str(),
            ..release
        };
    }
    Ok(detected)
}

fn hint(bound: VersionBound, id: &'static str, location: Location) -> VersionHint {
    VersionHint {
        bound,
        id,
        place: Some(location),
    }
}

/// Returns the release line that introduced the cluster's `metadata.version`.
fn release_line_in_metadata(store: &Store) -> Option<&'static str> {
    let image = ClusterImage::read_past_damage(store).ok()??;
    release_line_for_metadata_version(image.version_level?)
}

/// Returns the newest tested release of a release line, such as `3.9`.
fn newest_patch_release(line: &str) -> Option<Release> {
    let prefix = format!("{line}.");
    let name = SupportedRelease::all_tested_versions()
        .into_iter()
        .rfind(|name| name.starts_with(&prefix))?;
    Release::parse(name).ok()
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
    use VersionBound::{Since, Until};
    let topic_id_file = find_partition_file(store, |name| name == layout::PARTITION_METADATA);
    let epochs_file = find_partition_file(store, |name| name == layout::LEADER_EPOCHS);
    let time_index = find_partition_file(store, |name| name.ends_with(layout::TIME_INDEX));
    let other_index = find_partition_file(store, |name| {
        layout::is_index_file_name(name) && !name.ends_with(layout::TIME_INDEX)
    });
    let mut add_if_present = |file: &Option<Location>, bound, id| {
        if let Some(location) = file {
            hints.push(hint(bound, id, location.clone()));
        }
    };
    add_if_present(&topic_id_file, Since("2.8"), ids::RELEASE_TOPIC_ID);
    add_if_present(&epochs_file, Since("0.11"), ids::RELEASE_LEADER_EPOCHS);
    add_if_present(&time_index, Since("0.10.1"), ids::RELEASE_TIME_INDEX);
    if time_index.is_none() {
        add_if_present(&other_index, Until("0.10.0"), ids::RELEASE_NO_TIME_INDEX);
    } else if epochs_file.is_none() {
        add_if_present(&time_index, Until("0.10"), ids::RELEASE_NO_LEADER_EPOCHS);
    }
}

/// Returns the first file in any folder whose name satisfies `is_wanted`.
fn find_partition_file(store: &Store, is_wanted: fn(&str) -> bool) -> Option<Location> {
    let (path, file) = store
        .files()
        .find(|(path, _)| is_wanted(path.name()) && !path.parent().as_str().is_empty())?;
    Some(Location::whole(path, file.size()))
}

/// Collects evidence from KRaft files. `kafka-storage.sh` writes `bootstrap.checkpoint` from 3.3,
/// dynamic voters came with 3.9, and 4.0 removed ZooKeeper mode.
fn add_kraft_evidence(store: &Store, hints: &mut Vec<VersionHint>) -> Result<(), ReadError> {
    use VersionBound::{Since, Until};
    let mut add_hint =
        |bound, id, path: &StorePath| hints.push(hint(bound, id, Location::whole(path, 0)));
    let bootstrap_path = StorePath::new(layout::BOOTSTRAP);
    if store.get(&bootstrap_path).is_some() {
        add_hint(Since("3.3"), ids::RELEASE_BOOTSTRAP, &bootstrap_path);
    }
    let quorum_path = StorePath::new(layout::METADATA_DIR).join(layout::QUORUM_STATE);
    if let Some(file) = store.get(&quorum_path)
        && QuorumState::read(&read_small_file(&**file)?).is_some_and(|state| state.version == 1)
    {
        add_hint(Since("3.9"), ids::RELEASE_QUORUM_STATE, &quorum_path);
    }
    if is_zookeeper_directory(store) {
        let meta_path = StorePath::new(layout::META_PROPERTIES);
        add_hint(Until("3.9"), ids::RELEASE_ZOOKEEPER, &meta_path);
    }
    Ok(())
}

/// Collects evidence from the message format of each partition's last segment.
fn add_format_evidence(store: &Store, hints: &mut Vec<VersionHint>) -> Result<(), ReadError> {
    for (path, file) in last_segments(store) {
        let mut batches = BatchReader::for_headers(&**file, path, 0, file.size());
        for _ in 0..BATCHES_TO_EXAMINE {
            let batch = match batches.next() {
                Ok(Some(batch)) => batch,
                Err(crate::startup::BrokerException::Read(error)) => return Err(error),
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
