//! Tests the crash lab: sequences of edits with undo and redo, and simulated power failures.

use crate::input;
use crate::lab::SimulationError;
use crate::operations;
use analysed::damage::SeededRng;
use analysed::kafka::KafkaCase;
use analysed::{case, kafka, recover, recovery_options, store_of};
use std::rc::Rc;
use storescope_bytes::decode::num::{u64_of, usize_of};
use storescope_bytes::store::{Store, StorePath};
use storescope_language::Language;
use storescope_model::broker::{RecordKind, RecoveryOptions};
use storescope_model::lab_action::{PAGE, PowerLossRisk, SimulatedWriteOrFault, SurvivingPages};
use storescope_model::replay::trace::Mark;
use storescope_model::result::outcome::EndKind;
use storescope_model::{Location, Outcome};
use storescope_view::navigation::lab;
use storescope_view::navigation::route::{Route, StoreSource};

/// Copies a store into plain files, without its edit history.
fn fresh(store: &Store) -> Store {
    let mut fresh = Store::new(store.name());
    for dir in store.dirs() {
        fresh.insert_dir(dir.clone());
    }
    for (path, file) in store.files() {
        let mut bytes = vec![0; usize_of(file.size())];
        file.read_exact_at(0, &mut bytes).unwrap();
        fresh.insert(path.clone(), Rc::new(bytes));
    }
    fresh
}

fn bytes(store: &Store) -> Vec<(String, Vec<u8>)> {
    let read = |(path, file): (&StorePath, &Rc<dyn storescope_bytes::store::ReadAt>)| {
        let mut bytes = vec![0; usize_of(file.size())];
        file.read_exact_at(0, &mut bytes).unwrap();
        (path.as_str().to_owned(), bytes)
    };
    store.files().map(read).collect()
}

fn outcome(store: &Store, asked: &RecoveryOptions) -> Outcome {
    operations::recover(store, asked, false, &mut |_| {})
        .unwrap()
        .outcome
}

/// Picks a random lab action at a random location.
fn any_action(store: &Store, dice: &mut SeededRng) -> SimulatedWriteOrFault {
    let files: Vec<StorePath> = store.files().map(|(path, _)| path.clone()).collect();
    let file = dice.of(&files).clone();
    let size = store.get(&file).map_or(0, |file| file.size());
    let at = u64_of(dice.below(usize_of(size)));
    let seed = dice.roll() as u32;
    match dice.below(14) {
        0 => SimulatedWriteOrFault::Cut { file, at },
        1..=3 => SimulatedWriteOrFault::Flip {
            file,
            at,
            bit: dice.below(8) as u8,
        },
        4 => SimulatedWriteOrFault::Zero {
            file,
            at: at / PAGE * PAGE,
            length: Some(PAGE),
        },
        5 => SimulatedWriteOrFault::Zero {
            file,
            at,
            length: None,
        },
        6 => SimulatedWriteOrFault::Garbage {
            file,
            at,
            length: u64_of(dice.below(200)),
            seed,
        },
        7 if files.len() > 8 => SimulatedWriteOrFault::Delete { file },
        8 => SimulatedWriteOrFault::Swap {
            file,
            with: dice.of(&files).clone(),
        },
        9 => SimulatedWriteOrFault::Set {
            file: StorePath::new("checkpoint"),
            at: 0,
            field: "physicMsgTimestamp".to_owned(),
            value: (1_700_100_000_000 + i64::from(seed % 200_000)).to_string(),
        },
        10 => SimulatedWriteOrFault::Create {
            file: StorePath::new("abort"),
        },
        11 | 12 => SimulatedWriteOrFault::Checksum { file, at },
        _ => SimulatedWriteOrFault::PowerLoss {
            file,
            at,
            kept: *dice.of(&[
                SurvivingPages::Nothing,
                SurvivingPages::Log,
                SurvivingPages::Queues,
                SurvivingPages::Some { seed },
            ]),
        },
    }
}

