//! A fork in one log does not keep the others from being made equal.

use crate::support::cluster::{Cluster, REPAIR, problem_ids};
use crate::support::incidents::overwrite;
use crate::support::texts::shows;
use std::fs;
use std::path::PathBuf;

const NODES: [&str; 3] = ["k1", "k2", "k3"];

fn old_fork() -> Cluster {
    Cluster::with_nodes("kafka-old-fork", "k1 k2 k3")
}

fn segments(cluster: &Cluster, node: &str, partition: &str) -> Vec<PathBuf> {
    let folders = ["d1", "d2"].map(|disk| cluster.path(node).join(disk).join(partition));
    let folder = folders.into_iter().find(|it| it.exists()).unwrap();
    let files = fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
    let mut logs: Vec<_> = files
        .filter(|path| path.extension().is_some_and(|it| it == "log"))
        .collect();
    logs.sort();
    logs
}

fn copies(cluster: &Cluster, partition: &str) -> [Vec<u8>; 3] {
    NODES.map(|node| {
        let files = segments(cluster, node, partition).into_iter();
        files.flat_map(|path| fs::read(path).unwrap()).collect()
    })
}

/// Gives one batch of k2's `orders-0` other content with a valid checksum. Returns its offsets.
fn rewrite_batch(cluster: &Cluster, is_last: bool) -> Vec<i64> {
    const CHECKSUM: usize = 17;
    const BASE_TIMESTAMP_END: usize = 35;
    let mut files = segments(cluster, "k2", "orders-0");
    files.retain(|path| path.metadata().unwrap().len() > 0);
    let path = if is_last { files.last() } else { files.first() }.unwrap();
    let bytes = fs::read(path).unwrap();
    let number = |at: usize| u32::from_be_bytes(bytes[at..at + 4].try_into().unwrap());
    let end_of = |start: usize| start + 12 + number(start + 8) as usize;
    let mut start = end_of(0);
    while is_last && end_of(start) < bytes.len() {
        start = end_of(start);
    }
    let mut batch = bytes[start..end_of(start)].to_vec();
    batch[BASE_TIMESTAMP_END - 1] ^= 1;
    let checksum = crc32c::crc32c(&batch[CHECKSUM + 4..]);
    batch[CHECKSUM..CHECKSUM + 4].copy_from_slice(&checksum.to_be_bytes());
    overwrite(path, start as u64, &batch);
    let first = i64::from(number(start + 4));
    (first..=first + i64::from(number(start + 23))).collect()
}

/// One old batch of `__transaction_state-0` differs on k2. Started as they were, the nodes lost 24
/// records.
#[test]
fn copies_that_agree_again_keep_their_old_batch_and_get_equal_tails() {
    let cluster = old_fork();
    assert!(problem_ids(&cluster.comparison()).contains(&"old-fork"));
    let [_, mut before, _] = copies(&cluster, "__transaction_state-0");
    while before.pop_if(|byte| *byte == 0).is_some() {}
    cluster.expect(REPAIR, 0);
    let [first, second, third] = copies(&cluster, "__transaction_state-0");
    assert!(first == third && first != second && second.starts_with(&before));
    assert!(second.ends_with(&first[first.len() - 200..]));
    let [first, second, third] = copies(&cluster, "orders-0");
    assert!(first == second && second == third);
    cluster.expect("replicas", 0);
}

#[test]
fn both_versions_of_an_old_batch_are_exported() {
    let cluster = old_fork();
    let offsets = rewrite_batch(&cluster, false);
    cluster.expect(REPAIR, 1);
    let exported = cluster.exported("undo");
    let exported = exported.iter().map(|row| row["offset"].as_i64().unwrap());
    let exported: Vec<_> = exported.collect();
    assert_eq!(exported, [&offsets[..], &offsets[..]].concat());
}

#[test]
fn a_batch_that_is_too_large_to_export_is_not_overwritten() {
    const HEADER: usize = 61;
    const ZSTD: u8 = 4;
    let cluster = old_fork();
    let path = &segments(&cluster, "k2", "orders-0")[0];
    let bytes = fs::read(path).unwrap();
    let end = 12 + u32::from_be_bytes(bytes[8..12].try_into().unwrap()) as usize;
    let mut batch = [
        &bytes[..HEADER],
        &crate::support::huge_batches::huge_record(),
    ]
    .concat();
    let length = batch.len() as u32 - 12;
    batch[8..12].copy_from_slice(&length.to_be_bytes());
    batch[22] = batch[22] & !7 | ZSTD;
    let checksum = crc32c::crc32c(&batch[21..]);
    batch[17..21].copy_from_slice(&checksum.to_be_bytes());
    fs::write(path, [&batch, &bytes[end..]].concat()).unwrap();
    for index in ["index", "timeindex"] {
        fs::remove_file(path.with_extension(index)).unwrap();
    }
    let said = cluster.expect(REPAIR, 3);
    assert!(shows(&said, "nodes.unexported"), "{said}");
    assert!(fs::read(path).unwrap().starts_with(&batch));
}

#[test]
fn a_log_without_a_winner_blocks_only_itself() {
    let cluster = old_fork();
    rewrite_batch(&cluster, true);
    let before = copies(&cluster, "orders-0");
    assert_eq!(problem_ids(&cluster.comparison())[0], "no-winner");
    let said = cluster.expect(REPAIR, 1);
    assert!(!said.contains("Start the nodes"), "{said}");
    assert!(copies(&cluster, "orders-0") == before);
    let [first, second, third] = copies(&cluster, "orders-1");
    assert!(first == second && second == third);
    let mut files = cluster.files().into_keys();
    assert!(files.all(|path| !path.to_string_lossy().contains(".storescope-")));
}

#[test]
fn the_comparison_names_the_copy_that_the_repair_keeps() {
    let comparison = Cluster::unpack("rocketmq-stuck-slave").comparison();
    let log = &comparison["logs"][0];
    assert_eq!(log["leader"], 0);
    assert_eq!(log["repair"]["losesFork"], serde_json::json!([1]));
}

/// On RocketMQ 5.3.3, it was told to start as it was, and truncated 102 messages.
#[test]
fn the_node_with_the_newest_epoch_is_repaired_before_it_starts() {
    let cluster = Cluster::unpack("rocketmq-controller-fork");
    let own_step = |said: &str| said.find("prints for b0");
    assert_eq!(own_step(&cluster.expect("replicas", 1)), None);
    let log = cluster.path("b0/store/commitlog/00000000000000262144");
    overwrite(&log, 100_000, &[0; 4096]);
    let said = cluster.expect("replicas", 1);
    assert!(
        own_step(&said).unwrap() < said.find("Start b0").unwrap(),
        "{said}"
    );
}
