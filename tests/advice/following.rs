//! Puts one to three faults into an aged store, runs the printed steps, and counts the messages.
//!
//! `LAW_SEEDS=FIRST..END` tries other seeds.

use crate::support::aged::{aged, index};
use crate::support::assert_none;
use crate::support::faults::{Change, Fault, STORES, damaged, draw, possible_faults, seeds};
use crate::support::incidents::{json, read};
use crate::support::scratch::{Scratch, json_lines};
use crate::support::steps::{run_printed, saved_by_steps, screen, stated_losses};
use fastrand::Rng;
use rayon::prelude::*;
use serde_json::Value;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::PathBuf;
use storescope_advice::Status;
use storescope_bytes::store::StorePath;
use storescope_engine::Analysis;
use storescope_engine::input::read_conf_with_broker;
use storescope_model::broker::RecoveryOptions;

const SEEDS: u64 = 24;

/// The position of a message in the commit log, or else its topic, queue and offset.
type Message = String;
type MessageReader<'s> = Box<dyn Fn(&Message) -> Option<Vec<u8>> + 's>;

fn message_of(row: &Value) -> Message {
    match &row["physicalOffset"] {
        Value::Null => {
            let member = |names: &[&str]| names.iter().find_map(|name| row.get(name)).unwrap();
            let queue = member(&["partition", "queueId", "queue"]);
            let offset = member(&["offset", "queueOffset"]);
            format!("{}-{queue} {offset}", row["topic"]).replace('"', "")
        }
        offset => offset.to_string().replace('"', ""),
    }
}

/// Returns the user messages that the next startup loses.
fn losses(store: &Scratch) -> Vec<Message> {
    let rows = json_lines(&store.run("losses --user-messages --json"));
    rows.iter().map(message_of).collect()
}

/// Returns the record at `offset` of the commit log, if one begins there.
fn record_at(store: &Scratch, offset: u64) -> Option<Vec<u8>> {
    let files = fs::read_dir(store.store.join("commitlog")).unwrap();
    let start_of = |path: &PathBuf| path.file_name()?.to_str()?.parse::<u64>().ok();
    let paths = files.map(|file| file.unwrap().path());
    let earlier = paths.filter(|path| start_of(path) <= Some(offset));
    let path = earlier.max()?;
    let position = offset - start_of(&path)?;
    let mut record = vec![0; u32::from_be_bytes(read(&path, position)) as usize];
    let file = File::open(path).unwrap();
    file.read_exact_at(&mut record, position).ok()?;
    Some(record)
}

/// Reads the messages of a store. Kafka's markers and aborted records are none.
fn contents(store: &Scratch) -> MessageReader<'_> {
    if !is_kafka(store) {
        return Box::new(|message| record_at(store, message.parse().ok()?));
    }
    let rows = json_lines(&store.run("export"));
    let value = |row: &Value| (message_of(row), row["value"].to_string().into_bytes());
    let values = BTreeMap::from_iter(rows.iter().map(value));
    Box::new(move |message| values.get(message).cloned())
}

fn is_kafka(store: &Scratch) -> bool {
    !store.store.join("commitlog").exists()
}

/// Returns the messages that the steps have listed for sending again.
fn listed(store: &Scratch) -> Vec<Message> {
    let list = fs::read_to_string(store.folder.path().join("lost.csv")).unwrap_or_default();
    let mut lines = list.lines();
    let names = Vec::from_iter(lines.next().unwrap_or_default().split(','));
    let row = |line: &str| {
        let cells = names.iter().copied().zip(line.split(','));
        message_of(&Value::from_iter(cells.filter(|(_, it)| !it.is_empty())))
    };
    lines.map(row).collect()
}

/// Asserts that each row of `losses` is in exactly one of the folder's files. An original stands in
/// for its destroyed copy.
fn assert_folder_has(losses: &str, [list, export]: &[String; 2]) {
    let lines = export
        .lines()
        .map(|line| serde_json::from_str(line).unwrap());
    let lines: Vec<Value> = lines.collect();
    for row in losses.lines().skip(1) {
        let cells = Vec::from_iter(row.split(','));
        let position = format!(",{},", cells[1..9].join(","));
        let is_row = |line: &Value| match line.get("physicalOffset") {
            Some(offset) => {
                offset.as_i64() == cells[6].parse().ok() || line["uniqKey"] == cells[11]
            }
            None => {
                format!(
                    "{},{},{}",
                    line["topic"].as_str().unwrap(),
                    line["partition"],
                    line["offset"]
                ) == cells[..3].join(",")
            }
        };
        assert_ne!(list.contains(&position), lines.iter().any(is_row), "{row}");
    }
}

