//! Infers which release wrote a store. Each piece of evidence gives a lower or an upper bound on
//! the version.
//!
//! Only the newest data is used, because a store survives broker upgrades. The files do not
//! distinguish 4.9.3 from 4.9.8, which is harmless because their rules are the same. Nor do they
//! distinguish 4.9.3 from 4.9.1 and 4.9.2.

use crate::decode::Cursor;
use crate::decode::num::{pos_of, u64_of, usize_of};
use crate::recovery::Location;
use crate::recovery::versions::release::{DetectedVersion, VersionBound, VersionHint};
use crate::rocketmq::format::checkpoint::{self, Checkpoint};
use crate::rocketmq::format::message::{self, MessageVersion};
use crate::rocketmq::format::{index_file, layout};
use crate::rocketmq::ids;
use crate::rocketmq::release::SupportedRelease;
use crate::store::{ReadError, ReadWindow, Store, StorePath};

/// The number of messages that version detection samples from the newest non-empty commit log file.
const SAMPLED_MESSAGES: usize = 200;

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
    let size = store.get(&abort).map(|file| file.size());
    if let Some(size @ 1..) = size {
        hints.push(VersionHint {
            bound: VersionBound::Since("5.0"),
            id: ids::RELEASE_ABORT_PID,
            place: Some(Location::whole(&abort, size)),
        });
    } else if let Some(file) = store.get(&backup) {
        hints.push(VersionHint {
            bound: VersionBound::Since("5.0"),
            id: ids::RELEASE_ABORT_BACKUP,
            place: Some(Location::whole(&backup, file.size())),
        });
    } else if size == Some(0) {
        hints.push(VersionHint {
            bound: VersionBound::Until("4.9"),
            id: ids::RELEASE_ABORT_EMPTY,
            place: Some(Location::whole(&abort, 0)),
        });
    } else if store.get(&layout::lock_file()).is_some() {
        // The lock file shows that the entire store was provided, so `abort.bak` is really absent.
        // Every 5.x broker creates `abort.bak`, so the store was written by 4.x.
        hints.push(VersionHint {
            bound: VersionBound::Until("4.9"),
            id: ids::RELEASE_NO_ABORT_BACKUP,
            place: Some(Location::missing(&backup)),
        });
    }
}

/// Adds version evidence from the checkpoint file. Later releases appended fields, so the fields in
/// use narrow down the release.
fn add_checkpoint_evidence(store: &Store, hints: &mut Vec<VersionHint>) -> Result<(), ReadError> {
    let path = layout::checkpoint_file();
    let Some(read) = read_checkpoint(store, &path)? else {
        return Ok(());
    };
    if read.logics_physical_offset != 0 {
        hints.push(VersionHint {
            bound: VersionBound::Since("5.5"),
            id: ids::RELEASE_LOGICS_OFFSET,
            place: Some(Location::before(&path, 40, 8)),
        });
        return Ok(());
    }
    if read.confirm_phy_offset != 0 || read.master_flushed_offset != 0 {
        hints.push(VersionHint {
            bound: VersionBound::Since("5.0"),
            id: ids::RELEASE_CONFIRM_OFFSET,
            place: Some(Location::before(&path, 24, 16)),
        });
    }
    if read.logics_msg_timestamp > 0 {
        // 5.5 writes `logicsMsgTimestamp` and `logicsPhysicalOffset` in the same flush, so a
        // timestamp alone means an older release.
        hints.push(VersionHint {
            bound: VersionBound::Until("5.4"),
            id: ids::RELEASE_NO_LOGICS_OFFSET,
            place: Some(Location::before(&path, 40, 8)),
        });
    }
    Ok(())
}

