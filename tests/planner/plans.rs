//! Tests the advice for faults that the live trials found. Each comment says what the real broker
//! did.

use crate::support::incidents::{incident, json, local_plans, overwrite, read, repair, steps};
use crate::support::scratch::{Scratch, run};
use serde_json::Value;
use std::fs;
use std::path::Path;

/// Unpacks the folder of a node, which has its settings file.
fn node(name: &str, release: &str) -> Scratch {
    let options = format!("--broker {release} --at 2026-12-26T16:20Z");
    Scratch::unpack(&format!("advice/replicas/{name}")).with(&options)
}

fn advice(store: &Scratch) -> Value {
    json(store, "plan")["advice"].take()
}

fn plan_for(path: &Path, store: &Scratch) -> Value {
    serde_json::from_slice(&run("plan --json", path, &store.options).stdout).unwrap()
}

fn paths(plan: &Value) -> Vec<&str> {
    let mut paths: Vec<_> = steps(plan).filter_map(|it| it["path"].as_str()).collect();
    paths.dedup();
    paths
}

fn power_failure() -> Scratch {
    node("rocketmq-5.5.0-power-failure", "rocketmq-5.5.0")
}

/// The wheel was flushed after the timer log. 5.5.0 followed its pointers in a cycle until the heap
/// was full.
#[test]
fn timer_slots_past_the_end_of_the_timer_log_are_cleared() {
    let store = power_failure();
    let recovered = json(&store, "recover");
    assert_eq!(recovered["advice"]["action"], "repair");
    let findings = recovered["findings"].to_string();
    assert!(findings.contains("hazard-timer-dangling"));
    let plans = local_plans(&store);
    assert_eq!(paths(&plans[0]), ["timerwheel"]);
    assert_eq!(steps(&plans[0]).count(), 8);
    assert_eq!(plans[0]["expect"]["lost"], 0);
    assert_eq!(plans[1]["expect"]["goesOn"], false);
}

/// Recovery truncates the timer log at its first invalid record, which leaves more slots without a
/// record.
#[test]
fn damage_inside_the_timer_log_loses_no_timed_message() {
    let mut store = power_failure();
    let log = store.store.join("store/timerlog/00000000000000000000");
    overwrite(&log, 4096, &[0; 4096]);
    let best = local_plans(&store).remove(0);
    assert!(steps(&best).count() > 8);
    assert_eq!(best["expect"]["userLost"], 0);

    // Without any record, the timer does not read its queue again, so the slots are all that is
    // left.
    fs::remove_file(log).unwrap();
    store = store.with("--replicas 1");
    assert_eq!(advice(&store)["action"], "restore");
    let repairs = local_plans(&store);
    assert_eq!(
        repairs.iter().flat_map(steps).count(),
        0,
        "none ends the loop"
    );
}

fn without_idle_queues(release: &str) -> Scratch {
    let options = format!("--broker rocketmq-{release} --at 2026-12-26T13:45Z");
    let store = incident("rocketmq-idle-queue-expired").with(&options);
    fs::remove_dir_all(store.store.join("store/consumequeue/Seq")).unwrap();
    store
}

/// Retention has deleted every message of `Seq`. Without its files, the queues restarted at 0, and
/// a group skipped 68 new messages.
#[test]
fn idle_queues_without_files_are_recreated_at_their_committed_offsets() {
    let mut store = without_idle_queues("4.9.7");
    store.store.push("store");
    let plans = local_plans(&store);
    let shifted = |plan: &Value| plan["expect"]["offsetsShifted"].clone();
    assert_eq!(Vec::from_iter(plans.iter().map(shifted)), [0, 68]);
    assert_eq!(paths(&plans[0]).len(), 4);

    let copy = repair(&store).0;
    let after = plan_for(&copy, &store);
    assert_eq!(after["advice"]["action"], "start");
    assert_eq!(shifted(&after["plans"][0]), 0);
    assert_eq!(after["plans"][0]["expect"]["blocking"], 0);
}

