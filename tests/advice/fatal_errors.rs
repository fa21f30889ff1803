//! A broker whose log ends with a fatal error after its startup gets no all-clear.

use crate::support::incidents::{incident, json, operation};
use crate::support::scratch::Scratch;
use crate::support::steps::screen;
use std::fs;

const KAFKA_LOG: &str = "logs/server.log";

fn with_logs() -> Scratch {
    let mut store = operation("kafka-died-after-startup", "");
    store.store.pop();
    store
}

fn is_alarmed(store: &Scratch) -> bool {
    let problems = json(store, "recover")["problems"].to_string();
    problems.contains("last-run-failed")
}

/// Kafka 2.3.0 exited again within three seconds of its next startup.
#[test]
fn a_kafka_broker_that_shut_itself_down_must_wait() {
    let store = with_logs();
    let text = screen(&store);
    assert!(text.starts_with("Do not start the broker yet: a fatal error"));
    assert!(text.contains("because all log dirs in"), "{text}");
    assert_eq!(store.run("recover").status.code(), Some(1));
}

#[test]
fn an_error_that_kafka_has_outlived_raises_no_alarm() {
    let store = with_logs();
    let path = store.store.join(KAFKA_LOG);
    let log = fs::read_to_string(&path).unwrap();
    let at = |line: &str| format!("[2027-01-08 13:06:07,{line} (kafka.server.KafkaServer)\n");
    let failure = "[2027-01-08 13:06:07,395]";
    let signal = at("390] INFO Terminating process due to signal SIGTERM");
    let restart = [
        at("900] INFO Loading logs."),
        at("950] INFO [KafkaServer id=1] started"),
    ];
    let only_offline = log.split("[2027-01-08 13:06:07,432]").next().unwrap();
    for text in [
        log.replace(failure, &format!("{signal}{failure}")),
        format!("{log}{}", restart.concat()),
        only_offline.to_owned(),
    ] {
        fs::write(&path, text).unwrap();
        assert!(!is_alarmed(&store), "{}", screen(&store));
    }
}

#[test]
fn a_rocketmq_log_that_ends_with_an_error_of_the_host_ends_the_all_clear() {
    let store = incident("rocketmq-4.9.7-killed");
    let started = "2026-12-25 23:00:00 INFO main - last shutdown normally\n\
        2026-12-25 23:00:00 INFO main - load over, and the max phy offset = 0\n\
        2026-12-25 23:00:01 INFO main - /srv/store/abort create OK\n";
    let error = "2026-12-25 23:10:00 ERROR AllocateMappedFileService - Failed to map file\n\
        java.io.IOException: Map failed\n";
    let later = "2026-12-25 23:11:00 INFO StoreStatsService - [STORETPS] put_tps 1.0\n";
    let stop = "2026-12-25 23:09:00 INFO ShutdownHook - Try to shutdown service thread\n";
    for (lines, is_fatal) in [
        ([started, error, ""], true),
        ([started, error, later], false),
        ([started, stop, error], false),
    ] {
        fs::write(store.store.join("store.log"), lines.concat()).unwrap();
        assert_eq!(is_alarmed(&store), is_fatal, "{lines:?}");
    }
}
