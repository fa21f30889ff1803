//! The all-clear needs proof. Each comment says what the real broker did with the store.

use crate::support::incidents::{action, incident, json, local_plans, problems, steps};
use crate::support::scratch::{Scratch, json_lines, stdout};
use serde_json::{Value, json};
use std::fs;
use storescope::types::AdvisedAction;
use storescope_bytes::store::{DiskUsage, disk};
use storescope_engine::Analysis;
use storescope_model::broker::RecoveryOptions;

const AT: &str = "--at 2026-12-29T01:00Z";

/// Unpacks a case, whose store is in `folder`.
fn case(name: &str, folder: &str) -> Scratch {
    let mut case = Scratch::unpack(&format!("advice/all_clear/{name}")).with(AT);
    case.store.push(folder);
    case
}

/// Unpacks a case with several directories, and names all of `folders` in every call.
fn directories(name: &str, folders: &[&str]) -> Scratch {
    let mut case = case(name, "");
    let mut paths = folders.iter().map(|folder| case.store.join(folder));
    let first = paths.next().unwrap();
    let others: Vec<_> = paths.map(|path| path.display().to_string()).collect();
    case.options.splice(0..0, others);
    case.store = first;
    case
}

fn advice(store: &Scratch) -> Value {
    json(store, "recover")["advice"].take()
}

/// Returns the screen of `recover` as one line.
fn screen(store: &Scratch) -> String {
    let output = store.run("recover");
    Vec::from_iter(stdout(&output).split_whitespace()).join(" ")
}

/// Returns the ids of the findings that break a claim.
fn contradictions(advice: &Value) -> Vec<&str> {
    let claims = advice["claims"].as_array().unwrap().iter();
    claims
        .filter_map(|claim| claim["finding"].as_str())
        .collect()
}

/// 4.0.0 renamed `orders-0` to `-stray`, and served 0 of 500 records.
#[test]
fn an_absent_part_of_the_metadata_log_must_be_restored() {
    let store = case("kafka-metadata-segment-missing", "data").with("--broker kafka-4.0.0");
    assert_eq!(action(&store), "restore");
    assert_eq!(contradictions(&advice(&store)), ["k-metadata-missing"]);
    fs::remove_dir_all(store.store.join("__cluster_metadata-0")).unwrap();
    assert_eq!(action(&store), "restore");
}

/// 4.0.0 served 0 of 500 records.
#[test]
fn the_headline_names_an_absent_partition() {
    let store = case("kafka-partition-folder-missing", "data").with("--broker kafka-4.0.0");
    assert_eq!(action(&store), "start");
    assert_eq!(advice(&store)["dependsOn"], json!(["files"]));
    let output = store.run("recover");
    assert!(stdout(&output).lines().next().unwrap().contains("orders-0"));
    assert_eq!(output.status.code(), Some(1));
    assert!(problems(&store).concat().contains("k-partitions-absent"));
}

#[test]
fn the_partitions_that_are_present_are_still_repaired() {
    let store = incident("kafka-page-zeroed").with("--broker 4.1.1");
    fs::remove_dir_all(store.store.join("__consumer_offsets-0")).unwrap();
    assert_eq!(advice(&store)["dependsOn"], json!(["files"]));
    let copy = store.store.with_file_name("copy");
    store.run(&format!("repair --copy {}", copy.display()));
    assert!(copy.join("meta.properties").exists());
}

/// These are the last files of a store that loses 369 messages.
#[test]
fn loose_files_get_a_verdict_only_on_themselves() {
    let files = case("loose-files", "five-green");
    assert_eq!(advice(&files)["dependsOn"], json!(["files"]));
}

/// The files have one of 27 queues. Rebuilt from nothing, the others would deliver two delayed
/// messages early, or lack 81 messages after a clean shutdown.
#[test]
fn queues_that_were_not_provided_raise_no_alarm() {
    let mut files = Scratch::unpack("advice/all_clear/loose-files").with("--at 2026-12-26T13:45Z");
    files.store.push("five-green");
    assert_eq!(action(&files), "start");
    let assert_harmless = || {
        let outcome = json(&files, "recover");
        assert_eq!(outcome["losses"]["unreachable"], 0);
        assert!(!outcome["findings"].to_string().contains("hazard-"));
    };
    assert_harmless();
    fs::remove_file(files.store.join("abort")).unwrap();
    assert_harmless();
}

