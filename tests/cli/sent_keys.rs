//! `losses --sent` compares a producer's own record with the store.

use crate::support::incidents::{incident, operation};
use crate::support::scratch::{Scratch, cases, json_lines};
use base64::Engine;
use std::collections::BTreeSet;
use std::fs;
use std::process::Output;

fn missing(store: &Scratch, list: impl AsRef<[u8]>, options: &str) -> Output {
    let path = store.folder.path().join("sent.txt");
    fs::write(&path, list).unwrap();
    store.run(&format!("losses {options} --sent {}", path.display()))
}

#[test]
fn exactly_the_acknowledged_keys_that_the_log_lacks_are_listed() {
    let store = operation("rocketmq-stale-entries", "").with("--replicas 1");
    let list = cases().join("advice/operations/rocketmq-stale-entries.sent.txt");
    let list = fs::read_to_string(list).unwrap();
    let intact = json_lines(&store.run("export"));
    let intact = BTreeSet::from_iter(intact.iter().filter_map(|line| line["keys"].as_str()));
    let expected = Vec::from_iter(list.lines().filter(|key| !intact.contains(key)));
    assert!(expected.len() > 40);

    let clean = missing(&store, &list, "--json");
    let rows = json_lines(&clean);
    assert_eq!(Vec::from_iter(rows.iter().map(|row| &row["key"])), expected);
    assert!(rows.iter().any(|row| row["fate"] == "absent"));
    assert_eq!(clean.status.code(), Some(1));

    let cells = list.lines().map(|key| format!("\"{key}\"\r\n"));
    let column = format!("\u{feff}Key\r\n{}\r\n", cells.collect::<String>());
    let utf16 = Vec::from_iter(column.encode_utf16().flat_map(u16::to_le_bytes));
    assert_eq!(missing(&store, column, "--json").stdout, clean.stdout);
    assert_eq!(missing(&store, utf16, "--json").stdout, clean.stdout);

    let twice = format!(
        "{0}\n{0}\n",
        intact.iter().find(|it| it.starts_with("a-m-")).unwrap()
    );
    assert_eq!(json_lines(&missing(&store, twice, "--json")).len(), 1);
    for ambiguous in ["1.23457E+17", "7F000001000051AF00000000000001D7"] {
        assert_eq!(missing(&store, ambiguous, "--json").status.code(), Some(3));
    }
}

#[test]
fn a_truncated_record_is_listed_as_exported_unless_the_repair_saves_it() {
    let store = incident("kafka-page-zeroed").with("--replicas 1");
    let key_of = |line: &serde_json::Value| {
        let key = base64::prelude::BASE64_STANDARD.decode(line["key"].as_str()?);
        String::from_utf8(key.ok()?).ok()
    };
    let all = Vec::from_iter(json_lines(&store.run("export")).iter().filter_map(key_of));
    let lost = json_lines(&store.run("export --lost"))
        .iter()
        .filter_map(key_of)
        .count();
    let rows = json_lines(&missing(&store, all.join("\n"), "--json"));
    assert!(lost > 0 && rows.len() == lost, "{} of {lost}", rows.len());
    assert!(rows.iter().all(|row| row["exported"] == true));
    let repaired = missing(&store, all.join("\n"), "--json --after-repair");
    assert!(json_lines(&repaired).len() < lost, "{repaired:?}");
}
