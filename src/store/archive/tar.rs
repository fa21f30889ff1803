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
use std::ops::Range;
use std::rc::Rc;
use tar::{EntryType, GnuExtSparseHeader, GnuSparseHeader, Header, PaxExtensions};

const BLOCK: u64 = 512;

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

/// Adds the entries of a tar archive to `listing`, and returns the damage that ended it early, if
/// any.
pub(super) fn list_entries(
    file: Rc<dyn ReadAt>,
    listing: &mut ArchiveListing,
) -> Result<Option<ArchiveDamage>, ArchiveError> {
    let headers = BufferedReader::new(file.clone());
    let mut extended = ExtendedHeader::default();
    let mut at = 0u64;
    loop {
        let damage = |offset: u64, why: &str| {
            Ok(Some(ArchiveDamage {
                offset,
                why: why.to_owned(),
            }))
        };
        let buffered = headers.bytes_from(at, usize_of(BLOCK))?;
        let Some(block) = buffered.get(..usize_of(BLOCK)) else {
            // The closing zero blocks are missing. That is the only sign of a copy that was
            // interrupted exactly between two entries.
            return damage(file.size(), "the archive's end is missing");
        };
        if is_zeros(block) {
            // The search may refill the buffer, which must not be borrowed then.
            drop(buffered);
            match next_concatenated_archive(&headers, at)? {
                Some(next) => at = next,
                None => return Ok(None),
            }
            continue;
        }
        if !is_header(block) {
            return damage(at, "a header does not match its checksum");
        }
        let entry = match TarEntry::parse(at, Header::from_byte_slice(block), &extended) {
            Ok(entry) => entry,
            Err(why) => return damage(at, &why),
        };
        listing.charge_memory(0)?;
        match entry.kind {
            EntryType::XHeader | EntryType::GNULongName | EntryType::GNULongLink => {
                extended.read(&file, &entry)?;
                let map = extended
                    .sparse
                    .as_ref()
                    .map_or(0, |sparse| sparse.map.len());
                listing.charge_memory(map.saturating_mul(size_of::<SparseExtent>()))?;
                at = entry.next_header_offset();
            }
            kind if kind == EntryType::XGlobalHeader || is_volume_label(kind) => {
                at = entry.next_header_offset()
            }
            _ => match add_entry(&file, entry, std::mem::take(&mut extended), listing) {
                Ok(end) => at = end,
                Err(EntryError::Refused(refused)) => return Err(refused),
                Err(EntryError::Damaged(why)) => return damage(at, why),
            },
        }
        if at > file.size() {
            return damage(file.size(), "the archive ends inside this file");
        }
    }
}

/// Returns true for the volume label that `tar -V` writes. The size field of such a header is
/// empty.
fn is_volume_label(kind: EntryType) -> bool {
    kind.as_byte() == b'V'
}

