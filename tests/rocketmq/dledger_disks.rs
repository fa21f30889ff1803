//! DLedger splits `storePathDLedgerCommitLog` at commas, and loads those directories as one log.

use crate::support::incidents::{operation, overwrite, read};
use crate::support::scratch::Scratch;
use serde_json::Value;
use std::fs;
use std::process::{Command, Output};

/// Runs a command as on the broker's host. The paths in the settings are relative.
fn on_host(host: &Scratch, call: &str) -> Output {
    Command::new(env!("CARGO_BIN_EXE_storescope"))
        .current_dir(&host.store)
        .args(call.split(' '))
        .args("--conf n0/broker.conf --replicas 1 --disk-usage 20".split(' '))
        .args(&host.options)
        .output()
        .unwrap()
}

fn intact_messages(host: &Scratch) -> u64 {
    let checked: Value = serde_json::from_slice(&on_host(host, "check --json").stdout).unwrap();
    checked["seen"]["messages"].as_u64().unwrap()
}

fn damaged() -> Scratch {
    operation("rocketmq-dledger-two-disks", "")
}

#[test]
fn two_directories_have_the_same_messages_as_one() {
    let host = damaged();
    let on_two_disks = intact_messages(&host);
    assert!(on_two_disks > 0);

    let node = host.store.join("n0");
    let file = |disk: &str| node.join(disk).join("00000000000000262144");
    fs::rename(file("disk2"), file("disk1")).unwrap();
    let settings = fs::read_to_string(node.join("broker.conf")).unwrap();
    fs::write(node.join("broker.conf"), settings.replace(",n0/disk2", "")).unwrap();
    assert_eq!(intact_messages(&host), on_two_disks);
}

#[test]
fn a_repair_corrects_each_file_in_its_own_directory() {
    /// This byte is in the body of a file's first message.
    const POSITION: u64 = 137;
    let host = damaged();
    let files = [
        host.store.join("n0/disk1/00000000000000000000"),
        host.store.join("n0/disk2/00000000000000262144"),
    ];
    let bytes = || files.each_ref().map(|file| read::<1>(file, POSITION));
    let original = bytes();
    for (file, [byte]) in files.iter().zip(original) {
        overwrite(file, POSITION, &[byte ^ 1]);
    }
    let repaired = on_host(
        &host,
        "repair n0/store n0/disk1 n0/disk2 --in-place --undo undo.zip",
    );
    assert_eq!(bytes(), original, "{repaired:?}");
    assert!(!host.store.join("n0/store/dledger-n0/data").exists());
}
