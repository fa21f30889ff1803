//! All three commands that repair in place are one transaction, wherever they are stopped.

use crate::support::cluster::{Cluster, REPAIR, REVERT, printed};
use crate::support::incidents::overwrite;
use crate::support::program::files_below;
use crate::support::texts::shows;
use fixtures::sampling::step;
use rayon::prelude::*;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;
use std::sync::Mutex;
use std::time::Duration;

const MARK: &str = ".storescope-repair";
/// A build with debug assertions ends after this many writes, as if it were killed.
const STOP: &str = "STORESCOPE_STOP_AFTER_WRITES";
const HELD: i32 = 4;

/// One way to repair a store.
struct Way {
    unpack: fn() -> Cluster,
    repair: &'static str,
    /// The same kind of repair, with another undo file.
    other_repair: &'static str,
    revert: fn(&Cluster) -> Output,
}

const ALONE: Way = Way {
    unpack: queue_gap,
    repair: "repair --replicas 1 --in-place --undo ../undo.zip",
    other_repair: "repair --replicas 1 --in-place --undo ../other.zip",
    revert: |node| node.run("repair --revert ../undo.zip"),
};

const UNATTENDED: Way = Way {
    repair: "guard --replicas 1 --repair ../undo",
    revert: |node| {
        let files = fs::read_dir(node.path("../undo"))
            .unwrap()
            .map(|entry| entry.unwrap().path());
        let undo = files
            .filter(|path| path.extension().unwrap() == "zip")
            .max();
        node.run(&format!("repair --revert {}", undo.unwrap().display()))
    },
    ..ALONE
};

const ALL_NODES: Way = Way {
    unpack: master_behind,
    repair: REPAIR,
    other_repair: "repair --all-nodes --in-place --undo other",
    revert: |cluster| cluster.run(REVERT),
};

fn queue_gap() -> Cluster {
    let mut node = Cluster::with_nodes("rocketmq-queue-gap", "store");
    node.nodes.push("--conf=broker.conf".to_owned());
    node
}

fn master_behind() -> Cluster {
    Cluster::unpack("rocketmq-master-behind")
}

/// The broker's files, without the marks and the lock that a kill leaves.
fn broker_files(cluster: &Cluster) -> BTreeMap<PathBuf, (u64, u32)> {
    let files = cluster.files().into_iter();
    let own = files.filter(|(path, _)| {
        !path
            .file_name()
            .unwrap()
            .to_string_lossy()
            .starts_with(".storescope")
    });
    own.map(|(path, file)| {
        (
            path.strip_prefix(cluster.path("")).unwrap().to_owned(),
            file,
        )
    })
    .collect()
}

fn is_marked(cluster: &Cluster, store: &str) -> bool {
    cluster.path(store).join(MARK).exists()
}

/// Runs `call`, and returns true if it was stopped after this many writes.
fn stop_after(cluster: &Cluster, call: &str, writes: usize) -> bool {
    let mut command = cluster.command(call, &cluster.nodes);
    !command
        .env(STOP, writes.to_string())
        .output()
        .unwrap()
        .status
        .success()
}

/// Returns the stores after the earliest stop that leaves all of them marked.
fn interrupt(way: &Way) -> Cluster {
    let is_all_marked =
        |cluster: &Cluster| cluster.stores.iter().all(|store| is_marked(cluster, store));
    // The search takes a repair for each write, so the tests share its result.
    static EARLIEST: Mutex<BTreeMap<&str, usize>> = Mutex::new(BTreeMap::new());
    let known = EARLIEST.lock().unwrap().get(way.repair).copied();
    let mut attempts = (known.unwrap_or(0)..200).map(|writes| {
        let cluster = (way.unpack)();
        assert!(stop_after(&cluster, way.repair, writes));
        (writes, cluster)
    });
    let (writes, cluster) = attempts.find(|(_, it)| is_all_marked(it)).unwrap();
    EARLIEST.lock().unwrap().insert(way.repair, writes);
    cluster
}