/// The 500 edits are spread over the stores. Some are undone and redone on the way, and the link
/// must preserve all of them.
#[test]
fn five_hundred_edits_undone_and_redone_end_in_the_same_state() {
    let rocketmq = |name: &str| {
        let case = case(name);
        (store_of(case.store()), recovery_options(&case))
    };
    let of_kafka = |name: &str| {
        let case = kafka::case("3.9.2", name);
        (case.store(), case.recovery_options())
    };
    let stores = [
        rocketmq("clean-shutdown"),
        rocketmq("crash-torn-tail-body"),
        of_kafka("torn-tail"),
        of_kafka("clean-corrupt-tail"),
    ];
    let mut done = 0;
    for (number, (store, asked)) in stores.iter().enumerate() {
        let started = outcome(store, asked);
        let mut dice = SeededRng::of_seed(number as u64);
        // Start again after a few edits, because a ruined store tests nothing more.
        for _ in 0..25 {
            let mut route = Route {
                asked: asked.clone(),
                ..Route::new(StoreSource::Sample("any".to_owned()))
            };
            let mut states = vec![bytes(store)];
            for _ in 0..5 {
                let now = after(store, asked, &route.asked.actions).unwrap();
                let action = any_action(&now, &mut dice);
                let label =
                    lab::describe_lab_action(&started, &action, Language::English).to_string();
                assert!(!label.contains('{'), "{label}");
                route = route.with_lab_action(action);
                let now = after(store, asked, &route.asked.actions).unwrap();
                let (ours, theirs) = (outcome(&now, asked), outcome(&fresh(&now), asked));
                assert!(ours == theirs, "{:?}", route.asked.actions);
                states.push(bytes(&now));
                done += 1;
            }
            let whole = route.clone();
            for state in states.iter().rev().skip(1) {
                route = route.undone().unwrap();
                let now = after(store, asked, &route.asked.actions).unwrap();
                assert!(bytes(&now) == *state);
            }
            assert_eq!(route.undone(), None);
            assert_eq!(route, whole.all_undone());
            route = Route::parse(&route.fragment());
            while let Some(next) = route.redone() {
                route = next;
            }
            assert_eq!(route.asked.actions, whole.asked.actions);
            let now = after(store, asked, &route.asked.actions).unwrap();
            assert!(Some(&bytes(&now)) == states.last());
        }
    }
    assert_eq!(done, 500);
}

/// A corrupt body in the second-last file ends the log there. Recomputing the checksum hides the
/// damage, and flipping the bit back restores the original message.
#[test]
fn a_recomputed_checksum_hides_damage_and_tracks_later_edits() {
    let case = case("crash-intact");
    let (store, asked) = (store_of(case.store()), recovery_options(&case));
    let whole = outcome(&store, &asked);
    let end = |outcome: &Outcome| outcome.marks[&Mark::new("processOffset")].after;
    let (file, at) = (StorePath::new("commitlog/00000000000000049152"), 0);
    let flip = SimulatedWriteOrFault::Flip {
        file: file.clone(),
        at: 90,
        bit: 3,
    };
    let right = SimulatedWriteOrFault::Checksum { file, at };
    let after = |actions: &[SimulatedWriteOrFault]| after(&store, &asked, actions).unwrap();
    let damaged = outcome(&after(std::slice::from_ref(&flip)), &asked);
    assert!(end(&damaged) < end(&whole));
    let hidden = outcome(&after(&[flip, right.clone()]), &asked);
    assert_eq!(end(&hidden), end(&whole));
    assert!(bytes(&after(&[right])) == bytes(&store));
}

