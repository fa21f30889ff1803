//! Reads `*.sst` table files, which hold sorted keys in compressed blocks. The last 53 bytes are
//! the footer:
//!
//! | offset | size | field |
//! |---|---|---|
//! | 0 | 1 | checksum type: 1 is CRC-32C, which RocketMQ uses |
//! | 1 | … | the handles of the metaindex block and the index block, each an offset and a size as varints |
//! | 41 | 4 | version |
//! | 45 | 8 | magic number `f7 cf f4 85 b7 41 e2 88` |
//!
//! A stored key ends in eight bytes with the value type and the sequence number. The highest
//! sequence number of a key wins.
//!
//! Source: `BlockBasedTable::Open`.

use super::block::{self, Block, ValueEncoding};
use super::varint::{SliceReader, masked_crc};
use super::{DamageKind, DatabaseError, DatabaseResult, damaged_file_error};
use std::cell::RefCell;
use std::rc::Rc;
use storescope_bytes::decode::num::{u64_of, usize_of};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};

/// An open table file.
pub struct Table {
    pub(super) path: StorePath,
    file: Rc<dyn ReadAt>,
    has_crc: bool,
    /// See [`super::manifest::TableSessions`].
    pub(super) session: Option<u64>,
    index: Vec<IndexEntry>,
    range_tombstones: Vec<RangeTombstone>,
    /// The block that was read last.
    cached_block: RefCell<Option<(usize, Rc<Block>)>>,
}

struct IndexEntry {
    /// A key that separates this block from the next: at least the last key of this block, and at
    /// most the first key of the next.
    separator: Vec<u8>,
    handle: BlockHandle,
}

#[derive(Clone, Copy, Default)]
struct BlockHandle {
    offset: u64,
    size: u64,
}

/// A range tombstone. It deletes the keys in `from..to` that have a lower sequence number.
struct RangeTombstone {
    from: Vec<u8>,
    to: Vec<u8>,
    sequence: u64,
}

/// One version of a key.
pub struct KeyVersion<'b> {
    pub key: &'b [u8],
    pub sequence: u64,
    /// The value, or `None` for a deletion.
    pub value: Option<&'b [u8]>,
}

/// The fields of a table's footer that are needed to read its blocks.
struct Footer {
    checksum_type: u8,
    metaindex: BlockHandle,
    index: BlockHandle,
}

/// The compression type `kBZip2Compression`, which has no decoder here.
const BZIP2: u8 = 3;

/// The checksum type `kCRC32c`. Other checksums are not verified.
const CRC32C: u8 = 1;
const FOOTER_BYTES: usize = 53;
const MAGIC: u64 = 0x88e2_41b7_85f4_cff7;
/// The size of a block's trailer, which holds the compression type and the checksum.
const BLOCK_TRAILER_BYTES: u64 = 5;

impl Table {
    /// Opens a table by its file number, and reads its index and range tombstones. `size` is the
    /// size that the manifest records.
    pub fn open(store: &Store, folder: &StorePath, number: u64, size: u64) -> DatabaseResult<Self> {
        let path = folder.join(&format!("{number:06}.sst"));
        let Some(file) = store.get(&path).cloned() else {
            return damaged_file_error(&path, DamageKind::Missing);
        };
        let footer_len = u64_of(FOOTER_BYTES);
        if file.size() != size || size < footer_len {
            return damaged_file_error(&path, DamageKind::Length);
        }
        let mut footer_bytes = [0; FOOTER_BYTES];
        file.read_exact_at(size.saturating_sub(footer_len), &mut footer_bytes)
            .map_err(|error| error.in_file(path.as_str()))?;
        let Some(footer) = Footer::decode(&footer_bytes) else {
            return damaged_file_error(&path, DamageKind::Form);
        };
        let mut table = Self {
            path,
            file,
            has_crc: footer.checksum_type == CRC32C,
            session: None,
            index: Vec::new(),
            range_tombstones: Vec::new(),
            cached_block: RefCell::default(),
        };
        let metaindex = table.read_block(footer.metaindex, ValueEncoding::BehindTheirLength)?;
        let properties = table.read_meta_block(&metaindex, b"rocksdb.properties")?;
        table.session = decode_session(&properties);
        table.index = table.read_index_block(footer.index, &properties)?;
        table.range_tombstones = table.read_range_tombstones(&metaindex)?;
        Ok(table)
    }

