//! `repair --all-nodes` on clusters in which every node lost power.

use crate::support::cluster::{Cluster, REPAIR, REVERT, printed, problem_ids};
use crate::support::incidents::overwrite;
use crate::support::texts::shows;
use serde_json::{Value, json};
use std::fs;

const SEGMENT: &str = "orders-1/00000000000000000000.log";
const LAST_FILE: &str = "commitlog/00000000000001835008";

fn guard_status(cluster: &Cluster, store: &str) -> Option<i32> {
    cluster
        .run_alone(&format!("guard {store} --check-replicas false"))
        .status
        .code()
}

/// Returns the highest end of each log, except the metadata.
fn ends(comparison: &Value) -> Vec<Option<i64>> {
    let logs = comparison["logs"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|log| log["metadata"] == false);
    let end = |log: &Value| {
        log["nodes"]
            .as_array()
            .unwrap()
            .iter()
            .filter_map(|copy| copy["end"].as_i64())
            .max()
    };
    logs.map(end).collect()
}

/// One command gives every node the longest logs, releases `guard`, and can be undone.
#[track_caller]
fn assert_is_made_equal(cluster: &Cluster) {
    assert_is_made_equal_with_status(cluster, 0);
}

/// The status is 1 if the repair exports messages, which must then be sent again.
#[track_caller]
fn assert_is_made_equal_with_status(cluster: &Cluster, status: i32) {
    let (files, before) = (cluster.files(), cluster.comparison());
    assert!(
        cluster
            .expect("repair --all-nodes", 1)
            .contains("--in-place --undo undo")
    );
    assert_eq!(cluster.files(), files);
    cluster.expect(REPAIR, status);
    cluster.assert_equal_logs();
    let after = cluster.comparison();
    assert_eq!(after["advice"]["action"], "start", "{}", after["problems"]);
    // The repair may append a transaction marker that reached no disk.
    for (end, longest) in ends(&after).into_iter().zip(ends(&before)) {
        assert!(
            (0..=1).contains(&(end.unwrap() - longest.unwrap())),
            "{end:?} {longest:?}"
        );
    }
    for store in &cluster.stores {
        assert_eq!(guard_status(cluster, store), Some(0), "{store}");
    }
    cluster.expect(REVERT, 0);
    assert_eq!(cluster.files(), files);
}

