//! Documents surprising behaviour of RocketMQ's recovery, one test each. The figures come from the
//! real broker's goldens, which `oracle.rs` compares with the simulation.

use super::field_cases::RecoveredCase;
use crate::input;
use crate::tests::checks::check_without_plans;
use analysed::case::{self, Case};
use analysed::{recover, recovery_options, root, store_of};
use serde_json::Value;
use std::rc::Rc;
use storescope_bytes::store::StorePath;
use storescope_model::Fact;
use storescope_model::result::check_report::CheckReport;
use storescope_model::result::outcome::EndKind;

/// Recovers the case with a label such as `5.3.3/clean-lag`.
fn recover_labelled(label: &str) -> RecoveredCase {
    let case = Case::open(&case::cases_folder(root()).join(label));
    let store = store_of(case.store());
    let ours = recover(&store, &recovery_options(&case)).outcome;
    RecoveredCase { case, store, ours }
}

impl RecoveredCase {
    /// Returns every queue entry with its topic.
    fn units(&self) -> Vec<(&str, &Value)> {
        let queues = self.ready("consumeQueues").as_array().into_iter().flatten();
        queues
            .flat_map(|queue| {
                let units = queue["units"].as_array().into_iter().flatten();
                units.map(|unit| (queue["topic"].as_str().unwrap(), unit))
            })
            .collect()
    }

    fn truncated_bytes(&self) -> u64 {
        let ledger = &self.ours.ledger;
        ledger.cut_readable.bytes + ledger.cut_unreadable.bytes
    }

    fn check(&self) -> CheckReport {
        check_without_plans(&self.store, &recovery_options(&self.case), &mut |_| {}).unwrap()
    }

    fn finds(&self, id: &str) -> bool {
        self.check().findings.iter().any(|finding| finding.id == id)
    }
}

#[test]
fn the_first_lagging_message_is_never_queued_from_5_3_on() {
    let (clean, crash) = (
        recover_labelled("5.3.3/clean-lag"),
        recover_labelled("5.3.3/crash-lag"),
    );
    assert_eq!(clean.units().len() + 1, crash.units().len());
    assert!(clean.fired("scan.behind-queues-dispatched") && clean.fired("dispatch.out-of-order"));
    assert!(!crash.fired("dispatch.out-of-order"));
}

#[test]
fn a_lagging_queue_is_never_repaired_by_5_1_after_a_clean_shutdown() {
    let (lag, lost, whole) = (
        recover_labelled("5.1.4/clean-lag"),
        recover_labelled("5.1.4/clean-cq-deleted-all"),
        recover_labelled("5.1.4/clean-shutdown"),
    );
    for start in [&lag, &lost] {
        assert!(start.fired("reput.from-confirm-offset"));
        assert_eq!(start.ours.counts.queue_entries_rebuilt, 0);
    }
    assert!(lost.units().is_empty() && !whole.units().is_empty());
    assert!(
        recover_labelled("4.9.3/clean-lag")
            .ours
            .counts
            .queue_entries_rebuilt
            > 0
    );
}

#[test]
fn one_lost_queue_is_not_rebuilt_while_another_is_ahead() {
    let whole = recover_labelled("4.9.3/clean-shutdown");
    let clean = recover_labelled("4.9.3/clean-cq-deleted-one");
    assert!(clean.units().len() < whole.units().len());
    assert_eq!(clean.ours.counts.queue_entries_rebuilt, 0);
    // After a crash, the queue is rebuilt from the first scanned file on, and blank entries fill
    // its front.
    let crash = recover_labelled("4.9.3/crash-cq-deleted-one");
    assert!(crash.units().len() > clean.units().len() && crash.fired("dispatch.front-filled"));
}

#[test]
fn a_queue_entry_beyond_the_log_costs_a_good_message() {
    let (whole, huge) = (
        recover_labelled("4.9.3/crash-intact"),
        recover_labelled("4.9.3/crash-cq-unit-huge-offset"),
    );
    assert_eq!(huge.units().len() + 1, whole.units().len());
    assert!(huge.fired("dispatch.already-queued") && huge.fired("logic.unit-ahead"));
}

