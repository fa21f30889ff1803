//! Tests RocketMQ stores with a history: retention has run, a repair was made, or power failed.
//! Each comment says what the real broker did.

use crate::support::incidents::{action, incident, json, local_plans, problems, repair, steps};
use crate::support::scratch::{Scratch, json_lines, stdout};
use serde_json::Value;
use std::fs;
use std::path::PathBuf;

/// Unpacks a store that was written shortly before the startup time given here.
fn recent(name: &str, version: &str) -> Scratch {
    incident(name).with(&format!(
        "--broker rocketmq-{version} --at 2026-12-26T13:45Z"
    ))
}

fn path(store: &Scratch, inside: &str) -> PathBuf {
    store.store.join("store").join(inside)
}

fn as_it_is(store: &Scratch) -> Value {
    let mut plans = local_plans(store).into_iter();
    plans.find(|plan| steps(plan).next().is_none()).unwrap()["expect"].take()
}

fn ids(store: &Scratch, command: &str) -> Vec<String> {
    let answer = json(store, command);
    let findings = answer["findings"].as_array().unwrap().iter();
    findings
        .map(|finding| finding["id"].as_str().unwrap().to_owned())
        .collect()
}

/// 4.9.7 rebuilt 18 entries of delayed messages without their due time, and delivered none early.
#[test]
fn delayed_messages_that_are_due_or_wait_for_earlier_ones_are_not_early() {
    let store = recent("rocketmq-idle-queue-expired", "4.9.7");
    let best = local_plans(&store).remove(0);
    assert_eq!(steps(&best).count(), 0);
    assert_eq!(best["expect"]["deliveredEarly"], 0);
    assert!(!ids(&store, "recover").contains(&"hazard-delivery-time".to_owned()));

    // Without its entries, nothing holds back the messages of the two-hour level.
    fs::remove_dir_all(path(&store, "consumequeue/SCHEDULE_TOPIC_XXXX/17")).unwrap();
    assert!(as_it_is(&store)["deliveredEarly"].as_u64() > Some(0));
}

/// Retention has deleted every message of `Seq`. Without its queue files, 4.9.7 restarted it at 0,
/// and a group skipped 68 new messages.
#[test]
fn rebuilding_the_queues_keeps_those_that_retention_has_emptied() {
    let mut store = recent("rocketmq-idle-queue-expired", "4.9.7");
    fs::remove_file(path(&store, "abort")).unwrap();
    // A file of the wrong size stops startup. This queue cannot be kept, and no committed offset
    // shows its end, so the plan must count its 19 offsets.
    let offsets = path(&store, "config/consumerOffset.json");
    let committed = fs::read_to_string(&offsets).unwrap();
    fs::write(&offsets, committed.replace("2:15,3:19", "2:15,3:0")).unwrap();
    let file = path(&store, "consumequeue/Seq/3/00000000000000000000");
    fs::write(&file, &fs::read(&file).unwrap()[..4000]).unwrap();
    let best = local_plans(&store).remove(0);
    assert!(steps(&best).any(|step| step["path"] == "consumequeue/Orders"));
    assert_eq!(best["expect"]["userLost"], 0);
    assert_eq!(best["expect"]["offsetsShifted"], 19);
    assert!(stdout(&store.run("plan")).contains("will restart at offset 0"));
    // Dispatch reads the entire log of 1.5 MiB, although the recovery scan reads only its last
    // files.
    assert!(best["expect"]["bytesRead"].as_u64() > Some(1_500_000));

    store.store = path(&store, "");
    store.store = repair(&store).0;
    assert!(store.store.join("consumequeue/Seq/0").is_dir());
    assert_eq!(json(&store, "recover")["advice"]["action"], "start");
}

/// A log page and a queue page are lost together. At a filler without a body, the 4.9.7 client
/// threw and skipped 42 intact messages.
#[test]
fn fillers_have_a_body_and_are_no_loss_at_the_next_startup() {
    let mut store = recent("rocketmq-empty-body-filler", "4.9.7");
    store.store = path(&store, "");
    assert_eq!(local_plans(&store)[0]["expect"]["userLost"], 9);
    store.store = repair(&store).0;
    let log = fs::read(store.store.join("commitlog/00000000000002097152")).unwrap();
    let int = |at: usize| u32::from_be_bytes(log[at..at + 4].try_into().unwrap());
    let (mut at, mut fillers) = (0, 0);
    while int(at + 4) == 0xdaa3_20a7 {
        assert_ne!(int(at + 84), 0, "the record at {at} has no body");
        fillers += u32::from(int(at + 36) >> 16 == 0x5353);
        at += int(at) as usize;
    }
    assert!(fillers >= 7);
    assert_eq!(as_it_is(&store)["userLost"], 0);
}

/// A repaired copy was started and killed again. The next startup lost nothing.
#[test]
fn fillers_of_an_earlier_repair_are_counted_but_not_lost() {
    let expect = as_it_is(&recent("rocketmq-repaired-then-killed", "4.9.7"));
    assert_eq!(
        (&expect["lost"], &expect["fillers"]),
        (&0.into(), &16.into())
    );
}

/// The disk ran full in the middle of a record, before its topic was written.
#[test]
fn a_torn_record_without_a_topic_is_listed() {
    let store = recent("rocketmq-disk-full-slow", "4.9.7");
    let lost = json_lines(&store.run("losses --json --user-messages"));
    let offsets: Vec<&Value> = lost.iter().map(|row| &row["physicalOffset"]).collect();
    assert_eq!(offsets, [1_187_658]);
}

