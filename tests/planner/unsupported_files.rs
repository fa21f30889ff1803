//! No repair destroys what the chosen version cannot read, or what storescope does not simulate.

use crate::support::incidents::{LOG, action, incident, json, local_plans, problems, steps};
use crate::support::scratch::Scratch;
use serde_json::Value;
use std::fs;

fn assert_no_repair(store: &Scratch, format: &str) {
    assert_eq!(action(store), "configure", "{:?}", store.options);
    let plans = local_plans(store);
    assert_eq!(plans.iter().flat_map(steps).count(), 0);
    assert!(problems(store).concat().contains(format), "{format}");
}

/// Under 1.2.0, a repair emptied 1,180 intact records.
#[test]
fn kafka_is_not_repaired_under_a_version_that_cannot_read_its_files() {
    let mut store = incident("kafka-healthy");
    let mut assert_under = |version: &str, format: &str, prepare: &dyn Fn(&Scratch)| {
        prepare(&store);
        store.options = vec!["--broker".to_owned(), version.to_owned()];
        assert_no_repair(&store, format);
    };
    for version in ["0.10.2.2", "1.2.0", "2.0.1", "2.7.0"] {
        assert_under(version, "KRaft", &|_| {});
    }
    assert_under("3.9.2", "metadata.version", &|_| {});
    // Without its KRaft files, only the batches show which versions can read the directory.
    let remove_kraft = |store: &Scratch| {
        fs::remove_dir_all(store.store.join("__cluster_metadata-0")).unwrap();
        for name in ["meta.properties", "bootstrap.checkpoint"] {
            fs::remove_file(store.store.join(name)).unwrap();
        }
    };
    assert_under("2.0.1", "zstd", &remove_kraft);
    assert_under("0.10.2.2", "\"v2\"", &|_| {});
    let add_stray = |store: &Scratch| {
        let folder = store.store.join("clicks-0");
        fs::rename(&folder, folder.with_extension("0f-stray")).unwrap();
    };
    assert_under("2.8.2", "-stray", &add_stray);
}

#[test]
fn a_newer_version_that_reads_the_files_is_no_contradiction() {
    for version in [
        "quay.io/strimzi/kafka:1.2.0-kafka-4.3.1",
        "apache/kafka:4.3",
    ] {
        let store = incident("kafka-healthy").with(&format!("--broker {version}"));
        assert_eq!(action(&store), "start");
        assert_eq!(json(&store, "recover")["broker"]["rulesOf"], "4.3.2");
    }
}

#[test]
fn a_version_without_a_patch_number_has_the_rules_of_its_own_line() {
    let store = incident("kafka-healthy").with("--broker bitnami/kafka:4.0");
    assert_eq!(json(&store, "recover")["broker"]["rulesOf"], "4.0.2");
}

/// Converts the message at `at` to the format with two bytes for the length of its topic. Its last
/// property gets one byte shorter.
fn convert_to_v2(log: &mut [u8], at: usize) {
    let int = |log: &[u8], at: usize| u32::from_be_bytes(log[at..at + 4].try_into().unwrap());
    let end = at + int(log, at) as usize;
    let topic = at + 88 + int(log, at + 84) as usize;
    let properties = topic + 1 + usize::from(log[topic]);
    let length = u16::from_be_bytes([log[properties], log[properties + 1]]) - 1;
    log[properties..properties + 2].copy_from_slice(&length.to_be_bytes());
    log.copy_within(topic..end - 1, topic + 1);
    log[topic] = 0;
    log[at + 7] = 0xab;
}

#[test]
fn rocketmq_is_not_repaired_under_a_version_that_cannot_read_a_message() {
    let store = incident("rocketmq-4.9.7-killed").with("--broker 4.9.7 --replicas 1");
    let path = store.store.join(LOG);
    let head = crate::support::incidents::read::<65536>(&path, 0);
    let next =
        |at: &usize| Some(at + u32::from_be_bytes(head[*at..at + 4].try_into().unwrap()) as usize);
    let starts: Vec<usize> = std::iter::successors(Some(0), next).take(6).collect();
    let write = |bytes: &[u8]| {
        let file = fs::File::options().write(true).open(&path).unwrap();
        std::os::unix::fs::FileExt::write_all_at(&file, bytes, 0).unwrap();
    };
    let mut log = head;
    convert_to_v2(&mut log, starts[4]);
    write(&log);
    assert_no_repair(&store, "MESSAGE_VERSION_V2");
    // Damage stops the startup before that message, which a repair would bring into its reach.
    log[starts[1] + 88..starts[1] + 92].fill(0xff);
    write(&log);
    assert_no_repair(&store, "MESSAGE_VERSION_V2");
}

fn deletes(plan: &Value, path: &str) -> bool {
    steps(plan)
        .any(|step| step["do"] == "delete" && path.starts_with(step["path"].as_str().unwrap()))
}

/// After a repair had deleted `consumequeue/%LMQ%*`, 5.3.3 could not serve 323 of 365 messages.
#[test]
fn a_rebuild_keeps_the_queues_that_it_cannot_rebuild() {
    let mut store = incident("rocketmq-lmq-rebuild-drops-queues").with("--replicas 1");
    store.store.push("store");
    let assert_kept = |kept: &str| {
        assert_eq!(action(&store), "unknown");
        assert!(problems(&store).concat().contains("multi-dispatch"));
        let plans = local_plans(&store);
        assert!(deletes(&plans[0], "consumequeue/Orders/0"));
        assert!(!plans.iter().any(|plan| deletes(plan, kept)), "{kept}");
    };
    assert_kept("consumequeue/%LMQ%dev0/0/00000000000000000000");
    // Multi-dispatch without LMQ fills queues of any name, and only the messages show it.
    let queues = store.store.join("consumequeue");
    for name in ["dev0", "dev1", "dev2"] {
        fs::rename(queues.join(format!("%LMQ%{name}")), queues.join(name)).unwrap();
    }
    assert_kept("consumequeue/dev0/0/00000000000000000000");
}

#[test]
fn a_rebuild_keeps_files_that_the_broker_did_not_write() {
    let store = incident("rocketmq-4.9.7-killed").with("--broker 4.9.7 --replicas 1");
    let queues = store.store.join("consumequeue");
    fs::write(queues.join("notes.txt"), "keep").unwrap();
    let queue = "consumequeue/Orders/0/00000000000000000000";
    let file = fs::File::options()
        .write(true)
        .open(store.store.join(queue));
    file.unwrap().set_len(100).unwrap();
    let plans = local_plans(&store);
    assert!(deletes(&plans[0], queue));
    assert!(!deletes(&plans[0], "consumequeue/notes.txt"));
}
