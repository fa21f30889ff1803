//! For any file contents, recovery finishes, nothing panics, and every byte of the log is accounted
//! for.

use crate::input;
use crate::tests::checks::check_without_plans;
use analysed::case::StoreFiles;
use analysed::damage::{SeededRng, damage, damage_blindly};
use analysed::{case, recovery_options, store_of};
use fixtures::sampling::step;
use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc;
use std::time::{Duration, Instant};
use storescope_model::Location;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::outcome::Outcome;

/// Returns a crashed store with a few messages, and its recovery options.
fn tiny() -> (StoreFiles, RecoveryOptions) {
    let case = case("crash-tiny");
    (case.store(), recovery_options(&case))
}

/// Returns the tiny store with only its first log file.
fn one_log_file() -> (StoreFiles, RecoveryOptions) {
    let (mut store, asked) = tiny();
    store
        .files
        .retain(|path, _| !path.starts_with("commitlog/") || path == LOG);
    (store, asked)
}

const LOG: &str = "commitlog/00000000000000000000";

/// Recovers a store, asserts the invariants of every outcome, and decodes the bytes at the last
/// five steps that have a location.
fn check(store: &StoreFiles, asked: &RecoveryOptions) -> Outcome {
    let store = store_of(store.clone());
    let opened = input::open(store);
    let outcome = analysed::recover(&opened.store, asked).outcome;
    let ledger = &outcome.ledger;
    assert_eq!(analysed::sum_of_parts(ledger), ledger.total.bytes);
    let numbers = outcome.trace.steps.iter().map(|step| step.number);
    assert!(numbers.eq(1..=u32::try_from(outcome.trace.steps.len()).unwrap()));
    let places: Vec<&Location> = outcome
        .trace
        .steps
        .iter()
        .filter_map(|step| step.place.as_ref())
        .collect();
    for place in places.iter().rev().take(5) {
        let tree = input::model_for(&opened.store, asked)
            .decode_fields_at(&opened.store, asked, place)
            .unwrap();
        let size = opened.store.get(&place.file).map_or(0, |file| file.size());
        assert!(
            tree.end() <= size.max(tree.start),
            "{tree:?} of a file of {size}"
        );
    }
    outcome.map.at(&outcome.trace, u32::MAX);
    outcome
}

/// Runs numbered trials on all cores, and names a trial that panics. To name an endless loop too,
/// it gives up after ten minutes.
fn trials(numbers: Range<u64>, trial: impl Fn(u64) + Send + Sync + Clone + 'static) {
    let threads = std::thread::available_parallelism().map_or(2, |threads| threads.get() as u64);
    let (done, results) = mpsc::channel();
    let running: Vec<_> = (0..threads)
        .map(|thread| {
            let now = std::sync::Arc::new(AtomicU64::new(0));
            let (now_here, done, trial, numbers) =
                (now.clone(), done.clone(), trial.clone(), numbers.clone());
            std::thread::spawn(move || {
                for number in numbers.skip(thread as usize).step_by(threads as usize) {
                    now_here.store(number, Ordering::Relaxed);
                    let result =
                        std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| trial(number)));
                    if result.is_err() {
                        done.send(Err(number)).unwrap();
                        return;
                    }
                }
                done.send(Ok(())).unwrap();
            });
            now
        })
        .collect();
    let started = Instant::now();
    for _ in 0..threads {
        let left = Duration::from_secs(600).saturating_sub(started.elapsed());
        match results.recv_timeout(left) {
            Ok(result) => {
                result.unwrap_or_else(|number| panic!("trial {number} panicked, see above"))
            }
            Err(_) => {
                let numbers: Vec<u64> = running
                    .iter()
                    .map(|now| now.load(Ordering::Relaxed))
                    .collect();
                panic!("no end in sight of one of the trials {numbers:?}");
            }
        }
    }
}

#[test]
fn the_log_may_be_torn_at_every_byte() {
    let (store, asked) = one_log_file();
    let size = store.files[LOG].len() as u64;
    trials(0..size, move |cut| {
        // Simulate a write that stopped here and left zeros.
        let mut torn = store.clone();
        torn.files.get_mut(LOG).unwrap()[cut as usize..].fill(0);
        let outcome = check(&torn, &asked);
        assert_eq!(outcome.ledger.total.bytes, size);
        // Simulate a write that stopped here and left old disk contents.
        torn.files.get_mut(LOG).unwrap()[cut as usize..].fill(0xa5);
        check(&torn, &asked);
    });
}

#[test]
fn the_log_may_end_at_every_byte() {
    let (store, asked) = one_log_file();
    let size = store.files[LOG].len() as u64;
    trials(1..size, move |cut| {
        let mut cut_off = store.clone();
        cut_off.files.get_mut(LOG).unwrap().truncate(cut as usize);
        let outcome = check(&cut_off, &asked);
        assert_eq!(
            outcome.end.rule.as_deref(),
            Some("load.log-length"),
            "{cut}"
        );
        // A broker that is configured for exactly this file size reads the file.
        let mut asked = asked.clone();
        asked
            .settings
            .insert("mappedFileSizeCommitLog".to_owned(), cut.to_string());
        check(&cut_off, &asked);
    });
}

