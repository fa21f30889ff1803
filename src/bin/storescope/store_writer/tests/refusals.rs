//! A repair or a revert that is not safe changes nothing.

use super::super::changes::Extent;
use super::super::{RelativePath, Result, UndoFile};
use super::faults::{Fault, FaultyDisk};
use super::fixture::{Fixture, Snapshot, complete, force_revert, path, revert};
use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::rc::Rc;

#[track_caller]
pub fn assert_refused<T>(
    store: &Fixture,
    words: &str,
    run: impl FnOnce(&mut FaultyDisk) -> Result<T>,
) {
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
    fs::write(store.root().join("a/short"), [5; 11]).unwrap();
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
fn a_refusal_after_an_interruption_says_not_to_start_the_broker() {
    let store = Fixture::new();
    let undo = store.repair(&mut FaultyDisk::default()).unwrap();
    revert(
        &mut FaultyDisk::failing_at(12, Fault::Kill),
        &store.location,
        &undo,
    )
    .unwrap_err();
    let backup = store.undo.with_file_name("backup");
    fs::hard_link(store.root().join("a/log"), backup).unwrap();
    assert_refused(&store, "an earlier run has stopped midway", |disk| {
        complete(disk, &store.location, &undo)
    });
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
        ("a/lock has another modification time", |path| {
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
        assert_refused(&store, words, |disk| revert(disk, &store.location, &undo));
    }
}

#[test]
fn files_that_no_broker_reads_block_nothing() {
    let mut store = Fixture::new();
    let write = |store: &Fixture, name: &str| fs::write(store.root().join(name), name).unwrap();
    write(&store, "a/old.txt");
    store.analyse();
    write(&store, "a/during.txt");
    let undo = store.repair(&mut FaultyDisk::default()).unwrap();
    fs::remove_file(store.root().join("a/old.txt")).unwrap();
    fs::create_dir(store.root().join("b/new")).unwrap();
    write(&store, "b/new/after.txt");
    complete(&mut FaultyDisk::default(), &store.location, &undo).unwrap();
    // A file in a folder that the repair created would have to be deleted.
    write(&store, "a/queues/v/mine.txt");
    assert_refused(
        &store,
        "mine.txt is in a folder that must be removed",
        |disk| revert(disk, &store.location, &undo),
    );
    fs::remove_file(store.root().join("a/queues/v/mine.txt")).unwrap();
    revert(&mut FaultyDisk::default(), &store.location, &undo).unwrap();
    assert!(store.root().join("b/new/after.txt").exists());
}

#[test]
fn a_forced_revert_accepts_only_new_times_of_other_files() {
    let store = Fixture::new();
    let expected = Snapshot::of(store.root()).files();
    let undo = store.repair(&mut FaultyDisk::default()).unwrap();
    let untouched = store.root().join("a/untouched");
    let content = fs::read(&untouched).unwrap();
    for other_content in [vec![b'?'; content.len()], content.repeat(2)] {
        fs::write(&untouched, other_content).unwrap();
        assert_refused(&store, "a broker seems to have started", |disk| {
            force_revert(disk, &store.location, &undo)
        });
    }
    fs::write(&untouched, content).unwrap();
    assert_refused(&store, "--force", |disk| {
        revert(disk, &store.location, &undo)
    });
    let other = force_revert(&mut FaultyDisk::default(), &store.location, &undo).unwrap();
    assert!(other.unwrap().to_string().starts_with("a/untouched"));
    assert!(Snapshot::of(store.root()).files() == expected);
    overwrite(&store.root().join("a/log"), 4095);
    assert_refused(&store, "a/log has changed", |disk| {
        force_revert(disk, &store.location, &undo)
    });
}

#[test]
fn a_revert_that_lacks_the_space_does_not_begin() {
    const PEBIBYTE: u64 = 1 << 50;
    let store = Fixture::new();
    let mut undo = store.repair(&mut FaultyDisk::default()).unwrap();
    let files = Rc::get_mut(&mut undo)
        .unwrap()
        .manifest
        .changes
        .files
        .iter_mut();
    let mut originals = files.filter_map(|file| file.states.original.as_mut());
    let deleted = originals
        .find(|file| file.path == path("a/queues/t/0"))
        .unwrap();
    deleted.length = PEBIBYTE;
    deleted.extents = vec![Extent {
        range: 0..PEBIBYTE,
        saved: None,
    }];
    assert_refused(&store, "are needed", |disk| {
        revert(disk, &store.location, &undo)
    });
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
    assert_refused(&store, "Use the release that wrote", |_| {
        UndoFile::open(&store.undo)
    });
}

#[test]
fn no_path_leads_out_of_the_store() {
    for text in ["../x", "a/../../x", "/etc/x", "%2e%2e/x", "a%2f..%2f..%2fx"] {
        assert!(RelativePath::try_from(text.to_owned()).is_err(), "{text}");
    }
}
