//! Lists the entries of a tar archive, including GNU long names, PAX headers and sparse files.
//!
//! An archive is a sequence of 512-byte blocks. Each entry is a header block and its data, padded
//! to a block, and zero blocks mark the end. The `tar` crate's iterator is not used, because it
//! loads names and sparse maps of any claimed length into memory.

use super::sequential::BufferedReader;
use super::stored::{FileSlice, SparseExtent, SparseFile, with_modified_time};
use super::{ArchiveDamage, ArchiveError, ArchiveListing, MAX_NAME_BYTES, SkipReason, read_up_to};
use crate::decode::num::{u64_of, usize_of};
use crate::decode::text;
use crate::store::find::is_zeros;
use crate::store::{ReadAt, ReadError, StorePath};
use std::cell::Ref;
use std::ops::Range;
use std::rc::Rc;
use tar::{EntryType, GnuExtSparseHeader, GnuSparseHeader, Header, PaxExtension, PaxExtensions};

const BLOCK: u64 = 512;
const END_MARKER: u64 = 2 * BLOCK;
/// By default, an archive is padded to a multiple of this. The padding may hold anything.
const RECORD: u64 = 20 * BLOCK;

/// Returns true if the bytes are a tar header with a valid checksum.
pub(super) fn is_header(head: &[u8]) -> bool {
    if head.len() < usize_of(BLOCK) || head.iter().all(|byte| *byte == 0) {
        return false;
    }
    let header = Header::from_byte_slice(head);
    let sum = head.iter().enumerate().fold(0u32, |sum, (at, byte)| {
        // The checksum's own eight characters count as spaces.
        let byte = if (148..156).contains(&at) {
            b' '
        } else {
            *byte
        };
        sum.saturating_add(u32::from(byte))
    });
    header.cksum().is_ok_and(|stored| stored == sum)
}

/// Adds the entries of a tar archive to `listing`, and returns the damage that hides entries, if
/// any.
pub(super) fn list_entries(
    file: Rc<dyn ReadAt>,
    listing: &mut ArchiveListing,
) -> Result<Option<ArchiveDamage>, ArchiveError> {
    let headers = BufferedReader::new(file.clone());
    let mut extended = ExtendedHeader::default();
    let mut offset = 0u64;
    let mut archive_start = 0;
    let mut zeroed = None;
    loop {
        let block = block_at(&headers, offset)?;
        if block.len() < usize_of(BLOCK) {
            // The closing zero blocks are missing. That is the only sign of a copy that was
            // interrupted exactly between two entries.
            return Ok(Some(damage_at(file.size(), "the archive's end is missing")));
        }
        if is_zeros(&block) {
            // The search may refill the buffer, which must not be borrowed then.
            drop(block);
            let next = header_position_after_zeros(&headers, offset, file.size())?;
            let end = next.unwrap_or(file.size());
            let (entries_len, len) = (offset.abs_diff(archive_start), end.abs_diff(archive_start));
            if !is_padded_len(entries_len, len, next.is_none()) {
                zeroed.get_or_insert_with(|| damage_at(offset, "zeros have replaced a header"));
            }
            let Some(next) = next else { return Ok(zeroed) };
            (offset, archive_start) = (next, next);
            extended = ExtendedHeader::default();
            continue;
        }
        if !is_header(&block) {
            let reason = "a header does not match its checksum";
            return Ok(Some(damage_at(offset, reason)));
        }
        let entry = match TarEntry::parse(offset, Header::from_byte_slice(&block), &extended) {
            Ok(entry) => entry,
            Err(error) => return Ok(Some(damage_at(offset, &error.to_string()))),
        };
        offset = match process_entry(&file, &entry, &mut extended, listing) {
            Ok(next_header) => next_header,
            Err(EntryError::Damaged(reason)) => return Ok(Some(damage_at(offset, reason))),
            Err(EntryError::Fatal(error)) => return Err(error),
        };
        if offset > file.size() {
            let reason = "the archive ends inside this file";
            return Ok(Some(damage_at(file.size(), reason)));
        }
    }
}

