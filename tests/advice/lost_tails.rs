//! After a lost tail, the steps leave no queue entry past the log's end, and move no group over a
//! message that it has not received.

use crate::support::cluster::{Cluster, REPAIR};
use crate::support::incidents::{action, incident, json, operation, overwrite};
use crate::support::scratch::Scratch;
use crate::support::steps::{assert_says, run_printed_repair, screen};
use std::fs;
use std::path::Path;
use walkdir::WalkDir;

/// Counts the entries in the queue files that point at or after `log_end`.
fn entries_from(store: &Path, log_end: i64) -> usize {
    let files = WalkDir::new(store.join("consumequeue")).min_depth(3);
    let count = |bytes: Vec<u8>| {
        let offsets = bytes.as_chunks::<20>().0.iter();
        let offsets = offsets.map(|entry| i64::from_be_bytes(*entry.first_chunk().unwrap()));
        offsets.filter(|offset| *offset >= log_end).count()
    };
    (files.into_iter())
        .map(|file| count(fs::read(file.unwrap().path()).unwrap()))
        .sum()
}

fn committed_offsets(store: &Scratch, key: &str) -> Vec<i64> {
    let text = fs::read_to_string(store.store.join("config/consumerOffset.json")).unwrap();
    // The keys of the queues may lack quotes, so this is not JSON.
    let (_, row) = text.split_once(&format!("{key:?}")).unwrap();
    let queues = row.split(['{', '}']).nth(1).unwrap().split(',');
    let offsets = queues.map(|queue| queue.split_once(':').unwrap().1.trim());
    offsets.map(|offset| offset.parse().unwrap()).collect()
}

/// The queue ends that the startup gives the rows of `group` in `topic`.
fn queue_ends(store: &Scratch, group: &str, topic: &str) -> Vec<i64> {
    let answer = json(store, "offsets");
    let rows = answer["groups"].as_array().unwrap().iter();
    rows.filter(|row| row["group"] == group && row["topic"] == topic)
        .map(|row| row["brokerOffset"].as_i64().unwrap())
        .collect()
}

