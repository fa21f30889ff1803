//! Stores of the live trials, with the changes that once left a false all-clear or a false
//! alarm. Each comment says what the real broker did.

use crate::support::incidents::json;
use crate::support::scratch::Scratch;
use std::fs;

const FIRST: &str = "00000000000000000000";

/// A recorded node that has an all-clear until it is changed.
struct Node(Scratch);

impl Node {
    fn healthy(release: &str, name: &str) -> Self {
        let options = format!("--broker {release} --at 2026-12-29T07:00Z");
        let node = Self(Scratch::unpack(&format!("advice/claims/{release}-{name}")).with(&options));
        assert_eq!(node.advice().0, "all-clear");
        node
    }

    /// Returns a node whose broker has already restarted once on the changed files.
    fn restarted(release: &str, name: &str) -> Self {
        let options = format!("--broker {release} --at 2026-12-29T12:00Z");
        Self(Scratch::unpack(&format!("advice/claims/{release}-{name}")).with(&options))
    }

    /// Returns a RocketMQ node with damage as in the plan trials.
    fn damaged(name: &str, version: &str) -> Self {
        let options = format!("--broker rocketmq-{version} --at 2026-12-29T23:30Z");
        Self(Scratch::unpack(&format!("advice/all_clear/{name}")).with(&options))
    }

    fn sentence(&self) -> String {
        json(&self.0, "recover")["advice"]["sentence"]
            .to_string()
            .replace('\u{a0}', " ")
    }

    /// Returns the action or `all-clear`, and the ids of the findings.
    fn advice(&self) -> (String, Vec<String>) {
        let outcome = json(&self.0, "recover");
        let sentence = outcome["advice"]["sentence"].as_str().unwrap();
        assert!(!sentence.contains('{'), "{sentence}");
        let action = match sentence.starts_with("Start the broker: no") {
            true => "all-clear",
            false => outcome["advice"]["action"].as_str().unwrap(),
        };
        let findings = outcome["findings"].as_array().unwrap().iter();
        let ids = findings.map(|finding| finding["id"].as_str().unwrap().to_owned());
        (action.to_owned(), ids.collect())
    }

    #[track_caller]
    fn assert_advice(&self, action: &str, finding: &str) {
        let (advised, ids) = self.advice();
        assert!(
            advised == action && ids.iter().any(|id| id == finding),
            "{advised} {ids:?}"
        );
    }

    fn write(&self, path: &str, bytes: impl AsRef<[u8]>) {
        fs::write(self.0.store.join(path), bytes).unwrap();
    }

    fn edit(&self, path: &str, old: &str, new: &str) {
        let text = fs::read_to_string(self.0.store.join(path)).unwrap();
        assert!(text.contains(old));
        self.write(path, text.replace(old, new));
    }

    fn remove(&self, path: &str) {
        fs::remove_file(self.0.store.join(path)).unwrap();
    }

    fn empty_folder(&self, path: &str) {
        fs::remove_dir_all(self.0.store.join(path)).unwrap();
        fs::create_dir(self.0.store.join(path)).unwrap();
    }
}

/// The broker served none of 120 records without the first, and half without the second.
#[test]
fn every_directory_with_logs_must_be_in_kafkas_settings() {
    for directory in ["metadata.log.dir=/srv/meta", ",/srv/disk2"] {
        let node = Node::healthy("kafka-3.9.2", "paths");
        node.edit("server.properties", directory, "");
        node.assert_advice("configure", "k-directory-unlisted");
    }
}

/// The broker exited without either line. A container image can add the first.
#[test]
fn a_required_line_that_is_missing_ends_the_all_clear() {
    let node = Node::healthy("kafka-4.1.1", "dynamic");
    node.edit("server.properties", "node.id", "#");
    node.assert_advice("start", "k-node-id-taken");
    node.edit("server.properties", "controller.quorum.bootstrap", "#");
    node.assert_advice("configure", "setting-unmet");
}

/// With the index of another cluster, a consumer skipped five records.
#[test]
fn an_index_must_match_its_segment() {
    let node = Node::healthy("kafka-4.1.1", "dynamic");
    let index = format!("data/payments-0/{FIRST}.index");
    node.write(&index, [3, 4743, 7, 9564].map(i32::to_be_bytes).concat());
    node.assert_advice("start", "k-index-mismatch");
    fs::remove_file(node.0.store.join(index)).unwrap();
    assert_eq!(node.advice().0, "all-clear");
}

/// No checkpoint has reached the five records of this segment.
#[test]
fn an_index_entry_shows_that_an_empty_segment_had_records() {
    let node = Node::healthy("kafka-3.9.2", "paths");
    node.write("disk2/orders-1/00000000000000000035.log", "");
    node.assert_advice("start", "k-log-ends-early");
}

