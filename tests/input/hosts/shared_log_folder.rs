//! `storePathCommitLog` names a directory with the broker's other files.

use super::*;

fn assert_setting_is_the_cause(host: &Host) {
    let answer = host.assert_action("", "configure");
    assert_eq!(answer["problems"][0]["id"], "log-folder-shared");
    let plans = String::from_utf8(host.run("plan --json").stdout).unwrap();
    assert!(!plans.contains("\"delete\""), "{plans}");
    let repair = host.run("repair store --replicas 1 --in-place --undo undo.zip");
    assert_eq!(exit_status(&repair), 3);
    assert!(host.path("store/timerwheel").exists());
}

/// RocketMQ 5.1.4 exited because of the size of `lock`.
#[test]
fn the_root_as_the_log_directory_is_a_wrong_setting() {
    let host = Host::new("rocketmq-log-path-is-root");
    assert_setting_is_the_cause(&host);
    host.rename("store", "copy");
    assert!(has_finding(
        &host.assert_action("copy", "configure"),
        "log-folder-shared"
    ));
}

#[test]
fn no_other_directory_of_the_broker_is_emptied_either() {
    for folder in ["store/config", "conf"] {
        let host = Host::new("rocketmq-log-path-is-root");
        host.write("conf/tools.yml", "accessKey: a");
        host.set(&format!("storePathCommitLog={folder}"));
        assert_setting_is_the_cause(&host);
    }
}

#[test]
fn the_log_line_about_the_lock_names_the_setting() {
    let host = Host::new("rocketmq-log-path-is-root");
    for (path, is_setting) in [("lock", true), ("commitlog/lock", false)] {
        let line = format!(
            "2027-01-08 12:46:24 WARN main - /srv/broker/store/{path}\t0 length not matched \
             message store config value, please check it manually\n"
        );
        host.write("store.log", &line);
        let output = program()
            .arg("explain")
            .arg(host.path("store.log"))
            .output();
        let text = assert_says(output.unwrap(), 1, "lock");
        assert_eq!(text.contains("storePathCommitLog"), is_setting, "{text}");
    }
}
