//! Runs the commands on a store of a complete broker, and damages or repairs that store.

use crate::support::scratch::{Scratch, json_lines};
use serde_json::Value;
use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::process::Command;

pub const LOG: &str = "commitlog/00000000000000000000";

pub fn incident(name: &str) -> Scratch {
    Scratch::unpack(&format!("incidents/{name}"))
}

/// Unpacks a store of `advice/problems`, with its version, its time and its settings.
pub fn site(name: &str) -> Scratch {
    node_of_site(name, "")
}

/// Like [`site`], for the node in the folder `node`.
pub fn node_of_site(name: &str, node: &str) -> Scratch {
    let mut rows = include_str!("../cases/advice/problems/index.tsv").lines();
    let row = rows.find_map(|row| row.strip_prefix(&format!("{name}\t")));
    let (broker, time) = row.unwrap().split_once('\t').unwrap();
    let mut store = Scratch::unpack(&format!("advice/problems/{name}"))
        .with(&format!("--broker {broker} --at {time}"));
    store.store.extend(node.split_terminator('/'));
    let (folder, settings) = match name.starts_with("kafka") {
        true => ("data", store.store.join("server.properties")),
        false => ("store", store.store.join("broker.conf")),
    };
    if settings.exists() {
        store.options.push(format!("--conf={}", settings.display()));
    }
    store.store.push(folder);
    store
}

/// Unpacks the node in the folder `node` of a store of `advice/operations`, with its version, its
/// time and its settings.
pub fn operation(name: &str, node: &str) -> Scratch {
    let mut rows = include_str!("../cases/advice/operations/index.tsv").lines();
    let row = rows.find_map(|row| row.strip_prefix(&format!("{name}\t")));
    let (broker, time) = row.unwrap().split_once('\t').unwrap();
    let mut store =
        Scratch::unpack(&format!("advice/operations/{name}")).with(&format!("--at {time}"));
    store.store.extend(node.split_terminator('/'));
    let top = store.store.clone();
    let find = |names: &[&str]| {
        names
            .iter()
            .map(|name| top.join(name))
            .find(|path| path.exists())
    };
    let settings = find(&[
        "broker.conf",
        "conf/broker.conf",
        "server.properties",
        "config/server.properties",
    ]);
    store
        .options
        .extend(settings.map(|path| format!("--conf={}", path.display())));
    store.store = find(&["store", "data"]).unwrap_or(store.store);
    match broker {
        "" => store,
        _ => store.with(&format!("--broker {broker}")),
    }
}

pub fn json(store: &Scratch, command: &str) -> Value {
    serde_json::from_slice(&store.run(&format!("{command} --json")).stdout).unwrap()
}

/// Returns the action, on which all commands must agree.
pub fn action(store: &Scratch) -> Value {
    let [recover, check, plan] =
        ["recover", "check", "plan"].map(|command| json(store, command)["advice"]["action"].take());
    assert_eq!((&recover, &recover), (&check, &plan));
    recover
}

pub fn steps(plan: &Value) -> impl Iterator<Item = &Value> {
    plan["steps"].as_array().unwrap().iter()
}

/// Returns the plans that need no file from elsewhere, best first.
pub fn local_plans(store: &Scratch) -> Vec<Value> {
    let mut plans = json(store, "plan")["plans"].as_array().unwrap().clone();
    plans.retain(|plan| steps(plan).all(|step| step["do"] != "restore"));
    assert!(!plans.is_empty());
    plans
}

/// Returns the warnings and errors of `check`.
pub fn problems(store: &Scratch) -> Vec<String> {
    let checked = json(store, "check");
    let findings = checked["findings"].as_array().unwrap().iter();
    let problems = findings.filter(|finding| finding["severity"] != "info");
    problems.map(Value::to_string).collect()
}

/// Runs the script of the first plan. Returns the repaired copy and what the script printed.
/// Kafka's indexes are shortened first.
pub fn repair(store: &Scratch) -> (PathBuf, String) {
    store.shorten_indexes();
    let [script, copy] = ["plan.sh", "copy"].map(|name| store.store.with_file_name(name));
    fs::write(&script, store.run("plan --sh").stdout).unwrap();
    let arguments = [&script, &store.store, &copy];
    let output = Command::new("sh").args(arguments).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (copy, printed)
}

/// Returns a copy with the first plan applied. Unlike the script, `repair` computes no checksums of
/// a large store's unused space. `invariants` checks that both give the same files.
pub fn repaired_copy(store: &Scratch) -> PathBuf {
    let copy = store.store.with_file_name("copy");
    let mut options = store.options.clone();
    options.extend(["--copy".to_owned(), copy.display().to_string()]);
    let output = crate::support::scratch::run("repair --plan 1 --json", &store.store, &options);
    assert_eq!(json_lines(&output)[0]["verified"], true, "{output:?}");
    copy
}

pub fn read<const N: usize>(path: &Path, offset: u64) -> [u8; N] {
    let mut bytes = [0; N];
    let file = File::open(path).unwrap();
    file.read_exact_at(&mut bytes, offset).unwrap();
    bytes
}

pub fn overwrite(path: &Path, offset: u64, bytes: &[u8]) {
    let file = File::options().write(true).open(path).unwrap();
    file.write_all_at(bytes, offset).unwrap();
}

pub fn zero_middle_page(store: Scratch) -> Scratch {
    let log = store.store.join(LOG);
    let mut end = 0;
    while read(&log, end + 4) == [0xda, 0xa3, 0x20, 0xa7] {
        end += u64::from(u32::from_be_bytes(read(&log, end)));
    }
    overwrite(&log, end / 2 / 4096 * 4096, &[0; 4096]);
    store
}
