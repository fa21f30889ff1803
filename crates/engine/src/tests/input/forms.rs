//! Stores, archives and broker logs in the forms in which people bring them. Each gives the result
//! of the plain form, or names the cause.

use crate::input::{self, OpenedStore};
use crate::tests::store::archives::{content, input_findings, recovered};
use analysed::archives::{entries_of, gz, input_files, tar_of, zip_of, zst};
use analysed::case::StoreFiles;
use analysed::kafka::KafkaCase;
use analysed::kafka::Recover;
use analysed::kafka_archive::server_logs;
use analysed::{case, kafka, recovery_options, root, store_of};
use rawzip::CompressionMethod;
use storescope_bytes::store::StorePath;
use storescope_model::broker::RecoveryOptions;
use storescope_model::server_log::compare_server_log;
use tar::EntryType;

const FIRST: &str = "00000000000000000000";

fn tiny() -> StoreFiles {
    case("crash-tiny").store()
}

fn tar_with(store: &StoreFiles, folder: &str) -> Vec<u8> {
    tar_of(&entries_of(store, &mut Vec::new(), folder))
}

fn open(files: &[(&str, Vec<u8>)]) -> OpenedStore {
    input::open(input_files(files))
}

#[track_caller]
fn assert_is_tiny(opened: &OpenedStore, form: &str) {
    let is_same = content(&opened.store) == content(&store_of(tiny()));
    assert!(is_same, "{form}: {:?}", input_findings(opened));
}

#[track_caller]
fn assert_names(opened: &OpenedStore, words: &str) {
    let lines = input_findings(opened);
    assert!(lines.iter().any(|line| line.contains(words)), "{lines:?}");
}

/// The files hold the store of `crash-tiny`. `tests/cases/store/archives/README.md` has the
/// commands that made them.
#[test]
fn the_archives_of_other_packers_hold_the_same_store() {
    for name in [
        "deflate64.zip",
        "store.tar.xz",
        "pzstd.tar.zst",
        "long.tar.zst",
        "label.tar.gz",
        "sparse-0.0.tar.gz",
        "sparse-0.1.tar.gz",
    ] {
        let bytes = std::fs::read(root().join("tests/cases/store/archives").join(name)).unwrap();
        assert_is_tiny(&open(&[(name, bytes.clone())]), name);
        let mut damaged = bytes;
        let third = damaged.len() / 3;
        damaged[third..third + 40].fill(0x55);
        let opened = open(&[(name, damaged)]);
        assert_names(&opened, "archive-");
    }
}

#[test]
fn the_parts_of_a_split_archive_are_joined() {
    let archive = gz(&tar_with(&tiny(), "store/"));
    let parts: Vec<_> = archive
        .chunks(archive.len() / 3 + 1)
        .map(<[u8]>::to_vec)
        .collect();
    for suffixes in [
        [".aa", ".ab", ".ac"],
        [".001", ".002", ".003"],
        [".part-00", ".part-01", ".part-02"],
    ] {
        let names = suffixes.map(|suffix| format!("a.tar.gz{suffix}"));
        let mut files: Vec<_> = names
            .iter()
            .map(String::as_str)
            .zip(parts.clone())
            .collect();
        assert_is_tiny(&open(&files), suffixes[0]);
        files.remove(1);
        assert_names(&open(&files), "is damaged at");
    }
    let last_volume = [&[7; 600][..], b"PK\x05\x06\x01", &[0; 17]].concat();
    assert_names(&open(&[("a.zip", last_volume)]), "split zip");
}

#[test]
fn an_archive_next_to_notes_in_a_zipped_folder_is_opened() {
    let inner = zst(&tar_with(&tiny(), "store/"));
    let entries = [
        ("ticket/a.tar.zst", Some(&inner[..])),
        ("ticket/notes.txt", Some(b"see the store")),
    ];
    assert_is_tiny(
        &open(&[("a.zip", zip_of(&entries, CompressionMethod::STORE))]),
        "ticket",
    );
}

