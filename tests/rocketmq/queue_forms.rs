//! Queues with extension files, and with a copy in RocksDB: what is told of them, and what is to be done. That their starts are the real
//! broker's is seen in `oracle.rs`.

use crate::support::case::Case;
use crate::support::checks::{check, kinds};
use crate::support::plans::{best_and_plain, remedies};
use crate::support::{asked, recover, root, store_of};
use storescope::recovery::Outcome;
use storescope::recovery::outcome::Fate;

fn case(label: &str) -> Case {
    Case::open(&root().join("tests/cases/rocketmq-queue-forms").join(label))
}

fn start(case: &Case) -> Outcome {
    recover(&store_of(case.store()), &asked(case)).outcome
}

#[test]
fn what_the_start_leaves_amiss_is_told_by_a_check() {
    for (label, id) in [
        ("4.9.8/extension-002", "extension-short"),
        ("4.9.8/extension-008", "beside-extension"),
        ("4.9.8/extension-022", "file-stops-start"),
        ("5.3.3/double-write-202", "copy-given-up"),
        ("5.3.3/double-write-203", "copy-ahead"),
        ("5.4.0/double-write-168", "copy-lacks"),
        ("5.3.3/double-write-216", "rocksdb-table"),
        ("5.5.1/double-write-105", "copy-read"),
    ] {
        let case = case(label);
        let checked = check(case.store(), &asked(&case));
        let is_told = checked.findings.iter().any(|finding| finding.id == id);
        assert!(is_told, "{label}: no {id} in {:?}", kinds(&checked));
    }
}

#[test]
fn each_refusal_has_a_plan_that_starts() {
    for (label, remedy) in [
        ("4.9.8/extension-022", "extension-anew"),
        ("5.5.1/double-write-105", "copy-unread"),
        ("5.5.1/double-write-106", "copy-unread"),
        ("5.5.1/double-write-109", "copy-off"),
    ] {
        let case = case(label);
        let (best, plain) = best_and_plain(&store_of(case.store()), &asked(&case));
        assert!(best.expect.starts && !plain.expect.starts, "{label}");
        assert!(remedies(&best).contains(&remedy), "{label}: {best:?}");
    }
}

#[test]
fn extension_files_tell_their_own_settings() {
    let case = case("5.3.3/extension-034");
    let mut asked = asked(&case);
    asked.settings.retain(|key, _| !key.ends_with("QueueExt"));
    let files = recover(&store_of(case.store()), &asked).outcome.files;
    assert_eq!(files, start(&case).files);
    let mut extension = files.iter().filter(|file| file.role == "queueExtension");
    assert!(extension.any(|file| file.fate == Fate::Deleted));
}

/// A database beside files of units may be left from another `storeType`; and one that gives the offsets is no copy.
#[test]
fn a_copy_is_followed_only_where_settings_say_that_it_is_one() {
    let case = case("5.5.1/double-write-115");
    assert!(!start(&case).is_limited());
    let (mut unsaid, mut leading) = (asked(&case), asked(&case));
    unsaid.settings.remove("rocksdbCQDoubleWriteEnable");
    let assigns = "combineAssignOffsetCQType".to_owned();
    leading
        .settings
        .insert(assigns, "defaultRocksDB".to_owned());
    for asked in [unsaid, leading] {
        assert!(
            recover(&store_of(case.store()), &asked)
                .outcome
                .is_limited()
        );
    }
}

/// After a clean stop 5.2 queues nothing again: without its database alone, no message would be reached.
#[test]
fn a_plan_counts_the_messages_that_rocksdb_would_lack() {
    let case = Case::open(&root().join("tests/cases/rocketmq-rocksdb/5.2.0/rocksdb-7073"));
    let (best, _) = best_and_plain(&store_of(case.store()), &asked(&case));
    assert_eq!(remedies(&best), ["queues-anew", "abort-there"]);
}
