//! storescope reads the same keys and values as the real RocksDB, from intact and from damaged
//! databases.

#![allow(clippy::restriction, reason = "tests may panic")]

use recorded::case::{entries, unpack};
use recorded::{assert_none, parallel_map, root, store_of};
use serde_json::Value;
use sha2::{Digest, Sha256};
use std::path::{Path, PathBuf};
use storescope_bytes::decode::hex;
use storescope_bytes::store::StorePath;
use storescope_rocksdb::write_ahead::WalRecoveryMode;
use storescope_rocksdb::{ColumnFamily, Database, DatabaseError, OpenOptions};

/// `DATABASES=FOLDER` selects newly recorded databases.
fn folder() -> PathBuf {
    std::env::var_os("DATABASES").map_or_else(
        || root().join("tests/cases/rocketmq/rocksdb_files"),
        PathBuf::from,
    )
}

#[test]
fn every_key_and_value_is_what_the_real_rocksdb_finds() {
    let databases = entries(&folder());
    assert!(databases.len() >= 12);
    let found = parallel_map(&databases, |folder| difference(folder));
    let labels = databases.iter().map(|folder| folder.display().to_string());
    assert_none(labels, found);
}

fn difference(folder: &Path) -> Option<String> {
    let want: Value =
        serde_json::from_slice(&std::fs::read(folder.join("found.json")).unwrap()).unwrap();
    let store = store_of(unpack(&folder.join("database.tar.zst")));
    let known = want["known"].as_array().unwrap().iter();
    let known: Vec<&str> = known.map(|name| name.as_str().unwrap()).collect();
    let of_queues = want["queues"] == true;
    let how = OpenOptions {
        families: of_queues.then_some(&known),
        replay: match of_queues {
            true => WalRecoveryMode::ToTheDamage,
            false => WalRecoveryMode::PastDamage,
        },
    };
    let database = match Database::open(&store, &StorePath::new(""), how) {
        Ok(database) => database,
        Err(fault) if want["families"].is_null() => {
            return matches!(fault, DatabaseError::Unread(_)).then(|| format!("{fault:?}"));
        }
        Err(fault) => {
            return Some(format!(
                "does not open: {fault:?}; want {}",
                want["families"]
            ));
        }
    };
    if want["families"].is_null() {
        return Some(format!("opens, and should not: {}", want["refused"]));
    }
    let families = want["families"].as_object().unwrap();
    let names: Vec<&str> = database.families().map(|(name, _)| name).collect();
    if names != families.keys().map(String::as_str).collect::<Vec<_>>() {
        return Some(format!("{names:?}, want {families:?}"));
    }
    families.iter().find_map(|(name, want)| {
        let (count, sum, fault) = read(database.family(name).unwrap());
        let same = want[0] == count && want[1] == sum && want[2].is_null() == fault.is_none();
        (!same).then(|| format!("{name}: {count} {sum} {fault:?}, want {want}"))
    })
}

/// Returns the number of entries, a digest of them, and any error. It also looks up each entry by
/// its key.
fn read(family: &ColumnFamily) -> (u64, String, Option<DatabaseError>) {
    let (mut count, mut sum) = (0, Sha256::new());
    let mut read = || -> Result<(), DatabaseError> {
        let mut entries = family.from(&[])?;
        while let Some((key, value)) = entries.next_entry()? {
            for part in [&key, &value] {
                sum.update([part.len() as u8]);
                sum.update(part);
            }
            count += 1;
            assert_eq!(family.get(&key)?, Some(value));
        }
        Ok(())
    };
    let fault = read().err();
    (count, hex(&sum.finalize()), fault)
}