/// Stops the repair after this many writes, and checks both ways out. Returns whether a store had
/// changed, or `None` if the repair has fewer writes.
fn assert_is_recoverable(
    way: &Way,
    writes: usize,
    repaired: &BTreeMap<PathBuf, (u64, u32)>,
) -> Option<bool> {
    let mut was_changed = false;
    for finishes in [true, false] {
        let cluster = (way.unpack)();
        let context = format!("{} after {writes} writes", way.repair);
        let original = broker_files(&cluster);
        if !stop_after(&cluster, way.repair, writes) {
            return None;
        }
        let stopped = broker_files(&cluster);
        was_changed |= stopped != original;
        let marked = cluster
            .stores
            .iter()
            .filter(|store| is_marked(&cluster, store));
        let marked: Vec<_> = marked.collect();
        // Only a verified result may lose its marks.
        let is_safe =
            marked.len() == cluster.stores.len() || [&original, repaired].contains(&&stopped);
        assert!(is_safe, "{context}");
        if finishes {
            for store in &marked {
                let held = cluster.run_alone(&format!("guard {store} --max-loss 1000000"));
                assert_eq!(held.status.code(), Some(HELD), "{context}: {held:?}");
            }
            if !marked.is_empty() {
                let said = cluster.expect(way.other_repair, 3);
                assert!(shows(&said, "repair.mark.remove"), "{context}: {said}");
                assert!(broker_files(&cluster) == stopped, "{context}");
            }
            cluster.expect(way.repair, 0);
            assert!(broker_files(&cluster) == *repaired, "{context}");
        } else if marked.is_empty() && stopped == original {
            continue;
        }
        let reverted = (way.revert)(&cluster);
        assert!(reverted.status.success(), "{context}: {reverted:?}");
        assert!(broker_files(&cluster) == original, "{context}");
        assert!(
            !cluster
                .stores
                .iter()
                .any(|store| is_marked(&cluster, store)),
            "{context}"
        );
    }
    Some(was_changed)
}

#[test]
fn each_command_can_be_stopped_at_every_write() {
    const WRITES_AT_ONCE: usize = 4;
    let step = step(4);
    for way in [ALONE, UNATTENDED, ALL_NODES] {
        let reference = (way.unpack)();
        reference.expect(way.repair, 0);
        let repaired = broker_files(&reference);
        let mut stops = Vec::new();
        while stops.iter().all(Option::is_some) {
            let next = (stops.len()..stops.len() + WRITES_AT_ONCE).into_par_iter();
            stops.par_extend(next.map(|turn| assert_is_recoverable(&way, turn * step, &repaired)));
        }
        let count = |was_changed| {
            stops
                .iter()
                .filter(|stop| **stop == Some(was_changed))
                .count()
        };
        assert!(
            count(false) > 4 / step && count(true) > 4 / step,
            "{}: {stops:?}",
            way.repair
        );
    }
}

#[test]
fn a_mark_is_found_from_the_folder_above_the_store() {
    let mut cluster = interrupt(&ALL_NODES);
    cluster.nodes = ["m", "s"].map(str::to_owned).into();
    assert!(shows(
        &cluster.expect(ALL_NODES.other_repair, 3),
        "all-nodes.unfinished"
    ));
    let alone = cluster.run_alone("repair m --replicas 1 --in-place --undo one.zip");
    assert!(shows(&printed(&alone), "all-nodes.unfinished"), "{alone:?}");
    assert_eq!(cluster.run_alone("guard m").status.code(), Some(HELD));

    let mut node = interrupt(&ALONE);
    node.nodes[0] = ".".to_owned();
    node.expect(ALONE.repair, 0);
    assert!(!is_marked(&node, "store"));
}

#[test]
fn every_command_names_an_unfinished_repair_and_none_copies_it() {
    let node = interrupt(&ALONE);
    for call in [
        "recover",
        "check",
        "repair",
        "guard",
        "repair --replicas 1 --copy ../copy",
    ] {
        let said = printed(&node.run(call));
        assert!(
            said.contains("undo.zip") && said.contains("--revert"),
            "{call}: {said}"
        );
    }
    assert!(!node.path("../copy").exists());
}

#[test]
fn a_mark_that_cannot_be_settled_says_how_to_start_afresh() {
    type Accident = fn(&Cluster);
    let accidents: [Accident; 2] = [
        |node| fs::remove_file(node.path("../undo.zip")).unwrap(),
        |node| fs::write(node.path("store/abort"), "a broker has run").unwrap(),
    ];
    for accident in accidents {
        let node = interrupt(&ALONE);
        accident(&node);
        let files = files_below(&node.path("store/consumequeue"));
        for said in [node.expect(ALONE.repair, 3), node.expect("guard", HELD)] {
            assert!(
                shows(&said, "repair.mark.remove") && said.contains(MARK),
                "{said}"
            );
        }
        assert!(files_below(&node.path("store/consumequeue")) == files);
        fs::remove_file(node.path("store").join(MARK)).unwrap();
        node.expect(ALONE.other_repair, 0);
    }
}

