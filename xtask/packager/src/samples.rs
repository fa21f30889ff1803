//! `cargo xtask samples`: generates the page's sample stores from test cases that real brokers
//! wrote.
//!
//! A sample is one file (see `crates/site/src/assembly/sample_file.rs`). `index.json` lists them.

use crate::{
    Result,
    cases::{case, kafka_archive},
    site::sample_file::{SampleStore, pack, size},
    workspace,
};
use case::{Case, StoreFiles};
use serde_json::json;
use std::fs;

/// The id and test case of each RocketMQ sample, in the order in which the page lists them.
const SAMPLES: [(&str, &str); 9] = [
    ("torn-tail", "crash-torn-tail-body"),
    ("flipped-byte", "crash-crc-first-file-rescan"),
    ("queues-behind", "crash-lag"),
    ("hole-in-the-middle", "crash-middle-file-missing"),
    ("start-that-hangs", "clean-middle-file-missing-queues-lost"),
    ("index-lost", "crash-intact"),
    ("queues-ahead", "crash-cq-ahead"),
    ("refused", "crash-last-file-empty"),
    ("clean-stop", "clean-shutdown"),
];

const RELEASE: &str = "4.9.3";

/// The id and test case of each Kafka sample.
const KAFKA_SAMPLES: [(&str, &str); 4] = [
    ("kafka-torn-tail", "torn-tail"),
    ("kafka-clean-damaged", "clean-corrupt-tail"),
    ("kafka-index-lost", "clean-index-deleted"),
    ("kafka-partitions", "own-short-batch"),
];

const KAFKA_RELEASE: &str = "3.9.2";

/// A real broker's store and its id on the page.
struct Sample {
    id: &'static str,
    case: &'static str,
    /// The broker and its version, such as `rocketmq-4.9.3`.
    release: String,
    store: SampleStore,
}

fn sample_store(StoreFiles { files, dirs }: StoreFiles) -> SampleStore {
    SampleStore { files, dirs }
}

fn all() -> Vec<Sample> {
    let folder = case::cases_folder(workspace::root()).join(RELEASE);
    let rocketmq = SAMPLES.map(|(id, case)| Sample {
        id,
        case,
        release: format!("rocketmq-{RELEASE}"),
        store: sample_store(Case::open(&folder.join(case)).store()),
    });
    let mut kept = kafka_archive::of_release(workspace::root(), KAFKA_RELEASE);
    let kafka = KAFKA_SAMPLES.map(|(id, case)| {
        let at = kept.iter().position(|kept| kept.name == case);
        let kept = at.map(|at| kept.swap_remove(at)).unwrap_or_default();
        Sample {
            id,
            case,
            release: format!("kafka-{KAFKA_RELEASE}"),
            store: sample_store(kept.unpacked),
        }
    });
    rocketmq.into_iter().chain(kafka).collect()
}

/// Writes the samples and their index into `static/samples/`.
pub fn make() -> Result<()> {
    let folder = workspace::root().join("static/samples");
    let mut index = Vec::new();
    for sample in all() {
        let Sample {
            id,
            case,
            release,
            store,
        } = sample;
        let bytes = pack(&store)?;
        fs::write(folder.join(format!("{id}.store")), &bytes)?;
        println!(
            "{id}: {case}, {} files, {} bytes",
            store.files.len(),
            bytes.len()
        );
        index.push(json!({
            "id": id,
            "release": release,
            "files": store.files.len(),
            "bytes": size(&store),
        }));
    }
    fs::write(
        folder.join("index.json"),
        serde_json::to_string_pretty(&index)? + "\n",
    )?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_samples_are_up_to_date() -> Result<()> {
        for sample in all() {
            let id = sample.id;
            let kept = fs::read(workspace::root().join(format!("static/samples/{id}.store")))?;
            assert!(
                kept == pack(&sample.store)?,
                "{id} is out of date: run `cargo xtask samples`"
            );
        }
        Ok(())
    }
}
