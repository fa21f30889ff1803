//! `check` finds each kind of damage at its exact bytes, and finds nothing in an untouched store of
//! the real broker.

use crate::tests::checks::*;
use analysed::case::StoreFiles;
use analysed::texts::shows_with;
use analysed::{auxiliary, case, case_of, cases, recovery_options};
use std::collections::BTreeSet;
use storescope_model::Severity;
use storescope_model::facts;

#[test]
fn a_store_that_was_stopped_and_not_touched_has_no_finding_above_info() {
    let mut clean = BTreeSet::new();
    for case in cases() {
        let about = case.about();
        let untouched = about["surgery"].as_array().is_some_and(Vec::is_empty);
        // `check` does not cover committed offsets.
        let only_offsets = case.name == "clean-consumer-offset-beyond";
        if !case.name.starts_with("clean-") || !(untouched || only_offsets) {
            continue;
        }
        let checked = check(case.store(), &recovery_options(&case));
        assert_eq!(
            kinds(&checked),
            BTreeSet::new(),
            "{}: {:#?}",
            case.label(),
            sentences(&checked)
        );
        assert!(checked.seen.messages > 0 && checked.seen.units > 0 && checked.seen.entries > 0);
        clean.insert(case.release.clone());
    }
    let releases: BTreeSet<String> = cases().into_iter().map(|case| case.release).collect();
    assert_eq!(clean, releases, "a clean store of each release");
}

/// After retention deletes the oldest log files, the queues and the index point to them for a
/// while.
#[test]
fn retention_is_no_damage() {
    let checked = check_case("clean-retention-first-deleted");
    assert_eq!(
        kinds(&checked),
        BTreeSet::new(),
        "{:#?}",
        sentences(&checked)
    );
    assert_eq!(find(&checked, "units-expired").severity, Severity::Info);
    assert_eq!(find(&checked, "entries-expired").severity, Severity::Info);
}

#[test]
fn records_that_fail_are_found_wherever_they_are() {
    for (name, id) in [
        ("clean-crc-first-file", "record-crc"), // recovery does not read that file
        ("crash-torn-tail-body", "record-crc"),
        ("clean-bad-magic-mid", "record-magic"),
        ("clean-msglen-mismatch", "record-lengths"),
        ("crash-totalsize-negative", "record-size"),
        ("crash-bodylen-negative", "record-part"),
        ("clean-delay-property-not-number", "record-delay"),
        ("crash-blank-magic-mid", "log-blank"),
    ] {
        assert_eq!(
            find(&check_case(name), id).severity,
            Severity::Error,
            "{name}"
        );
    }
    // Only 5.x checks these fields.
    for (name, id) in [
        ("clean-inner-batch-no-number", "record-batch"),
        ("clean-prop-crc-asked", "record-crc-missing"),
    ] {
        let case = case_of("5.5.1", name);
        let checked = check(case.store(), &recovery_options(&case));
        assert_eq!(find(&checked, id).severity, Severity::Error, "{name}");
    }
    // In an incomplete copy, the file ends inside a record.
    let checked = check_modified(|store| file(store, LAST_LOG).truncate(1000));
    assert_found(&checked, "record-cut", LAST_LOG, 0, 1000);
    // The body begins at byte 88 of a record. The finding covers the entire record.
    let checked = check_modified(|store| file(store, LOG)[222 + 100] ^= 1);
    assert_found(&checked, "record-crc", LOG, 222, 661);
}

/// The queues refer to messages after the zeroed page, so the zeros are not the end of the log.
#[test]
fn zeros_in_the_middle_of_the_log_are_distinguished_from_its_end() {
    let checked = check_modified(|store| file(store, LOG)[222..883].fill(0));
    assert_found(&checked, "log-zeros", LOG, 222, 661);
    assert_found(&checked, "unit-orphan", QUEUE, 0, 20);
    assert_found(&checked, "entry-dangling", INDEX, ENTRY_1 as u64 + 20, 20);
}

