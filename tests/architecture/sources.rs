//! Reads the project's source code.

use crate::support::root;
use std::fs;
use std::path::PathBuf;

/// The folders of the code that the programs are made of.
pub const PRODUCT: [&str; 10] = [
    "crates/advice/src",
    "crates/bytes/src",
    "crates/engine/src",
    "crates/kafka/src",
    "crates/language/src",
    "crates/model/src",
    "crates/rocketmq/src",
    "crates/rocksdb/src",
    "crates/view/src",
    "src",
];

/// The folders of all Rust code.
pub const ALL_CODE: [&str; 4] = ["crates", "src", "tests", "xtask"];

/// Returns the path from the repository root and the text of every Rust file under a directory.
pub fn sources(folder: &str) -> Vec<(String, String)> {
    let mut sources = Vec::new();
    let mut todo: Vec<PathBuf> = vec![root().join(folder)];
    while let Some(path) = todo.pop() {
        if path.is_dir() {
            todo.extend(
                fs::read_dir(&path)
                    .unwrap()
                    .map(|entry| entry.unwrap().path()),
            );
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            let name = path
                .strip_prefix(root())
                .unwrap()
                .to_string_lossy()
                .replace('\\', "/");
            sources.push((name, fs::read_to_string(&path).unwrap()));
        }
    }
    sources.sort();
    assert!(!sources.is_empty(), "{folder}");
    sources
}

/// Like [`sources`], without the modules in which a crate runs the recorded cases.
pub fn sources_without_tests(folders: &[&str]) -> Vec<(String, String)> {
    let all = folders.iter().flat_map(|folder| sources(folder));
    all.filter(|(name, _)| !name.contains("/src/tests/"))
        .collect()
}

/// Returns the numbered lines that are not comments. Comments may refer to any module.
pub fn code_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..)
        .zip(text.lines())
        .filter(|(_, line)| !line.trim_start().starts_with("//"))
}

/// Asserts that none of `words` occurs in the code under `folders`, except in the files of
/// `except`.
pub fn assert_absent(folders: &[&str], except: &[&str], words: &[&str]) {
    let mut found = Vec::new();
    for (name, text) in sources_without_tests(folders) {
        if except.iter().any(|part| name.starts_with(part)) {
            continue;
        }
        for (number, line) in code_lines(&text) {
            for word in words.iter().filter(|word| line.contains(**word)) {
                found.push(format!("{name}:{number} names {word}"));
            }
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}