/// Both copies of `consumerOffset.json` are empty. On 4.5.1 a group with default settings received
/// all 460 messages again.
#[test]
fn a_group_without_offsets_receives_everything_again() {
    let store = recent("rocketmq-consumer-offsets-emptied", "4.5.1");
    assert_eq!(as_it_is(&store)["redelivered"], 460);
}

/// A power cut left `consumerOffset.json` empty and its `.bak` intact. The broker started well.
#[test]
fn an_intact_backup_needs_no_restore() {
    let mut store = recent("rocketmq-dledger-power-cut", "4.9.7");
    store.store = store.store.join("n0");
    assert_eq!(json(&store, "recover")["advice"]["action"], "start");
    fs::write(path(&store, "config/topics.json"), "{\"topicConfigTa").unwrap();
    assert_eq!(json(&store, "recover")["advice"]["action"], "start");
    fs::write(path(&store, "config/consumerOffset.json.bak"), "").unwrap();
    assert_eq!(json(&store, "recover")["advice"]["action"], "restore");
}

/// After `kill -9` and a restart of 4.9.7, queries by key found none of the 40 messages.
#[test]
fn an_index_that_an_earlier_startup_deleted_is_reported() {
    let store = recent("rocketmq-dledger-index-lost-at-restart", "4.9.7");
    let reported = problems(&store).join("\n");
    assert!(reported.contains("\"index-lost\"") && reported.contains("\"messages\":40"));
    assert!(problems(&store.with("--set messageIndexEnable=false")).is_empty());
}

/// 4.5.1 has run and received nothing, so it has created neither `commitlog/` nor `consumequeue/`.
#[test]
fn a_store_that_never_had_a_message_starts() {
    let store = recent("rocketmq-new-store-without-commitlog", "4.5.1");
    assert_eq!(action(&store), "start");

    // The same files of a store that had messages are an incomplete copy.
    let used = recent("rocketmq-consumer-offsets-emptied", "4.5.1");
    for folder in ["commitlog", "consumequeue"] {
        fs::remove_dir_all(path(&used, folder)).unwrap();
    }
    assert!(ids(&used, "recover").contains(&"possibly-linked".to_owned()));
}

#[test]
fn messages_that_retention_deleted_are_not_lost_user_messages() {
    let store = recent("rocketmq-retention-healthy", "4.9.7");
    assert!(!json_lines(&store.run("losses --json")).is_empty());
    assert!(json_lines(&store.run("losses --json --user-messages")).is_empty());
    assert!(!stdout(&store.run("recover")).contains("older files"));
}

#[test]
fn the_list_of_user_messages_omits_internal_records_for_both_brokers() {
    for name in ["rocketmq-5.3.3-page-zeroed", "kafka-page-zeroed"] {
        let store = incident(name);
        let mut rows = json_lines(&store.run("losses --json"));
        rows.retain(|row| row["kind"] == "user" && row["fate"] != "cleaned");
        assert!(!rows.is_empty());
        assert_eq!(
            json_lines(&store.run("losses --json --user-messages")),
            rows
        );
    }
}

#[test]
fn the_lock_files_of_rocksdb_may_be_empty() {
    let store = recent("rocketmq-rocksdb-lock-files", "5.3.3");
    assert!(!ids(&store, "recover").contains(&"zero-length".to_owned()));
}

#[test]
fn no_duplicates_are_claimed_without_the_config_directory() {
    let store = recent("rocketmq-rocksdb-lock-files", "5.3.3");
    let claims = || ids(&store, "recover").join(" ").matches("-twice").count();
    assert_eq!(claims(), 2);
    fs::remove_dir_all(path(&store, "config")).unwrap();
    assert_eq!(claims(), 0);
}

/// fastjson 1.2.83 reads the edited files as the same tables, and throws on a word in place of an
/// offset.
#[test]
fn edited_metadata_is_read_as_the_broker_reads_it() {
    let store = recent("rocketmq-retention-healthy", "4.9.7");
    let offsets = || stdout(&store.run("offsets")).to_owned();
    let edit = |name: &str, old: &str, new: &str| {
        let file = path(&store, "config").join(name);
        let text = fs::read_to_string(&file).unwrap();
        assert!(text.contains(old), "{name}");
        fs::write(file, text.replace(old, new)).unwrap();
    };
    let before = offsets();
    edit("topics.json", "QueueNums\":4", "QueueNums\":\"4\"");
    edit("consumerOffset.json", ",1:", ".0, // edited\n\"1\":");
    edit("delayOffset.json", ",2:", ".0,/* edited */2:");
    assert_eq!(offsets(), before);
    edit("consumerOffset.json", "{0:", "{9:\"last\",0:");
    assert!(offsets().contains("consumerOffset.json: The file is corrupt"));
}

/// 4.4.0 ignores the newer spelling of the setting. It skipped the log files, started empty, and
/// served none of the 138 messages.
#[test]
fn log_files_that_an_old_version_ignores_need_their_size_configured() {
    let store = incident("rocketmq-4.4.0-clean-shutdown");
    let conf = store.store.with_file_name("broker.conf");
    fs::write(&conf, "mappedFileSizeCommitLog=16384\n").unwrap();
    let store = store.with(&format!("--broker 4.4.0 --conf {}", conf.display()));
    assert_eq!(action(&store), "configure");
    let best = local_plans(&store).remove(0);
    assert_eq!(best["steps"][0]["setting"], "mapedFileSizeCommitLog");
    assert_eq!(best["expect"]["lost"], 0);
    assert!(as_it_is(&store)["lost"].as_u64() > Some(130));
}
