//! Tests the repair plans for Kafka log directories.

use crate::input;
use crate::operations;
use analysed::kafka::{Case, KafkaCase, case, representative_cases};
use analysed::plans::{best_and_plain, plans_of, remedies, steps};
use analysed::{losses, parallel_map};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit;

/// A set of records, each identified by topic, partition and offset.
type Records = BTreeSet<(String, i32, i64)>;

/// Damages one segment of a directory that was copied from a running broker. Its recovery points
/// are 0, so recovery checks every batch.
fn with_damage(damage: impl Fn(&mut Vec<u8>)) -> (Store, RecoveryOptions, StorePath, Vec<u8>) {
    let case = case("3.9.2", "crash-rp-zero");
    let mut store = case.store();
    let path = StorePath::new("mix-0/00000000000000000000.log");
    let written = case.files()[path.as_str()].clone();
    let mut damaged = written.clone();
    damage(&mut damaged);
    store.insert(path.clone(), Rc::new(damaged));
    (store, case.recovery_options(), path, written)
}

#[test]
fn a_flipped_bit_is_turned_back_and_nothing_is_lost() {
    let (store, asked, path, written) = with_damage(|log| {
        let middle = log.len() / 2;
        log[middle] ^= 8;
    });
    let (best, plain) = best_and_plain(&store, &asked);
    assert!(plain.expect.lost() > Some(100), "{plain:?}");
    assert_eq!(remedies(&best), ["log-restored"]);
    assert_eq!(best.expect.lost(), Some(0));
    let mended = edit::apply(&store, &steps(&best)).unwrap();
    let mut bytes = vec![0; written.len()];
    mended
        .get(&path)
        .unwrap()
        .read_exact_at(0, &mut bytes)
        .unwrap();
    assert!(bytes == written, "the log is not what it was");
}

/// A forged clean shutdown would shorten the startup, but retention would then delete segments that
/// hold data.
#[test]
fn no_plan_skips_the_recovery() {
    let ways = |release, name| {
        let case = case(release, name);
        let plans = plans_of(&case.store(), &case.recovery_options());
        let ways = plans.iter().map(|plan| remedies(plan).join(" "));
        ways.collect::<Vec<String>>()
    };
    assert_eq!(ways("3.9.2", "crash-rp-zero"), [""]);
    assert_eq!(ways("3.9.2", "torn-header"), [""]);
    // This case has zeros after the last message.
    assert_eq!(ways("0.8.2.2", "zero-tail"), [""]);
}

/// The damage is a sector of zeros, as a disk returns for a lost sector.
#[test]
fn a_destroyed_batch_loses_only_its_own_records() {
    let (store, asked, ..) = with_damage(|log| {
        let middle = log.len() / 2;
        log[middle..middle + 40].fill(0);
    });
    let (best, plain) = best_and_plain(&store, &asked);
    assert_eq!(remedies(&best), ["log-mended"]);
    assert!(best.expect.lost() > Some(0), "{best:?}");
    assert!(best.expect.lost().unwrap() * 10 < plain.expect.lost().unwrap());
    assert_eq!(best.expect.decoder_failures(), 0);
}

/// The batch has a valid checksum, but its offsets overlap the next batch, so every recovery would
/// truncate the log there.
#[test]
fn a_batch_whose_offsets_overlap_the_next_is_shortened() {
    let case = case("2.8.2", "last-delta-crc-fixed");
    let (best, plain) = best_and_plain(&case.store(), &case.recovery_options());
    assert!(plain.expect.lost() > Some(100), "{plain:?}");
    assert_eq!(remedies(&best), ["log-restored"]);
    assert_eq!(
        (best.expect.lost(), best.expect.lost_by_crash),
        (Some(0), 0)
    );
}

#[test]
fn a_log_start_offset_after_the_end_does_not_delete_the_log() {
    let case = case("4.4.0", "lso-beyond");
    let (best, plain) = best_and_plain(&case.store(), &case.recovery_options());
    assert!(plain.expect.lost() > Some(100), "{plain:?}");
    assert_eq!(remedies(&best), ["log-start-right"]);
    assert_eq!(best.expect.lost(), Some(0));
}

#[test]
fn a_file_that_prevents_startup_is_repaired() {
    let case = case("4.4.0", "bad-index-name");
    let (best, plain) = best_and_plain(&case.store(), &case.recovery_options());
    assert!(!plain.expect.starts);
    assert_eq!((best.expect.starts, best.expect.lost()), (true, Some(0)));
}

/// 0.8 rebuilds the index, finds it unsorted and exits. The cause is in the log.
#[test]
fn an_invalid_rebuilt_index_is_repaired_in_the_log() {
    let case = case("0.8.2.2", "offset-below-base");
    let (best, plain) = best_and_plain(&case.store(), &case.recovery_options());
    assert!(!plain.expect.starts);
    assert_eq!(remedies(&best), ["log-restored"]);
    assert_eq!((best.expect.starts, best.expect.lost()), (true, Some(0)));
}

