//! Plans for a log directory: what a person may do before a start so that fewer records are lost.

use crate::support::kafka::{Case, case, cases_of_each_time};
use crate::support::plans::{best_and_plain, plans_of, remedies, steps};
use crate::support::{losses, on_all};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope::broker::Asked;
use storescope::brokers;
use storescope::recovery::edit;
use storescope::store::{ReadAt, Store, StorePath};

/// Topic, partition, offset.
type Records = BTreeSet<(String, i32, i64)>;

/// A log directory that was copied while its broker ran, with recovery points of 0: the start looks at every batch. One segment's bytes are
/// changed.
fn with_damage(damage: impl Fn(&mut Vec<u8>)) -> (Store, Asked, StorePath, Vec<u8>) {
    let case = case("3.9.2", "crash-rp-zero");
    let mut store = case.store();
    let path = StorePath::new("mix-0/00000000000000000000.log");
    let written = case.files()[path.as_str()].clone();
    let mut damaged = written.clone();
    damage(&mut damaged);
    store.insert(path.clone(), Rc::new(damaged));
    (store, case.asked(), path, written)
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

/// A forged clean shutdown would shorten the startup, but retention would then delete segments that hold data.
#[test]
fn no_plan_skips_the_recovery() {
    let ways = |release, name| {
        let case = case(release, name);
        let plans = plans_of(&case.store(), &case.asked());
        let ways = plans.iter().map(|plan| remedies(plan).join(" "));
        ways.collect::<Vec<String>>()
    };
    assert_eq!(ways("3.9.2", "crash-rp-zero"), [""]);
    assert_eq!(ways("3.9.2", "torn-header"), [""]);
    // Zeros behind the last message.
    assert_eq!(ways("0.8.2.2", "zero-tail"), [""]);
}

/// A sector of zeros, as a disk gives it back that lost one.
#[test]
fn a_destroyed_batch_costs_its_own_records_and_not_all_behind_it() {
    let (store, asked, ..) = with_damage(|log| {
        let middle = log.len() / 2;
        log[middle..middle + 40].fill(0);
    });
    let (best, plain) = best_and_plain(&store, &asked);
    assert_eq!(remedies(&best), ["log-mended"]);
    assert!(best.expect.lost() > Some(0), "{best:?}");
    assert!(best.expect.lost().unwrap() * 10 < plain.expect.lost().unwrap());
    assert_eq!(best.expect.blocking(), 0);
}

/// Its checksum holds, and the batch behind it begins before it ends: each start that checks the log cuts it there.
#[test]
fn a_batch_that_reaches_over_the_next_one_ends_before_it() {
    let case = case("2.8.2", "last-delta-crc-fixed");
    let (best, plain) = best_and_plain(&case.store(), &case.asked());
    assert!(plain.expect.lost() > Some(100), "{plain:?}");
    assert_eq!(remedies(&best), ["log-restored"]);
    assert_eq!(
        (best.expect.lost(), best.expect.lost_by_crash),
        (Some(0), 0)
    );
}

#[test]
fn a_log_start_behind_the_end_does_not_delete_the_log() {
    let case = case("4.4.0", "lso-beyond");
    let (best, plain) = best_and_plain(&case.store(), &case.asked());
    assert!(plain.expect.lost() > Some(100), "{plain:?}");
    assert_eq!(remedies(&best), ["log-start-right"]);
    assert_eq!(best.expect.lost(), Some(0));
}

#[test]
fn a_file_that_stops_the_start_is_seen_to() {
    let case = case("4.4.0", "bad-index-name");
    let (best, plain) = best_and_plain(&case.store(), &case.asked());
    assert!(!plain.expect.starts);
    assert_eq!((best.expect.starts, best.expect.lost()), (true, Some(0)));
}

/// 0.8 builds the index anew, finds it out of order, and does not start: it is the log that is wrong.
#[test]
fn an_index_that_the_start_builds_itself_is_mended_in_the_log() {
    let case = case("0.8.2.2", "offset-below-base");
    let (best, plain) = best_and_plain(&case.store(), &case.asked());
    assert!(!plain.expect.starts);
    assert_eq!(remedies(&best), ["log-restored"]);
    assert_eq!((best.expect.starts, best.expect.lost()), (true, Some(0)));
}

#[test]
fn a_lowered_message_limit_is_raised_for_a_version_that_truncates_at_it() {
    for release in ["0.8.2.2", "0.10.2.2"] {
        let case = case(release, "max-message-lowered");
        let (best, plain) = best_and_plain(&case.store(), &case.asked());
        assert!(plain.expect.lost() > Some(0), "{release}");
        assert_eq!(remedies(&best), ["message-limit-raised"]);
        assert_eq!(best.expect.lost(), Some(0));
    }
}

/// Nothing to save, nothing to do.
#[test]
fn a_directory_whose_broker_stopped_in_order_is_started_as_it_is() {
    let case = case("4.4.0", "clean-shutdown");
    let plans = plans_of(&case.store(), &case.asked());
    assert_eq!(plans.len(), 1);
    assert!(plans[0].is_as_it_is());
}

/// The whole records that a start on another store costs.
fn whole_lost(case: &Case, started_on: &Store) -> Records {
    let (found, asked) = (case.store(), case.asked());
    let started = brokers::recover(started_on, &asked, false, &mut |_| {});
    let started = started.unwrap_or_else(|bad| panic!("{bad:?}"));
    let mut lost = Records::new();
    brokers::of(&found, &asked)
        .losses(
            &found,
            &started,
            &asked,
            &mut |loss| {
                if loss.fate.is_loss() && loss.readable {
                    lost.insert((loss.topic.clone(), loss.slot.of(), loss.slot.offset()));
                }
            },
            &mut |_| {},
        )
        .unwrap();
    lost
}

/// With nothing in the log: a start on it costs all that there is.
fn emptied(store: &Store) -> Store {
    let mut empty = Store::new("empty");
    let logs = store.files().map(|(path, _)| path);
    for path in logs.filter(|path| path.name().ends_with(".log")) {
        empty.insert(path.clone(), Rc::new(Vec::new()));
    }
    empty
}

/// How many whole records the plain start loses, and how many of them the best plan does not save.
fn unsaved(case: &Case) -> (usize, usize) {
    let store = case.store();
    let (best, plain) = best_and_plain(&store, &case.asked());
    let plainly = match plain.expect.starts {
        true => whole_lost(case, &store),
        false => whole_lost(case, &emptied(&store)),
    };
    if !best.expect.starts {
        return (plainly.len(), plainly.len());
    }
    let still = whole_lost(case, &edit::apply(&store, &steps(&best)).unwrap());
    (plainly.len(), plainly.intersection(&still).count())
}

/// Offsets of a compacted log have gaps, so that a batch says less about where its neighbour belongs. Each batch in turn gets a wrong one.
#[test]
fn a_wrong_offset_in_a_compacted_log_invents_no_record_and_costs_none() {
    let case = case("3.9.2", "crash-undamaged");
    let (whole, asked) = (case.store(), case.asked());
    let written = whole_lost(&case, &emptied(&whole));
    let path = StorePath::new("compact-0/00000000000000000051.log");
    let log = case.files()[path.as_str()].clone();
    let mut at = 0;
    while at < log.len() {
        let mut damaged = log.clone();
        damaged[at + 5] ^= 1;
        let mut store = whole.clone();
        store.insert(path.clone(), Rc::new(damaged));
        for loss in losses::listed(&store, &asked) {
            let record = (loss.topic, loss.slot.of(), loss.slot.offset());
            assert!(written.contains(&record), "at {at}: {record:?}");
        }
        let (best, _) = best_and_plain(&store, &asked);
        assert_eq!(best.expect.lost(), Some(0), "at {at}");
        let length = log[at + 8..at + 12].try_into().unwrap();
        at += 12 + u32::from_be_bytes(length) as usize;
    }
}

/// Over every damage, with this recovery in the broker's place; `tests/brokers/kafka/plans.py` asks the real one.
#[test]
fn the_best_plans_save_almost_all_intact_records_that_the_plain_start_loses() {
    let mut cases = cases_of_each_time();
    // These need a topic id from the cluster or a setting, which no edit of the files provides.
    let needs_the_cluster = [
        "topic-id-garbage",
        "topic-id-missing",
        "max-message-lowered",
    ];
    cases.retain(|case| !needs_the_cluster.contains(&case.name.as_str()));
    cases.retain(|case| case.label() != "kafka-4.4.0/fuzz-18");
    let counts = on_all(&cases, |case| unsaved(case));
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
