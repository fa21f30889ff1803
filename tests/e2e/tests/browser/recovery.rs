//! Drops real crashed RocketMQ stores on the page, and compares the result with the real broker and
//! with the command line.

use crate::case::{self, Case, StoreFiles};
use crate::texts::assert_text;
use e2e::{Browser, Result, TempDir};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;

const UNFOLD_ALL: &str = "document.querySelectorAll('#steps .fold').forEach(fold => fold.click())";

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

fn case_named(name: &str) -> Case {
    Case::open(&case::cases_folder(&root()).join("4.9.3").join(name))
}

/// Writes a store into a temporary directory.
fn on_disk(name: &str, store: &StoreFiles) -> Result<TempDir> {
    TempDir::new(name, |folder| store.write_to(folder))
}

/// Drops a store and waits until the page shows it, in place of any other.
fn drop_and_wait(browser: &Browser, store: &TempDir) -> Result<()> {
    browser.open_until(
        |browser| browser.drop_paths("body", &[&store.0]),
        |browser| Ok(browser.exists("#verdict")? && browser.text(".crumb")? == store.name()),
    )
}

/// Drops a store, opens the timeline, and returns the page's outcome.
fn drop_store(browser: &Browser, store: &TempDir) -> Result<Value> {
    drop_and_wait(browser, store)?;
    browser.show("recovery")?;
    browser.outcome()
}

fn data_number(browser: &Browser, css: &str) -> Result<i64> {
    browser.wait_for(css, |browser| browser.exists(css))?;
    let script = "return document.querySelector(arguments[0])?.dataset.value ?? ''";
    let value = browser.js(script, &json!([css]))?;
    let text = value.as_str().unwrap_or("");
    text.parse()
        .map_err(|_| format!("{css} has the value {text:?}").into())
}

/// The state of the real broker after recovery, as its golden file records it.
struct RealBrokerState {
    process_offset: i64,
    units: BTreeMap<(String, i64), Vec<Value>>,
    entries: Vec<(i64, i64)>,
}

impl RealBrokerState {
    fn new(case: &Case) -> Self {
        let golden = &case.golden;
        let after = |member: &str| {
            let after = &golden["afterReput"][member];
            if *after == "same" {
                &golden["afterLoad"][member]
            } else {
                after
            }
            .clone()
        };
        let units = after("consumeQueues")
            .as_array()
            .unwrap()
            .iter()
            .map(|queue| {
                let key = (
                    queue["topic"].as_str().unwrap().to_owned(),
                    queue["queueId"].as_i64().unwrap(),
                );
                (key, queue["units"].as_array().unwrap().clone())
            })
            .collect();
        let entries = after("index")
            .as_array()
            .unwrap()
            .iter()
            .flat_map(|file| file["entries"].as_array().unwrap().clone())
            .map(|entry| (entry[0].as_i64().unwrap(), entry[1].as_i64().unwrap()))
            .collect();
        Self {
            process_offset: golden["recovery"]["processOffset"].as_i64().unwrap(),
            units,
            entries,
        }
    }
}

fn i32_at(bytes: &[u8], at: usize) -> i64 {
    i64::from(i32::from_be_bytes(bytes[at..at + 4].try_into().unwrap()))
}

fn i64_at(bytes: &[u8], at: usize) -> i64 {
    i64::from_be_bytes(bytes[at..at + 8].try_into().unwrap())
}

/// Returns the number of entries in each consume queue before recovery.
fn units_before(store: &StoreFiles) -> BTreeMap<(String, i64), i64> {
    let mut units = BTreeMap::new();
    for (path, bytes) in &store.files {
        let parts: Vec<&str> = path.split('/').collect();
        if let ["consumequeue", topic, queue, _] = parts.as_slice() {
            let valid = bytes
                .chunks(20)
                .take_while(|unit| i32_at(unit, 8) > 0)
                .count();
            *units
                .entry(((*topic).to_owned(), queue.parse().unwrap()))
                .or_insert(0) += valid as i64;
        }
    }
    units
}

/// Returns the key hash and physical offset of each index entry before recovery.
fn entries_before(store: &StoreFiles, slots: usize) -> Vec<(i64, i64)> {
    let mut entries = Vec::new();
    for (path, bytes) in &store.files {
        if path.starts_with("index/") {
            for number in 1..i32_at(bytes, 36) as usize {
                let at = 40 + slots * 4 + number * 20;
                entries.push((i32_at(bytes, at), i64_at(bytes, at + 4)));
            }
        }
    }
    entries
}

