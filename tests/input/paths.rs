//! The forms in which a store, its settings and an output file are given on the command line.

use crate::support::incidents::{LOG, incident, json};
use crate::support::scratch::{STARTUP_TIME, Scratch, run, stdout};
use serde_json::Value;
use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

const NO_CRC: &str = "brokerName=broker-a\ncheckCRCOnRecover=false\n";

fn small_rocketmq() -> Scratch {
    incident("rocketmq-5.3.3-shared-ids")
}

/// Returns the folder that holds the store.
fn above(store: &Scratch) -> &Path {
    store.store.parent().unwrap()
}

/// Runs a shell line in a folder. `$S` is the program.
fn shell(folder: &Path, line: &str) -> Output {
    let mut shell = Command::new("sh");
    shell.args(["-c", line]).current_dir(folder);
    shell.env("S", env!("CARGO_BIN_EXE_storescope"));
    shell.output().unwrap()
}

fn prepare(folder: &Path, line: &str) {
    let output = shell(folder, line);
    assert!(output.status.success(), "{output:?}");
}

fn stderr(output: &Output) -> &str {
    std::str::from_utf8(&output.stderr).unwrap()
}

fn recover(paths: &[PathBuf]) -> Value {
    let others: Vec<String> = paths[1..]
        .iter()
        .map(|path| path.display().to_string())
        .collect();
    let output = run("recover --json", &paths[0], &others);
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
}

/// Returns the parts of an outcome that do not depend on the form of the input.
fn gist(outcome: &Value) -> [&Value; 5] {
    [
        &outcome["end"],
        &outcome["ledger"],
        &outcome["counts"],
        &outcome["losses"],
        &outcome["advice"]["action"],
    ]
}

/// Returns the sentence of a finding.
fn finding<'o>(outcome: &'o Value, id: &str) -> Option<&'o str> {
    let mut findings = outcome["findings"].as_array().unwrap().iter();
    findings.find(|finding| finding["id"] == id)?["sentence"].as_str()
}

/// Asserts that the input which `line` makes from a small store has the same result as that store.
fn assert_same_store(line: &str, paths: &[&str]) -> Value {
    let store = small_rocketmq();
    let expected = json(&store, "recover");
    prepare(above(&store), line);
    let paths: Vec<_> = paths.iter().map(|path| above(&store).join(path)).collect();
    let outcome = recover(&paths);
    assert_eq!(gist(&outcome), gist(&expected), "{line}");
    outcome
}

/// Moves `orders-0` of a small Kafka store to a second log directory of the same broker.
fn two_log_directories() -> (Scratch, [PathBuf; 2]) {
    let store = incident("kafka-log-ends-below-high-watermark");
    let line = "mkdir -p disk2/kafka && cd data && mv orders-0 ../disk2/kafka && cp -p .lock *-checkpoint ../disk2/kafka \
        && { [ ! -e .kafka_cleanshutdown ] || cp .kafka_cleanshutdown ../disk2/kafka; } \
        && sed 's/^directory.id=./directory.id=A/' meta.properties > ../disk2/kafka/meta.properties";
    prepare(&store.store, line);
    let paths = ["data", "disk2/kafka"].map(|path| store.store.join(path));
    (store, paths)
}

#[test]
fn the_log_directories_of_one_broker_are_one_store() {
    let (store, [first, second]) = two_log_directories();
    let expected = json(&store, "recover");
    // Only the named directories are read.
    prepare(&store.store, "cp -r data backup");
    assert_eq!(
        gist(&recover(&[second.clone(), first.clone()])),
        gist(&expected)
    );
    let other = [second.display().to_string()];
    for call in ["plan", "check", "compare --with --delete .lock"] {
        let output = run(call, &first, &other);
        assert!(output.status.code() < Some(2), "{call}: {output:?}");
    }
    for call in ["offsets --json", "dump", "export"] {
        assert!(
            stdout(&run(call, &first, &other)).contains("orders"),
            "{call}"
        );
    }
    let screen = shell(
        &store.store,
        &format!("$S recover data disk2/kafka --at {STARTUP_TIME}"),
    );
    assert!(stdout(&screen).contains(" data disk2/kafka "), "{screen:?}");
    let inside = shell(
        &store.store,
        "$S report data disk2/kafka -o disk2/kafka/report.md",
    );
    assert!(
        stderr(&inside).contains("belongs to the store"),
        "{inside:?}"
    );
}