#[test]
fn after_a_clean_shutdown_each_version_scans_other_files() {
    let cut = |label| recover_labelled(label).truncated_bytes() > 0;
    assert!(cut("4.9.3/clean-crc-middle-file"), "one of the last three");
    assert!(!cut("4.9.3/clean-crc-first-file"), "nobody looks there");
    for label in ["5.3.3/clean-crc-middle-file", "5.5.1/clean-crc-middle-file"] {
        assert!(!cut(label), "{label}: only the file where the queues end");
        assert!(
            recover_labelled(label).finds("record-crc"),
            "{label}: the check does look"
        );
    }
}

#[test]
fn every_healthy_restart_truncates_the_queues_at_their_current_end() {
    let healthy = recover_labelled("4.9.3/clean-shutdown");
    assert!(healthy.fired("logic.ahead-of-log"));
    assert_eq!(
        (
            healthy.truncated_bytes(),
            healthy.ours.counts.queue_entries_cut
        ),
        (0, 0)
    );
}

#[test]
fn the_index_time_affects_the_first_scanned_file_only_if_configured() {
    let (plain, safe) = (
        recover_labelled("4.9.3/crash-checkpoint-between"),
        recover_labelled("4.9.3/crash-checkpoint-between-index-safe"),
    );
    assert!(safe.fired("start.index-time-counts") && !plain.fired("start.index-time-counts"));
    assert!(safe.start_file() < plain.start_file());
}

#[test]
fn version_5_5_chooses_the_first_scanned_file_by_offset_and_not_by_time() {
    for name in ["crash-checkpoint-ahead", "crash-checkpoint-old"] {
        let (by_time, by_offset) = (
            recover_labelled(&format!("5.3.3/{name}")),
            recover_labelled(&format!("5.5.1/{name}")),
        );
        assert!(by_offset.fired("start.offset-matched") && !by_time.fired("start.offset-matched"));
        assert_ne!(by_time.start_file(), by_offset.start_file(), "{name}");
    }
}

#[test]
fn version_5_5_goes_back_ten_files_at_most() {
    let many = recover_labelled("5.5.1/many-crash-cq-deleted-all-rescan");
    assert!(many.fired("start.file-limit"));
    assert_eq!(many.start_file(), "00000000000000040960");
    let mut before = 0;
    input::model_for(&many.store, &recovery_options(&many.case))
        .for_each_log_entry(
            &many.store,
            &recovery_options(&many.case),
            &mut |_, offset, _| {
                before += usize::from(offset < 40960);
            },
        )
        .unwrap();
    assert!(before > 0, "messages before the start file");
    let first = many
        .units()
        .iter()
        .filter_map(|(_, unit)| unit[0].as_i64())
        .min();
    assert!(
        first >= Some(40960) || many.fired("dispatch.front-filled"),
        "{first:?}"
    );
}

#[test]
fn a_new_index_file_moves_the_checkpoint() {
    let rebuilt = recover_labelled("4.9.3/crash-index-deleted");
    assert!(rebuilt.fired("index.new-file"));
    let moved = rebuilt
        .ours
        .marks
        .iter()
        .find(|(mark, _)| mark.0 == "indexMsgTimestamp")
        .map(|(_, moved)| moved);
    assert!(
        moved.is_some_and(|moved| moved.after > moved.before),
        "{moved:?}"
    );
}

#[test]
fn no_checksum_covers_header_and_properties() {
    for name in ["crash-torn-tail-props", "crash-header-flip"] {
        let damaged = recover_labelled(&format!("4.9.3/{name}"));
        assert_eq!(
            damaged.process_offset(),
            recover_labelled("4.9.3/crash-intact").process_offset()
        );
        assert_eq!(damaged.truncated_bytes(), 0, "{name}");
    }
    let covered = recover_labelled("5.3.3/propcrc-crash-torn-tail-props");
    assert!(covered.fired("check.property-crc") || covered.fired("check.property-crc-missing"));
    assert!(covered.truncated_bytes() > 0);
}