/// A body bit is flipped in the last file of a crashed store. Recovery drops four messages, their
/// queue entries, and an index file.
#[test]
fn a_crashed_store_shows_what_the_real_broker_truncated_lost_and_rebuilt() -> Result<()> {
    let case = case_named("crash-crc-last-file");
    let store = case.store();
    let real = RealBrokerState::new(&case);
    let browser = Browser::on_start_page()?;
    drop_store(&browser, &on_disk("crash", &store)?)?;

    assert_eq!(
        data_number(&browser, "#map .process-offset")?,
        real.process_offset
    );

    let before = units_before(&store);
    let cut: i64 = before
        .iter()
        .map(|(queue, units)| (units - real.units[queue].len() as i64).max(0))
        .sum();
    assert!(cut > 0, "the case must truncate a queue");
    assert_text(
        &browser.text("#happened")?,
        "happened.queue-truncated",
        &[("n", &cut.to_string())],
    );

    let slots = case.golden["geometry"]["maxHashSlotNum"].as_u64().unwrap() as usize;
    let entries = entries_before(&store, slots);
    let lost = entries
        .iter()
        .filter(|entry| entry.1 < real.process_offset && !real.entries.contains(entry))
        .count() as i64;
    assert!(lost > 0, "the case must have something to lose");
    assert_eq!(browser.outcome()?["counts"]["indexEntriesLost"], lost);
    let offset = real.process_offset.to_string();
    assert_text(
        &browser.text("#happened")?,
        "happened.scan-to",
        &[("offset", &offset)],
    );
    Ok(())
}

/// All consume queues were deleted, so the broker rebuilds them from the log.
#[test]
fn lost_queues_show_the_units_that_the_real_broker_rebuilds() -> Result<()> {
    let case = case_named("crash-cq-deleted-all-rescan");
    let real = RealBrokerState::new(&case);
    let browser = Browser::on_start_page()?;
    drop_store(&browser, &on_disk("queues", &case.store())?)?;
    let blank = json!([0, i32::MAX, 0]);
    let rebuilt = real
        .units
        .values()
        .flatten()
        .filter(|unit| **unit != blank)
        .count() as i64;
    assert_text(
        &browser.text("#happened")?,
        "happened.queue-rebuilt",
        &[("n", &rebuilt.to_string())],
    );
    assert_eq!(
        data_number(&browser, "#map .process-offset")?,
        real.process_offset
    );
    Ok(())
}

/// RocketMQ 4.9 does not start with an empty commit log file. The verdict must say so and name the
/// file.
#[test]
fn a_failed_startup_is_shown_as_a_verdict() -> Result<()> {
    let browser = Browser::on_start_page()?;
    let store = on_disk("refused", &case_named("crash-last-file-empty").store())?;
    drop_and_wait(&browser, &store)?;
    browser.advice()?;
    let verdict = browser.text("#cause")?;
    browser.show("recovery")?;
    assert_eq!(browser.outcome()?["end"]["kind"], "refused");
    assert_text(&browser.text("#steps .current")?, "chapter.fail", &[]);
    let reason = "000081920 has 0 bytes, but mappedFileSizeCommitLog is 16384";
    assert!(verdict.replace('\u{a0}', " ").contains(reason), "{verdict}");
    Ok(())
}

/// The page and the command line use the same library, so their JSON must be identical, except for
/// what only the host shows.
#[test]
fn twenty_stores_give_the_outcome_of_the_command_line_byte_for_byte() -> Result<()> {
    let storescope = e2e::command_line()?;
    let fresh: Vec<Case> = case::of_release(&case::cases_folder(&root()).join("4.9.3"))
        .into_iter()
        .filter(|case| case.name.starts_with("fuzz-"))
        .collect();
    assert!(fresh.len() >= 20, "{} stores", fresh.len());
    let browser = Browser::on_start_page()?;
    for case in fresh.iter().rev().take(20) {
        let store = on_disk(&case.name, &case.store())?;
        drop_and_wait(&browser, &store)?;
        let ours = browser.outcome_json()?;
        let line = Command::new(&storescope)
            .arg("recover")
            .args(fixtures::disk::USAGE_OPTION)
            .arg(&store.0)
            .arg("--json")
            .output()?;
        let theirs = String::from_utf8(line.stdout)?;
        let mut texts = [ours, theirs.trim_end().to_owned()];
        if theirs.contains("incident folder") {
            let outcomes = texts.map(|text| serde_json::from_str(&text).unwrap());
            texts = without_steps_of_folder(outcomes).map(|outcome| outcome.to_string());
        }
        let [ours, theirs] = texts.map(|text| without_host_details(&text));
        assert_eq!(ours, theirs, "{}", case.name);
    }
    Ok(())
}