/// A committed offset is only a lower bound, and a node that copies from a master needs the exact
/// end.
#[test]
fn an_elected_node_takes_idle_queues_from_another_node_and_a_slave_needs_none() {
    let elected = advice(&without_idle_queues("5.3.3").with("--set enableControllerMode=true"));
    assert_eq!(elected["action"], "restore");
    let sentence = elected["sentence"].as_str().unwrap();
    assert!(sentence.contains("consumequeue/Seq/3"), "{sentence}");

    let slave = without_idle_queues("4.9.7").with("--set brokerRole=SLAVE --set brokerId=1");
    assert_eq!(local_plans(&slave)[0]["expect"]["offsetsShifted"], 0);
    assert_eq!(advice(&slave)["action"], "start");
}

/// A corrupt checkpoint takes its log directory offline.
#[test]
fn a_corrupt_checkpoint_is_deleted_only_in_its_own_directory() {
    let mut store = incident("kafka-jbod-nul-checkpoint").with("--broker kafka-3.6.2");
    store.store.push("jbod-nul-checkpoint");
    let file = |root: &Path, disk: &str, name: &str| {
        fs::read(root.join(format!("{disk}/kafka/{name}-offset-checkpoint"))).ok()
    };
    let second = store.store.join("disk2/kafka");
    fs::write(second.join("replication-offset-checkpoint"), [0; 40]).unwrap();
    assert_eq!(advice(&store)["action"], "repair");

    let copy = repair(&store).0;
    for (corrupt, intact, name) in [
        ("disk1", "disk2", "recovery-point"),
        ("disk2", "disk1", "replication"),
    ] {
        assert_eq!(file(&copy, corrupt, name), None);
        let kept = file(&copy, intact, name);
        assert!(kept.is_some() && kept == file(&store.store, intact, name));
    }
    assert_eq!(plan_for(&copy, &store)["advice"]["action"], "start");
}

const COMPACTED_SEGMENT: &str = "data/profiles-0/00000000000000000000.log";

/// A follower fetches only what follows its log end, so it keeps the damage in a closed segment.
#[test]
fn a_follower_refetches_damage_in_a_compacted_segment() {
    let damages: [fn(&Path); 2] = [
        |segment| overwrite(segment, 8 * 4096, &[0; 4096]),
        |segment| overwrite(segment, 40986, &[read::<1>(segment, 40986)[0] ^ 1]),
    ];
    for damage in damages {
        let store = node("kafka-4.4.0-compacted-follower", "kafka-4.4.0");
        damage(&store.store.join(COMPACTED_SEGMENT));
        let plans = local_plans(&store);
        assert_eq!(plans[0]["steps"][0]["do"], "truncate");
        assert_eq!(plans[0]["expect"]["userLost"], 0);
        let diverged = plans.iter().map(|plan| &plan["expect"]["replicasDiverge"]);
        assert_eq!(Vec::from_iter(diverged), [0, 1]);
    }
}

/// The followers kept their intact copy of a batch that the only in-sync replica had damaged.
#[test]
fn a_leader_that_keeps_damage_diverges_from_its_followers() {
    let store = node("kafka-4.4.0-only-in-sync", "kafka-4.4.0");
    let segment = store.store.join("data/events-0/00000000000000000215.log");
    overwrite(&segment, 825_183, &[read::<1>(&segment, 825_183)[0] ^ 1]);
    let expected = |member: &str| -> Vec<Value> {
        let plans = local_plans(&store).into_iter();
        plans.map(|plan| plan["expect"][member].clone()).collect()
    };
    assert_eq!(expected("replicasDiverge"), [0, 1]);

    // The node fetches this page of its metadata again, which had the replicas of the partition.
    let metadata = "data/__cluster_metadata-0/00000000000000000000.log";
    overwrite(&store.store.join(metadata), 4096, &[0; 4096]);
    assert_eq!(expected("replicasDiverge"), [0, 1]);
    assert_eq!(expected("lostByCrash"), [0, 0]);
}

