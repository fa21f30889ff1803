//! The settings, the directories and the version come from the broker's command and installation.

use super::*;
use crate::support::incidents::site;
use serde_json::Value;
use std::fs;
use std::os::unix::fs::PermissionsExt;

const KAFKA: &str = "kafka/bin/kafka-server-start.sh";
const SETTINGS: &str = "kafka/config/server.properties";

/// A damaged store, and an installation beside it whose scripts stand in for the broker.
struct Host(Scratch);

impl Host {
    fn kafka() -> Self {
        let host = Self(site("kafka-power-cut"));
        let settings = fs::read_to_string(host.0.store.with_file_name("server.properties"));
        let directory = host.0.store.display();
        host.write(
            SETTINGS,
            &format!("{}log.dirs={directory}\n", settings.unwrap()),
        );
        host.write("kafka/libs/kafka_2.13-4.1.1.jar", "");
        host.write("kafka/libs/kafka-clients-3.9.0.jar", "");
        host.write_script(KAFKA);
        host.write_script("java");
        host
    }

    fn rocketmq() -> Self {
        let host = Self(small_damaged());
        let root = host.0.store.display();
        host.write(
            "broker.conf",
            &format!("storePathRootDir={root}\nstorePathCommitLog={root}/commitlog\n"),
        );
        host.write("rocketmq/lib/rocketmq-broker-4.9.3.jar", "");
        host.write_script("rocketmq/bin/mqbroker");
        host.write_script("java");
        host
    }

    fn path(&self, path: &str) -> PathBuf {
        self.0.folder.path().canonicalize().unwrap().join(path)
    }

    fn write(&self, path: &str, text: &str) {
        fs::create_dir_all(self.path(path).parent().unwrap()).unwrap();
        fs::write(self.path(path), text).unwrap();
    }

    fn write_script(&self, path: &str) {
        self.write(path, &format!("#!/bin/sh\nexit {STARTED}\n"));
        fs::set_permissions(self.path(path), fs::Permissions::from_mode(0o755)).unwrap();
    }

    /// Runs storescope in the host's folder. `{store}` stands for the store's path.
    fn run(&self, call: &str) -> Output {
        let call = call.replace("{store}", self.0.store.to_str().unwrap());
        let mut words = call.split(' ');
        let mut command = Command::new(PROGRAM);
        command.args(words.next()).args(["--at", "1798710766029"]);
        command.args(fixtures::disk::USAGE_OPTION).args(words);
        command.env_remove("ROCKETMQ_HOME").env_remove("CLASSPATH");
        command.current_dir(self.path("")).output().unwrap()
    }

    #[track_caller]
    fn assert_guard(&self, call: &str, expected: i32, text: &str) -> String {
        let (status, log) = status_and_log(self.run(&format!("guard {call}")));
        assert!(status == expected && log.contains(text), "{status}: {log}");
        log
    }

    /// Returns the state and the sentence of the version in the basis of `recover`.
    fn version(&self, arguments: &str) -> String {
        let output = self.run(&format!("recover --json {arguments}"));
        let answer: Value = serde_json::from_slice(&output.stdout).unwrap();
        let premise = &answer["advice"]["basis"][0];
        format!("{} {}", premise["state"], premise["sentence"])
    }
}

#[test]
fn kafkas_script_or_java_command_is_enough() {
    let host = Host::kafka();
    for command in [KAFKA, "./java -Xmx1g -cp kafka/libs/* kafka.Kafka"] {
        let call = format!("-- {command} {SETTINGS}");
        host.assert_guard(&call, HELD, "as Kafka 4.1.1, from kafka_2.13-4.1.1.jar");
    }
    let call = format!("-- {KAFKA} {SETTINGS}");
    let log = host.assert_guard(&call, HELD, " --broker kafka-4.1.1 ");
    run_printed_command(&host.0, &log, &[]);
    host.assert_guard(&call, STARTED, "may start");
}

#[test]
fn rocketmqs_script_or_java_command_is_enough() {
    let host = Host::rocketmq();
    let java = "./java -cp rocketmq/lib/* org.apache.rocketmq.broker.BrokerStartup";
    for command in ["rocketmq/bin/mqbroker", "sh rocketmq/bin/mqbroker", java] {
        let call = format!("-- {command} -n localhost:9876 -c broker.conf");
        host.assert_guard(&call, HELD, "as RocketMQ 4.9.3, from rocketmq-broker-4.9.3");
    }
}

#[test]
fn the_default_store_is_in_the_home_that_java_has() {
    let host = Host::rocketmq();
    host.write("broker.conf", "brokerName=broker-a\n");
    let home = host.path("");
    let class = "org.apache.rocketmq.broker.BrokerStartup";
    let call = format!(
        "-- ./java -Duser.home={} {class} -c broker.conf",
        home.display()
    );
    host.assert_guard(&call, HELD, "intact messages");
    host.write("broker.conf", "# Nothing is set.\n");
    host.assert_guard(&call, HELD, "intact messages");

    let without_file = call.trim_end_matches(" -c broker.conf");
    let log = host.assert_guard(without_file, HELD, "intact messages");
    assert!(!log.contains("--conf"), "{log}");
    run_printed_command(&host.0, &log, &[]);
    host.assert_guard(without_file, STARTED, "may start");
    fs::remove_dir_all(&host.0.store).unwrap();
    host.assert_guard(without_file, STARTED, "has no files");
}

