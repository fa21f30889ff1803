//! Reads Kafka's test cases. Each version has one archive of
//! `RELEASE/NAME/{store/, golden.json, dump.jsonl}`. The golden is the real log loader's result,
//! and the dump is what Kafka's classes read. This file does not use the library, so that `xtask`
//! and the browser tests can include it.

use super::case::StoreFiles;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

/// A Kafka test case in memory.
#[derive(Clone, Default)]
pub struct Case {
    pub release: String,
    pub name: String,
    pub golden: Value,
    dump: String,
    pub unpacked: StoreFiles,
}

impl Case {
    /// Returns the lines of the dump that Kafka's own classes made of the store.
    pub fn dump(&self) -> Vec<Value> {
        let lines = self.dump.lines();
        lines
            .map(|line| serde_json::from_str(line).unwrap())
            .collect()
    }
}

/// Returns the cases of a version in name order, given the repository root.
pub fn of_release(root: &Path, release: &str) -> Vec<Case> {
    in_archive(&archive_of(root, release), release)
}

fn archive_of(root: &Path, release: &str) -> PathBuf {
    root.join(format!("tests/cases/kafka/{release}.tar.zst"))
}

/// Returns the cases in an archive. The golden's file name varies with the subject of the archive.
pub fn in_archive(path: &Path, release: &str) -> Vec<Case> {
    read_matching_cases(path, release, |_| true)
}

fn read_matching_cases(path: &Path, release: &str, wanted: impl Fn(&str) -> bool) -> Vec<Case> {
    let mut cases: BTreeMap<String, Case> = BTreeMap::new();
    for (path, bytes) in entries(path) {
        let mut parts = path.splitn(3, '/').skip(1);
        let (Some(name), Some(rest)) = (parts.next(), parts.next()) else {
            continue;
        };
        if !wanted(name) {
            continue;
        }
        let case = cases.entry(name.to_owned()).or_insert_with(|| Case {
            release: release.to_owned(),
            name: name.to_owned(),
            ..Case::default()
        });
        match (rest, bytes) {
            (
                "golden.json" | "positions.json" | "retention.json" | "image.json" | "forced.json",
                Some(bytes),
            ) => case.golden = serde_json::from_slice(&bytes).unwrap(),
            ("dump.jsonl", Some(bytes)) => case.dump = String::from_utf8(bytes).unwrap(),
            (inside, bytes) => match (inside.strip_prefix("store/"), bytes) {
                (Some(path), Some(bytes)) => {
                    case.unpacked.files.insert(path.to_owned(), bytes);
                }
                (Some(path), None) => case.unpacked.dirs.push(path.to_owned()),
                _ => {}
            },
        }
    }
    cases.into_values().collect()
}

/// Returns the real loader's log output by version and case, formatted as a `server.log`.
pub fn server_logs(root: &Path) -> BTreeMap<(String, String), String> {
    let logs = entries(&root.join("tests/cases/kafka/server-logs.tar.zst"));
    let mut by_case = BTreeMap::new();
    for (path, bytes) in logs {
        let (release, name) = path.split_once('/').unwrap();
        let name = name.strip_suffix("/server.log").unwrap();
        let text = String::from_utf8(bytes.unwrap()).unwrap();
        let laid_out = text.lines().map(format_log_line).collect();
        by_case.insert((release.to_owned(), name.to_owned()), laid_out);
    }
    by_case
}

/// Formats a recorded line, which begins with its level and class and has no times or directory.
fn format_log_line(line: &str) -> String {
    let (head, says) = line.split_once(": ").unwrap();
    let (level, class) = head.split_once(' ').unwrap();
    // Some classes write a space before the time unit.
    let is_close =
        class.starts_with("UnifiedLog") || class == "LogManager" && !says.starts_with("Logs");
    let says = says
        .replace("DIR", "/var/lib/kafka")
        .replace("=T", "=1785542400000")
        .replace("T ms", if is_close { "5ms" } else { "5 ms" });
    // An exception follows its message on separate lines.
    let (says, thrown) = match says.split_once(" | ") {
        Some((says, thrown)) => (says, format!("{thrown}\n")),
        None => (says.as_str(), String::new()),
    };
    format!("[2026-08-01 00:00:00,000] {level} {says} (kafka.log.{class})\n{thrown}")
}

/// Returns one case by version and name.
pub fn named(root: &Path, release: &str, name: &str) -> Case {
    let mut cases = read_matching_cases(&archive_of(root, release), release, |case| case == name);
    cases
        .pop()
        .unwrap_or_else(|| panic!("no case {release}/{name}"))
}

/// Returns the entries of an archive. A directory has `None` as its contents.
fn entries(path: &Path) -> Vec<(String, Option<Vec<u8>>)> {
    let file = File::open(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let plain = ruzstd::decoding::StreamingDecoder::new(file).unwrap();
    let mut found = Vec::new();
    for entry in tar::Archive::new(plain).entries().unwrap() {
        let mut entry = entry.unwrap();
        let path = entry.path().unwrap().to_string_lossy().into_owned();
        let path = path.trim_end_matches('/').to_owned();
        if entry.header().entry_type().is_dir() {
            found.push((path, None));
        } else {
            let mut bytes = Vec::new();
            entry.read_to_end(&mut bytes).unwrap();
            found.push((path, Some(bytes)));
        }
    }
    found
}
