//! Auxiliary RocketMQ stores that storescope does not simulate are reported, and the verdict claims
//! nothing about them.

use crate::input;
use crate::operations;
use crate::tests::checks::{self, assert_found, kinds};
use analysed::advice::outcome_lines;
use analysed::case::{Case, LayoutCase, StoreFiles};
use analysed::{auxiliary, case, recovery_options, store_of};
use std::collections::BTreeSet;
use storescope_bytes::decode::fields::{FieldTree, Value};
use storescope_bytes::store::StorePath;
use storescope_language::Language;
use storescope_language::keys;
use storescope_model::Fact;
use storescope_model::broker::{BrowseContext, RecoveryOptions};
use storescope_model::contents::rows::{PullRequest, RecoveredLogState};
use storescope_model::replay::trace::Mark;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::result::outcome::{EndKind, Fate};
use storescope_model::{Finding, Location, Outcome, Severity};
use storescope_view::text;

/// Modifies a cleanly shut down store, and recovers it.
fn recover_modified(change: impl FnOnce(&mut StoreFiles)) -> Outcome {
    recover_with_settings(change, &[])
}

fn recover_with_settings(
    change: impl FnOnce(&mut StoreFiles),
    settings: &[(&str, &str)],
) -> Outcome {
    let case = case("clean-shutdown");
    let mut store = case.store();
    change(&mut store);
    let mut asked = recovery_options(&case);
    for (key, value) in settings {
        asked
            .settings
            .insert((*key).to_owned(), (*value).to_owned());
    }
    let recovered = operations::recover(&store_of(store), &asked, false, &mut |_| {});
    let mut outcome = recovered.unwrap_or_else(|bad| panic!("{bad}")).outcome;
    text::fill_sentences(&mut outcome);
    outcome
}

fn with(path: &str, bytes: &[u8]) -> Outcome {
    recover_modified(|store| {
        store.files.insert(path.to_owned(), bytes.to_vec());
    })
}

fn finding_with_id<'o>(outcome: &'o Outcome, id: &str) -> &'o Finding {
    let found = outcome.findings.iter().find(|finding| finding.id == id);
    found.unwrap_or_else(|| panic!("no {id} in {:#?}", outcome.findings))
}

#[test]
fn each_auxiliary_store_is_reported_at_its_file_and_not_as_unknown() {
    for (id, path, bytes) in auxiliary::sample_files() {
        let outcome = with(path, &bytes);
        let finding = finding_with_id(&outcome, id);
        assert_eq!(finding.place.as_ref().unwrap().file.as_str(), path);
        let strangers = |finding: &&Finding| finding.id == "file-unknown";
        assert_eq!(outcome.findings.iter().find(strangers), None, "{path}");
        let file = outcome.files.iter().find(|file| file.path.as_str() == path);
        assert_eq!(file.unwrap().fate, Fate::NotFollowed, "{path}");
        for language in Language::ALL {
            let name = format!("file.{}", file.unwrap().role);
            assert!(language.find(&name).is_some(), "{name}");
            let about = format!("{name}.about");
            assert!(language.find(&about).is_some(), "{about}");
        }
    }
}

#[test]
fn a_limit_is_in_the_headline_in_a_chip_in_the_text_and_in_the_json() {
    for (id, path, bytes) in auxiliary::sample_files() {
        let outcome = with(path, &bytes);
        let finding = finding_with_id(&outcome, id);
        let json: serde_json::Value = serde_json::from_str(&outcome.to_json()).unwrap();
        let in_json = json["findings"]
            .as_array()
            .unwrap()
            .iter()
            .any(|found| found["id"] == id && (found["limits"] == true) == finding.limits);
        assert!(in_json, "{id}");
        let lines = outcome_lines(&outcome, Language::English);
        assert!(lines.iter().any(|line| line.contains(&finding.sentence)));
        if !finding.limits {
            continue;
        }
        for language in Language::ALL {
            let verdict = text::verdict_lines(&outcome, language);
            let grave = finding.severity < Severity::Info && outcome.end.kind == EndKind::Started;
            if grave {
                let name = language.plain(&format!("limit.{id}"), &finding.facts);
                assert!(verdict[0].contains(&name), "{verdict:?}");
                let all_there = language.plain("verdict.all-there", &finding.facts);
                assert!(!verdict.contains(&all_there), "{id}: {verdict:?}");
            }
        }
        let grave = finding.severity < Severity::Info;
        assert_eq!(outcome.is_limited(), grave, "{id}");
        if grave && outcome.end.kind == EndKind::Started {
            assert!(outcome.end.sentence.contains("The analysis does not cover"));
        }
    }
}

