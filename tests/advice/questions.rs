//! Every recorded store and cluster gets one question, steps that are orders, and each sentence
//! once.

use crate::support::answers::{prose_lines, sentences};
use crate::support::incidents::{operation, site};
use crate::support::scratch::{STARTUP_TIME, Scratch, cases, stdout};
use crate::support::steps::{run_in_shell, screen};
use fixtures::sampling::{sample, step};
use rayon::prelude::*;
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;
use std::process::Output;

const FOLDERS: [&str; 8] = [
    "advice/all_clear",
    "advice/claims",
    "advice/history",
    "advice/operations",
    "advice/problems",
    "advice/replicas",
    "cluster",
    "incidents",
];
/// Unless `EVERY` is set, one store in this many is judged.
const SAMPLE: usize = 8;
/// The lowest status of a command that has not done its work.
const FAILED: i32 = 3;

/// A recorded store or cluster, with the command that an operator would run on it.
struct Case {
    scratch: Scratch,
    call: String,
}

impl Case {
    fn unpack(folder: &str, name: &str) -> Self {
        let scratch = Scratch::unpack(&format!("{folder}/{name}"));
        let entries = fs::read_dir(&scratch.store).unwrap();
        let paths = entries.map(|entry| entry.unwrap().path());
        let nodes = paths.filter(|path| {
            let has_store = path.join("data").is_dir() || path.join("store").is_dir();
            has_store || folder == "cluster" && path.is_dir()
        });
        let nodes: BTreeSet<_> = nodes
            .map(|path| format!("store/{}", path.file_name().unwrap().display()))
            .collect();
        let mut call = match nodes.len() {
            0 | 1 => "storescope recover store".to_owned(),
            _ => format!("storescope replicas {}", Vec::from_iter(nodes).join(" ")),
        };
        let index = fs::read_to_string(cases().join(folder).join("index.tsv")).unwrap_or_default();
        let mut rows = index.lines().map(|row| Vec::from_iter(row.split('\t')));
        let row = rows.find(|row| row[0] == name);
        let (broker, time) = row.map_or(("", STARTUP_TIME), |row| (row[1], row[2]));
        call += &format!(" {} --at {time}", fixtures::disk::USAGE_OPTION.join(" "));
        if !broker.is_empty() {
            call += &format!(" --broker {broker}");
        }
        Self { scratch, call }
    }

    fn shell(&self, line: &str) -> Output {
        run_in_shell(line, self.scratch.folder.path())
    }

    fn ask(&self, options: &str) -> String {
        stdout(&self.shell(&format!("{} {options}", self.call))).to_owned()
    }
}

/// How an answer breaks the rules, and how long it is.
struct Verdict {
    faults: Vec<String>,
    lines: usize,
    is_healthy: bool,
}

fn judge(folder: &str, name: &str) -> Verdict {
    let case = Case::unpack(folder, name);
    let [english, chinese] = ["en", "zh"].map(|it| case.ask(&format!("--language {it}")));
    let answer: Value = serde_json::from_str(&case.ask("--json"))
        .unwrap_or_else(|error| panic!("{folder}/{name} has no JSON: {error}"));
    let steps = answer["advice"]["steps"].as_array().into_iter().flatten();
    let mut faults = repetitions(&english, &["Startthebroker", "Startthenodes,"]);
    faults.extend(repetitions(&chinese, &["启动broker", "启动各节点，"]));
    faults.extend(contradictions(&english));
    if numbered_items(&english).len() != numbered_items(&chinese).len() {
        faults.push("the languages have different steps".into());
    }
    let commands = steps.filter_map(|step| step["command"].as_str());
    for line in commands.flat_map(str::lines) {
        let has_placeholder = ["HOST:PATH", " VERSION "]
            .iter()
            .any(|it| line.contains(it));
        if line.starts_with("storescope ") && !has_placeholder {
            let output = case.shell(line);
            let errors = String::from_utf8_lossy(&output.stderr);
            // An analysis of incomplete input has this status too, but prints its answer.
            let is_error = ["storescope:", "error:"]
                .iter()
                .any(|it| errors.contains(it));
            let has_failed = output.status.code().is_none_or(|status| status >= FAILED);
            if has_failed && is_error {
                faults.push(format!("`{line}` is refused: {errors}"));
            }
        }
    }
    let has_section = |label| english.contains(&format!("\n{label} "));
    Verdict {
        faults: Vec::from_iter(faults.iter().map(|it| format!("{folder}/{name}: {it}"))),
        lines: prose_lines(&english).len(),
        is_healthy: english.starts_with("Start the")
            && !["Cause", "Fix", "Warnings"].into_iter().any(has_section),
    }
}

/// Finds a sentence that occurs twice, and a second order to start.
fn repetitions(screen: &str, orders_to_start: &[&str; 2]) -> Vec<String> {
    let (sentences, mut seen) = (sentences(screen), BTreeSet::new());
    let repeated = sentences.iter().filter(|sentence| !seen.insert(*sentence));
    let mut faults = Vec::from_iter(repeated.map(|sentence| format!("said twice: {sentence}")));
    let [broker, nodes] = orders_to_start;
    let starts = (sentences.iter()).filter(|it| it == broker || it.starts_with(nodes));
    if starts.count() > 1 {
        faults.push("two steps start the broker".into());
    }
    faults
}

/// Returns the first line of each numbered item.
fn numbered_items(text: &str) -> Vec<&str> {
    let mut last = 0;
    let items = text.lines().filter_map(|line| {
        let (before, item) = line.split_once(". ")?;
        let (label, number) = before.rsplit_once("  ")?;
        // A wrapped sentence can end with any number.
        let is_next = |number: &u8| *number == 1 || *number == last + 1;
        let number = number.parse().ok().filter(is_next);
        last = number.filter(|_| label.chars().count() <= 8)?;
        Some(item)
    });
    items.collect()
}

