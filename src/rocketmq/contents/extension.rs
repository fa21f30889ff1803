//! Resolves a tags code that is an address in the queue extension files (`ConsumeQueue#getExt`).
//!
//! This module only reads. Recovery of these files is part of the startup simulation.

use crate::decode::num::{long_of, pos_of};
use crate::decode::{Cursor, java};
use crate::recovery::Location;
use crate::rocketmq::format::layout;
use crate::rocketmq::format::queue_ext::{self, ExtUnit};
use crate::store::{ReadError, ReadWindow, Store};

/// The size of the one read that fetches an entry's header.
const HEADER_READ_BYTES: usize = 64;

/// The result of resolving a queue entry's tags code.
#[derive(Clone, Debug, PartialEq)]
pub enum ResolvedTagsCode {
    /// The code is a tag hash or a delivery time, not an address.
    Plain,
    /// The `ConsumeQueueExt` files have no entry at this offset. The broker then has no tag, so the
    /// message passes every filter.
    Missing {
        offset: i64,
    },
    Unit {
        unit: ExtUnit,
        place: Location,
    },
}

impl ResolvedTagsCode {
    /// Returns the tags code that filters use. `written` is the value in the queue entry.
    pub fn tags_code(&self, written: i64) -> Option<i64> {
        match self {
            Self::Plain => Some(written),
            Self::Missing { .. } => None,
            Self::Unit { unit, .. } => Some(unit.tags_code),
        }
    }
}

/// Resolves a tags code of a queue, which is named like `TopicA/0`.
pub fn resolve_tags_code(
    store: &Store,
    queue: &str,
    tags_code: i64,
) -> Result<ResolvedTagsCode, ReadError> {
    let Some(offset) = queue_ext::extension_offset_from_tags_code(tags_code) else {
        return Ok(ResolvedTagsCode::Plain);
    };
    let dir = layout::extension_dir().join(queue);
    let entries = store.list(&dir).unwrap_or_default();
    let containing_file = entries.iter().find_map(|entry| {
        let path = dir.join(&entry.name);
        let file = store.get(&path)?;
        let position = offset.checked_sub(java::parse_long(&entry.name)?)?;
        let is_in_file = (0..long_of(file.size())).contains(&position);
        is_in_file.then_some((path, file, pos_of(position)))
    });
    let Some((path, file, position)) = containing_file else {
        return Ok(ResolvedTagsCode::Missing { offset });
    };
    let mut window = ReadWindow::with_block(&**file, HEADER_READ_BYTES);
    let bytes = window
        .bytes_at(position, queue_ext::HEADER)
        .map_err(|error| error.in_file(path.as_str()))?;
    let unit = queue_ext::parse_extension_entry(&mut Cursor::whole(bytes), &mut ()).ok();
    Ok(match unit.filter(|unit| unit.size > 0) {
        None => ResolvedTagsCode::Missing { offset },
        Some(unit) => ResolvedTagsCode::Unit {
            unit,
            place: Location::before(&path, position, pos_of(i64::from(unit.size))),
        },
    })
}
