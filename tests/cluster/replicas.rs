//! Comparing nodes, repairing one from another, and joining the log directories of one broker.

use crate::export::lost_messages::finding;
use crate::support::incidents::{
    LOG, incident, json, overwrite, read, repair, steps, zero_middle_page,
};
use crate::support::scratch::{Scratch, cases, json_lines};
use serde_json::{Value, json};
use std::fs;
use std::io::Write;
use std::path::Path;
use std::process::{Command, Stdio};

const SEGMENT: &str = "orders-2/00000000000000000000.log";

/// Adds another node's store to every call.
fn with_node(mut store: Scratch, other: &Path) -> Scratch {
    store.options.push(other.to_str().unwrap().to_owned());
    store
}

fn log_named(comparison: &Value, name: &str) -> Value {
    comparison["logs"]
        .as_array()
        .unwrap()
        .iter()
        .find(|log| log["name"] == name)
        .unwrap()
        .clone()
}

/// Both nodes end at the same offset, but a filler has replaced 40 records on node 3.
#[test]
fn replicas_with_equal_end_offsets_are_told_apart_by_content() {
    let diverged = incident("kafka-replica-3-diverged");
    let nodes = with_node(incident("kafka-replica-1-later"), &diverged.store);
    let comparison = json(&nodes, "replicas");
    let log = log_named(&comparison, "orders-2");
    assert_eq!(
        (&log["best"], &log["divergesAt"]),
        (&json!([0]), &json!(488))
    );
    assert_eq!(log["nodes"][0]["end"], log["nodes"][1]["end"]);
    let lacking = &log["nodes"][1];
    assert_eq!(
        (&lacking["missing"], &lacking["catchesUp"], &lacking["fix"]),
        (&json!(40), &json!(false), &json!("replace"))
    );
    assert_eq!(
        (
            &comparison["advice"]["action"],
            &comparison["advice"]["leader"]
        ),
        (&json!("restore"), &json!(0))
    );
    assert_eq!(
        json(&nodes, "offsets")["replicas"]["advice"],
        comparison["advice"]
    );
    assert_eq!(nodes.run("offsets").status.code(), Some(1));
}

#[test]
fn the_messages_of_a_node_from_a_pipe_are_compared_too() {
    let archive = fs::read(cases().join("incidents/kafka-replica-1-later.tar.zst")).unwrap();
    let diverged = incident("kafka-replica-3-diverged");
    let mut program = Command::new(env!("CARGO_BIN_EXE_storescope"));
    program
        .args(["offsets", "--json", "-"])
        .arg(&diverged.store);
    let program = program.stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = program.spawn().unwrap();
    child.stdin.take().unwrap().write_all(&archive).unwrap();
    let result: Value = serde_json::from_slice(&child.wait_with_output().unwrap().stdout).unwrap();
    assert_eq!(
        log_named(&result["replicas"], "orders-2")["divergesAt"],
        488
    );
}

/// Started as it is, the damaged follower fetched the truncated records again.
#[test]
fn a_damaged_follower_catches_up() {
    let intact = incident("kafka-replica-1-intact");
    let nodes = with_node(incident("kafka-replica-3-page-zeroed"), &intact.store);
    let log = log_named(&json(&nodes, "replicas"), "orders-2");
    assert_eq!(
        (&log["best"], &log["divergesAt"]),
        (&json!([1]), &Value::Null)
    );
    let damaged = &log["nodes"][0];
    assert_eq!(
        (
            &damaged["missing"],
            &damaged["damaged"],
            &damaged["catchesUp"]
        ),
        (&json!(158), &json!(1), &json!(true))
    );
}

#[test]
fn equal_nodes_need_no_copy() {
    let twin = incident("kafka-replica-1-later");
    let identity = twin.store.join("meta.properties");
    let text = fs::read_to_string(&identity).unwrap();
    fs::write(identity, text.replace("node.id=1", "node.id=2")).unwrap();
    let nodes = with_node(incident("kafka-replica-1-later"), &twin.store);
    assert_eq!(
        log_named(&json(&nodes, "replicas"), "orders-2")["best"],
        json!([0, 1])
    );
    let comparison = json(&nodes, "replicas");
    let mut logs = comparison["logs"].as_array().unwrap().iter();
    assert!(logs.all(|log| log["repair"]["receives"] == json!([])));
}

/// The slave ends at 21739 and the master begins at 49152. The real slave never caught up.
#[test]
fn a_slave_that_ends_before_its_master_begins_never_catches_up() {
    let log = &json(
        &incident("rocketmq-slave-ends-before-master-begins"),
        "replicas",
    )["logs"][0];
    assert_eq!(
        (&log["leader"], &log["nodes"][1]["catchesUp"]),
        (&json!(0), &json!(false))
    );
    assert_eq!(
        (&log["nodes"][0]["start"], &log["nodes"][1]["end"]),
        (&json!(49152), &json!(21739))
    );
}

