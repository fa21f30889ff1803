//! The samples that real brokers wrote with default settings. Each is the archive of a test case,
//! which the page opens like any archive.

use super::sample_file::{self, SampleStore};
use crate::Result;
use serde_json::{Value, json};
use std::{fs, io, path::Path};

/// The id, the archive in `tests/cases/incidents`, and the broker version of each sample.
const SAMPLES: [(&str, &str, &str); 2] = [
    (
        "default-rocketmq",
        "rocketmq-5.3.3-page-zeroed.tar.zst",
        "rocketmq-5.3.3",
    ),
    ("default-kafka", "kafka-page-zeroed.tar.zst", "kafka-4.1.1"),
];

/// Writes the samples into the folder of a built page, and puts them first in its index.
pub fn write(root: &Path, samples: &Path) -> Result<()> {
    let mut rows = Vec::new();
    for (id, name, release) in SAMPLES {
        let archive = fs::read(root.join("tests/cases/incidents").join(name))?;
        rows.push(json!({ "id": id, "release": release, "bytes": unpacked_bytes(&archive)?, "default_settings": true }));
        let store = SampleStore {
            files: [(name.to_owned(), archive)].into(),
            dirs: Vec::new(),
        };
        fs::write(
            samples.join(format!("{id}.store")),
            sample_file::pack(&store)?,
        )?;
    }
    let index = samples.join("index.json");
    rows.extend(serde_json::from_slice::<Vec<Value>>(&fs::read(&index)?)?);
    fs::write(index, serde_json::to_string(&rows)?)?;
    Ok(())
}

fn unpacked_bytes(archive: &[u8]) -> Result<u64> {
    let mut tar = tar::Archive::new(ruzstd::decoding::StreamingDecoder::new(archive)?);
    let sizes = tar.entries()?.map(|entry| Ok(entry?.size()));
    Ok(sizes.sum::<io::Result<u64>>()?)
}