/// Runs the storescope commands of the steps, as an operator without a backup would.
fn follow_steps(store: &mut Scratch) {
    let plans = json(store, "plan")["plans"].take();
    if screen(store).contains("incident folder") {
        let list = store.folder.path().join("lost.csv");
        store.run(&format!(
            "losses --after-repair --user-messages --csv -o {}",
            list.display()
        ));
        assert_folder_has(&fs::read_to_string(list).unwrap(), &saved_by_steps(store));
    } else {
        for name in ["losses", "export", "repair"] {
            run_printed(store, name);
        }
    }
    let edits = plans[0]["steps"].as_array().into_iter().flatten();
    for edit in edits.filter(|edit| edit["do"] == "set") {
        let [key, value] = ["key", "value"].map(|name| edit[name].as_str().unwrap());
        store.options.push(format!("--set={key}={value}"));
    }
}

/// Opens the store in the library, with the options of its commands.
fn analyse(name: &str, store: &Scratch, has_no_backup: bool) -> Analysis {
    let [_, release, time, _] = index().find(|row| row[0] == name).unwrap();
    let values = |prefix: &'static str| {
        store
            .options
            .iter()
            .filter_map(move |option| option.strip_prefix(prefix))
    };
    let settings = values("--set=").filter_map(|setting| setting.split_once('='));
    let conf = values("--conf=")
        .find_map(|path| read_conf_with_broker(&StorePath::new(path), &fs::read(path).unwrap()))
        .map(|(_, conf)| conf);
    let options = RecoveryOptions {
        release: Some(release.to_owned()),
        at: time.parse().ok(),
        settings: settings
            .map(|(key, value)| (key.into(), value.into()))
            .collect(),
        replicas: Some(1),
        disk_usage: Some(fixtures::disk::USAGE_PERCENT),
        has_no_backup,
        ..RecoveryOptions::default()
    };
    Analysis::open(&store.store, &options.with_config(conf.as_ref())).unwrap()
}

/// Counts the Kafka records that stay lost and cannot be listed, because their offsets are unknown.
fn losses_without_row(name: &str, store: &Scratch) -> u64 {
    let analysis = analyse(name, store, false);
    let plans = analysis.plans(&mut drop).unwrap();
    let effects = plans.iter().find_map(|plan| plan.expect.effects).unwrap();
    effects.uncounted_losses
}

/// Returns the problems that `store` has and `healthy` has not.
fn new_problems(store: &Scratch, healthy: &Scratch) -> Vec<Value> {
    let ids = |store| {
        let problems = json(store, "recover")["problems"].take();
        Vec::from_iter(
            problems
                .as_array()
                .unwrap()
                .iter()
                .map(|it| it["id"].clone()),
        )
    };
    let known = ids(healthy);
    Vec::from_iter(ids(store).into_iter().filter(|id| !known.contains(id)))
}

fn require(holds: bool, complaint: impl FnOnce() -> String) -> Result<(), String> {
    holds.then_some(()).ok_or_else(complaint)
}

/// Returns the faults that remain once the files that the steps ask for are restored.
fn after_restoring<'f>(name: &str, mut faults: Vec<&'f Fault>) -> Vec<&'f Fault> {
    loop {
        let advice = json(&damaged(name, &faults), "recover")["advice"].take();
        let steps = advice["steps"].as_array().unwrap().iter();
        let steps = String::from_iter(steps.map(|step| step["sentence"].to_string()));
        let before = |words| Some(steps.split_once(words)?.0);
        let asked = before("analyse the store again").or(before("Analyse the store again"));
        let asked = asked.unwrap_or_default();
        let count = faults.len();
        faults.retain(|fault| !asked.contains(&fault.subject));
        if faults.len() == count {
            return faults;
        }
    }
}