/// Returns true if `tar` can have padded `entries_len` bytes of entries to an archive of `len`
/// bytes. For the last archive of a file, the record sizes of `tar -b` are considered too.
fn is_padded_len(entries_len: u64, len: u64, is_last: bool) -> bool {
    const MAX_RECORD_BLOCKS: u64 = 8192;
    let unpadded = entries_len.saturating_add(END_MARKER);
    let fills = |record| unpadded.checked_next_multiple_of(record) == Some(len);
    if !is_last {
        return fills(BLOCK) || fills(RECORD);
    }
    len.saturating_sub(unpadded) < 2 * RECORD
        || (1..=MAX_RECORD_BLOCKS).any(|blocks| fills(blocks.saturating_mul(BLOCK)))
}

fn damage_at(offset: u64, reason: &str) -> ArchiveDamage {
    ArchiveDamage {
        offset,
        why: reason.to_owned(),
    }
}

/// Handles an entry of any type, and returns the offset of the next header. An extension header is
/// collected in `extended`, which the next real entry uses up.
fn process_entry(
    file: &Rc<dyn ReadAt>,
    entry: &TarEntry,
    extended: &mut ExtendedHeader,
    listing: &mut ArchiveListing,
) -> Result<u64, EntryError> {
    // Every header is charged the fixed cost of an entry, which limits the number of headers.
    listing.charge_memory(0)?;
    match entry.kind {
        EntryType::XHeader | EntryType::GNULongName | EntryType::GNULongLink => {
            extended.read_extension(file, entry)?;
            let map_len = extended
                .sparse
                .as_ref()
                .map_or(0, |sparse| sparse.map.len());
            listing.charge_memory(map_len.saturating_mul(size_of::<SparseExtent>()))?;
        }
        kind if kind == EntryType::XGlobalHeader || is_volume_label(kind) => {}
        _ => return add_entry(file, entry, std::mem::take(extended), listing),
    }
    Ok(entry.next_header_offset())
}

/// Returns true for the volume label that `tar -V` writes. The size field of such a header is
/// empty.
fn is_volume_label(kind: EntryType) -> bool {
    kind.as_byte() == b'V'
}

/// Returns where a header must follow the zero blocks at `zeros_start`, or `None` if the input ends
/// with them. More follows if archives were joined with `cat`, or if damage has zeroed a header.
fn header_position_after_zeros(
    headers: &BufferedReader,
    zeros_start: u64,
    file_size: u64,
) -> Result<Option<u64>, ReadError> {
    let mut position = zeros_start;
    while is_zeros(&block_at(headers, position)?) {
        position = position.saturating_add(BLOCK);
        if position >= file_size {
            return Ok(None);
        }
    }
    // If the file ends in zeros, those are the end marker, and the data before them is no padding.
    let is_padding = position.abs_diff(zeros_start) >= END_MARKER
        && file_size.abs_diff(position) < RECORD
        && !is_header(&block_at(headers, position)?)
        && !is_zeros(&block_at(headers, file_size.saturating_sub(BLOCK))?);
    Ok((!is_padding).then_some(position))
}

/// Returns the block at `offset`, which is shorter if the file ends in it.
fn block_at(headers: &BufferedReader, offset: u64) -> Result<Ref<'_, [u8]>, ReadError> {
    let len = usize_of(BLOCK);
    let buffered = headers.bytes_from(offset, len)?;
    Ok(Ref::map(buffered, |bytes| {
        bytes.get(..len).unwrap_or(bytes)
    }))
}

/// An entry as its headers describe it.
struct TarEntry {
    header: Header,
    kind: EntryType,
    name: String,
    link: String,
    /// The offset of the entry's data in the archive. `len` is the stored length.
    start: u64,
    len: u64,
}

