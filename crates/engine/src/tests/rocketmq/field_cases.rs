//! Reproduces publicly reported RocketMQ incidents, and checks what storescope reports for each
//! version. The stores have four log files of 8192 bytes, and 179 messages of 172 bytes in one
//! queue; see `FieldStores.java`. `oracle.rs` verifies that these outcomes match the real broker.

use crate::input;
use crate::tests::checks::check_without_plans;
use analysed::case::Case;
use analysed::{cases, recover, recovery_options, store_of};
use serde_json::Value;
use std::collections::BTreeSet;
use storescope_bytes::store::Store;
use storescope_model::Fact;
use storescope_model::broker::BrowseContext;
use storescope_model::contents::filter::{Filter, TextPattern};
use storescope_model::contents::rows::{KeyQuery, MessageRow, RecoveredLogState, ScanPosition};
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::result::outcome::{Amount, EndKind};
use storescope_model::{Outcome, Severity};

/// The offset of the commit log end.
const END: i64 = 31_112;
const MESSAGES: u64 = 179;
/// The length of the queue before startup.
const QUEUED: i64 = 56;

/// A case with its golden and its simulated outcome.
pub struct RecoveredCase {
    pub case: Case,
    pub store: Store,
    pub ours: Outcome,
}

/// Runs `hold` on the named case in every version that has it.
fn in_each_version(name: &str, hold: impl Fn(&str, &RecoveredCase)) {
    let named: Vec<Case> = cases()
        .into_iter()
        .filter(|case| case.name == name)
        .collect();
    assert!(named.len() >= 2, "{name}");
    for case in named {
        let release = case.release.clone();
        let store = store_of(case.store());
        let ours = recover(&store, &recovery_options(&case)).outcome;
        let is_started = ours.end.kind == EndKind::Started;
        assert_eq!(is_started, case.starts(), "{}", case.label());
        println!("{}", case.label());
        hold(&release, &RecoveredCase { case, store, ours });
    }
}

impl RecoveredCase {
    pub fn process_offset(&self) -> i64 {
        let broker = &self.case.golden["recovery"]["processOffset"];
        broker.as_i64().unwrap()
    }

    pub fn start_file(&self) -> &str {
        self.case.golden["recovery"]["startFile"].as_str().unwrap()
    }

    /// Returns a part of the real broker's final state. The golden omits parts that did not change
    /// after `load()`.
    pub fn ready(&self, part: &str) -> &Value {
        let (load, ready) = (
            &self.case.golden["afterLoad"],
            &self.case.golden["afterReput"],
        );
        match ready.as_str().or(ready[part].as_str()) {
            Some("same") => &load[part],
            _ => &ready[part],
        }
    }

    /// Returns the minimum and maximum offset of a queue in the real broker after startup.
    fn queue(&self, topic: &str) -> Option<(i64, i64)> {
        let mut queues = self.ready("consumeQueues").as_array()?.iter();
        let queue = queues.find(|queue| queue["topic"] == topic)?;
        let number = |name: &str| queue[name].as_i64();
        Some((number("minOffsetInQueue")?, number("maxOffsetInQueue")?))
    }

    fn queue_entries(&self) -> Vec<&Value> {
        let queues = self.ready("consumeQueues").as_array().unwrap().iter();
        let ours = queues.filter(|queue| queue["topic"] == "abc");
        ours.flat_map(|queue| queue["units"].as_array().unwrap())
            .collect()
    }

    pub fn index_entries(&self) -> usize {
        let files = self.ready("index").as_array().into_iter().flatten();
        files
            .map(|file| file["entries"].as_array().map_or(0, Vec::len))
            .sum()
    }

    fn truncated_messages(&self) -> (Option<u64>, Option<u64>) {
        let ledger = &self.ours.ledger;
        (ledger.cut_readable.messages, ledger.cut_unreadable.messages)
    }

    fn is_all_kept(&self) -> bool {
        let ledger = &self.ours.ledger;
        (ledger.cut_readable, ledger.cut_unreadable) == (Amount::new(0, 0), Amount::new(0, 0))
    }

    pub fn fired(&self, rule: &str) -> bool {
        let in_run = |(id, _): &(_, u64)| *id == *rule;
        let mut steps = self.ours.trace.steps.iter();
        steps.any(|step| step.rule == *rule || step.tally.iter().any(in_run))
    }

