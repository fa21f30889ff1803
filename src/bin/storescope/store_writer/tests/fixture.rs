//! A small store in two directories, with a plan that has every kind of step.
//!
//! `tests/cases/cli/undo/version-1.zip` was recorded on these files, so they must stay as they are.

use super::super::attributes::Attributes;
use super::super::content::Input;
use super::super::disk::Disk;
use super::super::transaction::{Locked, Repair, Written};
use super::super::undo_fit::Direction;
use super::super::{Error, FileUse, Listing, RelativePath, Result, Step, StoreLocation, UndoFile};
use crate::marks::RepairKind;
use filetime::FileTime;
use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs::{self, File};
use std::ops::Range;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{FileExt, PermissionsExt, lchown, symlink};
use std::path::{Path, PathBuf};
use std::rc::Rc;
use storescope_bytes::store::StorePath;
use storescope_engine::analysis::PathUse;
use tempfile::TempDir;
use walkdir::WalkDir;

/// The owner of the files if the tests run as root.
const BROKER_USER: u32 = 4711;
const NOT_UTF_8: &[u8] = b"a/caf\xe9 100%";

pub fn path(text: &str) -> RelativePath {
    RelativePath::new(text).unwrap()
}

pub struct Fixture {
    _folder: TempDir,
    pub location: StoreLocation,
    pub undo: PathBuf,
    pub steps: Vec<Step>,
    pub analysed: Listing,
}

impl Fixture {
    pub fn new() -> Self {
        // The tests create a thousand of these stores, which is several times faster in memory.
        let folder = tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir());
        let folder = folder.unwrap();
        let root = folder.path().join("store");
        create_files(&root);
        let directories = vec![path("a"), path("b")];
        Self {
            undo: folder.path().join("undo.zip"),
            _folder: folder,
            analysed: Listing::read(&root, &directories).unwrap(),
            location: StoreLocation {
                root,
                named: directories.clone(),
                file_use: FileUse {
                    directories: directories.clone(),
                    path_use: Rc::new(path_use),
                },
                directories,
                lock_files: vec![path("a/lock"), path("b/lock")],
            },
            steps: steps(),
        }
    }

    /// Returns a store whose deleted folder has links to a file and a folder outside the
    /// directories. The plan creates files in the places of both.
    pub fn with_links_in_deleted_folder() -> Self {
        let mut store = Self::new();
        let root = store.root().to_owned();
        fs::create_dir(root.join("elsewhere")).unwrap();
        fs::write(root.join("elsewhere/0"), "keep").unwrap();
        symlink("../../elsewhere", root.join("a/queues/v")).unwrap();
        symlink("../../elsewhere/0", root.join("a/queues/w")).unwrap();
        set_fixed_attributes(&root);
        store.steps.push(Step::Create(path("a/queues/w"), vec![27]));
        store.analyse();
        store
    }

    /// Accepts the current files as those that the plan was made for.
    pub fn analyse(&mut self) {
        self.analysed = Listing::read(self.root(), &self.location.directories).unwrap();
    }

    pub fn root(&self) -> &Path {
        &self.location.root
    }

    pub fn repair(&self, disk: &mut dyn Disk) -> Result<Rc<UndoFile>> {
        let written = self.write(disk)?;
        written.verify(Ok(()))?.commit(disk)?;
        Ok(written.undo)
    }

    /// Repairs the store, but does not verify it.
    pub fn write(&self, disk: &mut dyn Disk) -> Result<Written> {
        let repair = Repair {
            location: &self.location,
            analysed: &self.analysed,
            steps: &self.steps,
            discarded: vec![(path("a/log"), 100..300)],
            plan: b"{}".into(),
        };
        Locked::for_repair(disk, repair, &self.undo)?.write(RepairKind::InPlace)
    }

    pub fn undo_file(&self) -> Rc<UndoFile> {
        Rc::new(UndoFile::open(&self.undo).unwrap())
    }
}

fn resume(
    disk: &mut dyn Disk,
    location: &StoreLocation,
    undo: &Rc<UndoFile>,
    direction: Direction,
) -> Result<Written> {
    let written =
        Locked::for_undo_file(disk, location, undo, direction)?.write(RepairKind::InPlace)?;
    written.verify(Ok(()))?.commit(disk)?;
    Ok(written)
}

