//! The undo file: a zip file whose entries are not compressed, each with its CRC-32. It is never
//! changed after it was written.
//!
//! | entry | content |
//! |---|---|
//! | `undo.json` | The [`Manifest`], with the version of the format |
//! | `plan.json` | What the command needs to report on the repair. This module does not interpret it. |
//! | `original.bin`, `repaired.bin` | The bytes of the extents of each state |
//! | `discarded/PATH.from-OFFSET` | Log data that the startup after the repair would discard |

use super::StoreLocation;
use super::changes::{Changes, SavedBytes, Side};
use super::content::{Input, chunks};
use super::disk::{Disk, Operation};
use super::error::{Error, IoResultExt, Result, shown};
use super::file_use::FileUse;
use super::listing::Listing;
use super::path::RelativePath;
use super::startup_traces::Checksums;
use rawzip::{
    CompressionMethod, DataDescriptorOutput, ZipArchive, ZipArchiveWriter, ZipVerification,
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use storescope_bytes::store::spliced::SplicedFile;
use storescope_bytes::store::{ReadAt, StorePath};
use storescope_engine::analysis::PathUse;
use storescope_language::keys;
use storescope_model::facts;

const FORMAT: &str = "storescope-undo";
/// The version changes only if an older release would misread the file.
const VERSION: u32 = 1;

/// Larger writes bypass the buffer, and are not copied.
const BUFFER_BYTES: usize = 64 << 10;

const MANIFEST: &str = "undo.json";
const PLAN: &str = "plan.json";
const DISCARDED_PREFIX: &str = "discarded/";

fn entry_of(side: Side) -> &'static str {
    match side {
        Side::Original => "original.bin",
        Side::Repaired => "repaired.bin",
    }
}

/// The members that every version has.
#[derive(Deserialize, Serialize, PartialEq)]
pub(super) struct Header {
    format: String,
    version: u32,
}

impl Default for Header {
    fn default() -> Self {
        Self {
            format: FORMAT.to_owned(),
            version: VERSION,
        }
    }
}

/// The description of a repair. All paths are relative to the store's root.
#[derive(Deserialize, Serialize, PartialEq)]
#[serde(rename_all = "camelCase")]
pub(super) struct Manifest {
    #[serde(flatten)]
    pub header: Header,
    /// Where the root was. It is used only in messages, so that the store can be mounted elsewhere.
    pub root: String,
    pub directories: Vec<RelativePath>,
    pub lock_files: Vec<RelativePath>,
    /// The lock files that did not exist before the repair.
    pub temporary_lock_files: Vec<RelativePath>,
    pub changes: Changes,
    /// All other files and folders.
    pub unchanged: Listing,
    /// The checksums of the small files among them.
    #[serde(default)]
    pub checksums: Checksums,
}

/// Everything that goes into a new undo file.
pub(super) struct Contents<'a> {
    pub root: &'a Path,
    pub manifest: &'a Manifest,
    pub plan: &'a [u8],
    pub repaired_bytes: &'a SplicedFile,
    /// Ranges of the original files.
    pub discarded: &'a [(RelativePath, Range<u64>)],
}

