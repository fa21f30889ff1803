//! Tests the repair plans for typical RocketMQ incidents. The harness in `tests/brokers/rocketmq`
//! checks their predictions against the real broker.

use crate::operations;
use crate::tests::checks::check_without_plans;
use analysed::case::Case;
use analysed::damage::with_uncorrectable_bodies;
use analysed::plans::{self, plans_of, remedies, steps};
use analysed::texts::shows;
use analysed::{case, case_of, recovery_options, store_of};
use std::collections::BTreeSet;
use storescope_bytes::store::StorePath;
use storescope_language::Language;
use storescope_model::Severity;
use storescope_model::edit::{self, Edit};
use storescope_model::result::plan::{NEVER_READY, Plan};
use storescope_view::results::plans as words;

fn best_and_plain(case: &Case) -> (Plan, Plan) {
    plans::best_and_plain(&store_of(case.store()), &recovery_options(case))
}

/// A bit is flipped in the first file, where the scan begins, so recovery would truncate the rest
/// of the log.
#[test]
fn one_flipped_bit_is_corrected_and_nothing_is_lost() {
    let (best, plain) = best_and_plain(&case("crash-crc-first-file-rescan"));
    assert!(plain.expect.lost() > Some(100), "{plain:?}");
    assert_eq!(remedies(&best), ["commit-log-restored"]);
    assert_eq!(best.expect.lost(), Some(0));
    assert!(matches!(&steps(&best)[..], [Edit::Write { bytes, .. }] if bytes.0.len() == 1));
}

/// One byte of a length is wrong, and the other fields determine its value.
#[test]
fn a_damaged_length_is_worked_out_and_nothing_is_lost() {
    let (best, plain) = best_and_plain(&case("crash-topiclen-negative"));
    assert!(plain.expect.lost() > Some(1), "{plain:?}");
    assert_eq!(best.expect.lost(), Some(0));
    assert!(matches!(&steps(&best)[..], [Edit::Write { bytes, .. }] if bytes.0.len() == 1));
}

/// A queue points at a corrupt record. The consumer's decoder fails there, and skips the rest of
/// the pulled messages.
#[test]
fn a_plan_reports_records_that_block_consumers() {
    let (best, plain) = best_and_plain(&case("crash-blank-magic-mid"));
    assert_eq!(
        (
            plain.expect.decoder_failures(),
            best.expect.decoder_failures()
        ),
        (1, 0)
    );
    // The broker serves nothing from a missing file.
    let (_, plain) = best_and_plain(&case("clean-middle-file-missing"));
    assert_eq!(plain.expect.decoder_failures(), 0);
}

/// After a clean shutdown, no version rebuilds one lost queue while another queue is further ahead.
/// It does rebuild all of them together.
#[test]
fn a_deleted_queue_comes_back_when_all_queues_are_deleted() {
    let (best, plain) = best_and_plain(&case("clean-cq-deleted-one"));
    assert!(plain.expect.lost() > Some(0));
    assert_eq!(remedies(&best), ["queues-anew"]);
    assert_eq!(best.expect.lost(), Some(0));
}

/// Only the last log file is left, so the log cannot rebuild the queues that have no message in it.
#[test]
fn the_optional_rebuild_keeps_the_queues_that_retention_has_emptied() {
    let case = case("clean-shutdown");
    let (mut files, asked) = (case.store(), recovery_options(&case));
    let is_old_log = |path: &str| ("commitlog/".."commitlog/00000000000000065536").contains(&path);
    files.files.retain(|path, _| !is_old_log(path));
    let store = store_of(files);
    let started = operations::recover(&store, &asked, false, &mut |_| {}).unwrap();
    let repairs = crate::planner::plans::available_repairs(&store, &started, &asked).unwrap();
    let rebuild = repairs.last().unwrap();
    assert_eq!(rebuild.id, "queues-except-idle");
    let copy = edit::apply(&store, &rebuild.edits).unwrap();
    let has_queue = |name| copy.is_dir(&StorePath::new("consumequeue").join(name));
    assert!(has_queue("Order_topic/1") && !has_queue("Order_topic/0"));
}

