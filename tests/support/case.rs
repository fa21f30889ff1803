//! Reads RocketMQ test cases. A case is a store, the damage done to it, and a golden: the state in
//! which the real broker left it. This file does not use the library, so that `xtask` can include
//! it.

use serde_json::Value;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The settings in a golden that affect recovery.
const SETTINGS: [&str; 23] = [
    "mappedFileSizeCommitLog",
    "mappedFileSizeConsumeQueue",
    "mappedFileSizeForEntryIndex",
    "compactionMappedFileSize",
    "compactionCqMappedFileSize",
    "maxHashSlotNum",
    "maxIndexNum",
    "messageIndexEnable",
    "messageIndexSafe",
    "checkCRCOnRecover",
    "duplicationEnable",
    "messageDelayLevel",
    "enabledAppendPropCRC",
    "forceVerifyPropCRC",
    "checkCommitLogOffsetOnRecover",
    "commitLogRecoverMaxNum",
    "storeType",
    "enableConsumeQueueExt",
    "mappedFileSizeConsumeQueueExt",
    "rocksdbCQDoubleWriteEnable",
    "combineCQPreferCQType",
    "combineCQMaxExtraSearchCommitLogFiles",
    "enableControllerMode",
];

/// A RocketMQ test case on disk.
#[derive(Clone)]
pub struct Case {
    /// The broker's version, such as `4.9.3`.
    pub release: String,
    /// The scenario, such as `crash-torn-tail-body`.
    pub name: String,
    /// What the real broker did.
    pub golden: Arc<Value>,
    pub folder: PathBuf,
}

/// A store in an alternative layout, with the real broker's result for it.
pub struct LayoutCase {
    pub about: Value,
    pub store: StoreFiles,
}

/// The files of a store in memory. Directories are listed too, because an empty one affects
/// recovery.
#[derive(Clone, Default)]
pub struct StoreFiles {
    pub files: BTreeMap<String, Vec<u8>>,
    pub dirs: Vec<String>,
}

/// Returns the directory of the RocketMQ cases, given the repository root.
pub fn cases_folder(root: &Path) -> PathBuf {
    root.join("tests/cases/rocketmq")
}

/// Returns every case in `folder/RELEASE/NAME`, sorted by name.
pub fn all(folder: &Path) -> Vec<Case> {
    let mut cases = Vec::new();
    for release in entries(folder) {
        cases.extend(of_release(&release));
    }
    assert!(!cases.is_empty(), "no case in {}", folder.display());
    cases
}

/// Returns every case in one version's directory.
pub fn of_release(folder: &Path) -> Vec<Case> {
    entries(folder)
        .iter()
        .map(|case| Case::open(case))
        .collect()
}

/// Lists a directory in name order.
pub fn entries(folder: &Path) -> Vec<PathBuf> {
    let listing =
        fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut entries: Vec<PathBuf> = listing
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.is_dir())
        .collect();
    entries.sort();
    entries
}

impl Case {
    /// Reads the case in a directory.
    pub fn open(folder: &Path) -> Self {
        let golden: Value =
            serde_json::from_slice(&gunzip(&folder.join("golden.json.gz"))).unwrap();
        Self {
            release: golden["version"].as_str().unwrap().to_owned(),
            name: folder.file_name().unwrap().to_string_lossy().into_owned(),
            golden: Arc::new(golden),
            folder: folder.to_owned(),
        }
    }

    /// Returns the version and the name, such as `4.9.3/crash-torn-tail-body`.
    pub fn label(&self) -> String {
        format!("{}/{}", self.release, self.name)
    }

    /// Returns the settings that the real broker ran with.
    pub fn settings(&self) -> BTreeMap<String, String> {
        settings_of(&self.golden["geometry"])
    }

    /// Returns true if the real broker's `load()` returned true.
    pub fn starts(&self) -> bool {
        self.golden["load"]["result"] == true
    }

    /// Returns true if the harness ran out of heap, so that the golden says nothing about the
    /// broker.
    pub fn is_excused(&self) -> bool {
        self.golden["load"]["exception"]
            .as_str()
            .is_some_and(|text| text.contains("Java heap space"))
    }