impl Contents<'_> {
    /// Returns the size of the undo file, without the manifest and the zip headers.
    pub fn approximate_size(&self) -> u64 {
        let originals = self.manifest.changes.files_of(Side::Original);
        let ranges = originals.flat_map(|file| file.saved_ranges());
        let ranges = ranges.chain(self.discarded.iter().map(|(_, range)| range.clone()));
        let copied: u64 = ranges.map(|range| range.end - range.start).sum();
        copied + self.plan.len() as u64 + self.repaired_bytes.size()
    }

    /// Writes the file under a temporary name, and gives it the name `path` when it is complete and
    /// synced.
    pub fn write(&self, disk: &mut dyn Disk, path: &Path) -> Result<()> {
        let temporary = path.with_added_extension("storescope-unfinished");
        disk.admit_as(&temporary, &temporary);
        disk.admit_as(path, path);
        if temporary.is_file() {
            disk.run(&temporary, Operation::RemoveFile)?;
        }
        disk.run(&temporary, Operation::CreateFile)?;
        let sink = DiskWriter {
            disk: &mut *disk,
            path: &temporary,
            length: 0,
        };
        let written = self.write_entries(sink).with_path(path);
        let synced = written.and_then(|()| disk.run(&temporary, Operation::Sync));
        let result = synced.and_then(|()| {
            disk.perform(&temporary, Operation::PublishAs(path))
                .with_path(path)
        });
        if result.is_err() {
            // The first error is the one to report, and the next run removes the file if this fails
            // too.
            let _ = disk.perform(&temporary, Operation::RemoveFile);
        }
        result
    }

    fn write_entries(&self, sink: DiskWriter<'_>) -> io::Result<()> {
        let mut zip = ZipArchiveWriter::new(BufWriter::with_capacity(BUFFER_BYTES, sink));
        let manifest = serde_json::to_vec(self.manifest)?;
        for (name, bytes) in [(MANIFEST, manifest.as_slice()), (PLAN, self.plan)] {
            add_entry(&mut zip, name, |out| out.write_all(bytes))?;
        }
        add_entry(&mut zip, entry_of(Side::Repaired), |out| {
            for (_, slice) in self.repaired_bytes.slices_in(0..u64::MAX) {
                for chunk in slice.chunks() {
                    out.write_all(&chunk.read().map_err(io::Error::other)?)?;
                }
            }
            Ok(())
        })?;
        add_entry(&mut zip, entry_of(Side::Original), |out| {
            let files = self.manifest.changes.files_of(Side::Original);
            let mut files = files.filter(|file| file.link.is_none());
            files.try_for_each(|file| self.copy(&file.path, file.saved_ranges(), out))
        })?;
        for (path, range) in self.discarded {
            let name = String::from(path.clone());
            let name = format!("{DISCARDED_PREFIX}{name}.from-{}", range.start);
            add_entry(&mut zip, &name, |out| {
                self.copy(path, std::iter::once(range.clone()), out)
            })?;
        }
        zip.finish().map_err(io::Error::other)?.flush()
    }

    fn copy(
        &self,
        path: &RelativePath,
        ranges: impl Iterator<Item = Range<u64>>,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let unread = |error: Error| io::Error::other(error.to_string());
        let input = Input::open(&path.under(self.root)).map_err(unread)?;
        let mut chunks = ranges.flat_map(chunks);
        chunks.try_for_each(|chunk| out.write_all(&input.read(chunk).map_err(unread)?))
    }
}

pub(super) fn add_entry<W: Write>(
    zip: &mut ZipArchiveWriter<W>,
    name: &str,
    content: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<()> {
    let file = zip
        .new_file(name)
        .compression_method(CompressionMethod::STORE);
    let (mut entry, _) = file.start().map_err(io::Error::other)?;
    let mut out = Checksummed::new(&mut entry);
    content(&mut out)?;
    let descriptor = DataDescriptorOutput::new(out.crc.finalize(), out.length);
    entry.finish(descriptor).map_err(io::Error::other)?;
    Ok(())
}

/// Computes the checksum of an entry several times faster than `rawzip` does.
struct Checksummed<W> {
    sink: W,
    crc: crc32fast::Hasher,
    length: u64,
}

impl<W> Checksummed<W> {
    fn new(sink: W) -> Self {
        Self {
            sink,
            crc: crc32fast::Hasher::new(),
            length: 0,
        }
    }
}

impl<W: Write> Write for Checksummed<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.sink.write_all(bytes)?;
        self.crc.update(bytes);
        self.length += bytes.len() as u64;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.sink.flush()
    }
}

/// Appends to a file through a [`Disk`].
struct DiskWriter<'d> {
    disk: &'d mut dyn Disk,
    path: &'d Path,
    length: u64,
}

impl Write for DiskWriter<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let write = Operation::Write(self.length, bytes);
        self.disk.perform(self.path, write)?;
        self.length += bytes.len() as u64;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// An undo file whose checksums have been verified.
pub struct UndoFile {
    path: PathBuf,
    pub(super) manifest: Manifest,
    /// The content of `plan.json`.
    pub plan: Vec<u8>,
    /// The number of bytes of log data that are saved because the next startup discards them.
    pub discarded_bytes: u64,
    input: Input,
    entries: BTreeMap<String, Range<u64>>,
}

impl UndoFile {
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the location of the repaired store, if the user has `named` these folders of `root`.
    pub fn locate(
        &self,
        root: PathBuf,
        named: Vec<RelativePath>,
        path_use: Rc<dyn Fn(&StorePath) -> PathUse>,
    ) -> StoreLocation {
        let (root, named) = self.place_inside(&root, &named).unwrap_or((root, named));
        let lock_files = self.manifest.lock_files.clone();
        StoreLocation {
            root,
            named,
            directories: self.manifest.directories.clone(),
            file_use: FileUse {
                directories: lock_files.iter().map(RelativePath::parent).collect(),
                path_use,
            },
            lock_files,
        }
    }

