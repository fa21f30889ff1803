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
use crate::store::{ReadAt, ReadError, StorePath};
use rawzip::time::{UtcDateTime, ZipDateTimeKind};
use rawzip::{CompressionMethod, ZipArchive, ZipFileHeaderRecord, ZipLocator};
use std::cell::RefCell;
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
    header_offset: u64,
    wayfinder: rawzip::ZipArchiveEntryWayfinder,
}

impl DirectoryEntry {
    fn new(header: &ZipFileHeaderRecord<'_>) -> Self {
        Self {
            name: text::decode_path(header.file_path().as_bytes()).replace('\\', "/"),
            is_dir: header.is_dir(),
            is_link: header.mode().is_symlink(),
            encrypted: header.flags().is_encrypted(),
            method: header.compression_method(),
            crc: header.crc32(),
            modified_s: unix_seconds(&header.last_modified()),
            header_offset: header.local_header_offset(),
            wayfinder: header.wayfinder(),
        }
    }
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
    let failed_read = reader.failed.clone();
    // The zip library reports a failed read like damage, so such a read takes precedence.
    let damage_at = |offset, why| match failed_read.take() {
        Some(error) => Err(ArchiveError::Unreadable(error)),
        None => Ok(ArchiveDamage { offset, why }),
    };
    let mut buffer = vec![0; rawzip::RECOMMENDED_BUFFER_SIZE];
    let archive = match ZipLocator::new().locate_in_reader(reader, &mut buffer, file.size()) {
        Ok(archive) => archive,
        Err((_, error)) => {
            let damage = damage_at(file.size(), error.to_string())?;
            return Err(ArchiveError::Damaged(damage));
        }
    };
    let mut opener = EntryOpener {
        archive: &archive,
        file: &file,
        failed_read: &failed_read,
        seek_index: SeekIndex::new(file.clone()),
        storage,
        verification_budget: MAX_VERIFIED_BYTES,
    };

    let mut compressed_total = 0u64;
    let mut entries = archive.entries(&mut buffer);
    loop {
        let entry = match entries.next_entry() {
            Ok(Some(header)) => DirectoryEntry::new(&header),
            Ok(None) => return Ok(None),
            // The central directory is corrupt, so only the entries before this one are listed.
            Err(error) => {
                return damage_at(archive.directory_offset(), error.to_string()).map(Some);
            }
        };
        // Overlapping entries would let a small archive expand without limit.
        compressed_total = compressed_total.saturating_add(entry.wayfinder.compressed_size_hint());
        if compressed_total > file.size() {
            let reason = "its entries claim more bytes than the archive has".to_owned();
            let damage = damage_at(entry.header_offset, reason)?;
            return Err(ArchiveError::Damaged(damage));
        }
        opener.add_to_listing(&entry, listing)?;
    }
}

enum EntryError {
    Skipped(SkipReason),
    /// The entry's headers are corrupt.
    CorruptHeader,
    /// The entry's data is corrupt.
    CorruptData(ArchiveDamage),
}

/// Whether an entry's checksum is verified when the entry is opened.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Checksum {
    Verify,
    Skip,
}

/// Opens the entries of one zip file.
struct EntryOpener<'z> {
    archive: &'z ZipArchive<BufferedReader>,
    file: &'z Rc<dyn ReadAt>,
    /// The error of the zip library's last failed read of `file`.
    failed_read: &'z RefCell<Option<ReadError>>,
    seek_index: Rc<SeekIndex>,
    storage: &'z Rc<PageStorage>,
    /// What is left of [`MAX_VERIFIED_BYTES`].
    verification_budget: u64,
}