    fn read_range_tombstones(&self, metaindex: &Block) -> DatabaseResult<Vec<RangeTombstone>> {
        let block = self.read_meta_block(metaindex, b"rocksdb.range_del")?;
        let mut tombstones = Vec::new();
        for entry in block.iter() {
            let Some((from, sequence, _)) = split_internal_key(entry.key) else {
                return damaged_file_error(&self.path, DamageKind::Form);
            };
            tombstones.push(RangeTombstone {
                from: from.to_vec(),
                to: entry.value.to_vec(),
                sequence,
            });
        }
        Ok(tombstones)
    }

    /// Reads the block that the metaindex lists under `name`. The result is empty if there is none.
    fn read_meta_block(&self, metaindex: &Block, name: &[u8]) -> DatabaseResult<Block> {
        let entry = metaindex.iter().find(|entry| entry.key == name);
        match entry.and_then(|entry| BlockHandle::decode(&mut SliceReader(entry.value))) {
            Some(handle) => self.read_block(handle, ValueEncoding::BehindTheirLength),
            None => Ok(Block::default()),
        }
    }

    /// Reads the index block in the encoding that the table's properties name. Only the default
    /// index type is supported.
    fn read_index_block(
        &self,
        handle: BlockHandle,
        properties: &Block,
    ) -> DatabaseResult<Vec<IndexEntry>> {
        let is_set = |name: &[u8]| {
            let property = properties.iter().find(|entry| entry.key == name);
            property.is_some_and(|entry| entry.value.iter().any(|byte| *byte != 0))
        };
        if is_set(b"rocksdb.block.based.table.index.type") {
            return damaged_file_error(&self.path, DamageKind::NotKnown);
        }
        let encoding = if is_set(b"rocksdb.index.value.is.delta.encoded") {
            ValueEncoding::Places
        } else {
            ValueEncoding::BehindTheirLength
        };
        let has_user_keys = is_set(b"rocksdb.index.key.is.user.key");
        let trailer_len = if has_user_keys { 0 } else { KEY_TRAILER_BYTES };
        let mut index = Vec::new();
        for entry in self.read_block(handle, encoding)?.iter() {
            let Some(index_entry) = IndexEntry::decode(entry, trailer_len) else {
                return damaged_file_error(&self.path, DamageKind::Form);
            };
            index.push(index_entry);
        }
        Ok(index)
    }

    /// Verifies the checksums of the data blocks, for as long as the `budget` of bytes lasts.
    pub(crate) fn verify_blocks(&self, budget: &mut u64) -> DatabaseResult<()> {
        for entry in &self.index {
            if *budget == 0 {
                break;
            }
            self.read_stored_block(entry.handle)?;
            *budget = budget.saturating_sub(entry.handle.size);
        }
        Ok(())
    }

    /// Reads a block as it is stored, and its compression type. The trailer has one byte for that
    /// type, then a checksum of the block and that byte. Only a CRC32C checksum is verified.
    fn read_stored_block(&self, handle: BlockHandle) -> DatabaseResult<(Vec<u8>, u8)> {
        let len_with_trailer = handle.size.saturating_add(BLOCK_TRAILER_BYTES);
        if handle.offset.saturating_add(len_with_trailer) > self.file.size() {
            return damaged_file_error(&self.path, DamageKind::Form);
        }
        let mut bytes = vec![0; usize_of(len_with_trailer)];
        self.file
            .read_exact_at(handle.offset, &mut bytes)
            .map_err(|error| error.in_file(self.path.as_str()))?;
        let Some((checksummed @ [.., compression], stored_crc)) = bytes.split_last_chunk() else {
            return damaged_file_error(&self.path, DamageKind::Form);
        };
        let compression = *compression;
        if self.has_crc
            && masked_crc(crc32c::crc32c(checksummed)) != u32::from_le_bytes(*stored_crc)
        {
            return damaged_file_error(&self.path, DamageKind::Checksum);
        }
        bytes.truncate(usize_of(handle.size));
        Ok((bytes, compression))
    }