/// `disk2` is new. Five partitions with 2,845 records were on the old one.
#[test]
fn a_replaced_disk_is_accepted_and_its_partitions_are_named() {
    let disks = [
        "replaced-disk/disk1",
        "replaced-disk/disk2",
        "replaced-disk/meta",
    ];
    let store = directories("kafka-replaced-disk", &disks);
    assert_eq!(action(&store), "start");
    assert_eq!(advice(&store)["dependsOn"], json!(["files"]));
    assert!(screen(&store).contains("orders-2"));
}

/// Its committed offsets show 50 messages that it never received.
#[test]
fn a_slave_with_offsets_but_no_messages_gets_a_warning() {
    let store = case("rocketmq-slave-never-replicated", "slave/store").with("--broker 4.9.7");
    assert!(problems(&store).concat().contains("offsets-without-log"));
}

/// `readQueueNums` is 2, and 20 unconsumed messages are in queues 2 and 3.
#[test]
fn check_reports_a_broken_claim_as_a_warning() {
    let store = case("rocketmq-messages-beyond-read-queues", "store");
    assert!(problems(&store).concat().contains("readQueueNums"));
}

/// 4.0.0 exits. With the line back, it serves 500 records.
#[test]
fn a_static_quorum_needs_its_voters() {
    let store = case("kafka-voters-line-dropped", "data").with("--broker kafka-4.0.0");
    assert_eq!(action(&store), "configure");
    assert!(screen(&store).contains("controller.quorum.voters"));
    let voters = "--set controller.quorum.voters=0@127.0.0.1:9200";
    assert_eq!(action(&store.with(voters)), "start");
}

/// An init container adds `node.id` to such a file.
#[test]
fn a_missing_node_id_is_taken_from_the_directory() {
    let store = incident("kafka-healthy");
    let file = store.store.with_file_name("configmap.properties");
    let settings = "process.roles=controller,broker\ncontroller.quorum.voters=1@k-1.h:9093\n\
        controller.listener.names=CONTROLLER\nlisteners=PLAINTEXT://:9092,CONTROLLER://:9093\n";
    fs::write(&file, settings).unwrap();
    let store = store.with(&format!("--conf {}", file.display()));
    assert_eq!(action(&store), "start");
    assert!(
        json(&store, "recover")["findings"]
            .to_string()
            .contains("k-node-id-taken")
    );
}

/// 3.1.0 failed again until ZooKeeper's data was restored.
#[test]
fn a_failed_startup_in_the_log_holds_until_a_later_one_completes() {
    let store = case("kafka-zookeeper-wiped", "").with("--broker kafka-3.1.0");
    assert_eq!(action(&store), "configure");
    assert_eq!(contradictions(&advice(&store)), ["last-startup-failed"]);
    assert!(screen(&store).contains("restore ZooKeeper's data"));

    let path = store.store.join("logs/server.log");
    let later = "[2027-01-01 00:00:00,000] INFO starting (kafka.server.KafkaServer)\n\
        [2027-01-01 00:00:09,000] INFO [KafkaServer id=1] started (kafka.server.KafkaServer)\n";
    fs::write(&path, fs::read_to_string(&path).unwrap() + later).unwrap();
    assert_eq!(action(&store), "start");
}

#[test]
fn a_failed_startup_holds_even_if_its_cause_is_unknown_or_not_shown() {
    let store = case("kafka-zookeeper-wiped", "").with("--broker kafka-3.1.0");
    for ending in [
        "ERROR Exiting Kafka. (kafka.Kafka$)",
        "ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)\ncom.example.OddException: no",
    ] {
        let time = "[2026-12-29 00:00:00,000]";
        let log = format!("{time} INFO starting (kafka.server.KafkaServer)\n{time} {ending}\n");
        fs::write(store.store.join("logs/server.log"), log).unwrap();
        assert_eq!(action(&store), "configure");
        assert_eq!(
            contradictions(&advice(&store)),
            ["last-startup-unexplained"]
        );
        assert!(!screen(&store).contains('{'));
    }
}

/// An archive has no disk to measure. 3.9.1 exited again.
#[test]
fn a_full_disk_in_the_log_counts_if_the_disk_cannot_be_measured() {
    let store = case("kafka-disk-full", "disk-full");
    let log = include_bytes!("../cases/explain/real/kafka-disk-full.log");
    fs::write(store.store.join("server.log"), log).unwrap();
    let advise = |usage| {
        let mut files = disk::open(&store.store, &mut drop).unwrap();
        files.set_disk_usage(usage);
        let options = RecoveryOptions::default();
        let analysis = Analysis::from_files(files, &options, &mut drop).unwrap();
        analysis
            .outcome(&mut drop)
            .unwrap()
            .advice
            .unwrap()
            .sentence
    };
    assert!(advise(None).contains("shows a full disk"));
    let (used, free) = (1 << 30, 1 << 40);
    assert!(!advise(Some(DiskUsage { used, free })).contains("shows a full disk"));
}

