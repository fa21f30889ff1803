//! Stores are found in volumes and home directories, and leftovers matter only where the broker
//! reads them.

use super::folder::{Answer, Folder, KAFKA, ROCKETMQ};
use crate::support::case;
use std::fs;

#[test]
fn the_spelling_of_a_path_changes_nothing() {
    let path = "故障 现场 (1)/it's store";
    let (folder, expected) = (Folder::with(&ROCKETMQ, path), Answer::of(&ROCKETMQ, &[]));
    for typed in [path, &format!("{path}/"), &format!("./{path}//")] {
        assert_eq!(folder.recover(typed, &[]).result(), expected, "{typed}");
    }
    #[cfg(target_os = "linux")]
    {
        use std::os::unix::{ffi::OsStrExt, fs::symlink};
        let gbk = std::ffi::OsStr::from_bytes(b"\xb9\xca\xd5\xcf");
        fs::rename(folder.path(path), folder.path(gbk)).unwrap();
        symlink(gbk, folder.path("latest")).unwrap();
        assert_eq!(folder.recover(gbk, &[]).result(), expected);
        assert_eq!(folder.recover("latest", &[]).result(), expected);
    }
}

#[test]
fn a_store_is_found_among_what_the_broker_does_not_read() {
    let layouts: [(_, _, &[&str]); 5] = [
        (
            &ROCKETMQ,
            "top/broker/store/broker-0-master",
            &[
                "top/lost+found/",
                "top/broker/store/broker-0-master/lost+found/",
                "top/broker/logs/rocketmqlogs/store.log",
            ],
        ),
        (
            &ROCKETMQ,
            "top",
            &[
                "top/commitlog.bak/00000000000000000000",
                "top/consumequeue_old/TopicA/0/00000000000000000000",
                "top/checkpoint.bak",
                "top/Thumbs.db",
                "top/.nfs0001",
                "top/nohup.out",
            ],
        ),
        (&KAFKA, "top/data-0/kafka-log0", &["top/data-0/lost+found/"]),
        (
            &KAFKA,
            "top/logs",
            &[
                "top/logs/server.log",
                "top/logs/controller.log",
                "top/logs/kafkaServer-gc.log.0.current",
                "top/logs/server.log.2026-12-17-14",
            ],
        ),
        (
            &KAFKA,
            "top",
            &[
                "top/Thumbs.db",
                "top/.DS_Store",
                "top/.nfs0001",
                "top/trimmed-0/Thumbs.db",
                "top/trimmed-0/.DS_Store",
                "top/trimmed-0/.nfs0001",
            ],
        ),
    ];
    for (store, path, others) in layouts {
        let folder = Folder::with(store, path);
        for other in others {
            folder.write(other, [b'x'; 100]);
        }
        assert_eq!(
            folder.recover("top", &[]).result(),
            Answer::of(store, &[]),
            "{others:?}"
        );
    }
}

#[test]
fn the_settings_of_a_home_directory_or_volume_take_effect() {
    for conf in ["top/broker.conf", "top/conf/broker.conf"] {
        let home = Folder::with(&ROCKETMQ, "top/store");
        home.write(conf, "brokerName=a\ncheckCRCOnRecover=false\n");
        assert_eq!(home.recover("top", &[]).json["losses"]["cut"], 0, "{conf}");
    }
    let volume = Folder::with(&KAFKA, "top/data");
    volume.write("top/lost+found/", "");
    let settings =
        "broker.id=0\nlog.dirs=/data\nzookeeper.connect=zk:2181\nlog.index.interval.bytes=512\n";
    volume.write("top/config/server.properties", settings);
    let json = volume.recover("top", &[]).json;
    assert_eq!(json["losses"]["cut"], 2);
    assert_eq!(json["options"]["settings"]["index.interval.bytes"], "512");
}

#[test]
fn a_leftover_that_the_broker_reads_prevents_startup_and_is_named() {
    for (store, leftover, len, rule) in [
        (
            &ROCKETMQ,
            "commitlog/00000000000000000000 (1)",
            16_384,
            "load.log-name",
        ),
        (&ROCKETMQ, "commitlog/.DS_Store", 6148, "load.log-length"),
        (&ROCKETMQ, "commitlog/.nfs0001", 6148, "load.log-length"),
        (&KAFKA, "lost+found/", 0, "k.dir-name"),
        (&KAFKA, "trimmed-0.bak/", 0, "k.dir-name"),
    ] {
        let folder = Folder::with(store, "store");
        folder.write(&format!("store/{leftover}"), vec![0; len]);
        let answer = folder.recover("store", &[]);
        let end = &answer.json["end"];
        assert_eq!(
            (answer.status, end["rule"].as_str()),
            (2, Some(rule)),
            "{leftover}"
        );
        let name = leftover
            .trim_start_matches("commitlog/")
            .trim_end_matches('/');
        assert!(end.to_string().contains(name), "{end}");
    }
}

#[test]
fn the_checkpoints_of_a_broker_on_windows_are_read() {
    let mut store = KAFKA.clone();
    for (path, bytes) in &mut store.files {
        if ["checkpoint", ".properties", ".metadata"]
            .iter()
            .any(|ending| path.ends_with(ending))
        {
            *bytes = String::from_utf8_lossy(bytes)
                .replace('\n', "\r\n")
                .into_bytes();
        }
    }
    assert_eq!(Answer::of(&store, &[]), Answer::of(&KAFKA, &[]));
}

#[test]
fn a_part_of_a_store_gets_a_result_that_names_what_is_missing() {
    let folder = Folder::with(&ROCKETMQ, "rocketmq");
    KAFKA.write_to(&folder.path("kafka"));
    KAFKA.write_to(&folder.path("copy"));
    fs::rename(folder.path("copy/trimmed-0"), folder.path("trimmed-0.bak")).unwrap();
    for (part, truncated, missing) in [
        ("rocketmq/commitlog", 4, "consumequeue"),
        ("kafka/trimmed-0", 2, "recovery-point"),
        ("trimmed-0.bak", 2, "recovery-point"),
    ] {
        let answer = folder.recover(part, &[]);
        assert_eq!(answer.json["losses"]["cut"], truncated, "{part}");
        assert!(answer.facts("parts-missing").contains(missing), "{part}");
    }
}

#[test]
fn a_backup_beside_the_store_is_named_and_can_be_chosen() {
    let folder = Folder::with(&ROCKETMQ, "mq/store");
    case("clean-shutdown")
        .store()
        .write_to(&folder.path("mq/store.bak"));
    let first = folder.recover("mq", &[]);
    assert_eq!(first.json["losses"]["cut"], 4);
    assert!(first.facts("several-stores").contains("store.bak"));
    for typed in ["store.bak", "store.bak/", "./store.bak/"] {
        assert_eq!(
            folder.recover("mq", &["--store", typed]).status,
            0,
            "{typed}"
        );
    }
    let completed_by_the_shell = folder.recover("mq", &["--store", "mq/store.bak"]);
    completed_by_the_shell.assert_error("store, store.bak");
}