pub fn complete(disk: &mut dyn Disk, location: &StoreLocation, undo: &Rc<UndoFile>) -> Result<()> {
    resume(disk, location, undo, Direction::Complete).map(drop)
}

pub fn revert(disk: &mut dyn Disk, location: &StoreLocation, undo: &Rc<UndoFile>) -> Result<()> {
    resume(disk, location, undo, Direction::Revert { is_forced: false }).map(drop)
}

pub fn force_revert(
    disk: &mut dyn Disk,
    location: &StoreLocation,
    undo: &Rc<UndoFile>,
) -> Result<Option<Error>> {
    let written = resume(disk, location, undo, Direction::Revert { is_forced: true })?;
    Ok(written.other_change)
}

fn path_use(path: &StorePath) -> PathUse {
    match path.as_str() {
        "index" | "queues" => PathUse::DataFolder,
        "other-disk" => PathUse::Unused,
        other if other.ends_with(".txt") => PathUse::Unused,
        _ => PathUse::File,
    }
}

/// Creates the original store. Each file has a name, a length and runs of `(offset, count, byte)`.
/// The rest of a file is a hole.
fn create_files(root: &Path) {
    let file = |name: &[u8], length: u64, data: &[(u64, usize, u8)]| {
        let path = root.join(OsStr::from_bytes(name));
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        let file = File::create(path).unwrap();
        file.set_len(length).unwrap();
        for (offset, count, byte) in data {
            file.write_all_at(&vec![*byte; *count], *offset).unwrap();
        }
    };
    file(b"a/lock", 4, &[(0, 4, b'l')]);
    file(b"a/untouched", 10, &[(0, 10, 1)]);
    file(b"a/log", 40_960, &[(0, 4096, 2), (16_384, 100, 3)]);
    file(b"a/tail", 20_480, &[(0, 5000, 4), (12_288, 4096, 0)]);
    file(b"a/short", 10, &[(0, 10, 5)]);
    file(b"a/queues/t/0", 16_384, &[(0, 20, 6), (8192, 4096, 0)]);
    file(b"a/queues/u/0", 30, &[(0, 30, 7)]);
    file(b"a/checkpoint/stray", 3, &[(0, 3, 8)]);
    file(NOT_UTF_8, 6, &[(0, 6, 9)]);
    file(b"b/misnamed", 50, &[(0, 50, 10)]);
    file(b"b/first", 7, &[(0, 7, 11)]);
    file(b"b/second", 9, &[(0, 9, 12)]);
    file(b"b/other-disk/0", 5, &[(0, 5, 13)]);
    symlink("other-disk", root.join("b/index")).unwrap();
    symlink("../untouched", root.join("a/queues/link")).unwrap();
    set_fixed_attributes(root);
}

/// Gives every file and folder an owner, mode and time that differ from those of a new one.
fn set_fixed_attributes(root: &Path) {
    for entry in WalkDir::new(root).contents_first(true) {
        let entry = entry.unwrap();
        if entry.path_is_symlink() {
            continue;
        }
        if rustix::process::geteuid().is_root() {
            lchown(entry.path(), Some(BROKER_USER), Some(BROKER_USER)).unwrap();
        }
        let mode = if entry.path().is_dir() { 0o750 } else { 0o640 };
        fs::set_permissions(entry.path(), PermissionsExt::from_mode(mode)).unwrap();
        let time = FileTime::from_unix_time(1_700_000_000 + entry.depth() as i64, 123_456_789);
        filetime::set_file_mtime(entry.path(), time).unwrap();
    }
}

fn steps() -> Vec<Step> {
    let not_utf_8 = RelativePath::new(OsStr::from_bytes(NOT_UTF_8)).unwrap();
    vec![
        // The first write begins in data and ends in a hole.
        Step::Write(path("a/log"), 4090, vec![20; 12].into()),
        Step::Write(path("a/log"), 16_400, vec![21; 4].into()),
        Step::Truncate(path("a/tail"), 4100),
        Step::Truncate(path("a/tail"), 20_480),
        Step::Write(path("a/short"), 8, vec![22; 4].into()),
        Step::Delete(path("a/queues")),
        Step::Create(path("a/queues/u/0"), vec![23; 5]),
        Step::Create(path("a/queues/v/0"), vec![24; 5]),
        Step::Truncate(path("a/queues/v/0"), 9000),
        Step::Delete(path("a/checkpoint")),
        Step::Create(path("a/checkpoint"), vec![25; 2]),
        Step::Truncate(not_utf_8, 2),
        Step::Rename(path("b/misnamed"), path("b/named")),
        Step::Write(path("b/named"), 0, vec![26; 1].into()),
        Step::Rename(path("b/first"), path("b/spare")),
        Step::Rename(path("b/second"), path("b/first")),
        Step::Rename(path("b/spare"), path("b/second")),
        Step::Delete(path("b/index")),
    ]
}