#[test]
fn folders_with_gbk_names_stay_apart() {
    let store = tiny();
    let (mut master, mut slave) = (Vec::new(), Vec::new());
    let entries = [
        entries_of(&store, &mut master, "QQQQQQ/"),
        entries_of(&store, &mut slave, "WWWWWW/"),
    ];
    let mut zip = zip_of(&entries.concat(), CompressionMethod::DEFLATE);
    for (ascii, gbk) in [
        (b"QQQQQQ", b"\xd6\xf7\xbd\xda\xb5\xe3"),
        (b"WWWWWW", b"\xb1\xb8\xbd\xda\xb5\xe3"),
    ] {
        while let Some(at) = zip.windows(6).position(|bytes| bytes == ascii) {
            zip[at..at + 6].copy_from_slice(gbk);
        }
    }
    assert_eq!(open(&[("a.zip", zip)]).stores, ["主节点", "备节点"]);
}

/// Packs the tiny store with its commit log in `disk2/log`, after the given symbolic links.
fn with_links(links: &[(&str, &str)]) -> OpenedStore {
    let mut tar = tar::Builder::new(Vec::new());
    let header = |kind, size: usize| {
        let mut header = tar::Header::new_gnu();
        header.set_entry_type(kind);
        header.set_size(size as u64);
        header.set_mtime(1_700_000_000);
        header
    };
    for (path, target) in links {
        tar.append_link(&mut header(EntryType::Symlink, 0), path, target)
            .unwrap();
    }
    for (path, bytes) in tiny().files {
        let path = format!("store/{path}").replace("store/commitlog", "disk2/log");
        tar.append_data(
            &mut header(EntryType::Regular, bytes.len()),
            path,
            &bytes[..],
        )
        .unwrap();
    }
    open(&[("a.tar", tar.into_inner().unwrap())])
}

#[test]
fn links_are_followed_inside_an_archive_and_entries_keep_their_times() {
    let log = format!("store/commitlog/{FIRST}");
    let forms: [&[(&str, &str)]; 5] = [
        &[("store/commitlog", "../disk2/log/")],
        &[("store/commitlog", "/disk2/log")],
        &[("store/commitlog", "../mnt/log"), ("mnt", "disk2")],
        &[
            ("store/commitlog", "../disk2/log"),
            ("store/self", "../store"),
        ],
        &[(&log, &format!("../../disk2/log/{FIRST}"))],
    ];
    for links in forms {
        let opened = with_links(links);
        let file = opened.store.get(&StorePath::new("commitlog").join(FIRST));
        assert_eq!(
            file.and_then(|file| file.modified()),
            Some(1_700_000_000_000),
            "{links:?}"
        );
    }
    for target in ["/data/log", "../../disk2/log", "commitlog"] {
        let opened = with_links(&[("store/commitlog", target)]);
        assert_names(&opened, "tar -h");
        assert!(opened.store.is_listed().is_err(), "{target}");
    }
}

#[test]
fn a_lone_or_renamed_log_file_is_recognised_by_its_content() {
    let partition = kafka::case("3.9.2", "crash-undamaged");
    let is_later_segment = |path: &&String| {
        path.starts_with("mix-0/") && path.ends_with(".log") && !path.contains(FIRST)
    };
    let path = partition.files().keys().find(is_later_segment).unwrap();
    let name = path.trim_start_matches("mix-0/");
    let commit_log = format!("commitlog/{FIRST}");
    for (names, bytes, placed) in [
        (
            [name, &name.replace(".log", " (1).log"), "segment.bin"],
            &partition.files()[path],
            format!("unknown-0/{name}"),
        ),
        (
            [FIRST, &format!("{FIRST} (1)"), "log.bak"],
            &tiny().files[&commit_log],
            commit_log.clone(),
        ),
    ] {
        for name in names {
            let opened = open(&[(name, bytes.clone())]);
            assert!(
                content(&opened.store) == [(placed.clone(), bytes.clone())],
                "{name}"
            );
        }
    }
}