/// The broker served none of 192 messages.
#[test]
fn a_commit_log_in_several_directories_needs_its_setting() {
    let node = Node::healthy("rocketmq-4.9.7", "paths");
    node.edit("broker.conf", "storePathCommitLog", "#");
    node.assert_advice("configure", "conf-lacks-log-roots");
}

/// The broker exited. The directory was reported as not provided.
#[test]
fn a_log_directory_is_recognised_although_its_first_file_is_empty() {
    let node = Node::healthy("rocketmq-4.9.7", "paths");
    node.write("disk2/commitlog/00000000000000065536", "");
    assert_eq!(node.0.run("recover").status.code(), Some(2));
}

/// The broker answered that the topics do not exist.
#[test]
fn topics_are_missed_in_an_emptied_folder_and_in_rocksdb() {
    for (node, folder) in [
        (Node::healthy("rocketmq-4.9.7", "paths"), "store/config"),
        (
            Node::healthy("rocketmq-5.3.3", "rocksdb"),
            "store/config/topics",
        ),
    ] {
        node.empty_folder(folder);
        node.assert_advice("restore", "positions-topics-gone");
        // A restart creates this file again, and no topics.
        node.write("store/config/consumerFilter.json", "{}");
        node.assert_advice("restore", "positions-topics-gone");
    }
}

/// The broker exited with "Mismatch in unique ID on table file 13".
#[test]
fn the_manifest_of_another_database_stops_the_startup() {
    let node = Node::healthy("rocketmq-5.3.3", "rocksdb");
    let manifest = include_bytes!("../cases/advice/claims/other-MANIFEST");
    node.write("store/config/topics/MANIFEST-000005", manifest);
    assert_eq!(node.0.run("recover").status.code(), Some(2));
}

/// Sixteen timed messages never arrived.
#[test]
fn a_disabled_timer_with_waiting_messages_ends_the_all_clear() {
    let node = Node::healthy("rocketmq-5.3.3", "rocksdb");
    node.edit(
        "broker.conf",
        "timerWheelEnable=true",
        "timerWheelEnable=false",
    );
    node.assert_advice("start", "timer-disabled");
}

/// The broker was killed after six seconds, so nobody has a copy of its offsets to restore.
#[test]
fn offsets_that_were_never_saved_do_not_hold_the_startup_back() {
    let node = Node::healthy("rocketmq-4.9.7", "young");
    let findings = json(&node.0, "offsets")["findings"].to_string();
    assert!(findings.contains("positions-never-flushed"), "{findings}");
}

/// The broker exited.
#[test]
fn a_controller_needs_its_listeners() {
    let node = Node::healthy("kafka-4.1.1", "dynamic");
    node.edit("server.properties", "listeners=", "#");
    node.assert_advice("configure", "setting-unmet");
}

/// The broker could not register, and exited after a minute.
#[test]
fn the_only_voter_of_a_dynamic_quorum_needs_its_directory_id() {
    let node = Node::healthy("kafka-4.1.1", "dynamic");
    let other = "directory.id=vb5frU8ASySJiEvF_l6Rxw\n#";
    node.edit("data/meta.properties", "directory.id=", other);
    node.assert_advice("configure", "k-voter-directory");
    assert!(!node.advice().1.contains(&"second-startup-fails".into()));
}

/// The broker exited.
#[test]
fn a_file_size_that_the_settings_lack_is_a_precaution() {
    let node = Node::healthy("rocketmq-4.9.7", "paths");
    let line = "mappedFileSizeCommitLog=65536";
    node.edit("broker.conf", line, "");
    assert_eq!(node.advice().0, "start");
    assert!(
        json(&node.0, "recover")["advice"]
            .to_string()
            .contains(line)
    );
}

/// `consumequeue/Delay` was removed before the restart. The broker served 16 of its 32 messages.
#[test]
fn a_queue_that_began_again_is_told_from_a_recreated_topic() {
    let node = Node::restarted("rocketmq-4.9.7", "queue-restarted");
    node.assert_advice("start", "queue-restarted");
    assert!(node.sentence().contains(" 16 messages"));
    // Two more changes could be a deletion and a creation, unless they precede the messages.
    let topics = "store/config/topics.json";
    node.edit(topics, "\"counter\":5", "\"counter\":7");
    assert_eq!(node.advice().0, "all-clear");
    node.edit(topics, "\"timestamp\":179", "\"timestamp\":178");
    node.assert_advice("start", "queue-restarted");
}

