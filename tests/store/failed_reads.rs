//! A failed read is always named, and never leaves the advice to start or to repair.

use crate::support::incidents::{LOG, incident};
use crate::support::scratch::{cases, list};
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use storescope_bytes::store::as_zip::write_zip;
use storescope_bytes::store::stripes::{ScanTask, ScanThreadPool, StripeResults};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_engine::Analysis;
use storescope_engine::AssessmentScope;
use storescope_engine::cluster::{self, Node};
use storescope_engine::input;
use storescope_kafka::Kafka;
use storescope_language::Language;
use storescope_model::broker::FaultSimulator;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::outcome::EndKind;
use storescope_model::{Location, Outcome};

const CAUSE: &str = "Input/output error";
const EVERYWHERE: Range<u64> = 0..u64::MAX;

/// A file with bad sectors, which is scanned on several threads.
#[derive(Clone)]
struct FailingFile {
    file: Arc<File>,
    bad: Range<u64>,
    has_failed: Arc<AtomicBool>,
}

impl ReadAt for FailingFile {
    fn size(&self) -> u64 {
        self.file.metadata().unwrap().len()
    }

    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        ScanThreadPool::start_scan(self, task, 1)
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let len = buf.len() as u64;
        if offset.max(self.bad.start) < (offset + len).min(self.bad.end) {
            self.has_failed.store(true, Ordering::Relaxed);
            let (file, why) = (String::new(), CAUSE.to_owned());
            return Err(ReadError {
                file,
                offset,
                len,
                why,
            });
        }
        self.file.read_exact_at(buf, offset).unwrap();
        Ok(())
    }
}

/// Assesses the store in `folder` while the bytes `bad` of one file are unreadable. Returns `None`
/// if they were never read.
fn assess_with_bad_sectors(folder: &Path, path: &str, bad: Range<u64>) -> Option<Outcome> {
    let file = FailingFile {
        file: File::open(folder.join(path)).unwrap().into(),
        bad,
        has_failed: Arc::default(),
    };
    let mut input = list(folder);
    input.insert(StorePath::new(path), Rc::new(file.clone()));
    let opened = input::open(input);
    if file.bad != EVERYWHERE {
        // Without room in the cache, logs are scanned on threads, as those of a large store are.
        let files = opened.store.files();
        files.for_each(|(_, file)| file.conserve_memory());
    }
    let analysis = Analysis::new(
        opened,
        &RecoveryOptions::default(),
        AssessmentScope::default(),
    );
    let outcome = analysis.outcome(&mut drop).unwrap();
    if !file.has_failed.load(Ordering::Relaxed) {
        return None;
    }
    let place = format!("{path} in {}", folder.display());
    let mut limits = outcome
        .limits()
        .map(|limit| Language::English.finding(limit).to_string());
    assert!(
        limits.any(|text| text.contains(path) && text.contains(CAUSE)),
        "{place} is not named"
    );
    drop(limits);
    let action = analysis.diagnosis(&mut drop).unwrap().action();
    assert_eq!(action, AdvisedAction::Unknown, "{place}");
    Some(outcome)
}

/// Returns the kind of a file: its name without digits, and its folder if that is one of the
/// broker's own.
fn kind_of(path: &StorePath) -> String {
    const FOLDERS: [&str; 6] = [
        "commitlog",
        "consumequeue",
        "index",
        "timerlog",
        "__cluster_metadata",
        "__consumer_offsets",
    ];
    let folder = FOLDERS
        .iter()
        .find(|name| path.parent().as_str().contains(*name));
    format!(
        "{folder:?} {}",
        path.name().replace(|c: char| c.is_ascii_digit(), "")
    )
}

/// Each kind of file fails in the smallest store that has it. The first log file fails in every
/// store.
#[test]
fn a_failed_read_is_named_in_every_recorded_store() {
    const LARGE: [&str; 3] = ["three-gib", "128-mib", "disk-full-slow"];
    let mut archives: Vec<_> = fs::read_dir(cases().join("incidents"))
        .unwrap()
        .map(Result::unwrap)
        .collect();
    archives.sort_by_key(|archive| (archive.metadata().unwrap().len(), archive.file_name()));
    let names: Vec<String> = archives
        .iter()
        .filter_map(|archive| {
            Some(
                archive
                    .file_name()
                    .to_str()?
                    .split_once(".tar.")?
                    .0
                    .to_owned(),
            )
        })
        .filter(|name| !LARGE.iter().any(|large| name.contains(large)))
        .collect();
    let (mut kinds, mut failed) = (BTreeSet::new(), 0);
    for name in &names {
        let store = incident(name);
        let mut has_log = false;
        for (path, _) in list(&store.store)
            .files()
            .filter(|(_, file)| file.size() > 0)
        {
            let is_log = path.name().ends_with("0.log") || path.parent().name() == "commitlog";
            let is_first_log = is_log && !std::mem::replace(&mut has_log, true);
            if kinds.insert(kind_of(path)) || is_first_log {
                let outcome = assess_with_bad_sectors(&store.store, path.as_str(), EVERYWHERE);
                failed += usize::from(outcome.is_some());
            }
        }
    }
    assert!(failed > names.len(), "only {failed} reads failed");
}

