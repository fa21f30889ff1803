//! A repair leaves no lock file of its own, and a kill leaves none with the wrong owner.

use super::super::attributes::Attributes;
use super::super::disk::Operation;
use super::super::lock::LockedStore;
use super::faults::{Fault, FaultyDisk, MeddledDisk};
use super::fixture::Fixture;
use std::fs;

#[test]
fn a_temporary_lock_is_removed_if_the_folder_time_cannot_be_restored() {
    let store = Fixture::new();
    let mut disk = FaultyDisk::failing_at(1, Fault::NoSpace);
    let error = LockedStore::lock(&mut disk, &store.location)
        .err()
        .unwrap()
        .to_string();
    assert!(error.contains("b: No space"), "{error}");
    assert!(!store.root().join("b/lock").exists());
}

#[test]
fn a_temporary_lock_has_the_owner_of_the_brokers_files_at_every_moment() {
    let store = Fixture::new();
    for number in 0..9 {
        fs::write(store.root().join(format!("b/{number}.txt")), "").unwrap();
    }
    let attributes = |name: &str| {
        let meta = fs::metadata(store.root().join(name)).ok()?;
        Some(Attributes::of(&meta).without_time())
    };
    let mut seen = Vec::new();
    let mut disk = MeddledDisk::new(|_: &_, _: &Operation<'_>| seen.extend(attributes("b/lock")));
    store.repair(&mut disk).unwrap();
    seen.dedup();
    assert_eq!(seen, [attributes("a/lock").unwrap()]);
}