#[test]
fn a_partition_is_repaired_byte_for_byte_from_a_replica() {
    let intact = incident("kafka-replica-1-intact");
    let damaged = with_node(incident("kafka-replica-3-page-zeroed"), &intact.store);
    assert_eq!(json(&damaged, "plan")["plans"][0]["expect"]["lost"], 0);
    let (copy, _) = repair(&damaged);
    assert!(
        fs::read(intact.store.join(SEGMENT))
            .unwrap()
            .starts_with(&fs::read(copy.join(SEGMENT)).unwrap())
    );
}

/// Returns 0 and the ends of the first seven batches of a segment.
fn first_batch_ends(segment: &[u8]) -> Vec<usize> {
    let mut batch_ends = vec![0];
    while batch_ends.len() < 8 {
        let start = batch_ends[batch_ends.len() - 1];
        let length = u32::from_be_bytes(segment[start + 8..start + 12].try_into().unwrap());
        batch_ends.push(start + 12 + length as usize);
    }
    batch_ends
}

/// On real brokers, a filler over the entire range left the two logs different.
#[test]
fn a_replica_that_ends_inside_the_damage_gives_the_batches_that_it_has() {
    let lagging = incident("kafka-replica-1-intact");
    let intact_bytes = fs::read(lagging.store.join(SEGMENT)).unwrap();
    let batch_ends = first_batch_ends(&intact_bytes);
    let (damage, replica_end) = (batch_ends[2]..batch_ends[6], batch_ends[4]);
    fs::write(lagging.store.join(SEGMENT), &intact_bytes[..replica_end]).unwrap();
    let mut damaged = incident("kafka-replica-1-intact");
    overwrite(
        &damaged.store.join(SEGMENT),
        damage.start as u64,
        &vec![0; damage.len()],
    );
    damaged
        .options
        .extend(["--replicas", "1"].map(str::to_owned));

    let damaged = with_node(damaged, &lagging.store);
    let (copy, _) = repair(&damaged);
    let repaired = fs::read(copy.join(SEGMENT)).unwrap();
    assert!(repaired[..replica_end] == intact_bytes[..replica_end]);
    // The batch after the damage is padded over the rest of it.
    assert!(repaired[batch_ends[7]..] == intact_bytes[batch_ends[7]..]);
}

/// The real follower kept its batch of the old epoch, because the copied batches hid the fork.
#[test]
fn nothing_is_copied_after_a_batch_that_a_new_leader_stored_again() {
    const LEADER_EPOCH: u64 = 12;
    let leader = incident("kafka-replica-1-intact");
    let intact_bytes = fs::read(leader.store.join(SEGMENT)).unwrap();
    let batch_ends = first_batch_ends(&intact_bytes);
    let mut stale = incident("kafka-replica-1-intact");
    let segment = stale.store.join(SEGMENT);
    fs::write(&segment, &intact_bytes[..batch_ends[6]]).unwrap();
    overwrite(&segment, batch_ends[2] as u64, &[0; 61]);
    stale.options.extend(["--replicas", "1"].map(str::to_owned));
    let stale = with_node(stale, &leader.store);
    let copied_offsets = || -> Vec<Value> {
        let plan = json(&stale, "plan")["plans"][0].take();
        let steps = plan["steps"].as_array().unwrap().iter();
        let writes = steps.filter(|step| step["do"] == "write" && step["path"] == SEGMENT);
        writes.map(|step| step["offset"].clone()).collect()
    };
    assert_eq!(copied_offsets(), [batch_ends[2], batch_ends[6]]);

    overwrite(
        &leader.store.join(SEGMENT),
        batch_ends[5] as u64 + LEADER_EPOCH,
        &99i32.to_be_bytes(),
    );
    assert_eq!(copied_offsets(), [batch_ends[2]]);
}

#[test]
fn two_commit_logs_that_are_damaged_in_different_places_repair_each_other() {
    const OTHER_DAMAGE: u64 = 1 << 20;
    let other = incident("rocketmq-4.9.7-killed");
    let start = read::<{ 64 << 10 }>(&other.store.join(LOG), OTHER_DAMAGE);
    overwrite(&other.store.join(LOG), OTHER_DAMAGE, &[0; 4096]);
    let nodes = with_node(
        zero_middle_page(incident("rocketmq-4.9.7-killed")),
        &other.store,
    );
    let comparison = json(&nodes, "replicas");
    assert_eq!(
        (
            &comparison["logs"][0]["best"],
            &comparison["advice"]["action"]
        ),
        (&json!([]), &json!("repair"))
    );
    let plan = json(&nodes, "plan")["plans"][0].take();
    assert_eq!(
        (&plan["expect"]["lost"], &plan["expect"]["fillers"]),
        (&json!(0), &json!(0))
    );
    for step in steps(&plan) {
        let (offset, bytes) = (
            step["offset"].as_u64().unwrap(),
            step["bytes"].as_str().unwrap(),
        );
        let original = read::<{ 64 << 10 }>(&other.store.join(LOG), offset)
            .iter()
            .map(|byte| format!("{byte:02x}"))
            .collect::<Vec<_>>()
            .concat();
        assert!(original.starts_with(bytes));
    }
    assert_eq!(read(&nodes.store.join(LOG), OTHER_DAMAGE), start);
}