#[test]
fn input_that_may_be_incomplete_says_why() {
    let mut store = tiny();
    store.files.insert("lock".to_owned(), b"lock".to_vec());
    assert!(input::open(store_of(store.clone())).findings.is_empty());
    store.files.retain(|path, _| !path.starts_with("commitlog"));
    store.dirs.retain(|path| !path.starts_with("commitlog"));
    assert_names(&input::open(store_of(store)), "symbolic link");

    let mut directory = kafka::case("3.9.2", "crash-undamaged").store();
    assert_names(&input::open(directory.clone()), "hidden files");
    directory.insert(StorePath::new(".lock"), std::rc::Rc::new(Vec::new()));
    assert!(input::open(directory).findings.is_empty());
}

#[test]
fn a_server_log_is_matched_in_any_encoding_and_under_a_rotated_name() {
    let directory = kafka::case("3.9.2", "crash-undamaged");
    let log = &server_logs(root())[&("3.9.2".to_owned(), "crash-undamaged".to_owned())];
    let outcome = directory.recover();
    let plain = compare_server_log(&outcome, &[], log);
    assert!(plain.same > 5 && plain.others == 0);
    let windows = format!("\u{feff}{}", log.replace('\n', "\r\n").replace('/', "\\"));
    let compose: String = log
        .lines()
        .map(|line| format!("kafka-1  | {line}  \n"))
        .collect();
    for (name, bytes) in [
        ("server.log", windows.clone().into_bytes()),
        (
            "server.log",
            windows.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        ),
        ("server.log.2026-12-17-15", compose.into_bytes()),
        ("server.log.1.gz", gz(log.as_bytes())),
    ] {
        let mut files = directory.store();
        files.insert(StorePath::new("logs").join(name), std::rc::Rc::new(bytes));
        let held = compare_server_log(&outcome, &[], &input::open(files).own_log.expect(name));
        assert_eq!((held.same, held.others), (plain.same, 0), "{name}");
    }
}

#[test]
fn a_server_log_in_utf16_without_a_byte_order_mark_is_named_and_not_read() {
    let log =
        "[2026-03-02 14:02:11,902] INFO Kafka Server started (kafka.server.KafkaRaftServer)\n";
    let bytes: Vec<u8> = log.encode_utf16().flat_map(u16::to_be_bytes).collect();
    let store = kafka::case("3.9.2", "crash-undamaged").store();
    for mut files in [store, storescope_bytes::store::Store::default()] {
        files.insert(
            StorePath::new("logs/server.log"),
            std::rc::Rc::new(bytes.clone()),
        );
        let opened = input::open(files);
        let mut findings = opened.findings.iter();
        assert!(findings.any(|finding| finding.id == "server-log-encoding"));
        assert!(opened.own_log.is_none());
    }
}

/// A step keeps only the first three lines of a series, such as `load FILE OK`.
#[test]
fn the_later_lines_of_a_series_are_no_contradiction() {
    let case = case("clean-crc-middle-file");
    let options: RecoveryOptions = recovery_options(&case);
    let outcome = recovered(&input::open(store_of(case.store())), &options);
    let line = |text: &str| format!("2023-11-16 02:05:00 INFO main - {text}\n");
    let log_with = |files: u64| {
        let loads = (0..files).map(|no| line(&format!("load /mq/commitlog/{:020} OK", no * 16384)));
        line("last shutdown normally") + &loads.collect::<String>() + &line("load commit log OK")
    };
    let files = case
        .store()
        .files
        .keys()
        .filter(|path| path.starts_with("commitlog/"))
        .count() as u64;
    assert!(files > 3);
    assert_eq!(
        compare_server_log(&outcome, &[], &log_with(files)).others,
        0
    );
    assert_eq!(
        compare_server_log(&outcome, &[], &log_with(files + 1)).others,
        1
    );
}
