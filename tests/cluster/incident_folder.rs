//! The incident folder of a repair of all nodes.

use crate::support::cluster::{Cluster, REPAIR, REVERT, printed};
use crate::support::incidents::overwrite;
use std::fs;

const SEGMENT: &str = "orders-1/00000000000000000000.log";

fn read(cluster: &Cluster, name: &str) -> String {
    fs::read_to_string(cluster.path("incident").join(name)).unwrap()
}

fn closing_report(cluster: &Cluster, options: &str) -> String {
    cluster.shell(&format!(
        "storescope report incident {options} --force -o closing.md"
    ));
    fs::read_to_string(cluster.path("closing.md")).unwrap()
}

#[test]
fn a_hole_in_every_copy_is_listed_once_on_this_host_before_it_is_filled() {
    let mut cluster = Cluster::unpack("kafka-all-short");
    for store in &cluster.stores {
        overwrite(&cluster.path(store).join(SEGMENT), 4096, &[0; 4096]);
    }
    cluster.reach_with(r#"exec "$@""#);
    let repair = format!("{REPAIR} --incident incident");
    let output = printed(&cluster.run(&repair));
    // The hole is newer than that time, so it needs no period of its own.
    assert!(
        output.contains("they sent since 2027-01-01 08:12:20"),
        "{output}"
    );
    let rows = read(&cluster, "lost.csv");
    let mut places = Vec::from_iter(
        rows.lines()
            .map(|row| Vec::from_iter(row.split(',').take(3))),
    );
    let count = places.len();
    places.sort();
    places.dedup();
    assert_eq!(places.len(), count);
    assert!(rows.contains("\norders,1,"), "{rows}");

    let report = closing_report(&cluster, "--no-redact");
    assert!(
        report.contains("all nodes were repaired") && report.contains("## Topic orders"),
        "{report}"
    );
    assert!(!closing_report(&cluster, "").contains("orders"));
    assert!(!read(&cluster, "report.html").contains("orders"));

    cluster.expect(REVERT, 0);
    assert!(closing_report(&cluster, "").contains("That repair was reverted."));
    cluster.run(&repair);
    assert_eq!(read(&cluster, "lost.csv"), rows);
}

#[test]
fn the_messages_after_a_shared_hole_are_exported_and_one_line_sends_them() {
    let cluster = Cluster::unpack("rocketmq-dledger-shared-hole");
    let output = printed(&cluster.run(&format!("{REPAIR} --incident incident")));
    assert!(
        output.contains("incident/ResendRocketMq.java") && !output.contains("storescope export"),
        "{output}"
    );
    assert!(!cluster.exported("incident").is_empty());
    assert!(cluster.exported("undo").is_empty());
}

#[test]
fn a_refused_repair_leaves_no_folder() {
    let cluster = Cluster::unpack("rocketmq-controller-fork");
    cluster.expect(&format!("{REPAIR} --incident incident"), 3);
    assert!(!cluster.path("incident").exists());
}