    /// Reads and decompresses a block.
    fn read_block(&self, handle: BlockHandle, encoding: ValueEncoding) -> DatabaseResult<Block> {
        let (bytes, compression) = self.read_stored_block(handle)?;
        if compression == BZIP2 {
            // The real broker can decompress bzip2, so report a limit of storescope and not damage.
            return Err(DatabaseError::Unread(ReadError::of_file(
                &self.path,
                "storescope does not decompress bzip2",
            )));
        }
        match block::decompress(bytes, compression).and_then(|bytes| Block::of(bytes, encoding)) {
            Some(block) => Ok(block),
            None => damaged_file_error(&self.path, DamageKind::Form),
        }
    }

    fn data_block(&self, number: usize) -> DatabaseResult<Option<Rc<Block>>> {
        if let Some((_, cached)) = self
            .cached_block
            .borrow()
            .as_ref()
            .filter(|(cached, _)| *cached == number)
        {
            return Ok(Some(cached.clone()));
        }
        let Some(entry) = self.index.get(number) else {
            return Ok(None);
        };
        let block = Rc::new(self.read_block(entry.handle, ValueEncoding::BehindTheirLength)?);
        *self.cached_block.borrow_mut() = Some((number, block.clone()));
        Ok(Some(block))
    }

    /// Returns the position of the first entry whose key is not less than `key`.
    pub fn seek(&self, key: &[u8]) -> DatabaseResult<TablePosition> {
        let block = self.index.partition_point(|entry| *entry.separator < *key);
        let cached = self.data_block(block)?;
        let is_before =
            |stored: &[u8]| split_internal_key(stored).is_some_and(|(stored, ..)| stored < key);
        let entry = cached
            .as_ref()
            .map_or(0, |cached| cached.partition_point(is_before));
        let at = TablePosition {
            block,
            entry,
            cached,
        };
        self.skip_exhausted_blocks(at)
    }

    /// Returns the position that follows `at`.
    pub fn next(&self, at: TablePosition) -> DatabaseResult<TablePosition> {
        self.skip_exhausted_blocks(TablePosition {
            entry: at.entry.saturating_add(1),
            ..at
        })
    }

    /// Moves a position that is past the end of its block to the first entry of the next block.
    fn skip_exhausted_blocks(&self, mut at: TablePosition) -> DatabaseResult<TablePosition> {
        while at
            .cached
            .as_ref()
            .is_some_and(|cached| cached.get(at.entry).is_none())
        {
            at.block = at.block.saturating_add(1);
            at.entry = 0;
            at.cached = self.data_block(at.block)?;
        }
        Ok(at)
    }

    /// Returns the entry at a position, or `None` at the end of the table.
    pub fn change<'b>(&self, at: &'b TablePosition) -> DatabaseResult<Option<KeyVersion<'b>>> {
        let entry = at.cached.as_ref().and_then(|cached| cached.get(at.entry));
        let Some(entry) = entry else {
            return Ok(None);
        };
        let value = |kind| match kind {
            0 | 7 => Some(None),
            1 => Some(Some(entry.value)),
            _ => None,
        };
        let known = split_internal_key(entry.key).and_then(|(key, sequence, kind)| {
            Some(KeyVersion {
                key,
                sequence,
                value: value(kind)?,
            })
        });
        match known {
            Some(change) => Ok(Some(change)),
            None => damaged_file_error(&self.path, DamageKind::NotKnown),
        }
    }

    /// Returns the highest sequence number of the range tombstones that cover a key, or 0 if there
    /// is none.
    pub(crate) fn deleted_at(&self, key: &[u8]) -> u64 {
        let over = |deleted: &&RangeTombstone| *deleted.from <= *key && *key < *deleted.to;
        let over = self.range_tombstones.iter().filter(over);
        over.map(|deleted| deleted.sequence).max().unwrap_or(0)
    }
}

