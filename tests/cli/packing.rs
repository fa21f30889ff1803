//! A store gives the same result however it was packed and named, or the cause is reported.

use super::folder::{Answer, Folder, KAFKA, ROCKETMQ};
use crate::support::archives::{Entry, entries_of, gz, tar_of, zip_of, zst};
use crate::support::case::StoreFiles;
use crate::support::program::{OnDisk, exit_status, storescope};
use crate::support::{case, root};
use rawzip::CompressionMethod;
use std::fs;
use std::io::Write;
use std::process::{Command, Stdio};
use tar::Header;

const NO_CRC: &[u8] = b"brokerName=a\ncheckCRCOnRecover=false\n";
/// The beginning of an AppleDouble file, which macOS adds for each file that it packs.
const APPLE_DOUBLE: &[u8] = b"\0\x05\x16\x07";

fn tar(store: &StoreFiles, folder: &str, more: &[Entry<'_>]) -> Vec<u8> {
    tar_of(&[&entries_of(store, &mut Vec::new(), folder), more].concat())
}

/// Zips the files of a store without entries for its directories.
fn zip(store: &StoreFiles, name: impl Fn(&str) -> String, more: &[Entry<'_>]) -> Vec<u8> {
    let names: Vec<String> = store.files.keys().map(|path| name(path)).collect();
    let bodies = store.files.values().map(|body| Some(body.as_slice()));
    let entries: Vec<_> = names.iter().map(String::as_str).zip(bodies).collect();
    zip_of(&[&entries, more].concat(), CompressionMethod::DEFLATE)
}

fn tar_with_headers(new_header: fn() -> Header) -> Vec<u8> {
    let mut tar = tar::Builder::new(Vec::new());
    for (path, bytes) in &ROCKETMQ.files {
        let mut header = new_header();
        header.set_mode(0o644);
        header.set_size(bytes.len() as u64);
        tar.append_data(&mut header, format!("store/{path}"), &bytes[..])
            .unwrap();
    }
    tar.into_inner().unwrap()
}

fn recover(name: &str, archive: &[u8]) -> Answer {
    let folder = Folder::empty();
    folder.write(name, archive);
    folder.recover(name, &[])
}

#[test]
fn every_way_to_pack_and_name_an_archive_gives_the_result_of_the_directory() {
    let plain = tar(&ROCKETMQ, "store/", &[]);
    let packed = gz(&plain);
    let (front, back) = plain.split_at(50_000);
    let mut from_macos = ROCKETMQ.clone();
    for path in ROCKETMQ.files.keys() {
        let name_start = path.rfind('/').map_or(0, |slash| slash + 1);
        let mut double = path.clone();
        double.insert_str(name_start, "._");
        from_macos.files.insert(double, APPLE_DOUBLE.to_vec());
    }
    let from_finder = [
        (
            "__MACOSX/store/commitlog/._00000000000000000000",
            Some(APPLE_DOUBLE),
        ),
        ("__MACOSX/._store", Some(APPLE_DOUBLE)),
        ("store/.DS_Store", Some(b"\0\0\0\x01Bud1")),
    ];
    let long_path = format!("{}/store/", "生产环境 故障 ".repeat(8));
    let expected = Answer::of(&ROCKETMQ, &[]);
    for (name, archive) in [
        ("absolute.tar", tar(&ROCKETMQ, "/srv/store/", &[])),
        ("long-path.tar", tar(&ROCKETMQ, &long_path, &[])),
        ("ustar.tar", tar_with_headers(Header::new_ustar)),
        ("v7.tar", tar_with_headers(Header::new_old)),
        ("macos.tar", tar(&from_macos, "store/", &[])),
        ("UPPER.TAR.GZ", packed.clone()),
        ("no-ending", packed.clone()),
        ("again.tar (1).gz", packed.clone()),
        ("again.tar.gz.1", packed.clone()),
        ("gzipped.tar", packed.clone()),
        ("not-gzipped.tar.gz", plain.clone()),
        ("padded.tar.gz", [&packed[..], &[0; 4096]].concat()),
        ("frames.tar.zst", [zst(front), zst(back)].concat()),
        (
            "powershell.zip",
            zip(
                &ROCKETMQ,
                |path| format!("store/{path}").replace('/', "\\"),
                &[],
            ),
        ),
        (
            "FINDER.ZIP",
            zip(&ROCKETMQ, |path| format!("store/{path}"), &from_finder),
        ),
    ] {
        assert_eq!(recover(name, &archive).result(), expected, "{name}");
    }
}

#[test]
fn a_zip64_archive_gives_the_result_of_the_directory() {
    let archive = root().join("tests/cases/store/archives/zip64.zip");
    let expected = Answer::of(&case("crash-tiny").store(), &[]);
    assert_eq!(Folder::empty().recover(archive, &[]).result(), expected);
}

#[test]
fn settings_are_found_in_an_archive_and_beside_it() {
    let expected = Answer::of(&ROCKETMQ, &["--set", "checkCRCOnRecover=false"]);
    let example = b"brokerName=a\n".as_slice();
    for (store, conf) in [
        ("store/", "store/broker.conf"),
        ("./store/", "./conf/broker.conf"),
        ("rocketmq/store/", "rocketmq/conf/broker.conf"),
    ] {
        let other = conf.replace("conf/broker.conf", "conf/2m-2s-async/broker-a.properties");
        let mut more = vec![(conf, Some(NO_CRC))];
        more.extend((other != conf).then_some((other.as_str(), Some(example))));
        let answer = recover("home.tar", &tar(&ROCKETMQ, store, &more));
        assert_eq!(answer.result(), expected, "{conf}");
    }
    let folder = Folder::empty();
    folder.write("ticket/store.tar.gz", gz(&tar(&ROCKETMQ, "store/", &[])));
    folder.write("ticket/broker.conf", NO_CRC);
    assert_eq!(folder.recover("ticket", &[]).result(), expected);
}

#[test]
fn a_kafka_directory_or_partition_may_be_packed() {
    let packed = recover("logs.tar", &tar(&KAFKA, "kafka-logs/", &[]));
    assert_eq!(packed.result(), Answer::of(&KAFKA, &[]));
    let mut partition = KAFKA.clone();
    partition
        .files
        .retain(|path, _| path.starts_with("trimmed-0/"));
    let zipped = recover("partition.zip", &zip(&partition, str::to_owned, &[]));
    assert_eq!(zipped.json["losses"]["cut"], 2);
}

#[test]
fn an_archive_that_was_spoiled_in_packing_gets_no_result() {
    let plain = tar(&ROCKETMQ, "store/", &[]);
    let lines: Vec<&[u8]> = plain.split(|byte| *byte == b'\n').collect();
    let through_a_terminal = recover("a.tar", &lines.join(b"\r\n".as_slice()));
    let from_a_sibling = recover(
        "a.zip",
        &zip(&ROCKETMQ, |path| format!("../store/{path}"), &[]),
    );
    for (answer, id, named) in [
        (through_a_terminal, "archive-cut", "a.tar"),
        (from_a_sibling, "archive-left-name", "../store"),
    ] {
        assert_eq!(answer.status, 3, "{id}");
        assert!(answer.facts(id).contains(named), "{id}");
    }
}

#[test]
fn a_zip_that_storescope_writes_has_a_valid_date() {
    let mut zip = Vec::new();
    storescope_bytes::store::as_zip::write_zip(&[("a", b"b")], &mut zip).unwrap();
    // The local header has 1980-01-01 as an MS-DOS date, in which months and days count from 1.
    assert_eq!(zip[12..14], (1_u16 << 5 | 1).to_le_bytes());
}

#[test]
fn a_gzipped_commit_log_file_is_dumped_like_the_plain_one() {
    let (folder, name) = (Folder::empty(), "00000000000000000000");
    let (bytes, gzipped) = (
        &ROCKETMQ.files[&format!("commitlog/{name}")],
        format!("{name}.gz"),
    );
    folder.write(name, bytes);
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(bytes).unwrap();
    folder.write(&gzipped, encoder.finish().unwrap());
    let expected = folder.run(&["dump", name]).stdout;
    assert!(String::from_utf8_lossy(&expected).contains("TopicA"));
    assert_eq!(folder.run(&["dump", &gzipped]).stdout, expected);
}

#[test]
fn an_archive_on_standard_input_gives_the_result_of_its_folder() {
    let folder = OnDisk::of("crash-tiny");
    let expected = storescope(&["losses", folder.path(), "--csv"]);
    let paths = ["-", "/dev/stdin"];
    for path in &paths[..if cfg!(unix) { 2 } else { 1 }] {
        let mut call = Command::new(env!("CARGO_BIN_EXE_storescope"));
        call.args(["losses", path, "--csv"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped());
        let mut child = call.spawn().unwrap();
        child
            .stdin
            .take()
            .unwrap()
            .write_all(&tar(&case("crash-tiny").store(), "store/", &[]))
            .unwrap();
        let output = child.wait_with_output().unwrap();
        assert_eq!(
            (exit_status(&output), output.stdout),
            (exit_status(&expected), expected.stdout.clone()),
            "{path}"
        );
    }
    let elsewhere = OnDisk::empty("report");
    let report = elsewhere.0.join("report.md");
    let archive = fs::File::open(root().join("tests/cases/store/archives/store.tar.xz")).unwrap();
    let mut call = Command::new(env!("CARGO_BIN_EXE_storescope"));
    let output = call
        .args(["report", "-", "-o"])
        .arg(&report)
        .stdin(archive)
        .output();
    assert!(report.is_file(), "{output:?}");
}

/// After a clean shutdown, recovery does not read the damaged file, but a consumer would.
#[test]
fn a_zip_with_a_damaged_file_gets_a_verdict_and_the_exit_status_for_unreadable_input() {
    let store = case("clean-shutdown").store();
    let mut names = Vec::new();
    let mut zip = zip_of(
        &entries_of(&store, &mut names, ""),
        CompressionMethod::DEFLATE,
    );
    let log = b"commitlog/00000000000000000000";
    let start = zip.windows(log.len()).position(|name| name == log).unwrap();
    zip[start + log.len() + 600] ^= 0x10;
    let folder = OnDisk::empty("zip");
    let path = folder.0.join("store.zip");
    fs::write(&path, zip).unwrap();
    let done = storescope(&["recover", path.to_str().unwrap()]);
    assert_eq!(exit_status(&done), 3);
    let said = String::from_utf8(done.stderr).unwrap();
    assert!(said.contains("the archive is damaged at"), "{said}");
}