    fn has_hazard(&self, id: &str) -> bool {
        self.ours.findings.iter().any(|finding| finding.id == id)
    }

    /// Returns the ids of the warnings and errors of `check`.
    fn check_finding_ids(&self) -> BTreeSet<String> {
        let checked =
            check_without_plans(&self.store, &recovery_options(&self.case), &mut |_| {}).unwrap();
        let grave = checked.findings.into_iter();
        let grave = grave.filter(|finding| finding.severity != Severity::Info);
        grave.map(|finding| finding.id).collect()
    }
}

/// Returns the body's length. From 5.2 on, the properties have one more separator and the body is
/// shorter.
fn body_length(start: &RecoveredCase) -> i64 {
    let log = &start.case.store().files["commitlog/00000000000000000000"];
    i32::from_be_bytes(log[84..88].try_into().unwrap()).into()
}

#[test]
fn half_a_message_is_truncated_for_its_lengths_and_not_for_its_checksum() {
    in_each_version("rmq-01-half-message", |_, start| {
        assert_eq!(start.process_offset(), 30_940);
        assert_eq!(start.truncated_messages(), (Some(0), Some(1)));
        assert!(start.fired("check.lengths-differ") && !start.fired("check.body-crc"));
        let mut step = start.ours.trace.steps.iter();
        let step = step
            .rfind(|step| step.rule == "check.lengths-differ")
            .unwrap();
        let number = |name: &str| step.facts.get(name);
        // The sum excludes the properties, whose length reads as 0.
        let sum = Fact::Int(91 + body_length(start) + 3);
        assert_eq!(
            (number("total"), number("sum")),
            (Some(&Fact::Int(172)), Some(&sum))
        );
        assert_eq!(start.queue("abc"), Some((0, 178)), "178 is given again");
    });
}

#[test]
fn properties_that_were_never_written_are_accepted_unless_their_checksum_is_asked_for() {
    in_each_version("rmq-02-properties-zero", |_, start| {
        assert_eq!(start.process_offset(), END);
        assert!(start.is_all_kept());
        assert_eq!(start.queue_entries().last().unwrap()[2], 0, "no tag");
        assert!(start.check_finding_ids().contains("properties-torn"));
    });
    // The property checksum is enabled on a store that was written without it.
    in_each_version("rmq-02-properties-zero-verified", |_, start| {
        assert_eq!(start.process_offset(), 0);
        assert_eq!(start.truncated_messages().0, Some(MESSAGES));
        assert!(start.fired("check.property-crc-missing"));
    });
}

#[test]
fn one_flipped_byte_in_an_old_file_loses_all_later_messages() {
    in_each_version("rmq-04-old-body", |_, start| {
        assert_eq!(start.process_offset(), 11_632);
        assert_eq!(start.truncated_messages(), (Some(111), Some(1)));
        assert_eq!(start.queue("abc"), Some((0, 67)));
        let deleted = start.ours.files.iter();
        let deleted = deleted
            .filter(|file| file.path.as_str().starts_with("commitlog/") && file.after.is_none());
        assert_eq!(deleted.count(), 2);
    });
    in_each_version("rmq-04-old-body-unchecked", |_, start| {
        assert!(start.is_all_kept() && start.process_offset() == END);
    });
    in_each_version("rmq-04-old-body-below-start", |release, start| {
        assert!(start.is_all_kept() && start.process_offset() == END);
        let from = if release == "5.5.1" { "24576" } else { "16384" };
        assert!(start.start_file().ends_with(from), "{}", start.start_file());
        assert!(
            start.check_finding_ids().contains("record-crc"),
            "the bad one stays"
        );
    });
    in_each_version("rmq-04-old-body-clean", |release, start| {
        assert_eq!(start.process_offset(), 11_632);
        let max = match release {
            "4.9.3" => 67,
            "5.1.4" => 56,
            _ => 66,
        };
        assert_eq!(start.queue("abc"), Some((0, max)));
    });
}

#[test]
fn a_file_of_the_wrong_length_prevents_startup_before_anything_is_read() {
    for name in ["rmq-06-short-file", "rmq-06-other-size"] {
        in_each_version(name, |_, start| {
            assert_eq!(start.ours.end.kind, EndKind::Refused);
            assert!(start.fired("load.log-length"));
            assert!(start.is_all_kept());
        });
    }
}

