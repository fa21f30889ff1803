//! Presents a .zip, .tar, .tar.gz, .tar.zst or .tar.xz as a read-only [`Store`].
//!
//! | format | how its files are read |
//! |---|---|
//! | .tar, stored .zip entries | in place (`stored`) |
//! | deflated .zip entries, .tar.gz | decompressed on demand, from the nearest saved decoder state (`inflate`) |
//! | .tar.zst, .tar.xz, Deflate64 entries | decompressed once (`streams`) and kept without their zeros (`spool`) |
//!
//! An archive is untrusted input. [`Limits`] bound the resources that it can claim, entries whose
//! names escape it are skipped, and symbolic links resolve only to its own entries. Damage is
//! reported, and the files before it are listed.
//!
//! The caller opens any nested archives.

mod inflate;
mod links;
mod sequential;
mod split;
mod spool;
mod stored;
mod streams;
mod tar;
mod zip;

pub use split::join_split_archives;

use super::{ReadAt, ReadError, Store, StorePath, TEMP_FILE, TempFileFactory};
use crate::decode::num::{u64_of, usize_of};
use links::Symlink;
use spool::PageStorage;
use std::collections::BTreeMap;
use std::fmt;
use std::rc::Rc;

/// The resource limits for opening an archive. The size of the archive file is not limited, because
/// unread data costs nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum bytes to keep in memory for entry names, sparse file maps, and decompressed data
    /// of formats that cannot seek.
    pub held: u64,
    /// The maximum bytes to decompress in advance, in addition to 200 times the archive's size.
    /// More indicates a decompression bomb.
    pub unpacked: u64,
}

impl Default for Limits {
    /// The defaults allow for large stores: the names of a million files take 400 MiB of
    /// memory, and ten thousand preallocated queue files decompress to 56 GiB.
    fn default() -> Self {
        Self {
            held: 512 << 20,
            unpacked: 64 << 30,
        }
    }
}

/// The maximum length of an entry's name. No host allows a longer path.
const MAX_NAME_BYTES: usize = 4096;

/// The number of decompressed bytes that each byte of an archive adds to [`Limits::unpacked`].
const MAX_EXPANSION_RATIO: u64 = 200;

/// The format of an archive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArchiveFormat {
    Zip,
    Tar,
    TarGz,
    TarZst,
    TarXz,
    /// A format that is recognised but not supported, with its name.
    Foreign(&'static str),
}

/// The file extensions of archives.
const EXTENSIONS: [(&str, ArchiveFormat); 14] = [
    (".zip", ArchiveFormat::Zip),
    (".tar", ArchiveFormat::Tar),
    (".tar.gz", ArchiveFormat::TarGz),
    (".tgz", ArchiveFormat::TarGz),
    (".tar.zst", ArchiveFormat::TarZst),
    (".tar.zstd", ArchiveFormat::TarZst),
    (".tzst", ArchiveFormat::TarZst),
    (".tar.xz", ArchiveFormat::TarXz),
    (".txz", ArchiveFormat::TarXz),
    (".tar.bz2", ArchiveFormat::Foreign("bzip2")),
    (".tbz2", ArchiveFormat::Foreign("bzip2")),
    (".tar.lz4", ArchiveFormat::Foreign("lz4")),
    (".7z", ArchiveFormat::Foreign("7-Zip")),
    (".rar", ArchiveFormat::Foreign("RAR")),
];

impl ArchiveFormat {
    /// Returns the format that a file name indicates, and the name without its extension.
    pub fn by_name(name: &str) -> Option<(Self, &str)> {
        EXTENSIONS.iter().find_map(|(ending, kind)| {
            let at = name.len().checked_sub(ending.len())?;
            let (stem, tail) = name.split_at_checked(at)?;
            (tail.eq_ignore_ascii_case(ending) && !stem.is_empty()).then_some((*kind, stem))
        })
    }