#[test]
fn files_that_are_missing_or_of_another_length_are_found() {
    let checked = check_case("clean-middle-file-missing");
    let hole = find(&checked, "log-hole");
    assert_eq!(
        hole.place.as_ref().unwrap().file.as_str(),
        "commitlog/00000000000000016384"
    );
    let checked = check_modified(|store| file(store, LAST_LOG).truncate(9000));
    assert_found(&checked, "log-length", LAST_LOG, 0, 9000);
    let checked = check_modified(|store| {
        store
            .files
            .remove("consumequeue/TopicA/0/00000000000000000320");
    });
    assert_found(
        &checked,
        "queue-hole",
        "consumequeue/TopicA/0/00000000000000000640",
        0,
        0,
    );
    let checked = check_modified(|store| file(store, QUEUE).truncate(300));
    assert_found(&checked, "queue-length", QUEUE, 0, 300);
}

/// An earlier truncation left intact records after the log end, and no queue refers to them.
#[test]
fn stale_records_after_the_end_are_counted() {
    let with_stale = |store: &mut StoreFiles| {
        // Copy the last message to 200 bytes after the log end.
        let end = 5574;
        let log = file(store, LAST_LOG);
        let start = (0..end)
            .rev()
            .find(|at| log[at + 4..at + 8] == [0xda, 0xa3, 0x20, 0xa7])
            .unwrap();
        let mut record = log[start..end].to_vec();
        let at = end + 200;
        record[28..36].copy_from_slice(&(65_536 + at as i64).to_be_bytes());
        record[20..28].copy_from_slice(&999i64.to_be_bytes());
        log[at..at + record.len()].copy_from_slice(&record);
        (at as u64, record.len() as u64)
    };
    let mut place = (0, 0);
    let checked = check_modified(|store| place = with_stale(store));
    assert_found(&checked, "stale-records", LAST_LOG, place.0, place.1);
    assert_eq!(
        kinds(&checked),
        BTreeSet::new(),
        "the broker was stopped in order since"
    );
    let checked = check_modified(|store| {
        with_stale(store);
        store.files.insert("abort".to_owned(), Vec::new());
    });
    assert_eq!(kinds(&checked), BTreeSet::from(["stale-records"]));
    // Recovery would accept a stale record directly after the end.
    let checked = check_case("crash-stale-message-after-tail");
    assert_found(&checked, "stale-in-line", LAST_LOG, 5574, 222);
    // These bytes are not a record.
    let checked = check_modified(|store| file(store, LAST_LOG)[6000..6010].fill(7));
    assert_found(&checked, "bytes-behind-end", LAST_LOG, 6000, 10);
    let checked = check_modified(|store| file(store, LAST_LOG)[5574..5700].fill(7));
    assert_found(&checked, "log-rest", LAST_LOG, 5574, 126);
}

/// The checksum covers only the body.
#[test]
fn a_header_or_properties_that_no_checksum_covers_are_looked_at() {
    let checked = check_modified(|store| write(store, LOG, 222 + 28, &5i64.to_be_bytes()));
    assert_found(&checked, "physical-offset", LOG, 222 + 28, 8);
    let checked = check_modified(|store| write(store, LOG, 222 + 56, &0i64.to_be_bytes()));
    assert_found(&checked, "header-torn", LOG, 222 + 56, 8);
    let checked = check_modified(|store| file(store, LOG)[880..883].fill(0));
    assert_found(&checked, "properties-torn", LOG, 880, 3);
    let checked = check_modified(|_| {});
    let covered = find(&checked, "not-covered");
    assert_eq!(covered.severity, Severity::Info);
    let seen = checked.seen;
    assert!(seen.covered_bytes > 0 && seen.covered_bytes < seen.message_bytes);
}

