//! Tests that the files of a RocketMQ store find their places under any name, and that the
//! inventory lists them.

use crate::input;
use crate::operations;
use analysed::case::StoreFiles;
use analysed::{case, case_of, recovery_options, store_of};
use std::collections::BTreeMap;
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_view::browse::inventory::{Inventory, KindState};

const LOG: &str = "commitlog/00000000000000000000";

fn input<'f>(files: impl IntoIterator<Item = (String, &'f Vec<u8>)>) -> Store {
    let mut store = Store::new("loose");
    for (name, bytes) in files {
        store.insert(StorePath::new(&name), Rc::new(bytes.clone()));
    }
    store
}

/// Returns the files of a store. Index files are listed by their order, because one that has lost
/// its name gets another.
fn contents(store: &Store) -> BTreeMap<String, Vec<u8>> {
    let mut indexes = 0..;
    let files = store.files().map(|(path, file)| {
        let mut bytes = vec![0; file.size() as usize];
        file.read_exact_at(0, &mut bytes).unwrap();
        match path.as_str().starts_with("index/") {
            true => (format!("index/{}", indexes.next().unwrap()), bytes),
            false => (path.to_string(), bytes),
        }
    });
    files.collect()
}

/// Returns the files that hold data, of the kinds that their contents identify.
fn written_files(mut store: StoreFiles) -> StoreFiles {
    let kinds = ["commitlog/", "consumequeue/", "index/", "checkpoint"];
    store.files.retain(|path, bytes| {
        kinds.iter().any(|kind| path.starts_with(kind))
            && bytes.iter().take(40).any(|byte| *byte != 0)
    });
    store
}

#[test]
fn every_file_is_recognised_by_its_contents_alone() {
    for (release, name) in [("4.9.3", "crash-intact"), ("5.5.0", "clean-shutdown")] {
        let files = written_files(case_of(release, name).store());
        let renamed = (files.files.values().rev().enumerate())
            .map(|(number, bytes)| (format!("attachment-{number}.bin"), bytes));
        let found = contents(&input::open(input(renamed)).store);
        let expected = contents(&store_of(files.clone()));
        assert_eq!(
            Vec::from_iter(found.keys()),
            Vec::from_iter(expected.keys()),
            "{release}"
        );
        assert!(found == expected, "{release}");
    }
}

#[test]
fn download_names_are_recognised_beside_the_folders_of_a_store() {
    let files = written_files(case("crash-intact").store()).files;
    let (log, others): (Vec<_>, Vec<_>) = files
        .iter()
        .partition(|(path, _)| path.starts_with("commitlog/"));
    let empty = Vec::new();
    let downloads = (1..).zip(&others).map(|(number, (path, bytes))| {
        let name = path.rsplit('/').next().unwrap();
        (format!("{name} ({number})"), *bytes)
    });
    let all = (log.iter().map(|(path, bytes)| ((*path).clone(), *bytes)))
        .chain(downloads)
        .chain(["abort (1)", "consumerOffset (2).json"].map(|name| (name.to_owned(), &empty)));
    let store = input::open(input(all)).store;
    let added = ["abort", "config/consumerOffset.json"];
    for path in files.keys().map(String::as_str).chain(added) {
        assert!(store.get(&StorePath::new(path)).is_some(), "{path}");
    }
    assert_eq!(store.len(), files.len() + added.len());
}

#[test]
fn the_brokers_own_directory_is_not_rearranged() {
    let mut files = case("crash-intact").store();
    files.files.insert("lock".to_owned(), b"lock".to_vec());
    for name in ["abort", "checkpoint"] {
        let bytes = files.files.remove(name).unwrap();
        files.files.insert(format!("{name}.old"), bytes);
    }
    let store = store_of(files);
    assert!(contents(&input::open(store.clone()).store) == contents(&store));
}

#[test]
fn a_log_file_and_a_queue_file_are_recognised_after_damage_to_their_front() {
    let mut files = written_files(case("crash-intact").store()).files;
    let is_long_queue = |(path, bytes): &(&String, &Vec<u8>)| {
        path.starts_with("consumequeue/") && bytes[60..80] != [0; 20]
    };
    let queue = files.iter().find(is_long_queue).unwrap().0.clone();
    files.get_mut(LOG).unwrap()[..512].fill(0);
    files.get_mut(&queue).unwrap()[..32].fill(0);
    let kept = |path: &String| path.starts_with("commitlog/") || *path == queue;
    let renamed = (files.iter().filter(|(path, _)| kept(path)).enumerate())
        .map(|(number, (_, bytes))| (format!("file{number}"), bytes));
    let found = contents(&input::open(input(renamed)).store);
    assert!(found.get(LOG) == files.get(LOG));
    assert!(found.get(&queue) == files.get(&queue), "{:?}", found.keys());
}

fn states(inventory: &Inventory, state: KindState) -> Vec<&'static str> {
    let kinds = inventory.kinds.iter().filter(|kind| kind.state == state);
    kinds.map(|kind| kind.id).collect()
}

#[test]
fn the_inventory_lists_what_is_provided_missing_and_not_recognised() {
    let case = case("crash-intact");
    let files = written_files(case.store()).files;
    let (_, queue) = files
        .iter()
        .find(|(path, _)| path.starts_with("consumequeue/"))
        .unwrap();
    let notes = b"These are my notes.\n".to_vec();
    let named = |name: &str, bytes| (name.to_owned(), bytes);

    let early = input::open(input([named("a", queue), named("b", &files["checkpoint"])]));
    let inventory = Inventory::without_log(&early.findings).unwrap();
    assert_eq!(states(&inventory, KindState::Provided), ["checkpoint"]);
    assert_eq!(states(&inventory, KindState::Unplaced), ["consumeQueue"]);
    let nothing = input::open(input([named("notes", &notes)]));
    assert_eq!(Inventory::without_log(&nothing.findings), None);

    let later = input::open(input([named("a", &files[LOG]), named("notes", &notes)]));
    let outcome = operations::recover(&later.store, &recovery_options(&case), false, &mut drop);
    let inventory = Inventory::of(&outcome.unwrap().outcome);
    assert!(inventory.is_partial);
    assert_eq!(states(&inventory, KindState::Provided), ["commitLog"]);
    assert_eq!(states(&inventory, KindState::Missing).len(), 5);
    assert_eq!(inventory.unrecognised, [StorePath::new("notes")]);
}

#[test]
fn folders_are_recognised_under_the_names_that_people_and_browsers_give_them() {
    let whole = written_files(case("crash-intact").store());
    for names in [
        ["CommitLog", "ConsumeQueue", "IndexFile"],
        ["commitlog (1)", "consumequeue (1)", "index (1)"],
    ] {
        let renamed = whole.files.iter().map(|(path, bytes)| {
            let usual = ["commitlog", "consumequeue", "index"];
            let names = usual.into_iter().zip(names);
            let rename = |path: String, (usual, name)| path.replacen(usual, name, 1);
            (names.fold(path.clone(), rename), bytes)
        });
        let analysis = crate::Analysis::from_files(input(renamed), &Default::default(), &mut drop);
        assert!(contents(analysis.unwrap().store()) == contents(&store_of(whole.clone())));
    }
}
