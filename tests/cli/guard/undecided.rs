//! A startup that could not be checked is held. A file that the broker does not read is no reason.

use super::*;
use crate::support::incidents::{LOG, json, site};
use crate::support::texts::shows;
use std::fs;
use std::os::unix::fs::symlink;

const NO_TIME: &str = "--timeout 0.001";

#[track_caller]
fn assert_unchecked(store: &Scratch, flags: &str) -> String {
    let log = assert_held(store, flags);
    assert!(shows(&log, "guard.held-unchecked"), "{log}");
    log
}

#[track_caller]
fn assert_starts_unchecked(store: &Scratch, flags: &str) {
    let (status, log) = guard(store, flags);
    assert!(status == STARTED && shows(&log, "guard.undecided"), "{log}");
}

/// Root can read a file of any mode, but nobody can read a link that leads nowhere.
fn make_unreadable(path: &Path) {
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    if path.exists() {
        fs::remove_file(path).unwrap();
    }
    symlink("nowhere", path).unwrap();
}

#[test]
fn a_timeout_holds_unless_the_operator_prefers_an_unchecked_startup() {
    let store = small_damaged();
    assert!(shows(&assert_unchecked(&store, NO_TIME), "guard.timeout"));
    assert_unchecked(&store, &format!("{NO_TIME} --max-loss 1000000"));
    assert_starts_unchecked(&store, &format!("{NO_TIME} --undecided start"));
    assert!(assert_held(&store, "--undecided start").contains("intact messages"));
}

#[test]
fn the_token_is_valid_until_the_store_changes_and_accepts_no_loss() {
    let store = small_damaged();
    let accept = format!("--accept {}", token_in(&assert_unchecked(&store, NO_TIME)));
    let accepted = format!("{NO_TIME} {accept}");
    assert_starts_unchecked(&store, &accepted);

    let of_loss = token_in(&assert_held(&store, &accept));
    assert_unchecked(&store, &format!("{NO_TIME} --accept {of_loss}"));

    // An image writes its settings before each startup, and a broker writes `abort`.
    fs::write(store.store.join("broker.conf"), "brokerName=a\n").unwrap();
    assert_starts_unchecked(&store, &accepted);
    fs::write(store.store.join("abort"), "").unwrap();
    assert_unchecked(&store, &accepted);
}

#[test]
fn an_unreadable_file_of_the_broker_holds() {
    for (store, file) in [
        (small_damaged(), LOG),
        (small_damaged(), "config/topics.json"),
        (
            incident("kafka-healthy"),
            "recovery-point-offset-checkpoint",
        ),
    ] {
        make_unreadable(&store.store.join(file));
        let log = assert_unchecked(&store, "");
        assert!(log.contains(file), "{log}");
        assert_starts_unchecked(&store, &format!("--accept {}", token_in(&log)));
    }
}

#[test]
fn a_store_whose_only_file_is_unreadable_is_not_new() {
    let mut store = small_damaged();
    store.store.set_file_name("other");
    make_unreadable(&store.store.join(LOG));
    assert_unchecked(&store, "");
}

/// `config/topics.json.orig` belonged to root. `guard` started the broker, which kept 17 of 181
/// messages.
#[test]
fn an_unreadable_file_that_the_broker_does_not_read_changes_nothing() {
    let of_rocketmq = [
        "config/topics.json.orig",
        "config/topics-old.json",
        "config/old/topics.json",
        "consumequeue/queues.tar",
        "commitlog/lost+found",
        "timerwheel.old",
    ];
    let of_kafka = [
        "meta.properties.orig",
        "orders-0/00000000000000000000.log.bak",
    ];
    for (store, files) in [
        (small_damaged(), &of_rocketmq[..]),
        (site("kafka-power-cut"), &of_kafka),
    ] {
        let results = || {
            let answer = json(&store, "recover");
            let token = token_in(&assert_held(&store, ""));
            (
                token,
                answer["advice"]["action"].clone(),
                answer["losses"].clone(),
            )
        };
        let expected = results();
        for file in files {
            make_unreadable(&store.store.join(file));
        }
        assert_eq!(results(), expected);
    }
}

#[test]
fn a_wrong_argument_is_status_3_even_for_a_new_store() {
    let mut store = small_damaged();
    for flags in ["--set mappedFileSizeCommitLog=large", "--store absent"] {
        assert_eq!(guard(&store, flags).0, 3, "{flags}");
    }
    store.store.set_file_name("new");
    for flags in [
        "--conf absent.conf",
        "--conf absent.conf --undecided start --timeout 0.001",
        "--broker pulsar-3",
        "--broker apache/kafka:latest",
        "--undecided maybe",
        "--timeout 0",
        "--max-loss some",
        "--replicas none",
        "--unknown",
    ] {
        assert_eq!(guard(&store, flags).0, 3, "{flags}");
    }
}

#[test]
fn a_new_store_starts() {
    let mut store = small_damaged();
    store.store.set_file_name("new");
    assert!(assert_starts(&store, "--save saved").contains("new or empty"));
    fs::create_dir_all(store.store.join("lost+found")).unwrap();
    fs::create_dir(store.store.with_file_name("second-disk")).unwrap();
    assert!(assert_starts(&store, "second-disk").contains("new or empty"));
}
