//! Reads the entries of a segment's offset, time and transaction indexes.

use crate::format::index::{ABORTED_TXN, AbortedTxn, OFFSET_ENTRY, TIME_ENTRY, aborted_txn};
use crate::format::layout;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::field_names;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadError, Store, StorePath};

/// The kind of an index file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum IndexFileKind {
    Offsets,
    Times,
    Aborted,
}

impl IndexFileKind {
    /// Returns the kind of index and the segment's base offset, from the file name.
    pub fn from_path(path: &StorePath) -> Option<(Self, i64)> {
        let index_kind = Self::from_file_name(path.name())?;
        Some((index_kind, layout::offset_from_name(path.name()).ok()?))
    }

    /// Returns the kind of index that the extension of `name` stands for.
    pub fn from_file_name(name: &str) -> Option<Self> {
        [
            (layout::TIME_INDEX, Self::Times),
            (layout::TXN_INDEX, Self::Aborted),
            (layout::INDEX, Self::Offsets),
        ]
        .into_iter()
        .find_map(|(extension, kind)| name.ends_with(extension).then_some(kind))
    }

    /// Returns the size of one entry in bytes.
    pub fn entry_size(self) -> u64 {
        match self {
            Self::Offsets => OFFSET_ENTRY,
            Self::Times => TIME_ENTRY,
            Self::Aborted => ABORTED_TXN,
        }
    }

    /// Returns the column names of an entry in a list. Offsets are shown as absolute values.
    pub fn columns(self) -> &'static [&'static str] {
        match self {
            Self::Offsets => &["offset", "position"],
            Self::Times => &[field_names::TIMESTAMP, "offset"],
            Self::Aborted => &[
                "version",
                "producerId",
                "firstOffset",
                "lastOffset",
                "lastStableOffset",
            ],
        }
    }
}

/// Returns the number of entries in an index. Offset and time indexes are preallocated, so their
/// trailing zeros do not count.
pub(crate) fn written_entry_count(
    store: &Store,
    path: &StorePath,
    index_kind: IndexFileKind,
) -> Result<u64, ReadError> {
    let Some(file) = store.get(path) else {
        return Ok(0);
    };
    let end = match index_kind {
        IndexFileKind::Aborted => file.size(),
        _ => end_of_data(&**file, 0).map_err(|error| error.in_file(path.as_str()))?,
    };
    Ok(end.div_ceil(index_kind.entry_size()))
}

/// An index entry with absolute offsets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum IndexEntry {
    Offset { offset: i64, position: i32 },
    Time { timestamp: i64, offset: i64 },
    Aborted(AbortedTxn),
}

impl IndexEntry {
    /// Decodes an entry. Returns `None` if `bytes` is too short.
    pub fn read(index_kind: IndexFileKind, base: i64, bytes: &[u8]) -> Option<Self> {
        let mut cursor = Cursor::whole(bytes);
        let absolute = |relative: i32| base.wrapping_add(i64::from(relative));
        Some(match index_kind {
            IndexFileKind::Offsets => Self::Offset {
                offset: absolute(cursor.i32().ok()?),
                position: cursor.i32().ok()?,
            },
            IndexFileKind::Times => Self::Time {
                timestamp: cursor.i64().ok()?,
                offset: absolute(cursor.i32().ok()?),
            },
            IndexFileKind::Aborted => Self::Aborted(aborted_txn(&mut cursor, &mut ()).ok()?),
        })
    }

    /// Returns true if the entry is zeroed, which marks the end of the written entries.
    pub fn is_unwritten(&self) -> bool {
        match self {
            Self::Offset { position, .. } => *position == 0,
            Self::Time { timestamp, .. } => *timestamp == 0,
            Self::Aborted(_) => false,
        }
    }
}