#[test]
fn the_script_for_several_paths_is_that_for_their_folder() {
    let store = incident("kafka-metadata-dir-script");
    let folder = store.store.join("metadata-dir-script");
    let [apart, together] = ["data meta", "."]
        .map(|paths| shell(&folder, &format!("$S plan {paths} --sh --broker 4.1.1")));
    assert!(stdout(&apart).starts_with("#!"), "{apart:?}");
    assert_eq!(stdout(&apart), stdout(&together));
}

#[test]
fn directories_of_different_nodes_are_refused() {
    let (store, _) = two_log_directories();
    prepare(
        &store.store,
        "sed s/node.id=1/node.id=2/ data/meta.properties > disk2/kafka/meta.properties",
    );
    let rocketmq = small_rocketmq();
    prepare(above(&rocketmq), "cp -r store copy && mkdir empty");
    for (folder, paths, cause) in [
        (&*store.store, "data disk2/kafka", "nodes 1 and 2"),
        (above(&rocketmq), "store copy", "both have"),
        (above(&rocketmq), "store empty", "no file in empty"),
        (above(&rocketmq), "store absent", "absent: No such file"),
    ] {
        let output = shell(folder, &format!("$S recover {paths}"));
        assert_eq!(output.status.code(), Some(3));
        assert!(stderr(&output).contains(cause), "{output:?}");
    }
}

#[test]
fn a_commit_log_on_another_disk_is_given_as_a_second_path() {
    assert_same_store(
        "mkdir disk2 && mv store/commitlog disk2",
        &["store", "disk2/commitlog"],
    );
}

#[test]
fn a_linked_commit_log_and_its_disk_are_one_store() {
    let line = "mkdir disk2 && mv store/commitlog disk2 && ln -s ../disk2/commitlog store";
    assert_same_store(line, &["."]);
    assert_same_store(&format!("{line} && tar cf a.tar store disk2"), &["a.tar"]);
}

#[test]
fn the_metadata_folder_of_macos_is_no_store() {
    assert_same_store(
        "mkdir -p __MACOSX/store/commitlog && touch __MACOSX/store/commitlog/._0",
        &["."],
    );
}

#[test]
fn folders_that_were_packed_one_by_one_are_one_store() {
    let each = "for part in commitlog config consumequeue index; do";
    assert_same_store(
        &format!("cd store; {each} tar czf $part.tar.gz $part && rm -r $part; done"),
        &["store"],
    );
    let with_parent = format!(
        "mkdir ticket; {each} tar cf ticket/b1-$part.tar store/$part && rm -r store/$part; done; tar cf ticket/rest.tar store"
    );
    assert_same_store(&with_parent, &["ticket"]);
}

#[test]
fn parts_with_the_default_names_of_split_are_joined() {
    assert_same_store(
        "mkdir parts && tar c store | gzip | split -b 2000 - parts/x",
        &["parts"],
    );
}

#[test]
fn a_capsule_beside_the_store_is_not_opened_in_its_place() {
    let line = "mv store/abort . && $S capsule store -o case.zip; mv abort store";
    let outcome = assert_same_store(line, &["."]);
    assert!(
        finding(&outcome, "capsule-unused")
            .unwrap()
            .contains("case")
    );
}

#[test]
fn a_folder_in_place_of_a_file_is_named() {
    let (rocketmq, kafka) = (
        small_rocketmq(),
        incident("kafka-log-ends-below-high-watermark"),
    );
    for (store, path) in [
        (&rocketmq, LOG),
        (&kafka, "data/orders-0/00000000000000000000.log"),
    ] {
        assert_eq!(finding(&json(store, "recover"), "folder-for-file"), None);
        prepare(&store.store, &format!("rm {path} && mkdir {path}"));
        let outcome = json(store, "recover");
        assert!(
            finding(&outcome, "folder-for-file")
                .unwrap()
                .contains(path.trim_start_matches("data/"))
        );
    }
}

#[test]
fn a_damaged_server_log_is_named_and_changes_nothing() {
    let outcome = assert_same_store("seq 9999 | gzip | head -c 999 > store.1.log.gz", &["."]);
    assert!(
        finding(&outcome, "server-log-damaged")
            .unwrap()
            .contains("store.1.log.gz")
    );
}

#[test]
fn an_empty_pipe_is_said_to_be_empty() {
    let output = shell(Path::new("."), "true | $S recover -");
    assert_eq!(output.status.code(), Some(3));
    assert!(stderr(&output).contains("the input is empty"));
}

