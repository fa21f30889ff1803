//! Reads the goldens that have a line of JSON for each case.

use crate::case::gunzip;
use crate::root;
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};

/// Returns the folder that an environment variable names, or else the recorded one.
pub fn goldens_folder(variable: &str, recorded: &str) -> PathBuf {
    let folder = std::env::var_os(variable).map(PathBuf::from);
    folder.unwrap_or_else(|| root().join("tests/cases").join(recorded))
}

pub fn read_goldens(folder: &Path, releases: &[&'static str]) -> Vec<(&'static str, Value)> {
    let mut all = Vec::new();
    for release in releases {
        let lines = gunzip(&folder.join(format!("{release}.jsonl.gz")));
        for line in String::from_utf8(lines).unwrap().lines() {
            all.push((*release, serde_json::from_str(line).unwrap()));
        }
    }
    all
}

/// Adds the files of `config/`. The golden encodes each byte as one character.
pub fn put_config(store: &mut Store, files: &Value) {
    for (name, text) in files.as_object().unwrap() {
        let bytes: Vec<u8> = text
            .as_str()
            .unwrap()
            .chars()
            .map(|letter| letter as u8)
            .collect();
        store.insert(StorePath::new(&format!("config/{name}")), Rc::new(bytes));
    }
}

/// `IDS=FOLDER` selects newly recorded goldens: `FOLDER/ids-3.9.2.jsonl` and
/// `FOLDER/bootstraps-3.9.2.jsonl`.
pub fn kafka_identities(of: &str) -> Vec<(&'static str, Value)> {
    let folder = goldens_folder("IDS", "kafka");
    let read = |release: &'static str| {
        let text = std::fs::read_to_string(folder.join(format!("{of}-{release}.jsonl"))).unwrap();
        let lines = text
            .lines()
            .map(|line| (release, serde_json::from_str(line).unwrap()));
        lines.collect::<Vec<_>>()
    };
    ["3.9.2", "4.4.0"].into_iter().flat_map(read).collect()
}

/// The versions for which [`rocketmq_offsets`] are recorded.
pub const OFFSET_RELEASES: [&str; 5] = ["4.9.3", "4.9.8", "5.1.4", "5.3.3", "5.5.1"];

/// `POSITIONS=FOLDER` selects newly recorded goldens, such as `FOLDER/configs/4.9.3.jsonl.gz`.
pub fn rocketmq_offsets(kind: &str) -> Vec<(&'static str, Value)> {
    let folder = goldens_folder("POSITIONS", "rocketmq/consumer_offsets");
    read_goldens(&folder.join(kind), &OFFSET_RELEASES)
}