/// `timerlog/` was removed before a restart hours later. Sixteen timed messages never arrived.
#[test]
fn timed_messages_that_an_earlier_startup_skipped_end_the_all_clear() {
    let node = Node::restarted("rocketmq-5.3.3", "timer-skipped");
    node.assert_advice("start", "timer-skipped");
    assert!(node.sentence().contains(" 16 overdue"));
}

/// Without its topics, the broker serves nothing.
#[test]
fn a_brokers_own_directory_needs_its_config_folder() {
    let node = Node::healthy("rocketmq-4.9.7", "paths");
    fs::remove_dir_all(node.0.store.join("store/config")).unwrap();
    node.assert_advice("start", "config-absent");
}

/// The broker answered that the topics do not exist.
#[test]
fn a_store_type_that_the_settings_lack_holds_the_startup() {
    let node = Node::healthy("rocketmq-5.3.3", "rocksdb");
    let line = "storeType=defaultRocksDB";
    node.edit("broker.conf", line, "");
    assert_eq!(node.advice().0, "configure");
    assert!(node.sentence().contains(line));
}

/// With the file of a younger broker, 37 messages were gone, and the queues were rebuilt to match.
#[test]
fn a_log_file_that_is_newer_than_the_next_ends_the_all_clear() {
    const STORE_TIME: std::ops::Range<usize> = 56..64;
    let node = Node::healthy("rocketmq-5.3.3", "rocksdb");
    let path = "store/commitlog/00000000000000065536";
    let mut bytes = fs::read(node.0.store.join(path)).unwrap();
    let time = i64::from_be_bytes(bytes[STORE_TIME].try_into().unwrap());
    bytes[STORE_TIME].copy_from_slice(&(time + 60_000).to_be_bytes());
    node.write(path, bytes);
    node.assert_advice("start", "log-file-newer");
}

/// As it is, the broker started and served none of 120 records. Repaired, it served all.
#[test]
fn a_dynamic_quorum_without_the_beginning_of_its_log_is_repaired() {
    let node = Node::healthy("kafka-4.1.1", "dynamic");
    let path = format!("data/__cluster_metadata-0/{FIRST}.log");
    let mut bytes = fs::read(node.0.store.join(&path)).unwrap();
    bytes[..4096].fill(0);
    node.write(&path, bytes);
    node.assert_advice("repair", "k-metadata-cut");
}

/// The master restarted on its slave's log, which lacked the last eight delivered copies. Those
/// messages never arrived.
#[test]
fn delayed_messages_whose_copies_are_gone_end_the_all_clear() {
    let node = Node::restarted("rocketmq-5.3.3", "delay-skipped");
    node.assert_advice("start", "delay-offset-skipped");
    assert!(node.sentence().contains("lose 8 messages"));
}

/// The broker started, and served none of the messages of that file.
#[test]
fn the_oldest_log_file_is_missed_until_it_expires_or_has_been_read() {
    let node = Node::healthy("rocketmq-4.9.7", "paths");
    node.remove(&format!("disk1/commitlog/{FIRST}"));
    node.assert_advice("start", "log-start-missing");
    node.edit("broker.conf", "brokerId", "fileReservedTime=0\nbrokerId");
    assert!(!node.advice().1.contains(&"log-start-missing".into()));
    node.edit("broker.conf", "fileReservedTime", "#");

    let offsets = "store/config/consumerOffset.json";
    node.edit(offsets, "\"Orders@", "\"Delay@billing\":{0:0},\"Orders@");
    assert!(node.sentence().contains("precaution"));
    node.edit(offsets, "{0:0}", "{0:16}");
    assert_eq!(node.advice().0, "all-clear");

    let other = Node::healthy("rocketmq-4.9.7", "paths");
    other.edit("broker.conf", "ASYNC_MASTER", "SLAVE");
    other.edit("broker.conf", "brokerId=0", "brokerId=1");
    let plan = json(&node.0, &format!("plan {}", other.0.store.display()));
    assert!(plan["advice"].to_string().contains("log-start-missing"));

    node.write("store/config/delayOffset.json", "{\"offsetTable\":{1:0}}");
    assert!(node.advice().1.contains(&"log-start-missing".into()));
}

