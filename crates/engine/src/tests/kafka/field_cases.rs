//! Reproduces publicly reported Kafka incidents on stores of the real broker, and checks what
//! storescope reports. `oracle.rs` verifies that these outcomes match the real broker.

use crate::tests::checks::check_without_plans;
use analysed::kafka::Recover;
use analysed::kafka::{Case, KafkaCase, RELEASES, cases};
use std::collections::BTreeSet;
use storescope_model::result::outcome::EndKind;
use storescope_model::{Outcome, Severity};

const MODERN: [&str; 3] = ["2.8.2", "3.9.2", "4.4.0"];
const SINCE_0_10: [&str; 4] = ["0.10.2.2", "2.8.2", "3.9.2", "4.4.0"];

struct RecoveredCase {
    case: &'static Case,
    outcome: Outcome,
    rules: BTreeSet<String>,
}

impl RecoveredCase {
    fn of(release: &str, name: &str) -> Self {
        let case = cases()
            .into_iter()
            .find(|case| case.release == release && case.name == name)
            .unwrap_or_else(|| panic!("no case {release}/{name}"));
        let outcome = case.recover();
        let rules = outcome
            .trace
            .steps
            .iter()
            .map(|step| step.rule.clone().into_owned())
            .collect();
        Self {
            case,
            outcome,
            rules,
        }
    }

    fn fired(&self, rule: &str) -> bool {
        self.rules.contains(rule)
    }

    fn starts(&self) -> bool {
        assert_eq!(
            self.outcome.end.kind == EndKind::Started,
            self.case.starts(),
            "{}",
            self.case.label()
        );
        self.case.starts()
    }

    fn truncated_bytes(&self) -> u64 {
        self.outcome.ledger.cut_readable.bytes + self.outcome.ledger.cut_unreadable.bytes
    }

    /// Returns how many segments the real broker scanned, over all partitions.
    fn scanned_segments(&self) -> usize {
        let partitions = self.case.golden["partitions"].as_array().unwrap();
        let walked = |list: &serde_json::Value| list.as_array().map_or(0, Vec::len);
        partitions
            .iter()
            .map(|partition| walked(&partition["recoveredSegments"]))
            .sum()
    }

    fn finds(&self, id: &str) -> bool {
        let checked = check_without_plans(
            &self.case.store(),
            &self.case.recovery_options(),
            &mut |_| {},
        )
        .unwrap();
        checked
            .findings
            .iter()
            .any(|finding| finding.id == id && finding.severity != Severity::Info)
    }
}

#[test]
fn a_torn_last_batch_is_truncated_without_a_checksum_error() {
    for release in RELEASES {
        let start = RecoveredCase::of(release, "torn-tail");
        assert!(start.starts() && start.fired("k.segment-cut"), "{release}");
        assert!(start.outcome.ledger.cut_unreadable.bytes > 0, "{release}");
        assert_eq!(start.outcome.ledger.cut_readable.bytes, 0, "{release}");
        assert!(!start.fired("k.check-crc32") && !start.fired("k.check-crc32c"));
    }
}

#[test]
fn trailing_zeros_lose_nothing_but_prevent_startup_after_a_clean_shutdown() {
    for release in RELEASES {
        let start = RecoveredCase::of(release, "zero-tail");
        assert!(start.starts(), "{release}");
        assert_eq!(start.outcome.ledger.cut_readable.bytes, 0, "{release}");
        let zeros = start.truncated_bytes() + start.outcome.ledger.unwritten.bytes;
        assert_eq!(zeros, 4096, "{release}");
        let clean = RecoveredCase::of(release, "clean-zero-tail");
        assert_eq!(clean.starts(), release == "0.8.2.2", "{release}");
    }
}

#[test]
fn one_flipped_byte_loses_all_later_records_although_they_are_intact() {
    for release in RELEASES {
        let start = RecoveredCase::of(release, "crc-flip-first");
        assert!(
            start.starts() && start.fired("k.log-truncated"),
            "{release}"
        );
        let readable = start.outcome.ledger.cut_readable;
        assert!(
            readable.messages.is_some_and(|count| count > 1),
            "{release}"
        );
    }
}

#[test]
fn corruption_below_the_recovery_point_is_not_checked() {
    for release in RELEASES {
        let start = RecoveredCase::of(release, "crc-flip-below-rp");
        assert!(start.starts(), "{release}");
        assert_eq!(start.truncated_bytes(), 0, "{release}");
        assert!(start.outcome.ledger.kept.bytes > 0);
        assert!(start.finds("k-checksum"), "{release}: the audit finds it");
    }
}

#[test]
fn recovery_point_zero_exposes_old_corruption_and_a_bad_file_prevents_startup() {
    for release in RELEASES {
        let start = RecoveredCase::of(release, "noflag-rp-zero-corrupt-first");
        assert!(start.starts() && start.truncated_bytes() > 0, "{release}");
        let unreadable = RecoveredCase::of(release, "rp-garbage");
        assert_eq!(unreadable.starts(), release == "0.10.2.2", "{release}");
    }
}

#[test]
fn only_old_versions_call_a_preallocated_index_corrupt_and_nothing_is_lost() {
    for release in RELEASES {
        let start = RecoveredCase::of(release, "crash-undamaged");
        assert!(start.starts(), "{release}");
        let called_corrupt = start.fired("k.index-corrupt");
        assert_eq!(called_corrupt, release == "0.10.2.2", "{release}");
        assert_eq!(start.outcome.ledger.cut_readable.bytes, 0, "{release}");
    }
}

