//! Lists the entries of a .zip from its central directory.

use super::inflate::{DeflateContainer, DeflatedFile, SeekIndex};
use super::sequential::BufferedReader;
use super::spool::PageStorage;
use super::stored::{FileSlice, with_modified_time};
use super::streams::Deflate64File;
use super::{
    ArchiveDamage, ArchiveError, ArchiveListing, MAX_NAME_BYTES, SkipReason, is_range_within_file,
    read_up_to,
};
use crate::decode::text;
use crate::store::{ReadAt, ReadError};
use rawzip::time::{UtcDateTime, ZipDateTimeKind};
use rawzip::{CompressionMethod, ZipArchive, ZipLocator};
use std::rc::Rc;

/// The maximum total size of the entries whose checksums are verified on opening. Verifying keeps a
/// flipped bit in the archive from being mistaken for damage in the store. Further entries are
/// verified only if they are deflated and are read to their end.
const MAX_VERIFIED_BYTES: u64 = 64 << 20;

/// The maximum expansion ratio of Deflate.
const MAX_DEFLATE_RATIO: u64 = 1032;

/// An entry as the central directory describes it.
struct DirectoryEntry {
    name: String,
    is_dir: bool,
    is_link: bool,
    encrypted: bool,
    method: CompressionMethod,
    crc: u32,
    modified_s: Option<i64>,
    header_at: u64,
    wayfinder: rawzip::ZipArchiveEntryWayfinder,
}

impl DirectoryEntry {
    fn size(&self) -> u64 {
        self.wayfinder.uncompressed_size_hint()
    }
}

/// Reports the archive as damaged if `file` is the first or the last volume of a split zip file
/// (`zip -s`). One volume cannot be read alone.
pub(super) fn detect_split_volume(file: &dyn ReadAt) -> Result<Option<ArchiveDamage>, ReadError> {
    const END_RECORD_BYTES: u64 = 22;
    let is_first = read_up_to(file, 0, 4)? == b"PK\x07\x08";
    let end = read_up_to(file, file.size().saturating_sub(END_RECORD_BYTES), 6)?;
    let is_last = matches!(end.as_slice(), [b'P', b'K', 5, 6, low, high] if low | high != 0);
    Ok((is_first || is_last).then(|| ArchiveDamage {
        offset: 0,
        why: "it is one volume of a split zip file, which `zip -s 0 FILE --out whole.zip` joins"
            .to_owned(),
    }))
}

/// Converts an entry's time to Unix seconds. Without an extended timestamp, a zip file has only a
/// local time in an unknown zone, which is treated as UTC.
fn unix_seconds(time: &ZipDateTimeKind) -> Option<i64> {
    let year = time.year();
    let month = time.month();
    let day = time.day();
    let time = UtcDateTime::from_components(
        year,
        month,
        day,
        time.hour(),
        time.minute(),
        time.second(),
        0,
    );
    time.map(|time| time.to_unix())
}