fn read_checkpoint(store: &Store, path: &StorePath) -> Result<Option<Checkpoint>, ReadError> {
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
    let dir = layout::commit_log_dir();
    let mut entries = store.list(&dir).unwrap_or_default();
    entries.reverse();
    for entry in entries {
        let path = dir.join(&entry.name);
        let Some(file) = store.get(&path) else {
            continue;
        };
        let mut samples = Vec::new();
        let mut window = ReadWindow::for_point_reads(&**file);
        let mut at = 0u64;
        while samples.len() < SAMPLED_MESSAGES {
            let Some((features, len)) = read_message_features(&mut window, at, file.size())? else {
                break;
            };
            samples.push((features, at));
            at = at.saturating_add(len);
        }
        if samples.is_empty() {
            continue;
        }
        let is_4x = hints
            .iter()
            .any(|sign| matches!(sign.bound, VersionBound::Until("4.9")))
            && !hints
                .iter()
                .any(|sign| matches!(sign.bound, VersionBound::Since(_)));
        let with = |wanted: fn(&MessageFeatures) -> bool| {
            let found = samples.iter().find(|(features, _)| wanted(features));
            found.map(|(_, at)| Location::before(&path, *at, 8))
        };
        let mut sign = |bound, id, place: Option<Location>| {
            if place.is_some() {
                hints.push(VersionHint { bound, id, place });
            }
        };
        sign(
            VersionBound::Since("5.2"),
            ids::RELEASE_PROPERTY_CRC,
            with(|features| features.has_crc),
        );
        let closed = with(|features| features.properties_closed == Some(true));
        let open = with(|features| features.properties_closed == Some(false));
        // Properties end with a separator up to 4.9.0, and again since 5.2.
        match (is_4x, closed, open) {
            (true, closed, None) => {
                sign(
                    VersionBound::Until("4.9.0"),
                    ids::RELEASE_PROPERTIES_CLOSED_EARLY,
                    closed,
                );
            }
            (false, None, open) => sign(
                VersionBound::Until("5.1"),
                ids::RELEASE_PROPERTIES_OPEN,
                open,
            ),
            (false, closed, _) => sign(
                VersionBound::Since("5.2"),
                ids::RELEASE_PROPERTIES_CLOSED,
                closed,
            ),
            (true, ..) => {}
        }
        sign(
            VersionBound::Since("5.1"),
            ids::RELEASE_VERSION_2,
            with(|features| features.version == MessageVersion::V2),
        );
        return Ok(());
    }
    Ok(())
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
        hints.push(VersionHint {
            bound: VersionBound::Since("4.7.1"),
            id: ids::RELEASE_SLOTS_COUNTED,
            place: Some(Location::before(&path, 32, 8)),
        });
    }
    Ok(())
}

/// The features of one message that depend on the release.
struct MessageFeatures {
    version: MessageVersion,
    /// True if the properties end with a separator, and `None` if there are no properties.
    properties_closed: Option<bool>,
    has_crc: bool,
}

/// Returns the features and the length of the message at the position `at`, or `None` if it does
/// not decode.
fn read_message_features(
    window: &mut ReadWindow<'_>,
    at: u64,
    size: u64,
) -> Result<Option<(MessageFeatures, u64)>, ReadError> {
    let left = size.saturating_sub(at);
    let head = window.bytes_at(at, 8)?;
    let Ok(frame) = message::parse_size_and_magic(&mut Cursor::new(head, left), &mut ()) else {
        return Ok(None);
    };
    let len = pos_of(i64::from(frame.total_size));
    let Some(version) = MessageVersion::from_magic(frame.magic).filter(|_| len > 0 && len <= left)
    else {
        return Ok(None);
    };
    let bytes = window.bytes_at(at, usize_of(len))?;
    let mut cursor = Cursor::new(bytes, left);
    let tail = message::parse_size_and_magic(&mut cursor, &mut ())
        .ok()
        .and_then(|_| message::parse_header_and_body(&mut cursor, None, true, &mut ()).ok())
        .and_then(|_| {
            message::parse_topic_and_properties(&mut cursor, version, None, &mut ()).ok()
        });
    if u64_of(cursor.pos()) != len {
        return Ok(None);
    }
    let Some(tail) = tail else {
        return Ok(None);
    };
    let features = MessageFeatures {
        version,
        properties_closed: tail.properties.last().map(|last| *last == 2),
        has_crc: memchr::memmem::find(tail.properties, b"__CRC32#\x01").is_some(),
    };
    Ok(Some((features, len)))
}

#[doc(hidden)]
pub use crate::rocketmq::compat::open_detect_version::*;