#[test]
fn queues_index_and_checkpoint_may_end_at_every_third_byte() {
    let (store, asked) = tiny();
    let others = store
        .files
        .iter()
        .filter(|(path, _)| !path.starts_with("commitlog/"));
    // A checkpoint has only padding after its first 48 bytes.
    let limit = |path: &str, size: usize| if path == "checkpoint" { 60 } else { size };
    // No entry or slot size is a multiple of three, so every third offset still hits each byte of
    // these structures.
    let cuts: Vec<(String, usize)> = others
        .flat_map(|(path, bytes)| (0..limit(path, bytes.len())).map(|cut| (path.clone(), cut)))
        .step_by(3)
        .collect();
    trials(0..cuts.len() as u64, move |trial| {
        let (path, cut) = &cuts[trial as usize];
        let mut torn = store.clone();
        torn.files.get_mut(path).unwrap()[*cut..].fill(0);
        check(&torn, &asked);
        torn.files.get_mut(path).unwrap().truncate(*cut);
        check(&torn, &asked);
        check(&torn, &RecoveryOptions::default());
    });
}

/// Sets a file size or a count to a random value.
fn set_any(asked: &mut RecoveryOptions, dice: &mut SeededRng) {
    let sizes = [
        "1",
        "7",
        "19",
        "20",
        "21",
        "40",
        "4095",
        "4096",
        "100000",
        "2147483647",
    ];
    let keys = [
        "mappedFileSizeCommitLog",
        "mappedFileSizeConsumeQueue",
        "maxHashSlotNum",
        "maxIndexNum",
    ];
    asked
        .settings
        .insert((*dice.of(&keys)).to_owned(), (*dice.of(&sizes)).to_owned());
}

/// Recovery must not iterate over the gap between the files.
#[test]
fn queue_files_may_be_arbitrarily_far_apart() {
    let case = case("crash-tiny");
    let store = case.store();
    let queue = |path: &&String| path.starts_with("consumequeue/TopicA/");
    let path = store.files.keys().find(queue).unwrap().clone();
    let (folder, _) = path.rsplit_once('/').unwrap();
    let far = store.files[&path].len() as i64 * 1_000_000_000_000_000;
    let asked = recovery_options(&case);
    for (name, beside) in [(far, true), (i64::MIN, true), (i64::MIN, false)] {
        let (mut store, asked) = (store.clone(), asked.clone());
        store
            .files
            .insert(format!("{folder}/{name:020}"), store.files[&path].clone());
        if !beside {
            store.files.remove(&path);
        }
        trials(0..1, move |_| {
            check(&store, &asked);
        });
    }
}

/// The seeds are fixed, so that a run is repeatable. `SEED` and `TRIALS` choose other ones.
#[test]
fn recovery_finishes_after_random_damage() {
    let base: u64 = std::env::var("SEED").map_or(0, |seed| seed.parse().unwrap());
    let count = std::env::var("TRIALS").map_or(4_000, |count| count.parse().unwrap());
    println!("{count} seeds from {base} on (again: SEED={base})");
    let stores = ["crash-tiny", "clean-tiny", "crash-tiny-queues-lost"]
        .map(|name| (case(name).store(), recovery_options(&case(name))));
    trials(base..base + count, move |seed| {
        let mut dice = SeededRng::of_seed(seed);
        let (mut store, mut asked) = dice.of(&stores).clone();
        for _ in 0..1 + dice.below(5) {
            let paths: Vec<String> = store.files.keys().cloned().collect();
            match dice.below(14) {
                0 => set_any(&mut asked, &mut dice),
                _ if paths.is_empty() => {}
                _ => damage_blindly(&mut store, &dice.of(&paths).clone(), &mut dice),
            }
        }
        for flag in [
            "checkCRCOnRecover",
            "messageIndexSafe",
            "messageIndexEnable",
            "duplicationEnable",
        ] {
            if dice.below(4) == 0 {
                asked
                    .settings
                    .insert(flag.to_owned(), (dice.below(2) == 0).to_string());
            }
        }
        check(&store, &asked);
    });
}

/// A small version of `cargo xtask fuzz`: extreme values under valid checksums, in stores of both
/// brokers.
#[test]
fn format_aware_damage_causes_no_panic_or_hang() {
    let rocketmq =
        ["4.9.3", "5.3.3"].map(|release| analysed::case_of(release, "crash-intact").store());
    let kafka = analysed::kafka::of_release("3.9.2").into_iter().take(40);
    let stores: Vec<StoreFiles> = rocketmq
        .into_iter()
        .chain(kafka.map(|case| case.unpacked))
        .collect();
    trials(0..150 / step(3) as u64, move |seed| {
        let mut dice = SeededRng::of_seed(seed);
        let mut store = dice.of(&stores).clone();
        damage(&mut store, &mut dice);
        let (opened, asked) = (input::open(store_of(store)), RecoveryOptions::default());
        check_without_plans(&opened.store, &asked, &mut |_| {}).unwrap();
        let broker = input::model_for(&opened.store, &asked);
        let _ = broker.dump_log_as_json(&opened.store, &asked, &mut |_| {});
    });
}

/// Every eighth byte could begin a message of half the file's length. Reading each of them would
/// take days.
#[test]
fn recovery_finishes_on_a_log_that_consists_of_size_fields() {
    let (mut store, asked) = one_log_file();
    let pair = [(4i32 << 20).to_be_bytes(), 0xdaa3_20a7_u32.to_be_bytes()].concat();
    store.files.insert(LOG.to_owned(), pair.repeat(1 << 20));
    let opened = store_of(store);
    let checked = check_without_plans(&opened, &asked, &mut |_| {}).unwrap();
    assert!(!checked.findings.is_empty());
}

#[test]
fn the_same_store_gives_the_same_outcome_byte_for_byte() {
    for name in [
        "crash-cq-deleted-all-rescan",
        "clean-lag",
        "crash-last-file-empty",
    ] {
        let case = case(name);
        let once = || {
            analysed::recover(&store_of(case.store()), &recovery_options(&case))
                .outcome
                .to_json()
        };
        assert!(once() == once(), "{name}");
    }
}
