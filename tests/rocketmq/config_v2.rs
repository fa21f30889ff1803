//! With `configManagerVersion=v2`, the topics, groups and committed offsets are in `config/rdb`.

use crate::support::incidents::{action, json, operation, overwrite};
use crate::support::scratch::Scratch;
use crate::support::steps::{assert_says, commands};
use std::fs;

const LOG: &str = "config/rdb/000004.log";
const BLOCK: usize = 32 << 10;

fn damaged() -> Scratch {
    operation("rocketmq-config-v2-damaged", "").with("--replicas 1")
}

/// A page of the write-ahead log is zeroed. RocketMQ 5.5.1 started without these topics, and 460 of
/// 565 messages were unreachable.
#[test]
fn topics_that_the_database_has_lost_are_reported_and_created_again() {
    let store = damaged();
    assert_ne!(action(&store), "start");
    assert_says(&store, &["config/rdb"]);
    let answer = json(&store.with("--backup none"), "recover");
    assert!(
        commands(&answer)
            .iter()
            .any(|line| line.contains("updateTopic") && line.contains("Orders"))
    );
}

#[test]
fn the_settings_decide_which_format_is_read() {
    let store = damaged();
    let names_database = || {
        json(&store, "recover")["advice"]
            .to_string()
            .contains("config/rdb")
    };
    let (database, elsewhere) = (store.store.join("config/rdb"), store.store.join("../rdb"));
    fs::rename(&database, &elsewhere).unwrap();
    assert!(names_database());

    fs::rename(&elsewhere, &database).unwrap();
    let settings = store.store.join("../broker.conf");
    let text = fs::read_to_string(&settings).unwrap();
    fs::write(settings, text.replace("Version=v2", "Version=v1")).unwrap();
    assert!(!names_database());
}

#[test]
fn guard_holds_the_startup_that_lacks_the_topics() {
    let said = String::from_utf8(damaged().run("guard").stderr).unwrap();
    assert!(
        said.contains("was not started") && said.contains("config/rdb"),
        "{said}"
    );
}

#[test]
fn the_committed_offsets_are_read_from_the_database() {
    let offsets = json(&damaged(), "offsets");
    let mut rows = offsets["groups"].as_array().unwrap().iter();
    assert!(
        rows.any(|row| row["consumerOffset"].as_i64() > Some(0)),
        "{offsets}"
    );
}

#[test]
fn skipped_changes_are_reported_but_an_intact_log_is_not() {
    let store = damaged();
    let is_reported = || {
        json(&store, "offsets")["findings"]
            .to_string()
            .contains("config-log-damaged")
    };
    assert!(is_reported());
    let path = store.store.join(LOG);
    let bytes = fs::read(&path).unwrap();
    let length = |rest: &[u8]| 7 + usize::from(u16::from_le_bytes([rest[4], rest[5]]));
    // The second block begins with the end of a record.
    let rest = &bytes[BLOCK + length(&bytes[BLOCK..])..];
    let record = &rest[..length(rest)];
    // A whole block of zeros fails no checksum, and looks like preallocated space.
    fs::write(&path, [&[0; BLOCK], record].concat()).unwrap();
    assert!(is_reported());
    fs::write(&path, record).unwrap();
    assert!(!is_reported());
}

#[test]
fn a_database_that_does_not_open_stops_the_startup() {
    let store = damaged();
    overwrite(
        &store.store.join("config/rdb/MANIFEST-000005"),
        10,
        &[0xff; 4],
    );
    assert_eq!(store.run("recover").status.code(), Some(2));
}
