//! Resolves a tags code that is an address in the queue extension files (`ConsumeQueue#getExt`).
//!
//! This module only reads. Recovery of these files is part of the startup simulation.

use crate::format::layout;
use crate::format::queue_ext;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadError, ReadWindow, Store};
use storescope_model::Location;

/// The size of the one read that fetches an entry's header.
const HEADER_READ_BYTES: usize = 64;

/// The result of resolving a queue entry's tags code.
#[derive(Clone, Debug, PartialEq)]
pub enum ResolvedTagsCode {
    /// The code is a tag hash or a delivery time, not an address.
    Plain(i64),
    /// The `ConsumeQueueExt` files have no entry at this offset. The broker then has no tag, so the
    /// message passes every filter.
    Missing { offset: i64 },
    /// The extension entry at `location` holds the code.
    InExtension { code: i64, location: Location },
}

impl ResolvedTagsCode {
    /// Returns the tags code that filters use.
    pub fn tags_code(&self) -> Option<i64> {
        match self {
            Self::Plain(code) | Self::InExtension { code, .. } => Some(*code),
            Self::Missing { .. } => None,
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
        return Ok(ResolvedTagsCode::Plain(tags_code));
    };
    let Some((path, file, position)) =
        layout::locate_offset(store, &layout::extension_dir().join(queue), offset)
    else {
        return Ok(ResolvedTagsCode::Missing { offset });
    };
    let mut window = ReadWindow::with_block(file, HEADER_READ_BYTES);
    let bytes = window
        .bytes_at(position, queue_ext::HEADER)
        .map_err(|error| error.in_file(path.as_str()))?;
    match queue_ext::parse_extension_entry(&mut Cursor::whole(bytes), &mut ()) {
        Ok(entry) if entry.size > 0 => Ok(ResolvedTagsCode::InExtension {
            code: entry.tags_code,
            location: Location::before(&path, position, pos_of(i64::from(entry.size))),
        }),
        // No entry is written here, or the file ends within its header.
        Ok(_) | Err(_) => Ok(ResolvedTagsCode::Missing { offset }),
    }
}
