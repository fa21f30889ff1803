//! All of a log over 2 GiB is read, unless `--quick` is given. Real brokers start on a zeroed page
//! in an old file without noticing it, and their consumers then get stuck there.
//!
//! The stores are sparse, so that they have little data.

use super::passes::Message;
use crate::support::incidents::overwrite;
use crate::support::program::{OnDisk, exit_status, storescope_in};
use std::fs::{self, File};
use std::process::{Command, Stdio};

const GIB: u64 = 1 << 30;
const WRITTEN_MS: u64 = 1_798_200_000_000;
const ROCKETMQ: &str = "--broker rocketmq-4.9.7 --set messageIndexEnable=false --at 1798204000000";
const KAFKA: &str = "--broker kafka-3.9.2 --at 1798204000000";
const FIRST_LOG_FILE: &str = "commitlog/00000000000000000000";
const FIRST_SEGMENT: &str = "orders-0/00000000000000000000.log";

fn write(folder: &OnDisk, path: &str, bytes: impl AsRef<[u8]>) {
    let path = folder.0.join(path);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, bytes).unwrap();
}

fn write_sparse(folder: &OnDisk, path: &str, bytes: &[u8], size: u64) {
    write(folder, path, bytes);
    let file = File::options().write(true).open(folder.0.join(path));
    file.unwrap().set_len(size).unwrap();
}

