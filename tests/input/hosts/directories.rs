//! Directories that are misnamed, read-only, empty or absent.

use super::*;
use crate::support::incidents::overwrite;

const FIRST: &str = "00000000000000000000";
const LAST: &str = "00000000000000196608";

#[track_caller]
fn assert_misplaced(host: &Host, setting: &str, folder: &str) -> String {
    let answer = host.assert_action("", "configure");
    assert!(has_finding(&answer, "log-misplaced"));
    let step = answer["advice"]["steps"][0].to_string();
    assert!(step.contains(setting) && step.contains(folder), "{step}");
    assert_says(host.run("guard"), HELD, setting)
}

/// 4.7.0 kept the space, deleted the queues and served 0 of 540.
#[test]
fn a_space_after_the_log_path_hides_the_log_before_5_2() {
    let mut host = Host::new("rocketmq-log-path-with-space");
    let log = assert_misplaced(&host, "storePathCommitLog", "store/commitlog");
    let token = &log.split_once("--accept ").unwrap().1[..16];
    assert_says(host.run(&format!("guard --accept {token}")), 0, "accepted");
    assert_says(host.run("guard --max-loss 539"), HELD, "540");
    assert_says(host.run("guard --max-loss 540"), 0, "accepted");
    host.version = "";
    host.assert_action("", "configure");
    host.version = "rocketmq-5.3.3";
    host.assert_action("", "start");
}

/// 5.3.3 served 0 of 540.
#[test]
fn a_mistyped_log_path_is_found_inside_and_outside_the_root() {
    let host = Host::new("rocketmq-log-path-mistyped");
    assert_misplaced(&host, "storePathCommitLog", "store/commitlog");
    host.rename("store/commitlog", "disk/log");
    host.set("storePathCommitLog=disk/logs");
    assert_misplaced(&host, "storePathCommitLog", "disk/log");
    host.set("storePathCommitLog=disk/log");
    host.assert_action("", "start");
}

#[test]
fn a_neighbouring_log_that_no_queue_points_to_is_not_this_brokers() {
    let host = Host::new("rocketmq-log-path-mistyped");
    host.set("storePathRootDir=new");
    assert_says(host.run("guard"), 0, "new or empty");
}

#[test]
fn the_default_log_path_ignores_the_root_before_4_9_4() {
    let mut host = Host::new("rocketmq-log-path-with-space");
    host.replace(host.settings, "storePathCommitLog", "#");
    assert_misplaced(&host, "storePathCommitLog", "store/commitlog");
    host.rename("store/commitlog", "home/store/commitlog");
    host.assert_action("", "start");
    host.version = "rocketmq-4.9.4";
    assert_misplaced(&host, "storePathCommitLog", "home/store/commitlog");
}

#[test]
fn a_misread_root_is_not_a_new_store() {
    let host = Host::new("rocketmq-log-path-mistyped");
    host.replace(host.settings, "storePathCommitLog", "#");
    host.set("storePathRootDir=\"store\"");
    assert_misplaced(&host, "storePathRootDir", "store");

    let host = Host::new("kafka-failed-startup-logged");
    host.rename("data", "数据");
    host.set("log.dirs=数据");
    assert_misplaced(&host, "log.dirs", "数据");
    host.set(r"log.dirs=\u6570\u636e");
    host.assert_action("", "start");
}

#[test]
fn a_copy_is_read_whatever_the_paths_in_its_settings_are() {
    let host = Host::new("rocketmq-log-path-with-space");
    host.rename("store", "copy");
    host.assert_action("copy", "start");
}

/// Moves the first file of the log to the disk `old`, and adds the empty disk `new`.
fn with_three_log_disks() -> Host {
    let host = Host::new("rocketmq-log-path-mistyped");
    host.rename("store/commitlog", "used");
    host.rename(&format!("used/{FIRST}"), &format!("old/{FIRST}"));
    fs::create_dir(host.path("new")).unwrap();
    host
}

#[test]
fn a_read_only_log_disk_is_read_only_beside_a_list() {
    let host = with_three_log_disks();
    host.set("storePathCommitLog=used,new\nreadOnlyCommitLogStorePaths=old");
    host.assert_action("", "start");
    host.set("storePathCommitLog=used");
    assert_misplaced(&host, "storePathCommitLog", "old");
    host.set("storePathCommitLog=used, old\nreadOnlyCommitLogStorePaths=");
    assert_misplaced(&host, "storePathCommitLog", "old");
}

#[test]
fn an_empty_log_disk_stops_neither_guard_nor_its_repair() {
    let host = with_three_log_disks();
    host.set("storePathCommitLog=old,used,new,absent");
    assert!(has_finding(
        &host.assert_action("", "start"),
        "directory-empty"
    ));
    host.set("storePathCommitLog=old,used,new");
    overwrite(&host.path("used").join(LAST), 2048, &[0; 1024]);
    assert_says(host.run("guard --replicas 1"), HELD, "storescope repair");
    let repair = "repair store old used new --replicas 1 --in-place --undo undo.zip";
    assert_says(host.run(repair), 0, "undo.zip");
    assert_says(host.run("guard --replicas 1"), 0, "no intact data");
}

/// The broker exited with 253, and `chown` cured that.
#[test]
fn an_empty_directory_has_an_owner() {
    let answer = Host::new("rocketmq-empty-dirs").assert_action("--user 3999:3999", "configure");
    assert!(has_finding(&answer, "owners-mixed"));
}

/// The volume was mounted elsewhere, and the broker served 0 of 540.
#[test]
fn a_store_that_came_back_empty_gets_no_all_clear() {
    let host = Host::new("rocketmq-emptied-store");
    let answer = host.assert_action("", "start");
    assert!(has_finding(&answer, "directory-empty"));
    assert!(
        answer["advice"]["sentence"]
            .to_string()
            .contains("it is empty")
    );
    assert!(!assert_says(host.run("guard"), 0, "may start").contains("warning"));
}

#[test]
fn a_new_kafka_directory_needs_formatting_only_under_kraft() {
    let host = Host::new("kafka-second-process");
    host.set("log.dirs=data,new");
    assert!(has_finding(
        &host.assert_action("", "configure"),
        "k-directory-unformatted"
    ));

    let host = Host::new("kafka-failed-startup-logged");
    fs::create_dir(host.path("new")).unwrap();
    for directories in ["data,new", "data,absent", "new"] {
        host.set(&format!("log.dirs={directories}"));
        assert!(has_finding(
            &host.assert_action("", "start"),
            "directory-empty"
        ));
    }
}