#[test]
fn a_stale_message_after_the_end_lengthens_the_log() {
    let (whole, stale) = (
        recover_labelled("4.9.3/crash-intact"),
        recover_labelled("4.9.3/crash-stale-message-after-tail"),
    );
    assert!(stale.process_offset() > whole.process_offset());
    assert!(
        recover_labelled("4.9.3/crash-phyoffset-wrong").index_entries() < whole.index_entries()
    );
    assert!(recover_labelled("5.5.1/crash-offset-field-other-file").fired("check.offset-field"));
}

#[test]
fn a_size_of_two_gigabytes_kills_the_broker_up_to_5_1() {
    for release in ["4.9.3", "4.9.8", "5.1.4"] {
        let huge = recover_labelled(&format!("{release}/crash-totalsize-maxint"));
        assert!(
            !huge.case.starts() && huge.ours.end.kind == EndKind::Refused,
            "{release}"
        );
        assert!(huge.fired("check.huge-size"), "{release}");
    }
    let later = recover_labelled("5.3.3/crash-totalsize-maxint");
    assert!(later.case.starts() && later.fired("check.size-beyond-file"));
}

#[test]
fn each_version_rejects_wrong_sizes_by_another_rule() {
    for (label, rule) in [
        ("4.9.3/crash-totalsize-negative", "check.negative-size"),
        (
            "5.5.1/crash-totalsize-negative",
            "check.negative-size-first",
        ),
        (
            "5.3.3/crash-totalsize-beyond-file",
            "check.size-beyond-file",
        ),
    ] {
        let wrong = recover_labelled(label);
        assert!(wrong.fired(rule), "{label}");
        assert!(wrong.truncated_bytes() > 0, "{label}");
    }
}

#[test]
fn a_blank_magic_in_mid_file_skips_the_rest_of_the_file() {
    let (whole, blank) = (
        recover_labelled("4.9.3/crash-intact"),
        recover_labelled("4.9.3/crash-blank-magic-mid"),
    );
    assert!(blank.fired("check.blank"));
    assert_eq!(
        blank.process_offset(),
        whole.process_offset(),
        "it goes on in the next file"
    );
    assert!(
        blank.index_entries() < whole.index_entries(),
        "the skipped messages are not indexed again"
    );
}

#[test]
fn the_checksum_warning_has_its_values_swapped() {
    let flipped = recover_labelled("4.9.3/crash-crc-last-file");
    let step = |rule: &str| {
        flipped
            .ours
            .trace
            .steps
            .iter()
            .find(move |step| step.rule == *rule)
            .unwrap()
    };
    let differs = step("check.body-crc");
    let value = |name: &str| differs.facts.get(name).and_then(Fact::as_number).unwrap();
    let line = differs
        .log
        .iter()
        .find(|line| line.text.contains("CRC check failed"))
        .unwrap();
    let words = format!(
        "bodyCRC={}, currentCRC={}",
        value("computed"),
        value("stored")
    );
    assert!(line.text.contains(&words), "{} has not {words}", line.text);
}

#[test]
fn the_offset_in_the_brokers_log_line_is_not_the_recovery_offset() {
    let torn = recover_labelled("4.9.3/crash-torn-tail-body");
    let mut line = torn.ours.trace.steps.iter().flat_map(|step| &step.log);
    let line = line
        .rfind(|line| line.text.contains("recover physics file end"))
        .unwrap();
    let digits = |text: &str| {
        text.chars()
            .take_while(char::is_ascii_digit)
            .collect::<String>()
    };
    let position: i64 = digits(line.text.split("pos=").nth(1).unwrap())
        .parse()
        .unwrap();
    let file: i64 = torn.start_file().parse().unwrap();
    assert!(position + file > 0 && position != torn.process_offset());
}