/// Returns the files after [`steps`], written out independently of the code under test.
pub fn repaired_files() -> BTreeMap<PathBuf, Vec<u8>> {
    // Each content is written as runs of `(count, byte)`.
    let runs = |runs: &[(usize, u8)]| -> Vec<u8> {
        runs.iter()
            .flat_map(|(count, byte)| vec![*byte; *count])
            .collect()
    };
    let log = [
        (4090, 2),
        (12, 20),
        (12_282, 0),
        (16, 3),
        (4, 21),
        (80, 3),
        (24_476, 0),
    ];
    let files: [(&[u8], _); 12] = [
        (b"a/lock", runs(&[(4, b'l')])),
        (b"a/untouched", runs(&[(10, 1)])),
        (b"a/log", runs(&log)),
        (b"a/tail", runs(&[(4100, 4), (16_380, 0)])),
        (b"a/short", runs(&[(8, 5), (4, 22)])),
        (b"a/queues/u/0", runs(&[(5, 23)])),
        (b"a/queues/v/0", runs(&[(5, 24), (8995, 0)])),
        (b"a/checkpoint", runs(&[(2, 25)])),
        (NOT_UTF_8, runs(&[(2, 9)])),
        (b"b/named", runs(&[(1, 26), (49, 10)])),
        (b"b/first", runs(&[(9, 12)])),
        (b"b/second", runs(&[(7, 11)])),
    ];
    files
        .map(|(name, bytes)| (OsStr::from_bytes(name).into(), bytes))
        .into()
}

/// Everything about a tree that a revert must restore.
#[derive(Clone, PartialEq)]
pub struct Snapshot(pub BTreeMap<PathBuf, Node>);

#[derive(Clone, PartialEq)]
pub enum Node {
    File(Attributes, Vec<Range<u64>>, Vec<u8>),
    Folder(Attributes),
    Link(PathBuf),
}

impl Snapshot {
    /// Reads everything below `root`, without following links.
    pub fn of(root: &Path) -> Self {
        let mut nodes = BTreeMap::new();
        for entry in WalkDir::new(root) {
            let entry = entry.unwrap();
            let path = entry.path();
            let meta = entry.metadata().unwrap();
            let node = if meta.is_symlink() {
                Node::Link(fs::read_link(path).unwrap())
            } else if meta.is_dir() {
                Node::Folder(Attributes::of(&meta))
            } else {
                let data = Input::open(path).unwrap().data_ranges(0..meta.len());
                Node::File(
                    Attributes::of(&meta),
                    data.unwrap(),
                    fs::read(path).unwrap(),
                )
            };
            nodes.insert(path.strip_prefix(root).unwrap().to_owned(), node);
        }
        Self(nodes)
    }

    pub fn files(&self) -> BTreeMap<PathBuf, Vec<u8>> {
        let file = |(path, node): (&PathBuf, &Node)| match node {
            Node::File(.., bytes) => Some((path.clone(), bytes.clone())),
            _ => None,
        };
        self.0.iter().filter_map(file).collect()
    }

    /// Forgets the times, which depend on when a repair ran, and the holes, which a copy may add.
    pub fn without_times_and_holes(mut self) -> Self {
        for node in self.0.values_mut() {
            match node {
                Node::File(attributes, data, _) => {
                    (*attributes, *data) = (attributes.without_time(), Vec::new())
                }
                Node::Folder(attributes) => *attributes = attributes.without_time(),
                Node::Link(_) => {}
            }
        }
        self
    }

    #[track_caller]
    pub fn assert_equals(&self, expected: &Self, context: &str) {
        let paths = self.0.keys().chain(expected.0.keys());
        let different: Vec<_> = paths
            .filter(|path| self.0.get(*path) != expected.0.get(*path))
            .collect();
        assert!(different.is_empty(), "{context}: {different:?} differ");
    }
}
