//! Whatever operation fails, the store can be completed or reverted exactly.

use super::super::Step;
use super::super::UndoFile;
use super::super::disk::Operation;
use super::faults::{Fault, FaultyDisk, Kind, MeddledDisk};
use super::fixture::{Fixture, Node, Snapshot, complete, path, repaired_files, revert};
use crate::marks::INTERRUPTED;
use rayon::prelude::*;
use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::rc::Rc;

fn healthy() -> FaultyDisk {
    FaultyDisk::default()
}

/// The result of an undisturbed repair and revert.
struct Reference {
    new_store: fn() -> Fixture,
    original: Snapshot,
    repaired: Snapshot,
    repair: FaultyDisk,
    revert: FaultyDisk,
}

fn reference(new_store: fn() -> Fixture) -> Reference {
    let store = new_store();
    let mut repairing = healthy();
    let mut reverting = healthy();
    let original = Snapshot::of(store.root());
    let undo = store.repair(&mut repairing).unwrap();
    let repaired = Snapshot::of(store.root());
    revert(&mut reverting, &store.location, &undo).unwrap();
    Snapshot::of(store.root()).assert_equals(&original, "reverted");
    Reference {
        new_store,
        original,
        repaired: repaired.without_times_and_holes(),
        repair: repairing,
        revert: reverting,
    }
}

/// Returns each operation number with each fault. Only a change of content can be lost without the
/// ones after it. A full disk does not stop the creation of a mark, which has tests of its own.
pub fn faults(disk: &FaultyDisk) -> Vec<(usize, Fault)> {
    assert!(disk.log.len() > 50);
    let of_operation = |(number, (path, kind)): (usize, &(PathBuf, Kind))| {
        let lost = (*kind == Kind::Content).then_some(Fault::LostWrite);
        let full = (!path.ends_with(INTERRUPTED)).then_some(Fault::NoSpace);
        [Some(Fault::Kill), full, lost]
            .into_iter()
            .flatten()
            .map(move |fault| (number, fault))
    };
    disk.log.iter().enumerate().flat_map(of_operation).collect()
}

/// Runs `interrupt` with each fault, and asserts that a revert restores the original store, both
/// directly and after the repair has been completed.
fn assert_recoverable(
    reference: &Reference,
    faults: &[(usize, Fault)],
    interrupt: impl Fn(&Fixture, &mut FaultyDisk) + Sync,
) {
    faults.par_iter().for_each(|&(number, fault)| {
        for completes in [true, false] {
            let context = format!("{fault:?} at {number}, completes: {completes}");
            let store = (reference.new_store)();
            interrupt(&store, &mut FaultyDisk::failing_at(number, fault));
            if !store.undo.exists() {
                assert_untouched_and_repairable(store, reference, &context);
                break;
            }
            let undo = store.undo_file();
            if completes {
                complete(&mut healthy(), &store.location, &undo).expect(&context);
                let repaired = Snapshot::of(store.root()).without_times_and_holes();
                repaired.assert_equals(&reference.repaired, &context);
            }
            revert(&mut healthy(), &store.location, &undo).expect(&context);
            Snapshot::of(store.root()).assert_equals(&reference.original, &context);
        }
    });
}

/// Before the undo file exists, a kill can leave only an empty lock file, as a killed broker does.
fn assert_untouched_and_repairable(mut store: Fixture, reference: &Reference, context: &str) {
    let mut found = Snapshot::of(store.root());
    let leftover = found.0.remove(Path::new("b/lock"));
    assert!(leftover.is_none_or(|node| matches!(node, Node::File(.., bytes) if bytes.is_empty())));
    found
        .0
        .insert("b".into(), reference.original.0[Path::new("b")].clone());
    found.assert_equals(&reference.original, context);

    store.analyse();
    store.repair(&mut healthy()).expect(context);
    let mut files = Snapshot::of(store.root()).files();
    files.remove(Path::new("b/lock"));
    assert!(files == reference.repaired.files(), "{context}");
    assert_eq!(
        fs::read_dir(store.undo.parent().unwrap()).unwrap().count(),
        2,
        "{context}"
    );
}