#[test]
fn a_zero_checkpoint_causes_a_full_scan_and_5_5_uses_only_the_queue_time() {
    in_each_version("rmq-07-checkpoint-zero", |_, start| {
        assert!(start.start_file().ends_with("00000000"));
        assert_eq!(start.ours.ledger.kept.messages, Some(MESSAGES));
        assert_eq!(start.queue_entries().len(), 179, "56 were there already");
    });
    in_each_version("rmq-07-physic-zero", |release, start| {
        let (from, read) = match release {
            "5.5.1" => ("24576", 38),
            _ => ("00000", 179),
        };
        assert!(start.start_file().ends_with(from), "{}", start.start_file());
        assert_eq!(start.ours.ledger.kept.messages, Some(read));
        assert_eq!(start.has_hazard("hazard-misplaced"), release == "5.5.1");
    });
}

#[test]
fn a_lagging_checkpoint_leaves_a_gap_in_the_queue() {
    in_each_version("rmq-09-checkpoint-behind", |release, start| {
        let dispatched = if release == "5.5.1" { 38 } else { 85 };
        assert_eq!(start.ours.ledger.kept.messages, Some(dispatched));
        let max = QUEUED + dispatched as i64;
        assert_eq!(start.queue("abc"), Some((0, max)));
        assert!(start.has_hazard("hazard-misplaced") && start.has_hazard("hazard-offset-again"));
    });
}

#[test]
fn lost_queues_are_rebuilt_after_a_crash_and_in_5_1_never_after_a_clean_shutdown() {
    in_each_version("rmq-11-queues-lost-crash", |_, start| {
        assert_eq!(start.queue("abc"), Some((0, 179)));
    });
    in_each_version("rmq-11-queues-lost-clean", |release, start| {
        let rebuilt = (release != "5.1.4").then_some((0, 179));
        assert_eq!(start.queue("abc"), rebuilt);
        assert_eq!(start.has_hazard("hazard-lag-stays"), rebuilt.is_none());
    });
    // Retention deleted the first 47 messages. Seven blank entries precede the first real one, and
    // are not messages.
    in_each_version("rmq-11-queues-lost-front-gone", |_, start| {
        assert_eq!(start.queue("abc"), Some((47, 179)));
        let fillers = start.queue_entries().into_iter();
        let fillers = fillers.filter(|unit| unit[1] == i64::from(i32::MAX));
        assert_eq!(fillers.count(), 7);
        assert!(start.fired("dispatch.front-filled"));
        assert_eq!(start.ours.counts.queue_entries_rebuilt, 132);
    });
}

#[test]
fn bytes_after_a_blank_are_padding() {
    in_each_version("rmq-13-stale-behind-blank", |_, start| {
        assert_eq!(start.ours.ledger.kept.messages, Some(MESSAGES));
        let lagging = ["index-behind", "queue-behind"].map(str::to_owned);
        assert_eq!(start.check_finding_ids(), BTreeSet::from(lagging));
    });
}

#[test]
fn without_abort_a_crash_counts_as_a_clean_shutdown() {
    in_each_version("rmq-14-abort-missing", |release, start| {
        assert_eq!(start.process_offset(), END);
        let max = match release {
            "4.9.3" => 179,
            "5.1.4" => 56,
            _ => 178,
        };
        assert_eq!(start.queue("abc"), Some((0, max)));
        assert_eq!(start.ours.ledger.unread.bytes, 8192, "never checked");
        let hazard = match release {
            "4.9.3" => None,
            "5.1.4" => Some("hazard-lag-stays"),
            _ => Some("hazard-left-out"),
        };
        for id in ["hazard-lag-stays", "hazard-left-out"] {
            assert_eq!(start.has_hazard(id), hazard == Some(id), "{id}");
        }
    });
    in_each_version("rmq-14-abort-extra", |_, start| {
        assert!(start.is_all_kept() && start.fired("load.abort-present"));
        assert_eq!(start.ours.ledger.kept.messages, Some(MESSAGES));
    });
}