#[test]
fn wrong_queue_entries_are_classified() {
    for (unit, id) in [
        ((883, 863, 2_598_919), "unit-duplicate"), // repeats the message of entry 1
        ((2046, 557, 2_598_919), "unit-misplaced"), // belongs to TopicB/0
        ((1800, 300, 0), "unit-orphan"),
        ((900, 100, 0), "unit-overlap"), // points inside the message of entry 1
        ((1 << 40, 300, 0), "unit-ahead"),
        ((1746, 0, 0), "unit-garbage"),
        ((-5, 300, 0), "unit-garbage"),
        ((0, 0, 0), "unit-empty"),
        ((0, i32::MAX, 0), "unit-filler"),
        ((1746, 301, 0), "unit-size"),
    ] {
        let checked = check_modified(|store| write_queue_entry(store, 2, unit));
        assert_found(&checked, id, QUEUE, 40, 20);
        assert_eq!(kinds(&checked), BTreeSet::from([id]), "{unit:?}");
    }
    let checked = check_modified(|store| write_queue_entry(store, 2, (1746, 300, 77)));
    assert_eq!(kinds(&checked), BTreeSet::from(["field-damaged"]));
    // Shift the later entries forward by one, as after a recovery that skipped a message.
    let checked = check_modified(|store| file(store, QUEUE).copy_within(60.., 40));
    assert_found(&checked, "unit-shifted", QUEUE, 40, 20);
    assert_found(&checked, "unit-duplicate", QUEUE, 14 * 20, 20);
    let checked = check_modified(|store| {
        write_queue_entry(store, 2, (3295, 665, 857_175));
        write_queue_entry(store, 3, (1746, 300, 0));
    });
    assert_found(&checked, "unit-shifted", QUEUE, 40, 20);
    assert_found(&checked, "unit-shifted", QUEUE, 60, 20);
}

#[test]
fn missing_queue_entries_are_classified_by_their_location() {
    let checked = check_case("clean-cq-first-file-deleted");
    assert_eq!(
        find(&checked, "queue-front-missing").severity,
        Severity::Warning
    );
    let checked = check_case("crash-cq-tail-zero-newest");
    let behind = find(&checked, "queue-behind");
    assert!(
        behind.depends_on.is_some(),
        "the start writes its units again: {behind:?}"
    );
    let checked = check_case("crash-cq-deleted-all-rescan");
    assert!(find(&checked, "queue-missing").decisive);
    let checked = check_case("clean-queueoffset-wrong");
    assert_eq!(
        find(&checked, "queue-offset-gap").severity,
        Severity::Warning
    );
    let checked = check_case("clean-queue-offset-repeated");
    assert_eq!(
        find(&checked, "queue-offset-back").severity,
        Severity::Warning
    );
}

#[test]
fn index_entries_and_chains_are_checked_against_the_log_and_each_other() {
    let entry = |number: usize| ENTRY_1 + (number - 1) * 20;
    let at = |number: usize| entry(number) as u64;
    for (place, bytes, id, found) in [
        (
            entry(2) + 4,
            400i64.to_be_bytes().to_vec(),
            "entry-dangling",
            (at(2), 20),
        ),
        (
            entry(2) + 4,
            (1i64 << 40).to_be_bytes().to_vec(),
            "entry-ahead",
            (at(2), 20),
        ),
        (
            entry(4),
            77i32.to_be_bytes().to_vec(),
            "entry-wrong-key",
            (at(4), 20),
        ),
        // Entry 4 belongs to a later message, and is made to point at the first one.
        (
            entry(4) + 4,
            0i64.to_be_bytes().to_vec(),
            "entry-out-of-order",
            (at(4), 20),
        ),
        (
            entry(4),
            (-77i32).to_be_bytes().to_vec(),
            "entry-garbage",
            (at(4), 20),
        ),
        (
            entry(4) + 16,
            90i32.to_be_bytes().to_vec(),
            "chain-loop",
            (at(4) + 16, 4),
        ),
        (
            entry(119) + 16,
            3i32.to_be_bytes().to_vec(),
            "chain-broken",
            (at(119) + 16, 4),
        ),
        (
            36,
            2_000_000i32.to_be_bytes().to_vec(),
            "index-header",
            (0, 40),
        ),
    ] {
        let checked = check_modified(|store| write(store, INDEX, place, &bytes));
        assert_found(&checked, id, INDEX, found.0, found.1);
    }
    let checked = check_modified(|store| file(store, INDEX)[40..440].fill(0));
    assert_eq!(find(&checked, "slot-wrong").severity, Severity::Error);
    // An entry that points at another message leaves its own message unindexed.
    let checked = check_modified(|store| write(store, INDEX, entry(2) + 4, &400i64.to_be_bytes()));
    assert_found(&checked, "entry-missing", LOG, 222, 661);
    let checked = check_case("clean-lag");
    assert!(find(&checked, "index-behind").decisive);
}

