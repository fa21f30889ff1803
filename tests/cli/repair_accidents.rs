//! Runs `storescope repair` under the accidents of real use: wrong owners, links, interruptions,
//! and files that have changed since.

use crate::cli::repair::{
    assert_refused, beside, contents, repair, rocketmq_case, small_store, succeeds,
};
use crate::support::incidents::{incident, json};
use crate::support::scratch::{STARTUP_TIME, Scratch, json_lines, stdout};
use rustix::fs::{OFlags, fcntl_setfl};
use rustix::process::{Pid, Signal, kill_process};
use std::fs::{self, File};
use std::io::{self, Write};
use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
use std::path::Path;
use std::process::{Command, Output, Stdio};
use storescope_bytes::store::StorePath;
use storescope_model::edit::{Edit, HexBytes};
use walkdir::WalkDir;

const IN_PLACE: &str = "--in-place --undo";

fn kafka_store() -> Scratch {
    incident("kafka-replica-3-page-zeroed").with("--broker kafka-4.1.1 --replicas 1")
}

fn printed(output: &Output) -> String {
    String::from_utf8([&output.stdout[..], &output.stderr].concat()).unwrap()
}

fn change_modes(root: &Path, change: fn(u32) -> u32) {
    for entry in WalkDir::new(root).into_iter().map(Result::unwrap) {
        let mode = change(entry.metadata().unwrap().mode());
        fs::set_permissions(entry.path(), PermissionsExt::from_mode(mode)).unwrap();
    }
}

#[test]
fn a_repair_ends_with_the_advice_of_recover() {
    let store = kafka_store();
    change_modes(&store.store, |mode| mode | 0o777);
    let unreadable = store.store.join("meta.properties");
    fs::set_permissions(&unreadable, PermissionsExt::from_mode(0o600)).unwrap();
    let meta = unreadable.metadata().unwrap();
    let store = store.with(&format!(
        "--user {}:{}",
        meta.uid() + 3000,
        meta.gid() + 3000
    ));
    let output = repair(&store, IN_PLACE, "undo.zip");
    let advice = &json(&store, "recover")["advice"];
    assert_eq!(advice["action"], "configure");
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    let sentence = advice["sentence"].as_str().unwrap().replace('\u{a0}', " ");
    assert_eq!(stdout(&output).lines().last().unwrap(), sentence);
    assert!(stdout(&output).contains("meta.properties"), "{output:?}");
}

#[test]
fn nothing_about_the_old_state_follows_a_repair() {
    let store = incident("rocketmq-delay-offsets-zeroed").with("--replicas 1");
    assert!(printed(&store.run("repair")).contains("will not start"));
    for (flags, name) in [("--copy", "copy"), (IN_PLACE, "undo.zip")] {
        let output = succeeds(&store, flags, name);
        assert!(!printed(&output).contains("will not start"), "{output:?}");
    }
}

#[test]
fn a_step_that_hides_intact_messages_is_noticed() {
    let store = rocketmq_case("crash-intact");
    let analysis = store.open();
    let path = StorePath::new("commitlog/00000000000000065536");
    let total = analysis.intact_messages_in_files_of(&[Edit::delete(path.clone())]);
    // A blank record at the beginning ends the file, although it overwrites only one message.
    let blank = Edit::Write {
        path,
        offset: 4,
        bytes: HexBytes(vec![0xcb, 0xd4, 0x31, 0x94]),
    };
    let after = analysis.intact_messages_after(&[blank]).unwrap();
    assert!(after.unreachable > 0);
    assert_eq!(
        (after.remaining, after.unreachable + 1),
        (0, total.unwrap())
    );
}