impl TarEntry {
    fn parse(at: u64, header: &Header, extended: &ExtendedHeader) -> std::io::Result<Self> {
        let text = text::decode_path;
        let len = match extended.len {
            Some(len) => len,
            None if is_volume_label(header.entry_type()) => 0,
            None => header.entry_size()?,
        };
        let name = extended.name.clone();
        let link = extended.link.clone();
        Ok(Self {
            kind: header.entry_type(),
            name: name.unwrap_or_else(|| text(&header.path_bytes())),
            link: link.unwrap_or_else(|| {
                let link = header.link_name_bytes();
                link.map_or(String::new(), |link| text(&link))
            }),
            start: at.saturating_add(BLOCK),
            len,
            header: header.clone(),
        })
    }

    /// Returns the offset of the next header.
    fn next_header_offset(&self) -> u64 {
        let blocks = self.len.div_ceil(BLOCK);
        self.start.saturating_add(blocks.saturating_mul(BLOCK))
    }

    /// Returns the modification time in the header, in Unix seconds.
    fn modified_s(&self) -> Option<i64> {
        self.header.mtime().ok()?.try_into().ok()
    }
}

/// The values from the extension headers that precede an entry: GNU long names and PAX records.
#[derive(Default)]
struct ExtendedHeader {
    name: Option<String>,
    link: Option<String>,
    len: Option<u64>,
    modified_s: Option<i64>,
    sparse: Option<PaxSparse>,
}

/// The `GNU.sparse` PAX records of a sparse file. Version 1.0 puts the list of extents before the
/// data. Versions 0.0 and 0.1 put the list in the header.
#[derive(Default)]
struct PaxSparse {
    has_map_before_data: bool,
    real_size: u64,
    /// The offset and the length of each extent, alternating.
    map: Vec<u64>,
}

impl PaxSparse {
    /// Returns the extents that the header lists. A final offset without a length is ignored.
    fn map_entries(&self) -> Vec<SparseMapEntry> {
        let (pairs, _) = self.map.as_chunks();
        pairs
            .iter()
            .map(|&[offset, len]| SparseMapEntry { offset, len })
            .collect()
    }
}

/// A range of a sparse file that holds data, as the archive claims it.
struct SparseMapEntry {
    offset: u64,
    len: u64,
}

impl ExtendedHeader {
    /// Reads the values of an extension header: a GNU long name or link, or PAX records.
    fn read_extension(&mut self, file: &Rc<dyn ReadAt>, entry: &TarEntry) -> Result<(), ReadError> {
        // Extended attributes can make a PAX header long. A GNU long name is read only up to one
        // byte past the limit, enough to reject it.
        const MAX_PAX_BYTES: usize = 1 << 20;
        let limit = match entry.kind {
            EntryType::XHeader => MAX_PAX_BYTES,
            _ => MAX_NAME_BYTES.saturating_add(1),
        };
        let bytes = read_up_to(&**file, entry.start, usize_of(entry.len).min(limit))?;
        match entry.kind {
            EntryType::GNULongName => self.name = Some(decode_name(&bytes)),
            EntryType::GNULongLink => self.link = Some(decode_name(&bytes)),
            _ => {
                for record in PaxExtensions::new(&bytes).flatten() {
                    self.apply_pax_record(&record);
                }
            }
        }
        Ok(())
    }

    /// Stores the value of one PAX record. Unknown keys are ignored, and a size or time that is not
    /// a number counts as absent.
    fn apply_pax_record(&mut self, record: &PaxExtension<'_>) {
        let Ok(key) = record.key() else { return };
        let bytes = record.value_bytes();
        // Names may be any bytes. Other values are numbers, and an empty one fails to parse.
        let value = record.value().unwrap_or_default();
        match key {
            // For a sparse file, `path` is a placeholder and `GNU.sparse.name` has the real name.
            "path" if self.sparse.is_none() => self.name = Some(decode_name(bytes)),
            "GNU.sparse.name" => self.name = Some(decode_name(bytes)),
            "linkpath" => self.link = Some(decode_name(bytes)),
            "size" => self.len = value.parse().ok(),
            "mtime" => {
                let (seconds, _fraction) = value.split_once('.').unwrap_or((value, ""));
                self.modified_s = seconds.parse().ok();
            }
            "GNU.sparse.map" | "GNU.sparse.offset" | "GNU.sparse.numbytes" => {
                // An unparsable number becomes `u64::MAX`, so that the sparse file's list of
                // extents is rejected later.
                let numbers = value
                    .split(',')
                    .map(|digits| digits.parse().unwrap_or(u64::MAX));
                self.sparse_mut().map.extend(numbers);
            }
            "GNU.sparse.major" => {
                self.sparse_mut().has_map_before_data = value.parse::<u64>() == Ok(1);
            }
            "GNU.sparse.realsize" | "GNU.sparse.size" => {
                // With a size of zero, `build_sparse_file` ends the file at its last extent.
                self.sparse_mut().real_size = value.parse().unwrap_or(0);
            }
            _ => {}
        }
    }