/// Returns the start of another archive after the end of this one, in case two were joined with
/// `cat`.
fn next_concatenated_archive(headers: &BufferedReader, end: u64) -> Result<Option<u64>, ReadError> {
    // An archive is padded with zeros to a record of 20 blocks, so the next header is within 21
    // blocks.
    const SEARCH_BYTES: usize = 21 * 512;
    let following = headers.bytes_from(end, SEARCH_BYTES)?;
    let mut blocks = (end..)
        .step_by(usize_of(BLOCK))
        .zip(following.chunks(usize_of(BLOCK)));
    let next = blocks.find(|(_, block)| !is_zeros(block));
    Ok(next.filter(|(_, block)| is_header(block)).map(|(at, _)| at))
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
    fn parse(at: u64, header: &Header, extended: &ExtendedHeader) -> Result<Self, String> {
        let text = text::decode_path;
        let len = match extended.len {
            Some(len) => len,
            None if is_volume_label(header.entry_type()) => 0,
            None => header.entry_size().map_err(|error| error.to_string())?,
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

impl ExtendedHeader {
    fn read(&mut self, file: &Rc<dyn ReadAt>, entry: &TarEntry) -> Result<(), ReadError> {
        // Extended attributes can make a PAX header long. A GNU long name is read only up to one
        // byte past the limit, enough to reject it.
        const MAX_PAX_BYTES: usize = 1 << 20;
        let limit = match entry.kind {
            EntryType::XHeader => MAX_PAX_BYTES,
            _ => MAX_NAME_BYTES.saturating_add(1),
        };
        let bytes = read_up_to(&**file, entry.start, usize_of(entry.len).min(limit))?;
        let text = |bytes: &[u8]| {
            let bytes = bytes.split(|byte| *byte == 0).next().unwrap_or(&[]);
            Some(text::decode_path(bytes))
        };
        match entry.kind {
            EntryType::GNULongName => self.name = text(&bytes),
            EntryType::GNULongLink => self.link = text(&bytes),
            _ => {
                for extension in PaxExtensions::new(&bytes).flatten() {
                    let value = extension.value_bytes();
                    let number = || extension.value().ok()?.parse::<u64>().ok();
                    match extension.key().unwrap_or("") {
                        "path" if self.sparse.is_none() => self.name = text(value),
                        "linkpath" => self.link = text(value),
                        "size" => self.len = number(),
                        "mtime" => {
                            let seconds = extension
                                .value()
                                .ok()
                                .and_then(|time| time.split('.').next());
                            self.modified_s = seconds.and_then(|seconds| seconds.parse().ok());
                        }
                        "GNU.sparse.map" | "GNU.sparse.offset" | "GNU.sparse.numbytes" => {
                            let numbers = extension.value().unwrap_or_default().split(',');
                            // An unparsable number becomes `u64::MAX`, so that the sparse file's
                            // list of extents is rejected later.
                            let numbers = numbers.map(|number| number.parse().unwrap_or(u64::MAX));
                            self.sparse_mut().map.extend(numbers);
                        }
                        "GNU.sparse.name" => self.name = text(value),
                        "GNU.sparse.major" => {
                            self.sparse_mut().has_map_before_data = number() == Some(1);
                        }
                        "GNU.sparse.realsize" | "GNU.sparse.size" => {
                            self.sparse_mut().real_size = number().unwrap_or(0);
                        }
                        _ => {}
                    }
                }
            }
        }
        Ok(())
    }

    fn sparse_mut(&mut self) -> &mut PaxSparse {
        self.sparse.get_or_insert_default()
    }
}

enum EntryError {
    Refused(ArchiveError),
    Damaged(&'static str),
}

impl From<ArchiveError> for EntryError {
    fn from(refused: ArchiveError) -> Self {
        Self::Refused(refused)
    }
}

impl From<ReadError> for EntryError {
    fn from(error: ReadError) -> Self {
        Self::Refused(ArchiveError::Unreadable(error))
    }
}

/// Adds an entry to the listing, and returns the offset of the next header.
fn add_entry(
    file: &Rc<dyn ReadAt>,
    entry: TarEntry,
    extended: ExtendedHeader,
    listing: &mut ArchiveListing,
) -> Result<u64, EntryError> {
    let mut end = entry.next_header_offset();
    let mut body: Option<Rc<dyn ReadAt>> = None;
    let is_file = matches!(entry.kind, EntryType::Regular | EntryType::Continuous);
    if entry.kind == EntryType::GNUSparse {
        let (sparse, map_bytes) = read_gnu_sparse(file, &entry, listing)?;
        end = end.saturating_add(map_bytes);
        body = Some(Rc::new(sparse));
    } else if let (true, Some(sparse)) = (is_file, &extended.sparse) {
        if sparse.has_map_before_data {
            body = Some(Rc::new(read_pax_sparse(
                file,
                &entry,
                sparse.real_size,
                listing,
            )?));
        } else if !sparse.map.is_empty() {
            let pairs = sparse.map.as_chunks().0.iter();
            let map: Vec<(u64, u64)> = pairs.map(|[at, len]| (*at, *len)).collect();
            let data = entry.start..entry.start.saturating_add(entry.len);
            body = Some(Rc::new(self::build_sparse_file(
                file,
                data,
                &map,
                sparse.real_size,
            )?));
        }
    } else if is_file {
        body = Some(Rc::new(FileSlice {
            source: file.clone(),
            start: entry.start,
            size: entry.len,
        }));
    }
    let Some(path) = listing.validate_and_charge_entry_path(&entry.name)? else {
        return Ok(end);
    };
    let id = |id: std::io::Result<u64>| u32::try_from(id.ok()?).ok();
    let header = &entry.header;
    if let (Some(uid), Some(gid), Ok(mode), false) = (
        id(header.uid()),
        id(header.gid()),
        header.mode(),
        entry.kind.is_symlink(),
    ) {
        let accesses = &mut listing.store.accesses;
        // An archive often has no entry for its top folder, so the top folder takes the ownership
        // of the first entry.
        if accesses.get(&path).is_none() {
            accesses.insert(&StorePath::new(""), (uid, gid), mode, entry.kind.is_dir());
        }
        accesses.insert(&path, (uid, gid), mode, entry.kind.is_dir());
    }
    match (entry.kind, body) {
        (EntryType::Directory, _) => listing.insert_dir(path),
        (EntryType::Link, _) => listing.insert_link(path, &entry.link),
        (EntryType::Symlink, _) => listing.insert_symlink(path, &entry.link)?,
        (_, Some(_)) if end > file.size() => listing.record_skipped(SkipReason::Cut, path.as_str()),
        (_, Some(body)) => {
            let in_header = entry
                .header
                .mtime()
                .ok()
                .and_then(|time| time.try_into().ok());
            listing.insert(
                path,
                with_modified_time(body, extended.modified_s.or(in_header)),
            );
        }
        (_, None) if is_file => {
            let size = extended.sparse.map_or(0, |sparse| sparse.real_size);
            listing.insert_unreadable(path, size, SkipReason::Method);
        }
        (_, None) => listing.record_skipped(SkipReason::Special, path.as_str()),
    }
    Ok(end)
}

/// Reads a sparse file in the old GNU format. The header lists four extents, and any others are in
/// extra blocks after the header. Also returns the size of those blocks, because the entry's size
/// does not include them.
fn read_gnu_sparse(
    file: &Rc<dyn ReadAt>,
    entry: &TarEntry,
    listing: &mut ArchiveListing,
) -> Result<(SparseFile, u64), EntryError> {
    const NO_MAP: EntryError = EntryError::Damaged("a sparse file has no valid map");
    let gnu = entry.header.as_gnu().ok_or(NO_MAP)?;
    let mut map: Vec<(u64, u64)> = Vec::new();
    let mut map_bytes = 0u64;
    let mut add = |pieces: &[GnuSparseHeader]| -> Result<(), EntryError> {
        for piece in pieces.iter().filter(|piece| !piece.is_empty()) {
            let read = piece.offset().and_then(|at| Ok((at, piece.length()?)));
            map.push(read.map_err(|_| NO_MAP)?);
        }
        Ok(listing.charge_memory(size_of_val(pieces))?)
    };
    add(&gnu.sparse)?;
    let mut more = gnu.is_extended();
    while more {
        let at = entry.start.saturating_add(map_bytes);
        let bytes = read_up_to(&**file, at, usize_of(BLOCK))?;
        let mut block = GnuExtSparseHeader::new();
        let into = block.as_mut_bytes();
        if bytes.len() != into.len() {
            return Err(NO_MAP);
        }
        into.copy_from_slice(&bytes);
        add(block.sparse())?;
        more = block.is_extended();
        map_bytes = map_bytes.saturating_add(BLOCK);
    }
    let size = gnu.real_size().map_err(|_| NO_MAP)?;
    let data = entry.start.saturating_add(map_bytes);
    let sparse = build_sparse_file(file, data..data.saturating_add(entry.len), &map, size)?;
    Ok((sparse, map_bytes))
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
    const BROKEN: EntryError = EntryError::Damaged("the map of a sparse file is invalid");
    let bytes = read_up_to(&**file, entry.start, MAX_MAP_BYTES.min(usize_of(entry.len)))?;
    let mut rest = bytes.as_slice();
    let mut number = || -> Option<u64> {
        let end = rest.iter().position(|byte| *byte == b'\n')?;
        let (line, after) = rest.split_at_checked(end)?;
        rest = after.get(1..)?;
        std::str::from_utf8(line).ok()?.parse().ok()
    };
    let count = number().ok_or(BROKEN)?;
    let mut map = Vec::new();
    for _ in 0..count {
        let piece = number().and_then(|at| Some((at, number()?)));
        map.push(piece.ok_or(BROKEN)?);
    }
    listing.charge_memory(map.len().saturating_mul(size_of::<SparseExtent>()))?;
    let read = u64_of(bytes.len().saturating_sub(rest.len()));
    let data = entry.start.saturating_add(read.next_multiple_of(BLOCK));
    let end = entry.start.saturating_add(entry.len);
    build_sparse_file(file, data..end, &map, real_size)
}

/// Builds a sparse file from the offset and length of each extent. The extents are stored
/// consecutively in the archive range `data`.
fn build_sparse_file(
    file: &Rc<dyn ReadAt>,
    data: Range<u64>,
    map: &[(u64, u64)],
    size: u64,
) -> Result<SparseFile, EntryError> {
    let mut extents = Vec::new();
    let mut from = data.start;
    let mut end = 0u64;
    for &(at, len) in map {
        let stop = at.checked_add(len).filter(|_| at >= end);
        end = stop.ok_or(EntryError::Damaged("the extents of a sparse file overlap"))?;
        if len > 0 {
            extents.push(SparseExtent { at, from, len });
        }
        from = from.saturating_add(len);
    }
    if from > data.end {
        return Err(EntryError::Damaged(
            "the map of a sparse file exceeds its data",
        ));
    }
    Ok(SparseFile {
        source: file.clone(),
        extents,
        size: size.max(end),
    })
}
