//! Exporting messages, and recognising what earlier startups have truncated, on stores of whole
//! brokers.

use crate::support::incidents::{LOG, incident, json, overwrite, read, zero_middle_page};
use crate::support::scratch::{Scratch, json_lines};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;

fn export(store: &Scratch, options: &str) -> Vec<Value> {
    json_lines(&store.run(format!("export {options}").trim_end()))
}

/// Returns the IDs in the bodies. The test producer starts each body with the CRC-32 of the rest,
/// in hex.
fn verified_ids(messages: &[Value]) -> BTreeSet<String> {
    let id = |message: &Value| {
        let body = BASE64_STANDARD
            .decode(message["body"].as_str().unwrap())
            .unwrap();
        let (checksum, rest) = body.split_at(8);
        assert_eq!(
            checksum,
            format!("{:08x}", crc32fast::hash(rest)).as_bytes(),
            "{message}"
        );
        serde_json::from_slice::<Value>(rest).unwrap()["id"].to_string()
    };
    let ids: BTreeSet<String> = messages.iter().map(id).collect();
    assert_eq!(ids.len(), messages.len(), "a message is exported twice");
    ids
}

/// Returns the finding of `check` with this ID.
pub fn finding(store: &Scratch, id: &str) -> Option<Value> {
    crate::input::settings::finding(&json(store, "check"), id)
}

#[test]
fn lost_messages_are_exported_once_with_their_bodies_under_their_real_topics() {
    let store = zero_middle_page(incident("rocketmq-5.3.3-killed"));
    let lost = export(&store, "--lost");
    let ids = verified_ids(&lost);
    assert!((13_800..=14_500).contains(&ids.len()), "{}", ids.len());
    for message in &lost {
        let topic = message["topic"].as_str().unwrap();
        assert!(
            !["rmq_sys", "RMQ_SYS", "SCHEDULE_", "%"]
                .iter()
                .any(|prefix| topic.starts_with(prefix)),
            "{topic}"
        );
    }
    for member in ["deliverAt", "transaction", "consumed"] {
        assert!(
            lost.iter().any(|message| message.get(member).is_some()),
            "{member}"
        );
    }
    let all = verified_ids(&export(&store, ""));
    assert!(all.len() > ids.len() && all.is_superset(&ids));
    let of_topic = export(&store, "--lost --filter topic:Logs");
    assert_eq!(
        of_topic.len(),
        lost.iter()
            .filter(|message| message["topic"] == "Logs")
            .count()
    );
    assert!(!of_topic.is_empty());
}

#[test]
fn an_intact_store_has_nothing_lost_and_no_earlier_truncation() {
    for name in ["rocketmq-4.9.7-killed", "kafka-killed"] {
        let store = incident(name);
        assert!(export(&store, "--lost").is_empty(), "{name}");
        assert_eq!(store.run("export --lost").status.code(), Some(0));
        let findings = json(&store, "check")["findings"].to_string();
        assert!(!findings.contains("truncated-"), "{findings}");
    }
}

#[test]
fn a_kafka_export_has_the_intact_lost_records_and_no_aborted_one() {
    let store = incident("kafka-abort-markers-zeroed");
    let position = |row: &Value| {
        (
            row["topic"].to_string(),
            row["partition"].as_i64(),
            row["offset"].as_i64(),
        )
    };
    let losses = json_lines(&store.run("losses --json"));
    let of_kind = |kind: &str| -> BTreeSet<_> {
        losses
            .iter()
            .filter(|row| row["kind"] == kind && row["readable"] == true)
            .map(position)
            .collect()
    };
    let exported = export(&store, "--lost");
    assert!(exported.len() > 3000 && exported.iter().all(|record| record["value"].is_string()));
    assert_eq!(
        exported.iter().map(position).collect::<BTreeSet<_>>(),
        of_kind("user")
    );
    let all: BTreeSet<_> = export(&store, "").iter().map(position).collect();
    assert!(!of_kind("aborted").is_empty() && all.is_disjoint(&of_kind("aborted")));
}

#[test]
fn the_records_of_stray_partitions_count_as_lost() {
    let records = export(
        &incident("kafka-restarted-all-stray"),
        "--lost --filter topic:orders",
    );
    assert_eq!(records.len(), 4176 + 4194 + 4170);
    assert!(
        records
            .iter()
            .all(|record| record["file"].as_str().unwrap().contains("-stray/"))
    );
}

#[test]
fn dump_says_where_it_stops_at_damage() {
    let notes = |store: &Scratch| String::from_utf8(store.run("dump").stderr).unwrap();
    let store = incident("rocketmq-4.9.7-killed");
    assert_eq!(notes(&store), "");
    assert!(notes(&zero_middle_page(store)).contains(LOG));
    assert!(notes(&incident("kafka-replica-3-page-zeroed")).contains("orders-2/"));
}

/// The earlier startup truncated `orders-0` at 1653 and lost 2,523 acknowledged records, of which a
/// group had read 2,521. 3,000 new ones followed.
#[test]
fn an_earlier_truncation_of_a_partition_is_found_from_committed_offsets() {
    let store = incident("kafka-restarted-after-truncation");
    let facts = &finding(&store, "k-truncated-earlier").unwrap()["facts"];
    assert_eq!(
        (&facts["path"], &facts["offset"], &facts["records"]),
        (&"orders-0".into(), &1653.into(), &2521.into())
    );
    assert_eq!(store.run("recover").status.code(), Some(1));
}

