//! An entry (unit) of a consume queue extension file. Big-endian.
//!
//! With extensions enabled, a queue entry's `tagsCode` holds the address of its extension entry:
//! the offset in the extension files minus 2^63. Every value up to −2147483649 is an address.
//!
//! | offset | size | field | meaning |
//! |---|---|---|---|
//! | 0 | 2 | size | total size of the entry; 0 means unwritten, −1 marks the end of the file |
//! | 2 | 8 | tagsCode | hash of the tag, or the time a delayed message is due |
//! | 10 | 8 | msgStoreTime | |
//! | 18 | 2 | bitMapSize | |
//! | 20 | n | filterBitMap | which consumers' expressions the message passes |
//!
//! Source: `ConsumeQueueExt` (4.9).

use super::field::{read_long, read_short, read_timestamp};
use storescope_bytes::decode::num::{pos_of, usize_of};
use storescope_bytes::decode::{Cursor, CursorError, Fields, Value};

/// The size of an extension entry without its bitmap.
pub const HEADER: usize = 20;

/// The end-of-file marker: a size field of −1, which means that the next entry is in the next file.
pub const FILE_END: [u8; 2] = (-1i16).to_be_bytes();

/// The highest `tagsCode` value that is an extension address (`MAX_ADDR`).
const LAST_ADDRESS: i64 = -2_147_483_649;

/// The fixed fields of a consume queue extension entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExtUnit {
    pub size: i16,
    pub tags_code: i64,
    pub store_time: i64,
    pub bit_map_size: i16,
}

impl ExtUnit {
    const MIN_SIZE: i16 = 20;

    /// Creates an entry without a filter bitmap.
    pub fn plain(tags_code: i64, store_time: i64) -> Self {
        Self {
            size: Self::MIN_SIZE,
            tags_code,
            store_time,
            bit_map_size: 0,
        }
    }

    /// Serializes the fields that precede the bitmap.
    pub fn header(self) -> Vec<u8> {
        [
            &self.size.to_be_bytes()[..],
            &self.tags_code.to_be_bytes(),
            &self.store_time.to_be_bytes(),
            &self.bit_map_size.to_be_bytes(),
        ]
        .concat()
    }

    /// Returns how many bytes the broker reads for this entry. It uses the bitmap size and ignores
    /// the size field.
    pub fn bytes_read(self) -> i32 {
        i32::from(Self::MIN_SIZE).saturating_add(self.bit_map_size.max(0).into())
    }
}

/// Encodes an offset in the extension files as the `tagsCode` of a queue entry (`decorate`).
pub fn tags_code_for(offset: i64) -> Option<i64> {
    Some(offset.wrapping_add(i64::MIN)).filter(|code| *code <= LAST_ADDRESS)
}

/// Decodes a `tagsCode` into an offset in the extension files, or returns `None` for an ordinary
/// tag hash (`isExtAddr`, `unDecorate`).
pub fn extension_offset_from_tags_code(tags_code: i64) -> Option<i64> {
    (tags_code <= LAST_ADDRESS).then(|| tags_code.wrapping_sub(i64::MIN))
}

/// Parses one extension entry and reports each field to `fields`. The cursor stops before the
/// bitmap. For unwritten space and the end-of-file marker, `size` is below 1 and the other fields
/// are 0.
pub fn parse_extension_entry(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<ExtUnit, CursorError> {
    let size = read_short(cursor, fields, "size")?;
    if size < 1 {
        return Ok(ExtUnit {
            size,
            tags_code: 0,
            store_time: 0,
            bit_map_size: 0,
        });
    }
    let tags_code = read_long(cursor, fields, "tagsCode")?;
    let store_time = read_timestamp(cursor, fields, "msgStoreTime")?;
    let bit_map_size = read_short(cursor, fields, "bitMapSize")?;
    let bit_map_len = pos_of(i64::from(bit_map_size));
    // The bitmap is reported but not read, so that a caller needs to supply only the header.
    if bit_map_len > 0 {
        fields.field("filterBitMap", cursor.pos(), usize_of(bit_map_len), || {
            Value::Bytes(bit_map_len)
        });
    }
    Ok(ExtUnit {
        size,
        tags_code,
        store_time,
        bit_map_size,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn address_is_the_offset_minus_two_to_the_63rd() {
        assert_eq!(extension_offset_from_tags_code(i64::MIN), Some(0));
        assert_eq!(extension_offset_from_tags_code(i64::MIN + 46), Some(46));
        assert_eq!(
            extension_offset_from_tags_code(-2_147_483_648),
            None,
            "the smallest hash"
        );
    }
}