/// Keeps only the headline of the advice, if the command line's steps write an incident folder. The
/// page saves those lists by steps of their own.
pub fn without_steps_of_folder([page, command]: [Value; 2]) -> [Value; 2] {
    let has_folder = command["advice"].to_string().contains("incident folder");
    [page, command].map(|mut outcome| {
        if has_folder {
            outcome["advice"]["steps"].take();
            let sentence = outcome["advice"]["sentence"].take();
            outcome["advice"]["sentence"] = sentence.as_str().unwrap().split(". ").next().into();
        }
        outcome
    })
}

/// Removes what a dropped folder does not show: the last two premises of the advice, which are the
/// free space and the owners, and the commands with the store's path.
fn without_host_details(outcome: &str) -> String {
    let from = outcome.rfind(",{\"subject\":\"space\"").unwrap();
    let to = outcome.rfind("],\"dependsOn\":").unwrap();
    let outcome = [&outcome[..from], &outcome[to..]].concat();
    let mut parts = outcome.split("\"command\":\"storescope ");
    let first = parts.next().into_iter();
    String::from_iter(first.chain(parts.map(|part| part.split_once('"').unwrap().1)))
}

/// The state of the store at one step, computed only from the outcome's JSON.
#[derive(Default, PartialEq, Debug)]
struct Replay {
    /// The path of each file, its write position, and whether it is deleted.
    files: Vec<(String, i64, bool)>,
    /// The name of each lane, its number of entries, and its log offset.
    lanes: Vec<(String, i64, i64)>,
    marks: BTreeMap<String, String>,
}

fn replay(outcome: &Value, upto: u64) -> Replay {
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let mut now = Replay::default();
    for file in outcome["map"]["files"].as_array().unwrap() {
        now.files
            .push((text(&file["path"]), file["size"].as_i64().unwrap(), false));
    }
    for lane in outcome["map"]["lanes"].as_array().unwrap() {
        now.lanes.push((text(&lane["name"]), 0, -1));
    }
    for step in outcome["trace"].as_array().unwrap() {
        if step["number"].as_u64().unwrap() > upto {
            break;
        }
        for change in step["changes"].as_array().into_iter().flatten() {
            let no = |name: &str| change[name].as_u64().unwrap() as usize;
            match change["change"].as_str().unwrap() {
                "wrote" => now.files[no("file")].1 = change["to"].as_i64().unwrap(),
                "deleted" => now.files[no("file")].2 = true,
                "created" => now.files.push((text(&change["path"]), 0, false)),
                "newLane" => now.lanes.push((text(&change["lane"]["name"]), 0, -1)),
                "lane" => {
                    let lane = &mut now.lanes[no("lane")];
                    lane.1 = change["to"]["entries"].as_i64().unwrap();
                    lane.2 = change["to"]["logOffset"].as_i64().unwrap();
                }
                "mark" => {
                    now.marks
                        .insert(text(&change["mark"]), change["to"].to_string());
                }
                _ => {}
            }
        }
    }
    now.lanes.remove(0);
    now
}

fn read_map_table(browser: &Browser) -> Result<Replay> {
    let rows = browser.js(
        "const rows = kind => [...document.querySelectorAll(`#map-table [data-row='${kind}']`)].map(row => ({ ...row.dataset }));
         return { files: rows('file'), lanes: rows('lane'), marks: rows('mark') }",
        &json!([]),
    )?;
    let text = |row: &Value, name: &str| row[name].as_str().unwrap_or_default().to_owned();
    let int = |row: &Value, name: &str| text(row, name).parse::<i64>().unwrap_or(i64::MIN);
    let each = |kind: &str| rows[kind].as_array().unwrap().clone();
    Ok(Replay {
        files: each("files")
            .iter()
            .map(|row| {
                (
                    text(row, "path"),
                    int(row, "wrote"),
                    row["deleted"] == "true",
                )
            })
            .collect(),
        lanes: each("lanes")
            .iter()
            .map(|row| {
                (
                    text(row, "lane"),
                    int(row, "entries"),
                    int(row, "logOffset"),
                )
            })
            .collect(),
        marks: each("marks")
            .iter()
            .map(|row| (text(row, "mark"), text(row, "value")))
            .collect(),
    })
}

