//! Compares with the real broker which `meta.properties` and `bootstrap.checkpoint` files let a
//! KRaft node start.

use super::support::{assert_none, parallel_map};
use crate::Kafka;
use crate::open::bootstrap;
use crate::open::ids::{LogDirMeta, find_meta_properties_error, finding};
use recorded::goldens::kafka_identities;
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::{RecoveryOptions, StoreDetector};
use storescope_model::edit::HexBytes;

#[test]
fn a_broker_starts_with_the_ids_that_the_real_one_starts_with() {
    let goldens = kafka_identities("ids");
    assert!(goldens.len() >= 600);
    let found = parallel_map(&goldens, |(_, golden)| {
        let texts = golden["texts"].as_array().unwrap().iter();
        let texts: Vec<Option<Vec<u8>>> = texts
            .map(|text| Some(text.as_str()?.bytes().collect()))
            .collect();
        let dirs = texts.iter().enumerate().map(|(no, text)| LogDirMeta {
            bytes: text.as_deref(),
            has_metadata_log: golden["elsewhere"] == no,
        });
        let dirs: Vec<LogDirMeta<'_>> = dirs.collect();
        let node = golden["node"]
            .as_i64()
            .and_then(|node| node.try_into().ok());
        let wrong = find_meta_properties_error(&dirs, node);
        (wrong.is_none() != (golden["starts"] == true))
            .then(|| format!("{wrong:?}, the real one: {}", golden["why"]))
    });
    let labels = goldens
        .iter()
        .map(|(release, golden)| format!("{release} {}", golden["texts"]));
    assert_none(labels, found);
}

/// When several log directories are opened together, a mismatch is reported whichever of them is
/// wrong.
#[test]
fn mismatched_ids_are_reported_for_directories_that_are_opened_together() {
    let mut goldens = kafka_identities("ids");
    goldens.retain(|(_, golden)| golden["elsewhere"] == -1);
    let found = parallel_map(&goldens, |(_, golden)| {
        let mut dropped = Store::new("dropped");
        let mut put = |path: String, text: &str| {
            dropped.insert(StorePath::new(&path), Rc::new(text.as_bytes().to_vec()));
        };
        put("0/__cluster_metadata-0/quorum-state".to_owned(), "");
        for (no, text) in golden["texts"].as_array().unwrap().iter().enumerate() {
            put(format!("{no}/recovery-point-offset-checkpoint"), "");
            if let Some(text) = text.as_str() {
                put(format!("{no}/meta.properties"), text);
            }
        }
        let mut asked = RecoveryOptions::default();
        asked
            .settings
            .insert("node.id".to_owned(), golden["node"].to_string());
        let (store, mut told) = Kafka.open_store(&dropped, &StorePath::new("0"), &asked);
        told.retain(|told| told.id != "k-hidden-files-missing");
        told.extend(finding(&store, &asked));
        (told.is_empty() != (golden["starts"] == true)).then(|| {
            format!(
                "{:?}, the real one: {}",
                told.first().map(|told| &told.id),
                golden["why"]
            )
        })
    });
    assert_none(
        goldens
            .iter()
            .map(|(_, golden)| golden["texts"].to_string()),
        found,
    );
}

/// The highest `metadata.version` level that each version accepts, if it checks the level.
const NEWEST: [(&str, i64); 2] = [("3.9.2", 23), ("4.4.0", i64::MAX)];

#[test]
fn a_broker_starts_with_the_bootstrap_file_that_the_real_one_starts_with() {
    let goldens = kafka_identities("bootstraps");
    assert!(goldens.len() >= 120);
    let found = parallel_map(&goldens, |(release, golden)| {
        let HexBytes(file) = HexBytes::read(golden["file"].as_str().unwrap()).unwrap();
        let (_, newest) = NEWEST.iter().find(|(known, _)| known == release).unwrap();
        let wrong = bootstrap::find_bootstrap_error(&file, *newest).unwrap();
        (wrong.is_none() != (golden["starts"] == true))
            .then(|| format!("{wrong:?}, the real one: {}", golden["why"]))
    });
    let labels = goldens
        .iter()
        .map(|(release, golden)| format!("{release} {}", golden["seed"]));
    assert_none(labels, found);
}