/// Rebuilding file-based queues would be a wrong prediction here, and so would reporting them as
/// missing.
#[test]
fn queues_in_rocksdb_are_neither_lost_nor_rebuilt_as_files() {
    let in_rocksdb = |store: &mut StoreFiles| {
        auxiliary::remove_queues(store);
        let manifest = b"MANIFEST-000004\n".to_vec();
        store
            .files
            .insert("consumequeue/CURRENT".to_owned(), manifest);
    };
    let outcome = recover_modified(in_rocksdb);
    let finding = finding_with_id(&outcome, "beside-rocksdb-queues");
    let verdict = text::verdict_lines(&outcome, Language::English);
    assert_eq!(verdict[1], finding.sentence);
    assert_eq!(outcome.counts.queue_entries_rebuilt, 0);
    let made = outcome.files.iter().filter(|file| file.before.is_none());
    let queues = made.filter(|file| file.role == "consumeQueue").count();
    assert_eq!(queues, 0);
    // The commit log is still simulated.
    let whole = recover_modified(|_| {});
    let end = |outcome: &Outcome| {
        let mark = outcome.marks.get(&Mark::PROCESS_OFFSET);
        mark.and_then(|moved| moved.after)
    };
    assert_eq!(end(&outcome), end(&whole));
    // After a switch back from RocksDB, the queue files are rebuilt.
    let given_up = recover_with_settings(in_rocksdb, &[("storeType", "default")]);
    assert!(given_up.counts.queue_entries_rebuilt > 0);

    let case = case("clean-shutdown");
    let mut store = case.store();
    in_rocksdb(&mut store);
    let checked = checks::check(store, &recovery_options(&case));
    assert!(!kinds(&checked).contains("queue-missing"));
}

/// A batch topic's messages go to its batch queue, which is not simulated.
#[test]
fn a_batch_topic_gets_no_ordinary_consume_queue() {
    let batch = auxiliary::sample_files()
        .into_iter()
        .find(|(id, ..)| *id == "beside-batch-queues");
    let (_, _, bytes) = batch.unwrap();
    let outcome = recover_modified(|store| {
        store
            .files
            .retain(|path, _| !path.starts_with("consumequeue/TopicA/"));
        let path = "batchconsumequeue/TopicA/0/00000000000000000000";
        store.files.insert(path.to_owned(), bytes);
    });
    let finding = finding_with_id(&outcome, "beside-batch-queues");
    assert_eq!(finding.facts.get("units"), Some(&Fact::Int(2)));
    assert_eq!(finding.facts.get("messages"), Some(&Fact::Int(7)));
    let path = |file: &&storescope_model::result::outcome::FileFate| {
        file.path.as_str().starts_with("consumequeue/TopicA/")
    };
    assert_eq!(outcome.files.iter().find(path), None);
}

/// The messages are in DLedger's log, so a verdict about the ordinary commit log would mislead.
#[test]
fn a_dledger_store_with_an_ordinary_commit_log_gets_no_verdict() {
    let dledger = auxiliary::sample_files()
        .into_iter()
        .find(|(id, ..)| *id == "beside-dledger");
    let (_, path, bytes) = dledger.unwrap();
    let outcome = with(path, &bytes);
    assert_eq!(outcome.end.kind, EndKind::Unreadable);
    assert!(outcome.end.sentence.contains("DLedger"), "{outcome:?}");
    let details = text::detail_lines(&outcome, Language::English);
    let is_tile = |line: &String| line.ends_with(Language::English.text(keys::TILE_INDEX_REBUILT));
    assert!(!details.iter().any(is_tile), "no zero that nobody counted");
    assert!(text::verdict_lines(&outcome, Language::English)[1].contains("DLedger"));
    let entries = finding_with_id(&outcome, "beside-dledger")
        .facts
        .get("entries");
    assert_eq!(entries, Some(&Fact::Int(2)));
    assert!(
        outcome
            .files
            .iter()
            .all(|file| file.fate == Fate::NotFollowed)
    );
    // With DLedger disabled, the ordinary commit log applies.
    let off = recover_with_settings(
        |store| {
            store.files.insert(path.to_owned(), bytes.clone());
        },
        &[("enableDLegerCommitLog", "false")],
    );
    assert_eq!(off.end.kind, EndKind::Started);
    // This file is preallocated and was never written.
    let empty = with(path, &[0; 4096]);
    assert_eq!(empty.end.kind, EndKind::Started);
}