/// From 5.4 on, recovery rebuilds queues from only the last ten log files. This store has fourteen.
#[test]
fn deleted_queues_of_a_long_log_are_rebuilt_completely() {
    let (best, plain) = best_and_plain(&case_of("5.5.1", "many-crash-cq-deleted-all-rescan"));
    assert!(plain.expect.lost() > Some(0));
    assert_eq!(remedies(&best), ["queues-whole"]);
    assert_eq!(best.expect.lost(), Some(0));
}

/// The first page of the log is zeroed. Rebuilt queues would begin with blank entries, and after
/// the next restart consumers would skip the entries after those. So the plan restores the original
/// entries.
#[test]
fn queues_whose_first_messages_are_destroyed_keep_their_front() {
    let (best, plain) = best_and_plain(&case_of("5.5.1", "fuzz-2022"));
    assert_eq!(remedies(&best), ["bridge", "queues-whole"]);
    assert_eq!(
        (plain.expect.lost(), best.expect.lost()),
        (Some(14), Some(13))
    );
    assert_eq!(best.expect.decoder_failures(), 0);
}

/// With `forceVerifyPropCRC`, a checksum covers the entire record. One of its bits is flipped.
#[test]
fn a_wrong_property_checksum_is_repaired() {
    let (best, plain) = best_and_plain(&case_of("5.5.1", "propcrc-crash-header-flip"));
    assert!(plain.expect.lost() > Some(1));
    assert_eq!(best.expect.lost(), Some(0));
}

#[test]
fn a_log_file_of_the_wrong_length_does_not_end_a_store() {
    let (best, plain) = best_and_plain(&case("crash-last-file-half"));
    assert!(!plain.expect.starts);
    assert!(best.expect.starts);
    assert_eq!(best.expect.lost(), Some(0));
}

#[test]
fn a_cleanly_shut_down_store_needs_no_repair() {
    let case = case("clean-shutdown");
    let plans = plans_of(&store_of(case.store()), &recovery_options(&case));
    assert_eq!(plans.len(), 1);
    assert!(plans[0].is_unrepaired());
    assert_eq!(plans[0].expect.lost(), Some(0));
}

/// The copy contains only valid messages, so it loses nothing more. Its fillers still show what was
/// destroyed.
#[test]
fn a_repaired_copy_reports_its_filler_messages() {
    let case = case("clean-zero-page-mid");
    let (found, asked) = (store_of(case.store()), recovery_options(&case));
    let (best, _) = plans::best_and_plain(&found, &asked);
    assert_eq!(remedies(&best), ["bridge"]);
    let copy = edit::apply(&found, &steps(&best)).unwrap();
    let checked = check_without_plans(&copy, &asked, &mut |_| {}).unwrap();
    assert!(best.expect.lost() > Some(0));
    assert_eq!(checked.losses.map(|losses| losses.lost()), Some(0));
    let told: BTreeSet<&str> = checked
        .findings
        .iter()
        .filter(|finding| finding.severity == Severity::Error)
        .map(|finding| finding.id.as_str())
        .collect();
    assert_eq!(told, BTreeSet::from(["entry-stand-in"]));
}

/// The broker locates messages by the file's name, and each message contains its own offset.
#[test]
fn a_misnamed_log_file_is_renamed_from_its_messages() {
    let (best, plain) = best_and_plain(&case("clean-log-name-off-grid"));
    assert_eq!(plain.expect.lost(), Some(31));
    assert_eq!(remedies(&best), ["log-name-right"]);
    assert_eq!(best.expect.lost(), Some(0));
}

