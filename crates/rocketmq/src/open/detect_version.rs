//! Infers which release wrote a store. Each piece of evidence gives a lower or an upper bound on
//! the version.
//!
//! Only the newest data is used, because a store survives broker upgrades. The files do not
//! distinguish 4.9.3 from 4.9.8, which is harmless because their rules are the same. Nor do they
//! distinguish 4.9.3 from 4.9.1 and 4.9.2.

use super::raw_message::{MessageFeatures, sample_newest_messages};
use crate::format::checkpoint::{self, Checkpoint, FIELD_LEN};
use crate::format::message::MessageVersion;
use crate::format::{index_file, layout};
use crate::ids;
use crate::release::SupportedRelease;
use storescope_bytes::decode::Cursor;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::versions::release::VersionBound::{Since, Until};
use storescope_model::versions::release::{DetectedVersion, VersionBound, VersionHint};

/// The position of `masterFlushedOffset` in the checkpoint file. `confirmPhyOffset` follows it.
const MASTER_FLUSHED_OFFSET_AT: u64 = 24;
/// The position of `logicsPhysicalOffset` in the checkpoint file.
const LOGICS_PHYSICAL_OFFSET_AT: u64 = 40;

/// Returns the releases that can have written the store, with the evidence.
pub fn detect_version(store: &Store) -> Result<DetectedVersion<SupportedRelease>, ReadError> {
    let mut hints = Vec::new();
    add_abort_evidence(store, &mut hints);
    add_checkpoint_evidence(store, &mut hints)?;
    add_message_evidence(store, &mut hints)?;
    add_index_evidence(store, &mut hints)?;
    Ok(DetectedVersion::from_hints(hints))
}

/// Adds evidence from `abort`. 4.x leaves it empty. 5.x writes its process id there, and keeps the
/// old contents in `abort.bak` forever.
fn add_abort_evidence(store: &Store, hints: &mut Vec<VersionHint>) {
    let abort = layout::abort_file();
    let backup = layout::abort_backup_file();
    let abort_size = store.get(&abort).map(|file| file.size());
    if let Some(size @ 1..) = abort_size {
        let location = Location::whole(&abort, size);
        hints.push(hint(Since("5.0"), ids::RELEASE_ABORT_PID, location));
    } else if let Some(file) = store.get(&backup) {
        let location = Location::whole(&backup, file.size());
        hints.push(hint(Since("5.0"), ids::RELEASE_ABORT_BACKUP, location));
    } else if abort_size == Some(0) {
        let location = Location::whole(&abort, 0);
        hints.push(hint(Until("4.9"), ids::RELEASE_ABORT_EMPTY, location));
    } else if store.get(&layout::lock_file()).is_some() {
        // The lock file shows that the entire store was provided, so `abort.bak` is really absent.
        // Every 5.x broker creates `abort.bak`, so the store was written by 4.x.
        let location = Location::missing(&backup);
        hints.push(hint(Until("4.9"), ids::RELEASE_NO_ABORT_BACKUP, location));
    }
}

/// Adds version evidence from the checkpoint file. Later releases appended fields, so the fields in
/// use narrow down the release.
fn add_checkpoint_evidence(store: &Store, hints: &mut Vec<VersionHint>) -> Result<(), ReadError> {
    let path = layout::checkpoint_file();
    let Some(checkpoint) = read_checkpoint(store, &path)? else {
        return Ok(());
    };
    let logics_offset_field = Location::before(&path, LOGICS_PHYSICAL_OFFSET_AT, FIELD_LEN);
    if checkpoint.logics_physical_offset != 0 {
        hints.push(hint(
            Since("5.5"),
            ids::RELEASE_LOGICS_OFFSET,
            logics_offset_field,
        ));
        return Ok(());
    }
    if checkpoint.confirm_phy_offset != 0 || checkpoint.master_flushed_offset != 0 {
        let location = Location::before(&path, MASTER_FLUSHED_OFFSET_AT, 2 * FIELD_LEN);
        hints.push(hint(Since("5.0"), ids::RELEASE_CONFIRM_OFFSET, location));
    }
    if checkpoint.logics_msg_timestamp > 0 {
        // 5.5 writes `logicsMsgTimestamp` and `logicsPhysicalOffset` in the same flush, so a
        // timestamp alone means an older release.
        hints.push(hint(
            Until("5.4"),
            ids::RELEASE_NO_LOGICS_OFFSET,
            logics_offset_field,
        ));
    }
    Ok(())
}