#[test]
fn an_empty_index_is_reported_but_is_not_damage() {
    assert_eq!(
        find(&check_case("clean-index-deleted"), "index-none").severity,
        Severity::Info
    );
    let checked = check_modified(|store| {
        let size = store.files[INDEX].len();
        store
            .files
            .insert("index/20231114221320003".to_owned(), vec![0; size]);
        store
            .files
            .insert("index/20231114221320004".to_owned(), Vec::new());
    });
    assert_eq!(find(&checked, "index-empty").severity, Severity::Info);
    assert_eq!(find(&checked, "zero-length").severity, Severity::Warning);
}

#[test]
fn messages_before_the_first_index_file_are_reported() {
    let checked = check_modified(|store| drop(store.files.remove(INDEX)));
    assert_eq!(find(&checked, "index-lost").severity, Severity::Warning);
}

/// A file begins before the previous one ends, so its records are duplicated or not at their stored
/// offsets.
#[test]
fn files_that_overlap_are_found() {
    let checked = check_modified(|store| {
        let log = store.files.remove(LAST_LOG).unwrap();
        let early = "commitlog/00000000000000065000".to_owned();
        store.files.insert(early, log);
    });
    assert_found(
        &checked,
        "log-overlap",
        "commitlog/00000000000000065000",
        0,
        0,
    );
}

/// 4.9 dispatched delayed messages before it loaded the delay levels, so their entries have a tag
/// hash instead of the delivery time.
#[test]
fn a_delivery_time_that_was_lost_is_reported() {
    const DELAYED: &str = "consumequeue/SCHEDULE_TOPIC_XXXX/1/00000000000000000000";
    let checked = check_modified(|store| write(store, DELAYED, 12, &2_598_919i64.to_be_bytes()));
    assert_found(&checked, "unit-deliver-time", DELAYED, 12, 8);
    assert_eq!(kinds(&checked), BTreeSet::from(["unit-deliver-time"]));
}

/// A queue can have a million garbage entries. The first thousand are classified, and the rest are
/// only counted.
#[test]
fn garbage_entries_beyond_a_limit_are_only_counted() {
    let checked = check_modified(|store| {
        for file in 4..80 {
            let path = format!("consumequeue/TopicA/0/{:020}", file * 320);
            store.files.insert(path, vec![0xff; 320]);
        }
    });
    // There are 80 files of 16 entries. 61 entries are valid, 1,000 are classified, and one finding
    // counts the rest.
    let counted = find(&checked, "units-not-told-apart");
    assert_eq!(counted.severity, Severity::Warning);
    assert!(counted.sentence.starts_with("219"), "{counted:?}");
    assert_eq!(
        checked
            .findings
            .iter()
            .filter(|found| found.id == counted.id)
            .count(),
        1
    );
}