#[test]
fn deleting_a_folder_does_not_follow_links_inside_it() {
    let store = rocketmq_case("clean-cq-deleted-one").with("--replicas 1");
    let disk = beside(&store, "disk2");
    let topic = store.store.join("consumequeue/TopicB");
    fs::rename(&topic, &disk).unwrap();
    symlink(&disk, &topic).unwrap();
    let (original, on_disk) = (contents(&store.store), contents(&disk));
    succeeds(&store, IN_PLACE, "undo.zip");
    assert!(!topic.is_symlink());
    assert_eq!(contents(&disk), on_disk);
    succeeds(&store, "--revert", "undo.zip");
    assert!(topic.is_symlink());
    assert_eq!(contents(&store.store), original);
}

/// `cp -a` keeps an absolute link, so a trial on such a copy changes the original.
#[test]
fn a_linked_partition_is_named_before_and_after_it_is_written() {
    let store = kafka_store();
    let (disk, link) = (beside(&store, "disk2"), store.store.join("orders-2"));
    fs::rename(&link, &disk).unwrap();
    symlink(&disk, &link).unwrap();
    let before = contents(&disk);
    let names_target = |output: Output| stdout(&output).contains(disk.to_str().unwrap());
    assert!(names_target(store.run("repair")));
    assert_eq!(
        json(&store, "repair")["links"],
        serde_json::json!([{ "path": link, "target": disk }])
    );
    assert!(names_target(succeeds(&store, IN_PLACE, "undo.zip")));
    assert_ne!(contents(&disk), before);
    assert!(names_target(succeeds(&store, "--revert", "undo.zip")));
    assert_eq!(contents(&disk), before);
}

#[test]
fn the_copy_of_a_write_protected_store_is_writable() {
    let store = small_store();
    change_modes(&store.store, |mode| mode & !0o222);
    let output = repair(&store, "--copy", "copy");
    change_modes(&store.store, |mode| mode | 0o200);
    assert!(output.status.success(), "{output:?}");
    for entry in WalkDir::new(beside(&store, "copy")) {
        assert_ne!(entry.unwrap().metadata().unwrap().mode() & 0o200, 0);
    }
}

#[test]
fn files_that_no_broker_reads_block_neither_a_second_run_nor_a_revert() {
    for (store, folder, used) in [
        (kafka_store(), "orders-2", ".kafka_cleanshutdown"),
        (small_store(), "config", "config/topics.json"),
    ] {
        let write = |name: &str| fs::write(store.store.join(name), "text").unwrap();
        fs::create_dir_all(store.store.join(folder)).unwrap();
        write("heap.hprof");
        // RocketMQ's result must not be started, because the empty `config/` lacks its topics.
        let first = repair(&store, "--json --in-place --undo", "undo.zip");
        assert_eq!(json_lines(&first)[0]["verified"], true, "{first:?}");
        fs::remove_file(store.store.join("heap.hprof")).unwrap();
        fs::create_dir(store.store.join("commitlog.bak")).unwrap();
        write("commitlog.bak/00000000000000000000");
        for name in [
            "repair.out",
            "meta.properties.bak",
            &format!("{folder}/notes.txt"),
        ] {
            write(name);
        }
        // An unknown folder stops Kafka from starting, so the advice itself may vary.
        let again = repair(&store, "--json --in-place --undo", "undo.zip");
        assert!(json_lines(&again)[0]["advice"].is_object(), "{again:?}");
        succeeds(&store, "--revert", "undo.zip");
        write(used);
        assert_refused(&store, "--revert", "undo.zip", used);
    }
}

#[test]
fn a_store_whose_times_were_lost_is_reverted_by_force() {
    let store = small_store();
    let original = contents(&store.store);
    succeeds(&store, IN_PLACE, "undo.zip");
    for path in contents(&store.store).keys() {
        let file = File::open(store.store.join(path)).unwrap();
        file.set_modified(std::time::UNIX_EPOCH).unwrap();
    }
    assert_refused(&store, "--revert", "undo.zip", "--force");
    assert_refused(
        &store,
        "--force --in-place --undo",
        "undo.zip",
        "--force is for",
    );
    let output = succeeds(&store, "--force --revert", "undo.zip");
    assert!(stdout(&output).contains("Other files differ"), "{output:?}");
    assert_eq!(contents(&store.store), original);
}

