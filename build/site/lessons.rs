//! The page's lessons: `lessons/*.toml`, each packed with the store that it is about, which a real broker left behind; and the stores on
//! which two designs are shown side by side.
//!
//! Lessons are in the list of samples behind the sample stores, in the order of their names. Nothing of it is kept: the stores are cases
//! of the tests.

use super::sample_file;
use crate::{
    Result,
    cases::{case, kafka_archive},
};
use case::Unpacked;
use serde::Deserialize;
use serde_json::{Value, json};
use std::{fs, path::Path};

#[derive(Deserialize)]
struct Lesson {
    /// `rocketmq/4.9.3/crash-torn-tail-body`
    case: String,
    at: Option<i64>,
    title: Title,
}

#[derive(Deserialize)]
struct Title {
    en: String,
    zh: String,
}

/// What two brokers left behind of the same orders after the same accidents. The page knows them as `designs-torn-kafka`.
const DESIGNS: [&str; 4] = [
    "rocketmq/4.9.3/designs-torn",
    "kafka/3.9.2/designs-torn",
    "rocketmq/4.9.3/designs-flipped",
    "kafka/3.9.2/designs-flipped",
];

/// Into the folder of samples of a built page.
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
        let (release, mut store) = store_of(root, &lesson.case)?;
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
    for path in DESIGNS {
        let (release, store) = store_of(root, path)?;
        let family = release.split('-').next().unwrap_or_default();
        let name = path.rsplit('/').next().unwrap_or_default();
        let file = samples.join(format!("{name}-{family}.store"));
        fs::write(file, sample_file::pack(&store)?)?;
    }
    Ok(())
}

/// A case by its path, with the release whose broker made it.
fn store_of(root: &Path, path: &str) -> Result<(String, Unpacked)> {
    let missing = || format!("there is no case {path}");
    let mut parts = path.splitn(3, '/');
    let (Some(family), Some(release), Some(name)) = (parts.next(), parts.next(), parts.next())
    else {
        return Err(missing().into());
    };
    let store = if family == "kafka" {
        let kept = kafka_archive::of_release(root, release);
        kept.into_iter()
            .find(|case| case.name == name)
            .ok_or_else(missing)?
            .unpacked
    } else {
        let folder = case::cases_folder(root).join(release).join(name);
        if !folder.exists() {
            return Err(missing().into());
        }
        case::store_in(&folder)
    };
    Ok((format!("{family}-{release}"), store))
}