#[test]
fn a_bad_sector_that_a_scanning_thread_meets_is_named() {
    let store = incident("rocketmq-5.3.3-killed");
    let sector = 12 << 20..(12 << 20) + 512;
    let outcome = assess_with_bad_sectors(&store.store, LOG, sector).unwrap();
    assert_eq!(outcome.losses, None);
}

#[test]
fn an_unreadable_file_is_not_taken_for_a_corrupt_one() {
    let store = incident("kafka-log-ends-below-high-watermark");
    for name in ["meta.properties", "recovery-point-offset-checkpoint"] {
        let path = format!("data/{name}");
        let end = assess_with_bad_sectors(&store.store, &path, EVERYWHERE)
            .unwrap()
            .end;
        assert_ne!(end.kind, EndKind::Refused, "{name}");
    }
}

#[test]
fn an_unreadable_settings_file_or_server_log_is_named() {
    let store = incident("rocketmq-5.3.3-shared-ids");
    for name in ["broker.conf", "store.log"] {
        fs::write(store.store.join(name), "brokerName=broker-a\n").unwrap();
        assert!(assess_with_bad_sectors(&store.store, name, EVERYWHERE).is_some());
    }
}

/// The settings file has a wrong checksum in its archive. Recovery does not need it.
#[test]
fn no_command_hides_a_failed_read_or_exits_with_0() {
    let mut store = incident("rocketmq-5.3.3-shared-ids");
    let settings = b"brokerName=broker-a\n";
    let listed = list(&store.store);
    let read = |path: &StorePath| fs::read(store.store.join(path.as_str())).unwrap();
    let files: Vec<_> = listed
        .files()
        .map(|(path, _)| (path.as_str(), read(path)))
        .collect();
    let files = files.iter().map(|(path, bytes)| (*path, &bytes[..]));
    let files: Vec<_> = files.chain([("broker.conf", &settings[..])]).collect();
    let mut zip = Vec::new();
    write_zip(&files, &mut zip).unwrap();
    let checksum = crc32fast::hash(settings).to_le_bytes();
    while let Some(at) = zip.windows(4).position(|bytes| bytes == checksum) {
        zip[at] ^= 1;
    }
    store.store.set_extension("zip");
    fs::write(&store.store, zip).unwrap();
    let report = format!("report -o {}", store.store.with_extension("md").display());
    let simple = [
        "recover", "check", "plan", "losses", "export", "offsets", "dump",
    ];
    for call in simple
        .into_iter()
        .chain([report.as_str(), "compare --with --delete abort"])
    {
        let output = store.run(call);
        let notes = String::from_utf8_lossy(&output.stderr);
        assert!(
            notes.contains("broker.conf could not be read"),
            "{call}: {notes}"
        );
        assert!(!output.status.success(), "{call}");
    }
}

#[test]
fn an_unreadable_segment_is_not_taken_for_a_flushed_one() {
    let path = StorePath::new("orders-0/00000000000000000000.log");
    let file = tempfile::tempfile().unwrap();
    file.set_len(4096).unwrap();
    let segment = FailingFile {
        file: file.into(),
        bad: EVERYWHERE,
        has_failed: Arc::default(),
    };
    let mut store = Store::default();
    store.insert(path.clone(), Rc::new(segment));
    let error = Kafka
        .unflushed_ranges(
            &store,
            &RecoveryOptions::default(),
            &Location::before(&path, 0, 1),
        )
        .unwrap_err();
    assert_eq!((&*error.file, &*error.why), (path.as_str(), CAUSE));
}

/// A running broker shortens and deletes files between their listing and their reading.
#[test]
fn a_comparison_names_the_file_that_changed_after_it_was_listed() {
    let stores = ["a", "b"].map(|name| (name, incident("kafka-killed")));
    let nodes = stores.each_ref().map(|(name, scratch)| Node {
        name: (*name).into(),
        store: input::open(list(&scratch.store)).store,
        request: RecoveryOptions::default(),
    });
    let segment = "orders-0/00000000000000000000.log";
    fs::write(stores[1].1.store.join(segment), "").unwrap();
    let error = cluster::compare(&nodes, &mut drop).unwrap_err();
    assert_eq!(error.id, "unread");
    assert!(format!("{error:?}").contains(segment), "{error:?}");
}
