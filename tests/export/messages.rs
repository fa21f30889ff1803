//! An export prints every message, or says what it left out.

use crate::support::incidents::{LOG, incident, overwrite, read};
use crate::support::scratch::{Scratch, json_lines};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::Value;
use std::fs;

/// A 5.3.3 client sent a batch of ten, three delayed messages with one `Message` object, and a
/// forwarded message. Two were retried.
fn shared_ids() -> Scratch {
    incident("rocketmq-5.3.3-shared-ids").with("--broker rocketmq-5.3.3")
}

fn bodies(lines: &[Value]) -> Vec<String> {
    let decode = |line: &Value| BASE64_STANDARD.decode(line["body"].as_str().unwrap());
    let text = |line| String::from_utf8(decode(line).unwrap()).unwrap();
    lines.iter().map(text).collect()
}

fn sent_after_the_first() -> Vec<String> {
    let batch = (0..10).map(|number| format!("batch order {number}"));
    let reminders = (0..3).map(|number| format!("reminder {number}"));
    let first = ["first in Inbox", "first in Outbox"].map(str::to_owned);
    let all = first.into_iter().chain(batch).chain(["to forward".into()]);
    all.chain(reminders).chain(["forwarded".into()]).collect()
}

#[test]
fn messages_that_share_an_id_are_each_exported_once() {
    let output = shared_ids().run("export");
    assert_eq!(bodies(&json_lines(&output))[1..], sent_after_the_first());
    assert_eq!(output.status.code(), Some(0));
}

#[test]
fn lost_messages_that_share_an_id_are_each_counted_and_exported() {
    let store = shared_ids();
    overwrite(&store.store.join(LOG), 90, b"#");
    fs::write(store.store.join("abort"), "").unwrap();
    let mut exported = bodies(&json_lines(&store.run("export --lost")));
    exported.retain(|body| body != "first in Orders");
    assert_eq!(exported, sent_after_the_first());
    let losses = json_lines(&store.run("losses --json"));
    let of_users = losses.iter().filter(|loss| loss["kind"] == "user");
    assert_eq!(of_users.count(), exported.len() + 1);
}

/// The body and its checksum are copied from the first delayed message to the second, as if the
/// same object had been sent again.
#[test]
fn two_sends_with_the_same_id_and_body_are_two_messages() {
    let (store, first, second) = (shared_ids(), 3872, 4143);
    let log = store.store.join(LOG);
    overwrite(&log, second + 8, &read::<4>(&log, first + 8));
    overwrite(&log, second + 88, &read::<10>(&log, first + 88));
    let exported = bodies(&json_lines(&store.run("export")));
    let reminders = exported.iter().filter(|body| *body == "reminder 0");
    assert_eq!(reminders.count(), 2);
}

#[test]
fn a_retry_is_exported_if_the_filter_rejects_its_original() {
    let exported = json_lines(&shared_ids().run("export --filter at:4685..5407"));
    assert_eq!(bodies(&exported), ["batch order 7"]);
}

#[test]
fn skipped_damage_sets_the_status() {
    let store = shared_ids();
    overwrite(&store.store.join(LOG), 90, b"#");
    let output = store.run("export");
    assert_eq!(output.status.code(), Some(1));
    assert!(String::from_utf8_lossy(&output.stderr).contains("1 damaged range"));
}

/// The offsets of a compacted log have gaps anyway, so only the bytes show the damage.
#[test]
fn skipped_damage_in_a_compacted_log_sets_the_status() {
    let output = incident("kafka-compacted-page").run("export --filter topic:none");
    assert_eq!(output.status.code(), Some(1));
    assert!(String::from_utf8_lossy(&output.stderr).contains("1 damaged range"));
}

#[test]
fn the_broker_name_is_exported_if_it_is_known() {
    let store = shared_ids();
    assert_eq!(json_lines(&store.run("export"))[0].get("brokerName"), None);
    fs::write(store.store.join("broker.conf"), "brokerName=broker-b \n").unwrap();
    assert_eq!(
        json_lines(&store.run("export"))[0]["brokerName"],
        "broker-b"
    );
}

/// The real broker served 2.2 MB that were stored in 458 bytes.
#[test]
fn a_very_compressible_record_is_exported_and_an_undecodable_one_is_counted() {
    let mut store = incident("kafka-zstd-one-large-record");
    store.store.push("big-0");
    let output = store.run("export");
    let [record] = &json_lines(&output)[..] else {
        panic!("{:?}", output.stderr);
    };
    assert!(record["value"].as_str().unwrap().len() > 2 << 20);
    assert_eq!(record["compression"], "zstd");
    assert_eq!(output.status.code(), Some(0));

    // The batch keeps a valid checksum, but its frame loses the magic number.
    let segment = store.store.join("00000000000000000000.log");
    let mut batch = fs::read(&segment).unwrap();
    batch[61] = 0;
    let checksum = storescope_bytes::decode::crc::crc32c(&batch[21..]);
    batch[17..21].copy_from_slice(&checksum.to_be_bytes());
    fs::write(&segment, batch).unwrap();
    let output = store.run("export");
    assert_eq!((output.stdout.len(), output.status.code()), (0, Some(1)));
    assert!(String::from_utf8_lossy(&output.stderr).contains("1 message could not be"));
}

#[test]
fn the_delay_levels_before_an_invalid_one_still_apply() {
    let mut store = shared_ids();
    let levels = format!("messageDelayLevel={}x", "7s ".repeat(18));
    store.options.extend(["--set".to_owned(), levels]);
    let lines = json_lines(&store.run("export"));
    let delay = |line: &Value| Some(line["deliverAt"].as_i64()? - line["storeTimestamp"].as_i64()?);
    assert_eq!(lines.iter().find_map(delay), Some(7000));
}