/// Restoring the partition from the replica that had failed earlier lost 130 records. Starting as
/// it is lost none.
#[test]
fn the_only_in_sync_replica_is_never_sent_to_another_replica() {
    let store = node("kafka-4.4.0-only-in-sync", "kafka-4.4.0");
    let segment = store.store.join("data/orders-0/00000000000000000000.log");
    let bytes = fs::read(&segment).unwrap();
    fs::write(&segment, &bytes[..bytes.len() - 30]).unwrap();
    let answer = json(&store, "plan");
    let sentence = answer["advice"]["sentence"].as_str().unwrap();
    assert!(sentence.contains("only in-sync replica"), "{sentence}");
    assert!(!sentence.contains("or a replica"), "{sentence}");
    assert_eq!(
        answer["plans"][1]["title"],
        "Restore from a backup: orders-0."
    );
}

/// A power failure had removed the record that left this node as the only in-sync replica.
/// Truncating its log lost 260 more records than starting as it is.
#[test]
fn metadata_that_has_lost_records_does_not_make_a_follower() {
    let damages: [fn(&Path); 2] = [
        |log| overwrite(log, fs::metadata(log).unwrap().len() - 200, &[0; 200]),
        |log| {
            let bytes = fs::read(log).unwrap();
            fs::write(log, &bytes[..bytes.len() - 10]).unwrap();
        },
    ];
    let truncates =
        |store: &Scratch| steps(&local_plans(store)[0]).any(|it| it["do"] == "truncate");
    for damage in damages {
        let store = node("kafka-4.4.0-compacted-follower", "kafka-4.4.0");
        let segment = store.store.join(COMPACTED_SEGMENT);
        overwrite(&segment, 8 * 4096, &[0; 4096]);
        let metadata = "data/__cluster_metadata-0/00000000000000000000.log";
        damage(&store.store.join(metadata));
        let unsettled = advice(&store);
        assert_eq!(unsettled["dependsOn"], serde_json::json!(["role"]));
        let sentence = unsettled["sentence"].as_str().unwrap();
        assert!(sentence.contains("storescope replicas"), "{sentence}");
        assert!(!truncates(&store));
        assert!(truncates(&store.with("--replicas 2")));
    }
}

/// A follower that was out of sync still had 75 of the destroyed records, and kept them where the
/// repaired leader had a marker.
#[test]
fn the_only_in_sync_replica_looks_for_destroyed_records_on_the_others() {
    let store = node("kafka-4.4.0-only-in-sync", "kafka-4.4.0");
    let segment = store.store.join("data/orders-0/00000000000000000000.log");
    overwrite(&segment, 4096, &[0; 4096]);
    let advice = advice(&store);
    let sentence = advice["sentence"].as_str().unwrap();
    assert!(sentence.contains("plan STORE OTHER_STORE"), "{sentence}");
}

/// Kafka 4.4.0 began a new metadata log, and renamed every partition to `-stray`.
#[test]
fn the_only_controller_serves_no_partition_after_it_truncates_all_its_metadata() {
    let store = incident("kafka-killed").with("--broker kafka-4.1.1");
    let metadata = store
        .store
        .join("__cluster_metadata-0/00000000000000000000.log");
    let records = store
        .run("export")
        .stdout
        .split(|byte| *byte == b'\n')
        .count() as u64
        - 1;
    overwrite(&metadata, 0, &[0; 4096]);
    let plans = json(&store, "plan")["plans"].take();
    let as_it_is = plans.as_array().unwrap().last().unwrap();
    assert_eq!(steps(as_it_is).count(), 0);
    assert!(records > 0);
    assert!(as_it_is["expect"]["userLost"].as_u64().unwrap() >= records);
}

/// A follower marked the partition as failed when it fetched a filler with the leader epoch -1.
#[test]
fn fillers_and_markers_have_the_leader_epoch_of_their_neighbours() {
    const SEGMENT: &str = "payments-0/00000000000000000000.log";
    let epochs = |directory: &Path| {
        let segment = directory.join(SEGMENT);
        let (mut position, mut epochs) = (0, Vec::new());
        while position < fs::metadata(&segment).unwrap().len() {
            epochs.push(i32::from_be_bytes(read(&segment, position + 12)));
            position += 12 + u64::from(u32::from_be_bytes(read(&segment, position + 8)));
        }
        epochs.dedup();
        epochs
    };
    let mut store = without_metadata_tail();
    store.store.push("data");
    let original = epochs(&store.store);
    assert!(original[0] > 0);
    overwrite(&store.store.join(SEGMENT), 4096, &[0; 4096]);
    assert_eq!(epochs(&repair(&store).0), original);
}