#[test]
fn a_node_with_another_history_is_never_a_source_for_a_repair() {
    let unrelated = incident("rocketmq-5.3.3-killed");
    let alone = zero_middle_page(incident("rocketmq-4.9.7-killed"));
    let plans = json(&alone, "plan")["plans"].take();
    let nodes = with_node(alone, &unrelated.store);
    assert_eq!(json(&nodes, "plan")["plans"], plans);
    assert_eq!(json(&nodes, "replicas")["logs"][0]["divergesAt"], 0);
}

/// Moves the user partitions of a log directory to a second directory of the same broker.
fn split_into_two_directories(store: &Scratch) {
    let [first, second] = ["disk1", "disk2"].map(|name| store.store.join(name));
    let entries: Vec<_> = fs::read_dir(&store.store)
        .unwrap()
        .map(|entry| entry.unwrap())
        .collect();
    [&first, &second]
        .into_iter()
        .for_each(|dir| fs::create_dir(dir).unwrap());
    for entry in entries {
        let name = entry.file_name().into_string().unwrap();
        let is_user_partition = entry.path().is_dir() && !name.starts_with("__");
        if name.ends_with("-checkpoint") {
            fs::copy(entry.path(), second.join(&name)).unwrap();
        }
        fs::rename(
            entry.path(),
            if is_user_partition { &second } else { &first }.join(&name),
        )
        .unwrap();
    }
    let meta = fs::read_to_string(first.join("meta.properties")).unwrap();
    let lines: Vec<&str> = meta
        .lines()
        .filter(|line| !line.starts_with("directory.id"))
        .collect();
    fs::write(second.join("meta.properties"), lines.join("\n")).unwrap();
}

#[test]
fn the_log_directories_of_one_broker_are_one_store() {
    let store = incident("kafka-page-zeroed");
    let result = |store: &Scratch| {
        (
            json_lines(&store.run("losses --json")),
            json(store, "plan")["plans"].take(),
            json(store, "recover")["advice"].take(),
        )
    };
    let together = result(&store);
    assert!(!together.0.is_empty());
    split_into_two_directories(&store);
    assert_eq!(
        finding(&store, "k-directories-joined").unwrap()["facts"]["count"],
        2
    );
    assert_eq!(result(&store), together);
    store.shorten_indexes();
    let script = String::from_utf8(store.run("plan --sh").stdout).unwrap();
    assert!(script.contains(&format!("store='{}'", store.store.join("disk2").display())));
    assert!(!script.contains("metadata.log.dir"));
}

#[test]
fn mixed_owners_are_found_in_a_tar_archive() {
    let mut store = incident("kafka-replica-1-intact");
    let archive = store.store.with_file_name("store.tar");
    let mut tar = tar::Builder::new(fs::File::create(&archive).unwrap());
    for entry in walkdir::WalkDir::new(&store.store)
        .min_depth(1)
        .into_iter()
        .map(Result::unwrap)
    {
        let (path, mut header) = (
            entry.path().strip_prefix(&store.store).unwrap(),
            tar::Header::new_gnu(),
        );
        header.set_metadata(&entry.metadata().unwrap());
        let owner = if path == Path::new(SEGMENT) { 0 } else { 1000 };
        header.set_uid(owner);
        header.set_gid(owner);
        tar.append_data(
            &mut header,
            path,
            fs::read(entry.path()).unwrap_or_default().as_slice(),
        )
        .unwrap();
    }
    tar.finish().unwrap();
    store.store = archive;
    assert_eq!(
        finding(&store, "owners-mixed").unwrap()["facts"]["path"],
        SEGMENT
    );
}

/// Neither node can start with its file sizes, whatever becomes of the obstacle.
#[test]
fn a_blocked_cluster_still_gets_the_steps_for_the_settings_of_its_nodes() {
    let nodes = incident("rocketmq-slave-ends-before-master-begins");
    let steps = json(&nodes, "replicas")["advice"]["steps"].to_string();
    let own = steps.find("Follow the steps that").expect(&steps);
    assert!(steps[own..].contains("Compare the nodes again"), "{steps}");
}