#[test]
fn check_includes_the_findings_of_recovery() {
    let checked = check_modified(|store| write(store, LAST_LOG, 0, &(1i32 << 30).to_be_bytes()));
    assert_eq!(find(&checked, "heap").severity, Severity::Warning);
    let checked = check_modified(|store| file(store, INDEX).truncate(2000));
    find(&checked, "index-size");
    let checked = check_modified(|store| {
        store.files.insert("core.4711".to_owned(), vec![1]);
    });
    find(&checked, "file-unknown");
    let case = case("clean-shutdown");
    let mut asked = recovery_options(&case);
    for setting in ["brokerName", "enableLmq"] {
        asked.settings.insert(setting.to_owned(), "true".to_owned());
    }
    let checked = check(case.store(), &asked);
    assert_eq!(find(&checked, "setting-ignored").severity, Severity::Info);
    assert_eq!(
        find(&checked, "setting-not-followed").severity,
        Severity::Warning
    );
}

#[test]
fn check_reports_auxiliary_stores() {
    for (id, path, bytes) in auxiliary::sample_files() {
        let checked = check_modified(|store| {
            store.files.insert(path.to_owned(), bytes);
        });
        find(&checked, id);
    }
    let checked = check_modified(|store| {
        auxiliary::remove_queues(store);
        store
            .files
            .insert("consumequeue/CURRENT".to_owned(), vec![b'M']);
    });
    find(&checked, "beside-rocksdb-queues");
    let case = case("clean-shutdown");
    let mut asked = recovery_options(&case);
    let pool = ("transientStorePoolEnable".to_owned(), "true".to_owned());
    asked.settings.extend([pool]);
    find(&check(case.store(), &asked), "beside-pool");
    // The entry has the address of an extension entry that does not exist.
    let checked = check_modified(|store| write_queue_entry(store, 2, (1746, 300, i64::MIN + 40)));
    assert_found(&checked, "unit-no-extension", QUEUE, 52, 8);
}

/// A broker never indexes a rolled-back message. One that a queue and the index point at is a
/// filler from a repair.
#[test]
fn a_filler_for_a_destroyed_message_is_reported() {
    const SYS_FLAG: usize = 222 + 36;
    let rolled_back = (3i32 << 2).to_be_bytes();
    let checked = check_modified(|store| write(store, LOG, SYS_FLAG, &rolled_back));
    assert_eq!(find(&checked, "unit-stand-in").severity, Severity::Error);
    assert_eq!(find(&checked, "entry-stand-in").severity, Severity::Error);
    assert_eq!(checked.losses.map(|losses| losses.lost()), Some(1));
}

/// Recovery reads only part of a store, so of two flipped bytes it may meet only one.
#[test]
fn a_finding_names_the_recovery_step_that_it_affects() {
    let checked = check_case("crash-torn-tail-body");
    let depends_on = find(&checked, "record-crc").depends_on.clone().unwrap();
    assert_eq!(depends_on.rule, "check.body-crc");
    assert!(find(&checked, "record-crc").decisive);
    let never_read = check_case("clean-crc-first-file");
    assert_eq!(find(&never_read, "record-crc").depends_on, None);

    // Apply the same damage to the file where the scan begins, and to a file that recovery does not
    // open.
    for (id, at, bytes) in [
        ("record-crc", 100, vec![0xff]),
        ("record-magic", 4, vec![7, 7, 7, 7]),
        ("record-lengths", 0, 1100i32.to_be_bytes().to_vec()),
        ("record-size", 0, (-700i32).to_be_bytes().to_vec()),
        ("log-zeros", 0, vec![0; 8]),
    ] {
        let hung = |path: &str| {
            let checked = check_modified(|store| write(store, path, at, &bytes));
            let found = find(&checked, id);
            assert_eq!(found.decisive, found.depends_on.is_some());
            found.depends_on.is_some()
        };
        assert!(hung(LAST_LOG), "{id}: the scan ended there");
        assert!(!hung(LOG), "{id}: no start looked there");
    }
    // Recovery ignores an entry in the middle of a queue, but truncates one that points past the
    // log end.
    let checked = check_modified(|store| write_queue_entry(store, 2, (1800, 300, 0)));
    assert_eq!(find(&checked, "unit-orphan").depends_on, None);
    let last = "consumequeue/TopicA/0/00000000000000000960";
    let checked = check_modified(|store| {
        let mut ahead = (1i64 << 40).to_be_bytes().to_vec();
        ahead.extend(300i32.to_be_bytes());
        ahead.extend(0i64.to_be_bytes());
        write(store, last, 13 * 20, &ahead);
    });
    let cut = find(&checked, "unit-ahead").depends_on.clone();
    assert!(cut.is_some(), "{:#?}", sentences(&checked));
}