#[test]
fn the_minimum_offset_does_not_advance_in_4_9_when_everything_has_expired() {
    in_each_version("rmq-16-expired", |release, start| {
        let min = if release == "4.9.3" { 0 } else { 250 };
        assert_eq!(start.queue("aaa"), Some((min, 250)));
        assert_eq!(start.has_hazard("hazard-min-offset"), release == "4.9.3");
    });
    // If only a part has expired, every version searches only the queue's first file.
    in_each_version("rmq-16-expired-100", |_, start| {
        assert_eq!(start.queue("ccc"), Some((0, 250)));
    });
}

#[test]
fn a_restart_recomputes_the_minimum_offset_and_hides_ten_valid_messages() {
    in_each_version("rmq-17-first-unit-cut", |_, start| {
        assert_eq!(start.process_offset(), 1_720);
        assert_eq!(start.queue("abc"), Some((0, 0)));
        assert_eq!(start.ours.ledger.kept.messages, Some(10));
        let refused = start.ours.findings.iter();
        let refused: u64 = refused
            .filter(|finding| finding.id == "hazard-refused")
            .filter_map(|finding| finding.hazard.as_ref()?.messages)
            .sum();
        assert_eq!(refused, 10);
        assert!(start.has_hazard("hazard-offset-again"));
    });
}

#[test]
fn an_oversized_record_is_detected_before_the_scan_lands_in_its_text() {
    in_each_version("rmq-19-magic-of-text", |_, start| {
        assert_eq!(start.process_offset(), 30_768);
        assert!(start.fired("check.lengths-differ"));
        assert_eq!(start.truncated_messages(), (Some(1), Some(1)));
    });
}

#[test]
fn a_negative_properties_length_truncates_169_messages() {
    in_each_version("rmq-20-negative-properties", |_, start| {
        assert_eq!(start.process_offset(), 1_720);
        assert_eq!(start.truncated_messages(), (Some(168), Some(1)));
    });
}

#[test]
fn after_a_crash_the_index_is_deleted_and_only_replayed_messages_are_indexed() {
    in_each_version("rmq-21-index-destroyed", |release, start| {
        let a_message = if release == "5.5.1" { 2 } else { 1 };
        assert_eq!(start.index_entries(), 38 * a_message, "{release}");
        assert!(start.fired("index.newer-than-checkpoint"));
        assert!(start.has_hazard("hazard-index-lost"));
        // The first message's key is found before startup, but not after it.
        let key = KeyQuery {
            topic: "abc".to_owned(),
            key: format!("7F0000010000{:020X}", 0),
            from_ms: 0,
            to_ms: i64::MAX,
            most: 64,
        };
        let known = RecoveredLogState::of(&start.ours);
        let look = |image| {
            input::model_for(&start.store, &recovery_options(&start.case))
                .query_by_key(
                    BrowseContext::of(&start.store, &recovery_options(&start.case), &known),
                    &key,
                    image,
                )
                .unwrap()
        };
        assert!(
            look(StoreSnapshotPoint::Before)
                .found
                .iter()
                .any(|found| found.log_offset == 0)
        );
    });
}

#[test]
fn a_chain_that_loops_is_reported() {
    in_each_version("rmq-22-index-loop", |_, start| {
        let found = start.check_finding_ids();
        assert!(
            found.contains("chain-loop") && found.contains("slot-wrong"),
            "{found:?}"
        );
    });
}

#[test]
fn index_files_of_zeros_are_accepted() {
    in_each_version("rmq-23-index-files-empty", |_, start| {
        let counted = start.ours.trace.steps.iter();
        let counted = counted.filter(|step| step.rule == "index.count-from-one");
        assert_eq!(counted.count(), 3);
        let checked =
            check_without_plans(&start.store, &recovery_options(&start.case), &mut |_| {}).unwrap();
        let empty = checked
            .findings
            .iter()
            .filter(|finding| finding.id == "index-empty");
        assert_eq!(empty.count(), 3);
    });
}

#[test]
fn zeroed_delay_offsets_prevent_startup_only_if_the_backup_is_zeroed_too() {
    in_each_version("rmq-25-config-nul", |_, start| {
        assert!(start.fired("load.delay-offsets-backup"));
    });
    in_each_version("rmq-25-config-nul-both", |_, start| {
        assert_eq!(start.ours.end.kind, EndKind::Refused);
    });
    for name in [
        "rmq-25-config-nul-no-bak",
        "rmq-25-config-empty-both",
        "rmq-25-config-trailing",
    ] {
        in_each_version(name, |_, start| assert!(start.case.starts()));
    }
}