#[test]
fn what_every_5_x_broker_makes_limits_nothing() {
    let outcome = recover_modified(|store| {
        for path in ["compaction/position-checkpoint", "rocksdbstore/CURRENT"] {
            store.files.insert(path.to_owned(), b"1".to_vec());
        }
    });
    assert!(!outcome.is_limited());
    assert_eq!(outcome.end.kind, EndKind::Started);
    assert!(outcome.hazards().next().is_none());
}

#[test]
fn a_setting_that_is_off_limits_nothing() {
    let off = recover_with_settings(|_| {}, &[("enableLmq", "false")]);
    assert!(!off.is_limited(), "{:#?}", off.findings);
    let on = recover_with_settings(|_| {}, &[("enableLmq", "true")]);
    assert!(on.end.sentence.contains("enableLmq"), "{}", on.end.sentence);
    let pool = recover_with_settings(|_| {}, &[("transientStorePoolEnable", "true")]);
    finding_with_id(&pool, "beside-pool");
    assert!(!pool.is_limited());
}

/// Opens and recovers a store that the real 5.5.1 broker wrote in an alternative layout.
fn form(kind: &str, change: impl FnOnce(&mut StoreFiles)) -> (LayoutCase, Outcome) {
    let form = Case::form(analysed::root(), kind);
    let mut store = form.store.clone();
    change(&mut store);
    let asked = RecoveryOptions {
        release: Some("rocketmq-5.5.1".to_owned()),
        settings: form.settings(),
        ..RecoveryOptions::default()
    };
    (form, open_and_recover(store, &asked))
}

fn open_and_recover(store: StoreFiles, asked: &RecoveryOptions) -> Outcome {
    let opened = input::SUPPORTED.open(store_of(store), asked, &mut |_| {});
    let opened = opened.unwrap_or_else(|bad| panic!("{bad}"));
    let recovered = operations::recover(&opened.store, asked, false, &mut |_| {});
    let mut outcome = recovered.unwrap_or_else(|bad| panic!("{bad}")).outcome;
    outcome.findings.splice(0..0, opened.findings);
    text::fill_sentences(&mut outcome);
    outcome
}

/// The layout must also be reported.
#[test]
fn the_log_of_an_alternative_layout_ends_where_the_real_broker_ends_it() {
    for (kind, id) in [
        ("batch", "beside-batch-queues"),
        ("compaction", "beside-compaction"),
        ("dledger", "dledger-leader"),
        ("timer", "timer-waits"),
        ("roots", "log-roots"),
    ] {
        let (form, outcome) = form(kind, |_| {});
        finding_with_id(&outcome, id);
        assert_eq!(form.about["load"], true, "{kind}");
        assert_eq!(outcome.end.kind, EndKind::Started, "{kind}: {outcome:#?}");
        let mark = |mark| outcome.marks.get(&mark).and_then(|moved| moved.after);
        let of_broker = |name: &str| form.about[name].as_i64();
        assert_eq!(mark(Mark::PROCESS_OFFSET), of_broker("maxOffset"), "{kind}");
        assert_eq!(
            mark(Mark::new("minOffset")),
            of_broker("minOffset"),
            "{kind}"
        );
        let strangers: Vec<&Finding> = outcome
            .findings
            .iter()
            .filter(|finding| finding.id == "file-unknown")
            .collect();
        assert_eq!(strangers, Vec::<&Finding>::new(), "{kind}");
    }
}

/// Queues that are only in RocksDB are simulated, so the verdict has no limit and every message
/// gets its entry back.
#[test]
fn queues_in_rocksdb_are_rebuilt_from_the_log() {
    let (form, outcome) = form("rocksdb", |_| {});
    assert!(!outcome.is_limited(), "{:#?}", outcome.findings);
    let mark = outcome.marks.get(&Mark::PROCESS_OFFSET);
    let end = mark.and_then(|moved| moved.after);
    assert_eq!(end, form.about["maxOffset"].as_i64());
    assert_eq!(outcome.counts.queue_entries_rebuilt, 60);
}

#[test]
fn extension_files_and_a_copy_in_rocksdb_limit_nothing() {
    for kind in ["extension", "rocksdb-too"] {
        let (form, outcome) = form(kind, |_| {});
        assert_eq!(outcome.limits().count(), 0, "{:#?}", outcome.findings);
        let end = outcome.marks[&Mark::PROCESS_OFFSET].after;
        assert_eq!(end, form.about["maxOffset"].as_i64(), "{kind}");
    }
}