    /// Detects the format from the first bytes. It does not check that a compressed file contains a
    /// tar archive.
    pub fn by_content(file: &dyn ReadAt) -> Result<Option<Self>, ReadError> {
        let mut head = vec![0; usize_of(file.size()).min(512)];
        file.read_exact_at(0, &mut head)?;
        Ok(match head.as_slice() {
            [b'P', b'K', 3, 4, ..] | [b'P', b'K', 5, 6, ..] => Some(Self::Zip),
            [0x1f, 0x8b, ..] => Some(Self::TarGz),
            [0x28, 0xb5, 0x2f, 0xfd, ..] | [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..] => {
                Some(Self::TarZst)
            }
            [0xfd, b'7', b'z', b'X', b'Z', 0, ..] => Some(Self::TarXz),
            [b'B', b'Z', b'h', b'1'..=b'9', ..] => Some(Self::Foreign("bzip2")),
            [b'7', b'z', 0xbc, 0xaf, 0x27, 0x1c, ..] => Some(Self::Foreign("7-Zip")),
            [b'R', b'a', b'r', b'!', 0x1a, 7, ..] => Some(Self::Foreign("RAR")),
            [0x04, 0x22, 0x4d, 0x18, ..] => Some(Self::Foreign("lz4")),
            head if tar::is_header(head) => Some(Self::Tar),
            _ => None,
        })
    }
}

/// The reason why an entry was skipped, or cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SkipReason {
    /// The entry's name escapes the archive (`../x`), is empty or is too long.
    Name,
    /// A later entry has the same name and replaces this one, as it would when the archive is
    /// extracted.
    Earlier,
    /// The entry is a link whose target is not in the archive.
    Link,
    /// The entry is a device or a pipe.
    Special,
    Encrypted,
    /// The entry's compression method is not supported.
    Method,
    /// The archive is truncated within this entry.
    Cut,
    /// The entry's bytes do not match the checksum in the archive.
    Damaged,
}

impl SkipReason {
    /// Returns the suffix of the finding id for this reason.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Name => "name",
            Self::Earlier => "earlier",
            Self::Link => "link",
            Self::Special => "special",
            Self::Encrypted => "encrypted",
            Self::Method => "method",
            Self::Cut => "cut",
            Self::Damaged => "damaged",
        }
    }
}

/// The number of entries that were skipped for one reason, and the name of the first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SkippedEntries {
    pub count: u64,
    pub first: String,
}

/// The files of an opened archive, and the problems with it.
pub struct OpenedArchive {
    pub store: Store,
    pub left_out: BTreeMap<SkipReason, SkippedEntries>,
    /// The damage that ended the listing early. `store` contains only the files that precede the
    /// damage in the archive.
    pub damage: Option<ArchiveDamage>,
}

/// The offset in an archive file at which it is corrupt, and the reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ArchiveDamage {
    pub offset: u64,
    pub why: String,
}

impl ArchiveDamage {
    fn to_read_error(&self, offset: u64, len: usize) -> ReadError {
        ReadError::at(offset, len, self.describe())
    }

    fn describe(&self) -> String {
        format!("the archive is damaged at {}: {}", self.offset, self.why)
    }
}

/// The reason why an archive cannot be opened at all.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ArchiveError {
    /// The content is not in any known archive format.
    NoArchive,
    Foreign {
        packer: &'static str,
    },
    TooLarge {
        limit: u64,
    },
    TooMuchToHold {
        limit: u64,
    },
    Damaged(ArchiveDamage),
    Unreadable(ReadError),
}

impl fmt::Display for ArchiveError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoArchive => f.write_str("the file is not an archive"),
            Self::Foreign { packer } => write!(f, "{packer} archives are not supported"),
            Self::TooLarge { limit } => write!(f, "it unpacks to more than {limit} bytes"),
            Self::TooMuchToHold { limit } => {
                write!(f, "it takes more than {limit} bytes of memory")
            }
            Self::Damaged(damage) => f.write_str(&damage.why),
            Self::Unreadable(error) => f.write_str(&error.why),
        }
    }
}

impl From<ReadError> for ArchiveError {
    fn from(error: ReadError) -> Self {
        Self::Unreadable(error)
    }
}

/// Opens the archive `file`, whose file name is `name`. `progress` reports progress for formats
/// that must be read in full.
pub fn open(
    name: &str,
    file: Rc<dyn ReadAt>,
    limits: Limits,
    progress: &mut dyn FnMut(u64, u64),
) -> Result<OpenedArchive, ArchiveError> {
    detect_format_and_open(name, file, limits, None, progress)
}

/// Like [`open`] with the default limits. Decompressed data beyond the memory limit goes to a
/// temporary file, if the platform has one.
pub fn open_with_disk_spill(
    name: &str,
    file: Rc<dyn ReadAt>,
    progress: &mut dyn FnMut(u64, u64),
) -> Result<OpenedArchive, ArchiveError> {
    detect_format_and_open(name, file, Limits::default(), TEMP_FILE, progress)
}