#[test]
fn a_queue_file_of_zeros_gets_a_phantom_entry_in_5_5() {
    let zeros = recover_labelled("5.5.1/clean-cq-tail-zero-5-all");
    assert!(zeros.fired("logic.first-unit-believed"));
    let phantom = |(_, unit): &&(&str, &Value)| **unit == serde_json::json!([0, 0, 0]);
    assert_eq!(zeros.units().iter().filter(phantom).count(), 6);
}

#[test]
fn delayed_messages_rebuilt_by_4_9_lose_their_delivery_time() {
    let times = |label| {
        let start = recover_labelled(label);
        let units = start.units();
        let delayed = units
            .iter()
            .filter(|(topic, _)| *topic == "SCHEDULE_TOPIC_XXXX");
        // The value is a time in milliseconds, not a tag hash.
        delayed
            .filter(|(_, unit)| unit[2].as_i64() > Some(1 << 40))
            .count()
    };
    assert!(times("4.9.3/crash-cq-deleted-all-rescan") < times("4.9.3/clean-shutdown"));
    assert_eq!(
        times("5.3.3/crash-cq-deleted-all-rescan"),
        times("5.3.3/clean-shutdown")
    );
    assert!(recover_labelled("5.3.3/crash-cq-deleted-all-rescan").fired("dispatch.deliver-time"));
}

#[test]
fn the_minimum_stays_0_after_retention_in_4_9() {
    let old = recover_labelled("4.9.3/clean-retention-first-deleted");
    assert!(old.fired("table.min-offset-not-found"));
    assert!(
        recover_labelled("5.3.3/clean-retention-first-deleted").fired("table.min-offset-by-halves")
    );
}

#[test]
fn the_broker_does_not_notice_a_duplicate_queue_entry() {
    let (whole, twice) = (
        recover_labelled("4.9.3/clean-shutdown"),
        recover_labelled("4.9.3/clean-cq-duplicate-unit"),
    );
    assert_eq!(twice.units().len(), whole.units().len() + 1);
    assert!(
        twice.finds("unit-duplicate"),
        "{:?}",
        twice.check().findings
    );
}

#[test]
fn a_plain_crash_loses_index_entries() {
    let crash = recover_labelled("4.9.3/crash-intact");
    let whole = recover_labelled("4.9.3/clean-shutdown").index_entries();
    assert!(crash.fired("index.newer-than-checkpoint"));
    let lost = usize::try_from(crash.ours.counts.index_entries_lost).unwrap();
    assert!(
        lost > 0 && crash.index_entries() + lost == whole,
        "{} + {lost}, {whole}",
        crash.index_entries()
    );
}

#[test]
fn the_last_message_is_indexed_twice_where_the_file_is_kept() {
    let kept = recover_labelled("4.9.3/crash-index-covered-by-checkpoint");
    assert!(kept.fired("index.kept") && kept.fired("index.already-indexed"));
    assert!(kept.index_entries() > recover_labelled("4.9.3/clean-shutdown").index_entries());
}

#[test]
fn version_5_5_indexes_tags_as_well() {
    let (before, now) = (
        recover_labelled("5.3.3/crash-intact"),
        recover_labelled("5.5.1/crash-intact"),
    );
    assert!(now.fired("index.tags") && !before.fired("index.tags"));
    assert!(now.index_entries() > before.index_entries());
}

#[test]
fn a_garbage_index_file_is_kept() {
    assert!(recover_labelled("4.9.3/clean-index-garbage").fired("index.kept"));
    let named = recover_labelled("4.9.3/clean-index-name-not-number");
    assert!(named.fired("index.name-ignored") && named.case.starts());
}

#[test]
fn a_hole_in_the_log_is_no_error() {
    for label in [
        "4.9.3/crash-middle-file-missing",
        "5.3.3/crash-middle-file-missing",
    ] {
        let hole = recover_labelled(label);
        assert!(
            hole.case.starts() && hole.ours.end.kind == EndKind::Started,
            "{label}"
        );
        assert!(hole.finds("log-hole"), "{label}");
    }
}

