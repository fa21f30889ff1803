//! Decodes one block of a table file. Keys are sorted, and each omits the prefix that it shares
//! with the previous key.
//!
//! | part | contents |
//! |---|---|
//! | entries | shared key length, unshared key length, value length, unshared key bytes, value |
//! | restarts | the positions of the entries that share nothing, four bytes each |
//! | hash index | only if the top bit of the footer is set: the buckets, then their count in two bytes |
//! | footer | the number of restarts, in four bytes |
//!
//! Each block is followed by its compression type (one byte) and a checksum (four bytes).
//!
//! Source: `Block`, `DataBlockIter`, `UncompressBlockData`.

use super::varint::SliceReader;
use std::io::Read as _;
use std::ops::Range;
use storescope_bytes::decode::num::{u64_of, usize_of};

/// A decoded block, whose entries can be accessed by index.
#[derive(Default)]
pub struct Block {
    bytes: Vec<u8>,
    /// All keys with their prefixes restored, concatenated.
    keys: Vec<u8>,
    entries: Vec<EntryRanges>,
}

struct EntryRanges {
    key: Range<usize>,
    value: Range<usize>,
}

/// One key of a block and its value.
#[derive(Clone, Copy)]
pub struct Entry<'b> {
    pub key: &'b [u8],
    pub value: &'b [u8],
}

/// The encoding of a block's values. Each value has a stored length, except in a delta-encoded
/// index block.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ValueEncoding {
    /// Each entry's header stores the length of its value.
    BehindTheirLength,
    /// Each value is a block handle of two varints, with no stored length.
    Places,
}

impl Block {
    /// Decodes an uncompressed block. Returns `None` if it is malformed.
    pub fn of(bytes: Vec<u8>, encoding: ValueEncoding) -> Option<Self> {
        let entries_end = end_of_entries(&bytes)?;
        let mut reader = SliceReader(bytes.get(..entries_end)?);
        let mut keys: Vec<u8> = Vec::with_capacity(bytes.len());
        let mut entries: Vec<EntryRanges> = Vec::new();
        while !reader.is_empty() {
            let shared_len = reader.length()?;
            let unshared_len = reader.length()?;
            let value_len = match encoding {
                ValueEncoding::BehindTheirLength => Some(reader.length()?),
                // A block handle has no stored length.
                ValueEncoding::Places => None,
            };
            let previous_key = entries.last().map_or(0..0, |entry| entry.key.clone());
            let key_suffix = reader.take(unshared_len)?;
            let key = append_key(&mut keys, previous_key, shared_len, key_suffix)?;
            let value_start = entries_end.checked_sub(reader.remaining())?;
            if let Some(len) = value_len {
                reader.take(len)?;
            } else {
                // The value is a block handle.
                let _offset = reader.varint()?;
                let _size = reader.varint()?;
            }
            let value_end = entries_end.checked_sub(reader.remaining())?;
            entries.push(EntryRanges {
                key,
                value: value_start..value_end,
            });
        }
        Some(Self {
            bytes,
            keys,
            entries,
        })
    }

    /// Returns the entry at an index.
    pub fn get(&self, index: usize) -> Option<Entry<'_>> {
        let at = self.entries.get(index)?;
        Some(Entry {
            key: self.keys.get(at.key.clone())?,
            value: self.bytes.get(at.value.clone())?,
        })
    }

    /// Iterates over the entries in key order.
    pub fn iter(&self) -> impl Iterator<Item = Entry<'_>> {
        (0..self.entries.len()).filter_map(|index| self.get(index))
    }

    /// Finds by binary search the index of the first entry whose key does not satisfy `is_before`.
    pub fn partition_point(&self, is_before: impl Fn(&[u8]) -> bool) -> usize {
        let key = |at: &EntryRanges| self.keys.get(at.key.clone()).unwrap_or(&[]);
        self.entries.partition_point(|at| is_before(key(at)))
    }
}

/// Returns the position at which a block's entries end and its restarts begin.
fn end_of_entries(bytes: &[u8]) -> Option<usize> {
    const HAS_HASH_INDEX: u32 = 1 << 31;
    let (rest, footer) = bytes.split_last_chunk::<4>()?;
    let footer = u32::from_le_bytes(*footer);
    let restart_count = usize_of(u64::from(footer & !HAS_HASH_INDEX));
    let restarts_len = restart_count.checked_mul(size_of::<u32>())?;
    let mut end = rest.len();
    if footer & HAS_HASH_INDEX != 0 {
        let (rest, buckets) = rest.split_last_chunk::<2>()?;
        end = rest
            .len()
            .checked_sub(usize::from(u16::from_le_bytes(*buckets)))?;
    }
    end.checked_sub(restarts_len)
}

/// Appends a key that consists of the first `shared_len` bytes of the `previous` key and `suffix`.
/// Returns its range in `keys`, or `None` if the previous key is too short.
#[inline]
fn append_key(
    keys: &mut Vec<u8>,
    previous: Range<usize>,
    shared_len: usize,
    suffix: &[u8],
) -> Option<Range<usize>> {
    if shared_len > previous.len() {
        return None;
    }
    let start = keys.len();
    keys.extend_from_within(previous.start..previous.start.checked_add(shared_len)?);
    keys.extend_from_slice(suffix);
    Some(start..keys.len())
}

/// The values of RocksDB's `CompressionType` that can be decompressed.
mod compression {
    pub const NONE: u8 = 0;
    pub(crate) const SNAPPY: u8 = 1;
    pub(crate) const ZLIB: u8 = 2;
    pub(crate) const LZ4: u8 = 4;
    pub(crate) const LZ4_HC: u8 = 5;
    pub const ZSTD: u8 = 7;
}

/// Decompresses a block. Returns `None` if the data is corrupt or the compression type `kind` is
/// not supported.
pub fn decompress(compressed: Vec<u8>, kind: u8) -> Option<Vec<u8>> {
    /// The maximum size of a block, so that a corrupt length cannot exhaust memory.
    const MAX_BLOCK_SIZE: usize = 64 << 20;
    if kind == compression::NONE {
        return Some(compressed);
    }
    if kind == compression::SNAPPY {
        if snap::raw::decompress_len(&compressed).ok()? > MAX_BLOCK_SIZE {
            return None;
        }
        return snap::raw::Decoder::new().decompress_vec(&compressed).ok();
    }
    // With the other types, RocksDB writes the uncompressed length before the data.
    let mut reader = SliceReader(&compressed);
    let len = reader.length().filter(|len| *len <= MAX_BLOCK_SIZE)?;
    let SliceReader(data) = reader;
    let bytes = match kind {
        compression::ZLIB => miniz_oxide::inflate::decompress_to_vec_with_limit(data, len).ok()?,
        compression::LZ4 | compression::LZ4_HC => lz4_flex::block::decompress(data, len).ok()?,
        compression::ZSTD => {
            let mut bytes = Vec::with_capacity(len);
            let decoder = ruzstd::decoding::StreamingDecoder::new(data).ok()?;
            // One byte more than expected is enough to detect a wrong length.
            let limit = u64_of(len).saturating_add(1);
            decoder.take(limit).read_to_end(&mut bytes).ok()?;
            bytes
        }
        _ => return None,
    };
    (bytes.len() == len).then_some(bytes)
}