#[test]
fn an_interrupted_repair_can_be_completed_or_reverted() {
    let reference = reference(Fixture::new);
    assert!(reference.repaired.files() == repaired_files());
    assert_recoverable(&reference, &faults(&reference.repair), |store, disk| {
        let error = store.repair(disk).err().unwrap();
        if !error.is_store_changed {
            let mut files = Snapshot::of(store.root()).files();
            files.remove(Path::new("b/lock"));
            assert!(files == reference.original.files(), "{error}");
        }
    });
}

#[test]
fn an_interrupted_revert_can_be_completed_or_reverted() {
    let reference = reference(Fixture::new);
    assert_recoverable(&reference, &faults(&reference.revert), |store, disk| {
        let undo = store.repair(&mut healthy()).unwrap();
        revert(disk, &store.location, &undo).unwrap_err();
    });
}

#[test]
fn an_interrupted_move_of_a_folder_can_be_completed_or_reverted() {
    let reference = reference(|| {
        let mut store = Fixture::new();
        store.steps = vec![
            Step::Rename(path("a/queues/u/0"), path("a/moved/0")),
            Step::Delete(path("a/queues/u")),
        ];
        store
    });
    assert!(
        reference
            .repaired
            .files()
            .contains_key(Path::new("a/moved/0"))
    );
    let kills = Vec::from_iter((0..reference.repair.log.len()).map(|at| (at, Fault::Kill)));
    assert_recoverable(&reference, &kills, |store, disk| {
        assert!(store.repair(disk).is_err());
    });
}

#[test]
fn links_in_a_deleted_folder_are_replaced_without_touching_their_targets() {
    let reference = reference(Fixture::with_links_in_deleted_folder);
    let mut expected = repaired_files();
    expected.insert("a/queues/w".into(), vec![27]);
    expected.insert("elsewhere/0".into(), b"keep".to_vec());
    assert!(reference.repaired.files() == expected);
    let kills = |disk: &FaultyDisk| {
        let mut faults = faults(disk);
        faults.retain(|(_, fault)| *fault == Fault::Kill);
        faults
    };
    assert_recoverable(&reference, &kills(&reference.repair), |store, disk| {
        assert!(store.repair(disk).is_err());
    });
    assert_recoverable(&reference, &kills(&reference.revert), |store, disk| {
        let undo = store.repair(&mut healthy()).unwrap();
        revert(disk, &store.location, &undo).unwrap_err();
    });
}

/// After a failed sync, the page cache can hold bytes that never reach the disk.
#[test]
fn a_run_after_a_failed_sync_writes_again() {
    let reference = reference(Fixture::new);
    let is_sync_of_log =
        |(path, kind): &(PathBuf, _)| *kind == Kind::Sync && path.ends_with("a/log");
    let failing_sync = |disk: &FaultyDisk| {
        let number = disk.log.iter().position(is_sync_of_log).unwrap();
        FaultyDisk::failing_at(number, Fault::NoSpace)
    };
    let bytes_written_to_log = |disk: FaultyDisk| -> usize {
        let writes = disk.written_bytes.iter();
        let writes = writes.filter(|(path, _)| path.ends_with("a/log"));
        writes.map(|(_, bytes)| bytes).sum()
    };
    let (store, mut repairing, mut reverting) = (Fixture::new(), healthy(), healthy());
    assert!(store.repair(&mut failing_sync(&reference.repair)).is_err());
    let undo = store.undo_file();
    complete(&mut repairing, &store.location, &undo).unwrap();
    assert_eq!(bytes_written_to_log(repairing), 3 * 4096);
    revert(&mut failing_sync(&reference.revert), &store.location, &undo).unwrap_err();
    revert(&mut reverting, &store.location, &undo).unwrap();
    assert_eq!(bytes_written_to_log(reverting), 2 * 4096);
}

#[test]
fn a_file_outside_the_plan_that_disappears_during_the_repair_is_reported() {
    for name in ["a/untouched", "a/notes.txt"] {
        let store = Fixture::new();
        fs::write(store.root().join("a/notes.txt"), "mine").unwrap();
        let mut disk = MeddledDisk::new(|path: &Path, operation: &Operation<'_>| {
            if path.ends_with("a/log") && matches!(operation, Operation::Sync) {
                fs::remove_file(store.root().join(name)).unwrap();
            }
        });
        let error = store.repair(&mut disk).err().unwrap();
        assert!(error.is_store_changed);
        assert!(
            error.to_string().starts_with(&format!("{name} is missing")),
            "{error}"
        );
    }
}

