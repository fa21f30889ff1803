//! Corrects the fields of intact records and of their entries that contradict each other.

use super::record::{self, QueueFields};
use crate::analysis::losses::contradictions::{Contradiction, Damage};
use crate::analysis::losses::tag_damage::TagDamage;
use storescope_bytes::store::{ReadError, Store, read_range};
use storescope_model::Location;
use storescope_model::edit::Edit;

/// Returns the edits that give each field of `store` its original value, where that is known.
pub(crate) fn correct_fields<'c>(
    store: &Store,
    contradictions: impl IntoIterator<Item = &'c Contradiction>,
    with_property_crc: bool,
) -> Result<Vec<Edit>, ReadError> {
    let mut edits = Vec::new();
    for found in contradictions {
        let Location {
            file: path,
            offset,
            length,
            ..
        } = match &found.damage {
            Damage::Tag(TagDamage::InEntry { place, .. }) => place,
            _ => &found.place,
        };
        let Some(file) = store.get(path) else {
            continue;
        };
        let stored = read_range(file.as_ref(), *offset..offset.saturating_add(*length))
            .map_err(|error| error.in_file(path.as_str()))?;
        let corrected = match &found.damage {
            Damage::Header { .. } => {
                let queue = QueueFields {
                    topic: &found.queue.topic,
                    id: found.queue.id,
                    offset: found.queue_offset,
                };
                record::restore_with_queue_fields(&stored, found.offset, queue, with_property_crc)
            }
            Damage::Tag(TagDamage::InRecord(bit)) | Damage::Key(bit, _) => Some(bit.undo(&stored)),
            Damage::Tag(TagDamage::InEntry { right, .. }) => Some(right.to_bytes().into()),
            Damage::Tag(TagDamage::Unknown) => None,
        };
        edits.extend(
            corrected
                .iter()
                .flat_map(|now| Edit::write_over(path, *offset, &stored, now)),
        );
    }
    Ok(edits)
}