/// Three quarters of the real entries are for batches.
#[test]
fn what_can_be_read_of_a_form_is_counted() {
    let (_, batch) = form("batch", |_| {});
    let facts = &finding_with_id(&batch, "beside-batch-queues").facts;
    assert_eq!(facts.get("units"), Some(&Fact::Int(20)));
}

/// The directories are found through the setting, from the other files, or next to the store.
#[test]
fn a_log_in_several_folders_is_read_as_one() {
    let (one, expected) = form("roots", |_| {});
    let same = |store: StoreFiles, setting: Option<&str>| {
        let mut asked = RecoveryOptions {
            release: Some("rocketmq-5.5.1".to_owned()),
            settings: one.settings(),
            ..RecoveryOptions::default()
        };
        let named = setting.map(|value| ("storePathCommitLog".to_owned(), value.to_owned()));
        asked.settings.extend(named);
        let outcome = open_and_recover(store, &asked);
        assert_eq!(outcome.marks, expected.marks);
        assert_eq!(outcome.ledger, expected.ledger);
        outcome
    };
    let moved = |change: fn(&str) -> String| {
        let mut store = StoreFiles::default();
        for (path, bytes) in &one.store.files {
            store.files.insert(change(path), bytes.clone());
        }
        store
    };
    same(
        one.store.clone(),
        Some("/disk1/commitlog-a, /disk2/commitlog-b"),
    );
    // The log is on two disks, which are provided with the store.
    let disks = moved(|path| match path.split_once('/') {
        Some((folder @ ("commitlog-a" | "commitlog-b"), name)) => {
            format!("{}/commitlog/{name}", folder.replace("commitlog-", "disk-"))
        }
        _ => format!("store/{path}"),
    });
    same(disks.clone(), None);
    let outcome = same(disks, Some("/disk-a/commitlog,/disk-b/commitlog"));
    assert!(!outcome.is_limited());
    // Here `broker.conf` names the directories.
    let mut with_conf = moved(|path| path.replace("commitlog-a/", "commitlog/"));
    with_conf.files.insert(
        "broker.conf".to_owned(),
        b"brokerName=a\nstorePathCommitLog=/s/commitlog,/s/commitlog-b\n".to_vec(),
    );
    same(with_conf, None);
}

/// Such a directory may be part of the log or a copy of it, so storescope does not guess.
#[test]
fn other_folders_with_log_files_are_reported() {
    let (_, outcome) = form("roots", |store| {
        let files = std::mem::take(&mut store.files);
        let own = |path: String| path.replace("commitlog-a/", "commitlog/");
        store.files = files
            .into_iter()
            .map(|(path, bytes)| (own(path), bytes))
            .collect();
    });
    let elsewhere = finding_with_id(&outcome, "log-elsewhere");
    assert!(outcome.is_limited());
    assert!(elsewhere.sentence.contains("commitlog-b"), "{elsewhere:?}");

    let case = case("clean-shutdown");
    let mut store = case.store();
    let log = store.files["commitlog/00000000000000000000"].clone();
    let copy = "commitlog.bak/00000000000000000000".to_owned();
    store.files.insert(copy, log);
    let outcome = open_and_recover(store, &recovery_options(&case));
    finding_with_id(&outcome, "log-copy");
    assert!(!outcome.is_limited());

    let (form, _) = form("roots", |_| {});
    let mut store = form.store;
    store
        .files
        .retain(|path, _| !path.starts_with("commitlog-b/"));
    let mut asked = recovery_options(&case);
    let setting = "/disk1/commitlog-a,/disk2/commitlog-b".to_owned();
    asked
        .settings
        .insert("storePathCommitLog".to_owned(), setting);
    let outcome = open_and_recover(store, &asked);
    finding_with_id(&outcome, "log-root-missing");
    assert!(outcome.is_limited());
}

fn fields(form: &LayoutCase, path: &str, at: u64) -> FieldTree {
    let place = Location::before(&StorePath::new(path), at, 0);
    let (store, asked) = (store_of(form.store.clone()), RecoveryOptions::default());
    input::model_for(&store, &asked)
        .decode_fields_at(&store, &asked, &place)
        .unwrap()
}

fn field<'t>(tree: &'t FieldTree, name: &str) -> &'t Value {
    let row = tree.rows.iter().find(|row| row.name == name);
    &row.unwrap_or_else(|| panic!("no {name} in {tree:?}")).value
}