/// Reads a stream, such as an archive on standard input, as a store of one file. A large stream is
/// buffered in a temporary file.
#[cfg(not(target_arch = "wasm32"))]
pub fn open_stream(name: &str, mut stream: impl std::io::Read) -> std::io::Result<Store> {
    let limits = Limits {
        unpacked: u64::MAX,
        ..Limits::default()
    };
    let mut spool = spool::RandomAccessStreamBuffer::new(PageStorage::new(limits, TEMP_FILE));
    let appended = spool.append(&mut stream, &mut |_, _| {});
    appended.map_err(|refused| std::io::Error::other(refused.to_string()))??;
    if spool.size() == 0 {
        let why = "the input is empty; check that the command before the pipe succeeded";
        return Err(std::io::Error::other(why));
    }
    let mut store = Store::new(name);
    store.insert(StorePath::new("").join(name), Rc::new(spool));
    Ok(store)
}

/// Recognises an archive's format by its content, and lists its entries.
fn detect_format_and_open(
    name: &str,
    file: Rc<dyn ReadAt>,
    limits: Limits,
    temp_file: Option<TempFileFactory>,
    progress: &mut dyn FnMut(u64, u64),
) -> Result<OpenedArchive, ArchiveError> {
    let Some(format) = ArchiveFormat::by_content(&*file)? else {
        let split_volume = zip::detect_split_volume(&*file)?;
        return Err(split_volume.map_or(ArchiveError::NoArchive, ArchiveError::Damaged));
    };
    let stem = ArchiveFormat::by_name(name).map_or(name, |(_, stem)| stem);
    let mut listing = ArchiveListing::new(stem, limits);
    // The limit on decompressed bytes grows with the size of the archive.
    let expansion_allowance = file.size().saturating_mul(MAX_EXPANSION_RATIO);
    let storage_limits = Limits {
        unpacked: limits.unpacked.saturating_add(expansion_allowance),
        ..limits
    };
    let storage = PageStorage::new(storage_limits, temp_file);
    let damage = match format {
        ArchiveFormat::Zip => zip::list_entries(file, &storage, &mut listing)?,
        ArchiveFormat::Tar => tar::list_entries(file, &mut listing)?,
        ArchiveFormat::TarGz => {
            let (decompressed, damage) = inflate::gunzip(file, progress)?;
            list_decompressed(name, Rc::new(decompressed), damage, &mut listing)?
        }
        ArchiveFormat::TarZst => {
            let (decompressed, damage) = streams::decompress_zstd(file, storage, progress)?;
            list_decompressed(name, Rc::new(decompressed), damage, &mut listing)?
        }
        ArchiveFormat::TarXz => {
            let (decompressed, damage) = streams::decompress_xz(file, storage, progress)?;
            list_decompressed(name, Rc::new(decompressed), damage, &mut listing)?
        }
        ArchiveFormat::Foreign(packer) => return Err(ArchiveError::Foreign { packer }),
    };
    listing.resolve_links()?;
    Ok(listing.finish(damage))
}

/// Lists decompressed data, which is a tar archive or a single file. If both the compression and
/// the tar layer are damaged, the compression damage is reported, because it is the cause.
fn list_decompressed(
    name: &str,
    plain: Rc<dyn ReadAt>,
    damage: Option<ArchiveDamage>,
    listing: &mut ArchiveListing,
) -> Result<Option<ArchiveDamage>, ArchiveError> {
    let mut head = vec![0; usize_of(plain.size()).min(512)];
    plain.read_exact_at(0, &mut head)?;
    if !tar::is_header(&head) {
        if plain.size() == 0 {
            return Err(damage.map_or(ArchiveError::NoArchive, ArchiveError::Damaged));
        }
        let own = name.rsplit_once('.').map_or(name, |(own, _)| own);
        listing.insert(StorePath::new(own), plain);
        return Ok(damage);
    }
    let in_tar = tar::list_entries(plain, listing)?;
    Ok(damage.or(in_tar))
}

/// Collects the files of an archive under sanitized names.
struct ArchiveListing {
    store: Store,
    limits: Limits,
    memory_bytes: u64,
    left_out: BTreeMap<SkipReason, SkippedEntries>,
    /// The symbolic links. They are resolved last, because their targets may come later in the
    /// archive.
    links: Vec<Symlink>,
}

impl ArchiveListing {
    fn new(name: &str, limits: Limits) -> Self {
        Self {
            store: Store::new(name),
            limits,
            memory_bytes: 0,
            left_out: BTreeMap::new(),
            links: Vec::new(),
        }
    }

