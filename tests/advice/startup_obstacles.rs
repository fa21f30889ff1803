//! What stops a startup, or goes wrong after it, outside the log itself. Each comment says what the
//! real broker did.

use crate::input::settings::{assert_refused, assert_starts, finding, kafka};
use crate::support::incidents::{action, incident, json, problems, repair, repaired_copy};
use crate::support::scratch::{Scratch, cases};
use std::fs::{self, File, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::time::{Duration, UNIX_EPOCH};

const DELAY_OFFSETS: &str = "config/delayOffset.json";

/// Returns an incident without the `broker.conf` beside its store, so that a script can copy the
/// store.
fn store_of(name: &str, release: &str) -> Scratch {
    let mut store = incident(name).with(&format!("--broker rocketmq-{release}"));
    store.store.push("store");
    store
}

/// `config/timermetrics` is gone and its backup is torn. 5.3.1 exited, and started once the file
/// was removed.
#[test]
fn torn_timer_metrics_stop_the_startup_until_they_are_removed() {
    let mut store = store_of("rocketmq-timermetrics-torn-stops-start", "5.3.1");
    assert_refused(&store, "timermetrics");
    assert_eq!(action(&store), "repair");
    store.store = repair(&store).0;
    assert_eq!(assert_starts(&store)["losses"]["cut"], 0);
}

/// With half of `timerwheel` missing, 5.3.3 exited with "Timer wheel length:19284752 !=
/// expected:38707200".
#[test]
fn a_timer_file_of_the_wrong_size_stops_the_startup_if_the_timer_is_enabled() {
    for name in ["timerwheel", "timerlog/00000000000000000000"] {
        let store =
            incident("rocketmq-5.3.3-killed").with("--set mappedFileSizeTimerLog=104857600");
        let file = File::options().write(true).open(store.store.join(name));
        file.unwrap().set_len(19_284_752).unwrap();
        assert_refused(&store, &format!("Cause     {name} has"));
        assert_starts(&store.with("--set timerWheelEnable=false"));
    }
}

/// The file says 25477 for a queue that ends at 12. 4.5.2 delivered nothing more of that level, and
/// 4.9.7 skipped 7 messages.
#[test]
fn a_delay_offset_after_its_queue_is_set_to_the_last_delivery() {
    for (release, id) in [
        ("4.5.2", "delay-offset-stuck"),
        ("4.9.7", "delay-offset-ahead"),
    ] {
        let mut store = store_of("rocketmq-delay-offset-beyond-its-queue", release);
        assert_eq!(
            finding(&json(&store, "check"), id).unwrap()["facts"]["messages"],
            7
        );
        assert_eq!(action(&store), "repair");
        store.store = repair(&store).0;
        let written = fs::read_to_string(store.store.join(DELAY_OFFSETS)).unwrap();
        assert!(written.contains("{1:5\n"), "{written}");
        assert_eq!(action(&store), "start");
    }
}

/// The fifth delayed message gets the id of the fourth, so that the log has no copy of it.
#[test]
fn a_delivery_is_not_credited_to_another_delayed_message_with_the_same_id() {
    let store = store_of("rocketmq-delay-offset-beyond-its-queue", "4.9.7");
    let path = store.store.join("commitlog/00000000000000000000");
    let mut log = fs::read(&path).unwrap();
    let [fourth, fifth] =
        [4772, 5179].map(|at| at + memchr::memmem::find(&log[at..], b"UNIQ_KEY").unwrap());
    log.copy_within(fourth..fourth + "UNIQ_KEY=".len() + 32, fifth);
    fs::write(path, log).unwrap();
    let ahead = finding(&json(&store, "check"), "delay-offset-ahead").unwrap();
    assert_eq!(ahead["facts"]["right"], 4);
}

/// Without the file, the broker delivers every delayed message again.
#[test]
fn lost_delay_offsets_are_written_from_the_log() {
    let mut store = incident("rocketmq-4.9.7-killed").with("--broker rocketmq-4.9.7");
    let redelivered = |store: &Scratch| finding(&json(store, "recover"), "hazard-delayed-twice");
    assert_eq!(action(&store), "start");
    for name in [DELAY_OFFSETS, "config/delayOffset.json.bak"] {
        fs::write(store.store.join(name), "").unwrap();
    }
    assert_eq!(action(&store), "repair");
    store.store = repaired_copy(&store);
    assert_eq!(redelivered(&store), None);
    assert!(!problems(&store).join("\n").contains("delay-offset"));
}

#[test]
fn unconsumed_messages_above_the_read_queues_are_reported() {
    let store = incident("rocketmq-4.9.7-killed").with("--broker rocketmq-4.9.7");
    let hidden = |store: &Scratch| finding(&json(store, "offsets"), "positions-queues-hidden");
    assert_eq!(hidden(&store), None);
    let path = store.store.join("config/topics.json");
    let topics = fs::read_to_string(&path).unwrap();
    fs::write(
        path,
        topics.replace("\"readQueueNums\":", "\"readQueueNums\":1,\"was\":"),
    )
    .unwrap();
    assert!(hidden(&store).unwrap()["facts"]["messages"].as_u64() > Some(0));
}

#[test]
fn a_commit_log_file_from_the_future_blocks_retention() {
    let store = incident("rocketmq-three-gib-no-queues");
    let blocked = |store: &Scratch| finding(&json(store, "recover"), "retention-blocked");
    assert_eq!(blocked(&store), None);
    let first = File::open(store.store.join("commitlog/00000000000000000000")).unwrap();
    first
        .set_modified(UNIX_EPOCH + Duration::from_secs(2_000_000_000))
        .unwrap();
    assert!(blocked(&store).is_some());
}

/// The metadata log of a 3.8.0 node has level 20. 3.7.0 exited, with or without
/// `bootstrap.checkpoint`.
#[test]
fn kafka_exits_at_a_metadata_version_of_a_later_release() {
    let store = kafka("3.7.0", "");
    fs::remove_file(store.store.join("data/bootstrap.checkpoint")).unwrap();
    assert_refused(&store, "metadata.version");
    assert_starts(&kafka("3.8.0", ""));
}

/// 3.9.2 renamed every partition to `-stray`.
#[test]
fn a_zookeeper_directory_under_kraft_loses_every_partition() {
    let store = incident("kafka-zookeeper-directory-started-as-kraft").with("--broker kafka-3.9.2");
    let result = assert_starts(&store);
    assert_eq!(
        finding(&result, "k-not-migrated").unwrap()["facts"]["partitions"],
        2
    );
    let screen = String::from_utf8(store.run("recover").stdout).unwrap();
    assert!(screen.contains("written under ZooKeeper"), "{screen}");
    assert!(
        result["losses"]["unreachable"].as_u64() >= Some(30),
        "{}",
        result["losses"]
    );
    assert_eq!(action(&store), "configure");
}

/// The first record of clicks-0 has its time in microseconds. Retention emptied control-0 and left
/// clicks-0 as it was.
#[test]
fn a_future_timestamp_blocks_retention() {
    let checked = json(
        &incident("kafka-future-timestamp-blocks-retention"),
        "check",
    );
    let facts = finding(&checked, "k-retention-blocked").unwrap()["facts"].take();
    assert_eq!(facts["path"], "clicks-0/00000000000000000000.log");
    assert_eq!(facts["partitions"], 1);
}

/// A broker that may not write one segment takes the directory offline and exits.
#[test]
fn one_read_only_segment_is_a_warning_and_a_read_only_copy_is_a_note() {
    let store = kafka("3.8.0", "");
    let read_only = Permissions::from_mode(0o444);
    let data = store.store.join("data");
    fs::set_permissions(
        data.join("orders-0/00000000000000000000.log"),
        read_only.clone(),
    )
    .unwrap();
    let mixed = finding(&json(&store, "check"), "owners-mixed").unwrap();
    assert_eq!(mixed["facts"]["path"], "orders-0/00000000000000000000.log");
    assert_eq!(action(&store), "configure");

    let files = walkdir::WalkDir::new(&data).into_iter().map(Result::unwrap);
    for file in files.filter(|entry| entry.file_type().is_file()) {
        fs::set_permissions(file.path(), read_only.clone()).unwrap();
    }
    assert_eq!(
        finding(&json(&store, "check"), "store-read-only").unwrap()["severity"],
        "info"
    );
    assert_eq!(action(&store), "start");
}

fn set_mode(store: &Scratch, path: &str, mode: u32) {
    fs::set_permissions(store.store.join(path), Permissions::from_mode(mode)).unwrap();
}

/// After `chown -R 0:0` on the entire store, 4.9.7 and 3.9.2 exited as uid 3000. The files look
/// like those of a broker that runs as root.
#[test]
fn a_store_that_belongs_to_another_user_is_reported_if_the_user_is_named() {
    for store in [incident("rocketmq-4.9.7-killed"), kafka("3.8.0", "")] {
        let owner = fs::metadata(&store.store).unwrap().uid();
        let mixed =
            |options: &str| finding(&json(&store, &format!("recover{options}")), "owners-mixed");
        for options in ["", " --user 0", &format!(" --user {owner}")] {
            assert_eq!(mixed(options), None, "{options}");
        }
        let other = format!(" --user {}", owner + 3000);
        assert_eq!(mixed(&other).unwrap()["facts"]["owner"], owner.to_string());
        assert_eq!(action(&store.with(other.trim())), "configure");
    }
}

/// This is how Kubernetes prepares a volume for `fsGroup`.
#[test]
fn the_group_of_a_named_user_can_give_it_access() {
    let store = kafka("3.8.0", "");
    for entry in walkdir::WalkDir::new(&store.store) {
        fs::set_permissions(entry.unwrap().path(), Permissions::from_mode(0o770)).unwrap();
    }
    let meta = fs::metadata(&store.store).unwrap();
    let has_access = |gid| {
        let call = format!("check --user {}:{gid}", meta.uid() + 3000);
        finding(&json(&store, &call), "owners-mixed").is_none()
    };
    assert!(has_access(meta.gid()) && !has_access(meta.gid() + 1));
}

#[test]
fn a_named_user_gets_a_note_for_a_zip_file_and_must_be_a_number() {
    let mut store = kafka("3.8.0", "");
    let refused = store.run("recover --user kafka");
    assert_eq!(refused.status.code(), Some(3));
    assert!(String::from_utf8_lossy(&refused.stderr).contains("id NAME"));

    store.store = cases().join("store/archives/zip64.zip");
    store.options.clear();
    assert!(finding(&json(&store, "check --user 3000"), "owners-unknown").is_some());
}

/// Kafka only reads its snapshots, and replaces its checkpoints by a rename.
#[test]
fn kafka_needs_to_read_but_not_to_write_its_state_files() {
    let store = kafka("3.8.0", "");
    let mixed = |store: &Scratch| finding(&json(store, "check"), "owners-mixed");
    set_mode(&store, "data/recovery-point-offset-checkpoint", 0o444);
    assert_eq!(mixed(&store), None);
    set_mode(&store, "data/orders-0", 0o555);
    assert_eq!(mixed(&store).unwrap()["facts"]["path"], "orders-0");
    set_mode(&store, "data/orders-0", 0o755);
}

/// 3.9.2 started with a read-only index of a segment before the recovery point.
#[test]
fn kafka_opens_the_index_of_an_old_segment_only_after_startup() {
    let store = incident("kafka-killed");
    let checkpoint = "0\n1\nevents 0 9000000\n";
    fs::write(
        store.store.join("recovery-point-offset-checkpoint"),
        checkpoint,
    )
    .unwrap();
    set_mode(&store, "events-0/00000000000000000000.index", 0o444);
    let has = |id| finding(&json(&store, "recover"), id).is_some();
    assert!(has("owners-mixed"));
    File::create(store.store.join("events-0/00000000000009000000.log")).unwrap();
    assert!(has("owners-unsaved") && !has("owners-mixed"));
}

/// 4.9.7 started with a read-only `config/`. 5.3.3 exited because it could not write its process id
/// into `abort`.
#[test]
fn rocketmq_starts_without_saving_its_metadata_but_not_without_writing_abort() {
    let store = incident("rocketmq-4.9.7-killed").with("--broker rocketmq-4.9.7");
    let has = |id| finding(&json(&store, "check"), id).is_some();
    set_mode(&store, "config/consumerOffset.json", 0o444);
    set_mode(&store, "abort", 0o444);
    assert!(has("owners-unsaved") && !has("owners-mixed"));
    assert_eq!(action(&store), "configure");

    set_mode(&store, "abort", 0o644);
    fs::write(store.store.join("abort"), "4242").unwrap();
    set_mode(&store, "abort", 0o444);
    assert!(has("owners-mixed"));
}

/// 4.9.7 started with a read-only index file, and with a `commitlog/` that it could not list. It
/// exited if it could list `commitlog/` but not enter it, or could not write to `index/`. It hung
/// without access to `consumequeue/`.
#[test]
fn whether_rocketmq_starts_without_access_depends_on_the_path_and_the_version() {
    let store = incident("rocketmq-4.9.7-killed");
    let index = "index/20261225212652000";
    fs::create_dir(store.store.join("index")).unwrap();
    File::create(store.store.join(index)).unwrap();
    let owner = fs::metadata(&store.store).unwrap().uid() + 3000;
    for entry in walkdir::WalkDir::new(&store.store) {
        fs::set_permissions(entry.unwrap().path(), Permissions::from_mode(0o777)).unwrap();
    }
    let warning = |release| {
        let result = json(
            &store,
            &format!("recover --user {owner}:{owner} --broker {release}"),
        );
        let ids = ["owners-mixed", "owners-unsaved"].into_iter();
        ids.filter(|id| finding(&result, id).is_some())
            .collect::<String>()
    };
    for (folder, mode, id) in [
        ("commitlog", 0o700, "owners-unsaved"),
        ("commitlog", 0o744, "owners-mixed"),
        ("consumequeue", 0o700, "owners-mixed"),
        ("index", 0o755, "owners-mixed"),
    ] {
        set_mode(&store, folder, mode);
        assert_eq!(warning("rocketmq-4.9.7"), id, "{folder} {mode:o}");
        set_mode(&store, folder, 0o777);
    }
    set_mode(&store, index, 0o444);
    assert_eq!(warning("rocketmq-4.9.7"), "owners-unsaved");
    assert_eq!(warning("rocketmq-5.3.3"), "owners-mixed");
}

/// 4.9.7 loaded a file that a Windows editor had saved.
#[test]
fn a_byte_order_mark_in_a_metadata_file_is_skipped() {
    let store = incident("rocketmq-4.9.7-killed").with("--broker rocketmq-4.9.7");
    let text = fs::read_to_string(store.store.join("config/topics.json")).unwrap();
    for name in ["config/topics.json", "config/topics.json.bak"] {
        fs::write(store.store.join(name), format!("\u{feff}{text}")).unwrap();
    }
    assert_eq!(
        finding(&assert_starts(&store), "positions-file-damaged"),
        None
    );
}

/// With the file zeroed, 3.9.2 took its only log directory offline and exited. Without the file, it
/// started.
#[test]
fn corrupt_high_watermarks_stop_kafka_until_the_file_is_removed() {
    let store = incident("kafka-replica-1-intact");
    let checkpoint = store.store.join("replication-offset-checkpoint");
    fs::write(&checkpoint, [0; 200]).unwrap();
    assert_refused(&store, "replication-offset-checkpoint");
    fs::remove_file(&checkpoint).unwrap();
    assert_starts(&store);
}
