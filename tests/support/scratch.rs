//! A store unpacked into a temporary folder, and the command line run on it.

use serde_json::Value;
use std::fs::{self, File};
use std::io::{BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use storescope_bytes::store::{DiskUsage, Store, disk};
use storescope_engine::Analysis;
use storescope_model::broker::RecoveryOptions;
use tempfile::TempDir;
use walkdir::WalkDir;

/// The stores were written shortly before this time, so retention does not apply to them.
pub const STARTUP_TIME: &str = "2026-12-25T23:30Z";

pub fn cases() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cases")
}

/// Runs storescope on a store or a capsule. `call` is the command and its flags, separated by
/// spaces. The startup time and the disk usage are fixed unless `options` gives them.
pub fn run(call: &str, path: &Path, options: &[String]) -> Output {
    let has_time = options.iter().any(|option| option == "--at");
    let mut words = call.split(' ');
    // The copy of an archive is a directory, whose disk is measured too.
    let makes_copy = call.contains("--copy") || options.iter().any(|option| option == "--copy");
    let usage = match makes_copy {
        true => &fixtures::disk::USAGE_OPTION,
        false => fixtures::disk::usage_option(path),
    };
    let output = Command::new(env!("CARGO_BIN_EXE_storescope"))
        .env_remove("COLUMNS")
        .args(words.next())
        .arg(path)
        .args(usage)
        .args(["--at", STARTUP_TIME].iter().filter(|_| !has_time))
        .args(options)
        .args(words)
        .output()
        .unwrap();
    let highest = if call.starts_with("guard") { 4 } else { 3 };
    assert!(
        output.status.code().is_some_and(|it| it <= highest),
        "{output:?}"
    );
    output
}

/// Replaces the measured usage of a store's disk with the one that [`run`] states.
pub fn with_fixed_disk_usage(mut files: Store) -> Store {
    const BYTES_PER_PERCENT: u64 = 10 << 30;
    let used = u64::from(fixtures::disk::USAGE_PERCENT) * BYTES_PER_PERCENT;
    let free = 100 * BYTES_PER_PERCENT - used;
    files.set_disk_usage(Some(DiskUsage { used, free }));
    files
}

/// Lists a directory for the library, with a fixed disk usage.
pub fn list(folder: &Path) -> Store {
    with_fixed_disk_usage(disk::open(folder, &mut drop).unwrap())
}

pub fn stdout(output: &Output) -> &str {
    std::str::from_utf8(&output.stdout).unwrap()
}

pub fn json_lines(output: &Output) -> Vec<Value> {
    let lines = stdout(output).lines();
    lines
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}

pub struct Scratch {
    /// Holds the store, and whatever a test writes beside it.
    pub folder: TempDir,
    pub store: PathBuf,
    pub options: Vec<String>,
}

impl Scratch {
    /// Unpacks `tests/cases/NAME.tar.zst` or `.tar.gz`. Sparse files stay sparse.
    pub fn unpack(name: &str) -> Self {
        let open = |ending| File::open(cases().join(format!("{name}.tar.{ending}")));
        let tar: Box<dyn Read> = match open("zst") {
            Ok(file) => {
                Box::new(ruzstd::decoding::StreamingDecoder::new(BufReader::new(file)).unwrap())
            }
            Err(_) => Box::new(flate2::read::GzDecoder::new(open("gz").unwrap())),
        };
        let folder = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
        let store = folder.path().canonicalize().unwrap().join("store");
        fs::create_dir(&store).unwrap();
        tar::Archive::new(tar).unpack(&store).unwrap();
        // This library puts the sparse files of a PAX archive into such folders, without an error.
        let is_misplaced = |name: &str| name.starts_with("GNUSparseFile.");
        let mut entries = WalkDir::new(&store).into_iter().flatten();
        assert!(
            !entries.any(|entry| is_misplaced(&entry.file_name().to_string_lossy())),
            "pack {name} with `tar --format=gnu --sparse`"
        );
        Self {
            folder,
            store,
            options: Vec::new(),
        }
    }

    /// Removes most of the preallocated space from Kafka's indexes, as if `segment.index.bytes`
    /// were lower. A repair script would otherwise hash 20 MiB of zeros for each partition.
    pub fn shorten_indexes(&self) {
        /// This is a multiple of both entry sizes.
        const BYTES: u64 = 96 << 10;
        for entry in WalkDir::new(&self.store).into_iter().map(Result::unwrap) {
            let (path, metadata) = (entry.path(), entry.metadata().unwrap());
            let extension = path.extension().unwrap_or_default();
            if (extension == "index" || extension == "timeindex") && metadata.len() > BYTES {
                let mut file = File::options().read(true).write(true).open(path).unwrap();
                let mut kept = vec![0; BYTES as usize];
                file.read_exact(&mut kept).unwrap();
                assert!(kept.ends_with(&[0; 4096]), "{path:?} has too many entries");
                file.set_len(BYTES).unwrap();
                file.set_modified(metadata.modified().unwrap()).unwrap();
            }
        }
    }

    /// Adds options to every call.
    pub fn with(mut self, options: &str) -> Self {
        self.options.extend(options.split(' ').map(str::to_owned));
        self
    }

    /// Opens the store in the library, with default options and a fixed disk usage.
    pub fn open(&self) -> Analysis {
        let options = RecoveryOptions {
            disk_usage: Some(fixtures::disk::USAGE_PERCENT),
            ..RecoveryOptions::default()
        };
        Analysis::open(&self.store, &options).unwrap()
    }

    pub fn run(&self, call: &str) -> Output {
        run(call, &self.store, &self.options)
    }
}