/// The lab counts losses against the store before its faults, where every message is intact.
#[test]
fn a_message_that_a_fault_destroys_does_not_count_as_intact() {
    let case = case("crash-intact");
    let store = store_of(case.store());
    let file = || StorePath::new("commitlog/00000000000000049152");
    let flip = SimulatedWriteOrFault::Flip {
        file: file(),
        at: 90,
        bit: 3,
    };
    let power_loss = SimulatedWriteOrFault::PowerLoss {
        file: StorePath::new("commitlog/00000000000000065536"),
        at: 0,
        kept: SurvivingPages::Queues,
    };
    let count = |actions: Vec<SimulatedWriteOrFault>| {
        let asked = RecoveryOptions {
            actions,
            ..recovery_options(&case)
        };
        let faulted = after(&store, &asked, &asked.actions).unwrap();
        let started = operations::recover(&faulted, &asked, false, &mut |_| {}).unwrap();
        let count = operations::losses(&store, &started, &asked, &mut drop, &mut |_| {});
        count.unwrap().unwrap()
    };
    let flipped = count(vec![flip.clone()]);
    assert!(flipped.lost() > 1);
    assert_eq!(flipped.readable, flipped.lost() - 1);
    let unflushed = count(vec![power_loss]);
    assert!(unflushed.lost() > 0);
    assert_eq!(unflushed.readable, 0);
    let checksum = SimulatedWriteOrFault::Checksum {
        file: file(),
        at: 0,
    };
    let hidden = count(vec![flip, checksum]);
    assert_eq!((hidden.lost(), hidden.readable), (1, 0));
}

/// The lab must offer a bit that recovery verifies, so that the user sees the effect.
#[test]
fn a_flipped_bit_ends_the_log_at_its_record() {
    let rocketmq = case("crash-intact");
    let of_kafka = kafka::case("3.9.2", "torn-tail");
    for (store, asked) in [
        (store_of(rocketmq.store()), recovery_options(&rocketmq)),
        (of_kafka.store(), of_kafka.recovery_options()),
    ] {
        let broker = input::model_for(&store, &asked);
        let started = outcome(&store, &asked);
        let files = started.map.files.iter().filter(|file| file.lane == 0);
        let records = files.flat_map(|file| {
            let around = file.start + file.size as i64 / 2;
            broker
                .log_records_around(&store, &started, around, 1 << 20)
                .unwrap()
        });
        let sound = records.filter(|record| record.kind == RecordKind::Message);
        let last = sound.max_by_key(|record| record.log_offset).unwrap();
        let fields = broker
            .decode_fields_at(&store, &asked, &last.place)
            .unwrap();
        let offers = lab::lab_actions_at_location(&started, &last.place, Some(&fields));
        let half = offers.iter().find(|offer| offer.id == "half").unwrap();
        let middle = last.place.offset + last.place.length / 2;
        assert!(matches!(half.action, SimulatedWriteOrFault::Zero { at, .. } if at == middle));
        let flip = offers.into_iter().find(|offer| offer.id == "flip").unwrap();
        let flipped = outcome(&after(&store, &asked, &[flip.action]).unwrap(), &asked);
        let cut = |outcome: &Outcome| outcome.ledger.cut_unreadable.bytes;
        assert!(
            cut(&flipped) >= cut(&started) + last.place.length,
            "{last:?}"
        );
    }
}

/// The last messages were not flushed. If only the log reached the disk, the queues are rebuilt. If
/// only the queues did, they are truncated.
#[test]
fn after_a_power_loss_the_log_brings_back_the_queues_and_not_the_queues_the_log() {
    let case = case("crash-intact");
    let (store, asked) = (store_of(case.store()), recovery_options(&case));
    let file = StorePath::new("commitlog/00000000000000065536");
    assert_eq!(
        power_losses(&store, &asked, &file),
        ["power-nothing", "power-some", "power-log", "power-queues"]
    );
    let after = |kept| {
        let loss = SimulatedWriteOrFault::PowerLoss {
            file: file.clone(),
            at: 0,
            kept,
        };
        let left = after(&store, &asked, &[loss]).unwrap();
        assert!(left.get(&StorePath::new("abort")).is_some());
        let outcome = recover(&left, &asked).outcome;
        assert_eq!(outcome.end.kind, EndKind::Started);
        let end = outcome.marks[&Mark::new("processOffset")].after;
        (end, outcome.counts)
    };
    let (end, log) = after(SurvivingPages::Log);
    assert_eq!(end, Some(71_110), "nothing of the log is lost");
    assert!(log.queue_entries_rebuilt > 0);
    let (end, queues) = after(SurvivingPages::Queues);
    assert_eq!(end, Some(65_536));
    assert!(queues.queue_entries_cut > 0);
    let (end, nothing) = after(SurvivingPages::Nothing);
    assert_eq!((end, nothing.queue_entries_cut), (Some(65_536), 0));
}