    /// Returns the root and the directories of the repair, if they are still there and inside the
    /// `named` folders. The same store can be named by its own folder, or by one above it.
    fn place_inside(
        &self,
        root: &Path,
        named: &[RelativePath],
    ) -> Option<(PathBuf, Vec<RelativePath>)> {
        let (own_root, directories) = (Path::new(&self.manifest.root), &self.manifest.directories);
        let is_inside = |directory: &RelativePath| {
            let folder = directory.under(own_root);
            folder.is_dir() && named.iter().any(|one| folder.starts_with(one.under(root)))
        };
        (own_root != root && directories.iter().all(is_inside))
            .then(|| (own_root.to_owned(), directories.clone()))
    }

    /// Reads all of the file once, and fails if it is damaged or has another format or version.
    pub fn open(path: &Path) -> Result<Self> {
        let input = Input::open(path)?;
        let entries = verified_entries(path).map_err(|error| not_intact(path, error))?;
        let entry_range = |name: &str| {
            let range = entries.get(name).cloned();
            range.ok_or_else(|| not_intact(path, format!("it has no {name}")))
        };
        let manifest = Self::parse_manifest(path, &input.read(entry_range(MANIFEST)?)?)?;
        for side in Side::BOTH {
            let range = entry_range(entry_of(side))?;
            let saved_length = range.end - range.start;
            if !manifest.changes.is_consistent(side, saved_length) {
                return Err(not_intact(path, "its ranges contradict each other"));
            }
        }
        if !manifest.changes.has_consistent_links() {
            return Err(not_intact(path, "it has paths below its own links"));
        }
        let discarded = entries
            .iter()
            .filter(|(name, _)| name.starts_with(DISCARDED_PREFIX));
        Ok(Self {
            path: path.to_owned(),
            manifest,
            plan: input.read(entry_range(PLAN)?)?,
            discarded_bytes: discarded.map(|(_, range)| range.end - range.start).sum(),
            input,
            entries,
        })
    }

    /// Parses the manifest of the undo file at `path`. It fails for another format or version.
    fn parse_manifest(path: &Path, json: &[u8]) -> Result<Manifest> {
        // The header is parsed first, because the rest may differ in another version.
        let header: Header =
            serde_json::from_slice(json).map_err(|error| not_intact(path, error))?;
        if header.format != FORMAT || header.version != VERSION {
            let Header { format, version } = header;
            let facts = facts! { path = shown(path), format = format, version = version };
            return Err(Error::new(keys::REPAIR_ERROR_UNDO_FORMAT, facts));
        }
        serde_json::from_slice(json).map_err(|error| not_intact(path, error))
    }
}

impl SavedBytes for UndoFile {
    fn read_at(&self, side: Side, offset: u64, bytes: &mut [u8]) -> Result<()> {
        let start = self.entries[entry_of(side)].start;
        self.input.read_at(start + offset, bytes)
    }
}

/// Returns the range of each entry in the file. A compressed entry fails the check of its length
/// and checksum.
fn verified_entries(
    path: &Path,
) -> std::result::Result<BTreeMap<String, Range<u64>>, rawzip::Error> {
    let mut buffer = vec![0; rawzip::RECOMMENDED_BUFFER_SIZE];
    let zip = ZipArchive::from_file(File::open(path)?, &mut buffer)?;
    let mut records = zip.entries(&mut buffer);
    let mut entries = BTreeMap::new();
    while let Some(record) = records.next_entry()? {
        let name = String::from_utf8_lossy(record.file_path().as_ref()).into_owned();
        let entry = zip.get_entry(record.wayfinder())?;
        let mut content = io::BufReader::with_capacity(BUFFER_BYTES, entry.reader());
        let mut found = Checksummed::new(io::sink());
        io::copy(&mut content, &mut found)?;
        content
            .into_inner()
            .claim_verifier()
            .valid(ZipVerification {
                crc: found.crc.finalize(),
                uncompressed_size: found.length,
            })?;
        let (start, end) = entry.compressed_data_range();
        entries.insert(name, start..end);
    }
    Ok(entries)
}

fn not_intact(path: &Path, why: impl std::fmt::Display) -> Error {
    Error::caused(keys::REPAIR_ERROR_UNDO_DAMAGED, path, why)
}
