//! Packs each lesson in `lessons/*.toml` with its store, and packs the stores on which the page
//! compares RocketMQ with Kafka.
//!
//! The index of samples lists the lessons after the sample stores. The packed files are
//! not committed, because their stores are test cases that real brokers wrote.

use super::case_stores;
use super::sample_file::{self, SampleStore};
use crate::Result;
use serde::Deserialize;
use serde_json::{Value, json};
use std::{fs, path::Path};

#[derive(Deserialize)]
struct Lesson {
    /// The path of the test case that supplies the store, such as
    /// `rocketmq/4.9.3/crash-torn-tail-body`.
    case: String,
    at: Option<i64>,
    title: Title,
}

#[derive(Deserialize)]
struct Title {
    en: String,
    zh: String,
}

/// The test cases in which both brokers stored the same messages and had the same faults. Their
/// samples are named like `designs-torn-kafka`.
const DESIGN_CASES: [&str; 4] = [
    "rocketmq/4.9.3/designs-torn",
    "kafka/3.9.2/designs-torn",
    "rocketmq/4.9.3/designs-flipped",
    "kafka/3.9.2/designs-flipped",
];

/// Writes the lessons and the comparison stores into the samples folder of a built page, and adds
/// the lessons to its index.
pub fn write(root: &Path, samples: &Path) -> Result<()> {
    let index = samples.join("index.json");
    let mut rows: Vec<Value> = serde_json::from_slice(&fs::read(&index)?)?;
    let mut files: Vec<_> = fs::read_dir(root.join("lessons"))?
        .map(|entry| entry.map(|entry| entry.path()))
        .collect::<std::io::Result<_>>()?;
    files.retain(|path| {
        path.extension()
            .is_some_and(|extension| extension == "toml")
    });
    files.sort();
    for path in files {
        let text = fs::read_to_string(&path)?;
        let lesson: Lesson =
            toml::from_str(&text).map_err(|error| format!("{}: {error}", path.display()))?;
        let (release, mut store) = load_case_store(root, &lesson.case)?;
        store
            .files
            .insert("lesson.toml".to_owned(), text.into_bytes());
        let packed = sample_file::pack(&store)?;
        let id = path.file_stem().unwrap_or_default().to_string_lossy();
        fs::write(samples.join(format!("{id}.store")), &packed)?;
        rows.push(json!({
            "id": id,
            "release": release,
            "at": lesson.at,
            "files": store.files.len(),
            "bytes": sample_file::size(&store),
            "lesson": {"en": lesson.title.en, "zh": lesson.title.zh},
        }));
    }
    fs::write(index, serde_json::to_string(&rows)?)?;
    for path in DESIGN_CASES {
        let (release, store) = load_case_store(root, path)?;
        let family = release.split('-').next().unwrap_or_default();
        let name = path.rsplit('/').next().unwrap_or_default();
        let file = samples.join(format!("{name}-{family}.store"));
        fs::write(file, sample_file::pack(&store)?)?;
    }
    Ok(())
}

/// Loads the store of a test case, and returns it with the name of the release that wrote it.
fn load_case_store(root: &Path, path: &str) -> Result<(String, SampleStore)> {
    let mut parts = path.splitn(3, '/');
    let (Some(family), Some(release), Some(name)) = (parts.next(), parts.next(), parts.next())
    else {
        return Err(format!("there is no case {path}").into());
    };
    let store = match family {
        "kafka" => case_stores::kafka(root, release, name).map(without_absent_partitions),
        _ => case_stores::rocketmq(root, release, name),
    };
    let store = store.map_err(|error| format!("cannot read the case {path}: {error}"))?;
    Ok((format!("{family}-{release}"), store))
}

/// A Kafka case keeps only some partitions of a larger directory. This removes the others from its
/// checkpoints, so that a lesson does not open with a warning about them.
fn without_absent_partitions(mut store: SampleStore) -> SampleStore {
    let folders = store.files.keys().filter_map(|path| path.split_once('/'));
    let folders: Vec<String> = folders.map(|(folder, _)| folder.to_owned()).collect();
    let is_present = |entry: &&str| {
        let topic_and_partition: Vec<&str> = entry.split(' ').take(2).collect();
        folders.contains(&topic_and_partition.join("-"))
    };
    for (path, bytes) in &mut store.files {
        let text = String::from_utf8_lossy(bytes);
        if path.ends_with("-offset-checkpoint") && text.lines().count() > 2 {
            let entries = text.lines().skip(2).filter(is_present);
            let entries: Vec<String> = entries.map(|entry| format!("{entry}\n")).collect();
            *bytes = format!("0\n{}\n{}", entries.len(), entries.concat()).into_bytes();
        }
    }
    store
}