/// Started as they were, these clusters lost 1,022, 34 and 274 records that a node had.
#[test]
fn kafka_nodes_on_other_hosts_get_each_others_tails() {
    for name in ["kafka-big-tail", "kafka-short-tail", "kafka-mixed-tails"] {
        let mut cluster = Cluster::unpack(name);
        cluster.reach_with(r#"exec "$@""#);
        assert_is_made_equal(&cluster);
    }
}

#[test]
fn a_master_a_slave_and_dledger_nodes_repair_each_other() {
    for name in ["master-behind", "both-damaged", "dledger-two-damaged"] {
        assert_is_made_equal(&Cluster::unpack(&format!("rocketmq-{name}")));
    }
}

#[test]
fn records_that_reached_no_disk_are_stated_and_hold_no_node() {
    let cluster = Cluster::unpack("kafka-all-short");
    let comparison = cluster.comparison();
    assert_eq!(
        problem_ids(&comparison),
        ["incomplete-copies", "missing-tail"]
    );
    assert_eq!(
        comparison["problems"][0]["lost"],
        json!({ "asItIs": 512, "advised": 0 })
    );
    assert_eq!(
        comparison["problems"][1]["lost"],
        json!({ "asItIs": 160, "advised": 160 })
    );
    assert_is_made_equal(&cluster);
}

#[test]
fn guard_trusts_a_repair_only_until_the_files_change() {
    let cluster = Cluster::unpack("kafka-all-short");
    cluster.expect(REPAIR, 0);
    let awaits_leader = || printed(&cluster.run_alone("guard n1/data")).contains("orders-");
    assert!(!awaits_leader());
    let segment = cluster.path("n1/data").join(SEGMENT);
    fs::write(&segment, fs::read(&segment).unwrap()).unwrap();
    assert!(awaits_leader());
    assert!(problem_ids(&cluster.comparison()).contains(&"held"));
}

#[test]
fn damage_that_every_node_has_gets_the_same_filler() {
    for (name, file, status) in [
        ("kafka-mixed-tails", SEGMENT, 0),
        ("rocketmq-master-behind", LAST_FILE, 1),
    ] {
        let cluster = Cluster::unpack(name);
        for (store, offset) in cluster.stores.iter().zip([4096, 5000, 3000]) {
            overwrite(&cluster.path(store).join(file), offset, &[0; 4096]);
        }
        assert!(problem_ids(&cluster.comparison()).contains(&"damaged-everywhere"));
        assert_is_made_equal_with_status(&cluster, status);
    }
}

/// The zeros begin in a message's properties, so recovery accepts that message.
#[test]
fn the_only_copy_of_a_tail_is_repaired_and_then_shared() {
    let cluster = Cluster::unpack("rocketmq-master-behind");
    overwrite(
        &cluster.path("m/store").join(LAST_FILE),
        37_153,
        &[0; 100_000],
    );
    overwrite(
        &cluster.path("s/store").join(LAST_FILE),
        100_041,
        &[0; 1500],
    );
    assert_is_made_equal_with_status(&cluster, 1);
}

#[test]
fn dledger_exports_what_follows_damage_that_every_node_has() {
    let cluster = Cluster::unpack("rocketmq-dledger-two-damaged");
    for node in ["n0", "n1", "n2"] {
        let file = format!("{node}/store/dledger-{node}/data/00000000000000262144");
        overwrite(&cluster.path(&file), 4096, &[0; 4096]);
    }
    cluster.expect(&format!("{REPAIR} --incident incident"), 1);
    cluster.assert_equal_logs();
    let exported = cluster.exported("incident").len();
    assert!(exported > 300, "{exported}");
}

#[test]
fn a_lost_partition_is_copied_as_a_whole() {
    let cluster = Cluster::unpack("kafka-mixed-tails");
    fs::remove_dir_all(cluster.path("n2/data/orders-1")).unwrap();
    assert_is_made_equal(&cluster);
}

const FIRST_FILE: &str = "commitlog/00000000000000000000";

fn remove_first_segment(cluster: &Cluster, extensions: &[&str]) {
    for extension in extensions {
        let file = format!("n1/data/orders-2/00000000000000000000.{extension}");
        fs::remove_file(cluster.path(&file)).unwrap();
    }
}

#[test]
fn a_lost_first_file_is_copied() {
    for extensions in [&["log"][..], &["log", "index", "timeindex"]] {
        let cluster = Cluster::unpack("kafka-mixed-tails");
        remove_first_segment(&cluster, extensions);
        assert_is_made_equal(&cluster);
    }
    for (name, file) in [
        ("master-behind", format!("m/store/{FIRST_FILE}")),
        (
            "dledger-two-damaged",
            format!("n0/store/dledger-n0/data/{:020}", 0),
        ),
    ] {
        let cluster = Cluster::unpack(&format!("rocketmq-{name}"));
        fs::remove_file(cluster.path(&file)).unwrap();
        assert_is_made_equal(&cluster);
    }
}

#[test]
fn a_first_file_that_retention_explains_is_not_copied() {
    let kafka = Cluster::unpack("kafka-mixed-tails");
    kafka.expect(REPAIR, 0);
    remove_first_segment(&kafka, &["log", "index", "timeindex"]);
    let epochs = kafka.path("n1/data/orders-2/leader-epoch-checkpoint");
    fs::write(epochs, "0\n1\n0 432\n").unwrap();
    assert!(!problem_ids(&kafka.comparison()).contains(&"incomplete-copies"));

    // A new slave begins with its master's last file.
    for (node, hours) in [("m", 0), ("s", 72)] {
        let cluster = Cluster::unpack("rocketmq-master-behind");
        let [file, settings] = [&format!("store/{FIRST_FILE}"), "broker.conf"]
            .map(|name| cluster.path(node).join(name));
        fs::remove_file(&file).unwrap();
        let text = fs::read_to_string(&settings).unwrap();
        fs::write(settings, format!("{text}fileReservedTime={hours}\n")).unwrap();
        assert!(shows(&printed(&cluster.run(REPAIR)), "cluster.note.older"));
        assert!(!file.exists());
    }
}

/// n2 and n3 had restarted without n1. Only an epoch file shows the fork of the transaction log.
#[test]
fn the_newest_epoch_wins_and_the_other_records_are_exported() {
    let cluster = Cluster::unpack("kafka-diverged");
    cluster.expect(REPAIR, 1);
    cluster.assert_equal_logs();
    let count = cluster.exported("undo").len();
    assert!(count >= 340, "{count}");
    assert_eq!(ends(&cluster.comparison())[1], Some(97));
    cluster.expect(REVERT, 0);
    cluster.expect(REPAIR, 1);
    assert_eq!(cluster.exported("undo").len(), count);
}

/// 14 records differ, of which two are the broker's own.
#[test]
fn the_master_wins_and_its_slave_exports_only_its_own_messages() {
    let cluster = Cluster::unpack("rocketmq-stuck-slave");
    let master = cluster.logs(0);
    cluster.expect(REPAIR, 1);
    assert!(cluster.logs(0) == master);
    cluster.assert_equal_logs();
    assert_eq!(cluster.exported("undo").len(), 12);
}

#[track_caller]
fn assert_is_refused(cluster: &Cluster, problem: &str) {
    let files = cluster.files();
    let comparison = cluster.comparison();
    assert!(
        problem_ids(&comparison).contains(&problem),
        "{}",
        comparison["problems"]
    );
    cluster.expect(REPAIR, 3);
    assert_eq!(cluster.files(), files);
    assert!(!cluster.path("undo").exists());
}

#[test]
fn a_fork_without_a_master_is_refused() {
    let cluster = Cluster::unpack("rocketmq-stuck-slave");
    fs::copy(cluster.path("s/broker.conf"), cluster.path("m/broker.conf")).unwrap();
    assert_is_refused(&cluster, "no-winner");
}

#[test]
fn an_empty_file_agrees_with_nothing() {
    assert_is_refused(&Cluster::unpack("rocketmq-empty-replica"), "detached");
}

#[test]
fn controller_mode_refuses_to_copy_into_an_older_epoch() {
    let cluster = Cluster::unpack("rocketmq-master-behind");
    for (node, epochs) in [("m", "1\n0\n1-0\n"), ("s", "2\n0\n1-0\n2-1935924\n")] {
        fs::write(cluster.path(node).join("store/epochFileCheckpoint"), epochs).unwrap();
        let settings = cluster.path(node).join("broker.conf");
        fs::write(
            &settings,
            fs::read_to_string(&settings).unwrap() + "enableControllerMode=true\n",
        )
        .unwrap();
    }
    assert_is_refused(&cluster, "other-epochs");
}

#[test]
fn without_one_replica_no_fork_is_given_up() {
    let mut cluster = Cluster::unpack("kafka-diverged");
    cluster.nodes.pop();
    let before = cluster.logs(0);
    assert_eq!(cluster.comparison()["absentNodes"], json!(["3"]));
    cluster.expect(REPAIR, 1);
    for (name, bytes) in cluster.logs(0) {
        assert!(bytes.starts_with(&before[&name]), "{name}");
    }
}

#[cfg(target_os = "linux")]
#[test]
fn a_running_node_is_only_read() {
    let cluster = Cluster::unpack("rocketmq-master-behind");
    let _lock = crate::support::program::hold_lock(&cluster.path("s/store/lock"));
    let slave = cluster.logs(1);
    cluster.expect(REPAIR, 0);
    assert!(cluster.logs(0) == slave && cluster.logs(1) == slave);
    assert_eq!(fs::read_dir(cluster.path("undo")).unwrap().count(), 1);
}

#[test]
fn a_node_with_two_directories_is_named_by_its_settings() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    let [first, second] = ["n1/data", "n1/more"].map(|path| cluster.path(path));
    fs::create_dir(&second).unwrap();
    fs::rename(first.join("orders-5"), second.join("orders-5")).unwrap();
    let identity = fs::read_to_string(first.join("meta.properties")).unwrap();
    fs::write(
        second.join("meta.properties"),
        identity.replace("directory.id", "#"),
    )
    .unwrap();
    let settings = cluster.path("n1/server.properties");
    let directories = format!("log.dirs={},{}\n", first.display(), second.display());
    fs::write(
        &settings,
        fs::read_to_string(&settings).unwrap() + &directories,
    )
    .unwrap();
    let advice = printed(&cluster.run_alone("recover --conf n1/server.properties"));
    assert!(
        advice.contains("replicas n1/server.properties HOST:PATH..."),
        "{advice}"
    );
    cluster.nodes[0] = "n1/server.properties".to_owned();
    cluster.expect(REPAIR, 0);
    assert_eq!(
        guard_status(&cluster, "--conf n1/server.properties"),
        Some(0)
    );
    fs::rename(second.join("orders-5"), first.join("orders-5")).unwrap();
    cluster.assert_equal_logs();
}