/// One byte is wrong, either in a number that recovery reads or in the topic, which then matches no
/// queue.
#[test]
fn a_wrong_byte_after_the_body_costs_no_message() {
    for (label, lost) in [
        ("5.1.4/clean-inner-batch-no-number", 2),
        ("4.9.3/clean-topic-with-slash", 1),
    ] {
        let (release, name) = label.split_once('/').unwrap();
        let (best, plain) = best_and_plain(&case_of(release, name));
        assert_eq!(plain.expect.lost(), Some(lost), "{label}");
        assert_eq!(remedies(&best), ["commit-log-restored"], "{label}");
        assert_eq!(best.expect.lost(), Some(0), "{label}");
    }
}

/// The message was never completely written: it lacks its properties and part of its topic.
#[test]
fn a_loss_that_no_plan_can_prevent_is_explained() {
    let (best, _) = best_and_plain(&case_of("5.3.3", "rmq-31-confirm-beyond"));
    assert!(best.is_unrepaired());
    assert_eq!((best.expect.lost(), best.expect.destroyed), (Some(1), 1));
    let why = words::describe_result(&best, &best.expect, Language::English);
    let says: Vec<String> = why.iter().map(ToString::to_string).collect();
    assert!(
        ["plan.why.destroyed", "plan.why.destroyed-all"]
            .iter()
            .any(|key| shows(&says.join(" "), key)),
        "{says:?}"
    );
}

/// Each cause of a failed startup has a repair after which nothing is lost.
#[test]
fn every_cause_of_a_failed_startup_has_a_repair() {
    for (label, remedy) in [
        ("4.9.3/clean-log-stray-short", "file-away"),
        ("4.9.3/crash-log-name-not-number", "file-away"),
        ("4.9.3/clean-log-folder", "folder-away"),
        ("4.9.3/crash-checkpoint-folder", "folder-away"),
        ("5.5.1/clean-index-folder", "folder-away"),
        ("4.9.3/clean-delay-levels-bad", "delay-levels"),
        ("4.9.3/rmq-06-other-size", "as-files-are"),
        ("5.3.3/clean-queue-offset-negative", "queue-offset-right"),
    ] {
        let (release, name) = label.split_once('/').unwrap();
        let (best, plain) = best_and_plain(&case_of(release, name));
        assert!(!plain.expect.starts, "{label}");
        assert_eq!(remedies(&best), [remedy], "{label}");
        assert_eq!(best.expect.lost(), Some(0), "{label}");
    }
}

/// A leftover file is between two log files. Padding it to full length would lose the messages
/// after it.
#[test]
fn a_file_that_begins_inside_another_is_moved_away() {
    let case = case_of("5.3.3", "clean-shutdown");
    let mut dropped = case.store();
    let stray = "commitlog/00000000000000016385";
    dropped.files.insert(stray.to_owned(), b"x".to_vec());
    let (best, plain) = plans::best_and_plain(&store_of(dropped), &recovery_options(&case));
    assert!(!plain.expect.starts);
    assert_eq!(remedies(&best), ["file-away"]);
    assert_eq!(best.expect.lost(), Some(0));
}

/// With this setting the real broker accepts new messages, but no consumer receives them.
#[test]
fn with_duplication_on_a_plain_startup_is_not_the_best_plan() {
    let (best, plain) = best_and_plain(&case_of("4.9.3", "settings-dup-crash-intact"));
    assert_eq!(plain.expect.lost(), Some(0));
    assert_eq!(plain.lacks.as_deref(), Some("duplication-off"));
    assert_eq!(remedies(&best), ["duplication-off"]);
    assert_eq!(best.lacks, None);
}

/// An intact message has a wrong queue field. Rebuilding the queues would put it into that queue,
/// and leave a gap in its own.
#[test]
fn a_message_that_names_a_wrong_queue_goes_back_to_its_own() {
    let (best, plain) = best_and_plain(&case_of("5.3.3", "fuzz-2009"));
    assert_eq!(plain.expect.lost(), Some(1));
    assert_eq!(remedies(&best), ["commit-log-restored", "queues-anew"]);
    assert_eq!(best.expect.lost(), Some(0));
}