    /// Counts the overhead of one archive entry plus `bytes` against the memory limit, and fails if
    /// the limit is exceeded.
    fn charge_memory(&mut self, bytes: usize) -> Result<(), ArchiveError> {
        // An entry of a tar file is charged twice, for its header and for its path. The limit
        // therefore allows as many files as a directory may have.
        const ENTRY_BYTES: u64 = 160;
        let more = u64_of(bytes).saturating_add(ENTRY_BYTES);
        self.memory_bytes = self.memory_bytes.saturating_add(more);
        if self.memory_bytes > self.limits.held {
            (self.store.check_entry_limits()).map_err(ArchiveError::Unreadable)?;
            return Err(ArchiveError::TooMuchToHold {
                limit: self.limits.held,
            });
        }
        Ok(())
    }

    fn record_skipped(&mut self, why: SkipReason, name: &str) {
        let left = self.left_out.entry(why).or_insert_with(|| SkippedEntries {
            count: 0,
            first: shorten_name(name),
        });
        left.count = left.count.saturating_add(1);
    }

    /// Returns the path of an entry, or `None` if its name is unsafe or it is macOS metadata.
    fn validate_and_charge_entry_path(
        &mut self,
        name: &str,
    ) -> Result<Option<StorePath>, ArchiveError> {
        let Some(path) = sanitize_name(name) else {
            self.record_skipped(SkipReason::Name, name);
            return Ok(None);
        };
        let mut bytes = path.as_str().len();
        let mut folder = path.parent();
        while !self.store.is_dir(&folder) {
            bytes = bytes.saturating_add(folder.as_str().len());
            folder = folder.parent();
        }
        self.charge_memory(bytes)?;
        Ok(Some(path).filter(|path| !is_macos_metadata(path)))
    }

    fn insert_dir(&mut self, path: StorePath) {
        if !self.is_below_a_file(&path) && self.store.get(&path).is_none() {
            self.store.insert_dir(path);
        }
    }

    fn insert(&mut self, path: StorePath, file: Rc<dyn ReadAt>) {
        if self.store.get(&path).is_some() {
            self.record_skipped(SkipReason::Earlier, path.as_str());
        } else if self.store.is_dir(&path) || self.is_below_a_file(&path) {
            self.record_skipped(SkipReason::Name, path.as_str());
            return;
        }
        self.store.insert(path, file);
    }

    /// Adds a hard link, which is another name for an earlier entry.
    fn insert_link(&mut self, path: StorePath, target: &str) {
        match sanitize_name(target).and_then(|target| self.store.get(&target).cloned()) {
            Some(file) => self.insert(path, file),
            None => self.record_dangling_link(path),
        }
    }

    fn insert_symlink(&mut self, path: StorePath, target: &str) -> Result<(), ArchiveError> {
        self.charge_memory(target.len())?;
        self.store.note_irregular(path.clone());
        self.links.push(Symlink::new(path, target));
        Ok(())
    }

    /// Records a link whose target is not in the archive.
    fn record_dangling_link(&mut self, path: StorePath) {
        self.record_skipped(SkipReason::Link, path.as_str());
        let why = ReadError::of_file(
            path.as_str(),
            "it is a link whose target is not in the archive; pack the store with `tar -h`",
        );
        self.store.note_irregular(path.clone());
        self.store.note_unlisted(path, why);
    }

    /// Adds a file that exists but whose reads all fail. A recovery that needs the file then
    /// reports an error instead of a wrong result.
    fn insert_unreadable(&mut self, path: StorePath, size: u64, why: SkipReason) {
        self.record_skipped(why, path.as_str());
        let why = match why {
            SkipReason::Encrypted => "it is encrypted in its archive",
            SkipReason::Method => "its compression method is not supported",
            _ => "its archive is damaged here",
        };
        let why = why.to_owned();
        self.insert(path, Rc::new(stored::UnreadableFile { size, why }));
    }

    /// Adds a file with a checksum mismatch. None of it can be read, because it is unknown which
    /// bytes are wrong.
    fn insert_damaged(&mut self, path: StorePath, size: u64, damage: &ArchiveDamage) {
        self.record_skipped(SkipReason::Damaged, path.as_str());
        let why = damage.describe();
        self.insert(path, Rc::new(stored::UnreadableFile { size, why }));
    }

