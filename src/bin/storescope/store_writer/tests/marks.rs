//! A store is marked from before its first change until its verification, also on a full disk.

use super::super::disk::{Disk, HostDisk, Operation};
use super::super::{Error, Step, mark};
use super::faults::{FaultyDisk, MeddledDisk};
use super::fixture::{Fixture, Snapshot, complete, path, repaired_files, revert};
use super::refusals::assert_refused;
use crate::marks::INTERRUPTED;
use std::path::Path;
use std::{fs, io};

#[test]
fn both_directories_are_marked_whenever_a_file_differs() {
    let store = Fixture::new();
    let original = Snapshot::of(store.root()).files();
    let mut changed_states = 0;
    let mut disk = MeddledDisk::new(|_: &Path, _: &Operation<'_>| {
        let mut files = Snapshot::of(store.root()).files();
        files.remove(Path::new("b/lock"));
        let marks = ["a", "b"].map(|folder| files.remove(&Path::new(folder).join(INTERRUPTED)));
        if files != original {
            changed_states += 1;
            assert!(marks.iter().all(Option::is_some));
        }
    });
    store.write(&mut disk).unwrap();
    assert!(changed_states > 50);
}

#[test]
fn a_failed_verification_keeps_the_mark_and_says_how_to_remove_it() {
    let store = Fixture::new();
    let written = store.write(&mut FaultyDisk::default()).unwrap();
    let error = written
        .verify(Err(Error::other("it loses more")))
        .err()
        .unwrap();
    assert!(error.is_store_changed && mark::find(&store.location).is_some());
    for folder in ["a", "b"] {
        let name = format!("{folder}/{INTERRUPTED}");
        assert!(error.to_string().contains(&name), "{error}");
    }
    revert(&mut FaultyDisk::default(), &store.location, &written.undo).unwrap();
    assert!(mark::find(&store.location).is_none());
}

/// The undo file of a reverted repair still fits a store whose files have kept their times.
#[test]
fn only_its_own_undo_file_gets_past_a_mark() {
    let mut store = Fixture::new();
    let earlier = store.repair(&mut FaultyDisk::default()).unwrap();
    revert(&mut FaultyDisk::default(), &store.location, &earlier).unwrap();
    store.undo.set_file_name("second.zip");
    store.steps = vec![Step::Write(path("a/untouched"), 0, vec![9].into())];
    store.write(&mut FaultyDisk::default()).unwrap();
    assert_refused(&store, "second.zip", |disk| {
        revert(disk, &store.location, &earlier)
    });

    let moved = store.undo.with_file_name("moved").join("second.zip");
    fs::create_dir(moved.parent().unwrap()).unwrap();
    fs::rename(&store.undo, &moved).unwrap();
    assert_refused(&store, "is gone", |disk| store.repair(disk));
    store.undo = moved;
    complete(
        &mut FaultyDisk::default(),
        &store.location,
        &store.undo_file(),
    )
    .unwrap();
    assert!(mark::find(&store.location).is_none());
}

/// A disk on which no mark gets content until a file has been deleted.
struct FullDisk {
    host: HostDisk,
    /// False for XFS, which needs free blocks for a new inode too.
    takes_empty_files: bool,
    deletions: usize,
    deletions_before_mark: Option<usize>,
}

impl Disk for FullDisk {
    fn admit_as(&mut self, path: &Path, real_path: &Path) {
        self.host.admit_as(path, real_path);
    }

    fn perform(&mut self, path: &Path, operation: Operation<'_>) -> io::Result<()> {
        match operation {
            Operation::CreateFileFor(_, content) if path.ends_with(INTERRUPTED) => {
                if self.deletions == 0 && !(content.is_empty() && self.takes_empty_files) {
                    return Err(io::ErrorKind::StorageFull.into());
                }
                self.deletions_before_mark.get_or_insert(self.deletions);
            }
            Operation::RemoveFile => self.deletions += 1,
            _ => {}
        }
        self.host.perform(path, operation)
    }
}

#[test]
fn a_full_disk_is_marked_as_early_as_it_allows() {
    for takes_empty_files in [true, false] {
        let mut store = Fixture::new();
        let mut disk = FullDisk {
            host: HostDisk::default(),
            takes_empty_files,
            deletions: 0,
            deletions_before_mark: None,
        };
        let undo = store.write(&mut disk).unwrap().undo;
        assert_eq!(
            disk.deletions_before_mark,
            Some((!takes_empty_files).into())
        );
        store.undo.set_file_name("another.zip");
        assert_refused(&store, "has not finished", |disk| store.repair(disk));
        complete(&mut FaultyDisk::default(), &store.location, &undo).unwrap();
        assert!(Snapshot::of(store.root()).files() == repaired_files());
    }
}