#[test]
fn a_revert_without_a_usable_undo_file_says_how_to_start_afresh() {
    let node = interrupt(&ALONE);
    fs::write(node.path("../undo.zip"), "PK").unwrap();
    let mut answers = vec![
        node.expect(ALONE.repair, 3),
        printed(&(ALONE.revert)(&node)),
    ];
    fs::remove_file(node.path("../undo.zip")).unwrap();
    answers.push(printed(&(ALONE.revert)(&node)));
    for said in answers {
        assert!(shows(&said, "repair.mark.remove"), "{said}");
        assert!(!shows(&said, "repair.error.undo-kept"), "{said}");
    }
}

#[test]
fn the_mark_has_the_absolute_path_and_the_time_of_its_undo_file() {
    let node = interrupt(&ALONE);
    let mark = fs::read_to_string(node.path("store").join(MARK)).unwrap();
    let undo = node.path("../undo.zip").canonicalize().unwrap();
    assert_eq!(mark.lines().next(), undo.to_str());
    let time = |path: PathBuf| path.metadata().unwrap().modified().unwrap();
    assert_eq!(time(node.path("store").join(MARK)), time(undo));
}

/// A full disk leaves the mark empty.
#[test]
fn guard_finishes_its_own_repair_behind_an_empty_mark() {
    for is_own in [true, false] {
        let node = interrupt(&UNATTENDED);
        let path = node.path("store").join(MARK);
        let time = path.metadata().unwrap().modified().unwrap();
        let later = Duration::from_secs(if is_own { 0 } else { 60 });
        let emptied = fs::File::create(&path).unwrap();
        emptied.set_modified(time + later).unwrap();
        node.expect(UNATTENDED.repair, if is_own { 0 } else { HELD });
        assert_eq!(is_marked(&node, "store"), !is_own);
    }
}

#[test]
fn a_half_repaired_store_is_no_replica_to_copy_from() {
    let cluster = interrupt(&ALL_NODES);
    let said = cluster.expect("replicas", 1);
    assert!(shows(&said, "cluster.step.finish"), "{said}");
    fs::remove_file(cluster.path("m/store").join(MARK)).unwrap();
    let said = cluster.expect("repair --in-place --undo one.zip", 3);
    assert!(shows(&said, "repair.error.replica-marked"), "{said}");
}

/// The first run advises adding the third node, about which it has promised nothing.
#[test]
fn a_node_that_is_added_later_puts_no_finished_repair_on_hold() {
    let mut cluster = Cluster::unpack("kafka-short-tail");
    let third = cluster.nodes.pop().unwrap();
    cluster.expect(REPAIR, 1);
    cluster.nodes.push(third);
    let said = cluster.expect(REPAIR, 1);
    assert!(said.contains("--undo undo-2"), "{said}");
    assert!(
        !cluster
            .stores
            .iter()
            .any(|store| is_marked(&cluster, store))
    );
}

/// Destroys a message without a trace in the file's size or time.
fn damage_silently(path: &Path) {
    let time = path.metadata().unwrap().modified().unwrap();
    overwrite(path, 4096, &[0; 4096]);
    fs::File::open(path).unwrap().set_modified(time).unwrap();
}

#[test]
fn all_nodes_stay_held_if_the_result_breaks_a_promise() {
    // One damaged node leaves the logs unequal. If both are damaged, they lose more than promised.
    for (stores, key) in [(1, "nodes.still-unequal"), (2, "repair.broken.loses")] {
        let cluster = interrupt(&ALL_NODES);
        for store in &cluster.stores[cluster.stores.len() - stores..] {
            damage_silently(&cluster.path(store).join("commitlog/00000000000001572864"));
        }
        let said = cluster.expect(REPAIR, 1);
        assert!(
            shows(&said, key) && shows(&said, "all-nodes.unverified"),
            "{said}"
        );
        for store in &cluster.stores {
            assert!(is_marked(&cluster, store));
            assert!(!cluster.path(store).join(".storescope-equal").exists());
        }
        cluster.expect(REVERT, 0);
    }
}

#[test]
fn a_half_repaired_store_gets_no_advice_to_start() {
    let node = interrupt(&ALONE);
    let said = node.expect("recover", 1);
    assert!(shows(&said, "summary.wait.repair-unfinished"), "{said}");
    assert!(!said.contains("Start the broker"), "{said}");
    node.expect(ALONE.repair, 0);
    let said = printed(&node.run("recover"));
    assert!(said.starts_with("Start the broker"), "{said}");
}