    /// Returns `case.json`, which describes the damage and its purpose.
    pub fn about(&self) -> Value {
        serde_json::from_slice(&fs::read(self.folder.join("case.json")).unwrap()).unwrap()
    }

    /// Returns the store before startup. Several cases may share one store under different
    /// settings.
    pub fn store(&self) -> StoreFiles {
        store_in(&self.folder)
    }

    /// Reads the store of one alternative layout from `tests/cases/rocketmq-forms`.
    pub fn form(root: &Path, kind: &str) -> LayoutCase {
        let folder = root.join("tests/cases/rocketmq-forms").join(kind);
        let about = fs::read(folder.join("case.json")).unwrap();
        LayoutCase {
            about: serde_json::from_slice(&about).unwrap(),
            store: unpack(&folder.join("store.tar.zst")),
        }
    }

    /// Returns every message as the real decoder reads it, if the case has a dump.
    pub fn dump(&self) -> Option<Vec<Value>> {
        let path = self.folder.join("dump.jsonl.gz");
        path.exists().then(|| {
            let lines = gunzip(&path);
            let lines = String::from_utf8(lines).unwrap();
            lines
                .lines()
                .map(|line| serde_json::from_str(line).unwrap())
                .collect()
        })
    }
}

impl LayoutCase {
    /// Returns the file sizes and other settings that the real broker ran with.
    pub fn settings(&self) -> BTreeMap<String, String> {
        let mut settings = settings_of(&self.about["geometry"]);
        for (key, value) in self.about["settings"].as_object().unwrap() {
            settings.insert(key.clone(), value.to_string());
        }
        settings
    }
}

/// Reads the store of the case in `folder` without its golden, which the Cargo package does not
/// contain.
pub fn store_in(folder: &Path) -> StoreFiles {
    let about: Value =
        serde_json::from_slice(&fs::read(folder.join("case.json")).unwrap()).unwrap();
    let folder = match about["storeOf"].as_str() {
        Some(other) => folder.with_file_name(other),
        None => folder.to_owned(),
    };
    unpack(&folder.join("store.tar.zst"))
}

/// Extracts the settings that affect recovery from a golden's `geometry`.
pub fn settings_of(geometry: &Value) -> BTreeMap<String, String> {
    let given = |key: &str| match geometry.get(key)? {
        Value::String(text) => Some(text.clone()),
        other => Some(other.to_string()),
    };
    SETTINGS
        .iter()
        .filter_map(|key| Some(((*key).to_owned(), given(key)?)))
        .collect()
}

/// Reads a gzipped file.
pub fn gunzip(path: &Path) -> Vec<u8> {
    let file = File::open(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let mut bytes = Vec::new();
    flate2::read::GzDecoder::new(file)
        .read_to_end(&mut bytes)
        .unwrap();
    bytes
}

/// Reads a `.tar.zst` archive into memory.
pub fn unpack(path: &Path) -> StoreFiles {
    let file = File::open(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let plain = ruzstd::decoding::StreamingDecoder::new(file).unwrap();
    let mut store = StoreFiles::default();
    for entry in tar::Archive::new(plain).entries().unwrap() {
        let mut entry = entry.unwrap();
        let path = entry.path().unwrap().to_string_lossy().into_owned();
        let path = path
            .trim_start_matches("./")
            .trim_end_matches('/')
            .to_owned();
        if entry.header().entry_type().is_dir() {
            if !path.is_empty() && path != "." {
                store.dirs.push(path);
            }
        } else {
            let mut bytes = Vec::new();
            entry.read_to_end(&mut bytes).unwrap();
            store.files.insert(path, bytes);
        }
    }
    store
}

impl StoreFiles {
    /// Writes the store into a directory.
    pub fn write_to(&self, folder: &Path) {
        for dir in &self.dirs {
            fs::create_dir_all(folder.join(dir)).unwrap();
        }
        for (path, bytes) in &self.files {
            let path = folder.join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, bytes).unwrap();
        }
    }
}