#[test]
fn the_undo_file_is_synced_first_and_every_change_afterwards() {
    let (store, mut disk) = (Fixture::new(), healthy());
    store.write(&mut disk).unwrap();
    // The temporary lock file and the time of its folder need not survive a power failure.
    let lock = store.root().join("b/lock");
    let first = disk
        .log
        .iter()
        .position(|(path, _)| !path.starts_with(store.root()));
    let last = disk.log.iter().rposition(|(path, _)| *path == lock);
    let log = &disk.log[first.unwrap()..last.unwrap()];
    let (of_undo, of_store) = log.split_at(
        log.iter()
            .position(|(path, _)| path.starts_with(store.root()))
            .unwrap(),
    );

    let temporary = store.undo.with_added_extension("storescope-unfinished");
    let folder = store.undo.parent().unwrap().to_owned();
    let published = [
        (temporary.clone(), Kind::Sync),
        (temporary, Kind::Entry),
        (folder, Kind::Sync),
    ];
    assert!(of_undo.ends_with(&published), "{of_undo:?}");
    for (number, (path, kind)) in of_store.iter().enumerate() {
        let changed = if *kind == Kind::Entry {
            path.parent().unwrap()
        } else {
            path
        };
        let is_synced = of_store[number..].contains(&(changed.to_owned(), Kind::Sync));
        assert!(
            is_synced || !changed.is_dir() && *kind == Kind::Entry,
            "{path:?}"
        );
    }
}

#[test]
fn new_files_belong_to_the_owner_of_their_neighbours_and_changed_files_keep_their_time() {
    let store = Fixture::new();
    let before = Snapshot::of(store.root());
    store.repair(&mut healthy()).unwrap();
    let after = Snapshot::of(store.root());
    let attributes = |snapshot: &Snapshot, path: &str| match snapshot.0[Path::new(path)] {
        Node::File(attributes, ..) | Node::Folder(attributes) => attributes,
        Node::Link(_) => panic!("{path} is a link"),
    };
    assert_eq!(attributes(&after, "a/log"), attributes(&before, "a/log"));
    for (new, like) in [
        ("a/checkpoint", "a/log"),
        ("a/queues/v/0", "a/log"),
        ("a/queues/v", "a"),
    ] {
        assert_eq!(
            attributes(&after, new).without_time(),
            attributes(&before, like).without_time()
        );
    }
    assert!(matches!(after.0[Path::new("b/index")], Node::Link(_)));
}

#[test]
fn repairing_one_page_of_a_huge_file_writes_one_page() {
    let (mut store, mut disk) = (Fixture::new(), healthy());
    let file = File::create(store.root().join("a/huge")).unwrap();
    file.set_len(20 << 30).unwrap();
    file.write_all_at(&[1; 1 << 16], 10 << 30).unwrap();
    store.analyse();
    store.steps = vec![Step::Write(
        path("a/huge"),
        (10 << 30) + 8192,
        vec![2; 4096].into(),
    )];
    store.repair(&mut disk).unwrap();
    disk.written_bytes
        .retain(|(path, _)| path.starts_with(store.root()));
    assert_eq!(disk.written_bytes, [(store.root().join("a/huge"), 4096)]);
    assert!(store.undo.metadata().unwrap().len() < 32 << 10);
}

#[test]
fn an_undo_file_of_version_1_can_be_applied_and_reverted() {
    let recorded = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cases/cli/undo/version-1.zip");
    let store = Fixture::new();
    let (original, undo) = (
        Snapshot::of(store.root()),
        Rc::new(UndoFile::open(&recorded).unwrap()),
    );
    complete(&mut healthy(), &store.location, &undo).unwrap();
    assert!(Snapshot::of(store.root()).files() == repaired_files());
    revert(&mut healthy(), &store.location, &undo).unwrap();
    Snapshot::of(store.root()).assert_equals(&original, "reverted");
}
