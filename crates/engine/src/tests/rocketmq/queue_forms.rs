//! Tests the findings and plans for queues with extension files or a copy in RocksDB. `oracle.rs`
//! compares their startups with the real broker.

use crate::tests::checks::{check, kinds};
use analysed::case::Case;
use analysed::plans::{best_and_plain, remedies};
use analysed::{recover, recovery_options, root, store_of};
use storescope_model::Outcome;
use storescope_model::result::outcome::Fate;

fn case(label: &str) -> Case {
    Case::open(&root().join("tests/cases/rocketmq/queue_forms").join(label))
}

fn recover_case(case: &Case) -> Outcome {
    recover(&store_of(case.store()), &recovery_options(case)).outcome
}

#[test]
fn check_reports_the_problems_that_recovery_leaves() {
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
        let checked = check(case.store(), &recovery_options(&case));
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
        let (best, plain) = best_and_plain(&store_of(case.store()), &recovery_options(&case));
        assert!(best.expect.starts && !plain.expect.starts, "{label}");
        assert!(remedies(&best).contains(&remedy), "{label}: {best:?}");
    }
}

#[test]
fn settings_are_inferred_from_extension_files() {
    let case = case("5.3.3/extension-034");
    let mut asked = recovery_options(&case);
    asked.settings.retain(|key, _| !key.ends_with("QueueExt"));
    let files = recover(&store_of(case.store()), &asked).outcome.files;
    assert_eq!(files, recover_case(&case).files);
    let mut extension = files.iter().filter(|file| file.role == "queueExtension");
    assert!(extension.any(|file| file.fate == Fate::Deleted));
}

/// A database next to queue files may be left over from another `storeType`. One that assigns the
/// offsets is not a copy.
#[test]
fn a_rocksdb_copy_is_simulated_only_if_the_settings_enable_it() {
    let case = case("5.5.1/double-write-115");
    assert!(!recover_case(&case).is_limited());
    let (mut unsaid, mut leading) = (recovery_options(&case), recovery_options(&case));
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

/// After a clean shutdown, 5.2 dispatches nothing again. Deleting only its database would make
/// every message unreachable.
#[test]
fn a_plan_counts_the_messages_that_rocksdb_would_lack() {
    let case = Case::open(&root().join("tests/cases/rocketmq/rocksdb_queues/5.2.0/rocksdb-7073"));
    let (best, _) = best_and_plain(&store_of(case.store()), &recovery_options(&case));
    assert_eq!(remedies(&best), ["queues-anew", "abort-there"]);
}
