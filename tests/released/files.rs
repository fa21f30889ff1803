//! What a released version wrote or printed keeps working.
//!
//! Each folder of `tests/cases/released/` that is named after a commit holds that version's
//! capsules, its `offsets` files and `expected.json`, which records its JSON members and results.
//! Additions are allowed; nothing recorded may be missing or different.

use crate::support::scratch::{Scratch, cases, json_lines, run, stdout};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;
use storescope_language::Language;

/// The name in `expected.json`, the archive and the broker's version.
const STORES: [(&str, &str, &str); 5] = [
    (
        "rocketmq-crc",
        "released/stores/rocketmq-crc",
        "rocketmq-4.9.8",
    ),
    (
        "rocketmq-offsets",
        "released/stores/rocketmq-offsets",
        "rocketmq-5.3.3",
    ),
    (
        "rocketmq-default-sizes",
        "incidents/rocketmq-4.9.7-killed",
        "rocketmq-4.9.7",
    ),
    ("kafka-crc", "released/stores/kafka-crc", "kafka-3.9.2"),
    ("kafka-kraft", "incidents/kafka-healthy", "kafka-4.1.1"),
];

/// The keys below these members are data and not part of the schema.
const DATA: [&str; 9] = [
    "facts",
    "rules",
    "properties",
    "filesAfter",
    "changes",
    "snapshots",
    "rootAfter",
    "topicQueueTable",
    "assumed",
];

/// The folder of each released version, with its `expected.json`.
fn releases() -> Vec<(PathBuf, serde_json::Map<String, Value>)> {
    let folders = fs::read_dir(cases().join("released")).unwrap();
    let releases: Vec<_> = folders
        .map(|entry| entry.unwrap().path())
        .filter(|folder| !folder.ends_with("stores"))
        .map(|folder| {
            let expected = fs::read(folder.join("expected.json")).unwrap();
            (folder, serde_json::from_slice(&expected).unwrap())
        })
        .collect();
    assert!(!releases.is_empty());
    releases
}

fn add_members(value: &Value, path: &str, members: &mut BTreeSet<String>) {
    let is_data = DATA.contains(&path.rsplit('.').next().unwrap());
    let kind = match value {
        Value::Object(object) if !is_data => {
            let add = |(key, member)| add_members(member, &format!("{path}.{key}"), members);
            return object.iter().for_each(add);
        }
        Value::Array(elements) => {
            let add = |element| add_members(element, &format!("{path}[]"), members);
            return elements.iter().for_each(add);
        }
        Value::Null => return,
        Value::Object(_) => "dict",
        Value::Bool(_) => "bool",
        Value::String(_) => "str",
        Value::Number(number) if number.is_f64() => "float",
        Value::Number(_) => "int",
    };
    members.insert(format!("{path}: {kind}"));
}

/// The path and type of every JSON member, or the position and name of every CSV column.
fn schema(call: &str, output: &Output) -> Value {
    let mut members = BTreeSet::new();
    if call.contains("--csv") {
        let columns = stdout(output).lines().next().unwrap().split(',');
        members.extend(
            (0..)
                .zip(columns)
                .map(|(index, name)| format!("column {index}: {name}")),
        );
    } else {
        for line in json_lines(output) {
            add_members(&line, "", &mut members);
        }
    }
    json!(members)
}

fn result(path: &Path, options: &[String]) -> Value {
    let recovered = run("recover --json", path, options);
    assert_ne!(recovered.status.code(), Some(3), "{path:?}: {recovered:?}");
    let outcome = json_lines(&recovered).remove(0);
    let name = |row: &Value| {
        let queue = row.get("queueId").or(row.get("partition")).unwrap();
        let offset = row.get("queueOffset").or(row.get("offset")).unwrap();
        format!("{}/{queue}#{offset}", row["topic"].as_str().unwrap())
    };
    let lost = json_lines(&run("losses --json", path, options));
    json!({
        "end": outcome["end"]["kind"],
        "marks": outcome["marks"],
        "ledger": outcome["ledger"],
        "lost": lost.iter().map(name).collect::<Vec<_>>(),
        "status": recovered.status.code(),
    })
}