#[test]
fn a_committed_offset_does_not_affect_recovery() {
    in_each_version("rmq-26-consumer-above-queue", |_, start| {
        assert_eq!(start.queue("abc"), Some((0, 179)));
        assert!(start.is_all_kept());
    });
}

#[test]
fn without_a_log_all_queues_are_deleted() {
    in_each_version("rmq-27-log-gone", |_, start| {
        assert!(start.case.starts() && start.fired("log.no-files"));
        assert!(start.queue_entries().is_empty());
        assert!(start.has_hazard("hazard-queues-destroyed"));
    });
}

#[test]
fn an_exactly_full_queue_file_is_harmless() {
    in_each_version("rmq-28-queue-full", |_, start| {
        assert_eq!(start.queue("abc"), Some((0, 179)));
        assert!(
            !start
                .ours
                .hazards()
                .any(|hazard| hazard.id != "hazard-index-lost")
        );
    });
}

#[test]
fn messages_that_were_only_in_the_transient_pool_are_zeros_in_the_file() {
    in_each_version("rmq-29-pool-lost", |_, start| {
        assert_eq!(start.process_offset(), END - 8 * 172);
        assert_eq!(start.queue("abc"), Some((0, 171)));
        assert!(
            start.check_finding_ids().contains("unit-orphan"),
            "units of what is not there"
        );
    });
}

#[test]
fn a_gap_in_the_queue_offsets_shifts_later_entries_by_one() {
    in_each_version("rmq-30-queue-offset-hole", |_, start| {
        assert!(start.check_finding_ids().contains("queue-offset-gap"));
        let misplaced = start.ours.findings.iter();
        let misplaced: Option<u64> = misplaced
            .filter(|finding| finding.id == "hazard-misplaced")
            .map(|finding| finding.hazard.as_ref()?.messages)
            .sum();
        assert_eq!(misplaced, Some(79));
    });
}

#[test]
fn the_confirm_offset_becomes_the_offset_of_the_last_valid_message() {
    in_each_version("rmq-31-confirm-beyond", |_, start| {
        let confirm = &start.case.golden["afterLoad"]["checkpoint"]["confirmPhyOffset"];
        assert_eq!(confirm.as_i64(), Some(30_768));
        assert_eq!(start.process_offset(), 30_940);
        assert!(start.fired("mark.confirm-offset"));
    });
}

/// The transaction check's committed offset is in a separate file, and the half messages that it
/// reads again are in the log.
#[test]
fn half_messages_after_the_committed_offset_can_be_read_again() {
    in_each_version("rmq-33-half-messages", |_, start| {
        assert_eq!(start.queue("RMQ_SYS_TRANS_HALF_TOPIC"), Some((0, 10)));
        assert_eq!(start.queue("RMQ_SYS_TRANS_OP_HALF_TOPIC"), Some((0, 4)));
        assert!(start.is_all_kept());
        let again = Filter {
            topic: Some(TextPattern::new("RMQ_SYS_TRANS_HALF_TOPIC")),
            queue_offset: Some(2..=i64::MAX),
            ..Filter::default()
        };
        let known = RecoveredLogState::of(&start.ours);
        let mut found = 0;
        let mut count = |_, _, _: &MessageRow| {
            found += 1;
            true
        };
        let asked = recovery_options(&start.case);
        input::model_for(&start.store, &asked)
            .search_messages(
                BrowseContext::of(&start.store, &asked, &known),
                &again,
                ScanPosition::default(),
                u64::MAX,
                &mut count,
            )
            .unwrap();
        assert_eq!(found, 8);
    });
}

/// From 5.2.0 to 5.3.1 a checksum of 0 counts as none, and the log ends before the message.
#[test]
fn a_property_checksum_of_0_is_accepted_from_5_3_2_on() {
    in_each_version("rmq-34-crc-zero", |release, start| {
        let stops = release == "5.3.1";
        assert_eq!(start.fired("check.property-crc-zero"), stops, "{release}");
        assert_eq!(start.process_offset() > 70_000, !stops, "{release}");
        assert!(start.is_all_kept() != stops && !start.fired("check.property-crc"));
    });
}
