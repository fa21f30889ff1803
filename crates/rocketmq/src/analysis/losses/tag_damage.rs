//! Decides which side is damaged if a message's tag contradicts the tags code of its queue entry.
//!
//! The broker filters by the tags code, and the client filters again by the tag. A consumer that
//! subscribes to the original tag therefore misses the message in either case.

use super::entry_index::QueueEntryLookup;
use super::flipped_bit::FlippedBit;
use crate::format::consume_queue::Unit;
use crate::format::{queue_ext, topics};
use crate::records::Record;
use crate::startup::record::dispatch_request::DispatchProperties;
use storescope_bytes::store::ReadError;
use storescope_model::Location;

/// This many entries on either side show which tags a queue has.
const NEIGHBOURS: i64 = 100;

pub(crate) enum TagDamage {
    InRecord(FlippedBit),
    /// The entry at `place` should be `right`.
    InEntry {
        place: Location,
        right: Unit,
    },
    /// The files do not show the original tag.
    Unknown,
}

/// Returns true if consumers filter by this tags code of an entry of `topic`. It can also be an
/// address in the queue's extension.
pub(super) fn is_tag_hash(topic: &[u8], tags_code: i64) -> bool {
    topics::is_producers_topic(topic)
        && queue_ext::extension_offset_from_tags_code(tags_code).is_none()
}

impl TagDamage {
    /// Compares an intact record with `entry`, which is at `number` in `queue` and points to it.
    pub(super) fn find(
        record: &Record<'_>,
        entry: Unit,
        number: i64,
        queue: &mut QueueEntryLookup<'_>,
    ) -> Result<Option<Self>, ReadError> {
        let properties = DispatchProperties::parse(record.properties);
        let (hash, code) = (properties.tags_code(), entry.tags_code);
        // Zeroed properties belong to the damage of the log that follows them.
        if hash == code
            || !is_tag_hash(record.topic.unwrap_or_default(), code)
            || !properties.has_unambiguous_keys()
            || record.has_zeroed_properties()
        {
            return Ok(None);
        }
        // A flip can remove a tag, but hardly creates one.
        let has_code = |it: &DispatchProperties<'_>| (it.tags_code() == code).then_some(());
        let flipped = (code != 0).then(|| FlippedBit::find(record, has_code));
        let in_record = flipped.flatten().map(|(bit, ())| Self::InRecord(bit));
        let is_entry_suspect = (hash ^ code).count_ones() == 1 || is_torn(code, hash);
        let is_in_entry = if in_record.is_some() == is_entry_suspect {
            let (mut is_hash_used, mut is_code_used) = (false, false);
            let near = number.saturating_sub(NEIGHBOURS)..=number.saturating_add(NEIGHBOURS);
            for other in near.filter(|other| *other != number) {
                let used = queue.entry(other)?.map(|other| other.tags_code);
                is_hash_used |= used == Some(hash);
                is_code_used |= used == Some(code);
            }
            (is_hash_used != is_code_used).then_some(is_hash_used)
        } else {
            Some(is_entry_suspect)
        };
        let right = Unit {
            tags_code: hash,
            ..entry
        };
        let damage = match is_in_entry {
            Some(true) => queue
                .location(number)
                .map(|place| Self::InEntry { place, right }),
            Some(false) => in_record,
            None => None,
        };
        Ok(Some(damage.unwrap_or(Self::Unknown)))
    }
}

/// Returns true if `code` is `hash` with its last bytes zeroed, as by a lost page.
fn is_torn(code: i64, hash: i64) -> bool {
    let kept = code.trailing_zeros() & !7;
    code == 0 || kept > 0 && code.checked_shr(kept) == hash.checked_shr(kept)
}