/// A position in a table, with the block that contains it.
pub struct TablePosition {
    block: usize,
    entry: usize,
    cached: Option<Rc<Block>>,
}

/// Returns the lower 64 bits of the session id, which is written in base 36 (`DecodeSessionId`).
fn decode_session(properties: &Block) -> Option<u64> {
    const LOW_DIGITS: usize = 12;
    let mut entries = properties.iter();
    let id = entries.find(|entry| entry.key == b"rocksdb.creating.session.identity")?;
    let (high, low) = id.value.split_last_chunk::<LOW_DIGITS>()?;
    let number = |digits| u64::from_str_radix(&String::from_utf8_lossy(digits), 36).ok();
    Some((number(high)? << 62) | (number(low.as_slice())? & (u64::MAX >> 2)))
}

const KEY_TRAILER_BYTES: usize = 8;

/// Splits a stored key into the user key, the sequence number and the value type.
fn split_internal_key(stored: &[u8]) -> Option<(&[u8], u64, u8)> {
    let (key, last) = stored.split_last_chunk::<KEY_TRAILER_BYTES>()?;
    let [kind, ..] = *last;
    Some((key, u64::from_le_bytes(*last) >> 8, kind))
}

impl IndexEntry {
    /// Decodes an entry of the index block, whose key ends in `trailer_len` bytes that are not part
    /// of the separator.
    fn decode(entry: block::Entry<'_>, trailer_len: usize) -> Option<Self> {
        let separator_len = entry.key.len().checked_sub(trailer_len)?;
        Some(Self {
            separator: entry.key.get(..separator_len)?.to_vec(),
            handle: BlockHandle::decode(&mut SliceReader(entry.value))?,
        })
    }
}

impl BlockHandle {
    fn decode(bytes: &mut SliceReader<'_>) -> Option<Self> {
        Some(Self {
            offset: bytes.varint()?,
            size: bytes.varint()?,
        })
    }
}

impl Footer {
    /// Returns `None` if the footer is malformed, or has an unknown magic number or version.
    fn decode(bytes: &[u8; FOOTER_BYTES]) -> Option<Self> {
        const PADDED_HANDLES_BYTES: usize = 40;
        let mut reader = SliceReader(bytes);
        let checksum_type = reader.byte()?;
        let mut handles = SliceReader(reader.take(PADDED_HANDLES_BYTES)?);
        let version = reader.u32()?;
        if reader.u64()? != MAGIC || !(2..=5).contains(&version) {
            return None;
        }
        Some(Self {
            checksum_type,
            metaindex: BlockHandle::decode(&mut handles)?,
            index: BlockHandle::decode(&mut handles)?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_intact_bzip2_block_is_unreadable_and_not_damaged() {
        let read = |crc_error: u32| {
            let mut bytes = [b"BZh9".as_slice(), &[BZIP2]].concat();
            let crc = masked_crc(crc32c::crc32c(&bytes)) ^ crc_error;
            bytes.extend(crc.to_le_bytes());
            let table = Table {
                path: StorePath::new("000018.sst"),
                file: Rc::new(bytes),
                has_crc: true,
                session: None,
                index: Vec::new(),
                range_tombstones: Vec::new(),
                cached_block: RefCell::default(),
            };
            table.read_block(BlockHandle { offset: 0, size: 4 }, ValueEncoding::Places)
        };
        assert!(matches!(read(0), Err(DatabaseError::Unread(error)) if error.file == "000018.sst"));
        assert!(matches!(read(1), Err(DatabaseError::Damaged { .. })));
    }
}
