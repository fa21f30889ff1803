//! A repair or a revert that is not safe changes nothing.

use super::super::in_place::revert;
use super::super::{RelativePath, Result, UndoFile};
use super::faults::FaultyDisk;
use super::fixture::{Fixture, Snapshot};
use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::Path;

#[track_caller]
fn assert_refused<T>(store: &Fixture, words: &str, run: impl FnOnce(&mut FaultyDisk) -> Result<T>) {
    let before = Snapshot::of(store.root());
    let error = run(&mut FaultyDisk::default()).err().unwrap();
    assert!(error.to_string().contains(words), "{error}");
    assert!(!error.is_store_changed);
    Snapshot::of(store.root()).assert_equals(&before, words);
}

/// Changes one byte, and hides that in the file's time.
fn overwrite(path: &Path, offset: u64) {
    let file = File::options().write(true).open(path).unwrap();
    let time = file.metadata().unwrap().modified().unwrap();
    file.write_all_at(&[99], offset).unwrap();
    file.set_modified(time).unwrap();
}

#[test]
fn a_store_that_changed_during_the_analysis_is_not_repaired() {
    let store = Fixture::new();
    fs::write(store.root().join("a/short"), [5; 10]).unwrap();
    assert_refused(&store, "a/short has changed", |disk| store.repair(disk));
    assert!(!store.undo.exists());
}

#[test]
fn a_file_with_a_hard_link_is_not_changed() {
    let store = Fixture::new();
    fs::hard_link(
        store.root().join("a/log"),
        store.undo.with_file_name("backup"),
    )
    .unwrap();
    assert_refused(&store, "hard link", |disk| store.repair(disk));
}

#[test]
fn a_file_that_appears_at_the_undo_path_is_not_replaced() {
    let store = Fixture::new();
    fs::write(&store.undo, "notes").unwrap();
    assert_refused(&store, "exists", |disk| store.repair(disk));
    assert_eq!(fs::read(&store.undo).unwrap(), b"notes");
}

#[test]
fn a_store_that_a_broker_has_changed_is_not_reverted() {
    type Change = fn(&Path);
    let changes: [(&str, Change); 8] = [
        ("a/lock has changed", |path| {
            fs::write(path, "lock").unwrap()
        }),
        ("a/abort is new", |path| fs::write(path, "").unwrap()),
        ("a/untouched is missing", |path| {
            fs::remove_file(path).unwrap()
        }),
        ("a/log is missing", |path| fs::remove_file(path).unwrap()),
        ("a/log has changed", |path| overwrite(path, 30_000)),
        ("a/tail has changed", |path| overwrite(path, 4100)),
        ("a/short has changed", |path| overwrite(path, 12)),
        ("b/misnamed and b/named both exist", |path| {
            fs::write(path, "").unwrap()
        }),
    ];
    for (words, change) in changes {
        let store = Fixture::new();
        let undo = store.repair(&mut FaultyDisk::default()).unwrap();
        change(&store.root().join(words.split(' ').next().unwrap()));
        assert_refused(&store, words, |disk| revert(disk, store.root(), &undo));
    }
}

#[test]
fn damage_anywhere_in_the_content_of_an_undo_file_is_detected() {
    let store = Fixture::new();
    store.repair(&mut FaultyDisk::default()).unwrap();
    let bytes = fs::read(&store.undo).unwrap();
    // These are in the manifest, in the original bytes, in the repaired bytes and in the discarded
    // log data.
    let contents: [&[u8]; 4] = [b"sharedLength", &[7; 30], &[20; 12], &[2; 200]];
    for content in contents {
        let mut damaged = bytes.clone();
        damaged[memchr::memmem::rfind(&bytes, content).unwrap()] ^= 1;
        fs::write(&store.undo, damaged).unwrap();
        assert_refused(&store, "not an intact undo file", |_| {
            UndoFile::open(&store.undo)
        });
    }
    fs::write(&store.undo, &bytes[..bytes.len() - 1]).unwrap();
    assert_refused(&store, "not an intact undo file", |_| {
        UndoFile::open(&store.undo)
    });
}

#[test]
fn a_later_version_of_the_format_is_not_guessed_at() {
    let store = Fixture::new();
    let mut zip = rawzip::ZipArchiveWriter::new(File::create(&store.undo).unwrap());
    let manifest = br#"{"format": "storescope-undo", "version": 2}"#;
    super::super::undo_file::add_entry(&mut zip, "undo.json", |out| out.write_all(manifest))
        .unwrap();
    zip.finish().unwrap();
    assert_refused(&store, "use the release that wrote", |_| {
        UndoFile::open(&store.undo)
    });
}

#[test]
fn no_path_leads_out_of_the_store() {
    for text in ["../x", "a/../../x", "/etc/x", "%2e%2e/x", "a%2f..%2f..%2fx"] {
        assert!(RelativePath::try_from(text.to_owned()).is_err(), "{text}");
    }
}
