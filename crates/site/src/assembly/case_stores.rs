//! Reads the stores of the recorded cases that the site offers as lessons.
//!
//! The tests have their own readers, which also load the real brokers' results. Those are in
//! another package, and a packaged `build.rs` cannot use it.

use super::sample_file::SampleStore;
use crate::Result;
use serde_json::Value;
use std::fs::{self, File};
use std::io::Read;
use std::path::Path;

/// Reads the store of a RocketMQ case, which may be that of another case.
pub fn rocketmq(root: &Path, release: &str, name: &str) -> Result<SampleStore> {
    let cases = root.join("tests/cases/rocketmq").join(release);
    let about: Value = serde_json::from_slice(&fs::read(cases.join(name).join("case.json"))?)?;
    let owner = about["storeOf"].as_str().unwrap_or(name);
    unpack(&cases.join(owner).join("store.tar.zst"), "")
}

/// Reads the store of a Kafka case. One archive holds all cases of a version.
pub fn kafka(root: &Path, release: &str, name: &str) -> Result<SampleStore> {
    let archive = root.join(format!("tests/cases/kafka/{release}.tar.zst"));
    unpack(&archive, &format!("{release}/{name}/store/"))
}

/// Reads the entries of a `.tar.zst` archive whose paths begin with `prefix`.
fn unpack(archive: &Path, prefix: &str) -> Result<SampleStore> {
    let tar = ruzstd::decoding::StreamingDecoder::new(File::open(archive)?)?;
    let mut store = SampleStore::default();
    for entry in tar::Archive::new(tar).entries()? {
        let mut entry = entry?;
        let path = entry.path()?.to_string_lossy().into_owned();
        let path = path.trim_start_matches("./").trim_end_matches('/');
        match path.strip_prefix(prefix) {
            None | Some("" | ".") => {}
            Some(path) if entry.header().entry_type().is_dir() => store.dirs.push(path.to_owned()),
            Some(path) => {
                entry.read_to_end(store.files.entry(path.to_owned()).or_default())?;
            }
        }
    }
    if store.files.is_empty() {
        return Err(format!("{} has no such store", archive.display()).into());
    }
    Ok(store)
}