    fn sparse_mut(&mut self) -> &mut PaxSparse {
        self.sparse.get_or_insert_default()
    }
}

/// Decodes a name that may end in a NUL byte.
fn decode_name(bytes: &[u8]) -> String {
    text::decode_path(bytes.split(|byte| *byte == 0).next().unwrap_or(&[]))
}

enum EntryError {
    Fatal(ArchiveError),
    Damaged(&'static str),
}

impl From<ArchiveError> for EntryError {
    fn from(error: ArchiveError) -> Self {
        Self::Fatal(error)
    }
}

impl From<ReadError> for EntryError {
    fn from(error: ReadError) -> Self {
        Self::Fatal(ArchiveError::Unreadable(error))
    }
}

/// Adds an entry to the listing, and returns the offset of the next header.
fn add_entry(
    file: &Rc<dyn ReadAt>,
    entry: &TarEntry,
    extended: ExtendedHeader,
    listing: &mut ArchiveListing,
) -> Result<u64, EntryError> {
    // Even a skipped entry is opened, because a GNU sparse map moves the next header.
    let (content, next_header) = open_content(file, entry, extended.sparse.as_ref(), listing)?;

    let Some(path) = listing.validate_and_charge_entry_path(&entry.name)? else {
        return Ok(next_header);
    };
    // Access through a symbolic link depends on its target's owner and mode, not on its own.
    if !entry.kind.is_symlink() {
        record_ownership(entry, &path, listing);
    }
    match content {
        EntryContent::Directory => listing.insert_dir(path),
        EntryContent::HardLink => listing.insert_link(path, &entry.link),
        EntryContent::Symlink => listing.insert_symlink(path, &entry.link)?,
        EntryContent::File(_) if next_header > file.size() => {
            listing.record_skipped(SkipReason::Cut, path.as_str());
        }
        EntryContent::File(bytes) => {
            let modified_s = extended.modified_s.or(entry.modified_s());
            listing.insert(path, with_modified_time(bytes, modified_s));
        }
        EntryContent::UnknownSparseFormat { size } => {
            listing.insert_unreadable(path, size, SkipReason::Method);
        }
        EntryContent::Special => {
            listing.record_skipped(SkipReason::Special, path.as_str());
            listing.store.note_irregular(path);
        }
    }
    Ok(next_header)
}

/// What an entry adds to the listing.
enum EntryContent {
    Directory,
    HardLink,
    Symlink,
    File(Rc<dyn ReadAt>),
    UnknownSparseFormat {
        size: u64,
    },
    /// A device, a pipe or an entry of an unknown type.
    Special,
}

/// Returns the content of an entry, and the offset of the next header.
fn open_content(
    file: &Rc<dyn ReadAt>,
    entry: &TarEntry,
    sparse: Option<&PaxSparse>,
    listing: &mut ArchiveListing,
) -> Result<(EntryContent, u64), EntryError> {
    let mut next_header = entry.next_header_offset();
    let content = match entry.kind {
        EntryType::Directory => EntryContent::Directory,
        EntryType::Link => EntryContent::HardLink,
        EntryType::Symlink => EntryContent::Symlink,
        EntryType::Regular | EntryType::Continuous => {
            open_regular_file(file, entry, sparse, listing)?
        }
        EntryType::GNUSparse => {
            let (sparse_file, map_bytes) = read_gnu_sparse(file, entry, listing)?;
            next_header = next_header.saturating_add(map_bytes);
            EntryContent::File(Rc::new(sparse_file))
        }
        _ => EntryContent::Special,
    };
    Ok((content, next_header))
}

/// Returns the content of a regular entry, which PAX records may describe as `sparse`.
fn open_regular_file(
    file: &Rc<dyn ReadAt>,
    entry: &TarEntry,
    sparse: Option<&PaxSparse>,
    listing: &mut ArchiveListing,
) -> Result<EntryContent, EntryError> {
    let Some(sparse) = sparse else {
        return Ok(EntryContent::File(Rc::new(FileSlice {
            source: file.clone(),
            start: entry.start,
            size: entry.len,
        })));
    };
    let size = sparse.real_size;
    // Every known version has a map, either before the data or in the header.
    if !sparse.has_map_before_data && sparse.map.is_empty() {
        return Ok(EntryContent::UnknownSparseFormat { size });
    }
    let content = if sparse.has_map_before_data {
        read_pax_sparse(file, entry, size, listing)?
    } else {
        let data = entry.start..entry.start.saturating_add(entry.len);
        build_sparse_file(file, data, &sparse.map_entries(), size)?
    };
    Ok(EntryContent::File(Rc::new(content)))
}

/// Records the owner and mode of an entry, if its header has valid ones.
fn record_ownership(entry: &TarEntry, path: &StorePath, listing: &mut ArchiveListing) {
    let header = &entry.header;
    let to_id = |field: std::io::Result<u64>| u32::try_from(field.ok()?).ok();
    let (Some(uid), Some(gid), Ok(mode)) =
        (to_id(header.uid()), to_id(header.gid()), header.mode())
    else {
        return;
    };
    let accesses = &mut listing.store.accesses;
    // An archive often has no entry for its top folder, so the top folder takes the ownership of
    // the first entry.
    if accesses.get(path).is_none() {
        accesses.insert(&StorePath::new(""), (uid, gid), mode, entry.kind.is_dir());
    }
    accesses.insert(path, (uid, gid), mode, entry.kind.is_dir());
}

const INVALID_GNU_MAP: EntryError = EntryError::Damaged("a sparse file has no valid map");

/// Reads a sparse file in the old GNU format. The header lists four extents, and any others are in
/// extra blocks after the header. Also returns the size of those blocks, because the entry's size
/// does not include them.
fn read_gnu_sparse(
    file: &Rc<dyn ReadAt>,
    entry: &TarEntry,
    listing: &mut ArchiveListing,
) -> Result<(SparseFile, u64), EntryError> {
    let header = entry.header.as_gnu().ok_or(INVALID_GNU_MAP)?;
    let mut map = Vec::new();
    append_gnu_extents(&mut map, &header.sparse, listing)?;

    let mut map_bytes = 0u64;
    let mut has_more_blocks = header.is_extended();
    while has_more_blocks {
        let block_offset = entry.start.saturating_add(map_bytes);
        let bytes = read_up_to(&**file, block_offset, usize_of(BLOCK))?;
        let mut block = GnuExtSparseHeader::new();
        *block.as_mut_bytes() = bytes.try_into().map_err(|_| INVALID_GNU_MAP)?;
        append_gnu_extents(&mut map, block.sparse(), listing)?;
        has_more_blocks = block.is_extended();
        map_bytes = map_bytes.saturating_add(BLOCK);
    }

    let real_size = header.real_size().map_err(|_| INVALID_GNU_MAP)?;
    let data_start = entry.start.saturating_add(map_bytes);
    let data = data_start..data_start.saturating_add(entry.len);
    Ok((build_sparse_file(file, data, &map, real_size)?, map_bytes))
}

/// Appends the offset and length of each used slot to `map`.
fn append_gnu_extents(
    map: &mut Vec<SparseMapEntry>,
    slots: &[GnuSparseHeader],
    listing: &mut ArchiveListing,
) -> Result<(), EntryError> {
    for slot in slots.iter().filter(|slot| !slot.is_empty()) {
        let offset = slot.offset().map_err(|_| INVALID_GNU_MAP)?;
        let len = slot.length().map_err(|_| INVALID_GNU_MAP)?;
        map.push(SparseMapEntry { offset, len });
    }
    Ok(listing.charge_memory(size_of_val(slots))?)
}

/// Reads a PAX 1.0 sparse file. Its data starts with a list of decimal numbers, one per line and
/// padded to a block: the extent count, then each extent's offset and length.
fn read_pax_sparse(
    file: &Rc<dyn ReadAt>,
    entry: &TarEntry,
    real_size: u64,
    listing: &mut ArchiveListing,
) -> Result<SparseFile, EntryError> {
    const MAX_MAP_BYTES: usize = 4 << 20;
    const INVALID_MAP: EntryError = EntryError::Damaged("the map of a sparse file is invalid");
    let bytes = read_up_to(&**file, entry.start, MAX_MAP_BYTES.min(usize_of(entry.len)))?;
    let mut rest = bytes.as_slice();
    let extent_count = take_decimal_line(&mut rest).ok_or(INVALID_MAP)?;
    let mut map = Vec::new();
    for _ in 0..extent_count {
        let offset = take_decimal_line(&mut rest).ok_or(INVALID_MAP)?;
        let len = take_decimal_line(&mut rest).ok_or(INVALID_MAP)?;
        map.push(SparseMapEntry { offset, len });
    }
    listing.charge_memory(map.len().saturating_mul(size_of::<SparseExtent>()))?;
    let map_bytes = u64_of(bytes.len().saturating_sub(rest.len())).next_multiple_of(BLOCK);
    let data = entry.start.saturating_add(map_bytes)..entry.start.saturating_add(entry.len);
    build_sparse_file(file, data, &map, real_size)
}

/// Removes the first line from `bytes`, and parses it as a decimal number.
fn take_decimal_line(bytes: &mut &[u8]) -> Option<u64> {
    let newline = bytes.iter().position(|byte| *byte == b'\n')?;
    let (line, rest) = bytes.split_at_checked(newline)?;
    *bytes = rest.get(1..)?;
    std::str::from_utf8(line).ok()?.parse().ok()
}

/// Builds a sparse file from the offset and length of each extent. The extents are stored
/// consecutively in the archive range `data`. The file is longer than `size` if its last extent
/// ends after that. Fails if the extents are not ascending and disjoint, or do not fit in `data`.
fn build_sparse_file(
    file: &Rc<dyn ReadAt>,
    data: Range<u64>,
    map: &[SparseMapEntry],
    size: u64,
) -> Result<SparseFile, EntryError> {
    let mut extents = Vec::new();
    let mut archive_offset = data.start;
    let mut last_end = 0u64;
    for &SparseMapEntry { offset, len } in map {
        last_end = match offset.checked_add(len) {
            Some(end) if offset >= last_end => end,
            _ => return Err(EntryError::Damaged("the extents of a sparse file overlap")),
        };
        if len > 0 {
            extents.push(SparseExtent {
                file_offset: offset,
                archive_offset,
                len,
            });
        }
        archive_offset = archive_offset.saturating_add(len);
    }
    if archive_offset > data.end {
        return Err(EntryError::Damaged(
            "the map of a sparse file exceeds its data",
        ));
    }
    Ok(SparseFile {
        source: file.clone(),
        extents,
        size: size.max(last_end),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_padding_may_follow_the_zeros_that_end_an_archive() {
        let next_header = |zeros: usize, data: usize| {
            let file = Rc::new([vec![0u8; zeros], vec![b'x'; data]].concat());
            let size = file.size();
            header_position_after_zeros(&BufferedReader::new(file), 0, size).unwrap()
        };
        assert_eq!(next_header(10_240, 0), None);
        assert_eq!(next_header(1024, 600), None);
        // A zeroed header or page, in the middle of the archive.
        assert_eq!(next_header(512, 2048), Some(512));
        assert_eq!(next_header(4096, 20_480), Some(4096));
        // More zeros than the reader buffers.
        assert_eq!(next_header(1 << 20, 20_480), Some(1 << 20));
        assert_eq!(next_header(1 << 20, 0), None);
    }
}
