//! The samples that complete brokers wrote for real clients. Each is the archive of a test case,
//! which the page opens like any archive.

use super::sample_file::{self, SampleStore};
use crate::Result;
use serde_json::{Value, json};
use std::{fs, io, path::Path};

/// The id, the archive in `tests/cases`, the broker version and the first view of each sample.
const SAMPLES: [(&str, &str, &str, &str); 3] = [
    (
        "default-rocketmq",
        "incidents/rocketmq-5.3.3-page-zeroed.tar.zst",
        "rocketmq-5.3.3",
        "result",
    ),
    (
        "default-kafka",
        "incidents/kafka-page-zeroed.tar.zst",
        "kafka-4.1.1",
        "result",
    ),
    (
        "aged-rocketmq",
        "advice/history/rocketmq-abandoned-group.tar.zst",
        "rocketmq-5.5.1",
        "recovery",
    ),
];

/// Writes the samples into the folder of a built page, and puts them first in its index.
pub fn write(root: &Path, samples: &Path) -> Result<()> {
    let mut rows = Vec::new();
    for (id, path, release, view) in SAMPLES {
        let archive = fs::read(root.join("tests/cases").join(path))?;
        let name = path.rsplit_once('/').map_or(path, |(_, name)| name);
        rows.push(json!({ "id": id, "release": release, "bytes": unpacked_bytes(&archive)?, "default_settings": true, "view": view }));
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