/// Writes a crashed store with `files` commit log files of 50 messages each.
fn rocketmq(files: u64) -> OnDisk {
    let (folder, mut queue, mut time) = (OnDisk::empty("rocketmq"), Vec::new(), WRITTEN_MS);
    for file in 0..files {
        let mut log = Vec::new();
        for _ in 0..50 {
            let (number, offset) = (queue.len() as u64 / 20, file * GIB + log.len() as u64);
            time += 10_000;
            let message = Message {
                queue: 0,
                queue_offset: number,
                time,
                ..Message::numbered(number + 1, offset)
            };
            let record = message.encode();
            queue.extend([&offset.to_be_bytes()[..], &record[..4], &[0; 8]].concat());
            log.extend(record);
        }
        if file + 1 < files {
            let blank = [(GIB - log.len() as u64) as u32, 0xcbd4_3194];
            log.extend(blank.map(u32::to_be_bytes).concat());
        }
        write_sparse(
            &folder,
            &format!("n1/commitlog/{:020}", file * GIB),
            &log,
            GIB,
        );
    }
    let path = format!("n1/consumequeue/Orders/0/{:020}", 0);
    write_sparse(&folder, &path, &queue, 6_000_000);
    write_sparse(
        &folder,
        "n1/checkpoint",
        &time.to_be_bytes().repeat(3),
        4096,
    );
    let orders = r#"{"topicName":"Orders","readQueueNums":1,"writeQueueNums":1,"perm":6}"#;
    let topics = format!(r#"{{"topicConfigTable":{{"Orders":{orders}}}}}"#);
    write(&folder, "n1/config/topics.json", topics);
    write(&folder, "n1/abort", "");
    fs::create_dir(folder.0.join("n1/index")).unwrap();
    folder
}

/// Returns a batch with one record of 50 bytes.
fn batch(offset: u64) -> Vec<u8> {
    let time = (WRITTEN_MS + offset).to_be_bytes();
    let record = [&[112, 0, 0, 0, 1, 100][..], &[b'x'; 50], &[0]].concat();
    let covered = [
        &[0; 6][..],
        &time,
        &time,
        &[0xff; 14],
        &[0, 0, 0, 1],
        &record,
    ]
    .concat();
    let length = (covered.len() as u32 + 9).to_be_bytes();
    let checksum = crc32c::crc32c(&covered).to_be_bytes();
    [
        &offset.to_be_bytes()[..],
        &length,
        &[0, 0, 0, 0, 2],
        &checksum,
        &covered,
    ]
    .concat()
}

/// Writes two crashed replicas. Each partition has three flushed segments, and a preallocated one.
fn kafka() -> OnDisk {
    const BATCHES: u64 = 200;
    let folder = OnDisk::empty("kafka");
    for node in [1, 2] {
        for (partition, segment) in (0..2).flat_map(|it| (0..4).map(move |segment| (it, segment))) {
            let base = segment * BATCHES;
            let path = |extension| format!("n{node}/orders-{partition}/{base:020}.{extension}");
            let log: Vec<_> = (base..base + BATCHES).flat_map(batch).collect();
            let size = if segment == 3 {
                1100 << 20
            } else {
                log.len() as u64
            };
            write_sparse(&folder, &path("log"), &log, size);
            let (time, last) = (WRITTEN_MS + base + BATCHES - 1, BATCHES as u32 - 1);
            write(
                &folder,
                &path("timeindex"),
                [&time.to_be_bytes()[..], &last.to_be_bytes()].concat(),
            );
            write(&folder, &path("index"), "");
            let checksum = crc32c::crc32c(&[0; 4]).to_be_bytes();
            write(
                &folder,
                &path("snapshot"),
                [&[0, 1][..], &checksum, &[0; 4]].concat(),
            );
            let epochs = format!("n{node}/orders-{partition}/leader-epoch-checkpoint");
            write(&folder, &epochs, "0\n1\n0 0\n");
        }
        let ids = format!("version=0\nbroker.id={node}\ncluster.id=q1Sh-9_ISia_zwGINzRvyQ\n");
        write(&folder, &format!("n{node}/meta.properties"), ids);
        for (name, offset) in [
            ("recovery-point", 3 * BATCHES),
            ("replication", 4 * BATCHES),
        ] {
            let offsets = format!("0\n2\norders 0 {offset}\norders 1 {offset}\n");
            write(
                &folder,
                &format!("n{node}/{name}-offset-checkpoint"),
                offsets,
            );
        }
    }
    folder
}

fn with_zeroed_page(folder: OnDisk, file: &str) -> OnDisk {
    overwrite(&folder.0.join("n1").join(file), 8192, &[0; 4096]);
    folder
}

fn one_line(text: &[u8]) -> String {
    let text = String::from_utf8_lossy(text).replace("\\\n", " ");
    Vec::from_iter(text.split_whitespace()).join(" ")
}

/// Returns the status, and both outputs without line breaks.
fn run(folder: &OnDisk, call: &str, options: &str) -> (i32, String) {
    let output = storescope_in(
        &folder.0,
        &Vec::from_iter(call.split(' ').chain(options.split(' '))),
    );
    let text = one_line(&[&output.stdout[..], &output.stderr].concat());
    (exit_status(&output), text)
}

/// Returns what a terminal receives. `script` of util-linux provides one.
fn on_terminal(folder: &OnDisk, call: &str, options: &str) -> String {
    let line = format!("\"$PROGRAM\" {call} {options} --disk-usage 10");
    let mut script = Command::new("script");
    script
        .args(["-qec", &line, "/dev/null"])
        .stdin(Stdio::null());
    script.env("PROGRAM", env!("CARGO_BIN_EXE_storescope"));
    one_line(&script.current_dir(&folder.0).output().unwrap().stdout)
}

#[test]
fn a_zeroed_page_in_an_old_file_is_found_by_default() {
    for (folder, options) in [
        (with_zeroed_page(rocketmq(5), FIRST_LOG_FILE), ROCKETMQ),
        (with_zeroed_page(kafka(), FIRST_SEGMENT), KAFKA),
    ] {
        for call in ["recover n1", "plan n1"] {
            let (status, text) = run(&folder, call, options);
            assert!(text.starts_with("Do not start the broker yet"), "{text}");
            assert!(status == 1 && !text.contains("not read, and"), "{text}");
        }
        let (status, text) = run(&folder, "report n1 -o report.md", options);
        let report = fs::read_to_string(folder.0.join("report.md")).unwrap();
        assert!(
            status == 1 && report.contains("of zeros"),
            "{text} {report}"
        );
    }
}

#[test]
fn only_a_complete_answer_is_the_all_clear() {
    for (folder, options, unit, unread) in [
        (rocketmq(5), ROCKETMQ, "message", "4 GiB"),
        (kafka(), KAFKA, "record", "92.1 KiB"),
    ] {
        let (status, text) = run(&folder, "recover n1", options);
        let all_clear = format!("no {unit} will be lost");
        assert!(status == 0 && text.contains(&all_clear), "{text}");

        let (status, text) = run(&folder, "recover n1 --quick", options);
        let headline = format!(
            "Start the broker: recovery will truncate no {unit}. {unread} of older log files were not read"
        );
        assert!(status == 0 && text.starts_with(&headline), "{text}");
        assert!(!text.contains(&all_clear), "{text}");
    }
}

#[test]
fn a_quick_answer_that_has_read_every_file_is_the_all_clear() {
    let (status, text) = run(&rocketmq(1), "recover n1 --quick", ROCKETMQ);
    assert!(
        status == 0 && text.contains("no message will be lost"),
        "{text}"
    );
}

#[test]
fn the_steps_of_a_quick_answer_repeat_the_option() {
    let folder = with_zeroed_page(rocketmq(5), "commitlog/00000000004294967296");
    let (status, text) = run(&folder, "recover n1 --quick", ROCKETMQ);
    assert!(
        status == 1 && text.contains("older log files were not read"),
        "{text}"
    );
    let commands = Vec::from_iter(text.split("storescope ").skip(1));
    assert!(commands.iter().any(|it| it.starts_with("repair")), "{text}");
    assert!(commands.iter().all(|it| it.contains(" --quick")), "{text}");
}

#[test]
fn guard_reads_only_what_the_startup_affects() {
    let folder = with_zeroed_page(rocketmq(5), FIRST_LOG_FILE);
    let (status, text) = run(&folder, "guard n1 --replicas 1", ROCKETMQ);
    assert!(status == 0 && !text.contains("zeros"), "{text}");
}

#[test]
fn nodes_that_differ_in_an_old_segment_are_never_called_equal() {
    let folder = with_zeroed_page(kafka(), FIRST_SEGMENT);
    for node in ["n1", "n2"] {
        let (status, text) = run(&folder, &format!("summary {node} -o {node}.summary"), KAFKA);
        assert_eq!(status, 0, "{text}");
    }
    for call in ["replicas n1 n2", "replicas n1.summary n2.summary"] {
        let (status, text) = run(&folder, call, KAFKA);
        assert!(status == 1 && text.starts_with("Do not start"), "{text}");
    }
    let (status, text) = run(&folder, "replicas n1 n2 --quick", KAFKA);
    assert!(status == 0 && !text.contains("the same"), "{text}");
    assert!(
        text.contains("184 KiB of older log files were not read"),
        "{text}"
    );
}

#[test]
fn a_terminal_shows_the_quick_headline_first() {
    let folder = with_zeroed_page(kafka(), FIRST_SEGMENT);
    let repair_of_all = "repair --all-nodes n1 n2 --in-place --undo undo";
    for (call, quick_call, answer) in [
        ("recover n1", "recover n1", "Do not start the broker yet"),
        ("repair n1 --dry-run --replicas 1", "recover n1", "orders-0"),
        ("replicas n1 n2", "replicas n1 n2", "Do not start any node"),
        (repair_of_all, "replicas n1 n2", "have the same messages"),
    ] {
        let text = on_terminal(&folder, call, KAFKA);
        let (first, rest) = text
            .split_once(&format!("storescope {quick_call}"))
            .expect(&text);
        assert!(first.contains("Provisional: Start the"), "{text}");
        assert!(first.contains("--quick gives this answer"), "{text}");
        assert!(
            rest.contains(answer) && !rest.contains("not read, and"),
            "{text}"
        );
    }
    let (status, text) = run(&folder, "replicas n1 n2", KAFKA);
    assert!(status == 0 && text.contains("have the same"), "{text}");
}

#[test]
fn a_store_without_old_files_gets_one_answer() {
    let text = on_terminal(&rocketmq(1), "recover n1", ROCKETMQ);
    assert!(
        text.contains("no message will be lost") && !text.contains("Provisional"),
        "{text}"
    );
}