fn has_finding(store: &Scratch, id: &str) -> bool {
    let plans = serde_json::to_string(store.open().plans(&mut drop).unwrap()).unwrap();
    plans.contains(&format!(r#""id":"{id}""#))
}

const LOG_END: i64 = 1_200_006;

/// With these entries, 4.9.7 could not deliver 20 of 33 new messages after a clean restart.
#[test]
fn a_repair_erases_the_entries_past_the_end_of_the_log() {
    let store = operation("rocketmq-stale-entries", "").with("--replicas 1");
    assert_eq!(entries_from(&store.store, LOG_END), 87);
    assert!(has_finding(&store, "entries-past-end"));
    assert_says(
        &store,
        &["87 stale queue entries would make new messages unreadable"],
    );
    assert!(run_printed_repair(&store));
    assert_eq!(entries_from(&store.store, LOG_END), 0);
    assert_eq!(action(&store), "start");
}

#[test]
fn the_entries_alone_call_for_a_repair_unless_the_node_is_a_slave() {
    let store = operation("rocketmq-stale-entries", "");
    for name in ["consumerOffset.json", "consumerOffset.json.bak"] {
        let offsets = r#"{"offsetTable":{"Orders@g_push":{0:0}}}"#;
        fs::write(store.store.join("config").join(name), offsets).unwrap();
    }
    // This entry was torn before its tags code, which is a reason of its own for a repair.
    let torn = store.store.join(format!("consumequeue/Pay/0/{:020}", 0));
    overwrite(&torn, 204 * 20, &[0; 20]);
    assert_eq!(action(&store), "repair");
    // A slave fetches the same messages to the same offsets.
    assert_eq!(
        action(&store.with("--set brokerRole=SLAVE --set brokerId=1")),
        "start"
    );
}

#[test]
fn a_repair_of_all_nodes_erases_the_entries_of_the_slave_too() {
    let cluster = Cluster::unpack("rocketmq-master-behind");
    let zeroed_from: u64 = 1_800_000;
    for store in &cluster.stores {
        for file in fs::read_dir(cluster.path(store).join("commitlog")).unwrap() {
            let file = file.unwrap();
            let start: u64 = file.file_name().to_str().unwrap().parse().unwrap();
            let position = zeroed_from.saturating_sub(start);
            let length = file.metadata().unwrap().len().saturating_sub(position);
            overwrite(&file.path(), position, &vec![0; length as usize]);
        }
        assert!(entries_from(&cluster.path(store), zeroed_from as i64) > 0);
    }
    cluster.run(REPAIR);
    for store in &cluster.stores {
        assert_eq!(entries_from(&cluster.path(store), zeroed_from as i64), 0);
    }
}

/// The slave had messages that its master lacks, and has lost exactly those.
#[test]
fn equal_logs_need_a_repair_if_only_the_slave_has_entries_past_the_end() {
    const MASTER_END: i64 = 1_935_924;
    const FILE_START: i64 = 1_835_008;
    let cluster = Cluster::unpack("rocketmq-master-behind");
    let file = cluster.path(&format!("s/store/commitlog/{FILE_START:020}"));
    overwrite(&file, (MASTER_END - FILE_START) as u64, &[0; 20_000]);
    cluster.assert_equal_logs();
    let stale = || ["m/store", "s/store"].map(|it| entries_from(&cluster.path(it), MASTER_END));
    assert_eq!(stale(), [0, 35]);

    let advice = cluster.expect("replicas", 1);
    assert!(advice.starts_with("Do not start any node"), "{advice}");
    assert!(advice.contains("repair --all-nodes"), "{advice}");
    cluster.expect(REPAIR, 0);
    assert_eq!(stale(), [0, 0]);
}

/// The commit log was deleted, and the queues began again. With its offsets at the queues' ends,
/// the group got none of the 20 new messages from 4.7.1.
#[test]
fn a_group_resumes_at_the_start_of_a_queue_that_began_again() {
    let store = operation("rocketmq-offset-above-unread", "").with("--replicas 1");
    assert!(has_finding(&store, "positions-beyond-unread"));
    assert!(has_finding(&store, "plan-delivers-unread"));
    assert_says(&store, &["groups then receive 20 stored messages"]);
    assert!(run_printed_repair(&store));
    assert_eq!(committed_offsets(&store, "Orders@billing"), [0, 0]);
}

/// After the tail was lost, 5.3.3 ran again and stored 20 messages while the group was away.
#[test]
fn a_group_resumes_at_the_first_message_since_the_tail_was_lost() {
    let store = operation("rocketmq-traffic-after-lost-tail", "").with("--replicas 1");
    assert_says(&store, &["groups then receive 20 stored messages"]);
    assert!(run_printed_repair(&store));
    let ends = queue_ends(&store, "billing", "Orders");
    let before_new = Vec::from_iter(ends.iter().map(|end| end - 5));
    assert_eq!(committed_offsets(&store, "Orders@billing"), before_new);
}

#[test]
fn a_group_resumes_at_the_end_if_no_traffic_followed_the_lost_tail() {
    let store = operation("rocketmq-stale-entries", "").with("--replicas 1");
    assert!(!screen(&store).contains("groups then receive"));
    assert!(run_printed_repair(&store));
    assert_eq!(
        committed_offsets(&store, "Delay@g_push")[0],
        queue_ends(&store, "g_push", "Delay")[0]
    );
}

/// Replaces each commit of `offset` in `__consumer_offsets` with one of `replacement` that has no
/// leader epoch, as older clients write it.
fn commit_without_epoch(store: &Path, offset: i64, replacement: i64) {
    let files = WalkDir::new(store)
        .into_iter()
        .map(|it| it.unwrap().into_path());
    for path in files.filter(|it| it.extension().is_some_and(|it| it == "log")) {
        if !path.to_str().unwrap().contains("__consumer_offsets") {
            continue;
        }
        let mut log = fs::read(&path).unwrap();
        let mut rest = log.as_mut_slice();
        while let Some(length) = rest.get(8..12) {
            let length = u32::from_be_bytes(length.try_into().unwrap()) as usize;
            let batch = rest.split_off_mut(..12 + length).unwrap();
            while let Some(at) = batch[61..]
                .windows(8)
                .position(|it| it == offset.to_be_bytes())
            {
                batch[61 + at..][..8].copy_from_slice(&replacement.to_be_bytes());
                batch[69 + at..][..4].copy_from_slice(&(-1i32).to_be_bytes());
            }
            let checksum = crc32c::crc32c(&batch[21..]);
            batch[17..21].copy_from_slice(&checksum.to_be_bytes());
        }
        fs::write(path, log).unwrap();
    }
}

/// A startup truncated `orders-0` at offset 1653, and it has taken 3,000 records since.
#[test]
fn a_kafka_group_resumes_at_the_first_record_since_the_truncation() {
    let store = incident("kafka-restarted-after-truncation");
    commit_without_epoch(&store.store, 4174, 9000);
    let offsets = json(&store, "offsets");
    let mut findings = offsets["findings"].as_array().unwrap().iter();
    assert!(findings.any(|it| it["id"] == "k-position-behind-log"));
    assert_says(&store, &["to 1653. It then receives 3 000 records"]);
}

/// This file repeats its keys, so no repair edits it. `mqadmin` cannot set one queue to offset 0.
#[test]
fn a_reset_by_hand_to_the_start_of_a_queue_has_a_command() {
    let store = Scratch::unpack("released/stores/rocketmq-offsets").with("--broker rocketmq-5.3.3");
    // No repair edits a file that has an offset twice.
    let path = store.store.join("config/consumerOffset.json");
    let twice = r#"{"offsetTable":{"TopicA@group-1":{0:1061},"#;
    let text = fs::read_to_string(&path).unwrap();
    fs::write(path, text.replacen(r#"{"offsetTable":{"#, twice, 1)).unwrap();
    assert_says(
        &store,
        &[
            "93 stored messages",
            "the topic's other queues",
            "-t TopicA -s 0 ",
        ],
    );
}
