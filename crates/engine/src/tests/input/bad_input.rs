//! Tests input that is not a store, or only part of one. A finding names the file and the problem,
//! the rest is still shown, and nothing panics.

use crate::input;
use crate::operations;
use analysed::advice::analysis_of;
use analysed::case::StoreFiles;
use analysed::texts::shows;
use analysed::{case, recovery_options, store_of};
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::Fact;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::outcome::{EndKind, Outcome};
use storescope_view::text;

const LOG: &str = "commitlog/00000000000000000000";

/// Opens and recovers a store and renders its sentences, as the page and the command line do.
pub fn outcome(store: Store, asked: &RecoveryOptions) -> Outcome {
    let opened = input::open(store);
    let mut outcome = operations::recover(&opened.store, asked, false, &mut |_| {})
        .unwrap()
        .outcome;
    outcome.findings.splice(0..0, opened.findings);
    text::fill_sentences(&mut outcome);
    outcome
}

fn input_files(files: &[(&str, &[u8])]) -> Store {
    let mut store = Store::new("dropped");
    for (path, bytes) in files {
        store.insert(StorePath::new(path), Rc::new(bytes.to_vec()));
    }
    store
}

/// Asserts that there is a finding with this id whose sentence contains all `words`.
fn assert_finding(outcome: &Outcome, id: &str, words: &[&str]) {
    let of_id: Vec<&str> = outcome
        .findings
        .iter()
        .filter(|finding| finding.id == id)
        .map(|finding| finding.sentence.as_str())
        .collect();
    let told = of_id
        .iter()
        .any(|sentence| words.iter().all(|word| sentence.contains(word)));
    assert!(
        told,
        "no finding {id} with {words:?}, but {:?}",
        outcome.findings
    );
}

/// Asserts that `rule` prevents startup at `path`, and that the headline names the file.
fn assert_refused(outcome: &Outcome, rule: &str, path: &str) {
    assert_eq!(outcome.end.kind, EndKind::Refused);
    assert_eq!(outcome.end.rule.as_deref(), Some(rule));
    assert!(
        outcome.end.sentence.contains(path),
        "{}",
        outcome.end.sentence
    );
}

fn number(outcome: &Outcome, fact: &str) -> i64 {
    match outcome.end.facts.get(fact) {
        Some(Fact::Int(value)) => *value,
        other => panic!("{fact} is {other:?}"),
    }
}

pub fn recover_modified(name: &str, change: impl FnOnce(&mut StoreFiles)) -> Outcome {
    let case = case(name);
    let mut store = case.store();
    change(&mut store);
    outcome(store_of(store), &recovery_options(&case))
}

#[test]
fn an_empty_folder_is_reported() {
    let outcome = outcome(input_files(&[]), &RecoveryOptions::default());
    assert_finding(&outcome, "empty", &[]);
    assert_eq!(outcome.ledger.total.bytes, 0);
}

#[test]
fn files_that_are_no_store_are_reported() {
    let holiday: &[(&str, &[u8])] = &[
        ("holiday/beach.jpg", b"\xff\xd8\xff"),
        ("holiday/list.txt", b"sun cream"),
    ];
    let outcome = outcome(input_files(holiday), &RecoveryOptions::default());
    assert_finding(&outcome, "not-a-store", &["2"]);
    assert_finding(&outcome, "file-unknown", &["beach.jpg"]);
}

/// A broker would create an empty store in any directory, but that says nothing about the store
/// that the user meant.
#[test]
fn where_there_is_no_store_there_is_no_verdict() {
    let folders: [&[(&str, &[u8])]; 5] = [
        &[],
        &[("abort", b""), ("lock", b"lock\n")],
        &[("config/topics.json", b"{}"), ("checkpoint", &[0; 4096])],
        &[("logs/broker.log", b"boot success"), ("logs/gc.log", b"")],
        &[("meta.properties", b"version=1\nbroker.id=0\n")],
    ];
    for files in folders {
        for release in [None, Some("rocketmq-5.1.4"), Some("kafka-3.9.2")] {
            let asked = RecoveryOptions {
                release: release.map(str::to_owned),
                ..RecoveryOptions::default()
            };
            let outcome = outcome(input_files(files), &asked);
            assert_eq!(outcome.end.kind, EndKind::Unreadable, "{files:?}");
            let store = input::open(input_files(files)).store;
            let others = analysis_of(&store, &asked)
                .outcome(&mut drop)
                .map(|outcome| outcome.candidates);
            assert_eq!(
                others,
                Ok(Vec::new()),
                "no verdict is none under all releases"
            );
            assert_eq!(outcome.end.rule.as_deref(), Some("no-store"));
            assert!(shows(&outcome.end.sentence, "end.no-store"));
        }
    }
}