#[test]
fn a_long_list_ends_and_says_so() {
    let checked = check_case("clean-commitlog-empty");
    let listed = checked
        .findings
        .iter()
        .filter(|finding| finding.id == "unit-ahead")
        .count();
    assert_eq!(listed, 100);
    assert_eq!(find(&checked, "not-listed").severity, Severity::Error);
    let more: Vec<&str> = checked
        .findings
        .iter()
        .filter(|finding| finding.id == "not-listed")
        .map(|finding| finding.sentence.as_str())
        .collect();
    assert_eq!(more.len(), 2, "{more:?}");
    assert!(
        more.iter().any(|sentence| shows_with(
            sentence,
            "finding.not-listed",
            &facts! { more = 36i64, kind = "unit-ahead" }
        )),
        "{more:?}"
    );
}

/// For every case, `check` finishes, its findings are sorted, and their locations are inside their
/// files.
#[test]
fn every_case_is_checked_to_the_end() {
    let all = cases();
    let results = analysed::parallel_map(&all, |case| {
        let store = case.store();
        let sizes: std::collections::BTreeMap<String, u64> = store
            .files
            .iter()
            .map(|(path, bytes)| (path.clone(), bytes.len() as u64))
            .collect();
        let checked = check(store, &recovery_options(case));
        assert_eq!(checked.unread, None, "{}", case.label());
        for finding in &checked.findings {
            if let Some(place) = &finding.place
                && let Some(size) = sizes.get(place.file.as_str())
            {
                let end = place.offset + place.length;
                assert!(
                    end <= *size,
                    "{} {finding:?}: the file has {size}",
                    case.label()
                );
            }
        }
        let mut order: Vec<Severity> = checked
            .findings
            .iter()
            .map(|found| found.severity)
            .collect();
        assert!(order.is_sorted());
        order.dedup();
        order.len()
    });
    assert_eq!(results.len(), all.len());
}

/// Flips, zeroes and truncates at random. `check` must finish without a panic.
#[test]
fn random_damage_is_checked_to_the_end() {
    let case = case("clean-tiny");
    let clean = case.store();
    for seed in 0..400u64 {
        let mut store = clean.clone();
        let mut rng = fastrand::Rng::with_seed(seed);
        for _ in 0..=rng.usize(..4) {
            let path = store
                .files
                .keys()
                .nth(rng.usize(..store.files.len()))
                .cloned();
            let bytes = file(&mut store, &path.unwrap());
            let at = rng.usize(..bytes.len().max(1));
            let end = (at + 1 + rng.usize(..64)).min(bytes.len());
            match rng.usize(..4) {
                0 => bytes.truncate(at),
                1 => bytes[at.min(end)..end].fill(0),
                2 => bytes[at.min(end)..end].fill(0xff),
                _ => bytes
                    .iter_mut()
                    .skip(at)
                    .take(1)
                    .for_each(|byte| *byte ^= 1 << (seed % 8)),
            }
        }
        let checked = check(store, &recovery_options(&case));
        assert_eq!(checked.unread, None, "seed {seed}");
    }
}
