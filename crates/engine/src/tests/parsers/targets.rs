//! Feeds arbitrary bytes to each of storescope's own parsers. The fuzz targets and the seeded tests
//! in this folder share this file.
//!
//! No input may cause a panic, an endless loop or a huge allocation. A parser of several files gets
//! them as a plain tar, which has no checksum over its data.

#[cfg(test)]
use crate as storescope_engine;
use std::rc::Rc;
use storescope_bytes::store::archive::{self, Limits};
use storescope_bytes::store::{Store, StorePath};
use storescope_engine::Analysis;
use storescope_engine::input;
use storescope_engine::input::OpenedStore;
use storescope_model::broker::RecoveryOptions;
use storescope_rocksdb::write_ahead::WalRecoveryMode;
use storescope_rocksdb::{Database, OpenOptions};

/// A few bytes of a tar can claim a sparse file of any size, which is valid and only slow.
const MAX_STORE_BYTES: u64 = 8 << 20;

fn unpack(bytes: &[u8]) -> Option<Store> {
    let limits = Limits {
        held: MAX_STORE_BYTES,
        unpacked: MAX_STORE_BYTES,
    };
    let unpacked = archive::open("input", Rc::new(bytes.to_vec()), limits, &mut |_, _| {});
    let store = unpacked.ok()?.store;
    (store.bytes() <= MAX_STORE_BYTES).then_some(store)
}

/// Reading a file in two halves must give the same bytes as reading it at once.
pub fn archive(bytes: &[u8]) {
    for (path, file) in unpack(bytes).iter().flat_map(Store::files) {
        let mut whole = vec![1; file.size() as usize];
        let mut halves = vec![2; whole.len()];
        let (front, back) = halves.split_at_mut(whole.len() / 2);
        let back = file.read_exact_at(front.len() as u64, back);
        let front = file.read_exact_at(0, front);
        if file
            .read_exact_at(0, &mut whole)
            .and(front)
            .and(back)
            .is_ok()
        {
            assert!(whole == halves, "{path}");
        }
    }
}

pub fn rocksdb(bytes: &[u8]) {
    let Some(store) = unpack(bytes) else { return };
    for replay in [WalRecoveryMode::ToTheDamage, WalRecoveryMode::PastDamage] {
        let families = None;
        let database = Database::open(
            &store,
            &StorePath::new(""),
            OpenOptions { families, replay },
        );
        for (_, family) in database.iter().flat_map(Database::families) {
            let Ok(mut entries) = family.from(&[]) else {
                continue;
            };
            while let Ok(Some((key, _))) = entries.next_entry() {
                let _ = family.get(&key);
            }
        }
    }
}

pub fn fastjson(bytes: &[u8]) {
    analyse_files(&[
        ("config/consumerOffset.json", bytes),
        ("config/topics.json", bytes),
        ("commitlog/00000000000000000000", &[0; 4096]),
    ]);
}

pub fn properties(bytes: &[u8]) {
    storescope_bytes::decode::properties::properties(bytes);
}

pub fn rocketmq_log(bytes: &[u8]) {
    analyse_files(&[("commitlog/00000000000000000000", bytes), ("abort", &[])]);
}

pub fn kafka_log(bytes: &[u8]) {
    analyse_files(&[("orders-0/00000000000000000000.log", bytes)]);
}

pub fn capsule(bytes: &[u8]) {
    if let Some(files) = unpack(bytes) {
        analyse(&input::open(files).store);
    }
}

fn analyse_files(files: &[(&str, &[u8])]) {
    let mut store = Store::new("input");
    for (path, bytes) in files {
        store.insert(StorePath::new(path), Rc::new(bytes.to_vec()));
    }
    analyse(&store);
}

fn analyse(store: &Store) {
    let asked = RecoveryOptions::default();
    let opened = OpenedStore::new(store.clone(), Vec::new());
    let analysis = Analysis::new(opened, &asked, Default::default());
    let broker = input::model_for(store, &asked);
    if let Ok(started) = analysis.startup(&mut drop) {
        let _ = broker.check_integrity(store, &asked, &started.outcome, &mut drop);
    }
    let _ = analysis.losses(&mut drop, &mut drop);
    let _ = broker.dump_log_as_json(store, &asked, &mut drop);
}
