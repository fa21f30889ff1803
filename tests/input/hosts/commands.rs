//! What `guard` takes from scripts and shell text.

use super::*;

const ROCKETMQ: [&str; 5] = ["guard", "--", "bin/mqbroker", "-c", "broker.conf"];
const KAFKA: &str = "bin/kafka-server-start.sh";

/// The broker truncated 300 of 400 messages.
#[test]
fn the_home_that_a_script_sets_is_used_unless_a_shell_decides_it() {
    let host = Host::new("rocketmq-home-in-script");
    assert_says(host.run_words(&ROCKETMQ), HELD, "intact messages");
    host.replace("bin/runbroker.sh", "home=.", "home=$BASE_DIR");
    assert_says(
        host.run_words(&ROCKETMQ),
        HELD,
        "with a variable ($BASE_DIR/store)",
    );
}

#[test]
fn an_empty_directory_is_a_new_store_only_if_a_plain_setting_names_it() {
    let host = Host::new("rocketmq-home-in-script");
    host.write("bin/runbroker.sh", "# -Duser.home=.");
    assert_says(host.run_words(&ROCKETMQ), 0, "warning: home/store is empty");
    host.set("storePathRootDir=new");
    assert!(!assert_says(host.run_words(&ROCKETMQ), 0, "new or empty").contains("warning"));
    let shell = |script| host.run_words(&["guard", "--", "sh", "-c", script]);
    assert_says(shell("exec bin/mqbroker -c broker.conf"), 0, "new or empty");
    assert_says(
        shell("cd . && bin/mqbroker -c broker.conf"),
        0,
        "warning: new is empty",
    );
}

/// The broker truncated 80 of 100 records.
#[test]
fn an_override_is_not_latin_1() {
    let host = Host::new("kafka-override-not-ascii");
    let words = [
        "guard",
        "--",
        KAFKA,
        host.settings,
        "--override",
        "log.dirs=数据",
    ];
    assert_says(host.run_words(&words), HELD, "数据");
}

#[test]
fn a_shell_variable_is_unknown_and_not_invalid() {
    let host = Host::new("kafka-override-not-ascii");
    host.rename("数据", "data");
    let script = format!("exec {KAFKA} server.properties --override node.id=${{HOSTNAME##*-}}");
    let guard = || host.run_words(&["guard", "--", "sh", "-c", &script]);
    let log = String::from_utf8(guard().stderr).unwrap();
    assert!(!log.contains("invalid"), "{log}");
    let printed = log.lines().find_map(|it| it.strip_prefix("  storescope "));
    let words = shlex::split(printed.unwrap()).unwrap();
    let repaired = program().args(words).current_dir(host.path("")).output();
    assert_says(repaired.unwrap(), 0, "undo");
    assert_says(guard(), 0, "STARTED");
}