#[cfg(target_os = "linux")]
#[test]
fn a_zstd_window_beyond_the_memory_is_refused() {
    let folder = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
    // The frame asks for a window of 2 GiB, and has 3 GiB of zeros.
    let frame = [
        &b"\x28\xb5\x2f\xfd\x00\xa8"[..],
        &b"\x02\x00\x10\x00".repeat(3 << 13),
        b"\x01\0\0",
    ];
    fs::write(folder.path().join("a.tar.zst"), frame.concat()).unwrap();
    let output = shell(folder.path(), "ulimit -v 1048576 && $S recover a.tar.zst");
    assert_eq!(output.status.code(), Some(3));
    assert!(stdout(&output).contains("zstd --long"), "{output:?}");
}

/// Returns the name of the settings file that is used, and whether another one is mentioned.
fn settings_of(store: &Path) -> (Option<String>, bool) {
    let outcome = recover(&[store.to_owned()]);
    let mut findings = outcome["findings"].as_array().unwrap().iter();
    let used = findings.find(|finding| finding["id"] == "conf-used");
    let used = used.map(|used| used["facts"]["path"].to_string());
    let name = used.map(|path| {
        path.rsplit_once('"')
            .unwrap()
            .0
            .rsplit(['/', '"'])
            .next()
            .unwrap()
            .to_owned()
    });
    let others = finding(&outcome, "conf-several").or(finding(&outcome, "conf-unused"));
    (name, others.is_some())
}

#[test]
fn the_settings_file_beside_or_above_the_store_is_used() {
    let store = small_rocketmq();
    prepare(
        above(&store),
        "mkdir -p mq/conf mq/data && mv store mq/data",
    );
    let path = above(&store).join("mq/data/store");
    for file in [
        "mq/conf/broker.conf",
        "mq/broker-a.conf",
        "mq/data/broker-b.properties",
    ] {
        fs::write(above(&store).join(file), NO_CRC).unwrap();
        assert_eq!(settings_of(&path).0.as_deref(), file.rsplit('/').next());
    }
}

#[test]
fn a_settings_file_of_another_store_is_only_mentioned() {
    let store = small_rocketmq();
    let conf = above(&store).join("broker.conf");
    fs::create_dir(above(&store).join("store-b")).unwrap();
    fs::write(&conf, format!("{NO_CRC}storePathRootDir=/data/store-b\n")).unwrap();
    assert_eq!(settings_of(&store.store), (None, true));
    fs::remove_file(&conf).unwrap();
    fs::write(
        above(&store).join("server.properties"),
        "log.dirs=/data/store\n",
    )
    .unwrap();
    assert_eq!(settings_of(&store.store), (None, false));

    let kafka = incident("kafka-log-ends-below-high-watermark");
    for (node, is_used) in [(1, true), (2, false)] {
        let settings =
            format!("process.roles=broker,controller\nnode.id={node}\nlog.dirs=/var/kafka\n");
        fs::write(kafka.store.join("server.properties"), settings).unwrap();
        let (used, has_others) = settings_of(&kafka.store.join("data"));
        assert_eq!((used.is_some(), has_others), (is_used, !is_used));
    }
}

#[test]
fn a_settings_file_in_a_shared_folder_must_name_the_store() {
    let store = small_rocketmq();
    let conf = above(&store).join("broker.conf");
    (0..100).for_each(|number| fs::write(above(&store).join(format!("{number}.txt")), "").unwrap());
    fs::write(&conf, NO_CRC).unwrap();
    assert_eq!(settings_of(&store.store), (None, true));
    fs::write(
        &conf,
        format!("storePathRootDir={}\n", store.store.display()),
    )
    .unwrap();
    assert!(settings_of(&store.store).0.is_some());
    // Anyone could have put the file into a folder like /tmp.
    fs::set_permissions(above(&store), fs::Permissions::from_mode(0o1777)).unwrap();
    assert_eq!(settings_of(&store.store), (None, true));
}

#[test]
fn of_several_settings_files_the_others_are_named() {
    let store = small_rocketmq();
    let write = |name, text: &str| fs::write(above(&store).join(name), text).unwrap();
    write("broker-a.properties", "brokerRole=ASYNC_MASTER\n");
    write("broker-a-s.properties", "brokerRole=SLAVE\n");
    for path in [&store.store, above(&store)] {
        assert_eq!(
            settings_of(path),
            (Some("broker-a.properties".to_owned()), true)
        );
    }
    assert!(stderr(&store.run("recover")).contains("broker-a-s.properties"));
    write(
        "broker-a-s.properties",
        "brokerRole=SLAVE\nstorePathRootDir=/data/store\n",
    );
    assert_eq!(
        settings_of(&store.store),
        (Some("broker-a-s.properties".to_owned()), false)
    );
}