/// The first log file is missing. For offset 0 the broker then serves the beginning of the next
/// file, which no client can decode.
#[test]
fn old_queues_lead_to_the_front_of_a_log_that_begins_later() {
    let case = case_of("5.3.3", "fuzz-2015");
    let plans = plans_of(&store_of(case.store()), &recovery_options(&case));
    let blocking = |ids: &[&str]| {
        let plan = plans.iter().find(|plan| remedies(plan) == ids);
        plan.map(|plan| plan.expect.decoder_failures())
    };
    // That plan loses as much and blocks a consumer, so it is not offered.
    assert_eq!(blocking(&["file-away"]), None);
    assert_eq!(
        blocking(&["file-away", "abort-away", "queues-anew"]),
        Some(0)
    );
}

/// A recovery skipped an earlier message, so all later queue entries are shifted by one, including
/// that of the repaired message.
#[test]
fn a_repaired_message_is_found_in_a_shifted_queue() {
    let case = case_of("5.3.3", "fuzz-2003");
    let (best, plain) = best_and_plain(&case);
    assert!(remedies(&best).contains(&"commit-log-restored"));
    assert_eq!(
        (plain.expect.lost(), best.expect.lost()),
        (Some(6), Some(0))
    );
}

/// Up to 4.9.3, a consumer beyond the end of its queue restarts from the beginning. In later
/// versions it waits at the end.
#[test]
fn a_plan_counts_what_consumers_get_a_second_time() {
    let twice = |release| {
        let (_, plain) = best_and_plain(&case_of(release, "crash-torn-tail-body"));
        plain.expect.delivered_twice
    };
    assert_eq!(twice("4.9.3"), Some(11));
    assert_eq!(twice("4.9.8"), Some(0));
    // Nothing is redelivered from the missing log file.
    let (_, plain) = best_and_plain(&case_of("4.9.3", "fuzz-2000"));
    assert_eq!(plain.expect.delivered_twice, Some(2));
}

/// After a clean shutdown, recovery does not read the damage. After the next crash it does, and
/// truncates the log there.
#[test]
fn a_startup_that_postpones_the_loss_to_the_next_crash_is_not_the_best_plan() {
    let case = case_of("5.5.1", "clean-crc-middle-file");
    let store = store_of(with_uncorrectable_bodies(case.store()));
    let (best, plain) = plans::best_and_plain(&store, &recovery_options(&case));
    assert_eq!(plain.expect.lost(), best.expect.lost());
    assert!(plain.expect.lost_by_crash > 10, "{plain:?}");
    assert_eq!(
        (remedies(&best), best.expect.lost_by_crash),
        (vec!["bridge"], 0)
    );
}

#[test]
fn a_faster_startup_without_loss_is_suggested() {
    let case = case_of("4.9.3", "crash-intact");
    let plans = plans_of(&store_of(case.store()), &recovery_options(&case));
    let [plain, shorter] = plans.as_slice() else {
        panic!("{plans:?}");
    };
    assert!(plain.is_unrepaired() && plain.expect.lost() == Some(0));
    assert_eq!(remedies(shorter), ["abort-away"]);
    assert_eq!(shorter.expect.lost(), Some(0));
    let says = words::describe_fastest_plan(&plans, Language::English)
        .unwrap()
        .to_string();
    assert!(says.contains("Delete abort"), "{says}");
    assert!(shorter.expect.bytes_read < plain.expect.bytes_read);
}

/// 4.9 hangs in the gap that a missing log file leaves, and serves no client.
#[test]
fn a_missing_log_file_is_created_so_that_startup_finishes() {
    let (best, plain) = best_and_plain(&case_of("4.9.3", "clean-middle-file-missing-queues-lost"));
    assert_eq!(plain.lacks.as_deref(), Some(NEVER_READY));
    assert!(best.lacks.is_none() && remedies(&best).contains(&"bridge"));
    assert!(best.expect.lost() < plain.expect.lost());
    assert_eq!(best.expect.decoder_failures(), 0);
}