/// The broker was started once and never received a message.
#[test]
fn a_fresh_store_is_recognised() {
    let mut store = input_files(&[("abort", b""), ("lock", b"lock\n")]);
    store.insert_dir(StorePath::new("commitlog"));
    let outcome = outcome(store, &RecoveryOptions::default());
    assert_eq!(outcome.end.kind, EndKind::Started);
}

/// A file that has a length but cannot be read.
struct Locked(u64);

impl ReadAt for Locked {
    fn size(&self) -> u64 {
        self.0
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        if buf.is_empty() {
            return Ok(());
        }
        Err(ReadError {
            file: String::new(),
            offset,
            len: buf.len() as u64,
            why: "locked".to_owned(),
        })
    }
}

/// If recovery does not read the file, the outcome is unchanged. Otherwise there is no verdict.
#[test]
fn an_unreadable_file_never_gives_a_different_verdict() {
    for name in [
        "crash-intact",
        "crash-lag",
        "clean-shutdown",
        "crash-torn-tail-body",
    ] {
        let case = case(name);
        let asked = recovery_options(&case);
        let whole = store_of(case.store());
        let expected = outcome(whole.clone(), &asked);
        for (path, file) in whole.files() {
            let mut store = whole.clone();
            store.insert(path.clone(), Rc::new(Locked(file.size())));
            let outcome = outcome(store, &asked);
            if outcome.end.kind != EndKind::Unreadable {
                // The sentence differs, because it names a file that could not be read.
                let [end, expected_end] =
                    [&outcome.end, &expected.end].map(|end| (end.kind, &end.rule, &end.facts));
                assert_eq!(end, expected_end, "{name} without {path}");
                assert_eq!(outcome.marks, expected.marks, "{name} without {path}");
                assert_eq!(outcome.ledger, expected.ledger, "{name} without {path}");
                assert_eq!(outcome.counts, expected.counts, "{name} without {path}");
            }
        }
    }
}

#[test]
fn one_lone_log_file_is_a_store_of_one_file() {
    let whole = case("crash-intact").store();
    let lone = input_files(&[("00000000000000000000", &whole.files[LOG])]);
    let outcome = outcome(lone, &RecoveryOptions::default());
    assert_finding(&outcome, "loose-placed", &["1"]);
    assert_eq!(outcome.end.kind, EndKind::Started);
    assert_eq!(outcome.ledger.total.bytes, whole.files[LOG].len() as u64);
    assert!(
        outcome.ledger.kept.messages > Some(20),
        "{:?}",
        outcome.ledger
    );
}

#[test]
fn any_single_file_of_a_store_is_accepted() {
    for (path, bytes) in &case("crash-intact").store().files {
        let name = path.rsplit('/').next().unwrap();
        let outcome = outcome(input_files(&[(name, bytes)]), &RecoveryOptions::default());
        let is_told = !outcome.findings.is_empty();
        assert!(is_told, "{path} alone: nothing is said about it");
    }
}

#[test]
fn loose_files_are_assembled_into_a_store() {
    let whole = case("crash-intact").store();
    let mut loose = Store::new("loose");
    // Different queues use the same file names, so only the log, the index and one queue can share
    // a directory.
    for (path, bytes) in &whole.files {
        if !path.starts_with("consumequeue/") {
            loose.insert(
                StorePath::new(path.rsplit('/').next().unwrap()),
                Rc::new(bytes.clone()),
            );
        }
    }
    let outcome = outcome(loose, &recovery_options(&case("crash-intact")));
    let log = |path: &&String| path.starts_with("commitlog/");
    let on_disk: u64 = whole
        .files
        .iter()
        .filter(|(path, _)| log(path))
        .map(|(_, bytes)| bytes.len() as u64)
        .sum();
    // A preallocated file of zeros cannot be recognised by its content.
    assert!(
        outcome.ledger.total.bytes > on_disk / 2,
        "{:?} of {on_disk}",
        outcome.ledger.total
    );
    assert_eq!(outcome.end.kind, EndKind::Started);
}