/// The metadata logs differ from offset 0, and only `n0` knows the topic.
#[test]
fn forked_metadata_logs_are_not_equal() {
    let nodes = directories("kafka-metadata-forked", &["n0/data", "n1/data", "n2/data"]);
    assert_eq!(nodes.run("replicas").status.code(), Some(1));
    assert_eq!(json(&nodes, "replicas")["metadataForksAt"], 0);
    let steps = json(&nodes, "replicas").to_string();
    assert!(
        steps.contains("n0/data, the only node whose metadata has your topics"),
        "{steps}"
    );
    assert!(contradictions(&json(&nodes, "plan")["advice"]).contains(&"nodes-forked"));
}

/// `n1` has the longest logs. Started after the others, the cluster lost 5,546 records. Following
/// `replicas` lost 1,546.
#[test]
fn after_a_power_cut_no_node_relies_on_the_others() {
    let folders = ["n1", "n2", "n3"].map(|node| format!("cluster-power-cut/{node}/kafka"));
    let alone = case("kafka-cluster-power-cut", &folders[0]);
    assert_eq!(advice(&alone)["dependsOn"], json!(["role"]));
    assert!(screen(&alone).contains("storescope replicas"));
    let all = directories(
        "kafka-cluster-power-cut",
        &folders.each_ref().map(String::as_str),
    );
    let planned = json(&all, "plan");
    assert!(contradictions(&planned["advice"]).contains(&"node-ahead"));
    assert_eq!(planned["plans"][0]["expect"]["refetched"], 0);
}

/// `n1` lacks `later-0` entirely. When it was elected, 4,344 records were missing.
#[test]
fn an_old_snapshot_of_a_node_must_not_lead() {
    let folders = ["n1", "n2", "n3"].map(|node| format!("restored-snapshot/{node}/data"));
    let nodes = directories(
        "kafka-restored-snapshot",
        &folders.each_ref().map(String::as_str),
    );
    assert_eq!(nodes.run("plan").status.code(), Some(1));
    assert_eq!(
        contradictions(&json(&nodes, "plan")["advice"]),
        ["node-behind"]
    );
    let compared = json(&nodes, "replicas");
    let mut logs = compared["logs"].as_array().unwrap().iter();
    let later = logs.find(|log| log["name"] == "later-0").unwrap();
    assert_eq!(later["best"], json!([1, 2]));
    assert_eq!(later["nodes"][0]["fix"], "fetch");
}

/// A node of another group was given this group's name.
#[test]
fn logs_without_a_common_message_do_not_replace_each_other() {
    let nodes = directories(
        "rocketmq-other-group-joined",
        &["joined/store", "master/store"],
    );
    let compared = json(&nodes, "replicas");
    assert_eq!(compared["advice"]["action"], "unknown");
    assert_eq!(compared["logs"][0]["nodes"][1]["fix"], "unknown");
    assert!(contradictions(&json(&nodes, "plan")["advice"]).contains(&"node-diverged"));
}

/// A read from offset 1000 began at message 1334. Rebuilding the queue cured that on 4.9.7.
#[test]
fn a_queue_that_an_earlier_startup_shifted_is_rebuilt() {
    let store = case("rocketmq-queue-shifted-after-restart", "store").with("--broker 4.9.7");
    assert_eq!(action(&store), "repair");
    assert_eq!(local_plans(&store)[0]["expect"]["offsetsShifted"], 0);
}

/// With no free byte, 4.1.1 emptied its metadata log and exited. With 1.72 MiB it lost nothing but
/// the torn batch.
#[test]
fn a_full_disk_outranks_the_write_that_it_tore() {
    let store = case("kafka-disk-filled", "disk-full/kafka");
    let mut files = disk::open(&store.store, &mut drop).unwrap();
    files.set_disk_usage(Some(DiskUsage {
        used: 64 << 20,
        free: 0,
    }));
    let analysis = Analysis::from_files(files, &RecoveryOptions::default(), &mut drop).unwrap();
    let outcome = analysis.outcome(&mut drop).unwrap();
    let advice = outcome.advice.unwrap();
    assert_eq!(advice.action, AdvisedAction::Configure);
    assert!(advice.sentence.split(". ").next().unwrap().contains("full"));
    assert_eq!(outcome.losses, None);
}