/// Finds the steps and notes that say something else than the headline, and conditional steps.
fn contradictions(screen: &str) -> Vec<String> {
    let join = |text: &str| Vec::from_iter(text.split_whitespace()).join(" ");
    let (headline, rest) = screen.split_once("\n\n").unwrap_or((screen, ""));
    let steps = rest.split_once("Fix       ");
    let steps = steps.map_or_else(Vec::new, |(_, fix)| {
        numbered_items(&format!("{:10}{fix}", ""))
            .into_iter()
            .map(str::to_owned)
            .collect()
    });
    let (headline, rest) = (join(headline), join(rest));
    let starts = |step: &String| step.starts_with("Start the ");
    let is_conditional = |step: &String| {
        let order = step.split(". ").next().unwrap_or_default().to_lowercase();
        order.starts_with("if ") || order.contains("unless ") || order.contains(", if ")
    };
    let rules = [
        ("an order has a condition", steps.iter().any(is_conditional)),
        (
            "it may start, and yet must not",
            headline.starts_with("Start the")
                && [
                    "Do not start the",
                    "Do not start any",
                    "Analyse the store again, and",
                ]
                .iter()
                .any(|it| rest.contains(it)),
        ),
        (
            "it must not start, and yet does so first",
            headline.starts_with("Do not start") && steps.first().is_none_or(starts),
        ),
        (
            "it has no advice, and yet starts",
            headline.starts_with("No advice") && steps.iter().any(starts),
        ),
        (
            "nothing is lost, and yet losses are listed",
            headline.contains(" will be lost") && rest.contains("storescope losses "),
        ),
        (
            "a repair is promised, but no step has one",
            headline.contains("A repair ")
                && !["storescope repair ", "storescope replicas "]
                    .iter()
                    .any(|it| rest.contains(it)),
        ),
    ];
    let broken = rules.into_iter().filter(|(_, is_broken)| *is_broken);
    broken.map(|(rule, _)| rule.to_owned()).collect()
}

#[test]
fn every_answer_is_short_consistent_and_can_be_followed() {
    let mut names = BTreeSet::new();
    for folder in FOLDERS {
        for entry in fs::read_dir(cases().join(folder)).unwrap() {
            let file = entry.unwrap().file_name().into_string().unwrap();
            names.extend((file.split_once(".tar.")).map(|(name, _)| (folder, name.to_owned())));
        }
    }
    let is_complete = step(SAMPLE) == 1;
    let names = sample(&names, SAMPLE);
    let verdicts: Vec<_> = (names.par_iter())
        .map(|(folder, name)| (name, judge(folder, name)))
        .collect();
    let mut faults = Vec::from_iter(verdicts.iter().flat_map(|(_, it)| it.faults.clone()));
    let (healthy, damaged): (Vec<_>, Vec<_>) = verdicts.iter().partition(|(_, it)| it.is_healthy);
    let longer_than = |most, verdicts: &[&(&String, Verdict)]| {
        let long = verdicts.iter().filter(|(_, it)| it.lines > most);
        Vec::from_iter(long.map(|(name, it)| format!("{name} has {} lines", it.lines)))
    };
    // This slave's files fit four faults as well as its history, and a note names each.
    let too_long = longer_than(12, &healthy).into_iter();
    faults.extend(too_long.filter(|it| !it.starts_with("rocketmq-slave-outlived-queue ")));
    let long = longer_than(25, &damaged);
    println!(
        "{} healthy; {} of {} others are long",
        healthy.len(),
        long.len(),
        damaged.len()
    );
    // A sample is too small for this share.
    if is_complete && long.len() * 10 > damaged.len() {
        faults.extend(long);
    }
    let fewest_healthy = if is_complete { names.len() / 12 } else { 0 };
    assert!(healthy.len() > fewest_healthy && damaged.len() * step(SAMPLE) >= 160);
    assert!(faults.is_empty(), "{faults:#?}");
}

#[test]
fn a_failed_startup_does_not_send_the_reader_to_the_command_that_was_just_run() {
    let store = Scratch::unpack("advice/operations/kafka-full-disk");
    let text = screen(&store.with("--broker kafka-3.9.0 --at 2027-01-01T08:23Z"));
    assert!(
        text.contains("1. Remove the cause of the failed startup."),
        "{text}"
    );
    assert!(!text.contains("recover PATH"), "{text}");
}

#[test]
fn a_node_that_is_asked_whether_it_is_alone_is_not_called_the_only_copy() {
    let output = operation("kafka-stray", "").run("recover");
    let text = Vec::from_iter(stdout(&output).split_whitespace()).join(" ");
    assert!(
        text.contains("If this is the only node") && !text.contains("node has the only copy"),
        "{text}"
    );
}

#[test]
fn steps_that_assume_no_copy_restore_nothing() {
    let text = screen(&site("kafka-rlm-page"));
    let (question, steps) = text.rsplit_once(" 1. ").unwrap();
    assert!(
        question.contains("assumes that you have nothing to restore from"),
        "{text}"
    );
    assert!(!steps.contains("backup"), "{text}");
}

#[test]
fn a_step_that_deletes_files_is_preceded_by_its_condition() {
    let text = screen(&operation("kafka-two-topic-ids", ""));
    let (question, steps) = text.split_once(" 1. ").unwrap();
    assert!(
        question.contains("move that partition away instead"),
        "{text}"
    );
    assert!(steps.contains("delete each such file"), "{text}");
}