#[test]
fn an_invalid_index_prevents_startup_only_in_0_8() {
    for release in RELEASES {
        let start = RecoveredCase::of(release, "clean-index-cut");
        assert_eq!(start.starts(), release != "0.8.2.2", "{release}");
        assert_eq!(start.fired("k.index-refused"), release == "0.8.2.2");
    }
}

#[test]
fn a_bad_index_of_an_old_segment_does_not_extend_the_scan_since_2_3() {
    for release in MODERN {
        let start = RecoveredCase::of(release, "index-garbage");
        let undamaged = RecoveredCase::of(release, "crash-undamaged");
        assert!(
            start.starts() && !start.fired("k.index-corrupt"),
            "{release}"
        );
        assert!(
            start.scanned_segments() <= undamaged.scanned_segments(),
            "{release}"
        );
    }
}

#[test]
fn an_interrupted_swap_is_scanned_by_2_8_and_renamed_since_3_0() {
    for release in MODERN {
        let renames = release != "2.8.2";
        let start = RecoveredCase::of(release, "swap-torn");
        assert_eq!(start.fired("k.swap-renamed"), renames, "{release}");
        assert_eq!(start.fired("k.swap-recovered"), !renames, "{release}");
        let invalid = RecoveredCase::of(release, "swap-and-cleaned");
        assert!(invalid.fired("k.swap-invalid"), "{release}");
        let leftover = RecoveredCase::of(release, "deleted-leftover");
        assert!(leftover.fired("k.file-deleted"), "{release}");
    }
}

#[test]
fn old_message_formats_have_their_own_checksum() {
    for release in ["0.8.2.2", "0.10.2.2"] {
        let start = RecoveredCase::of(release, "noflag-rp-zero-corrupt-first");
        assert!(start.fired("k.check-crc32"), "{release}");
        assert!(!start.fired("k.check-crc32c"), "{release}");
    }
}

#[test]
fn a_clean_shutdown_marker_keeps_torn_bytes_and_check_reports_them() {
    for release in MODERN {
        let start = RecoveredCase::of(release, "clean-torn-tail");
        assert!(start.starts() && start.fired("k.flag-present"), "{release}");
        assert_eq!(start.truncated_bytes(), 0, "{release}");
        let checked = check_without_plans(
            &start.case.store(),
            &start.case.recovery_options(),
            &mut |_| {},
        )
        .unwrap();
        assert!(checked.problem_count() > 0, "{release}");
    }
}

#[test]
fn a_malformed_epoch_file_stops_2_8_and_takes_the_directory_offline_since_3_2() {
    for release in MODERN {
        let start = RecoveredCase::of(release, "epochs-garbage");
        assert!(
            !start.starts() && start.fired("k.epochs-unreadable"),
            "{release}"
        );
        let result = if release == "2.8.2" {
            "exception"
        } else {
            "offline"
        };
        assert_eq!(start.case.golden["result"], result, "{release}");
        assert!(
            RecoveredCase::of(release, "epochs-missing").starts(),
            "{release}"
        );
    }
}

#[test]
fn a_corrupt_producer_snapshot_is_deleted_and_rebuilt_from_the_log() {
    for release in MODERN {
        let start = RecoveredCase::of(release, "snapshot-garbage");
        assert!(start.starts() && start.fired("k.snapshot-bad"), "{release}");
        assert!(start.fired("k.producers-replayed"), "{release}");
    }
}

#[test]
fn a_log_start_offset_after_the_log_end_deletes_every_segment() {
    for release in MODERN {
        for name in ["lso-beyond", "clean-lso-beyond"] {
            let start = RecoveredCase::of(release, name);
            assert!(
                start.starts() && start.fired("k.log-start-beyond"),
                "{release}"
            );
            assert!(start.truncated_bytes() > 0, "{release}");
        }
    }
}

#[test]
fn an_offset_too_far_from_its_base_splits_the_segment() {
    for release in MODERN {
        let start = RecoveredCase::of(release, "offset-overflow");
        assert!(
            start.starts() && start.fired("k.segment-split"),
            "{release}"
        );
    }
}

#[test]
fn compaction_gaps_and_an_index_built_later_are_not_damage() {
    for release in SINCE_0_10 {
        let start = RecoveredCase::of(release, "clean-shutdown");
        let has_compacted = start
            .case
            .files()
            .keys()
            .any(|path| path.starts_with("compact-0/"));
        let checked = check_without_plans(
            &start.case.store(),
            &start.case.recovery_options(),
            &mut |_| {},
        )
        .unwrap();
        assert!(has_compacted && checked.problem_count() == 0, "{release}");
    }
}

/// The log loader ignores the metadata log. KRaft nodes are tested in `cluster_image.rs`.
#[test]
fn the_metadata_log_of_a_zookeeper_broker_is_reported_but_not_analysed() {
    let start = RecoveredCase::of("3.9.2", "own-metadata-log");
    assert!(start.starts() && start.fired("k.metadata-log"));
    let outcome = &start.outcome;
    let told = outcome.limits().find(|told| told.id == "k-metadata-log");
    assert!(told.is_some() && !outcome.is_limited());
}

#[test]
fn only_the_transaction_index_is_still_checked_at_load() {
    for release in MODERN {
        let start = RecoveredCase::of(release, "own-txnindex-below");
        assert!(start.fired("k.txn-index-below"), "{release}");
        let garbage = RecoveredCase::of(release, "txnindex-garbage");
        assert!(!garbage.starts(), "{release}");
        assert!(garbage.fired("k.txn-index-version"), "{release}");
    }
}