fn assert_kept(released: &Value, now: &Value, what: &str) {
    match (released, now) {
        (Value::Array(released), Value::Array(now)) => {
            let missing: Vec<_> = released.iter().filter(|one| !now.contains(one)).collect();
            assert!(missing.is_empty(), "{what} lacks {missing:?}");
        }
        (Value::Object(released), Value::Object(_)) => {
            for (key, member) in released {
                assert_kept(member, &now[key], &format!("{what} {key}"));
            }
        }
        _ => assert_eq!(released, now, "{what}"),
    }
}

#[test]
fn released_capsules_open_with_the_same_result() {
    for (folder, expected) in releases() {
        for (name, ..) in STORES {
            for capsule in [format!("{name}.zip"), format!("{name}-unredacted.zip")] {
                let path = folder.join(&capsule);
                assert_kept(&expected[&capsule], &result(&path, &[]), &capsule);
                for call in ["check", "plan", "offsets"] {
                    let output = run(call, &path, &[]);
                    assert_ne!(
                        output.status.code(),
                        Some(3),
                        "{call} {capsule}: {output:?}"
                    );
                }
            }
        }
    }
}

#[test]
fn the_findings_of_released_capsules_get_their_scopes() {
    let capsule = cases().join("released/7fba2fa/rocketmq-offsets.zip");
    let answer = &json_lines(&run("recover --json", &capsule, &[]))[0];
    let mut findings = answer["findings"].as_array().unwrap().iter();
    let finding = findings.find(|it| it["id"] == "hazard-index-lost").unwrap();
    assert_eq!(
        finding["scopes"],
        json!([{"file": {"path": "index/20231114221320001"}}])
    );
}

/// A capsule stores ids and facts. A text that has lost its key prints the key, and one that needs
/// a new fact prints `{name}`.
#[test]
fn released_capsules_are_shown_in_sentences() {
    for (folder, _) in releases() {
        for (name, ..) in STORES {
            for call in ["recover --verbose", "check", "plan", "offsets"] {
                let output = run(call, &folder.join(format!("{name}.zip")), &[]);
                let words: Vec<&str> = stdout(&output).split_whitespace().collect();
                assert!(!words.is_empty(), "{call} {name}");
                let prefixes = [
                    "finding.", "remedy.", "price.", "next.", "rule.", "end.", "{",
                ];
                let is_raw = |word: &&&str| {
                    let mut rests = prefixes
                        .iter()
                        .filter_map(|prefix| word.strip_prefix(prefix));
                    rests.any(|rest| rest.starts_with(char::is_alphabetic))
                };
                assert_eq!(words.iter().find(is_raw), None, "{call} {name}");
            }
        }
    }
}

#[test]
fn released_json_members_csv_columns_and_results_remain() {
    for (name, archive, version) in STORES {
        let scratch = Scratch::unpack(archive).with(&format!("--broker {version}"));
        for (folder, expected) in releases() {
            assert_kept(
                &expected[name],
                &result(&scratch.store, &scratch.options),
                name,
            );
            let prefix = format!("{name}: ");
            let mut calls = 0;
            for (key, members) in &expected {
                if let Some(call) = key.strip_prefix(&prefix) {
                    assert_kept(members, &schema(call, &scratch.run(call)), key);
                    calls += 1;
                }
            }
            assert!(calls >= 7, "{name} has only {calls} recorded calls");

            let stored = scratch.folder.path().join("offsets.json");
            fs::copy(folder.join(format!("{name}.offsets.json")), &stored).unwrap();
            let options = [scratch.options.as_slice(), &[stored.display().to_string()]].concat();
            let compared = run("offsets", &scratch.store, &options);
            assert_ne!(compared.status.code(), Some(3), "{name}: {compared:?}");
        }
    }
}

#[test]
fn a_finding_that_only_saved_results_have_is_still_worded() {
    let id = "positions-in-rocksdb";
    let text = Language::English.find(&format!("finding.{id}")).unwrap();
    assert!(text.starts_with("The committed offsets are unknown."));
}