#[test]
fn an_empty_log_file_prevents_startup() {
    let outcome = recover_modified("crash-intact", |store| {
        store.files.get_mut(LOG).unwrap().clear()
    });
    assert_refused(&outcome, "load.log-length", LOG);
    assert_eq!(
        (number(&outcome, "expected"), number(&outcome, "found")),
        (16_384, 0)
    );
    assert_finding(&outcome, "zero-length", &[LOG]);
}

#[test]
fn any_file_may_be_empty() {
    let paths: Vec<String> = case("crash-intact").store().files.keys().cloned().collect();
    for path in paths {
        let outcome = recover_modified("crash-intact", |store| {
            store.files.get_mut(&path).unwrap().clear()
        });
        if path != "abort" && path != "lock" {
            assert_finding(&outcome, "zero-length", &[&path]);
        }
    }
}

#[test]
fn a_log_file_whose_name_is_no_number_prevents_startup() {
    let outcome = recover_modified("crash-intact", |store| {
        let bytes = store.files[LOG].clone();
        store
            .files
            .insert("commitlog/backup-of-0".to_owned(), bytes);
    });
    assert_refused(&outcome, "load.log-name", "backup-of-0");
}

#[test]
fn a_queue_file_whose_name_is_no_number_prevents_startup() {
    let outcome = recover_modified("crash-intact", |store| {
        let bytes = vec![0; 320];
        store
            .files
            .insert("consumequeue/TopicA/0/notes".to_owned(), bytes);
    });
    assert_refused(&outcome, "load.queue-name", "consumequeue/TopicA/0/notes");
}

#[test]
fn a_queue_file_of_the_wrong_length_names_both_lengths() {
    let outcome = recover_modified("crash-intact", |store| {
        let path = store
            .files
            .keys()
            .find(|path| path.starts_with("consumequeue/TopicB/"))
            .unwrap()
            .clone();
        store.files.get_mut(&path).unwrap().truncate(313);
    });
    assert_refused(&outcome, "load.queue-length", "consumequeue/TopicB/");
    assert_eq!(
        (number(&outcome, "expected"), number(&outcome, "found")),
        (320, 313)
    );
}

#[test]
fn an_index_file_of_odd_size_is_reported_and_startup_continues() {
    for size in [1, 39, 40, 41, 1_000, 5_000] {
        let mut odd = String::new();
        let outcome = recover_modified("clean-shutdown", |store| {
            let path = store
                .files
                .keys()
                .find(|path| path.starts_with("index/"))
                .unwrap()
                .clone();
            store.files.get_mut(&path).unwrap().resize(size, 0);
            odd = path;
        });
        assert_finding(&outcome, "index-size", &[&odd]);
        assert_eq!(outcome.end.kind, EndKind::Started, "{size}");
    }
}

#[test]
fn stray_files_are_reported_and_change_nothing() {
    let plain = recover_modified("crash-intact", |_| {});
    let outcome = recover_modified("crash-intact", |store| {
        store.files.insert("core.4711".to_owned(), vec![1; 100]);
        store.files.insert("rocksdb/LOG".to_owned(), vec![1; 100]);
    });
    assert_finding(&outcome, "file-unknown", &["core.4711"]);
    assert_finding(&outcome, "file-unknown", &["rocksdb/LOG"]);
    assert_eq!(outcome.end, plain.end);
    assert_eq!(outcome.marks, plain.marks);
}

#[test]
fn ten_thousand_files_are_handled() {
    // First, the queues of a broker with very many topics.
    let outcome = recover_modified("crash-tiny", |store| {
        for n in 0..10_000 {
            let path = format!("consumequeue/Topic{}/{}/00000000000000000000", n / 8, n % 8);
            store.files.insert(path, vec![0; 160]);
        }
    });
    assert_eq!(outcome.end.kind, EndKind::Started);
    // Then files that do not belong to a broker.
    let many: Vec<(String, Vec<u8>)> = (0..10_000)
        .map(|n| (format!("photos/{n}.jpg"), vec![0xff, 0xd8]))
        .collect();
    let many: Vec<(&str, &[u8])> = many
        .iter()
        .map(|(path, bytes)| (path.as_str(), bytes.as_slice()))
        .collect();
    let outcome = self::outcome(input_files(&many), &RecoveryOptions::default());
    assert_finding(&outcome, "not-a-store", &[]);
}
