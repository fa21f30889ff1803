//! Of the damaged files in `config/`, the same are loaded as by the real broker.

use super::support::goldens::put_config;
use super::support::{assert_none, parallel_map};
use crate::consumer_offsets::tables::ConfigTables;
use crate::release::Release;
use crate::startup::metadata::config;
use recorded::goldens::{OFFSET_RELEASES, rocketmq_offsets};
use serde_json::Value;
use std::collections::BTreeMap;
use storescope_bytes::store::{Store, StorePath};

#[test]
fn the_same_damaged_config_file_is_loaded_as_by_the_real_broker() {
    let goldens = rocketmq_offsets("configs");
    let are_fresh = std::env::var_os("POSITIONS").is_some();
    assert!(are_fresh || goldens.len() >= 300 * OFFSET_RELEASES.len());
    let found = parallel_map(&goldens, |(release, golden)| {
        let release = Release::parse(release).unwrap();
        let mut store = Store::new("store");
        put_config(&mut store, &golden["files"]);
        let loaded = config::load(&store, release.known).unwrap();
        let ours: Vec<Value> = loaded
            .iter()
            .map(|file| {
                let path = StorePath::new(&format!("config/{}", file.name));
                serde_json::json!({
                    "file": file.name,
                    "load": !file.refused,
                    "taken": file.taken.as_ref().map(StorePath::name),
                    "left": store.get(&path).is_some() && !file.deleted,
                })
            })
            .collect();
        if golden["loads"] != Value::Array(ours.clone()) {
            return Some(format!("{ours:?}\n    {}", golden["loads"]));
        }
        let tables = ConfigTables::of(&loaded, &release);
        let mut positions: BTreeMap<String, BTreeMap<String, i64>> = BTreeMap::new();
        for ((group, topic), queues) in &tables.positions {
            let queues = queues.iter().map(|(id, offset)| (id.to_string(), *offset));
            positions.insert(format!("{topic}@{group}"), queues.collect());
        }
        let positions = serde_json::to_value(positions).unwrap();
        (golden["offsets"] != positions).then(|| format!("{positions}\n    {}", golden["offsets"]))
    });
    let labels = goldens.iter().map(|(release, golden)| {
        format!("{release} seed {}: {}", golden["seed"], golden["damage"])
    });
    assert_none(labels, found);
}
