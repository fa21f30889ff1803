//! Laws that the advice obeys for any faults. Each seed puts two of them into an aged store.
//!
//! `LAW_SEEDS=FIRST..END` tries other seeds.

use crate::support::aged::aged;
use crate::support::faults::{PAGE, STORES, damaged, draw, paths_in, possible_faults, seeds};
use crate::support::incidents::json;
use crate::support::kafka_batch::{BatchHeaderFields, Record, encode_batch};
use crate::support::scratch::Scratch;
use crate::support::steps::{run_printed_repair, screen};
use fastrand::Rng;
use rayon::prelude::*;
use std::fs;
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_engine::AssessmentScope;
use storescope_engine::{Analysis, input};
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::advice::AdvisedAction;

/// Segment lengths in batches. The last exceeds the advisor's `MAX_TAIL_BATCHES` of 20,000.
const SEGMENT_LENGTHS: [i64; 3] = [60, 6000, 30_000];

fn is_held(store: &Scratch) -> bool {
    let output = std::process::Command::new(env!("CARGO_BIN_EXE_storescope"))
        .arg("guard")
        .arg(&store.store)
        .args(fixtures::disk::USAGE_OPTION)
        .args(&store.options)
        .output();
    output.unwrap().status.code() == Some(4)
}

fn assert_costs_add_up(store: &Scratch, trial: &str) {
    let answer = json(store, "plan");
    let list = |value: &serde_json::Value| value.as_array().unwrap().clone();
    let (plans, problems) = (list(&answer["plans"]), list(&answer["problems"]));
    let as_it_is = plans
        .iter()
        .find(|plan| plan["steps"][0].is_null())
        .unwrap();
    for (column, plan) in [("asItIs", as_it_is), ("advised", &plans[0])] {
        let total: Option<u64> = problems.iter().map(|it| it["lost"][column].as_u64()).sum();
        assert_eq!(
            total,
            plan["expect"]["userLost"].as_u64(),
            "{column}, {trial}"
        );
    }
    let steps = list(&answer["advice"]["steps"]);
    for (index, problem) in problems.iter().enumerate() {
        let has_step = steps
            .iter()
            .any(|it| list(&it["problems"]).contains(&index.into()));
        assert!(
            has_step || problem["lost"]["asItIs"].as_u64() < Some(1),
            "no step for {problem}, {trial}"
        );
        assert!(problem["places"][0].is_object(), "{problem}, {trial}");
    }
}

/// Returns whether both faults were named, the startup was held, and a repair was applied.
fn judge(seed: u64) -> [bool; 3] {
    let mut random = Rng::with_seed(seed);
    let name = STORES[seed as usize % STORES.len()];
    let mut faults = possible_faults(&aged(name, 0).store, &mut random);
    let first = draw(&faults, &mut random);
    faults.retain(|fault| fault.subject != first.subject);
    let second = draw(&faults, &mut random);
    let trial = format!("seed {seed}, {name}: {first:?} and {second:?}");

    let both = damaged(name, &[&first, &second]);
    let together = screen(&both);
    let fails = both.run("recover").status.code() == Some(2);
    let (mut named, mut was_held) = (0, false);
    for fault in [&first, &second] {
        let alone = damaged(name, &[fault]);
        let text = screen(&alone);
        if text.contains(&fault.subject) {
            assert!(
                together.contains(&fault.subject),
                "a second fault hides one, {trial}: {together}"
            );
            named += 1;
        }
        was_held |= is_held(&alone);
        let mut witnesses = paths_in(&alone.store);
        witnesses.retain(|path| {
            let names = [
                "meta.properties",
                "replication-offset-checkpoint",
                "leader-epoch-checkpoint",
                "lock",
                "consumerOffset.json",
            ];
            names.iter().any(|name| path.ends_with(name)) && *path != fault.path
        });
        if text.starts_with("Do not start") {
            let witness = random.choice(witnesses).unwrap();
            fs::remove_file(alone.store.join(&witness)).unwrap();
            let is_all_clear = screen(&alone).starts_with("Start the broker: no ");
            assert!(!is_all_clear, "an all-clear without {witness:?}, {trial}");
        }
    }
    assert!(
        !was_held || fails || is_held(&both),
        "no longer held, {trial}"
    );
    assert_costs_add_up(&both, &trial);

    let advice = json(&both, "recover")["advice"].take();
    let needs_more = advice["steps"]
        .to_string()
        .contains("analyse the store again");
    let is_repaired = advice["action"] == "repair" && !needs_more && run_printed_repair(&both);
    if is_repaired {
        let after = json(&both, "recover")["advice"].take();
        let is_setting = advice["steps"].to_string().contains("Set ");
        assert!(
            after["action"] == "start" || is_setting && after["action"] == "configure",
            "after the steps, {trial}: {after}"
        );
    }
    [named == 2, was_held, is_repaired]
}