/// The kill has lost the entries in RocksDB, and the checkpoint has not reached the last message.
#[test]
fn the_index_shows_a_lost_log_end_where_rocksdb_does_not() {
    const END_OFFSET: std::ops::Range<usize> = 24..32;
    const FILE_SIZE: u64 = 65536;
    let node = Node::healthy("rocketmq-5.3.3", "rocksdb");
    let mut index = fs::read_dir(node.0.store.join("store/index")).unwrap();
    let index = fs::read(index.next().unwrap().unwrap().path()).unwrap();
    let last = u64::from_be_bytes(index[END_OFFSET].try_into().unwrap());
    let path = format!("store/commitlog/{:020}", last - last % FILE_SIZE);
    let mut bytes = fs::read(node.0.store.join(&path)).unwrap();
    bytes[(last % FILE_SIZE) as usize..].fill(0);
    node.write(&path, bytes);
    node.assert_advice("start", "log-ends-before-index");
}

/// After a clean stop, RocksDB is rebuilt without the log's first message. A failed startup had
/// emptied `delayOffset.json`, and no new message of level 1 arrived. With the offset 1, they did.
#[test]
fn a_delay_level_without_an_offset_needs_its_first_entry_in_rocksdb() {
    let node = Node::healthy("rocketmq-5.3.3", "rocksdb");
    let stalls = || node.advice().1.contains(&"delay-offset-unset".into());
    let offsets = "store/config/delayOffset.json";
    node.write(offsets, "{\"offsetTable\":{}}");
    assert!(!stalls());
    node.remove("store/abort");
    node.assert_advice("start", "delay-offset-unset");
    node.edit(offsets, "{}", "{1:1}");
    assert!(!stalls());
}

/// The group lost its offsets in all three queues. With the counter 1, it kept them.
#[test]
fn a_change_to_rocksdb_imports_only_offsets_with_a_data_version() {
    let node = Node::healthy("rocketmq-5.3.3", "timers");
    node.edit(
        "broker.conf",
        "brokerId",
        "storeType=defaultRocksDB\nbrokerId",
    );
    node.assert_advice("start", "positions-not-imported");
    node.edit(
        "store/config/consumerOffset.json",
        "\"counter\":0",
        "\"counter\":1",
    );
    assert_eq!(node.advice().0, "all-clear");
}

/// With the empty folder, every timed message arrived. Without the folder, no new one did.
#[test]
fn timed_messages_in_the_wheel_need_no_queue_entry() {
    let queue = "store/consumequeue/rmq_sys_wheel_timer/0";
    let node = Node::healthy("rocketmq-5.3.3", "timers");
    node.empty_folder(queue);
    assert_eq!(node.advice().0, "all-clear");
    fs::remove_dir(node.0.store.join(queue)).unwrap();
    node.assert_advice("repair", "hazard-timer-passed-by");

    let node = Node::healthy("rocketmq-5.3.3", "timers");
    node.empty_folder(queue);
    node.empty_folder("store/timerlog");
    node.remove("store/timerwheel");
    assert!(node.sentence().contains(" 16 messages"));
}

/// Each broker retried the torn record forever. It delivered again after the repair, and the timer
/// also with the setting.
#[test]
fn a_torn_message_that_stops_scheduled_delivery_is_repaired() {
    for (name, release, finding) in [
        ("timed", "5.3.3", "timer-stalls"),
        ("delayed", "4.9.7", "delay-stalls"),
    ] {
        let node = Node::damaged(&format!("rocketmq-{name}-message-torn"), release);
        node.assert_advice("repair", finding);
        let undo = node.0.folder.path().join("undo");
        node.0.run(&format!(
            "repair --plan 1 --in-place --undo {}",
            undo.display()
        ));
        let (action, findings) = node.advice();
        assert!(action != "repair" && !findings.contains(&finding.into()));
    }
    let node = Node::damaged("rocketmq-timed-message-torn", "5.3.3");
    node.edit(
        "broker.conf",
        "brokerId",
        "timerSkipUnknownError=true\nbrokerId",
    );
    // The queue entries past the end of the log still need a repair.
    let (action, findings) = node.advice();
    assert!(action == "repair" && !findings.contains(&"timer-stalls".into()));
    let node = Node::damaged("rocketmq-timed-message-torn", "5.1.4");
    node.edit(
        "broker.conf",
        "brokerId",
        "timerSkipUnknownError=true\nbrokerId",
    );
    node.assert_advice("repair", "timer-cannot-skip");
    let node = Node::damaged("rocketmq-delayed-message-torn", "4.9.2");
    assert_eq!(node.advice().0, "start");
}

/// The node joined as a slave, and lacked 26 delayed messages once it was the master.
#[test]
fn a_node_with_a_controller_needs_its_delay_queues() {
    let node = Node::damaged("rocketmq-controller-queues-deleted", "5.3.3");
    node.assert_advice("restore", "delay-queues-unbuilt");
    assert!(
        node.sentence()
            .contains("copy consumequeue/SCHEDULE_TOPIC_XXXX")
    );
}