#[test]
fn an_empty_last_file_stops_4_9_and_is_deleted_by_5() {
    let old = recover_labelled("4.9.3/crash-last-file-empty");
    assert!(!old.case.starts() && old.fired("load.log-length"));
    let new = recover_labelled("5.3.3/crash-last-file-empty");
    assert!(new.case.starts() && new.fired("load.empty-last-file"));
}

#[test]
fn an_empty_log_folder_destroys_all_queues_and_keeps_the_index() {
    for name in ["clean-commitlog-empty", "crash-commitlog-empty"] {
        let empty = recover_labelled(&format!("4.9.3/{name}"));
        assert!(
            empty.fired("log.no-files") && empty.units().is_empty(),
            "{name}"
        );
        assert_eq!(empty.ready("commitLog")["minOffset"], -1, "{name}");
    }
    assert!(recover_labelled("4.9.3/clean-commitlog-empty").index_entries() > 0);
}

#[test]
fn version_5_backs_up_abort_and_only_abort_counts() {
    let clean = recover_labelled("5.3.3/clean-lag");
    assert!(clean.store.get(&StorePath::new("abort.bak")).is_some());
    assert!(clean.fired("load.abort-absent") && clean.fired("start.abort-backed-up"));
    assert!(!recover_labelled("4.9.3/clean-lag").fired("start.abort-backed-up"));
}

#[test]
fn a_crash_leaves_the_next_file_that_a_clean_shutdown_deletes() {
    let files = |label| {
        let start = recover_labelled(label);
        let paths = start
            .store
            .files()
            .map(|(path, _)| path.as_str().to_owned());
        paths.filter(|path| path.starts_with("commitlog/")).count()
    };
    assert_eq!(
        files("4.9.3/crash-intact"),
        files("4.9.3/clean-shutdown") + 1
    );
    assert!(
        recover_labelled("4.9.3/crash-intact")
            .ours
            .ledger
            .unwritten
            .bytes
            >= 16384
    );
}

#[test]
fn the_confirm_offset_is_where_the_last_good_message_begins() {
    let clean = recover_labelled("5.3.3/clean-shutdown");
    assert!(clean.fired("mark.confirm-offset"));
    let confirmed = clean.ready("commitLog")["confirmOffsetField"]
        .as_i64()
        .unwrap();
    assert!(0 < confirmed && confirmed < clean.process_offset());
    let mut marks = clean.ours.marks.iter();
    let ours = marks.find(|(mark, _)| mark.0 == "confirmOffset").unwrap().1;
    assert_eq!(ours.after, Some(confirmed));
}

#[test]
fn only_4_9_loads_the_delay_queues_as_part_of_the_store() {
    assert!(recover_labelled("4.9.3/clean-lag").fired("load.delay-queues"));
    assert!(!recover_labelled("5.3.3/clean-lag").fired("load.delay-queues"));
}

#[test]
fn new_index_files_are_named_after_the_current_time() {
    let made = recover_labelled("4.9.3/crash-index-deleted");
    let new = made
        .ours
        .files
        .iter()
        .filter(|file| file.path.as_str().starts_with("index/<new-"));
    assert!(new.count() > 0);
}

#[test]
fn version_5_5_opens_a_rocksdb_that_recovery_does_not_use() {
    let plain = recover_labelled("5.5.1/clean-lag");
    let mut store = plain.store.clone();
    for name in ["CURRENT", "IDENTITY", "LOCK", "000004.log"] {
        store.insert(
            StorePath::new("rocksdbstore").join(name),
            Rc::new(Vec::new()),
        );
    }
    let beside = recover(&store, &recovery_options(&plain.case)).outcome;
    assert_eq!(
        (beside.end, beside.ledger, beside.marks),
        (plain.ours.end, plain.ours.ledger, plain.ours.marks)
    );
}
