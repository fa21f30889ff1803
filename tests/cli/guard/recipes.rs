//! With the options of `docs/guard-deployment.md`, routine events need no operator.

use super::*;
use crate::support::aged::aged;
use crate::support::incidents::{node_of_site, site};
use crate::support::texts::shows;
use rayon::prelude::*;
use std::fs;
use std::os::unix::fs::PermissionsExt;

const RECIPE: &str = "--save saved --repair undo";

fn controller_mode() -> Scratch {
    let mut store = Scratch::unpack("cluster/rocketmq-controller-fork");
    let settings = store.store.join("b0/broker.conf");
    store.store.push("b0/store");
    let options = "--broker rocketmq-5.5.1 --at 2027-01-02T15:15:11Z";
    store.with(&format!("{options} --conf={}", settings.display()))
}

/// Returns an undamaged node of each kind whose process was killed, and whether it can be elected.
fn killed_nodes(last_write: SystemTime) -> Vec<(Scratch, bool)> {
    let master = incident("rocketmq-4.9.7-killed").with("--broker rocketmq-4.9.7 --replicas 2");
    let zookeeper = aged("kafka-retention-zk", 0).with("--set default.replication.factor=3");
    let nodes = [
        (node_of_site("kafka-cluster-one-damaged", "n2"), true),
        (zookeeper, true),
        (master, false),
        (site("rocketmq-master-lost-tail-slave"), false),
        (operation("rocketmq-dledger-killed", ""), true),
        (controller_mode(), true),
    ];
    let dated = |(node, is_electable)| (written_at(node, last_write), is_electable);
    nodes.map(dated).into()
}

/// Returns the log of a node that has started, and whether it has asked for a leader.
#[track_caller]
fn start(node: &Scratch, other_node_leads: bool) -> (String, bool) {
    let script = node.folder.path().join("check");
    write_script(&script, &format!("touch asked; {other_node_leads}"));
    let (status, log) = guard(node, &format!("{RECIPE} --check-replicas ./check"));
    assert_eq!(status, STARTED, "{log}");
    (log, node.folder.path().join("asked").exists())
}

fn write_script(path: &Path, text: &str) {
    fs::write(path, format!("#!/bin/sh\n{text}\n")).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
}

/// No other node leads yet, so a node that asked would wait for the others, and they for it.
#[test]
fn a_killed_process_on_every_node_waits_for_nobody() {
    let nodes = killed_nodes(SystemTime::now());
    nodes.into_par_iter().for_each(|(node, _)| {
        let (log, has_asked) = start(&node, false);
        assert!(!has_asked, "{log}");
    });
}

#[test]
fn one_rebooted_host_starts_once_another_node_leads() {
    let nodes = killed_nodes(before_boot());
    nodes.into_par_iter().for_each(|(node, is_electable)| {
        let (log, has_asked) = start(&node, true);
        assert_eq!(has_asked, is_electable, "{log}");
        assert_eq!(shows(&log, "guard.confirmed"), is_electable, "{log}");
    });
}

/// After a clean shutdown everything is on disk, even if the host has booted since.
#[test]
fn a_rolling_restart_needs_no_operator() {
    let nodes = killed_nodes(before_boot());
    nodes.into_par_iter().for_each(|(node, _)| {
        let mut files = times_of_files(&node.store).into_keys();
        let marker = files.find(|path| path.ends_with("abort") || path.ends_with(".lock"));
        let marker = marker.unwrap();
        fs::remove_file(&marker).unwrap();
        if marker.ends_with(".lock") {
            trim_indexes(&node.store);
            fs::write(marker.with_file_name(".kafka_cleanshutdown"), "").unwrap();
        }
        let (log, has_asked) = start(&node, true);
        // These stores were not really flushed, so a repair may put `abort` back.
        assert!(!has_asked || shows(&log, "guard.repaired"), "{log}");
    });
}

/// Kafka removes the unused entries of each index when it shuts down.
fn trim_indexes(store: &Path) {
    for path in times_of_files(store).into_keys() {
        let entry_size = match path.extension().and_then(|ending| ending.to_str()) {
            Some("index") => 8,
            Some("timeindex") => 12,
            _ => continue,
        };
        let bytes = fs::read(&path).unwrap();
        let entries = bytes.chunks(entry_size);
        let used = entries.take_while(|entry| entry.iter().any(|byte| *byte != 0));
        fs::write(&path, &bytes[..used.count() * entry_size]).unwrap();
    }
}

#[test]
fn a_first_startup_waits_for_nobody() {
    for settings in [
        "process.roles=broker,controller\nnode.id=1\ncontroller.quorum.voters=1@a:1,2@b:1,3@c:1\nlog.dirs=new",
        "zookeeper.connect=a:2181\ndefault.replication.factor=3\nlog.dirs=new",
        "brokerRole=SLAVE\nbrokerId=1\nstorePathRootDir=new",
        "enableDLegerCommitLog=true\ndLegerPeers=n0-a:1;n1-b:1;n2-c:1\nstorePathRootDir=new",
        "enableControllerMode=true\nstorePathRootDir=new",
    ] {
        let mut node = small_damaged();
        node.store.set_file_name("new");
        node.options = vec!["--conf=settings".to_owned()];
        fs::write(node.folder.path().join("settings"), settings).unwrap();
        let (log, has_asked) = start(&node, false);
        assert!(!has_asked && shows(&log, "guard.new"), "{log}");
    }
}

/// The tools print what those of Kafka 4.1.1 do while node 1 is down.
#[test]
fn kafkas_check_needs_a_leader_unless_an_intact_partition_has_no_other_replica() {
    let home = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
    let tools = home.path().join("bin");
    fs::create_dir(&tools).unwrap();
    let partitions = [
        "a.b\tPartition: 0\tLeader: 2\tReplicas: 1,2,3\tIsr: 2,3",
        "a.b\tPartition: 1\tLeader: none\tReplicas: 1,2,3\tIsr: 1",
        "a.b\tPartition: 2\tLeader: 3\tReplicas: 1,2,3\tIsr: 2,3",
        "solo\tPartition: 0\tLeader: none\tReplicas: 1\tIsr: 1",
    ];
    let lines = partitions.map(|line| format!("echo '\tTopic: {line}'"));
    write_script(&tools.join("kafka-topics.sh"), &lines.join("\n"));
    write_script(&tools.join("kafka-get-offsets.sh"), "echo a.b:0:17");
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("examples/check-replicas/kafka.sh");
    for (logs, intact, passes) in [
        ("a.b-0", "", true),
        ("a.b-0 solo-0", "solo-0", true),
        ("solo-0", "solo-0", true),
        ("a.b-0 solo-0", "a.b-0", false),
        ("a.b-1", "a.b-1", false),
        ("a.b-0 a.b-2", "", false),
        ("unknown-0", "unknown-0", false),
    ] {
        let mut check = Command::new("sh");
        check
            .arg(&script)
            .arg("unused")
            .env("KAFKA_HOME", home.path());
        check
            .env("STORESCOPE_NODE", "1")
            .env("STORESCOPE_LOGS", logs);
        let output = check.env("STORESCOPE_INTACT_LOGS", intact).output();
        let output = output.unwrap();
        assert_eq!(output.status.success(), passes, "{logs}: {output:?}");
    }
}
