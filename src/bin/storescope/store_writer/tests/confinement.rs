//! Neither a plan, an undo file nor a link makes a repair write outside the store.

use super::super::changes::{FileChange, FileState, States};
use super::super::disk::Operation;
use super::super::undo_file::add_entry;
use super::super::undo_fit::links;
use super::super::{Result, Step, UndoFile};
use super::faults::{FaultyDisk, MeddledDisk};
use super::fixture::{Fixture, Snapshot, force_revert, path, revert};
use super::refusals::assert_refused;
use std::fs::{self, File};
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::rc::Rc;

/// Creates a folder beside the directories, with a file that no broker reads.
fn elsewhere(store: &Fixture) -> PathBuf {
    let folder = store.root().join("elsewhere");
    fs::create_dir(&folder).unwrap();
    fs::write(folder.join("notes.txt"), "keep").unwrap();
    folder
}

/// Makes a revert create an empty file, or a link.
fn add_deleted_file(undo: &mut Rc<UndoFile>, name: &str, link: Option<&str>) {
    let original = FileState {
        path: path(name),
        length: 0,
        attributes: Default::default(),
        link: link.map(str::to_owned),
        extents: Vec::new(),
    };
    Rc::get_mut(undo)
        .unwrap()
        .manifest
        .changes
        .files
        .push(FileChange {
            states: States {
                original: Some(original),
                repaired: None,
            },
            shared_length: 0,
            patches: Vec::new(),
            shared_checksum: 0,
        });
}

/// Writes an undo file with the edited manifest of `undo`, and opens it.
fn reopened(store: &Fixture, undo: &UndoFile) -> Result<UndoFile> {
    let path = store.undo.with_file_name("edited.zip");
    let mut zip = rawzip::ZipArchiveWriter::new(File::create(&path).unwrap());
    let manifest = serde_json::to_vec(&undo.manifest).unwrap();
    add_entry(&mut zip, "undo.json", |out| out.write_all(&manifest)).unwrap();
    for name in ["plan.json", "original.bin", "repaired.bin"] {
        add_entry(&mut zip, name, |out| out.write_all(&[1; 1 << 16])).unwrap();
    }
    zip.finish().unwrap();
    UndoFile::open(&path)
}

#[test]
fn an_undo_file_reaches_neither_beside_the_named_folders_nor_through_a_foreign_link() {
    for (name, words) in [
        ("elsewhere/new", "leads out of the folders"),
        ("a/logs/new.txt", "logs is a symbolic link"),
    ] {
        let store = Fixture::new();
        symlink(elsewhere(&store), store.root().join("a/logs")).unwrap();
        let mut undo = store.repair(&mut FaultyDisk::default()).unwrap();
        add_deleted_file(&mut undo, name, None);
        assert_refused(&store, words, |disk| {
            force_revert(disk, &store.location, &undo)
        });
    }
}

#[test]
fn an_undo_file_cannot_write_through_a_link_that_it_creates() {
    let store = Fixture::new();
    let folder = elsewhere(&store);
    let before = Snapshot::of(&folder);
    let mut undo = store.repair(&mut FaultyDisk::default()).unwrap();
    add_deleted_file(&mut undo, "a/link", Some("../elsewhere"));
    assert!(reopened(&store, &undo).is_ok());
    add_deleted_file(&mut undo, "a/link/new", None);
    assert_refused(&store, "below its own links", |_| reopened(&store, &undo));
    // The disk would refuse the write too, even in a second run that finds the link in place.
    for _run in 0..2 {
        revert(&mut FaultyDisk::default(), &store.location, &undo).unwrap_err();
        Snapshot::of(&folder).assert_equals(&before, "elsewhere");
    }
}

#[test]
fn a_link_that_appears_during_the_repair_is_not_followed() {
    let store = Fixture::new();
    let notes = elsewhere(&store).join("notes.txt");
    let mut disk = MeddledDisk::new(|path: &Path, _: &Operation<'_>| {
        if path.ends_with("a/short") && !path.is_symlink() {
            fs::remove_file(path).unwrap();
            symlink(&notes, path).unwrap();
        }
    });
    assert!(store.repair(&mut disk).is_err());
    assert_eq!(fs::read(&notes).unwrap(), b"keep");
}

#[test]
fn a_linked_file_is_named_and_repaired_where_it_is_even_if_it_is_renamed() {
    let mut store = Fixture::new();
    let (link, target) = (store.root().join("b/misnamed"), elsewhere(&store).join("0"));
    fs::rename(&link, &target).unwrap();
    symlink(&target, &link).unwrap();
    store.analyse();
    let original = Snapshot::of(store.root());
    let undo = store.repair(&mut FaultyDisk::default()).unwrap();
    assert_eq!(fs::read(&target).unwrap()[..2], [26, 10]);
    let named = links(&store.location, &undo).unwrap();
    assert!(named.iter().any(|link| link.target == target), "{named:?}");
    revert(&mut FaultyDisk::default(), &store.location, &undo).unwrap();
    Snapshot::of(store.root()).assert_equals(&original, "reverted");
}

#[test]
fn a_deleted_link_that_is_no_data_folder_keeps_its_target() {
    let mut store = Fixture::new();
    let folder = elsewhere(&store);
    symlink(&folder, store.root().join("a/backup")).unwrap();
    store.steps = vec![Step::Delete(path("a/backup"))];
    store.repair(&mut FaultyDisk::default()).unwrap();
    assert!(!store.root().join("a/backup").is_symlink() && folder.join("notes.txt").exists());
}

#[test]
fn a_linked_folder_that_holds_other_parts_of_the_store_is_not_emptied() {
    let mut store = Fixture::new();
    symlink("other-disk/0", store.root().join("b/log")).unwrap();
    store.analyse();
    store.steps = vec![Step::Delete(path("b/index"))];
    assert_refused(&store, "also holds", |disk| store.repair(disk));
}
