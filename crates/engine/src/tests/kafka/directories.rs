//! A log directory is recognised without a version, and no damage to it causes a panic.

use crate::input;
use crate::operations;
use crate::tests::checks::check_without_plans;
use analysed::kafka::Recover;
use analysed::kafka::{Case, KafkaCase, case, cases};
use analysed::{assert_none, parallel_map, store_of};
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::outcome::EndKind;

/// Whether the broker starts is predicted without a version or settings. The `own-` cases and 0.x
/// are left out, because they depend on versions and settings that the files do not reveal.
#[test]
fn a_directory_is_recognised_and_analysed_without_a_version_or_settings() {
    let mut cases = cases();
    cases.retain(|case| !case.name.starts_with("own-") && !case.release.starts_with("0."));
    let found = parallel_map(&cases, |case| {
        let opened = input::open(case.store());
        let started = |asked: &RecoveryOptions| {
            let recovered = operations::recover(&opened.store, asked, false, &mut |_| {});
            let outcome = recovered.unwrap_or_else(|bad| panic!("{bad:?}")).outcome;
            assert_eq!(outcome.broker.family, "Kafka");
            outcome.end.kind == EndKind::Started
        };
        if started(&RecoveryOptions::default()) == case.starts() {
            return None;
        }
        // If the files do not determine the version, the page must show that another candidate
        // behaves differently.
        let broker = input::model_for(&opened.store, &RecoveryOptions::default());
        let others = broker.releases_that_can_start(&opened.store).allowed;
        let told = others.into_iter().flatten().any(|number| {
            let release = Some(format!("kafka-{number}"));
            started(&RecoveryOptions {
                release,
                ..RecoveryOptions::default()
            }) == case.starts()
        });
        (!told).then(|| format!("starts: {}", case.starts()))
    });
    assert_none(cases.iter().map(|case| case.label()), found);
}

/// Returns the store with one file replaced. Other partitions are unaffected by a partition's file,
/// so they are left out, which is six times faster.
fn with_file(case: &Case, path: &str, bytes: Vec<u8>) -> Store {
    let mut unpacked = case.unpacked.clone();
    if let Some((partition, _)) = path.split_once('/') {
        let files = &mut unpacked.files;
        files.retain(|path, _| path.split_once('/').is_none_or(|(dir, _)| dir == partition));
        unpacked.dirs.retain(|dir| dir == partition);
    }
    unpacked.files.insert(path.to_owned(), bytes);
    store_of(unpacked)
}

/// Asserts that the byte totals add up and that the map can be replayed.
fn assert_consistent(store: &Store, asked: &RecoveryOptions) {
    let outcome = operations::recover(store, asked, true, &mut |_| {})
        .unwrap_or_else(|bad| panic!("{bad:?}"))
        .outcome;
    let ledger = &outcome.ledger;
    assert_eq!(analysed::sum_of_parts(ledger), ledger.total.bytes);
    outcome.map.at(&outcome.trace, u32::MAX);
    input::model_for(store, asked)
        .check_integrity(store, asked, &outcome, &mut |_| {})
        .unwrap_or_else(|bad| panic!("{bad:?}"));
    input::model_for(store, asked)
        .dump_log_as_json(store, asked, &mut |_| {})
        .unwrap();
}

#[test]
fn random_truncations_and_bit_flips_keep_the_byte_totals_consistent() {
    let case = case("3.9.2", "crash-rp-zero");
    let asked = case.recovery_options();
    let mut rng = fastrand::Rng::with_seed(1);
    let mut random = |below: usize| rng.usize(..below.max(1));
    let files: Vec<(&String, &Vec<u8>)> = case
        .files()
        .iter()
        .filter(|(_, bytes)| !bytes.is_empty())
        .collect();
    for trial in 0..600 {
        let (path, bytes) = files[random(files.len())];
        let mut bytes = bytes.clone();
        match trial % 4 {
            0 => bytes.truncate(random(bytes.len())),
            1 => {
                let at = random(bytes.len());
                bytes[at] ^= 1 << random(8);
            }
            2 => {
                let at = random(bytes.len());
                let end = bytes.len().min(at + random(64));
                bytes[at..end].fill(0);
            }
            _ => {
                let at = random(bytes.len());
                let end = bytes.len().min(at + 8);
                bytes[at..end].fill(0xff);
            }
        }
        assert_consistent(&with_file(&case, path, bytes), &asked);
    }
}

#[test]
fn a_small_segment_truncated_at_every_byte_ends_at_a_batch_boundary() {
    let case = case("4.4.0", "crash-rp-zero");
    let (path, bytes) = case
        .files()
        .iter()
        .filter(|(path, bytes)| path.ends_with(".log") && bytes.len() > 200)
        .min_by_key(|(_, bytes)| bytes.len())
        .unwrap();
    for cut in 0..bytes.len() {
        assert_consistent(
            &with_file(&case, path, bytes[..cut].to_vec()),
            &case.recovery_options(),
        );
    }
}

#[test]
fn an_unsupported_version_is_refused() {
    let case = case("2.8.2", "clean-shutdown");
    let asked = RecoveryOptions {
        release: Some("kafka-0.7.0".to_owned()),
        ..RecoveryOptions::default()
    };
    assert!(operations::recover(&case.store(), &asked, false, &mut |_| {}).is_err());
}

/// The clean shutdown marker makes recovery skip verification, but `check` reads everything.
#[test]
fn after_a_clean_shutdown_only_check_finds_a_flipped_bit() {
    for release in analysed::kafka::RELEASES {
        let case = case(release, "clean-corrupt-first");
        let outcome = case.recover();
        assert_eq!(outcome.end.kind, EndKind::Started);
        assert_eq!(outcome.ledger.cut_readable.bytes, 0);
        let checked =
            check_without_plans(&case.store(), &case.recovery_options(), &mut |_| {}).unwrap();
        assert!(
            checked
                .findings
                .iter()
                .any(|finding| finding.id == "k-checksum"),
            "{:?}",
            checked.findings
        );
    }
}

#[test]
fn a_directory_stopped_cleanly_has_no_finding_above_info() {
    for release in analysed::kafka::RELEASES {
        let case = case(release, "clean-shutdown");
        let checked =
            check_without_plans(&case.store(), &case.recovery_options(), &mut |_| {}).unwrap();
        assert_eq!(checked.problem_count(), 0, "{:?}", checked.findings);
        assert!(checked.seen.messages > 300, "{}", checked.seen.messages);
    }
}

/// A single partition directory is treated as a log directory with one partition.
#[test]
fn a_single_partition_directory_is_accepted() {
    let case = case("3.9.2", "crash-undamaged");
    let partition = StorePath::new("txn-0");
    let opened = input::open(case.store().rooted_at(&partition));
    let outcome = operations::recover(&opened.store, &case.recovery_options(), false, &mut |_| {})
        .unwrap_or_else(|bad| panic!("{bad:?}"))
        .outcome;
    assert_eq!(outcome.broker.family, "Kafka");
    assert!(outcome.marks.keys().any(|mark| mark.0 == "logEndOffset"));
}