/// Adds the entries of a zip file to `listing`, and returns the damage that ended it early, if any.
pub(super) fn list_entries(
    file: Rc<dyn ReadAt>,
    storage: &Rc<PageStorage>,
    listing: &mut ArchiveListing,
) -> Result<Option<ArchiveDamage>, ArchiveError> {
    let reader = BufferedReader::new(file.clone());
    let failed = reader.failed.clone();
    let damaged = |offset: u64, why: String| match failed.borrow_mut().take() {
        Some(error) => ArchiveError::Unreadable(error),
        None => ArchiveError::Damaged(ArchiveDamage { offset, why }),
    };
    let mut buffer = vec![0; rawzip::RECOMMENDED_BUFFER_SIZE];
    let archive = ZipLocator::new()
        .locate_in_reader(reader, &mut buffer, file.size())
        .map_err(|(_, error)| damaged(file.size(), error.to_string()))?;
    let seek_index = SeekIndex::new(file.clone());
    let mut packed = 0u64;
    let mut unchecked = MAX_VERIFIED_BYTES;
    let mut entries = archive.entries(&mut buffer);
    loop {
        let record = match entries.next_entry() {
            Ok(Some(entry)) => DirectoryEntry {
                name: text::decode_path(entry.file_path().as_bytes()).replace('\\', "/"),
                is_dir: entry.is_dir(),
                is_link: entry.mode().is_symlink(),
                encrypted: entry.flags().is_encrypted(),
                method: entry.compression_method(),
                crc: entry.crc32(),
                modified_s: unix_seconds(&entry.last_modified()),
                header_at: entry.local_header_offset(),
                wayfinder: entry.wayfinder(),
            },
            Ok(None) => return Ok(None),
            // The central directory is corrupt, so only the entries before this one are listed.
            Err(error) => {
                return match damaged(archive.directory_offset(), error.to_string()) {
                    ArchiveError::Damaged(here) => Ok(Some(here)),
                    refused => Err(refused),
                };
            }
        };
        // Overlapping entries would let a small archive expand without limit.
        packed = packed.saturating_add(record.wayfinder.compressed_size_hint());
        if packed > file.size() {
            let why = "its entries claim more bytes than the archive has".to_owned();
            return Err(damaged(record.header_at, why));
        }
        let Some(path) = listing.validate_and_charge_entry_path(&record.name)? else {
            continue;
        };
        if record.is_dir || path.as_str().is_empty() {
            listing.insert_dir(path);
        } else if record.is_link {
            let target = open_entry(&archive, &file, &record, &seek_index, storage, false).ok();
            match target.and_then(|target| read_up_to(&*target, 0, MAX_NAME_BYTES).ok()) {
                Some(target) => listing.insert_symlink(path, &text::decode_path(&target))?,
                None => listing.record_dangling_link(path),
            }
        } else if record.encrypted {
            listing.insert_unreadable(path, record.size(), SkipReason::Encrypted);
        } else {
            let left = unchecked.checked_sub(record.size());
            unchecked = left.unwrap_or(unchecked);
            match open_entry(
                &archive,
                &file,
                &record,
                &seek_index,
                storage,
                left.is_some(),
            ) {
                Ok(body) => listing.insert(path, with_modified_time(body, record.modified_s)),
                Err(EntryError::CorruptData(damage)) => {
                    listing.insert_damaged(path, record.size(), &damage)
                }
                Err(EntryError::LeftOut(why)) => {
                    listing.insert_unreadable(path, record.size(), why)
                }
                Err(EntryError::CorruptHeader(why)) => match damaged(record.header_at, why) {
                    ArchiveError::Damaged(_) => {
                        listing.insert_unreadable(path, record.size(), SkipReason::Cut);
                    }
                    refused => return Err(refused),
                },
            }
        }
    }
}

enum EntryError {
    LeftOut(SkipReason),
    /// The entry's headers are corrupt.
    CorruptHeader(String),
    /// The entry's data is corrupt.
    CorruptData(ArchiveDamage),
}

fn open_entry(
    archive: &ZipArchive<BufferedReader>,
    file: &Rc<dyn ReadAt>,
    record: &DirectoryEntry,
    seek_index: &Rc<SeekIndex>,
    storage: &Rc<PageStorage>,
    is_checked: bool,
) -> Result<Rc<dyn ReadAt>, EntryError> {
    let entry = archive
        .get_entry(record.wayfinder)
        .map_err(|error| EntryError::CorruptHeader(error.to_string()))?;
    let (start, end) = entry.compressed_data_range();
    let size = record.size();
    if !is_range_within_file(&**file, start, end.saturating_sub(start)) {
        return Err(EntryError::LeftOut(SkipReason::Cut));
    }
    match record.method {
        CompressionMethod::STORE if end.saturating_sub(start) == size => {
            let source = file.clone();
            let part = FileSlice {
                source,
                start,
                size,
            };
            // Only a checksum mismatch fails here. A read error is ignored for now, and is reported
            // when the entry is read.
            if is_checked && part.crc().is_ok_and(|crc| crc != record.crc) {
                return Err(EntryError::CorruptData(ArchiveDamage {
                    offset: start,
                    why: "the data does not match its checksum".to_owned(),
                }));
            }
            Ok(Rc::new(part))
        }
        CompressionMethod::DEFLATE if size / MAX_DEFLATE_RATIO <= end.saturating_sub(start) => {
            let container = DeflateContainer::Raw { crc: record.crc };
            let inflated = DeflatedFile::new(start..end, container, size, seek_index.clone());
            if is_checked && let Ok((_, Some(damage))) = inflated.decode_to_end(&mut |_, _| {}) {
                return Err(EntryError::CorruptData(damage));
            }
            Ok(Rc::new(inflated))
        }
        CompressionMethod::DEFLATE64 => {
            let packed = FileSlice {
                source: file.clone(),
                start,
                size: end.saturating_sub(start),
            };
            let entry = Deflate64File::new(packed, size, record.crc, storage.clone());
            if is_checked && let Err(ArchiveError::Damaged(damage)) = entry.content() {
                return Err(EntryError::CorruptData(damage.clone()));
            }
            Ok(Rc::new(entry))
        }
        CompressionMethod::STORE | CompressionMethod::DEFLATE => Err(EntryError::CorruptHeader(
            "its declared length is impossible".to_owned(),
        )),
        _ => Err(EntryError::LeftOut(SkipReason::Method)),
    }
}
