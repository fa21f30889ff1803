//! Each of Kafka's directories has its own clean shutdown file, and can go offline alone.

use super::*;

/// Only the other disk was marked clean. The broker served 1,000 of 1,000.
#[test]
fn an_intact_disk_that_was_offline_may_start() {
    let host = Host::new("kafka-disk-offline-intact");
    host.assert_action("", "start");
    host.assert_action(".", "start");
}

/// The broker served 220 of 400.
#[test]
fn only_the_disk_without_the_file_is_recovered() {
    let host = Host::new("kafka-disk-offline");
    assert_says(host.run("guard"), HELD, "orders-0");
    assert_says(host.run("guard ."), HELD, "orders-0");
    host.rename("data-1/.kafka_cleanshutdown", "data-0/.kafka_cleanshutdown");
    assert_says(host.run("recover"), 1, "Recovery does not detect this");
}

#[test]
fn a_repair_of_that_disk_lets_the_broker_start() {
    let host = Host::new("kafka-disk-offline");
    let repair = "repair data-0 data-1 --replicas 1 --in-place --undo undo.zip";
    assert_says(host.run(repair), 0, "undo.zip");
    assert_says(host.run("guard"), 0, "no intact data");
    assert!(!host.path("data-0/.kafka_cleanshutdown").exists());
}

#[test]
fn a_corrupt_checkpoint_takes_only_its_own_directory_offline() {
    let host = Host::new("kafka-disk-offline-intact");
    host.write("data-1/recovery-point-offset-checkpoint", "\0\0\0\0");
    assert_says(
        host.run("recover"),
        1,
        "take data-1 offline and run without",
    );
    host.write("data-0/recovery-point-offset-checkpoint", "\0\0\0\0");
    assert_says(host.run("recover"), 2, "startup would fail");
}