#[test]
fn a_settings_file_that_cannot_be_opened_limits_the_result() {
    let store = small_rocketmq();
    symlink("nowhere", above(&store).join("broker.conf")).unwrap();
    let outcome = recover(&[above(&store).to_owned()]);
    assert!(
        finding(&outcome, "read-failed")
            .unwrap()
            .contains("broker.conf")
    );
}

#[test]
fn output_to_a_dash_goes_to_standard_output() {
    let store = small_rocketmq();
    let output = shell(above(&store), "$S export store -o -");
    assert_eq!(output.stdout, store.run("export").stdout);
    assert!(!above(&store).join("-").exists());
}

#[test]
fn a_replaced_report_keeps_its_mode() {
    let store = small_rocketmq();
    prepare(
        above(&store),
        "umask 022 && touch old.svg && chmod 640 old.svg && for it in old new; do $S report store -o $it.svg || test $? = 1; done",
    );
    let [old, new] =
        ["old.svg", "new.svg"].map(|name| fs::metadata(above(&store).join(name)).unwrap());
    assert!(old.len() > 0 && old.len() == new.len());
    assert_eq!(
        [old, new].map(|file| file.permissions().mode() & 0o777),
        [0o640, 0o644]
    );
}

/// The limit on the file size kills the process with a signal while it writes.
#[cfg(target_os = "linux")]
#[test]
fn an_interrupted_output_leaves_no_file() {
    let store = small_rocketmq();
    let output = shell(
        above(&store),
        "mkdir out && ulimit -c 0 && ulimit -f 2 && exec $S export store -o out/a.jsonl",
    );
    assert_eq!(output.status.code(), None, "{output:?}");
    assert_eq!(fs::read_dir(above(&store).join("out")).unwrap().count(), 0);
}

#[test]
fn a_time_in_digits_is_a_date_or_is_refused() {
    let store = small_rocketmq();
    let at = |text: &str| {
        run(
            "recover --json",
            &store.store,
            &["--at".to_owned(), text.to_owned()],
        )
    };
    const MIDNIGHT: i64 = 1_797_465_600_000;
    for (text, ms) in [
        ("20261217", 0),
        ("202612170001", 60_000),
        ("20261217000001", 1000),
    ] {
        let outcome: Value = serde_json::from_slice(&at(text).stdout).unwrap();
        assert_eq!(outcome["options"]["at"], MIDNIGHT + ms);
    }
    for text in [
        "0",
        "2026",
        "261217",
        "20261317",
        "17122026",
        "17974656000",
        "1797465600000000",
    ] {
        assert!(stderr(&at(text)).contains("--at takes"), "{text}");
    }
}

#[test]
fn a_piped_archive_may_follow_messages_and_be_in_base64() {
    let store = small_rocketmq();
    let piped = |source: &str| {
        let line = format!("({source}) | $S recover - --json --at {STARTUP_TIME}");
        shell(above(&store), &line)
    };
    let outcome = |source| serde_json::from_slice::<Value>(&piped(source).stdout).unwrap();
    prepare(above(&store), "tar cSf a.tar store");
    let plain = outcome("cat a.tar");
    assert_eq!(plain["end"]["kind"], "started");
    for source in [
        "echo 'Defaulted container \"broker\" out of: broker, init'; cat a.tar",
        "echo Welcome; echo; gzip < a.tar",
        "base64 < a.tar | tr -d '\\n'",
        "echo Welcome; gzip < a.tar | base64 | sed 's/$/\\r/'",
    ] {
        assert_eq!(gist(&outcome(source)), gist(&plain), "{source}");
    }
    let damaged = piped("base64 < a.tar | sed '40s/./?/'");
    assert_eq!(damaged.status.code(), Some(3));
}

#[test]
fn an_answer_can_go_to_the_null_device_or_to_standard_output() {
    let store = small_rocketmq();
    let plain = store.run("check");
    assert_eq!(store.run("check -o /dev/stdout"), plain);
    let discarded = store.run("check -o /dev/null");
    assert_eq!((discarded.status, stdout(&discarded)), (plain.status, ""));
}

#[test]
fn a_store_with_more_segments_than_the_default_limit_of_open_files_gets_a_note() {
    let folder = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
    let partition = folder.path().join("orders-0");
    fs::create_dir(&partition).unwrap();
    for (offsets, is_noted) in [(0..10, false), (10..4096, true)] {
        for offset in offsets {
            fs::write(partition.join(format!("{offset:020}.log")), "").unwrap();
        }
        let output = run("recover --json --broker kafka-3.9.2", folder.path(), &[]);
        let outcome = serde_json::from_slice(&output.stdout).unwrap();
        assert_eq!(finding(&outcome, "many-files").is_some(), is_noted);
    }
}