#[test]
fn an_override_wins_over_the_file_and_only_a_relevant_one_is_printed() {
    let host = Host::kafka();
    let settings = fs::read_to_string(host.path(SETTINGS)).unwrap();
    host.write(SETTINGS, &format!("{settings}log.dirs=absent\n"));
    host.assert_guard(&format!("-- {KAFKA} {SETTINGS}"), STARTED, "new or empty");
    let overrides = "--override log.dirs={store} --override ssl.key.password=secret \
                     --override log.retention.hours=999";
    let call = format!("-- {KAFKA} {SETTINGS} {overrides}");
    let log = host.assert_guard(&call, HELD, "--set log.retention.hours=999");
    assert!(!log.contains("secret"), "{log}");
}

#[test]
fn given_options_win_and_a_given_path_is_always_checked() {
    let host = Host::kafka();
    let command = format!("-- {KAFKA} {SETTINGS}");
    host.assert_guard(
        &format!("--broker 4.2.0 {command}"),
        HELD,
        "as Kafka 4.2.0.",
    );
    let call = format!("{{store}} -- {KAFKA} absent.properties");
    host.assert_guard(&call, HELD, "warning: The broker's settings could not");
}

#[test]
fn what_cannot_be_found_is_held() {
    let host = Host::kafka();
    host.write("variable.properties", "log.dirs=${env:DATA}\n");
    host.write("relative.properties", "log.dirs=logs\n");
    for (call, text) in [
        (format!("mistyped -- {KAFKA} {SETTINGS}"), "was not checked"),
        (format!("-- {KAFKA} absent.properties"), "absent.properties"),
        (format!("-- {KAFKA} variable.properties"), "with a variable"),
        ("-- ./java Other".to_owned(), "names no settings file"),
    ] {
        let log = host.assert_guard(&call, HELD, text);
        let has_store = call.starts_with("mistyped");
        assert_eq!(log.contains("--accept"), has_store, "{log}");
        assert!(log.contains("PATH") && (has_store || log.contains("--conf")));
        host.assert_guard(&format!("--undecided start {call}"), STARTED, "warning:");
    }
    let settings = host.path("relative.properties");
    let script = format!("cd\tkafka\t&&\t../{KAFKA}\t{}", settings.display());
    host.assert_guard(&format!("-- sh -c {script}"), HELD, "changes its directory");
    assert_eq!(host.run("guard").status.code(), Some(3));
}

#[test]
fn the_settings_give_any_command_its_store_except_one_that_changes_it() {
    let host = Host::kafka();
    let installed = r#""read" "The installation has Kafka 4.1.1 (kafka_2.13-4.1.1.jar).""#;
    assert_eq!(host.version(&format!("--conf {SETTINGS}")), installed);
    let before = times_of_files(&host.0.store);
    let refused = host.run(&format!(
        "repair --conf {SETTINGS} --in-place --undo undo.zip"
    ));
    assert!(status_and_log(refused).1.contains("need PATH"));
    assert_eq!(times_of_files(&host.0.store), before);

    host.write("other.properties", "log.dirs=absent\n");
    let (status, error) = status_and_log(host.run("recover --conf other.properties"));
    assert!(status == 3 && error.contains("absent, which does not exist"));
}

#[test]
fn only_the_installations_own_store_takes_its_version() {
    let host = Host::kafka();
    let settings = fs::read_to_string(host.path(SETTINGS)).unwrap();
    let data = host.path("kafka/data");
    fs::rename(&host.0.store, &data).unwrap();
    let is_installed = |arguments: &str| host.version(arguments).contains("The installation");
    assert!(is_installed("kafka"));
    assert!(!is_installed("kafka/data"));
    assert!(!is_installed(&format!("kafka/data --conf {SETTINGS}")));
    host.write(
        SETTINGS,
        &format!("{settings}log.dirs={}\n", data.display()),
    );
    assert!(is_installed("kafka/data"));
    assert!(is_installed(&format!("kafka/data --conf {SETTINGS}")));
    assert!(!is_installed("kafka/data --broker 4.2.0"));

    // `release-installed` needs exactly one version.
    host.write("kafka/libs/kafka_2.13-4.2.0.jar", "");
    assert!(!is_installed("kafka") && !is_installed("kafka/data"));
}

#[test]
fn settings_that_name_the_directory_apply_even_with_another_node_id() {
    let host = Host::kafka();
    let settings = fs::read_to_string(host.path(SETTINGS)).unwrap();
    let data = host.path("kafka/data");
    fs::rename(&host.0.store, &data).unwrap();
    let directory = data.display();
    host.write(
        SETTINGS,
        &format!("{settings}log.dirs={directory}\nnode.id=7\n"),
    );
    assert_eq!(host.run("recover kafka/data").status.code(), Some(2));
}

#[test]
fn a_settings_file_as_path_stands_for_its_store() {
    let mut store = damaged();
    let settings = store.folder.path().join("broker.conf");
    let root = store.store.display();
    let text = format!("storePathRootDir={root}\nstorePathCommitLog={root}/commitlog\n");
    std::fs::write(&settings, text).unwrap();
    store.store = settings;
    assert_held(&store, "");
    let answer = crate::support::incidents::json(&store, "recover");
    assert_eq!(answer["advice"]["action"], "repair");
}