/// Kafka flushes a segment only when it rolls, so the active segment becomes shorter.
#[test]
fn after_a_power_loss_a_partition_ends_at_its_last_flush() {
    let case = kafka::case("3.9.2", "crash-undamaged");
    let (store, asked) = (case.store(), case.recovery_options());
    let file = last_segment(&store);
    assert_eq!(
        power_losses(&store, &asked, &file),
        ["power-nothing", "power-some"]
    );
    let left = after(&store, &asked, &[all_lost(&file)]).unwrap();
    assert_eq!(left.get(&file).unwrap().size(), 0);
    let outcome = outcome(&left, &asked);
    assert_eq!(outcome.end.kind, EndKind::Started);
    assert_eq!(outcome.ledger.cut_readable.bytes, 0, "nothing left to cut");
}

#[test]
fn a_record_that_a_fault_destroys_does_not_count_as_intact() {
    let case = kafka::case("3.9.2", "crash-undamaged");
    let store = case.store();
    let file = last_segment(&store);
    let count = |action: SimulatedWriteOrFault| {
        let asked = RecoveryOptions {
            actions: vec![action],
            ..case.recovery_options()
        };
        let faulted = after(&store, &asked, &asked.actions).unwrap();
        let started = operations::recover(&faulted, &asked, false, &mut |_| {}).unwrap();
        let count = operations::losses(&store, &started, &asked, &mut drop, &mut |_| {});
        count.unwrap().unwrap()
    };
    let unflushed = count(all_lost(&file));
    assert!(unflushed.lost() > 0);
    assert_eq!(unflushed.readable, 0);
    let flipped = count(SimulatedWriteOrFault::Flip {
        file,
        at: 70,
        bit: 3,
    });
    assert!(
        (1..flipped.lost()).contains(&flipped.readable),
        "{flipped:?}"
    );
}

/// A clean shutdown flushes everything.
#[test]
fn after_a_clean_shutdown_a_power_loss_takes_nothing() {
    let of_kafka = kafka::case("3.9.2", "clean-shutdown");
    let rocketmq = case("clean-shutdown");
    let log = StorePath::new("commitlog/00000000000000065536");
    for (store, asked, file) in [
        (of_kafka.store(), of_kafka.recovery_options(), None),
        (
            store_of(rocketmq.store()),
            recovery_options(&rocketmq),
            Some(log),
        ),
    ] {
        let file = file.unwrap_or_else(|| last_segment(&store));
        let left = after(&store, &asked, &[all_lost(&file)]).unwrap();
        assert!(bytes(&left) == bytes(&store));
        assert_eq!(power_losses(&store, &asked, &file), [""; 0]);
    }
}

fn last_segment(store: &Store) -> StorePath {
    let files = store.files();
    let is_log = |path: &StorePath| path.name().ends_with(".log");
    let logs = files.filter(|(path, file)| is_log(path) && file.size() > 200);
    logs.map(|(path, _)| path.clone()).last().unwrap()
}

/// Returns the kinds of power loss that the lab offers at the first record of a file.
fn power_losses(store: &Store, asked: &RecoveryOptions, file: &StorePath) -> Vec<&'static str> {
    let place = Location::before(file, 0, 1);
    let unforced = input::model_for(store, asked).unflushed_ranges(store, asked, &place);
    let offers = lab::power_loss_actions(&place, PowerLossRisk::of(&unforced.unwrap()));
    offers.into_iter().map(|offer| offer.id).collect()
}

fn all_lost(file: &StorePath) -> SimulatedWriteOrFault {
    SimulatedWriteOrFault::PowerLoss {
        file: file.clone(),
        at: 0,
        kept: SurvivingPages::Nothing,
    }
}

fn after(
    store: &Store,
    asked: &RecoveryOptions,
    actions: &[SimulatedWriteOrFault],
) -> Result<Store, SimulationError> {
    crate::lab::faults::apply_actions(store, asked, actions).map(|left| left.store)
}
