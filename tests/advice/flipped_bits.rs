//! A repair corrects one flipped bit in a RocketMQ message body, and needs no filler for it.

use crate::support::incidents::{action, local_plans, operation, overwrite, read};
use crate::support::scratch::{Scratch, json_lines};
use crate::support::steps::{run_printed_repair, stated_losses};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use std::fs;
use std::path::PathBuf;

/// Each log file has two records, and the first has this size.
const RECORD_BYTES: u64 = 109;
const FILE_BYTES: u64 = 300;
const BODY_CRC_AT: u64 = 8;
const BODY_AT: u64 = 88;

/// Ten payments after a clean shutdown. The second has a flipped bit in a file that recovery does
/// not scan, and the Java client's decoder returned "pay 900 to 2" for it, without an error.
fn payments() -> Scratch {
    operation("rocketmq-altered-body-delivered", "").with("--replicas 1")
}

fn log_file(store: &Scratch, number: u64) -> PathBuf {
    let start = number * FILE_BYTES;
    store.store.join(format!("commitlog/{start:020}"))
}

/// Flips `bits` in the byte at `position` of a payment. The payments count from 1.
fn flip(store: &Scratch, payment: u64, position: u64, bits: u8) {
    let file = log_file(store, (payment - 1) / 2);
    let offset = (payment - 1) % 2 * RECORD_BYTES + position;
    let [byte] = read(&file, offset);
    overwrite(&file, offset, &[byte ^ bits]);
}

fn bodies(store: &Scratch) -> Vec<String> {
    let messages = json_lines(&store.run("export"));
    let encoded = messages.iter().map(|message| &message["body"]);
    encoded
        .map(|body| BASE64_STANDARD.decode(body.as_str().unwrap()).unwrap())
        .map(|body| String::from_utf8(body).unwrap())
        .collect()
}

fn log_bytes(store: &Scratch) -> Vec<u8> {
    (0..5)
        .flat_map(|number| fs::read(log_file(store, number)).unwrap())
        .collect()
}

fn repaired_payments() -> Scratch {
    let store = payments();
    assert!(run_printed_repair(&store));
    store
}

#[test]
fn a_bit_that_recovery_does_not_scan_is_corrected() {
    let store = payments();
    assert_eq!(stated_losses(&store), [1, 0]);
    assert!(run_printed_repair(&store));
    assert_eq!(bodies(&store)[1], "pay 100 to 2");
    assert_eq!(action(&store), "start");
}

#[test]
fn bits_in_several_bodies_and_in_a_checksum_are_all_corrected() {
    let store = payments();
    flip(&store, 3, BODY_AT, 0x80);
    flip(&store, 6, BODY_CRC_AT + 2, 0x04);
    flip(&store, 7, BODY_AT + 5, 0x01);
    // Less than a record of unwritten space follows the last payment.
    flip(&store, 10, BODY_AT + 11, 0x20);
    assert_eq!(stated_losses(&store)[1], 0);
    assert!(run_printed_repair(&store));
    assert_eq!(log_bytes(&store), log_bytes(&repaired_payments()));
}

#[test]
fn only_the_message_with_two_flipped_bits_gets_a_filler() {
    let store = payments();
    flip(&store, 6, BODY_AT + 4, 0x03);
    flip(&store, 7, BODY_AT + 4, 0x08);
    assert_eq!(stated_losses(&store)[1], 1);
    assert_eq!(local_plans(&store)[0]["expect"]["fillers"], 1);
    assert!(run_printed_repair(&store));
    let mut expected = bodies(&repaired_payments());
    expected.remove(5);
    assert_eq!(bodies(&store), expected);
}

#[test]
fn a_dledger_entry_gets_its_original_bytes_back() {
    const ENTRY_HEADER_BYTES: u64 = 48;
    let mut store = Scratch::unpack("cluster/rocketmq-dledger-two-damaged")
        .with("--broker rocketmq-4.9.7 --at 2027-01-01T08:49:22Z");
    store.store.push("n2/store");
    let file = store.store.join("dledger-n2/data/00000000000000262144");
    let original = fs::read(&file).unwrap();
    let offset = ENTRY_HEADER_BYTES + BODY_AT + 2;
    overwrite(&file, offset, &[original[offset as usize] ^ 0x10]);
    assert!(run_printed_repair(&store));
    assert!(fs::read(&file).unwrap() == original);
}