/// The same node after that failed startup. On the repaired copy, 4.1.1 served all 17,114 records.
#[test]
fn the_topics_of_an_emptied_metadata_log_are_rebuilt() {
    let store = case("kafka-disk-full-restarted", "disk-full-restarted");
    assert_eq!(action(&store), "repair");
    assert_eq!(local_plans(&store)[0]["expect"]["userLost"], 25);
}

/// Metadata without the first partition of a topic would make that stray when its disk returns.
#[test]
fn an_emptied_metadata_log_gets_no_topic_that_lacks_a_partition() {
    let store = case("kafka-disk-full-restarted", "disk-full-restarted");
    fs::remove_dir_all(store.store.join("kafka/orders-0")).unwrap();
    let plans = json(&store, "plan").to_string();
    assert!(!plans.contains("__cluster_metadata-0/00000000000000000000.log"));
    assert_eq!(action(&store), "restore");
}

/// A move between disks had already copied the 275 destroyed records.
#[test]
fn destroyed_records_are_copied_from_a_future_replica() {
    let store = case("kafka-future-copy", "future-copy");
    assert_eq!(local_plans(&store)[0]["expect"]["userLost"], 0);
}

/// 5.5.1 filled its heap and delivered nothing. Resetting 7 links of `timerlog` cured it.
#[test]
fn a_looping_timer_log_is_repaired() {
    let store = case("rocketmq-timer-loop-after-restart", "store").with("--replicas 1");
    assert_eq!(action(&store), "repair");
    let plans = local_plans(&store);
    let in_timer_log = |step: &&Value| step["path"] == "timerlog/00000000000000000000";
    assert_eq!(steps(&plans[0]).filter(in_timer_log).count(), 7);
}

/// 5.3.3 acknowledged 1,268 sends that it never stored.
#[test]
fn a_checkpoint_after_the_last_message_gives_the_period_to_resend() {
    let sentence = advice(&case("rocketmq-full-disk", "store"))["sentence"].to_string();
    assert!(
        sentence.contains("00:21:28.055") && sentence.contains("00:21:46.715"),
        "{sentence}"
    );
}

/// The broker deleted files after 48 hours, as its sample settings say. Its disk was 22% full.
#[test]
fn a_guess_about_the_past_does_not_block_the_start() {
    let mut store = case("rocketmq-retention-48h", "store");
    store.options = ["--at", "2026-12-31T02:51Z"].map(str::to_owned).into();
    assert_eq!(action(&store), "start");
}

/// The store has no damage, but its topic `Re` was deleted and created again.
#[test]
fn the_messages_of_a_deleted_topic_are_not_attributed_to_other_queues() {
    let store = case("rocketmq-recreated-kill9", "store");
    assert_eq!(
        json_lines(&store.run("losses --user-messages --json")),
        [] as [Value; 0]
    );
    assert!(
        !json(&store, "recover")["findings"]
            .to_string()
            .contains("hazard-refused")
    );
}

#[test]
fn a_timer_log_file_is_no_commit_log_file() {
    let folders = ["store", "disk1/commitlog", "disk2/commitlog"];
    assert_eq!(
        advice(&directories("rocketmq-multipath", &folders))["action"],
        "start"
    );
}

/// After a power cut, nobody has a newer `delayOffset.json.bak`.
#[test]
fn no_precaution_needs_a_file_that_does_not_exist() {
    let store = case("rocketmq-power-cut-497", "store");
    assert_eq!(action(&store), "start");
    assert!(!screen(&store).contains("newer copy"));
}

/// Stale queue entries point into the middle of new messages.
#[test]
fn a_stale_queue_entry_gives_no_time() {
    let offsets = json(&case("rocketmq-restarted-after-zeroed-tail", ""), "offsets");
    let queues = offsets["topics"].as_array().unwrap().iter();
    let latest = queues
        .filter_map(|queue| queue["lastUpdate"].as_i64())
        .max();
    assert!(latest.unwrap() < 2_000_000_000_000);
}

/// The metadata log is complete from offset 0. 3.5.1 started and served all 3,400 records.
#[test]
fn only_a_version_that_loads_the_snapshot_is_misled_by_it() {
    for (version, expected) in [("3.5.1", "start"), ("3.6.0", "repair")] {
        let store = case("kafka-3.5.1-newest-snapshot-zeroed", "data");
        assert_eq!(
            action(&store.with(&format!("--broker {version}"))),
            expected
        );
    }
}
