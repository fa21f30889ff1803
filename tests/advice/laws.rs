//! Laws that the advice obeys for any faults. Each seed puts two of them into an aged store.
//!
//! `LAW_SEEDS=FIRST..END` tries other seeds.

use super::history::aged;
use crate::support::incidents::{json, overwrite};
use crate::support::scratch::Scratch;
use crate::support::steps::{run_printed_repair, screen};
use fastrand::Rng;
use rayon::prelude::*;
use std::fs;
use std::mem::discriminant;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use storescope::broker::RecoveryOptions;
use storescope::kafka::format::record::Record;
use storescope::kafka::writing::batch::{BatchHeaderFields, encode_batch};
use storescope::model::result::advice::AdvisedAction;
use storescope::planner::assessment::AssessmentScope;
use storescope::store::{Store, StorePath};
use storescope::{Analysis, input};
use walkdir::WalkDir;

const STORES: [&str; 6] = [
    "kafka-deleted-topic",
    "rocketmq-deleted-topic",
    "kafka-lazy-index",
    "rocketmq-abandoned-group",
    "kafka-strays",
    "rocketmq-stale-offset-no-queue",
];
const PAGE: usize = 4096;
/// Segment lengths in batches. The last exceeds the advisor's `MAX_TAIL_BATCHES` of 20,000.
const SEGMENT_LENGTHS: [i64; 3] = [60, 6000, 30_000];

#[derive(Clone, Debug)]
enum Change {
    ZeroPage(u64),
    Remove,
    /// A file in `config/` is emptied, and so is its backup.
    Empty,
}

#[derive(Clone, Debug)]
struct Fault {
    change: Change,
    /// The path below the store.
    path: PathBuf,
    /// The word with which a text names the faulty part.
    subject: String,
}

impl Fault {
    fn apply(&self, store: &Path) {
        let path = store.join(&self.path);
        match self.change {
            Change::ZeroPage(at) => {
                let before = path.metadata().unwrap();
                overwrite(
                    &path,
                    at,
                    &[0; PAGE][..PAGE.min((before.len() - at) as usize)],
                );
                let file = fs::File::options().write(true).open(path).unwrap();
                file.set_modified(before.modified().unwrap()).unwrap();
            }
            Change::Remove if path.is_dir() => fs::remove_dir_all(path).unwrap(),
            Change::Remove => fs::remove_file(path).unwrap(),
            Change::Empty => {
                fs::write(path.with_extension("json.bak"), "").unwrap();
                fs::write(path, "").unwrap();
            }
        }
    }
}

fn paths_in(store: &Path) -> Vec<PathBuf> {
    let entries = WalkDir::new(store)
        .min_depth(1)
        .sort_by_file_name()
        .into_iter();
    Vec::from_iter(entries.map(|it| it.unwrap().path().strip_prefix(store).unwrap().to_owned()))
}

fn possible_faults(store: &Path, random: &mut Rng) -> Vec<Fault> {
    let mut faults = Vec::new();
    for path in paths_in(store) {
        let parts = Vec::from_iter(path.iter().map(|part| part.to_str().unwrap()));
        let is_users = |name: &str| {
            name.starts_with(|c: char| c.is_ascii_alphabetic())
                && !name.contains('_')
                && !name.contains('.')
        };
        let is_partition = |name: &str| {
            is_users(name) && name.contains('-') && name.ends_with(|c: char| c.is_ascii_digit())
        };
        let mut page = || {
            let bytes = fs::read(store.join(&path)).unwrap();
            let written = bytes.iter().rposition(|byte| *byte != 0)?;
            Some(Change::ZeroPage(
                (random.usize(..=written / PAGE) * PAGE) as u64,
            ))
        };
        let (change, subject) = match parts[..] {
            ["commitlog", name] => (page(), name.to_owned()),
            [
                "config",
                name @ ("consumerOffset.json" | "topics.json" | "delayOffset.json"),
            ] => (Some(Change::Empty), name.to_owned()),
            ["consumequeue", topic, queue] if is_users(topic) => {
                (Some(Change::Remove), format!("{topic}/{queue}"))
            }
            [.., name @ "recovery-point-offset-checkpoint"] => (page(), name.to_owned()),
            [.., folder, name] if is_partition(folder) && name.ends_with(".log") => {
                (page(), folder.to_owned())
            }
            [.., folder] if is_partition(folder) && store.join(&path).is_dir() => {
                (Some(Change::Remove), folder.to_owned())
            }
            _ => continue,
        };
        faults.extend(change.map(|change| Fault {
            change,
            path: path.clone(),
            subject,
        }));
    }
    faults
}

/// Draws a kind of change first, so that the many queues and partitions do not crowd out the rest.
fn draw(faults: &[Fault], random: &mut Rng) -> Fault {
    let mut kinds = [Change::ZeroPage(0), Change::Remove, Change::Empty];
    random.shuffle(&mut kinds);
    let of_kind = |kind| {
        let alike = faults
            .iter()
            .filter(|it| discriminant(&it.change) == discriminant(kind));
        random.choice(Vec::from_iter(alike))
    };
    kinds.iter().find_map(of_kind).unwrap().clone()
}

fn damaged(name: &str, faults: &[&Fault]) -> Scratch {
    let store = aged(name, 0).with("--replicas 1");
    faults.iter().for_each(|fault| fault.apply(&store.store));
    store
}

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

fn seeds() -> Range<u64> {
    let Ok(range) = std::env::var("LAW_SEEDS") else {
        return 0..24;
    };
    let (first, end) = range.split_once("..").unwrap();
    first.parse().unwrap()..end.parse().unwrap()
}

#[test]
fn two_faults_are_both_named_costed_and_answered() {
    let applied = Vec::from_par_iter(seeds().into_par_iter().map(judge));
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
        encode_batch(&fields, &[record]).unwrap()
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