/// Returns whether the steps saved a message, and whether they listed one.
fn judge(name: &str, faults: &[Fault], has_backup: bool) -> Result<[bool; 2], String> {
    let healthy = damaged(name, &[]);
    let mut faults = Vec::from_iter(faults);
    if faults.len() == 1 {
        let problems = new_problems(&damaged(name, &faults), &healthy);
        require(problems.len() <= 1, || format!("one fault is {problems:?}"))?;
    }
    if has_backup {
        faults = after_restoring(name, faults);
    }
    let mut store = damaged(name, &faults);
    let asks_for_backup = screen(&store).contains("nothing to restore from");
    let [_, stated] = stated_losses(&store);
    let without_row = is_kafka(&store).then(|| losses_without_row(name, &store));
    let at_risk = losses(&store);
    follow_steps(&mut store);

    let (listed, still_lost) = (listed(&store), losses(&store));
    let count = listed.len() as u64 + without_row.unwrap_or(0);
    require(count == stated, || {
        format!("{stated} are said to stay lost, not {count}")
    })?;
    let (before, after) = (contents(&healthy), contents(&store));
    let was_sent = |message: &&Message| before(message).is_some();
    let is_served = |message: &&Message| {
        was_sent(message) && before(message) == after(message) && !still_lost.contains(message)
    };
    let twice = listed.iter().find(is_served);
    require(twice.is_none(), || format!("{twice:?} is saved and listed"))?;
    let mut known = at_risk.iter().chain(&still_lost).filter(was_sent);
    let forgotten = known.find(|it| !is_served(it) && !listed.contains(it));
    require(forgotten.is_none(), || {
        format!("{forgotten:?} is lost, but not listed")
    })?;

    let advice = if asks_for_backup && !has_backup {
        let outcome = analyse(name, &store, true).outcome(&mut drop).unwrap();
        serde_json::to_value(outcome.advice).unwrap()
    } else {
        json(&store, "recover")["advice"].take()
    };
    require(advice["action"] == "start", || {
        format!("after the steps: {}", advice["sentence"])
    })?;
    Ok([at_risk.iter().any(|it| is_served(&it)), !listed.is_empty()])
}

fn trial(seed: u64) -> Result<[bool; 2], String> {
    let mut random = Rng::with_seed(seed);
    let name = STORES[seed as usize % STORES.len()];
    let mut possible = possible_faults(&aged(name, 0).store, &mut random);
    let mut faults = Vec::new();
    for _ in 0..random.usize(1..=3) {
        let fault = draw(&possible, &mut random);
        possible.retain(|other| other.subject != fault.subject);
        faults.push(fault);
    }
    let has_backup = random.bool();
    judge(name, &faults, has_backup)
        .map_err(|complaint| format!("{complaint}, backup: {has_backup}; {name}, {faults:?}"))
}

/// These seeds have a single fault whose effects were once listed as further problems.
#[test]
fn what_follows_from_a_fault_is_part_of_its_problem() {
    for seed in [1009, 1040, 1093] {
        trial(seed).unwrap();
    }
}

fn emptied(file: &str) -> Fault {
    Fault {
        change: Change::Empty,
        path: format!("config/{file}").into(),
        subject: file.to_owned(),
    }
}

/// Both stores have the committed offsets of a deleted topic, and the first also its messages.
#[test]
fn an_emptied_topic_table_is_one_problem() {
    for name in ["rocketmq-deleted-topic", "rocketmq-stale-offset-no-queue"] {
        let fault = emptied("topics.json");
        let store = damaged(name, &[&fault]);
        let diagnosis = analyse(name, &store, false).diagnosis(&mut drop).unwrap();
        let mut findings = diagnosis.problems()[0].findings().iter();
        assert!(findings.any(|finding| finding.id == "queue-possibly-deleted"));
        let text = screen(&store);
        assert!(text.contains("Gone/1"), "{text}");
        assert!(text.contains("Cause config/topics.json is empty"), "{text}");
        judge(name, &[fault], false).unwrap();
    }
}

#[test]
fn without_a_backup_a_lost_file_is_still_a_problem() {
    let name = "rocketmq-abandoned-group";
    for file in ["consumerOffset.json", "topics.json"] {
        let store = damaged(name, &[&emptied(file)]);
        let analysis = analyse(name, &store, true);
        let advice = analysis.outcome(&mut drop).unwrap().advice.unwrap();
        let text = &advice.sentence;
        assert_eq!(advice.action.as_str(), "start");
        assert!(
            !text.contains("Restore") && !text.contains("no message will be lost"),
            "{text}"
        );
        assert_eq!(
            analysis.diagnosis(&mut drop).unwrap().status(),
            Status::NeedsAttention
        );
    }
}

/// In these seeds, the repair writes transaction markers at the offsets of destroyed records.
#[test]
fn a_record_that_a_marker_replaces_is_listed() {
    for seed in [5064, 5086] {
        trial(seed).unwrap();
    }
}

#[test]
fn the_steps_lose_what_they_state_and_end_in_a_start() {
    let results = Vec::from_par_iter(seeds(SEEDS).into_par_iter().map(trial));
    let labels = seeds(SEEDS).map(|seed| format!("seed {seed}"));
    assert_none(labels, results.iter().map(|it| it.clone().err()).collect());
    for (law, name) in ["saves", "lists"].into_iter().enumerate() {
        let applies = results.iter().flatten().any(|laws| laws[law]);
        assert!(applies, "no trial {name} a message");
    }
}