#[test]
fn two_faults_are_both_named_costed_and_answered() {
    let applied = Vec::from_par_iter(seeds(24).into_par_iter().map(judge));
    for law in 0..3 {
        assert!(
            applied.iter().any(|laws| laws[law]),
            "law {law} never applies"
        );
    }
}

/// Returns a segment with one batch of 1,070 bytes for each offset.
fn segment(offsets: Range<i64>) -> Vec<u8> {
    let batch = |offset| {
        let fields = BatchHeaderFields {
            leader_epoch: 0,
            attributes: 0,
            producer_id: -1,
            producer_epoch: -1,
            base_sequence: -1,
        };
        let record = Record {
            offset,
            timestamp: 1_700_000_000_000 + offset,
            value: Some(vec![7; 1000]),
            ..Record::default()
        };
        encode_batch(&fields, &[record])
    };
    offsets.map(batch).collect::<Vec<_>>().concat()
}

/// Returns the action for a crashed Kafka node with one partition. Each of its `files` is given by
/// its base offset, its extension and its bytes.
fn action_for_partition(recovery_point: i64, files: Vec<(i64, &str, Vec<u8>)>) -> AdvisedAction {
    let mut store = Store::new("logs");
    for (base, extension, bytes) in files {
        let path = format!("orders-0/{base:020}.{extension}");
        store.insert(StorePath::new(&path), Rc::new(bytes));
    }
    for (path, bytes) in [
        (
            "recovery-point-offset-checkpoint",
            format!("0\n1\norders 0 {recovery_point}\n").into_bytes(),
        ),
        ("meta.properties", b"version=0\nbroker.id=0\n".to_vec()),
        (".lock", Vec::new()),
    ] {
        store.insert(StorePath::new(path), Rc::new(bytes));
    }
    let options = RecoveryOptions {
        release: Some("kafka-3.6.2".into()),
        replicas: Some(1),
        at: Some(1_700_000_100_000),
        ..RecoveryOptions::default()
    };
    let analysis = Analysis::new(input::open(store), &options, AssessmentScope::default());
    analysis.outcome(&mut drop).unwrap().advice.unwrap().action
}

#[test]
fn a_fault_gets_the_same_action_in_a_segment_of_any_length() {
    let logs = SEGMENT_LENGTHS.map(|batches| segment(0..batches));
    for seed in 0..9 {
        let percent = Rng::with_seed(seed).usize(5..80);
        let damage = |log: &mut Vec<u8>| {
            let at = log.len() * percent / 100;
            match seed % 3 {
                0 => log[at..at + PAGE].fill(0),
                1 => log[at / 1070 * 1070 + 500] ^= 4,
                _ => log.truncate(log.len() - percent),
            }
        };
        let expected = [AdvisedAction::Repair, AdvisedAction::Start][usize::from(seed % 3 == 2)];
        let actions = logs.clone().map(|mut log| {
            damage(&mut log);
            action_for_partition(0, vec![(0, "log", log)])
        });
        assert_eq!(actions, [expected; 3], "seed {seed}");
    }
}

/// Recovery does not index a flushed segment again, so the advisor has to read all its batches to
/// learn that retention would delete it too early.
#[test]
fn zeroed_indexes_get_the_same_action_in_a_flushed_segment_of_any_length() {
    let actions = SEGMENT_LENGTHS.map(|batches| {
        let files = vec![
            (0, "log", segment(0..batches)),
            (0, "index", vec![0; 8]),
            (0, "timeindex", vec![0; 12]),
            (batches, "log", segment(batches..batches + 1)),
        ];
        action_for_partition(batches, files)
    });
    assert_eq!(actions, [AdvisedAction::Repair; 3]);
}