/// RocketMQ rewrites its checkpoint in place, so no size shows that it has run.
#[test]
fn a_store_on_which_the_broker_has_run_is_not_reverted_by_force() {
    let store = small_store();
    succeeds(&store, IN_PLACE, "undo.zip");
    let mut checkpoint = fs::read(store.store.join("checkpoint")).unwrap();
    checkpoint[7] ^= 1;
    fs::write(store.store.join("checkpoint"), checkpoint).unwrap();
    for path in contents(&store.store).keys() {
        let file = File::open(store.store.join(path)).unwrap();
        file.set_modified(std::time::UNIX_EPOCH).unwrap();
    }
    assert_refused(&store, "--force --revert", "undo.zip", "has changed");
}

#[test]
fn the_printed_command_reverts_the_repair() {
    let store = small_store();
    let original = contents(&store.store);
    let output = succeeds(&store, IN_PLACE, "it's $HOME; *.zip");
    let mut lines = stdout(&output).lines();
    let arguments = lines.find_map(|line| line.strip_prefix("  storescope "));
    let command = format!("\"$0\" {}", arguments.unwrap());
    let mut shell = Command::new("sh");
    shell.args(["-c", &command, env!("CARGO_BIN_EXE_storescope")]);
    assert!(shell.output().unwrap().status.success());
    assert_eq!(contents(&store.store), original);
}

#[test]
fn refusals_are_translated() {
    let store = small_store().with("--language zh");
    fs::write(beside(&store, "notes"), "mine").unwrap();
    let output = succeeds(&store, "--json --in-place --undo", "undo.zip");
    assert_eq!(json_lines(&output)[0]["advice"]["action"], "start");
    fs::remove_file(store.store.join("abort")).unwrap();
    for (flags, name, words) in [
        ("--revert", "undo.zip", "abort 不见了。"),
        ("--copy", "notes", "已存在，且不是空目录。"),
        (IN_PLACE, "notes", "它不会被覆盖。"),
        (
            IN_PLACE,
            "store/undo.zip",
            "之外的路径。存储目录没有被修改。",
        ),
    ] {
        assert_refused(&store, flags, name, words);
    }
}

#[test]
fn a_signal_says_not_to_start_the_broker_yet() {
    for (signal, flags, status) in [(Signal::INT, IN_PLACE, 1), (Signal::TERM, "--copy", 3)] {
        let store = small_store();
        let written = beside(&store, "written");
        // The program cannot end before the signal, because the pipe for its answer is full.
        let (_reader, mut answer) = io::pipe().unwrap();
        fcntl_setfl(&answer, OFlags::NONBLOCK).unwrap();
        while answer.write(&[0; 4096]).is_ok() {}
        fcntl_setfl(&answer, OFlags::empty()).unwrap();
        let mut command = Command::new(env!("CARGO_BIN_EXE_storescope"));
        command
            .args(["repair", "--at", STARTUP_TIME])
            .args(fixtures::disk::USAGE_OPTION)
            .arg(&store.store);
        command
            .args(&store.options)
            .args(flags.split(' '))
            .arg(&written);
        let mut child = command
            .stdout(answer)
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        while !written.exists() && child.try_wait().unwrap().is_none() {
            std::thread::sleep(std::time::Duration::from_millis(1));
        }
        kill_process(Pid::from_child(&child), signal).unwrap();
        let output = child.wait_with_output().unwrap();
        assert_eq!(output.status.code(), Some(status), "{output:?}");
        assert!(
            printed(&output).contains("Do not start the broker yet"),
            "{output:?}"
        );
        if flags == IN_PLACE {
            succeeds(&store, flags, "written");
        }
    }
}