    fn is_below_a_file(&self, path: &StorePath) -> bool {
        let mut folder = path.parent();
        while !folder.as_str().is_empty() {
            if self.store.get(&folder).is_some() {
                return true;
            }
            folder = folder.parent();
        }
        false
    }

    fn finish(mut self, damage: Option<ArchiveDamage>) -> OpenedArchive {
        // Archivers often overwrite all owners and modes with one value. Trust them only if the
        // files have several different owners.
        self.store.accesses.may_be_replaced = !self.store.accesses.has_several_owners();
        OpenedArchive {
            store: self.store,
            left_out: self.left_out,
            damage,
        }
    }
}

/// Returns the path for an entry's name, or `None` if it is unsafe. `./` is the empty path. A
/// leading `/` is removed, as in extraction.
fn sanitize_name(name: &str) -> Option<StorePath> {
    let drive = matches!(name.as_bytes(), [letter, b':', ..] if letter.is_ascii_alphabetic());
    let leads_out = drive || name.split('/').any(|part| part == "..");
    let is_name = !name.is_empty() && name.len() <= MAX_NAME_BYTES && !name.contains('\0');
    (is_name && !leads_out).then(|| StorePath::new(name))
}

/// Returns true for the metadata files that macOS archivers add next to each file.
fn is_macos_metadata(path: &StorePath) -> bool {
    path.as_str().starts_with("__MACOSX") || path.name().starts_with("._")
}

/// Shortens a name for display.
fn shorten_name(name: &str) -> String {
    const MAX_CHARS: usize = 80;
    if name.chars().count() <= MAX_CHARS {
        name.to_owned()
    } else {
        name.chars().take(MAX_CHARS).chain(['…']).collect()
    }
}

/// Splits a read into blocks of `piece` bytes. `fill` receives each block's number, the offset
/// within it, and the buffer to fill.
fn read_by_blocks<E>(
    offset: u64,
    buf: &mut [u8],
    piece: u64,
    mut fill: impl FnMut(usize, usize, &mut [u8]) -> Result<(), E>,
) -> Result<(), E> {
    let mut rest = buf;
    let mut at = offset;
    while !rest.is_empty() {
        let skip = at.checked_rem(piece).unwrap_or(0);
        let here = usize_of(piece.saturating_sub(skip)).min(rest.len());
        let (now, later) = std::mem::take(&mut rest).split_at_mut(here);
        let number = usize_of(at.checked_div(piece).unwrap_or(0));
        fill(number, usize_of(skip), now)?;
        rest = later;
        at = at.saturating_add(u64_of(here));
    }
    Ok(())
}

/// Reads up to `len` bytes at `offset`, or fewer if the file ends first.
fn read_up_to(file: &dyn ReadAt, offset: u64, len: usize) -> Result<Vec<u8>, ReadError> {
    super::read_at_most(file, offset, u64_of(len))
}

/// Returns true if the `len` bytes at `start` are within the file.
fn is_range_within_file(file: &dyn ReadAt, start: u64, len: u64) -> bool {
    start.checked_add(len).is_some_and(|end| end <= file.size())
}

fn past_end_error(offset: u64, len: usize, size: u64) -> ReadError {
    ReadError::at(offset, len, format!("the file ends at {size}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_that_escape_the_archive_are_rejected() {
        for name in ["../x", "a/../../x", "C:/x", "", "a\0b", "a/.."] {
            assert_eq!(sanitize_name(name), None, "{name:?}");
        }
        assert_eq!(
            sanitize_name("./commitlog/0"),
            Some(StorePath::new("commitlog/0"))
        );
        assert_eq!(sanitize_name("./"), Some(StorePath::new("")));
        assert_eq!(
            sanitize_name("/data/store"),
            Some(StorePath::new("data/store"))
        );
        assert_eq!(sanitize_name(&"a/".repeat(3000)), None);
        assert_eq!(sanitize_name("a..b/..c"), Some(StorePath::new("a..b/..c")));
    }

    #[test]
    fn the_format_is_detected_from_the_extension_in_any_case() {
        assert_eq!(
            ArchiveFormat::by_name("crash.TAR.GZ"),
            Some((ArchiveFormat::TarGz, "crash"))
        );
        assert_eq!(
            ArchiveFormat::by_name("store.zip"),
            Some((ArchiveFormat::Zip, "store"))
        );
        assert_eq!(ArchiveFormat::by_name(".zip"), None);
        assert_eq!(ArchiveFormat::by_name("broker.log.gz"), None);
    }
}