#[test]
fn dledger_logs_outside_their_stores_are_repaired_there() {
    let [usual, mut moved] = [(); 2].map(|()| Cluster::unpack("rocketmq-dledger-two-damaged"));
    let names = ["n0", "n1", "n2"];
    let data = |node| format!("{node}/store/dledger-{node}/data");
    for node in names {
        let folder = moved.path(node);
        fs::rename(moved.path(&data(node)), folder.join("log")).unwrap();
        let settings = fs::read_to_string(folder.join("broker.conf")).unwrap();
        let paths = format!(
            "\nstorePathRootDir={0}/store\nstorePathDLedgerCommitLog={0}/log\n",
            folder.display()
        );
        fs::write(
            folder.join("broker.conf"),
            settings + &paths.replace('\\', "/"),
        )
        .unwrap();
    }
    moved.nodes = names.map(|node| format!("{node}/broker.conf")).into();
    for cluster in [&usual, &moved] {
        cluster.expect("repair --all-nodes --in-place --undo undo", 0);
    }
    for (index, node) in names.into_iter().enumerate() {
        assert!(!moved.path(&data(node)).exists());
        fs::rename(moved.path(node).join("log"), moved.path(&data(node))).unwrap();
        assert!(moved.logs(index) == usual.logs(index));
    }
}