/// At each step, the map's table must equal a replay of the trace up to that step. Until they are
/// truncated, the queues keep their old ends.
#[test]
fn the_map_table_matches_a_replay_of_the_trace_at_every_step() -> Result<()> {
    let browser = Browser::on_start_page()?;
    let store = on_disk("steps", &case_named("crash-crc-last-file").store())?;
    let outcome = drop_store(&browser, &store)?;
    let steps = outcome["trace"].as_array().unwrap().len() as u64;
    let at = |browser: &Browser| -> Result<u64> {
        let script = "return Number(document.querySelector('#map-table').dataset.step)";
        let step = browser.js(script, &json!([]))?.as_u64();
        step.ok_or_else(|| "the table says no step".into())
    };
    let next = |step: u64| -> Result<()> {
        browser.press("j")?;
        browser.wait_for("the next step", |browser| Ok(at(browser)? > step))
    };
    browser.js(UNFOLD_ALL, &json!([]))?;
    browser.press("t")?;
    browser.press("Home")?;
    browser.wait_for("the first step", |browser| Ok(at(browser)? == 1))?;
    let mut visited = 0;
    loop {
        let step = at(&browser)?;
        assert_eq!(
            read_map_table(&browser)?,
            replay(&outcome, step),
            "step {step}"
        );
        visited += 1;
        if step == steps {
            break;
        }
        next(step)?;
    }
    assert_eq!(visited, steps);

    let cut = outcome["trace"]
        .as_array()
        .unwrap()
        .iter()
        .find(|step| step["rule"] == "logic.unit-ahead")
        .unwrap();
    let (number, queue) = (
        cut["number"].as_u64().unwrap(),
        cut["facts"]["queue"].as_str().unwrap(),
    );
    let entries = |upto| {
        let now = replay(&outcome, upto);
        now.lanes.iter().find(|lane| lane.0 == queue).unwrap().1
    };
    assert!(
        entries(number - 1) > entries(number),
        "the old end is shown before the truncation"
    );
    Ok(())
}

#[test]
fn input_that_is_not_a_store_gets_an_explanation() -> Result<()> {
    let browser = Browser::on_start_page()?;
    let mut files = StoreFiles::default();
    files
        .files
        .insert("notes.txt".to_owned(), b"hello".to_vec());
    let store = on_disk("notes", &files)?;
    browser.drop_paths("#drop", &[&store.0])?;
    browser.wait_for_element("#problem")?;
    let problem = browser.text("#problem")?;
    assert!(problem.contains("notes.txt"), "{problem}");
    Ok(())
}

#[test]
fn a_sample_opens_with_one_click_and_can_be_shown_in_chinese() -> Result<()> {
    let browser = Browser::on_start_page()?;
    browser.wait_for_element(".sample")?;
    browser.click(".sample[data-id='torn-tail']")?;
    browser.advice()?;
    let english = browser.text("#verdict")?;
    browser.click_in_menu("#language")?;
    browser.wait_for(
        "Chinese",
        |browser| Ok(browser.text("#verdict")? != english),
    )?;
    let chinese = browser.text("#verdict")?;
    assert!(
        chinese
            .chars()
            .any(|c| ('\u{4e00}'..'\u{9fff}').contains(&c)),
        "{chinese}"
    );
    assert_eq!(browser.console()?, [""; 0]);
    Ok(())
}

/// Each of 200 queues has its own steps. The page renders only the rows near the selected step.
#[test]
fn a_long_list_of_steps_follows_a_jump() -> Result<()> {
    let mut store = case_named("crash-crc-last-file").store();
    let mut files = store.files.clone().into_iter();
    let (_, units) = files
        .find(|(path, _)| path.starts_with("consumequeue/"))
        .unwrap();
    let queue = |id| (format!("consumequeue/Many/{id}/{:020}", 0), units.clone());
    store.files.extend((0..200).map(queue));
    let (browser, store) = (Browser::on_start_page()?, on_disk("long-list", &store)?);
    let outcome = drop_store(&browser, &store)?;
    let last = outcome["trace"].as_array().unwrap().len();
    browser.js(UNFOLD_ALL, &json!([]))?;
    browser.wait_for_element("#steps .rest")?;
    for (key, step) in [("Home", 1), ("End", last)] {
        browser.press(key)?;
        browser.wait_data("#steps [aria-current=step]", "step", &step.to_string())?;
    }
    Ok(())
}