impl EntryOpener<'_> {
    fn add_to_listing(
        &mut self,
        entry: &DirectoryEntry,
        listing: &mut ArchiveListing,
    ) -> Result<(), ArchiveError> {
        let Some(path) = listing.validate_and_charge_entry_path(&entry.name)? else {
            return Ok(());
        };
        if entry.is_dir || path.as_str().is_empty() {
            listing.insert_dir(path);
        } else if entry.is_link {
            match self.link_target(entry)? {
                Some(target) => listing.insert_symlink(path, &target)?,
                None => listing.record_dangling_link(path),
            }
        } else if entry.encrypted {
            listing.insert_unreadable(path, entry.size(), SkipReason::Encrypted);
        } else {
            self.add_regular_file(entry, path, listing)?;
        }
        Ok(())
    }

    /// Returns the target of a symbolic link, or `None` if its entry cannot be decoded.
    fn link_target(&self, entry: &DirectoryEntry) -> Result<Option<String>, ReadError> {
        let Ok(content) = self.open_entry(entry, Checksum::Skip) else {
            return self.failed_read.take().map_or(Ok(None), Err);
        };
        match read_up_to(&*content, 0, MAX_NAME_BYTES) {
            Ok(target) => Ok(Some(text::decode_path(&target))),
            Err(error) if entry.method == CompressionMethod::STORE => Err(error),
            // A compressed entry reports damage as a read error, and one damaged link must not make
            // the entire archive unreadable.
            Err(_) => Ok(None),
        }
    }

    /// Adds a file to `listing`. An entry that cannot be opened is listed as unreadable, unless the
    /// cause is a failed read of the archive.
    fn add_regular_file(
        &mut self,
        entry: &DirectoryEntry,
        path: StorePath,
        listing: &mut ArchiveListing,
    ) -> Result<(), ArchiveError> {
        let size = entry.size();
        let checksum = match self.verification_budget.checked_sub(size) {
            Some(remaining) => {
                self.verification_budget = remaining;
                Checksum::Verify
            }
            None => Checksum::Skip,
        };
        match self.open_entry(entry, checksum) {
            Ok(content) => listing.insert(path, with_modified_time(content, entry.modified_s)),
            Err(EntryError::CorruptData(damage)) => listing.insert_damaged(path, size, &damage),
            Err(EntryError::Skipped(reason)) => listing.insert_unreadable(path, size, reason),
            Err(EntryError::CorruptHeader) => match self.failed_read.take() {
                Some(error) => return Err(ArchiveError::Unreadable(error)),
                None => listing.insert_unreadable(path, size, SkipReason::Cut),
            },
        }
        Ok(())
    }

    /// Returns the decompressed content of an entry. Verification fails only on damage: a read
    /// error is ignored for now, and is reported when the entry is read.
    fn open_entry(
        &self,
        entry: &DirectoryEntry,
        checksum: Checksum,
    ) -> Result<Rc<dyn ReadAt>, EntryError> {
        let data = self.compressed_data(entry)?;
        let size = entry.size();
        let verify = checksum == Checksum::Verify;
        match entry.method {
            CompressionMethod::STORE if data.size == size => {
                if verify && data.crc().is_ok_and(|crc| crc != entry.crc) {
                    return Err(EntryError::CorruptData(ArchiveDamage {
                        offset: data.start,
                        why: "the data does not match its checksum".to_owned(),
                    }));
                }
                Ok(Rc::new(data))
            }
            CompressionMethod::DEFLATE if size / MAX_DEFLATE_RATIO <= data.size => {
                let range = data.start..data.start.saturating_add(data.size);
                let container = DeflateContainer::Raw { crc: entry.crc };
                let file = DeflatedFile::new(range, container, size, self.seek_index.clone());
                if verify && let Ok((_, Some(damage))) = file.decode_to_end(&mut |_, _| {}) {
                    return Err(EntryError::CorruptData(damage));
                }
                Ok(Rc::new(file))
            }
            CompressionMethod::DEFLATE64 => {
                let file = Deflate64File::new(data, size, entry.crc, self.storage.clone());
                if verify && let Err(ArchiveError::Damaged(damage)) = file.content() {
                    return Err(EntryError::CorruptData(damage.clone()));
                }
                Ok(Rc::new(file))
            }
            // The declared size is impossible for this much compressed data.
            CompressionMethod::STORE | CompressionMethod::DEFLATE => Err(EntryError::CorruptHeader),
            _ => Err(EntryError::Skipped(SkipReason::Method)),
        }
    }

    /// Locates an entry's compressed bytes through its local header.
    fn compressed_data(&self, entry: &DirectoryEntry) -> Result<FileSlice, EntryError> {
        let local = self
            .archive
            .get_entry(entry.wayfinder)
            .map_err(|_| EntryError::CorruptHeader)?;
        let (start, end) = local.compressed_data_range();
        let size = end.saturating_sub(start);
        if !is_range_within_file(self.file.as_ref(), start, size) {
            return Err(EntryError::Skipped(SkipReason::Cut));
        }
        Ok(FileSlice {
            source: self.file.clone(),
            start,
            size,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::archive::{Limits, open};
    use std::io::Write;

    const TARGET: &[u8] = b"commitlog";

    /// An archive that fails the read of exactly the link's target.
    struct UnreadableTarget(Vec<u8>);

    impl ReadAt for UnreadableTarget {
        fn size(&self) -> u64 {
            self.0.size()
        }

        fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
            self.0.read_exact_at(offset, buf)?;
            if *buf == *TARGET {
                return Err(ReadError::at(offset, 0, "bad sector"));
            }
            Ok(())
        }
    }

    #[test]
    fn a_failed_read_of_a_link_is_not_a_dangling_link() {
        let mut zip = rawzip::ZipArchiveWriter::new(Vec::new());
        let (mut entry, config) = zip
            .new_file("link")
            .compression_method(CompressionMethod::STORE)
            .unix_permissions(0o120_777)
            .start()
            .unwrap();
        let mut writer = config.wrap(&mut entry);
        writer.write_all(TARGET).unwrap();
        let descriptor = writer.finish().unwrap().1;
        entry.finish(descriptor).unwrap();
        let file = Rc::new(UnreadableTarget(zip.finish().unwrap()));

        let opened = open("store.zip", file, Limits::default(), &mut |_, _| {});
        assert!(matches!(opened, Err(ArchiveError::Unreadable(_))));
    }
}