/// A single 3.9.2 node truncated `payments-0` at 540, after a group had committed 684, and kept
/// leader epoch 0.
#[test]
fn an_earlier_truncation_is_found_without_a_new_leader_epoch() {
    let store = incident("kafka-restarted-in-the-same-epoch");
    let facts = &finding(&store, "k-truncated-earlier").unwrap()["facts"];
    assert_eq!(
        (&facts["path"], &facts["offset"], &facts["records"]),
        (&"payments-0".into(), &540.into(), &144.into())
    );
}

/// The earlier startup truncated the log at 11734463, and 1,944 new messages overwrote 1,289 old
/// ones.
#[test]
fn an_earlier_truncation_of_a_commit_log_is_found_with_and_without_survivors() {
    let store = incident("rocketmq-restarted-after-zeroed-page");
    let checked = json(&store, "check");
    let find = |id| crate::input::settings::finding(&checked, id);
    let facts = find("truncated-earlier").unwrap()["facts"].take();
    assert_eq!(facts["offset"], 11_734_463);
    assert!(find("stale-entries").is_some());
    assert!(find("offsets-reused").is_some());

    overwrite(
        &store.store.join(LOG),
        facts["end"].as_u64().unwrap(),
        &vec![0; 16 << 20],
    );
    assert_eq!(
        finding(&store, "truncated-overwritten").unwrap()["facts"]["offset"],
        11_734_463
    );
}

/// The restarted broker gave new messages the queue offsets of 985 truncated ones that are still
/// intact. Another 79 overwritten messages survive in their delayed form.
#[test]
fn the_finding_the_losses_and_the_export_count_the_same_truncated_messages() {
    let store = incident("rocketmq-restarted-after-zeroed-page");
    let intact = 12_901;
    let facts = &finding(&store, "truncated-earlier").unwrap()["facts"];
    assert_eq!(facts["intact"], intact);

    let losses = json_lines(&store.run("losses --user-messages --json"));
    let readable = losses.iter().filter(|loss| loss["readable"] == true);
    // These are intact before the truncation, and their delivered copies were overwritten.
    let passed = 34;
    assert_eq!(
        (losses.len(), readable.count()),
        (intact + passed + 3, intact + passed)
    );

    let output = store.run("export --lost");
    assert_eq!(json_lines(&output).len(), intact + 79);
    let notes = String::from_utf8(output.stderr).unwrap();
    assert!(notes.contains(" 79 exported messages replace"), "{notes}");
}

/// A startup after a crash rebuilds the key index, which then no longer shows the overwritten
/// copies.
#[test]
fn a_delayed_message_whose_delivered_copy_was_overwritten_is_exported_from_its_staged_form() {
    let store = incident("rocketmq-restarted-after-zeroed-page");
    let lost = export(&store, "--lost");
    assert!(verified_ids(&lost).len() > 10_000);
    let before_truncation = lost
        .iter()
        .filter(|message| message["physicalOffset"].as_u64().unwrap() < 11_734_463);
    let stored_topics: BTreeSet<_> = before_truncation
        .map(|message| message["storedTopic"].as_str().unwrap())
        .collect();
    assert!(
        stored_topics.contains("SCHEDULE_TOPIC_XXXX"),
        "{stored_topics:?}"
    );
}

#[test]
fn a_clock_that_steps_back_is_not_a_truncation() {
    let store = incident("rocketmq-4.9.7-killed");
    let log = store.store.join(LOG);
    let (mut records, mut position) = (Vec::new(), 0);
    while read(&log, position + 4) == [0xda, 0xa3, 0x20, 0xa7] {
        records.push(position);
        position += u64::from(u32::from_be_bytes(read(&log, position)));
    }
    assert!(records.len() > 1000);
    for position in &records[records.len() / 2..] {
        let time = i64::from_be_bytes(read(&log, position + 56));
        overwrite(&log, position + 56, &(time - 3_600_000).to_be_bytes());
    }
    assert_eq!(finding(&store, "truncated-earlier"), None);
}

#[test]
fn a_truncation_in_the_brokers_own_log_is_reported() {
    let store = incident("rocketmq-4.9.7-killed");
    let line = |end: u64| {
        format!(
            "2026-12-25 21:00:00 WARN main - maxPhyOffsetOfConsumeQueue({end}) >= processOffset(500), truncate dirty logic files\n"
        )
    };
    fs::write(store.store.join("store.log"), line(500)).unwrap();
    assert_eq!(finding(&store, "truncated-in-log"), None);
    fs::write(store.store.join("store.log"), line(900)).unwrap();
    let facts = &finding(&store, "truncated-in-log").unwrap()["facts"];
    assert_eq!(
        (&facts["offset"], &facts["bytes"]),
        (&500.into(), &400.into())
    );
}

/// The fuzzer found that such a header made the count take seconds, and report twenty million lost
/// entries.
#[test]
fn an_index_header_cannot_claim_entries_that_were_never_written() {
    let store = incident("rocketmq-4.9.7-killed");
    fs::create_dir_all(store.store.join("index")).unwrap();
    let header = [
        [0x7f; 32].as_slice(),
        &[0, 0, 0, 1],
        &20_000_000u32.to_be_bytes(),
    ]
    .concat();
    fs::write(store.store.join("index/20991231000000000"), header).unwrap();
    let lost = json(&store, "recover")["counts"]["indexEntriesLost"]
        .as_u64()
        .unwrap();
    assert!(lost < 1_000_000, "{lost}");
}