pub(crate) fn read_checkpoint(
    store: &Store,
    path: &StorePath,
) -> Result<Option<Checkpoint>, ReadError> {
    let Some(file) = store.get(path).filter(|file| file.size() >= 48) else {
        return Ok(None);
    };
    let mut bytes = [0; 48];
    file.read_exact_at(0, &mut bytes)?;
    Ok(checkpoint::parse_checkpoint(&mut Cursor::whole(&bytes), &mut ()).ok())
}

/// Adds evidence from the newest messages: their format version, the terminator of their
/// properties, and the property CRC.
fn add_message_evidence(store: &Store, hints: &mut Vec<VersionHint>) -> Result<(), ReadError> {
    let samples = sample_newest_messages(store)?;
    let is_4x = shows_4x(hints);
    if let Some(location) = first_location(&samples, |message| message.has_crc) {
        hints.push(hint(Since("5.2"), ids::RELEASE_PROPERTY_CRC, location));
    }
    hints.extend(property_separator_hint(&samples, is_4x));
    let is_version_2 = |message: &MessageFeatures| message.version == MessageVersion::V2;
    if let Some(location) = first_location(&samples, is_version_2) {
        hints.push(hint(Since("5.1"), ids::RELEASE_VERSION_2, location));
    }
    Ok(())
}

/// Returns true if the evidence so far points to 4.x and none of it points to a later release.
fn shows_4x(hints: &[VersionHint]) -> bool {
    hints.iter().any(|hint| matches!(hint.bound, Until("4.9")))
        && !hints.iter().any(|hint| matches!(hint.bound, Since(_)))
}

/// Returns the evidence from how the properties end. They end with a separator up to 4.9.0 and
/// again since 5.2, so its meaning depends on the major version.
fn property_separator_hint(
    samples: &[(MessageFeatures, Location)],
    is_4x: bool,
) -> Option<VersionHint> {
    let terminated = first_location(samples, |message| message.ends_with_separator == Some(true));
    let unterminated = first_location(samples, |message| {
        message.ends_with_separator == Some(false)
    });
    Some(match (terminated, unterminated) {
        (Some(location), None) if is_4x => hint(
            Until("4.9.0"),
            ids::RELEASE_PROPERTIES_CLOSED_EARLY,
            location,
        ),
        (None, Some(location)) if !is_4x => {
            hint(Until("5.1"), ids::RELEASE_PROPERTIES_OPEN, location)
        }
        (Some(location), _) if !is_4x => {
            hint(Since("5.2"), ids::RELEASE_PROPERTIES_CLOSED, location)
        }
        _ => return None,
    })
}

fn first_location(
    samples: &[(MessageFeatures, Location)],
    predicate: fn(&MessageFeatures) -> bool,
) -> Option<Location> {
    let (_, location) = samples.iter().find(|(features, _)| predicate(features))?;
    Some(location.clone())
}

fn hint(bound: VersionBound, id: &'static str, location: Location) -> VersionHint {
    VersionHint {
        bound,
        id,
        place: Some(location),
    }
}

/// Adds version evidence from the newest index file. Up to 4.7.0, `hashSlotCount` always equals the
/// number of entries, so a lower count means 4.7.1 or later.
fn add_index_evidence(store: &Store, hints: &mut Vec<VersionHint>) -> Result<(), ReadError> {
    let dir = layout::index_dir();
    let newest = store.list(&dir).unwrap_or_default().pop();
    let Some(path) = newest.map(|entry| dir.join(&entry.name)) else {
        return Ok(());
    };
    let Some(file) = store.get(&path) else {
        return Ok(());
    };
    let header = index_file::read_header(&path, &**file)?;
    if header.is_some_and(|header| i64::from(header.hash_slot_count) < header.entries()) {
        let location = Location::before(&path, 32, 8);
        hints.push(hint(Since("4.7.1"), ids::RELEASE_SLOTS_COUNTED, location));
    }
    Ok(())
}