#[test]
fn a_lowered_message_limit_is_raised_for_a_version_that_truncates_at_it() {
    for release in ["0.8.2.2", "0.10.2.2"] {
        let case = case(release, "max-message-lowered");
        let (best, plain) = best_and_plain(&case.store(), &case.recovery_options());
        assert!(plain.expect.lost() > Some(0), "{release}");
        assert_eq!(remedies(&best), ["message-limit-raised"]);
        assert_eq!(best.expect.lost(), Some(0));
    }
}

#[test]
fn a_cleanly_shut_down_directory_needs_no_repair() {
    let case = case("4.4.0", "clean-shutdown");
    let plans = plans_of(&case.store(), &case.recovery_options());
    assert_eq!(plans.len(), 1);
    assert!(plans[0].is_unrepaired());
}

/// Returns the case's intact records that are lost if the broker starts on `started_on` instead.
fn intact_records_lost(case: &Case, started_on: &Store) -> Records {
    let (found, asked) = (case.store(), case.recovery_options());
    let started = operations::recover(started_on, &asked, false, &mut |_| {});
    let started = started.unwrap_or_else(|bad| panic!("{bad:?}"));
    let mut lost = Records::new();
    input::model_for(&found, &asked)
        .for_each_lost_message(
            &found,
            &started,
            &asked,
            &mut |loss| {
                if loss.fate.is_loss() && loss.readable {
                    lost.insert((
                        loss.topic.clone(),
                        loss.slot.queue_number(),
                        loss.slot.offset(),
                    ));
                }
            },
            &mut |_| {},
        )
        .unwrap();
    lost
}

/// Returns the store with empty logs, so that every record counts as lost.
fn emptied(store: &Store) -> Store {
    let mut empty = Store::new("empty");
    let logs = store.files().map(|(path, _)| path);
    for path in logs.filter(|path| path.name().ends_with(".log")) {
        empty.insert(path.clone(), Rc::new(Vec::new()));
    }
    empty
}

/// Returns how many intact records a plain startup loses, and how many of them the best plan does
/// not save. Records that a destroyed commit marker hides stay in the log, and count as saved.
fn unsaved(case: &Case) -> (usize, usize) {
    let store = case.store();
    let (best, plain) = best_and_plain(&store, &case.recovery_options());
    let plainly = match plain.expect.starts {
        true => intact_records_lost(case, &store),
        false => intact_records_lost(case, &emptied(&store)),
    };
    if !best.expect.starts {
        return (plainly.len(), plainly.len());
    }
    let still = intact_records_lost(case, &edit::apply(&store, &steps(&best)).unwrap());
    let hidden = best.expect.effects.map_or(0, |it| it.committed_hidden);
    let unsaved = plainly.intersection(&still).count();
    (plainly.len(), unsaved.saturating_sub(hidden as usize))
}

/// A compacted log has offset gaps, so a batch's offset cannot be inferred from its neighbours.
/// Each batch in turn gets a wrong offset.
#[test]
fn a_wrong_offset_in_a_compacted_log_invents_no_record_and_costs_none() {
    let case = case("3.9.2", "crash-undamaged");
    let (whole, asked) = (case.store(), case.recovery_options());
    let written = intact_records_lost(&case, &emptied(&whole));
    let path = StorePath::new("compact-0/00000000000000000051.log");
    let log = case.files()[path.as_str()].clone();
    let mut at = 0;
    while at < log.len() {
        let mut damaged = log.clone();
        damaged[at + 5] ^= 1;
        let mut store = whole.clone();
        store.insert(path.clone(), Rc::new(damaged));
        for loss in losses::lost_messages(&store, &asked) {
            let record = (loss.topic, loss.slot.queue_number(), loss.slot.offset());
            assert!(written.contains(&record), "at {at}: {record:?}");
        }
        let (best, _) = best_and_plain(&store, &asked);
        assert_eq!(best.expect.lost(), Some(0), "at {at}");
        let length = log[at + 8..at + 12].try_into().unwrap();
        at += 12 + u32::from_be_bytes(length) as usize;
    }
}

/// Uses the simulated recovery for every case. `tests/brokers/kafka/plans.py` does the same with
/// the real broker.
#[test]
fn the_best_plans_save_almost_all_intact_records_that_a_plain_startup_loses() {
    let mut cases = representative_cases();
    // These need a topic id from the cluster or a setting, which no edit of the files provides.
    let needs_the_cluster = [
        "topic-id-garbage",
        "topic-id-missing",
        "max-message-lowered",
    ];
    cases.retain(|case| !needs_the_cluster.contains(&case.name.as_str()));
    cases.retain(|case| case.label() != "kafka-4.4.0/fuzz-18");
    let counts = parallel_map(&cases, |case| unsaved(case));
    let mut by_release: BTreeMap<&str, (usize, usize)> = BTreeMap::new();
    for (case, (lost, unsaved)) in cases.iter().zip(counts) {
        let sum = by_release.entry(&case.release).or_default();
        *sum = (sum.0 + lost, sum.1 + unsaved);
        if unsaved > 0 {
            println!("{}: {unsaved} of {lost} not saved", case.label());
        }
    }
    println!("{by_release:?}");
    let sum = by_release.values();
    let (lost, unsaved) = sum.fold((0, 0), |sum, one| (sum.0 + one.0, sum.1 + one.1));
    assert!(lost > 35_000 && unsaved <= 357, "{unsaved} of {lost}");
}