/// The zeroed end of the metadata log had created both internal topics.
fn without_metadata_tail() -> Scratch {
    let store = Scratch::unpack("advice/replicas/kafka-4.4.0-metadata-tail-zeroed");
    fs::remove_file(store.store.join("data/recovery-point-offset-checkpoint")).unwrap();
    store.with("--broker kafka-4.4.0 --at 2026-12-27T06:50Z")
}

/// The internal topics became stray. A transaction hung in two partitions, and the groups lost
/// their offsets.
#[test]
fn topics_that_the_end_of_the_metadata_log_had_are_rebuilt() {
    let mut store = without_metadata_tail();
    store.store.push("data");
    let findings = json(&store, "recover")["findings"].take();
    let hangs = |it: &Value| it["id"] == "k-marker-lost" && it.to_string().contains("payments-1");
    assert!(findings.as_array().unwrap().iter().any(hangs));

    let plans = local_plans(&store);
    assert_eq!(plans.len(), 2);
    let expect = &plans[0]["expect"];
    assert_eq!(expect["lost"], 0);
    assert_eq!(expect["transactionsAffected"], 0);
    assert!(expect["metadataLost"].as_u64().unwrap() > 0);
    assert_eq!(
        plan_for(&repair(&store).0, &store)["advice"]["action"],
        "start"
    );
}

#[test]
fn a_damaged_metadata_log_gets_no_topic_that_lacks_a_partition() {
    let mut store = without_metadata_tail();
    store.store.push("data");
    let rebuilds = || {
        let plans = local_plans(&store);
        let mut changes = plans.iter().flat_map(steps);
        changes.any(|step| step.to_string().contains("__cluster_metadata-0"))
    };
    assert!(rebuilds());
    fs::remove_dir_all(store.store.join("__consumer_offsets-1")).unwrap();
    assert!(!rebuilds());
}

/// With the version only in the snapshot at offset 0, Kafka 4.4.0 exited with "Unknown metadata
/// version". It started once the log had that record again.
#[test]
fn a_metadata_log_that_has_lost_its_version_takes_it_from_the_initial_records() {
    let store = Scratch::unpack("advice/replicas/kafka-4.4.0-metadata-head-zeroed")
        .with("--broker kafka-4.4.0 --at 2026-12-27T08:30Z");
    assert_eq!(json(&store, "recover")["advice"]["action"], "repair");
    let version = b"metadata.version"
        .map(|byte| format!("{byte:02x}"))
        .concat();
    assert!(steps(&local_plans(&store)[0]).any(|step| step.to_string().contains(&version)));

    let initial = "disk1/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";
    fs::remove_file(store.store.join(initial)).unwrap();
    assert_eq!(json(&store, "recover")["advice"]["action"], "restore");
    for plan in local_plans(&store) {
        assert!(steps(&plan).all(|step| !step.to_string().contains("__cluster_metadata")));
    }
}

/// Two of the three destroyed messages had been delivered, which the saved offsets did not show.
#[test]
fn destroyed_delayed_messages_may_have_been_delivered() {
    let store = Scratch::unpack("advice/replicas/rocketmq-5.3.3-delayed-zeroed")
        .with("--broker rocketmq-5.3.3 --replicas 1 --at 2026-12-27T06:50Z");
    let price = local_plans(&store)[0]["price"].to_string();
    assert!(price.contains("may already have been delivered"), "{price}");
}

/// After a power failure, the slave had 8 messages of which the master's files had no trace.
#[test]
fn a_crashed_master_is_compared_with_its_slave() {
    for (copies, compares) in [(1, false), (2, true)] {
        let options = format!("--broker rocketmq-4.9.7 --replicas {copies}");
        let advice = advice(&incident("rocketmq-4.9.7-killed").with(&options));
        let sentence = advice["sentence"].to_string();
        assert_eq!(
            sentence.contains("storescope replicas"),
            compares,
            "{sentence}"
        );
    }
}