#[test]
fn controller_mode_asks_for_epoch_files_that_are_kept_elsewhere() {
    let cluster = Cluster::unpack("rocketmq-controller-fork");
    for store in &cluster.stores {
        for name in ["epochFileCheckpoint", "epochFileCheckpoint.bak"] {
            let path = cluster.path(store).join(name);
            if path.exists() {
                fs::remove_file(path).unwrap();
            }
        }
    }
    assert_is_refused(&cluster, "unread-epochs");
}

/// A repair of these disks alone would save 78 records. With all disks, it saves 244.
#[test]
fn one_disk_of_several_is_not_the_node() {
    let cluster = Cluster::with_nodes("kafka-two-disks-each", "k1/d1 k2/d1 k3/d1");
    assert_is_refused(&cluster, "partial-node");
    assert!(!cluster.expect("replicas", 1).contains("--all-nodes"));
    let complete = Cluster::with_nodes("kafka-two-disks-each", "k1 k2 k3");
    assert!(complete.expect("replicas", 1).contains("saves 244"));
}

/// Strimzi deletes `quorum-state` before every startup.
#[test]
fn files_that_an_image_rewrites_do_not_cancel_a_repair() {
    let cluster = Cluster::unpack("kafka-all-short");
    cluster.expect(REPAIR, 0);
    fs::remove_file(cluster.path("n1/data/__cluster_metadata-0/quorum-state")).unwrap();
    let identity = cluster.path("n1/data/meta.properties");
    fs::write(&identity, fs::read(&identity).unwrap()).unwrap();
    assert_eq!(guard_status(&cluster, "n1/data"), Some(0));
}