/// Checks the files of the real broker field by field.
#[test]
fn the_bytes_of_other_forms_have_their_fields() {
    let first = "00000000000000000000";
    let (batch, _) = form("batch", |_| {});
    let path = format!("batchconsumequeue/TopicB/0/{first}");
    let unit = fields(&batch, &path, 46 + 30);
    assert_eq!((unit.start, unit.title.as_str()), (46, "batch unit"));
    // Every third message is a batch, first of one message and then of four.
    assert_eq!(field(&unit, "msgBaseOffset"), &Value::Int(1));
    assert_eq!(field(&unit, "batchSize"), &Value::Int(4));

    let (extension, _) = form("extension", |_| {});
    let path = format!("consumequeue_ext/TopicA/0/{first}");
    let unit = fields(&extension, &path, 25);
    assert_eq!((unit.start, unit.title.as_str()), (20, "extension unit"));
    assert_eq!(field(&unit, "tagsCode"), &Value::Int(2_598_919));

    let (dledger, _) = form("dledger", |_| {});
    let path = format!("dledger-n0/data/{first}");
    let entry = fields(&dledger, &path, 700);
    assert_eq!(entry.title, "DLedger entry");
    assert_eq!(field(&entry, "pos"), &Value::Int(entry.start as i64));
    // The entry's body is a message that contains its own offset.
    let body = Value::Int(entry.start as i64 + 48);
    assert_eq!(field(&entry, "physicalOffset"), &body);

    let (timer, _) = form("timer", |_| {});
    let record = fields(&timer, &format!("timerlog/{first}"), 52);
    assert_eq!((record.start, record.title.as_str()), (52, "timer record"));
    assert_eq!(field(&record, "size"), &Value::Int(52));
    let checkpoint = fields(&timer, "config/timercheck", 0);
    assert_eq!(field(&checkpoint, "lastTimerQueueOffset"), &Value::Int(20));
    let wheel = fields(&timer, "timerwheel", 40);
    assert_eq!((wheel.start, wheel.title.as_str()), (32, "timer slot"));
}

/// A tag that is stored in an extension entry is still compared with its message.
#[test]
fn tags_in_extension_files_are_checked_and_filtered() {
    const QUEUE: &str = "consumequeue/TopicA/0/00000000000000000000";
    const EXTENSION: &str = "consumequeue_ext/TopicA/0/00000000000000000000";
    let check = |change: fn(&mut StoreFiles)| {
        let (form, _) = form("extension", |_| {});
        let mut store = form.store.clone();
        change(&mut store);
        let asked = RecoveryOptions {
            release: Some("rocketmq-5.5.1".to_owned()),
            settings: form.settings(),
            ..RecoveryOptions::default()
        };
        checks::check(store, &asked)
    };
    let sound = check(|_| {});
    assert_eq!(kinds(&sound), BTreeSet::new(), "{:#?}", sound.findings);
    let other_tag = check(|store| {
        let unit = auxiliary::extension_entry(77);
        store.files.get_mut(EXTENSION).unwrap()[20..40].copy_from_slice(&unit);
    });
    assert_found(&other_tag, "unit-tags", EXTENSION, 22, 8);
    let gone = check(|store| {
        store.files.remove(EXTENSION);
    });
    assert_found(&gone, "unit-no-extension", QUEUE, 12, 8);
    assert_eq!(
        kinds(&gone),
        BTreeSet::from(["extension-short", "unit-no-extension"])
    );

    // A consumer's filter uses the tag in the extension entry, and accepts messages without one.
    let taken = |tags: &str, change: fn(&mut StoreFiles)| {
        let (form, outcome) = form("extension", |_| {});
        let mut store = form.store;
        change(&mut store);
        let pull = PullRequest {
            queue: "TopicA/0".to_owned(),
            offset: 0,
            tags: tags.to_owned(),
            most: 100,
        };
        let known = RecoveredLogState::of(&outcome);
        let (store, asked) = (store_of(store), RecoveryOptions::default());
        let pulled = input::model_for(&store, &asked).simulate_pull(
            BrowseContext::of(&store, &asked, &known),
            &pull,
            StoreSnapshotPoint::Before,
        );
        pulled
            .unwrap()
            .units
            .iter()
            .filter(|unit| unit.taken)
            .count()
    };
    assert_eq!(taken("TagA", |_| {}), 40);
    assert_eq!(taken("TagB", |_| {}), 0);
    let without = |store: &mut StoreFiles| {
        store.files.remove(EXTENSION);
    };
    assert_eq!(taken("TagB", without), 40);
}
