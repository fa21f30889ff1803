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
